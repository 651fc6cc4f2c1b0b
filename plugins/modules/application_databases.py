#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Manage the applications' PostgreSQL roles and databases."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_databases
short_description: Manage a PostgreSQL role and private databases for each application
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Creates a role without special privileges and a database of the same name, creates extensions, and runs the scripts of a new database.
  - Run it on the leader, as a system user that may connect as the superuser. It does not change roles and databases that it did not create.
  - Fails unless C(pg_hba.conf) keeps the members of C(sutazai_applications) out of other databases. The role C(patroni) writes these rules.
requirements: [psycopg or psycopg2]
options:
  databases:
    description: The databases. Those that are not listed stay as they are.
    type: list
    elements: dict
    required: true
    suboptions:
      name:
        description: Name of the database and of its owner.
        type: str
        required: true
      state:
        description: V(absent) deletes the role, the database and all additional databases, including those that are no longer listed.
        type: str
        choices: [present, absent]
        default: present
      password:
        description: The role's password, in ASCII. Required if the database is present.
        type: str
      connection_limit:
        description: Maximum number of connections of the role, to all its databases together. Required if the database is present.
        type: int
      extensions:
        description: Extensions that the superuser creates. Other extensions are kept.
        type: list
        elements: str
        default: []
      additional_databases:
        description: More databases of the same owner. Each gets a role of its name without a login, for C(samerole) in C(pg_hba.conf).
        type: list
        elements: dict
        default: []
        suboptions:
          name:
            description: Name of the database.
            type: str
            required: true
          extensions:
            description: Extensions that the superuser creates in this database.
            type: list
            elements: str
            default: []
      scripts:
        description: Scripts that initialize a new database. Each runs once, as the role, in one transaction. A failed script runs again next time.
        type: list
        elements: dict
        default: []
        suboptions:
          name:
            description: Name under which the script is recorded.
            type: str
            required: true
          database:
            description: The database in which the script runs. The default is the main database.
            type: str
          sql:
            description: The statements.
            type: str
            required: true
  expected_extensions:
    description: Extensions that count as available in check mode, because an earlier task would have installed them.
    type: list
    elements: str
    default: []
  reserved_connections:
    description: The module fails unless this many of the server's C(max_connections) remain in addition to the listed roles' limits.
    type: int
    default: 0
  login_unix_socket:
    description: Directory of the server's Unix socket.
    type: path
    default: /var/run/postgresql
  login_port:
    description: The server's port.
    type: int
    default: 5432
  login_user:
    description: Name of the superuser.
    type: str
    default: postgres
attributes:
  check_mode: {support: full, description: Reports the changes without making them.}
  diff_mode: {support: full, description: Lists the changes.}
"""

EXAMPLES = r"""
- name: Create the database of the shop
  sutazai.platform.application_databases:
    databases:
      - {name: app_shop, password: "{{ vault_shop_password }}", connection_limit: 50, extensions: [pg_trgm]}
  become: true
  become_user: postgres
"""

RETURN = r"""
changes:
  description: One line for each change.
  returned: always
  type: list
  elements: str
"""

from collections.abc import Iterator

from ansible.module_utils.basic import missing_required_lib
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import (
    DRIVER_ERROR,
    DatabaseError,
    driver,
)
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.application_databases import Cluster

DATABASE = {
    "name": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "password": {"type": "str", "no_log": True},
    "connection_limit": {"type": "int"},
    "extensions": {"type": "list", "elements": "str", "default": []},
    "additional_databases": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "extensions": {"type": "list", "elements": "str", "default": []},
        },
    },
    "scripts": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "database": {"type": "str"},
            "sql": {"type": "str", "required": True},
        },
    },
}
ARGUMENTS = {
    "databases": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": DATABASE,
        "required_if": [("state", "present", ["password", "connection_limit"])],
    },
    "expected_extensions": {"type": "list", "elements": "str", "default": []},
    "reserved_connections": {"type": "int", "default": 0},
    "login_unix_socket": {"type": "path", "default": "/var/run/postgresql"},
    "login_port": {"type": "int", "default": 5432},
    "login_user": {"type": "str", "default": "postgres"},
}
NOT_CONFINED = (
    "pg_hba.conf has no rules for applications yet, so an application could connect to other databases. "
    "Run sutazai.platform.site, which applies the role patroni first."
)
NOT_ADMITTED = "pg_hba.conf admits each application to only one database. Run sutazai.platform.site to update it."


def apply(module: RedactingModule) -> Iterator[str]:
    options, databases = module.params, module.params["databases"]
    cluster = Cluster(options["login_unix_socket"], options["login_port"], options["login_user"], module.check_mode)
    if cluster.session.replica():
        raise DatabaseError("The server is a read-only replica. Run this module on the leader.")
    problems = list(cluster.problems(databases, options["expected_extensions"] if module.check_mode else []))
    if any(database["state"] == "present" for database in databases):
        unprepared = [] if cluster.confines_applications() else [NOT_CONFINED]
        if any(each["additional_databases"] for each in databases) and not cluster.admits_additional_databases():
            unprepared = unprepared or [NOT_ADMITTED]
        unprepared += cluster.connection_problems(databases, options["reserved_connections"])
        for problem in unprepared:
            if module.check_mode:  # the role patroni has not made its changes either
                module.warn(problem)
            else:
                problems.append(problem)
    if problems:
        raise DatabaseError("\n".join(problems))
    for database in databases:
        yield from cluster.create(database) if database["state"] == "present" else cluster.delete(database["name"])


def main() -> None:
    module = RedactingModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    if driver is None:
        module.fail_json(msg=missing_required_lib("psycopg or psycopg2"), exception=DRIVER_ERROR)
    changes: list[str] = []
    try:
        for change in apply(module):
            changes += [change]  # one at a time, so that a failure reports the earlier changes
    except (DatabaseError, driver.Error) as error:
        module.fail_json(msg=str(error).strip(), changed=bool(changes), changes=changes)
    diff = {"before": "", "after": "".join(f"{change}\n" for change in changes)}
    module.exit_json(changed=bool(changes), changes=changes, diff=diff)


if __name__ == "__main__":
    main()
