"""A small agent. /execute calls the backend by its container name, and every response repeats what the agent received."""

import json
import os
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = {"role": os.environ["ROLE"], "path": self.path, "authorization": self.headers["Authorization"]}
        if self.path == "/execute":
            body["backend"] = json.load(urllib.request.urlopen(os.environ["BACKEND"], timeout=10))
        content = json.dumps(body).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)


ThreadingHTTPServer(("", 8080), Handler).serve_forever(poll_interval=60)
