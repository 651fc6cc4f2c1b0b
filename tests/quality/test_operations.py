"""Each component states its part in every operation, and the task files and playbooks agree."""

from __future__ import annotations

import re
from dataclasses import replace

from ansible_collections.sutazai.platform.plugins.module_utils.common.components import Component, has, table
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.clusters import CLUSTERS
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.plan import COPIED, UNSHARED

from tests.quality.project import CHECKOUT, assert_none, load_yaml

COMPONENTS = {component.name: component for component in table().components}
#: Several components run on these groups. The group's quorum or data belongs to this one.
OWNERS = {"swarm_managers": "swarm", "agents": "applications"}


def text(*patterns: str) -> str:
    return "\n".join(path.read_text() for pattern in patterns for path in CHECKOUT.glob(pattern))


def possible_methods(component: Component) -> dict[str, list[str]]:
    roles = [role.name for role in component.roles]
    groups = {group for group in component.groups if OWNERS.get(group, component.name) == component.name}
    checked = re.findall(r"hosts: .*groups\['(\w+)'\]", text("playbooks/parts/*/others.yml"))
    recovery = "plan" if groups & {*CLUSTERS} else "reported" if groups & {*COPIED, *UNSHARED} else "site"
    shared = any(role.loads_ca or has(role.name, "register") for role in component.roles)
    own_tasks = text(*(f"roles/{role}/tasks/rotate*.yml" for role in roles))
    return {
        **{
            entry: ["playbook"] if any(has(role, entry) for role in roles) else ["none", "excluded"]
            for entry in ("backup", "restore")
        },
        "recovery": [recovery],
        "rotation": ["tasks" if own_tasks else "shared" if shared else "none"],
        "replacement": ["checked" if groups & {*checked} else "site"],
    }


def problems(component: Component) -> list[str]:
    possible, stated = possible_methods(component), component.operations
    found = [f"{operation} is not an operation." for operation in stated if operation not in possible]
    for operation, methods in possible.items():
        statement = stated.get(operation) or {}
        if len(statement) != 1 or not any(statement.get(method) for method in methods):
            found.append(f"operations.{operation} must be {' or '.join(methods)}, with an explanation.")
    if not found and "none" not in stated["backup"] and "site" in stated["recovery"]:
        found.append("The component has data, but the plan of recover.yml does not mention it.")
    if not found and "plan" in stated["recovery"] and "checked" not in stated["replacement"]:
        found.append("The component has a quorum, but replace_host.yml does not check it.")
    return found


def test_every_component_states_its_part_in_every_operation() -> None:
    assert_none(f"{name}: {problem}" for name, component in COMPONENTS.items() for problem in problems(component))


def test_missing_and_false_statements_are_found():
    fabio = COMPONENTS["fabio"]
    assert len(problems(replace(fabio, operations={}))) == 5
    assert len(problems(replace(fabio, operations=COMPONENTS["redis"].operations))) == 4
    assert "has data" in problems(replace(fabio, operations={**fabio.operations, "backup": {"excluded": "Large"}}))[0]


def test_recover_inspects_every_cluster_that_has_a_plan():
    plays = load_yaml(CHECKOUT / "playbooks/recover.yml")
    assert [play["vars"]["__clusters"] for play in plays if "__clusters" in play.get("vars", {})] == [list(CLUSTERS)]


def ca_methods(name: str) -> list[str]:
    role, source = table().roles()[name], text(f"roles/{name}/[dtv]*/*.yml")
    possible = {
        "": "platform_tls_ca_file" not in source,
        "itself": True,
        "script": re.search(r"reload\.d|sutazai\.platform\.guard", source),
        "restart": has(name, "restart") and role.units,
        "tasks": has(name, "rotate_certificate") or f"platform.{name}\n" in text("playbooks/parts/rotate/agents.yml"),
    }
    return [method for method, holds in possible.items() if holds]


def test_a_role_that_uses_the_ca_states_how_it_loads_a_new_one() -> None:
    assert_none(
        f"{name}: loads_ca must be one of {ca_methods(name)}"
        for name, role in table().roles().items()
        if name != "pki" and role.loads_ca not in ca_methods(name)
    )
