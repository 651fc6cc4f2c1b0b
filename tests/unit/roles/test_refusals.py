"""Evaluates the checks that precede destructive tasks against safe and unsafe states, without running a play."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.utils.vars import merge_hash
from ansible_collections.sutazai.platform.plugins.module_utils.bundle.contents import flatten

from tests.quality.project import CHECKOUT, ROLES, assert_none, load_yaml
from tests.unit.roles.rendering import Role

LOADER = DataLoader()
TABLE = LOADER.load_from_file(str(Path(__file__).with_name("refusals.yml")), trusted_as_template=True)
PLAY = {"inventory_hostname": "a", "ansible_play_hosts": ["a", "b"], "ansible_check_mode": False}
ASSERT = "ansible.builtin.assert"
CONSENTS = {"replace_data", "accept_loss", "accept_data_loss", "accept_message_loss", "accept_unverified"}


def tasks_in(file: str) -> Iterator[dict[str, Any]]:
    """Each task has the variables and conditions of its play and its blocks."""
    entries = LOADER.load_from_file(str(CHECKOUT / file), trusted_as_template=True)
    return flatten([{**entry, "block": entry["tasks"]} if "tasks" in entry else entry for entry in entries])


def holds(conditions: Any, variables: dict[str, Any]) -> bool:
    evaluate = Templar(LOADER, variables).evaluate_conditional
    return all(map(evaluate, conditions if isinstance(conditions, list) else [conditions]))


def fails(task: dict[str, Any], variables: dict[str, Any]) -> bool:
    if not holds(task.get("when", []), variables):
        return False
    return not holds(task[ASSERT]["that"], variables) if ASSERT in task else holds(task["failed_when"], variables)


@pytest.mark.parametrize("case", TABLE, ids=lambda case: str(case["file"]))
def test_only_an_unsafe_state_stops_the_run(case: dict[str, Any]) -> None:
    folder, role, *_ = case["file"].split("/")
    defaults = Role(role, PLAY).variables if folder == "roles" else PLAY
    named = [task for task in tasks_in(case["file"]) if case.get("task", "") in task["name"]]
    checks = [task for task in named if ASSERT in task or "failed_when" in task]

    def stops(change: dict[str, Any]) -> bool:
        state = merge_hash(case["safe"], change)
        return any(fails(task, defaults | task.get("vars", {}) | state) for task in checks)

    assert_none(f"stops with {change}" for change in [{}, *case.get("continues", [])] if stops(change))
    assert_none(f"continues with {change}" for change in case["stops"] if not stops(change))


def test_no_role_lets_a_module_discard_data_by_default() -> None:
    given = [
        (path, option, Role(path.relative_to(ROLES).parts[0], PLAY).expression(str(arguments[option])))
        for path in ROLES.glob("*/tasks/**/*.yml")
        for task in flatten(load_yaml(path))
        for module, arguments in task.items()
        if module.startswith("sutazai.platform.")
        for option in CONSENTS.intersection(arguments or ())
    ]
    assert {option for _, option, _ in given} == CONSENTS
    assert_none((path, option) for path, option, value in given if value not in (False, "False", []))


@pytest.mark.parametrize("fenced_first", [True, False], ids=["planned copy", "late write"])
def test_a_neo4j_switch_fences_the_target_once_before_it_loads_the_dump(fenced_first: bool) -> None:
    state = {"__migration_result": {"work": "copy"}, "__neo4j_target_fenced": fenced_first}
    included = [
        Path(task["ansible.builtin.include_tasks"]).stem
        for task in tasks_in("playbooks/parts/migrate/tasks/neo4j/switch.yml")
        if "ansible.builtin.include_tasks" in task and holds(task.get("when", []), state)
    ]
    assert included[: included.index("transfer")].count("target") == 1
