"""Runs a task's model calls, counts their tokens, and ends them if the client has left or an operator has stopped them."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from redis.exceptions import RedisClusterException, RedisError

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.inference import answered
from sutazai_runtime.clients.state import State
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.clients.usage import presence, stops
from sutazai_runtime.schemas.chat import usage
from sutazai_runtime.schemas.origin import Origin
from sutazai_runtime.schemas.task import Backend, TaskRequest

CHECK_SECONDS = 1.0

log = logging.getLogger(__name__)


class Cancelled(Exception):
    """No client waits for the task. It gets no result, so that the same request can run again."""

    #: Whether the model may have worked on the task.
    started = False


class _Supervisor:
    def __init__(self, state: State, keys: TaskKeys, origin: Origin) -> None:
        self._state, self._keys, self.origin = state, keys, origin
        self._submitted_at = min(keys.submitted_at or time.time(), time.time())
        # The agent has just checked, so a short task needs no request to Redis.
        self._due = self._submitted_at + CHECK_SECONDS

    def check(self) -> None:
        if time.time() < self._due:
            return
        try:
            stops.require_running(self._state.unconfirmed.run(list(stops.READ_COMMAND)), self.origin)
            past_window = 0 < self.origin.resume_seconds < time.time() - self._submitted_at
            if past_window and self._state.run(presence.cancel_command(self._keys)):
                raise Cancelled
        except (RedisError, RedisClusterException, OSError) as error:
            log.warning("cannot check in Redis whether the task is still wanted, so it continues: %r", error)
        self._due = time.time() + CHECK_SECONDS

    def fall_back(self, model: str) -> None:
        """From now on, the stop switch and the usage apply to this model."""
        self.origin, self._due = replace(self.origin, model=model), 0
        self.check()


def supervised(
    state: State,
    backend: Backend,
    request: TaskRequest,
    keys: TaskKeys,
    tell: Callable[[str], None] = lambda _text: None,
    call: model_call.ModelCall | None = None,
) -> dict[str, Any]:
    """The task's result, with its consumer, model and usage. Raises Cancelled or Stopped."""
    if keys.origin is None:
        return answered(backend, request, tell)
    call = call or model_call.ModelCall()
    supervisor = _Supervisor(state, keys, keys.origin)
    call.check, call.falling_back, call.patient = supervisor.check, supervisor.fall_back, True
    call.check()
    try:
        with model_call.running(call):
            result = answered(backend, request, tell)
    except Cancelled as cancelled:
        cancelled.started = call.told or not call.paused
        raise
    # The result comes last, because an erasure looks for the owner at the end.
    counted = {"usage": usage(*call.tokens)} if call.tokens else {}
    return {"consumer": keys.origin.consumer, "model": supervisor.origin.model, **counted, **result}
