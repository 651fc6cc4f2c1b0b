"""The role alertmanager refuses integrations that the host's Alertmanager does not have."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors


@pytest.mark.parametrize(
    ("release", "integration", "refused"),
    [("12", "email", False), ("12", "msteams", True), ("13", "msteams", False), ("13", "email_configs", True)],
)
def test_an_unknown_integration_is_refused(release, integration, refused):
    inventory = {
        "groups": {"monitoring": ["a"]},
        "inventory_hostname": "a",
        "ansible_facts": {"distribution_major_version": release},
        "alertmanager_receivers": [{"webhook": {}}],
    }
    receiver = {integration: {}}
    for settings in (
        {"alertmanager_receivers": [receiver]},
        {"alertmanager_watchdog": receiver},
        {"alertmanager_routes": [{"matchers": [], "receivers": [receiver]}]},
    ):
        found = errors(Role("alertmanager", inventory | settings))
        assert [f"no integration named {integration}." in error for error in found] == [True] * refused
