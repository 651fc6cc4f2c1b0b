# Apache License 2.0 (see LICENSE)
"""Lets the subscriber skip the pending changes of the tables that a release copies again.

The apply worker skips the changes of a table that is not subscribed, but it first requires a table with that name and all its columns. So each
name in the pending changes gets a temporary stand-in, with every column that the table has had in them.
"""

from __future__ import annotations

import json
import struct
import time
from collections.abc import Collection, Mapping

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_replication import (
    COMPLETE,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    UNDEFINED,
    Way,
    arrived,
    lag_problem,
    mark,
    read_note,
    slot,
    write_note,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import SCHEMA, label
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import qualified, quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session, code_of, driver

#: The note on the subscriber with the statements that remove the stand-ins.
STAND_INS = "stand-ins"
#: Reads the Relation messages of the logical replication protocol, and leaves all changes in the slot.
RELATIONS = """
SELECT DISTINCT data FROM pg_logical_slot_peek_binary_changes(%s, NULL, NULL, 'proto_version', '1', 'publication_names', %s)
WHERE get_byte(data, 0) = ascii('R')"""
CONFIRMED = "SELECT confirmed_flush_lsn::text FROM pg_replication_slots WHERE slot_name = %s"
STOP_SECONDS = 90

#: The names of the columns, by schema and table.
Shapes = dict[tuple[str, str], set[str]]


def parse_relation(message: bytes) -> tuple[str, str, set[str]]:
    """The message has its type, an OID, two names, the replica identity and the columns. A column has flags, a name and 8 bytes for its type."""
    schema, table, rest = message[5:].split(b"\0", 2)
    (count,), rest, columns = struct.unpack("!h", rest[1:3]), rest[3:], set()
    for _column in range(count):
        name, rest = rest[1:].split(b"\0", 1)
        columns.add(name.decode())
        rest = rest[8:]
    return schema.decode(), table.decode(), columns


def has_gap(source: Session, way: Way) -> bool:
    """Returns whether the slot cannot deliver all changes. It stops for good at a change from a time without the publication."""
    if slot(source, way).get("status", "lost") == "lost" or source.rows(COMPLETE, (way.name,)) != [(True,)]:
        return True
    # The subscriber may be reading the slot. PostgreSQL drops the temporary copy after an error.
    probe = f"{way.name[:50]}_probe"
    source.rows("SELECT pg_copy_logical_replication_slot(%s, %s, true)", (way.name, probe))
    try:
        source.rows(RELATIONS, (probe, way.name))
    except driver.Error as error:
        if code_of(error) != UNDEFINED:
            raise
        return True
    source.rows("SELECT pg_drop_replication_slot(%s)", (probe,))
    return False


def pending_shapes(source: Session, way: Way) -> Shapes:
    """The subscription must be disabled, because only one session can read a slot."""
    until = time.monotonic() + STOP_SECONDS
    while slot(source, way).get("active"):
        if time.monotonic() >= until:
            raise Stopped(f"The replication slot {way.name} on {way.publisher} is still in use. Run this again.")
        time.sleep(0.05)
    mark(source)
    shapes: Shapes = {}
    for (message,) in source.rows(RELATIONS, (way.name, way.name)):
        schema, table, columns = parse_relation(bytes(message))
        shapes.setdefault((schema, table), set()).update(columns)
    return shapes


def add_stand_ins(target: Session, shapes: Mapping[tuple[str, str], set[str]], kept: Collection[str]) -> None:
    """Runs in the caller's transaction. `kept` has the tables and partitions whose changes must be applied."""
    undo = []
    for number, ((schema, table), columns) in enumerate(sorted(shapes.items())):
        if label(schema, table) in kept:
            continue
        name, aside = qualified(schema, table), f"{SCHEMA}_aside_{number}"
        if not target.rows("SELECT 1 FROM pg_namespace WHERE nspname = %s", (schema,)):
            target.run(f"CREATE SCHEMA {quote(schema)}")
            undo.append(f"DROP SCHEMA {quote(schema)}")
        for query, kind in (("to_regclass", "TABLE"), ("to_regtype", "TYPE")):
            if target.rows(f"SELECT 1 WHERE {query}(%s) IS NOT NULL", (name,)):
                target.run(f"ALTER {kind} {name} RENAME TO {aside}")
                undo.append(f"ALTER {kind} {qualified(schema, aside)} RENAME TO {quote(table)}")
        target.run(f"CREATE TABLE {name} ({', '.join(f'{quote(column)} text' for column in sorted(columns))})")
        undo.append(f"DROP TABLE {name}")
    write_note(target, STAND_INS, json.dumps(undo[::-1]))


def remove_stand_ins(target: Session) -> None:
    if undo := json.loads(read_note(target, STAND_INS) or "[]"):
        with target.transaction():
            target.run("; ".join(undo))
            write_note(target, STAND_INS, "")


def drain(source: Session, way: Way, seconds: float) -> None:
    """Waits until the subscriber has all changes so far. Raises if it confirms none for `seconds`."""
    position, confirmed = mark(source), source.rows(CONFIRMED, (way.name,))
    while not arrived(source, way, position, seconds):
        before, confirmed = confirmed, source.rows(CONFIRMED, (way.name,))
        if before == confirmed:
            raise Stopped(f"{lag_problem(source, way)} If the schema has changed again meanwhile, run this again.")
