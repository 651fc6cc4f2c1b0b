"""`make test` as its own user: what a failure ends, what goes on, and what the table says of it."""

import sys

import pytest

from tests.tools import run as runner
from tests.tools.run import Part, Run, Step, run_lanes, summary


@pytest.fixture(autouse=True)
def logs(tmp_path, monkeypatch):
    monkeypatch.setattr(runner, "LOGS", tmp_path / "logs")
    monkeypatch.setattr(runner, "CHECKOUT", tmp_path)


def python(name, code, **keywords):
    return Step(name, [sys.executable, "-c", code], **keywords)


def outcomes(run):
    return {f"{result.stage}: {result.step}": result.outcome for result in run.results}


PASSES = python("passes", "")


@pytest.mark.parametrize("handler", ["default_int_handler", "SIG_IGN"])
def test_a_failure_ends_the_other_lane_and_shows_its_last_lines(handler, monkeypatch):
    monkeypatch.setattr(runner, "END_SECONDS", 0.5)
    sleeps = f"import signal, time\nsignal.signal(2, signal.{handler})\nopen('started', 'w')\ntime.sleep(600)"
    waits = "import os, time\nwhile not os.path.exists('started'): time.sleep(0.01)\nexit('the reason')"
    endless, fails = python("endless", sleeps), python("fails", waits)
    run = Run(keep_going=False)
    lanes = [
        [Part("a", lambda: [fails, PASSES])],
        [Part("b", lambda: [endless]), Part("c", lambda: [PASSES])],
    ]
    run_lanes(lanes, run)

    ended = outcomes(run)
    assert ended["a: fails"] == "failed"
    assert ended["a: passes"] == ended["c: passes"] == "not run"
    assert ended["b: endless"] == "interrupted"
    said = summary(run.results, 1)
    assert "Last lines of a: fails:" in said
    assert "the reason" in said
    assert said.endswith("\n0 passed, 1 failed")


def test_steps_that_cannot_be_made_are_a_failure():
    def broken():
        raise ValueError("no such file")

    run = Run(keep_going=False)
    run_lanes([[Part("a", broken)], [Part("b", lambda: [PASSES], after=["a: never"])]], run)

    assert outcomes(run) == {"a: build the list of steps": "failed", "b: passes": "not run"}
    assert "no such file" in summary(run.results, 1)
