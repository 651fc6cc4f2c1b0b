"""The real HAProxy with the role's settings for Fabio's Consul queries. Stubs stand in for the Consul agents."""

from __future__ import annotations

import contextlib
import re
import shutil
import subprocess
import threading
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from tests.integration.ports import free_ports
from tests.integration.waiting import eventually
from tests.unit.roles.rendering import Role

pytestmark = pytest.mark.skipif(not shutil.which("haproxy"), reason="needs haproxy")


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        is_check = self.path.startswith("/v1/status/leader")
        self.send_response(200 if is_check else self.server.status)
        self.end_headers()
        self.wfile.write(b'"10.0.0.1:8300"' if is_check else self.server.label)

    def log_message(self, *_arguments):
        pass


@contextlib.contextmanager
def agent(label: bytes):
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.label, server.status = label, 200
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield server
        server.shutdown()


def test_a_query_goes_to_another_server_while_the_local_agent_restarts(tmp_path):
    (port,) = free_ports(1)

    def query() -> bytes:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with contextlib.suppress(OSError), opener.open(f"http://127.0.0.1:{port}/v1/catalog/service/shop") as response:
            return response.read()
        return b"failed"

    with agent(b"local") as local, agent(b"other") as other:
        hosts = {"inventory_hostname": "a", "hostvars": {"b": {"platform_address": "127.0.0.1"}}}
        role = Role("fabio", {"fabio_consul_port": port, **hosts}, fabio_consul_servers=["a", "b"])
        settings = re.sub(" ssl verify .*", "", role.value("__fabio_consul_settings"))
        settings = settings.replace(":8500", f":{local.server_port}").replace(":8501", f":{other.server_port}")
        (tmp_path / "proxy.cfg").write_text(settings)
        with subprocess.Popen(["haproxy", "-db", "-f", tmp_path / "proxy.cfg"]) as proxy:
            try:
                eventually(lambda: query() != b"failed")
                assert {query() for _ in range(4)} == {b"local"}
                # 500 while the agent stops, and 403 until it has replayed its log.
                for local.status in (500, 403):
                    assert query() == b"other"
                local.shutdown()
                local.server_close()
                assert query() == b"other"
            finally:
                proxy.kill()
