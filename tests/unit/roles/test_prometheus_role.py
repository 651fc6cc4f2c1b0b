"""What the role prometheus asks hosts for."""

from __future__ import annotations

from tests.unit.roles.rendering import Role


def test_hosts_are_asked_for_all_that_their_exporter_has_but_units_only_in_a_job_of_their_own():
    has = Role("exporter", {}).value("__exporter_collectors")
    assert sorted([*Role("prometheus", {}).value("__prometheus_collectors"), "systemd", "textfile"]) == sorted(has)
