"""`make test` as its own user: what a failure ends, what goes on, and what the table says of it."""

import sys

import pytest

from tests.tools import run as runner
from tests.tools.run import Part, Run, Step, run_lanes, run_stage, summary


@pytest.fixture(autouse=True)
def logs(tmp_path, monkeypatch):
    monkeypatch.setattr(runner, "LOGS", tmp_path / "logs")
    monkeypatch.setattr(runner, "CHECKOUT", tmp_path)


def python(name, code, **keywords):
    return Step(name, [sys.executable, "-c", code], **keywords)


def outcomes(run):
    return {f"{result.stage}: {result.step}": result.outcome for result in run.results}


FAILS = python("fails", "print('the reason'); raise SystemExit(3)")
PASSES = python("passes", "")


def test_a_failure_ends_the_other_lane_and_shows_its_last_lines():
    endless = python("endless", "import time\nprint('began', flush=True)\ntime.sleep(600)")
    run = Run(keep_going=False)
    lanes = [
        [Part("a", lambda: [FAILS, PASSES])],
        [Part("b", lambda: [endless]), Part("c", lambda: [PASSES])],
    ]
    run_lanes(lanes, run)

    ended = outcomes(run)
    assert ended["a: fails"] == "failed"
    assert ended["a: passes"] == ended["c: passes"] == "not run"
    assert ended["b: endless"] in ("interrupted", "not run")
    said = summary(run.results, 1)
    assert "Last lines of a: fails:" in said
    assert "the reason" in said
    assert said.endswith("\n0 passed, 1 failed")


def test_arguments_for_pytest_do_not_reach_the_labs_playbook(monkeypatch):
    monkeypatch.setenv("ARGS", "-k one")
    assert run_stage("a", [python("lab", "import os; assert not os.environ.get('ARGS')")], Run())


def test_keep_going_runs_all_the_rest():
    run = Run(keep_going=True)
    run_lanes([[Part("a", lambda: [FAILS, PASSES])], [Part("b", lambda: [PASSES])]], run)

    assert outcomes(run) == {"a: fails": "failed", "a: passes": "passed", "b: passes": "passed"}


def test_a_part_waits_for_a_step_of_another_lane(tmp_path):
    made = tmp_path / "made"
    makes = python("makes", f"import time; time.sleep(0.5); open({str(made)!r}, 'w').close()")
    finds = python("finds", f"open({str(made)!r})")
    run = Run(keep_going=False)
    run_lanes([[Part("b", lambda: [finds], after=["a: makes"])], [Part("a", lambda: [makes])]], run)

    assert outcomes(run) == {"a: makes": "passed", "b: finds": "passed"}


def test_a_step_that_needs_a_failed_one_is_not_run():
    run = Run()
    run_stage("a", [FAILS, python("builds on it", "", needs=["fails"])], run)

    assert outcomes(run) == {"a: fails": "failed", "a: builds on it": "not run"}


def test_steps_that_cannot_be_made_are_a_failure():
    def broken():
        raise ValueError("no such file")

    run = Run(keep_going=False)
    run_lanes([[Part("a", broken)], [Part("b", lambda: [PASSES], after=["a: never"])]], run)

    assert outcomes(run) == {"a: build the list of steps": "failed", "b: passes": "not run"}
    assert "no such file" in summary(run.results, 1)


def test_the_tests_of_a_nested_run_are_counted():
    run = Run()
    assert run_stage("a", [python("nested", "print('7 passed, 0 failed')", needs=["not in this run"]), PASSES], run)
    assert summary(run.results, 1).endswith("\n8 passed, 0 failed")
