"""Which clients get which files from the Neo4j supervisor's HTTPS port."""

from __future__ import annotations

import importlib
import ssl
import sys
import threading
from contextlib import closing
from http.client import HTTPSConnection
from pathlib import Path
from types import SimpleNamespace

import pytest

from tests.integration.redis_servers import certificates
from tests.unit.roles.rendering import ROLES


@pytest.mark.servers
def test_only_the_other_host_gets_files_and_only_backups(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.syspath_prepend(ROLES.parent / "programs")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    endpoint = importlib.import_module("neo4j_standby.endpoint")
    certificates(tmp_path, ",DNS:graph-2")
    backups = tmp_path / "backups"
    backups.mkdir()
    (backups / "a.tar").touch()
    (backups / "link").symlink_to(tmp_path / "host.key")
    tls = {"ca_file": tmp_path / "ca.crt", "cert_file": tmp_path / "host.crt", "key_file": tmp_path / "host.key"}
    settings = SimpleNamespace(address="127.0.0.1", port=0, peer_name="graph-2", backup_directory=backups, **tls)
    peer = endpoint.tls_context(settings, server=False)
    with endpoint.Endpoint(settings, None, dict, lambda: None) as server:

        def status(name: object, context: ssl.SSLContext = peer) -> int:
            threading.Thread(target=server.handle_request, daemon=True).start()
            with closing(HTTPSConnection("127.0.0.1", server.server_port, context=context, timeout=60)) as client:
                client.request("GET", f"/backup?name={name}")
                return client.getresponse().status

        assert [status(name) for name in ("a.tar", "../host.key", tls["key_file"], "link")] == [200, 404, 404, 404]
        with pytest.raises((ssl.SSLError, ConnectionError)):
            status("a.tar", ssl.create_default_context(cafile=tls["ca_file"]))
        settings.peer_name = "graph-3"
        assert status("a.tar") == 403
