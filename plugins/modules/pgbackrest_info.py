#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Ask pgBackRest which backups there are and whether they are sound."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pgbackrest_info
short_description: List pgBackRest backups and check their health
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Lists the PostgreSQL backups in the pgBackRest repositories, and reports problems such as an outdated backup. Runs
    C(pgbackrest info) on a cluster member or a repository host. pgBackRest must be configured on the host.
  - An unreachable repository or a missing stanza is reported in RV(problems) and does not fail the module.
  - If several repositories are configured, the module queries each and returns the backups of all reachable repositories.
options:
  stanza:
    description: Name of the pgBackRest stanza.
    type: str
    required: true
  config:
    description:
      - Path of the pgBackRest configuration file, if it is not the default. A member that is also a repository host has a second file for its repository.
    type: path
  user:
    description: System user that pgBackRest runs as.
    type: str
    default: postgres
  max_age_hours:
    description: Maximum age of the newest backup before a problem is reported. V(0) disables the limit.
    type: float
    default: 0
  check:
    description:
      - >-
        Whether to also run C(pgbackrest check), which forces a WAL switch on the leader and waits for the segment to reach the repository. No data is
        changed. Skipped in check mode.
    type: bool
    default: false
  gap_file:
    description: >-
      File in which the pgbackrest role's C(close-gap) script records a gap in the WAL archive after the newest backup. A gap is reported as a
      problem.
    type: path
  repository_directory:
    description: Directory of this host's repository. If the pgbackrest role has stopped it to keep the disk's reserve free, a problem is reported.
    type: path
    version_added: "0.3.0"
attributes:
  check_mode: {support: full, description: Only reads.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: List the backups and test WAL archiving
  sutazai.platform.pgbackrest_info:
    stanza: postgresql
    max_age_hours: 36
    check: true
  register: backups
"""

RETURN = r"""
healthy:
  description: Whether RV(problems) is empty.
  returned: always
  type: bool
problems:
  description: One message for each problem found.
  returned: always
  type: list
  elements: str
installed:
  description: Whether pgBackRest is installed.
  returned: always
  type: bool
answers:
  description: Whether at least one repository could be read.
  returned: always
  type: bool
stanza_exists:
  description: Whether the stanza exists in the repository.
  returned: always
  type: bool
backup_running:
  description: Whether a backup on this host is running, waiting for another repository's backup, or about to be retried.
  returned: always
  type: bool
backups:
  description: The backups, oldest first.
  returned: always
  type: list
  elements: dict
  contains:
    label: {description: Label of the backup., type: str}
    type: {description: "full, diff or incr.", type: str}
    start: {description: Start time as a Unix timestamp., type: int}
    stop: {description: End time as a Unix timestamp. This is the earliest recovery target for the backup., type: int}
    database_bytes: {description: Size of the database., type: int}
    repository_bytes: {description: Size of the backup in the repository., type: int}
    damaged: {description: Whether the backup has page checksum errors., type: bool}
    wal_start: {description: First WAL segment that the backup needs., type: str}
    wal_stop: {description: Last WAL segment that the backup needs., type: str}
    lsn_stop: {description: LSN at which the backup ended., type: str}
    repository: {description: Number of the repository that has the backup. Only with several repositories., type: int}
    repository_host: {description: Host of the repository that has the backup. Only with several repositories., type: str}
age_seconds:
  description: Seconds since the newest backup finished. -1 if there is no backup.
  returned: always
  type: int
archive_id:
  description: Name of the archive's directory in the repository, such as C(17-1).
  returned: always
  type: str
  version_added: "0.3.0"
archive_first:
  description: First WAL segment in the archive.
  returned: always
  type: str
archive_last:
  description: Last WAL segment in the archive.
  returned: always
  type: str
system_identifier:
  description: System identifier of the database cluster that was backed up.
  returned: always
  type: str
error:
  description: The error if the repository cannot be read.
  returned: always
  type: str
message:
  description: pgBackRest's status message for the stanza.
  returned: always
  type: str
last_error:
  description: Error message of the last failed backup.
  returned: when no backup exists and no backup is running on this host
  type: str
"""

import os
import shutil
import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import host
from ansible_collections.sutazai.platform.plugins.module_utils.common.commands import ask
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import pgbackrest, pgbackrest_archive

UNITS = "pgbackrest-backup@*"


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stanza": {"type": "str", "required": True},
            "config": {"type": "path"},
            "user": {"type": "str", "default": "postgres"},
            "max_age_hours": {"type": "float", "default": 0},
            "check": {"type": "bool", "default": False},
            "gap_file": {"type": "path"},
            "repository_directory": {"type": "path"},
        },
        supports_check_mode=True,
    )
    stanza, user = module.params["stanza"], module.params["user"]
    if module.params["config"]:
        os.environ["PGBACKREST_CONFIG"] = module.params["config"]
    result = {"installed": shutil.which("pgbackrest") is not None, "answers": False}

    command = ["runuser", f"--user={user}", "--", "pgbackrest", f"--stanza={stanza}"]

    def leave(problems: list[str], found: dict) -> None:
        age = int(time.time() - found["backups"][-1]["stop"]) if found["backups"] else -1
        module.exit_json(changed=False, healthy=not problems, problems=problems, age_seconds=age, **result, **found)

    if not result["installed"]:
        leave(
            ["pgBackRest is not installed on this host. Run sutazai.platform.database to install it."],
            pgbackrest.describe([], stanza),
        )
    repositories = pgbackrest_archive.each(stanza, "info")
    hosts = {number: host for number, (host, _arguments, _environment) in repositories.items()}
    each = pgbackrest.inform(module.run_command, command, repositories, stanza)
    found = pgbackrest.merged(each, hosts)
    if found["error"]:
        leave([f"The repository cannot be read: {found['error']}"], found)
    result["answers"] = True
    if 0 in each and not found["backup_running"]:
        properties = "--property=ActiveState,SubState,NRestarts"
        found["backup_running"] = pgbackrest.being_taken(ask(module, ["systemctl", "show", UNITS, properties])[1])
        if not found["backups"] and not found["backup_running"]:
            journal = ["journalctl", f"--unit={UNITS}", "--output=cat", "--lines=200", "--quiet"]
            found["last_error"] = pgbackrest.last_error(ask(module, journal)[1])
    problems = pgbackrest.problems(found, stanza, time.time(), module.params["max_age_hours"])
    problems += [
        f"The repository on {hosts[number]} cannot be read: {one['error']}"
        for number, one in each.items()
        if one["error"]
    ]
    problems += pgbackrest.gap_problem(host.text(module.params["gap_file"] or "").strip())
    if (directory := module.params["repository_directory"]) and os.path.exists(f"{directory}/.paused-for-space"):
        problems.append(f"The repository accepts no WAL and no backups. Free space on the disk of {directory}.")
    if module.params["check"] and found["stanza_exists"] and not module.check_mode:
        code, output, error = module.run_command(
            [*command, "--log-level-console=error", "--log-level-stderr=off", "check"]
        )
        if code:
            problems.append(f"WAL archiving does not work (`pgbackrest check` failed): {(output + error).strip()}")
    leave(problems, found)


if __name__ == "__main__":
    main()
