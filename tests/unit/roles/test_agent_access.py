"""The agents' identity mode, container restrictions and own users, as the roles derive them from an inventory."""

from __future__ import annotations

import hashlib
import sys
from types import SimpleNamespace

import pytest
from ansible_collections.sutazai.platform.plugins.filter.key_fingerprint import key_fingerprint

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors
from tests.unit.roles.test_agent_role import INVENTORY

KEYS = ["a" * 32, "b" * 32]


class Hostvars(dict):
    raw_get = dict.get


def agent(consumers: list[dict], balancers: list[str], **variables) -> Role:
    groups = {**INVENTORY["groups"], "gateways": ["gateway-1"], "load_balancers": balancers}
    hostvars = Hostvars({**INVENTORY["hostvars"], "gateway-1": {"gateway_routes": {"consumers": consumers}}})
    return Role("agent", {**INVENTORY, "groups": groups, "hostvars": hostvars}, **variables)


def keys_of(role: Role) -> list[str]:
    return [each["content"] for each in role.value("__agent_secrets") if each["target"] == "identity.keys"]


def test_with_consumers_agents_get_every_key_as_a_secret():
    role = agent([{"name": "shop"}], ["lb-1"], platform_identity_keys=KEYS)
    environment = role.value("__agent_environment")
    assert environment["SUTAZAI_IDENTITY_MODE"] == "signed"
    assert environment["SUTAZAI_IDENTITY_KEYS_FILE"] == "/run/secrets/identity.keys"
    assert [text.splitlines() for text in keys_of(role)] == [KEYS]


def test_without_consumers_agents_need_no_key():
    role = agent([], ["lb-1"])
    assert (role.value("__agent_environment")["SUTAZAI_IDENTITY_MODE"], keys_of(role), errors(role)) == ("none", [], [])


def test_consumers_without_load_balancers_need_a_decision():
    (error,) = errors(agent([{"name": "shop"}], []))
    assert "the group load_balancers is empty" in error
    assert errors(agent([{"name": "shop"}], [], platform_identity_keys=KEYS)) == []
    assert errors(agent([{"name": "shop"}], [], agent_identity_mode="gateway")) == []


def test_only_a_running_load_balancer_without_an_accepted_key_blocks_an_update():
    results = [
        *({"item": "accepted", "status": 200, "content": key_fingerprint(key)} for key in KEYS),
        {"item": "other-key", "status": 200, "content": key_fingerprint("c" * 32)},
        {"item": "unsigned", "status": 503, "content": "No server is available"},
        {"item": "stopped", "status": -1, "content": ""},
        {"item": "dead", "unreachable": True},
    ]
    role = agent([{"name": "shop"}], ["lb-1"], platform_identity_keys=KEYS, __agent_signers={"results": results})
    assert role.value("__agent_rejected_signers") == ["other-key", "unsigned"]


@pytest.mark.parametrize(
    ("tags", "prefixes"), [(["urlprefix-/v1"], "/api"), (["urlprefix-/ai strip=/ai"], "/ai,/api,/api/ai")]
)
def test_agents_are_told_which_prefixes_are_stripped(tags, prefixes):
    role = agent([{"name": "shop"}], ["lb-1"], agent_tags=tags)
    role.variables["hostvars"]["gateway-1"]["gateway_routes"]["routes"] = [
        {"path": "/api/", "strip_path": True},
        {"path": "/docs", "strip_path": False},
        {"path": "/v1"},
        {"strip_path": True},
    ]
    assert role.value("__agent_environment")["SUTAZAI_IDENTITY_PATH_PREFIXES"] == prefixes


@pytest.mark.parametrize(
    ("mode", "health", "unsigned", "passes", "probes"),
    [
        ("signed", 200, 401, 2, 1),
        ("signed", 200, 200, 0, 2),
        ("gateway", 200, 200, 0, 2),
        ("signed", 503, 401, 0, 0),
        ("none", 200, 200, 2, 0),
    ],
)
def test_an_agent_that_ignores_the_mode_is_never_healthy(monkeypatch, tmp_path, mode, health, unsigned, passes, probes):
    paths, statuses = [], {b"/health": health, b"/v1/models": unsigned}
    connection = SimpleNamespace(
        settimeout=lambda _seconds: None,
        connect=lambda _address: None,
        sendall=lambda request: paths.append(request.split()[1]),
        recv=lambda _size: b"HTTP/1.1 %d Status" % statuses[paths[-1]],
    )
    monkeypatch.setitem(sys.modules, "_socket", SimpleNamespace(socket=lambda: connection))
    code = agent([], [], agent_identity_mode=mode).value("__agent_healthcheck")["test"][-1]

    def healthy() -> bool:
        try:
            exec(code.replace("/tmp/", f"{tmp_path}/"), {})  # noqa: S102 (the code under test)
        except SystemExit:
            return False
        return True

    assert (healthy() + healthy(), paths.count(b"/v1/models")) == (passes, probes)


def test_containers_are_restricted_and_log_to_the_journal():
    service = agent([], [], __agent_image={"reference": "sha256:1"}).value("__agent_description")
    assert (service["no_new_privileges"], service["process_limit"]) == (True, 512)
    assert (service["log_driver"], service["log_options"]) == ("journald", {"tag": "sutazai-agent"})


@pytest.mark.parametrize(
    ("name", "value", "remedy"),
    [
        ("agent_limit_processes", 10, "at least 64"),
        ("agent_max_messages", 0, "at least 1."),
        ("agent_max_json_depth", 257, "at least 5 and at most 256."),
    ],
)
def test_a_limit_with_which_no_agent_starts_is_rejected(name, value, remedy):
    (error,) = errors(agent([], [], **{name: value}))
    assert f"{name} is {value}" in error and remedy in error


def server(role: str, manager: dict, **variables) -> Role:
    inventory = {"groups": {"swarm_managers": ["manager-1"]}, "hostvars": {"manager-1": manager}}
    passwords = {f"{role}_{user}_password": user for user in ("admin", "application", "replication", "sentinel")}
    return Role(role, {**inventory, **passwords}, **variables)


def acl(role: Role, template: str) -> dict[str, str]:
    text = role.expression(f"{{{{ lookup('ansible.builtin.template', '{template}.acl.j2') }}}}")
    return {line.split()[1]: line for line in text.splitlines() if line}


def test_the_broker_creates_a_user_that_may_only_publish_tasks():
    role = server("rabbitmq", {"agent_rabbitmq_user": "agent", "agent_rabbitmq_password": "own"})
    rights = {"vhost": "/", "configure": "^$", "write": "^(tasks)$", "read": "^$"}
    user = {"name": "agent", "password": "own", "tags": [], "permissions": [rights]}
    assert role.value("__rabbitmq_client_users") == [user]


@pytest.mark.parametrize("template", ["users", "sentinel-users"])
def test_redis_and_the_sentinels_accept_both_passwords_during_a_rotation(template):
    manager = {"agent_redis_user": "agent", "agent_redis_password": "new"}
    line = acl(server("redis", manager, redis_mode="sentinel", redis_previous_agent_password="old"), template)["agent"]
    assert all(f"#{hashlib.sha256(password).hexdigest()}" in line for password in (b"new", b"old"))
    assert not {"~*", "&*", "+@all"} & set(line.split())


@pytest.mark.parametrize(
    ("user", "listed"),
    [({}, "application"), ({}, "other"), ({"user": "application"}, "other"), ({"user": "mine"}, "mine")],
)
def test_the_applications_user_and_listed_users_are_never_narrowed(user, listed):
    users = [{"name": listed, "password": "secret"}]
    manager = {
        f"agent_{role}_{key}": value
        for role in ("rabbitmq", "redis")
        for key, value in {**user, "password": "secret"}.items()
    }
    assert server("rabbitmq", manager, rabbitmq_users=users).value("__rabbitmq_client_users") == []
    assert acl(server("redis", manager, redis_users=users), "users") == acl(
        server("redis", {}, redis_users=users), "users"
    )
