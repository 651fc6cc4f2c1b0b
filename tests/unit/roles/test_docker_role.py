"""The engine's proxy exceptions, the containers' DNS, and draining before a restart."""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path

import pytest

from tests.unit.roles.rendering import Role, by_path


def rendered(role: Role, template: str) -> str:
    return str(role.expression(f"{{{{ lookup('sutazai.platform.template', '{template}') }}}}"))


def docker(found: tuple[str, ...] = (), **variables: object) -> Role:
    inventory = {
        "inventory_hostname": "a",
        "hostvars": {"a": {}},
        "groups": {"consul_servers": ["a"]},
        "platform_domain": "p.internal",
        "platform_subnet": "10.20.0.0/24",
        "__docker_kernel_settings": {"stat": {}},
        "__docker_written": {"found_paths": list(found)},
    }
    return Role("docker", inventory, **variables)


@pytest.mark.parametrize("name", ["NO_PROXY", "no_proxy"])
def test_docker_extends_the_sites_no_proxy(tmp_path: Path, name: str) -> None:
    (script,) = re.findall(r"(?m)^ExecStartPre=/bin/sh -c '(.*)'$", rendered(docker(), "unit.conf.j2"))
    script = script.replace("$$", "$").replace("/run/sutazai-docker", str(tmp_path))
    subprocess.run(["/bin/sh", "-c", script], env={name: "own.example.com"}, check=True)
    assert (tmp_path / "no-proxy").read_text() == "NO_PROXY=.consul,p.internal,10.20.0.0/24,own.example.com\n"


STUB = "/run/systemd/resolve/stub-resolv.conf"
FORWARDER, SCOPE = (f"/etc/systemd/system/{unit}.service" for unit in ("consul-dns", "consul-dns-scope"))


@pytest.mark.parametrize(
    ("found", "resolver"),
    [
        ((), "127.0.0.1"),
        ((STUB,), "127.0.0.53"),
        ((STUB, FORWARDER), "127.0.0.1"),
        ((STUB, FORWARDER, SCOPE), "127.0.0.53"),
    ],
)
def test_containers_resolve_through_the_host_and_nobody_else_does(found: tuple[str, ...], resolver: str) -> None:
    role = docker(found)
    (address,) = json.loads(by_path(role.value("__docker_files"))["/etc/docker/daemon.json"]["content"])["dns"]
    unit = rendered(role, "container-dns.service.j2")
    assert f"--listen-address={address} --bind-interfaces" in unit and f"--server={resolver}\n" in unit
    assert f"IPAddressDeny=any\nIPAddressAllow=localhost {address} 172.20.0.0/14 " in unit


@pytest.mark.parametrize(("agents", "drained"), [(["a", "b", "c"], True), (["a"], False), (["b", "c"], False)], ids=str)
def test_agents_leave_an_engine_before_it_restarts_if_another_host_runs_agents(
    agents: list[str], drained: bool
) -> None:
    role = Role("swarm", {"inventory_hostname": "a", "groups": {"agents": agents}})
    assert role.value("swarm_restart_drain") is drained
