# Apache License 2.0 (see LICENSE)
"""Statements that run after the copy, such as those that build the secondary indexes. The subscriber stores them until then."""

from __future__ import annotations

import time
from collections.abc import Iterable

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_dump import RESTORING
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import Side, own_schema
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import SCHEMA
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import (
    DEADLOCK,
    Session,
    code_of,
    driver,
)

TABLE = f"{SCHEMA}.deferred"
ATTEMPTS = 5
#: A unique index must exist during the copy, because it can be the replica identity or the target of a foreign key.
SECONDARY_INDEXES = """
SELECT 'pg_class'::regclass::oid::int8, indexrelid::int8 FROM pg_index JOIN pg_class ON pg_class.oid = indrelid
WHERE NOT indisunique AND NOT indisexclusion AND relkind IN ('r', 'p')"""


def defer(session: Session, statements: Iterable[str]) -> None:
    """Replaces the stored statements."""
    own_schema(session, f"{TABLE} (number int PRIMARY KEY, statement text NOT NULL)")
    session.run(f"DELETE FROM {TABLE}")
    for number, statement in enumerate(statements):
        session.run(f"INSERT INTO {TABLE} VALUES ({number}, {literal(statement)})")


def pending(session: Session) -> list[tuple[int, str]]:
    if not session.rows("SELECT 1 WHERE to_regclass(%s) IS NOT NULL", (TABLE,)):
        return []
    return session.rows(f"SELECT number, statement FROM {TABLE} ORDER BY number")


def run_deferred(session: Session, side: Side, seconds: float) -> int:
    """Runs at least one statement, and starts no further one after `seconds`. Returns how many are left."""
    until = time.monotonic() + seconds
    session.run(RESTORING)
    for number, statement in pending(session):
        for attempt in range(1, ATTEMPTS + 1):
            try:
                with session.transaction():
                    session.run(f"DELETE FROM {TABLE} WHERE number = {number}")
                    # An indexed function may call other functions without their schema. It runs as the table's owner.
                    session.run(f"SET LOCAL search_path TO DEFAULT; {statement}")
                break
            except driver.Error as error:
                # A foreign key locks two tables, and the apply worker may lock them in the other order.
                if code_of(error) != DEADLOCK or attempt == ATTEMPTS:
                    raise Stopped(
                        f"This statement failed on {side}: {' '.join(statement.split())} The error was: "
                        f"{str(error).strip()} Remove the cause there, and run this again."
                    ) from error
        if time.monotonic() >= until:
            break
    return len(pending(session))
