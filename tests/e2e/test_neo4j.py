"""Neo4j: answers queries of who has the password, by TLS alone, and a backup has what is lost."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest

from tests.integration.waiting import eventually
from tests.tools.run import CHECKOUT

pytestmark = [pytest.mark.hosts("neo4j"), pytest.mark.unit("neo4j")]


def query(node, statement: str, password: str | None = None) -> list:
    """The rows' first columns; the codes of errors."""
    password = password or node.variables["neo4j_password"]
    settings = (
        f"{node.login('neo4j', password)}\ndata = {json.dumps(json.dumps({'statements': [{'statement': statement}]}))}"
    )
    said = node.run(
        f"curl -sS -K - --max-time 60 --retry 30 --retry-delay 1 --retry-connrefused --cacert /etc/sutazai/pki/ca.crt"
        f" -H 'content-type: application/json' https://{node.address}:7473/db/neo4j/tx/commit",
        stdin=settings,
    )
    answer = json.loads(said)
    if answer["errors"]:
        return [error["code"] for error in answer["errors"]]
    return [row["row"][0] for row in answer["results"][0]["data"]]


def state(node) -> str:
    return json.loads(node.run("neo4j-standby status"))["state"]


@pytest.fixture
def server(member, platform):
    """The first host, or the primary of a pair."""
    hosts = platform.group("neo4j")
    return (
        eventually(lambda: next((each for each in hosts if state(each) == "primary"), None))
        if len(hosts) == 2
        else member
    )


def test_it_runs_and_starts_with_the_host(node):
    for unit in ("neo4j", "sutazai-guard-neo4j", "neo4j-backup.timer"):
        service = node.host.service(unit)
        assert service.is_running
        assert service.is_enabled
    assert node.exposed("java") == set()
    assert {7687, 7473} <= node.exposed("haproxy")


def test_its_name_leads_to_it(server):
    assert server.run("getent hosts neo4j.service.consul").split() == [server.address, "neo4j.service.consul"]


def test_only_who_has_the_password_may_ask(server):
    assert query(server, "RETURN 1") == [1]
    assert query(server, "RETURN 1", "neo4j") == ["Neo.ClientError.Security.Unauthorized"]


def test_drivers_are_answered_by_bolt(server):
    """What a driver begins with: the protocol's name, and the versions that it speaks."""
    hello = r"\x60\x60\xb0\x17\x00\x00\x04\x05" + r"\x00" * 12
    answer = server.run(
        f"(printf '{hello}'; sleep 1) | openssl s_client -quiet -verify_return_error -CAfile /etc/sutazai/pki/ca.crt"
        f" -connect {server.address}:7687 2>/dev/null | od -An -tx1"
    )
    assert answer.split() == ["00", "00", "04", "05"]


def test_urls_in_responses_use_https(server):
    curl = f"curl -sS --cacert /etc/sutazai/pki/ca.crt https://{server.address}:7473/"
    discovery = json.loads(server.run(f"{curl} -H 'accept: application/json'"))
    assert discovery["transaction"] == f"https://{server.address}:7473/db/{{databaseName}}/tx"
    redirect = server.run(f"{curl} -H 'accept: text/html' -o /dev/null -w '%{{redirect_url}}'")
    assert redirect.strip() == f"https://{server.address}:7473/browser/"


def test_the_log_is_in_the_journal(server):
    assert "Started." in server.run("journalctl -u neo4j -o cat")


def test_a_killed_backup_leaves_neo4j_running(server):
    server.run("systemctl start --no-block neo4j-backup.service")
    server.run("timeout 300 sh -c 'until pgrep -f [o]rg.neo4j.cli.AdminTool; do sleep 0.2; done'")
    server.run("systemctl stop neo4j-backup.service; systemctl reset-failed neo4j-backup.service || true")
    assert query(server, "RETURN 1") == [1]
    # A registered server leaves Consul's maintenance mode.
    resolves = "timeout 240 sh -c 'until getent hosts neo4j.service.consul; do sleep 1; done'"
    server.run(f"[ ! -e /etc/sutazai/neo4j/service-token ] || {resolves}")


def restore(request) -> None:
    sources = request.config.getoption("--inventory") or ["inventories/lab"]
    command = [str(Path(sys.executable).with_name("ansible-playbook")), *(f"--inventory={each}" for each in sources)]
    command += ["playbooks/restore.yml", "-e", "restore_component=neo4j", "-e", "restore_replace_data=true"]
    done = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout[-3000:]


def test_a_backup_brings_back_what_was_there(server, request):
    try:
        assert query(server, "CREATE (n:E2e {name: 'kept'}) RETURN n.name") == ["kept"]
        server.run("systemctl start neo4j-backup.service")
        assert query(server, "MATCH (n:E2e) DETACH DELETE n RETURN count(*)") == [1]
        restore(request)
        assert query(server, "MATCH (n:E2e) RETURN n.name") == ["kept"]
    finally:
        query(server, "MATCH (n:E2e) DETACH DELETE n")


@pytest.mark.disruptive
def test_the_standby_takes_over_from_a_stopped_primary(server, platform):
    if len(platform.group("neo4j")) != 2:
        pytest.skip("Neo4j has no standby")
    (standby,) = (each for each in platform.group("neo4j") if each is not server)
    eventually(lambda: state(standby) == "standby")
    assert query(server, "CREATE (n:E2e {name: 'last'}) RETURN n.name") == ["last"]
    server.run("systemctl stop neo4j")
    try:
        eventually(lambda: state(standby) == "primary")
    finally:
        server.run("systemctl start neo4j")
    assert query(standby, "MATCH (n:E2e) DETACH DELETE n RETURN count(*)") == [1]
    eventually(lambda: server.run("getent hosts neo4j.service.consul", check=False).split()[:1] == [standby.address])
    eventually(lambda: state(server) == "standby")
