"""Preflight's rules about the agents' identity mode, their users, the workers' erasure permission and the firewall."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import access, clients
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import Host, Inventory, RoleSpec

KEYS = ["0123456789abcdef" * 2]
CONSUMERS = {"consumers": [{"name": "shop"}]}
USERS = [{"name": "application", "password": "shared", "previous_password": "earlier"}]


def platform(**groups: dict) -> Inventory:
    """One host for each group, with the group's variables."""
    hosts = {
        name: Host(name, (name,), ("agent", "celery"), values=values, raw=values) for name, values in groups.items()
    }
    return Inventory(hosts, {name: [name] for name in groups}, {"firewall": RoleSpec("firewall")})


def kinds(problems: list) -> list[str]:
    return ["warning" if problem.warning else "error" for problem in problems]


@pytest.mark.parametrize(
    ("mode", "routes", "more", "expected"),
    [
        ("signed", CONSUMERS, "load_balancers", []),
        ("signed", CONSUMERS, "keys", []),
        ("signed", {}, "load_balancers", ["error"]),
        ("gateway", CONSUMERS, "", ["warning"]),
        ("gateway", {}, "", ["error"]),
        ("none", CONSUMERS, "load_balancers", ["warning"]),
        ("none", {}, "", []),
    ],
)
def test_the_identity_mode_must_fit_the_edge(mode, routes, more, expected):
    manager = {access.MODE: mode, **({access.KEYS: KEYS} if more == "keys" else {})}
    balancers = {more: {}} if more == "load_balancers" else {}
    inventory = platform(swarm_managers=manager, gateways={"gateway_routes": routes}, **balancers)
    assert kinds(access.identity_mode(inventory)) == expected


@pytest.mark.parametrize("keys", [[], None, KEYS[0], ["change-me-identity-key"], [f"{KEYS[0]} "], [10**40]])
def test_unusable_identity_keys_are_rejected(keys):
    assert kinds(access.identity_keys(platform(load_balancers={access.KEYS: keys}))) == ["error"]


def test_load_balancers_and_agents_need_the_same_keys():
    manager = {access.MODE: "signed", access.KEYS: KEYS}
    assert access.identity_keys(platform(swarm_managers=manager, load_balancers={access.KEYS: KEYS})) == []
    assert kinds(access.identity_keys(platform(swarm_managers=manager, load_balancers={}))) == ["error"]


@pytest.mark.parametrize("server", access.SERVERS)
@pytest.mark.parametrize(
    ("user", "password", "address", "expected"),
    [
        ("agent", "own", "10.0.0.1", []),
        ("application", "shared", "10.0.0.1", ["warning"]),
        ("application", "earlier", "10.0.0.1", ["warning"]),
        ("agent", "shared", "10.0.0.1", ["warning"]),
        ("application", "own", "10.0.0.1", ["error"]),
        ("application", "own", "10.9.9.9", []),
    ],
)
def test_agents_should_have_their_own_login(server, user, password, address, expected):
    login = {"user": user, "password": password, "nodes": [f"{address}:1"]}
    manager = {"agent_execution": "queue", **{f"agent_{server}_{key}": value for key, value in login.items()}}
    inventory = platform(swarm_managers=manager, **{server: {"platform_address": "10.0.0.1", f"{server}_users": USERS}})
    assert kinds(access.agent_users(inventory)) == expected


@pytest.mark.parametrize(("read", "expected"), [("^inference$", ["warning"]), ("^(inference|dead-letters)$", [])])
def test_a_listed_worker_should_read_the_dead_letters(read, expected):
    values = {
        "rabbitmq_users": [{"name": "celery", "permissions": [{"vhost": "/", "read": read}]}],
        "rabbitmq_dead_letters": "dead-letters",
        "celery_rabbitmq_user": "celery",
        "celery_rabbitmq_vhost": "/",
    }
    assert kinds(clients.erasure_permission(platform(rabbitmq=values))) == expected


def test_the_firewall_is_recommended_once_until_the_operator_decides():
    assert kinds(access.firewall(platform(redis={}, rabbitmq={}))) == ["warning"]
    assert access.firewall(platform(redis={"firewall_enabled": False}, rabbitmq={})) == []
