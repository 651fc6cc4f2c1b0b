"""Agent memory in PostgreSQL. sutazai_runtime.memory.schema describes the tables."""

from __future__ import annotations

import functools
import time
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from psycopg import sql

from sutazai_runtime.clients.memory import vectors as encoding
from sutazai_runtime.clients.memory.database import Connection, Database
from sutazai_runtime.clients.memory.search import nearest
from sutazai_runtime.core.errors import Refused
from sutazai_runtime.schemas.erasure import CannotErase, Scope
from sutazai_runtime.schemas.task import Found

# The update locks the row, so the writes of one agent cannot deadlock or overlap with its deletion.
OPEN = """
INSERT INTO memories (tenant_id, agent_id, model, dimensions) VALUES (%s, %s, %s, %s)
ON CONFLICT (tenant_id, agent_id) DO UPDATE SET model = memories.model
RETURNING id, model, dimensions
"""
FIND = """
SELECT id, model, dimensions, EXISTS (SELECT FROM pg_index WHERE indexrelid = to_regclass(%s::text || id) AND indisvalid)
FROM memories WHERE tenant_id = %s AND agent_id = %s
"""
UPSERT = sql.SQL("""
INSERT INTO passages (memory_id, id, text, task_id, stored_at, {column})
SELECT %s, id, text, task_id, stored_at, vector::{type}
FROM unnest(%b::bytea[], %b::bytea[], %b::text[], %b::float8[], %b) AS given (id, text, task_id, stored_at, vector)
ON CONFLICT (memory_id, id) DO UPDATE
SET text = excluded.text, task_id = excluded.task_id, stored_at = excluded.stored_at, {column} = excluded.{column}
""")
UPSERT_VECTOR = UPSERT.format(column=sql.SQL("embedding"), type=sql.SQL("vector")) + sql.SQL(", packed = NULL")
UPSERT_PACKED = UPSERT.format(column=sql.SQL("packed"), type=sql.SQL("bytea"))
FORGET_TASK = """
DELETE FROM passages USING memories
WHERE memory_id = memories.id AND tenant_id = %s AND agent_id = %s AND task_id = %s
  AND NOT (passages.id = ANY(%s) AND stored_at <= %s)
"""
# Passages of version 0.1.0 name no task. The task's result lists their IDs.
ERASE_TASK = """
DELETE FROM passages USING memories
WHERE memory_id = memories.id AND tenant_id = %(tenant)s
  AND (task_id = %(task)s
       OR task_id = '' AND passages.id = ANY(%(ids)s) AND stored_at <= %(at)s AND %(agent)s IN (agent_id, ''))
RETURNING task_id
"""


class Row(NamedTuple):
    id: str
    text: str
    task_id: str
    stored_at: float
    vector: Sequence[float]


class PostgresqlMemory:
    def __init__(self, database: Database) -> None:
        self.database = database

    def store(
        self,
        tenant_id: int,
        agent_id: str,
        texts: Mapping[str, str],
        vectors: Sequence[Sequence[float]],
        model: str,
        task_id: str = "",
    ) -> None:
        """Stores all passages or none. A passage replaces the one with the same ID."""
        now = time.time()
        rows = [Row(*passage, task_id, now, vector) for passage, vector in zip(texts.items(), vectors, strict=True)]
        if rows:
            self.database.write(lambda connection: upsert(connection, tenant_id, agent_id, model, rows))

    def search(self, tenant_id: int, agent_id: str, vector: Sequence[float], limit: int, model: str) -> list[Found]:
        """Returns the nearest passages first. It sees every write and deletion that was acknowledged before the call."""
        wanted = encoding.normalized(vector)

        def work(connection: Connection) -> list[Found]:
            memory = connection.execute(FIND, (encoding.INDEX_PREFIX, tenant_id, agent_id)).fetchone()
            if memory is None:
                return []
            memory_id, stored_model, dimensions, indexed = memory
            _check_compatible(agent_id, stored_model, dimensions, model, [wanted])
            return nearest(connection, memory_id, wanted, limit, uses_pgvector(connection, dimensions), indexed)

        return self.database.read(work, confirm=True)

    def forget(self, tenant_id: int, agent_id: str) -> None:
        self.database.write(functools.partial(_delete, tenant_id, agent_id))

    def forget_task(self, tenant_id: int, agent_id: str, task_id: str, kept: Sequence[str], kept_until: float) -> None:
        """Deletes the passages that this task stored and no later task replaced, except those of `kept` that were stored up to that time."""
        parameters = (tenant_id, agent_id, task_id, [key.encode() for key in kept], kept_until)
        self.database.write(lambda connection: connection.execute(FORGET_TASK, parameters))

    def erase(self, scope: Scope, result: Mapping[str, Any] | None) -> int:
        """Returns the number of deleted passages. `result` is that of the task, if the scope is a task."""
        if scope.task:
            return self.database.write(functools.partial(_erase_task, scope, result or {}))
        query, tenant = "SELECT agent_id FROM memories WHERE tenant_id = %s LIMIT 1000", scope.tenant_id
        if scope.agent_id:
            return self.database.write(functools.partial(_delete, tenant, scope.agent_id))
        deleted = 0
        # One transaction for each agent, so that an erasure that reaches its time limit keeps its progress.
        while agents := self.database.write(lambda connection: connection.execute(query, (tenant,)).fetchall()):
            deleted += sum(self.database.write(functools.partial(_delete, tenant, agent)) for (agent,) in agents)
        return deleted


def uses_pgvector(connection: Connection, dimensions: int = 1) -> bool:
    """The query also locks the table, so the result holds until the transaction ends."""
    columns = connection.execute("SELECT * FROM passages LIMIT 0").description or ()
    return dimensions <= encoding.MAX_VECTOR_DIMENSIONS and any(column.name == "embedding" for column in columns)


def upsert(connection: Connection, tenant_id: int, agent_id: str, model: str | None, rows: Sequence[Row]) -> int:
    """Returns the memory's ID."""
    vectors = [encoding.normalized(row.vector) for row in rows]
    opened = connection.execute(OPEN, (tenant_id, agent_id, model, len(vectors[0])))
    ((memory_id, stored_model, dimensions),) = opened.fetchall()
    _check_compatible(agent_id, stored_model, dimensions, model, vectors)
    columns: list[Sequence[object]] = [
        [row.id.encode() for row in rows],
        [row.text.encode() for row in rows],
        [row.task_id for row in rows],
        [float(row.stored_at) for row in rows],
    ]
    if uses_pgvector(connection, dimensions):
        connection.execute(UPSERT_VECTOR, (memory_id, *columns, list(map(encoding.literal, vectors))))
    else:
        connection.execute(UPSERT_PACKED, (memory_id, *columns, list(map(encoding.pack, vectors))))
    return int(memory_id)


def _check_compatible(
    agent_id: str, stored_model: str | None, dimensions: int, model: str | None, vectors: Sequence[Sequence[float]]
) -> None:
    remedy = "Delete it with POST /v1/memory/forget and store the passages again"
    if stored_model not in (None, model):
        raise Refused(
            f"the memory of {agent_id} was stored with the embedding model {stored_model}, but the workers now use {model}. {remedy}"
        )
    for vector in vectors:
        if len(vector) != dimensions:
            raise Refused(
                f"the memory of {agent_id} has vectors with {dimensions} dimensions, but the embedding model returned {len(vector)}. {remedy}"
            )


def _delete(tenant_id: int, agent_id: str, connection: Connection) -> int:
    query = "SELECT id FROM memories WHERE tenant_id = %s AND agent_id = %s FOR UPDATE"
    if (memory := connection.execute(query, (tenant_id, agent_id)).fetchone()) is None:
        return 0
    deleted = connection.execute("DELETE FROM passages WHERE memory_id = %s", memory).rowcount
    connection.execute("DELETE FROM memories WHERE id = %s", memory)
    return deleted


def _erase_task(scope: Scope, result: Mapping[str, Any], connection: Connection) -> int:
    parameters = {
        "tenant": scope.tenant_id,
        "task": str(scope.task),
        "ids": [key.encode() for key in result.get("ids") or ()],
        "at": result.get("answered_at", 0),
        "agent": result.get("agent") or "",
    }
    deleted = connection.execute(ERASE_TASK, parameters).fetchall()
    if ("",) in deleted and not result.get("agent"):
        raise CannotErase("the task is from version 0.1.0, and its agent is unknown. Erase the agent instead")
    return len(deleted)
