"""Word of answers by Redis' Pub/Sub, so that nobody has to look for them again and again.

Redis forgets what it publishes while nobody listens. So this only makes an answer come sooner: who waits for it looks as well, but seldom (service.py).
"""

from __future__ import annotations

import contextlib
import threading
import time
import uuid
from collections.abc import Callable

from redis.exceptions import ConnectionError as RedisConnectionError
from redis.exceptions import RedisError

from sutazai_runtime.clients.state import ANSWERS, State

#: After so long without a word the connection is tried, and given up when that isn't answered either.
QUIET_SECONDS = 1.0
PATIENCE = 4
PAUSE_SECONDS = 0.5


class Notifications:
    """Listens on a channel of this agent's own, in a thread."""

    def __init__(self, state: Callable[[], State], told: Callable[[str, str], None]) -> None:
        """`told` is given an answer's key and the answer, or the key alone if the answer is long; in that thread."""
        self.channel = f"{ANSWERS}{uuid.uuid4().hex}"
        self.listening = False
        self._state, self._told = state, told
        self._stopping = threading.Event()
        self._thread = threading.Thread(target=self._listen, name="notifications", daemon=True)

    def start(self) -> None:
        self._thread.start()

    def stop(self) -> None:
        self._stopping.set()
        if self._thread.is_alive():
            self._thread.join()

    def _listen(self) -> None:
        while not self._stopping.is_set():
            # The node may be gone, or all of Redis; who looks for answers says so in the log.
            with contextlib.suppress(RedisError, OSError):
                self._hear()
            self.listening = False
            self._stopping.wait(PAUSE_SECONDS)

    def _hear(self) -> None:
        subscription = self._state().client.pubsub()
        try:
            subscription.subscribe(self.channel)
            heard = time.monotonic()
            while not self._stopping.is_set():
                message = subscription.get_message(timeout=QUIET_SECONDS)
                if message:
                    heard, self.listening = time.monotonic(), True
                    if message["type"] == "message":
                        key, _, answer = message["data"].partition(" ")
                        self._told(key, answer)
                elif time.monotonic() - heard > PATIENCE * QUIET_SECONDS:
                    raise RedisConnectionError("the Redis node of the subscription does not respond")
                else:
                    subscription.ping()
        finally:
            with contextlib.suppress(RedisError):
                subscription.close()
