# Apache License 2.0 (see LICENSE)
"""The checks of the inventory that read data: whether the rows fit the new server, and data that replication cannot copy."""

from __future__ import annotations

import os
from collections.abc import Iterator
from dataclasses import replace

from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_scope import Scope
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    LARGE_OBJECTS,
    Table,
    identifier,
)
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session

#: The condition selects the rows that users have added to a configuration table, as for pg_dump.
EXTENSION_TABLES = """
SELECT space.nspname::text, relname::text, extname::text, COALESCE(extcondition[array_position(extconfig, relation.oid)], '')
FROM pg_extension AS extension
JOIN pg_depend ON refclassid = 'pg_extension'::regclass AND refobjid = extension.oid AND classid = 'pg_class'::regclass AND deptype = 'e'
JOIN pg_class AS relation ON relation.oid = objid JOIN pg_namespace AS space ON space.oid = relnamespace
WHERE relkind = 'r' AND extname <> 'plpgsql' ORDER BY 1, 2"""


def size_of(session: Session, table: Table) -> int:
    size: int = (
        session.rows(
            "SELECT sum(pg_total_relation_size(relid))::int8 FROM pg_partition_tree(%s::regclass)", (table.sql,)
        )[0][0]
        or (session.rows("SELECT pg_total_relation_size(%s::regclass)", (table.sql,))[0][0])
    )
    return size


def space_problems(new: Session, needed: int) -> list[str]:
    """Only where this runs beside the new server's files."""
    (directory,) = new.rows("SHOW data_directory")[0]
    if not os.path.isdir(directory):
        return []
    disk = os.statvfs(directory)
    free = disk.f_bavail * disk.f_frsize
    if free > needed * 1.5:
        return []
    return [
        f"The new server has {free >> 20} MiB free in {directory}, but the copy needs "
        f"{int(needed * 1.5) >> 20} MiB including WAL. Add disk space."
    ]


def misfits(old: Session, new: Session, there: Table, here: Table) -> list[str]:
    """Rows that the new table would refuse, and at which the copy would stop."""
    found = []
    needed = [
        name
        for name, column in here.columns.items()
        if column.not_null and name in there.columns and not there.columns[name].not_null
    ]
    for name in needed:
        (rows,) = old.rows(f"SELECT count(*) FROM {there.rows} WHERE num_nulls({quote(name)}) = 1")[0]
        if rows:
            found.append(
                f"{there.label} has {rows} rows where {name} is NULL, but the column is NOT NULL on the new server. Set a value in these rows."
            )
    if not here.partitioned or found or not there.columns.keys() >= set(here.primary):
        return found
    bounds = [
        text
        for (text,) in new.rows(
            "SELECT pg_get_partition_constraintdef(inhrelid) FROM pg_inherits WHERE inhparent = %s::regclass",
            (here.sql,),
        )
    ]
    # Of partitions by hash there is always one; the only partition may be the default one, without a condition.
    if any(text is None or "satisfies_hash_partition" in text for text in bounds):
        return found
    (rows,) = old.rows(f"SELECT count(*) FROM {there.rows} WHERE ({' OR '.join(bounds) or 'false'}) IS NOT TRUE")[0]
    if rows:
        found.append(
            f"{there.label} has {rows} rows that fit no partition of the new table. Add partitions for these rows."
        )
    return found


def first_copy_entries(scope: Scope) -> Iterator[Entry]:
    """What would stop the initial copy."""
    old, new = scope.old, scope.new
    size = sum(size_of(old.session, old.tables[name]) for name in scope.paired)
    yield from (Entry("server", "new", "blocking", problem) for problem in space_problems(new.session, size))
    for name in scope.paired:
        there, here = old.tables[name], new.tables[name]
        if "f" in (there.kind, here.kind):
            continue
        if new.session.rows(f"SELECT 1 FROM {here.rows} LIMIT 1"):
            reason = f"{name} already has rows on the new server, which could conflict with the copied rows. Empty the table."
            yield Entry("table", name, "blocking", reason)
        yield from (
            Entry("table", name, "blocking", problem) for problem in misfits(old.session, new.session, there, here)
        )


def large_object_entries(scope: Scope, reverse: bool) -> Iterator[Entry]:
    for side in (scope.old, scope.new) if reverse else (scope.old,):
        (count,) = side.session.rows("SELECT count(*) FROM pg_largeobject_metadata")[0]
        if count:
            problem = (
                f"The {side.name} database has {count} large objects, which logical replication cannot copy. "
                "Move them into a table."
            )
            yield replace(scope.unless_left(LARGE_OBJECTS, "", problem), name=f"{count} on the {side.name} server")


def extension_rows(session: Session, table: Table, condition: str) -> tuple[int, int]:
    """Count and hash of the rows. The condition may name the extension's objects without their schema."""
    with session.transaction():
        session.run(f"SET LOCAL search_path = pg_catalog, {quote(table.schema)}")
        count, total = session.rows(
            "SELECT count(*), COALESCE(sum(hashtextextended(encode(convert_to(ROW(whole.*)::text, 'UTF8'::name), 'hex'::text), 0::int8)), 0) "
            f"FROM (SELECT * FROM {table.rows} {condition}) AS whole"
        )[0]
    return count, int(total)


def extension_table_entries(scope: Scope) -> Iterator[Entry]:
    """An extension maintains its own tables, so they are not replicated. Their rows must already be the same."""
    on_new = {
        (schema, name): condition for schema, name, _extension, condition in scope.new.session.rows(EXTENSION_TABLES)
    }
    for schema, name, extension, condition in scope.old.session.rows(EXTENSION_TABLES):
        table = Table(schema, name)
        left = scope.leaves("extension table", table.label) or scope.leaves_table(table)
        if left or ((schema, name) not in on_new and scope.leaves("extension", identifier(extension))):
            yield Entry("extension table", table.label, "left", "Listed in migration_postgresql_leave.")
            continue
        old = extension_rows(scope.old.session, table, condition)
        new = extension_rows(scope.new.session, table, on_new[schema, name]) if (schema, name) in on_new else (0, 0)
        if old == new:
            yield Entry(
                "extension table", table.label, "moved", f"Not replicated. Both servers have the same {old[0]} rows."
            )
        else:
            problem = (
                f"The table {table.label} of the extension {extension} is not replicated, and its rows differ "
                f"({old[0]} on the old server, {new[0]} on the new server). Copy the rows to the server that lacks them."
            )
            yield scope.unless_left("extension table", table.label, problem)
