"""PUT /jobs/N sends task N."""
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from tasks import record


class Handler(BaseHTTPRequestHandler):
    def do_PUT(self):
        try:
            record.delay(int(self.path.split('/')[-1]))
            self.send_response(204)
        except Exception:
            self.send_response(500)
        self.end_headers()


ThreadingHTTPServer((os.environ['HOST'], 8080), Handler).serve_forever()
