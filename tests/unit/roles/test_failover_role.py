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


@pytest.mark.parametrize("test", [{}, {"host": ""}, {"host": None}, {"host": "redis-1"}])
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
        ({"fault": "command"}, {}, "requires failover_command"),
        ({"host": "client-1"}, {}, "client-1 is not in the group redis"),
    ],
)
def test_each_cause_has_its_own_message(test: dict[str, str], variables: dict[str, str], expected: str) -> None:
    (message,) = problems(test, **variables)
    assert expected in message
