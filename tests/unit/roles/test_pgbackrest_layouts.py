"""What the role pgbackrest writes and refuses when repositories are on members, on hosts of their own, or on both."""

from __future__ import annotations

from typing import Any

import pytest

from tests.unit.roles.rendering import Role, by_path
from tests.unit.roles.role_checks import errors

DEFAULT, LOCAL = "/etc/pgbackrest/pgbackrest.conf", "/etc/pgbackrest/local-repository.conf"


def role(host: str, members: str, repositories: str, **variables: object) -> Role:
    """Each letter is a host."""
    inventory = {
        "inventory_hostname": host,
        "groups": {"postgresql": list(members), "backup": list(repositories)},
        "platform_domain": "example.com",
        "pgbackrest_cipher_passphrase": "passphrase",
        "__pgbackrest_postgresql_version": "17",
        "__pgbackrest_standby": "prefer",
    }
    return Role("pgbackrest", inventory, **variables)


def files(host: str, members: str, repositories: str) -> dict[str, dict[str, Any]]:
    return by_path(role(host, members, repositories).value("__pgbackrest_configuration_files"))


def values(file: dict[str, Any], suffix: str) -> list[str]:
    pairs = (line.partition("=") for line in file["content"].splitlines())
    return [value for name, _equals, value in pairs if name.endswith(suffix)]


def test_a_member_with_a_repository_has_a_file_for_each_part() -> None:
    written = files("b", "abc", "abd")
    member, repository = written[DEFAULT], written[LOCAL]
    assert values(member, "-host") == ["a.example.com", "b.example.com", "d.example.com"]
    assert values(member, "-host-config") == [LOCAL, LOCAL]
    assert values(member, "tls-server-auth") == [f"{host}=postgresql" for host in "abdc"]
    assert values(member, "cipher-pass") == []
    assert values(repository, "-host") == ["a.example.com", "b.example.com", "c.example.com"]
    assert values(repository, "cipher-pass") == ["passphrase"]
    assert values(repository, "lock-path") != values(member, "lock-path")
    assert (repository["group"], repository["mode"]) == ("postgres", "0640")


@pytest.mark.parametrize(("members", "expected"), [("a", "n"), ("ab", "prefer")])
def test_a_single_member_does_not_look_for_a_standby(members: str, expected: str) -> None:
    assert values(files("a", members, members)[LOCAL], "backup-standby") == [expected]


def test_a_member_without_a_repository_admits_only_repository_hosts() -> None:
    assert values(files("c", "abc", "ab")[DEFAULT], "tls-server-auth") == ["a=postgresql", "b=postgresql"]


@pytest.mark.parametrize("host", ["a", "d"])
def test_separate_hosts_have_no_second_file(host: str) -> None:
    written = files(host, "abc", "de")
    assert written[LOCAL]["state"] == "absent"
    assert LOCAL not in written[DEFAULT]["content"]


@pytest.mark.parametrize(("host", "second_file"), [("a", True), ("d", False)])
def test_units_and_commands_use_the_repositorys_file(host: str, second_file: bool) -> None:
    made = role(host, "abc", "ad")
    for unit in ("backup", "gap"):
        text = made.expression(f"{{{{ lookup('ansible.builtin.template', '{unit}.service.j2') }}}}")
        assert (f"\nEnvironment=PGBACKREST_CONFIG={LOCAL}\n" in text) is second_file
    assert (f"--config={LOCAL}" in made.value("__pgbackrest_repository_command")) is second_file


def test_a_member_that_leaves_the_group_backup_loses_every_timer() -> None:
    timers = [f"/etc/systemd/system/pgbackrest-{name}.timer" for name in ("backup-full", "backup-diff", "gap")]
    before = {"found_paths": ["/usr/bin/pgbackrest", *timers]}
    assert role("a", "abc", "de", __pgbackrest_before=before).value("__pgbackrest_obsolete_timers") == timers
    assert role("a", "abc", "ae", __pgbackrest_before=before).value("__pgbackrest_obsolete_timers") == []


@pytest.mark.parametrize(
    ("members", "repositories", "variables", "refusal"),
    [
        ("abc", "abc", {}, ""),
        ("abc", "bd", {}, ""),
        ("abc", "d", {}, ""),
        ("a", "a", {"platform_high_availability": False}, ""),
        ("a", "a", {}, "The only repository is on the database member a"),
        ("abc", "b", {}, "The only repository is on the database member b"),
        ("bc", "de", {}, "a is neither a member"),
        ("ab", "ab", {"pgbackrest_repository_directory": "/var/lib/postgresql/17/postgresql/backups"}, "is inside"),
        ("ab", "ab", {"pgbackrest_repository_directory": "/var/lib/postgresql/17/postgresql-backups"}, ""),
        ("ab", "ab", {"pgbackrest_full_schedule": ""}, "pgbackrest_full_schedule is empty"),
        ("ab", "ab", {"pgbackrest_retention_full": 0}, "pgbackrest_retention_full is 0"),
        ("ab", "ab", {"pgbackrest_retention_diff": 0}, "pgbackrest_retention_diff is 0"),
    ],
)
def test_refusals(members: str, repositories: str, variables: dict[str, object], refusal: str) -> None:
    found = errors(role("a", members, repositories, **variables))
    assert [refusal in text for text in found] == [True] * bool(refusal)
