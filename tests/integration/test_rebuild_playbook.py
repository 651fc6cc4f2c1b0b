"""playbooks/rebuild.yml with stub roles: what is restored, in which order, and that applications start last."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.integration.noting_roles import Platform

GROUPS = {
    "consul_servers": ["a"],
    "redis": ["a"],
    "postgresql": ["a"],
    "backup": ["b"],
    "chroma": ["a", "b"],
    "qdrant": ["a"],
    "application_redis": ["a"],
}
TIME, TIME_OF_B, LATER = "20261124T220000Z", "20261124T230000Z", "20261125T000000Z"
LAYERS = ("preflight", "base", "firewall", "discovery", "messaging", "cache", "database", "memory")
FILES = """
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"files": {"type": "list"}, "look_for": {"type": "list"}})
assert all(file["path"].startswith("/") for file in module.params["files"])
module.exit_json(found_paths=[])
"""


@pytest.fixture
def platform(tmp_path: Path) -> Platform:
    made = Platform(tmp_path, "rebuild", GROUPS, {"files": FILES}, platform_backup_bucket="https://s3.test/backups")
    for name in (*LAYERS, "parts/restore/postgresql", "parts/restore/postgresql_check"):
        made.write(f"playbooks/{name}.yml", [{"hosts": "a", "gather_facts": False, "tasks": [made.note(name)]}])
    site = {"hosts": "a", "gather_facts": False, "tasks": [made.note("site"), {"fail": {"msg": "No such image"}}]}
    made.write("playbooks/site.yml", [site])
    for role in ("consul", "redis", "chroma", "pgbackrest"):
        made.write(f"roles/{role}/tasks/backup.yml", [made.note(f"backup {role}")])
        restore = made.note(
            f"{{{{ 'check' if __{role}_restore_check_only else 'restore' }}}} {role} {{{{ {role}_restore_from }}}}"
        )
        check = {"fail": {}, "when": f"damaged | default('') == '{role}/' ~ inventory_hostname"}
        made.write(f"roles/{role}/tasks/restore.yml", [check, {**restore, "throttle": 1}])
    made.write("roles/patroni/tasks/stop.yml", [made.note("stop patroni")])
    found = f"dict(backup, time='{TIME_OF_B}' if inventory_hostname == 'b' else '{TIME}') if backup else {{}}"
    fetched = f"{{{{ dict(offsite_stores | product([{found}])) | to_json }}}}"
    for entry, tasks in {
        "install": [],
        "versions": [],
        "fetch": [{"ansible.builtin.set_fact": {"__offsite_fetch": {"stdout": fetched}}}],
        "stop_postgresql_backups": [made.note("stop pgbackrest")],
        "activate": [made.note("activate")],
        "forget_hosts": [made.note("forget {{ offsite_postgresql_stanza }}")],
        "controller": [made.note("controller {{ offsite_controller_command | default('upload') }}")],
        "main": [made.note("take over {{ offsite_take_over }}")],
    }.items():
        made.write(f"roles/offsite/tasks/{entry}.yml", tasks)
    return made


def rebuild(platform: Platform, backup: object, **variables: str) -> tuple[str, list[str]]:
    options = {"backup": backup, "__begun": str(platform.directory / "begun"), **variables}
    done = platform.run(None, "-e", json.dumps(options))
    return done.stdout + done.stderr if done.returncode else "", [line.strip() for line in platform.noted()]


def test_stores_are_checked_restored_and_uploaded_before_a_missing_image_matters(platform: Platform) -> None:
    # An empty store's backup may be older than restore_from, and older than another Chroma host's backup.
    failure, steps = rebuild(platform, {"about": {"key_count": 1}}, restore_skip="neo4j", restore_from=LATER)
    assert "No such image" in failure
    assert "- neo4j: Skipped by restore_skip" in failure and "- Qdrant: " in failure
    assert "Applications' Redis" not in failure  # the inventory has no applications
    assert steps == [
        *("controller fetch-state", "preflight", "base", "firewall", "discovery"),
        *(f"restore consul {TIME}", "forget postgresql", "discovery", "messaging", "cache", "database", "memory"),
        *(f"check redis {TIME}", f"check chroma {TIME}", f"check chroma {TIME_OF_B}"),
        *("parts/restore/postgresql_check", "stop pgbackrest", "stop patroni", "activate"),
        *("parts/restore/postgresql", f"restore redis {TIME}"),
        *(f"restore chroma {TIME}", f"restore chroma {TIME_OF_B}"),
        *("backup consul", "backup redis", "backup chroma", "backup chroma"),
        *("backup pgbackrest", "database", "controller upload"),
        *["take over consul,rabbitmq,redis,postgresql,chroma"] * 2,
        "site",
    ]


def test_a_store_without_a_backup_stops_the_rebuild(platform: Platform) -> None:
    failure, steps = rebuild(platform, {})
    assert "The bucket has no backup of consul" in failure
    assert steps[-1] == "discovery"


def test_a_restore_fails_if_no_selected_host_has_the_store(platform: Platform) -> None:
    platform.playbook = platform.playbook.with_name("restore_from_bucket.yml")
    failure, steps = rebuild(platform, {}, restore_component="neo4j", restore_replace_data="true")
    assert "No selected host is in the group neo4j" in failure
    assert steps == []


def test_one_damaged_backup_keeps_all_stores_unchanged(platform: Platform, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ANSIBLE_ANY_ERRORS_FATAL", "false")  # Ansible's default
    platform.playbook = platform.playbook.with_name("restore_from_bucket.yml")
    options = {"restore_component": "all", "restore_replace_data": "true", "damaged": "chroma/b"}
    failure, steps = rebuild(platform, {"about": {"key_count": 1}}, **options)
    assert failure
    assert steps == [f"check redis {TIME}"]
