# Apache License 2.0 (see LICENSE)
"""Decides whether the migration creates the new database, and takes the inventory of a database that does not exist yet. Changes nothing."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry, refuse_blockers
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_baseline import is_customized
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_dump import (
    OWNER,
    Item,
    read_schema,
    roles_in,
    without,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_fence import is_closed
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory import (
    is_readable,
    search_path_entries,
    server_entries,
    table_entries,
    take,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_access import Access
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_data import (
    large_object_entries,
    size_of,
    space_problems,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_definitions import (
    read_definitions,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_objects import Objects
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_scope import Scope
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_server import (
    database_entries,
    foreign_replication_entries,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_locale import (
    Locale,
    is_usable,
    locale_name,
    read_locale,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import (
    Side,
    sessions,
    slot,
    ways,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    SCHEMA,
    identifier,
    read_tables,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.application_databases import GROUP

#: The comment of a database that the migration has created, until the old server is retired.
CREATED = "Created by sutazai.platform.migrate."
#: These databases are in use even while they have no tables.
RESERVED = ("postgres", "template0", "template1", "sutazai_memory")
#: The role pgbouncer puts its authentication function into this schema.
POOLER_SCHEMA = "pgbouncer"
DATABASE = f"""
SELECT oid::int8, pg_get_userbyid(datdba)::text, datconnlimit, COALESCE(shobj_description(oid, 'pg_database'), ''),
       EXISTS (SELECT FROM pg_auth_members WHERE member = datdba AND roleid = to_regrole('{GROUP}'))
FROM pg_database WHERE datname = %s"""
#: Objects that the new server may be unable to create, so that `leave` omits them.
OPTIONAL = """
SELECT 'extension', extname::text, tableoid::int8, oid::int8 FROM pg_extension
UNION ALL SELECT 'event trigger', evtname::text, tableoid::int8, oid::int8 FROM pg_event_trigger
UNION ALL SELECT 'foreign server', srvname::text, tableoid::int8, oid::int8 FROM pg_foreign_server
UNION ALL SELECT 'schema', nspname::text, tableoid::int8, oid::int8 FROM pg_namespace"""
IS_APPLICATION = f"SELECT 1 FROM pg_auth_members WHERE pg_get_userbyid(member) = %s AND roleid = to_regrole('{GROUP}')"
ROLES = "SELECT rolname::text, rolcanlogin, rolsuper FROM pg_roles"
BYPASSES = "SELECT 1 FROM pg_roles WHERE rolname = %s AND (rolsuper OR rolbypassrls)"
#: The tables whose policies a role only escapes as a superuser or with BYPASSRLS.
POLICED = """
SELECT oid::regclass::text FROM pg_class WHERE COALESCE(pg_partition_root(oid)::oid, oid)::int8 = ANY(%s::int8[])
  AND relrowsecurity AND (relforcerowsecurity OR NOT pg_has_role(%s::name, relowner, 'USAGE')) ORDER BY 1"""


@dataclass(frozen=True)
class Database:
    oid: int
    owner: str
    connection_limit: int
    comment: str
    of_application: bool


def find_database(session: Session, name: str) -> Database | None:
    rows = session.rows(DATABASE, (name,))
    return Database(*rows[0]) if rows else None


def exists(side: Side) -> bool:
    with sessions(side.maintenance) as (session,):
        return find_database(session, side.login["database"]) is not None


def contents(session: Session) -> set[tuple[str, str]]:
    """The kind and name of each object, apart from those that `site` gives to a new database."""
    found = {("table", name) for name in read_tables(session)}
    found |= {(each.kind, each.name) for each in read_definitions(session) if each.schema != POOLER_SCHEMA}
    found |= {("large object", str(oid)) for (oid,) in session.rows("SELECT oid FROM pg_largeobject_metadata LIMIT 1")}
    return {each for each in found if each[0] != "extension"} - {("schema", "public")}


class Plan:
    """The new database that the migration would create."""

    def __init__(self, old: Side, new: Side, given: Mapping[str, Any]) -> None:
        self.old, self.new, self.given = old, new, given
        self.name: str = new.login["database"]
        self.roles: dict[str, str] = dict(given.get("role_map") or {})
        with sessions(old, new.maintenance) as (source, cluster):
            #: Comparing the old database with itself finds the blockers that no new database could remove.
            self.scope = Scope(source, source, {**given, "role_map": {}})
            self.original = Database(*source.rows(DATABASE, (old.login["database"],))[0])
            self.existing = find_database(cluster, self.name)
            self.old_roles, self.new_roles = (
                {name: rest for name, *rest in each.rows(ROLES)} for each in (source, cluster)
            )
            self.optional = source.rows(OPTIONAL)
            self.locale = read_locale(source)
            self.default_locale = read_locale(cluster)
        self.extensions: list[str] = []
        if self.existing:
            with sessions(new) as (target,):
                self.default_locale = read_locale(target)
                self.extensions = [
                    name for (name,) in target.rows("SELECT extname::text FROM pg_extension ORDER BY oid")
                ]
        self.of_application = bool(self.existing and self.existing.of_application)

    def target(self, role: str) -> str:
        return self.roles.get(role, role)

    @property
    def owner(self) -> str:
        """`site` would restore the owner of an existing database."""
        if self.existing:
            return self.existing.owner
        return self.new.login["user"] if self.original.owner in self.left_roles else self.target(self.original.owner)

    @property
    def new_locale(self) -> Locale:
        keeps_default = self.scope.leaves("collation", "") or self.scope.leaves("encoding", "")
        return self.default_locale if keeps_default else self.locale.portable

    @cached_property
    def items(self) -> list[Item]:
        left = {
            (catalog, oid) for kind, name, catalog, oid in self.optional if self.scope.leaves(kind, identifier(name))
        }
        return without(read_schema(self.old, self.new), left)

    @cached_property
    def left_roles(self) -> set[str]:
        """The database's owner gets the objects of these roles, and their privileges are omitted."""
        return {
            role
            for role in self.old_roles
            if self.scope.leaves("role", identifier(role))
            and (self.of_application or self.target(role) not in self.new_roles)
        }

    @cached_property
    def used_roles(self) -> set[str]:
        return (roles_in(self.items) | (set() if self.existing else {self.original.owner})) - self.left_roles

    @property
    def groups(self) -> list[str]:
        """The roles without a login that the migration creates. An application gets no further role."""
        missing = [role for role in sorted(self.used_roles) if self.target(role) not in self.new_roles]
        return [] if self.of_application else [role for role in missing if not any(self.old_roles[role])]

    def entries(self) -> list[Entry]:
        with sessions(self.old, self.new.maintenance) as (source, cluster):
            found = server_entries(source, cluster, self.given, started=False)
            scope = Scope(source, source, {**self.given, "role_map": {}})
            objects = Objects(scope)
            size = sum(size_of(source, scope.old.tables[name]) for name in scope.paired)
            found += [Entry("server", "new", "blocking", problem) for problem in space_problems(cluster, size)]
            found += [*database_entries(scope, self.old), self.database_entry(), *table_entries(scope)]
            found += [*large_object_entries(scope, reverse=False), *foreign_replication_entries(scope)]
            found += search_path_entries(scope, both=False)
            found += [
                entry for entry in objects.entries(reverse=False) if entry.kind not in ("extension", "event trigger")
            ]
            if not self.existing and cluster.rows(IS_APPLICATION, (self.owner,)):
                problem = (
                    f"The application's role {self.owner} would own the database {self.name}, which the application does not "
                    "have. Add it to the application's postgresql.databases, run sutazai.platform.site, and use its new_name."
                )
                found.append(Entry("new database", identifier(self.name), "blocking", problem))
            found += [*self.locale_entries(cluster), *self.optional_entries(cluster)]
            try:
                clients = Access(scope, objects).clients
                found += [*self.role_entries(clients), *self.row_security_entries(scope, cluster, clients)]
            except Stopped as error:
                found.append(Entry("server", "new", "blocking", str(error)))
        return found

    def database_entry(self) -> Entry:
        reason = "Phase 1 creates this database from the old schema."
        if self.existing:
            reason += " The existing database of this name is renamed, and keeps its data."
        return Entry("new database", identifier(self.name), "moved", reason)

    def locale_entries(self, cluster: Session) -> Iterator[Entry]:
        wanted = self.new_locale
        if self.existing and wanted.encoding != self.default_locale.encoding:
            problem = f"The old database has the encoding {wanted.encoding}, but {self.name} has {self.default_locale.encoding}."
            yield self.scope.unless_left(
                "encoding", "", f"{problem} A character that only one encoding has stops replication."
            )
        if wanted.encoding != self.locale.encoding and not self.scope.leaves("encoding", ""):
            yield self.scope.unless_left(
                "encoding", "", f"With the new server's collation, the encoding is {wanted.encoding}."
            )
        managed = self.given.get("locales")
        for name in sorted({wanted.collate, wanted.ctype}):
            known = {"c", "c.utf8", *map(locale_name, (self.default_locale.collate, *(managed or [])))}
            if is_usable(cluster, name) and (managed is None or locale_name(name) in known):
                yield Entry("collation", name, "moved")
            else:
                problem = (
                    f"The old database needs the locale {name} on every new PostgreSQL member. Add it to patroni_extra_locales, "
                    "and run sutazai.platform.site and sutazai.platform.rolling_restart. Another locale changes ORDER BY."
                )
                yield self.scope.unless_left("collation", "", problem)

    def optional_entries(self, cluster: Session) -> Iterator[Entry]:
        available = {name for (name,) in cluster.rows("SELECT name::text FROM pg_available_extensions")}
        for kind, name, _catalog, _oid in self.optional:
            if kind not in ("extension", "event trigger"):
                continue
            problem = ""
            if kind == "extension" and name not in available:
                problem = (
                    f"The extension {name} is not available on the new server. Install it on every PostgreSQL member. An "
                    "application gets vector on Debian 13 if its postgresql.extensions lists it."
                )
            elif self.of_application and kind == "event trigger":
                problem = f"The event trigger {name} would run the application's code as the superuser."
            elif self.of_application and name == "dblink" and name not in self.extensions:
                problem = "The extension dblink bypasses egress. Add it to the application's postgresql.extensions, and run site."
            if problem or self.scope.leaves(kind, identifier(name)):
                yield self.scope.unless_left(kind, identifier(name), problem)
            else:
                yield Entry(kind, identifier(name), "moved")

    def row_security_entries(self, scope: Scope, cluster: Session, clients: list[str]) -> Iterator[Entry]:
        """Yields an entry for each client that would see fewer rows on the new server."""
        source, moved = scope.old.session, [scope.old.tables[name].oid for name in scope.paired]
        for role in clients:
            loses = source.rows(BYPASSES, (role,)) and not cluster.rows(BYPASSES, (self.target(role),))
            if loses and (tables := [name for (name,) in source.rows(POLICED, (moved, role))]):
                problem = (
                    f"{identifier(role)} bypasses the row-level security of {', '.join(tables)} on the old server, but "
                    f"{identifier(self.target(role))} lacks BYPASSRLS on the new server. Grant it, or remove the row-level security."
                )
                yield scope.unless_left("role", identifier(role), problem)

    def role_entries(self, clients: list[str]) -> Iterator[Entry]:
        for role in sorted(self.roles.keys() - self.old_roles.keys()):
            reason = f"The role {role} does not exist on the old server. Correct migration_postgresql_roles."
            yield Entry("role", identifier(role), "blocking", reason)
        owners, groups = roles_in(self.items, [OWNER]) - {"pg_database_owner"}, self.groups
        for role in sorted({*self.used_roles, *clients, *(self.left_roles & roles_in(self.items))}):
            name, target = identifier(role), self.target(role)
            if self.of_application and role in owners and target != self.owner:
                problem = (
                    f"{name} owns objects of the old database, but {self.owner} must own all objects of an application's "
                    f"database. Add {{{role}: {self.owner}}} to migration_postgresql_roles."
                )
                yield self.scope.unless_left("role", name, problem)
            elif target not in self.new_roles and role not in groups:
                problem = (
                    f"The role {identifier(target)} does not exist on the new server. Add it to patroni_users with the password "
                    f"that its clients use, and run sutazai.platform.site. To replace {name}, set migration_postgresql_roles."
                )
                yield self.scope.unless_left("role", name, problem)
            else:
                yield Entry("role", name, "moved", "" if role == target else f"Replaced by {identifier(target)}.")


def may_create(old: Side, new: Side, given: Mapping[str, Any]) -> bool:
    """Whether the new database is missing, empty, or an application's database that `replace` gives up."""
    name = new.login["database"]
    with sessions(old, new.maintenance) as (source, cluster):
        if not given.get("create", True) or name in RESERVED or not all(map(is_readable, (source, cluster))):
            return False
        # From the first copy on, and also after the retirement, the new database has the migrated data.
        if is_closed(source) is not None or slot(source, ways(old, new)[0]):
            return False
        existing = find_database(cluster, name)
    if existing is None:
        return True
    with sessions(new) as (target,):
        if existing.comment == CREATED or target.rows("SELECT 1 FROM pg_namespace WHERE nspname = %s", (SCHEMA,)):
            return False
        return bool(given.get("replace") and existing.of_application) or not contents(target)


def blockers(entries: list[Entry]) -> set[str]:
    return {entry.reason for entry in entries if entry.status == "blocking"}


def accepted(entries: list[Entry]) -> set[tuple[str, str]]:
    """The objects that the operator has listed in `leave`."""
    return {(entry.kind, entry.name) for entry in entries if entry.reason.startswith("Listed in")}


def is_tailored(old: Side, new: Side) -> bool:
    """Whether the new database has anything that a copy of the old schema would lack."""
    with sessions(old, new) as (source, target):
        if not contents(target) <= contents(source):
            return True
        tables = read_tables(source)
        return any(is_customized(tables[name], table) for name, table in read_tables(target).items())


def first_inventory(old: Side, new: Side, given: Mapping[str, Any]) -> tuple[list[Entry], Plan | None]:
    """The inventory before the copy, and the plan if the migration creates the new database."""
    if not may_create(old, new, given):
        return take(old, new, given), None
    plan = Plan(old, new, given)
    planned = plan.entries()
    if not plan.existing:
        return planned, plan
    prepared = take(old, new, given)
    if blockers(prepared):
        keep = blockers(prepared) <= blockers(planned)
    else:
        # An application's own init files may fit by chance, and lack an index. What an operator has prepared on purpose is kept.
        by_chance = given.get("replace") and not blockers(planned) and accepted(prepared) <= accepted(planned)
        keep = not by_chance or is_tailored(old, new)
    return (prepared, None) if keep else (planned, plan)


def examine(old: Side, new: Side, given: Mapping[str, Any]) -> dict[str, Any]:
    """Raises one error with every blocking entry of the inventory."""
    entries, plan = first_inventory(old, new, given)
    refuse_blockers(entries)
    names = [entry.name for entry in entries if entry.kind == "table" and entry.status == "moved"]
    with sessions(old) as (session,):
        tables = read_tables(session)
        size = sum(size_of(session, tables[name]) for name in names)
    says = [f"{len(names)} tables ({size >> 20} MiB) can be migrated."]
    return {
        "done": True,
        "says": says + ([plan.database_entry().reason] if plan else []),
        "evidence": {"tables": names, "bytes": size},
    }
