"""Erases the platform's tasks and history rows from the dead-letter queue.

RabbitMQ cannot delete selected messages. So an erasure receives every message, acknowledges those in its scope, and returns the others by closing
its channel. They keep their expiry and are not lost, also if the worker crashes. Each return counts towards the queue's delivery limit, which the
role rabbitmq sets high enough.
"""

from __future__ import annotations

import json
import time
from collections import deque
from collections.abc import Iterator
from typing import Any

from amqp.exceptions import AccessRefused, NotFound, ResourceLocked
from celery import Celery

from sutazai_runtime.clients.broker.app import connected
from sutazai_runtime.clients.broker.recorder import CONFIRM_SECONDS, message_with
from sutazai_runtime.clients.task_keys import TENANT_HEADER
from sutazai_runtime.core.routing import EXCHANGE, IN_ORDER, UNORDERED
from sutazai_runtime.schemas.erasure import CannotErase, Scope
from sutazai_runtime.schemas.history import rows_in

# An erasure cannot see the messages that another one holds. This exclusive queue is released together with them, when the connection ends.
LOCK = "celery.erasure.lock"
LOCK_SECONDS = 120.0
READERS_SECONDS = 10.0
PAUSE_SECONDS = 0.1
PASSES = 4
# Limits the broker's memory for messages that are on their way.
BATCH = 100


def erase_dead_letters(app: Celery, queue: str, history_queue: str, scope: Scope) -> int:
    """Returns the number of deleted tasks and rows. The last pass reads the whole queue and finds none."""
    deleted = 0
    with connected(app) as connection:
        _lock(connection.channel())
        try:
            for _ in range(PASSES):
                with connection.channel() as channel:
                    unseen, found = max(_length(channel, queue), _ready(channel, queue)), 0
                    for message in _messages(channel, queue, unseen):
                        unseen -= 1
                        found += _erase(connection, message, history_queue, scope)
                if not found and unseen <= 0:
                    return deleted
                deleted += found
        except AccessRefused as error:
            raise CannotErase(
                f"the workers' RabbitMQ user cannot read the queue {queue}. "
                "Add the queue to the user's `read` permission in rabbitmq_users, and run sutazai.platform.site"
            ) from error
        except NotFound as error:
            raise CannotErase(
                f"RabbitMQ has no queue {queue}, or the queue is unavailable. Check the variable celery_dead_letters"
            ) from error
    raise CannotErase("the dead-letter queue changed during each check. Repeat the request")


def _attempts(seconds: float) -> Iterator[None]:
    deadline = time.monotonic() + seconds
    while True:
        yield
        if time.monotonic() > deadline:
            return
        time.sleep(PAUSE_SECONDS)


def _lock(channel: Any) -> None:
    for _ in _attempts(LOCK_SECONDS):
        try:
            channel.queue_declare(LOCK, exclusive=True, auto_delete=False)
        except ResourceLocked:
            continue  # py-amqp reopens the channel
        return
    raise CannotErase("another erasure is reading the dead-letter queue. Repeat the request later")


def _length(channel: Any, queue: str) -> int:
    """Waits until nobody holds a message. A quorum queue also counts a client that holds a message from basic.get as a consumer."""
    for _ in _attempts(READERS_SECONDS):
        found = channel.queue_declare(queue, passive=True)
        if not found.consumer_count:
            return int(found.message_count)
    raise CannotErase("another program is reading the dead-letter queue. Repeat the request when it has finished")


def _ready(channel: Any, queue: str) -> int:
    """The number of waiting messages. Unlike queue.declare, basic.get fails if the queue does not respond."""
    if (first := channel.basic_get(queue)) is None:
        return 0
    channel.basic_reject(first.delivery_tag, requeue=True)
    return int(first.delivery_info["message_count"]) + 1


def _is_drained(channel: Any, queue: str, own_consumers: int) -> bool:
    """A quorum queue that is slow or unavailable reports 0 messages and 0 consumers. So a count is valid only if it shows our consumers."""
    for _ in _attempts(READERS_SECONDS):
        found = channel.queue_declare(queue, passive=True)
        if found.consumer_count == own_consumers:
            return not found.message_count
    raise CannotErase("the dead-letter queue does not respond, or another program is reading it. Repeat the request")


def _messages(channel: Any, queue: str, expected: int) -> Iterator[Any]:
    """Yields the queue's messages, which stay unacknowledged. Adds a consumer for each batch, because basic.get is slow for quorum queues."""
    received: deque[Any] = deque()
    seen, capacity, heard_at = 0, 0, time.monotonic()
    channel.basic_qos(0, BATCH, False)
    while True:
        if seen >= capacity:
            channel.basic_consume(queue, callback=received.append)
            capacity += BATCH
        if not received:
            try:
                channel.connection.drain_events(timeout=PAUSE_SECONDS)
            except TimeoutError:
                # Fewer messages than expected are either still on their way, or have expired.
                is_over = seen >= expected or time.monotonic() - heard_at > READERS_SECONDS
                if is_over and _is_drained(channel, queue, capacity // BATCH) and not received:
                    return
        while received:
            yield received.popleft()
            seen, heard_at = seen + 1, time.monotonic()


def _erase(connection: Any, message: Any, history_queue: str, scope: Scope) -> int:
    """The number of tasks in the message that the scope covers. If there are any, the message is deleted."""
    headers = message.headers or {}
    if "task" in headers:
        covered = int(headers["task"] in (IN_ORDER, UNORDERED) and _covers_task(scope, headers, message.body))
    else:
        rows = rows_in(message.body) or []
        others = [row for row in rows if not scope.covers(row["tenant_id"], row["data"]["agent_id"], row["task_id"])]
        covered = len(rows) - len(others)
        if covered and others:
            # The writer inserts them, or rejects them again.
            with connection.channel() as channel:
                rest = message_with(json.dumps(others, separators=(",", ":")))
                channel.basic_publish(rest, EXCHANGE, history_queue, mandatory=True, confirm_timeout=CONFIRM_SECONDS)
    if covered:
        message.channel.basic_ack(message.delivery_tag)
    return covered


def _covers_task(scope: Scope, headers: dict[str, Any], body: str | bytes) -> bool:
    try:
        arguments = dict(json.loads(body)[1])
    except (ValueError, TypeError, LookupError, RecursionError):
        arguments = {}
    tenant = arguments.get("tenant_id", headers.get(TENANT_HEADER))
    return scope.covers(tenant, arguments.get("agent_id"), headers.get("id"))
