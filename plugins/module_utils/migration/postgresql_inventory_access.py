# Apache License 2.0 (see LICENSE)
"""Checks that each client role of the old database can log in to the new database and has the same privileges there."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_objects import (
    VIEWS,
    Objects,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_scope import Scope
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import APPLICATION
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    ANCHOR,
    SCHEMA,
    identifier,
)
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session

LOGINS = f"""
SELECT rolname::text, rolsuper,
       EXISTS (SELECT FROM pg_stat_activity WHERE usesysid = role.oid AND datname = current_database()
               AND backend_type = 'client backend' AND application_name <> '{APPLICATION}'),
       EXISTS (SELECT FROM pg_class WHERE relowner = role.oid AND oid::int8 = ANY(%s::int8[])),
       has_database_privilege(role.oid, current_database(), 'CONNECT')
FROM pg_roles AS role WHERE rolcanlogin AND rolname !~ '^{SCHEMA}' ORDER BY 1"""
#: For each class of object: its privileges, and a condition that is true if `role` has `privilege` on `object`.
CHECKS = {
    "table": ("SELECT,INSERT,UPDATE,DELETE,TRUNCATE", "has_table_privilege(role, object, privilege)"),
    "sequence": ("USAGE,SELECT,UPDATE", "has_sequence_privilege(role, object, privilege)"),
    "schema": ("USAGE,CREATE", "has_schema_privilege(role, object, privilege)"),
    "function": ("EXECUTE", "has_function_privilege(role, object, privilege)"),
    "row security": (
        "BYPASSRLS",
        """(SELECT rolsuper OR rolbypassrls FROM pg_roles WHERE rolname = role)
           OR (SELECT NOT relforcerowsecurity AND pg_has_role(role, relowner, 'USAGE') FROM pg_class WHERE oid = object)""",
    ),
}
PRIVILEGES = """
SELECT role::text, object::int8, privilege
FROM unnest(%s::text[]::name[]) AS role, unnest(%s::int8[]::oid[]) AS object, unnest(string_to_array(%s, ',')) AS privilege WHERE """
COLUMN_PRIVILEGES = """
SELECT role::text, attrelid::int8, privilege, attname::text
FROM unnest(%s::text[]::name[]) AS role, pg_attribute, unnest(ARRAY['SELECT', 'INSERT', 'UPDATE']) AS privilege
WHERE attrelid = ANY(%s::int8[]::oid[]) AND attacl IS NOT NULL AND NOT attisdropped AND has_column_privilege(role, attrelid, attnum, privilege)"""
#: Roles whose privileges a client gets only with SET ROLE.
MEMBERSHIPS = """
SELECT role::text, rolname::text, pg_has_role(role, oid, 'USAGE') FROM unnest(%s::text[]::name[]) AS role, pg_roles
WHERE pg_has_role(role, oid, 'MEMBER')"""
EXAMPLES = 10

#: Class of the object, its name, the privilege, and the column if the privilege is limited to one.
Privilege = tuple[str, str, str, str]


def privileges(
    session: Session, roles: Sequence[str], objects: Mapping[str, Mapping[int, str]]
) -> dict[str, set[Privilege]]:
    """The effective privileges of each role. `objects` has the names by OID for each class."""
    found: dict[str, set[Privilege]] = {role: set() for role in roles}
    for kind, names in objects.items():
        wanted, condition = CHECKS[kind]
        for role, oid, privilege in session.rows(PRIVILEGES + condition, (list(roles), list(names), wanted)):
            found[role].add((kind, names[oid], privilege, ""))
    for role, oid, privilege, column in session.rows(COLUMN_PRIVILEGES, (list(roles), list(objects["table"]))):
        found[role].add(("table", objects["table"][oid], privilege, column))
    return found


def shared_objects(scope: Scope, objects: Objects) -> tuple[dict[str, dict[int, str]], dict[str, dict[int, str]]]:
    """The moved objects that have privileges, as `privileges` takes them, for the old and the new server."""
    old: dict[str, dict[int, str]] = {kind: {} for kind in CHECKS}
    new: dict[str, dict[int, str]] = {kind: {} for kind in CHECKS}
    for name in set(scope.paired) - {ANCHOR}:
        old["table"][scope.old.tables[name].oid] = new["table"][scope.new.tables[name].oid] = name
    for there, here in objects.pairs(*VIEWS, "sequence", "schema", "function", "row security"):
        kind = "table" if there.kind in VIEWS else there.kind
        name = f"the sequence of {there.name}" if kind == "sequence" and there.relation else there.name
        old[kind][there.oid] = new[kind][here.oid] = f"schema {name}" if kind == "schema" else name
    return old, new


def describe(lacking: set[Privilege]) -> str:
    by_object: dict[str, list[str]] = {}
    for _kind, name, privilege, column in sorted(lacking):
        by_object.setdefault(name, []).append(f"{privilege} ({identifier(column)})" if column else privilege)
    parts = [f"{', '.join(missing)} on {name}" for name, missing in by_object.items()]
    more = f"; and privileges on {len(parts) - EXAMPLES} more objects" if len(parts) > EXAMPLES else ""
    return "; ".join(parts[:EXAMPLES]) + more


class Access:
    """The roles that can log in to the old server."""

    def __init__(self, scope: Scope, objects: Objects) -> None:
        self.scope = scope
        old, new = shared_objects(scope, objects)
        logins = scope.old.session.rows(LOGINS, (list(old["table"]),))
        self.logins = [row[0] for row in logins]
        self.on_old = privileges(scope.old.session, self.logins, old)
        self.assumed = self.memberships(scope.old.session, self.logins, inherited=False)
        # All databases share the role map, so the map does not show which of several databases a role uses.
        mapped = {} if scope.given.get("other_databases") else scope.roles
        #: A superuser has every privilege, so privileges do not show whether an application uses that role.
        self.clients = [
            role
            for role, superuser, connected, owner, may_connect in logins
            if connected
            or role in mapped
            or owner
            or (
                may_connect
                and not superuser
                and (self.assumed[role] or any(each[0] == "table" for each in self.on_old[role]))
            )
        ]
        self.may_connect = {row[0]: row[4] for row in scope.new.session.rows(LOGINS, ([],))}
        targets = sorted({self.target(role) for role in self.clients} & self.may_connect.keys())
        self.on_new = privileges(scope.new.session, targets, new)
        self.members = self.memberships(scope.new.session, targets, inherited=True)

    @staticmethod
    def memberships(session: Session, roles: Sequence[str], inherited: bool) -> dict[str, set[str]]:
        found: dict[str, set[str]] = {role: set() for role in roles}
        for role, other, inherits in session.rows(MEMBERSHIPS, (list(roles),)):
            if inherited or not inherits:
                found[role].add(other)
        return found

    def target(self, role: str) -> str:
        return self.scope.roles.get(role, role)

    def lacking(self, role: str) -> set[Privilege]:
        target = self.target(role)
        has = self.on_new.get(target, set())
        lacking = {each for each in self.on_old[role] - has if (*each[:3], "") not in has}
        if self.scope.old.version < 150000:  # PostgreSQL 15 removed this default privilege
            lacking.discard(("schema", "schema public", "CREATE", ""))
        if not self.may_connect.get(target):
            lacking.add(("database", "the database", "CONNECT", ""))
        others = {self.target(other) for other in self.assumed[role]} - self.members.get(target, set())
        return lacking | {("role", f"role {identifier(other)}", "membership", "") for other in others}

    def entries(self) -> Iterator[Entry]:
        for role in sorted(self.scope.roles.keys() - set(self.logins)):
            if not self.scope.old.session.rows("SELECT 1 FROM pg_roles WHERE rolname = %s", (role,)):
                reason = f"The role {role} does not exist on the old server. Correct migration_postgresql_roles."
                yield Entry("role", identifier(role), "blocking", reason)
        for role in self.logins:
            name, target = identifier(role), identifier(self.target(role))
            if role not in self.clients:
                yield Entry(
                    "role", name, "left", "Not connected, and neither owns a moved table nor has a grant on one."
                )
            elif lacking := self.lacking(role):
                user = name if name == target else f"{target}, which replaces {name},"
                problem = (
                    f"The user {user} is missing on the new server or lacks these privileges there: {describe(lacking)}. "
                    "Create the user with the password that its clients use, and grant the privileges. If the clients "
                    "get another user, set migration_postgresql_roles."
                )
                yield self.scope.unless_left("role", name, problem)
            else:
                yield Entry("role", name, "moved", "" if name == target else f"Replaced by {target}.")
