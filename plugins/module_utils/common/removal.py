"""Finds and deletes the files of an uninstallation, and restores the system's name resolution."""

from __future__ import annotations

import glob
import os
import re
from collections.abc import Iterable, Mapping
from pathlib import Path

from ..consul.host import HEADER, nameservers, with_servers

UNIT_DIRECTORY = "/etc/systemd/system"
UNIT_SUFFIXES = (".service", ".timer", ".socket", ".path")
#: A data directory's variable may name one of these by mistake.
SYSTEM_DIRECTORIES = {"/", "/etc", "/home", "/mnt", "/opt", "/root", "/srv", "/usr", "/var", "/var/backups", "/var/lib"}
NETWORK_TYPES = ("nfs", "cifs", "smb", "ceph", "fuse.", "9p", "virtiofs")
HOSTS_BLOCK = re.compile(r"^# BEGIN sutazai\.platform.*?^# END sutazai\.platform[^\n]*\n?", re.MULTILINE | re.DOTALL)


def unit_patterns(names: Iterable[str]) -> list[str]:
    return [name + suffix for name in names for suffix in UNIT_SUFFIXES]


def matching(patterns: Iterable[str]) -> list[str]:
    return sorted({os.path.normpath(path) for pattern in patterns for path in glob.glob(pattern)})


def unit_files(names: Iterable[str]) -> list[str]:
    """The units' files, drop-ins and links. A link to /dev/null is dpkg's mask of a removed package."""
    places = ("{}", "{}.d", "{}.wants", "*.wants/{}", "*.requires/{}")
    found = matching(f"{UNIT_DIRECTORY}/{place.format(unit)}" for unit in unit_patterns(names) for place in places)
    return [path for path in found if os.path.realpath(path) != os.devnull]


def mounts(mountinfo: str) -> dict[str, str]:
    """The file system type of each mount point."""
    return {
        re.sub(r"\\(\d{3})", lambda code: chr(int(code[1], 8)), line.split()[4]): line.split(" - ")[1].split()[0]
        for line in mountinfo.splitlines()
    }


def mounts_below(paths: Iterable[str], mounted: Mapping[str, str]) -> list[str]:
    own = {os.path.realpath(path) for path in paths}
    return sorted(
        point for point in mounted if point not in own and point.startswith(tuple(f"{path}/" for path in own))
    )


def is_on_network(path: str, mounted: Mapping[str, str]) -> bool:
    """Other machines may have files in such a directory."""
    real = Path(path).resolve()
    kind = next((mounted[str(each)] for each in (real, *real.parents) if str(each) in mounted), "")
    return kind.startswith(NETWORK_TYPES)


def without_inventory(hosts_file: str, hostname: str) -> str:
    """The role base has replaced the host's own entry, which sudo and other programs need."""
    text = HOSTS_BLOCK.sub("", hosts_file)
    return text if text == hosts_file or hostname in text.split() else f"{text}127.0.1.1 {hostname}\n"


def without_forwarder(resolv_conf: str, upstream: str) -> str:
    servers = [f"nameserver {server}" for server in nameservers(upstream)]
    return with_servers(resolv_conf, servers) if HEADER in resolv_conf else resolv_conf
