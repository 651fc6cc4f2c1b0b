"""RabbitMQ nodes on loopback, started from Debian's package: for what needs to start, stop and lose nodes."""

from __future__ import annotations

import os
import pwd
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Sequence
from pathlib import Path

from tests.integration.ports import free_ports

PROGRAM = Path("/usr/lib/rabbitmq/bin/rabbitmq-server")
ADMINISTRATOR, PASSWORD = "admin", "password-of-these-tests"
EPMD = Path("/usr/bin/epmd")
CONFIGURATION = """
listeners.tcp.1 = 127.0.0.1:{amqp}
management.tcp.ip = 127.0.0.1
management.tcp.port = {management}
distribution.listener.interface = 127.0.0.1
distribution.listener.port_range.min = {distribution}
distribution.listener.port_range.max = {distribution}
default_user = {user}
default_pass = {password}
cluster_formation.peer_discovery_backend = classic_config
cluster_formation.target_cluster_size_hint = 1
queue_leader_locator = balanced
net_ticktime = 5
"""


def unavailable() -> str:
    """Why no node can be started here; empty if one can."""
    if not PROGRAM.exists():
        return f"no RabbitMQ to start: {PROGRAM} isn't there (Debian's rabbitmq-server)"
    if os.geteuid() != 0:
        return "RabbitMQ's command line wants root"
    return ""


def stop_port_mapper(epmd: int) -> None:
    """It started with the first node, and doesn't go before it has noticed that the last one is gone."""
    for _ in range(50):
        done = subprocess.run([str(EPMD), "-port", str(epmd), "-kill"], capture_output=True, text=True, check=False)
        if "not allowed" not in done.stdout + done.stderr:
            return
        time.sleep(0.1)


class Node:
    """One node. Its name ends in @localhost, so that no other machine can be meant.

    It has a port mapper of its own, which no other test's Erlang has to do with; the nodes of a cluster are given the same `epmd`.
    """

    def __init__(
        self,
        directory: Path,
        number: int,
        epmd: int = 0,
        plugins: Sequence[str] = ("rabbitmq_consistent_hash_exchange",),
    ) -> None:
        self.name, self.epmd = f"sutazai{number}@localhost", epmd or free_ports(1)[0]
        self.amqp, self.amqps, self.management, self.distribution = free_ports(4)
        self.url = f"http://127.0.0.1:{self.management}"
        self.directory = directory / f"node-{number}"
        self.process: subprocess.Popen[bytes] | None = None
        (self.directory / "data").mkdir(parents=True)
        (self.directory / "log").mkdir()
        (self.directory / "rabbitmq.conf").write_text(
            CONFIGURATION.format(**vars(self), user=ADMINISTRATOR, password=PASSWORD), encoding="utf-8"
        )
        (self.directory / "plugins").write_text(f"[{','.join(('rabbitmq_management', *plugins))}].\n", encoding="utf-8")
        for path in (self.directory, *self.directory.rglob("*")):
            shutil.chown(path, "rabbitmq", "rabbitmq")

    def environment(self) -> dict[str, str]:
        return {
            "PATH": os.environ["PATH"],
            "HOME": pwd.getpwnam("rabbitmq").pw_dir,
            "LANG": "C.UTF-8",
            "ERL_EPMD_ADDRESS": "127.0.0.1",
            "ERL_EPMD_PORT": str(self.epmd),
            "RABBITMQ_NODENAME": self.name,
            "RABBITMQ_CONF_ENV_FILE": "/nonexistent",
            "RABBITMQ_CONFIG_FILE": str(self.directory / "rabbitmq.conf"),
            "RABBITMQ_ENABLED_PLUGINS_FILE": str(self.directory / "plugins"),
            "RABBITMQ_MNESIA_BASE": str(self.directory / "data"),
            "RABBITMQ_LOG_BASE": str(self.directory / "log"),
            "RABBITMQ_DIST_PORT": str(self.distribution),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "+S 1:1 +sbwt none",
            "RABBITMQ_CTL_ERL_ARGS": "+sbwt none +sbwtdcpu none +sbwtdio none",
        }

    def start(self) -> None:
        self.process = subprocess.Popen(
            [str(PROGRAM)],
            env=self.environment(),
            user="rabbitmq",
            group="rabbitmq",
            cwd=self.directory,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            start_new_session=True,
        )

    def wait(self, seconds: int = 300) -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            try:
                with socket.create_connection(("127.0.0.1", self.management), 1):
                    return
            except OSError:
                time.sleep(0.3)
        raise AssertionError(f"{self.name} doesn't start; see {self.directory / 'log'}")

    def kill(self) -> None:
        """Everything of this node, at once: it was started as a session of its own."""
        if self.process and self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()

    def ctl(self, *arguments: str) -> str:
        done = subprocess.run(
            ["/usr/sbin/rabbitmqctl", "--quiet", "--node", self.name, *arguments],
            env=self.environment(),
            capture_output=True,
            text=True,
            timeout=900,
            check=False,
        )
        assert done.returncode == 0, done.stderr or done.stdout
        return done.stdout
