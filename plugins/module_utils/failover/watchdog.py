# Apache License 2.0 (see LICENSE)
"""The watchdog device of a process. Without keepalives from that process, the device resets the whole host."""

from __future__ import annotations

import contextlib
import errno
import os
import re
import time
from pathlib import Path

RELEASE_SECONDS = 5


def held_by(pid: str) -> str:
    """Return the watchdog device that the process has open, or an empty string."""
    for descriptor in Path("/proc", pid, "fd").glob("*"):
        with contextlib.suppress(FileNotFoundError):
            target = os.readlink(descriptor)
            if re.search(r"/dev/watchdog\d*$", target):
                return target
    return ""


def disarm(device: str) -> None:
    """Stop the timer that a killed process left running. A device that stays busy belongs to the restarted process."""
    deadline = time.monotonic() + RELEASE_SECONDS
    while time.monotonic() < deadline:
        try:
            Path(device).write_bytes(b"V")  # the kernel's "magic close"
            return
        except OSError as error:
            if error.errno != errno.EBUSY:
                raise
        time.sleep(0.05)
