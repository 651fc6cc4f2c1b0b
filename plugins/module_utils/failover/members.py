# Apache License 2.0 (see LICENSE)
"""Decides from Consul's health checks whether all members are back after a fault. No I/O."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence

Checks = Sequence[Mapping[str, str]]
CONTAINER = re.compile(r"[0-9a-f]{12}")  # the registrar puts the container's ID into the service's ID
# These checks pass on every healthy member of a quorum, whether or not it leads.
ALWAYS_PASSING = re.compile(r"serfHealth|service:(rabbitmq(:\d+)?|redis|redis:2|redis-sentinel|postgresql/.+)")


def passing(checks: Checks) -> dict[str, int]:
    counted = (check for check in checks if check["Status"] == "passing" and not CONTAINER.search(check["CheckID"]))
    return dict(Counter(check["ServiceName"] or check["CheckID"] for check in counted))


def missing(checks: Checks, expected: Mapping[str, int]) -> list[str]:
    if not checks:
        return ["Consul lists no checks for this token"]
    now = Counter(passing(checks))
    down = [check for check in checks if check["Status"] == "critical" and ALWAYS_PASSING.fullmatch(check["CheckID"])]
    return [f"{check['CheckID']} is critical on {check['Node']}" for check in down] + [
        f"{name} has {now[name]} of {count} passing checks" for name, count in expected.items() if now[name] < count
    ]
