"""Marks in Redis that record when a tenant, an agent or a task was erased.

An erasure sets its mark and then deletes. A writer stores its data and then reads the marks. So either the erasure finds the data, or the
writer finds the mark and deletes the data itself.
"""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from sutazai_runtime.clients.results import delete_results
from sutazai_runtime.clients.state import State
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.schemas.erasure import Scope
from sutazai_runtime.schemas.memory import StoreRequest
from sutazai_runtime.schemas.task import MemoryStore, TaskRequest

# Longer than a task or a history row stays in a queue.
MARK_SECONDS = 30 * 86_400
# The assumed age of a message without a submission time.
UNKNOWN_AGE_SECONDS = 3_600
# Long enough for a waiting agent to read it. After that, the task ID can be used again.
NOTICE_SECONDS = 5
NOTICE = {"status": "failed", "erased": True, "reason": "Erased: the task was erased before it finished"}

# A mark never moves back, whatever the order of concurrent erasures.
_RAISE = """
if tonumber(redis.call('GET', KEYS[1]) or '0') < tonumber(ARGV[1]) then redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2]) end
"""


class Dated(NamedTuple):
    """A task, and a time at which it existed."""

    tenant: int
    agent_id: str
    task_id: str
    at: float


@dataclass(frozen=True)
class Submission:
    task_id: str
    request: TaskRequest
    submitted_at: float | None
    channel: str = ""  # of the agent that waits for the result

    def __hash__(self) -> int:
        return hash(self.task_id)


def _key(tenant: int, what: str) -> str:
    return f"erased:{{{tenant}}}:{what}"


def mark(state: State, scope: Scope, at: float) -> None:
    """Marks everything in the scope up to this time as erased."""
    what = f"agent:{scope.agent_id}" if scope.agent_id else f"task:{scope.task}" if scope.task else "tenant"
    for name in (what, "latest"):
        state.run(["EVAL", _RAISE, 1, _key(scope.tenant_id, name), repr(at), MARK_SECONDS])


def erased(state: State, tasks: Sequence[Dated]) -> list[bool]:
    """For each task, whether it is erased. Reads one key per tenant, unless a task is older than its tenant's latest erasure."""

    def marked(wanted: list[tuple[Dated, list[str]]]) -> list[bool]:
        keys = list({_key(task.tenant, name) for task, names in wanted for name in names})
        times = dict(zip(keys, state.run_all([["GET", key] for key in keys]), strict=True))
        return [
            any((at := times[_key(task.tenant, name)]) and task.at <= float(at) for name in names)
            for task, names in wanted
        ]

    older = marked([(task, ["latest"]) for task in tasks])
    return marked(
        [
            (task, ["tenant", f"agent:{task.agent_id}", f"task:{task.task_id.lower()}"] if is_older else [])
            for task, is_older in zip(tasks, older, strict=True)
        ]
    )


def drop_erased(state: State, memory: MemoryStore | None, submissions: Sequence[Submission]) -> set[Submission]:
    """Returns the erased tasks. Deletes what they have stored, and notifies the agents that wait for them.

    Call it before a task starts, and again after its result is stored. Acknowledge the returned tasks and do nothing else with them.
    """
    unknown = time.time() - UNKNOWN_AGE_SECONDS
    dated = [
        Dated(each.request.tenant_id, each.request.agent_id, each.task_id, each.submitted_at or unknown)
        for each in submissions
    ]
    dropped = {each for each, is_erased in zip(submissions, erased(state, dated), strict=True) if is_erased}
    for each in dropped:
        tenant = each.request.tenant_id
        keys = TaskKeys(each.task_id, tenant)
        delete_results(state, [keys])
        if memory and isinstance(each.request, StoreRequest):
            memory.forget_task(tenant, each.request.agent_id, each.task_id)
        if each.channel:
            state.first(keys.answer, {**NOTICE, "tenant": tenant, "agent": ""}, NOTICE_SECONDS, each.channel)
    return dropped
