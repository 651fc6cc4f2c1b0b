"""The role offsite agrees with the stores' roles, and changes no other role's files without a bucket."""

from __future__ import annotations

import importlib
import sys

import pytest

from tests.unit.roles.rendering import ROLES, Role

KNOWN = Role("offsite", {}).variables["__offsite_known"]


@pytest.mark.parametrize("store", ["consul", "rabbitmq", "redis", "chroma", "neo4j"])
def test_a_stores_backups_are_where_its_role_writes_them(store: str) -> None:
    assert KNOWN[store]["directory"] == Role(store, {}).value(f"__{store}_backup_directory")
    assert f'suffix="{KNOWN[store]["suffix"]}"' in (ROLES / store / "files/take-backup").read_text()


@pytest.mark.parametrize(
    ("store", "key", "variable"),
    [
        ("consul", "program", "__consul_binary"),
        ("chroma", "program", "__chroma_program"),
        ("chroma", "library", "__chroma_backup_library"),
        ("neo4j", "library", "__neo4j_library"),
    ],
)
def test_the_drill_uses_the_programs_that_the_roles_install(store: str, key: str, variable: str) -> None:
    assert KNOWN[store][key] == Role(store, {}).value(variable)


def test_the_exporter_reads_the_directory_of_the_metrics() -> None:
    assert Role("exporter", {}).value("__exporter_text_directory") == Role("offsite", {}).value("__offsite_metrics")


def test_a_replaced_host_takes_over_only_replicated_stores_that_other_members_upload() -> None:
    role = Role(
        "offsite",
        {"inventory_hostname": "a", "groups": {name: ["a", "b"] for name in ("consul_servers", "redis", "chroma")}},
        __offsite_files={"found_paths": ["/var/lib/sutazai-offsite/consul.configured.json"]},
        __offsite_peers={"results": [{"unreachable": True}, {"found_paths": ["/var/lib/sutazai-offsite/redis.owner"]}]},
    )
    assert role.value("__offsite_new_replicas") == role.value("__offsite_inherited") == ["redis"]


def test_the_drill_expects_only_the_definitions_that_rabbitmq_can_import(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.syspath_prepend(ROLES.parent / "programs")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    queue, generated, exchange = ({"vhost": "/", "name": name} for name in ("q", "amq.gen-1", "x"))
    bindings = [
        {"vhost": "/", "source": source, "destination_type": "queue", "destination": name}
        for source, name in (("x", "q"), ("amq.topic", "q"), ("x", "exclusive"), ("x", "amq.gen-1"), ("internal", "q"))
    ]
    export = {"queues": [queue, generated], "exchanges": [exchange], "bindings": bindings}
    expected = importlib.import_module("sutazai_offsite.servers").restorable(export)
    assert expected == {"queues": [queue], "exchanges": [exchange], "bindings": bindings[:2]}


def test_the_drill_repairs_an_exported_operator_policy(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.syspath_prepend(ROLES.parent / "programs")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    exported = {"component": "operator_policy", "value": {"definition": [["max-length", 5], ["expires", 1]]}}
    repaired = importlib.import_module("sutazai_offsite.servers").importable(exported)
    assert repaired["value"] == {"definition": {"max-length": 5, "expires": 86_400_000}}
