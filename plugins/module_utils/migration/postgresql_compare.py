# Apache License 2.0 (see LICENSE)
"""Compares a table with its copy while both are in use.

One scan of each side compares counts and hashes of groups of rows. If groups differ, a second scan finds the rows that differ. Most of those
were only waiting for replication, so they are read again by key when the subscriber has caught up. A row is different if it still differs
although no client has changed it. Groups and order come from the hash of the key, because the servers may sort text differently.
"""

from __future__ import annotations

import heapq
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from itertools import groupby, islice
from operator import itemgetter
from typing import Any, NamedTuple

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_scope import (
    prepare_reading,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Way,
    require,
    sessions,
    subscription,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    Table,
    label,
    read_tables,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal, quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session, driver

#: A power of two, so that a key's group follows from its hash.
GROUPS = 1 << 14
#: How many differing rows are kept in memory and read again together.
ROWS_AT_A_LOOK = 200_000
#: How often a row that keeps changing is read again.
LOOKS = 5
#: How long the subscriber may take to apply the changes that were committed before a comparison.
CATCH_UP_SECONDS = 60

#: What there is of a key: how many rows, and the sum of their hashes.
Found = dict[Any, tuple[int, int]]
NOTHING = (0, 0)
#: The hash of a key, the key, its number of rows, and the sum of their hashes.
Hashed = tuple[int, str, int, str]
#: A field in PostgreSQL's text form of a row.
FIELD = re.compile(r'[(,](?:"((?:[^"]|"")*)"|([^,)]*))')
PUBLISHED = "SELECT schemaname::text, tablename::text FROM pg_publication_tables WHERE pubname = %s ORDER BY 1, 2"
#: Only a constant default is known to be the value that a replicated row got.
CONSTANT_DEFAULT = """
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum
WHERE adrelid = %s::int8::oid AND attname = %s AND adbin::text ~ '^[{]CONST '"""


class Suspect(NamedTuple):
    """A key whose rows differed in the scans."""

    key_hash: int
    source: tuple[int, int] | None
    target: tuple[int, int] | None


Suspects = Mapping[str, Suspect]
Reader = Callable[[Session, Suspects], Found]


def unequal(source: Iterable[Hashed], target: Iterable[Hashed]) -> Iterator[tuple[str, Suspect]]:
    """The keys that are missing, additional, doubled or changed. Both inputs are sorted by the hash of the key."""
    merged = heapq.merge(((*row, 0) for row in source), ((*row, 1) for row in target), key=itemgetter(0))
    for key_hash, rows in groupby(merged, itemgetter(0)):
        sides: tuple[Found, Found] = ({}, {})
        for _hash, key, count, total, side in rows:
            sides[side][key] = (count, int(total))
        if sides[0] != sides[1]:
            yield from ((key, Suspect(key_hash, sides[0].get(key), sides[1].get(key))) for key in differing(*sides))


def fields(key: str) -> list[str | None]:
    """The values in the text form of a row."""
    return [
        match[2] or None if match[1] is None else re.sub(r'(["\\])\1', r"\1", match[1]) for match in FIELD.finditer(key)
    ]


def array(values: Iterable[str | None]) -> str:
    """A constant of the type text[]. Queries have no parameters, because a name can contain a percent sign."""
    items = ("NULL" if value is None else '"' + re.sub(r'(["\\])', r"\\\1", value) + '"' for value in values)
    return literal("{" + ",".join(items) + "}") + "::text[]"


def differing(here: Found, there: Found) -> set[Any]:
    return {key for key in here.keys() | there.keys() if here.get(key) != there.get(key)}


def judged(before: Found, copy: Found, after: Found, keys: Iterable[Any]) -> tuple[Found, set[Any]]:
    """Keys whose copy is neither what was there before nor after, with that copy, and those that were changed meanwhile, which says nothing."""
    wrong, moving = {}, set()
    for key in keys:
        if copy.get(key) in (before.get(key), after.get(key)):
            continue
        if before.get(key) == after.get(key):
            wrong[key] = copy.get(key, NOTHING)
        else:
            moving.add(key)
    return wrong, moving


class Comparison:
    """The comparison of one table."""

    def __init__(self, way: Way, source: Session, target: Session, table: Table, other: Table) -> None:
        self.way, self.source, self.target = way, source, target
        self.table = table
        self.names = {source: table.rows, target: other.rows}
        self.only_on_source = [
            name for name, column in table.columns.items() if name not in other.columns and not column.generated
        ]
        columns = [quote(name) for name in table.columns if name in other.columns]
        self.primary = [name for name in table.primary if name in other.columns]
        self.key = f"ROW({', '.join(map(quote, self.primary)) or ', '.join(columns)})::text"
        row, hashed_key = f"ROW({', '.join(columns)})::text", self.key
        if source.rows("SHOW server_encoding") != target.rows("SHOW server_encoding"):
            # The hash functions read the bytes of the server's encoding.
            row, hashed_key = (f"encode(convert_to({text}, 'UTF8'), 'hex')" for text in (row, hashed_key))
        self.totals = f"count(*), sum(hashtextextended({row}, 0)::numeric)::text"
        self.key_hash = f"hashtext({hashed_key})"
        self.group = f"{self.key_hash} & {GROUPS - 1}"

    def _read(self, session: Session, by: str, where: str) -> Found:
        query = f"SELECT {by}, {self.totals} FROM {self.names[session]} {where} GROUP BY 1"
        return {key: (count, int(total)) for key, count, total in session.rows(query)}

    def rows_of(self, session: Session, groups: Collection[int]) -> Iterator[Hashed]:
        """The rows of some groups, from one scan. The cursor outlives the transaction in which the first row is read."""
        wanted = "".join("1" if group in groups else "0" for group in range(GROUPS))
        session.run(
            f"DECLARE compared NO SCROLL CURSOR WITH HOLD FOR SELECT {self.key_hash}, {self.key}, {self.totals} "
            f"FROM {self.names[session]} WHERE get_bit(B'{wanted}', {self.group}) = 1 GROUP BY 1, 2 ORDER BY 1"
        )
        while rows := session.rows("FETCH 10000 FROM compared"):
            yield from rows

    def by_scan(self, session: Session, suspects: Suspects) -> Found:
        hashes = array(str(suspect.key_hash) for suspect in suspects.values())
        return self._read(session, self.key, f"WHERE {self.key_hash} IN (SELECT unnest({hashes})::int)")

    def by_key(self, session: Session, suspects: Suspects) -> Found:
        values = []
        for name, column in zip(self.primary, zip(*map(fields, suspects))):
            kind = self.table.columns[name].type
            # The other side may have a wider integer.
            values.append(f"unnest({array(column)})::{'bigint' if kind in ('smallint', 'integer') else kind}")
        columns = ", ".join(map(quote, self.primary))
        return self._read(session, self.key, f"WHERE ({columns}) IN (SELECT {', '.join(values)})")

    def is_found_by_key(self, suspects: Suspects) -> bool:
        """Whether `by_key` returns what the scans saw in this snapshot. Otherwise, a row that a damaged index hides would count as deleted."""
        found = []
        for session in (self.source, self.target):
            session.run("SAVEPOINT by_key")
            try:
                found.append(self.by_key(session, suspects))
            except driver.Error:  # for example, an extension's type has its equality operator in another schema
                session.run("ROLLBACK TO by_key")
                return False
        return all((found[0].get(key), found[1].get(key)) == (row.source, row.target) for key, row in suspects.items())

    def run(self) -> dict[str, Any]:
        """Stops after the first portion with a difference, so that a table that differs throughout is not read again and again."""
        both = (self.source, self.target)
        # The snapshots are from nearly the same moment, however long the scans take.
        for session in both:
            session.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1")
        first, copied = (self._read(session, self.group, "") for session in both)
        groups = differing(first, copied)
        pending = unequal(*(self.rows_of(session, groups) if groups else () for session in both))
        suspects = dict(islice(pending, ROWS_AT_A_LOOK))
        read: Reader = self.by_key if suspects and self.primary and self.is_found_by_key(suspects) else self.by_scan
        for session in both:
            session.run("COMMIT")
        wrong: set[str] = set()
        unsettled = 0
        while suspects and not wrong:
            wrong, moving = self.settle(suspects, read)
            unsettled += len(moving)
            suspects, read = dict(islice(pending, ROWS_AT_A_LOOK)), self.by_scan
        for session in both if groups else ():
            session.run("CLOSE compared")
        return {
            "rows": sum(count for count, _total in first.values()),
            "hash": f"{sum(total for _count, total in first.values()) & (1 << 64) - 1:016x}",
            "different": len(wrong),
            "more": bool(suspects),
            "examples": sorted(wrong)[:3],
            "changing": unsettled,
            "only_on_source": {name: self.filled(name) for name in self.only_on_source},
        }

    def filled(self, column: str) -> int:
        """The number of rows with a value other than NULL or the column's constant default."""
        differs = f"{quote(column)}::text IS NOT NULL"
        for (default,) in self.source.rows(CONSTANT_DEFAULT, (self.table.oid, column)):
            differs += f" AND {quote(column)}::text IS DISTINCT FROM CAST({default} AS {self.table.columns[column].type})::text"
        count: int = self.source.rows(f"SELECT count(*) FROM {self.table.rows} WHERE {differs}")[0][0]
        return count

    def settle(self, suspects: Suspects, read: Reader) -> tuple[set[str], set[str]]:
        """The keys that are different, and the keys that kept changing. A row can come and go during one attempt, so it must differ in two."""
        wrong: set[str] = set()
        earlier: Found = {}
        keys, absent = set(suspects), set(suspects)
        for _look in range(LOOKS):
            left = {key: suspects[key] for key in keys}
            before = read(self.source, left)
            require(self.source, self.way, CATCH_UP_SECONDS)
            copy, after = read(self.target, left), read(self.source, left)
            found, moving = judged(before, copy, after, keys)
            wrong |= {key for key, value in found.items() if earlier.get(key) == value}
            earlier = found
            keys = (found.keys() | moving) - wrong
            # The subscriber skips the UPDATE of a row that it lacks, so a row can keep changing and never arrive.
            absent = {key for key in absent & keys if key in before and key in after} - copy.keys()
            if not keys:
                break
        return wrong | absent, keys - absent


def pairs(way: Way, source: Session, target: Session) -> list[tuple[Table, Table]]:
    """Each published table with its copy. Raises if the copy cannot have all data of the old table."""
    tables, others = read_tables(source), read_tables(target)
    names = [label(schema, name) for schema, name in source.rows(PUBLISHED, (way.name,))]
    if not names:
        raise Stopped(f"{way.publisher} has no publication for the migration. {way.remedy}")
    for name in names:
        if name not in tables or name not in others:
            raise Stopped(f"{name} is published, but is not a table on both servers. Use the same definition on both.")
        old, new = (tables[name], others[name]) if way.publisher.name == "old" else (others[name], tables[name])
        if missing := [column for column in old.columns if column not in new.columns]:
            raise Stopped(
                f"The column {', '.join(missing)} of {name} does not exist on the new server. Use the same columns on both servers."
            )
    return [(tables[name], others[name]) for name in names]


def summary(way: Way, found: dict[str, dict[str, Any]]) -> list[str]:
    """What was found equal, and what could not be compared."""
    rows, changing = (sum(result[key] for result in found.values()) for key in ("rows", "changing"))
    says = [f"{max(rows - changing, 0)} rows in {len(found)} tables are the same on both servers."]
    if changing:
        says.append(f"{changing} rows changed during each of {LOOKS} attempts and were not compared.")
    return says + [
        f"The column {column} of {name} exists only on {way.publisher} and was not compared. {count} rows have a value in it."
        for name, result in found.items()
        for column, count in result["only_on_source"].items()
    ]


def compare(ways: Sequence[Way]) -> dict[str, Any]:
    """Every table with its copy, in the direction in which they are copied now. Raises when a row is missing, doubled or different."""
    with sessions(ways[0].subscriber, ways[0].publisher) as (new, old):
        back = bool(subscription(old, ways[1]).get("enabled"))
        way, source, target = (ways[1], new, old) if back else (ways[0], old, new)
        if not subscription(target, way).get("enabled"):
            raise Stopped(
                f"{way.subscriber} is not replicating from {way.publisher}, so there is nothing to compare. Run the previous phase again."
            )
        require(source, way, CATCH_UP_SECONDS)
        prepare_reading(source, target)
        found = {
            table.label: Comparison(way, source, target, table, other).run()
            for table, other in pairs(way, source, target)
        }
    wrong = [
        f"{name}: {'at least ' * result['more']}{result['different']} rows differ, such as {', '.join(result['examples'])}"
        for name, result in found.items()
        if result["different"]
    ]
    if wrong:
        raise Stopped(
            f"The data on {way.subscriber} differs from {way.publisher}. {'; '.join(wrong)}. Check whether a client "
            f"bypassed the write protection on {way.subscriber}, and save what it wrote. {way.remedy}"
        )
    kept = ("rows", "hash", "changing", "only_on_source")
    evidence = {name: {key: result[key] for key in kept} for name, result in found.items()}
    return {"done": True, "says": summary(way, found), "evidence": evidence}
