# Apache License 2.0 (see LICENSE)
"""Which changes to a systemd service's unit file take effect without a restart. Pure."""

from __future__ import annotations

import re

SERVICE_FILE = re.compile(r"/etc/systemd/system/[^/]+\.service(\.d/[^/]+\.conf)?")
#: Settings that systemd evaluates when it orders, stops, reloads or restarts a service, or applies to its running cgroup.
MANAGER_SETTINGS = re.compile(
    r"Description|Documentation|After|Before|Wants|StartLimit(IntervalSec|Burst)|Condition\w+|WantedBy"
    r"|Restart(Sec|Steps|MaxDelaySec|PreventExitStatus|ForceExitStatus)?|SuccessExitStatus"
    r"|Timeout(Start|Stop)?Sec|KillSignal|KillMode|SendSIGKILL|ExecReload|ExecStop|ExecStopPost|CPUWeight|OOMPolicy"
)
OOM_SCORE = re.compile(r"OOMScoreAdjust=-?\d+")


def process_settings(text: str) -> list[tuple[str, str]]:
    """The lines that may affect the running process, each with its section. Unknown settings count as such."""
    lines = [line.strip() for line in text.splitlines() if not line.lstrip().startswith(("#", ";"))]
    section, found = "", []
    for line in "\n".join(lines).replace("\\\n", " ").splitlines():
        if line.startswith("["):
            section = line
        elif line and not MANAGER_SETTINGS.fullmatch(line.partition("=")[0].strip()):
            found.append((section, line))
    return found


def needs_only_daemon_reload(path: str, before: str, after: str) -> bool:
    """A unit's first OOMScoreAdjust does not justify the restart of a store. It takes effect at the next start."""
    old, new = process_settings(before), process_settings(after)
    if old and "OOMScoreAdjust" not in before:
        new = [(section, line) for section, line in new if not OOM_SCORE.fullmatch(line)]
    return bool(SERVICE_FILE.fullmatch(path)) and old == new
