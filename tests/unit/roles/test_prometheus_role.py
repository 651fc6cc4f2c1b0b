"""What the role prometheus asks hosts for."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_tasks import tasks_with


def test_hosts_are_asked_for_all_that_their_exporter_has_but_units_only_in_a_job_of_their_own():
    has = Role("exporter", {}).value("__exporter_collectors")
    assert sorted([*Role("prometheus", {}).value("__prometheus_collectors"), "systemd", "textfile"]) == sorted(has)


@pytest.mark.parametrize(
    ("installed", "redirects"),
    [
        ([], False),
        (["no-ui/index.html"], True),
        (["no-ui/index.html", "static/react/index.html"], True),
        (["no-ui/index.html", "static/react/index.html", "static/react/asset-manifest.json"], False),
    ],
)
def test_the_redirect_never_replaces_an_installed_react_ui(installed, redirects):
    role = Role("prometheus", {})
    tasks = tasks_with(role, "sutazai.platform.files")
    (detect,) = [task for task in tasks if "asset-manifest.json" in str(task)]
    (redirect,) = [task for task in tasks if "classic_redirect.html" in str(task)]
    paths = role.templar.template(detect["sutazai.platform.files"]["look_for"])
    found = [path for path in paths if path.removeprefix("/usr/share/prometheus/web/") in installed]
    role = Role("prometheus", {detect["register"]: {"found_paths": found}})
    assert role.templar.evaluate_conditional(redirect["when"]) is redirects


def test_the_host_metrics_ignore_the_groups_that_a_run_adds():
    role = Role("exporter", {"group_names": ["redis", "redis_restart_needed"], "__inventory_groups": ["redis"]})
    assert " all redis\n" in role.expression("{{ lookup('sutazai.platform.template', 'host-metrics.service.j2') }}")
