"""The workers' client for model servers and Chroma during a CA rotation."""

from __future__ import annotations

from types import SimpleNamespace

import httpx
import pytest

from sutazai_runtime.clients.host_client import HostClient
from sutazai_runtime.core.metrics import MetricsServer
from sutazai_runtime.core.tls import Tls
from tests.integration.redis_servers import certificates


def test_a_new_ca_is_trusted_before_this_host_has_a_new_certificate(tmp_path):
    old, new = tmp_path / "old", tmp_path / "new"
    for directory in (old, new):
        directory.mkdir()
        certificates(directory)
    bundle = old / "ca.crt"
    files = {"ca_file": bundle, "cert_file": old / "host.crt", "key_file": old / "host.key"}
    client = HostClient(SimpleNamespace(**files, timeout_seconds=30), tls=True)
    server = MetricsServer(lambda: "up", "127.0.0.1", 0, Tls(str(bundle), f"{new}/host.crt", f"{new}/host.key"))
    url = f"https://127.0.0.1:{server.server_port}/metrics"
    try:
        with pytest.raises(httpx.ConnectError, match="CERTIFICATE_VERIFY_FAILED"):
            client.current().get(url)
        bundle.write_text(bundle.read_text() + (new / "ca.crt").read_text())
        assert client.current().get(url).text == "up"
    finally:
        server.stop()


def test_a_trusted_certificate_for_another_name_is_rejected(tmp_path):
    certificates(tmp_path, ",DNS:another-host")
    files = {"ca_file": tmp_path / "ca.crt", "cert_file": tmp_path / "host.crt", "key_file": tmp_path / "host.key"}
    tls = Tls(*map(str, files.values()))
    of_host = HostClient(SimpleNamespace(**files, timeout_seconds=30), tls=True)
    server = MetricsServer(lambda: "up", "127.0.0.1", 0, tls)
    try:
        for client in (of_host.current(), httpx.Client(verify=tls.context(), trust_env=False, timeout=30)):
            with client, pytest.raises(httpx.ConnectError, match="Hostname mismatch"):
                client.get(f"https://127.0.0.1:{server.server_port}/metrics", extensions={"sni_hostname": "model"})
    finally:
        server.stop()
