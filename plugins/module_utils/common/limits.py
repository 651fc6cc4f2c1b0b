"""The limits of the inventory and of Compose files, which docs/lookup/compose.md states."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

try:
    import yaml
except ImportError:  # only the controller reads these files, and it has PyYAML
    yaml = None  # type: ignore[assignment]  # never used without PyYAML

HOSTS = 1000
SERVICES = 500
ADDRESSES = 500
NESTING = 50
VALUES = 100_000
MEBIBYTES = 4
LOADER: Any = getattr(yaml, "CBaseLoader", None) or getattr(yaml, "BaseLoader", None)
REMEDY = "Reduce or split the input. See docs/lookup/compose.md#limits."


class TooLarge(Exception):
    """The message names the input and its limit."""


def check_yaml(text: str | bytes, name: object, factor: int = 1) -> None:
    """Raises TooLarge if the text exceeds a limit with its aliases expanded. Builds no values, so the time is linear."""
    anchors: dict[str | None, tuple[int, int, int]] = {}  # values, characters and levels
    unfinished: list[tuple[str | None, int, int]] = []  # each collection's anchor, and the counts before it
    deepest, values, size = [0], 0, 0
    too_deep = f"{name} has more than {NESTING} levels of nesting."
    try:
        for event in yaml.parse(text, LOADER):
            added = (0, 0, 0)
            if isinstance(event, yaml.CollectionStartEvent):
                unfinished.append((event.anchor, values, size))
                deepest.append(0)
                added, anchors[event.anchor] = (1, 0, 0), (0, 0, NESTING + 1)  # an alias in its own anchor is endless
            elif isinstance(event, yaml.CollectionEndEvent):
                (anchor, values_before, size_before), levels = unfinished.pop(), deepest.pop() + 1
                added, anchors[anchor] = (0, 0, levels), (values - values_before, size - size_before, levels)
            elif isinstance(event, yaml.ScalarEvent):
                added = anchors[event.anchor] = (1, len(event.value), 0)
            elif isinstance(event, yaml.AliasEvent):
                added = anchors.get(event.anchor, added)
            values, size, deepest[-1] = values + added[0], size + added[1], max(deepest[-1], added[2])
            if len(unfinished) + added[2] > NESTING:
                raise TooLarge(too_deep)
            if values > VALUES * factor or size > MEBIBYTES * factor * 2**20:
                limit = f"{VALUES * factor:,} values or {MEBIBYTES * factor} MiB"
                raise TooLarge(f"{name} has more than {limit}, including the copies that aliases create.")
    except yaml.YAMLError as error:  # Ansible or Compose reports syntax errors
        # The scanner reads ahead, so the libyaml of PyYAML 6.0.5 can reach its own limit before the first event.
        if "maximum nesting depth" in str(error):
            raise TooLarge(too_deep) from None


def read(path: str | Path) -> bytes:
    """Returns a file's content, or raises TooLarge. Other checks report a missing file."""
    if not os.path.isfile(path):
        return b""
    if os.path.getsize(path) > MEBIBYTES * 2**20:
        raise TooLarge(f"{path} is larger than {MEBIBYTES} MiB.")
    return Path(path).read_bytes()
