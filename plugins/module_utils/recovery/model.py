# Apache License 2.0 (see LICENSE)
"""The types that the recovery of each cluster shares."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

Facts = Mapping[str, Any]


class RecoveryError(Exception):
    """The message is for the operator."""


@dataclass(frozen=True)
class Cluster:
    """A cluster that has lost members."""

    #: Address by inventory name.
    lost: Mapping[str, str]
    #: The result of the cluster's `inspect` on each surviving member, by inventory name.
    survivors: Mapping[str, Facts]
    addresses: Mapping[str, str]

    @property
    def has_majority(self) -> bool:
        return len(self.survivors) > len(self.lost)


@dataclass(frozen=True)
class Step:
    host: str
    action: str
    arguments: Mapping[str, Any] = field(default_factory=dict)


@dataclass(frozen=True)
class Plan:
    summary: str
    losses: list[str] = field(default_factory=list)
    steps: list[Step] = field(default_factory=list)


def short_name(host: str) -> str:
    return host.split(".", maxsplit=1)[0]
