"""playbooks/rebuild.yml with stub roles: what is restored, in which order, and that uploads start last."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.integration.noting_roles import Platform

GROUPS = {"consul_servers": ["a"], "redis": ["a"], "postgresql": ["a"], "backup": ["b"], "chroma": ["a", "b"]}
TIME, TIME_OF_B, LATER = "20261124T220000Z", "20261124T230000Z", "20261125T000000Z"
FILES = """
from ansible.module_utils.basic import AnsibleModule
module = AnsibleModule({"files": {"type": "list"}, "look_for": {"type": "list"}})
assert all(file["path"].startswith("/") for file in module.params["files"])
module.exit_json(found_paths=[])
"""


@pytest.fixture
def platform(tmp_path: Path) -> Platform:
    made = Platform(tmp_path, "rebuild", GROUPS, {"files": FILES}, platform_backup_bucket="https://s3.test/backups")
    for name in ("preflight", "base", "firewall", "discovery", "database", "smoke_test", "parts/restore/postgresql"):
        made.write(f"playbooks/{name}.yml", [{"hosts": "a", "gather_facts": False, "tasks": [made.note(name)]}])
    site = {"hosts": "a", "gather_facts": False, "tasks": [made.note("site")]}
    made.write("playbooks/site.yml", [site, {"import_playbook": "offsite.yml"}])
    for role in ("consul", "redis", "chroma", "pgbackrest"):
        made.write(f"roles/{role}/tasks/backup.yml", [made.note(f"backup {role}")])
        restore = made.note(f"restore {role} {{{{ {role}_restore_from }}}}")
        made.write(f"roles/{role}/tasks/restore.yml", [{**restore, "throttle": 1}])
    made.write("roles/patroni/tasks/stop.yml", [made.note("stop patroni")])
    found = f"dict(backup, time='{TIME_OF_B}' if inventory_hostname == 'b' else '{TIME}') if backup else {{}}"
    fetched = f"{{{{ dict(offsite_stores | product([{found}])) | to_json }}}}"
    for entry, tasks in {
        "install": [],
        "fetch": [{"ansible.builtin.set_fact": {"__offsite_fetch": {"stdout": fetched}}}],
        "stop_postgresql_backups": [made.note("stop pgbackrest")],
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


def test_uploads_start_after_every_store_is_restored_and_backed_up(platform: Platform) -> None:
    # An empty store's backup may be older than restore_from, and older than another Chroma host's backup.
    failure, steps = rebuild(platform, {"about": {"key_count": 1}}, restore_skip="neo4j", restore_from=LATER)
    assert not failure
    assert steps == [
        *("controller fetch-state", "preflight", "base", "firewall", "discovery"),
        *(f"restore consul {TIME}", "forget postgresql", "discovery", "site", "stop pgbackrest", "stop patroni"),
        *("parts/restore/postgresql", f"restore redis {TIME}"),
        *(f"restore chroma {TIME}", f"restore chroma {TIME_OF_B}"),
        *("backup consul", "backup redis", "backup chroma", "backup chroma"),
        *("backup pgbackrest", "database", "controller upload"),
        *["take over consul,rabbitmq,redis,postgresql,chroma"] * 2,
        "smoke_test",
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
