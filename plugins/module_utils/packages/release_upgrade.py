"""The apt sources and the package selection of an upgrade from Debian 12 to 13, and the files that record its progress."""

from __future__ import annotations

import re
from collections.abc import Collection
from fnmatch import fnmatch
from pathlib import Path

STATE = Path("/var/lib/sutazai-debian-upgrade")
#: Exists while the platform is stopped, and becomes FINISHED afterwards.
STOPPED, FINISHED = STATE / "stopped.json", STATE / "finished.json"
DROP_IN = "sutazai-debian-upgrade.conf"
#: The word in a path is left alone, as in a key's file name.
SUITE = re.compile(r"(?<![\w/.-])(bookworm|oldstable)(?=$|[\s/]|-[a-z-]+(\s|$))")
#: The upgrade must not remove these, whichever roles a host has.
ESSENTIAL = ("openssh-server", "sudo", "python3", "systemd-sysv", "ifupdown", "netplan.io", "postgresql-15*")


def source_files(directory: Path) -> list[Path]:
    return sorted(
        path
        for name in ("sources.list", "sources.list.d/*.list", "sources.list.d/*.sources")
        for path in directory.glob(name)
    )


def for_trixie(text: str) -> str:
    return "".join(
        line if line.lstrip().startswith("#") else SUITE.sub("trixie", line) for line in text.splitlines(True)
    )


def additions(installed: Collection[str], encrypted: bool) -> list[str]:
    """pg_upgrade needs both versions of the server and of each extension. Encrypted disks need a package that systemd only recommends."""
    old = [name for name in installed if re.fullmatch(r"postgresql-15(-.+)?", name)]
    encryption = ["systemd-cryptsetup"] if encrypted or "cryptsetup" in installed else []
    return [*old, *(name.replace("-15", "-17", 1) for name in old), *encryption]


def removals(automatic: Collection[str]) -> list[str]:
    """Arguments for apt-get. Debian 12's gnupg depends on gpg-wks-server, whose version in Debian 13 would install a mail server."""
    return ["gpg-wks-server-"] if "gpg-wks-server" in automatic else []


def problems(simulation: str, protected: Collection[str]) -> list[str]:
    """`simulation` is the output of `apt-get --simulate dist-upgrade`."""
    found = []
    if not re.search(r"^Inst base-files \S+ \(13[.+ ]", simulation, re.MULTILINE):
        found.append("The apt sources offer no Debian 13. Use the suite bookworm in them, and remove pins to it.")
    removed = re.findall(r"^Remv ([^\s:]+)", simulation, re.MULTILINE)
    if lost := [name for name in removed if any(fnmatch(name, pattern) for pattern in (*ESSENTIAL, *protected))]:
        found.append(
            f"The upgrade would remove {', '.join(lost)}. Remove the packages and apt sources that are not Debian's."
        )
    return found
