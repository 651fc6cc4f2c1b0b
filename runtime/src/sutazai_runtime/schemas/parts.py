"""A stream's reasoning, text and tool calls as one string, which Redis stores and in which a client resumes. Pure functions.

A marker between two NUL characters selects the part that the following characters belong to. A stream starts in the text, so plain text has no marker.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import Any

TEXT, REASONING, NAME, ARGUMENTS = "t", "r", "n", "a"
# An empty marker stands for NUL itself.
MARKER = re.compile("\0([tr]|[na][0-9]+|)\0")


def keys_of_call(number: int) -> tuple[str, str]:
    return f"{NAME}{number}", f"{ARGUMENTS}{number}"


def parts_of(result: Mapping[str, Any]) -> dict[str, str]:
    """A task's result by the keys of its parts, in the order in which models generate them."""
    found = {REASONING: str(result.get("reasoning", "")), TEXT: str(result.get("output", ""))}
    for number, call in enumerate(result.get("tool_calls", ())):
        found |= dict(zip(keys_of_call(number), (call["name"], call["arguments"]), strict=True))
    return found


class Transcript:
    """One side of a stream: the worker encodes, and the agent decodes."""

    def __init__(self) -> None:
        self._key = TEXT
        self._decoded: dict[str, list[str]] = defaultdict(list)

    def encoded(self, key: str, text: str) -> str:
        if not text:
            return ""
        marker, self._key = "" if key == self._key else f"\0{key}\0", key
        return marker + text.replace("\0", "\0\0")

    def decode(self, encoded: str) -> Iterator[tuple[str, str, str]]:
        """Yields each run of one part: its key, its marker if it has one, and its encoded text."""
        marker, start = "", 0
        for found in (*(each for each in MARKER.finditer(encoded) if each[1]), None):
            if run := encoded[start : found.start() if found else None]:
                self._decoded[self._key].append(unescaped(run))
                yield self._key, marker, run
            if found:
                marker, start, self._key = found[0], found.end(), found[1]

    def decoded(self) -> dict[str, str]:
        return {key: "".join(runs) for key, runs in self._decoded.items()}

    def rest(self, result: Mapping[str, Any]) -> str | None:
        """What the result adds to the decoded stream, encoded. None if the result does not continue the stream."""
        whole, known, writer = parts_of(result), self.decoded(), Transcript()
        if not all(whole.get(key, "").startswith(text) for key, text in known.items()):
            return None
        writer._key = self._key
        return "".join(writer.encoded(key, text[len(known.get(key, "")) :]) for key, text in whole.items())


def unescaped(run: str) -> str:
    return run.replace("\0\0", "\0")
