"""Divides a host's memory among its roles, for role defaults and for preflight. Pure functions over meta/components.yml.

A role's share is its weight divided by the weights of all roles on the host. It depends only on the host's groups, so it needs no facts and is the same
in every playbook. On a host with at least the sum of the weights, every role gets at least its minimum.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence

from .components import Component, MemoryShare, Role, table


def _roles(groups: Sequence[str], engine: str) -> Iterator[tuple[Component, Role]]:
    """Roles that depend on other hosts or on a variable always count, so that a change elsewhere doesn't resize a database."""
    for component in table().components:
        roles = component.roles
        if component.chosen_by:
            roles = tuple(role for role in roles if role.name == engine) or roles[:1]
        yield from ((component, role) for role in roles if {"all", *groups} & set(role.groups))


def is_shared(role: str, groups: Sequence[str], engine: str = "") -> bool:
    """Whether a host in `groups` runs another component than that of `role`. What every host runs doesn't count."""
    return any(
        set(groups) & set(other.groups) - {"all"} and all(own.name != role for own in component.roles)
        for component, other in _roles(groups, engine)
        if not other.auxiliary
    )


def memory_percent(role: str, groups: Sequence[str], engine: str = "", alone_percent: int = 0) -> int:
    """The default of a role's memory setting on a host in `groups`, in percent of the host's memory.

    With `alone_percent`, a role without a memory_share gets that percentage on a dedicated host, and its memory_mb is its weight.
    """
    known = table().roles()
    share = known[role].memory_share if role in known else None
    if share is None and alone_percent and role in known:
        share = MemoryShare(setting="", alone_percent=alone_percent, weight_mb=known[role].memory_in(groups))
    if share is None:
        sized = ", ".join(name for name, one in known.items() if one.memory_share)
        raise ValueError(f"The role {role} has no memory_share in meta/components.yml. These roles have one: {sized}.")
    if not is_shared(role, groups, engine):
        return share.alone_percent
    others = sum(
        other.memory_share.weight_mb if other.memory_share else other.memory_in(groups)
        for _component, other in _roles(groups, engine)
        if other.name != role
    )
    percent = int(100 * share.weight_mb / (share.weight_mb + others) / share.overhead)
    return max(1, min(percent, share.alone_percent))


def stores_percent(groups: Sequence[str], engine: str, setting: Callable[[str], object]) -> int:
    """What the data stores of a shared host may use together, overhead included. `setting` returns a variable's value, or None."""
    total = 0.0
    for _component, role in _roles(groups, engine):
        if share := role.memory_share:
            given = str(setting(share.setting) if share.setting else "")
            total += share.overhead * (int(given) if given.isdecimal() else memory_percent(role.name, groups, engine))
    return math.ceil(total)
