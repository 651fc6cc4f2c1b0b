"""By which name each component knows a host, whether the inventory lists it by a short name or by a full one."""

from __future__ import annotations

import re

import pytest

from tests.unit.roles.rendering import Role

SHORT = {
    "consul_servers": ["consul-1", "consul-2", "consul-3"],
    "consul_servers_removed": ["consul-4"],
    "rabbitmq": ["rabbitmq-1"],
    "postgresql": ["postgresql-1", "postgresql-2"],
    "backup": ["backup-1"],
    "swarm_managers": ["manager-1"],
    "fabio": ["fabio-1"],
}
FULL = {group: [f"{host}.example.com" for host in hosts] for group, hosts in SHORT.items()}


def role(name: str, groups: dict[str, list[str]], group: str, **variables: object) -> Role:
    everybody = [host for hosts in groups.values() for host in hosts]
    inventory = {
        "groups": {**groups, "all": everybody},
        "hostvars": {host: {"platform_address": f"10.20.0.{number}"} for number, host in enumerate(everybody, 11)},
        "inventory_hostname": groups[group][0],
        "ansible_facts": {},
        "platform_name": "test",
        "platform_domain": "platform.internal",
        "platform_datacenter": "main",
        "platform_address": "10.20.0.11",
        "platform_consul_management_token": "token",
    }
    return Role(name, {**inventory, **variables})


def rendered(role: Role, template: str) -> str:
    return role.expression(f"{{{{ lookup('ansible.builtin.template', '{template}') }}}}")


@pytest.mark.parametrize("groups", [SHORT, FULL], ids=["short", "full"])
def test_consul_takes_no_dots_in_the_name_of_a_node(groups):
    consul = role("consul", groups, "consul_servers")
    assert re.search(r'^node_name += "consul-1"$', rendered(consul, "consul.hcl.j2"), re.M)
    assert consul.value("__consul_server_nodes") == ["consul-1", "consul-2", "consul-3"]
    assert consul.value("__consul_removed_addresses") == {"consul-4": "10.20.0.14"}
    # Ansible stops it there.
    assert consul.value("__consul_removed_hosts") == {"consul-4": groups["consul_servers_removed"][0]}


@pytest.mark.parametrize("groups", [SHORT, FULL], ids=["short", "full"])
def test_who_asks_the_hosts_agent_asks_by_its_name(groups):
    fabio = role("fabio", groups, "fabio")
    assert 'agent "fabio-1" { policy = "read" }' in rendered(fabio, "policy.hcl.j2")
    autoscaler = role("autoscaler", groups, "swarm_managers")
    assert 'session "manager-1" { policy = "write" }' in rendered(autoscaler, "policy.hcl.j2")


@pytest.mark.parametrize("groups", [SHORT, FULL], ids=["short", "full"])
def test_rabbitmqs_nodes(groups):
    assert role("rabbitmq", groups, "rabbitmq").value("__rabbitmq_node") == "rabbit@rabbitmq-1"
    assert role("rabbitmq", groups, "rabbitmq").value("__rabbitmq_nodes") == ["rabbit@rabbitmq-1"]


@pytest.mark.parametrize(
    ("groups", "domain", "hosts", "certified"),
    [
        (SHORT, "", "node.consul", "postgresql-1"),
        (FULL, "", "node.consul", "postgresql-1.example.com"),
        (SHORT, "platform.internal", "platform.internal", "postgresql-1"),
        (FULL, "platform.internal", "example.com", "postgresql-1.example.com"),  # as the role base has it in /etc/hosts
    ],
    ids=["short", "full", "short, without Consul", "full, without Consul"],
)
def test_backups_find_hosts_and_know_their_certificates(groups, domain, hosts, certified):
    given = {
        "pgbackrest_cipher_passphrase": "passphrase",
        "__pgbackrest_postgresql_version": "17",
        "__pgbackrest_standby": "prefer",
        **({"pgbackrest_domain": domain} if domain else {}),
    }
    repository = rendered(role("pgbackrest", groups, "backup", **given), "pgbackrest.conf.j2")
    assert repository.startswith("# Ansible managed\n[global]\n")
    assert f"\ntls-server-auth={certified}=postgresql\n" in repository
    assert f"\npg1-host=postgresql-1.{hosts}\npg1-host-type=tls\n" in repository
    member = rendered(role("pgbackrest", groups, "postgresql", **given), "pgbackrest.conf.j2")
    assert f"\ntls-server-auth={groups['backup'][0]}=postgresql\n" in member
    assert f"\nrepo1-host=backup-1.{hosts}\n" in member
