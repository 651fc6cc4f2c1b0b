#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Run a systemd unit of a clustered daemon without ever restarting it behind the cluster's back."""

from __future__ import annotations

DOCUMENTATION = r"""
module: clustered_service
short_description: Manage a clustered systemd service and report whether it needs a restart
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Enables and starts a systemd unit, and reports whether the unit needs a restart. A restart is needed if a file in
    O(restart_paths) has changed since the unit started.
  - Use this module instead of a handler for cluster members, which must be restarted one at a time. A handler's
    notification is lost if the run is interrupted. This module needs no saved state, because any file that is newer
    than the running process counts as a pending change.
  - A change in O(restart_paths) is only reported in RV(restart_needed), unless O(on_stale=restart). A change in O(reload_paths) reloads the unit
    immediately.
options:
  name:
    description: Name of the unit, with or without C(.service).
    type: str
    required: true
  enabled:
    description: Whether the unit starts at boot.
    type: bool
    default: true
  state:
    description:
      - V(started) starts the unit if it is not active. V(stopped) stops the unit if it is active.
      - V(restarted) always restarts the unit. Use it in a role's C(restart.yml), after the health check.
    type: str
    choices: [started, stopped, restarted]
    default: started
  restart_paths:
    description:
      - Files and directories that the process reads only at startup.
      - For a symbolic link, a change to the link or to its target is detected. For a directory, changes to its files
        are detected too. Missing paths are ignored.
    type: list
    elements: path
    default: []
  reload_paths:
    description: Files and directories that the process reads again on C(systemctl reload).
    type: list
    elements: path
    default: []
  on_stale:
    description: >-
      Whether a change in O(restart_paths) is only reported or restarts the unit immediately. Use V(restart) only for services that are not cluster
      members.
    type: str
    choices: [report, restart]
    default: report
attributes:
  check_mode: {support: full, description: Reports the changes without making them.}
  diff_mode: {support: none, description: A unit has no content to compare.}
"""

EXAMPLES = r"""
- name: Start Redis
  sutazai.platform.clustered_service:
    name: redis-server
    restart_paths: [/etc/redis/redis.conf]
  register: __redis_service

- name: Group the hosts that need a rolling restart
  ansible.builtin.group_by:
    key: "redis_restart_{{ __redis_service.restart_needed | ternary('needed', 'not_needed') }}"
"""

RETURN = r"""
installed:
  description: Whether the unit exists. It may not exist in check mode on a new host.
  returned: always
  type: bool
started:
  description: Whether this task started the unit.
  returned: always
  type: bool
reloaded:
  description: Whether this task reloaded the unit.
  returned: always
  type: bool
restarted:
  description: Whether this task restarted the unit.
  returned: always
  type: bool
restart_needed:
  description: Whether the running process is older than one of O(restart_paths).
  returned: always
  type: bool
stale_paths:
  description: The paths that are newer than the running process, or than its last reload.
  returned: always
  type: list
  elements: str
start_time:
  description: Start time of the main process, in seconds since the epoch. 0 if the unit is not running.
  returned: always
  type: float
"""

import os
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable
from ansible_collections.sutazai.platform.plugins.module_utils.common.commands import ask
from ansible_collections.sutazai.platform.plugins.module_utils.common.directories import make_directories
from ansible_collections.sutazai.platform.plugins.module_utils.common.freshness import newer_than, start_time

STAMP_DIRECTORY = "/run/sutazai/reloaded"
PROPERTIES = (
    "LoadState",
    "ActiveState",
    "UnitFileState",
    "NeedDaemonReload",
    "Triggers",
    "ExecMainStartTimestampMonotonic",
)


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


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "name": {"type": "str", "required": True},
            "enabled": {"type": "bool", "default": True},
            "state": {"type": "str", "choices": ["started", "stopped", "restarted"], "default": "started"},
            "restart_paths": {"type": "list", "elements": "path", "default": []},
            "reload_paths": {"type": "list", "elements": "path", "default": []},
            "on_stale": {"type": "str", "choices": ["report", "restart"], "default": "report"},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    unit = Unit(module, wanted["name"])
    shown = unit.show()
    result = {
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
            module.exit_json(**{**result, "changed": starts, "started": starts})
        if wanted["state"] == "stopped":
            module.exit_json(**result)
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
        module.exit_json(**result)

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
    module.exit_json(**result)


if __name__ == "__main__":
    main()
