"""Streams a model's output through Redis: `Pieces` in the worker, `Growing` in the agent."""

from __future__ import annotations

import logging
import threading
import time
import uuid
from collections.abc import Sequence

from redis.exceptions import RedisError

from sutazai_runtime.clients.state import State

# Words are told together, as a word by itself costs as much as many.
GATHER_SECONDS = 0.03

log = logging.getLogger(__name__)


class Pieces:
    """Tells a growing text, and keeps it for who hasn't heard all of it."""

    def __init__(self, state: State, task_id: str, channel: str, tenant: int | None = None) -> None:
        self._state, self._task_id, self._channel, self._tenant = state, task_id, channel, tenant
        # A task that is done once more begins anew.
        self._attempt, self._number = uuid.uuid4().hex[:8], 0
        self._text, self._told_at, self._silent = "", 0.0, False
        self._lock = threading.Lock()

    def add(self, text: str) -> None:
        with self._lock:
            self._text += text
            due = self._told_at + GATHER_SECONDS - time.monotonic()
            first = self._text == text
        if due <= 0:
            self._tell()
        elif first:
            # The model may pause after this word.
            threading.Timer(due, self._tell).start()

    def close(self) -> None:
        """Stops a pending timer from storing text after the task has ended or was erased. The result has the whole text."""
        with self._lock:
            self._silent = True

    def _tell(self) -> None:
        with self._lock:
            if not self._text or self._silent:
                return
            text, self._text = self._text, ""
            self._number, self._told_at = self._number + 1, time.monotonic()
            try:
                self._state.add_piece(self._task_id, self._attempt, self._number, text, self._channel, self._tenant)
            except RedisError as error:
                # The answer itself will have it all.
                log.warning(
                    "cannot stream output through Redis; the client gets the rest with the final result: %r", error
                )
                self._silent = True


class Diverged(Exception):
    """Another attempt says something else than what was passed on already."""

    def __str__(self) -> str:
        return "generation restarted and the output differs from what was already streamed"


class Growing:
    """A text that is told in pieces, by one attempt or several, and how much of it was passed on."""

    def __init__(self) -> None:
        self._attempt, self._pieces, self._passed_on = "", list[str](), ""

    def add(self, attempt: str, number: int, text: str) -> bool:
        """Whether nothing is missing before it."""
        if attempt != self._attempt:
            if number != 1:
                return False
            self._attempt, self._pieces = attempt, []
        if number == len(self._pieces) + 1:
            self._pieces.append(text)
        return number <= len(self._pieces)

    def replace(self, kept: Sequence[str]) -> None:
        """By what is kept of the latest attempt: its name and all pieces."""
        if kept:
            self._attempt, self._pieces = kept[0], list(kept[1:])

    def news(self, whole: str | None = None) -> str:
        """What wasn't passed on yet; of the whole text, if that is known."""
        text = "".join(self._pieces) if whole is None else whole
        if text.startswith(self._passed_on):
            new, self._passed_on = text[len(self._passed_on) :], text
            return new
        if whole is None and self._passed_on.startswith(text):
            return ""  # it isn't as far as the one before
        raise Diverged
