"""Takes answered tasks from the queue and writes them into PostgreSQL. While that is away they stay in the queue.

A message is acknowledged when its rows are committed, so after a crash some are written again, which changes nothing.
"""

from __future__ import annotations

import functools
import logging
import threading
import time
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from celery import Celery

from sutazai_runtime.clients.broker.mailbox import answer_pings
from sutazai_runtime.clients.broker.recorder import Recorder
from sutazai_runtime.clients.history.database import Database
from sutazai_runtime.clients.result_budget import BudgetSettings, ResultBudget
from sutazai_runtime.clients.state import State
from sutazai_runtime.clients.supervised import SupervisedConnection
from sutazai_runtime.core import tracing
from sutazai_runtime.history.table import insert
from sutazai_runtime.schemas.history import halves_of, traces_of

MOST_MESSAGES = 32
MOST_BYTES = 8 << 20
PAUSE_SECONDS = 1.0
# After so long without a database messages go back to the queue: the broker would take them back after half an hour, and count that.
HOLD_SECONDS = 300.0
# How long a database that is away is waited for at the end.
STOP_SECONDS = 5.0

log = logging.getLogger("sutazai_runtime.history")


@dataclass(eq=False)
class Batch:
    messages: list[Any]
    bodies: list[str]
    since: float = field(default_factory=time.monotonic)
    refused: dict[str, str] = field(default_factory=dict)  # with the reason
    written: bool = False


class Writer(SupervisedConnection):
    def __init__(
        self, app: Celery, name: str, queue: str, database: Database, connect_redis: Callable[[], State]
    ) -> None:
        super().__init__(app)
        self._name, self._queue, self._database = name, queue, database
        self._state = functools.cache(connect_redis)  # Redis may be unavailable at the start
        settings = BudgetSettings.load()
        self._budget = functools.cache(lambda: ResultBudget(self._state(), settings))
        self._recorder = Recorder(queue)
        self._connection: Any = None
        self._channel: Any = None
        self._waiting: deque[Any] = deque()
        self._batch: Batch | None = None
        self._consumer = ""
        self._asked_to_stop_at = 0.0
        self._work, self._there_is_work = threading.Thread(target=self._write, daemon=True), threading.Event()

    def run(self) -> None:
        self._work.start()
        super().run()

    def stop(self) -> None:
        self._asked_to_stop_at = self._asked_to_stop_at or time.monotonic()
        super().stop()

    # In the connection's thread ------------------------------------------------------------------------

    def opened(self, connection: Any) -> None:
        self._connection = connection
        self._recorder.opened(connection)
        answer_pings(self._app, connection, self._name)
        log.info("consuming the queue %s", self._queue)

    def closed(self) -> None:
        self._connection = self._channel = None
        self._waiting.clear()
        self._recorder.closed()

    def worked(self) -> None:
        self.supervise()
        if self._batch and self._batch.written:
            self._settle(self._batch)
            self._batch = None
        self._recorder.check()
        if self._stopping.is_set():
            self._leave()
        elif not self._batch:
            self._take()
        elif self._channel and time.monotonic() - self._batch.since > HOLD_SECONDS:
            # What is under way is written nevertheless, and then once more, which changes nothing.
            self._waiting.clear()
            self._channel.close()
            self._channel = None

    def finished(self) -> bool:
        late = time.monotonic() - self._asked_to_stop_at > STOP_SECONDS
        return late or (not self._batch and not self._recorder.busy)

    def _take(self) -> None:
        if not self._channel:
            self._channel = self._connection.channel()
            self._channel.basic_qos(0, 2 * MOST_MESSAGES, False)
            self._consumer = self._channel.basic_consume(self._queue, callback=self._waiting.append)
        messages: list[Any] = []
        size = 0
        while self._waiting and len(messages) < MOST_MESSAGES and size < MOST_BYTES:
            messages.append(self._waiting.popleft())
            size += len(messages[-1].body)
        if messages:
            self._batch = Batch(messages, [text_of(message.body) for message in messages])
            self._there_is_work.set()

    def _leave(self) -> None:
        """Take no more; what isn't being written is given to others when this connection ends."""
        if self._channel and self._consumer:
            self._channel.basic_cancel(self._consumer)
            self._consumer = ""
        self._waiting.clear()

    def _settle(self, batch: Batch) -> None:
        for message, body in zip(batch.messages, batch.bodies, strict=True):
            if body not in batch.refused:
                self._acknowledge(message)
            elif halves := halves_of(body):
                # What is wrong in it keeps nothing else from being written.
                self._recorder.record(halves, functools.partial(self._acknowledge, message))
            else:
                log.warning("PostgreSQL rejected a history row, which is now a dead letter: %s", batch.refused[body])
                self._acknowledge(message, dead=True)

    def _acknowledge(self, message: Any, dead: bool = False) -> None:
        if message.channel is not self._channel:
            return  # it was given back, or came by a former connection: it comes again
        if dead:
            self._channel.basic_reject(message.delivery_tag, requeue=False)
        else:
            self._channel.basic_ack(message.delivery_tag)

    # In a thread of its own ----------------------------------------------------------------------

    def _write(self) -> None:
        while True:
            self._there_is_work.wait()
            self._there_is_work.clear()
            if self._batch:
                self._insert(self._batch)
                self.wake()

    def _insert(self, batch: Batch) -> None:
        complaint, repeated = "", any(message.delivery_info.get("redelivered") for message in batch.messages)
        while True:
            try:
                began = time.time_ns()
                batch.refused = insert(self._database, self._state(), batch.bodies, self._budget(), repeated)
                for body in batch.bodies:
                    for traceparent in traces_of(body) if body not in batch.refused else ():
                        tracing.happened("postgresql", began, tracing.came_with({"traceparent": traceparent}))
                batch.written = True
                if complaint:
                    log.info("writing the history to PostgreSQL works again")
                return
            # Also a table or a right that isn't there yet. Whatever it is, the messages are still the broker's.
            except Exception as error:
                repeated = True
                if str(error) != complaint:
                    complaint = str(error)
                    log.warning("cannot write the history to PostgreSQL, retrying: %s", complaint)
                time.sleep(PAUSE_SECONDS)


def text_of(body: str | bytes | memoryview) -> str:
    return body if isinstance(body, str) else bytes(body).decode(errors="replace")
