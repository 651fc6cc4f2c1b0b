"""Which of the servers behind one name is asked next."""

from __future__ import annotations

import contextlib
import random
import socket
import threading
import time
from collections import Counter
from collections.abc import Collection, Iterator
from urllib.parse import urlsplit

from sutazai_runtime.core.errors import InvalidRequest, Refused, TooLong, Unavailable

# How long an answer of the name service counts, and how long a server that didn't answer is asked only if no other can be.
KNOWN_SECONDS = 2.0
REST_SECONDS = 10.0
TOO_LONG = "exceeds the context length"
# Ollama 0.17 returns these with status 400 if the configured model is wrong.
WRONG_MODEL = ("does not support", "model is required", "cannot run this remote model")


def error_for(status: int, text: str, path: str = "") -> Refused | Unavailable:
    """Classifies a model server's error response: the client's mistake, the platform's fault, or worth a retry."""
    if TOO_LONG in text or "exceeds maximum context length" in text:
        return TooLong("the prompt exceeds the model's context length. Send a shorter prompt")
    # Ollama reports a prompt without any token with status 500.
    if "no input provided" in text:
        return InvalidRequest("the prompt has no text that the model can read")
    message = f"the model server returned {status}: {text[:200]}"
    if status in (408, 429) or status >= 500:
        return Unavailable(message)
    # /api/embed also returns 400 when the model's process crashes.
    ours = any(phrase in text for phrase in WRONG_MODEL) or (path, status) == ("/api/embed", 400)
    return InvalidRequest(message) if status in (400, 413, 422) and not ours else Refused(message)


class ModelServers:
    """Those that the name in `url` leads to. Whoever has the fewest of our own questions is next."""

    def __init__(self, url: str) -> None:
        parts = urlsplit(url)
        self.host, self.port = parts.hostname or "", parts.port or (443 if parts.scheme == "https" else 80)
        self._lock = threading.Lock()
        self._addresses: list[str] = []
        self._known_until = 0.0
        self._asked, self._resting = Counter[str](), dict[str, float]()

    def _look_up(self) -> list[str]:
        if time.monotonic() > self._known_until:
            found = socket.getaddrinfo(self.host, self.port, type=socket.SOCK_STREAM)
            self._addresses = sorted({str(each[4][0]) for each in found})
            self._known_until = time.monotonic() + KNOWN_SECONDS
        return self._addresses

    def next(self, tried: Collection[str] = ()) -> str | None:
        """One that wasn't tried yet. Raises OSError where the name leads nowhere."""
        with self._lock:
            now = time.monotonic()
            untried = [address for address in self._look_up() if address not in tried]
            return min(
                untried,
                key=lambda address: (self._resting.get(address, 0) > now, self._asked[address], random.random()),  # noqa: S311 - no secret
                default=None,
            )

    @contextlib.contextmanager
    def asking(self, address: str) -> Iterator[None]:
        with self._lock:
            self._asked[address] += 1
        try:
            yield
        finally:
            with self._lock:
                self._asked[address] -= 1

    def rest(self, address: str) -> None:
        """It didn't answer."""
        with self._lock:
            self._resting[address] = time.monotonic() + REST_SECONDS
