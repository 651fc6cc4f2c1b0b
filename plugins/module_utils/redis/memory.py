# Apache License 2.0 (see LICENSE)
"""Decides whether the data of a server or of a backup fits maxmemory."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.redis.backup import parse_slots

UNITS = {"": 1, "b": 1, "k": 10**3, "kb": 2**10, "m": 10**6, "mb": 2**20, "g": 10**9, "gb": 2**30}
CONSEQUENCE = "Above maxmemory, Redis deletes keys or rejects writes, depending on maxmemory-policy."


def size_bytes(text: str) -> int:
    """Parses a size in the notation of redis.conf."""
    match = re.fullmatch(r"(\d+)([kmg]?b?)", text.strip("\"' ").lower())
    if not match:
        raise ValueError(f"maxmemory is '{text}'. Set it to a size such as 512mb.")
    return int(match[1]) * UNITS[match[2]]


def lower_limit_problem(limit: int, info: Mapping[str, str], configuration: str) -> str:
    """Why a new limit is unsafe, or an empty string. `info` is empty if the server does not respond. 0 is no limit."""
    configured = ["0", *re.findall(r"^maxmemory (\S+)", configuration, re.MULTILINE)][-1]
    current = size_bytes(info.get("maxmemory", configured))
    if not limit or 0 < current <= limit:
        return ""
    change = f"maxmemory would drop from {current or 'unlimited'} to {limit} bytes"
    if info.get("loading") != "0":
        return f"{change}, but the size of the data is unknown until Redis runs and has loaded it. {CONSEQUENCE}"
    used = int(info["used_memory"]) - int(info["mem_not_counted_for_evict"])
    return f"{change}, but Redis uses {used} bytes. {CONSEQUENCE}" if used > limit else ""


def restore_problem(backups: Sequence[Mapping[str, Any]], owners: Mapping[int, str], limits: Mapping[str, int]) -> str:
    """Why the planned backups do not fit the masters, or an empty string. Assumes that a backup's slots are equally large."""
    needed: Counter[str] = Counter()
    for backup in backups:
        for master, count in Counter(owners[slot] for slot in parse_slots(backup["slots"])).items():
            needed[master] += backup["memory_bytes"] * count // backup["total_slots"]
    full = [
        f"about {needed[master]} bytes on {master}, whose maxmemory is {limit} bytes"
        for master, limit in limits.items()
        if 0 < limit < needed[master]
    ]
    return f"The backups need {', and '.join(full)}. {CONSEQUENCE}" if full else ""
