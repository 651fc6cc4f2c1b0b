"""Updates the lab's application `shop` and kills hosts under it. It runs only when it is named: pytest -s tests/e2e/application_faults.py"""

from __future__ import annotations

import contextlib
import functools
import json
import time
import uuid
from dataclasses import dataclass, field

import pytest

from lab import installed
from tests.e2e.ledger import RETRY_AFTER_SECONDS, Edge, eventually
from tests.e2e.test_applications import containers
from tests.e2e.under_load import clients, docker, leads, play, wait_until_healthy
from tests.paced import Paced

API = "/apps/shop/api/"
STORE_CLIENTS = ("redis", "celery", "psycopg", "pika", "ollama")


@dataclass
class Requests:
    edge: Edge
    releases: list[str] = field(default_factory=list)
    retried: int = 0
    failed: list[object] = field(default_factory=list)

    def send(self, method: str, _number: int) -> None:
        status, body = self.edge.request(method, API)
        if status != 200:
            print(f"{time.strftime('%T')} {method} is retried after {status} {body[:100]}")
            self.retried += 1
            time.sleep(RETRY_AFTER_SECONDS)
            status, body = self.edge.request(method, API)
        if status == 200:
            self.releases.append(json.loads(body)["RELEASE"])
        else:
            print(f"{time.strftime('%T')} {method} failed with {status} {body[:100]}")
            self.failed.append((method, status, body[:100]))

    def wait_for(self, number: int) -> None:
        wanted = len(self.releases) + number
        eventually(lambda: len(self.releases) >= wanted, "responses of the application")

    def __str__(self) -> str:
        return f"{len(self.releases)} responses, {self.retried} retried, {len(self.failed)} failed"


@contextlib.contextmanager
def load(pause_seconds: float = 0.2):
    """Two clients send GET and two send POST. Each retries a failed request once."""
    requests = Requests(clients(timeout_seconds=20).edge)
    get, post = (Paced(functools.partial(requests.send, verb), pause_seconds, clients=2) for verb in ("GET", "POST"))
    with get, post:
        requests.wait_for(20)
        yield requests


def test_a_rolling_update_fails_no_request():
    release = uuid.uuid4().hex
    with load() as requests:
        play("applications.yml", "--tags=application_services", "-e", f"lab_shop_release={release}")
        requests.wait_for(20)
    print(f"\nrolling update: {requests}")
    assert requests.failed == []
    assert set(requests.releases[-10:]) == {release}


@pytest.mark.parametrize("host", installed.HOSTS["small"])
def test_a_killed_host_fails_no_request_and_the_stores_resume(host, platform):
    text, resumed = uuid.uuid4().hex, {}
    replicas = [node for node, _container in containers(platform, "shop_api") if node is platform.nodes[host]]
    print(f"\n{time.strftime('%T')} {host} has {len(replicas)} replicas and leads {leads(platform.nodes[host])}")
    with load() as requests:

        def use(client: str, text: str) -> dict:
            status, body = requests.edge.request("GET", f"{API}{client}_client/{text}")
            return json.loads(body) if status == 200 else {}

        def wait_for_store(client: str) -> None:
            eventually(lambda: resumed.update({client: use(client, uuid.uuid4().hex)}) or resumed[client], client)

        assert all(use(client, text) for client in STORE_CLIENTS)
        docker("kill", host)
        killed, seconds = time.monotonic(), {}
        try:
            for client in STORE_CLIENTS:
                wait_for_store(client)
                seconds[client] = round(time.monotonic() - killed)
            requests.wait_for(200)
        finally:
            docker("start", host)
    print(f"\n{host} killed: {requests}; the stores responded, in this order, after {seconds} s")
    # After pg_rewind, a standby may need one more WAL record from the leader before it accepts connections.
    wait_until_healthy(meanwhile=lambda: use("psycopg", uuid.uuid4().hex))
    assert requests.failed == []
    assert [client for client, response in resumed.items() if text not in response.get("seen", [text])] == []


def test_restarts_of_consul_need_no_retry(platform):
    for node in platform.nodes.values():
        node.run("touch /etc/systemd/system/consul.service")
    with load() as requests:
        play("discovery.yml")
        requests.wait_for(100)
    print(f"\nrestarts of Consul: {requests}")
    assert requests.retried == 0
