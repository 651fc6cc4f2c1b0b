"""An Ollama that takes time to load, to read a prompt and to generate, and notices a client that disconnects.

It needs only Python's standard library, so that it also runs on a lab host: python3 slow_model.py PORT
"""

from __future__ import annotations

import collections
import contextlib
import http.server
import json
import re
import select
import sys
import threading
import time

TEMPLATE = "<user>{}<assistant>"
# A prompt has 10 tokens, and the context 1000.
LONGEST = 990


class SlowModel:
    """A token is a number and a space. Each response pauses after 3 tokens until `may_finish` is set.

    A prompt sets its own speed with `prompt_seconds=5` and `token_seconds=0.2`. The prompt "silent" gets no response before `may_finish`.
    """

    def __init__(self, port=0, slots=100):
        self.requests, self.running, self.disconnects = [], 0, 0
        #: With a different offset, a new attempt generates a different text.
        self.offset = 0
        self.slots, self.dimensions = slots, 4
        #: The next responses, each with a status and a text.
        self.errors = []
        self.may_finish = threading.Event()
        self._loaded_at, self._line = 0.0, collections.deque()
        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", port), Handler)
        self.server.model = self
        self.url = f"http://127.0.0.1:{self.server.server_port}"

    def reset(self):
        self.requests.clear()
        self.errors.clear()
        self.disconnects = self.offset = self._loaded_at = 0
        self.may_finish.clear()

    def load(self, seconds):
        """Responds with 503 for this long, as llama-server does."""
        self._loaded_at = time.monotonic() + seconds

    def error(self):
        if time.monotonic() < self._loaded_at:
            return 503, "Loading model"
        return self.errors.pop(0) if self.errors else None

    def prompts(self):
        return [each.get("prompt") or each["messages"][-1]["content"] for each in self.requests if "input" not in each]

    @contextlib.contextmanager
    def slot(self, handler):
        """Requests get their slots in the order of their arrival."""
        self._line.append(handler)
        try:
            handler.wait(lambda: handler in list(self._line)[: self.slots])
            yield
        finally:
            self._line.remove(handler)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.start(405 if self.path in ("/api/chat", "/api/generate") else 200)
        self.send({"version": "0.24.0", "models": []})

    def do_POST(self):
        if self.headers["Expect"]:
            self.wfile.write(b"HTTP/1.1 100 Continue\r\n\r\n")
        model, body = self.server.model, json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if error := model.error():
            self.start(error[0])
            self.send({"error": error[1]})
            return
        if "input" in body:
            model.requests.append(body)
            self.start()
            vectors = b",".join([json.dumps([0.5] * model.dimensions).encode()] * len(body["input"]))
            self.wfile.write(b'{"embeddings": [%b], "prompt_eval_count": 1}' % vectors)
            return
        prompt = body.get("prompt") or TEMPLATE.format(body["messages"][-1]["content"])
        if body.get("_debug_render_only"):
            self.start()
            self.send({"_debug_info": {"rendered_template": prompt}})
            return
        model.running += 1
        try:
            with model.slot(self):
                model.requests.append(body)
                self.log(prompt)
                self.generate(prompt, min(body.get("options", {}).get("num_predict", 1), LONGEST), body["stream"])
        except ConnectionError:
            model.disconnects += 1
        finally:
            model.running -= 1

    def generate(self, prompt, limit, stream):
        model, done = self.server.model, prompt.rpartition("<assistant>")[2].count(" ")
        speed = {name: float(value) for name, value in re.findall(r"(\w+_seconds)=([0-9.]+)", prompt)}
        if "silent" in prompt:
            self.wait(model.may_finish.is_set)
        due = time.monotonic() + speed.get("prompt_seconds", 0)
        self.wait(lambda: time.monotonic() >= due)
        self.start()
        for number in range(done, done + limit):
            if number == 3 and limit > 1:
                self.wait(model.may_finish.is_set)
            due += speed.get("token_seconds", 0)
            self.wait(lambda: time.monotonic() >= due)  # noqa: B023 - called at once
            text = f"{number + model.offset} "
            if stream:
                self.send({"message": {"content": text}, "response": text})
        end = {"done": True, "done_reason": "length", "prompt_eval_count": 10 + done, "eval_count": limit}
        self.send({"message": {"content": ""}, "response": "", **end})

    def wait(self, condition):
        while not condition():
            if select.select([self.connection], [], [], 0.02)[0]:
                raise ConnectionError

    def start(self, status=200):
        self.send_response(status)
        self.end_headers()

    def send(self, part):
        self.wfile.write(json.dumps(part).encode() + b"\n")

    def log(self, prompt):
        print(f"generating for {prompt[:200]!r}", flush=True)

    def log_message(self, *_arguments):
        pass


if __name__ == "__main__":
    slow = SlowModel(int(sys.argv[1]))
    slow.may_finish.set()
    slow.server.serve_forever()
