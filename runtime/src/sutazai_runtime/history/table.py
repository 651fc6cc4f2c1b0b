"""Inserts rows into the history's tables, and keeps erased tasks out of them."""

from __future__ import annotations

import json
import uuid
from collections import defaultdict
from collections.abc import Sequence
from typing import LiteralString

import psycopg

from sutazai_runtime.clients import unrecorded
from sutazai_runtime.clients.erasure.marks import Dated, erased
from sutazai_runtime.clients.history import conversations
from sutazai_runtime.clients.history.database import OVERFLOW, Database, is_hopeless
from sutazai_runtime.clients.history.queries import answer_of
from sutazai_runtime.clients.result_budget import ResultBudget
from sutazai_runtime.clients.state import State
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.schemas.history import Row, rows_in, storable

# A task has one row, however often it is written.
INSERT: LiteralString = """
INSERT INTO {table} ({id_column} task_id, agent_id, tenant_id, data, created_at)
SELECT {id_value} (found ->> 'task_id')::uuid, (found ->> 'agent_id')::uuid, (found ->> 'tenant_id')::int, found -> 'data',
       to_timestamp((found ->> 'answered_at')::float8) AT TIME ZONE 'UTC'
FROM jsonb_array_elements(%s::jsonb) AS found
ON CONFLICT (task_id, tenant_id) DO NOTHING
RETURNING task_id::text, tenant_id
"""
INTO_PARTITION = INSERT.format(table="agent_data", id_column="", id_value="")
# Both tables use one sequence, so that a tenant's rows keep their order when the tenant gets a partition.
INTO_OVERFLOW = INSERT.format(
    table=OVERFLOW, id_column="id,", id_value="nextval(pg_get_serial_sequence('agent_data', 'id')),"
)
# The time spares a later task that has the same ID.
DELETE: LiteralString = """
DELETE FROM {table} USING jsonb_array_elements(%s::jsonb) AS found
WHERE tenant_id = (found ->> 0)::int AND task_id = (found ->> 2)::uuid
  AND created_at <= to_timestamp((found ->> 3)::float8) AT TIME ZONE 'UTC'
"""


def insert(
    database: Database,
    state: State,
    messages: Sequence[str],
    budget: ResultBudget | None = None,
    repeated: bool = False,
) -> dict[str, str]:
    """Returns the messages that can never be written, with the reason for each.

    If `repeated`, an earlier attempt may have inserted the rows and failed before it told Redis.
    """
    rows = {message: rows_in(message) for message in messages}
    refused = {message: "it is not a list of history rows" for message, found in rows.items() if found is None}
    valid = [row for found in rows.values() for row in found or ()]
    dated = [Dated(row["tenant_id"], row["data"]["agent_id"], row["task_id"], row["answered_at"]) for row in valid]
    kept = [row for row, is_erased in zip(valid, erased(state, dated), strict=True) if not is_erased]
    try:
        inserted = _insert(database, kept)
    except psycopg.Error as error:
        if not is_hopeless(error):
            raise
        if len(messages) > 1:
            singly = (insert(database, state, [message], budget, repeated) for message in messages)
            return {message: why for each in singly for message, why in each.items()}
        # The error's details would contain the row.
        refused[messages[0]] = error.diag.message_primary or type(error).__name__
    else:
        if budget:
            budget.add(_result_sizes(database, valid, set(inserted)))
            results = {_task_of(row): row["data"].get("answer") for row in valid}
            duplicates = set() if repeated else set(map(_task_of, kept)).difference(inserted)
            recorded = (each for task, each in results.items() if task not in duplicates and isinstance(each, dict))
            state.unconfirmed.run_all(unrecorded.count_commands(recorded, -1))
    # An erasure may have started during the insertion, and missed the rows.
    if late := [task for task, is_erased in zip(dated, erased(state, dated), strict=True) if is_erased]:
        database.transaction(lambda: _delete(database, late))
    return refused


def _delete(database: Database, tasks: list[Dated]) -> None:
    for table in database.tables():
        database.run(DELETE.format(table=table), storable(json.dumps(tasks, ensure_ascii=False)))
    conversations.release(database, [(tenant, task_id) for tenant, _agent, task_id, _time in tasks])


def _task_of(row: Row) -> tuple[str, int]:
    return str(uuid.UUID(row["task_id"])), row["tenant_id"]


def _result_sizes(database: Database, rows: list[Row], inserted: set[tuple[str, int]]) -> dict[TaskKeys, int]:
    """The results that the history now has in full. Workers count vectors themselves."""
    sizes = {}
    for row in rows:
        (task_id, tenant), result = _task_of(row), row["data"].get("answer")
        if not isinstance(result, dict) or result.keys() & {"vectors", "too_large"}:
            continue
        # The table keeps the first row of an ID, which a client can use again after its result has expired.
        kept = result if (task_id, tenant) in inserted else answer_of(database, tenant, task_id) or {}
        if kept.get("answered_at") == result.get("answered_at"):
            sizes[TaskKeys(task_id, tenant)] = len(json.dumps(result))
    return sizes


def _insert(database: Database, rows: list[Row]) -> list[tuple[str, int]]:
    """Returns the task ID and the tenant of each new row."""
    if not rows:
        return []
    try:
        return database.transaction(lambda: _insert_with(database, INTO_PARTITION, rows))
    except psycopg.errors.CheckViolation as error:
        # A missing partition is the only such error that names no constraint.
        if error.diag.constraint_name or OVERFLOW not in database.tables():
            raise
        by_tenant: dict[int, list[Row]] = defaultdict(list)
        for row in rows:
            by_tenant[row["tenant_id"]].append(row)
        if len(by_tenant) == 1:
            return database.transaction(lambda: _insert_with(database, INTO_OVERFLOW, rows))
        return [each for of_tenant in by_tenant.values() for each in _insert(database, of_tenant)]


def _insert_with(database: Database, query: LiteralString, rows: list[Row]) -> list[tuple[str, int]]:
    may_split = database.has(conversations.TABLE)
    parts: dict[tuple[str, int], tuple[Row, conversations.Conversation | None]] = {}
    for row in rows:
        parts.setdefault(_task_of(row), conversations.split(row) if may_split else (row, None))
    inserted = database.run(query, storable(json.dumps([row for row, _omitted in parts.values()], ensure_ascii=False)))
    omitted = {task: conversation for task in inserted if (conversation := parts[task][1])}
    conversations.lock(database, (tenant for _task_id, tenant in omitted))
    for (_task_id, tenant), conversation in omitted.items():
        conversations.store(database, tenant, conversation)
    return inserted
