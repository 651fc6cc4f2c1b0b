#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Bring a database's files back from a pgBackRest backup."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pgbackrest_restore
short_description: Restore a PostgreSQL data directory from a pgBackRest backup
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Restores a PostgreSQL data directory from the newest pgBackRest backup that finished before O(target_time). Only
    files that differ are copied (delta restore), so you can resume an interrupted restore by running the module again.
  - >-
    The restored files are not usable until M(sutazai.platform.postgresql_recovery) has replayed WAL. The module writes no recovery settings to the
    configuration, where they could affect a later recovery.
  - >-
    Fails before any change if the WAL archive has a gap before the target, ends before the target, or lacks commits that O(members) have.
    O(accept_data_loss) allows such a short restore.
  - Fails if PostgreSQL is running on the data directory.
  - With several repositories, uses the reachable repository that has the newest suitable backup.
options:
  stanza:
    description: Name of the pgBackRest stanza.
    type: str
    required: true
  data_directory:
    description: Path of the PostgreSQL data directory.
    type: path
    required: true
  target_time:
    description: Target time for point-in-time recovery, in ISO 8601 format with a time zone. If empty, the newest backup is used.
    type: str
    default: ""
  set:
    description: Label of the backup to restore. If empty, the newest backup that finished before O(target_time) is used.
    type: str
    default: ""
  user:
    description: System user that owns the data directory.
    type: str
    default: postgres
  plan_only:
    description: Whether to only select and validate the backup, without restoring it. The checksum of every needed WAL segment is verified too.
    type: bool
    default: false
  target_timeline:
    description: Timeline to recover. Use V(latest), V(current) (the timeline of the backup) or a timeline number.
    type: str
    version_added: "0.3.0"
    default: latest
  members:
    description: The position of each member, by host, as M(sutazai.platform.postgresql_wal_position) returns it.
    type: dict
    version_added: "0.3.0"
    default: {}
  accept_data_loss:
    description: Whether to restore as far as the WAL archive allows, if the target cannot be reached.
    type: bool
    version_added: "0.3.0"
    default: false
attributes:
  check_mode: {support: full, description: Selects the backup but copies nothing.}
  diff_mode: {support: none, description: File differences are not shown.}
"""

EXAMPLES = r"""
- name: Restore the data directory
  sutazai.platform.pgbackrest_restore:
    stanza: postgresql
    data_directory: /var/lib/postgresql/17/postgresql
    target_time: 2026-11-24 14:30:00+00:00
  register: restored
"""

RETURN = r"""
backup:
  description: The selected backup, in the format of M(sutazai.platform.pgbackrest_info).
  returned: success
  type: dict
repositories:
  description: Numbers of the repositories that WAL can be read from, starting with the backup's repository. Empty if there is only one repository.
  returned: success
  type: list
  elements: int
unreadable:
  description: Error message for each repository that cannot be read, by host.
  returned: success
  type: dict
timeline:
  description: The value for O(sutazai.platform.postgresql_recovery#module:target_timeline).
  returned: success
  type: str
  version_added: "0.3.0"
minimum_lsn:
  description: The value for O(sutazai.platform.postgresql_recovery#module:minimum_lsn).
  returned: success
  type: str
  version_added: "0.3.0"
data_loss:
  description: Why the restore is short. Empty unless O(accept_data_loss) was needed.
  returned: success
  type: str
  version_added: "0.3.0"
target:
  description: The target time in PostgreSQL's timestamp format. Empty if no target time was set.
  returned: success
  type: str
"""

import os
import pwd
import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import host
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import (
    pgbackrest,
    pgbackrest_archive,
    restore_plan,
)
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.archive_reader import ArchiveReader


def make_directory(path: str, user: str) -> None:
    """The data directory, and what is missing above it, owned as PostgreSQL wants it."""
    owner = pwd.getpwnam(user)
    missing = []
    while not os.path.isdir(path):
        missing.append(path)
        path = os.path.dirname(path)
    for directory in reversed(missing):
        os.mkdir(directory, 0o700)
        os.chown(directory, owner.pw_uid, owner.pw_gid)


def remove_recovery_settings(directory: str) -> None:
    os.unlink(os.path.join(directory, "recovery.signal"))
    with open(os.path.join(directory, "postgresql.auto.conf"), "r+b") as file:
        file.truncate(file.read().rindex(b"# Recovery settings generated by pgBackRest"))
        os.fsync(file.fileno())


def plan(module: AnsibleModule, base: list[str]) -> dict[str, Any]:
    """Selects the backup, and fails unless the WAL archive leads from that backup to the target."""
    wanted = module.params
    repositories = pgbackrest_archive.each(wanted["stanza"], "info")
    hosts = {number: host for number, (host, _arguments, _environment) in repositories.items()}
    each = pgbackrest.inform(module.run_command, base, repositories, wanted["stanza"])
    found = pgbackrest.merged(each, hosts)
    unreadable = {hosts[number]: answer["error"] for number, answer in each.items() if number and answer["error"]}
    archive_ids = {number: answer["archive_id"] for number, answer in each.items() if answer["archive_id"]}

    def read(number: int, arguments: list[str]) -> bytes:
        _host, source, environment = repositories[number]
        command = [*base, *source, "--log-level-console=off", "--log-level-stderr=error", *arguments]
        code, output, error = module.run_command(command, environ_update=environment, encoding=None)
        if code:
            raise pgbackrest.Refused(
                f"pgbackrest {' '.join(arguments)} failed: {error.decode(errors='replace').strip()}"
            )
        return output

    members = {
        name: position if position.get("system_identifier") == found["system_identifier"] else {}
        for name, position in wanted["members"].items()
    }
    # Under load, a replica has commits from after the primary's WAL switch.
    members = {name: position for name, position in members.items() if position.get("primary")} or members
    try:
        target = pgbackrest.moment(wanted["target_time"], time.time()) if wanted["target_time"] else None
        if found["error"]:
            raise pgbackrest.Refused(f"The repository cannot be read: {found['error']}")
        archive = ArchiveReader(read, wanted["stanza"], archive_ids)
        route = restore_plan.find_route(archive, found["backups"], target, wanted["set"], wanted["target_timeline"])
        end = restore_plan.find_end(archive, route, target, read_all=wanted["plan_only"])
        loss = restore_plan.data_loss(route, end, target, members, list(unreadable))
        if loss and not wanted["accept_data_loss"]:
            raise pgbackrest.Refused(
                f"{loss} If a member still has the data, make sure that it runs, and take a backup with "
                "sutazai.platform.backup -e backup_component=postgresql. To restore anyway and "
                "lose all later transactions on every member, add -e restore_accept_data_loss=true."
            )
    except (pgbackrest.Refused, OSError) as reason:
        also = "".join(
            f" The repository on {host} may have more backups, but it cannot be read: {why}"
            for host, why in unreadable.items()
        )
        module.fail_json(msg=f"Nothing was restored. {reason}{'' if found['error'] else also}")
    number = route.backup.get("repository", 0)
    return {
        "backup": route.backup,
        "target": "" if target is None else pgbackrest.for_postgresql(target),
        "timeline": route.recovery_timeline,
        "minimum_lsn": end.lsn if end else "",
        "data_loss": loss,
        "repositories": [number, *(other for other in archive_ids if other != number)] if number else [],
        "unreadable": unreadable,
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "stanza": {"type": "str", "required": True},
            "data_directory": {"type": "path", "required": True},
            "target_time": {"type": "str", "default": ""},
            "set": {"type": "str", "default": ""},
            "user": {"type": "str", "default": "postgres"},
            "plan_only": {"type": "bool", "default": False},
            "target_timeline": {"type": "str", "default": "latest"},
            "members": {"type": "dict", "default": {}},
            "accept_data_loss": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    base = ["runuser", f"--user={wanted['user']}", "--", "pgbackrest", f"--stanza={wanted['stanza']}"]

    def run(environment: dict[str, str], *arguments: str) -> str:
        code, output, error = module.run_command([*base, *arguments], environ_update=environment)
        if code:
            module.fail_json(msg=f"pgbackrest {arguments[-1]} failed: {(output + error).strip()}")
        return output

    result = plan(module, base)
    directory = wanted["data_directory"]
    if wanted["plan_only"]:
        module.exit_json(changed=False, **result)
    lock = os.path.join(directory, "postmaster.pid")
    process = host.text(lock).split("\n")[0].strip()
    running = process and host.text(f"/proc/{process}/comm").strip() == "postgres"
    if running and not module.check_mode:
        module.fail_json(
            msg=f"Nothing was restored, because PostgreSQL is running on {directory} (process {process}). Stop "
            "PostgreSQL first. If Patroni manages it, run `systemctl stop patroni`."
        )
    if not module.check_mode:
        make_directory(directory, wanted["user"])
        if process:  # of a server that was killed
            os.unlink(lock)
        # What pgBackRest doesn't know for a database, or what is left of one, it refuses to overwrite.
        delta = ["--delta"] if os.listdir(directory) else []
        _host, source, environment = pgbackrest_archive.each(wanted["stanza"], "restore")[
            result["backup"].get("repository", 0)
        ]
        # pgBackRest 2.55 rejects a backup that does not lead to the latest timeline, and type none takes no timeline.
        latest = wanted["target_timeline"] == "latest"
        run(
            environment,
            *[
                *source,
                *delta,
                f"--pg1-path={directory}",
                f"--set={result['backup']['label']}",
                "--type=none" if latest else "--target-timeline=current",
            ],
            *["--log-level-console=warn", "restore"],
        )
        if not latest:
            remove_recovery_settings(directory)
    module.exit_json(changed=True, **result)


if __name__ == "__main__":
    main()
