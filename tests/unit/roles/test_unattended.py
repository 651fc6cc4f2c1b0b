"""Security updates and certificates that need no operator."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role


@pytest.mark.parametrize(
    ("variables", "index", "upgrades"),
    [({}, 1, 1), ({"base_security_updates": "false"}, 1, 0), ({"platform_artifact_bundle": "/b.tar"}, 0, 0)],
)
def test_the_switch_and_a_bundle_turn_the_updates_off(variables, index, upgrades):
    role = Role("base", variables)
    settings = role.expression("{{ lookup('sutazai.platform.template', 'apt.conf.j2') }}")
    assert f'Update-Package-Lists "{index}";' in settings
    assert f'Unattended-Upgrade "{upgrades}";' in settings
    assert 'Automatic-Reboot "false";' in settings


@pytest.mark.parametrize(
    ("groups", "lasts", "renews"),
    [(["redis"], False, True), (["qdrant"], True, False), (["qdrant", "load_balancers"], False, False)],
)
def test_a_certificate_lasts_as_long_as_the_ca_where_no_timer_may_renew_it(groups, lasts, renews):
    role = Role("pki", {"group_names": groups})
    assert (role.value("pki_valid_until_ca_expires"), role.value("pki_renew_automatically")) == (lasts, renews)
