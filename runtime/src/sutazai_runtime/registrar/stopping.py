"""Tracks the application containers that Docker is stopping, so that they get no new requests while they finish."""

from __future__ import annotations

import json
import signal
import threading
import time
from collections.abc import Callable

from sutazai_runtime.core.applications import APPLICATION_LABEL

#: The usual stop signals of images: nginx uses SIGQUIT and Apache uses SIGWINCH. Other signals, such as SIGHUP, request a reload.
STOP_SIGNALS = {
    str(each.value) for each in (signal.SIGTERM, signal.SIGINT, signal.SIGQUIT, signal.SIGWINCH, signal.SIGKILL)
}
#: A container that still runs after this time has ignored a signal from `docker kill`, and is registered again.
FORGET_SECONDS = 120


class Stopping:
    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock, self._lock = clock, threading.Lock()
        self._since: dict[str, float] = {}

    def note(self, line: str) -> None:
        """`line` is from Docker's event stream."""
        try:
            event = json.loads(line)
        except ValueError:  # the first line is empty, and a broken stream can end within a line
            return
        actor = event.get("Actor") or {}
        attributes = actor.get("Attributes") or {}
        # The agents fail their own check when they stop. An application's container is not expected to.
        if APPLICATION_LABEL not in attributes:
            return
        with self._lock:
            if event.get("Action") == "kill" and attributes.get("signal") in STOP_SIGNALS:
                self._since[actor["ID"]] = self._clock()
            elif event.get("Action") == "start":
                self._since.pop(actor["ID"], None)

    def containers(self) -> set[str]:
        with self._lock:
            oldest = self._clock() - FORGET_SECONDS
            self._since = {key: since for key, since in self._since.items() if since > oldest}
            return set(self._since)
