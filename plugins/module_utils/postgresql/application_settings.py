# Apache License 2.0 (see LICENSE)
"""Validates the applications' PostgreSQL settings on the controller, and turns them into a list of databases."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

Application = Mapping[str, Any]

KEYS = ("extensions", "max_connections", "skip_init_files")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}")
# Comments and string constants, in which a keyword or a backslash means nothing. Quoted identifiers are kept.
_TEXT = re.compile(
    r"""(?P<identifier>"[^"]*")|--[^\n]*|/\*.*?\*/|(?<!\w)[eE]'(?:[^'\\]|\\.|'')*'|'[^']*'|(?P<tag>\$\w*\$).*?(?P=tag)""",
    re.DOTALL,
)
_EXTENSION = re.compile(
    r'\bCREATE\s+EXTENSION\s+(?P<optional>IF\s+NOT\s+EXISTS\s+)?(?P<name>"[^"]+"|\w+)(?P<options>[^;]*)', re.IGNORECASE
)
_OTHER_SCHEMA = re.compile(r'\bSCHEMA\s+(?!\s|"?public\b)', re.IGNORECASE)


def _code(script: str) -> str:
    """The script with spaces in place of its comments and strings, so that positions stay the same."""
    return _TEXT.sub(lambda found: found["identifier"] or " " * len(found[0]), script)


def extensions_in(script: str) -> list[str]:
    names = [found["name"] for found in _EXTENSION.finditer(_code(script))]
    return [name.strip('"') if name.startswith('"') else name.lower() for name in names]


def with_optional_extensions(script: str) -> str:
    """Adds IF NOT EXISTS to CREATE EXTENSION, because the superuser creates the extensions before the script runs."""
    for found in reversed(list(_EXTENSION.finditer(_code(script)))):
        if not found["optional"]:
            script = f"{script[: found.start('name')]}IF NOT EXISTS {script[found.start('name') :]}"
    return script


def with_real_names(script: str, store: Mapping[str, Any]) -> str:
    """Replaces the Compose file's user and database name where a statement grants privileges or sets an owner."""
    places = (
        (r"\b(?:ON|ALTER)\s+DATABASE", store["client_database"], store["database"]),
        (r"\b(?:OWNER\s+TO|AUTHORIZATION|FOR\s+(?:ROLE|USER)|GRANT\b[^;]*?\bTO)", store["client_user"], store["user"]),
    )
    for keywords, name, real_name in places:
        pattern = rf'{keywords}\s+(?P<name>"{re.escape(name)}"|{re.escape(name)}\b)'
        for found in reversed(list(re.finditer(pattern, _code(script), re.IGNORECASE))):
            script = script[: found.start("name")] + real_name + script[found.end("name") :]
    return script


def _settings(application: Application) -> Any:
    return application.get("settings", {}).get("postgresql") or {}


def _init_files(application: Application) -> list[Path]:
    skipped = _settings(application).get("skip_init_files", [])
    paths = map(Path, application["stores"]["postgresql"]["init_files"])
    return [path for path in paths if path.name not in skipped]


def _scripts(application: Application) -> list[tuple[str, str]]:
    """Each init file's name and text. The names must differ, because a completed script is recorded by its name."""
    paths = _init_files(application)
    names = [path.name for path in paths]
    return [
        (path.name if names.count(path.name) == 1 else f"{path.name} ({number})", path.read_text(encoding="utf-8-sig"))
        for number, path in enumerate(paths, 1)
    ]


def _script_problem(path: Path) -> str:
    if path.suffix != ".sql":
        return "is not a .sql file"
    try:
        code = _code(path.read_text(encoding="utf-8-sig"))
    except (OSError, UnicodeDecodeError) as error:
        return f"cannot be read as UTF-8 text ({type(error).__name__})"
    if "\\" in code:
        return "has a psql command that starts with a backslash, or data for COPY"
    if re.search(r"(?:^|;)\s*(?:CREATE\s+(?:DATABASE|ROLE|USER(?!\s+MAPPING))|ALTER\s+SYSTEM)\b", code, re.IGNORECASE):
        return "creates a database or a role, or changes the server's settings"
    if any(_OTHER_SCHEMA.search(found["options"]) for found in _EXTENSION.finditer(code)):
        return "creates an extension in a schema other than public"
    return ""


def _setting_problems(settings: Any) -> Iterator[str]:
    if not isinstance(settings, Mapping):
        yield f"postgresql must be a dictionary with the keys {', '.join(KEYS)}."
        return
    for key, value in settings.items():
        if key not in KEYS:
            yield f"postgresql.{key} is unknown. Use one of {', '.join(KEYS)}."
        elif key == "max_connections":
            if isinstance(value, bool) or not isinstance(value, int) or value < 1:
                yield f"postgresql.max_connections is {value!r}. Set it to a whole number of at least 1."
        elif not isinstance(value, list) or not all(isinstance(item, str) for item in value):
            yield f"postgresql.{key} is {value!r}. Set it to a list of names."


def _store_problems(application: Application) -> Iterator[str]:
    store = application["stores"]["postgresql"]
    for variable, name in (("POSTGRES_USER", store["client_user"]), ("POSTGRES_DB", store["client_database"])):
        if not _NAME.fullmatch(name) or name == "pgbouncer":
            yield f"{variable} is {name!r}. Use at most 63 letters, digits, '_', '.' and '-', and not 'pgbouncer'."
    if not store["trust"] and not re.fullmatch(r"[^\r\n\0]+", store["client_password"]):
        yield "POSTGRES_PASSWORD is empty or has several lines. Set it to one line of text."
    for path in _init_files(application):
        if problem := _script_problem(path):
            yield (
                f"the init file {path} {problem}. Only plain SQL for the application's own database can run. "
                f"Change the file, or set postgresql: {{skip_init_files: [{path.name}]}}."
            )


def _with_database(applications: Sequence[Application]) -> list[Application]:
    return [application for application in applications if "postgresql" in application["stores"]]


def problems(applications: Sequence[Application]) -> list[str]:
    """One message for each setting or init file that cannot work."""
    return [
        f"Application {application['name']}: {problem}"
        for application in _with_database(applications)
        for problem in list(_setting_problems(_settings(application))) or _store_problems(application)
    ]


def _connection_limits(applications: Sequence[Application], total: int) -> dict[str, int]:
    """Applications without a limit of their own share the remaining connections equally."""
    limits = {application["name"]: _settings(application).get("max_connections", 0) for application in applications}
    sharing, reserved = list(limits.values()).count(0), sum(limits.values())
    if reserved + sharing > total:
        raise ValueError(
            f"The applications need at least {reserved + sharing} PostgreSQL connections, but "
            f"application_postgresql_max_connections is {total}. Lower postgresql.max_connections of an application, "
            "or raise platform_postgresql_max_connections."
        )
    return {name: limit or (total - reserved) // sharing for name, limit in limits.items()}


def databases(applications: Sequence[Application], max_connections: int) -> list[dict[str, Any]]:
    """The option `databases` of the module application_databases. Raises ValueError for bad settings."""
    if found := problems(applications):
        raise ValueError("\n".join(found))
    limits = _connection_limits(_with_database(applications), max_connections)
    result: list[dict[str, Any]] = [
        {"name": f"app_{application['name'].replace('-', '_')}", "state": "absent"}
        for application in applications
        if application["state"] == "absent" and application["delete_data"]
    ]
    for application in _with_database(applications):
        store = application["stores"]["postgresql"]
        scripts = _scripts(application)
        extensions = [*store["extensions"], *_settings(application).get("extensions", [])]
        extensions += [extension for _name, sql in scripts for extension in extensions_in(sql)]
        result.append(
            {
                "name": store["database"],
                "state": "present",
                "password": store["password"],
                "connection_limit": limits[application["name"]],
                "extensions": list(dict.fromkeys(extensions)),
                "scripts": [
                    {"name": name, "sql": with_real_names(with_optional_extensions(sql), store)}
                    for name, sql in scripts
                ],
            }
        )
    return result
