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


def _code(script: str) -> str:
    """The script with spaces in place of its comments and strings, so that positions stay the same."""
    return _TEXT.sub(lambda found: found["kept"] or " " * len(found[0]), script)


def _replace(script: str, pattern: str, replacement: str) -> str:
    """Replaces the pattern's group `old` outside comments and strings."""
    for found in reversed(list(re.finditer(pattern, _code(script), re.IGNORECASE))):
        script = script[: found.start("old")] + replacement + script[found.end("old") :]
    return script


def _identifier(name: str) -> str:
    return rf'(?:"{re.escape(name)}"|{re.escape(name)}(?![\w$]))'


def _extension(found: re.Match[str]) -> str:
    return found["name"].strip('"') if found["name"].startswith('"') else found["name"].lower()


def extensions(script: str) -> list[str]:
    return [_extension(found) for found in _EXTENSION.finditer(_code(script))]


def adapted(script: str, store: Mapping[str, Any]) -> str:
    user, database = _identifier(store["client_user"]), _identifier(store["client_database"])
    replacements = (
        # psql commands that change nothing here. pg_dump writes \restrict.
        (rf"(?P<old>\\(?:c|connect)[ \t]+{database}[ \t]*;?)[ \t\r]*(?=\n|\Z)", ""),
        (r"(?P<old>\\(?:echo|restrict|unrestrict|set[ \t]+ON_ERROR_STOP)\b[^\n\\]*)(?=\n|\Z)", ""),
        # The superuser creates the extensions before the script runs, and owns them.
        (r"\bCREATE\s+EXTENSION\s+(?!\s|IF\s+NOT\s+EXISTS\b)(?P<old>)", "IF NOT EXISTS "),
        (rf"{_STATEMENT}(?P<old>COMMENT\s+ON\s+EXTENSION\b[^;]*)", ""),
        # These cannot run in a transaction, and a new database does not need them.
        (r"\bCREATE\s+(?:UNIQUE\s+)?INDEX\s+(?P<old>CONCURRENTLY\b)", ""),
        (rf"{_STATEMENT}(?P<old>VACUUM\b[^;]*)", ""),
        (rf"\b(?:ON|IN|ALTER)\s+DATABASE\s+(?P<old>{database})", store["database"]),
        (rf"\b(?:OWNER\s+TO|AUTHORIZATION|FOR\s+(?:ROLE|USER))\s+(?P<old>{user})", store["user"]),
        (rf"\b(?:GRANT\b[^;]*?\bTO|REVOKE\b[^;]*?\bFROM)\s+(?:[^;]*?,\s*)?(?P<old>{user})", store["user"]),
        # Only settings: a new password would lock out the application's PgBouncer.
        (rf"\bALTER\s+(?:ROLE|USER)\s+(?P<old>{user})\s+(?:SET|RESET|IN\s+DATABASE)\b", store["user"]),
    )
    for pattern, replacement in replacements:
        script = _replace(script, pattern, replacement)
    return script


def problem(script: str) -> str:
    """Why an adapted script cannot run, or an empty string."""
    code = _code(script)
    if "\\" in code:
        return "has a psql command that starts with a backslash, or data for COPY (use pg_dump --inserts)"
    if re.search(
        rf"{_STATEMENT}(?:CREATE\s+(?:DATABASE|ROLE|USER(?!\s+MAPPING))|ALTER\s+SYSTEM)\b", code, re.IGNORECASE
    ):
        return "creates a database or a role, or changes the server's settings"
    for found in _EXTENSION.finditer(code):
        if _OTHER_SCHEMA.search(found["options"]) and _extension(found) != "plpgsql":  # every database has plpgsql
            return "creates an extension in a schema other than public"
    return ""
