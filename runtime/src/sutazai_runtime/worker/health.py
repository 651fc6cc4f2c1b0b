"""What a worker must reach to keep its queues, and how a Celery worker gives them up."""

from __future__ import annotations

import contextlib
import functools
import queue
import socket
import threading
import time
from collections.abc import Collection
from typing import Any

from celery.worker.state import maybe_shutdown

from sutazai_runtime.clients.heartbeat import RETRY_SECONDS, TIMEOUT_SECONDS, Heartbeat
from sutazai_runtime.clients.models.servers import ModelServers
from sutazai_runtime.core.settings import InferenceSettings, RedisSettings
from sutazai_runtime.worker.consumer import Consumer


def require_model_server(servers: ModelServers) -> None:
    """Resolves the name in a thread, because a hung resolver can block for minutes."""
    found: queue.SimpleQueue[list[str]] = queue.SimpleQueue()

    def resolve() -> None:
        with contextlib.suppress(OSError):
            found.put([str(each[4][0]) for each in socket.getaddrinfo(servers.host, None, type=socket.SOCK_STREAM)])

    threading.Thread(target=resolve, daemon=True).start()
    try:
        addresses = found.get(timeout=TIMEOUT_SECONDS)
    except queue.Empty:
        raise OSError(f"the name {servers.host} does not resolve") from None
    for address in addresses:
        with contextlib.suppress(OSError), socket.create_connection((address, servers.port), TIMEOUT_SECONDS / 2):
            return
    raise OSError(f"no model server at {servers.host} accepts a connection")


def heartbeat_of(queues: Collection[str]) -> Heartbeat:
    """Only the platform's own model servers are checked."""
    redis, inference = RedisSettings.load(), InferenceSettings.load()
    if not inference.prefix_routing or inference.backend == "echo":
        return Heartbeat(redis, "workers", queues)
    return Heartbeat(redis, "workers", queues, functools.partial(require_model_server, ModelServers(inference.url)))


class WithdrawingConsumer(Consumer):
    """After a connection error, Celery ends the running tasks, and RabbitMQ delivers them to other workers."""

    def __init__(self, *arguments: Any, **more: Any) -> None:
        super().__init__(*arguments, **more)
        self._heartbeat = heartbeat_of(self.app.amqp.queues.consume_from)

    def start(self) -> None:
        self._heartbeat.start()
        super().start()

    def connect(self) -> Any:
        while self._heartbeat.reason:
            self._watchdog.reset()
            maybe_shutdown()
            time.sleep(RETRY_SECONDS)
        return super().connect()

    def register_with_event_loop(self, hub: Any) -> None:
        super().register_with_event_loop(hub)
        hub.call_repeatedly(RETRY_SECONDS, self._disconnect_if_withdrawn)

    def _disconnect_if_withdrawn(self) -> None:
        if self._heartbeat.reason:
            raise ConnectionAbortedError("this worker has given up its queues")
