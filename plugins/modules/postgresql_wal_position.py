#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Report the last commit in a PostgreSQL data directory."""

from __future__ import annotations

DOCUMENTATION = r"""
module: postgresql_wal_position
short_description: Report the last commit in a PostgreSQL data directory
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Reads the WAL of a running or stopped member, so that M(sutazai.platform.pgbackrest_restore) can detect that the end of the archive is missing.
  - On a running primary, the module then forces a WAL switch and waits for the archiver. No data is changed.
options:
  data_directory:
    description: Path of the PostgreSQL data directory.
    type: path
    required: true
  superuser:
    description: Database superuser that the system user C(postgres) can log in as through the socket.
    type: str
    default: postgres
  wait_seconds:
    description: Maximum time to wait for the archiver. The module does not fail after that time.
    type: int
    default: 90
attributes:
  check_mode: {support: full, description: "Forces no WAL switch, and ignores the segment that a running primary writes to."}
  diff_mode: {support: none, description: Changes no data.}
"""

EXAMPLES = r"""
- name: Read this member's last commit
  sutazai.platform.postgresql_wal_position:
    data_directory: /var/lib/postgresql/17/postgresql
  register: member
"""

RETURN = r"""
position:
  description: Empty if the directory has no database, or has a restored backup whose recovery is unfinished.
  returned: success
  type: dict
  contains:
    system_identifier: {description: System identifier of the database cluster., type: str}
    commit_time: {description: Time of the last commit as a Unix timestamp. 0 if the remaining WAL has no commit., type: float}
    segment: {description: WAL segment of the last checkpoint., type: str}
    primary: {description: Whether the member is a running primary., type: bool}
    shut_down: {description: Whether the member was shut down cleanly as a primary., type: bool}
"""

import re
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import host
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import pgbackrest, wal


def segment_at(module: AnsibleModule, data: Path, function: str) -> str:
    """The segment of the LSN that an SQL function returns. Empty unless a primary runs on the directory."""
    lock = host.text(str(data / "postmaster.pid")).splitlines()
    if len(lock) < 5:
        return ""
    login = [f"--port={lock[3]}", f"--host={lock[4]}", f"--username={module.params['superuser']}", "--dbname=postgres"]
    command = [
        "runuser",
        "--user=postgres",
        "--",
        "psql",
        "-XAtw",
        *login,
        "-c",
        f"SELECT pg_walfile_name({function}())",
    ]
    code, output, _error = module.run_command(command, cwd="/", environ_update={"PGCONNECT_TIMEOUT": "10"})
    return "" if code else str(output).strip()


def read_position(module: AnsibleModule, data: Path) -> dict[str, Any]:
    version = host.text(str(data / "PG_VERSION")).strip()
    if not version.isdigit() or any((data / name).exists() for name in ("backup_label", "recovery.signal")):
        return {}
    control = pgbackrest.controldata(wal.run(version, "pg_controldata", str(data)))
    checkpoint = control.get("Latest checkpoint's REDO WAL file", "")
    if not re.fullmatch("[0-9A-F]{24}", checkpoint):
        return {}
    current = segment_at(module, data, "pg_current_wal_insert_lsn")
    paths = sorted((data / "pg_wal").glob("[0-9A-F]" * 24), reverse=True)
    if current and module.check_mode:
        paths = [path for path in paths if path.name < current]
    commit = next(filter(None, (wal.last_commit(version, str(path)) for path in paths)), None)
    if current and not module.check_mode:
        pending = data / f"pg_wal/archive_status/{segment_at(module, data, 'pg_switch_wal')}.ready"
        deadline = time.monotonic() + module.params["wait_seconds"]
        while pending.exists() and time.monotonic() < deadline:
            time.sleep(0.1)
    return {
        "system_identifier": control["Database system identifier"],
        "commit_time": commit.time if commit else 0,
        "segment": checkpoint,
        "primary": bool(current),
        "shut_down": control["Database cluster state"] == "shut down",
    }


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "data_directory": {"type": "path", "required": True},
            "superuser": {"type": "str", "default": "postgres"},
            "wait_seconds": {"type": "int", "default": 90},
        },
        supports_check_mode=True,
    )
    try:
        module.exit_json(changed=False, position=read_position(module, Path(module.params["data_directory"])))
    except pgbackrest.Refused as reason:
        module.fail_json(msg=str(reason))


if __name__ == "__main__":
    main()
