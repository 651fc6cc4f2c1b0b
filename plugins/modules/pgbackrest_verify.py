#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Verify the files of a pgBackRest backup."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pgbackrest_verify
short_description: Verify the files of a pgBackRest backup
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Fails if a file of the backup is damaged or missing, including the files that the backup shares with earlier backups.
  - Run the module on the repository's host, because C(pgbackrest verify) 2.45 fails over TLS.
options:
  stanza:
    description: Name of the pgBackRest stanza.
    type: str
    required: true
  set:
    description: Label of the backup.
    type: str
    required: true
  config:
    description: The repository's configuration file.
    type: path
    default: /etc/pgbackrest/pgbackrest.conf
  repository_copy:
    description: Directory of a copy to verify instead of the configured repository.
    type: str
    default: ""
  accept_unverified:
    description: Whether to only warn if C(pgbackrest verify) aborts without a result. A damaged backup is always rejected.
    type: bool
    default: false
attributes:
  check_mode: {support: full, description: This module changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Verify the backup
  sutazai.platform.pgbackrest_verify:
    stanza: postgresql
    set: 20261124-220000F
"""

RETURN = r"""
verified:
  description: Whether the backup was verified. Can be V(false) only with O(accept_unverified).
  returned: success
  type: bool
"""

import re

from ansible.module_utils.basic import AnsibleModule


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stanza": {"type": "str", "required": True},
            "set": {"type": "str", "required": True},
            "config": {"type": "path", "default": "/etc/pgbackrest/pgbackrest.conf"},
            "repository_copy": {"type": "str", "default": ""},
            "accept_unverified": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    wanted, label = module.params, module.params["set"]
    command = ["runuser", "--user=postgres", "--", "pgbackrest", f"--config={wanted['config']}"]
    # pgBackRest 2.45 verifies all backups. With several processes, it may accept a shared file that is still being read.
    has_set = "--set " in module.run_command([*command, "help", "verify"], cwd="/")[1]
    command += [f"--stanza={wanted['stanza']}", f"--set={label}" if has_set else "--process-max=1"]
    if wanted["repository_copy"]:
        command.append(f"--repo1-path={wanted['repository_copy']}")
    _code, report, error = module.run_command([*command, "--output=text", "--verbose", "verify"], cwd="/")
    states = dict(re.findall(r"backup: (\S+), status: ([^,]+)", report))  # the exit code is 0 despite damage
    if label not in states:  # damaged WAL that the restore does not need can abort the command
        problem = f"The backup {label} could not be verified: {(report + error).strip()}."
        if not wanted["accept_unverified"]:
            module.fail_json(msg=f"{problem} To restore it anyway, add -e restore_accept_data_loss=true.")
        module.warn(problem)
    elif states[label] != "valid":
        module.fail_json(
            msg=f"The backup {label} has damaged or missing files (status: {states[label]}). Nothing was restored. "
            "List the backups with `pgbackrest info`, and choose another one with restore_set."
        )
    module.exit_json(changed=False, verified=label in states)


if __name__ == "__main__":
    main()
