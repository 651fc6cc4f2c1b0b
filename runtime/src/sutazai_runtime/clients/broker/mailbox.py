"""The remote control queues of Celery's workers, and of our own programs that respond to `celery inspect ping`."""

from __future__ import annotations

import uuid
from typing import Any

from celery import Celery
from celery.app import control
from kombu import pidbox
from kombu.entity import Queue


class Mailbox(pidbox.Mailbox):
    """A queue for each connection: the former one's is locked until the broker has noticed that it is gone."""

    def get_queue(self, hostname: str) -> Any:
        name = f"{hostname}.{uuid.uuid4().hex}.{self.namespace}.pidbox"
        return Queue(name, exchange=self.exchange, durable=False, exclusive=True, auto_delete=True)  # type: ignore[no-untyped-call]  # kombu has no types


class Control(control.Control):  # type: ignore[misc]  # celery has no types
    """Celery reuses one queue name after a reconnection. RabbitMQ's cleanup of the old queue can then remove the new queue's binding."""

    Mailbox = Mailbox


def answer_pings(app: Celery, connection: Any, name: str) -> None:
    mailbox = Mailbox(app.conf.control_exchange, "fanout", connection, serializer="json")  # type: ignore[no-untyped-call]  # kombu has no types
    answers = {"ping": lambda _: {"ok": "pong"}}
    mailbox.Node(name, channel=connection.channel(), handlers=answers).listen()  # type: ignore[no-untyped-call]  # the same
