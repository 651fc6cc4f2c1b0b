"""What is kept of an answered task, as it goes through the queue. Pure functions.

A message is a JSON list of rows.
"""

from __future__ import annotations

import contextlib
import json
import re
import time
import uuid
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from sutazai_runtime.schemas.task import TaskRequest

Row = dict[str, Any]

# A field of the results in Redis, but not of rows. It tells apart the submissions of one task ID.
SUBMITTED_AT = "submitted_at"

# RabbitMQ refuses messages above 16 MiB.
LARGEST_ROW = 8 << 20
LARGEST_MESSAGE = 1 << 20
# The beginning of a row whose task is in a trace.
TRACED = re.compile(r'\{"traceparent":"([0-9a-f-]+)","task_id":"')
# In JSON text: an escaped backslash, which is skipped, or a character that jsonb rejects.
UNSTORABLE = re.compile(r"(\\\\)|\\u0000|[\ud800-\udfff]")


def agent_uuid(agent_id: str) -> uuid.UUID:
    """agent_data has UUIDs. An agent with another name has the UUID that PostgreSQL's uuid_generate_v5(uuid_ns_dns(), name) makes, too."""
    try:
        return uuid.UUID(agent_id)
    except ValueError:
        return uuid.uuid5(uuid.NAMESPACE_DNS, agent_id)


def _text(value: Mapping[str, Any]) -> str:
    return json.dumps(value, separators=(",", ":"), allow_nan=False)


def row_of(task_id: str, request: TaskRequest, answer: Mapping[str, Any], traceparent: str = "") -> str | None:
    """Returns a task's history row as JSON. A row that is too large keeps only its status and what accounting needs.

    Returns None if the ID is no UUID, or if the result belongs to an earlier request with that ID, maybe another tenant's.
    Only the history writer uses the trace.
    """
    try:
        known_by = str(uuid.UUID(task_id))
    except ValueError:
        return None
    if answer.get("request") != request.digest():
        return None
    answer = {key: value for key, value in answer.items() if key != SUBMITTED_AT}
    row: dict[str, Any] = {
        **({"traceparent": traceparent} if traceparent else {}),
        "task_id": known_by,
        "agent_id": str(agent_uuid(request.agent_id)),
        "tenant_id": request.tenant_id,
        "answered_at": answer.get("answered_at") or time.time(),
    }
    text = _text(
        {**row, "data": {**request.model_dump(mode="json", exclude={"task_id", "tenant_id"}), "answer": answer}}
    )
    if len(text) <= LARGEST_ROW:
        return text
    small = ("status", "backend", "answered_at", "request", "consumer", "model", "usage")
    kept = {key: answer[key] for key in small if key in answer}
    return _text({**row, "data": {"agent_id": request.agent_id, "answer": {**kept, "too_large": len(text)}}})


def messages_of(rows: Iterable[str]) -> Iterator[str]:
    """As few as may be."""
    gathered: list[str] = []
    size = 0
    for row in rows:
        if gathered and size + len(row) > LARGEST_MESSAGE:
            yield f"[{','.join(gathered)}]"
            gathered, size = [], 0
        gathered.append(row)
        size += len(row)
    if gathered:
        yield f"[{','.join(gathered)}]"


def rows_in(message: str | bytes) -> list[Row] | None:
    """None if the message is not a list of rows."""
    try:
        rows = json.loads(message, parse_constant=int)  # `int` rejects NaN and Infinity, as PostgreSQL does
        valid = isinstance(rows, list) and all(
            isinstance(row["tenant_id"], int)
            and isinstance(row["data"]["agent_id"], str)
            and isinstance(row["answered_at"], int | float)
            and uuid.UUID(row["task_id"])
            for row in rows
        )
    except (ValueError, TypeError, LookupError, AttributeError, RecursionError):
        return None
    return rows if valid else None


def storable(text: str) -> str:
    """Replaces NUL and lone surrogates in the output of `json.dumps(..., ensure_ascii=False)` with U+FFFD.

    Otherwise PostgreSQL would reject the row and quote it in its log.
    """
    # These checks take a small part of the pattern's time.
    with contextlib.suppress(UnicodeEncodeError):
        if rb"\u0000" not in text.encode():
            return text
    return UNSTORABLE.sub(lambda found: found[1] or "\ufffd", text)


def traces_of(message: str) -> list[str]:
    """The traces of its rows that are recorded."""
    return TRACED.findall(message)


def halves_of(message: str) -> list[str]:
    """Of a message that PostgreSQL refuses because of a row in it. None for one that can't be divided."""
    try:
        rows = json.loads(message)
    except (ValueError, RecursionError):
        return []
    if not isinstance(rows, list) or len(rows) < 2:
        return []
    middle = len(rows) // 2
    return [json.dumps(half, separators=(",", ":")) for half in (rows[:middle], rows[middle:])]
