"""VictoriaLogs: hosts can only write, and operators can only read."""

from __future__ import annotations

import pytest

from tests.e2e.traces import HOST, TLS

pytestmark = [pytest.mark.hosts("logs"), pytest.mark.unit("victorialogs", "sutazai-guard-victorialogs")]
QUERY, INSERT = "/select/logsql/query?query=*&limit=1", "/insert/elasticsearch/_bulk"


def status(node, path: str, options: str = "", password: str = "") -> str:
    command = f"curl -sS -K - {TLS} {options} -o /dev/null -w '%{{http_code}}' 'https://{node.address}:9428{path}'"
    return node.run(command, stdin=node.login("operator", password) if password else "")


def test_it_listens_only_behind_its_proxy(node):
    assert node.host.service("victorialogs").is_enabled
    assert node.exposed("victoria-logs") == set()


def test_reading_needs_the_password(node):
    assert status(node, QUERY) == status(node, QUERY, HOST) == status(node, QUERY, password="wrong") == "401"
    password = node.variables["prometheus_password"]
    assert status(node, QUERY, password=password) == status(node, "/select/vmui/", password=password) == "200"


def test_writing_needs_a_host_certificate_and_nothing_can_be_deleted(node):
    password = node.variables["prometheus_password"]
    assert status(node, INSERT, "-d ''", password) == "403"
    assert status(node, INSERT, f"-d '' {HOST}") == "200"
    for path in ("/delete/run_task?filter=nothing", "/internal/force_merge"):
        assert status(node, path, HOST, password) == "404"
