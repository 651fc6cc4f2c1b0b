"""What the role guard writes, with a real HAProxy: who may ask for what."""

from __future__ import annotations

import base64
import http.client
import http.server
import os
import shutil
import socket
import ssl
import subprocess
import tempfile
import threading
import time
from collections.abc import Iterator
from concurrent.futures import FIRST_COMPLETED, ThreadPoolExecutor, wait
from contextlib import closing, suppress
from pathlib import Path

import pytest

from tests.integration.envoy_gateway import Backend
from tests.integration.ports import free_ports
from tests.integration.redis_servers import certificates
from tests.odd_passwords import ODD
from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors

BINARY = shutil.which("haproxy", path=os.environ.get("PATH", "") + ":/usr/sbin")
pytestmark = pytest.mark.skipif(
    not BINARY, reason="there is no haproxy (apt-get install --no-install-recommends haproxy)"
)


class Slow(http.server.ThreadingHTTPServer):
    """Answers when it may, and counts how many it has at a time."""

    def __init__(self) -> None:
        self.may_answer, self.now, self.most = threading.Event(), 0, 0
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                outer.now += 1
                outer.most = max(outer.most, outer.now)
                outer.may_answer.wait(30)
                outer.now -= 1
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_arguments: object) -> None:
                pass

        super().__init__(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Guard:
    def __init__(self, directory: Path) -> None:
        certificates(directory)
        stranger = directory / "stranger"
        stranger.mkdir()
        certificates(stranger)
        self.directory, (self.port,) = directory, free_ports(1)
        self.pages, self.spans = Backend("pages"), Backend("spans")
        self.slow = Slow()
        self.manual = socket.create_server(("127.0.0.1", 0))  # the test accepts its connections
        self.manual.settimeout(30)

    def start(self, queue_maximum: int) -> subprocess.Popen:
        manual_port = self.manual.getsockname()[1]
        groups = {"agents": ["agent-1"], "agents_removed": ["leaving-1"], "redis_removed": ["redis-1"]}
        role = Role(
            "guard",
            {"platform_address": "127.0.0.1", "inventory_hostname": "memory-1", "groups": groups},
            guard_name="traces",
            guard_port=self.port,
            guard_tls_ca_file=f"{self.directory}/ca.crt",
            guard_tls_cert_file=f"{self.directory}/host.crt",
            guard_users=[{"name": "operator", "password": ODD}, {"name": "agents", "password": "another"}],
            guard_rules=[
                {"path": "/v1/traces", "port": self.spans.port, "users": ["agents"], "hosts": True},
                {"path": "/metrics", "port": self.pages.port, "hosts": True},
                {"path": "/memory", "port": self.pages.port, "hosts": True, "host_groups": ["agents", "absent"]},
                {"path": "/api", "port": self.pages.port, "users": ["operator"]},
                {"path": "/slow", "port": self.slow.server_port, "users": ["operator"], "queued": True},
                {"path": "/chat", "port": manual_port, "hosts": True, "queued": True},
                {"path": "/embed", "port": manual_port, "hosts": True, "queued": True, "queue_name": "embeddings"},
            ],
            guard_queue_maximum=queue_maximum,
        )
        template = role.directory / "templates/guard.cfg.j2"
        text = role.expression(f"{{{{ lookup('ansible.builtin.template', '{template}') }}}}")
        assert ODD not in text and "another" not in text
        (self.directory / "guard.cfg").write_text(text)
        return subprocess.Popen([str(BINARY), "-W", "-f", str(self.directory / "guard.cfg")])

    def certificate(self, subject: str) -> str:
        """The directory of a new client certificate from the platform's CA."""
        directory = Path(tempfile.mkdtemp(dir=self.directory))
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", "host.key"]
        signed = ["-CA", "../ca.crt", "-CAkey", "../ca.key", "-subj", subject, "-out", "host.crt"]
        subprocess.run(["openssl", "req", "-x509", *key, *signed], cwd=directory, check=True, capture_output=True)
        return str(directory)

    def send(self, path: str, headers: dict[str, str] | None = None) -> http.client.HTTPSConnection:
        """Sends a request as a platform host, without waiting for the response."""
        context = ssl.create_default_context(cafile=f"{self.directory}/ca.crt")
        context.load_cert_chain(f"{self.directory}/host.crt", f"{self.directory}/host.key")
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=context, timeout=30)
        connection.request("GET", path, headers=headers or {})
        return connection

    def read(self, path: str, headers: dict[str, str] | None = None) -> tuple[int, str]:
        with closing(self.send(path, headers)) as connection:
            response = connection.getresponse()
            return response.status, response.read().decode()

    def accept(self, path: str) -> socket.socket:
        """The server's end of the next request, which must be for this path."""
        connection, _ = self.manual.accept()
        connection.settimeout(30)
        assert connection.recv(65536).split()[1].decode() == path
        return connection

    def wait_for_sessions(self, active: int, queued: int) -> None:
        """Waits until the queue of /chat has these numbers of requests."""
        backend = f'proxy="queue-{self.manual.getsockname()[1]}"'
        expected = {
            f"haproxy_backend_current_sessions{{{backend}}} {active + queued}",
            f"haproxy_backend_current_queue{{{backend}}} {queued}",
        }
        until = time.monotonic() + 30
        while not expected <= set(self.read("/guard/metrics")[1].splitlines()):
            assert time.monotonic() < until, expected
            time.sleep(0.02)

    def ask(self, path: str, user: str = "", password: str = "", certificate: str = "") -> int:
        """The status; 0 where there is no answer at all."""
        context = ssl.create_default_context(cafile=f"{self.directory}/ca.crt")
        if certificate:
            context.load_cert_chain(f"{certificate}/host.crt", f"{certificate}/host.key")
        login = base64.b64encode(f"{user}:{password}".encode()).decode()
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, context=context, timeout=30)
        try:
            connection.request("GET", path, headers={"Authorization": f"Basic {login}"} if user else {})
            return connection.getresponse().status
        except OSError:
            return 0
        finally:
            connection.close()


@pytest.fixture(scope="module")
def guard(tmp_path_factory, request) -> Iterator[Guard]:
    made = Guard(tmp_path_factory.mktemp("guard"))
    process = made.start(getattr(request, "param", 1))
    try:
        until = time.monotonic() + 60
        while not made.ask("/"):
            assert process.poll() is None and time.monotonic() < until
            time.sleep(0.05)
        yield made
    finally:
        process.terminate()
        process.wait(30)
        made.manual.close()


@pytest.mark.parametrize(
    ("path", "nobody", "operator", "agents", "host"),
    [
        ("/v1/traces", 401, 401, 200, 200),
        ("/metrics", 403, 403, 403, 200),
        ("/api/traces", 401, 200, 401, 401),
        ("/elsewhere", 404, 404, 404, 404),
    ],
)
def test_each_path_is_for_whom_its_rule_names(guard, path, nobody, operator, agents, host):
    assert guard.ask(path) == nobody
    assert guard.ask(path, "operator", ODD) == operator
    assert guard.ask(path, "agents", "another") == agents
    assert guard.ask(path, certificate=str(guard.directory)) == host


@pytest.mark.parametrize(
    ("subject", "status"),
    [
        ("/CN=agent-1", 200),  # as the release issued it
        ("/CN=agent-9/OU=agents", 200),  # joined after the proxy's last update
        ("/CN=memory-1", 200),
        ("/CN=leaving-1", 200),
        ("/CN=redis-1", 403),
        ("/CN=monitoring-1", 403),
        ("/CN=agent-10", 403),
        ("/CN=agents", 403),
        ("/CN=other/OU=agents_removed", 403),
    ],
)
def test_a_rule_with_groups_accepts_only_their_hosts(guard, subject, status):
    assert guard.ask("/memory", certificate=guard.certificate(subject)) == status


def test_a_rule_with_groups_needs_a_certificate(guard):
    assert guard.ask("/memory") == guard.ask("/memory", "operator", ODD) == 403


def test_a_wrong_password_and_a_strangers_certificate_count_for_nothing(guard):
    assert guard.ask("/api", "operator", "another") == 401
    assert guard.ask("/metrics", certificate=f"{guard.directory}/stranger") == 0


def test_a_rule_that_names_nobody_known_is_refused():
    role = Role(
        "guard",
        {"platform_address": "127.0.0.1"},
        guard_name="traces",
        guard_port=1,
        guard_rules=[{"path": "/", "port": 2, "users": ["x"]}],
    )
    (message,) = errors(role)
    assert "guard_rules" in message


def test_one_is_answered_one_waits_and_the_next_is_told_at_once(guard):
    with ThreadPoolExecutor(3) as pool:
        asked = [pool.submit(guard.ask, "/slow", "operator", ODD) for _ in range(3)]
        (told,), others = wait(asked, timeout=60, return_when=FIRST_COMPLETED)
        assert told.result() == 429
        guard.slow.may_answer.set()
        assert [each.result() for each in others] == [200, 200]
    assert guard.slow.most == 1


@pytest.mark.parametrize("path", ["/api/../metrics", "/api/%2e%2E/metrics", "/api%2F..%2Fmetrics"])
def test_a_way_around_the_rules_is_refused(guard, path):
    assert guard.ask(path, "operator", ODD) == 400


def test_only_platform_hosts_can_read_the_number_of_slots(guard):
    assert guard.read("/guard/slots") == (200, "1")
    assert guard.ask("/guard/slots") == guard.ask("/guard/slots", "operator", ODD) == 404


def test_a_request_that_must_not_queue_is_rejected_only_while_all_slots_are_in_use(guard):
    no_queue = {"X-Sutazai-No-Queue": "1"}
    guard.wait_for_sessions(0, 0)
    with closing(guard.send("/chat", no_queue)) as first, guard.accept("/chat") as server:
        assert guard.read("/chat", no_queue) == (429, "busy")
        server.sendall(b"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n")
        assert first.getresponse().status == 204


def test_a_client_that_disconnects_before_the_response_frees_its_slot(guard):
    guard.wait_for_sessions(0, 0)
    with closing(guard.send("/chat")) as client, guard.accept("/chat") as server:
        client.close()
        with suppress(ConnectionResetError):  # the proxy closes with FIN or RST; an open connection times out
            assert server.recv(1) == b""
        guard.wait_for_sessions(0, 0)  # although the server has not closed its end


def test_a_client_that_disconnects_leaves_the_queue(guard):
    guard.wait_for_sessions(0, 0)
    with closing(guard.send("/chat/first")), guard.accept("/chat/first"):
        with closing(guard.send("/chat/abandoned")):
            guard.wait_for_sessions(1, 1)
        guard.wait_for_sessions(1, 0)
    with closing(guard.send("/chat/next")):
        guard.accept("/chat/next").close()


@pytest.mark.parametrize("guard", [2], indirect=True)
def test_a_request_that_returns_to_the_queue_keeps_its_place(guard):
    with closing(guard.send("/chat")), guard.accept("/chat") as server, closing(guard.send("/chat/later")):
        guard.wait_for_sessions(1, 1)
        with closing(guard.send("/chat/earlier", {"X-Sutazai-Waited-Ms": "100000"})):
            guard.wait_for_sessions(1, 2)
            server.close()
            guard.accept("/chat/earlier").close()
            guard.accept("/chat/later").close()


def test_a_named_queue_has_its_own_slots(guard):
    guard.wait_for_sessions(0, 0)
    with closing(guard.send("/chat")), guard.accept("/chat"), closing(guard.send("/embed")), guard.accept("/embed"):
        assert guard.read("/embed", {"X-Sutazai-No-Queue": "1"}) == (429, "busy")
