# Apache License 2.0 (see LICENSE)
"""Validates the applications' PostgreSQL settings on the controller, and turns them into a list of databases."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from ..applications.names import additional_database_name, database_name
from . import init_scripts

Application = Mapping[str, Any]

KEYS = ("databases", "extensions", "ignore_startup_parameters", "max_connections", "skip_init_files")
_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}")
_RESERVED_DATABASES = ("pgbouncer", "template0", "template1")
_PARAMETER = re.compile(r"[A-Za-z_][A-Za-z0-9_.]*")


def _settings(application: Application) -> Any:
    return application.get("settings", {}).get("postgresql") or {}


def _init_files(application: Application) -> list[Path]:
    skipped = _settings(application).get("skip_init_files", [])
    paths = map(Path, application["stores"]["postgresql"]["init_files"])
    return [path for path in paths if path.name not in skipped]


def real_names(application: Application) -> dict[str, str]:
    """Each database's name in the cluster, by the name that clients use. `problems` reports what is skipped here."""
    store, names = application["stores"]["postgresql"], []
    if not any(_setting_problems(_settings(application))):
        names += _settings(application).get("databases", [])
        for path in _init_files(application):
            if path.suffix == ".sql":
                with suppress(OSError, UnicodeDecodeError):
                    names += init_scripts.created_databases(path.read_text(encoding="utf-8-sig"))
    main = {store["client_database"]: store["database"]}
    return main | {name: additional_database_name(application["name"], name) for name in names if name not in main}


def _scripts(application: Application) -> Iterator[dict[str, str]]:
    """The init files' parts. Their names must differ within a database, which records completed scripts by name."""
    store, paths = application["stores"]["postgresql"], _init_files(application)
    names = [path.name for path in paths]
    for number, path in enumerate(paths, 1):
        name = path.name if names.count(path.name) == 1 else f"{path.name} ({number})"
        seen: Counter[str] = Counter()
        for database, sql in init_scripts.parts(path.read_text(encoding="utf-8-sig"), store):
            seen[database] += 1
            part = f" (part {seen[database]})" if seen[database] > 1 else ""
            yield {"name": name + part, "database": store["databases"][database], "sql": sql}


def _script_problem(application: Application, path: Path) -> str:
    store = application["stores"]["postgresql"]
    if path.suffix != ".sql":
        return "is not a .sql file. If it creates databases, list them in postgresql.databases and also skip the file"
    try:
        parts = init_scripts.parts(path.read_text(encoding="utf-8-sig"), store)
    except (OSError, UnicodeDecodeError) as error:
        return f"cannot be read as UTF-8 text ({type(error).__name__})"
    for database, sql in parts:
        if database not in store["databases"]:
            return f"connects to the database {database}, which neither an init file nor postgresql.databases creates"
        if "dblink" in init_scripts.extensions(sql) and "dblink" not in _settings(application).get("extensions", []):
            return "creates dblink, whose connections bypass `egress`. To allow that, list it in postgresql.extensions"
        if problem := init_scripts.problem(sql):
            return problem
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
        elif key == "ignore_startup_parameters" and not all(map(_PARAMETER.fullmatch, value)):
            yield f"postgresql.{key} is {value!r}. List only the parameters' names, such as search_path."


def _store_problems(application: Application) -> Iterator[str]:
    store = application["stores"]["postgresql"]
    for variable, name in (("POSTGRES_USER", store["client_user"]), ("POSTGRES_DB", store["client_database"])):
        if not _NAME.fullmatch(name) or name == "pgbouncer":
            yield f"{variable} is {name!r}. Use at most 63 letters, digits, '_', '.' and '-', and not 'pgbouncer'."
    for name in store["databases"]:
        if name != store["client_database"] and (not _NAME.fullmatch(name) or name in _RESERVED_DATABASES):
            yield (
                f"postgresql.databases or an init file names the database {name!r}. Use at most 63 letters, digits, "
                f"'_', '.' and '-', and none of {', '.join(_RESERVED_DATABASES)}."
            )
    if not store["trust"] and not re.fullmatch(r"[^\r\n\0]+", store["client_password"]):
        yield "POSTGRES_PASSWORD is empty or has several lines. Set it to one line of text."
    for path in _init_files(application):
        if problem := _script_problem(application, path):
            yield (
                f"the init file {path} {problem}. Only plain SQL for the application's own databases can run. "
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
    """Returns each application's connection limit. Those without their own share the remaining connections equally."""
    limits = {application["name"]: _settings(application).get("max_connections", 0) for application in applications}
    sharing, reserved = list(limits.values()).count(0), sum(limits.values())
    if reserved + sharing > total:
        raise ValueError(
            f"The applications need at least {reserved + sharing} PostgreSQL connections, but "
            f"application_postgresql_max_connections is {total}. Lower postgresql.max_connections of an application, "
            "or raise that total, by default half of platform_postgresql_max_connections, and run sutazai.platform.site."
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
        scripts = list(_scripts(application))
        shared = [*store["extensions"], *_settings(application).get("extensions", [])]
        extensions = {name: dict.fromkeys(shared) for name in store["databases"].values()}
        for script in scripts:
            extensions[script["database"]].update(dict.fromkeys(init_scripts.extensions(script["sql"])))
        result.append(
            {
                "name": store["database"],
                "state": "present",
                "password": store["password"],
                "connection_limit": limits[application["name"]],
                "extensions": list(extensions.pop(store["database"])),
                "additional_databases": [{"name": name, "extensions": list(each)} for name, each in extensions.items()],
                "scripts": scripts,
            }
        )
    return result
