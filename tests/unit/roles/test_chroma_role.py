"""What the role chroma writes, rendered as Ansible does it from its defaults and an inventory's variables."""

from __future__ import annotations

import shutil

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.chroma import contents

from tests.unit.roles.rendering import Role, by_path, complaints
from tests.unit.roles.role_checks import errors

INVENTORY = {
    "inventory_hostname": "memory-1",
    "groups": {"chroma": ["memory-1", "memory-2"], "consul_servers": ["consul-1"]},
    "platform_address": "10.20.0.91",
}


def role(**variables) -> Role:
    return Role("chroma", {**INVENTORY, **variables})


def written(**variables) -> dict:
    return by_path(role(**variables).value("__chroma_files"))


def test_it_listens_on_this_host_only_and_gives_nothing_away_at_once():
    settings = yaml.safe_load(written()["/etc/sutazai/chroma/chroma.yaml"]["content"])
    assert (settings["listen_address"], settings["port"]) == ("127.0.0.1", 8021)
    assert settings["allow_reset"] is False
    assert settings["persist_path"] == "/var/lib/chroma"


def test_only_the_server_runs_that_runs_no_code_of_its_clients():
    """The package's Python server does (CVE-2026-45829), and no release of it is mended."""
    files = written()
    assert (
        "ExecStart=/usr/local/bin/chroma run /etc/sutazai/chroma/chroma.yaml\n"
        in files["/etc/systemd/system/chroma.service"]["content"]
    )
    program = files["/usr/local/bin/chroma"]["content"]
    assert "import chromadb_rust_bindings\n" in program
    assert "import chromadb\n" not in program and "uvicorn" not in program
    install = (role().directory / "tasks/install.yml").read_text(encoding="utf-8")
    assert "artifact_member: chromadb_rust_bindings\n" in install


def test_hosts_get_at_collections_and_at_nothing_else():
    rules = role().value("__chroma_rules")
    assert all(rule["hosts"] and not rule.get("users") for rule in rules)
    database = "/api/v2/tenants/default_tenant/databases/default_database"
    allowed = [rule["path"] for rule in rules]
    for path, may in (
        (f"{database}/collections", True),
        (f"{database}/collections_count", True),
        ("/api/v2/heartbeat", True),
        (database, False),
        ("/api/v2/tenants", False),
        ("/api/v2/reset", False),
        ("/openapi.json", False),
    ):
        assert any(path.startswith(start) for start in allowed) is may, path


def test_the_defaults_pass():
    assert errors(role()) == []
    assert errors(role(ansible_facts={"architecture": "aarch64"})) == []


@pytest.mark.parametrize(
    "wrong",
    [
        {"chroma_version": "1.6.0"},
        {"chroma_artifact_sha256": "abc"},
        {"chroma_port": 8021},
        {"chroma_memory_max_percent": 0},
        {"chroma_cached_indexes": 10},
        {"chroma_data_directory": "data"},
    ],
)
def test_what_cannot_work_is_refused(wrong):
    assert errors(role(**wrong))


@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="there is no systemd-analyze")
def test_systemd_understands_the_unit(tmp_path):
    unit = written()["/etc/systemd/system/chroma.service"]["content"]
    assert (
        complaints(
            tmp_path, {"chroma.service": unit.replace("/usr/local/bin/chroma", "/usr/bin/env")}, ["chroma.service"]
        )
        == ""
    )


def test_a_restore_is_staged_on_the_data_disk():
    assert role(chroma_data_directory="/data").value("__chroma_restore_staging").startswith("/data/")


def test_the_role_agrees_with_the_workers_and_the_restore_on_the_names():
    assert role().value("__chroma_worker_settings_file") == Role("celery", {}).value("__celery_settings_file")
    assert role().value("__chroma_marker") == contents.AWAITING_RESTORE
    client = role().directory.parents[1] / "runtime/src/sutazai_runtime/clients/memory/chroma.py"
    assert f'AWAITING_RESTORE = "{contents.AWAITING_RESTORE}"' in client.read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("workers", "lost"),
    [
        ([], False),
        ([{"unreachable": True}, {"found": 0}, {"msg": "file not present"}], False),
        ([{"unreachable": True}, {"found": 1}], True),
        ([{"unreachable": True}], True),
    ],
)
def test_an_empty_shard_is_lost_unless_the_workers_do_not_know_it(workers, lost):
    assert role(__chroma_workers={"results": workers}).value("__chroma_lost") is lost
