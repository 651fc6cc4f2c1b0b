"""Ends a Celery worker whose event loop is blocked, so that systemd starts a new one.

The event loop makes blocking calls to RabbitMQ that have no timeout. If one never returns, the unit stays active, but the worker takes no more
tasks. The watchdog prints the stack of every thread first. RabbitMQ redelivers the worker's tasks.
"""

from __future__ import annotations

import contextlib
import faulthandler
from collections.abc import Iterator

from pydantic import Field
from pydantic_settings import SettingsConfigDict

from sutazai_runtime.core.settings import Settings

# The file descriptor, because Celery replaces sys.stderr with a logger.
STDERR = 2


class WatchdogSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_WATCHDOG_")

    seconds: float = Field(120, gt=0, description="how long a worker's event loop may be blocked before it exits")


class Watchdog:
    def __init__(self, seconds: float) -> None:
        self.seconds = seconds
        self._disabled = False

    def reset(self) -> None:
        if not self._disabled:
            faulthandler.dump_traceback_later(self.seconds, exit=True, file=STDERR)

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        faulthandler.cancel_dump_traceback_later()
        try:
            yield
        finally:
            self.reset()

    def disable(self, **_signal: object) -> None:
        """For a warm shutdown, in which the event loop stops while the running tasks finish."""
        self._disabled = True
        faulthandler.cancel_dump_traceback_later()
