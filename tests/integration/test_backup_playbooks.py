"""playbooks/restore.yml with stub roles: only the named store is restored, and a wrong option restores nothing."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.integration.noting_roles import Platform


@pytest.fixture
def platform(tmp_path: Path) -> Platform:
    groups = {"consul_servers": "a", "redis": "b", "postgresql": "b", "backup": "c"}
    made = Platform(tmp_path, "restore", groups, {}, __consul_restart_turn="none", restore_component="consul")
    for role in ("consul", "redis", "pgbackrest"):
        made.write(f"roles/{role}/tasks/backup.yml", [])
        made.write(
            f"roles/{role}/tasks/restore.yml", made.step(f"{role} replace={{{{ {role}_restore_replace_data }}}}")
        )
    made.write("roles/consul/tasks/main.yml", made.step("token"))
    made.write("roles/consul/tasks/verify.yml", [])
    return made


def test_consul_is_restored_without_implied_consent_and_then_all_agents_get_tokens(platform: Platform) -> None:
    platform.passes()
    first, *others = platform.noted()
    assert (first, sorted(others)) == ("consul replace=False a", ["token a", "token b", "token c"])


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
    assert message in platform.fails(None, option)
    assert platform.noted() == []
