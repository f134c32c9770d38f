"""Forwards requests to a store of tags. Each request has a deadline."""
import asyncio
import os
from contextlib import closing, suppress

import anyio
import httpcore

DEADLINE_S = 2
CONNECTIONS = 10
pool = httpcore.AsyncConnectionPool(max_connections=CONNECTIONS, keepalive_expiry=4)
# Requests queue here, because both versions can also leak a connection from the pool's own queue:
# https://github.com/encode/httpcore/issues/1093
slots = asyncio.Semaphore(CONNECTIONS)


async def response_body(method, path):
    # The library's own timeouts limit each read, and not the whole request.
    with anyio.fail_after(DEADLINE_S):
        async with slots:
            response = await pool.request(method, os.environ["STORE_URL"] + path, content=b"")
    if response.status != 200:
        raise ValueError(f"the store responded with status {response.status}")
    return response.content


async def serve_connection(reader, writer):
    with closing(writer), suppress(OSError, asyncio.IncompleteReadError):
        while True:
            method, path, *_ = (await reader.readuntil(b"\r\n\r\n")).decode().split()
            try:
                status, body = b"200 OK", await response_body(method, path)
            except Exception as error:
                status, body = b"500 Internal Server Error", repr(error).encode()
            writer.write(b"HTTP/1.1 %s\r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))


async def main():
    server = await asyncio.start_server(serve_connection, os.environ["HOST"], 8080)
    await server.serve_forever()


asyncio.run(main())
