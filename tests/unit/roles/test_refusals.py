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

from tests.quality.project import CHECKOUT, as_list, assert_none
from tests.unit.roles.rendering import Role

LOADER = DataLoader()
TABLE = LOADER.load_from_file(str(Path(__file__).with_name("refusals.yml")), trusted_as_template=True)
CASES = [{**case, "file": file} for case in TABLE for file in as_list(case["file"])]
PLAY = {"inventory_hostname": "a", "ansible_check_mode": False, "ansible_run_tags": ["all"], "ansible_skip_tags": []}
PLAY |= {"ansible_play_hosts": ["a", "b"], "ansible_play_hosts_all": ["a", "b"]}
ASSERT, FAIL = "ansible.builtin.assert", "ansible.builtin.fail"


def tasks_in(file: str) -> Iterator[dict[str, Any]]:
    """Each task has the variables and conditions of its play and its blocks."""
    entries = LOADER.load_from_file(str(CHECKOUT / file), trusted_as_template=True)
    return flatten([{**entry, "block": entry["tasks"]} if "tasks" in entry else entry for entry in entries])


def holds(conditions: Any, variables: dict[str, Any]) -> bool:
    evaluate = Templar(LOADER, variables).evaluate_conditional
    return all(map(evaluate, as_list(conditions)))


def fails(task: dict[str, Any], variables: dict[str, Any]) -> bool:
    def fails_for(known: dict[str, Any]) -> bool:
        if not holds(task.get("when", []), known):
            return False
        return not holds(task[ASSERT]["that"], known) if ASSERT in task else holds(task.get("failed_when", []), known)

    items = Templar(LOADER, variables).template(task.get("loop", [None]))
    return any(fails_for(variables | {"item": item}) for item in items)


@pytest.mark.parametrize("case", CASES, ids=lambda case: str(case["file"]))
def test_only_a_safe_state_reaches_the_change(case: dict[str, Any]) -> None:
    folder, role, *_ = case["file"].split("/")
    defaults = Role(role, PLAY).variables if folder == "roles" else PLAY
    tasks = list(tasks_in(case["file"]))
    checks = [
        task for task in tasks if case.get("task", "") in task["name"] and task.keys() & {ASSERT, FAIL, "failed_when"}
    ]

    def state(task: dict[str, Any], change: dict[str, Any]) -> dict[str, Any]:
        return defaults | task.get("vars", {}) | merge_hash(case.get("safe", {}), change)

    def stops(change: dict[str, Any]) -> bool:
        return any(fails(task, state(task, change)) for task in checks)

    def runs(task: dict[str, Any], change: dict[str, Any]) -> bool:
        return holds(task.get("when", []), state(task, change))

    if "stops" in case:
        assert_none(f"stops with {change}" for change in [{}, *case.get("continues", [])] if stops(change))
        assert_none(f"continues with {change}" for change in case["stops"] if not stops(change))
        unused = [task for task in checks if not any(fails(task, state(task, each)) for each in case["stops"])]
        assert_none(f"'{task['name']}' never fails" for task in unused)
    remaining = iter(tasks)
    for name in case.get("runs", []):
        last = next((task for task in remaining if name in task["name"]), None)
        assert last and runs(last, {}), f"'{name}' is missing, skipped or too early"
    assert_none(f"runs with {change}" for change in case.get("skips", []) if runs(last, change))


@pytest.mark.parametrize("fenced_first", [True, False], ids=["planned copy", "late write"])
def test_a_neo4j_switch_fences_the_target_once_before_it_loads_the_dump(fenced_first: bool) -> None:
    state = {"__migration_result": {"work": "copy"}, "__neo4j_target_fenced": fenced_first}
    included = [
        Path(task["ansible.builtin.include_tasks"]).stem
        for task in tasks_in("playbooks/parts/migrate/tasks/neo4j/switch.yml")
        if "ansible.builtin.include_tasks" in task and holds(task.get("when", []), state)
    ]
    assert included[: included.index("transfer")].count("target") == 1
