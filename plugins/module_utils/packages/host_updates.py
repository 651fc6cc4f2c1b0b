# Apache License 2.0 (see LICENSE)
"""Which package updates a host gets, and whether it needs a reboot.

The role base copies this file to the hosts, so it may import only the standard library.
"""

from __future__ import annotations

import glob
import os
import re
import time
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

#: Inst zip [3.0-13] (3.0-13+deb12u1 Debian:12.15/oldstable, Debian-Security:12/oldstable-security [amd64])
INSTALLS = re.compile(
    r"^Inst (?P<name>\S+)(?: \[(?P<before>[^\]]+)\])? \((?P<after>\S+) ?(?P<origins>[^\[\)]*)", re.MULTILINE
)
#: Matches no named entry. Those hold base_attended_upgrade_packages, which only unattended-upgrades must skip.
BLACKLIST = re.compile(r'^Unattended-Upgrade::Package-Blacklist:: "(.*)";$', re.MULTILINE)
#: 7f1c0a000000-7f1c0a0c0000 r-xp 00000000 fe:01 1234   /usr/lib/x86_64-linux-gnu/libssl.so.3 (deleted)
REPLACED = re.compile(r"^\S+ ..x. \S+ \S+ \S+ +(/(?:usr|lib|bin|sbin)\S*/\S+) \(deleted\)$", re.MULTILINE)
SHOWN = 5


@dataclass(frozen=True)
class Update:
    name: str
    before: str  # empty for a package that is new on the host, such as the next kernel
    after: str
    security: bool


def offered(simulation: str) -> list[Update]:
    """What `apt-get --simulate upgrade` would install."""
    return [
        Update(found["name"], found["before"] or "", found["after"], "security" in found["origins"].lower())
        for found in INSTALLS.finditer(simulation)
    ]


def kept(updates: Iterable[Update], security_only: bool, patterns: Iterable[str]) -> dict[str, str]:
    """The installed version of each package that is to stay as it is: the platform's daemons, and what is no security update if only those count.

    The patterns are those of unattended-upgrades, regular expressions for the beginning of a name.
    """
    never = [re.compile(pattern) for pattern in patterns]
    return {
        update.name: update.before
        for update in updates
        if update.before
        and ((security_only and not update.security) or any(pattern.match(update.name) for pattern in never))
    }


def blacklist(configuration: str) -> list[str]:
    """From `apt-config dump`."""
    return BLACKLIST.findall(configuration)


def preferences(versions: Mapping[str, str]) -> str:
    """Records for apt by which these packages keep their version."""
    return "".join(
        f"Package: {name}\nPin: version {version}\nPin-Priority: 1001\n\n" for name, version in versions.items()
    )


def release_key(release: str) -> tuple[int, ...]:
    return tuple(int(number) for number in re.findall(r"\d+", release))


def flavour(release: str) -> str:
    """6.12.43+deb13-cloud-amd64 -> cloud-amd64"""
    return re.sub(r"^[\d.]+(?:[+~][\w.]+)?(?:-\d+)?-?", "", release)


def newer_kernel(running: str, installed: Iterable[str]) -> str:
    """The newest installed kernel of the same flavour, if it isn't the running one. A container has none."""
    alike = [release for release in installed if flavour(release) == flavour(running)]
    newest = max(alike, key=release_key, default="")
    return newest if newest and release_key(newest) > release_key(running) else ""


def replaced_files(maps: str) -> set[str]:
    """Programs and libraries that a process runs and that aren't on the disk any more, from its /proc/<pid>/maps."""
    return set(REPLACED.findall(maps))


def reboot_reasons(asked: bool, running: str, kernel: str, replaced_kernel: bool, outdated: Iterable[str]) -> list[str]:
    """Why the host has to be rebooted; empty when it doesn't."""
    reasons = []
    if kernel:
        reasons.append(f"kernel {kernel} is installed, but {running} is running")
    elif replaced_kernel:
        reasons.append(f"the running kernel {running} was updated after boot")
    names = sorted(set(outdated))
    if names:
        more = f" and {len(names) - SHOWN} more" if len(names) > SHOWN else ""
        reasons.append(f"replaced programs or libraries are in use by {', '.join(names[:SHOWN])}{more}")
    if asked and not reasons:
        reasons.append("a package requested a reboot (/run/reboot-required)")
    return reasons


def read(path: str) -> str:
    """Empty when there is nothing: a process may have ended meanwhile."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def booted() -> float:
    """When the first process was started: for a host its start, for a container the container's."""
    ticks = int(read("/proc/1/stat").rpartition(")")[2].split()[19])
    return time.time() - time.clock_gettime(time.CLOCK_BOOTTIME) + ticks / os.sysconf("SC_CLK_TCK")


def outdated() -> list[str]:
    """Names of this host's processes that use replaced files, without sessions and containers."""
    own, session = os.stat("/proc/1/ns/pid").st_ino, os.getsid(0)
    found = []
    for directory in glob.glob("/proc/[0-9]*"):
        try:
            if os.stat(f"{directory}/ns/pid").st_ino != own or os.getsid(int(directory[6:])) == session:
                continue  # a container's, or of this module's own session
        except OSError:
            continue  # it has ended
        if "/user.slice/" in read(f"{directory}/cgroup"):
            continue
        if replaced_files(read(f"{directory}/maps")):
            found.append(read(f"{directory}/comm").strip())
    return found


def reasons(since: float) -> list[str]:
    running = os.uname().release
    installed = [path.partition("vmlinuz-")[2] for path in glob.glob("/boot/vmlinuz-*")]
    image = f"/boot/vmlinuz-{running}"
    replaced = os.path.exists(image) and os.stat(image).st_ctime > since
    asked = os.path.exists("/run/reboot-required")
    return reboot_reasons(asked, running, newer_kernel(running, installed), replaced, outdated())
