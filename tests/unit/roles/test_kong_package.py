"""The role kong checks its default package itself, because the playbook gateway does not run preflight."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors
from tests.unit.roles.test_gateway_roles import sound


@pytest.mark.parametrize(
    ("release", "architecture", "settings", "rejected"),
    [
        ("12", "x86_64", {}, False),
        ("13", "x86_64", {}, False),
        ("12", "aarch64", {}, True),
        ("13", "aarch64", {"kong_package_file": "kong_3.9.3_amd64.deb"}, False),
    ],
)
def test_the_default_package_needs_x86_64(release, architecture, settings, rejected):
    inventory = {
        "groups": {"gateways": ["a"]},
        "inventory_hostname": "a",
        "hostvars": {"a": settings},
        "gateway_routes": sound(),
        "ansible_facts": {"distribution_major_version": release, "architecture": architecture},
    }
    found = errors(Role("kong", inventory | settings))
    assert [f"report {architecture}" in error for error in found] == [True] * rejected
