"""The client that modules ask their servers' APIs with."""

from __future__ import annotations

import http.server
import threading

import pytest
from ansible.module_utils import urls
from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(self.headers["X-Asked"].encode())

    def do_PUT(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response(201 if self.headers["Content-Type"] == "application/json" else 415)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments):
        """Nothing to say."""


@pytest.fixture
def port():
    with http.server.HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_port
        server.shutdown()


@pytest.fixture
def read(monkeypatch):
    """How often certificates were read."""
    asked = []

    def make_context(**given):
        asked.append(given["cafile"])
        raise OSError("no certificates here")

    monkeypatch.setattr(urls, "make_context", make_context)
    return asked


def test_a_body_is_sent_as_json_unless_it_is_bytes(port):
    responses = [send(f"http://127.0.0.1:{port}/", "PUT", body) for body in ({}, "1", b"1", None)]
    assert [(each.status, each.json()) for each in responses] == [(201, {}), (201, "1"), (201, 1), (201, None)]


def test_certificates_are_read_only_for_tls(port, read, monkeypatch):
    monkeypatch.setenv("http_proxy", "http://127.0.0.1:1")
    assert send(f"http://127.0.0.1:{port}/", headers={"X-Asked": "politely"}).content == b"politely"
    assert not read
    with pytest.raises(OSError, match="no certificates here"):
        send(f"HTTPS://127.0.0.1:{port}/", ca_path="/ca.crt")
    assert read == ["/ca.crt"]
