#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Say which backups of a component a directory holds."""

from __future__ import annotations

DOCUMENTATION = r"""
module: backup_files_info
short_description: List a component's backups in a directory
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Lists the backups that the role C(backups) has taken for a component, and checks the age of the newest backup.
options:
  component:
    description: Name of the component, such as V(redis). Backup files are named C(<component>-<timestamp>.<extension>).
    type: str
    required: true
  suffix:
    description: File extension of the backups, such as V(rdb). Other files are ignored. By default, the extension of the backups that have metadata.
    type: str
    default: ""
    version_added: 0.2.0
  directory:
    description: Directory that contains the backups.
    type: path
    required: true
  by_host:
    description: Whether O(directory) has one subdirectory per host, as C(backup_fetch_directory) creates. If false, all backups belong to O(host).
    type: bool
    default: false
  host:
    description: Name of the host that the directory is on, returned with each backup.
    type: str
    default: ""
  max_age_seconds:
    description: Report a problem if the newest backup is older than this. V(0) disables the check.
    type: int
    default: 0
  since:
    description: >-
      Path of a file, such as the backup's timer unit. If no backup exists yet, the age of this file is compared with
      O(max_age_seconds).
    type: path
attributes:
  check_mode: {support: full, description: The module is read-only.}
  diff_mode: {support: none, description: The module is read-only.}
"""

EXAMPLES = r"""
- name: List this host's Redis backups
  sutazai.platform.backup_files_info:
    component: redis
    directory: /var/backups/redis
    host: "{{ inventory_hostname }}"
  register: __redis_backups
"""

RETURN = r"""
backups:
  description: The backups, newest first. Each has C(host), C(name), C(path), C(time) (such as C(20261124T220000Z)), C(size_bytes) and C(about) (its metadata).
  returned: always
  type: list
  elements: dict
age_seconds:
  description: Age of the newest backup, or of O(since) if there is no backup. V(-1) if neither exists.
  returned: always
  type: int
problems:
  description: Error messages about a missing or outdated backup.
  returned: always
  type: list
  elements: str
"""

import os
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import backup_files


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "component": {"type": "str", "required": True},
            "suffix": {"type": "str", "default": ""},
            "directory": {"type": "path", "required": True},
            "by_host": {"type": "bool", "default": False},
            "host": {"type": "str", "default": ""},
            "max_age_seconds": {"type": "int", "default": 0},
            "since": {"type": "path"},
        },
        supports_check_mode=True,
    )
    directory, component = module.params["directory"], module.params["component"]
    directories = {module.params["host"]: directory}
    if module.params["by_host"]:
        if not os.path.isdir(directory):
            module.fail_json(
                msg=f"{directory} is not a directory. Specify a directory with one subdirectory of {component} backups per host."
            )
        directories = {name: os.path.join(directory, name) for name in sorted(os.listdir(directory))}
    backups = [
        {"host": host, **backup}
        for host, path in directories.items()
        for backup in backup_files.found(path, component, module.params["suffix"])
    ]
    backups.sort(key=lambda backup: backup_files.recency(backup["time"]), reverse=True)
    since = module.params["since"]
    begun = os.stat(since).st_mtime if since and os.path.exists(since) else 0.0
    if backups:
        begun = backup_files.seconds_of(backups[0]["time"])
    age = int(time.time() - begun) if begun else -1
    problem = backup_files.age_problem(component, bool(backups), age, module.params["max_age_seconds"])
    module.exit_json(changed=False, backups=backups, age_seconds=age, problems=[problem] if problem else [])


if __name__ == "__main__":
    main()
