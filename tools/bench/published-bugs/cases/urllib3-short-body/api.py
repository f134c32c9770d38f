"""Sums the amounts that a ledger store exports. It streams each response, as the Requests library does."""
import json
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import urllib3

store = urllib3.connection_from_url(os.environ["STORE_URL"], maxsize=10, timeout=2, retries=False)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def forward(self):
        try:
            response = store.request(self.command, self.path, preload_content=False)
            lines = b"".join(response.stream()).splitlines()
            # Without a length, no client can tell a whole body from a part.
            if response.status != 200 or not response.headers.get("Content-Length"):
                raise ValueError(f"bad response with status {response.status}")
            balance = sum(map(int, lines))
        except (urllib3.exceptions.HTTPError, ValueError) as error:
            self.respond(502, str(error))
        else:
            self.respond(200, balance)

    def respond(self, status, result):
        body = json.dumps(result).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = forward


ThreadingHTTPServer((os.environ["HOST"], 8080), Handler).serve_forever()
