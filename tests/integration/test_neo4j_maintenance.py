"""A Neo4j backup raises no alert, because it sets the maintenance mode of a real Consul."""

from __future__ import annotations

import json
import runpy
import subprocess
import sys
import urllib.request
import uuid

import pytest

from tests.integration import consul_server
from tests.integration.modules import ROOT
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(not consul_server.BINARY, reason="no Consul: set CONSUL_BIN to its path")
PROGRAM = str(ROOT / "roles/neo4j/files/backup_maintenance.py")
TOKEN = str(uuid.uuid4())


def test_failing_checks_count_only_outside_the_maintenance_mode(tmp_path):
    failing = runpy.run_path(str(ROOT / "roles/prometheus/files/consul_targets.py"))["failing"]
    with consul_server.running(tmp_path, TOKEN) as url:

        def consul(method, path, body=None):
            data = body and json.dumps(body).encode()
            request = urllib.request.Request(f"{url}/v1/{path}", data, {"X-Consul-Token": TOKEN}, method=method)
            with urllib.request.urlopen(request, timeout=60) as response:
                return json.loads(response.read() or "null")

        def run(action):
            subprocess.run([sys.executable, PROGRAM, url, tmp_path / "token", "neo4j", action], check=True, timeout=120)

        def critical():
            return [check for check in consul("GET", "agent/checks").values() if check["Status"] == "critical"]

        identity = {"ServiceIdentities": [{"ServiceName": "neo4j"}]}
        token = eventually(lambda: consul("PUT", "acl/token", identity))["SecretID"]
        (tmp_path / "token").write_text(token)
        for name in ("neo4j", "other"):
            consul("PUT", "agent/service/register", {"Name": name, "Check": {"TTL": "1h"}})
        run("enable")
        assert "neo4j" not in failing(critical())
        assert "other" in failing(critical())
        runpy.run_path(PROGRAM)["Maintenance"](url, token, "neo4j").disable(wait_seconds=0)
        assert "neo4j" in failing(critical()), "a server that does not start raises the alert"

        run("enable")
        consul("PUT", "agent/check/pass/service:neo4j")
        run("disable")
        assert [check["ServiceID"] for check in critical()] == ["other"]

        consul("PUT", "agent/service/maintenance/neo4j?enable=true&reason=operator")
        run("enable")
        run("disable")
        assert "operator" in [check["Notes"] for check in critical()]
