"""The Celery app: quorum queues that others declare, confirmed publishing, late acknowledgements, retries, dead letters."""

from __future__ import annotations

import random
import socket
import ssl
import time
import urllib.parse
from collections.abc import Mapping
from typing import Any

from amqp.exceptions import ChannelError
from celery import Celery
from celery.signals import before_task_publish
from kombu.entity import Exchange, Queue
from opentelemetry.trace import SpanKind

from sutazai_runtime.clients.broker import transport
from sutazai_runtime.clients.broker.failover import HEARTBEAT_SECONDS
from sutazai_runtime.clients.broker.mailbox import Control
from sutazai_runtime.clients.task_keys import SUBMITTED_HEADER
from sutazai_runtime.core import tracing
from sutazai_runtime.core.routing import EXCHANGE, IN_ORDER, UNORDERED, TaskSettings, checked, destination, unrouted
from sutazai_runtime.core.settings import BrokerSettings, CannotStart, host_and_port, read_secret

# Between the warning, which a task can answer, and the end of its process.
GRACE_SECONDS = 15
# A host without power says nothing: what was sent there and isn't acknowledged, or a silent connection, is given up after 8 s, not after a
# quarter of an hour.
SOCKET_SETTINGS = {
    socket.TCP_USER_TIMEOUT: 8000,
    socket.TCP_KEEPIDLE: 4,
    socket.TCP_KEEPINTVL: 2,
    socket.TCP_KEEPCNT: 2,
}
CONNECT_SECONDS = 2
# The key of SUTAZAI_TASKS_HELD_SECONDS in Celery's configuration.
HELD = "sutazai_held_seconds"


class CannotPublish(Exception):
    """The broker has no queue for the task. It was not taken."""


@before_task_publish.connect  # type: ignore[untyped-decorator]  # Celery has no types
def hide_arguments(sender: str, headers: dict[str, Any], **_more: object) -> None:
    """Celery copies a task's arguments into these headers, also for a retry. Flower stores them, where no erasure reaches them."""
    if sender in (IN_ORDER, UNORDERED):
        headers.update(argsrepr="()", kwargsrepr="{...}")


def broker_urls(settings: BrokerSettings) -> list[str]:
    """One for each node: when one is gone, the next is tried. Without the password (transport.py)."""
    user, vhost = (urllib.parse.quote(text, safe="") for text in (settings.username, settings.vhost))
    addresses = [host_and_port(node, "SUTAZAI_RABBITMQ_NODES") for node in settings.nodes]
    return [f"amqp://{user}@{host}:{port}/{vhost}" for host, port in addresses]


def configuration(settings: TaskSettings) -> dict[str, Any]:
    """Celery's settings, without the broker. Raises CannotStart for routes that lead nowhere."""
    queues = checked(settings)
    exchange = Exchange(EXCHANGE, type="topic", durable=True, no_declare=True)  # type: ignore[no-untyped-call]  # kombu has no types

    def route(
        name: str, _args: object, kwargs: Mapping[str, object], _options: object, **_more: object
    ) -> dict[str, Any]:
        found = destination(name, kwargs, settings, queues)
        return {"queue": found.queue, "priority": found.priority}

    return {
        # Queues. Celery sees that they are quorum queues by the argument alone: then it doesn't ask for a global prefetch limit, which
        # they don't have, and sends what is due later through queues of its own (celery_delayed_…) instead of holding it in a worker.
        "task_queues": [
            Queue(  # type: ignore[no-untyped-call]  # kombu has no types
                name,
                exchange,
                queue.routing_key,
                durable=True,
                no_declare=True,
                queue_arguments={"x-queue-type": "quorum"},
            )
            for name, queue in queues.items()
        ],
        "task_create_missing_queues": False,
        "task_default_queue": next(iter(queues)),
        "task_default_exchange": EXCHANGE,
        "task_default_exchange_type": "topic",
        "task_default_queue_type": "quorum",
        "task_routes": (route,),
        "worker_detect_quorum_queues": True,
        "broker_native_delayed_delivery_queue_type": "quorum",
        # A name, not an import: Celery loads it only in a worker.
        "worker_consumer": "sutazai_runtime.worker.consumer:Consumer",
        # Publishing. A task counts as taken when the queue's majority has it.
        "broker_transport_options": {"confirm_publish": True, "socket_settings": SOCKET_SETTINGS},
        "broker_connection_timeout": CONNECT_SECONDS,
        "broker_connection_retry_on_startup": True,
        "broker_connection_max_retries": None,
        "broker_heartbeat": HEARTBEAT_SECONDS,
        "broker_heartbeat_checkrate": HEARTBEAT_SECONDS,  # one check per second
        "task_publish_retry": True,
        "task_publish_retry_policy": {"max_retries": 3, "interval_start": 0.1, "interval_step": 0.5, "interval_max": 1},
        # Working. What a worker has when it dies is delivered again; what failed for good goes to the dead letters, also (by
        # request.py) what ran into the hard time limit.
        "task_acks_late": True,
        "task_reject_on_worker_lost": True,
        "task_acks_on_failure_or_timeout": False,
        "worker_prefetch_multiplier": 1,
        "worker_cancel_long_running_tasks_on_connection_loss": True,
        "task_time_limit": settings.time_limit_seconds + GRACE_SECONDS,
        "task_soft_time_limit": settings.time_limit_seconds,
        HELD: settings.held_seconds,
        # Answers are in Redis by the task's id (worker/answers.py), not in a result backend, which doesn't know Redis Cluster.
        "task_ignore_result": True,
        "task_serializer": "json",
        "accept_content": ["json"],
        "task_track_started": False,
        # Each is a message as dear as the task's own. Who follows tasks, as Flower does, has the workers send them.
        "worker_send_task_events": False,
        "enable_utc": True,
    }


def create_app(settings: TaskSettings, broker: BrokerSettings) -> Celery:
    read_secret(broker.password_file, "SUTAZAI_RABBITMQ_PASSWORD_FILE")  # said now rather than by the first connection
    urls = broker_urls(broker)
    transport.use(urls)
    app = Celery("sutazai", set_as_current=False, include=settings.include, control=Control)
    app.conf.update(configuration(settings))
    # Each process starts at another node: not all connections lie with the first.
    app.conf.broker_url = random.sample(urls, len(urls))
    app.conf.broker_transport_options = {
        **app.conf.broker_transport_options,
        transport.OPTION: str(broker.password_file),
        # For pooled connections. By default, kombu gives all nodes together one timeout, so it never gets past a host that is down.
        "connect_retries_timeout": CONNECT_SECONDS * max(len(urls), 2),
    }
    if broker.tls:
        app.conf.broker_use_ssl = {
            "ca_certs": str(broker.ca_file),
            "cert_reqs": ssl.CERT_REQUIRED,
            "server_hostname": broker.server_name,
        }
    return app


def connected(app: Celery, **options: Any) -> Any:
    """A connection to the first node that answers. All are tried in turn; one round of them."""
    connection = app.connection_for_write(**options)
    return connection.ensure_connection(max_retries=len(connection.alt or [1]), interval_start=0, interval_step=0)


def check_tasks(app: Celery, settings: TaskSettings) -> None:
    """All of the app's tasks have a route; for a worker, which knows them all."""
    missing = unrouted(sorted(app.tasks), settings, checked(settings))
    if missing:
        raise CannotStart("; ".join(missing))


def publish(
    app: Celery,
    task: str,
    task_id: str,
    arguments: Mapping[str, object],
    timeout_seconds: float,
) -> None:
    """Returns when the broker has the task. An id may be published again: it has one answer (worker/answers.py).

    For programs that publish now and then; publisher.py is for those that do so all the time.
    """
    try:
        # A connection of the pool that is left by an exception is thrown away: the confirmation of a task that was returned may still be
        # on its way there, and mustn't be taken for the next one's.
        with (
            tracing.span("publish", SpanKind.PRODUCER, task=task, id=task_id),
            app.pool.acquire(block=True) as connection,
        ):
            producer = app.amqp.Producer(connection, auto_declare=False)
            app.send_task(
                task,
                kwargs=dict(arguments),
                task_id=task_id,
                headers={**tracing.passed_on(), SUBMITTED_HEADER: time.time()},
                producer=producer,
                mandatory=True,
                confirm_timeout=timeout_seconds,
            )
    except ChannelError as error:
        raise CannotPublish(
            f"RabbitMQ rejected the task {task}: {error}. Run sutazai.platform.messaging to apply rabbitmq_topology"
        ) from error
