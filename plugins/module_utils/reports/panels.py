"""What a dashboard consists of."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

WHOLE = 12  # columns of a page
HALF = 6
THIRD = 4


@dataclass(frozen=True)
class Panel:
    """One graph. In the legends, {{label}} stands for the label's value."""

    title: str
    expressions: Mapping[str, str]  # by legend
    unit: str = ""
    description: str = ""
    width: int = HALF
    needs: str = ""  # the inventory's group without which there is nothing to show
    #: For a panel with a series for each host or queue: "highest" or "lowest". VictoriaMetrics draws only the 20 most extreme series.
    keep: str = ""


@dataclass(frozen=True)
class Row:
    title: str
    panels: Sequence[Panel]


@dataclass(frozen=True)
class Dashboard:
    name: str
    title: str
    rows: Sequence[Row]
    needs: str = ""
    #: The group `needs` must have at least this many hosts.
    minimum_hosts: int = 1


@dataclass(frozen=True)
class Scale:
    """The format and colour of a value."""

    unit: str = "count"  # or ratio, seconds
    color: str = "neutral"  # or green, orange, red
    #: From each of these values on, another colour applies. In ascending order.
    steps: Sequence[tuple[float, str]] = ()
    #: Words in place of these values.
    texts: Mapping[int, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Stat:
    """One current value."""

    title: str
    expression: str
    scale: Scale
    description: str
    legend: str = ""
    #: The text for a missing value, if that is normal. Otherwise, a missing value is a warning.
    empty: str = ""
    #: The status page's headline while the value is red, if clients then see an outage.
    outage: str = ""
    needs: str = ""


@dataclass(frozen=True)
class Table:
    """A row for every series. The highest value comes first, unless low values are red."""

    title: str
    expression: str
    labels: Sequence[str]
    value: str  # the heading of the last column
    scale: Scale
    empty: str
    needs: str = ""
