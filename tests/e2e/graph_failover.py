"""Kills the host of Neo4j's primary under writes. It adds a Neo4j pair to the three-host lab, and runs only when it is named.

    pytest -s tests/e2e/graph_failover.py --inventory=.lab/small/inventory

Durations depend on the machine, so they are only printed.
"""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import os
import ssl
import subprocess
import sys
import time
import uuid

import pytest
import yaml

from lab import installed
from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import eventually
from tests.e2e.small_lab import LAB, docker, on_host, play
from tests.paced import Paced

PAIR = ("node-1", "node-3")
#: The default of neo4j_standby_max_lag_seconds, which is the stated RPO.
RPO_SECONDS = 5


@pytest.fixture(scope="module", autouse=True)
def pair() -> None:
    path = LAB.inventory / "hosts.yml"
    inventory = yaml.safe_load(path.read_text())
    group = {"hosts": dict.fromkeys(PAIR), "vars": {"neo4j_heap_mb": 384, "neo4j_cache_mb": 32}}
    inventory["all"]["children"]["neo4j"] = group
    path.write_text(yaml.safe_dump(inventory, sort_keys=False))
    subprocess.run([sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, env=os.environ | {"SIZE": "small"}, check=True)
    play("site.yml", "--tags", "base,firewall,neo4j")


class Graph:
    def __init__(self) -> None:
        password = yaml.safe_load(LAB.secrets_file.read_text())["neo4j_password"]
        login = base64.b64encode(f"neo4j:{password}".encode()).decode()
        self.headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
        self.context = ssl.create_default_context(cafile=LAB.state / "pki/ca.crt")

    def query(self, host: str, statement: str, seconds: float = 10) -> list:
        address = LAB.address(installed.HOSTS["small"][host])
        connection = http.client.HTTPSConnection(address, 7473, timeout=seconds, context=self.context)
        with contextlib.closing(connection):
            body = json.dumps({"statements": [{"statement": statement}]})
            connection.request("POST", "/db/neo4j/tx/commit", body, self.headers)
            result = json.load(connection.getresponse())
        if result["errors"]:
            raise OSError(result["errors"])
        return [row["row"][0] for row in result["results"][0]["data"]]


class Nodes(Paced):
    def __init__(self, host: str) -> None:
        super().__init__(self.write, 0.1, OSError, ValueError, http.client.HTTPException)
        self.graph, self.host, self.run = Graph(), host, uuid.uuid4().hex

    def write(self, number: int) -> None:
        self.graph.query(self.host, f"CREATE (:Ledger {{run: '{self.run}', n: {number}}})")

    def lost_on(self, host: str) -> list[int]:
        statement = f"MATCH (l:Ledger {{run: '{self.run}'}}) RETURN l.n"
        return self.lost(lambda: self.graph.query(host, statement, 120))  # the returning host keeps the cores busy


def status(host: str) -> dict:
    return json.loads(on_host(host, "neo4j-standby status") or "{}")


def wait_for_standby() -> tuple[str, str]:
    """The primary and the standby."""
    eventually(lambda: any(status(host).get("standby_ready") for host in PAIR), "a standby that is ready", 300)
    eventually(lambda: {status(host).get("state") for host in PAIR} == {"primary", "standby"}, "both roles", 300)
    return PAIR if status(PAIR[0])["state"] == "primary" else PAIR[::-1]


@pytest.mark.parametrize("attempt", ["first", "back"])
def test_the_standby_takes_over_from_a_killed_host(attempt):
    old, new = wait_for_standby()
    with Nodes(old) as to_old, Nodes(new) as to_new:
        to_old.wait_for(100, seconds=300)
        killed = time.monotonic()
        docker("kill", old)
        try:
            eventually(lambda: to_new.acknowledged, "a write to the former standby", 300)
        finally:
            docker("start", old)
        assert wait_for_standby() == (new, old)
    promoted = min(to_new.acknowledged.values())
    lost = [to_old.acknowledged[number] for number in to_old.lost_on(new)]
    period = max(0, killed - min(lost, default=killed))
    print(f"\n{attempt}: writable after {promoted - killed:.0f} s, {len(lost)} writes and {period:.2f} s lost")
    assert max(to_old.acknowledged.values()) < promoted
    assert to_new.lost_on(new) == []
    assert period <= RPO_SECONDS
    assert on_host(new, "getent hosts neo4j.service.consul").split()[0] == LAB.address(installed.HOSTS["small"][new])
