"""What a worker and the model client exchange about the running task. Users' backends have a fixed interface, so this is a context variable."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterator
from contextvars import ContextVar
from dataclasses import dataclass


@dataclass
class ModelCall:
    #: Called several times a second while the model works. An exception ends the call.
    check: Callable[[], None] = lambda: None
    #: Like `check`, until the first byte of the current request's response.
    while_queued: Callable[[], None] | None = None
    #: Whether the current request's server has stopped responding. Called while the server is silent.
    server_hangs: Callable[[], bool] = lambda: False
    #: The text that earlier attempts have streamed.
    streamed: str = ""
    #: Called when a model server starts its response.
    accepted: Callable[[], None] = lambda: None
    #: Whether to wait for model servers that are busy or loading, instead of raising Unavailable.
    patient: bool = False
    #: Whether the call waits for such a server now, so that no model works on it.
    paused: bool = False
    #: Streams reasoning, or the name or arguments of a tool call. The first argument is a key from schemas/parts.py.
    tell_part: Callable[[str, str], None] = lambda _key, _text: None
    #: Whether the client has received some of the output.
    told: bool = False
    #: All requests with the same route prefer the same model server.
    route: str = ""
    #: Called before the call continues with a fallback model. An exception prevents that.
    falling_back: Callable[[str], None] = lambda _model: None
    #: The kind of server that got the call, if it can differ from the default.
    backend: str = ""
    #: Input and output tokens that the task's result does not report by itself.
    tokens: tuple[int, int] | None = None

    def count(self, prompt: int, completion: int) -> None:
        before = self.tokens or (0, 0)
        self.tokens = (before[0] + prompt, before[1] + completion)


_CURRENT: ContextVar[ModelCall] = ContextVar("model call")


def silent(_text: str) -> None:
    """The `tell` of a request whose whole output is discarded."""


def current() -> ModelCall:
    return _CURRENT.get(None) or ModelCall()


def counted(vectors: list[list[float]], tokens: int) -> tuple[list[list[float]], int]:
    """For the embeddings that a backend returns. The results of memory tasks have no token counts."""
    current().count(tokens, 0)
    return vectors, tokens


@contextlib.contextmanager
def running(call: ModelCall) -> Iterator[None]:
    token = _CURRENT.set(call)
    try:
        yield
    finally:
        _CURRENT.reset(token)
