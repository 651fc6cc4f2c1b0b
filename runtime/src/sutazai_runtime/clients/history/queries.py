"""The history's queries, for the agents and for erasures. Rows without a task ID belong to other programs and are ignored."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, LiteralString

from sutazai_runtime.clients.history import conversations
from sutazai_runtime.clients.history.database import Database
from sutazai_runtime.schemas.history import agent_uuid

NEWEST = 2**63 - 1

ROWS: LiteralString = "SELECT id, task_id, agent_id, tenant_id, data::jsonb, created_at::timestamp FROM {table}"
DELETE: LiteralString = "DELETE FROM {table} WHERE tenant_id = %s AND task_id = ANY(%s::uuid[])"
# Different agent IDs can have the same UUID, so the ID in `data` decides. The UUID is for the index.
OF_AGENT: LiteralString = (
    "(%s::uuid IS NULL OR agent_id = %s::uuid AND coalesce(data ->> 'agent_id', %s::text) = %s::text)"
)
# Recursive, so that rows after the page's end are not decompressed. The first row that does not fit shows that there are more.
PAGE: LiteralString = """
WITH RECURSIVE page (id, task_id, created_at, data, number, bytes) AS (
    SELECT %s::bigint, NULL::text, NULL::timestamp, NULL::jsonb, 0, 0::bigint
    UNION ALL
    SELECT older.*, page.number + 1, page.bytes + octet_length(older.data::text)
        + CASE WHEN older.data ? 'chat' THEN coalesce((older.data -> 'conversation' ->> 'bytes')::bigint, 0) ELSE 0 END
    FROM page, LATERAL (
        SELECT id::bigint, task_id::text, created_at, data FROM {rows}
        WHERE tenant_id = %s AND task_id IS NOT NULL AND {of_agent} AND history.id < page.id
        ORDER BY history.id DESC LIMIT 1) AS older
    WHERE page.number <= %s AND (page.number <= 1 OR page.bytes <= %s))
SELECT id, task_id, created_at, CASE WHEN number = 1 OR number <= %s AND bytes <= %s THEN data END
FROM page WHERE number > 0 ORDER BY number
"""
SOME: LiteralString = """
SELECT task_id::text FROM {rows}
WHERE tenant_id = %s AND task_id IS NOT NULL AND {of_agent} AND (%s::uuid IS NULL OR task_id = %s::uuid) AND id <= %s LIMIT %s
"""


@dataclass(frozen=True)
class Entry:
    number: int  # increases with each row
    task_id: str
    answered_at: datetime
    data: dict[str, Any]


def _select(database: Database, query: LiteralString, *parameters: Any) -> list[Any]:
    tables = " UNION ALL ".join(ROWS.format(table=table) for table in database.tables())
    return database.run(query.format(rows="(" + tables + ") AS history", of_agent=OF_AGENT), *parameters)


def _agent(agent_id: str | None) -> tuple[object, ...]:
    """The parameters of OF_AGENT."""
    known_by = agent_uuid(agent_id) if agent_id else None
    return known_by, known_by, agent_id, agent_id


def tenants_with(database: Database, task_id: str) -> list[int]:
    return [tenant for (tenant,) in _select(database, "SELECT tenant_id FROM {rows} WHERE task_id = %s", task_id)]


def answer_of(database: Database, tenant: int, task_id: str) -> dict[str, Any] | None:
    query = "SELECT data -> 'answer' FROM {rows} WHERE tenant_id = %s AND task_id = %s"
    return next((answer for (answer,) in _select(database, query, tenant, task_id)), None)


def agents_of(database: Database, tenant: int, task_ids: Sequence[str]) -> dict[str, str]:
    """The agent IDs by task ID, for those tasks that have a row."""
    query = "SELECT task_id::text, data ->> 'agent_id' FROM {rows} WHERE tenant_id = %s AND task_id = ANY(%s::uuid[])"
    return dict(_select(database, query, tenant, list(task_ids)))


def page(
    database: Database, tenant: int, agent_id: str | None, before: int, most: int, most_bytes: int
) -> tuple[list[Entry], bool]:
    """The newest tasks, and whether there are more. `most_bytes` counts uncompressed JSON. A larger row gets a page of its own."""
    rows = _select(database, PAGE, before, tenant, *_agent(agent_id), most, most_bytes, most, most_bytes)
    entries = [Entry(*row) for row in rows if row[3] is not None]
    conversations.restore(database, tenant, [entry.data for entry in entries])
    return entries, len(entries) < len(rows)


def newest(database: Database, tenant: int) -> int:
    """The number of the tenant's newest row, or 0."""
    query = "SELECT id FROM {rows} WHERE tenant_id = %s ORDER BY id DESC LIMIT 1"
    return next((number for (number,) in _select(database, query, tenant)), 0)


def some(
    database: Database, tenant: int, agent_id: str | None, task_id: str | None, most: int, up_to: int = NEWEST
) -> list[str]:
    """The IDs of matching tasks."""
    return [found for (found,) in _select(database, SOME, tenant, *_agent(agent_id), task_id, task_id, up_to, most)]


def delete(database: Database, tenant: int, task_ids: Sequence[str]) -> None:
    def with_messages() -> None:
        for table in database.tables():
            database.run(DELETE.format(table=table), tenant, list(task_ids))
        conversations.release(database, [(tenant, task_id) for task_id in task_ids])

    database.transaction(with_messages)
