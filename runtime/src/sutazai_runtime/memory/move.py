"""Moves agent memory from Chroma to PostgreSQL. Every worker must run with the store chroma_to_postgresql.

Each agent moves in one transaction, so an interruption leaves no partial copy. The transaction copies the collection, blocks the tenant's
writes, copies what has changed, compares both sides and marks the agent as moved. Then the collection is deleted.
"""

from __future__ import annotations

import functools
import json
from collections.abc import Callable, Sequence

from sutazai_runtime.clients.memory import vectors
from sutazai_runtime.clients.memory.chroma import PAGE, Collection, Gone, Record
from sutazai_runtime.clients.memory.database import Connection, Database
from sutazai_runtime.clients.memory.moving import ALL_TENANTS, MOVE_LOCK, is_moved
from sutazai_runtime.clients.memory.passages import STORED_AT, STORED_BY, owner_of
from sutazai_runtime.clients.memory.postgresql import Row, upsert, uses_pgvector
from sutazai_runtime.clients.memory.shards import COPY, Shards
from sutazai_runtime.core.errors import Refused

# Of single precision, in one component of a vector of length 1.
TOLERANCE = 1e-6
# Passes that block no other tenant. The last pass, which blocks all writes to Chroma, then has only the newest agents left.
OPEN_PASSES = 2
OF_AGENT = "FROM passages WHERE memory_id = (SELECT id FROM memories WHERE tenant_id = %s AND agent_id = %s)"

Owner = tuple[int, str]
Report = Callable[[str], None]


def move(shards: Shards, database: Database, report: Report) -> None:
    if database.read(is_moved):
        return

    def move_all() -> None:
        for owner, collection in _collections(shards):
            _move(database, owner, collection, report)

    def finish(connection: Connection) -> None:
        _block_writes(connection, ALL_TENANTS)
        connection.execute("SET LOCAL idle_in_transaction_session_timeout = 0")
        move_all()
        if left := _collections(shards):
            raise Refused(
                f"the collection {left[0][1].name} was created while writes were blocked. "
                "Set celery_memory_store to chroma_to_postgresql on every worker"
            )
        connection.execute("DELETE FROM moved")
        connection.execute("INSERT INTO moved VALUES (%s, '')", (ALL_TENANTS,))

    for _pass in range(OPEN_PASSES):
        move_all()
    database.write(finish)
    report("switched all agents to PostgreSQL")


def _collections(shards: Shards) -> list[tuple[Owner, Collection]]:
    """Returns the agents' collections. Those of other applications stay in Chroma."""
    found: dict[Owner, Collection] = {}
    for server in shards.servers:
        for collection in server.collections():
            if owner := owner_of(collection.name.removesuffix(COPY)):
                # A server's list can repeat a collection, because agents create others between its pages.
                if found.get(owner, collection).server is not server or collection.name.endswith(COPY):
                    raise Refused(
                        f"the rebalancing of {collection.name} is incomplete. Run sutazai.platform.scale_memory first"
                    )
                found[owner] = collection
    return list(found.items())


def _move(database: Database, owner: Owner, collection: Collection, report: Report) -> None:
    try:
        count = database.write(functools.partial(_switch, owner, collection))
    except Gone:
        return  # forgotten during the copy, which was rolled back
    collection.delete()
    report(f"moved {collection.name} with {count} passages")


def _switch(owner: Owner, collection: Collection, connection: Connection) -> int:
    if is_moved(connection, *owner):
        return len(_versions(connection, owner))
    if _versions(connection, owner):
        raise Refused(f"both PostgreSQL and Chroma have passages for {collection.name}. Delete one of the copies")
    for page in collection.pages():
        _copy(connection, owner, collection, page)
    _block_writes(connection, owner[0])
    wanted, copied = collection.numbers(STORED_AT), _versions(connection, owner)
    changed = [key for key, stored_at in wanted.items() if copied.get(key) != stored_at]
    for start in range(0, len(changed), PAGE):
        _copy(connection, owner, collection, list(collection.records(changed[start : start + PAGE]).values()))
    deleted = [key.encode() for key in copied.keys() - wanted.keys()]
    connection.execute(f"DELETE {OF_AGENT} AND id = ANY(%s)", (*owner, deleted))
    if _versions(connection, owner) != wanted or collection.count() != len(wanted):
        raise Refused(f"the copy of {collection.name} differs from the collection, which was not switched")
    connection.execute("INSERT INTO moved VALUES (%s, %s)", owner)
    return len(wanted)


def _block_writes(connection: Connection, tenant_id: int) -> None:
    connection.execute("SELECT pg_advisory_xact_lock(%s, %s)", (MOVE_LOCK, tenant_id))


def _versions(connection: Connection, owner: Owner) -> dict[str, float]:
    """Every write of a passage changes its time."""
    rows = connection.execute(f"SELECT id, stored_at {OF_AGENT}", owner, binary=True)
    return {key.decode(): stored_at for key, stored_at in rows}


def _copy(connection: Connection, owner: Owner, collection: Collection, records: Sequence[Record]) -> None:
    """Writes the records, reads them back and compares them."""
    rows = {record.id: _row(record) for record in records}
    if not rows:
        return
    upsert(connection, *owner, collection.metadata.get("model"), list(rows.values()))
    pgvector = uses_pgvector(connection, len(records[0].embedding))
    query = f"SELECT id, text, task_id, {'embedding::text' if pgvector else 'packed'} {OF_AGENT} AND id = ANY(%s)"
    for key, text, task_id, stored in connection.execute(query, (*owner, [key.encode() for key in rows])):
        row, vector = rows.pop(key.decode()), json.loads(stored) if pgvector else vectors.unpack(stored)
        error = max(abs(a - b) for a, b in zip(vectors.normalized(row.vector), vector, strict=True))
        if (text.decode(), task_id) != (row.text, row.task_id) or error > TOLERANCE:
            raise Refused(f"the copy of a passage of {collection.name} differs, so the collection was not switched")


def _row(record: Record) -> Row:
    about = record.metadata or {}
    return Row(record.id, record.document or "", about.get(STORED_BY, ""), about.get(STORED_AT, 0), record.embedding)
