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
  - Applies O(user) and O(files) first, as M(sutazai.platform.files) does, so that one task can set up a daemon.
extends_documentation_fragment: [sutazai.platform.files]
options:
  name:
    description: Name of the unit, with or without C(.service). Required unless O(units) is set.
    type: str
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
  units:
    description: More units, which are managed in order after O(name). An entry does not inherit the task's other options.
    type: list
    elements: dict
    suboptions:
      name: {description: Name of the unit., type: str, required: true}
      enabled: {description: See O(enabled)., type: bool, default: true}
      state: {description: See O(state)., type: str, choices: [started, stopped, restarted], default: started}
      restart_paths: {description: See O(restart_paths)., type: list, elements: path, default: []}
      reload_paths: {description: See O(reload_paths)., type: list, elements: path, default: []}
      on_stale: {description: See O(on_stale)., type: str, choices: [report, restart], default: report}
attributes:
  check_mode: {support: full, description: Reports the changes without making them.}
  diff_mode: {support: full, description: Shows the changes of O(files) and O(user).}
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
changed_paths:
  description: The paths that changed, in the order of O(files).
  returned: always
  type: list
  elements: str
found_paths:
  description: The paths in O(look_for) that exist.
  returned: always
  type: list
  elements: str
units:
  description: The result of each entry of O(units), with C(changed) and the values that are returned for O(name).
  returned: always
  type: list
  elements: dict
name:
  description: The value of O(name).
  returned: when O(name) is set
  type: str
installed:
  description: Whether the unit exists. It may not exist in check mode on a new host.
  returned: when O(name) is set
  type: bool
started:
  description: Whether this task started the unit.
  returned: when O(name) is set
  type: bool
reloaded:
  description: Whether this task reloaded the unit.
  returned: when O(name) is set
  type: bool
restarted:
  description: Whether this task restarted the unit.
  returned: when O(name) is set
  type: bool
restart_needed:
  description: Whether the running process is older than one of O(restart_paths), or one of O(units) needs a restart.
  returned: always
  type: bool
stale_paths:
  description: The paths that are newer than the running process, or than its last reload.
  returned: when O(name) is set
  type: list
  elements: str
start_time:
  description: Start time of the main process, in seconds since the epoch. 0 if the unit is not running.
  returned: when O(name) is set
  type: float
"""

from ansible_collections.sutazai.platform.plugins.module_utils.common import managed_files
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.systemd_unit import UNIT_OPTIONS, manage


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **managed_files.OPTIONS,
            **UNIT_OPTIONS,
            "name": {"type": "str"},
            "units": {"type": "list", "elements": "dict", "options": UNIT_OPTIONS},
        },
        supports_check_mode=True,
    )
    if not module.params["name"] and module.params["units"] is None:
        module.fail_json(msg="No systemd unit is named. Set name or units.")
    written = managed_files.apply(module)
    first = manage(module, module.params) if module.params["name"] else {}
    units = [manage(module, wanted) for wanted in module.params["units"] or []]
    summary = {key: any(one.get(key) for one in (written, first, *units)) for key in ("changed", "restart_needed")}
    module.exit_json(**{**written, **first, "units": units, **summary})


if __name__ == "__main__":
    main()
