"""The order in which an application's services start."""

from __future__ import annotations

import graphlib
from collections.abc import Iterable, Mapping


def start_order(dependencies: Mapping[str, Iterable[str]]) -> list[str]:
    """Each service follows the services that it depends on. A cycle raises ValueError."""
    try:
        return list(graphlib.TopologicalSorter(dependencies).static_order())
    except graphlib.CycleError as error:
        raise ValueError(f"depends_on has a cycle: {', '.join(error.args[1])}.") from None
