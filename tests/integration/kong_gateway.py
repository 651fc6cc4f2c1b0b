"""A real Kong on loopback, with the files that the role kong writes. KONG_BIN names the program, or it is on the PATH."""

from __future__ import annotations

import http.client
import json
import os
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.integration.envoy_gateway import BINARY as ENVOY
from tests.integration.ports import free_ports
from tests.unit.roles.test_gateway_roles import Role, settings_of

BINARY = os.environ.get("KONG_BIN") or shutil.which("kong")
MISSING = "there is no kong: KONG_BIN doesn't name one and none is on the PATH (no package registry has it)"
START_SECONDS = 300
ENGINES = [
    pytest.param("envoy", marks=pytest.mark.skipif(not ENVOY, reason="there is no Envoy: set ENVOY_BIN")),
    pytest.param("kong", marks=pytest.mark.skipif(not BINARY, reason=MISSING)),
]


def until(holds: Callable[[], object], why: Callable[[], str]) -> None:
    end = time.monotonic() + START_SECONDS
    while not holds():
        assert time.monotonic() < end, why()
        time.sleep(0.1)


class Kong:
    def __init__(self, directory: Path, table: dict, tls: bool = False, applications=(), fabio=()) -> None:
        self.directory, self.prefix = directory, directory / "prefix"
        self.port, self.status_port, self.admin_port = free_ports(3)
        hosts = {f"fabio-{number}": host for number, host in enumerate(fabio)}
        role = Role(
            "kong",
            gateway_routes=table,
            platform_address="127.0.0.1",
            groups={"gateways": ["gateway-1"], "fabio": list(hosts)},
            hostvars=hosts,
            applications=list(applications),
            kong_trusted_addresses=["127.0.0.1"],
            kong_port=self.port,
            kong_status_port=self.status_port,
            kong_admin_port=self.admin_port,
            kong_tls_enabled=tls,
            kong_tls_cert_file=str(directory / "host.crt"),
            kong_tls_key_file=str(directory / "host.key"),
            kong_tls_ca_file=str(directory / "ca.crt"),
            kong_workers="1",
            __kong_configuration=str(directory),
            __kong_prefix=str(self.prefix),
        )
        self.unit = settings_of(role.file("unit.conf.j2"))
        self.declared = role.value("__kong_declared")
        (directory / "kong.json").write_text(self.declared)
        shutil.copy(role.directory / "files/error.json", directory)
        (directory / "kong.conf").write_text(role.file("kong.conf.j2"))

    def run(self, *arguments: str, **settings: str) -> None:
        """Into a file: what it leaves running would keep a pipe open."""
        # As root, the worker would be somebody who can't read the test's directory.
        own = {"KONG_NGINX_MAIN_USER": "root root"} if os.getuid() == 0 else {}
        with (self.directory / "log").open("a") as log:
            done = subprocess.run(
                [str(BINARY), *arguments],
                env={**os.environ, **own, **settings},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                check=False,
                timeout=START_SECONDS,
            )
        assert done.returncode == 0, self.log()

    def log(self) -> str:
        return (self.directory / "log").read_text()[-3000:]

    def start(self) -> None:
        self.run("start", "--conf", str(self.directory / "kong.conf"))
        until(lambda: self.ask("/status/ready", self.status_port)[0] == 200, self.log)

    @property
    def pid_file(self) -> Path:
        return self.prefix / "pids/nginx.pid"

    def stop(self) -> None:
        if self.pid_file.exists():
            self.run("stop", "--prefix", str(self.prefix))

    def load(self, declared: str) -> int:
        """As the role does it: 201 for another table, 304 for the same."""
        connection = http.client.HTTPConnection("127.0.0.1", self.admin_port, timeout=START_SECONDS)
        headers = {"Content-Type": "application/json"}
        connection.request("POST", "/config?check_hash=1", json.dumps({"config": declared}), headers)
        status = connection.getresponse().status
        connection.close()
        return status

    def ask(self, path: str, port: int = 0, **headers: str) -> tuple[int, bytes]:
        connection = http.client.HTTPConnection("127.0.0.1", port or self.port, timeout=START_SECONDS)
        try:
            connection.request("GET", path, headers=headers)
            answer = connection.getresponse()
            return answer.status, answer.read()
        except OSError:
            return 0, b""
        finally:
            connection.close()
