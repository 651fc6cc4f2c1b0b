# Apache License 2.0 (see LICENSE)
"""Finds what a release has changed on the publisher, and what the subscriber must drop, create and copy for it. Changes nothing."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import refuse_blockers
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_baseline import (
    VERSIONS,
    Baseline,
    fingerprints,
    is_customized,
    key,
    read_baseline,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_cleanup import own_values
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_copy import with_rows
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_dump import (
    OWNER,
    Address,
    Item,
    NoDump,
    adapt,
    read_schema,
    roles_in,
    with_dependents,
    without,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory import table_entries
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_definitions import (
    NAMED,
    Definition,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_objects import (
    VIEWS,
    Objects,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_replication import (
    RECENT_COLUMNS,
    added_entries,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_inventory_scope import Scope
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_publication import subscribed
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import Way
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import (
    ANCHOR,
    SCHEMA,
    chosen,
    identifier,
    label,
    table_problems,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_target_plan import (
    DATABASE,
    POOLER_SCHEMA,
    Database,
)
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session

#: The catalog of each kind of object that can be replaced without its table.
CATALOGS = {
    **dict.fromkeys((*VIEWS, "sequence", "index"), "pg_class"),
    **{kind: catalog for catalog, kind in NAMED.items()},
    "schema": "pg_namespace",
    "extension": "pg_extension",
    "type": "pg_type",
    "function": "pg_proc",
    "trigger": "pg_trigger",
    "rule": "pg_rewrite",
    "policy": "pg_policy",
    "constraint": "pg_constraint",
}
DROP = """
SELECT CASE catalog WHEN 'pg_constraint'
  THEN (SELECT format('ALTER TABLE IF EXISTS %%s DROP CONSTRAINT IF EXISTS %%I', conrelid::regclass, conname) FROM pg_constraint WHERE oid = object)
  ELSE (SELECT format('DROP %%s IF EXISTS %%s CASCADE', type, identity) FROM pg_identify_object(catalog::regclass, object, 0)) END
FROM (VALUES (%s::text, %s::int8::oid)) AS wanted (catalog, object)"""
#: Every table and partition, with its partitioned table.
MEMBERS = """
SELECT pg_class.oid::int8, nspname::text, relname::text, COALESCE(pg_partition_root(pg_class.oid)::oid, pg_class.oid)::int8
FROM pg_class JOIN pg_namespace AS space ON space.oid = relnamespace WHERE relkind IN ('r', 'p', 'f')"""
CATALOG_OIDS = (
    "SELECT relname::text, oid::int8 FROM pg_class WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r'"
)
TREE = "SELECT relid::oid::int8 FROM pg_partition_tree(%s::int8::oid)"


def stands_alone(each: Definition) -> bool:
    """Whether an object can be replaced without its table. A unique index cannot, because the pending changes may violate it."""
    if each.kind == "constraint":
        return each.shape.startswith("FOREIGN KEY")
    return each.kind in CATALOGS and not (each.kind == "sequence" and each.relation)


class Changes:
    """Rebuilt tables are dropped and created again. Refilled tables keep their definition. The rows of both are copied again."""

    def __init__(self, way: Way, old: Session, new: Session, given: Mapping[str, Any], note: str, gap: bool) -> None:
        """`note` is from an interrupted release. With `gap`, the slot is replaced and all tables are copied."""
        self.way, self.scope = way, Scope(old, new, given)
        copies = json.loads(note) if note.startswith("[") else []
        self.restarts = gap or bool(copies)
        self.objects = Objects(self.scope)
        sides = [(self.scope.old, self.objects.old), (self.scope.new, self.objects.new)]
        (self.source, ours), (self.target, theirs) = reversed(sides) if way.is_reverse else sides
        self.ours, self.theirs = ({key(each.kind, each.name): each for each in side} for side in (ours, theirs))
        self.subscribed = {*subscribed(self.target.session, way), *(self.target.tables.keys() & copies)}
        self.now = fingerprints(self.source.session, self.source.tables, ours)
        self.baseline = read_baseline(self.source.session) or self.guessed_baseline()
        added = added_entries(self.scope, way) if way.is_reverse else ()
        #: The tables and columns that block a rollback. Those from before the cutover are already in the baseline.
        self.added = {entry.name: entry for entry in added if entry.status == "blocking"}
        self.customized = set(self.baseline.customized) & self.target.tables.keys()
        self.names = self.moved_tables()
        left = self.source.tables.keys() & self.target.tables.keys() - set(self.names) - self.subscribed
        #: The tables that are not migrated, and whose rows on the subscriber are therefore no copies.
        self.kept = set(with_rows(self.target.session, [self.target.tables[name] for name in sorted(left)]))
        self.catalogs = dict(old.rows(CATALOG_OIDS))
        self.drops: list[str] = []
        self.items: list[Item] = []
        self.dropped = {name for name in self.subscribed if name not in self.source.tables}
        self.copied = {
            name for name in self.names if self.has_changed(key("table", name)) or name not in self.subscribed
        }
        self.include_added_columns()
        self.refilled = self.copied & (self.customized | {ANCHOR})
        try:
            self.plan_rebuild()
        except NoDump as error:
            # The operator can still apply the change to both servers.
            if self.dropped or not self.copied <= self.target.tables.keys():
                raise Stopped(f"{error} Alternatively, apply the schema change to {way.subscriber} too.") from error
            self.refilled, self.drops = set(self.copied), []
        if self.restarts:
            self.refilled |= set(self.names) - self.copied
            self.copied |= self.refilled
        self.refuse_losses(resumed=bool(note))

    def has_changed(self, name: str) -> bool:
        return self.now.get(name) != self.baseline.fingerprints.get(name)

    def include_added_columns(self) -> None:
        for name in set(self.names) & self.target.tables.keys():
            table = self.source.tables[name]
            if columns := [each for each in table.columns if label(table.schema, table.name, each) in self.added]:
                self.copied.add(name)
                if not is_customized(table, self.target.tables[name], columns):
                    self.customized.discard(name)

    def guessed_baseline(self) -> Baseline:
        """Without a record, a table has changed if its catalog rows are younger than the migration, and an object if its copy differs."""
        source, found, customized = self.source, dict(self.now), []
        age = source.start[1] if source.start else 0
        for name, table in source.tables.items():
            if any(0 <= row[2] <= age for row in source.session.rows(VERSIONS, ([table.oid],))):
                del found[key("table", name)]
            recent = [column for (column,) in source.session.rows(RECENT_COLUMNS, (table.oid, age))]
            if name in self.target.tables and is_customized(table, self.target.tables[name], recent):
                customized.append(name)
        for name, each in self.ours.items():
            if not self.is_alike(name) and (name in self.theirs or source.created_during_migration(each.oid)):
                del found[name]
        return Baseline(found, customized)

    def is_alike(self, name: str) -> bool:
        each, other = self.ours.get(name), self.theirs.get(name)
        if each is None or other is None:
            return False
        return self.objects.alike(*((other, each) if self.way.is_reverse else (each, other)))

    def moved_tables(self) -> list[str]:
        """The platform's own tables existed before the migration, and stay on the new server."""
        names = chosen(self.source.tables, self.scope.given["tables"], self.scope.leave)
        if missing := [name for name in names if name not in self.source.tables]:
            raise Stopped(
                f"{self.way.publisher} has no table {', '.join(missing)}. Correct migration_postgresql_tables."
            )
        return [
            name
            for name in names
            if not self.way.is_reverse
            or name in self.target.tables
            or name in self.added
            or key("table", name) not in self.baseline.fingerprints
        ]

    def changed_objects(self) -> set[str]:
        """The keys of the objects to replace. A change that is a part of a table's definition marks the table instead."""
        found = set()
        for name in filter(self.has_changed, self.now.keys() | self.baseline.fingerprints.keys()):
            each = self.ours.get(name) or self.theirs.get(name)
            if each is None or each.schema == POOLER_SCHEMA or self.scope.leaves(each.kind, each.name, each.schema):
                continue
            if each.kind in ("schema", "extension") and name in self.ours and name in self.theirs:
                continue
            # A kept table may use the object, so the operator must be able to change it in place.
            if self.kept and each.kind in ("type", "function") and self.is_alike(name):
                continue
            if views := [key(kind, each.root) for kind in VIEWS if key(kind, each.root) in self.ours]:
                found.update(views)
            elif each.root and each.root not in self.names:
                continue
            elif stands_alone(each) and stands_alone(self.theirs.get(name, each)):
                found.add(name)
            elif each.root not in self.customized:
                self.copied.add(each.root)
        return found

    def addresses(self, catalog: str, oid: int) -> set[Address]:
        """A partitioned table or index comes with its partitions."""
        parts = [part for (part,) in self.source.session.rows(TREE, (oid,))] if catalog == "pg_class" else []
        return {(self.catalogs[catalog], each) for each in (oid, *parts)}

    def staying(self) -> set[Address]:
        """The tables that are not migrated, and their objects, as far as the subscriber lacks them. They may depend on a rebuilt table."""
        left, found = self.source.tables.keys() - set(self.names), set[Address]()
        for name in left - self.target.tables.keys():
            found |= self.addresses("pg_class", self.source.tables[name].oid)
        for name, each in self.ours.items():
            if each.root in left and name not in self.theirs and stands_alone(each):
                found |= self.addresses(CATALOGS[each.kind], each.oid)
        return found

    def plan_rebuild(self) -> None:
        wanted: set[Address] = set()
        for name in sorted(self.changed_objects()):
            if other := self.theirs.get(name):
                self.drops.append(self.target.session.rows(DROP, (CATALOGS[other.kind], other.oid))[0][0])
            if each := self.ours.get(name):
                wanted |= self.addresses(CATALOGS[each.kind], each.oid)
        rebuilt = self.copied - self.refilled
        if not wanted and not rebuilt:
            return
        items = without(read_schema(self.way.publisher, self.way.old_and_new[1]), self.staying())
        members = {oid: (label(schema, name), root) for oid, schema, name, root in self.source.session.rows(MEMBERS)}
        while True:
            for name in rebuilt:
                wanted |= self.addresses("pg_class", self.source.tables[name].oid)
            self.items = with_dependents(items, wanted)
            tables = [
                members[oid]
                for catalog, oid in (item.address for item in self.items)
                if catalog == self.catalogs["pg_class"] and oid in members
            ]
            roots = {members[root][0] for _name, root in tables}
            if roots <= rebuilt:
                break
            rebuilt |= roots
        self.copied |= rebuilt & set(self.names)
        self.dropped |= {name for name, _root in tables} & self.target.tables.keys()
        self.adapt_roles()

    def adapt_roles(self) -> None:
        session, roles = self.target.session, self.scope.roles
        database = Database(*session.rows(DATABASE, (self.way.subscriber.login["database"],))[0])
        if self.way.is_reverse:
            # If several old roles have become one, the owner of the old database gets the objects.
            roles = {roles[role]: role for role in sorted(roles, key=lambda role: role == database.owner)}
        known = {name for (name,) in session.rows("SELECT rolname::text FROM pg_roles")}
        missing = {role for role in roles_in(self.items) if roles.get(role, role) not in known}
        omitted = {role for role in missing if self.way.is_reverse or self.scope.leaves("role", identifier(role))}
        if needed := missing - omitted - {role for role in missing if role.startswith(SCHEMA)}:
            raise Stopped(
                f"The release uses roles that the new server lacks: {', '.join(sorted(needed))}. Add them to patroni_users and "
                "run site, or add them to migration_postgresql_roles. Then run this again."
            )
        adapt(self.items, roles | dict.fromkeys(omitted, database.owner), omitted, self.target.version)
        if not database.of_application:
            return
        if others := roles_in(self.items, [OWNER]) - {database.owner}:
            raise Stopped(
                f"{database.owner} must own all objects of an application's database, but the release has objects of "
                f"{', '.join(sorted(others))}. Change their owner, or add these roles to migration_postgresql_roles."
            )
        if key("extension", "dblink") in self.ours.keys() - self.theirs.keys() and not self.scope.leaves(
            "extension", "dblink"
        ):
            raise Stopped(
                "The extension dblink bypasses egress. Add it to the application's postgresql.extensions, and run site."
            )

    def refuse_losses(self, resumed: bool) -> None:
        """Raises if a table cannot be replicated, or if the subscriber would lose something that is not a copy."""
        scope, subscriber = self.scope, self.way.subscriber
        itself = Scope(self.source.session, self.source.session, {**scope.given, "role_map": {}})
        refuse_blockers(entry for entry in table_entries(itself) if entry.name in self.copied)
        problems = [f"{name} must be dropped or rebuilt." for name in sorted(self.dropped & self.customized)]
        problems += table_problems(sorted(self.refilled), scope.old.tables, scope.new.tables, self.names)
        prefixes = tuple(f"{name}." for name in self.refilled)
        problems += [entry.reason for name, entry in self.added.items() if name.startswith(prefixes)]
        if problems:
            raise Stopped(
                f"{' '.join(problems)} A release does not alter a table that was prepared with another definition on the new "
                f"server. Apply the same change to {subscriber}, and run this again."
            )
        if kept := sorted(self.dropped & self.kept):
            raise Stopped(
                f"These tables are not migrated, have their own rows on {subscriber}, and use a type, function or table that "
                f"has changed: {', '.join(kept)}. Apply the change of the type or function to {subscriber} too, after SET "
                "default_transaction_read_only = off, or remove the dependency on both servers. Then run this again."
            )
        # An interrupted release may have unsubscribed a table that it was about to refill.
        unknown = (self.dropped | (set() if resumed else self.refilled)) - self.subscribed
        if taken := with_rows(self.target.session, [self.target.tables[name] for name in sorted(unknown)]):
            raise Stopped(
                f"These new tables already have rows on {subscriber}: {', '.join(taken)}. Check that {self.way.publisher} "
                f"has those rows, empty the tables on {subscriber}, and run this again."
            )
        refilled = [self.target.tables[name] for name in sorted(self.refilled)]
        if columns := own_values(self.source.session, self.target.session, refilled):
            raise Stopped(
                f"Only {subscriber} has the values of {', '.join(columns)}, and a new copy would delete them. Save them, set "
                "them to NULL there, and run this again."
            )
