# Apache License 2.0 (see LICENSE)
"""Lets the other side take the writes, with the copy turned round so that there is a way back. Both directions are the same code."""

from __future__ import annotations

import contextlib
import secrets
import time
from base64 import b64encode
from collections.abc import Sequence
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.patroni import Slots
from ansible_collections.sutazai.platform.plugins.module_utils.migration.pgbouncer import Poolers
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_checks import (
    refuse_forced,
    refuse_uncarried,
    shape,
    shape_changes,
    verify,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_copy import (
    counterparts,
    subscription_options,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_derived import (
    advance_sequences,
    refresh_views,
    sequence_pairs,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import (
    clients,
    closing,
    end_sessions,
    is_closed,
    opening,
    prove,
    secure,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_gate import (
    hold_writers,
    install_gate,
    lock_tables,
    milliseconds,
    remove_gate,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_publication import (
    align,
    published_tables,
    record_layout,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    APPLICATION,
    Way,
    arrived,
    carefully,
    clock,
    create_slot,
    drop_role,
    drop_slot,
    drop_subscription,
    lag_problem,
    mark,
    require,
    sessions,
    slot,
    subscription,
    wait_for_workers,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import Table, read_tables
from ansible_collections.sutazai.platform.plugins.module_utils.migration.state import digest
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.ranges import literal, quote
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import (
    TRY_AGAIN,
    DatabaseError,
    Session,
    code_of,
    driver,
)

TRIES = 5


class Switch:
    """From `now`, the way that is in use, to `then`, the one in the other direction."""

    def __init__(self, now: Way, then: Way, given: dict[str, Any], slots: Slots) -> None:
        self.now, self.then, self.given, self.slots = now, then, given, slots
        self.pause_ms = 0
        self.checked: list[str] = []  # the messages of the inventory and the comparison
        self.opened = "-infinity"  # sessions of the new side that began before see it closed
        self.poolers = Poolers(given["poolers"])
        self.pairs: dict[int, int] = {}
        self.shape: dict[str, str] | None = None  # the source's tables before they were checked

    def run(self) -> dict[str, Any]:
        """What a killed run has left is recognised by which sides are closed, and continued."""
        with sessions(self.now.publisher, self.now.subscriber) as (source, target):
            if not is_closed(source):
                require_copy(target, self.now)
                self.change_over(source, target)
            else:
                self.resume(source, target)
        side = self.now.subscriber
        try:
            # In this order, an enabled subscription proves that the clients have left.
            self.send_clients_away()
            with sessions(self.now.publisher, self.now.subscriber) as (source, target):
                late = shape_changes(source, self.shape) if self.shape is not None else ""
                self.follow_back(source, target)
                remove_gate(source)
            self.drop(self.now)
        except (Stopped, DatabaseError, driver.Error) as error:
            raise self.half_done(error) from error
        if late:
            failure = Stopped(
                f"{side} now accepts the writes, but a client changed {late} on {self.now.publisher} during the cutover. "
                f"These changes and their rows were NOT replicated. Copy them to {side} by hand, then run this again."
            )
            failure.switched = True
            raise failure
        return {
            "changed": True,
            "done": True,
            "says": [
                f"The {side.name} server now accepts the writes. Writes were paused for {self.pause_ms} ms.",
                *self.checked,
            ],
            "evidence": {"pause_ms": self.pause_ms, "writes": side.name},
        }

    def resume(self, source: Session, target: Session) -> None:
        """Continues after the first commit. The time at which an interrupted run opened the target is unknown, so the current time is used."""
        if is_closed(target):
            self.let_write(source, target)
        elif not subscription(source, self.then).get("enabled"):
            self.note_opening(target)
        self.poolers.reload()
        self.poolers.resume()

    def half_done(self, error: Exception) -> Stopped:
        told = Stopped(
            f"{self.now.subscriber} now accepts the writes, but the cutover is incomplete. Run this again. {str(error).strip()}"
        )
        told.switched = True
        return told

    def change_over(self, source: Session, target: Session) -> None:
        try:
            self.poolers.require()
            self.shape = shape(source)
            # A view or a setting that differs must not prevent a rollback.
            rows = self.given["verified"] != digest(self.shape)
            self.checked = verify(self.now, self.then, self.given, True, self.now.is_reverse, rows)["says"]
            self.prepare(source, target)
            self.create_lasting_slot(target)
            stale = refresh_views(source, self.now.subscriber)
            if stale and not self.now.is_reverse:
                raise Stopped(f"{' '.join(stale)} Nothing was changed. Correct the view there, then run this again.")
            self.checked += stale
            install_gate(source, self.now.publisher, published_tables(source, self.now), self.given["pause_seconds"])
            require(source, self.now, self.given["wait_seconds"])
            began = time.monotonic()
            with self.poolers.held(self.given["pause_seconds"]):
                self.turn_for_sure(source, target)
                with sessions(self.now.subscriber) as (opened,):
                    self.end_idle(opened)
                self.poolers.reload()
        except BaseException as error:
            if not is_closed(source):
                self.drop(self.then)  # its slot would retain WAL forever
                with contextlib.suppress(driver.Error):  # the first error is the one to report
                    remove_gate(source)
                raise
            if isinstance(error, Exception):
                raise self.half_done(error) from error
            raise
        if self.poolers:
            self.pause_ms = round((time.monotonic() - began) * 1000)

    def rehearse(self) -> dict[str, Any]:
        """Makes the way back and takes it away again: whether the old server reaches the new one is better known before the switch."""
        with sessions(self.now.publisher, self.now.subscriber) as (source, target):
            if is_closed(source):
                raise Stopped(f"{self.now.subscriber} already accepts the writes.")
            self.poolers.require()
            refuse_uncarried(self.now, self.given)
            try:
                self.prepare(source, target)
                create_slot(target, self.then)
            finally:
                self.drop(self.then)
        return {
            "done": True,
            "says": [
                f"Reverse replication from the {self.then.publisher.name} server to the {self.then.subscriber.name} server can be set up."
            ],
        }

    def reserve(self) -> dict[str, Any]:
        """Creates the reverse slot ahead of the switch. Patroni restarts the replicas for it, which would delay databases that are switched already."""
        with sessions(self.now.publisher, self.now.subscriber) as (source, target):
            refuse_forced(source)
            if is_closed(source):
                return {"done": True}
            incomplete = opposite_is_incomplete(source, target, self.now, self.then)
        if incomplete:
            self.complete_opposite()
        with sessions(self.now.publisher, self.now.subscriber) as (source, target):
            require_copy(target, self.now)
            try:
                self.prepare(source, target)
                self.create_patroni_slot(target)
                standbys = self.slots.standbys()
            except Exception:
                self.drop(self.then)
                raise
        # Ansible masks passwords in results, so the password "postgres" would corrupt the name "postgresql-2".
        slot_name, *names = (b64encode(name.encode()).decode() for name in (self.then.name, *standbys))
        return {"changed": True, "done": True, "reserved": [{"slot": slot_name, "standby": name} for name in names]}

    def complete_opposite(self) -> None:
        """PgBouncer's file may already point to this switch's target, so PgBouncer must not reload it yet."""
        Switch(self.then, self.now, {**self.given, "poolers": []}, self.slots).run()

    def unrehearse(self) -> dict[str, Any]:
        """Removes what a killed rehearsal has left."""
        with sessions(self.now.publisher) as (source,):
            if is_closed(source):
                raise Stopped(f"{self.now.subscriber} accepts the writes. Roll back the cutover first.")
        self.drop(self.then)
        return {"done": True}

    def turn_for_sure(self, source: Session, target: Session) -> None:
        try:
            self.turn(source, target)
        except Exception:
            if not is_closed(source):
                raise
            # The first commit got through, so nobody can write until the second does. By another connection, as the leader may have changed.
            with sessions(self.now.subscriber) as (again,):
                if is_closed(again):
                    self.let_write(source, again)

    def end_idle(self, target: Session) -> None:
        """Sessions that began on the new side before it was opened can't write. A pooler there would go on using them."""
        until = time.monotonic() + 0.2
        while time.monotonic() < until:
            idle = [number for number, idle in clients(target, self.opened) if idle]
            if not idle:
                break
            target.rows("SELECT pg_terminate_backend(pid) FROM unnest(%s::int[]) AS pid", (idle,))
            time.sleep(0.002)

    def prepare(self, source: Session, target: Session) -> None:
        """Everything that takes time and keeps nobody waiting."""
        require(source, self.now, self.given["wait_seconds"])
        tables = published_tables(source, self.now)
        copies, here = counterparts(target, self.now, tables), read_tables(source)
        # An interrupted run may have left a subscription from before a release, or a slot whose WAL is gone. Neither was ever used.
        drop_subscription(source, self.then)
        if slot(target, self.then).get("status") == "lost":
            drop_slot(target, self.then)
        align(target, self.then, copies, here)
        record_layout(target, copies, here)
        self.pairs = sequence_pairs(source, target)
        source.run(
            f"CREATE SUBSCRIPTION {self.then.name} CONNECTION {literal(self.reach(target))} PUBLICATION {self.then.name} "
            f"WITH (enabled = false, create_slot = false, copy_data = false, slot_name = '{self.then.name}', "
            f"{subscription_options(source, tables)})"
        )

    def create_lasting_slot(self, target: Session) -> None:
        if self.then.publisher.name == "old":
            create_slot(target, self.then)
            return
        self.create_patroni_slot(target)
        self.slots.wait_for_standbys(target)

    def create_patroni_slot(self, target: Session) -> None:
        """Patroni drops a slot that is not in its configuration, so the slot is declared first."""
        self.slots.keep(self.then.name)
        create_slot(target, self.then)

    def reach(self, target: Session) -> str:
        """The connection string for replication after the switch. The old server gets its own role on the new server."""
        side = self.then.publisher
        if side.name == "old":
            return side.reached_by_other(side.login["user"], side.login["password"])
        password = secrets.token_urlsafe(24)
        role, database = self.then.role, quote(side.login["database"])
        known = target.rows("SELECT 1 FROM pg_roles WHERE rolname = %s", (role,))
        target.run("SET password_encryption = 'scram-sha-256'")
        target.run(f"{'ALTER' if known else 'CREATE'} ROLE {role} LOGIN REPLICATION PASSWORD {literal(password)}")
        # It looks for the leader as the member that takes writes, and finds it also while the new side is closed.
        target.run(f"ALTER ROLE {role} IN DATABASE {database} SET default_transaction_read_only = off")
        if not target.rows("SELECT has_database_privilege(%s, current_database(), 'CONNECT')", (role,))[0][0]:
            target.run(f"GRANT CONNECT ON DATABASE {database} TO {role}")
        return side.reached_by_other(role, password)

    def turn(self, source: Session, target: Session) -> None:
        """Pauses the writes and exchanges the sides. Tries again if a lock was not available in time."""
        tables = published_tables(source, self.now)
        tries = 1 if self.poolers else TRIES  # PgBouncer holds its clients during all attempts
        for attempt in range(1, tries + 1):
            try:
                with sessions(self.now.publisher) as (hold,):
                    self.pause(hold, source, target, tables)
                return
            except driver.Error as error:
                if code_of(error) not in TRY_AGAIN or attempt == tries:
                    raise Stopped(
                        f"The cutover did not finish within {self.given['pause_seconds']} s (attempts: {attempt}): "
                        f"{str(error).strip()}. Nothing was changed. End long-running transactions on "
                        "both servers, then run this again."
                    ) from error
                time.sleep(1)

    def pause(self, hold: Session, source: Session, target: Session, tables: Sequence[Table]) -> None:
        """One attempt. Until `hold` commits, the end of that session undoes everything, also if this process hangs or is killed."""
        began, limit = time.monotonic(), self.given["pause_seconds"]
        until = began + limit
        hold.run(f"SET deadlock_timeout = 100; SET idle_in_transaction_session_timeout = {milliseconds(limit)}")
        hold.run("BEGIN ISOLATION LEVEL READ COMMITTED")
        hold_writers(hold, until)
        # If replication lags, the waiting writers continue without an error.
        self.catch_up(source, until)
        lock_tables(hold, source, tables, until)
        if changes := shape_changes(hold, self.shape or {}):
            raise Stopped(
                f"A client changed {changes} on {self.now.publisher} after the checks. Nothing was changed. "
                "Run sutazai.platform.migrate.release, then run this again."
            )
        # Only the table locks stop every writer.
        self.catch_up(source, until)
        self.exchange(hold, target, tables)
        self.pause_ms = round((time.monotonic() - began) * 1000)

    def catch_up(self, source: Session, until: float) -> None:
        if not arrived(source, self.now, mark(source), until - time.monotonic(), 0.003):
            raise Stopped(
                f"The last changes were not replicated within {self.given['pause_seconds']} s. Nothing was changed. "
                f"{lag_problem(source, self.now, examine=False)}"
            )

    def exchange(self, hold: Session, target: Session, tables: Sequence[Table]) -> None:
        """Closes one side and opens the other. The first commit decides; the second has nothing left to wait for."""
        advance_sequences(hold, target, self.pairs, self.given["sequence_reserve"])
        hold.run("; ".join(closing(hold, self.now.publisher, tables)))
        prove(hold, self.now.publisher, tables)
        target.run("BEGIN ISOLATION LEVEL READ COMMITTED")
        try:
            target.run("SET LOCAL lock_timeout = 500")
            target.run("SET LOCAL deadlock_timeout = 100")
            target.run("; ".join([f"ALTER SUBSCRIPTION {self.now.name} DISABLE", *opening(target)]))
            self.skip_copies(hold, target)
            hold.run("COMMIT")
        except BaseException:
            with contextlib.suppress(driver.Error):
                target.run("ROLLBACK")
            raise
        target.run("COMMIT")
        self.note_opening(target)

    def skip_copies(self, source: Session, target: Session) -> None:
        """Starts the opposite direction after the target's commits so far, which came from the source."""
        if not (prepared := subscription(source, self.then)):
            raise Stopped(f"The subscription {self.then.name} no longer exists on {self.then.subscriber}.")
        (position,) = target.rows("SELECT pg_current_wal_insert_lsn()::text")[0]
        source.rows(f"SELECT pg_replication_origin_advance('pg_{prepared['number']}', '{position}')")

    def let_write(self, source: Session, target: Session) -> None:
        """Opens the target after an interruption has left both sides closed, once the target has all rows and sequence values."""
        secure(source, self.now.publisher, counterparts(source, self.then, published_tables(target, self.then)))
        # Opening disables a side's subscription. So a source that still subscribes was never opened, and has nothing to send.
        if subscription(target, self.now).get("enabled") or not subscription(source, self.then).get("enabled"):
            try:
                require(source, self.now, self.given["wait_seconds"])
                # A run that has paused the writes itself has compared the rows already.
                self.checked += verify(self.now, self.then, self.given, True, True, rows=self.shape is None)["says"]
                advance_sequences(source, target, sequence_pairs(source, target), self.given["sequence_reserve"])
                self.skip_copies(source, target)
            except Stopped as error:
                raise Stopped(
                    f"Both servers reject writes, because {self.now.subscriber} may lack data. {error} Remove the cause and "
                    f"run this again, or switch back to {self.now.publisher}."
                ) from error
        carefully(
            target,
            "allow writes on the target server",
            [f"ALTER SUBSCRIPTION {self.now.name} DISABLE", *opening(target)],
        )
        self.note_opening(target)

    def note_opening(self, target: Session) -> None:
        self.opened = clock(target)

    def follow_back(self, source: Session, target: Session) -> None:
        """Starts replication in the other direction. The former direction must have stopped, or a change would loop."""
        wait_for_workers(target, self.now)
        there = subscription(source, self.then)
        if not there:
            raise Stopped(
                f"The subscription {self.then.name} no longer exists on {self.then.subscriber}, so a rollback requires a new copy of the data."
            )
        if not there["enabled"]:
            source.run(f"ALTER SUBSCRIPTION {self.then.name} ENABLE")
        require(target, self.then, 60)

    def send_clients_away(self) -> None:
        """Ends sessions from before, as they still see the former side."""
        with sessions(self.now.publisher, self.now.subscriber) as (source, target):
            last = clock(source)
            until = time.monotonic() + self.given["pause_seconds"]
            for session, before in ((source, last), (target, self.opened)):
                end_sessions(session, before, until)

    def drop(self, way: Way) -> None:
        """Drops the subscription and the slot, and on the new server also the publication and the role."""
        with sessions(way.publisher, way.subscriber) as (publisher, subscriber):
            drop_subscription(subscriber, way)
            if way.publisher.name == "new":
                self.slots.let_go(way.name)
                publisher.run(f"DROP PUBLICATION IF EXISTS {way.name}")
                drop_role(publisher, way)
            drop_slot(publisher, way)


def require_copy(target: Session, now: Way) -> None:
    if not is_closed(target):
        raise Stopped(
            f"{now.subscriber} has no write-protected copy of the data, so the cutover is not possible. Run "
            "phase 1 again with -e migration_repeat=true."
        )
    if not subscription(target, now).get("enabled"):
        raise Stopped(f"{now.subscriber} is not replicating from {now.publisher}, so the cutover is not possible.")


def opposite_is_incomplete(source: Session, target: Session, now: Way, then: Way) -> bool:
    """Whether a cutover in the other direction has opened the source, and was interrupted before it enabled this direction."""
    prepared = subscription(target, now)
    waiting = bool(prepared) and not prepared["enabled"] and bool(subscription(source, then))
    return waiting and bool(is_closed(target)) and not is_closed(source)


def verify_ahead(now: Way, then: Way, given: dict[str, Any]) -> dict[str, Any]:
    """Compares the rows for a switch, so that databases that switch earlier do not wait for that comparison."""
    with sessions(now.publisher, now.subscriber) as (source, target):
        refuse_forced(target if now.is_reverse else source)
        if is_closed(source) or opposite_is_incomplete(source, target, now, then):
            return {"done": True}
        require_copy(target, now)
        before = shape(source)
    return {**verify(now, then, given, True, now.is_reverse), "evidence": {"verified": digest(before)}}


def outlook(now: Way, then: Way, given: dict[str, Any]) -> dict[str, Any]:
    """Runs every refusal of a switch, and reports the longest transaction. Changes nothing."""
    with sessions(now.publisher, now.subscriber) as (source, target):
        refuse_forced(target if now.is_reverse else source)
        if is_closed(source) or opposite_is_incomplete(source, target, now, then):
            return {"says": [f"No check is left: {now.publisher} rejects writes already, or a cutover is incomplete."]}
        require_copy(target, now)
        Poolers(given["poolers"]).require()
        behind = slot(source, now)
        if not behind.get("active"):
            refuse_uncarried(now, given, data_only=True)
            raise Stopped(lag_problem(source, now))
        verify(now, then, given, repair=False, data_only=now.is_reverse)
        (oldest,) = source.rows(OLDEST)[0]
    return {
        "says": [
            f"The {now.subscriber.name} server is replicating. The longest transaction on {now.publisher} has "
            f"run for {oldest} s. A cutover would block writes while it waits for this transaction."
        ]
    }


OLDEST = f"""
SELECT COALESCE(extract(epoch FROM clock_timestamp() - min(xact_start)), 0)::int FROM pg_stat_activity
WHERE datname = current_database() AND backend_type = 'client backend' AND application_name <> '{APPLICATION}'"""


def switch(now: Way, then: Way, given: dict[str, Any], slots: Slots) -> dict[str, Any]:
    """Which sides are closed says how far it is. What is done already isn't done again."""
    with sessions(now.publisher, now.subscriber) as (source, target):
        refuse_forced(target if now.is_reverse else source)
        over = bool(is_closed(source)) and not is_closed(target) and not subscription(target, now)
        over = over and bool(subscription(source, then).get("enabled"))
        incomplete = opposite_is_incomplete(source, target, now, then)
    if over:
        return {
            "changed": False,
            "done": True,
            "says": [f"The {now.subscriber.name} server already accepts the writes."],
        }
    cutover = Switch(now, then, given, slots)
    if incomplete:
        cutover.complete_opposite()
    return cutover.run()
