"""Reads and deletes a tenant's task results in Redis. `worker/answers.py` writes them.

Each command names one key: while a slot migrates, Redis Cluster rejects a command with several keys unless all of them exist.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable
from typing import cast

from sutazai_runtime.clients.state import State, Value, task_answer, task_tenants
from sutazai_runtime.clients.task_keys import TaskKeys


def result_of(state: State, keys: TaskKeys) -> Value | None:
    """The task's result. Unlike `results_of`, this function waits for a failover to finish."""
    if (own := state.first_of(keys.answer)) is not None:
        return own
    shared = state.first_of(keys.shared_answer)
    return shared if shared is not None and keys.owns(shared) else None


def results_of(state: State, tasks: Collection[TaskKeys]) -> dict[TaskKeys, Value]:
    """The results that exist, read in one round trip."""
    found = state.first_of_all({key: key for keys in tasks for key in (keys.answer, keys.shared_answer)})
    results = {}
    for keys in tasks:
        if keys.answer in found:
            results[keys] = found[keys.answer]
        elif keys.shared_answer in found and keys.owns(found[keys.shared_answer]):
            results[keys] = found[keys.shared_answer]
    return results


def results_and_gaps(state: State, tasks: Collection[TaskKeys]) -> tuple[dict[TaskKeys, Value], set[TaskKeys]]:
    """Like `results_of`, and the tasks that had a result within its lifetime, but have none in Redis now."""
    commands = [
        command
        for keys in tasks
        for command in (
            ["GET", keys.answer],
            ["GET", keys.shared_answer],
            ["SISMEMBER", keys.tenants, str(keys.tenant)],
        )
    ]
    found, results, gaps = iter(state.run_all(commands)), {}, set()
    for keys, own, shared, is_listed in zip(tasks, found, found, found, strict=False):
        if isinstance(own, str):
            results[keys] = json.loads(own)
        elif isinstance(shared, str) and keys.owns(result := json.loads(shared)):
            results[keys] = result
        elif is_listed == 1:
            gaps.add(keys)
    return results, gaps


def tenants_of(state: State, task_id: str) -> set[int]:
    """The tenants that may have a result with this ID. The result can have expired or been deleted."""
    tenants = {int(tenant) for tenant in cast("Iterable[str]", state.run(["SMEMBERS", task_tenants(task_id)]))}
    shared = state.first_of(task_answer(task_id)) or {}
    return tenants | {shared["tenant"]} if "tenant" in shared else tenants


def pieces_of(state: State, keys: TaskKeys) -> list[str]:
    """The latest attempt of a streamed chat, and its pieces.

    Shared pieces name no tenant. They are safe to read, because only chats have pieces, and a chat's ID is a hash that includes the tenant.
    """
    return state.pieces(keys.task_id, keys.tenant) or state.pieces(keys.task_id)


def delete_results(state: State, tasks: Collection[TaskKeys]) -> None:
    """Deletes the results and the pieces of these tasks, but nothing that another tenant stored with the same ID."""
    shared = state.first_of_all({keys.task_id: keys.shared_answer for keys in tasks})
    own = [keys for keys in tasks if keys.task_id in shared and keys.owns(shared[keys.task_id])]
    # Pieces first: if Redis fails in between, the results still identify their owner for the next attempt.
    for names in (
        [keys.pieces for keys in tasks] + [keys.shared_pieces for keys in own],
        [keys.answer for keys in tasks] + [keys.shared_answer for keys in own],
    ):
        state.run_all([["DEL", name] for name in names])
