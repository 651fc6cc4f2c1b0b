"""Lists that go into files come in one order: Ansible's filters for sets give them in another at each run, and daemons would be told to reload."""

from __future__ import annotations

from tests.unit.roles.rendering import Role

MEMBERS = [f"host-{number}" for number in range(20)]
HOSTVARS = {host: {"platform_address": f"10.0.0.{10 + number}"} for number, host in enumerate(MEMBERS)}


def test_prometheus_asks_hosts_in_one_order():
    role = Role("prometheus", {"hostvars": HOSTVARS, "groups": {"all": MEMBERS}})
    assert list(role.value("prometheus_hosts")) == sorted(MEMBERS)
