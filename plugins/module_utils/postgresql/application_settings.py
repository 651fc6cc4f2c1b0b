# Apache License 2.0 (see LICENSE)
"""Validates the applications' PostgreSQL settings on the controller, and turns them into a list of databases."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..applications.names import database_name
from . import init_scripts

Application = Mapping[str, Any]

KEYS = ("extensions", "ignore_startup_parameters", "max_connections", "skip_init_files")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}")
_PARAMETER = re.compile(r"[A-Za-z_][A-Za-z0-9_.]*")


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


def _script_problem(application: Application, path: Path) -> str:
    if path.suffix != ".sql":
        return "is not a .sql file"
    try:
        script = init_scripts.adapted(path.read_text(encoding="utf-8-sig"), application["stores"]["postgresql"])
    except (OSError, UnicodeDecodeError) as error:
        return f"cannot be read as UTF-8 text ({type(error).__name__})"
    if "dblink" in init_scripts.extensions(script) and "dblink" not in _settings(application).get("extensions", []):
        return "creates dblink, whose connections bypass `egress`. To allow that, list it in postgresql.extensions"
    return init_scripts.problem(script)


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
        elif key == "ignore_startup_parameters" and not all(map(_PARAMETER.fullmatch, value)):
            yield f"postgresql.{key} is {value!r}. List only the parameters' names, such as search_path."


def _store_problems(application: Application) -> Iterator[str]:
    store = application["stores"]["postgresql"]
    for variable, name in (("POSTGRES_USER", store["client_user"]), ("POSTGRES_DB", store["client_database"])):
        if not _NAME.fullmatch(name) or name == "pgbouncer":
            yield f"{variable} is {name!r}. Use at most 63 letters, digits, '_', '.' and '-', and not 'pgbouncer'."
    if not store["trust"] and not re.fullmatch(r"[^\r\n\0]+", store["client_password"]):
        yield "POSTGRES_PASSWORD is empty or has several lines. Set it to one line of text."
    for path in _init_files(application):
        if problem := _script_problem(application, path):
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
            "or raise platform_postgresql_max_connections and run sutazai.platform.site."
        )
    return {name: limit or (total - reserved) // sharing for name, limit in limits.items()}


def databases(applications: Sequence[Application], max_connections: int) -> list[dict[str, Any]]:
    """The option `databases` of the module application_databases. Raises ValueError for bad settings."""
    if found := problems(applications):
        raise ValueError("\n".join(found))
    limits = _connection_limits(_with_database(applications), max_connections)
    result: list[dict[str, Any]] = [
        {"name": database_name(application["name"]), "state": "absent"}
        for application in applications
        if application["state"] == "absent" and application["delete_data"]
    ]
    for application in _with_database(applications):
        store = application["stores"]["postgresql"]
        scripts = _scripts(application)
        extensions = [*store["extensions"], *_settings(application).get("extensions", [])]
        extensions += [extension for _name, sql in scripts for extension in init_scripts.extensions(sql)]
        result.append(
            {
                "name": store["database"],
                "state": "present",
                "password": store["password"],
                "connection_limit": limits[application["name"]],
                "extensions": list(dict.fromkeys(extensions)),
                "scripts": [{"name": name, "sql": init_scripts.adapted(sql, store)} for name, sql in scripts],
            }
        )
    return result
