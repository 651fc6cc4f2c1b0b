"""Clients leave a RabbitMQ node that hangs. The nodes are TCP relays in front of one real broker with TLS."""

from __future__ import annotations

import contextlib
import re
import select
import socket
import socketserver
import threading
import time
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest
from servers_here import environment, served, wait_for, worker

from sutazai_runtime.clients.broker import failover
from sutazai_runtime.clients.broker.app import broker_urls, connected, create_app
from sutazai_runtime.clients.broker.connection import BrokerConnection
from sutazai_runtime.clients.broker.recorder import Recorder
from sutazai_runtime.core.routing import TaskSettings
from sutazai_runtime.core.settings import RedisSettings


class Relay(socketserver.ThreadingTCPServer):
    """While `hung` is set, the relay accepts connections and data, but forwards and closes nothing."""

    daemon_threads = True

    def __init__(self, port):
        super().__init__(("127.0.0.1", 0), None)
        self.port, self.node = port, f"127.0.0.1:{self.server_address[1]}"
        self.hung, self.clients = False, []

    def finish_request(self, client, _address):
        self.clients.append(client)
        with socket.create_connection(("127.0.0.1", self.port)) as server, contextlib.suppress(OSError):
            while True:
                source = select.select([client, server], [], [])[0][0]
                data = source.recv(65536)
                while self.hung:
                    time.sleep(0.1)
                if not data:
                    return
                (server if source is client else client).sendall(data)


@pytest.fixture
def relays(broker, topology):
    failover.last_failure.cache_clear()  # an earlier test may have used the same ports
    first, second = Relay(broker.amqps), Relay(broker.amqps)
    with served(first), served(second):
        yield {first.node: first, second.node: second}
        first.hung = second.hung = False


@pytest.fixture
def settings(relays, tls_broker_settings):
    return tls_broker_settings.model_copy(update={"nodes": list(relays)})


@pytest.fixture
def app(settings):
    with create_app(TaskSettings(), settings) as app:
        app.conf.update(broker_url=broker_urls(settings), broker_connection_timeout=60)
        yield app


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now=1.0, monotonic=lambda: clock.now)
    monkeypatch.setattr(failover, "time", clock)
    return clock


def seconds_until(error, check, clock):
    start = clock.now
    with contextlib.suppress(error):
        for _ in range(100):
            clock.now += 1
            check()
    return clock.now - start


def test_a_stall_of_the_client_does_not_count_as_missing_heartbeats(clock):
    connection = failover.Connection("stalled:5671")
    connection.heartbeat, connection.frame_writer = failover.HEARTBEAT_SECONDS, MagicMock()
    clock.now += 600
    connection.heartbeat_tick()
    assert seconds_until(ConnectionAbortedError, connection.heartbeat_tick, clock) == 14
    assert failover.preferred(["stalled:5671", "other:5671"]) == "other:5671"


def test_the_recorder_waits_longer_if_a_reconnection_did_not_help(clock):
    recorder = Recorder("history")
    for expected in (16, 61):
        recorder.opened(MagicMock())
        recorder.record(["[]"], pytest.fail)
        assert seconds_until(TimeoutError, recorder.check, clock) == expected
        recorder.closed()


def test_one_confirm_timeout_moves_all_pooled_connections(app, relays, caplog):
    bad, good = relays.values()
    with app.pool.acquire() as first, app.pool.acquire() as second:
        for connection in (first, second):
            connection.Producer().publish("")
        bad.hung = True
        with pytest.raises(TimeoutError):
            first.Producer().publish("", confirm_timeout=0.1)
        for connection in (second, first):
            connection.Producer().publish("")
    assert (len(bad.clients), len(good.clients)) == (2, 2)
    assert caplog.text.count(f"avoiding the RabbitMQ node {bad.node}") == 1


def test_a_request_without_a_timeout_does_not_wait_forever(app, relays, monkeypatch):
    with connected(app) as connection:
        monkeypatch.setattr(failover, "SILENCE_SECONDS", 0)
        connection.connection.sock.settimeout(None)
        relays[connection.host].hung = True
        with pytest.raises(TimeoutError):
            connection.channel()


def test_a_hung_address_of_a_dns_name_is_tried_once(relays, settings, monkeypatch):
    bad, good = relays.values()
    bad.hung, resolve = True, socket.getaddrinfo
    listed = [resolve(*relay.server_address)[0] for relay in (bad, good)]
    monkeypatch.setattr(
        socket, "getaddrinfo", lambda host, *a, **k: listed if host == "all" else resolve(host, *a, **k)
    )
    with create_app(TaskSettings(), settings.model_copy(update={"nodes": ["all:5671"]})) as app:
        with pytest.raises(TimeoutError):
            app.connection_for_write(connect_timeout=0.1).transport.establish_connection()
        with connected(app, connect_timeout=60) as connection:
            assert connection.connection.host == good.node
    assert len(bad.clients) <= 1


def test_an_incomplete_frame_does_not_block_the_event_loop(app):
    with connected(app) as connection:
        transport = connection.connection.transport
        transport._read_buffer = b"\x08\0\0\0\0\0\0"  # a heartbeat without its last byte
        with pytest.raises(TimeoutError):
            connection.drain_events(timeout=0)
        transport._read_buffer += b"\xce"
        assert connection.channel().is_open


def test_a_client_without_progress_moves_to_the_next_node(app, relays):
    nodes = []

    class Client(BrokerConnection):
        def opened(self, connection):
            nodes.append(connection.host)
            if len(nodes) == 3:
                self.stop()
            raise TimeoutError("no confirm")

    thread = threading.Thread(target=Client(app).run, daemon=True)
    thread.start()
    thread.join(180)
    first, second = relays
    assert nodes == [first, second, first]


@contextlib.contextmanager
def celery_worker(directory, settings, code):
    """Yields the process and a function that reads its log. The worker imports `code`, and needs no Redis."""
    (directory / "own.py").write_text(code)
    variables = environment(
        settings,
        RedisSettings(nodes=["127.0.0.1:9"], password_file=settings.password_file),
        SUTAZAI_INFERENCE_BACKEND="echo",
        SUTAZAI_RABBITMQ_TLS="true",
        SUTAZAI_RABBITMQ_CA_FILE=str(settings.ca_file),
        SUTAZAI_TASKS_INCLUDE='["own"]',
    )
    with worker(directory, variables, "training") as process:
        yield process, next(directory.glob("worker-*.log")).read_text


PUBLISHING_TASK = """
from celery import shared_task

@shared_task(bind=True, name="ai.training.publish")
def publish(self):
    with self.app.producer_or_acquire() as producer:
        producer.publish("", retry=True)
        print(f"published to {producer.connection.host}")
"""


def test_a_celery_worker_and_its_pool_leave_a_hung_node(relays, settings, tls_broker_settings, tmp_path):
    with (
        create_app(TaskSettings(), tls_broker_settings) as direct,
        celery_worker(tmp_path, settings, PUBLISHING_TASK) as (_, log),
    ):
        direct.send_task("ai.training.publish")
        wait_for(lambda: "succeeded" in log(), "the task did not run")
        bad = relays[re.findall(r"Connected to \S+@([\d.:]+)", log())[-1]]
        (good,) = set(relays) - {bad.node}
        start, bad.hung = len(log()), True
        wait_for(lambda: f"avoiding the RabbitMQ node {bad.node}" in log()[start:], "the worker did not notice")
        direct.send_task("ai.training.publish")
        wait_for(lambda: f"published to {good}" in log()[start:], "the worker did not move")
        assert not re.search(f"PoolWorker.*{bad.node}: a response or confirm timed out", log()[start:])


FAILING_RECONNECTION = """
import os, signal, socket
from sutazai_runtime.worker.consumer import Consumer

register = Consumer.register_with_event_loop

def lose_the_connection_twice(self, hub):
    register(self, hub)
    losses = self.__dict__.setdefault("losses", [])
    losses.append(lambda sock=self.connection.connection.sock: socket.socket.shutdown(sock, socket.SHUT_RDWR))
    if len(losses) == 1:
        hub.call_later(0.1, losses[0])
    elif len(losses) == 2:
        # As the process of a task that Celery cancelled after the first loss.
        (child,) = self.pool.info["processes"]
        os.kill(child, signal.SIGKILL)
        os.waitid(os.P_PID, child, os.WEXITED | os.WNOWAIT)
        losses[1]()
    else:
        hub.call_later(0.1, print, "the event loop runs again")

Consumer.register_with_event_loop = lose_the_connection_twice
"""


def test_a_celery_worker_polls_no_closed_socket_after_a_failed_reconnection(topology, tls_broker_settings, tmp_path):
    """A closed socket is always readable, so the idle worker would use a whole core."""
    with celery_worker(tmp_path, tls_broker_settings, FAILING_RECONNECTION) as (process, log):
        wait_for(lambda: "the event loop runs again" in log(), "the worker did not reconnect")
        proc = Path(f"/proc/{process.pid}")

        def polls_only_open_files():
            text = "".join(file.read_text() for file in proc.glob("fdinfo/*"))
            polled = re.findall(r"tfd: +(\d+) .* ino:(\w+)", text)
            return polled and all((proc / "fd" / fd).stat().st_ino == int(inode, 16) for fd, inode in polled)

        wait_for(polls_only_open_files, "the worker polls a closed socket", 30)
