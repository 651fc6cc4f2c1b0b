"""The role application_postgresql: its settings, init files and generated files."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.application_network.rules import PGBOUNCER_PORT
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.application_settings import (
    databases,
    problems,
)

from tests.unit.roles.rendering import Role, by_path, complaints


def application(name: str = "shop", settings: Any = None, **store: Any) -> dict[str, Any]:
    defaults = {"client_user": "acme", "client_password": "secret", "client_database": "acme", "trust": False}
    real = {
        "user": f"app_{name}",
        "database": f"app_{name}",
        "password": "0123abcd",
        "extensions": [],
        "init_files": [],
    }
    return {
        "name": name,
        "state": "present",
        "delete_data": False,
        "settings": {"postgresql": settings},
        "stores": {"postgresql": defaults | real | store},
    }


def role_files(store: dict[str, Any], **variables: Any) -> dict[str, dict[str, Any]]:
    facts = {"ansible_facts": {"distribution_major_version": "13"}}
    role = Role("application_postgresql", facts, __application_postgresql_stores={"172.28.0.1": store}, **variables)
    return by_path(role.value("__application_postgresql_files"))


def test_applications_share_the_connections_that_are_not_reserved() -> None:
    plan = [application("a", {"max_connections": 60}), application("b"), application("c")]
    assert [database["connection_limit"] for database in databases(plan, 100)] == [60, 20, 20]
    with pytest.raises(ValueError, match="at least 62 PostgreSQL connections"):
        databases(plan, 61)


def test_only_delete_data_deletes_a_database() -> None:
    absent = {"name": "old-shop", "state": "absent", "delete_data": False, "stores": {}}
    assert databases([absent], 100) == []
    assert databases([absent | {"delete_data": True}], 100) == [{"name": "app_old_shop", "state": "absent"}]


def test_a_script_is_adapted_outside_its_comments_and_strings(tmp_path: Path) -> None:
    unchanged = "-- CREATE EXTENSION postgis;\nSELECT '\\d', $$GRANT ALL ON x TO acme$$; SET search_path TO acme;"
    script = tmp_path / "init.sql"
    script.write_text(f'{unchanged}create extension "uuid-ossp"; GRANT ALL ON DATABASE acme TO acme;')
    (database,) = databases([application(settings={"extensions": ["vector"]}, init_files=[str(script)])], 100)
    assert database["extensions"] == ["vector", "uuid-ossp"]
    adapted = 'create extension IF NOT EXISTS "uuid-ossp"; GRANT ALL ON DATABASE app_shop TO app_shop;'
    assert database["scripts"] == [{"name": "init.sql", "sql": unchanged + adapted}]


@pytest.mark.parametrize(
    ("text", "adapted"),
    [
        ("\\c acme;\n\\echo it's acme\n\\set ON_ERROR_STOP on\nSELECT 'x'", "\n\n\nSELECT 'x'"),
        ("CREATE EXTENSION  IF NOT EXISTS plpgsql WITH SCHEMA pg_catalog;", None),
        ("REVOKE ALL ON t FROM PUBLIC, acme;", "REVOKE ALL ON t FROM PUBLIC, app_shop;"),
        ("ALTER USER acme IN DATABASE acme SET jit = off", "ALTER USER app_shop IN DATABASE app_shop SET jit = off"),
        ("ALTER USER acme PASSWORD 'other'; GRANT ALL ON acme TO acme_reader; SELECT vacuum FROM t", None),
    ],
)
def test_a_script_for_psql_and_a_superuser_is_adapted(tmp_path: Path, text: str, adapted: str | None) -> None:
    (tmp_path / "init.sql").write_text(text)
    (database,) = databases([application(init_files=[tmp_path / "init.sql"])], 100)
    assert database["scripts"][0]["sql"] == (adapted or text)


@pytest.mark.parametrize(
    ("name", "text", "message"),
    [
        ("init.sh", "true", "is not a .sql file"),
        ("init.sql", "\\c other", "psql command"),
        ("init.sql", "\\c acme other_user", "psql command"),
        ("init.sql", "\\echo next \\i other.sql", "psql command"),
        ("init.sql", "CREATE EXTENSION dblink", "bypass `egress`"),
        ("init.sql", "SELECT 1; CREATE DATABASE other;", "creates a database"),
        ("init.sql", "CREATE EXTENSION hstore WITH SCHEMA extras;", "schema other than public"),
    ],
)
def test_an_unsupported_init_file_is_rejected_until_it_is_skipped(
    tmp_path: Path, name: str, text: str, message: str
) -> None:
    (tmp_path / name).write_text(text)
    files = [str(tmp_path / name)]
    (problem,) = problems([application(init_files=files)])
    assert message in problem
    assert databases([application(settings={"skip_init_files": [name]}, init_files=files)], 100)[0]["scripts"] == []


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        ({"settings": {"pool": 1}}, "postgresql.pool is unknown"),
        ({"settings": {"max_connections": 0}}, "at least 1"),
        ({"settings": {"extensions": "vector"}}, "list of names"),
        ({"settings": {"ignore_startup_parameters": ["jit=off"]}}, "only the parameters' names"),
        ({"settings": ["vector"]}, "must be a dictionary"),
        ({"client_database": "pgbouncer"}, "POSTGRES_DB"),
        ({"client_password": "two\nlines"}, "POSTGRES_PASSWORD"),
    ],
)
def test_a_wrong_setting_is_named(wrong: dict[str, Any], message: str) -> None:
    (problem,) = problems([application(**wrong)])
    assert message in problem


def test_the_units_are_valid_and_the_credentials_private(tmp_path: Path) -> None:
    files = role_files(application()["stores"]["postgresql"])
    assert [file["mode"] for path, file in files.items() if "172.28.0.1/" in path] == ["0640", "0640"]
    units = {Path(path).name: file["content"] for path, file in files.items() if "@" in path}
    assert f"ListenStream=%i:{PGBOUNCER_PORT}\n" in units["sutazai-application-postgresql@.socket"]
    units["sutazai-application-network.service"] = "[Service]\nExecStart=/bin/true\n"
    assert complaints(tmp_path, units, ["sutazai-application-postgresql@172.28.0.1.service"]) == ""


def test_pg_hba_has_no_new_rules_without_applications() -> None:
    assert Role("patroni", {"platform_subnet": "10.0.0.0/24"}).value("__patroni_hba_applications") == []


@pytest.mark.parametrize(("applications", "expected"), [([], 101), ([{}], 151)])
def test_the_applications_connections_are_added_to_the_platforms(applications: list[Any], expected: int) -> None:
    variables = {"platform_postgresql_max_connections": 101, "applications": applications}
    assert Role("patroni", variables).value("patroni_max_connections") == expected
    assert Role("application_postgresql", variables).value("application_postgresql_max_connections") == 50


def test_init_files_with_the_same_name_are_recorded_separately(tmp_path: Path) -> None:
    paths = [tmp_path / "init.sql", tmp_path / "more" / "init.sql"]
    for path in paths:
        path.parent.mkdir(exist_ok=True)
        path.write_text("SELECT 1;")
    (database,) = databases([application(init_files=paths)], 100)
    assert [script["name"] for script in database["scripts"]] == ["init.sql (1)", "init.sql (2)"]
