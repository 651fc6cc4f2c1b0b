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
LEADER_CHECKS = ("service:redis:1", "service:postgresql-rw:1")


def passing(checks: Checks) -> dict[str, int]:
    counted = (check for check in checks if check["Status"] == "passing" and not CONTAINER.search(check["CheckID"]))
    return dict(Counter(check["ServiceName"] or check["CheckID"] for check in counted))


def missing(checks: Checks, expected: Mapping[str, int]) -> list[str]:
    """Returns the reasons why another fault is not safe yet."""
    if not checks:
        return ["Consul lists no checks for this token"]
    now = Counter(passing(checks))
    down = [check for check in checks if check["Status"] == "critical" and ALWAYS_PASSING.fullmatch(check["CheckID"])]
    hosts = Counter(check["CheckID"] for check in checks if check["Status"] == "passing")
    return [
        *(f"{check['CheckID']} is critical on {check['Node']}" for check in down),
        *(f"the leader's check {name} passes on {hosts[name]} hosts" for name in LEADER_CHECKS if hosts[name] > 1),
        *(f"{name} has {now[name]} of {count} passing checks" for name, count in expected.items() if now[name] < count),
    ]
