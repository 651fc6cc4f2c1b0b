"""Removes the platform's internal addresses from the reason of a failed task. Redis and the workers' logs keep the full text."""

from __future__ import annotations

import re

# The platform writes the text of these errors itself. The others quote libraries, which name hosts in many forms.
EXPLAINED = (
    "Refused",
    "Erased",
    "InvalidRequest",
    "TooLong",
    "Stopped",
    "LostWorkers",
    "TimeLimitExceeded",
    "SoftTimeLimitExceeded",
)
SERVERS = ("model server", "memory shard", "memory database", "history queue", "history database")
KIND = re.compile(r"(\w+): ")
# The platform's text can quote a server's response, which can contain a URL or an IP address.
ADDRESS = re.compile(
    r"""\b(?:https?|tcp)://[^\s"']+
      | \b\d{1,3}(?:\.\d{1,3}){3}(?::\d+)?\b
      | \[[0-9a-fA-F]*:[0-9a-fA-F:]+\](?::\d+)?""",
    re.VERBOSE,
)


def public_reason(reason: str) -> str:
    kind = found[1] if (found := KIND.match(reason)) else None
    if kind is None or kind in EXPLAINED:
        return ADDRESS.sub("<address>", reason)
    server = next((name for name in SERVERS if name in reason), None)
    cause = f"the {server} is unavailable or reported an error" if server else "internal error"
    return f"{kind}: {cause}. See the worker's log for details"
