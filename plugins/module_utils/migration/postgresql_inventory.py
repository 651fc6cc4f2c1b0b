# Apache License 2.0 (see LICENSE)
"""The inventory of a PostgreSQL migration: each object of the old server is moved, left behind, or blocking. Changes nothing."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_capacity import capacity_problems
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_access import Access
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_data import (
    extension_table_entries,
    first_copy_entries,
    large_object_entries,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_objects import (
    PROPERTIES,
    RESTRICTING,
    VIEWS,
    Objects,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_owners import (
    owner_entries,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_replication import (
    RELEASE,
    carried_entries,
    identity_problems,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_scope import Scope
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_server import (
    database_entries,
    foreign_replication_entries,
    locale_entries,
    setting_entries,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_search_path import (
    search_path_problems,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Side,
    Way,
    read_note,
    sessions,
    subscription,
    ways,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    ANCHOR,
    LARGE_OBJECTS,
    read_server,
    server_problems,
    table_problems,
)
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session

#: Blocking entries of these kinds mean that rows or values would be missing on the other server.
DATA_KINDS = ("table", "column", "replication", "sequence", "extension table", LARGE_OBJECTS)
SCHEMA_KINDS = (
    "table",
    "schema",
    "extension",
    "type",
    "function",
    "sequence",
    "primary key",
    *VIEWS,
    *PROPERTIES,
    *RESTRICTING,
)
#: The note on the old server that records that the copy began with a check of the owners.
OWNERS_CHECKED = "owners"


def take(old: Side, new: Side, given: Mapping[str, Any], way: Way | None = None) -> list[Entry]:
    """A fresh inventory of both servers. Entries of the kind `table` are named by `Table.label`.

    With `way`, the direction that replicates now, a table or column that this direction does not carry is blocking. The rows of
    moved tables are read only without `way` and while no subscription exists. Rows that bypassed replication, such as those of a
    partition that was loaded before it was attached, are found by `postgresql_compare.compare` alone.
    """
    forward, back = ways(old, new)
    with sessions(old, new) as (ours, theirs):
        started = bool(way or subscription(theirs, forward) or subscription(ours, back))
        entries = server_entries(ours, theirs, given, started)
        if not (is_readable(ours) and is_readable(theirs)):
            return entries
        scope = Scope(ours, theirs, given)
        reverse = way is not None and way.publisher.name == "new"
        entries += database_entries(scope, old)
        entries += table_entries(scope)
        if way:
            entries += carried_entries(scope, way)
        elif not started:
            entries += first_copy_entries(scope)
        entries += extension_table_entries(scope)
        entries += large_object_entries(scope, reverse)
        objects = Objects(scope)
        entries += objects.entries(reverse)
        access = Access(scope, objects)
        entries += access.entries()
        # A copy that an earlier release has started was never checked for its owners, and must be able to finish.
        excused = started and not read_note(ours, OWNERS_CHECKED)
        entries += [replace(entry, status="left") if excused else entry for entry in owner_entries(scope, objects)]
        entries += search_path_entries(scope, both=way is not None)
        entries += locale_entries(scope)
        entries += setting_entries(scope, access.clients)
        entries += foreign_replication_entries(scope)
    if way:
        entries = [with_release(entry) for entry in entries]
    blocked = {
        ("table" if entry.kind == "replication" else entry.kind, entry.name)
        for entry in entries
        if entry.status == "blocking"
    }
    return [entry for entry in entries if entry.status != "moved" or (entry.kind, entry.name) not in blocked]


def search_path_entries(scope: Scope, both: bool) -> Iterator[Entry]:
    """Yields an entry for each function that would stop replication to the old server, and with `both` to either server."""
    found: dict[str, str] = {}
    for side, other in [(scope.old, scope.new), (scope.new, scope.old)][: 1 + both]:
        tables = [side.tables[name] for name in scope.paired]
        own = [
            f"{each.oid}.{name}" for each in tables for name in each.columns.keys() - other.tables[each.label].columns
        ]
        found |= search_path_problems(side.session, [each.oid for each in tables], own)
    yield from (scope.unless_left("search_path", name, problem) for name, problem in found.items())


def with_release(entry: Entry) -> Entry:
    """During replication, a difference in the schema usually comes from the application's own migration."""
    if entry.status != "blocking" or entry.kind not in SCHEMA_KINDS or RELEASE in entry.reason:
        return entry
    return replace(
        entry,
        reason=f"{entry.reason} If the application has changed its schema, run sutazai.platform.migrate.release instead.",
    )


def is_readable(session: Session) -> bool:
    """Whether the inventory can read this server's catalogs."""
    server = read_server(session)
    return bool(server["superuser"] and server["version"] >= 130000)


def server_entries(old: Session, new: Session, given: Mapping[str, Any], started: bool) -> list[Entry]:
    databases, found = 1 + len(given.get("other_databases") or []), []
    for name, session in (("old", old), ("new", new)):
        problems = server_problems(read_server(session), name)
        if is_readable(session):
            problems += capacity_problems(session, name, databases, copying=not started)
        found += [Entry("server", name, "blocking", problem) for problem in problems]
    return found


def table_entries(scope: Scope) -> Iterator[Entry]:
    if scope.old.tables and not scope.moved:
        reason = "There is no table to migrate. Check migration_postgresql_tables and migration_postgresql_leave."
        yield Entry("table", "", "blocking", reason)
    for name in scope.moved:
        if name == ANCHOR:
            continue
        problems = table_problems([name], scope.old.tables, scope.new.tables, scope.moved)
        problems = problems or list(identity_problems(scope, name))
        yield from [Entry("table", name, "blocking", problem) for problem in problems] or [
            Entry("table", name, "moved")
        ]
    for name, table in scope.old.tables.items():
        if name in scope.moved:
            continue
        if scope.leaves_table(table):
            yield Entry("table", name, "left", "Listed in migration_postgresql_leave.")
        elif scope.old.created_during_migration(table.oid):
            reason = (
                f"{name} was created during the migration. Add it to migration_postgresql_tables and run "
                "sutazai.platform.migrate.release. To skip the table instead, add it to migration_postgresql_leave."
            )
            yield Entry("table", name, "blocking", reason)
        else:
            yield Entry("table", name, "left", "Not listed in migration_postgresql_tables.")
