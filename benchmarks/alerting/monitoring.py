"""The three-host lab's monitoring, as an operator and a client reach it."""

from __future__ import annotations

import base64
import http.client
import json
import ssl
import subprocess
import time
from collections.abc import Callable, Mapping
from typing import Any
from urllib.parse import quote, urlencode

import yaml

from benchmarks.common.hosts import Hosts
from benchmarks.common.report import ROOT
from lab import installed
from tests import browser


def seconds_until(condition: Callable[[], object], limit: float, pause: float = 1) -> float | None:
    began = time.monotonic()
    while not condition():
        if time.monotonic() - began > limit:
            return None
        time.sleep(pause)
    return round(time.monotonic() - began, 1)


class Lab(Hosts):
    def __init__(self) -> None:
        super().__init__()
        self.virtual_address = self.settings.address(installed.VIP_INDEX)
        self.authority = self.settings.state / "pki" / "ca.crt"
        self.secrets = yaml.safe_load(self.settings.secrets_file.read_text(encoding="utf-8"))

    def request(self, address: str, path: str, login: str, body: object = None) -> tuple[int, Mapping[str, str], str]:
        context = ssl.create_default_context(cafile=self.authority)
        connection = http.client.HTTPSConnection(address, context=context, timeout=60)
        try:
            content = None if body is None else json.dumps(body)
            connection.request("POST" if content else "GET", path, content, {"Authorization": login})
            response = connection.getresponse()
            return (
                response.status,
                {name.lower(): value for name, value in response.getheaders()},
                response.read().decode(),
            )
        finally:
            connection.close()

    def api(self, path: str, body: object = None) -> tuple[int, Mapping[str, str], str]:
        return self.request(self.virtual_address, path, f"Bearer {self.secrets['gateway_api_key']}", body)

    def chat(self, model: str = "smollm2") -> tuple[int, Mapping[str, str], str]:
        messages = [{"role": "user", "content": "What is the capital of France?"}]
        return self.api("/v1/chat/completions", {"model": model, "messages": messages, "tenant_id": 42})

    def read(self, host: str, port: int, path: str, **parameters: object) -> str:
        login = base64.b64encode(f"operator:{self.secrets['prometheus_password']}".encode()).decode()
        return self.request(f"{self.addresses[host]}:{port}", f"{path}?{urlencode(parameters)}", f"Basic {login}")[2]

    def query(self, expression: str) -> list[dict[str, Any]]:
        """The results of both Prometheus instances."""
        responses = [self.read(host, 9090, "/api/v1/query", query=expression) for host in self.members("monitoring")]
        return [series for each in responses for series in json.loads(each)["data"]["result"]]

    def firing(self, seconds: float = 0, severity: str = "critical|warning") -> list[str]:
        alerts = f'ALERTS{{alertstate="firing",severity=~"{severity}"}}'
        found = self.query(f"max_over_time({alerts}[{seconds:.0f}s])" if seconds else alerts)
        return sorted({series["metric"]["alertname"] for series in found})

    def screenshot(self, name: str) -> None:
        host = self.addresses[self.members("monitoring")[0]]
        url = f"https://operator:{quote(self.secrets['prometheus_password'], safe='')}@{host}:9090/user/"
        browser.visit(url, str(self.authority), f"--screenshot={ROOT / 'docs' / 'images' / f'status-{name}.png'}")

    def short_certificate(self) -> bytes:
        """A key and a certificate for the virtual IP address from the lab's CA, valid for 2 days."""
        command = [
            *(
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-keyout",
                "-",
                "-days",
                "2",
                "-subj",
                "/CN=edge",
            ),
            *("-CA", str(self.authority), "-CAkey", str(self.authority.with_suffix(".key")), "-passin", "stdin"),
            *("-addext", f"subjectAltName=IP:{self.virtual_address}", "-addext", "basicConstraints=CA:FALSE"),
        ]
        passphrase = str(self.secrets["pki_ca_passphrase"]).encode()
        return subprocess.run(command, input=passphrase, capture_output=True, check=True).stdout
