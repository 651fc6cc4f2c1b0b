"""Which suites a run has, and what CI says about roles and skipped tests."""

import pytest

from tests.quality.project import CHECKOUT, roles
from tests.tools import skips, stages, suites, typecheck


def test_each_role_is_in_exactly_one_row_of_the_table():
    assert sorted([*suites.EVERY_RUN, *suites.NEVER]) == sorted(roles())
    assert suites.roles_table() in (CHECKOUT / "docs/support-matrix.md").read_text()


def test_suites_can_be_named():
    assert suites.chosen({"SUITE": "growth,clusters"}) == ["growth", "clusters"]
    assert suites.chosen({"SUITE": "none"}) == suites.chosen({}) == []
    with pytest.raises(SystemExit, match="SUITE=fast is not known"):
        suites.chosen({"SUITE": "fast"})


@pytest.mark.parametrize("chosen", [[], *([name] for name in suites.SUITES), list(suites.SUITES)], ids=str)
def test_no_lane_waits_for_a_step_that_the_run_lacks(monkeypatch, chosen):
    monkeypatch.setattr(stages, "servers", lambda *_size: {})
    monkeypatch.setattr(stages, "built", lambda *_names: {})
    parts = [part for lane in stages.lanes(chosen) for part in lane]
    names = [f"{part.stage}: {step.name}" for part in parts for step in part.steps()]
    assert len(names) == len(set(names))
    assert {name for part in parts for name in part.after} <= set(names)


def test_the_suites_run_every_step_of_the_lab(monkeypatch):
    monkeypatch.setattr(stages, "servers", lambda *_size: {})
    monkeypatch.setattr(stages, "built", lambda *_names: {})
    runs = [
        {step.name for lane in stages.lanes([suite]) for part in lane for step in part.steps()}
        for suite in suites.SUITES
    ]
    steps = [*stages.e2e(), *stages.integration_database(), *stages.integration_broker()]
    steps += [*stages.integration_longest(), *stages.integration_operations()]
    assert {step.name for step in steps} <= set().union(*runs)
    assert all({"converge", "second run changes nothing", "the lab from end to end"} <= run for run in runs)


def test_only_listed_skips_are_allowed(tmp_path):
    report = tmp_path / "report.xml"
    report.write_text(
        """<testsuites><testsuite>
        <testcase classname="tests.test_kong" name="a"><skipped message="no Kong"/></testcase>
        <testcase classname="tests.test_kong" name="b"><skipped message="no HAProxy"/></testcase>
        <testcase classname="tests.test_other" name="c"><skipped message="no Kong"/></testcase>
        <testcase classname="tests.test_other" name="d"/>
        </testsuite></testsuites>"""
    )
    entries = [{"step": "^integration", "tests": "test_kong", "reason": "no Kong"}]
    assert skips.unexpected(report, "integration: all", entries) == [
        "tests.test_kong::b: no HAProxy",
        "tests.test_other::c: no Kong",
    ]
    assert len(skips.unexpected(report, "unit: all", entries)) == 3


def test_new_source_is_type_checked_without_being_listed():
    checked = typecheck.files()
    assert {"lab/installed.py", "plugins/module_utils/bundle/topology.py", "tests/tools/skips.py"} <= set(checked)
    assert [name for name in typecheck.UNTYPED.read_text().split() if not (CHECKOUT / name).exists()] == []
