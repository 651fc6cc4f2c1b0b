# Apache License 2.0 (see LICENSE)
"""Records a host's disk usage, pending security updates and need for a reboot.

host_report METRICS_FILE

The role base copies this file and host_updates.py to the hosts, and a timer runs it hourly.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator, Mapping, Sequence
from email.utils import parsedate_to_datetime
from pathlib import Path
from typing import Any, NamedTuple

from . import host_updates

STATE_FILE = Path("/var/lib/sutazai-host-report/state.json")
APT_LISTS = Path("/var/lib/apt/lists")
BUNDLE_IN_USE = Path("/etc/apt/apt.conf.d/99sutazai-bundle")
DAY = 86400
#: One cycle of full and differential backups, so that the cycle does not count as growth.
WINDOW_DAYS = 7
READ_ONLY_TYPES = {"squashfs", "iso9660", "erofs", "udf"}
#: For each mount point, pairs of a time and the used bytes, oldest first.
History = Mapping[str, Sequence[Sequence[float]]]


class Usage(NamedTuple):
    used: int
    available: int


def local_mounts(mounts: str, filesystems: str) -> list[str]:
    """From /proc/mounts and /proc/filesystems. Network file systems are omitted, because a query of one can hang."""
    types = {line.strip() for line in filesystems.splitlines() if not line.startswith("nodev")} | {"zfs"}
    rows = [line.split() for line in mounts.splitlines()]
    paths = {
        re.sub(r"\\(\d{3})", lambda code: chr(int(code[1], 8)), row[1])
        for row in rows
        if row[2] in types - READ_ONLY_TYPES
    }
    return sorted(paths | {"/"}, key=lambda path: (len(path), path))


def disks() -> dict[str, Usage]:
    """Each file system once, by its shortest mount point."""
    found: dict[int, tuple[str, Usage]] = {}
    for path in local_mounts(host_updates.read("/proc/mounts"), host_updates.read("/proc/filesystems")):
        try:
            device, size = os.stat(path).st_dev, os.statvfs(path)
        except OSError:
            continue  # unmounted meanwhile
        if os.path.isdir(path):
            usage = Usage((size.f_blocks - size.f_bfree) * size.f_frsize, size.f_bavail * size.f_frsize)
            found.setdefault(device, (path, usage))
    return dict(found.values())


def growth_per_day(samples: Sequence[Sequence[float]], used: int, now: float) -> float | None:
    """In bytes, over whole days. The history's first day is left out, because it contains the installation."""
    recent = [sample for sample in samples if 0 <= now - sample[0] <= (WINDOW_DAYS + 2) * DAY]
    days = min(WINDOW_DAYS, (now - recent[0][0]) // DAY - 1) if recent else 0
    if days < 1:
        return None
    then, before = min(recent, key=lambda sample: abs(now - days * DAY - sample[0]))
    return (used - before) / (now - then) * DAY if now - then >= DAY / 2 else None


def days_until_full(history: History, current: Mapping[str, Usage], now: float) -> dict[str, float | None]:
    """None means too little history. A file system that does not grow is omitted."""
    days: dict[str, float | None] = {}
    for path, usage in current.items():
        growth = growth_per_day(history.get(path, []), usage.used, now)
        if not usage.available:
            days[path] = 0
        elif growth is None:
            days[path] = None
        elif growth > 0:
            days[path] = round(usage.available / growth, 1)
    return days


def recorded(history: History, current: Mapping[str, Usage], now: float) -> History:
    return {
        path: [each for each in history.get(path, []) if 0 < now - each[0] <= (WINDOW_DAYS + 2) * DAY]
        + [[now, usage.used]]
        for path, usage in current.items()
    }


def first_seen(known: Mapping[str, float], names: Iterable[str], now: float) -> dict[str, float]:
    return {name: min(known.get(name, now), now) for name in names}


def security_updates() -> list[str]:
    """Includes the packages that are held, and those that unattended-upgrades skips."""
    command = ["apt-get", "--simulate", "--ignore-hold", "dist-upgrade"]
    output = subprocess.check_output(command, text=True, env={**os.environ, "LC_ALL": "C.UTF-8"})
    return [update.name for update in host_updates.offered(output) if update.security]


def security_index_time(lists: Path) -> float:
    """When Debian published the host's security index, or 0 without one. apt-get update exits with 0 if a download fails."""
    releases = [host_updates.read(str(path)) for path in lists.glob("*Release")]
    dates = [re.search(r"^Date: (.+)$", text, re.MULTILINE) for text in releases if "Label: Debian-Security" in text]
    return max((parsedate_to_datetime(date[1]).timestamp() for date in dates if date), default=0)


def metrics(state: Mapping[str, Any], days: Mapping[str, float | None], index_time: float | None) -> Iterator[str]:
    for path, left in days.items():
        if left is not None:
            yield f"sutazai_disk_full_days{{mountpoint={json.dumps(path, ensure_ascii=False)}}} {left}\n"
    for name, since in state["updates"].items():
        yield f'sutazai_security_update_pending_timestamp_seconds{{package="{name}"}} {since}\n'
    for since in state["reboot"].values():
        yield f"sutazai_reboot_pending_timestamp_seconds {since}\n"
    if index_time is not None:
        yield f"sutazai_security_index_timestamp_seconds {index_time}\n"


def load(path: Path) -> dict[str, Any]:
    """A missing or damaged file starts a new history."""
    try:
        saved = dict(json.loads(host_updates.read(str(path))))
    except (ValueError, TypeError):
        saved = {}
    return {"disks": {}, "updates": {}, "reboot": {}, **saved}


def write(path: Path, text: str) -> None:
    partial = path.with_suffix(".new")
    with partial.open("w", encoding="utf-8") as file:
        file.write(text)
        file.flush()
        os.fsync(file.fileno())
    partial.chmod(0o644)
    partial.replace(path)


def main(arguments: Sequence[str]) -> int:
    state, current, now, status = load(STATE_FILE), disks(), int(time.time()), 0
    state["disks"] = recorded(state["disks"], current, now)
    state["reboot"] = first_seen(state["reboot"], ["host"] if host_updates.reasons(host_updates.booted()) else [], now)
    try:
        state["updates"] = first_seen(state["updates"], security_updates(), now)
    except subprocess.CalledProcessError as error:
        print(f"Cannot list the security updates: {error}", file=sys.stderr)
        # apt can report broken dependencies while another installation is running.
        status = int(state.get("apt_failed", False))
        state["apt_failed"] = True
    else:
        state["apt_failed"] = False
    write(STATE_FILE, json.dumps(state))
    if (output := Path(arguments[0])).parent.is_dir():  # not without monitoring
        index_time = None if BUNDLE_IN_USE.exists() else security_index_time(APT_LISTS)
        write(output, "".join(metrics(state, days_until_full(state["disks"], current, now), index_time)))
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
