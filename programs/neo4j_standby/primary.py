"""The primary's work: renews the lock, and runs Neo4j while it holds the lock."""

from __future__ import annotations

import dataclasses
import logging
import math
import os
import signal
import subprocess
import threading
import time
import urllib.request
import uuid
from typing import Any

from .decisions import TAKEOVER_LEASES, Record
from .fence import DIES_WITH_PARENT, KillTimer, now
from .lock import DIRECT, FAILURES, Lock
from .settings import Settings
from .store import Store, logs

TICK_SECONDS = 0.2
STOP_SECONDS = 240


class Primary:
    def __init__(self, settings: Settings, store: Store, record: Record, claimed: float) -> None:
        self.settings, self.store, self.lock, self.record = settings, store, Lock(settings), record
        self.timer, self.renewed = KillTimer(), claimed
        self.timer.set(claimed + settings.lease_seconds)
        self.process: subprocess.Popen[bytes] | None = None
        self.state, self.copy, self.run_id = "starting", "", uuid.uuid4().hex
        #: When Neo4j last responded, and when it exited. Each is infinite while it does not apply.
        self.responded, self.exited = math.inf, claimed
        #: The standby, and the time up to which it has all transactions. Until it reports, the lock's record applies.
        self.standby, self.confirmed = record.successor, -math.inf
        self.inherited = bool(record.successor)
        self.base_changes, self.finished = threading.Lock(), threading.Event()

    def manifest(self, query: dict[str, str]) -> dict[str, Any]:
        """Takes the standby's confirmation, and lists the logs."""
        with self.base_changes:
            stamp = now()
            if query["copy"] != self.copy or not self.store.extend_base():
                raise OSError("The base copy is outdated")
            source, _separator, applied = query.get("applied", "").rpartition("@")
            if source == f"{self.run_id}/{self.copy}" and "identity" in query:
                self.standby, self.confirmed = query["identity"], float(applied)
            sizes = {name: (self.store.base / name).stat().st_size for name in logs(self.store.base)}
            return {"stamp": f"{self.run_id}/{self.copy}@{stamp}", "sizes": sizes}

    def lag(self) -> float:
        """The age of the oldest transaction that the standby may lack."""
        if self.confirmed > self.exited:
            return 0.0
        return now() - self.confirmed

    def current_record(self) -> Record:
        if self.inherited:  # Neo4j has not run since the record was written
            return dataclasses.replace(self.record, serving=False)
        complete = self.confirmed > self.exited
        # A planned stop must lose nothing.
        promotable = complete or (self.state != "stopped" and self.lag() <= self.settings.max_lag_seconds)
        return dataclasses.replace(
            self.record,
            copy=self.copy or self.record.copy,
            serving=self.state == "primary",
            successor=self.standby if promotable else "",
            complete=complete and self.state == "stopped",
        )

    def renew(self) -> None:
        started = now()
        try:
            found, index = self.lock.read()
            if found and found.holder != self.record.holder and found.epoch >= self.record.epoch:
                logging.critical("%s holds the lock. Killing Neo4j", found.primary)
                os.kill(os.getpid(), signal.SIGKILL)
            record = self.current_record()
            if record.successor:  # even a write that times out may have been applied
                self.record = record
            if self.lock.write(record, index):
                self.timer.set(started + self.settings.lease_seconds)
                self.record, self.renewed = record, started
        except FAILURES as error:
            left = self.renewed + self.settings.lease_seconds - now()
            logging.warning("Renewing the lock failed: %s. Neo4j is killed in %.0f s", error, left)

    def keep_lock(self) -> None:
        while not self.finished.wait(self.settings.renew_seconds):
            if now() - self.responded > self.settings.hang_seconds:
                logging.critical("Neo4j does not respond. The lock expires, and Neo4j is then killed")
            else:
                self.renew()

    def limit_loss(self) -> None:
        """Suspends Neo4j while the standby is too far behind but may still be promoted, as in a network partition."""
        suspended = None
        while not self.finished.wait(TICK_SECONDS):
            process = self.process
            if process and self.record.successor and self.lag() > self.settings.max_lag_seconds:
                if suspended is not process:
                    logging.warning("The standby is behind. Neo4j is suspended until the lock records that")
                    process.send_signal(signal.SIGSTOP)
                suspended = process
            elif suspended:
                suspended.send_signal(signal.SIGCONT)
                suspended = None

    def responds(self) -> bool:
        url = f"http://127.0.0.1:{self.settings.http_port}/"
        try:
            with DIRECT.open(urllib.request.Request(url, headers={"Accept": "application/json"}), timeout=5):
                return True
        except FAILURES:
            return False

    def offer_base(self, renew: bool) -> None:
        """Offers the base copy to the standby, and first creates one if necessary. Neo4j must be stopped."""
        self.inherited = False
        with self.base_changes:
            renew = renew or not self.store.extend_base()
            if renew:
                self.copy, self.confirmed = "", -math.inf
        if renew and self.store.member().has_data:
            logging.info("Creating a base copy")
            try:
                self.store.create_base()
            except OSError as error:
                logging.error("Creating the base copy failed: %s", error)
        if self.store.extend_base():
            self.copy = f"{self.record.epoch}-{self.store.base_id()}"

    def start_server(self) -> None:
        self.state, self.exited = "starting", math.inf
        arguments = [f"--home-dir={self.settings.home}", f"--config-dir={self.settings.configuration}"]
        self.process = subprocess.Popen([*DIES_WITH_PARENT, *self.settings.server_command, *arguments])

    def stop_server(self) -> None:
        """Also gives the standby time to copy the last transactions."""
        self.state, self.responded = "stopping", math.inf
        if self.process:
            self.process.terminate()
            try:
                self.process.wait(STOP_SECONDS)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()
            self.process, self.exited = None, now()
        deadline = now() + self.settings.lease_seconds
        while self.record.successor and self.confirmed <= self.exited and now() < deadline:
            time.sleep(TICK_SECONDS / 4)

    def serve(self, stopping: threading.Event) -> bool:
        """Runs Neo4j until a stop or pause is requested, or a base copy is needed. False if Neo4j exits."""
        new = not self.store.member().has_data
        self.start_server()
        while self.process and not stopping.wait(TICK_SECONDS) and not self.store.requested("pause"):
            if self.process.poll() is not None:
                logging.error("Neo4j exited with status %s", self.process.returncode)
                return False
            if 0 <= now() - self.responded < self.settings.renew_seconds or not self.responds():
                continue
            with self.base_changes:
                if new or (self.copy and not self.store.extend_base()):
                    break
            self.state, self.responded = "primary", now()
        return True

    def run(self, stopping: threading.Event) -> int:
        """Returns the supervisor's exit status."""
        threads = [threading.Thread(target=work, daemon=True) for work in (self.keep_lock, self.limit_loss)]
        for thread in threads:
            thread.start()
        if self.store.member().copy:
            self.store.promote()
        healthy, never_served, renew = True, False, False
        while healthy and not stopping.is_set():
            if self.store.requested("pause") or self.store.before_restore.exists():
                self.state, renew = "paused", True
                time.sleep(TICK_SECONDS)
                continue
            self.state = "starting"
            self.offer_base(renew)
            healthy, renew = self.serve(stopping), False
            never_served = not healthy and self.state == "starting"
            self.stop_server()
        self.state = "stopped"
        self.finished.set()
        threads[0].join()
        self.renew()
        self.timer.set(0)
        if never_served and self.record.successor:
            logging.error("Neo4j does not start on this host. Waiting for the standby to take over")
            stopping.wait(self.settings.lease_seconds * TAKEOVER_LEASES * 2)
        return 0 if healthy else 1
