"""The values of applications that diagnostics must not show. An application's secret can have any name."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..common.redaction import secret_values

# Hiding shorter values, paths and addresses would make logs unreadable. Hiding prompts would take too long.
SHORTEST = 8
LONGEST_PROSE = 200
PUBLIC = re.compile(
    r"/[a-z0-9/_.-]*|[a-z]+://[\w.-]+(:\d+)?/?|127\.0\.0\.1|"
    r"(?i:localhost|production|development|critical|disabled|postgres(ql)?|rabbitmq|frontend|database)"
)


def possible_secrets(values: Iterable[object]) -> set[str]:
    return {
        text
        for text in map(str, values)
        if len(text) >= SHORTEST and not PUBLIC.fullmatch(text) and not (len(text) > LONGEST_PROSE and " " in text)
    }


def in_settings(entries: Any) -> set[str]:
    """From the variable `applications`, which may be invalid."""
    found: set[str] = set()
    for entry in entries if isinstance(entries, list) else []:
        for key, value in entry.items() if isinstance(entry, dict) else ():
            if str(key).rstrip("+") in ("variables", "secrets") and isinstance(value, dict):
                found |= possible_secrets(value.values())
    return found


def in_plan(applications: Iterable[Mapping[str, Any]]) -> set[str]:
    """The plan also has the values from .env, env_file and secret files."""
    found: set[str] = set()
    for application in applications:
        found |= in_settings([application["settings"]]) | secret_values(application["stores"])
        for service in application["services"]:
            for values in (service["swarm"]["environment"], (service["build"] or {}).get("args", {})):
                found |= secret_values(values) | possible_secrets(values.values())
            found |= {secret["content"] for secret in service["swarm"]["secrets"]}
    return found
