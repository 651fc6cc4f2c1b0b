#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Move a database to another server while it is used, and back again."""

from __future__ import annotations

DOCUMENTATION = r"""
module: migration_postgresql
short_description: Migrate a PostgreSQL database to another server online
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Moves a database from an old PostgreSQL server to a new server with logical replication, while the database is in
    use. Each call runs or rolls back one O(step). It is safe to repeat a step. The module reads the current progress
    from the servers.
  - >-
    V(examine) checks the prerequisites. V(publish) creates and checks the new database, sets the replica identities and creates the publication.
    V(copy) copies the tables, builds their secondary indexes and keeps replicating changes.
    V(compare) compares every row while both servers are in use. V(rehearse) sets up reverse
    replication and removes it again, to test that the old server can connect to the new server.
  - >-
    V(switch) performs the cutover. Writes are blocked until the last changes are replicated, and then go to the new server. If this takes longer than
    O(pause_seconds), writes resume on the old server. After the cutover, the old server replicates from the new server, so a rollback loses no data.
  - Only one of the two servers is active at a time. The inactive server rejects writes from all users. New sessions on
    it are read-only, so clients that use C(target_session_attrs=read-write) connect to the active server.
  - V(retire) stops reverse replication, so that the old server can be shut down. This step cannot be rolled back.
  - >-
    V(compare), V(switch) in both directions, and V(retire) first take an inventory of both servers and compare every row. They fail if an object
    is neither replicated nor listed in O(leave). The rollback of V(copy) compares the rows before it empties the new tables.
  - V(reserve) creates the reverse replication slot ahead of V(switch). Patroni restarts the standbys to copy the slot, and commits wait meanwhile.
    Run it for each database, and wait until the standbys have the slots in RV(reserved), before the first cutover.
  - V(verify) does the row comparison of V(switch) ahead of it, in the same direction. Run it for each database just before the first cutover.
  - V(report) returns the inventory. V(release) carries a schema change from the active server to the other one, and copies the changed tables again.
  - >-
    V(force) makes the old server writable while the new server is down. Changes that were not replicated are missing there. A later rollback of
    V(switch) blocks writes on the new server and reports the rows that only the new server has. Those rows are never deleted.
options:
  step:
    description: The step to run or roll back.
    type: str
    choices: [examine, publish, copy, compare, rehearse, reserve, verify, switch, retire, report, release, force]
    required: true
  state:
    description: V(present) runs the step, and V(absent) rolls it back. Roll back steps in reverse order.
    type: str
    choices: [present, absent]
    default: present
  old:
    description: >-
      Superuser connection settings for the old server. The new server also connects with these settings, so the address
      must be reachable from the new server.
    type: dict
    required: true
    suboptions: &login
      host:
        description: Address of the server. With a comma-separated list of addresses, the module connects to the leader.
        type: str
        required: true
      port:
        description: Port of the server.
        type: int
        default: 5432
      user:
        description: Name of a superuser.
        type: str
        default: postgres
      password:
        description: Password of the user.
        type: str
        default: ""
      database:
        description: Name of the database.
        type: str
        required: true
      ca_file:
        description:
          - CA certificate file used to verify the server's certificate and host name. If omitted, the certificate is not verified.
          - Replication also reads O(old.ca_file), so PostgreSQL needs that file on every new host.
          - With O(new.ca_file), the new server must accept the old server with TLS and C(scram-sha-256).
        type: path
      socket_directory:
        description: >-
          Directory of the server's Unix socket, if the module runs on the server's host. Only the other server then connects to O(old.host) or
          O(new.host).
        type: path
  new:
    description:
      - Superuser connection settings for the new server. For reverse replication, the module creates a separate replication-only user there.
      - Required for every step except V(force).
    type: dict
    suboptions: *login
  tables:
    description: Tables to migrate. If empty, all tables are migrated. Names without a schema refer to V(public).
    type: list
    elements: str
    default: []
  leave:
    description: Tables and other objects to exclude from the migration, such as V(large objects) or V(database kong). Each error names the entry to add.
    type: list
    elements: str
    default: []
  other_databases:
    description: Other databases of the old server that separate calls of this module migrate.
    type: list
    elements: str
    default: []
  role_map:
    description: Roles that have another name on the new server, as a mapping from the old name to the new name.
    type: dict
    default: {}
  create:
    description: Whether V(publish) creates the new database from the old one if the new database is missing or empty, or if O(replace) applies.
    type: bool
    default: true
  replace:
    description:
      - Whether V(publish) may also replace a new database that has tables. It must belong to an application, and must have no clients.
      - The replaced database is renamed and keeps its data. A database that was prepared with additions that fit the old one is used as it is.
    type: bool
    default: false
  locales:
    description: Locales that every present and future member of the new cluster has. If omitted, any locale of the leader is accepted.
    type: list
    elements: str
  copy_again:
    description: Whether V(release) may replace all rows on the subscriber if the slot or the publication was lost.
    type: bool
    default: false
    version_added: 0.4.0
  skip_comparison:
    description:
      - Whether V(retire) and the rollback of V(copy) continue without comparing the rows. This can lose data.
      - It also lets V(force) continue after an interrupted V(release).
      - Use it only if replication is broken, the old server is gone, or the rows on the new server may be deleted. V(switch) always compares.
    type: bool
    default: false
  verified:
    description: The key C(verified) in RV(evidence) of the step V(verify). V(switch) then compares the rows again only if the schema has changed.
    type: str
    default: ""
    version_added: 0.3.0
  pause_seconds:
    description: Maximum time that writes are blocked during the cutover.
    type: float
    default: 2
  sequence_reserve:
    description: >-
      Number of values that each sequence skips at the cutover, to avoid values that were allocated but not used yet. A sequence skips at most
      a tenth of its remaining values.
    type: int
    default: 1000
  wait_seconds:
    description: How long V(copy) waits for the tables before it returns its progress.
    type: int
    default: 60
  poolers:
    description:
      - PgBouncer instances that clients connect through. V(switch) pauses, reloads and resumes them, so that no transaction fails.
      - Before the cutover, write the new connection string to their configuration files, but do not reload them.
    type: list
    elements: dict
    default: []
    suboptions:
      host:
        description: Address of PgBouncer.
        type: str
        required: true
      port:
        description: Port of PgBouncer.
        type: int
        default: 6432
      user:
        description: User for the admin console. Must be listed in C(admin_users).
        type: str
        default: pgbouncer
      password:
        description: Password of the user.
        type: str
        default: ""
      database:
        description: Name of the database in PgBouncer.
        type: str
        required: true
  patroni:
    description: >-
      Connection settings for the new cluster's Patroni REST API. The module registers the reverse replication slot as a permanent slot, so that it
      survives failovers. Patroni would otherwise drop the slot.
    type: dict
    suboptions:
      members:
        description: The cluster members, as a mapping from name to address.
        type: dict
        required: true
      port:
        description: Port of the REST API.
        type: int
        default: 8008
      ca_file:
        description: CA certificate file used to verify the members' certificates. If omitted, plain HTTP is used.
        type: path
      timeout_seconds:
        description: Timeout for each request to a member, in seconds.
        type: int
        default: 5
      cert_file:
        description: Client certificate file, including the chain.
        type: path
      key_file:
        description: Private key file of the client certificate.
        type: path
      username:
        description: User name for the REST API.
        type: str
      password:
        description: Password for the REST API.
        type: str
attributes:
  check_mode:
    support: partial
    description: >-
      V(examine), V(compare) and V(report) run normally. V(switch), V(retire), V(release), V(force) and the rollback of V(copy) run their checks.
      V(switch) also reports the longest running transaction.
    details: The other steps are skipped.
  diff_mode: {support: none, description: RV(says) describes the changes.}
notes:
  - Requires psycopg or psycopg2 on the target host. To create a database, the host also needs a C(pg_dump) that can read the old server.
  - V(publish) and V(switch) lock the tables briefly. Lock timeouts limit how long other sessions are blocked.
"""

EXAMPLES = r"""
- name: Copy agent_data to the new cluster
  sutazai.platform.migration_postgresql:
    step: copy
    old: {host: 10.0.0.5, password: "{{ vault_old_password }}", database: application}
    new: {host: "10.20.0.41,10.20.0.42", password: "{{ patroni_superuser_password }}", database: application}
    tables: [agent_data]
"""

RETURN = r"""
done:
  description: Whether the step is finished. If V(false), the copy is still running, so call the module again.
  returned: always
  type: bool
says:
  description: Messages that describe the result.
  returned: always
  type: list
  elements: str
inventory:
  description: The objects of the old server, each with C(kind), C(name), C(status) and C(reason). The status is V(moved), V(left) or V(blocking).
  returned: for O(step=report)
  type: list
  elements: dict
reserved:
  description: The copies of the slot that Patroni will make, each with the names C(slot) and C(standby) in Base64.
  returned: for O(step=reserve), before the cutover
  type: list
  elements: dict
switched:
  description: Whether the cutover took effect before the step failed.
  returned: on failure
  type: bool
evidence:
  description: Data for the audit trail, such as the row count and hash of each table. Contains no secrets.
  returned: always
  type: dict
"""

from collections.abc import Callable
from contextlib import nullcontext, suppress
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib
from ansible_collections.sutazai.platform.plugins.module_utils.migration.patroni import Slots
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_checks import (
    confirm,
    is_forced,
    report,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_cleanup import (
    check_retire,
    check_uncopy,
    retire,
    tidy,
    uncopy,
    unpublish,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_copy import copy, publish
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import is_closed
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_force import force, reconcile
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_release import release
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Side,
    alone,
    sessions,
    ways,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_switch import (
    Switch,
    outlook,
    switch,
    verify_ahead,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_target_plan import examine
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import (
    DRIVER_ERROR,
    DatabaseError,
    driver,
)

LOGIN = {
    "host": {"type": "str", "required": True},
    "port": {"type": "int", "default": 5432},
    "user": {"type": "str", "default": "postgres"},
    "password": {"type": "str", "default": "", "no_log": True},
    "database": {"type": "str", "required": True},
    "ca_file": {"type": "path"},
    "socket_directory": {"type": "path"},
}
STEPS = [
    "examine",
    "publish",
    "copy",
    "compare",
    "rehearse",
    "reserve",
    "verify",
    "switch",
    "retire",
    "report",
    "release",
    "force",
]
READING = ("examine", "compare", "report")
ARGUMENTS: dict[str, dict[str, Any]] = {
    "step": {"type": "str", "choices": STEPS, "required": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "old": {"type": "dict", "required": True, "options": LOGIN},
    "new": {"type": "dict", "options": LOGIN},
    "tables": {"type": "list", "elements": "str", "default": []},
    "leave": {"type": "list", "elements": "str", "default": []},
    "other_databases": {"type": "list", "elements": "str", "default": []},
    "role_map": {"type": "dict", "default": {}},
    "create": {"type": "bool", "default": True},
    "replace": {"type": "bool", "default": False},
    "locales": {"type": "list", "elements": "str"},
    "copy_again": {"type": "bool", "default": False},
    "skip_comparison": {"type": "bool", "default": False},
    "verified": {"type": "str", "default": ""},
    "pause_seconds": {"type": "float", "default": 2},
    "sequence_reserve": {"type": "int", "default": 1000},
    "wait_seconds": {"type": "int", "default": 60},
    "poolers": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "host": {"type": "str", "required": True},
            "port": {"type": "int", "default": 6432},
            "user": {"type": "str", "default": "pgbouncer"},
            "password": {"type": "str", "default": "", "no_log": True},
            "database": {"type": "str", "required": True},
        },
    },
    "patroni": {
        "type": "dict",
        "options": {
            "members": {"type": "dict", "required": True},
            "port": {"type": "int", "default": 8008},
            "ca_file": {"type": "path"},
            "timeout_seconds": {"type": "int", "default": 5},
            "cert_file": {"type": "path"},
            "key_file": {"type": "path"},
            "username": {"type": "str"},
            "password": {"type": "str", "no_log": True},
        },
    },
}


def no_way_back() -> dict[str, Any]:
    raise Stopped("Cannot roll back: the old server was retired and no longer receives changes.")


def with_defaults(given: dict[str, Any]) -> dict[str, Any]:
    return {name: option.get("default") for name, option in ARGUMENTS.items()} | given


def take(given: dict[str, Any]) -> dict[str, Any]:
    given = with_defaults(given)
    old, new = Side("old", given["old"]), Side("new", given["new"] or {})
    forward, back = ways(old, new)
    slots = Slots(given["patroni"], new.login.get("database", ""))
    steps: dict[str, Callable[[], dict[str, Any]]]
    if given["state"] == "absent":
        steps = {
            "publish": lambda: unpublish(forward),
            "copy": lambda: uncopy(forward, back, given),
            "rehearse": lambda: Switch(forward, back, given, slots).unrehearse(),
            "verify": lambda: {"done": True} if is_forced(old) else verify_ahead(back, forward, given),
            "switch": lambda: (
                reconcile(forward, back, given, slots) if is_forced(old) else switch(back, forward, given, slots)
            ),
            "retire": no_way_back,
        }
    else:
        steps = {
            "examine": lambda: examine(old, new, given),
            "publish": lambda: publish(forward, given),
            "copy": lambda: copy(forward, given),
            "compare": lambda: confirm(forward, back, given),
            "rehearse": lambda: Switch(forward, back, given, slots).rehearse(),
            "reserve": lambda: Switch(forward, back, given, slots).reserve(),
            "verify": lambda: verify_ahead(forward, back, given),
            "switch": lambda: switch(forward, back, given, slots),
            "retire": lambda: retire(forward, back, given, slots),
            "report": lambda: report(forward, back, given),
            "release": lambda: release(forward, back, given, slots, check=False),
            "force": lambda: force(back, given, check=False),
        }
    sides = [] if given["step"] in READING else [old] if given["step"] == "force" else [old, new]
    for side in sides:
        tidy(side)
    result = steps.get(given["step"], lambda: {"done": True})()
    for side in sides if given["step"] in ("switch", "force", "copy") else ():
        tidy(side)
    return result


def look_ahead(given: dict[str, Any]) -> dict[str, Any]:
    """Runs the refusals of a step, and changes nothing."""
    given = with_defaults(given)
    old = Side("old", given["old"])
    forward, back = ways(old, Side("new", given["new"] or {}))
    checks: dict[tuple[str, str], Callable[[], dict[str, Any]]] = {
        ("switch", "present"): lambda: outlook(forward, back, given),
        ("switch", "absent"): lambda: {} if is_forced(old) else outlook(back, forward, given),
        ("copy", "absent"): lambda: check_uncopy(forward, back, given),
        ("retire", "present"): lambda: check_retire(forward, back, given, repair=False),
        ("retire", "absent"): no_way_back,
        ("release", "present"): lambda: release(forward, back, given, Slots(None, ""), check=True),
        ("force", "present"): lambda: force(back, given, check=True),
    }
    return checks.get((given["step"], given["state"]), dict)()


def has_switched(given: dict[str, Any], failure: Exception) -> bool:
    """After a failure, whether the clients belong on the step's target server. An earlier run may have switched them."""
    if given["step"] in ("switch", "force"):
        with suppress(DatabaseError, driver.Error), sessions(Side("old", given["old"])) as (old,):
            return bool(is_closed(old)) == ((given["step"], given["state"]) == ("switch", "present"))
    return bool(getattr(failure, "switched", False))


def main() -> None:
    needs_new = [("step", step, ("new",)) for step in STEPS if step != "force"]
    module = AnsibleModule(argument_spec=ARGUMENTS, required_if=needs_new, supports_check_mode=True)
    given = module.params
    if driver is None:
        module.fail_json(msg=missing_required_lib("psycopg or psycopg2"), exception=DRIVER_ERROR)
    told: dict[str, Any] = {"changed": False, "says": [], "evidence": {}}
    reads = given["step"] in READING
    try:
        if module.check_mode and not (reads and given["state"] == "present"):
            module.exit_json(**{**told, **look_ahead(given), "changed": not reads, "done": False})
        # A session in the new database would keep that database from being renamed.
        locked = Side("old", given["old"]) if given["step"] == "force" else Side("new", given["new"]).maintenance
        with nullcontext() if reads else alone(locked, given["wait_seconds"]):
            told |= take(given)
        module.exit_json(**told)
    except (Stopped, DatabaseError) as failure:
        module.fail_json(msg=str(failure), switched=has_switched(given, failure))
    except driver.Error as error:
        module.fail_json(
            msg=f"A query in the step {given['step']} failed: {str(error).strip()}", switched=has_switched(given, error)
        )


if __name__ == "__main__":
    main()
