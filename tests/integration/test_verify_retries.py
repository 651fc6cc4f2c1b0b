"""A health check with a deadline retries a transient error, and fails if the error persists."""

from __future__ import annotations

import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest

from tests.integration.modules import run_module
from tests.integration.ports import free_ports
from tests.integration.swarm_engine import Swarm, serving
from tests.integration.test_verify_refusals import verify


class Electing(Swarm):
    """Fails the first request after the version negotiation."""

    def __init__(self) -> None:
        super().__init__(1, 0)
        self.failed = False

    def services(self) -> list[dict[str, Any]]:
        template = {"ContainerSpec": {"Image": "agent"}}
        return [
            {"ID": "1", "Spec": {"Name": "agent", "Mode": {"Replicated": {"Replicas": 0}}, "TaskTemplate": template}}
        ]

    def answer(self, method: str, path: str, query: str, body: object) -> tuple[int, object]:
        if path == "/version" or self.failed:
            return super().answer(method, path, query, body)
        self.failed = True
        return 503, {"message": "The swarm does not have a leader"}


@pytest.mark.parametrize(
    ("module", "options", "key"), [("swarm_info", {}, "running"), ("swarm_service_info", {"name": "agent"}, "exists")]
)
def test_the_docker_daemon_is_retried(tmp_path: Path, module: str, options: dict[str, str], key: str) -> None:
    for wait_seconds in (0, 60):
        with serving(Electing(), tmp_path / "socket") as path:
            result = run_module(module, {"socket": path, "wait_seconds": wait_seconds, **options})
        assert result[key] if wait_seconds else "does not have a leader" in result["msg"]


@pytest.mark.parametrize("wait_seconds", [0, 60])
def test_application_consul_info_retries_a_dropped_connection(wait_seconds: int) -> None:
    dropped = threading.Event()

    class Agent(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            if dropped.is_set():
                self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n[{}]")
            dropped.set()

        def log_message(self, *_arguments: Any) -> None:
            pass

    (port,) = free_ports(1)
    with ThreadingHTTPServer(("127.0.0.1", port), Agent) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        options = {"url": f"http://127.0.0.1:{port}", "services": ["shop"], "wait_seconds": wait_seconds}
        result = run_module("application_consul_info", options)
        server.shutdown()
    assert result["missing"] == ([] if wait_seconds else ["shop"])


def command(path: Path, first: str, afterwards: str) -> None:
    path.write_text(f'#!/bin/sh\nif [ -e "$0.ran" ]; then {afterwards}; else : > "$0.ran"; {first}; fi\n')
    path.chmod(0o755)


def test_the_autoscalers_check_waits_for_a_unit_that_restarts(tmp_path: Path) -> None:
    command(tmp_path / "systemctl", "echo activating; exit 3", "echo active")
    done = verify(tmp_path, "autoscaler", __autoscaler_units=["sutazai-autoscaler"], __autoscaler_decides=False)
    assert done.returncode == 0, done.stdout


def test_keepaliveds_check_waits_for_the_election(tmp_path: Path) -> None:
    command(tmp_path / "ip", ":", "echo eth0 UP 127.0.0.1/32")
    (port,) = free_ports(1)
    with socket.create_server(("127.0.0.1", port)):
        address = {"keepalived_virtual_address": "127.0.0.1", "keepalived_port": port}
        done = verify(tmp_path, "keepalived", keepalived_members=["localhost"], keepalived_wait_seconds=120, **address)
    assert done.returncode == 0, done.stdout
    assert "Wait for the VRRP election" in done.stdout
