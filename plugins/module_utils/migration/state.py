# Apache License 2.0 (see LICENSE)
"""What is known of a migration: which steps were taken, in which order they may be, and the trail of what happened. No input or output here."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable, Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

#: A step that was begun may have been taken in part, so its servers are asked; one that was undone counts as never begun.
BEGUN, FINISHED, UNDONE = "begun", "finished", "undone"
TIME = "%Y-%m-%dT%H:%M:%SZ"


@dataclass(frozen=True)
class Step:
    """One row of the plan. Its id is `<component>.<name>`."""

    id: str
    phase: int
    says: str = ""

    @property
    def component(self) -> str:
        return self.id.partition(".")[0]


def steps_of(plan: Sequence[Mapping[str, Any]]) -> list[Step]:
    """The plan in the order in which it is gone through: by phase, and within one as it is written."""
    steps = [Step(str(row["id"]), int(row["phase"]), str(row.get("says", ""))) for row in plan]
    return sorted(steps, key=lambda step: step.phase)


def fresh() -> dict[str, Any]:
    return {"inputs": {}, "steps": {}, "events": 0, "last_hash": ""}


def status(state: Mapping[str, Any], step: Step) -> str:
    recorded: str = (state["steps"].get(step.id) or {}).get("status", "")
    return recorded


def touched(state: Mapping[str, Any], step: Step) -> bool:
    return status(state, step) in (BEGUN, FINISHED)


def due(state: Mapping[str, Any], steps: Sequence[Step], phase: int, repeat: bool = False) -> list[Step]:
    """Steps of a phase that aren't finished."""
    return [step for step in steps if step.phase == phase and (repeat or status(state, step) != FINISHED)]


def due_back(state: Mapping[str, Any], steps: Sequence[Step], back_to: int | None) -> list[Step]:
    """Steps after a phase that are to be undone, the last first. Without a phase, those of the last one that was begun."""
    taken = [step for step in steps if touched(state, step)]
    if back_to is None:
        back_to = max((step.phase for step in taken), default=1) - 1
    return [step for step in reversed(taken) if step.phase > back_to]


def completed(state: Mapping[str, Any], steps: Sequence[Step]) -> bool:
    return all(status(state, step) == FINISHED for step in steps)


def missing_components(state: Mapping[str, Any], steps: Sequence[Step]) -> list[str]:
    """Why a run must not go on without a component whose steps have started."""
    started = {name.partition(".")[0] for name, entry in state["steps"].items() if entry["status"] != UNDONE}
    return [
        f"The migration of {name} has started, but the inventory no longer has its group."
        for name in sorted(started - {step.component for step in steps})
    ]


def skipped_steps(todo: Sequence[Step], chosen: Sequence[Step], back: bool) -> list[str]:
    """Why only some of the pending steps cannot run. Within one phase, a rollback may skip a component that is down."""
    earlier = todo[: todo.index(chosen[-1])] if chosen else []
    skipped = [step.id for step in earlier if step not in chosen and (not back or step.phase > chosen[-1].phase)]
    return (
        [f"migration_only would skip {', '.join(skipped)}, which must come before {chosen[-1].id}."] if skipped else []
    )


def changed_components(state: Mapping[str, Any], steps: Sequence[Step], inputs: Mapping[str, Any]) -> set[str]:
    """Components whose finished steps ran with other inputs."""
    return {name for name, values in inputs.items() if changed_inputs(state, steps, {name: values})}


def told(state: Mapping[str, Any], step: Step) -> str:
    """Who did it, and when."""
    entry = state["steps"].get(step.id) or {}
    return f"{step.id}, {entry.get('status')} at {entry.get('at')} by {entry.get('by')}"


def refusals(state: Mapping[str, Any], steps: Sequence[Step], phase: int, todo: Sequence[Step]) -> list[str]:
    """Why a phase can't be gone through now."""
    missing = [step for step in steps if step.phase < phase and status(state, step) != FINISHED]
    found = []
    if missing:
        names = ", ".join(step.id for step in missing if step.phase == missing[0].phase)
        found.append(
            f"Phase {phase} cannot start, because phase {missing[0].phase} has unfinished steps ({names}). Run phase {missing[0].phase} first."
        )
    components = {step.component for step in todo}
    later = [step for step in steps if step.phase > phase and step.component in components and touched(state, step)]
    if later and completed(state, steps):
        found.append(
            f"Phase {phase} cannot be repeated, because this migration is finished. To migrate something else, start "
            "another migration with -e migration_name=NAME."
        )
    elif later:
        found.append(
            f"Phase {phase} cannot be repeated, because a later phase has started ({told(state, later[0])}). "
            f"Roll back first: sutazai.platform.migrate.rollback -e migration_back_to={phase}."
        )
    return found


def too_early(state: Mapping[str, Any], steps: Sequence[Step], phase: int, days: int, now: str) -> list[str]:
    """Why a phase has to wait that comes so many days after those before it. One that has begun may go on."""
    ends = [state["steps"][step.id]["at"] for step in steps if step.phase < phase and status(state, step) == FINISHED]
    if not days or not ends or any(touched(state, step) for step in steps if step.phase == phase):
        return []
    earliest = (datetime.strptime(max(ends), TIME) + timedelta(days=days)).strftime(TIME)
    if now >= earliest:
        return []
    return [
        f"The old platform must keep running for {days} days after phase {phase - 1}, until {earliest}, so "
        "that a rollback stays possible. Run this again after that time, or reduce migration_parallel_days."
    ]


def changed_inputs(state: Mapping[str, Any], steps: Sequence[Step], inputs: Mapping[str, Any]) -> list[str]:
    """What is otherwise than when the first step of a component was finished, one sentence for each value.

    That step only looks, and what it refuses is often put right by other inputs.
    """
    begun = {step.component for step in steps if status(state, step) == FINISHED}
    found = []
    for component in sorted(begun & set(state["inputs"]) & set(inputs)):
        was, now = state["inputs"][component], inputs[component]
        found += [
            f"{component}: {name} was {json.dumps(was.get(name))} and is now {json.dumps(now.get(name))}."
            for name in sorted({*was, *now})
            if was.get(name) != now.get(name)
        ]
    return found


def digest(value: Any) -> str:
    text = value if isinstance(value, str) else json.dumps(value, sort_keys=True)
    return hashlib.sha256(text.encode()).hexdigest()


def event(state: Mapping[str, Any], what: str, by: str, at: str, **details: Any) -> tuple[dict[str, Any], str]:
    """The state with one more event, and the event's line, which has the hash of the line before."""
    number = state["events"] + 1
    entry = {"number": number, "at": at, "by": by, "event": what, **details, "before": state["last_hash"]}
    line = json.dumps(entry, sort_keys=True)
    return {**deepcopy(dict(state)), "events": number, "last_hash": digest(line)}, line


def with_step(state: Mapping[str, Any], step: str, new: str, by: str, at: str, evidence: Any = None) -> dict[str, Any]:
    changed = deepcopy(dict(state))
    changed["steps"][step] = {"status": new, "by": by, "at": at, **({"evidence": evidence} if evidence else {})}
    return changed


def trail_problems(lines: Iterable[str], last_hash: str) -> list[str]:
    """Where the trail isn't what was written: a line that is missing, changed or from elsewhere."""
    found, before = [], ""
    for number, line in enumerate(lines, 1):
        if json.loads(line).get("before") != before:
            found.append(
                f"Event {number} of the audit trail does not match the hash of the previous event. An event was modified or deleted."
            )
        before = digest(line)
    if before != last_hash:
        found.append(
            "The last event of the audit trail does not match the recorded hash. Either that event was modified, or "
            "later events were deleted."
        )
    return found


def overview(state: Mapping[str, Any], steps: Sequence[Step], todo: Sequence[Step], back: bool = False) -> list[str]:
    """The plan, a line for each step."""
    due_now = {step.id for step in todo}
    ordered = list(reversed(steps)) if back else steps
    lines = []
    for step in ordered:
        mark = (
            ("undo" if back else "now")
            if step.id in due_now
            else "done"
            if status(state, step) == FINISHED
            else "later"
        )
        if back and mark != "undo":
            mark = "stays" if touched(state, step) else "-"
        lines.append(f"phase {step.phase}  {mark:5}  {step.id}: {step.says}")
    return lines
