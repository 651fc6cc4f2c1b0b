"""Simulates the old platform on loopback: plain_setup.py with one RabbitMQ, one Redis and one model server."""

from __future__ import annotations

import contextlib
import tempfile
import time
from pathlib import Path

from benchmarks.common import model_stub
from benchmarks.common.model_client import Client
from benchmarks.common.processes import started
from benchmarks.common.report import LOGS, ROOT
from tests.integration import rabbitmq_servers, redis_servers
from tests.integration.ports import free_ports
from tests.tools import runtime

LOG = LOGS / "old_platform.log"
APP = "benchmarks.old_vs_new.plain_setup"
PARTS = ("broker", "redis", "model", "workers", "api")


class OldPlatform:
    """Runs until `stack` is closed."""

    def __init__(self, stack: contextlib.ExitStack, slots: int) -> None:
        if reason := rabbitmq_servers.unavailable():
            raise SystemExit(reason)
        runtime.venv()
        LOGS.mkdir(parents=True, exist_ok=True)
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="sutazai-old-")))
        directory.chmod(0o755)  # for the broker's user
        self.broker = rabbitmq_servers.Node(directory, 0)
        stack.callback(rabbitmq_servers.stop_port_mapper, self.broker.epmd)
        redis, model, self.port = map(str, free_ports(3))
        login, python = f"{rabbitmq_servers.ADMINISTRATOR}:{rabbitmq_servers.PASSWORD}", str(runtime.PYTHON)
        self.variables = {
            "PLAIN_BROKER": f"amqp://{login}@127.0.0.1:{self.broker.amqp}//",
            "PLAIN_REDIS": f"redis://127.0.0.1:{redis}/0",
            "PLAIN_MODEL_PORT": model,
            "PYTHONPATH": str(ROOT),
            "no_proxy": "127.0.0.1",
        }
        self.commands = {
            "redis": [str(redis_servers.BINARY), "--port", redis, "--bind", "127.0.0.1", "--save", ""],
            "model": [python, "-I", model_stub.__file__, str(slots), model],
            # As on each host of the new platform, the pool has one more process than slots.
            "workers": [python, "-m", "celery", "-A", APP, "worker", f"--concurrency={slots + 1}"],
            "api": [python, "-m", "uvicorn", f"{APP}:http", "--port", self.port, "--timeout-keep-alive=75"],
        }
        self.running = {part: stack.enter_context(contextlib.ExitStack()) for part in PARTS}
        self.restart(PARTS, 0)
        self.broker.wait()

    def client(self) -> Client:
        return Client(f"http://127.0.0.1:{self.port}")

    def restart(self, parts: tuple[str, ...], down_seconds: float) -> None:
        """Kills the parts with SIGKILL, and starts them all at once, as Docker does after a boot."""
        for part in parts:
            self.running[part].close()
        time.sleep(down_seconds)
        for part in parts:
            if part == "broker":
                self.broker.start()
                self.running[part].callback(self.broker.kill)
            else:
                self.running[part].enter_context(started(self.commands[part], LOG, self.variables))
