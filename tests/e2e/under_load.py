"""Kills, restarts and grows the three-host lab while clients write. It runs only when it is named: pytest -s tests/e2e/under_load.py

Losses are judged. Gaps depend on the machine, so they are only printed.
"""

from __future__ import annotations

import contextlib
import dataclasses
import json
import subprocess
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml

from lab import converge, installed, inventory, settings, variables
from lab.console import Console
from tests.e2e import short_certificates
from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import Edge, Ledger, eventually
from tests.e2e.test_applications import containers

LAB = dataclasses.replace(settings.load(CHECKOUT), size="small")
NEW_HOSTS = {"node-4": 104, "node-5": 105}
# Two quorums, the edge, and capacity.
GROWING_GROUPS = ("consul_servers", "redis", "load_balancers", "gateways", "fabio", "agents", "ollama")


def play(name: str, *arguments: str, lab: settings.Settings = LAB) -> None:
    console = Console(LAB.directory, "under-load", 1)
    try:
        converge.playbook(console, lab, name, *arguments, failure=f"{name} failed; see {console.log_path}")
    except converge.LabError as error:
        pytest.fail("\n".join([error.problem, *error.tail]), pytrace=False)


def status() -> dict[str, dict]:
    report = LAB.project / "status.json"
    play("status.yml", "-e", f"status_report_file={report}")
    return json.loads(report.read_text())


def wait_until_healthy(meanwhile=lambda: None) -> None:
    def healthy() -> bool:
        meanwhile()
        report = status()
        print({name: entry["problems"] for name, entry in report.items() if not entry["healthy"]} or "healthy")
        return all(entry["healthy"] for entry in report.values())

    eventually(healthy, "a healthy platform", 600)


def clients(timeout_seconds: float, memory: bool = False, ca_file: str = "") -> Ledger:
    secrets, ca_file = yaml.safe_load(LAB.secrets_file.read_text()), ca_file or str(LAB.state / "pki" / "ca.crt")
    members = [LAB.address(host.index) for host in inventory.load(*LAB.host_files) if "postgresql" in host.groups]
    edge = Edge(LAB.address(installed.VIP_INDEX), ca_file, secrets["gateway_api_key"], timeout_seconds)
    return Ledger(edge, members, secrets["patroni_application_password"], memory)


def docker(verb: str, host: str) -> None:
    subprocess.run(["docker", verb, LAB.container(host)], check=True, capture_output=True)


def leads(node) -> list[str]:
    found = node.run(f"curl -skf -o /dev/null https://{node.address}:8008/primary && echo PostgreSQL", check=False)
    found += node.run("curl -sf -o /dev/null http://127.0.0.1:6380/master && echo Redis", check=False)
    found += node.run(f"ip -brief address show to {LAB.address(installed.VIP_INDEX)} | sed 's/.*/address/'")
    return found.split()


@pytest.fixture(scope="module")
def leader_first(platform) -> list[str]:
    """The hosts, starting with the one that leads PostgreSQL before the first kill."""
    return sorted(installed.HOSTS["small"], key=lambda host: "PostgreSQL" not in leads(platform.nodes[host]))


def kill_under_load(platform, host: str) -> Ledger:
    """Checks that the other hosts resume and have every acknowledged write, then starts the host again."""
    led = leads(platform.nodes[host])
    with clients(timeout_seconds=10, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        docker("kill", host)
        try:
            ledger.wait_for_service()
            # From the two hosts that are left: the third one's disk may never come back.
            ledger.stop()
            lost = ledger.losses()
        finally:
            docker("start", host)
    print(f"\n{host} killed (it led: {led}): {ledger.figures()}")
    assert lost == {}
    return ledger


@pytest.mark.parametrize("position", range(3), ids=["leader", "second", "third"])
def test_a_killed_host_loses_nothing(position, leader_first, platform):
    ledger = kill_under_load(platform, leader_first[position])
    # After pg_rewind, a standby may need one more WAL record from the leader before it accepts connections.
    wait_until_healthy(meanwhile=ledger.insert_row)
    assert ledger.losses() == {}


def test_a_restore_of_consul_keeps_the_database_leader(platform):
    def leader() -> list[str]:
        return [node.name for node in platform.group("postgresql") if "PostgreSQL" in leads(node)]

    def patronictl(command: str) -> None:
        platform.group("postgresql")[0].run(f"patronictl -c /etc/patroni/config.yml {command}")

    for node in platform.group("consul_servers"):
        node.run("systemctl start consul-snapshot.service")
    moment, former = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), leader()
    with clients(timeout_seconds=60) as ledger:
        patronictl("switchover --force")
        ledger.wait_for_service()
        current = leader()
        patronictl("pause --wait")
        play("restore.yml", "-e", f"restore_component=consul restore_replace_data=true restore_from={moment}")
        patronictl("resume --wait")
        ledger.wait_for_service()
    print(f"\nrestore of Consul: {ledger.figures()}")
    assert former != current == leader()
    assert ledger.losses() == {}


def start_times(platform, units: str) -> dict[tuple[str, str], str]:
    show = "systemctl show --value --property=ExecMainStartTimestampMonotonic"
    return {(name, unit): node.run(f"{show} {unit}") for name, node in platform.nodes.items() for unit in units.split()}


RESTARTED_UNITS = {
    "redis": "redis-server",
    "all": "consul rabbitmq-server redis-server patroni haproxy envoy-gateway fabio docker ollama celery-worker@partition",
}


@pytest.mark.parametrize("component", RESTARTED_UNITS)
def test_a_rolling_restart_fails_no_request(platform, component):
    before = start_times(platform, RESTARTED_UNITS[component])
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        play("rolling_restart.yml", "-e", f"rolling_restart_component={component}")
        ledger.wait_for_service()
    print(f"\nrolling restart of {component}: {ledger.figures()}")
    assert ledger.losses() == {}
    assert ledger.failed == []
    after = start_times(platform, RESTARTED_UNITS[component])
    assert [name for name in before if after[name] == before[name]] == []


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


@pytest.fixture
def client_bundle(tmp_path):
    """An external client's CA file, which gets next-ca.crt during the rotation's first phase."""
    bundle, partial, stop = tmp_path / "bundle.crt", tmp_path / "partial.crt", threading.Event()
    old = (LAB.state / "pki/ca.crt").read_text()
    bundle.write_text(old)

    def follow() -> None:
        while not stop.wait(1):
            with contextlib.suppress(FileNotFoundError):
                partial.write_text(old + (LAB.state / "pki/next-ca.crt").read_text())
                partial.replace(bundle)

    thread = threading.Thread(target=follow)
    thread.start()
    yield str(bundle)
    stop.set()
    thread.join()


def replace_every_container(platform) -> None:
    def running() -> set[str]:
        command = "docker ps --quiet --filter label=com.docker.swarm.service.name"
        return {container for node in platform.group("agents") for container in node.run(command).split()}

    manager, before = platform.group("swarm_managers")[0], running()
    assert before
    for line in manager.run("docker service ls --format '{{.Name}} {{.Mode}}'").splitlines():
        if not line.endswith("job"):
            manager.run(f"docker service update --force --detach {line.split()[0]}")
    eventually(lambda: not running() & before, "the replacement of every container", 900)


def test_a_ca_rotation_and_new_containers_fail_no_request(platform, client_bundle):
    old, text = (LAB.state / "pki/ca.crt").read_text(), uuid.uuid4().hex
    application_data(platform, text)
    with clients(timeout_seconds=60, memory=platform.has_memory, ca_file=client_bundle) as ledger:
        ledger.wait_for_service()
        play("rotate_secrets.yml", "-e", "rotate_secrets_component=ca")
        replace_every_container(platform)
        ledger.wait_for_service()
    print(f"\nCA rotation: {ledger.figures()}")
    new = (LAB.state / "pki/ca.crt").read_text()
    assert new != old
    bundles = "docker ps -qf label=com.docker.swarm.service.name=ai-agent | xargs -I% docker exec % cat /etc/sutazai/pki/ca.crt"
    assert {line for node in platform.group("agents") for line in node.run(bundles).split()} == set(new.split())
    assert ledger.losses() == {}
    assert ledger.failed == []
    assert [store for store, seen in application_data(platform, "later").items() if text not in seen] == []
    wait_until_healthy()


TLS_PORTS = {"load_balancers": 443, "postgresql": 5432, "consul_servers": 8501, "redis": 6379}


def test_short_certificates_renew_twice_and_fail_no_request(platform):
    """The hosts' timers install a short certificate, a second one, and the original. Each short one expires meanwhile."""
    nodes, stale = list(platform.nodes.values()), []
    passphrase = yaml.safe_load(LAB.secrets_file.read_text())["pki_ca_passphrase"]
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


@pytest.mark.parametrize("component", ["redis", "rabbitmq", "postgresql"])
def test_a_password_rotation_fails_no_request(platform, component):
    def rotate(change) -> None:
        own = "patroni_application_password"  # the ledger's login
        if variables.write_secrets(LAB.secrets_file, lambda old: change(old, component) | {own: old[own]}):
            play("rotate_secrets.yml", "-e", f"rotate_secrets_component={component}")

    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        rotate(variables.renewed_secrets)
        rotate(variables.without_previous)
        ledger.wait_for_service()
    print(f"\npassword rotation of {component}: {ledger.figures()}")
    assert ledger.losses() == {}
    assert ledger.failed == []
    wait_until_healthy()


@contextlib.contextmanager
def edited_hosts():
    path = LAB.inventory / "hosts.yml"
    hosts = yaml.safe_load(path.read_text())
    yield hosts["all"]
    path.write_text(yaml.safe_dump(hosts, sort_keys=False))
    subprocess.run(["env", "SIZE=small", sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, check=True)


def add_hosts(indexes: dict[str, int], groups: tuple[str, ...]) -> None:
    with edited_hosts() as everything:
        for name, index in indexes.items():
            everything["hosts"][name] = {"platform_address": LAB.address(index)}
            for group in groups:
                everything["children"][group]["hosts"][name] = None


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
    add_hosts({name: 106}, ("agents",))
    play("scale.yml")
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
    add_hosts(NEW_HOSTS, GROWING_GROUPS)
    with clients(timeout_seconds=60, memory=platform.has_memory) as ledger:
        ledger.wait_for_service()
        play("scale.yml")
        ledger.wait_for_service()
    print(f"\ngrowth to five hosts: {ledger.figures()}")
    assert ledger.losses() == {}
    assert ledger.failed == []
    wait_until_healthy()
    for name in NEW_HOSTS:
        units = "consul redis-server haproxy envoy-gateway fabio docker ollama celery-worker@inference"
        command = ["docker", "exec", LAB.container(name), "systemctl", "is-active", *units.split()]
        assert set(subprocess.run(command, capture_output=True, text=True, check=False).stdout.split()) == {"active"}


def test_the_other_hosts_take_over_from_the_primary(platform):
    """This test comes last, because it does not wait for the host's return."""
    (primary,) = [node.name for node in platform.group("postgresql") if "PostgreSQL" in leads(node)]
    kill_under_load(platform, primary)
