"""Fabio starts only when Consul's stale reads are current."""

import runpy
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest

SCRIPT = runpy.run_path(str(Path(__file__).parents[3] / "roles/fabio/files/fabio_turn.py"))


@pytest.fixture
def consul(monkeypatch):
    """`indexes` holds the next responses for each consistency mode. None stands for a cluster without a leader."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            index = server.indexes[self.path.partition("?")[2]].pop(0)
            self.send_response(200 if index else 500)
            self.send_header("X-Consul-Index", str(index))
            self.end_headers()

    monkeypatch.setenv("CONSUL_HTTP_TOKEN", "token")
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def wait(consul, seconds):
    SCRIPT["wait"]({"consul_url": f"http://127.0.0.1:{consul.server_port}", "wait_seconds": seconds})


def test_the_start_waits_for_a_leader_and_for_the_replay(consul):
    consul.indexes = {"consistent": [None, 90], "stale": [10, 90, 95]}
    wait(consul, 60)
    assert consul.indexes == {"consistent": [], "stale": [95]}


def test_the_start_fails_if_the_reads_stay_old(consul):
    consul.indexes = {"consistent": [90], "stale": [10]}
    with pytest.raises(SystemExit, match="has not caught up"):
        wait(consul, 0)
