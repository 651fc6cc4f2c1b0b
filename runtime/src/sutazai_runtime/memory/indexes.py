"""Converts vectors that were stored without pgvector, and keeps one partial HNSW index for each large memory.

An index that all agents share would lose most results of the small ones.
"""

from __future__ import annotations

from collections.abc import Iterator

from psycopg import sql

from sutazai_runtime.clients.memory import vectors
from sutazai_runtime.clients.memory.database import Connection, Database
from sutazai_runtime.clients.memory.postgresql import uses_pgvector

MAINTENANCE_LOCK = 3
# From this size on, an exact search takes about 20 ms. An index is dropped below half of it.
INDEX_FROM_PASSAGES = 10_000
# A build whose client was killed continues on the server without the lock.
MAY_START = """
SELECT pg_try_advisory_xact_lock(%s, 0)
   AND NOT EXISTS (SELECT FROM pg_stat_progress_create_index WHERE datname = current_database())
"""
PACKED = """
SELECT memory_id, id, packed FROM passages WHERE packed IS NOT NULL AND length(packed) <= %s
LIMIT 500 FOR UPDATE SKIP LOCKED
"""
CONVERT = "UPDATE passages SET embedding = %s::vector, packed = NULL WHERE memory_id = %s AND id = %s"
SIZES = """
SELECT id, dimensions, size FROM memories
JOIN (SELECT memory_id AS id, count(*) AS size FROM passages GROUP BY 1 HAVING count(*) >= %s) AS sizes USING (id)
WHERE dimensions <= %s
"""
INDEXES = """
SELECT relname::text, indisvalid FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid
WHERE indrelid = 'passages'::regclass AND starts_with(relname, %s)
"""
# With pgvector's default graph, the recall in benchmarks/memory_search stays below 0.95, even with ef_search = 800.
CREATE = sql.SQL("""
CREATE INDEX CONCURRENTLY {} ON passages USING hnsw ({} halfvec_ip_ops) WITH (m = 32, ef_construction = 128)
WHERE memory_id = {}
""")


def maintain(database: Database, index_from: int = INDEX_FROM_PASSAGES) -> Iterator[str]:
    """Yields each change. Does nothing while another host does this."""
    if not database.read(uses_pgvector):
        return
    # With transaction pooling, only an open transaction can hold a lock.
    with database.connect() as guard, guard.transaction(), database.connect() as connection:
        if guard.execute(MAY_START, (MAINTENANCE_LOCK,)).fetchone() != (True,):
            return
        # This statement also releases the snapshot of the previous one, for which a concurrent build would wait.
        guard.execute("SET LOCAL idle_in_transaction_session_timeout = 0")
        if converted := sum(iter(lambda: database.write(_convert), 0)):
            yield f"converted {converted} vectors to pgvector"
        yield from _update_indexes(connection, index_from)


def _convert(connection: Connection) -> int:
    rows = connection.execute(PACKED, (4 * vectors.MAX_VECTOR_DIMENSIONS,), binary=True).fetchall()
    changes = [(vectors.literal(vectors.unpack(packed)), memory_id, key) for memory_id, key, packed in rows]
    connection.cursor().executemany(CONVERT, changes)
    return len(rows)


def _update_indexes(connection: Connection, index_from: int) -> Iterator[str]:
    sizes = connection.execute(SIZES, (index_from // 2, vectors.MAX_INDEX_DIMENSIONS)).fetchall()
    large = {f"{vectors.INDEX_PREFIX}{memory[0]}": memory for memory in sizes}
    valid = dict(connection.execute(INDEXES, (vectors.INDEX_PREFIX,)).fetchall())
    for name, is_valid in valid.items():
        # An interrupted build leaves an invalid index.
        if not is_valid or name not in large:
            connection.execute(sql.SQL("DROP INDEX CONCURRENTLY {}").format(sql.Identifier(name)))
            yield f"dropped the index {name}"
    for name, (memory_id, dimensions, size) in large.items():
        if size >= index_from and not valid.get(name):
            connection.execute(CREATE.format(sql.Identifier(name), vectors.indexed_expression(dimensions), memory_id))
            yield f"created the index {name} for {size} passages"
