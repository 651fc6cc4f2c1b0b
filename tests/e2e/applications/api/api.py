"""GET /<function of clients.py>/<text> runs that client, or that function of ledger.py. Every other request returns the environment's settings."""

import json
import os
import signal
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import clients
import ledger


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        name, _, text = self.path[1:].partition("/")
        status, body = 200, {key: os.environ.get(key) for key in ("RELEASE", "PRICE_FORMAT")}
        if text:
            try:
                body = getattr(ledger if hasattr(ledger, name) else clients, name)(text)
            except Exception as error:
                status, body = 500, {"error": repr(error)}
        content = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def do_POST(self):
        self.do_GET()


if os.environ.get("RELEASE") == "broken":
    sys.exit("This release cannot start.")
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
ThreadingHTTPServer(("", 8080), Handler).serve_forever()
