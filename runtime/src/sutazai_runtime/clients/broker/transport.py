"""How Celery logs in at RabbitMQ: the password is read whenever it connects.

So a new password needs no restart. A user of RabbitMQ has one password: while it is being changed the file has the new one in its first line and the
one before it in the next, and whoever is refused with the one tries the other. A worker that couldn't connect would lose a task that is to be
repeated: Celery gives it up when it can't publish it.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from amqp.exceptions import AccessRefused
from kombu import transport
from kombu.connection import PooledConnection
from kombu.transport import pyamqp

from sutazai_runtime.clients.broker import failover
from sutazai_runtime.core.settings import read_secrets

OPTION = "password_file"


class Transport(pyamqp.Transport):
    """Connects to the preferred node, with the passwords in the file that OPTION names."""

    Connection = failover.Connection
    client: Any

    def verify_connection(self, connection: Any) -> bool:
        """Pooled connections have no heartbeats, so they rely on the failures that other connections detect."""
        if isinstance(self.client, PooledConnection) and connection.node_has_failed:
            connection.collect()
        return bool(connection.connected)

    def establish_connection(self) -> Any:
        file = self.client.transport_options.get(OPTION)
        if file and self.client.alt:
            host, _, port = failover.preferred(map(node_of, self.client.alt)).rpartition(":")
            self.client.hostname, self.client.port = host, int(port)
        passwords = read_secrets(Path(file), "SUTAZAI_RABBITMQ_PASSWORD_FILE") if file else [self.client.password]
        for password in passwords[:-1]:
            with contextlib.suppress(AccessRefused):
                return self._establish(password)
        return self._establish(passwords[-1])

    def _establish(self, password: str) -> Any:
        # Celery's pools know connections by their password, among others: it stays as it was.
        known_by, self.client.password = self.client.password, password
        try:
            return super().establish_connection()  # type: ignore[no-untyped-call]  # kombu has no types
        finally:
            self.client.password = known_by


def node_of(url: str) -> str:
    """The URL's `host:port`, as kombu passes it to a connection."""
    host, _, port = urlsplit(url).netloc.rpartition("@")[2].rpartition(":")
    return f"{'127.0.0.1' if host == 'localhost' else host}:{port}"


def use(urls: Iterable[str]) -> None:
    """Replaces kombu's transport under the name `amqp`, by which Celery and Flower recognize RabbitMQ."""
    for url in urls:
        failover.last_failure(node_of(url))  # before Celery forks its pool
    transport.TRANSPORT_ALIASES["amqp"] = f"{__name__}:{Transport.__name__}"
    transport._transport_cache.pop("amqp", None)  # kombu's own, if this process has connected before
