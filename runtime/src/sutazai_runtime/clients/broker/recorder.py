"""Puts rows into the queue of the history, on a connection that does other things, too."""

from __future__ import annotations

import logging
import time
from collections import deque
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any

from amqp import Message
from amqp.exceptions import AMQPError, ChannelError, MessageNacked
from celery import Celery
from kombu.exceptions import OperationalError

from sutazai_runtime.clients.broker.failover import SILENCE_SECONDS, Silence
from sutazai_runtime.core.errors import Unavailable
from sutazai_runtime.core.routing import EXCHANGE

# The confirm timeout after a reconnection that did not help. Each reconnection counts as a delivery of the worker's tasks.
PATIENCE_SECONDS = 60.0
CONFIRM_SECONDS = 8.0
# What can't be kept is told of so seldom.
COMPLAINT_SECONDS = 60.0

log = logging.getLogger(__name__)


def message_with(rows: str) -> Message:
    return Message(rows, content_type="application/json", delivery_mode=2)


@dataclass
class Sent:
    unconfirmed: set[int]
    then: Callable[[], None]


class Recorder:
    """For the thread of a BrokerConnection. Without a queue it keeps nothing.

    What the broker doesn't take, because the queue is full or isn't there, is lost to the history: tasks don't wait for it.
    """

    def __init__(self, queue: str) -> None:
        self.queue = queue
        self._channel: Any = None
        self._number = 0
        self._sent: deque[Sent] = deque()
        self._silence, self._timed_out = Silence(), False
        self._lost, self._complained_at = 0, 0.0

    def opened(self, connection: Any) -> None:
        if not self.queue:
            return
        self._channel, self._number = connection.channel(), 0
        self._channel.events["basic_ack"].add(self._confirmed)
        self._channel.events["basic_nack"].add(self._refused)
        self._channel.events["basic_return"].add(self._returned)
        self._channel.confirm_select()

    def closed(self) -> None:
        """Nobody is told: what the rows came from is given out again, as nobody has acknowledged it."""
        self._channel = None
        self._sent.clear()

    @property
    def busy(self) -> bool:
        return bool(self._sent)

    def record(self, messages: Iterable[str], then: Callable[[], None]) -> None:
        """Calls `then` when the broker has the messages and all that were given before."""
        numbers = set()
        for rows in messages if self.queue else ():
            self._number += 1
            numbers.add(self._number)
            self._channel.basic_publish(message_with(rows), EXCHANGE, self.queue, mandatory=True)
        if not self._sent:
            self._silence.reset()
        self._sent.append(Sent(numbers, then))
        self._tell()

    def check(self) -> None:
        """Raises TimeoutError when RabbitMQ has stopped confirming messages."""
        limit = PATIENCE_SECONDS if self._timed_out else SILENCE_SECONDS
        if self._sent and self._silence.tick() > limit:
            self._timed_out = True
            raise TimeoutError(f"RabbitMQ has confirmed no history message for {limit:g} s")

    def _confirmed(self, number: int, multiple: bool) -> None:
        self._timed_out = False
        for sent in self._sent:
            if multiple:
                sent.unconfirmed = {each for each in sent.unconfirmed if each > number}
            else:
                sent.unconfirmed.discard(number)
        self._tell()

    def _refused(self, number: int, multiple: bool) -> None:
        self._complain("the queue is full")
        self._confirmed(number, multiple)

    def _returned(self, error: Exception, _exchange: str, _routing_key: str, _message: Message) -> None:
        """Its confirmation follows."""
        self._complain(f"{error}. Run sutazai.platform.messaging to apply rabbitmq_topology")

    def _complain(self, why: str) -> None:
        self._lost += 1
        if time.monotonic() - self._complained_at > COMPLAINT_SECONDS or not self._complained_at:
            self._complained_at = time.monotonic()
            log.error(
                "RabbitMQ has rejected %d history messages, so their tasks are missing from the history: %s",
                self._lost,
                why,
            )

    def _tell(self) -> None:
        while self._sent and not self._sent[0].unconfirmed:
            self._silence.reset()
            self._sent.popleft().then()


def record_now(app: Celery, queue: str, rows: str) -> None:
    """For Celery's workers, which have no connection of their own kind. Raises Unavailable when the broker may take it later."""
    try:
        # As in app.publish: a connection that is left by an exception isn't used again.
        with app.pool.acquire(block=True) as connection:
            app.amqp.Producer(connection, auto_declare=False).publish(
                rows,
                content_type="application/json",
                content_encoding="utf-8",
                exchange=EXCHANGE,
                routing_key=queue,
                delivery_mode=2,
                mandatory=True,
                confirm_timeout=CONFIRM_SECONDS,
            )
    except (ChannelError, MessageNacked) as error:
        log.error("RabbitMQ rejected a history message, so its task is missing from the history: %r", error)
    except (AMQPError, OperationalError, OSError) as error:
        raise Unavailable(f"the history queue is unreachable: {error!r}") from error
