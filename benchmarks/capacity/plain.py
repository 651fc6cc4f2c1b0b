"""Runs benchmarks/common/plain_setup.py on loopback, with a Redis of its own: one server without TLS."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from benchmarks.common.processes import listens, started, wait_until
from tests.integration import rabbitmq_servers, redis_servers
from tests.integration.ports import free_ports
from tests.tools.run import CHECKOUT
from tests.tools.runtime import PYTHON

NAME = "FastAPI and Celery"


@dataclass(frozen=True)
class Plain:
    """The port of its HTTP interface, and the sessions of its processes."""

    port: int
    redis: int
    worker: int
    agent: int


@contextlib.contextmanager
def plain(directory: Path, broker: rabbitmq_servers.Node) -> Iterator[Plain]:
    redis, port = free_ports(2)
    variables = {
        "PLAIN_BROKER": f"amqp://{rabbitmq_servers.ADMINISTRATOR}:{rabbitmq_servers.PASSWORD}@127.0.0.1:{broker.amqp}//",
        "PLAIN_REDIS": f"redis://127.0.0.1:{redis}/0",
        "PYTHONPATH": str(CHECKOUT),
    }
    commands = [
        [str(redis_servers.BINARY), "--port", str(redis), "--bind", "127.0.0.1", "--save", ""],
        [str(PYTHON), "-m", "celery", "-A", "benchmarks.common.plain_setup", "worker"],
        [str(PYTHON), "-m", "uvicorn", "benchmarks.common.plain_setup:http", "--port", str(port), "--no-access-log"],
    ]
    with contextlib.ExitStack() as stack:
        sessions = [stack.enter_context(started(command, directory / "plain.log", variables)) for command in commands]
        wait_until(lambda: listens(port), f"{NAME} did not start. See {directory / 'plain.log'}.")
        yield Plain(port, *sessions)
