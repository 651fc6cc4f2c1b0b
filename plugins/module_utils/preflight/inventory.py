"""The inventory tier: every rule over the whole inventory."""

from __future__ import annotations

from ..common.problems import Problem, merged
from . import (
    access,
    accounts,
    applications,
    artifacts,
    availability,
    capacity,
    clients,
    collisions,
    files,
    inference,
    login,
    names,
    pairs,
    topology,
    traffic,
    typed,
    variables,
    watching,
)
from .model import Inventory

RULES = (
    *files.RULES,
    *availability.RULES,
    *topology.RULES,
    *names.RULES,
    *login.RULES,
    *traffic.RULES,
    *capacity.RULES,
    *watching.RULES,
    *variables.RULES,
    *typed.RULES,
    *pairs.RULES,
    *accounts.RULES,
    *access.RULES,
    *artifacts.RULES,
    *clients.RULES,
    *inference.RULES,
    *collisions.RULES,
    *applications.RULES,
)


def check(inventory: Inventory) -> tuple[list[Problem], list[Problem]]:
    """All problems, then all warnings."""
    unread = inventory.unread or inventory.ignored
    # Without a file that wasn't read, most of what the other rules would say is its consequence.
    rules = (files.unread, files.ignored_variables) if unread else RULES
    # So it is with hosts that aren't the platform's.
    rules = (topology.legacy_hosts,) if not unread and topology.legacy_hosts(inventory) else rules
    found = merged(problem for rule in rules for problem in rule(inventory))
    return [problem for problem in found if not problem.warning], [problem for problem in found if problem.warning]
