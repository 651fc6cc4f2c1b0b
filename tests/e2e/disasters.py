"""Cold starts and the loss of hosts in the three-host lab, while clients write. It runs only when it is named: pytest -s tests/e2e/disasters.py

Losses are judged. Durations depend on the machine, so they are only printed.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import time
import uuid

import pytest

from lab import converge, installed
from lab.console import Console
from tests.e2e.conftest import CHECKOUT, Platform
from tests.e2e.ledger import eventually
from tests.e2e.under_load import LAB, application_data, clients, docker, play, wait_until_healthy

HOSTS = list(installed.HOSTS["small"])


def on_host(host: str, *command: str) -> str:
    """The output, which is empty if the command fails."""
    return subprocess.run(
        ["docker", "exec", LAB.container(host), *command], capture_output=True, text=True, check=False
    ).stdout


def agents_by_host() -> dict[str, int]:
    filters = ["--filter=label=com.docker.swarm.service.name=ai-agent", "--filter=health=healthy"]
    return {host: len(on_host(host, "docker", "ps", "--quiet", *filters).split()) for host in HOSTS}


@pytest.mark.parametrize("first", HOSTS)
def test_the_platform_returns_from_a_cold_start_by_itself(first, platform):
    text = uuid.uuid4().hex
    stores = application_data(platform, text)
    with clients(timeout_seconds=10, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        subprocess.run(["docker", "kill", *map(LAB.container, HOSTS)], check=True, capture_output=True)
        time.sleep(1)  # responses that were on their way
        tasks, rows, started = len(ledger.finished), len(ledger.rows), time.monotonic()
        for host in sorted(HOSTS, key=lambda host: host != first):
            docker("start", host)
        eventually(lambda: len(ledger.finished) > tasks and len(ledger.rows) > rows, "a finished task and a row", 600)
        serving, placement = time.monotonic() - started, agents_by_host()
        eventually(lambda: all(agents_by_host().values()), "an agent on every host", 600)
        spread = time.monotonic() - started
    print(
        f"\nserving after {serving:.0f} s with {placement}, agents on every host after {spread:.0f} s: {ledger.figures()}"
    )
    assert ledger.losses() == {}
    assert [store for store, seen in application_data(platform, "later").items() if text in seen] == list(stores)
    wait_until_healthy(meanwhile=ledger.insert_row)


def test_a_destroyed_host_is_replaced(platform: Platform) -> None:
    """The host holds no local volume, which would be lost with it. If possible, it is the Swarm's leader."""
    text = uuid.uuid4().hex
    stores = application_data(platform, text)
    nodes = {host: json.loads(on_host(host, "docker", "node", "inspect", "self"))[0] for host in HOSTS}
    candidates = [host for host in HOSTS if "volume.sutazai." not in " ".join(nodes[host]["Spec"]["Labels"])]
    lost = max(candidates, key=lambda host: nodes[host]["ManagerStatus"].get("Leader", False))
    with clients(timeout_seconds=10, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        subprocess.run(["docker", "rm", "--force", "--volumes", LAB.container(lost)], check=True)
        ledger.wait_for_service()
    subprocess.run([sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, env=os.environ | {"SIZE": "small"}, check=True)
    started = time.monotonic()
    play("replace_host.yml", "-e", f"replace_host={lost}")
    print(f"\nreplacing {lost} took {time.monotonic() - started:.0f} s: {ledger.figures()}")
    assert ledger.losses() == {}
    assert on_host(lost, "docker", "node", "ls", "--format={{.Status}}").split() == ["Ready"] * len(HOSTS)
    assert [store for store, seen in application_data(platform, "later").items() if text in seen] == list(stores)
    wait_until_healthy(meanwhile=ledger.insert_row)


def refusal(*arguments: str) -> str:
    """The output of a run of recover.yml that must fail."""
    console = Console(LAB.directory, "disasters", 1)
    with pytest.raises(converge.LabError):
        converge.playbook(console, LAB, "recover.yml", *arguments, failure="refused")
    return console.log_path.read_text()


def move_redis_master_from(host: str, application: str) -> None:
    def redis(socket: str, command: str) -> str:
        login = f"REDISCLI_AUTH=$(cat /etc/application-redis/{application}/admin-password)"
        return on_host(host, "sh", "-c", f"{login} redis-cli -s /run/{socket} --user admin {command}")

    server = f"application-redis/{application}/redis.sock"
    if redis(server, "role").startswith("master"):
        redis(f"application-redis-sentinel/{application}/sentinel.sock", f"sentinel failover {application}")
    eventually(lambda: "master_link_status:up" in redis(server, "info replication"), f"a replica on {host}")


def test_the_platform_is_recovered_from_its_least_suitable_host(platform):
    """The survivor is PostgreSQL's asynchronous standby, which Patroni would never promote, and a replica of the shop's Redis."""
    members = json.loads(on_host(HOSTS[0], "patronictl", "-c", "/etc/patroni/config.yml", "list", "--format=json"))
    (survivor,) = [member["Member"] for member in members if member["Role"] == "Replica"]
    lost = [host for host in HOSTS if host != survivor]
    option = ("-e", f"recover_lost_hosts={','.join(lost)}")
    assert "still has the platform's files" in refusal(*option)
    if platform.group("application_redis"):
        move_redis_master_from(survivor, "shop")
    text = uuid.uuid4().hex
    stores = application_data(platform, text)
    nodes = [json.loads(on_host(host, "docker", "node", "inspect", "self"))[0] for host in lost]
    lost_volumes = [label for node in nodes for label in node["Spec"]["Labels"] if label.startswith("volume.sutazai.")]

    with clients(timeout_seconds=10) as ledger:
        ledger.wait_for_service()
        subprocess.run(["docker", "rm", "--force", "--volumes", *map(LAB.container, lost)], check=True)
        destroyed = time.monotonic()
    subprocess.run([sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, env=os.environ | {"SIZE": "small"}, check=True)
    plan = refusal(*option)
    print(*re.findall(r"^[\d:]+   (\w+: .*\.|Other data:|  Lost: .*)$", plan, re.MULTILINE), sep="\n")
    assert f"Transactions that {survivor} had not received" in plan
    assert not stores or f"For shop, {survivor} is promoted" in plan

    started = time.monotonic()
    confirmed = (*option, "-e", re.findall(r"recover_confirm=recover-\w{8}", plan)[-1])
    if lost_volumes:
        assert "The node that held the volume" in refusal(*confirmed)
        for host in lost:
            assert on_host(host, "systemctl", "is-active", "prometheus-node-exporter").strip() == "active"
        labels = " ".join(f"--label-add={label}=true" for label in lost_volumes)
        platform.nodes[survivor].run(f"docker node update {labels} $(docker info --format '{{{{.Swarm.NodeID}}}}')")
    play("recover.yml", *confirmed)
    print(f"\nrecover.yml took {time.monotonic() - started:.0f} s")
    assert [store for store, seen in application_data(platform, "later").items() if text in seen] == list(stores)
    losses = ledger.losses()
    print(f"lost: {losses}, of {len(ledger.accepted)} tasks and {len(ledger.rows)} rows")
    # The plan announces the loss of the last writes, and of no earlier ones.
    acknowledged = ledger.accepted | ledger.rows
    assert [item for items in losses.values() for item in items if acknowledged[item] < destroyed - 5] == []
    wait_until_healthy(meanwhile=ledger.insert_row)
    with clients(timeout_seconds=10) as ledger:
        ledger.wait_for_service()
    assert ledger.losses() == {}
