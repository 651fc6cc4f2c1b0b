"""Publishing with many confirmations under way, for programs that are asyncio."""

from __future__ import annotations

import asyncio
import threading
import time
from collections import deque
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from amqp import Message
from amqp.exceptions import ChannelError
from celery import Celery
from kombu.serialization import dumps

from sutazai_runtime.clients.broker.app import CannotPublish
from sutazai_runtime.clients.broker.connection import BrokerConnection
from sutazai_runtime.core import tracing

# While no node can be reached, who asks is told so after this time.
REFUSE_SECONDS = 2.0
# For a message above 16 MiB, RabbitMQ closes the channel, which all requests share.
LARGEST_MESSAGE = 15 << 20


class NotConfirmed(Exception):
    """The broker may have the task, or not. It may be published again: an id has one answer."""


class Rejected(NotConfirmed):
    """The broker says that it doesn't take it."""


class TooLarge(Exception):
    """The task was not sent, because RabbitMQ would not take it."""


@dataclass
class Sending:
    message: Message
    exchange: str
    routing_key: str
    confirmed: asyncio.Future[None]
    asked_at: float = field(default_factory=time.monotonic)
    sent_at: float = 0.0
    returned: Exception | None = None


def message_of(
    app: Celery, task: str, task_id: str, arguments: Mapping[str, Any], reply_to: str, more_headers: Mapping[str, Any]
) -> tuple[Message, Any]:
    """As Celery sends it, and the queue that it goes to."""
    route = app.amqp.router.route({}, task, (), arguments)
    # The arguments aren't shown a second time, for people: prompts are long, and nobody's business.
    headers, properties, body, _ = app.amqp.as_task_v2(
        task_id, task, kwargs=arguments, reply_to=reply_to, argsrepr="()", kwargsrepr="{...}"
    )
    content_type, encoding, text = dumps(body, "json")  # type: ignore[no-untyped-call]  # kombu has no types
    message = Message(
        text,
        content_type=content_type,
        content_encoding=encoding,
        application_headers={**headers, **more_headers, **tracing.passed_on()},
        delivery_mode=2,
        priority=route["priority"],
        **properties,
    )
    return message, route["queue"]


class Publisher(BrokerConnection):
    """Sends at once whatever is asked for. What the broker hasn't confirmed when its connection ends is sent again by the next one."""

    def __init__(self, app: Celery, timeout_seconds: float) -> None:
        """After that time without any confirmation another node is tried."""
        super().__init__(app)
        self._timeout_seconds = timeout_seconds
        self._waiting: deque[Sending] = deque()
        self._sent: dict[int, Sending] = {}
        self._settled: list[tuple[Sending, Exception | None]] = []
        self._channel: Any = None
        self._number, self._heard_at = 0, 0.0
        self._thread = threading.Thread(target=self.run, name="publisher", daemon=True)

    def start(self) -> None:
        self._loop = asyncio.get_running_loop()
        self._thread.start()

    async def publish(
        self,
        task: str,
        task_id: str,
        arguments: Mapping[str, Any],
        reply_to: str,
        patience_seconds: float,
        headers: Mapping[str, Any] | None = None,
    ) -> None:
        """Returns when the broker has the task."""
        message, queue = message_of(self._app, task, task_id, arguments, reply_to, headers or {})
        if len(message.body) > LARGEST_MESSAGE:
            raise TooLarge(f"as a queued task, the request is larger than the limit of {LARGEST_MESSAGE} bytes")
        sending = Sending(message, queue.exchange.name, queue.routing_key, self._loop.create_future())
        self._waiting.append(sending)
        self.wake()
        try:
            await asyncio.wait_for(sending.confirmed, patience_seconds)
        except TimeoutError as error:
            raise NotConfirmed("RabbitMQ did not confirm the task in time") from error

    def close(self) -> None:
        """Waits for what is under way."""
        self.stop()
        if self._thread.is_alive():
            self._thread.join()

    # In the connection's thread ------------------------------------------------------------------------

    def opened(self, connection: Any) -> None:
        self._channel = connection.channel()
        self._channel.events["basic_ack"].add(self._confirmed)
        self._channel.events["basic_nack"].add(self._refused)
        self._channel.events["basic_return"].add(self._returned)
        self._channel.confirm_select()
        self._number = 0

    def worked(self) -> None:
        while self._waiting:
            sending = self._waiting.popleft()
            if sending.confirmed.done():
                continue  # nobody waits for it any more
            self._number += 1
            self._sent[self._number], sending.sent_at = sending, time.monotonic()
            self._channel.basic_publish(sending.message, sending.exchange, sending.routing_key, mandatory=True)
        self._tell()
        if self._sent:
            oldest = next(iter(self._sent.values())).sent_at
            if time.monotonic() - max(oldest, self._heard_at) > self._timeout_seconds:
                raise TimeoutError(f"RabbitMQ has confirmed no task for {self._timeout_seconds:g} s")

    def closed(self) -> None:
        self._channel = None
        self._waiting.extendleft(reversed(self._sent.values()))
        self._sent.clear()
        self._tell()

    def unreachable(self, error: Exception) -> None:
        kept = []
        while self._waiting:
            sending = self._waiting.popleft()
            if time.monotonic() - sending.asked_at > REFUSE_SECONDS:
                self._settled.append((sending, NotConfirmed(f"no RabbitMQ node is reachable: {error}")))
            else:
                kept.append(sending)
        self._waiting.extendleft(reversed(kept))
        self._tell()

    def finished(self) -> bool:
        return not self._sent and not self._waiting

    def _confirmed(self, number: int, multiple: bool, refusal: Exception | None = None) -> None:
        self._heard_at = time.monotonic()
        numbers = [each for each in self._sent if each <= number] if multiple else [number]
        for sending in map(self._sent.pop, numbers):
            self._settled.append((sending, sending.returned or refusal))

    def _refused(self, number: int, multiple: bool) -> None:
        self._confirmed(
            number, multiple, Rejected("RabbitMQ rejected the task because the queue is full or has no quorum")
        )

    def _returned(self, error: ChannelError, _exchange: str, _routing_key: str, message: Message) -> None:
        """There is no queue for it. Its confirmation follows."""
        for sending in self._sent.values():
            if sending.message.properties["correlation_id"] == message.properties["correlation_id"]:
                sending.returned = CannotPublish(
                    f"RabbitMQ has no queue for the task: {error}. Run sutazai.platform.messaging to apply rabbitmq_topology"
                )

    def _tell(self) -> None:
        if self._settled:
            settled, self._settled = self._settled, []
            self._loop.call_soon_threadsafe(settle, settled)


def settle(settled: list[tuple[Sending, Exception | None]]) -> None:
    for sending, error in settled:
        if sending.confirmed.done():
            continue
        if error:
            sending.confirmed.set_exception(error)
        else:
            sending.confirmed.set_result(None)
