"""Stores each conversation once, although its client sends all messages again on every turn.

The table is a tree for each tenant. A segment has the tools and messages that follow its parent's, and its ID is a hash of everything up to its
end. A leaf has a task's ID, agent and time but no data, and keeps its ancestors from being deleted. The task's row keeps the last message.
"""

from __future__ import annotations

import functools
import hashlib
import itertools
import json
import uuid
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, LiteralString

from sutazai_runtime.clients.history.database import Database
from sutazai_runtime.schemas.history import Row, storable

TABLE = "agent_conversations"
#: In a row's `data`: the `id` of the last segment, and the `bytes` of all segments.
REFERENCE = "conversation"
ROOT = "0" * 32
# Less text takes no more space in the row than its segment, its leaf and their index entries would.
SMALLEST_BYTES = 1024
# An arbitrary first key of the advisory locks. The second is the tenant.
LOCK = 0x5355_5402

KNOWN: LiteralString = """
SELECT id FROM agent_conversations WHERE tenant_id = %s AND id = ANY(string_to_array(%s, ',')::uuid[]) AND data IS NOT NULL
"""
INSERT: LiteralString = """
INSERT INTO agent_conversations (tenant_id, id, parent, data, agent_id, created_at)
SELECT %s, id, parent, data, agent_id, to_timestamp(answered_at) AT TIME ZONE 'UTC'
FROM jsonb_to_recordset(%s::jsonb) AS node (id uuid, parent uuid, data jsonb, agent_id text, answered_at float8) ON CONFLICT DO NOTHING
"""
# OFFSET 0 forces an index lookup for each step. With outdated statistics, each step would read all of the tenant's nodes.
ANCESTORS: LiteralString = """
WITH RECURSIVE needed (id) AS (
    SELECT unnest(%s::uuid[])
    UNION SELECT parent FROM needed, LATERAL (
        SELECT parent FROM agent_conversations WHERE tenant_id = %s AND id = needed.id OFFSET 0) AS node)
SELECT id, parent, data FROM agent_conversations WHERE tenant_id = %s AND id = ANY(ARRAY(TABLE needed)) AND data IS NOT NULL
"""
DELETE_LEAVES: LiteralString = """
DELETE FROM agent_conversations AS node WHERE tenant_id = %s AND id = ANY(%s::uuid[]) AND data IS NULL {without_row} RETURNING parent
"""
ORPHANS: LiteralString = """
SELECT tenant_id, id::text FROM agent_conversations AS node WHERE {condition} AND data IS NULL {without_row} LIMIT 500
"""
WITHOUT_ROW: LiteralString = """
AND NOT EXISTS (SELECT FROM {table} WHERE tenant_id = node.tenant_id AND task_id = node.id OFFSET 0)
"""
DELETE_SEGMENTS: LiteralString = """
DELETE FROM agent_conversations AS node WHERE tenant_id = %s AND id = ANY(%s::uuid[]) AND data IS NOT NULL
AND NOT EXISTS (SELECT FROM agent_conversations WHERE tenant_id = node.tenant_id AND parent = node.id OFFSET 0) RETURNING parent
"""


@dataclass(frozen=True)
class Conversation:
    #: The list of tools, and then each message except the last.
    items: list[Any]
    #: For each number of items from 0 on, the ID of a segment that ends there.
    ids: list[str]
    leaf: dict[str, Any]

    def nodes(self, known: Collection[str]) -> Iterator[dict[str, Any]]:
        """The missing segments, and the task's leaf. Conversations can share the segment of the tools and the system message."""
        stored = max(count for count, each in enumerate(self.ids) if each in known or not count)
        shared = 1 + sum(message.get("role") == "system" for message in self.items[1:2])
        for start, end in itertools.pairwise(sorted({stored, max(stored, shared), len(self.items)})):
            yield {"id": self.ids[end], "parent": self.ids[start], "data": self.items[start:end]}
        yield self.leaf | {"parent": self.ids[-1]}


def split(row: Row) -> tuple[Row, Conversation | None]:
    """The row to insert, and what it omits."""
    chat = row["data"].get("chat")
    messages = chat.get("messages") if isinstance(chat, dict) else None
    if not (messages and isinstance(messages, list) and isinstance(messages[0], dict)):
        return row, None
    items, ids, digest, size = [chat.get("tools", []), *messages[:-1]], [ROOT], hashlib.sha256(), 0
    for item in items:
        digest.update(text := json.dumps(item).encode())
        ids.append(digest.hexdigest()[: len(ROOT)])
        size += len(text)
    if size < SMALLEST_BYTES:
        return row, None
    rest = {name: value for name, value in chat.items() if name != "tools"} | {"messages": messages[-1:]}
    data = row["data"] | {"chat": rest, REFERENCE: {"id": ids[-1], "bytes": size}}
    leaf = {"id": row["task_id"], "agent_id": data["agent_id"], "answered_at": row["answered_at"]}
    return row | {"data": data}, Conversation(items, ids, leaf)


def lock(database: Database, tenants: Iterable[int]) -> None:
    """Until the transaction ends. Otherwise a segment could be deleted while a writer adds its child."""
    for tenant in sorted(set(tenants)):
        database.run("SELECT pg_advisory_xact_lock(%s::int, %s::int)", LOCK, tenant)


def store(database: Database, tenant: int, conversation: Conversation) -> None:
    """Call it in the transaction that inserts the task's row, with the tenant's lock."""
    known = {each.hex for (each,) in database.run(KNOWN, tenant, ",".join(conversation.ids))}
    database.run(INSERT, tenant, storable(json.dumps(list(conversation.nodes(known)), ensure_ascii=False)))


def release(database: Database, tasks: Iterable[tuple[int, str]]) -> None:
    """Deletes the messages that only these tasks used, unless a task still has its row. Call it in a transaction."""
    if not database.has(TABLE):
        return
    leaves = DELETE_LEAVES.format(without_row=_without_row(database))
    for tenant, own in itertools.groupby(sorted(tasks), lambda task: task[0]):
        lock(database, [tenant])
        deleted = database.run(leaves, tenant, [task_id for _tenant, task_id in own])
        while deleted:
            deleted = database.run(DELETE_SEGMENTS, tenant, list({parent for (parent,) in deleted}))


def release_orphans(database: Database, condition: LiteralString, *parameters: Any) -> None:
    """Releases the matching tasks that have no row, because it was deleted with SQL or by an earlier release."""
    query = ORPHANS.format(condition=condition, without_row=_without_row(database))
    while database.has(TABLE) and (tasks := database.run(query, *parameters)):
        database.transaction(functools.partial(release, database, tasks))


def _without_row(database: Database) -> LiteralString:
    return "".join(WITHOUT_ROW.format(table=table) for table in database.tables())


def restore(database: Database, tenant: int, rows: Sequence[dict[str, Any]]) -> None:
    """Puts the omitted parts back into each row's `data`. A row whose segments were just deleted keeps its reference."""
    shortened = [data for data in rows if "chat" in data and REFERENCE in data]
    if not shortened:
        return
    found = database.run(ANCESTORS, [data[REFERENCE]["id"] for data in shortened], tenant, tenant)
    segments = {each: (parent, items) for each, parent, items in found}
    for data in shortened:
        position, parts = uuid.UUID(data[REFERENCE]["id"]), []
        while position in segments:
            position, items = segments[position]
            parts.append(items)
        if position.hex == ROOT:
            tools, *messages = itertools.chain.from_iterable(reversed(parts))
            data["chat"] |= {"messages": messages + data["chat"]["messages"]} | ({"tools": tools} if tools else {})
            del data[REFERENCE]
