"""Detects that this agent or worker cannot work while its peers can.

A process whose checks pass publishes a heartbeat in Redis. A process whose checks fail subscribes on every Redis node that it still reaches,
because replicas and cluster nodes pass heartbeats on. It withdraws only while it receives a peer's heartbeat, so a shared fault takes no process out.
"""

from __future__ import annotations

import contextlib
import logging
import os
import threading
import time
from collections.abc import Callable, Collection
from typing import Any

from redis.backoff import NoBackoff
from redis.client import Redis
from redis.exceptions import RedisError
from redis.retry import Retry

from sutazai_runtime.clients.sentinel import SentinelClient
from sutazai_runtime.clients.state import CHANNEL, connect, login_options
from sutazai_runtime.core.settings import CannotStart, RedisSettings, host_and_port

INTERVAL_SECONDS, RETRY_SECONDS = 4.0, 1.0
TIMEOUT_SECONDS = 2.0
LISTEN_SECONDS = 10.0

log = logging.getLogger(__name__)


class Heartbeat:
    """A peer is of the same `kind` and shares one of the `duties`. `check` raises an error if another dependency than Redis is unusable."""

    def __init__(
        self, redis: RedisSettings, kind: str, duties: Collection[str], check: Callable[[], None] = lambda: None
    ) -> None:
        #: Why this process must leave its work to its peers. Empty while it should work.
        self.reason = ""
        self._redis = redis.model_copy(update={"timeout_seconds": TIMEOUT_SECONDS, "retries": 0})
        self._kind, self._channel, self._duties, self._check = kind, f"{CHANNEL}heartbeats:{kind}", set(duties), check
        self._client: Any = None
        self._has_failed = self._has_working_peer = False
        self._resting = threading.Event()

    def start(self, changed: Callable[[], object] = lambda: None) -> None:
        def run() -> None:
            while True:
                self._resting.clear()
                self.step(changed)
                self._resting.set()
                time.sleep(RETRY_SECONDS if self._has_failed and not self.reason else INTERVAL_SECONDS)

        # A child would inherit the locks of OpenSSL and the resolver. A longer step waits for the network, and holds none.
        os.register_at_fork(before=lambda: self._resting.wait(0.5), after_in_child=self._forked)
        threading.Thread(target=run, name="heartbeat", daemon=True).start()

    def _forked(self) -> None:
        self._resting = threading.Event()
        self._resting.set()

    def step(self, changed: Callable[[], object] = lambda: None) -> None:
        """A check must also fail after the peer's heartbeat, because a shared fault can end in between."""
        problem, was_withdrawn = self._publish(), bool(self.reason)
        self.reason = problem if self._has_working_peer else ""
        if bool(self.reason) != was_withdrawn:
            if self.reason:
                log.error("leaving the work to the other %s: %s", self._kind, problem)
            else:
                log.warning("resuming work: %s", "no peer works either" if problem else "all checks pass")
            changed()
        self._has_working_peer = bool(problem) and self._has_failed and self._receives_peer()
        self._has_failed = bool(problem)

    def _publish(self) -> str:
        """Returns the problem, or an empty string."""
        try:
            self._check()
        except OSError as error:
            return str(error)
        try:
            client = self._client = self._client or connect(self._redis)
            command = ("PUBLISH", self._channel, " ".join(self._duties))
            if isinstance(client, SentinelClient):
                client.execute_command(*command, wait=False)
            else:
                client.ping(target_nodes=client.PRIMARIES)
                client.execute_command(*command, target_nodes=client.get_primaries()[0])
        # The cluster client also raises errors that are no RedisError, and none may end the thread.
        except Exception as error:
            if not isinstance(self._client, SentinelClient):  # only that client finds a new master without retries
                with contextlib.suppress(Exception):
                    self._client.close()
                self._client = None
            return f"cannot use Redis: {error}"
        return ""

    def _receives_peer(self) -> bool:
        with contextlib.ExitStack() as stack:
            subscriptions = []
            for node in self._redis.nodes:
                with contextlib.suppress(RedisError, OSError, CannotStart):
                    subscriptions.append(self._subscribe(stack, node))
            deadline = time.monotonic() + LISTEN_SECONDS
            while subscriptions and time.monotonic() < deadline:
                subscription = subscriptions.pop(0)
                with contextlib.suppress(RedisError, OSError):
                    message = subscription.get_message(ignore_subscribe_messages=True, timeout=0.05)
                    if message and self._duties.intersection(message["data"].split()):
                        return True
                    subscriptions.append(subscription)
        return False

    def _subscribe(self, stack: contextlib.ExitStack, node: str) -> Any:
        client: Any = Redis(
            *host_and_port(node, "SUTAZAI_REDIS_NODES"),
            socket_timeout=TIMEOUT_SECONDS / 2,
            socket_connect_timeout=TIMEOUT_SECONDS / 2,
            retry=Retry(NoBackoff(), 0),
            decode_responses=True,
            **login_options(self._redis),
        )
        subscription = stack.enter_context(stack.enter_context(client).pubsub())
        subscription.subscribe(self._channel)
        return subscription
