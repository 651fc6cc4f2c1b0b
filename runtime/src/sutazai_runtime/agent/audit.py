"""The audit line: one JSON object on stdout for each request. docs/lookup/audit-log.md describes the fields."""

from __future__ import annotations

import json
import logging
import re
import sys
from collections.abc import Mapping
from datetime import UTC, datetime

from sutazai_runtime.agent.callers import Caller
from sutazai_runtime.core.tracing import NO_TRACE

#: Clients choose paths and subjects, and Docker splits long lines.
LONGEST_TEXT = 256
#: The status of a request whose client disconnected before the response.
CLIENT_CLOSED = 499
TRACEPARENT = re.compile(r"[0-9a-f]{2}-([0-9a-f]{32})-")

log = logging.getLogger(__name__)


def to_stdout() -> None:
    """Without the prefix of the other log lines, which go to stderr."""
    log.handlers = [logging.StreamHandler(sys.stdout)]
    log.setLevel(logging.INFO)
    log.propagate = False


def trace_id_in(headers: Mapping[str, str]) -> str:
    """The load balancers send a trace ID even if tracing is disabled."""
    found = TRACEPARENT.match(headers.get("traceparent", ""))
    return found[1] if found else NO_TRACE


def record(caller: Caller, action: str, status: int, trace_id: str) -> None:
    line = {
        "audit": "agent",
        "time": datetime.now(UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z"),
        "consumer": caller.name[:LONGEST_TEXT] or "-",
        "subject": caller.subject[:LONGEST_TEXT] or "-",
        "tenant": caller.requested_tenant,
        "action": action[:LONGEST_TEXT],
        "status": int(status),
        "trace_id": trace_id,
    }
    # json.dumps escapes everything but printable ASCII, so no value can start a new line.
    log.info("%s", json.dumps(line, separators=(",", ":")))
