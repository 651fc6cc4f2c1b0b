"""A pool of model servers behind one name: who is asked, and what happens when one is busy, dies or gets another certificate."""

from __future__ import annotations

import http.server
import json
import select
import socket
import ssl
import threading
import time
import types
from concurrent.futures import ThreadPoolExecutor

import pytest
from servers_here import wait_for

from sutazai_runtime import inference as model
from sutazai_runtime.clients.models import client, interruptible, vacancy
from sutazai_runtime.clients.models import servers as model_servers
from sutazai_runtime.core.settings import InferenceSettings
from sutazai_runtime.schemas.messages import Chat, Message
from tests.integration import redis_servers
from tests.integration.ports import free_ports

NAME = "models.example"
REQUEST = model.TaskRequest(tenant_id=3, agent_id="agent-11", prompt="Why?")


class Server:
    """One of the pool: answers with its address, or with a status."""

    def __init__(self, address: str, port: int, context: ssl.SSLContext | None = None) -> None:
        self.status, self.asked, self.hosts, self.clients = 200, 0, set[str](), list[str]()
        self.full, outer = False, self
        #: Where requests wait: in the "queue", or while the model reads the "prompt". A hung server holds "everything".
        self.holds, self.held, self.probes = "", 0, 0
        self.waited = list[int]()

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                outer.probes += 1
                while outer.holds == "everything":
                    time.sleep(0.02)
                self.send_response(200 if self.path == "/api/version" else 429 if outer.full else 405)
                self.end_headers()

            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                if outer.full and self.headers["X-Sutazai-No-Queue"]:
                    self.send_response(429)
                    self.end_headers()
                    self.wfile.write(b"busy")
                    return
                if outer.holds == "prompt" and self.headers["Expect"]:
                    self.wfile.write(b"HTTP/1.1 100 Continue\r\n\r\n")
                outer.held += 1
                outer.waited.append(int(self.headers[vacancy.WAITED_HEADER]))
                while outer.holds:
                    if select.select([self.connection], [], [], 0.02)[0]:
                        return
                outer.asked += 1
                outer.hosts.add(self.headers["Host"])
                if context:
                    outer.clients.append(self.connection.getpeercert()["subject"][-1][0][1])
                body = json.dumps({"response": address, "message": {"content": address}, "done": True}).encode()
                self.send_response(outer.status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_arguments):
                pass

        self.server = http.server.ThreadingHTTPServer((address, port), Handler)
        if context:
            self.server.socket = context.wrap_socket(self.server.socket, server_side=True)
        self.thread = threading.Thread(target=self.server.serve_forever)
        self.thread.start()

    def stop(self) -> None:
        if self.thread.is_alive():
            self.server.shutdown()
            self.thread.join()
            self.server.server_close()


@pytest.fixture
def pool(monkeypatch):
    """Two servers behind one name."""
    addresses = ("127.0.0.1", "127.0.0.2")
    port = free_ports(1, addresses=addresses)[0]
    found = [(socket.AF_INET, socket.SOCK_STREAM, 6, "", (address, port)) for address in addresses]
    names = types.SimpleNamespace(SOCK_STREAM=socket.SOCK_STREAM, getaddrinfo=lambda *_arguments, **_more: found)
    monkeypatch.setattr(model_servers, "socket", names)
    servers = [Server(address, port) for address in addresses]
    settings = InferenceSettings(backend="http", url=f"http://{NAME}:{port}", model="m", timeout_seconds=5)
    settings = settings.model_copy(update={"prefix_routing": True})
    yield model.HttpBackend(settings), servers
    for server in servers:
        server.stop()


def test_who_has_the_fewest_questions_is_next(pool):
    backend, servers = pool
    with backend._servers.asking("127.0.0.1"):
        assert {backend.generate(REQUEST) for _ in range(5)} == {"127.0.0.2"}
    with backend._servers.asking("127.0.0.2"):
        assert {backend.generate(REQUEST) for _ in range(5)} == {"127.0.0.1"}
    assert servers[0].hosts == {f"{NAME}:{backend._servers.port}"}


@pytest.mark.parametrize("status", [429, 503])
def test_when_one_is_busy_another_one_answers(pool, status):
    backend, servers = pool
    servers[0].status = status
    assert {backend.generate(REQUEST) for _ in range(10)} == {"127.0.0.2"}
    servers[1].status = status
    with pytest.raises(model.Unavailable, match=str(status)):
        backend.generate(REQUEST)


def test_when_one_dies_another_one_answers_and_it_is_left_alone_for_a_while(pool):
    backend, servers = pool
    servers[1].stop()
    assert {backend.generate(REQUEST) for _ in range(10)} == {"127.0.0.1"}
    assert backend._servers.in_order()[0] == "127.0.0.1"
    servers[0].stop()
    with pytest.raises(model.Unavailable, match="is unreachable"):
        backend.generate(REQUEST)


def host_of(backend, *texts):
    messages = [Message(role="assistant" if number % 2 else "user", content=text) for number, text in enumerate(texts)]
    return backend.chat(Chat(messages=(Message(role="system", content="Help."), *messages)), print)["output"]


def test_every_worker_sends_the_turns_of_a_conversation_to_the_same_server(pool):
    backend, _servers = pool
    other = model.HttpBackend(backend._settings)
    first = [host_of(backend, f"Topic {number}") for number in range(20)]
    assert [host_of(other, f"Topic {number}", "Yes.", "More") for number in range(20)] == first
    assert set(first) == {"127.0.0.1", "127.0.0.2"}


def test_servers_that_do_not_report_when_they_are_full_share_equal_conversations(pool):
    backend = model.HttpBackend(pool[0]._settings.model_copy(update={"prefix_routing": False}))
    assert len({host_of(backend, "Begin") for _ in range(30)}) == 2


def test_a_request_takes_a_free_slot_and_queues_only_if_there_is_none(pool):
    backend, servers = pool
    home = [host_of(backend, f"Topic {number}") for number in range(10)]
    servers[0].full = True
    assert {host_of(backend, f"Topic {number}") for number in range(10)} == {"127.0.0.2"}
    servers[1].full = True
    assert [host_of(backend, f"Topic {number}") for number in range(10)] == home


@pytest.mark.parametrize(("holds", "generated"), [("queue", [0, 1]), ("prompt", [1, 0])])
def test_a_request_moves_to_a_host_that_becomes_free_unless_it_has_started(pool, monkeypatch, holds, generated):
    backend, (first, second) = pool
    backend = model.HttpBackend(backend._settings.model_copy(update={"timeout_seconds": 60}))
    monkeypatch.setattr(vacancy, "PROBE_SECONDS", 0)
    first.full, second.full, first.holds = True, True, holds
    with backend._servers.asking("127.0.0.2"), ThreadPoolExecutor() as threads:
        result = threads.submit(backend.generate, REQUEST)
        wait_for(lambda: second.probes > 2 if holds == "queue" else first.held, "the request does not wait", 60)
        second.full = False
        if holds == "prompt":
            time.sleep(1.5)
            first.holds = ""
        result.result()
    assert [first.asked, second.asked] == generated and first.held == 1


@pytest.mark.parametrize(
    ("holds", "host"),
    [(("everything", ""), "127.0.0.2"), (("prompt", ""), "127.0.0.1"), (("everything", "everything"), "127.0.0.1")],
    ids=["hung", "slow", "all hung"],
)
def test_a_silent_request_moves_only_from_a_hung_server_to_a_working_one(pool, monkeypatch, holds, host):
    backend, (first, second) = pool
    backend = model.HttpBackend(backend._settings.model_copy(update={"timeout_seconds": 60}))
    monkeypatch.setattr(interruptible, "SILENCE_SECONDS", 0)
    monkeypatch.setattr(client, "HUNG_SECONDS", 60 if "prompt" in holds else 0.1)
    first.holds, second.holds = holds
    with backend._servers.asking("127.0.0.2"), ThreadPoolExecutor() as threads:
        result = threads.submit(backend.generate, REQUEST)
        wait_for(lambda: result.done() or (host == "127.0.0.1" and first.probes > 1), "the server is not checked", 60)
        first.holds = ""
        assert result.result() == host
    second.holds = ""


def test_a_host_that_is_free_because_it_fails_attracts_a_request_only_once(pool, monkeypatch):
    backend, (first, second) = pool
    backend = model.HttpBackend(backend._settings.model_copy(update={"timeout_seconds": 60}))
    monkeypatch.setattr(vacancy, "PROBE_SECONDS", 0)
    first.full, second.full, first.holds = True, True, "queue"
    with backend._servers.asking("127.0.0.2"), ThreadPoolExecutor() as threads:
        result = threads.submit(backend.generate, REQUEST)
        wait_for(lambda: first.held, "the request does not wait", 60)
        second.status, second.full = 500, False
        wait_for(lambda: first.held > 1, "the request does not return", 60)
        time.sleep(1.5)
        first.holds = ""
        assert (result.result(), first.held, second.asked) == ("127.0.0.1", 2, 1)
    assert first.waited[1] > first.waited[0]


def test_a_question_that_no_server_takes_isnt_asked_twice(pool):
    backend, servers = pool
    for server in servers:
        server.status = 400
    with pytest.raises(model.Refused):
        backend.generate(REQUEST)
    assert sum(server.asked for server in servers) == 1


def test_a_name_that_leads_nowhere_is_away():
    url = "http://nobody.invalid:1"
    backend = model.HttpBackend(InferenceSettings(backend="http", url=url, model="m", timeout_seconds=5))
    with pytest.raises(model.Unavailable, match=r"nobody\.invalid"):
        backend.generate(REQUEST)


def test_it_shows_the_hosts_certificate_and_the_next_one_as_soon_as_there_is_one(tmp_path):
    redis_servers.certificates(tmp_path)
    authority, certificate, key = (tmp_path / name for name in ("ca.crt", "host.crt", "host.key"))
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=authority)
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_cert_chain(certificate, key)
    server = Server("127.0.0.1", free_ports(1)[0], context)
    try:
        url = f"https://127.0.0.1:{server.server.server_port}"
        given = {"backend": "http", "url": url, "model": "m", "timeout_seconds": 5, "ca_file": authority}
        with pytest.raises(model.Unavailable):
            model.HttpBackend(InferenceSettings(**given)).generate(REQUEST)
        backend = model.HttpBackend(InferenceSettings(**given, cert_file=certificate, key_file=key))
        assert backend.generate(REQUEST) == "127.0.0.1"
        former = backend._client.current()
        assert backend.generate(REQUEST) == "127.0.0.1"
        assert backend._client.current() is former
        certificate.write_bytes(certificate.read_bytes())
        assert backend.generate(REQUEST) == "127.0.0.1"
        assert backend._client.current() is not former
        assert server.clients == ["localhost"] * 3
    finally:
        server.stop()


@pytest.mark.parametrize(("gap", "most_wakeups"), [(0, 0), (0.02, 300), (1, 1000)])
def test_tokens_are_read_in_batches_with_a_bounded_delay(monkeypatch, gap, most_wakeups):
    sleeps, first_token = [], 300
    clock = types.SimpleNamespace(monotonic=lambda: first_token + sum(sleeps), sleep=sleeps.append)
    monkeypatch.setattr(client, "time", clock)

    def tokens():
        for number in range(500):
            if number * gap > sum(sleeps):
                clock.sleep(number * gap - sum(sleeps))
            yield str(number)

    for number, text in zip(range(500), client.batched(tokens()), strict=True):
        assert text == str(number)
        assert sum(sleeps) - number * gap <= min(0.03 * number * gap, 0.12)
    assert len(sleeps) <= most_wakeups
