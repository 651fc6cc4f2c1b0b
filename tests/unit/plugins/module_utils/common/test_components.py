"""The table of components: who runs what, and what a wrong entry is told."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.common import components
from ansible_collections.sutazai.platform.plugins.module_utils.common.components import (
    WrongTable,
    certificate_names,
    group_roles,
    hosts_with,
    parse,
    roles_with,
)

GROUPS = {
    "all": ["c-1", "pg-1", "backup-1", "gw-1", "m-1", "a-1", "client-1"],
    "consul_servers": ["c-1"],
    "postgresql": ["pg-1"],
    "backup": ["backup-1"],
    "gateways": ["gw-1"],
    "swarm_managers": ["m-1"],
    "agents": ["a-1"],
    "clients": ["client-1"],
}


def names(entry, host, groups=None, chosen=""):
    return [found["role"] for found in roles_with(groups or GROUPS, entry, host, chosen)]


@pytest.mark.parametrize(
    ("entry", "host", "roles"),
    [
        ("verify", "client-1", ["base", "pki", "firewall", "consul"]),
        (
            "verify",
            "pg-1",
            ["base", "pki", "firewall", "consul", "patroni", "pgbouncer", "pgbackrest", "application_backups"],
        ),
        ("rotate_token", "a-1", ["registrar", "autoscaler"]),
        ("export", "c-1", ["consul"]),
        ("export", "client-1", []),  # a client of Consul has no state of its own
        ("export", "m-1", ["swarm", "agent"]),
        ("export", "a-1", []),
        ("no_such_entry", "pg-1", []),
    ],
)
def test_a_host_runs_what_its_groups_say_and_a_role_can_do_what_its_folder_has(entry, host, roles):
    assert names(entry, host) == roles


def test_a_role_that_needs_another_group_is_there_only_with_it():
    without = {group: hosts for group, hosts in GROUPS.items() if group not in ("backup", "swarm_managers")}
    assert "pgbackrest" not in names("verify", "pg-1", without)
    assert names("rotate_token", "a-1", without) == []


@pytest.mark.parametrize(("chosen", "role"), [("", "kong"), ("envoy_gateway", "envoy_gateway"), ("nginx", "kong")])
def test_a_gateway_runs_one_engine(chosen, role):
    found = [one for one in roles_with(GROUPS, "verify", "gw-1", chosen) if one["component"] == "gateways"]
    assert [(one["role"], one["speaks"]) for one in found] == [(role, "each")]


def test_the_first_role_speaks_and_only_where_the_component_is():
    spoken = {
        host: [one["role"] for one in roles_with(GROUPS, "verify", host) if one["speaks"]] for host in GROUPS["all"]
    }
    applications = ["application_network", "application_proxy", "application_postgresql", "applications"]
    assert spoken == {
        "c-1": ["firewall", "consul"],
        "pg-1": ["firewall", "patroni"],
        "backup-1": ["firewall", "application_backups"],
        "gw-1": ["firewall", "kong"],
        "m-1": ["firewall", "swarm", "agent", *applications, "autoscaler"],
        "a-1": ["firewall", "swarm", "agent", *applications, "celery", "autoscaler"],
        "client-1": ["firewall"],
    }


def test_the_hosts_that_can_be_asked():
    assert hosts_with(GROUPS, "export") == ["c-1", "pg-1", "m-1"]


def test_groups_of_hosts_that_leave_follow_from_what_can_be_retired():
    assert sorted(group for group in group_roles() if group.endswith("_removed")) == [
        *("agents_removed", "chroma_removed", "consul_servers_removed", "fabio_removed", "flower_removed"),
        *("neo4j_removed", "postgresql_removed", "rabbitmq_removed", "redis_removed", "swarm_managers_removed"),
    ]


def test_certificates_have_the_names_of_their_components():
    assert certificate_names(GROUPS) == {
        "consul_servers": ["consul"],
        "postgresql": ["postgresql", "postgresql-rw", "postgresql-ro"],
        "gateways": ["gateway"],
    }


def test_a_role_may_need_more_memory_in_one_group_than_in_another():
    consul = components.table().roles()["consul"]
    assert (consul.memory_in(["redis"]), consul.memory_in(["consul_servers"])) == (64, 256)


def entry(**more):
    return {
        "components": [
            {"name": "grafana", "title": "Grafana", "groups": ["monitoring"], "roles": {"grafana": {}}, **more}
        ]
    }


@pytest.mark.parametrize(
    ("content", "said"),
    [
        (
            entry(speak="each"),
            "The component grafana has unknown keys: speak. Valid keys: name, title, groups, roles, speaks",
        ),
        (entry(speaks="all"), "The component grafana: speaks is 'all'. Set it to one or each."),
        (
            entry(roles={"grafana": {"unit": ["grafana"]}}),
            "The role grafana of grafana has unknown keys: unit. Valid keys:",
        ),
        (
            entry(roles={"grafana": {"ports": [{"ports": [3000]}]}}),
            "The role grafana of grafana, ports: an entry needs held_by or sources.",
        ),
        ({"components": [{"title": "Grafana"}]}, "The component number 1: missing 2 required"),
        ({"components": ["grafana"]}, "The component number 1 must be a mapping, not 'grafana'."),
    ],
)
def test_a_wrong_entry_is_named(content, said):
    with pytest.raises(WrongTable) as error:
        parse(content)
    assert said in str(error.value)
