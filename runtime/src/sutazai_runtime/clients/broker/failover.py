"""AMQP connections that detect a hung RabbitMQ node, and the order in which new connections try the nodes.

The kernel of a hung node still accepts connections and acknowledges packets, so TCP timeouts never fire.
"""

from __future__ import annotations

import contextlib
import functools
import logging
import mmap
import socket
import time
from collections.abc import Iterable
from typing import Any

from amqp.exceptions import AccessRefused
from amqp.transport import to_host_port
from kombu.transport import pyamqp

# RabbitMQ sends a frame at least this often. It closes the connection of a client that is silent for 2 to 3 times as long.
HEARTBEAT_SECONDS = 10
# The time without a heartbeat, a response or a confirm after which a client leaves its node.
SILENCE_SECONDS = 15.0
SHORTEST_WAIT_SECONDS = 2.0

log = logging.getLogger(__name__)


@functools.cache
def last_failure(_node: str) -> memoryview[float]:
    """One monotonic time, or 0. Processes that are forked after the first call share the value."""
    return memoryview(mmap.mmap(-1, 8)).cast("d")


def preferred(nodes: Iterable[str]) -> str:
    """The first node that has never failed, or else the node whose failure is oldest."""
    return min(nodes, key=lambda node: last_failure(node)[0])


class Silence:
    """Measures the time without progress. A stall of this process counts as 2 s, because the node is not to blame."""

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self.seconds, self._ticked_at = 0.0, time.monotonic()

    def tick(self) -> float:
        """Returns the seconds since the reset. Call it about once per second."""
        before, self._ticked_at = self._ticked_at, time.monotonic()
        self.seconds += min(self._ticked_at - before, 2.0)
        return self.seconds


class Channel(pyamqp.Channel):
    def wait(self, *arguments: Any, **options: Any) -> Any:
        connection = self.connection
        try:
            return super().wait(*arguments, **options)
        except TimeoutError:
            connection.abandon("a response or confirm timed out")
            raise


class Connection(pyamqp.Connection):
    Channel = Channel

    def __init__(self, host: str, **options: Any) -> None:
        super().__init__(host, **options)
        self._node, self._created_at, self._silence = host, time.monotonic(), Silence()

    def connect(self, callback: Any = None) -> None:
        try:
            # A DNS name may list several nodes.
            name, port = to_host_port(self._node)
            found: list[Any] = socket.getaddrinfo(name, port, type=socket.SOCK_STREAM)
            addresses = (each[4][:2] for each in found)
            self.host = preferred(f"[{ip}]:{port}" if ":" in ip else f"{ip}:{port}" for ip, port in addresses)
            super().connect(callback)
        except AccessRefused:
            raise
        except Exception as error:
            self.abandon(f"cannot connect: {error!r}")
            raise
        # py-amqp leaves the short connection timeout on a TLS socket, and no timeout on a plain socket.
        self.sock.settimeout(HEARTBEAT_SECONDS)
        # Without `initial`, a non-blocking read spins until the rest of a frame arrives. With it, the next read resumes the frame.
        read = self.transport._read
        self.transport._read = lambda size, _initial=False: read(size, initial=True)

    @property
    def node_has_failed(self) -> bool:
        """Whether any connection has abandoned the node since this connection was created."""
        return last_failure(self._node)[0] > self._created_at

    def abandon(self, reason: str) -> None:
        """Moves the node to the end of the order. All further I/O on this connection fails at once."""
        log.warning("avoiding the RabbitMQ node %s: %s", self.host, reason)
        last_failure(self._node)[0] = last_failure(self.host)[0] = time.monotonic()
        if self.connected:
            self.transport.connected = False
            with contextlib.suppress(OSError):
                # SSLSocket.shutdown would discard the TLS state, which py-amqp needs to close the socket.
                socket.socket.shutdown(self.sock, socket.SHUT_RDWR)

    def blocking_read(self, timeout: float | None = None) -> Any:
        complete = super().blocking_read(timeout)
        self._silence.reset()
        return complete

    def drain_events(self, timeout: float | None = None) -> None:
        """Without a timeout, the caller waits for a response. That wait is limited, and heartbeats do not extend it."""
        if timeout is not None:
            super().drain_events(timeout)
            return
        deadline = time.monotonic() + SILENCE_SECONDS - self._silence.seconds
        while not self.blocking_read(max(deadline - time.monotonic(), SHORTEST_WAIT_SECONDS)):
            pass

    def heartbeat_tick(self, rate: float = 2) -> None:
        if self.heartbeat and self._silence.tick() > max(SILENCE_SECONDS, 1.5 * self.heartbeat):
            reason = f"no heartbeat for {self._silence.seconds:.0f} s"
            self.abandon(reason)
            raise ConnectionAbortedError(reason)
        # Disables py-amqp's check, which is slower and counts this process's own stalls.
        self.last_heartbeat_received = 0
        super().heartbeat_tick()

    def collect(self) -> None:
        """Closes the socket without waiting for the node's part of the TLS shutdown."""
        if self._transport and self._transport.sock:
            with contextlib.suppress(OSError):
                self._transport.sock.setblocking(False)
        super().collect()
