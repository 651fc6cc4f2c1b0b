"""Kills, restarts and grows the three-host lab while clients write. It runs only when it is named: pytest -s tests/e2e/under_load.py

Losses are judged. Gaps depend on the machine, so they are only printed.
"""

from __future__ import annotations

import contextlib
import json
import subprocess
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from tests.e2e import short_certificates
from tests.e2e.ledger import eventually
from tests.e2e.small_lab import (
    GATEWAY_UNIT,
    LAB,
    clients,
    docker,
    edited,
    killed,
    leader,
    make_hosts,
    on_host,
    play,
    secrets,
    wait_until_healthy,
)
from tests.e2e.test_applications import containers

#: A unit that each growing group runs.
UNITS = {
    "consul_servers": "consul",
    "redis": "redis-server",
    "load_balancers": "haproxy",
    "gateways": GATEWAY_UNIT,
    "fabio": "fabio",
    "agents": "docker celery-worker@inference",
    "ollama": "ollama",
}


def test_a_rolling_restart_of_redis_fails_no_request(platform):
    def start_times() -> set[str]:
        show = "systemctl show --value --property=ExecMainStartTimestampMonotonic redis-server"
        return {node.run(show) for node in platform.group("redis")}

    before = start_times()
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        play("rolling_restart.yml", "-e", "rolling_restart_component=redis")
        ledger.wait_for_service()
    print(f"\nrolling restart of Redis: {ledger.figures()}")
    assert (ledger.losses(), ledger.failed, before & start_times()) == ({}, [], set())


def application_data(platform, text: str) -> dict[str, list[str]]:
    """Writes `text` to the sample applications' Redis, databases and replicated volume, and returns what each holds."""
    edge, found = clients(timeout_seconds=60).edge, {}

    def responds(path: str) -> bool:
        code, body = edge.request("GET", f"{path}/{text}")
        print(path, code, body[:100])
        if code == 200:
            found[path] = json.loads(body)["seen"]
        return code == 200

    for name in ("shop", "blog") if platform.group("application_redis") else ():
        for path in (f"/apps/{name}/api/redis_client", f"/apps/{name}/api/psycopg_client"):
            eventually(lambda path=path: responds(path), f"a response from {path}", 120)
    if found and platform.group("volumes"):
        node, container = containers(platform, "blog_api")[0]
        write = f"cd /var/tmp; echo {text} >> texts; sync texts .; cat texts"
        found["uploads"] = node.run(f"docker exec {container} sh -ec '{write}'").split()
    return found


TLS_PORTS = {"load_balancers": 443, "postgresql": 5432, "consul_servers": 8501, "redis": 6379}


def test_short_certificates_renew_twice_and_fail_no_request(platform):
    """The hosts' timers install a short certificate, a second one, and the original. Each short one expires meanwhile."""
    nodes, stale = list(platform.nodes.values()), []
    passphrase = secrets()["pki_ca_passphrase"]
    listeners = {node.name: short_certificates.own_listeners(node) for node in nodes}
    for node in nodes:
        print(f"\n{node.name}: {sorted(listeners[node.name])}")
        expected = {port for group, port in TLS_PORTS.items() if group in node.groups}
        assert expected and expected <= {int(listener.rpartition(":")[2]) for listener in listeners[node.name]}
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger, contextlib.ExitStack() as stack:
        ledger.wait_for_service()
        start = int(time.time()) + 15
        key = LAB.state / "pki/ca.key"
        serials = [stack.enter_context(short_certificates.shortened(node, key, passphrase, start)) for node in nodes]
        for step in range(3):
            due = start + step * short_certificates.PERIOD_SECONDS
            expiry = due + short_certificates.OVERLAP_SECONDS  # of the previous short certificate
            time.sleep(max(0, due - time.time()))
            with ThreadPoolExecutor() as pool:
                late = {
                    node.name: pool.submit(short_certificates.stale_at, expiry, node, listeners[node.name], own[step])
                    for node, own in zip(nodes, serials, strict=True)
                }
            stale += [(step, name, listener) for name, found in late.items() for listener in found.result()]
            print(f"certificate {step + 1}: all hosts were probed {time.time() - due:.0f} s after it was due")
        time.sleep(max(0, expiry + 15 - time.time()))
        ledger.wait_for_service()
    print(f"\ntwo renewals: {ledger.figures()}")
    assert (stale, ledger.failed, ledger.losses()) == ([], [], {})
    assert [failed for node in nodes if (failed := node.run("systemctl --failed --no-legend --plain").strip())] == []


@contextlib.contextmanager
def edited_hosts():
    with edited(LAB.inventory / "hosts.yml") as hosts:
        yield hosts["all"]
    make_hosts()


def scale_out(platform, groups_of: dict[str, list[str]]) -> None:
    """Adds the hosts to their groups and runs `scale`, during which no request may fail."""
    with edited_hosts() as everything:
        for name, groups in groups_of.items():
            everything["hosts"][name] = {"platform_address": LAB.address(100 + int(name.removeprefix("node-")))}
            for group in groups:
                everything["children"][group]["hosts"][name] = None
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        play("scale.yml")
        ledger.wait_for_service()
    print(f"\nscaling out to {', '.join(groups_of)}: {ledger.figures()}")
    assert (ledger.losses(), ledger.failed) == ({}, [])
    for name, groups in groups_of.items():
        assert set(on_host(name, f"systemctl is-active {' '.join(map(UNITS.get, groups))}").split()) == {"active"}


#: Each command succeeds while its host has that part of the access to the applications' data.
APPLICATION_ACCESS = {
    "mount": "ls /srv/sutazai-volumes/blog",
    "mount at boot": "systemctl is-enabled sutazai-volumes",
    "backup timer": "systemctl is-enabled sutazai-application-backups-scheduled.timer",
    "backup password": "ls /etc/sutazai/application-backups/settings.json",
    "store proxy": "systemctl is-active sutazai-guard-applications",
    "store passwords": "ls /etc/sutazai/guard/applications.cfg",
    "PgBouncer": "pgrep pgbouncer",
    "database passwords": "ls /etc/sutazai/application-postgresql/*/userlist.txt",
    "mounted files": "ls /var/lib/sutazai-applications/shop",
}


def test_a_removed_node_loses_its_access_to_the_applications(platform):
    def succeeds(command: str) -> bool:
        argv = ["docker", "exec", LAB.container(name), "sh", "-c", command]
        return subprocess.run(argv, capture_output=True, check=False).returncode == 0

    def access() -> list[str]:
        return [part for part, command in APPLICATION_ACCESS.items() if succeeds(command)]

    name, text = "node-6", uuid.uuid4().hex
    application_data(platform, text)
    scale_out(platform, {name: ["agents"]})
    assert access() == list(APPLICATION_ACCESS)
    with edited_hosts() as everything:
        everything["children"]["agents_removed"] = {
            "hosts": {name: everything["children"]["agents"]["hosts"].pop(name)}
        }
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        play("scale_agents.yml")
        ledger.wait_for_service()
    print(f"\nremoval of a node: {ledger.figures()}")
    assert (ledger.losses(), ledger.failed, access()) == ({}, [], [])

    ports = {"volumes": 24011, "backup": 8433, "postgresql": 5432}
    probes = [f"timeout 5 bash -c ': </dev/tcp/{platform.group(of)[0].address}/{port}'" for of, port in ports.items()]
    assert all(map(succeeds, probes))
    with edited_hosts() as everything:
        del everything["children"]["agents_removed"], everything["hosts"][name]
    play("site.yml")
    assert not any(map(succeeds, probes))
    docker("stop", name)
    assert [store for store, seen in application_data(platform, "later").items() if text not in seen] == []
    wait_until_healthy()


def test_growth_to_five_hosts_fails_no_request(platform):
    """The new hosts divide the edge and the models, because the health checks of five full hosts can saturate two cores."""
    quorums, edge = ["consul_servers", "redis"], ["load_balancers", "gateways", "fabio"]
    scale_out(platform, {"node-4": [*quorums, *edge], "node-5": [*quorums, "ollama"]})
    wait_until_healthy()


def test_the_other_hosts_take_over_from_the_primary(platform):
    """This test comes last, because it does not wait for the host's return."""
    with clients(timeout_seconds=10, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        with killed(leader("PostgreSQL")):
            ledger.wait_for_service()
            assert ledger.losses() == {}  # the third host's disk may never come back
    print(f"\nthe primary's host was killed: {ledger.figures()}")
