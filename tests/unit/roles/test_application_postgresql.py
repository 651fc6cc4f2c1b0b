"""The role application_postgresql: its settings, init files and generated files."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.application_network.rules import PGBOUNCER_PORT
from ansible_collections.sutazai.platform.plugins.module_utils.applications import names, stores
from ansible_collections.sutazai.platform.plugins.module_utils.applications.report import Report, Service
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.application_settings import (
    databases,
    problems,
    real_names,
)

from tests.unit.roles.rendering import Role, by_path, complaints

IF_MISSING = "SELECT 'CREATE DATABASE a' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'a')\\gexec"


def application(name: str = "shop", settings: Any = None, **store: Any) -> dict[str, Any]:
    defaults = {"client_user": "acme", "client_password": "secret", "client_database": "acme", "trust": False}
    real = {
        "user": f"app_{name}",
        "database": f"app_{name}",
        "password": "0123abcd",
        "extensions": [],
        "init_files": [],
    }
    plan: dict[str, Any] = {
        "name": name,
        "state": "present",
        "delete_data": False,
        "settings": {"postgresql": settings},
        "stores": {"postgresql": defaults | real | store},
    }
    plan["stores"]["postgresql"]["databases"] = real_names(plan)
    return plan


def role_files(store: dict[str, Any], **variables: Any) -> dict[str, dict[str, Any]]:
    facts = {"ansible_facts": {"distribution_major_version": "13"}}
    role = Role("application_postgresql", facts, __application_postgresql_stores={"172.28.0.1": store}, **variables)
    return by_path(role.value("__application_postgresql_files"))


def test_applications_share_the_connections_that_are_not_reserved() -> None:
    plan = [application("a", {"max_connections": 60}), application("b"), application("c")]
    assert [database["connection_limit"] for database in databases(plan, 100)] == [60, 20, 20]
    with pytest.raises(ValueError, match="at least 62 PostgreSQL connections"):
        databases(plan, 61)


def test_real_names_are_stable_distinct_and_short() -> None:
    assert names.additional_database_name("my-shop", "flows") == "app7_my_shop_flows"
    applications = ["a", "a-b", "a--b", "a-b-c", "a" * 20]
    clients = ["b", "c", "_b", "b_c", "b-c", "b.c", "B", "x" * 63, "x" * 62 + "y"]
    clients.append(names.additional_database_name("a", "B").removeprefix("app1_a_"))
    real = [names.additional_database_name(each, client) for each in applications for client in clients]
    real += map(names.database_name, applications)
    assert len(set(real)) == len(real)
    assert all(re.fullmatch(r"[a-z0-9_]{1,63}", name) for name in real)


@pytest.mark.parametrize(
    ("text", "created"),
    [
        ('create database Flows; CREATE DATABASE "Big-1"; CREATE DATABASE acme', ["flows", "Big-1"]),
        ("\\c postgres\nDROP DATABASE IF EXISTS a;\nCREATE DATABASE a WITH OWNER = acme ENCODING 'UTF8';", ["a"]),
        (f"{IF_MISSING}\r\n\\echo next\r\nCREATE DATABASE b;\r\n\\connect a acme\r\n", ["a", "b"]),
        (f"-- {IF_MISSING}\n/* CREATE DATABASE b;\n\\c b\n*/ SELECT ';CREATE DATABASE c;'", []),
    ],
)
def test_databases_come_from_the_settings_and_the_init_files(tmp_path: Path, text: str, created: list[str]) -> None:
    (tmp_path / "init.sql").write_text(text)
    plan = application(settings={"databases": ["listed"]}, init_files=[tmp_path / "init.sql"])
    assert list(plan["stores"]["postgresql"]["databases"]) == ["acme", "listed", *created]
    assert problems([plan]) == []


@pytest.mark.parametrize(
    ("image", "chosen", "remedies"),
    [
        ("valkey/valkey:8", {}, ["stores: {db: redis}"]),
        ("mirror.example.com:5000/library/postgres:16", {}, ["stores: {db: postgresql}"]),
        ("valkey/valkey:8", {"db": "none"}, []),
        ("prometheuscommunity/postgres-exporter", {}, []),
    ],
)
def test_a_similar_store_gets_a_warning(image: str, chosen: dict[str, str], remedies: list[str]) -> None:
    report = Report("shop")
    assert stores.kind_of(Service("db", {"image": image}, {}, {"stores": chosen}, report)) == "none"
    assert [warning.split("`")[1] for warning in report.all_warnings()] == remedies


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
    assert database["scripts"] == [{"name": "init.sql", "database": "app_shop", "sql": unchanged + adapted}]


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
        ("init.sql", "\\c other", "connects to the database other"),
        ("init.sql", "\\c acme other_user", "psql command"),
        ("init.sql", "\\echo next \\i other.sql", "psql command"),
        ("init.sql", "CREATE EXTENSION dblink", "bypass `egress`"),
        ("init.sql", "\\c postgres\nCREATE TABLE t ()", "connects to the database postgres"),
        ("init.sql", "SELECT 1; CREATE USER other;", "creates a role"),
        ("init.sql", "CREATE DATABASE copy TEMPLATE acme;", "database copy with another"),
        ("init.sql", "CREATE DATABASE chat LC_COLLATE 'C';", "database chat with another"),
        ("init.sql", "CREATE DATABASE chat OWNER acme2;", "database chat with another"),
        ("init.sql", "CREATE DATABASE a; DROP DATABASE IF EXISTS a;", "drops a database"),
        ("init.sql", "SELECT 'CREATE DATABASE ' || name FROM tenants\\gexec", "psql command"),
        ("init.sql", 'CREATE DATABASE "a = b";', "names the database 'a = b'"),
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
        ({"settings": {"databases": "flows"}}, "list of names"),
        ({"settings": {"databases": ["*"]}}, "names the database '*'"),
        ({"settings": {"databases": ["pgbouncer"]}}, "names the database 'pgbouncer'"),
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
