"""Decisions that the roles take only on hosts with their own kernel. tests/e2e/virtual_machine.py applies them."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.bundle.contents import flatten

from tests.unit.roles.rendering import Role

FACTS = {"ansible_facts": {"virtualization_role": "guest", "virtualization_type": "kvm"}}


def last_task(role: Role, file: str) -> Any:
    return role.loader.load_from_file(str(role.directory / "tasks" / file), trusted_as_template=True)[-1]


def packages(role: Role) -> Any:
    return role.templar.template(last_task(role, "install.yml")["sutazai.platform.packages"]["name"])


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
    task = last_task(Role("base", {}), "preflight.yml")
    role = Role(
        "base", FACTS | task["vars"], base_time_service=service, base_time_servers=servers, inventory_hostname="a"
    )
    assert role.templar.evaluate_conditional(task["ansible.builtin.assert"]["that"]) == (not error)
    assert error in role.templar.template(task["ansible.builtin.assert"]["fail_msg"])


@pytest.mark.parametrize("found", [[], ["/sys/kernel/security/apparmor"]])
def test_apparmor_is_installed_where_the_kernel_enables_it(found: list[str]) -> None:
    role = Role("docker", {}, __docker_packages=[], __docker_written={"found_paths": found})
    assert ("apparmor" in packages(role)) == bool(found)


def test_base_leaves_memory_overcommit_to_redis() -> None:
    assert "vm.overcommit_memory" not in Role("base", {}).value("base_sysctl")


def test_the_sysctl_file_has_only_the_configured_values() -> None:
    role = Role("base", {}, base_sysctl={"a": True, "b": None, "c": "1 2"})
    (file,) = role.templar.template(last_task(role, "configure.yml")["sutazai.platform.files"]["files"])
    assert file["content"].splitlines()[1:] == ["a=1", "c=1 2"]


@pytest.mark.parametrize(
    ("name", "file", "path"),
    [
        ("rabbitmq", "configure.yml", ".erlang.cookie"),
        ("redis", "configure.yml", "/etc/sysctl.d/"),
        ("application_redis", "install.yml", "/etc/sysctl.d/"),
    ],
)
def test_files_that_a_boot_needs_are_written_durably(name: str, file: str, path: str) -> None:
    role = Role(name, {})
    tasks = flatten(role.loader.load_from_file(str(role.directory / "tasks" / file)))
    assert "sutazai.platform.files" in next(task for task in tasks if path in str(task) and "block" not in task)


def test_an_offline_bundle_has_the_packages_that_depend_on_the_host() -> None:
    assert "apparmor" in packages(Role("docker", {}, __docker_packages=[]))
    assert "chrony" in packages(Role("base", FACTS))
