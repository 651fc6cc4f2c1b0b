"""Decides which problems may wait until a rebuild or a recovery has restored the stores."""

from __future__ import annotations

from dataclasses import replace

from ..common.problems import Problem, merged
from . import artifacts
from .model import Host, Inventory

#: The stores, and the roles that prepare their hosts. A rebuild checks the rules of offsite when it first reads the bucket.
ROLES = frozenset(
    {"base", "pki", "firewall", "consul", "rabbitmq", "redis", "redis_copier"}
    | {"patroni", "pgbouncer", "pgbackrest", "chroma", "qdrant", "neo4j"}
)
STOPS_LATER = "This problem stops the run later, at the first step that it affects."


def store_roles(host: Host) -> tuple[str, ...]:
    """The host's roles that run before the data is restored."""
    needed = ROLES | {"runtime"} if "redis_copier" in host.roles else ROLES
    return tuple(role for role in host.roles if role in needed)


def _file_problems(inventory: Inventory) -> list[Problem]:
    return merged([*artifacts.checksums(inventory), *artifacts.sources(inventory), *artifacts.builds(inventory)])


def can_wait(inventory: Inventory, problems: list[Problem]) -> list[Problem]:
    """The problems with files that no store needs. The role that needs such a file fails by itself."""
    if not problems:
        return []
    hosts = {name: replace(host, roles=store_roles(host)) for name, host in inventory.hosts.items()}
    needed = {problem.what for problem in _file_problems(replace(inventory, hosts=hosts))}
    later = [problem for problem in _file_problems(inventory) if problem.what not in needed]
    if not any(host.get("redis_copier_application") for host in inventory.members("redis_copier")):
        later += inventory.application_problems
    return [problem for problem in problems if problem in later]


def as_warning(problem: Problem) -> Problem:
    return replace(problem, warning=True, remedy=f"{problem.remedy} {STOPS_LATER}".strip())
