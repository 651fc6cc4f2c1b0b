"""Consumes one partition, and moves a tenant's backlog out of the way of the other tenants.

RabbitMQ delivers a queue in order, and the worker may hold only a few unacknowledged tasks. When slow tasks fill that window, the tenant with most of
them gets one of the partition's backlog queues. All tasks of that tenant then pass through its backlog queue, until that queue is empty.

These rules keep the order, also after a crash, without any state outside RabbitMQ:

- A backlog queue has the tasks of one tenant, and all of them are older than that tenant's tasks in the partition queue. So running tasks move too.
- A task is acknowledged in the partition queue after RabbitMQ has confirmed its copy. A duplicate finds the stored result and does not run.
- Only the partition's active consumer consumes the backlog queues. It starts no task of the partition queue before it knows their tenants.
"""

from __future__ import annotations

import itertools
import logging
import uuid
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from typing import Any

from amqp import Message
from amqp.exceptions import AccessRefused, NotFound

from sutazai_runtime.core.partitioning import backlog_name
from sutazai_runtime.core.routing import EXCHANGE
from sutazai_runtime.worker.delivery import Delivery

# A tenant gets a backlog queue when the window is full and a task has been in it for this time. Moving faster tasks would take longer than running them.
SLOW_SECONDS = 0.1
# How often a standby worker checks the backlog queues.
STANDBY_SECONDS = 5.0
# After RabbitMQ has rejected a copy.
RETRY_SECONDS = 1.0
# How long a backlog queue may withhold a confirmed message from a worker that holds none of its tasks.
RETURN_SECONDS = 10.0
# Identifies a copy or a marker: the channel that published it, and its number on that channel.
COPY_HEADER = "sutazai_copy"
# The AMQP type of a message without a task.
MARKER = "sutazai.marker"

log = logging.getLogger("sutazai_runtime.partitions")


@dataclass(eq=False)
class Backlog:
    """A backlog queue. The numbers are publisher sequence numbers."""

    name: str
    tenant: int | None = None
    unconfirmed: dict[int, Delivery | None] = field(default_factory=dict)  # the originals; None for a marker
    confirmed: int = 0
    received: int = 0
    closing: int = 0  # the marker that was published when the queue was empty
    missing_since: float | None = None
    retry_at: float = 0.0  # set once RabbitMQ has rejected a message

    @property
    def known(self) -> bool:
        """Whether the first task has shown the tenant, or the marker has shown that there is none."""
        return bool(self.tenant or self.received)


@dataclass(eq=False)
class Receipt:
    """What is needed to acknowledge a delivery."""

    tag: int | None  # None while the task is moving
    dead: bool | None = None  # set if the task finished meanwhile


@dataclass(eq=False)
class Partition:
    """Lives as long as its channel. Closing the channel returns all unacknowledged tasks before the next worker gets any; cancelling a consumer does not."""

    name: str
    connection: Any
    window: int
    parse: Callable[[Any, str], Delivery]
    clock: Callable[[], float]
    use_backlogs: bool
    #: Whether this worker is the active consumer. RabbitMQ shows that only by delivering a message.
    here: bool = False
    _held: dict[Delivery, Receipt] = field(default_factory=dict)  # in the order of their arrival
    _backlogs: list[Backlog] | None = None  # None until this worker has taken over the partition
    _awaited: dict[int, Delivery] = field(default_factory=dict)  # started tasks, by the numbers of their copies
    _id: str = field(default_factory=lambda: uuid.uuid4().hex)
    _published: int = 0
    _check_at: float = 0.0
    _names: list[str] = field(default_factory=list)  # of the backlog queues
    _channel: Any = None

    def open(self) -> None:
        self._names = self._find_backlogs()
        self._channel = self.connection.channel()
        self._channel.events["basic_ack"].add(self._confirmed)
        self._channel.events["basic_nack"].add(self._rejected)
        self._channel.events["basic_return"].add(self._returned)
        self._channel.confirm_select()
        self._channel.basic_qos(0, self.window, False)
        self._channel.basic_consume(self.name, self.name, callback=partial(self._delivered, None))

    def close(self) -> None:
        self._channel.close()

    # Tasks ---------------------------------------------------------------------------------------

    def waiting(self) -> list[Delivery]:
        """The tasks that may start, in the order of each queue."""
        if self._backlogs is None or not self._held:
            return []
        known = all(backlog.known for backlog in self._backlogs)
        moving = {backlog.tenant for backlog in self._backlogs}
        return [
            each
            for each in self._held
            if not each.started and (each.outcome or each.queue != self.name or (known and each.tenant not in moving))
        ]

    @property
    def queues(self) -> list[str]:
        return [self.name, *self._names]

    def holds(self, delivery: Delivery) -> bool:
        return delivery in self._held

    @property
    def busy(self) -> bool:
        """Whether a started task is not finished yet."""
        return any(each.started and receipt.dead is None for each, receipt in self._held.items())

    @property
    def full(self) -> bool:
        if len(self._held) < self.window:
            return False
        return sum(each.queue == self.name for each in self._held) >= self.window

    @property
    def may_move(self) -> bool:
        """Whether the passing of SLOW_SECONDS can give `move` something to do."""
        return self.full or any(each.tenant and self._movable(each.tenant) for each in self._backlogs or ())

    def finish(self, delivery: Delivery, dead: bool) -> None:
        """Acknowledges the task, or makes it a dead letter."""
        receipt = self._held[delivery]
        if receipt.tag is None:
            receipt.dead = dead
            return
        del self._held[delivery]
        if dead:
            self._channel.basic_reject(receipt.tag, requeue=False)
        else:
            self._channel.basic_ack(receipt.tag)

    def _delivered(self, backlog: Backlog | None, message: Any) -> None:
        self.here, number = True, self._number_of(message)
        if backlog:
            backlog.received, backlog.missing_since = number or backlog.received, None
        if message.properties.get("type") == MARKER:
            self._channel.basic_ack(message.delivery_tag)
        elif backlog and (started := self._awaited.pop(number, None)):
            started.queue = backlog.name
            self._attach(started, message.delivery_tag)
        else:
            delivery = self.parse(message, backlog.name if backlog else self.name)
            self._held[delivery] = Receipt(message.delivery_tag)
            if backlog and delivery.request and not backlog.known:
                backlog.tenant = delivery.tenant

    def _attach(self, delivery: Delivery, tag: int) -> None:
        receipt = self._held[delivery]
        receipt.tag = tag
        if receipt.dead is not None:
            self.finish(delivery, receipt.dead)

    # Taking over ---------------------------------------------------------------------------------

    def check(self) -> bool:
        """Takes over the partition, or does a standby worker's check. Returns whether it waited for RabbitMQ: other messages can arrive meanwhile."""
        if self.here and self._backlogs is None:
            self._take_over()
            return True
        if self.here or not self._names or self.clock() < self._check_at:
            return False
        self._check_at = self.clock() + STANDBY_SECONDS
        # After a failover, the partition queue can be empty. Its new active consumer needs a message to notice its role.
        if any(self._channel.queue_declare(name, passive=True).message_count for name in self._names):
            self._publish(self.name, None)
        return True

    def _find_backlogs(self) -> list[str]:
        """rabbitmq_topology numbers the backlog queues from 0."""
        names: list[str] = []
        if self.use_backlogs:
            with self.connection.channel() as channel:
                for number in itertools.count():
                    try:
                        names.append(channel.queue_declare(backlog_name(self.name, number), passive=True).queue)
                    except (NotFound, AccessRefused):
                        break
        return names

    def _take_over(self) -> None:
        # The previous worker may have used backlog queues that were created after this worker connected.
        self._names = self._find_backlogs()
        self._backlogs = [Backlog(name) for name in self._names]
        if not self._backlogs:
            log.warning("the queue %s has no backlog queues, so one tenant's backlog delays other tenants", self.name)
        for backlog in self._backlogs:
            self._channel.basic_consume(backlog.name, backlog.name, callback=partial(self._delivered, backlog))

    # Moving --------------------------------------------------------------------------------------

    def move(self) -> None:
        """Releases empty backlog queues, assigns a free one, and publishes the next copies."""
        for backlog in self._backlogs or ():
            self._check_deliveries(backlog)
            if backlog.retry_at and (backlog.unconfirmed or self.clock() < backlog.retry_at):
                continue
            if not backlog.confirmed:
                # The return of this marker proves that the queue has no older message. A message count does not: it is 0 during a leader election.
                if not backlog.unconfirmed:
                    self._send(backlog, None)
            elif backlog.tenant:
                if not self._releasing(backlog):
                    self._copy(backlog)
            elif self.full and self._is_empty(backlog):
                backlog.tenant = self._blocking_tenant()
                self._copy(backlog)

    def _check_deliveries(self, backlog: Backlog) -> None:
        """After a network fault, another worker can be the backlog queue's active consumer. Reconnecting passes the partition on to that worker."""
        if backlog.received >= backlog.confirmed or any(each.queue == backlog.name for each in self._held):
            backlog.missing_since = None
        elif backlog.missing_since is None:
            backlog.missing_since = self.clock()
        elif self.clock() - backlog.missing_since > RETURN_SECONDS:
            raise TimeoutError(f"the backlog queue {backlog.name} has delivered nothing for {RETURN_SECONDS:g} s")

    def _is_empty(self, backlog: Backlog) -> bool:
        arrived = not backlog.unconfirmed and backlog.received >= backlog.confirmed
        return arrived and all(each.queue != backlog.name for each in self._held)

    def _releasing(self, backlog: Backlog) -> bool:
        """An empty queue is free when a marker has followed its acknowledgements. Until then, a crash could bring the tenant's tasks back."""
        if backlog.closing:
            if not backlog.unconfirmed and backlog.received >= backlog.closing:
                backlog.tenant, backlog.closing = None, 0
        elif self._is_empty(backlog):
            backlog.closing = self._published + 1
            self._send(backlog, None)
        else:
            return False
        return True

    def _copy(self, backlog: Backlog) -> None:
        """Copies nothing while the queue's last tasks finish quickly, so that a tenant with fast tasks leaves the queue again."""
        if not backlog.tenant or not (movable := self._movable(backlog.tenant)):
            return
        held = [each for each in self._held if each.queue == backlog.name]
        has_more = len(held) >= self.window and backlog.received < backlog.confirmed
        if not has_more and not any(map(self._is_slow, (movable[0], *held))):
            return
        # Publishing runs callbacks, which can finish a task or report a rejection.
        while movable := self._movable(backlog.tenant):
            self._send(backlog, movable[0])
            if backlog.retry_at:
                return  # one at a time near a length limit, so that no copy overtakes a rejected one

    def _is_slow(self, delivery: Delivery) -> bool:
        return self.clock() - delivery.received_at >= SLOW_SECONDS

    def _send(self, backlog: Backlog, delivery: Delivery | None) -> None:
        # Before publishing, because py-amqp runs the callbacks of pending messages when it publishes.
        backlog.unconfirmed[self._published + 1] = delivery
        if delivery:
            self._held[delivery].tag = None
            if delivery.started:
                self._awaited[self._published + 1] = delivery
        self._publish(backlog.name, delivery.message if delivery else None)

    def _movable(self, tenant: int | None = None) -> list[Delivery]:
        return [
            each
            for each, receipt in self._held.items()
            if each.queue == self.name and receipt.tag and not each.outcome and tenant in (None, each.tenant)
        ]

    def _blocking_tenant(self) -> int | None:
        backlogs = self._backlogs or []
        if not all(backlog.known for backlog in backlogs):
            return None
        moving = {backlog.tenant for backlog in backlogs}
        blocking = [each for each in self._movable() if each.tenant not in moving]
        if not blocking or not self._is_slow(blocking[0]):
            return None
        return Counter(each.tenant for each in blocking).most_common(1)[0][0]

    def _publish(self, queue: str, original: Any) -> None:
        """Publishes a copy of a message, or a marker. Neither has a priority, which would change their order."""
        self._published += 1
        properties, headers = {"type": MARKER}, {}
        if original is not None:
            kept = ("content_type", "content_encoding", "correlation_id", "reply_to")
            properties = {name: value for name, value in original.properties.items() if name in kept}
            # RabbitMQ writes the headers x-*, and routes by CC and BCC.
            headers = {
                name: value
                for name, value in original.headers.items()
                if not name.startswith("x-") and name not in ("CC", "BCC")
            }
        headers[COPY_HEADER] = f"{self._id} {self._published}"
        body = "" if original is None else original.body
        message = Message(body, application_headers=headers, delivery_mode=2, **properties)
        self._channel.basic_publish(message, EXCHANGE, queue, mandatory=True)

    def _number_of(self, message: Any) -> int:
        """0 for a message that this channel did not publish."""
        publisher, _, number = str((message.headers or {}).get(COPY_HEADER)).partition(" ")
        return int(number) if publisher == self._id else 0

    def _settled(self, last: int, multiple: bool) -> list[tuple[Backlog, int, Delivery | None]]:
        return [
            (backlog, number, backlog.unconfirmed.pop(number))
            for backlog in self._backlogs or ()
            for number in list(backlog.unconfirmed)
            if number == last or (multiple and number < last)
        ]

    def _confirmed(self, last: int, multiple: bool) -> None:
        for backlog, number, delivery in self._settled(last, multiple):
            backlog.confirmed = max(backlog.confirmed, number)
            if delivery:
                self._channel.basic_ack(delivery.message.delivery_tag)
                if not delivery.started:
                    del self._held[delivery]

    def _rejected(self, last: int, multiple: bool, reason: str = "the queue is full") -> None:
        for backlog, number, delivery in self._settled(last, multiple):
            log.warning("cannot publish to the backlog queue %s, retrying: %s", backlog.name, reason)
            backlog.closing, backlog.retry_at = 0, self.clock() + RETRY_SECONDS
            if delivery:
                self._awaited.pop(number, None)
                self._attach(delivery, delivery.message.delivery_tag)

    def _returned(self, _error: Exception, _exchange: str, _routing_key: str, message: Any) -> None:
        """A confirmation follows, although no queue has the message."""
        reason = f"the queue is not bound to the exchange {EXCHANGE}. Run sutazai.platform.messaging to apply rabbitmq_topology"
        self._rejected(self._number_of(message), False, reason)
