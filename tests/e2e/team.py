"""Several operators, and routine work while a host is down, on three hosts with the application shop. It runs only by name:

pytest -s tests/e2e/team.py
"""

from __future__ import annotations

import contextlib
import json
import re
import secrets
import shutil
import subprocess
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml

from lab import variables
from tests.e2e.application_restore import write
from tests.e2e.ledger import Edge, eventually
from tests.e2e.under_load import docker
from tests.paced import Paced
from tests.tools.e2e import captured, lab

LAB = lab()
CODE = LAB.project / "files/applications/api/api.py"
SETTINGS = LAB.group_vars / "team.yml"
#: Ansible's default. The lab would wait 120 s for a host that does not respond.
DEFAULT_TIMEOUT = ("-eansible_timeout=10", "-eansible_ssh_timeout=10")


def run(playbook: str, *arguments: str, fails: bool = False) -> str:
    started = time.monotonic()
    result = captured(f"{playbook}.yml", *arguments)
    (LAB.directory / "log" / f"team-{playbook}.log").write_text(result.stdout + result.stderr)
    print(f"\n{playbook} {' '.join(arguments)}: {time.monotonic() - started:.0f} s")
    assert bool(result.returncode) == fails, result.stdout[-4000:] + result.stderr[-2000:]
    return " ".join((result.stdout + result.stderr).split())


def refused(playbook: str, pattern: str, *arguments: str) -> str:
    """Returns the pattern's match in the output of a run that must fail without a change."""
    output = run(playbook, *arguments, fails=True)
    assert set(re.findall(r"changed=(\d+)", output)) == {"0"} and re.search(pattern, output), output[-3000:]
    return re.findall(pattern, output)[0]


def git(*arguments: str) -> None:
    command = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *arguments]
    subprocess.run(command, cwd=LAB.project, check=True, capture_output=True)


def current_key() -> str:
    return yaml.safe_load(LAB.secrets_file.read_text())["gateway_api_key"]


def replace_key() -> tuple[str, str]:
    old, new = current_key(), secrets.token_hex(32)
    variables.write_secrets(LAB.secrets_file, lambda values: values | {"gateway_api_key": new})
    return old, new


def get(node, key: str, path: str = "/v1/models") -> tuple[int, str]:
    return Edge(node.address, str(LAB.state / "pki/ca.crt"), key, 3).request("GET", path)


def statuses(nodes, key: str) -> set[int]:
    return {get(node, key)[0] for node in nodes for _gateway in range(3)}


def new_code() -> str:
    """Changes a mounted file, which a host that is down cannot receive."""
    release = uuid.uuid4().hex
    CODE.write_text(re.sub(r"\A(RELEASED = .*\n)?", f'RELEASED = "{release}"\n', CODE.read_text()))
    SETTINGS.write_text(f"lab_shop_release: r{release}\n")
    return f"r{release}"


def serves(nodes, release: str) -> bool:
    responses = [get(node, current_key(), "/apps/shop/api/") for node in nodes for _replica in range(4)]
    return all(status == 200 and json.loads(body)["RELEASE"] == release for status, body in responses)


@pytest.fixture
def repository(forget_revision):
    git("init")
    git("add", "--force", "inventory")
    git("commit", "-m", "Add the inventory")
    yield
    shutil.rmtree(LAB.project / ".git")


def test_a_second_run_and_an_old_commit_are_refused(platform, repository):
    nodes = platform.group("load_balancers")
    leaked, _new = replace_key()
    git("commit", "--all", "-m", "Revoke a key")
    with ThreadPoolExecutor() as pool:
        results = sorted(pool.map(captured, ["gateway.yml"] * 2), key=lambda result: result.returncode)
    assert [result.returncode for result in results] == [0, 2]
    assert re.search(r"is locked: \S+@\S+ has been running", " ".join(results[1].stdout.split()))
    assert set(re.findall(r"changed=(\d+)", results[1].stdout)) == {"0"}
    git("checkout", "HEAD^")
    try:
        rollback = "-e" + refused("gateway", r"This inventory is older .* (platform_rollback=[\w-]+)")
        consent = "-e" + refused("gateway", r"restore revoked keys: .* (platform_restore_keys=[\w-]+)", rollback)
        assert statuses(nodes, leaked) == {401}
        run("gateway", rollback, consent)
        assert statuses(nodes, leaked) == {200}
    finally:
        git("checkout", "-")
    replace_key()  # the rollback has revoked the newer key
    run("gateway")
    assert statuses(nodes, leaked) == {401}
    assert "sutazai-outdated-edge" not in nodes[0].run("journalctl --unit=consul --since=-5s")


def test_an_image_from_a_mirror_keeps_its_database(platform):
    edge = Edge(platform.group("load_balancers")[0].address, str(LAB.state / "pki/ca.crt"), current_key(), 60)
    compose, settings = LAB.project / "files/applications/compose.yml", LAB.group_vars / "applications.yml"
    before = write(edge, "shop", uuid.uuid4().hex)[0]
    compose.write_text(compose.read_text().replace("image: postgres:", "image: registry.example.com/library/postgres:"))
    remedy = refused("site", r"shop/postgresql: to keep using it, set `?(stores: \{.*?\})")
    settings.write_text(settings.read_text().replace("    routes:\n", f"    {remedy}\n    routes:\n", 1))
    run("applications")
    assert before < write(edge, "shop", uuid.uuid4().hex)[0]


@pytest.mark.parametrize("playbook", ["site", "uninstall"])
def test_a_copied_inventory_changes_no_host(playbook):
    options = ("-eplatform_name=staging", "-euninstall_confirm=staging", "-euninstall_delete_data=true")
    refused(playbook, "these hosts belong to the platform lab: node-1, node-2, node-3", *options)


@contextlib.contextmanager
def accepted_at(nodes, key: str):
    """Sends the key to each host twice a second, and yields the times at which it got 200."""
    times = []

    def send(node) -> None:
        times.extend([time.monotonic()] if get(node, key)[0] == 200 else [])

    clients = [Paced(lambda _number, node=node: send(node), 0.5) for node in nodes]
    for client in clients:
        client.start()
    try:
        yield times
    finally:
        for client in clients:
            client.stop()


def wait_for_the_fence(node) -> None:
    state = [
        "docker",
        "exec",
        LAB.container(node.name),
        "systemctl",
        "show",
        "-P",
        "SubState",
        "haproxy",
        "envoy-gateway",
    ]
    eventually(
        lambda: subprocess.run(state, capture_output=True, text=True).stdout.split() == ["start-pre"] * 2, "a fence"
    )
    leader = ["docker", "exec", LAB.container(node.name), "curl", "-s", "127.0.0.1:8500/v1/status/leader"]
    eventually(lambda: ":8300" in subprocess.run(leader, capture_output=True, text=True).stdout, "Consul")


@pytest.mark.parametrize("position", range(3))
def test_a_revocation_and_a_release_while_a_host_is_down(platform, position):
    nodes = platform.group("load_balancers")
    down, others = nodes[position], nodes[:position] + nodes[position + 1 :]
    docker("kill", down.name)
    try:
        eventually(lambda: statuses(others, current_key()) == {200}, "the other hosts")
        leaked, new = replace_key()
        started = time.monotonic()
        with accepted_at(others, leaked) as times:
            assert f"skips the hosts that are down: {down.name}." in run("gateway", *DEFAULT_TIMEOUT)
        print(f"\n{down.name} down: the last 200 came {times[-1] - started:.0f} s after the start of the run")
        assert (statuses(others, leaked), statuses(others, new)) == ({401}, {200})
        release = new_code()
        run("application_release", "-eapplication=shop", *DEFAULT_TIMEOUT)
        eventually(lambda: serves(others, release), "the release")
        if position == 0:
            SETTINGS.write_text(
                SETTINGS.read_text() + f"agent_limit_memory_bytes: {2**30 + secrets.randbelow(99) * 4096}\n"
            )
            assert "lack a member: Consul, RabbitMQ, Redis, PostgreSQL" in run("site", *DEFAULT_TIMEOUT)
    finally:
        docker("start", down.name)
    with accepted_at(nodes, leaked) as times:
        wait_for_the_fence(down)
        time.sleep(10)  # the host's services would start now
        assert statuses(others, new) == {200}
        for playbook in ["site"] if position == 2 else ["gateway", "applications"]:
            run(playbook)
        eventually(lambda: statuses(nodes, new) == {200} and serves(nodes, release), "all three hosts")
    assert (times, statuses(nodes, leaked)) == ([], {401})


@contextlib.contextmanager
def frozen(node):
    docker("pause", node.name)
    try:
        yield
    finally:
        docker("unpause", node.name)


@contextlib.contextmanager
def cut_off(node):
    nft = ["docker", "exec", LAB.container(node.name), "nft"]
    chain = "chain input { type filter hook input priority -200; iif != lo drop; };"
    subprocess.run([*nft, f"table inet team {{ {chain} }}"], check=True)
    try:
        yield
    finally:
        subprocess.run([*nft, "delete table inet team"], check=True)


@pytest.mark.parametrize("fault", [frozen, cut_off])
def test_a_host_that_returns_without_a_boot_never_accepts_the_revoked_key(platform, fault):
    down = platform.group("load_balancers")[-1]
    with contextlib.ExitStack() as clients:
        with fault(down):
            leaked, new = replace_key()
            run("gateway", *DEFAULT_TIMEOUT)
            times = clients.enter_context(accepted_at([down], leaked))
            time.sleep(1)  # so that a request is already waiting
        wait_for_the_fence(down)
        run("gateway")
        eventually(lambda: statuses([down], new) == {200}, "the host that has returned")
    assert times == []


def test_a_host_that_has_missed_no_change_returns_by_itself(platform):
    down = platform.group("load_balancers")[-1]
    started = "systemctl show -P ExecMainStartTimestampMonotonic haproxy"
    before = {node.name: node.run(started) for node in platform.group("load_balancers")}
    with cut_off(down):
        time.sleep(25)
    returned = time.monotonic()
    eventually(lambda: statuses([down], current_key()) == {200}, "the host that has returned")
    print(f"\n{down.name} served requests {time.monotonic() - returned:.0f} s after its isolation")
    assert [name for name in before if platform.nodes[name].run(started) != before[name]] == [down.name]


def test_the_last_host_gets_a_new_key_without_a_quorum(platform):
    survivor, *others = nodes = platform.group("load_balancers")
    for node in others:
        docker("kill", node.name)
    try:
        leaked, new = replace_key()
        output = run("gateway", f"--limit={survivor.name}", *DEFAULT_TIMEOUT, fails=True)
        assert "This run's hosts are updated" in output
        assert statuses([survivor], leaked) == {401}
        assert not statuses([survivor], new) & {0, 401}  # the agents need Consul
    finally:
        for node in others:
            docker("start", node.name)
    eventually(lambda: statuses([survivor], new) == {200}, "the quorum", 600)
    run("gateway")
    assert statuses(nodes, leaked) == {401}
