# Apache License 2.0 (see LICENSE)
"""Reads WAL segments and timeline history files."""

from __future__ import annotations

import os
import re
import subprocess
from datetime import datetime
from typing import NamedTuple

from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.pgbackrest import Refused


class Commit(NamedTuple):
    time: float
    lsn: str


class Fork(NamedTuple):
    """The end of a timeline. After a point-in-time recovery, `before` is the time of the first discarded transaction."""

    timeline: int
    position: int
    before: float


def position(lsn: str) -> int:
    high, low = lsn.split("/")
    return (int(high, 16) << 32) + int(low, 16)


def forks(history: str) -> list[Fork]:
    lines = re.findall(r"(?m)^(\d+)\s+(\w+/\w+)(?:\s+before (\d{4}-.+))?", history)
    return [
        Fork(int(timeline), position(lsn), datetime.fromisoformat(before).timestamp() if before else 0)
        for timeline, lsn, before in lines
    ]


def run(version: str, program: str, *arguments: str) -> str:
    """The output of a PostgreSQL program. The exit code is ignored, because pg_waldump fails at the end of the WAL."""
    path = f"/usr/lib/postgresql/{version}/bin/{program}"
    if not os.path.exists(path):
        raise Refused(f"The data is from PostgreSQL {version}, but {path} is missing. Use a host with that version.")
    environment = {"TZ": "UTC", "LC_ALL": "C"}
    return subprocess.run([path, *arguments], env=environment, capture_output=True, text=True, check=False).stdout


def last_commit(version: str, path: str) -> Commit | None:
    output = run(version, "pg_waldump", "--rmgr=Transaction", path)
    found = re.findall(r"lsn: (\w+/\w+), .*?desc: COMMIT(?:_PREPARED \d+:)? (\S+ \S+) UTC", output)
    if not found:
        return None
    return Commit(datetime.fromisoformat(max(time for _lsn, time in found) + "+00:00").timestamp(), found[-1][0])
