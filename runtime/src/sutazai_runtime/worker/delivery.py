"""A task that RabbitMQ has delivered to the partition worker."""

from __future__ import annotations

import json
import logging
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from opentelemetry import trace
from opentelemetry.trace import Span, SpanKind

from sutazai_runtime.clients.erasure.marks import Submission
from sutazai_runtime.clients.inference import failed
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.core import tracing
from sutazai_runtime.core.errors import InvalidRequest, reason_of
from sutazai_runtime.core.routing import IN_ORDER
from sutazai_runtime.schemas.task import TaskRequest
from sutazai_runtime.worker.scheduling import Task
from sutazai_runtime.worker.tasks import LostWorkers, deliveries_before, request_of, who_waits

log = logging.getLogger("sutazai_runtime.partitions")


@dataclass(frozen=True)
class Outcome:
    answer: Mapping[str, Any] | None  # None: there is nothing to store, for example because the task is retried
    dead: bool = False  # whether the message becomes a dead letter


class Headers(dict[str, Any]):
    """A message's headers, with the interface of Celery's requests."""

    delivery_info: Mapping[str, Any]


@dataclass(eq=False, kw_only=True)
class Delivery(Task):
    message: Any
    task_id: str
    channel: str  # of the agent that waits for the result
    retries: int
    span: Span
    keys: TaskKeys | None = None  # None if the task ID is invalid
    request: TaskRequest | None = None
    outcome: Outcome | None = None  # of a task that must not run
    started: bool = False
    began_at: float = 0.0

    @property
    def submission(self) -> Submission:
        assert self.request and self.keys
        return Submission(self.task_id, self.request, self.keys.submitted_at, self.channel)

    def failure(self, error: Exception | str) -> Outcome:
        """A client's mistake leaves no dead letter."""
        reason = error if isinstance(error, str) else reason_of(error)
        log.warning("the task %s failed: %s", self.task_id, reason)
        self.span.set_status(trace.StatusCode.ERROR, reason)
        answer = failed(self.request, reason) if self.request else {"status": "failed", "reason": reason}
        return Outcome(answer, dead=not isinstance(error, InvalidRequest))


def delivery_of(message: Any, queue: str, now: float, most_deliveries: int) -> Delivery:
    headers = Headers(message.headers or {}, reply_to=message.properties.get("reply_to"))
    headers.delivery_info = message.delivery_info
    task, task_id = str(headers.get("task")), str(headers.get("id"))
    span = tracing.tracer.start_span(
        "work",
        tracing.came_with({name: headers.get(name) or "" for name in tracing.HEADERS}),
        SpanKind.CONSUMER,
        {"sutazai.task": task, "sutazai.id": task_id},
    )
    delivery = Delivery(
        queue=queue,
        received_at=now,
        message=message,
        task_id=task_id,
        channel=who_waits(headers),
        retries=int(headers.get("retries") or 0),
        span=span,
    )
    try:
        delivery.keys = TaskKeys.of(task_id, headers, None)
    except ValueError as error:
        # Redis has no key for the result, so no client can wait for one.
        log.warning("rejecting a task with an invalid ID: %s", error)
        delivery.outcome = Outcome(None, dead=True)
        return delivery
    try:
        if task != IN_ORDER:
            raise ValueError(f"the partition worker runs only {IN_ORDER}, not {task}")
        delivery.request = request = request_of(json.loads(message.body)[1])
        delivery.keys = TaskKeys.of(task_id, headers, request)
        delivery.tenant, delivery.agent = request.tenant_id, request.agent_id
        if (times := deliveries_before(headers)) >= most_deliveries:
            raise LostWorkers(
                f"gave up after {times} deliveries: each time, the worker crashed or lost its connection to RabbitMQ"
            )
    except (ValueError, TypeError, LookupError, LostWorkers) as error:
        delivery.outcome = delivery.failure(error)
    return delivery
