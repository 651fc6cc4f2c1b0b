"""In which order a migration's steps may be taken and undone, and what its trail notices."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import state as decisions

PLAN = decisions.steps_of(
    [
        {"id": "postgresql.switch", "phase": 3, "says": "Switch"},
        {"id": "postgresql.copy", "phase": 1, "says": "Copy"},
        {"id": "redis.copy", "phase": 1, "says": "Copy"},
        {"id": "postgresql.compare", "phase": 2, "says": "Compare"},
    ]
)


def state(**steps: str) -> dict[str, Any]:
    found = decisions.fresh()
    for name, status in steps.items():
        found = decisions.with_step(found, name.replace("_", ".", 1), status, "ops@desk", "2026-01-02T03:04:05Z")
    return found


def ids(steps: list[decisions.Step]) -> list[str]:
    return [step.id for step in steps]


def test_finished_steps_are_skipped_and_begun_ones_are_not() -> None:
    found = state(postgresql_copy="finished", redis_copy="begun")
    assert ids(decisions.due(found, PLAN, 1)) == ["redis.copy"]
    assert ids(decisions.due(found, PLAN, 1, repeat=True)) == ["postgresql.copy", "redis.copy"]


def test_a_phase_waits_for_its_days_unless_it_has_begun() -> None:
    ended = state(postgresql_compare="finished")
    (said,) = decisions.too_early(ended, PLAN, 3, 14, "2026-01-16T03:04:04Z")
    assert "until 2026-01-16T03:04:05Z" in said
    assert not decisions.too_early(ended, PLAN, 3, 14, "2026-01-16T03:04:05Z")
    begun = state(postgresql_compare="finished", postgresql_switch="begun")
    assert not decisions.too_early(begun, PLAN, 3, 14, "2026-01-03T00:00:00Z")


def test_a_phase_needs_the_ones_before_it() -> None:
    todo = decisions.due(state(postgresql_copy="finished"), PLAN, 3)
    (said,) = decisions.refusals(state(postgresql_copy="finished"), PLAN, 3, todo)
    assert said == "Phase 3 cannot start, because phase 1 has unfinished steps (redis.copy). Run phase 1 first."


def test_an_earlier_phase_is_refused_for_what_is_further_and_not_for_a_component_that_comes_later() -> None:
    further = state(postgresql_copy="undone", postgresql_switch="finished")
    said = decisions.refusals(further, PLAN, 1, decisions.due(further, PLAN, 1))
    assert ["postgresql.switch, finished at 2026-01-02T03:04:05Z by ops@desk" in one for one in said] == [True]
    later = state(postgresql_copy="finished", postgresql_compare="finished", postgresql_switch="finished")
    assert ids(todo := decisions.due(later, PLAN, 1)) == ["redis.copy"]
    assert decisions.refusals(later, PLAN, 1, todo) == []


@pytest.mark.parametrize(
    ("back_to", "undone"),
    [
        (None, ["postgresql.switch"]),
        (1, ["postgresql.switch", "postgresql.compare"]),
        (0, ["postgresql.switch", "postgresql.compare", "postgresql.copy"]),
        (3, []),
    ],
)
def test_the_way_back_begins_with_the_last_step(back_to: int | None, undone: list[str]) -> None:
    found = state(
        postgresql_copy="finished", postgresql_compare="finished", postgresql_switch="begun", redis_copy="undone"
    )
    assert ids(decisions.due_back(found, PLAN, back_to)) == undone


def test_other_inputs_are_named_once_a_step_of_the_component_has_ended() -> None:
    steps = state(postgresql_copy="finished", redis_copy="begun")
    found = {**steps, "inputs": {"postgresql": {"database": "old"}, "redis": {"port": 1}}}
    assert decisions.changed_inputs(found, PLAN, {"postgresql": {"database": "other"}, "redis": {"port": 2}}) == [
        'postgresql: database was "old" and is now "other".'
    ]


def trail() -> tuple[list[str], str]:
    found, lines = decisions.fresh(), []
    for number in range(4):
        found, line = decisions.event(found, "begun", "ops", "now", step=f"a.{number}")
        lines.append(line)
    return lines, found["last_hash"]


def test_a_trail_as_it_was_written_is_whole() -> None:
    lines, last = trail()
    assert decisions.trail_problems(lines, last) == []
    assert [json.loads(line)["number"] for line in lines] == [1, 2, 3, 4]


@pytest.mark.parametrize(
    ("change", "place"),
    [
        (lambda lines: lines[:1] + lines[2:], "Event 2"),
        (lambda lines: [lines[0].replace("ops", "eve"), *lines[1:]], "Event 2"),
        (lambda lines: lines[:-1], "The last event"),
        (lambda lines: [*lines[:-1], lines[-1].replace("ops", "eve")], "The last event"),
    ],
)
def test_a_trail_that_was_changed_is_noticed(change, place: str) -> None:
    lines, last = trail()
    assert [said for said in decisions.trail_problems(change(lines), last) if said.startswith(place)]


def test_the_overview_says_what_is_due() -> None:
    found = state(postgresql_copy="finished")
    lines = decisions.overview(found, PLAN, decisions.due(found, PLAN, 1))
    assert [line.split()[2] for line in lines] == ["done", "now", "later", "later"]
    lines = decisions.overview(found, PLAN, decisions.due_back(found, PLAN, 0), back=True)
    assert [line.split()[2] for line in lines] == ["-", "-", "-", "undo"]
