"""The platform's own tasks, put into an app by `register`; into that one alone, which Celery calls not shared. And what holds for all tasks."""

from __future__ import annotations

import contextlib
import functools
import math
import time
import uuid
from collections.abc import Callable, Mapping
from typing import Any

from celery import Celery, Task
from celery.exceptions import Ignore, Reject, SoftTimeLimitExceeded, TimeLimitExceeded
from celery.signals import task_postrun, task_prerun
from celery.utils.log import get_task_logger
from opentelemetry import context, trace
from opentelemetry.trace import SpanKind
from redis.exceptions import RedisError

from sutazai_runtime.clients import state as shared
from sutazai_runtime.clients.broker.recorder import record_now
from sutazai_runtime.clients.claims import Claim, Claimed
from sutazai_runtime.clients.erasure.marks import CleanupFailed, Submission, drop_erased, notice_command
from sutazai_runtime.clients.inference import backend_of, failed
from sutazai_runtime.clients.memory.passages import memory_of
from sutazai_runtime.clients.model_call import ModelCall
from sutazai_runtime.clients.result_budget import BudgetSettings, ResultBudget
from sutazai_runtime.clients.results import results_and_gaps
from sutazai_runtime.clients.streaming import Pieces, Superseded
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.clients.usage import budgets, presence
from sutazai_runtime.core import tracing
from sutazai_runtime.core.errors import TEMPORARY, InvalidRequest, Stopped, Unavailable, reason_of
from sutazai_runtime.core.routing import HEALTH, IN_ORDER, UNORDERED, TaskSettings
from sutazai_runtime.core.settings import InferenceSettings, MemorySettings, RedisSettings
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.embedding import EmbeddingRequest
from sutazai_runtime.schemas.history import row_of
from sutazai_runtime.schemas.memory import ForgetRequest, RecallRequest, SearchRequest, StoreRequest
from sutazai_runtime.schemas.task import Backend, TaskRequest
from sutazai_runtime.worker.answers import Answer, write_one
from sutazai_runtime.worker.chat_stream import ChatStream
from sutazai_runtime.worker.recorded import recorded_result
from sutazai_runtime.worker.supervision import Cancelled, supervised

log = get_task_logger(__name__)
# On a retry that only deletes the data of an erased task.
ERASED_HEADER = "sutazai_erased"
CANCELLED = {"status": "failed", "reason": "Cancelled: the client has left"}
TEMPORARY_ERRORS = (Unavailable, RedisError, Stopped, SoftTimeLimitExceeded, TimeLimitExceeded)
# For a result whose agent fails before it can delete it. Longer than a failover.
SINGLE_USE_SECONDS = 60
# The bounds of the time after which the copy of a running task is checked again.
SHORTEST_DELAY_SECONDS, LONGEST_DELAY_SECONDS = 2, 30
# Each by an argument that the others don't have.
KINDS: dict[str, type[TaskRequest]] = {
    "chat": ChatRequest,
    "texts": EmbeddingRequest,
    "passages": StoreRequest,
    "limit": SearchRequest,
    "forget": ForgetRequest,
    "recall": RecallRequest,
}


class LostWorkers(Exception):
    """Whoever begins this task dies of it, it seems. The broker would throw it out after some more times, and nobody would say so."""


def deliveries_before(request: Any) -> int:
    """How often the broker has taken this task back. One that is repeated has the header of its former message, so that doesn't count."""
    again = (request.delivery_info or {}).get("redelivered")
    return int(request.get("x-delivery-count") or 0) if again else 0


def request_of(arguments: dict[str, Any]) -> TaskRequest:
    """What a queue has brought."""
    for name, kind in KINDS.items():
        if name in arguments:
            return kind.model_validate(arguments)
    return TaskRequest.model_validate(arguments)


def who_waits(request: Any) -> str:
    """The channel of the agent that published the task. Celery's own clients have something else there."""
    reply_to = request.get("reply_to") or ""
    return reply_to if reply_to.startswith(shared.ANSWERS) else ""


def failure(request: TaskRequest, keys: TaskKeys, error: BaseException) -> dict[str, Any]:
    """A chat or an embedding has a client that waits, and that may retry with the same idempotency key."""
    result = failed(request, reason_of(error))
    has_client = keys.origin and isinstance(request, ChatRequest | EmbeddingRequest)
    return {TEMPORARY: True, **result} if has_client and isinstance(error, TEMPORARY_ERRORS) else result


class Tools:
    """What tasks work with. Made in the worker's process that uses it: connections don't survive a fork."""

    def __init__(
        self, redis: RedisSettings, inference: InferenceSettings, memory: MemorySettings, history_queue: str = ""
    ) -> None:
        self._redis, self._inference, self._memory, self._history_queue = redis, inference, memory, history_queue

    @functools.cached_property
    def state(self) -> shared.State:
        return shared.State(shared.connect(self._redis))

    @functools.cached_property
    def backend(self) -> Backend:
        return backend_of(self._inference, memory_of(self._memory))

    @functools.cached_property
    def budget(self) -> ResultBudget:
        return ResultBudget(self.state, BudgetSettings.load())

    def earlier_result(self, request: TaskRequest, keys: TaskKeys) -> dict[str, Any] | None:
        """`write_one` confirms that the replicas have it. Vectors are computed again instead of read from the history."""
        results, gaps = results_and_gaps(self.state.unconfirmed, [keys])
        if gaps and not isinstance(request, EmbeddingRequest):
            return recorded_result(self.state, keys)
        return results.get(keys)

    def generate(
        self,
        request: TaskRequest,
        keys: TaskKeys,
        channel: str,
        repeated: bool,
        accepted: Callable[[], None] = lambda: None,
    ) -> dict[str, Any]:
        """The task's result. A client's mistake is a result too, so that it leaves no dead letter."""
        pieces = Pieces(self.state, keys.task_id, channel, keys.tenant if keys.scoped else None)
        with contextlib.closing(pieces):
            # For a retry, the conversation's usual server may be the cause of the failure.
            call = ModelCall(accepted=accepted, route=uuid.uuid4().hex if repeated else "")
            stream = ChatStream(pieces, call, request, keys.origin)
            try:
                result = stream.completed(supervised(self.state, self.backend, request, keys, stream.tell, call))
            except InvalidRequest as error:
                return failure(request, keys, error)
            pieces.finish()
            return result

    def store(self, answer: Answer) -> Mapping[str, Any] | None:
        """Returns the stored result. A temporary failure is only reported to the waiting agent."""
        if not answer.value.get(TEMPORARY):
            stored = write_one(self.state, answer)
            if answer.keys.origin and answer.keys.origin.single_use:
                self.state.unconfirmed.run(["EXPIRE", answer.keys.answer, SINGLE_USE_SECONDS])
            elif answer.is_last_task and answer.keys.scoped and "vectors" in stored:
                self.budget.add({answer.keys: sum(len(vector) + 3 for vector in stored["vectors"])})
            return stored
        commands = budgets.finish_commands(answer.keys.origin, budgets.charge_for(answer.value))
        if answer.channel:
            commands.append(notice_command(answer.keys, answer.channel, answer.value, math.inf))
        for command in (*commands, presence.dismiss_command(answer.keys)):
            self.state.run(command)
        return None

    def release(self, keys: TaskKeys, channel: str, cancelled: Cancelled) -> None:
        """Frees the leases of a cancelled task, and its reserved tokens unless the model has used some."""
        for command in budgets.finish_commands(keys.origin, None if cancelled.started else 0):
            self.state.run(command)
        if channel:
            self.state.run(notice_command(keys, channel, CANCELLED, keys.submitted_at or 0))

    def record(self, app: Celery, task_id: str, request: TaskRequest, answer: Mapping[str, Any]) -> None:
        """For the history, if there is one."""
        row = (
            row_of(task_id, request, answer, tracing.traceparent(trace.get_current_span()))
            if self._history_queue
            else None
        )
        if row:
            record_now(app, self._history_queue, f"[{row}]")


@task_prerun.connect  # type: ignore[untyped-decorator]  # Celery has no types
def enter(task: Task, **_more: object) -> None:
    """The trace of who published the task: also what Celery logs of it is in there."""
    came_with = tracing.came_with({name: task.request.get(name) or "" for name in tracing.HEADERS})
    task.request.outside = context.attach(came_with)


@task_postrun.connect  # type: ignore[untyped-decorator]  # Celery has no types
def leave(task: Task, **_more: object) -> None:
    context.detach(task.request.outside)


def register(app: Celery, settings: TaskSettings, tools: Tools) -> None:
    class Inference(Task):  # type: ignore[misc]  # Celery has no types
        """Repeated with growing pauses while something it needs is away."""

        autoretry_for = (Unavailable, RedisError)
        max_retries = settings.retries
        retry_backoff = 1
        retry_backoff_max = settings.longest_pause_seconds
        retry_jitter = True

        def drop_if_erased(self, task_id: str, request: TaskRequest, last: bool = True) -> bool:
            """Whether the task was erased. Then it must leave no result, history row or dead letter."""
            submitted_at = TaskKeys.of(task_id, self.request, request).submitted_at
            submission = Submission(task_id, request, submitted_at, who_waits(self.request))
            try:
                self.request.erased = bool(drop_erased(tools.state, tools.backend.memory, [submission], last))
            except Exception as error:
                if not (isinstance(error, CleanupFailed) or self.request.get(ERASED_HEADER)):
                    raise
                self.request.erased = True
                self.clean_up_later(error)
            return bool(self.request.erased)

        def clean_up_later(self, error: Exception) -> None:
            """Celery's `retry` would make a dead letter after the last attempt, or if it cannot publish."""
            request = self.request
            if request.retries < settings.retries:
                # Celery, kombu, amqp and the sockets below have an exception each.
                with contextlib.suppress(Exception):
                    self.signature_from_request(
                        retries=request.retries + 1,
                        countdown=min(2**request.retries, settings.longest_pause_seconds),
                        headers={**(request.headers or {}), ERASED_HEADER: True},
                    ).apply_async()
                    return
            log.error("the erased task %s may have left data. Repeat the erasure: %r", request.id, error)

        def check_later(self, request: TaskRequest, keys: TaskKeys) -> None:
            """Queues a copy of a task that another worker runs, in case that attempt ends without a result. No error here may fail that attempt."""
            age = time.time() - (keys.submitted_at or 0)
            delay = min(max(age / 4, SHORTEST_DELAY_SECONDS), LONGEST_DELAY_SECONDS)
            # The copy checks again.
            with contextlib.suppress(Exception):
                if self.drop_if_erased(self.request.id, request):
                    return
            try:
                self.signature_from_request(countdown=delay).apply_async()
            # Celery, kombu, amqp and the sockets below have an exception each.
            except Exception as error:
                # This message may be the task's only one: the other worker's was redelivered if it lost its connection.
                raise Reject(error, requeue=True) from error

        def on_failure(self, exc: Exception, task_id: str, args: object, kwargs: dict[str, Any], einfo: object) -> None:
            request = request_of(kwargs)
            with contextlib.suppress(RedisError):
                if self.drop_if_erased(task_id, request):
                    return
            keys = TaskKeys.of(task_id, self.request, request)
            answer = tools.store(Answer(keys, failure(request, keys, exc), who_waits(self.request)))
            try:
                if answer and not self.drop_if_erased(task_id, request):
                    tools.record(app, task_id, request, answer)
            except Unavailable as error:
                log.error("cannot record the failed task %s in the history: %s", task_id, error)

    def infer(task: Inference, **arguments: Any) -> None:
        with tracing.span("work", SpanKind.CONSUMER, task=task.name, id=task.request.id):
            task_id, channel = task.request.id, who_waits(task.request)
            request = request_of(arguments).model_copy(update={"task_id": task_id})
            if task.drop_if_erased(task_id, request, last=False):
                return
            keys = TaskKeys.of(task_id, task.request, request)
            earlier = tools.earlier_result(request, keys)
            claim = Claim(tools.state, keys)
            try:
                with contextlib.nullcontext(False) if earlier else claim.held() as waited:
                    earlier = tools.earlier_result(request, keys) if waited else earlier
                    value = earlier or tools.generate(
                        request, keys, channel, task.request.retries > 0, claim.generating
                    )
                    # Otherwise a later task with the same ID could take this result. If Redis is down, `write_one` waits for it.
                    with contextlib.suppress(RedisError):
                        if task.drop_if_erased(task_id, request, last=False):
                            return
                    answer = tools.store(Answer(keys, value, channel, is_last_task=not earlier))
                if answer and not task.drop_if_erased(task_id, request):
                    # If this fails, the task is retried and finds its result.
                    tools.record(app, task_id, request, answer)
            except Cancelled as cancelled:
                log.info("cancelled the task %s, because its client has left", task_id)
                tools.release(keys, channel, cancelled)
                task.drop_if_erased(task_id, request)
            except (Claimed, Superseded):
                task.check_later(request, keys)
            except Exception:
                if not task.drop_if_erased(task_id, request):
                    raise

    for name in (IN_ORDER, UNORDERED):
        app.task(infer, base=Inference, bind=True, name=name, shared=False)

    @app.task(name=HEALTH, shared=False)  # type: ignore[untyped-decorator]  # Celery has no types
    def check() -> None:
        """That a worker takes tasks of this queue and reaches Redis."""
        tools.state.client.ping()


def limit_deliveries(app: Celery, settings: TaskSettings) -> None:
    """Of all the app's tasks; for a worker, which knows them all.

    Tasks of other packages often have a base of their own, for its `on_failure`, and none of the app's (`task_cls`). So this class is put before each
    task's own.
    """

    class Limited(Task):  # type: ignore[misc]  # Celery has no types
        def before_start(self, task_id: str, args: object, kwargs: dict[str, Any]) -> None:
            """An error here is the task's failure, but isn't repeated as one of `run` may be: each repetition would be counted anew."""
            if (times := deliveries_before(self.request)) >= settings.deliveries:
                if self.name in (IN_ORDER, UNORDERED) and self.drop_if_erased(task_id, request_of(kwargs)):
                    raise Ignore
                raise LostWorkers(
                    f"gave up after {times} deliveries: each time, the worker crashed (possibly out of memory) or lost its connection to RabbitMQ"
                )
            super().before_start(task_id, args, kwargs)

    for task in app.tasks.values():
        own = type(task)
        task.__class__ = type(own.__name__, (Limited, own), {"__module__": own.__module__, "__doc__": own.__doc__})
