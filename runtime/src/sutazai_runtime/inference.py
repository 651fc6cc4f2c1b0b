"""Public import path for task requests and inference backends."""

from sutazai_runtime.clients.inference import (
    EchoBackend,
    answer_once,
    answered,
    backend_of,
    fail_once,
    failed,
)
from sutazai_runtime.clients.models.client import Found
from sutazai_runtime.clients.models.ollama import WHOLE, HttpBackend
from sutazai_runtime.clients.models.servers import TOO_LONG
from sutazai_runtime.core.errors import Refused, TooLong, Unavailable
from sutazai_runtime.schemas.chat import usage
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
