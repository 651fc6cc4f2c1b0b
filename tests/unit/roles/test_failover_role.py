"""Each reason why a failover test cannot run has its own message."""

from __future__ import annotations

from typing import Any

import pytest

from tests.unit.roles import role_checks
from tests.unit.roles.rendering import Role

INVENTORY = {
    "groups": {"all": ["client-1", "redis-1"], "clients": ["client-1"], "redis": ["redis-1"]},
    "hostvars": {"client-1": {"group_names": ["clients"]}, "redis-1": {"group_names": ["redis"]}},
}


def problems(test: dict[str, str], **variables: Any) -> list[str]:
    role = Role("failover", INVENTORY, failover_test={"component": "redis", "fault": "none", **test}, **variables)
    return role_checks.errors(role) + role_checks.errors(role, "run.yml")


@pytest.mark.parametrize(
    "test",
    [
        {},
        {"host": ""},
        {"host": None},
        {"host": "redis-1"},
        {"fault": "cut_link", "host": "redis-1", "peer": "client-1"},
    ],
)
def test_a_valid_test_passes(test: dict[str, str]) -> None:
    assert problems(test) == []


@pytest.mark.parametrize(
    ("test", "variables", "expected"),
    [
        ({}, {"failover_client": ""}, "failover_client is empty"),
        ({}, {"failover_client": "typo"}, "typo, but must be a host in the inventory"),
        ({}, {"failover_client": "redis-1"}, "redis-1, which is a cluster node"),
        ({"component": "consul"}, {}, "the group consul_servers has no hosts"),
        ({"fault": "stop_host"}, {}, "Set both in the inventory for redis-1"),
        ({"fault": "switchover"}, {}, "supports only postgresql, not redis"),
        ({"fault": "freeze_host"}, {}, "requires failover_freeze_command"),
        ({"fault": "cut_link", "host": "redis-1", "peer": "redis-1"}, {}, "two different hosts"),
        ({"fault": "command"}, {}, "requires failover_command"),
        ({"host": "client-1"}, {}, "client-1 is not in the group redis"),
    ],
)
def test_each_cause_has_its_own_message(test: dict[str, str], variables: dict[str, str], expected: str) -> None:
    (message,) = problems(test, **variables)
    assert expected in message


@pytest.mark.parametrize(
    ("fault", "stopped"), [("stop_host", "a"), ("stop_failure_domain", "ab"), ("stop_all_hosts", "abcd")]
)
def test_a_power_fault_stops_its_hosts_and_never_the_client(fault: str, stopped: str) -> None:
    power = {"failover_power_off_command": ["off"], "failover_power_on_command": ["on"]}
    domains = {"client": "1", "a": "1", "b": "1", "c": "2"}
    hosts = {name: power | {"platform_failure_domain": domain} for name, domain in domains.items()} | {"d": power}
    inventory = {"groups": {"all": list(hosts), "clients": ["client"], "redis": ["a", "c"]}, "hostvars": hosts}
    role = Role("failover", inventory, failover_test={"component": "redis", "fault": fault}, __failover_victim="a")
    assert [host["name"] for host in role.value("__failover_stopped")] == list(stopped)
