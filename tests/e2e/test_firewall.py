"""Connects to every listening TCP port of every host, from outside the inventory and from an agent container."""

from __future__ import annotations

import json
import shlex
import subprocess

import pytest

OUTSIDER_INDEX = 199  # between the addresses of the lab's hosts and those of Molecule's hosts
#: What docs/ports.md opens to every address, and to agent containers, by group.
PUBLIC = {"all": {22}, "load_balancers": {80, 443}}
FOR_AGENTS = {"rabbitmq": {5671}, "redis": {6379, 26379}, "postgresql": {6432}, "tracing": {4318}}
#: Reads addresses with ports, and prints those that accept a connection. For the edge it adds the status of a request without a key.
PROBE = """
import http.client, json, selectors, socket, ssl, sys, time
waiting, found = selectors.DefaultSelector(), {}
for address, port in json.load(sys.stdin):
    connection = socket.socket()
    connection.setblocking(False)
    connection.connect_ex((address, port))
    waiting.register(connection, selectors.EVENT_WRITE, (address, port))
end = time.monotonic() + 3
while waiting.get_map() and (ready := waiting.select(end - time.monotonic())):
    for key, _ in ready:
        waiting.unregister(key.fileobj)
        if not key.fileobj.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
            found[key.data] = None
        key.fileobj.close()
for address, port in found:
    if port in (80, 443):
        secure = {"context": ssl._create_unverified_context()} if port == 443 else {}
        client = (http.client.HTTPSConnection if secure else http.client.HTTPConnection)(address, port, timeout=30, **secure)
        client.request("GET", "/v1/history?tenant_id=1", headers={"X-Consumer-Custom-ID": "anyone;1"})
        found[address, port] = client.getresponse().status
print(json.dumps([[*target, status] for target, status in found.items()]))
"""


def docker(*arguments: str, stdin: str = "") -> str:
    command = ["docker", *arguments]
    return subprocess.run(command, input=stdin, capture_output=True, text=True, timeout=120, check=True).stdout


def listening(node) -> set[int]:
    """Includes the published ports of containers, on which docker-proxy listens."""
    return {port for _, address, port in node.listeners if not address.startswith(("127.", "::1", "169.254."))}


def targets(platform) -> list[tuple[str, int]]:
    return [(node.address, port) for node in platform.group("all") for port in listening(node)]


def documented(platform, table: dict[str, set[int]]) -> set[tuple[str, int]]:
    return {
        (node.address, port)
        for node in platform.group("all")
        for group in ("all", *node.groups)
        for port in table.get(group, set()) & listening(node)
    }


def network_and_image(address: str) -> tuple[str, str]:
    """Of the lab container that has this address."""
    containers = json.loads(docker("inspect", *docker("ps", "--quiet").split()))
    return next(
        (name, container["Image"])
        for container in containers
        for name, network in container["NetworkSettings"]["Networks"].items()
        if network["IPAddress"] == address
    )


def test_a_host_outside_the_inventory_reaches_only_ssh_and_the_edge(platform):
    first = platform.group("all")[0]
    network, image = network_and_image(first.address)
    address = f"{first.address.rpartition('.')[0]}.{OUTSIDER_INDEX}"
    outsider = ("run", "--rm", "--interactive", f"--network={network}", f"--ip={address}", "--entrypoint=python3")
    found = json.loads(docker(*outsider, image, "-c", PROBE, stdin=json.dumps(targets(platform))))
    assert {(address, port) for address, port, _ in found} == documented(platform, PUBLIC)
    assert {status for _, port, status in found if port == 80} <= {301, 308}
    if first.variables.get("gateway_api_key"):
        assert {status for _, port, status in found if port == 443} == {401}


@pytest.mark.hosts("agents")
def test_an_agent_reaches_only_its_data_services(platform, member):
    running = "docker ps --quiet --filter label=sutazai.service=ai-agent --filter health=healthy"
    node, container = next(
        (node, ids[0]) for node in (member, *platform.group("agents")) if (ids := node.run(running).split())
    )
    bridge = json.loads(node.run("ip -json -4 address show docker0"))[0]["addr_info"][0]["local"]
    wanted = [*targets(platform), *((bridge, port) for port in listening(node))]
    probe = f"docker exec --interactive {container} /opt/sutazai/bin/python -IS -c {shlex.quote(PROBE)}"
    found = json.loads(node.run(probe, stdin=json.dumps(wanted)))
    assert {(address, port) for address, port, _ in found} == documented(platform, FOR_AGENTS)


@pytest.mark.unit("sutazai-firewall")
def test_the_rules_are_loaded_at_boot_before_the_network(member):
    shown = member.run("systemctl show sutazai-firewall --property=UnitFileState,ActiveState,Before").splitlines()
    properties = dict(line.split("=", 1) for line in shown)
    assert (properties["UnitFileState"], properties["ActiveState"]) == ("enabled", "active")
    assert "network-pre.target" in properties["Before"].split()
