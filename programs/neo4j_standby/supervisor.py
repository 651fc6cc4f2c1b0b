"""The main process of neo4j.service: follows the primary until this host may take the lock."""

from __future__ import annotations

import dataclasses
import logging
import math
import signal
import threading
import time
from pathlib import Path
from typing import Any

from .decisions import TAKEOVER_LEASES, Member, Record, decide, promotion_obstacle
from .endpoint import Endpoint, backups
from .fence import now
from .follower import Follower
from .lock import FAILURES, Lock
from .peer import Peer
from .primary import TICK_SECONDS, Primary
from .settings import Settings
from .store import Store, read_json, write_json


class Supervisor:
    def __init__(self, settings: Settings) -> None:
        self.settings, self.store, self.lock = settings, Store(settings.home, settings.name), Lock(settings)
        self.follower, self.peer = Follower(settings, self.store), Peer(settings, 2)
        self.stopping = threading.Event()
        self.primary: Primary | None = None
        self.record: Record | None = None
        self.reason = "the lock has not been read yet"
        #: Since when the lock has been unchanged, and whether this process has seen a renewal.
        self.unchanged_since, self.seen_renewal = math.inf, False

    def status(self) -> dict[str, Any]:
        me, primary = self.store.member(), self.primary
        record = primary.record if primary else self.record
        following = record is not None and not promotion_obstacle(me, record)
        live = self.seen_renewal and 0 <= now() - self.unchanged_since < self.settings.lease_seconds
        dumps = backups(Path(self.settings.backup_directory))
        return {
            "state": primary.state if primary else "standby" if following and live else "waiting",
            "reason": self.reason,
            "primary": record.primary if record else "",
            "peer": [self.settings.peer_name, self.settings.peer_address, self.settings.peer_port],
            "holds_lock": primary is not None,
            "epoch": me.epoch,
            "standby_ready": bool(record and record.successor) if primary else following,
            "lag_seconds": round(primary.lag(), 2) if primary and math.isfinite(primary.lag()) else None,
            "replay_bytes": self.store.replay_bytes(),
            "check": read_json(self.store.check_file),
            "newest_backup": dumps[-1].name if dumps else "",
            "diverged": sorted(map(str, self.store.set_aside.glob("diverged-*"))),
        }

    def publish_status(self) -> None:
        while True:
            try:
                write_json(Path(self.settings.run_directory, "status.json"), self.status() | {"at": now()}, False)
            except OSError as error:
                logging.warning("Writing the status failed: %s", error)
            time.sleep(max(TICK_SECONDS, self.settings.renew_seconds / 2))

    def report(self, reason: str) -> None:
        if reason != self.reason:
            logging.info("Status: %s", reason)
        self.reason = reason

    def follow(self, me: Member, record: Record) -> None:
        """A former primary keeps its databases in place until the new primary serves."""
        if record.holder == me.identity or record.epoch < me.epoch:
            self.follower.wanted = ""
            return
        if me.has_data:
            if not record.serving:
                return
            diverged = not me.epoch or record.complete_epoch != me.epoch
            logging.warning("Moved this host's databases to %s", self.store.demote(diverged))
        self.store.note_epoch(record.epoch)
        self.follower.wanted = record.copy

    def step(self) -> None:
        asked = now()
        record, index = self.lock.read()
        if record != self.record or self.unchanged_since == math.inf:
            renewed = self.record is not None and record is not None and record != self.record
            self.record, self.unchanged_since, self.seen_renewal = record, now(), self.seen_renewal or renewed
            if record and renewed:
                self.follow(self.store.member(), record)
        if record and asked - self.unchanged_since > record.lease_seconds:
            self.follower.wanted = ""  # the primary is fenced, and a request to a lost host would delay the claim
        me, forced = self.store.member(), self.store.requested("promote")
        patience = 0 if self.seen_renewal else self.settings.cold_start_seconds
        if forced:  # if there is no lock, a running primary must have time to write it again
            patience = self.settings.lease_seconds * TAKEOVER_LEASES
        # The other host's state matters only to a host that could run without a failover.
        peer = self.peer.member() if record is None or me.has_data or forced else None
        decision = decide(me, peer, record, asked - self.unchanged_since, patience, forced)
        self.report(decision.reason)
        if decision.claim:
            self.claim(me, peer, index)

    def claim(self, me: Member, peer: Member | None, index: int) -> None:
        old, lease = self.record, self.settings.lease_seconds
        newest = max(me.epoch, peer.epoch if peer else 0, old.epoch if old else 0)
        if old and old.holder == me.identity and old.epoch == newest and (me.has_data or me.copy):
            record = dataclasses.replace(old, lease_seconds=lease, serving=False, complete=False)
        else:
            complete = old.epoch if old and old.complete and not promotion_obstacle(me, old) else 0
            record = Record(me.name, me.identity, newest + 1, lease, complete_epoch=complete)
        self.follower.wanted = ""
        with self.follower.busy:
            claimed = now()
            if self.store.member() == me and self.lock.write(record, index):
                self.store.note_epoch(record.epoch)
                self.primary = Primary(self.settings, self.store, record, claimed)
                self.report(f"this host is the primary in epoch {record.epoch}")

    def run(self) -> int:
        signal.signal(signal.SIGTERM, lambda *_: self.stopping.set())
        self.store.create()
        for name in ("pause", "promote"):
            self.store.requested(name)  # creates the file, with this user as its owner
        endpoint = Endpoint(self.settings, self.store, self.status, lambda: self.primary)
        for work in (endpoint.serve_forever, self.publish_status):
            threading.Thread(target=work, daemon=True).start()
        self.follower.start(self.stopping)
        while not self.stopping.is_set():
            try:
                self.step()
            except FAILURES as error:
                # After an outage of Consul, the primary gets a whole lease to return.
                self.unchanged_since = math.inf
                self.report(f"the lock is unavailable: {error}")
            if self.primary:
                return self.primary.run(self.stopping)
            self.stopping.wait(self.settings.renew_seconds / 2)
        return 0
