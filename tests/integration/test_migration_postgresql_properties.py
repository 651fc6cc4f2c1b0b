"""Generated PostgreSQL migrations: each step is refused with a reason, or pg_dump finds the same data on both servers.

SUTAZAI_TEST_MIGRATION_SEEDS selects other seeds, such as 0-249. With `pytest -s`, each seed prints its history and outcome.
"""

from __future__ import annotations

import os
import re
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import suppress

import psycopg
import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import postgresql_compare
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import DatabaseError

from tests.integration.migration_cases import Case, two_servers
from tests.integration.migration_dump import ARGUMENTS, NULL, Dump, differences, parse, reused_numbers
from tests.integration.migration_generator import EXTRA, OBJECT, Generator
from tests.integration.postgresql_server import Server, installed

pytestmark = pytest.mark.skipif(not installed(), reason="PostgreSQL's programs aren't installed")
FIRST, _DASH, LAST = os.environ.get("SUTAZAI_TEST_MIGRATION_SEEDS", "0-2").partition("-")
SEEDS = range(int(FIRST), int(LAST or FIRST) + 1)
#: A product that refuses everything would satisfy the invariant, so this fraction of the seeds must go there and back.
MUST_COMPLETE = 1 / 3
#: A one-sided release can stop replication, and the step then waits this long before it refuses.
WAIT_SECONDS = 15
OTHER = {"old": "new", "new": "old"}


class Move:
    """One generated migration, with an application that writes and releases between the steps."""

    def __init__(self, case: Case, seed: int) -> None:
        self.case, self.generator = case, Generator(seed)
        self.active = "old"
        self.history: list[str] = []
        self.reported = ""
        case.options["wait_seconds"] = WAIT_SECONDS

    def dump(self, side: str) -> Dump:
        return parse(self.case.program("pg_dump", side, *ARGUMENTS), OBJECT)

    def step(self, step: str) -> None:
        self.history.append(step)
        result = self.case.step(step)
        self.reported = " ".join(result.get("says", []))
        if not result["done"]:
            raise Stopped(f"The step {step} did not finish.")

    def write(self) -> None:
        """The active server must accept every write."""
        with self.case.connect(self.active) as session:
            for statement in self.generator.writes(session):
                session.execute(statement)

    def attempt(self, side: str, statement: str, name: str) -> None:
        """A statement that may fail, for example because an earlier release has dropped its table."""
        try:
            self.case.run(side, statement)
        except psycopg.Error as error:
            name += f" fails ({error.sqlstate})"
        self.history.append(f"{side}: {name}")

    def meanwhile(self) -> None:
        """Writes, and sometimes a release, which may miss a server or release.yml."""
        generator, inactive = self.generator, OTHER[self.active]
        for _number in range(generator.random.choice((0, 0, 1, 1, 2))):
            change = generator.change()
            (sides,) = generator.random.choices(((inactive, self.active), (self.active,), (inactive,)), (10, 1, 1))
            if "column" in change.name or "table" in change.name:
                self.catch_up()
            for side in sides:
                self.attempt(side, change.active if side == self.active else change.inactive, change.name)
            if generator.chance(0.5):
                self.write()
            if generator.chance(0.6):
                with suppress(Stopped):  # the next cutover must then refuse on its own
                    self.step("release")
        self.write()
        if generator.chance(0.15):
            with self.case.connect(inactive) as session:
                self.attempt(
                    inactive, generator.random.choice(generator.writes(session) or ["SELECT 1"]), "stray write"
                )
        if generator.chance(0.05):
            table = generator.random.choice(generator.tables).name
            self.attempt(
                inactive, f"SET session_replication_role = replica; DELETE FROM {table}", "rows lost behind the fence"
            )
        if (
            self.active == "new"
            and generator.chance(0.3)
            and (wider := generator.pick(lambda table: EXTRA in table.new))
        ):
            self.attempt("new", f"UPDATE {wider.name} SET {EXTRA} = 'only here'", "fill the extra column")

    def catch_up(self) -> None:
        """An operator lets the subscriber apply the pending changes before altering its tables."""
        ((position,),) = self.case.run(self.active, "SELECT pg_logical_emit_message(true, 'test', '')::text")
        applied = f"SELECT 1 FROM pg_stat_replication WHERE replay_lsn >= '{position}'"
        until = time.monotonic() + 2
        while not self.case.run(self.active, applied) and time.monotonic() < until:
            time.sleep(0.02)

    def cut_over(self, step: str) -> None:
        """Runs `switch`, `-switch` or `retire`. After a refusal, the operator runs release.yml and tries once more."""
        before = self.dump(self.active)
        try:
            self.step(step)
        except Stopped as refusal:
            if "sutazai.platform.migrate.release" not in str(refusal) and "differ" not in str(refusal):
                raise
            self.step("release")
            self.step(step)
        former, after = self.dump(self.active), self.dump(OTHER[self.active])
        if step == "-switch":  # a view or constraint does not prevent a rollback, but the result must name it
            after.objects.update(re.findall(rf"{OBJECT}\d+", self.reported))
        assert [*differences(before, after, EXTRA), *differences(before, former)] == []
        if step != "retire":
            assert list(reused_numbers(before, after)) == []
            self.active = OTHER[self.active]

    def roll_back_the_copy(self) -> None:
        """The rollback empties the new tables, so the old server must have all their values."""
        before = self.dump("new")
        for step in ("-rehearse", "-copy", "-publish"):
            self.step(step)
        old, new = self.dump("old"), self.dump("new")
        for table, rows in before.tables.items():
            kept = new.tables[table] + old.tables.get(table, [])
            values = [{name: value for name, value in row.items() if value != NULL} for row in rows]
            assert [row for row in values if not any(row.items() <= other.items() for other in kept)] == [], table

    def run(self) -> None:
        for side, statements in self.generator.schema().items():
            self.case.run(side, statements)
        self.write()
        for step in ("examine", "publish", "copy"):
            self.step(step)
        for step in ("switch", "-switch"):
            self.meanwhile()
            self.cut_over(step)
        if self.generator.chance(0.5):
            self.roll_back_the_copy()
        else:
            for step in ("switch", "retire"):
                self.write()
                self.cut_over(step)

    def outcome(self) -> str:
        try:
            self.run()
        except Stopped as refusal:
            self.history.append(f"REFUSED {refusal}")
            self.write()
            return "refused"
        self.write()
        return "completed"


@pytest.fixture(scope="module")
def servers() -> Iterator[dict[str, Server]]:
    with two_servers() as started:
        yield started


def test_a_move_is_refused_or_both_servers_are_equal(
    servers: dict[str, Server], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(postgresql_compare, "CATCH_UP_SECONDS", WAIT_SECONDS)
    outcomes: dict[int, str] = {}
    for seed in SEEDS:
        with Case(servers) as case:
            move = Move(case, seed)
            try:
                outcomes[seed] = move.outcome()
            except (AssertionError, psycopg.Error, DatabaseError) as failure:
                outcomes[seed] = "failed"
                move.history.append(f"{type(failure).__name__} {failure}")
        print(f"seed {seed} {outcomes[seed]}: {' | '.join(move.history)!r}", flush=True)
    counts = Counter(outcomes.values())
    print(dict(counts))
    assert [seed for seed, outcome in outcomes.items() if outcome == "failed"] == []
    assert counts["completed"] >= int(len(SEEDS) * MUST_COMPLETE)


def test_the_dump_comparison_finds_a_lost_a_duplicated_and_a_changed_row(servers: dict[str, Server]) -> None:
    with Case(servers) as case:
        case.both(
            """CREATE TABLE "a.b" (part int, "c, d" text); INSERT INTO "a.b" VALUES (1, ''), (2, NULL), (2, NULL)"""
        )
        move = Move(case, 0)
        assert list(differences(move.dump("old"), move.dump("new"))) == []
        for change in (
            """UPDATE "a.b" SET "c, d" = NULL""",
            'INSERT INTO "a.b" VALUES (2)',
            """DELETE FROM "a.b" WHERE ctid = '(0,3)'""",
        ):
            case.run("new", change)
            assert list(differences(move.dump("old"), move.dump("new"))), change
            case.run("new", """TRUNCATE "a.b"; INSERT INTO "a.b" VALUES (1, ''), (2, NULL), (2, NULL)""")
