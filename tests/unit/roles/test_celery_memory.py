"""How the roles celery and patroni select the store of the agents' memory."""

from __future__ import annotations

import base64
import shutil

import pytest

from tests.unit.roles.rendering import Role, by_path, complaints
from tests.unit.roles.role_checks import errors
from tests.unit.roles.test_celery_role import INVENTORY

DATABASES = ["db-1", "db-2", "db-3"]
SETTINGS = "/etc/sutazai/celery/settings.env"


def role(store: str, databases=DATABASES, shards=("memory-1",), mode="on", **more) -> Role:
    hosts = {name: {"platform_address": name, "patroni_synchronous_mode": mode} for name in (*databases, *shards)}
    given = {
        "groups": {**INVENTORY["groups"], "postgresql": databases, "chroma": list(shards)},
        "hostvars": {**INVENTORY["hostvars"], **hosts},
        "celery_memory_store": store,
        "celery_memory_password": "of-memory",
    }
    return Role("celery", {**INVENTORY, **given, **more})


def settings(celery: Role) -> dict[str, str]:
    lines = by_path(celery.value("__celery_files"))[SETTINGS]["content"].splitlines()
    return dict(line.removeprefix("SUTAZAI_MEMORY_").split("=", 1) for line in lines if "SUTAZAI_MEMORY_" in line)


def test_writes_to_postgresql_need_tls_and_a_standby():
    assert settings(role("postgresql")).items() >= {"TLS": "true", "REQUIRE_STANDBY": "true"}.items()
    assert settings(role("chroma_to_postgresql")).items() >= settings(role("chroma")).items()


@pytest.mark.parametrize("cluster", [{"databases": DATABASES[:2]}, {"mode": "off"}])
def test_writes_need_no_standby_where_none_can_be_spared(cluster):
    assert settings(role("postgresql", **cluster))["REQUIRE_STANDBY"] == "false"


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="there is no systemd-analyze")
def test_the_maintenance_units_are_valid_and_the_password_is_private(tmp_path):
    password, *units = role("postgresql").value("__celery_memory_files")
    assert (password["content"], password["mode"]) == ("of-memory", "0600")
    assert "python -m sutazai_runtime.memory.admin maintain\n" in units[0]["content"]
    files = {unit["path"].rpartition("/")[2]: unit["content"] for unit in units}
    assert complaints(tmp_path, files, list(files)) == ""


@pytest.mark.parametrize(
    ("store", "wrong", "variable"),
    [
        ("postgresql", {"celery_memory_password": ""}, "celery_memory_password"),
        ("postgresql", {"databases": []}, "celery_memory_nodes"),
        ("chroma_to_postgresql", {"shards": ()}, "celery_memory_store"),
    ],
)
def test_an_incomplete_setting_is_rejected(store, wrong, variable):
    assert [error.split()[0] for error in errors(role(store, **wrong))] == [variable]


def after(before: Role) -> dict[str, object]:
    content = by_path(before.value("__celery_files"))[SETTINGS]["content"]
    return {"__celery_former_settings": {"content": base64.b64encode(content.encode()).decode()}}


@pytest.mark.parametrize(
    ("before", "allowed"),
    [
        ("chroma", {"chroma", "chroma_to_postgresql"}),
        ("chroma_to_postgresql", {"chroma_to_postgresql", "postgresql"}),
        ("postgresql", {"postgresql"}),
    ],
)
def test_a_change_of_store_that_hides_passages_is_rejected(before, allowed):
    former, stores = after(role(before)), ("chroma", "chroma_to_postgresql", "postgresql")
    assert {store for store in stores if not errors(role(store, **former), "memory.yml")} == allowed


def test_a_platform_without_memory_can_start_with_postgresql_and_a_user_can_give_passages_up():
    for former in ({"__celery_former_settings": {"skipped": True}}, after(role("chroma", shards=()))):
        assert errors(role("postgresql", **former), "memory.yml") == []
    assert errors(role("postgresql", celery_memory_abandon=True, **after(role("chroma"))), "memory.yml") == []
