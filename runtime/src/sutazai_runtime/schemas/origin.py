"""Who submitted a task, and what a worker needs to supervise it and to account for it."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, fields
from typing import Any

# A header instead of a task argument, because workers of version 0.1.0 reject unknown arguments.
ORIGIN_HEADER = "sutazai_origin"
#: The consumer of requests on a platform without API keys.
ANONYMOUS = "anonymous"


@dataclass(frozen=True)
class Origin:
    consumer: str
    model: str
    #: How long the task may go on without a client. 0: it is never cancelled.
    resume_seconds: int = 0
    #: Empty if the consumer has no budget.
    period: str = ""
    #: The ID of the task's reserved tokens and of its lease. Empty if the consumer has no limits.
    reservation: str = ""
    #: Whether the agent reads reasoning and tool calls in a stream (schemas/parts.py).
    parts: bool = False
    #: Whether the agent deletes the result when it has read it.
    single_use: bool = False

    def header(self) -> str:
        return json.dumps(asdict(self))

    @classmethod
    def of(cls, header: Any) -> Origin | None:
        """None for a message without a valid header. The header of another version can have more or fewer fields."""
        try:
            given = json.loads(header)
            return cls(**{field.name: given[field.name] for field in fields(cls) if field.name in given})
        except (ValueError, TypeError, LookupError):
            return None
