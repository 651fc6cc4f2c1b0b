# Apache License 2.0 (see LICENSE)
"""Starts, stops or reloads a systemd unit, according to the age of its files."""

from __future__ import annotations

import os
import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from . import durable
from .commands import ask
from .directories import make_directories
from .freshness import newer_than, start_time

STAMP_DIRECTORY = "/run/sutazai/reloaded"
PROPERTIES = (
    "LoadState",
    "ActiveState",
    "UnitFileState",
    "NeedDaemonReload",
    "Triggers",
    "ExecMainStartTimestampMonotonic",
)
UNIT_OPTIONS = {
    "name": {"type": "str", "required": True},
    "enabled": {"type": "bool", "default": True},
    "state": {"type": "str", "choices": ["started", "stopped", "restarted"], "default": "started"},
    "restart_paths": {"type": "list", "elements": "path", "default": []},
    "reload_paths": {"type": "list", "elements": "path", "default": []},
    "on_stale": {"type": "str", "choices": ["report", "restart"], "default": "report"},
}


class Unit:
    """One systemd unit, asked and told through systemctl."""

    def __init__(self, module: AnsibleModule, name: str) -> None:
        self.module = module
        self.name = name if "." in name else f"{name}.service"

    def systemctl(self, verb: str, *arguments: str) -> str:
        rc, out, err = ask(self.module, ["systemctl", verb, *arguments])
        if rc != 0:
            self.module.fail_json(
                msg=f"systemctl {verb} {self.name} failed: {err.strip() or out.strip()}{self.last_log_lines()}"
            )
        return out

    def last_log_lines(self) -> str:
        out = self.module.run_command(
            ["journalctl", "--unit", self.name, "--lines", "8", "--no-pager", "--output", "cat"]
        )[1]
        return f"\nLast log lines of the unit:\n{out.strip()}" if out.strip() else ""

    def show(self, name: str = "") -> dict[str, str]:
        out = self.systemctl("show", name or self.name, f"--property={','.join(PROPERTIES)}")
        return dict(line.split("=", 1) for line in out.splitlines() if "=" in line)

    def outdated(self, shown: dict[str, str]) -> bool:
        """Whether systemd has an older version of the unit's file, or (of a timer) of what it starts."""
        units = [shown, *(self.show(name) for name in shown.get("Triggers", "").split())]
        return any(unit.get("NeedDaemonReload") == "yes" for unit in units)

    @property
    def stamp(self) -> str:
        return os.path.join(STAMP_DIRECTORY, self.name)

    def last_reload(self) -> float:
        return os.stat(self.stamp).st_mtime if os.path.exists(self.stamp) else 0.0

    def mark_reloaded(self, when: float) -> None:
        make_directories(STAMP_DIRECTORY)
        with open(self.stamp, "w", encoding="utf-8"):
            pass
        os.utime(self.stamp, (when, when))


def manage(module: AnsibleModule, wanted: dict[str, Any]) -> dict[str, Any]:
    """Bring one unit into the wanted state, and return its result."""
    unit = Unit(module, wanted["name"])
    shown = unit.show()
    result: dict[str, Any] = {
        "name": wanted["name"],
        "changed": False,
        "installed": shown.get("LoadState") == "loaded",
        "started": False,
        "reloaded": False,
        "restarted": False,
        "restart_needed": False,
        "stale_paths": [],
        "start_time": 0.0,
    }
    if not result["installed"]:
        if module.check_mode:
            starts = wanted["state"] != "stopped"
            return {**result, "changed": starts, "started": starts}
        if wanted["state"] == "stopped":
            return result
        module.fail_json(
            msg=(
                f"The systemd unit {unit.name} is not loaded ({shown.get('LoadState')}). Check that its package is "
                "installed."
            ),
            **result,
        )

    act = not module.check_mode
    if act and unit.outdated(shown):
        unit.systemctl("daemon-reload")
    # "static" and "generated" units are started by others and can't be enabled.
    if (
        shown.get("UnitFileState") in ("enabled", "disabled")
        and (shown["UnitFileState"] == "enabled") != wanted["enabled"]
    ):
        result["changed"] = True
        if act:
            unit.systemctl("enable" if wanted["enabled"] else "disable", unit.name)
            durable.sync_enabled_units()

    active = shown["ActiveState"] in ("active", "reloading")
    if wanted["state"] == "stopped":
        if active or shown["ActiveState"] == "activating":
            result["changed"] = True
            if act:
                unit.systemctl("stop", unit.name)
        return result

    running_since = start_time(shown)
    stale_for_restart = newer_than(wanted["restart_paths"], running_since) if active else []
    if active and (wanted["state"] == "restarted" or (stale_for_restart and wanted["on_stale"] == "restart")):
        result.update(changed=True, restarted=True)
        if act:
            unit.systemctl("restart", unit.name)
    elif not active:
        result.update(changed=True, started=True)
        if act:
            if shown["ActiveState"] == "failed":
                unit.systemctl("reset-failed", unit.name)
            unit.systemctl("start", unit.name)
    else:
        stale_for_reload = newer_than(wanted["reload_paths"], max(running_since, unit.last_reload()))
        result.update(restart_needed=bool(stale_for_restart), stale_paths=stale_for_restart + stale_for_reload)
        if stale_for_reload:
            result.update(changed=True, reloaded=True)
            if act:
                # The stamp says when the reload began: what is written while it runs is stale again.
                began = time.time()
                unit.systemctl("reload", unit.name)
                unit.mark_reloaded(began)
    if act and result["changed"]:
        shown = unit.show()
        if shown["ActiveState"] not in ("active", "reloading"):
            module.fail_json(
                msg=f"{unit.name} is {shown['ActiveState']} immediately after it was started.{unit.last_log_lines()}",
                **result,
            )
    result["start_time"] = start_time(shown)
    return result
