"""playbooks/rolling_upgrade.yml with stub roles: the order of the hosts, and where a run stops."""

from __future__ import annotations

import pytest

from tests.integration.noting_roles import Platform
from tests.integration.test_rolling_restart import GROUPS, HEALTH, VARIABLES, assert_order

# What the test says is on the host; an upgrade that was noted is seen afterwards, as on a real one.
UPGRADE_INFO = """
import json, os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"role": {}, "host": {}, "component": {}}, supports_check_mode=True)
role, host = module.params["role"], module.params["host"]
with open(os.environ["STATE"]) as file:
    state = {**{"from": "1.0-1", "to": "1.0-1", "active": True, "restart_due": False}, **json.load(file).get(f"{role} {host}", {})}
with open(os.environ["LOG"]) as file:
    if f"{role} {host}" in file.read().splitlines():
        state.update({"from": state["to"], "active": True, "restart_due": False})
changes = [{"name": role, "from": state["from"], "to": state["to"]}] if state["from"] != state["to"] else []
module.exit_json(
    changed=False, component=module.params["component"], unit=role, active=state["active"], installed=state["from"],
    running=state["from"], wanted=state["to"], changes=changes, also=[], removed=state.get("removed", []), held=[],
    targets=[f"{role}={state['to']}"] if changes and role != "consul" else [], restart_due=state["restart_due"],
    upgrade_due=bool(changes), due=bool(changes) or state["restart_due"] or not state["active"],
)
"""
PACKAGE_UPGRADE = """
import os
from ansible.module_utils.basic import AnsibleModule

module = AnsibleModule(argument_spec={"name": {"type": "list"}, "state": {}}, supports_check_mode=True)
with open(os.environ["LOG"], "a") as file:
    file.write(f"download {module.params['name'][0]}\\n")
if "unavailable" in module.params["name"][0]:
    module.fail_json(msg="it can't be had")
module.exit_json(changed=True)
"""
COMPONENTS = {
    **{role: role for role in ("consul", "rabbitmq", "redis", "swarm")},
    **dict.fromkeys(("patroni", "pgbouncer"), "postgresql"),
    **dict.fromkeys(("keepalived", "haproxy"), "load_balancers"),
    "docker": "swarm",
}


@pytest.fixture
def platform(tmp_path):
    modules = {"upgrade_info": UPGRADE_INFO, "package_upgrade": PACKAGE_UPGRADE}
    private = {"__rabbitmq_node": "rabbit@{{ inventory_hostname }}", "__rabbitmq_disabled_flags": []}
    private["__rabbitmq_place"] = {"maintenance": "{{ drained | default([]) }}"}
    made = Platform(tmp_path, "rolling_upgrade", GROUPS, modules, **VARIABLES, **private)
    for role, component in COMPONENTS.items():
        look = {"role": role, "host": "{{ inventory_hostname }}", "component": component}
        tasks = {
            "verify": made.verify(HEALTH[role]),
            "upgrade_plan": [{"sutazai.platform.upgrade_info": look, "register": f"__{role}_upgrade"}],
            "upgrade": made.step("docker" if role == "swarm" else role),  # the role swarm upgrades Docker
            "upgrade_stage": made.step("download"),
            "rebalance": [],
            "feature_flags": [{**made.note("flags a"), "run_once": True}],
        }
        for name, content in tasks.items():
            made.write(f"roles/{role}/tasks/{name}.yml", content)
    made.write("roles/agent/tasks/spread.yml", [])
    return made


def due(role: str, hosts: str, old: str = "1.0-1", new: str = "1.1-1", **more: object) -> dict[str, dict]:
    return {f"{role} {host}": {"from": old, "to": new, **more} for host in hosts}


def upgraded(platform: Platform) -> list[str]:
    return [line for line in platform.noted() if not line.startswith("download")]


REDIS, RABBITMQ = due("redis", "abc"), due("rabbitmq", "ab", "4.0.5-1", "4.0.5-2")
CURRENT = due("redis", "abc", old="1.1-1")


def test_all_downloads_come_first_and_leaders_last(platform):
    state = due("consul", "abcd", "1.20.6", "1.21.0") | RABBITMQ | REDIS | due("patroni", "ab", "4.0.7-1", "4.0.8-1")
    state |= due("pgbouncer", "ab") | due("haproxy", "ab") | due("docker", "abcd")
    platform.passes(state)
    assert_order(
        platform.noted()[len(state) :],  # after one download for each upgrade
        "consul:bc consul:a consul:d rabbitmq:ab flags:a redis:c redis:ab patroni:b patroni:a pgbouncer:ab "
        "keepalived:b haproxy:b keepalived:a haproxy:a docker:bcd docker:a",
    )


@pytest.mark.parametrize(
    ("component", "state", "drained", "order"),
    [
        ("all", {}, [], "flags:a"),
        (
            "redis",
            CURRENT | due("redis", "a", active=False) | due("redis", "c", "1.1-1", restart_due=True),
            [],
            "redis:a redis:c",
        ),
        ("rabbitmq", RABBITMQ, ["rabbit@b"], "rabbitmq:b rabbitmq:a flags:a"),
        ("swarm", REDIS | due("docker", "b") | due("docker", "d", active=False), [], "docker:d docker:b"),
    ],
)
def test_a_second_run_starts_with_the_interrupted_host_and_skips_the_finished(
    platform, component, state, drained, order
):
    platform.passes(state, rolling_upgrade_component=component, drained=drained)
    assert_order(upgraded(platform), order)


def test_the_run_stops_at_the_first_host_that_does_not_come_back(platform):
    platform.fails(REDIS, rolling_upgrade_component="redis", lost=["a", "b"])
    assert upgraded(platform) in (["redis c", "redis a"], ["redis c", "redis b"])


def test_all_problems_are_told_before_anything_is_touched(platform):
    state = REDIS | due("redis", "a", new="1.2-1") | due("redis", "b", removed=["precious"])
    output = platform.fails(state | due("consul", "abcd", "1.16.3", "1.21.0"))
    assert platform.noted() == []
    assert "3 problems. Nothing was changed on any host." in output
    for part in ("Upgrade to 1.18 first", "would remove precious", "Use the same mirror on all hosts"):
        assert part in output


@pytest.mark.parametrize(
    ("state", "option", "message"),
    [
        (due("redis", "abc", new="1.1-1-unavailable"), "-erolling_upgrade_component=redis", "it can't be had"),
        (REDIS, "-eunhealthy=b", "inventory_hostname != unhealthy"),
        (REDIS, "-erolling_upgrade_component=kafka", "Nothing was upgraded."),
    ],
)
def test_a_failed_check_upgrades_nothing(platform, state, option, message):
    assert message in platform.fails(state, option)
    assert upgraded(platform) == []


def test_check_mode_says_what_is_due_and_does_nothing(platform):
    assert "c: redis 1.0-1 -> 1.1-1" in platform.passes(REDIS, "--check", rolling_upgrade_component="redis").stdout
    assert upgraded(platform) == []
