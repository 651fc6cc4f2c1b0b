"""Decisions that the roles take only on hosts with their own kernel. tests/e2e/virtual_machine.py applies them."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors
from tests.unit.roles.role_tasks import packages, written

FACTS = {"ansible_facts": {"virtualization_role": "guest", "virtualization_type": "kvm"}}


@pytest.mark.parametrize(
    ("setting", "timesyncd", "installs_chrony"),
    [({}, "active", False), ({}, "inactive", True), ({"base_time_service": "chrony"}, "active", True)],
)
def test_a_running_time_service_is_kept(setting: dict[str, str], timesyncd: str, installs_chrony: bool) -> None:
    role = Role("base", FACTS, __base_time_states={"stdout_lines": ["inactive", timesyncd]}, **setting)
    assert ("chrony" in packages(role)) == installs_chrony


@pytest.mark.parametrize(
    ("service", "servers", "error"),
    [
        ("chrony", ["ntp.example.com", "192.0.2.1", "2001:db8::1"], ""),
        ("chrony", ["ntp.example.com iburst"], "without ports or options"),
        ("chrony", ["192.0.2.1:123"], "without ports or options"),
        ("chrony", "ntp", "a list"),
        ("ntpsec", ["192.0.2.1"], "is ntpsec"),
        ("", ["192.0.2.1"], "is not managed"),
    ],
)
def test_time_servers_are_validated(service: str, servers: object, error: str) -> None:
    role = Role("base", FACTS, base_time_service=service, base_time_servers=servers, inventory_hostname="a")
    assert [error in message for message in errors(role)] == ([True] if error else [])


@pytest.mark.parametrize("found", [[], ["/sys/kernel/security/apparmor"]])
def test_apparmor_is_installed_where_the_kernel_enables_it(found: list[str]) -> None:
    role = Role("docker", {}, __docker_packages=[], __docker_written={"found_paths": found})
    assert ("apparmor" in packages(role)) == bool(found)


def test_base_leaves_memory_overcommit_to_redis() -> None:
    assert "vm.overcommit_memory" not in Role("base", {}).value("base_sysctl")


def test_the_sysctl_file_has_only_the_configured_values() -> None:
    role = Role("base", {}, base_sysctl={"a": True, "b": None, "c": "1 2"})
    file = written(role, "/etc/sysctl.d/90-sutazai.conf")
    assert file["content"].splitlines()[1:] == ["a=1", "c=1 2"]


def test_an_offline_bundle_has_the_packages_that_depend_on_the_host() -> None:
    assert "apparmor" in packages(Role("docker", {}, __docker_packages=[]))
    assert "chrony" in packages(Role("base", FACTS))


@pytest.mark.parametrize(
    ("name", "path", "content"),
    [
        ("rabbitmq", "/var/lib/rabbitmq/.erlang.cookie", "cookie"),
        ("redis", "/etc/sysctl.d/60-redis.conf", "vm.overcommit_memory=1"),
        ("application_redis", "/etc/sysctl.d/60-application-redis.conf", "vm.overcommit_memory=1"),
    ],
)
def test_files_that_a_boot_needs_are_written_durably(name: str, path: str, content: str) -> None:
    assert content in written(Role(name, FACTS, rabbitmq_erlang_cookie="cookie"), path)["content"].replace(" ", "")
