"""What the role redis_copier writes, rendered as Ansible does it, and read by the programs that it is for."""

from __future__ import annotations

import json

import pytest

from tests.odd_passwords import ODD
from tests.unit.roles import role_checks
from tests.unit.roles.rendering import Role, by_path, complaints

INVENTORY = {
    "inventory_hostname": "copier-1",
    "groups": {"redis_copier": ["copier-1"], "redis": ["redis-1", "redis-2"]},
    "hostvars": {"redis-1": {"platform_address": "10.20.0.31"}, "redis-2": {"platform_address": "fd00::32"}},
    "redis_copier_source": "10.10.0.5:6379",
    "redis_copier_source_password": 'of-"the"\\old',
    "redis_copier_password": ODD,
}
SETTINGS = "/etc/sutazai/redis-copier/settings.env"
REPLICA = "/etc/sutazai/redis-copier/replica.conf"


def role(**variables: object) -> Role:
    return Role("redis_copier", {**INVENTORY, **variables})


def files(**variables: object) -> dict[str, dict[str, str]]:
    return by_path(role(**variables).value("__redis_copier_files"))


def settings(**variables: object) -> dict[str, str]:
    lines = files(**variables)[SETTINGS]["content"].splitlines()
    return dict(line.split("=", 1) for line in lines if not line.startswith("#"))


def test_each_database_has_a_prefix_that_no_other_begins_with():
    databases = json.loads(settings()["SUTAZAI_REDIS_COPIER_DATABASES"].strip("'"))
    assert databases == {str(number): f"db{number}:" for number in range(16)}
    assert settings()["SUTAZAI_REDIS_NODES"] == "10.20.0.31:6379,[fd00::32]:6379"


def test_passwords_are_in_files_of_the_copier_alone():
    written = files()
    secret = {
        path
        for path, file in written.items()
        if ODD in file.get("content", "") or "the" in file.get("content", "").split("of-")[-1][:5]
    }
    assert secret == {REPLICA, *(f"/etc/sutazai/redis-copier/{name}.password" for name in ("source", "cluster"))}
    assert {(written[path]["owner"], written[path]["mode"]) for path in secret} == {("sutazai-redis-copier", "0600")}


def test_the_replica_tells_of_changes_and_never_of_a_half_loaded_copy():
    lines = files()[REPLICA]["content"].splitlines()
    assert {"replicaof 10.10.0.5 6379", "notify-keyspace-events AE", "replica-serve-stale-data no", "port 0"} <= set(
        lines
    )
    assert r'masterauth "of-\"the\"\\old"' in lines
    assert not any(
        "masterauth" in line for line in files(redis_copier_source_password="")[REPLICA]["content"].splitlines()
    )


@pytest.mark.parametrize(
    ("wrong", "expected"),
    [
        ({"redis_copier_source": "10.10.0.5"}, "redis_copier_source is '10.10.0.5'"),
        ({"redis_copier_nodes": []}, "redis_copier_nodes is empty"),
        ({"redis_copier_password": ""}, "redis_copier_password is empty"),
        ({"redis_copier_databases": {}}, "redis_copier_databases is empty"),
        ({"redis_copier_databases": {"0": ""}}, "empty or contains braces"),
        ({"redis_copier_databases": {"0": "a:", "1": "a:"}}, "duplicate prefixes"),
        ({"redis_copier_databases": {"0": "{a}:"}}, "empty or contains braces"),
        ({"redis_copier_databases": {"first": "a:"}}, "not a database number"),
    ],
)
def test_each_invalid_setting_has_its_own_message(wrong: dict[str, object], expected: str) -> None:
    assert role_checks.errors(role()) == []
    (message,) = role_checks.errors(role(**wrong))
    assert expected in message


def test_systemd_takes_the_units(tmp_path):
    units = {path.rpartition("/")[2]: file["content"] for path, file in files().items() if path.endswith(".service")}
    assert complaints(tmp_path, units, list(units)) == ""
