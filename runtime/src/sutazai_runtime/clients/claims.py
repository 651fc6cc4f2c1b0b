"""A lease in Redis that lets only one worker at a time run a task.

A client's retry, a gateway's retry and RabbitMQ's redelivery each queue the same task again. The claim only saves work: if it is lost in a
failover, two workers generate, and the first result is kept.
"""

from __future__ import annotations

import contextlib
import logging
import threading
import time
import uuid
from collections.abc import Iterator

from redis.exceptions import RedisClusterException, RedisError

from sutazai_runtime.clients.state import PIECES_SECONDS, State
from sutazai_runtime.clients.task_keys import TaskKeys

LEASE_SECONDS, RENEW_SECONDS, POLL_SECONDS = 5.0, 1.0, 0.25
#: The end of a claim's value once the model server has started its response.
GENERATING = " generating"

# Arguments: the holder, its state, the lease in milliseconds. Returns 0, or the milliseconds that another holder has left.
_CLAIM = """
local holder = redis.call('GET', KEYS[1])
if holder and string.sub(holder, 1, #ARGV[1]) ~= ARGV[1] then return math.max(redis.call('PTTL', KEYS[1]), 1) end
redis.call('SET', KEYS[1], ARGV[1] .. ARGV[2], 'PX', ARGV[3])
return 0
"""
_RELEASE = "if string.sub(redis.call('GET', KEYS[1]) or '', 1, #ARGV[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end"
REDIS_ERRORS = (RedisError, RedisClusterException, OSError)

log = logging.getLogger(__name__)


class Claimed(Exception):
    """Another worker is running the task."""


class Claim:
    def __init__(self, state: State, keys: TaskKeys) -> None:
        self._state, self._keys = state.unconfirmed, keys
        self._holder, self._suffix = uuid.uuid4().hex, ""
        self._ended = threading.Event()

    def generating(self) -> None:
        self._suffix = GENERATING

    @contextlib.contextmanager
    def held(self) -> Iterator[bool]:
        """Yields whether an earlier claim had to expire first. Raises Claimed if its holder is alive."""
        left = earlier = self._take()
        while left:
            time.sleep(POLL_SECONDS)
            before, left = left, self._take()
            if left >= before:
                raise Claimed
        renewing = threading.Thread(target=self._renew, daemon=True)
        renewing.start()
        try:
            yield bool(earlier)
        except BaseException:
            self._ended.set()
            with contextlib.suppress(*REDIS_ERRORS):
                self._state.run(["EVAL", _RELEASE, 1, self._keys.claim, self._holder])
            raise
        finally:
            self._ended.set()

    def _take(self) -> int:
        lease = int(LEASE_SECONDS * 1000)
        return int(self._state.run(["EVAL", _CLAIM, 1, self._keys.claim, self._holder, self._suffix, lease]))

    def _renew(self) -> None:
        while not self._ended.wait(RENEW_SECONDS):
            try:
                self._take()
                # A model can be silent for longer than a stream's pieces are kept.
                self._state.run(["EXPIRE", self._keys.pieces, PIECES_SECONDS])
            except REDIS_ERRORS as error:
                log.warning("cannot renew the claim of the task %s: %r", self._keys.task_id, error)
