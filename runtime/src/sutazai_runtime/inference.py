"""Public import path for task requests and inference backends."""

from sutazai_runtime.clients.inference import (
    WHOLE,
    EchoBackend,
    Found,
    HttpBackend,
    answer_once,
    answered,
    backend_of,
    fail_once,
    failed,
    usage,
)
from sutazai_runtime.clients.model_servers import TOO_LONG
from sutazai_runtime.core.errors import Refused, TooLong, Unavailable
from sutazai_runtime.schemas.task import LARGEST_TENANT, NAME, Backend, TaskRequest

__all__ = [
    "LARGEST_TENANT",
    "NAME",
    "TOO_LONG",
    "WHOLE",
    "Backend",
    "EchoBackend",
    "Found",
    "HttpBackend",
    "Refused",
    "TaskRequest",
    "TooLong",
    "Unavailable",
    "answer_once",
    "answered",
    "backend_of",
    "fail_once",
    "failed",
    "usage",
]
