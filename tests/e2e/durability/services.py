"""The receiver of the durable jobs' results."""

import json
import os
import threading
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg

STEP_SECONDS = 1
CONNECTIONS = threading.Semaphore(2)
RECORD = """INSERT INTO effects VALUES (%s, %s, %s, %s)
            ON CONFLICT (key) DO UPDATE SET deliveries = effects.deliveries + 1 RETURNING response"""


def query(statement, *values):
    with CONNECTIONS, psycopg.connect(os.environ["DATABASE_URL"]) as connection:
        return connection.execute(statement, values).fetchall()


class Handler(BaseHTTPRequestHandler):
    def body(self):
        return json.loads(self.rfile.read(int(self.headers["Content-Length"])))

    def respond(self, body):
        content = json.dumps(body).encode()
        self.send_response_only(200)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)


class Receiver(Handler):
    """Records one effect for each idempotency key. It also stands in for the model, with random responses."""

    def do_POST(self):
        body, key = self.body(), self.headers["Idempotency-Key"]
        ((response,),) = query(RECORD, key, self.path, body["prompt"], body.get("response", uuid.uuid4().hex))
        time.sleep(STEP_SECONDS)  # a kill in this time leaves an effect that the worker has not recorded
        self.respond({"response": response})

    def do_GET(self):
        self.respond(query("SELECT path, prompt, response, deliveries FROM effects WHERE prompt ^@ %s", self.path[1:]))


ThreadingHTTPServer.request_queue_size = 64
ThreadingHTTPServer(("", 8080), Receiver).serve_forever(poll_interval=60)
