"""`python -m sutazai_runtime.tasks.partitions`: one worker for many partitions, which runs only the platform's own tasks.

A Celery worker needs a process for each partition and several Redis round trips for each task. This worker handles the deliveries of all partitions
together, and writes their results in one round trip. Each running task has a thread.

backlog.py consumes the queues, scheduling.py chooses the tasks to start, and concurrency.py sets the limit.

The worker responds to `celery inspect ping`. On SIGTERM, it finishes its running tasks.
"""

from __future__ import annotations

import argparse
import functools
import logging
import math
import signal
import sys
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from celery import Celery
from opentelemetry import trace
from pydantic import ValidationError
from redis.exceptions import RedisClusterException, RedisError

from sutazai_runtime.clients.broker.app import GRACE_SECONDS, create_app
from sutazai_runtime.clients.broker.connection import PAUSE_SECONDS, TICK_SECONDS
from sutazai_runtime.clients.broker.mailbox import answer_pings
from sutazai_runtime.clients.broker.recorder import Recorder
from sutazai_runtime.clients.erasure.marks import drop_erased
from sutazai_runtime.clients.inference import backend_of
from sutazai_runtime.clients.memory.passages import memory_of
from sutazai_runtime.clients.results import results_and_gaps
from sutazai_runtime.clients.state import State, connect
from sutazai_runtime.clients.supervised import SupervisedConnection
from sutazai_runtime.core import tracing
from sutazai_runtime.core.errors import Unavailable
from sutazai_runtime.core.routing import IN_ORDER, TaskSettings
from sutazai_runtime.core.settings import (
    BrokerSettings,
    CannotStart,
    HistorySettings,
    InferenceSettings,
    MemorySettings,
    RedisSettings,
)
from sutazai_runtime.schemas.history import messages_of, row_of
from sutazai_runtime.schemas.task import Backend
from sutazai_runtime.worker.answers import Answer, Answers
from sutazai_runtime.worker.backlog import SLOW_SECONDS, Partition
from sutazai_runtime.worker.concurrency import ConcurrencyLimit, PoolSettings
from sutazai_runtime.worker.consumer import declare_pauses
from sutazai_runtime.worker.delivery import Delivery, Outcome, delivery_of
from sutazai_runtime.worker.health import heartbeat_of
from sutazai_runtime.worker.recorded import recorded_result
from sutazai_runtime.worker.scheduling import Key, to_start
from sutazai_runtime.worker.supervision import supervised

# The connection to the broker waits meanwhile.
REDIS_SECONDS, REDIS_RETRIES = 2.0, 1
# An erasure takes longer than this, so faster tasks need no check between running and storing their result.
ERASURE_SECONDS = 0.25
REDIS_ERRORS = (RedisError, RedisClusterException, OSError)

log = logging.getLogger("sutazai_runtime.partitions")


@dataclass
class Settled:
    """Tasks that have a stored result but are not acknowledged yet, and their history rows."""

    tasks: list[tuple[Partition, Delivery, Outcome]] = field(default_factory=list)
    rows: list[str] = field(default_factory=list)

    def finish(self) -> None:
        for partition, delivery, outcome in self.tasks:
            partition.finish(delivery, outcome.dead)


class Worker(SupervisedConnection):
    def __init__(
        self,
        app: Celery,
        name: str,
        queues: Sequence[str],
        settings: TaskSettings,
        connect_redis: Callable[[], State],
        backend: Backend,
        recorder: Recorder,
        concurrency: ConcurrencyLimit,
    ) -> None:
        super().__init__(app)
        self._name, self._queues, self._settings, self._backend = name, queues, settings, backend
        self._connect_redis, self._recorder, self._concurrency = connect_redis, recorder, concurrency
        self._limit_seconds = settings.time_limit_seconds + GRACE_SECONDS
        # The tasks that a queue has delivered may all be one agent's, and each may run up to the time limit.
        most = math.ceil(concurrency.most / settings.partitions)
        self._window = max(1, min(most, settings.held_seconds // self._limit_seconds))
        self._overdue_seconds = settings.held_seconds - self._window * self._limit_seconds
        self._partitions: list[Partition] = []
        self._use_backlogs = True
        # Until the result is stored. A task stays here when the connection is lost, so that its redelivery waits for it.
        self._started: dict[Key, Delivery] = {}
        self._found: deque[tuple[Delivery, Outcome]] = deque()  # appended by the tasks' threads
        self._unwritten: dict[Delivery, Outcome] = {}
        self._can_repeat = False
        self._redis_again_at = 0.0
        self._settled = Settled()

    @functools.cached_property
    def _state(self) -> State:
        """Connected when first needed: Redis may be down when the worker starts."""
        return self._connect_redis()

    @functools.cached_property
    def _answers(self) -> Answers:
        return Answers(self._state)

    # The broker ----------------------------------------------------------------------------------

    def opened(self, connection: Any) -> None:
        def parse(message: Any, queue: str) -> Delivery:
            return delivery_of(message, queue, time.monotonic(), self._settings.deliveries)

        for queue in self._queues:
            partition = Partition(queue, connection, self._window, parse, time.monotonic, self._use_backlogs)
            partition.open()
            self._partitions.append(partition)
        self._recorder.opened(connection)
        answer_pings(self._app, connection, self._name)
        log.info("consuming the queues %s", ", ".join(self._queues))

    def closed(self) -> None:
        """RabbitMQ redelivers all unacknowledged tasks."""
        self._recorder.closed()
        self._settled, self._partitions = Settled(), []

    def refused(self, error: Exception) -> None:
        """Stops using all backlog queues, because each further reconnect would count as a delivery of the prefetched tasks."""
        self._use_backlogs = False
        log.error(
            "tenants are not isolated until this worker restarts. Let its RabbitMQ user read and publish to the backlog queues: %s",
            error,
        )

    def unreachable(self, error: Exception) -> None:
        self.worked()

    def withdrawn(self) -> None:
        """Results that this worker stored later would be out of order."""
        self._started.clear()
        self._unwritten.clear()

    def finished(self) -> bool:
        return not (self._started or self._unwritten or self._settled.tasks or self._recorder.busy)

    def idle_seconds(self) -> float:
        return SLOW_SECONDS / 2 if any(partition.may_move for partition in self._partitions) else TICK_SECONDS

    def worked(self) -> None:
        self.supervise()
        leaving = self._stopping.is_set()
        self._give_up()
        for partition in () if leaving else self._partitions:
            if partition.check():
                self.wake()
            partition.move()
        if time.monotonic() < self._redis_again_at:
            return
        try:
            while self._collect_and_begin():
                self._write()
        except REDIS_ERRORS as error:
            # Nothing is lost: the broker has what isn't acknowledged.
            log.warning("cannot write task results to Redis, retrying: %r", error)
            self._redis_again_at = time.monotonic() + PAUSE_SECONDS
        self._acknowledge()
        self._recorder.check()
        if leaving:
            self._leave()

    def _leave(self) -> None:
        """Gives up each partition once none of its tasks is running here. Otherwise the next worker would overtake this one."""
        running = {delivery.queue for delivery in self._started.values()}
        for partition in list(self._partitions):
            if not partition.busy and running.isdisjoint(partition.queues):
                self._partitions.remove(partition)
                partition.close()

    # Tasks ---------------------------------------------------------------------------------------

    def _collect_and_begin(self) -> bool:
        """Returns whether there are results to write. The next tasks start first, so that the model server does not wait for Redis."""
        while self._found:
            delivery, outcome = self._found.popleft()
            if self._started.get(delivery.key) is delivery:
                self._unwritten[delivery] = outcome
        if not self._stopping.is_set():
            self._begin()
        return bool(self._found or self._unwritten)

    def _begin(self) -> None:
        waiting = []
        for partition in self._partitions:
            for delivery in partition.waiting():
                if delivery.outcome:
                    delivery.started, self._unwritten[delivery] = True, delivery.outcome
                else:
                    waiting.append(delivery)
        # The concurrency is that of all partitions. This worker has the share of the partitions that it is the active consumer of.
        here = sum(partition.here for partition in self._partitions)
        places = math.ceil(self._concurrency.now() * here / self._settings.partitions)
        if not waiting:
            return
        running = [delivery for delivery in self._started.values() if delivery not in self._unwritten]
        chosen = to_start(waiting, running, self._started, places, time.monotonic() - self._overdue_seconds)
        if not chosen:
            return
        known, gaps = results_and_gaps(self._state, [delivery.keys for delivery in chosen if delivery.keys])
        erased = self._drop_erased(chosen)
        for delivery in chosen:
            delivery.started, delivery.began_at = True, time.monotonic()
            self._started[delivery.key] = delivery
            if delivery in erased:
                self._found.append((delivery, Outcome(None)))
            elif delivery.keys in known:
                self._found.append((delivery, Outcome(known[delivery.keys])))
            else:
                threading.Thread(target=self._do_apart, args=(delivery, delivery.keys in gaps), daemon=True).start()

    def _drop_erased(self, deliveries: list[Delivery]) -> list[Delivery]:
        submissions = [each.submission for each in deliveries]
        dropped = drop_erased(self._state, self._backend.memory, submissions) if submissions else set()
        return [each for each, submission in zip(deliveries, submissions, strict=True) if submission in dropped]

    def _do(self, delivery: Delivery, had_result: bool = False) -> Outcome:
        assert delivery.request and delivery.keys
        try:
            with trace.use_span(delivery.span):
                request = delivery.request.model_copy(update={"task_id": delivery.task_id})
                recorded = recorded_result(self._state, delivery.keys) if had_result else None
                return Outcome(recorded or supervised(self._state, self._backend, request, delivery.keys))
        except (Unavailable, RedisError) as error:
            if delivery.retries < self._settings.retries and self._repeated(delivery):
                return Outcome(None)
            return delivery.failure(error)
        # Whatever a backend raises is this task's failure and nobody else's.
        except Exception as error:
            return delivery.failure(error)

    def _do_apart(self, delivery: Delivery, had_result: bool) -> None:
        self._found.append((delivery, self._do(delivery, had_result)))
        self.wake()

    def _repeated(self, delivery: Delivery) -> bool:
        """Returns whether RabbitMQ keeps the task until its next attempt. The task then runs after those that were queued behind it."""
        assert delivery.request and delivery.keys
        try:
            if not self._can_repeat:
                declare_pauses(self._app)
                self._can_repeat = True
            self._app.send_task(
                IN_ORDER,
                kwargs=delivery.request.model_dump(exclude={"task_id"}),
                task_id=delivery.task_id,
                retries=delivery.retries + 1,
                countdown=min(2**delivery.retries, self._settings.longest_pause_seconds),
                reply_to=delivery.channel,
                headers={**tracing.passed_on(), **delivery.keys.headers()},
            )
        # Celery, kombu, amqp and the sockets below have an exception each.
        except Exception as error:
            log.warning("cannot schedule a retry of the task %s: %r", delivery.task_id, error)
            return False
        return True

    def _give_up(self) -> None:
        """Fails the tasks that exceed the time limit. Their threads cannot be stopped, so their results are ignored."""
        limit = self._limit_seconds
        for late in list(self._started.values()):
            if time.monotonic() - late.began_at > limit and late not in self._unwritten:
                del self._started[late.key]
                self._unwritten[late] = late.failure(f"TimeLimitExceeded: the task ran longer than {limit} s")

    def _write(self) -> None:
        if not self._unwritten:
            return
        began = time.time_ns()
        results = [each for each, outcome in self._unwritten.items() if outcome.answer and each.request]
        # A later task with the same ID must not get an erased task's result.
        erased = self._drop_erased([each for each in results if time.monotonic() - each.began_at > ERASURE_SECONDS])
        written = self._answers.write(
            [
                Answer(delivery.keys, outcome.answer, delivery.channel, is_last_task=not outcome.dead)
                for delivery, outcome in self._unwritten.items()
                if outcome.answer and delivery.keys and delivery not in erased
            ]
        )
        erased += self._drop_erased([each for each in results if each not in erased])
        for delivery, outcome in self._unwritten.items():
            answer = written.earlier.get(delivery.keys, outcome.answer) if delivery.keys and outcome.answer else None
            if delivery in erased:
                outcome, answer = Outcome(None), None
            elif delivery.keys in written.refused:
                outcome = delivery.failure("cannot store the result: its Redis key holds a value of another type")
                answer = outcome.answer
            self._settle(delivery, outcome, answer)
            if delivery.span.is_recording():
                here = trace.set_span_in_context(delivery.span)
                tracing.happened("redis", began, here)
            delivery.span.end()
        self._unwritten.clear()

    def _settle(self, delivery: Delivery, outcome: Outcome, answer: Mapping[str, Any] | None) -> None:
        if self._started.get(delivery.key) is delivery:
            del self._started[delivery.key]
        partition = next((each for each in self._partitions if each.holds(delivery)), None)
        if partition is None:
            return  # it came by a former connection, and is redelivered
        self._settled.tasks.append((partition, delivery, outcome))
        if self._recorder.queue and answer and delivery.request:
            row = row_of(delivery.task_id, delivery.request, answer, tracing.traceparent(delivery.span))
            self._settled.rows += [row] if row else []

    def _acknowledge(self) -> None:
        """After RabbitMQ has confirmed the history rows. If this worker crashes earlier, the tasks are redelivered and recorded again."""
        if self._settled.tasks:
            settled, self._settled = self._settled, Settled()
            self._recorder.record(messages_of(settled.rows), settled.finish)


def worker_of(name: str, queues: Sequence[str]) -> Worker:
    settings, inference = TaskSettings.load(), InferenceSettings.load()
    redis = RedisSettings.load()
    hurried = {"timeout_seconds": min(redis.timeout_seconds, REDIS_SECONDS), "retries": REDIS_RETRIES}
    app, backend = create_app(settings, BrokerSettings.load()), backend_of(inference, memory_of(MemorySettings.load()))
    recorder = Recorder(HistorySettings.load().queue)
    concurrency = ConcurrencyLimit(PoolSettings.load(), least=settings.partitions, shared=True)

    def connect_redis() -> State:
        return State(connect(redis.model_copy(update=hurried)))

    return Worker(app, name, queues, settings, connect_redis, backend, recorder, concurrency)


def main(arguments: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(description="Run the tasks of several partition queues, in order for each agent.")
    parser.add_argument("-Q", "--queues", required=True, help="partition queues to consume, comma separated")
    parser.add_argument("-n", "--hostname", required=True, help="node name for `celery inspect ping`")
    parser.add_argument("--loglevel", default="INFO", help="log level (default: %(default)s)")
    given = parser.parse_args(arguments)
    tracing.name_in_logs()
    logging.basicConfig(level=given.loglevel, format="%(levelname)s %(name)s: %(message)s trace=%(trace)s")
    try:
        tracing.start("worker", tracing.TracingSettings.load())
        worker = worker_of(given.hostname, given.queues.split(","))
    except (CannotStart, ValidationError) as error:
        sys.exit(f"The worker cannot start: {error}")
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: worker.stop())
    worker.run_supervised(heartbeat_of(given.queues.split(",")))
    tracing.send()
