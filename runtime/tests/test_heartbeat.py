"""An agent or a worker leaves its work to a peer that works, and keeps it during a shared fault."""

from __future__ import annotations

import contextlib
import socket
import threading
import uuid

import pika
import pytest
from servers_here import agent, environment, partition_worker, wait_for, worker

from sutazai_runtime.clients import heartbeat
from sutazai_runtime.clients.heartbeat import Heartbeat
from sutazai_runtime.core import watchdog
from sutazai_runtime.core.partitioning import partition_names
from sutazai_runtime.core.settings import read_secret
from tests.integration.ports import free_ports


@contextlib.contextmanager
def working_peer(redis_settings, kind, duty):
    peer, done = Heartbeat(redis_settings, kind, [duty]), threading.Event()

    def beat():
        while not done.wait(0.1):
            peer.step()

    thread = threading.Thread(target=beat)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def test_only_a_working_peer_with_the_same_duty_takes_a_member_out(redis_settings, monkeypatch):
    def check():
        raise OSError("no model server")

    def reason():
        for _ in range(3):
            sick.step()
        return sick.reason

    monkeypatch.setattr(heartbeat, "LISTEN_SECONDS", 0.4)
    kind = uuid.uuid4().hex
    sick = Heartbeat(redis_settings, kind, ["a", "b"], check)
    with working_peer(redis_settings, kind, "c"):
        assert reason() == ""
    with working_peer(redis_settings, kind, "b"):
        wait_for(lambda: reason() == "no model server", "the member does not withdraw")
    assert reason() == ""


def consumers_of(broker, queue):
    host, port = broker.nodes[-1].split(":")
    login = pika.PlainCredentials(broker.username, read_secret(broker.password_file, "password"))
    with pika.BlockingConnection(pika.ConnectionParameters(host, int(port), credentials=login)) as connection:
        return connection.channel().queue_declare(queue, passive=True).method.consumer_count


@pytest.mark.usefixtures("topology")
@pytest.mark.parametrize(("start", "queue"), [(worker, "inference"), (partition_worker, partition_names()[0])])
def test_a_worker_process_without_a_model_server_gives_up_its_queue(
    broker_settings, redis_settings, tmp_path, start, queue
):
    (port,) = free_ports(1)
    model = {"BACKEND": "http", "MODEL": "m", "URL": f"http://127.0.0.1:{port}", "PREFIX_ROUTING": "true"}
    more = {f"SUTAZAI_INFERENCE_{name}": value for name, value in model.items()}
    with (
        start(tmp_path, environment(broker_settings, redis_settings, **more), queue) as process,
        working_peer(redis_settings, "workers", queue),
    ):
        wait_for(lambda: consumers_of(broker_settings, queue) == 0, "the worker keeps its queue")
        assert "no model server at 127.0.0.1" in next(tmp_path.glob("worker-*.log")).read_text()
        with socket.create_server(("127.0.0.1", port)):
            wait_for(lambda: consumers_of(broker_settings, queue) == 1, "the worker does not return")
        wait_for(lambda: consumers_of(broker_settings, queue) == 0, "the worker keeps its queue")
        process.terminate()
        assert process.wait(120) == 0


def test_an_agent_process_without_a_redis_master_leaves_the_routes(broker_settings, redis_settings, tmp_path):
    variables = environment(broker_settings, redis_settings, SUTAZAI_REDIS_SENTINELS=f"127.0.0.1:{free_ports(1)[0]}")
    with agent(tmp_path, variables) as started:
        http = started.http
        with working_peer(redis_settings, "agents", "requests"):
            wait_for(lambda: http.get("/health?routing").status_code == 503, "the agent stays in the routes")
            assert http.get("/health").status_code == 200, "Swarm must not replace the container"
            assert http.get("/v1/models").status_code == 503
        wait_for(lambda: http.get("/health?routing").is_success, "the last agent does not return")
        assert http.get("/v1/models").is_success


def test_the_timer_of_systemd_follows_the_watchdog(monkeypatch):
    name = uuid.uuid4().hex
    monkeypatch.setenv("NOTIFY_SOCKET", f"@{name}")
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) as systemd:
        systemd.bind(f"\0{name}")
        timer = watchdog.Watchdog(995)
        timer.reset()
        timer.reset()
        with timer.paused():
            pass
        timer.disable()
        assert [systemd.recv(99) for _ in range(4)] == [b"WATCHDOG_USEC=1000000000", b"WATCHDOG_USEC=0"] * 2
