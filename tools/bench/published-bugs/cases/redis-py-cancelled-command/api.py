"""Stores the balances of accounts in Redis. Each request has a deadline."""
import asyncio
import os
from contextlib import closing, suppress

from redis.asyncio import Redis

DEADLINE_S = 2
redis = Redis.from_url(os.environ["DB_URL"])


async def response_body(method, path):
    account, *amounts = path.split("/")[2:]
    async with asyncio.timeout(DEADLINE_S):
        if method == "POST":
            await redis.incrby(f"balance:{account}", amounts[0])
            return b""
        balance = await redis.get(f"balance:{account}")
        return b"%d" % int(balance or 0)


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
