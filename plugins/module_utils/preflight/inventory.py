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


def blocking(inventory: Inventory) -> list[Problem]:
    """Unread or missing files, or hosts of another platform. Most other findings would only be their consequences."""
    unread = [*files.unread(inventory), *files.ignored_variables(inventory)]
    return unread or files.absent_vault(inventory) or topology.legacy_hosts(inventory)


def check(inventory: Inventory) -> tuple[list[Problem], list[Problem]]:
    """All problems, then all warnings."""
    found = merged(blocking(inventory) or (problem for rule in RULES for problem in rule(inventory)))
    return [problem for problem in found if not problem.warning], [problem for problem in found if problem.warning]
