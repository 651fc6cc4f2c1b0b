# Apache License 2.0 (see LICENSE)
"""Finds the functions that replication would run, and that fail there because its workers have an empty search_path.

PostgreSQL records no dependencies for a function body in quotes, so the body's names are matched with the database's objects.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence

from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_tables import SCHEMA, identifier
from ansible_collections.sutazai.platform.plugins.module_utils.partitions.session import Session

#: What a subscriber evaluates for the rows of some tables. A table itself stands for its column types and its partition key.
ROOTS = """
WITH tables (id) AS (SELECT unnest(ARRAY[root, relid::oid]) FROM unnest(%s::int8[]::oid[]) AS root LEFT JOIN pg_partition_tree(root) ON true
                     UNION SELECT oid FROM pg_class WHERE relkind = 'm')
SELECT part::int8 FROM tables JOIN (
  SELECT id, id FROM tables UNION ALL SELECT conrelid, oid FROM pg_constraint UNION ALL SELECT indrelid, indexrelid FROM pg_index
  UNION ALL SELECT tgrelid, oid FROM pg_trigger WHERE tgenabled IN ('A', 'R')
  UNION ALL SELECT adrelid, oid FROM pg_attrdef JOIN pg_attribute ON (attrelid, attnum) = (adrelid, adnum)
  WHERE attgenerated <> '' OR adrelid || '.' || attname = ANY(%s::text[])) AS parts (id, part) USING (id)"""
USES = """
SELECT objid::int8, refobjid::int8 FROM pg_depend WHERE refobjid >= 16384 AND deptype IN ('n', 'i')
UNION SELECT contypid::int8, oid::int8 FROM pg_constraint UNION SELECT oid::int8, typrelid::int8 FROM pg_type WHERE typrelid >= 16384
UNION SELECT ev_class::int8, oid::int8 FROM pg_rewrite WHERE ev_type = '1'"""
#: A function with its own search_path has no body here. The functions that it calls inherit that setting.
FUNCTIONS = f"""
SELECT p.oid::int8, p.oid::regprocedure::text, nspname::text, COALESCE(proargnames, '{{}}'), proargtypes::oid[]::int8[],
       CASE WHEN NOT EXISTS (SELECT FROM unnest(proconfig) AS setting WHERE setting ~ '^search_path=') THEN prosrc END
FROM pg_proc AS p JOIN pg_namespace AS space ON space.oid = pronamespace JOIN pg_language AS l ON l.oid = prolang
WHERE p.oid >= 16384 AND lanname NOT IN ('c', 'internal') AND nspname <> '{SCHEMA}'"""
#: The last column has the argument types of an extension's function or an operator, if PostgreSQL has one of the same name.
OBJECTS = f"""
SELECT kind, name::text, nspname::text, id::int8, overloads::int8[] FROM (
  SELECT 'call', proname, pronamespace, oid, CASE WHEN proname IN (SELECT proname FROM pg_proc WHERE oid < 16384)
    AND oid IN (SELECT objid FROM pg_depend WHERE deptype = 'e')
    THEN ARRAY(SELECT unnest(proargtypes) EXCEPT SELECT oid FROM pg_type WHERE oid < 16384) END FROM pg_proc
  UNION ALL SELECT 'operator', oprname, oprnamespace, oid, CASE WHEN oprname IN (SELECT oprname FROM pg_operator WHERE oid < 16384)
    THEN ARRAY[greatest(oprleft, oprright)] END FROM pg_operator
  UNION ALL SELECT CASE relkind WHEN 'S' THEN 'string' ELSE 'word' END, relname, relnamespace, oid, NULL FROM pg_class WHERE relkind NOT IN ('i', 'I')
  UNION ALL SELECT 'word', typname, typnamespace, oid, NULL FROM pg_type UNION ALL SELECT 'word', collname, collnamespace, oid, NULL FROM pg_collation
  UNION ALL SELECT 'string', cfgname, cfgnamespace, oid, NULL FROM pg_ts_config UNION ALL SELECT 'string', dictname, dictnamespace, oid, NULL FROM pg_ts_dict
) AS found (kind, name, space, id, overloads) JOIN pg_namespace ON pg_namespace.oid = space WHERE id >= 16384 AND nspname !~ '^(pg_|{SCHEMA}$)'"""
OTHER_WORDS = "SELECT attname::text FROM pg_attribute WHERE attrelid >= 16384 UNION SELECT word FROM pg_get_keywords()"
NAME = r'"(?:[^"]|"")+"|[^\W\d][\w$]*'
TOKEN = re.compile(rf"--[^\n]*|/\*.*?\*/|('(?:[^']|'')*'|{NAME}|::|[-+*/<>=~!@#%^&|`?]+|\S)", re.DOTALL)
#: After these tokens, a word is a table or a type, even if a column or a variable has the same name.
INTRODUCING = ("from", "join", "update", "table", "using", "only", "::", "collate")


def mentions(body: str, variables: set[str]) -> Iterator[tuple[str, str, str]]:
    """Yields the kind, the schema or "", and the name of everything in a body that may be an object."""
    tokens = ["", "", *(each if each[0] in "'\"" else each.lower() for each in TOKEN.findall(body) if each), "", "", ""]
    names = [re.sub(r'^"|"$', "", token).replace('""', '"') for token in tokens]
    variables = variables | {name for before, name in zip(tokens, names[1:]) if before in ("declare", ";")}
    for at, token in enumerate(tokens[2:-3], 2):
        before, after = tokens[at - 1], tokens[at + 1]
        schema = names[at - 2] if before == "." else ""
        if token[0] == "'":
            if "execute" in tokens or (after == "::" and tokens[at + 2].startswith("reg")):
                yield from mentions(token[1:-1].replace("''", "'"), variables)
            yield "string", "", token.strip("'\"")
        elif not re.fullmatch(NAME, token):
            yield "operator", schema, token
        elif after != "." or tokens[at + 3] == "%":
            if after == "(":
                yield "call", schema, names[at]
            declared = tokens[at - 2] in ("declare", ";") and before not in ("return", "select", "if", "declare", ";")
            if names[at] not in variables or before in INTRODUCING or declared or after in ("%", "(", "."):
                yield "word", schema, names[at]


def search_path_problems(session: Session, tables: Sequence[int], defaults: Sequence[str] = ()) -> dict[str, str]:
    """Returns a message for each such function. `defaults` has the columns that replication does not fill, as `<table's OID>.<name>`."""
    uses, objects = defaultdict(set), defaultdict(list)
    for user, used in session.rows(USES):
        uses[user].add(used)
    for kind, name, *rest in session.rows(OBJECTS):
        objects[kind, name].append(rest)
    functions = {oid: rest for oid, *rest in session.rows(FUNCTIONS)}
    words = {name for (name,) in session.rows(OTHER_WORDS)}
    ((setting,),) = session.rows("SELECT reset_val FROM pg_settings WHERE name = 'search_path'")
    path = [name for name in re.findall(NAME, setting) if name != '"$user"']
    pending, seen, found = {oid for (oid,) in session.rows(ROOTS, (list(tables), list(defaults)))}, set(), {}
    while pending:
        seen.add(oid := pending.pop())
        signature, home, arguments, types, body = functions.get(oid, ("", "", [], [], ""))
        if body is None:
            continue
        missing = {}
        for kind, schema, name in mentions(body, {*words, *arguments} if body else set()):
            for space, other, overloads in objects.get((kind, name), ()):
                if schema in ("", space) and (overloads is None or set(overloads) & {*types, *uses[oid]}):
                    uses[oid].add(other)
                    if not schema and (name not in missing or identifier(space) in path or space == home):
                        missing[name] = identifier(space)
        pending |= uses[oid] - seen
        if missing:
            found[signature] = (
                f"The function {signature} uses {', '.join(sorted(missing))} without a schema, which fails in replication and in "
                "materialized views. Run this on each server that has the function, after SET default_transaction_read_only = off: "
                f"ALTER FUNCTION {signature} SET search_path = {', '.join(dict.fromkeys([*path, *missing.values()]))};"
            )
    return dict(sorted(found.items()))
