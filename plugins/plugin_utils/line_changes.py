"""Describes commits by digests of their changed lines, so that a clone can recognize them after a rebase or a squash."""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

#: A larger change is recorded as a sample, because the record must fit into one argument of a command.
RECORDED_LINES = 80

Lines = Counter[str]
Patch = tuple[Lines, Lines]


def of_patch(patch: str) -> Patch:
    """Returns the added and the removed lines of a patch without context. A binary file's header counts as a line."""
    found: dict[str, Lines] = {"+": Counter(), "-": Counter()}
    for section in re.split(r"^diff --git ", patch, flags=re.MULTILINE)[1:]:
        header, _, hunks = section.partition("\n@@")
        path = header.partition("\n")[0]
        for line in hunks.split("\n") if hunks else [f"+{header}"]:
            if line[:1] in found and line[1:].strip():
                found[line[0]][hashlib.sha256(ascii([path, line[1:]]).encode()).hexdigest()[:7]] += 1
    return found["+"], found["-"]


def recorded(patch: str) -> dict[str, str]:
    added, removed = (" ".join(sorted(lines.elements())[:RECORDED_LINES]) for lines in of_patch(patch))
    return {"added": added, "removed": removed}


def total(changes: Iterable[Mapping[str, Any]]) -> tuple[Lines, Lines, set[str]]:
    """Returns the added, the removed and the reverted lines of recorded changes, which are given oldest first."""
    added: Lines = Counter()
    removed: Lines = Counter()
    reverted: set[str] = set()
    for change in changes:
        plus, minus = Counter(change["added"].split()), Counter(change["removed"].split())
        dropped, restored = added & minus, removed & plus
        added, removed = added - dropped + (plus - restored), removed - restored + (minus - dropped)
        reverted |= {*dropped, *restored}
    return added, removed, reverted


def removes(patches: Sequence[Patch], changes: Sequence[Mapping[str, Any]]) -> bool:
    return all(any(own[line] >= count for _added, own in patches) for line, count in total(changes)[1].items())


def contains(patches: Sequence[Patch], last: Sequence[Patch], changes: Sequence[Mapping[str, Any]]) -> bool:
    """Returns whether the patches have each changed line, and one of the last patches has none of the reverted changes."""
    added, removed, reverted = total(changes)
    return (
        all(any(own[line] >= count for own, _removed in patches) for line, count in added.items())
        and removes(patches, changes)
        and any(
            all(plus[line] - minus[line] == added[line] - removed[line] for line in reverted) for plus, minus in last
        )
    )
