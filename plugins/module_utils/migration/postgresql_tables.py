# Apache License 2.0 (see LICENSE)
"""Which tables can be moved by logical replication, both ways, and what has to be mended before. No input or output but reading catalogs."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import qualified, quote

#: Made on both servers, for what belongs to the migration alone.
SCHEMA = "sutazai_migration"
#: The schema in which the old server keeps the former rows of the tables that a release rebuilds.
SAVED = "sutazai_release"
#: A wider type on the new side takes all that the old one has. On the way back it might not fit, which the sequences' types guard.
WIDER = {("smallint", "integer"), ("smallint", "bigint"), ("integer", "bigint")}
LARGE_OBJECTS = "large objects"
#: A database without tables replicates this empty table, which carries the fence and the locks of a cutover.
ANCHOR = f"{SCHEMA}.anchor"

TABLES = f"""
SELECT relation.oid::int8, space.nspname::text, relation.relname::text, relation.relkind::text, relation.relpersistence = 'u',
       relation.relreplident::text
FROM pg_class AS relation JOIN pg_namespace AS space ON space.oid = relation.relnamespace
WHERE relation.relkind IN ('r', 'p', 'f') AND NOT relation.relispartition
  AND space.nspname NOT IN ('information_schema', '{SAVED}') AND space.nspname !~ '^pg_'
  AND CASE space.nspname WHEN '{SCHEMA}' THEN space.nspname || '.' || relation.relname = '{ANCHOR}' ELSE NOT EXISTS (
    SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = relation.oid AND deptype = 'e') END
ORDER BY 2, 3"""
COLUMNS = """
SELECT attrelid::int8, attname::text, format_type(atttypid, atttypmod), attnotnull, attgenerated <> '', atthasdef OR attidentity <> ''
FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped AND attrelid::int8 = ANY(%s::int8[]) ORDER BY attrelid, attnum"""
#: A deferrable primary key cannot be a replica identity, so it counts as no key.
KEYS = """
SELECT indrelid::int8, indisprimary, indisreplident, (SELECT relname::text FROM pg_class WHERE oid = indexrelid),
       ARRAY(SELECT attname::text FROM unnest(indkey) WITH ORDINALITY AS key (number, place)
             JOIN pg_attribute ON attrelid = indrelid AND attnum = key.number WHERE key.place <= indnkeyatts ORDER BY key.place)
FROM pg_index WHERE (indisprimary OR indisreplident) AND indisvalid AND indimmediate AND indrelid::int8 = ANY(%s::int8[])"""
REFERENCES = """
SELECT conrelid::int8, space.nspname::text, relation.relname::text
FROM pg_constraint JOIN pg_class AS relation ON relation.oid = COALESCE(pg_partition_root(confrelid)::oid, confrelid)
JOIN pg_namespace AS space ON space.oid = relation.relnamespace
WHERE contype = 'f' AND conparentid = 0 AND conrelid::int8 = ANY(%s::int8[])"""
PARTITIONS = """
SELECT pg_partition_root(relation.oid)::oid::int8, nspname::text, relname::text, relkind::text, relpersistence = 'u', relreplident::text,
       relation.oid::int8
FROM pg_class AS relation JOIN pg_namespace AS space ON space.oid = relnamespace
WHERE relispartition AND relkind IN ('r', 'f') AND pg_partition_root(relation.oid)::oid::int8 = ANY(%s::int8[]) ORDER BY 2, 3"""


def identifier(name: str) -> str:
    """A name, in double quotes unless it is a plain lower-case name."""
    return name if re.fullmatch(r"[a-z_][a-z0-9_]*", name) else quote(name)


def label(*parts: str) -> str:
    """The unambiguous name of an object in messages, in evidence and in `leave`. Statements use `Table.sql` instead."""
    return ".".join(map(identifier, parts))


@dataclass(frozen=True)
class Column:
    type: str
    not_null: bool = False
    generated: bool = False
    default: bool = False


@dataclass
class Table:
    schema: str
    name: str
    kind: str = "r"
    unlogged: bool = False
    identity_kind: str = "d"  # PostgreSQL's letters: default, nothing, full, index
    columns: dict[str, Column] = field(default_factory=dict)
    primary: tuple[str, ...] = ()
    identity_index: str = ""
    identity_columns: tuple[str, ...] = ()
    refers: tuple[str, ...] = ()
    oid: int = 0
    #: The leaf partitions, without their columns and keys.
    partitions: tuple[Table, ...] = ()

    @property
    def label(self) -> str:
        return label(self.schema, self.name)

    @property
    def sql(self) -> str:
        return qualified(self.schema, self.name)

    @property
    def rows(self) -> str:
        """The table in a FROM clause: with its partitions, and without the tables that inherit from it."""
        return self.sql if self.partitioned else f"ONLY {self.sql}"

    @property
    def partitioned(self) -> bool:
        return self.kind == "p"

    @property
    def identity(self) -> tuple[str, ...]:
        """Columns by which a changed row is found on the other side; all of them where that is so, none where changes aren't sent."""
        if self.identity_kind == "f":
            return tuple(self.columns)
        return {"d": self.primary, "i": self.identity_columns}.get(self.identity_kind, ())


def read_tables(session: Any) -> dict[str, Table]:
    """All tables that people have made, by name. A partitioned one counts once."""
    found: dict[int, Table] = {}
    for number, schema, name, kind, unlogged, identity in session.rows(TABLES):
        found[number] = Table(schema, name, kind, unlogged, identity, oid=number)
    numbers = (list(found),)
    for number, name, kind, not_null, generated, default in session.rows(COLUMNS, numbers):
        found[number].columns[name] = Column(kind, not_null, generated, default)
    for number, primary, identity, index, columns in session.rows(KEYS, numbers):
        if primary:
            found[number].primary = tuple(columns)
        if identity:
            found[number].identity_index, found[number].identity_columns = index, tuple(columns)
    for number, schema, name in session.rows(REFERENCES, numbers):
        found[number].refers += (label(schema, name),)
    for root, schema, name, kind, unlogged, identity, number in session.rows(PARTITIONS, numbers):
        found[root].partitions += (Table(schema, name, kind, unlogged, identity, oid=number),)
    return {table.label: table for table in found.values()}


def resolve(name: str, tables: Mapping[str, Table]) -> str:
    """The label of the table that an entry of `tables` or `leave` names, with or without quotes. The default schema is public."""
    for exact in (name, f"public.{name}"):
        if exact in tables:
            return exact
    full = name if "." in name else f"public.{name}"
    found = [
        key
        for key, table in tables.items()
        if full in (f"{table.schema}.{table.name}", table.sql, f"{table.schema}.{quote(table.name)}")
    ]
    return found[0] if len(found) == 1 else full


def chosen(tables: Mapping[str, Table], wanted: Sequence[str], leave: Sequence[str]) -> list[str]:
    """Labels of the tables that are to be moved: all, unless some are named."""
    named = dict.fromkeys(resolve(name, tables) for name in wanted) or tables
    left = {resolve(name, tables) for name in leave}
    left |= {name for name, table in tables.items() if f"schema {identifier(table.schema)}" in leave}
    return [name for name in named if name not in left]


def table_problems(
    names: Sequence[str], old: Mapping[str, Table], new: Mapping[str, Table], moved: Sequence[str] = ()
) -> list[str]:
    """Why these tables can't be moved, or not back again. One sentence with a remedy for each reason."""
    found = []
    for name in names:
        if name not in old:
            found.append(f"{name} does not exist on the old server. Correct migration_postgresql_tables.")
        elif old[name].kind == "f":
            found.append(
                f"{name} is a foreign table and cannot be replicated. To skip the table, add it to "
                "migration_postgresql_leave."
            )
        elif old[name].unlogged:
            found.append(
                f"{name} is unlogged and cannot be replicated. Run ALTER TABLE … SET LOGGED. To skip the table "
                "instead, add it to migration_postgresql_leave."
            )
        elif name not in new:
            found.append(
                f"{name} does not exist on the new server. Create it there from the output of pg_dump --schema-only. "
                "To skip the table instead, add it to migration_postgresql_leave."
            )
        else:
            found += [f"{name}: {problem}" for problem in pair_problems(old[name], new[name])]
            found += [f"{name}: {problem}" for problem in storage_problems(old[name], new[name])]
            outside = [other for other in old[name].refers if other not in (moved or names)]
            found += [
                f"{name} has a foreign key to {other}, which is not migrated. Migrate both tables or neither."
                for other in outside
            ]
    return found


def pair_problems(old: Table, new: Table) -> Iterable[str]:
    for name, column in old.columns.items():
        other = new.columns.get(name)
        if other is None:
            yield f"the column {name} does not exist on the new server, which would stop replication. Add the column there."
        elif other.generated != column.generated:
            yield f"the column {name} is a generated column on only one server. Use the same definition on both servers."
        elif column.type != other.type and (column.type, other.type) not in WIDER:
            yield f"the column {name} has the type {column.type} on the old server and {other.type} on the new server. Use the same type on both."
    for name, column in new.columns.items():
        if name not in old.columns and column.not_null and not column.default:
            yield f"the new column {name} is NOT NULL, but the copied rows have no value for it. Give the column a default."
    missing = [name for name in new.primary if name not in old.columns]
    if missing:
        yield f"the new primary key includes {', '.join(missing)}, which the old table does not have."
    elif new.partitioned and not (old.primary and new.primary):
        yield "the new table is partitioned, so both tables need a primary key."
    elif new.partitioned and not set(old.primary) <= set(new.primary):
        yield f"the old primary key ({', '.join(old.primary)}) has columns that are not in the new primary key ({', '.join(new.primary)})."
    elif old.partitioned and set(old.primary) != set(new.primary):
        yield "the old table is partitioned, so both tables need the same primary key."
    elif old.partitioned and not old.primary:
        yield "the old table is partitioned, so both tables need a primary key."
    elif (extra := [name for name in new.columns if name not in old.columns]) and sends_whole_rows(
        new, wanted_identity(old, new)
    ):
        yield (
            f"only the new table has the column {', '.join(extra)}, and the table needs REPLICA IDENTITY FULL, so UPDATE and "
            "DELETE would fail after the cutover. Use the same columns on both servers, or give both tables a primary key "
            "and REPLICA IDENTITY DEFAULT."
        )


def storage_problems(old: Table, new: Table) -> Iterable[str]:
    """Tables and partitions whose changes do not reach the WAL, or reach it without the key."""
    for side, table in (("old", old), ("new", new)):
        for part in (table, *table.partitions):
            where = f"{part.label} on the {side} server"
            whole_rows = part.identity_kind == "f" and (part is table or old.columns.keys() == new.columns.keys())
            if part.kind == "f":
                yield f"{where} is a foreign table and cannot be replicated. Replace it with an ordinary table."
            elif part.unlogged:
                yield f"{where} is unlogged and cannot be replicated. Run ALTER TABLE … SET LOGGED."
            elif table.partitioned and part.identity_kind != "d" and not whole_rows:
                yield f"{where} has its own replica identity. Run ALTER TABLE … REPLICA IDENTITY DEFAULT."


def sends_whole_rows(table: Table, wanted: tuple[str, ...] | None) -> bool:
    """Whether the table has or will get REPLICA IDENTITY FULL."""
    if wanted is None or table.identity_kind == "f":
        return True
    return not all(name in table.columns and table.columns[name].not_null for name in wanted)


def has_only_an_identity_index(table: Table) -> bool:
    sent = not any(table.columns[name].generated for name in table.identity_columns)
    return bool(table.identity_columns) and sent and not table.primary and not table.partitioned


def wanted_identity(old: Table, new: Table) -> tuple[str, ...] | None:
    """The columns that identify a changed row, so that each server finds it by its own key. None means all columns."""
    if old.identity_columns == new.identity_columns and all(map(has_only_an_identity_index, (old, new))):
        return old.identity_columns
    if not old.primary or not new.primary:
        return None
    return tuple(dict.fromkeys((*new.primary, *old.primary)))


@dataclass(frozen=True)
class Mending:
    """Statements that give a table the identity it needs, and those that take it back."""

    index: str = ""  # made without a lock that anybody waits for
    table: str = ""
    undo: tuple[str, ...] = ()


def mending(table: Table, wanted: tuple[str, ...] | None) -> Mending | None:
    """What a table lacks to be sent; None if nothing."""
    before = {
        "d": "DEFAULT",
        "n": "NOTHING",
        "f": "FULL",
        "i": f"USING INDEX {quote(table.identity_index)}",
    }[table.identity_kind]
    back = f"ALTER TABLE {table.sql} REPLICA IDENTITY {before}"
    full = Mending(table=f"ALTER TABLE {table.sql} REPLICA IDENTITY FULL", undo=(back,))
    if wanted is None:
        return None if table.identity_kind == "f" else full
    if table.identity_kind == "f" or set(table.identity) == set(wanted):
        return None
    # An index can be the identity only where none of its columns may be empty.
    if not all(table.columns[name].not_null for name in wanted):
        return full
    name = index_name(table)
    columns = ", ".join(map(quote, wanted))
    return Mending(
        f"CREATE UNIQUE INDEX CONCURRENTLY {quote(name)} ON {table.sql} ({columns})",
        f"ALTER TABLE {table.sql} REPLICA IDENTITY USING INDEX {quote(name)}",
        (back, f"DROP INDEX CONCURRENTLY IF EXISTS {qualified(table.schema, name)}"),
    )


def index_name(table: Table) -> str:
    """PostgreSQL cuts names after 63 bytes."""
    return f"{SCHEMA}_{hashlib.sha256(table.label.encode()).hexdigest()[:16]}"


def server_problems(settings: Mapping[str, Any], side: str) -> list[str]:
    """The settings that prevent logical replication. `settings` is the result of `read_server`."""
    found = []
    if not settings["superuser"]:
        found.append(f"The user for the {side} server is not a superuser. The migration requires a superuser.")
    if settings["version"] < 130000:
        found.append(
            f"The {side} server is older than PostgreSQL 13. Upgrade it, because replication in both directions requires version 13."
        )
    if settings["wal_level"] != "logical":
        found.append(
            f"The {side} server has wal_level = {settings['wal_level']}. Set it to logical. The change requires a "
            "PostgreSQL restart, so plan a short downtime."
        )
    if side == "old" and settings["kept_megabytes"] < 0:
        found.append(
            "The old server has no max_slot_wal_keep_size, so stalled replication could fill its disk. Set a "
            "limit that fits the disk, for example: ALTER SYSTEM SET max_slot_wal_keep_size = '50GB'; SELECT "
            "pg_reload_conf();"
        )
    return found


SERVER = """
SELECT current_setting('server_version_num')::int AS version, current_setting('wal_level') AS wal_level,
       (SELECT rolsuper FROM pg_roles WHERE rolname = current_user) AS superuser,
       (SELECT setting::int FROM pg_settings WHERE name = 'max_slot_wal_keep_size') AS kept_megabytes"""
SERVER_NAMES = ("version", "wal_level", "superuser", "kept_megabytes")


def read_server(session: Any) -> dict[str, Any]:
    (row,) = session.rows(SERVER)
    return dict(zip(SERVER_NAMES, row))
