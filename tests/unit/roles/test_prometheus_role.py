"""What the role prometheus asks hosts for."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role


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
    tasks = role.loader.load_from_file(str(role.directory / "tasks/configure.yml"), trusted_as_template=True)
    detect, redirect = tasks[-2:]
    paths = role.templar.template(detect["sutazai.platform.files"]["look_for"])
    found = [path for path in paths if path.removeprefix("/usr/share/prometheus/web/") in installed]
    role = Role("prometheus", {detect["register"]: {"found_paths": found}})
    assert role.templar.evaluate_conditional(redirect["when"]) is redirects
