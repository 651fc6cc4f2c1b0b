"""Two supervisors of the role neo4j on loopback, with a real Consul. The caller chooses the server that they run."""

from __future__ import annotations

import contextlib
import json
import os
import signal
import subprocess
import sys
import urllib.request
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tests.integration import consul_server
from tests.integration.ports import free_ports
from tests.integration.waiting import eventually

PROGRAM = Path(__file__).resolve().parents[2] / "programs"
TOKEN = "5d0c7a52-3f0e-4a53-9d41-6b1f1c0e7a11"
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def certificates(directory: Path, *names: str) -> None:
    new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1"
    commands = [f"{new} -subj /CN=ca -keyout ca.key -out ca.crt -addext keyUsage=keyCertSign"] + [
        f"{new} -subj /CN={name} -keyout {name}.key -out {name}.crt -CA ca.crt -CAkey ca.key"
        f" -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:{name},IP:127.0.0.1"
        for name in names
    ]
    for command in commands:
        subprocess.run(command.split(), cwd=directory, check=True, capture_output=True)


@contextlib.contextmanager
def platform(directory: Path) -> Iterator[dict[str, Any]]:
    """Starts Consul, and yields the settings that all hosts share."""
    certificates(directory, "graph-1", "graph-2", "other")
    (directory / "token").write_text(TOKEN)
    with consul_server.running(directory, TOKEN) as url:
        request = urllib.request.Request(f"{url}/v1/kv/ready", b"", {"X-Consul-Token": TOKEN}, method="PUT")
        eventually(lambda: DIRECT.open(request, timeout=5).close() is None)
        yield {"consul_url": url, "token_file": str(directory / "token"), "ca_file": str(directory / "ca.crt")}


class Host:
    def __init__(self, home: Path, settings: dict[str, Any]) -> None:
        self.home, self.name, (http_port,) = home, home.name, free_ports(1)
        self.url, self.process = f"http://127.0.0.1:{http_port}", None
        for name in ("conf", "status", "backups"):
            (home / name).mkdir(parents=True)
        self.config_file = home / "conf/neo4j.conf"
        self.config_file.write_text(f"server.http.listen_address=127.0.0.1:{http_port}\n")
        self.settings = settings | {
            "name": self.name,
            "address": "127.0.0.1",
            "peer_address": "127.0.0.1",
            "home": str(home),
            "configuration": str(home / "conf"),
            "run_directory": str(home / "status"),
            "backup_directory": str(home / "backups"),
            "backup_keep": 2,
            "backup_reserve_bytes": 1,
            "http_port": http_port,
            "cert_file": str(Path(settings["ca_file"]).with_name(f"{self.name}.crt")),
            "key_file": str(Path(settings["ca_file"]).with_name(f"{self.name}.key")),
        }

    def spawn(self, *arguments: str, **options: Any) -> subprocess.Popen:
        command = [sys.executable, "-BS", "-m", "neo4j_standby", f"--settings={self.home}/settings.json", *arguments]
        return subprocess.Popen(command, env=os.environ | {"PYTHONPATH": str(PROGRAM)}, text=True, **options)

    def command(self, *arguments: str) -> tuple[int, str]:
        process = self.spawn(*arguments, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        output = process.communicate(timeout=900)[0]
        return process.returncode, output

    def start(self, **settings: Any) -> None:
        (self.home / "settings.json").write_text(json.dumps(self.settings | settings))
        (self.home / "status/status.json").unlink(missing_ok=True)
        with (self.home / "log").open("a") as log:
            self.process = self.spawn("run", stdout=log, stderr=log, start_new_session=True)

    def stop(self) -> int:
        self.process.terminate()
        return self.process.wait(300)

    def kill(self) -> None:
        """Kills the supervisor and the server at once, as a power failure does."""
        if self.process and self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()

    def status(self) -> dict[str, Any]:
        return json.loads((self.home / "status/status.json").read_text())

    def wait(self, seconds: float = 120, **wanted: Any) -> None:
        try:
            eventually(lambda: wanted.items() <= self.status().items(), seconds)
        except AssertionError:
            raise AssertionError(f"{wanted} != {self.status()}\n{(self.home / 'log').read_text()[-3000:]}") from None


@contextlib.contextmanager
def pair(directory: Path, settings: dict[str, Any]) -> Iterator[list[Host]]:
    ports, names = free_ports(2), ("graph-1", "graph-2")
    settings = settings | {"consul_key": f"neo4j/{uuid.uuid4()}"}
    hosts = [
        Host(
            directory / names[me],
            settings | {"port": ports[me], "peer_port": ports[1 - me], "peer_name": names[1 - me]},
        )
        for me in (0, 1)
    ]
    try:
        yield hosts
    finally:
        for host in hosts:
            host.kill()
