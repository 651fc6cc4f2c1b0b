# Apache License 2.0 (see LICENSE)
"""The memory of a systemd unit as the kernel counts it, and a process that takes what is left of it until the kernel ends another."""

from __future__ import annotations

import ctypes
import os
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

MOUNTED = Path("/sys/fs/cgroup")
WRITE = 'echo $$ > "$1/cgroup.procs" && exec head -c "$2" /dev/zero'
LOOK_SECONDS = 0.05


class Unknown(Exception):
    """The kernel doesn't say what a unit has."""


@dataclass(frozen=True)
class Group:
    """The control group of a unit, there as long as the unit runs. `events` counts the processes that the kernel has ended for want of memory."""

    directory: Path
    events: Path

    def ended(self) -> int:
        for line in self.events.read_text().splitlines():
            name, _space, count = line.partition(" ")
            if name == "oom_kill":
                return int(count)
        raise Unknown(f"{self.events} has no oom_kill counter")


def group_of(control_group: str, mounted: Path = MOUNTED) -> Group:
    """What systemd calls ControlGroup, with one hierarchy for all or with one for memory."""
    inner = control_group.strip("/")
    for directory, events in (
        (mounted / "memory" / inner, "memory.oom_control"),
        (mounted / inner, "memory.events"),
    ):
        if inner and (directory / events).exists():
            return Group(directory, directory / events)
    raise Unknown(f"no memory cgroup for {control_group or 'a unit without a control group'} was found under {mounted}")


def use_up(group: Group, most: int, seconds: float) -> bool:
    """Fills the group's memory with at most `most` bytes, and frees them. Returns whether the kernel killed one of its processes."""
    before, until = group.ended(), time.monotonic() + seconds
    # What is written there is the group's memory, but no process': the one that writes stays the smallest, so that another is ended.
    store = ctypes.CDLL(None, use_errno=True).memfd_create(b"failover", 0)  # some builds of Python lack os.memfd_create
    if store < 0:
        raise OSError(ctypes.get_errno(), "memfd_create failed")
    writer = subprocess.Popen(["sh", "-c", WRITE, "failover-memory", str(group.directory), str(most)], stdout=store)
    try:
        while time.monotonic() < until:
            time.sleep(LOOK_SECONDS)
            if group.ended() > before:
                return True
    except FileNotFoundError:
        return True  # systemd removes the group of a unit whose last process has ended
    finally:
        writer.kill()
        writer.wait()
        os.close(store)
    return False
