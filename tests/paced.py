"""Runs the failover probe's writers inside a test or a benchmark.

The probe's driver writes at a constant rate, which overloads a busy machine. Here, each client waits for its response.
"""

from __future__ import annotations

import dataclasses
import itertools
import math
import threading
import time
from collections.abc import Callable, Iterable
from typing import Any, Self

from ansible_collections.sutazai.platform.plugins.module_utils.failover.probe import Log, Writer
from ansible_collections.sutazai.platform.plugins.module_utils.failover.records import Series, Write
from ansible_collections.sutazai.platform.plugins.module_utils.failover.targets import NotAcknowledged


def require(acknowledged: object, reason: str) -> None:
    if not acknowledged:
        raise NotAcknowledged(reason)


class Paced:
    """Calls `send(number)`, or `send(number, connection)` with `connect`. A call that returns is acknowledged.

    NotAcknowledged and the `tolerated` exceptions fail one attempt. Any other stops the clients, and `stop` raises it.
    With `repeat`, a single client sends each number until it is acknowledged. Numbers continue after a restart.
    """

    def __init__(
        self,
        send: Callable[..., object],
        pause: float,
        *tolerated: type[Exception],
        connect: Callable[[], Any] | None = None,
        clients: int = 1,
        repeat: bool = False,
        pause_after_error: float | None = None,
        first: int = 0,
    ) -> None:
        self.send, self.connect, self.tolerated = send, connect, (NotAcknowledged, *tolerated)
        self.clients, self.pause, self.pause_after_error = clients, pause, pause_after_error or pause
        self.series, self.stopping = Series("paced"), threading.Event()
        self.acknowledged: dict[int, float] = {}  # number: time.monotonic() of the response
        self._number = self.acknowledged.__len__ if repeat else itertools.count(first).__next__
        self._threads: list[threading.Thread] = []
        self._crash: Exception | None = None

    def start(self) -> Self:
        self.stopping.clear()
        self._threads = [threading.Thread(target=self._run, args=(n,), daemon=True) for n in range(self.clients)]
        for thread in self._threads:
            thread.start()
        return self

    def stop(self, *_error: object) -> None:
        self.stopping.set()
        for thread in self._threads:
            thread.join(300)
            assert not thread.is_alive(), "A client hangs."
        if self._crash:
            raise self._crash

    __enter__, __exit__ = start, stop

    @property
    def running(self) -> bool:
        return bool(self._threads) and not self.stopping.is_set()

    def _run(self, client: int) -> None:
        writer, pause = self._writer(), self.pause * client / self.clients
        while not self.stopping.wait(pause):
            writer.attempt(self.series.name, number := self._number())
            pause = self.pause if number in self.acknowledged else self.pause_after_error
        writer.drop()

    def once(self) -> None:
        """Makes one attempt after `stop`."""
        writer = self._writer()
        writer.attempt(self.series.name, self._number())
        writer.drop()
        self.stop()

    def wait_for(self, more: int, seconds: float = 180) -> None:
        wanted, deadline = len(self.acknowledged) + more, time.monotonic() + seconds
        while len(self.acknowledged) < wanted:
            assert time.monotonic() < deadline and not self.stopping.wait(0.1), f"Too few writes: {self.errors[-3:]}"

    @property
    def errors(self) -> list[str]:
        return [write.error for write in self.series.writes if write.error]

    def lost(self, read: Callable[[], Iterable[int]]) -> list[int]:
        """The numbers that were acknowledged before `read` started, and that it does not return."""
        return dataclasses.replace(self.series, writes=list(self.series.writes), found=list(read())).lost

    def _writer(self) -> Writer:
        return Writer(lambda: _Session(self), _Log(self), math.inf, lambda _writer: None)

    def call(self, function: Callable[..., Any], *arguments: object) -> Any:
        try:
            return function(*arguments)
        except Exception as error:
            if not isinstance(error, self.tolerated):
                self._crash = error
                self.stopping.set()
            raise


class _Session:
    def __init__(self, paced: Paced) -> None:
        self.paced, self.connections = paced, [paced.call(paced.connect)] if paced.connect else []

    def write(self, series: str, number: int) -> None:
        self.paced.call(self.paced.send, number, *self.connections)

    def cut(self) -> None:
        """The clients have their own timeouts."""

    def close(self) -> None:
        for connection in self.connections:
            connection.close()


class _Log(Log):
    """Keeps the records in memory, with the times of time.monotonic()."""

    def __init__(self, paced: Paced) -> None:
        self.paced, self.start = paced, 0.0

    def put(self, kind: str, **entry: Any) -> None:
        del entry["series"]
        write = Write(**entry)
        if write.acknowledged:
            self.paced.acknowledged[write.number] = write.ended
        self.paced.series.writes.append(write)
