"""A connection to the broker that belongs to one thread, which does all that there is to do on it in one go.

Connections of py-amqp are for one thread. Whoever waits on one for each confirmation, or takes one delivery at a time, spends most of its time on
waiting and on waking up.
"""

from __future__ import annotations

import contextlib
import logging
import selectors
import socket
import threading
import time
from typing import Any

from amqp.exceptions import AccessRefused, AMQPError
from celery import Celery
from kombu.exceptions import OperationalError

from sutazai_runtime.clients.broker.app import connected
from sutazai_runtime.clients.broker.failover import HEARTBEAT_SECONDS
from sutazai_runtime.core.settings import CannotStart

TICK_SECONDS = 1.0
PAUSE_SECONDS = 0.5

log = logging.getLogger(__name__)


class BrokerConnection:
    """Connects to one node after another, for ever. What is done on the connection is said by the methods below, which it alone calls."""

    def __init__(self, app: Celery) -> None:
        self._app = app
        self._stopping = threading.Event()
        self._wake_reader, self._wake_writer = socket.socketpair()
        self._wake_reader.setblocking(False)
        self._wake_writer.setblocking(False)
        self._asleep = False

    def opened(self, connection: Any) -> None:
        """There is a new connection (kombu's)."""

    def worked(self) -> None:
        """Called after data from the broker, after `wake`, and at least every TICK_SECONDS."""

    def idle_seconds(self) -> float:
        """The longest time until the next call of `worked`."""
        return TICK_SECONDS

    def closed(self) -> None:
        """The connection is gone, and with it whatever the broker hasn't confirmed."""

    def refused(self, error: Exception) -> None:
        """The user lacks a permission. The connection is closed next."""

    def unreachable(self, error: Exception) -> None:
        """No node can be connected to now."""

    def finished(self) -> bool:
        """Whether a connection that is to stop has nothing left to do."""
        return True

    def wake(self) -> None:
        """Have `worked` called soon; from any thread."""
        if self._asleep:
            self._asleep = False
            with contextlib.suppress(BlockingIOError):  # enough wake-ups are pending
                self._wake_writer.send(b"!")

    def stop(self) -> None:
        self._stopping.set()
        self._asleep = True
        self.wake()

    def run(self) -> None:
        while not (self._stopping.is_set() and self.finished()):
            try:
                self._once()
            # What py-amqp, kombu and the sockets below say of a broker that goes, each in its own way.
            except (AMQPError, OperationalError, OSError, CannotStart) as error:
                log.warning("no connection to RabbitMQ, retrying: %r", error)
                time.sleep(PAUSE_SECONDS)
            except Exception:
                # An error of ours is no reason to do nothing from now on.
                log.exception("unexpected error, reconnecting to RabbitMQ")
                time.sleep(PAUSE_SECONDS)

    def _once(self) -> None:
        try:
            connection = connected(self._app, heartbeat=HEARTBEAT_SECONDS, transport_options={"confirm_publish": False})
        except (AMQPError, OperationalError, OSError, CannotStart) as error:
            self.unreachable(error)
            raise
        amqp = connection.connection
        try:
            self.opened(connection)
            self._serve(amqp)
            connection.close()
        except AccessRefused as error:
            self.refused(error)
            raise
        except TimeoutError as error:
            if amqp.connected:
                amqp.abandon(str(error))
            raise
        finally:
            self.closed()
            connection.collect()

    def _serve(self, connection: Any) -> None:
        sock, ticked = connection.sock, time.monotonic()
        with selectors.DefaultSelector() as either, selectors.DefaultSelector() as broker:
            for each in (sock, self._wake_reader):
                either.register(each, selectors.EVENT_READ)
            broker.register(sock, selectors.EVENT_READ)
            while True:
                # From here on, `wake` covers work that the next call misses.
                self._asleep = True
                self.worked()
                if self._stopping.is_set() and self.finished():
                    return
                if not self._pending(sock):
                    for key, _ in either.select(self.idle_seconds()):
                        if key.fileobj is self._wake_reader:
                            self._wake_reader.recv(4096)
                # All that is there, a frame at a time.
                while self._pending(sock) or broker.select(0):
                    connection.blocking_read()
                if time.monotonic() - ticked > TICK_SECONDS:
                    ticked = time.monotonic()
                    connection.heartbeat_tick()

    @staticmethod
    def _pending(sock: Any) -> bool:
        """Whether TLS has read more than was asked for; the socket itself has nothing then."""
        pending = getattr(sock, "pending", None)
        return bool(pending and pending())
