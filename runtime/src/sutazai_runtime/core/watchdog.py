"""Ends a worker whose event loop is blocked, so that systemd starts a new one. RabbitMQ redelivers the worker's tasks.

The process first prints the stack of every thread and exits. systemd's watchdog kills a process that cannot even do that.
"""

from __future__ import annotations

import contextlib
import faulthandler
import os
import socket
import time
from collections.abc import Iterator

from pydantic import Field
from pydantic_settings import SettingsConfigDict

from sutazai_runtime.core.settings import Settings

# The file descriptor, because Celery replaces sys.stderr with a logger.
STDERR = 2
SYSTEMD_MARGIN_SECONDS = 5


class WatchdogSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_WATCHDOG_")

    seconds: float = Field(120, gt=0, description="how long a worker's event loop may be blocked before it exits")


def set_systemd_timer(seconds: float) -> None:
    """Restarts the timer, or stops it if `seconds` is 0. Unlike WatchdogSec, this does not limit the time to start."""
    if address := os.environ.get("NOTIFY_SOCKET"):
        with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
            path = f"\0{address[1:]}" if address.startswith("@") else address
            systemd.sendto(f"WATCHDOG_USEC={round(seconds * 1e6)}".encode(), path)


class Watchdog:
    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        self._disabled, self._next_reset = False, 0.0

    def reset(self) -> None:
        """Cheap enough for each turn of a loop."""
        if not self._disabled and time.monotonic() >= self._next_reset:
            self._next_reset = time.monotonic() + self.seconds / 20
            faulthandler.dump_traceback_later(self.seconds, exit=True, file=STDERR)
            set_systemd_timer(self.seconds + SYSTEMD_MARGIN_SECONDS)

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        self._cancel()
        try:
            yield
        finally:
            self.reset()

    def disable(self, **_signal: object) -> None:
        """For a warm shutdown, in which the event loop stops while the running tasks finish."""
        self._disabled = True
        self._cancel()

    def _cancel(self) -> None:
        self._next_reset = 0
        faulthandler.cancel_dump_traceback_later()
        set_systemd_timer(0)
