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
        "platform_address": "10.0.0.1",
        "hostvars": {"a": {}},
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


@pytest.mark.parametrize(
    ("settings", "named"),
    [
        ({"alertmanager_routes": [{"matchers": ['severity=="warning"'], "receivers": []}]}, 'severity=="warning"'),
        ({"alertmanager_routes": [{"matchers": ['severity="warning"', "host =~ a.*"], "receivers": []}]}, ""),
        ({"alertmanager_receivers": [{"email": {"smarthost": "mail.example.com"}}]}, "Invalid: mail.example.com"),
        ({"alertmanager_receivers": [{"email": {"smarthost": "mail.example.com:587"}}]}, ""),
    ],
)
def test_a_wrong_matcher_or_mail_server_is_refused_before_any_change(settings, named):
    inventory = {
        "groups": {"monitoring": ["a"]},
        "inventory_hostname": "a",
        "platform_address": "10.0.0.1",
        "hostvars": {"a": {}},
    }
    inventory |= {"ansible_facts": {}, "alertmanager_receivers": [{"webhook": {}}]}
    assert [named in error for error in errors(Role("alertmanager", inventory | settings))] == ([True] if named else [])
