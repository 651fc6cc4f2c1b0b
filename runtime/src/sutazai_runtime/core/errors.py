"""Why there is no answer: of a model server, or of the memory."""

from collections.abc import Mapping
from typing import Any


class Unavailable(Exception):
    """No answer now; another attempt may have one."""


class NoServer(Unavailable):
    """Every server of a model has failed before its response started."""


class Refused(Exception):
    """No answer, now or later."""


class InvalidRequest(Refused):
    """The client's mistake. The task fails without a retry or a dead letter, and the agent returns 4xx."""

    code = "invalid_request"


class TooLong(InvalidRequest):
    """The prompt exceeds the model's context length."""

    code = "context_length_exceeded"


class Stopped(InvalidRequest):
    """An operator has stopped the task's consumer or model."""

    code = "stopped"


CLIENT_ERRORS = (TooLong, Stopped, InvalidRequest)
#: The field that marks a failure which is not stored, so that the same request can run again.
TEMPORARY = "temporary"


def reason_of(error: BaseException) -> str:
    """The `reason` in a failed task's result. A subclass gets a name that agents know."""
    known = (kind for kind in (*CLIENT_ERRORS, Unavailable) if isinstance(error, kind))
    return f"{next(known, type(error)).__name__}: {error}"


def client_error_of(answer: Mapping[str, Any] | None) -> InvalidRequest | None:
    """The client's mistake that failed a task, or None for every other result."""
    if answer is None or answer.get("status") != "failed":
        return None
    name, _, message = str(answer.get("reason", "")).partition(": ")
    return next((kind(message) for kind in CLIENT_ERRORS if kind.__name__ == name), None)
