"""The platform's components: what meta/components.yml says of them, and what their roles' folders say they can do. For the controller."""

from __future__ import annotations

import functools
import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields
from typing import Any

try:
    import yaml

    LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
except ImportError:  # only the controller reads the table, and it has PyYAML
    yaml = None  # type: ignore[assignment]  # never used without PyYAML
    LOADER = None

FALSE_STRINGS = ("false", "no", "off", "0")
COLLECTION = os.path.abspath(os.path.join(os.path.dirname(__file__), *[os.pardir] * 3))

#: What only the hosts of a role's first group are asked for: those that have the state, not their clients.
OF_THE_FIRST_GROUP = ("export", "backup", "backup_age", "restore")

Groups = Mapping[str, Sequence[str]]


class WrongTable(ValueError):
    """The table can't be meant as it is written."""


@dataclass(frozen=True)
class Ports:
    held_by: tuple[str, ...] = ()
    ports: tuple[int | str, ...] = ()
    group: str = ""
    where: Mapping[str, Any] = field(default_factory=dict)
    sources: tuple[str, ...] = ()
    protocols: tuple[str, ...] = ("tcp",)
    published: bool = False
    purpose: str = ""
    tls: bool | str = False
    auth: str = ""


@dataclass(frozen=True)
class MemoryShare:
    alone_percent: int
    weight_mb: int
    setting: str = ""
    overhead: float = 1
    amount_is_limit: bool = False


@dataclass(frozen=True)
class Role:
    name: str
    groups: tuple[str, ...]
    only_with: str = ""
    only_if: str = ""
    or_if: str = ""
    memory_mb: int | Mapping[str, int] = 0
    memory_share: MemoryShare | None = None
    auxiliary: bool = False
    memory_set_by: tuple[str, ...] = ()
    cpus: float = 0
    ports: tuple[Ports, ...] = ()
    units: tuple[str, ...] = ()
    metrics: tuple[str, ...] = ()
    metrics_in: str = ""
    logs: tuple[str, ...] = ()
    packages: tuple[str, ...] = ()
    ask: tuple[str, ...] = ()
    token_at_start: bool = False
    checked_by_https: bool = False
    loads_ca: str = ""
    drain_steps: Mapping[str, int] = field(default_factory=lambda: {"drain": 50})
    after_reboot: str = "verify"
    backup_as: str = ""

    def memory_in(self, groups: Sequence[str]) -> int:
        """What it needs on a host of these groups."""
        if isinstance(self.memory_mb, int):
            return self.memory_mb
        return max((amount for group, amount in self.memory_mb.items() if group in ("all", *groups)), default=0)


@dataclass(frozen=True)
class Component:
    name: str
    title: str
    groups: tuple[str, ...]
    roles: tuple[Role, ...]
    speaks: str = ""
    certificate_names: tuple[str, ...] = ()
    chosen_by: str = ""
    alone: bool = False
    operated_as: str = ""
    connect: str = ""
    credentials: str = ""
    operations: Mapping[str, Mapping[str, str]] = field(default_factory=dict)


@dataclass(frozen=True)
class Table:
    components: tuple[Component, ...]
    included: tuple[str, ...] = ()

    def roles(self) -> dict[str, Role]:
        return {role.name: role for component in self.components for role in component.roles}


def _made(kind: type, where: str, given: Any, **more: Any) -> Any:
    """An entry as its class; what isn't known is named with the place where it stands."""
    if not isinstance(given, Mapping):
        raise WrongTable(f"{where} must be a mapping, not {given!r}.")
    known = [one.name for one in fields(kind)]
    if unknown := [str(name) for name in given if name not in known]:
        raise WrongTable(f"{where} has unknown keys: {', '.join(unknown)}. Valid keys: {', '.join(known)}.")
    values = {name: tuple(value) if isinstance(value, list) else value for name, value in given.items()}
    try:
        return kind(**{**values, **more})
    except TypeError as error:
        raise WrongTable(f"{where}: {str(error).partition(' ')[2]}.") from None


def parse(content: Mapping[str, Any]) -> Table:
    """The table from the file's content."""
    components = []
    for number, given in enumerate(content.get("components") or [], 1):
        name = given.get("name") if isinstance(given, Mapping) else None
        where = f"The component {name or f'number {number}'}"
        roles = []
        for role, settings in ((given.get("roles") or {}) if name else {}).items():
            place = f"The role {role} of {name}"
            settings = {"groups": given.get("groups") or [], **(settings or {})}
            ports = [_made(Ports, f"{place}, ports", one) for one in settings.get("ports") or []]
            if any(not one.held_by and not one.sources for one in ports):
                raise WrongTable(f"{place}, ports: an entry needs held_by or sources.")
            if "memory_share" in settings:
                settings["memory_share"] = _made(MemoryShare, f"{place}, memory_share", settings["memory_share"])
            roles.append(_made(Role, place, settings, name=role, ports=tuple(ports)))
        component = _made(Component, where, given, roles=tuple(roles))
        if component.speaks not in ("", "one", "each"):
            raise WrongTable(f"{where}: speaks is {component.speaks!r}. Set it to one or each.")
        components.append(component)
    return Table(tuple(components), tuple(content.get("included") or ()))


@functools.cache
def table(collection: str = COLLECTION) -> Table:
    if yaml is None:  # ansible-test imports every file without it
        return Table(())
    with open(os.path.join(collection, "meta", "components.yml"), encoding="utf-8") as file:
        return parse(yaml.load(file, LOADER))


def has(role: str, entry: str, collection: str = COLLECTION) -> bool:
    """Whether a role can be asked for something, such as `restart`."""
    return os.path.isfile(os.path.join(collection, "roles", role, "tasks", f"{entry}.yml"))


def group_roles(known: Table | None = None) -> dict[str, tuple[str, ...]]:
    """Inventory groups to the roles that their hosts run, with the groups of hosts that are to leave or have left (`redis_removed`)."""
    known = known or table()
    found: dict[str, list[str]] = {}
    for component in known.components:
        for role in component.roles:
            for group in role.groups:
                found.setdefault(group, []).append(role.name)
    leaving = {
        f"{group}_removed": ()
        for role in known.roles().values()
        if has(role.name, "retire")
        for group in role.groups
        if group != "all"
    }
    return {**{group: tuple(names) for group, names in found.items()}, **leaving}


def _here(groups: Groups, host: str, chosen: str) -> Iterator[tuple[Component, Role, bool]]:
    """What a host runs, and whether this role speaks for the component there. Without a host all that there is."""
    for component in table().components:
        if not host:
            yield from ((component, role, role is component.roles[0]) for role in component.roles)
            continue
        if not groups.get(component.groups[0]):
            continue
        runs = component.roles
        if component.chosen_by:
            runs = tuple(role for role in runs if role.name == chosen) or runs[:1]
        for role in runs:
            there = not role.only_with or groups.get(role.only_with)
            if there and any(host in groups.get(group, ()) for group in role.groups):
                member = any(host in groups.get(group, ()) for group in component.groups)
                yield component, role, member and role is runs[0]


def roles_on(groups: Groups, host: str, chosen: str = "") -> list[Role]:
    """The roles that a host runs, including those that depend on a variable. `chosen` is the gateways' engine."""
    return [role for _component, role, _speaks in _here(groups, host, chosen)]


def is_on(value: Any) -> bool:
    """Whether a variable is set, and neither empty nor false. An INI inventory and -e give strings instead of booleans."""
    return bool(value) and not (isinstance(value, str) and value.lower() in FALSE_STRINGS)


def is_enabled(role: Role, variable: Callable[[str], Any]) -> bool:
    """Whether a host in the role's groups runs the role. `variable` returns the host's value for a name."""
    return not role.only_if or any(is_on(variable(name)) for name in (role.only_if, role.or_if) if name)


def roles_with(
    groups: Groups, entry: str, host: str, chosen: str = "", hostvars: Mapping[str, Mapping[str, Any]] | None = None
) -> list[dict[str, Any]]:
    """The roles that a host runs and that have an entry point, in the table's order; `chosen` is the gateways' engine.

    Without `hostvars`, roles that depend on a variable (`only_if`) are included.
    """
    return [
        {
            "role": role.name,
            "component": component.name,
            "group": role.groups[0],
            "speaks": component.speaks if speaks else "",
            "alone": component.alone,
            "unit": role.units[0] if role.units else "",
            "shows_certificate": bool(component.certificate_names),
            "token_at_start": role.token_at_start,
            "checked_by_https": role.checked_by_https,
            "loads_ca": role.loads_ca,
            "operated_as": component.operated_as or component.name,
            "drain_steps": dict(role.drain_steps),
            "after_reboot": role.after_reboot,
            "backup_name": role.backup_as or role.name,
            "own_backup_plays": bool(role.backup_as),
        }
        for component, role, speaks in _here(groups, host, chosen)
        if has(role.name, entry)
        and (not role.only_if or not host or hostvars is None or is_enabled(role, hostvars[host].get))
        and (entry not in OF_THE_FIRST_GROUP or not host or host in groups.get(role.groups[0], ()))
    ]


def hosts_with(groups: Groups, entry: str) -> list[str]:
    """The hosts that run a role with this entry point, in the inventory's order."""
    return [host for host in groups.get("all", ()) if roles_with(groups, entry, host)]


def certificate_names(groups: Groups) -> dict[str, list[str]]:
    """The inventory's groups to the names in Consul that their hosts' certificates are for."""
    return {
        one.groups[0]: list(one.certificate_names)
        for one in table().components
        if one.certificate_names and one.groups[0] in groups
    }
