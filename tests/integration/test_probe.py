"""The probe's settings with a real blackbox exporter: when it sends the key, and which certificates and statuses it accepts."""

from __future__ import annotations

import shutil
import subprocess
import threading
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
import yaml

from tests.e2e.ledger import eventually
from tests.integration.ports import free_ports
from tests.integration.self_signed import server_context
from tests.odd_passwords import ODD
from tests.unit.roles.rendering import Role

pytestmark = pytest.mark.skipif(not shutil.which("prometheus-blackbox-exporter"), reason="no blackbox exporter")
KEY = "".join(each for each in ODD if each.isascii() and each.isprintable())
COMPANY = {"certificate": "/etc/ssl/company.pem"}


@pytest.fixture(scope="module")
def edge(tmp_path_factory):
    """Its certificate has a company's name and no address."""
    certificate = tmp_path_factory.mktemp("edge") / "edge.pem"
    context = server_context(certificate, "DNS:agents.example.com")

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            server.seen.append(self.headers["Authorization"])
            self.send_response(200 if self.headers["Authorization"] == f"Bearer {KEY}" else 401)
            self.end_headers()

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.socket, server.certificate = context.wrap_socket(server.socket, server_side=True), certificate
    threading.Thread(target=server.serve_forever, daemon=True).start()
    yield server
    server.shutdown()


@pytest.mark.parametrize(
    ("settings", "key", "succeeds", "sent"),
    [
        ({**COMPANY, "url": "https://agents.example.com"}, KEY, True, [f"Bearer {KEY}"]),
        ({**COMPANY, "url": "https://agents.example.com"}, "revoked", False, ["Bearer revoked"]),
        ({**COMPANY, "url": "https://agents.example.com"}, "", True, [None]),
        ({**COMPANY, "url": "https://another.example.com"}, KEY, False, []),
        ({**COMPANY, "name": "agents.example.com"}, KEY, True, [f"Bearer {KEY}"]),
        ({**COMPANY, "name": "another.example.com"}, KEY, False, []),
        (COMPANY, KEY, True, [None]),
        ({}, KEY, False, []),
    ],
)
def test_the_key_goes_only_to_a_verified_server(edge, tmp_path, settings, key, succeeds, sent):
    found = {"port": edge.server_port, "certificate": "", "url": "", "name": "", "address": "127.0.0.1", **settings}
    role = Role(
        "prometheus",
        {"__prometheus_edge": found},
        prometheus_probe_key=key,
        prometheus_probe_ca_file=str(edge.certificate),
    )
    (tmp_path / "modules.yml").write_text(
        yaml.safe_dump({"modules": yaml.safe_load(role.expression("{{ __prometheus_probe_modules | to_json }}"))})
    )
    (target,), (port,), edge.seen = role.value("prometheus_probe_urls"), free_ports(1), []
    command = [
        "prometheus-blackbox-exporter",
        f"--config.file={tmp_path}/modules.yml",
        f"--web.listen-address=127.0.0.1:{port}",
    ]
    responses = []

    def probed() -> bool:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{port}/probe?module=api&target={target}") as response:
                responses.append(response.read().decode())
        except OSError:
            assert exporter.poll() is None
        return bool(responses)

    with subprocess.Popen(command) as exporter:
        try:
            eventually(probed, "the exporter", 60)
        finally:
            exporter.kill()
    assert (f"\nprobe_success {succeeds:d}" in responses[0], edge.seen) == (True, sent)
