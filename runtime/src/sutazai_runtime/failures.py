"""Public import path for the errors that fail or retry a task."""

from sutazai_runtime.core.errors import InvalidRequest, Refused, TooLong, Unavailable

__all__ = ["InvalidRequest", "Refused", "TooLong", "Unavailable"]
