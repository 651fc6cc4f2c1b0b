"""A worker's connection to RabbitMQ, which it closes while the worker cannot work."""

from __future__ import annotations

import time

from sutazai_runtime.clients.broker.connection import PAUSE_SECONDS, BrokerConnection
from sutazai_runtime.clients.heartbeat import Heartbeat
from sutazai_runtime.core.watchdog import Watchdog, WatchdogSettings


class SupervisedConnection(BrokerConnection):
    """A subclass calls `supervise` at the start of `worked`."""

    _heartbeat: Heartbeat | None = None
    _watchdog: Watchdog | None = None

    def run_supervised(self, heartbeat: Heartbeat) -> None:
        self._heartbeat, self._watchdog = heartbeat, Watchdog(WatchdogSettings.load().seconds)
        heartbeat.start(self.wake)
        self.run()

    def withdrawn(self) -> None:
        """Called repeatedly while other workers have this worker's messages."""

    def supervise(self) -> None:
        if self._must_withdraw():
            raise ConnectionAbortedError("this worker has given up its queues")

    def _must_withdraw(self) -> bool:
        if self._watchdog:
            self._watchdog.reset()
        return bool(self._heartbeat and self._heartbeat.reason)

    def _once(self) -> None:
        if self._must_withdraw():
            self.withdrawn()
            time.sleep(PAUSE_SECONDS)
        else:
            super()._once()
