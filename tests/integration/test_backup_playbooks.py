"""playbooks/backup.yml and restore.yml with stub roles: which roles run on which hosts, and with which options."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.integration.noting_roles import Platform

GROUPS = {
    "consul_servers": ["a"],
    "redis": ["a", "b"],
    "chroma": ["c"],
    "postgresql": ["b"],
    "backup": ["c"],
}


@pytest.fixture
def platform(tmp_path: Path) -> Platform:
    made = Platform(tmp_path, "backup", GROUPS, {})
    for role in ("consul", "rabbitmq", "redis", "chroma", "pgbackrest"):
        notes = {
            "backup": f"{role}_backup_fetch_directory | default('-')",
            "restore": f"{role}_restore_from ~ ' ' ~ {role}_restore_replace_data",
        }
        for entry, options in notes.items():
            line = f"{role} {entry} {{{{ inventory_hostname }}}} {{{{ {options} }}}}"
            made.write(f"roles/{role}/tasks/{entry}.yml", [made.note(line)])
    made.write("roles/consul/tasks/main.yml", [made.note("consul main {{ inventory_hostname }}")])
    made.write("roles/consul/tasks/verify.yml", [])
    made.write("roles/consul/vars/main.yml", {"__consul_restart_turn": "none"})
    return made


def run(platform: Platform, playbook: str, *options: str, **variables: object) -> list[str]:
    platform.playbook = platform.collection / f"playbooks/{playbook}.yml"
    done = platform.run(None, *options, **variables)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    return sorted(line.strip() for line in platform.noted())


def test_every_component_is_backed_up_on_the_hosts_with_its_data(platform: Platform) -> None:
    assert run(platform, "backup", backup_fetch_directory="/x") == [
        *("chroma backup c /x", "consul backup a /x", "pgbackrest backup c -"),
        *("redis backup a /x", "redis backup b /x"),
    ]


def test_one_component_is_backed_up(platform: Platform) -> None:
    assert run(platform, "backup", backup_component="postgresql") == ["pgbackrest backup c -"]
    assert run(platform, "backup", "--limit=a", backup_component="redis") == ["redis backup a"]
    assert run(platform, "backup/consul") == ["consul backup a"]


def test_a_restore_passes_its_options_to_one_role(platform: Platform) -> None:
    found = run(platform, "restore", restore_component="redis", restore_from="b", restore_replace_data=True)
    assert found == ["redis restore a b True", "redis restore b b True"]


def test_the_inventory_may_name_the_component_to_restore(platform: Platform) -> None:
    (platform.directory / "group_vars").mkdir()
    (platform.directory / "group_vars/all.yml").write_text("restore_component: redis\n")
    assert run(platform, "restore") == ["redis restore a  False", "redis restore b  False"]


@pytest.mark.parametrize("playbook", ["restore", "restore/consul"])
def test_all_agents_get_tokens_after_a_consul_restore(platform: Platform, playbook: str) -> None:
    found = run(platform, playbook, restore_component="consul")
    assert found == ["consul main a", "consul main b", "consul main c", "consul restore a  False"]
    assert platform.noted()[0].startswith("consul restore")


@pytest.mark.parametrize(
    ("playbook", "option", "message"),
    [
        ("restore/redis", "-erestore_target_time=2026-11-24", "does not support restore_target_time"),
        ("restore/redis", "--limit=c", "No selected host is in the group redis"),
        ("restore/postgresql", "-erestore_from=20261124T220000Z", "does not support restore_from"),
        ("restore/postgresql", "-erestore_host=c", "restore_host is 'c'"),
    ],
)
def test_a_wrong_option_restores_nothing(platform: Platform, playbook: str, option: str, message: str) -> None:
    platform.playbook = platform.collection / f"playbooks/{playbook}.yml"
    done = platform.run(None, option)
    assert done.returncode and message in done.stdout, done.stdout + done.stderr
    assert platform.noted() == []
