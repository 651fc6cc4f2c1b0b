# Apache License 2.0 (see LICENSE)
"""The publication of one direction."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_baseline import record_baseline
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Way,
    carefully,
    version,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    Table,
    label,
    read_tables,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session

PUBLISHED = """
SELECT nspname::text, relname::text, {columns} FROM pg_publication_rel JOIN pg_publication ON pg_publication.oid = prpubid
JOIN pg_class ON pg_class.oid = prrelid JOIN pg_namespace AS space ON space.oid = relnamespace WHERE pubname = %s ORDER BY 1, 2"""
COLUMN_LIST = "ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = prrelid AND attnum = ANY(prattrs::int2[]) ORDER BY attnum)"


def carried(session: Session, way: Way) -> dict[str, list[str]]:
    """The published tables by label, each with its column list. An empty list means all columns."""
    query = PUBLISHED.format(columns=COLUMN_LIST if version(session) >= 150000 else "'{}'::text[]")
    return {label(schema, name): columns for schema, name, columns in session.rows(query, (way.name,))}


def published_tables(session: Session, way: Way) -> list[Table]:
    names, tables = carried(session, way), read_tables(session)
    if not names:
        raise Stopped(f"{way.publisher} has no publication for the migration. {way.remedy}")
    # A published table that has become a partition is replicated through its parent.
    return [tables[name] for name in names if name in tables]


def subscribed(session: Session, way: Way) -> list[str]:
    """The labels of the tables to which the subscriber applies changes."""
    rows = session.rows(
        """SELECT nspname::text, relname::text FROM pg_subscription_rel JOIN pg_subscription ON pg_subscription.oid = srsubid
           JOIN pg_class ON pg_class.oid = srrelid JOIN pg_namespace AS space ON space.oid = relnamespace WHERE subname = %s ORDER BY 1, 2""",
        (way.name,),
    )
    return [label(*row) for row in rows]


def shared_columns(table: Table, other: Table) -> list[str]:
    """The columns whose values are replicated."""
    return [name for name, column in table.columns.items() if name in other.columns and not column.generated]


def align(session: Session, way: Way, tables: Sequence[Table], others: Mapping[str, Table]) -> bool:
    """Publishes exactly these tables, without the columns that the subscriber lacks. Returns whether the publication changed."""
    wanted, parts = {}, []
    for table in tables:
        other = others[table.label]
        columns = shared_columns(table, other) if set(table.columns) - set(other.columns) else []
        wanted[table.label] = columns
        parts.append(f"ONLY {table.sql}" + (f" ({', '.join(map(quote, columns))})" if columns else ""))
    listed = ", ".join(parts)
    if not session.rows("SELECT 1 FROM pg_publication WHERE pubname = %s", (way.name,)):
        statements = [f"CREATE PUBLICATION {way.name} FOR TABLE {listed} WITH (publish_via_partition_root = true)"]
    else:
        now = carried(session, way)
        if now == wanted:
            return False
        # Older minor versions lose changes if a table is published while a transaction writes to it.
        # Each table gets its own transaction, because locking several can deadlock with clients.
        for table, part in zip(tables, parts):
            if now.get(table.label) != wanted[table.label]:
                changes = [f"DROP TABLE ONLY {table.sql}"] * (table.label in now) + [f"ADD TABLE {part}"]
                altered = [f"ALTER PUBLICATION {way.name} {change}" for change in changes]
                lock = f"LOCK TABLE {table.sql} IN SHARE ROW EXCLUSIVE MODE"
                carefully(session, f"publish {table.label}", [lock, *altered], table)
        statements = [f"ALTER PUBLICATION {way.name} SET TABLE {listed}"]
    carefully(session, "publish the tables", statements)
    return True


def record_layout(session: Session, _tables: Sequence[Table], others: Mapping[str, Table]) -> None:
    """Records on the publisher that the subscriber has its current schema."""
    record_baseline(session, others)
