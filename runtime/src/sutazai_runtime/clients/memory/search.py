"""Finds the passages of one memory that are nearest to a vector of length 1."""

from __future__ import annotations

import heapq
from collections.abc import Sequence

from psycopg import sql

from sutazai_runtime.clients.memory import vectors
from sutazai_runtime.clients.memory.database import Connection
from sutazai_runtime.schemas.task import Found

# The distance and the ID of a passage.
Match = tuple[float, bytes]

# Without enable_sort, outdated statistics cannot make the planner skip the index. The iterative scan continues past deleted rows.
INDEX_SETTINGS = """
SET LOCAL enable_sort = off; SET LOCAL jit = off; SET LOCAL hnsw.ef_search = 200; SET LOCAL hnsw.iterative_scan = relaxed_order
"""
# The index orders by half precision, so some more candidates are compared exactly.
SPARE_CANDIDATES = 10


def nearest(
    connection: Connection, memory_id: int, vector: Sequence[float], limit: int, pgvector: bool, indexed: bool
) -> list[Found]:
    matches = _packed(connection, memory_id, vector, limit)
    if pgvector:
        candidates = _approximate(connection, memory_id, vector, limit + SPARE_CANDIDATES) if indexed else []
        matches += candidates if len(candidates) >= limit else _exact(connection, memory_id, vector, limit)
    matches = sorted(matches)[:limit]
    query = "SELECT id, text FROM passages WHERE memory_id = %s AND id = ANY(%s)"
    texts = dict(connection.execute(query, (memory_id, [key for _, key in matches])).fetchall())
    return [Found(key.decode(), texts[key].decode(), max(distance, 0.0)) for distance, key in matches]


def _packed(connection: Connection, memory_id: int, vector: Sequence[float], limit: int) -> list[Match]:
    """The passages that were stored without pgvector are compared here."""
    query = "SELECT id, packed FROM passages WHERE memory_id = %s AND packed IS NOT NULL"
    rows = connection.cursor().stream(query, (memory_id,), binary=True)
    return heapq.nsmallest(limit, ((vectors.distance(vector, vectors.unpack(packed)), key) for key, packed in rows))


def _exact(connection: Connection, memory_id: int, vector: Sequence[float], limit: int) -> list[Match]:
    query = """
        SELECT 1 + (embedding <#> %s::vector), id FROM passages
        WHERE memory_id = %s AND embedding IS NOT NULL ORDER BY 1 LIMIT %s
    """
    return connection.execute(query, (vectors.literal(vector), memory_id, limit)).fetchall()


def _approximate(connection: Connection, memory_id: int, vector: Sequence[float], limit: int) -> list[Match]:
    """The memory's ID is a literal, so that the planner can match the partial index."""
    query = sql.SQL("""
        SELECT 1 + (embedding <#> %(exact)s::vector), id FROM passages
        WHERE memory_id = {} AND embedding IS NOT NULL ORDER BY {} <#> %(half)s::halfvec LIMIT %(limit)s
    """).format(memory_id, vectors.indexed_expression(len(vector)))
    connection.execute(INDEX_SETTINGS)
    literal = vectors.literal(vector)
    return connection.execute(query, {"exact": literal, "half": literal, "limit": limit}).fetchall()
