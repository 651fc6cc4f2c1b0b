"""The lab's hosts, read from the same inventory file that Ansible reads."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

from lab.errors import LabError

DEFAULT_MEMORY_MB = 2048
RESERVED_INDEXES = {0: "the network address", 1: "reserved for this machine", 2: "reserved for the mirror"}


@dataclass(frozen=True)
class Host:
    name: str  # of the machine: the first part of what the inventory calls it
    index: int
    groups: tuple[str, ...] = field(default=())
    release: str = ""  # empty: the lab's default
    memory_mb: int = DEFAULT_MEMORY_MB  # what it may use, not what is set aside for it
    like_server: bool = False  # its files and names as Debian's installer and an administrator leave them
    full_name: str = ""  # if the inventory lists it by that
    resolver: str = ""  # a layout of systemd-resolved from lab/cloud.py
    ssh_address: str = ""  # a further address, on a host with a resolver layout

    @property
    def listed(self) -> str:
        """What Ansible calls it."""
        return self.full_name or self.name


def load(*paths: Path) -> list[Host]:
    """The hosts of all these files, as Ansible sees them with one --inventory for each."""
    for path in paths:
        if not path.is_file():
            raise LabError(
                f"The inventory file {path} does not exist.",
                "Check LAB_MORE_HOSTS. Its paths are relative to the root of the checkout.",
            )
    return parse(
        *(yaml.safe_load(path.read_text(encoding="utf-8")) for path in paths), source=" or ".join(map(str, paths))
    )


def parse(*inventories: Mapping[str, Any], source: str = "the inventory") -> list[Host]:
    """Every host below `all` with its address index and the groups it is in (parents included)."""
    variables: dict[str, dict[str, Any]] = {}
    groups: dict[str, list[str]] = {}

    def walk(name: str, group: Mapping[str, Any] | None, above: tuple[str, ...]) -> None:
        group = group or {}
        path = above if name == "all" else (*above, name)
        for host, host_vars in (group.get("hosts") or {}).items():
            variables.setdefault(host, {}).update(host_vars or {})
            known = groups.setdefault(host, [])
            known.extend(group_name for group_name in path if group_name not in known)
        for child, content in (group.get("children") or {}).items():
            walk(child, content, path)

    for inventory in inventories:
        for top, content in inventory.items():
            walk(top, content, ())

    hosts = []
    taken: dict[int, str] = {}
    for name, host_vars in variables.items():
        index = host_vars.get("lab_address_index")
        if not isinstance(index, int):
            raise LabError(
                f"Host {name} has no lab_address_index in {source}.",
                "Set lab_address_index to an unused number from 3 to 254.",
            )
        if index in RESERVED_INDEXES or not 0 < index < 255:
            why = RESERVED_INDEXES.get(index, "outside 3..254")
            raise LabError(
                f"Host {name} has lab_address_index {index} ({why}) in {source}.", "Use an unused number from 3 to 254."
            )
        if index in taken:
            raise LabError(
                f"Hosts {taken[index]} and {name} have the same lab_address_index {index} in {source}.",
                "Give one of the two hosts an unused number.",
            )
        taken[index] = name
        memory = host_vars.get("lab_memory_mb", DEFAULT_MEMORY_MB)
        if not isinstance(memory, int) or memory < 256:
            raise LabError(f"Host {name} has lab_memory_mb {memory!r} in {source}.", "Use an integer of at least 256.")
        like_server = bool(host_vars.get("lab_like_server", False))
        release, full_name = str(host_vars.get("lab_release", "")), name if "." in name else ""
        cloud = str(host_vars.get("lab_resolver", "")), str(host_vars.get("lab_ssh_address", ""))
        hosts.append(
            Host(name.split(".")[0], index, tuple(groups[name]), release, memory, like_server, full_name, *cloud)
        )
    if not hosts:
        raise LabError(f"There are no hosts in {source}.", "Add a host with a lab_address_index to a group.")
    return hosts


def select(hosts: list[Host], wanted: Iterable[str]) -> list[Host]:
    """The hosts named, by full name or by its first part, or those in the groups named; all when nothing is named."""
    names = list(wanted)
    if not names:
        return hosts
    called = {host.index: {host.name, host.listed, *host.groups} for host in hosts}
    known = set().union(*called.values())
    unknown = [name for name in names if name not in known]
    if unknown:
        raise LabError(
            f"HOSTS contains names that are not in the inventory: {', '.join(unknown)}.",
            f"Use any of these hosts and groups: {', '.join(sorted(known))}.",
        )
    return [host for host in hosts if called[host.index] & set(names)]
