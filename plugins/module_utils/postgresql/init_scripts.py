# Apache License 2.0 (see LICENSE)
"""Adapts SQL that was written for psql and a superuser, so that it runs as an application's role. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

# Comments and string constants, in which a keyword or a backslash means nothing. Quoted identifiers and psql commands are kept.
_TEXT = re.compile(
    r"""(?P<kept>"[^"]*"|\\[^\n]*)|--[^\n]*|/\*.*?\*/|(?<!\w)[eE]'(?:[^'\\]|\\.|'')*'|'[^']*'|(?P<tag>\$\w*\$).*?(?P=tag)""",
    re.DOTALL,
)
_STATEMENT = r"(?:^|(?<=;))\s*"
_EXTENSION = re.compile(
    r'\bCREATE\s+EXTENSION\s+(?:IF\s+NOT\s+EXISTS\s+)?(?P<name>"[^"]+"|\w+)(?P<options>[^;]*)', re.IGNORECASE
)
_OTHER_SCHEMA = re.compile(r'\bSCHEMA\s+(?!\s|"?public\b)', re.IGNORECASE)
_NAME = r'(?P<name>"[^"]+"|[\w$]+)'
_CREATE_DATABASE = re.compile(
    rf"{_STATEMENT}(?P<old>CREATE\s+DATABASE\s+{_NAME}(?P<options>[^;\\]*))(?=;|\Z)", re.IGNORECASE
)
# PostgreSQL lacks CREATE DATABASE IF NOT EXISTS, so scripts use this query.
_CREATE_IF_MISSING = re.compile(
    r"SELECT\s+'(?P<statement>CREATE\s+DATABASE\s(?:[^']|'')+)'\s+WHERE\s+NOT\s+EXISTS\s*\(\s*SELECT\s[\w\s*]*?"
    r"FROM\s+(?:pg_catalog\.)?pg_database\s+WHERE\s+datname\s*=\s*'[^']+'\s*\)[\s;]*\\gexec\b",
    re.IGNORECASE,
)
# Unlike SQL, psql does not convert these names to lower case.
_CONNECT = re.compile(
    r"""\\(?:c|connect)[ \t]+(["']?)(?P<name>[\w.-]+)\1(?:[ \t]+(["']?)(?P<user>[\w.-]+)\3)?[ \t;\r]*(?=\n|\Z)"""
)
# psql commands that change nothing here. pg_dump writes \restrict.
_NO_EFFECT = r"(?P<old>\\(?:echo|restrict|unrestrict|set[ \t]+ON_ERROR_STOP)\b[^\n\\]*)(?=\n|\Z)"


def _code(script: str) -> str:
    """The script with spaces in place of its comments and strings, so that positions stay the same."""
    return _TEXT.sub(lambda found: found["kept"] or " " * len(found[0]), script)


def _replace(script: str, pattern: str, replacement: str) -> str:
    """Replaces the pattern's group `old` outside comments and strings."""
    for found in reversed(list(re.finditer(pattern, _code(script), re.IGNORECASE))):
        script = script[: found.start("old")] + replacement + script[found.end("old") :]
    return script


def _identifier(name: str) -> str:
    return rf'(?:"(?-i:{re.escape(name)})"|{re.escape(name)}(?![\w$]))'


def _name(found: re.Match[str]) -> str:
    return found["name"].strip('"') if found["name"].startswith('"') else found["name"].lower()


def extensions(script: str) -> list[str]:
    return [_name(found) for found in _EXTENSION.finditer(_code(script))]


def _plain(script: str) -> str:
    """The script without the psql commands that have no effect or an equivalent in SQL."""
    code = _code(script)

    def statement(found: re.Match[str]) -> str:
        is_code = code[found.start()] != " "
        return found["statement"].replace("''", "'") + ";" if is_code else found[0]

    return _replace(_CREATE_IF_MISSING.sub(statement, script), _NO_EFFECT, "")


def created_databases(script: str) -> list[str]:
    return [_name(found) for found in _CREATE_DATABASE.finditer(_CONNECT.sub(";", _code(_plain(script))))]


def _without_creation(script: str, user: str) -> str:
    """The databases exist before the script runs. A statement stays if its options are not the image's defaults."""
    defaults = {
        "OWNER": user,
        "ENCODING": "UTF-?8",
        "TEMPLATE": "template[01]",
        "LOCALE|LC_COLLATE|LC_CTYPE": r"en_US\.UTF-?8",
        "LOCALE_PROVIDER": "libc",
        "TABLESPACE": "pg_default",
        r"CONNECTION\s+LIMIT": "-1",
        "IS_TEMPLATE": "false",
    }
    option = "|".join(rf"""(?:{key})[\s=]+["']?{value}["']?""" for key, value in defaults.items())
    while True:
        for found in _CREATE_DATABASE.finditer(_code(script)):
            options = re.sub(r"--[^\n]*", "", script[found.start("options") : found.end()])
            if re.fullmatch(rf"(?:\s|WITH|{option})*", options, re.IGNORECASE):
                drop = rf"{_STATEMENT}(?P<old>DROP\s+DATABASE\s+IF\s+EXISTS\s+{_identifier(_name(found))}[^;]*)"
                script = _replace(script[: found.start("old")], drop, "") + script[found.end() :]
                break
        else:
            return script


def _with_real_databases(script: str, real_names: Mapping[str, str]) -> str:
    def real(found: re.Match[str]) -> str:
        return real_names.get(_name(found)) or real_names.get(found[0], found[0])

    names = rf"\b(?:ON|IN|ALTER)\s+DATABASE\s+(?P<old>(?:{_NAME}(?:\s*,\s*)?)+)"
    for found in reversed(list(re.finditer(names, _code(script), re.IGNORECASE))):
        script = script[: found.start("old")] + re.sub(_NAME, real, found["old"]) + script[found.end() :]
    return script


def _adapted(script: str, store: Mapping[str, Any]) -> str:
    user = _identifier(store["client_user"])
    script = _with_real_databases(_without_creation(script, user), store["databases"])
    replacements = (
        # A new database's comment records the completed scripts.
        (rf"{_STATEMENT}(?P<old>COMMENT\s+ON\s+DATABASE\b[^;]*)", ""),
        # The superuser creates the extensions before the script runs, and owns them.
        (r"\bCREATE\s+EXTENSION\s+(?!\s|IF\s+NOT\s+EXISTS\b)(?P<old>)", "IF NOT EXISTS "),
        (rf"{_STATEMENT}(?P<old>COMMENT\s+ON\s+EXTENSION\b[^;]*)", ""),
        # These cannot run in a transaction, and a new database does not need them.
        (r"\bCREATE\s+(?:UNIQUE\s+)?INDEX\s+(?P<old>CONCURRENTLY\b)", ""),
        (rf"{_STATEMENT}(?P<old>VACUUM\b[^;]*)", ""),
        (rf"\b(?:OWNER\s+TO|AUTHORIZATION|FOR\s+(?:ROLE|USER))\s+(?P<old>{user})", store["user"]),
        (rf"\b(?:GRANT\b[^;]*?\bTO|REVOKE\b[^;]*?\bFROM)\s+(?:[^;]*?,\s*)?(?P<old>{user})", store["user"]),
        # Only settings: a new password would lock out the application's PgBouncer.
        (rf"\bALTER\s+(?:ROLE|USER)\s+(?P<old>{user})\s+(?:SET|RESET|IN\s+DATABASE)\b", store["user"]),
    )
    for pattern, replacement in replacements:
        script = _replace(script, pattern, replacement)
    return script


def parts(script: str, store: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Splits the script where it changes the database. Returns the client's database name and the adapted SQL."""
    script, start = _plain(script), 0
    names, texts = [store["client_database"]], [""]
    for found in _CONNECT.finditer(_code(script)):
        if found["user"] in (None, "-", store["client_user"]):
            texts[-1] += script[start : found.start()]
            start = found.end()
            if found["name"] not in ("-", names[-1]):
                names.append(found["name"])
                texts.append("")
    texts[-1] += script[start:]
    adapted = [(name, _adapted(text, store)) for name, text in zip(names, texts, strict=True)]
    # Scripts often connect to postgres only to create databases.
    return [(name, sql) for name, sql in adapted if name != "postgres" or re.search(r"[^\s;]", _code(sql))]


def problem(script: str) -> str:
    """Why an adapted script cannot run, or an empty string."""
    code = _code(script)
    if "\\" in code:
        return "has a psql command that starts with a backslash, or data for COPY (use pg_dump --inserts)"
    if created := _CREATE_DATABASE.search(code):
        return f"creates the database {_name(created)} with another owner, template, locale or other unsupported option"
    forbidden = r"CREATE\s+(?:ROLE|USER(?!\s+MAPPING))|DROP\s+DATABASE|ALTER\s+SYSTEM"
    if re.search(rf"{_STATEMENT}(?:{forbidden})\b", code, re.IGNORECASE):
        return "creates a role, drops a database, or changes the server's settings"
    for found in _EXTENSION.finditer(code):
        if _OTHER_SCHEMA.search(found["options"]) and _name(found) != "plpgsql":  # every database has plpgsql
            return "creates an extension in a schema other than public"
    return ""
