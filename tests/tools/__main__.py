"""Usage: python -m tests.tools test|ci|gate|test-due|test-all|molecule|STAGE

Runs the make target of the same name. tests/README.md describes the targets and their variables.
"""

from __future__ import annotations

import contextlib
import dataclasses
import itertools
import os
import signal
import sys
import time
from collections.abc import Mapping, Sequence

from lab import settings
from lab.__main__ import exclusive
from lab.errors import LabError
from tests.tools import dependencies, gate, molecule, results, stages, suites
from tests.tools.run import CHECKOUT, Run, run_lanes, run_stage, summary

#: With one of these variables, a suite may run only in part, so its result is not recorded.
NARROWING = ("ARGS", "PYTEST_ADDOPTS", "HOSTS", "LIMIT")


def enabled(variable: str) -> bool:
    return os.environ.get(variable, "") not in ("", "0")


def remove_lab(run: Run) -> None:
    """Also after a failure or an interrupt."""
    if not enabled("KEEP"):
        cleanup = Run()
        run_stage("lab", [stages.REMOVE_LAB], cleanup)
        run.results += cleanup.results


def only_stages() -> list[str]:
    return [name for name in os.environ.get("ONLY", "").split(",") if name]


def run_gate(only: Sequence[str], run: Run) -> None:
    """Keeps the lab, so that stages can be resumed or repeated, unless the whole gate has passed."""
    suite = suites.SUITES["gate"]
    dependencies.install(suite.packages)
    os.environ["CI"] = "true"
    sources = {name: results.digest([*suite.sources, *gate.unread_by(name)]) for name in gate.STAGES}
    if (seconds := gate.run_gate(only, sources, run)) and not any(map(os.environ.get, NARROWING)):
        results.record("gate", sources[gate.STAGES[-1]], seconds)
        remove_lab(run)


def run_ci(run: Run) -> None:
    only = only_stages()
    lanes = stages.ci_lanes(only)
    dependencies.install(dependencies.SERVERS)
    os.environ["CI"] = "true"
    try:
        run_lanes(lanes, run)
    finally:
        if not only:
            remove_lab(run)


def run_suite(name: str, suite: suites.Suite, sources: str, run: Run) -> None:
    began = time.monotonic()
    passed = run_stage(name, suite.steps(), run)
    if narrowing := [variable for variable in NARROWING if os.environ.get(variable)]:
        print(f"The result of {name} is not recorded, because {narrowing[0]} is set.")
    elif passed:
        results.record(name, sources, time.monotonic() - began)


def run_suites(chosen: Mapping[str, suites.Suite], run: Run) -> None:
    """Consecutive suites whose setup is the same object share one run of it."""
    if "gate" in chosen and not run.stopped_by:
        run_gate(gate.named_by(os.environ.get("SUITE", "")), run)
    chosen = {name: suite for name, suite in chosen.items() if name != "gate"}
    if not chosen or run.stopped_by:
        return
    dependencies.install({package for suite in chosen.values() for package in suite.packages})
    os.environ["CI"] = "true"
    for _, group in itertools.groupby(chosen, lambda name: id(chosen[name].setup)):
        # The digests come first, so that a file that is edited during the run does not count as tested.
        sources = {name: results.digest(chosen[name].sources) for name in group}
        first = next(iter(sources))
        setup = chosen[first].setup
        owns_lab = stages.REMOVE_LAB in setup and not run.stopped_by
        steps = setup[1:] if enabled("REUSE") and owns_lab and len(setup) > 1 else setup
        try:
            if run_stage(f"setup of {first}", steps, run):
                for name, state in sources.items():
                    run_suite(name, chosen[name], state, run)
        finally:
            if owns_lab:
                remove_lab(run)


def lab_lock(target: str) -> contextlib.AbstractContextManager[None]:
    """Returns the lock that keeps a second run from replacing or changing this run's lab."""
    if target in ("test", "test-due"):
        named = suites.chosen(os.environ.get("SUITE", "")) or (suites.SUITES if target == "test-due" else {})
        uses_lab = "gate" in named or any(stages.REMOVE_LAB in suite.setup for suite in named.values())
        uses_lab &= target == "test" or not enabled("LIST")
    else:
        uses_lab = target in ("gate", "ci", "test-all", "e2e")
    if not uses_lab or os.geteuid():  # without root, the run fails with its own message
        return contextlib.nullcontext()
    lab = settings.load(CHECKOUT)
    return exclusive(dataclasses.replace(lab, name=f"{lab.name}-tests"))  # each step takes the lab's own lock


def run_target(target: str, run: Run) -> None:
    named = suites.chosen(os.environ.get("SUITE", "")) if target in ("test", "test-due") else {}
    if target == "test" and not named:
        run_lanes(stages.quick_lanes(), run)
    elif target == "gate":
        run_gate(only_stages(), run)
    elif target == "test":
        run_suites(named, run)
    elif target == "test-due":
        pending = {}
        for name, suite in (named or suites.SUITES | suites.scenarios()).items():
            if reason := results.why_pending(name, suite.sources):
                print(f"{name}: {reason}")
                pending[name] = suite
        print(f"Suites and scenarios to run: {len(pending)}", flush=True)
        run_suites({} if enabled("LIST") else pending, run)
    elif target in ("ci", "test-all"):
        run_ci(run)
        run_suites(suites.SUITES if target == "test-all" else {}, run)
    elif target == "molecule":
        dependencies.activate()
        for name, suite in map(suites.scenario, molecule.selection(False)):
            run_suite(name, suite, results.digest(suite.sources), run)
    else:
        dependencies.activate()
        run_stage(target, stages.STAGES[target](), run, show=True)


def main(arguments: list[str]) -> int:
    combined = ("test", "ci", "gate", "test-due", "test-all")
    if len(arguments) != 1 or arguments[0] not in (*combined, "molecule", *stages.STAGES):
        print(f"{__doc__}\nStages: {', '.join(stages.STAGES)}", file=sys.stderr)
        return 2
    # A shell starts background jobs with SIGINT ignored, and the steps would inherit that.
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    # Root may test a checkout that belongs to another user.
    index = int(os.environ.get("GIT_CONFIG_COUNT") or 0)
    os.environ.update({f"GIT_CONFIG_KEY_{index}": "safe.directory", f"GIT_CONFIG_VALUE_{index}": str(CHECKOUT)})
    os.environ["GIT_CONFIG_COUNT"] = str(index + 1)
    began = time.monotonic()
    run = Run(keep_going=arguments[0] not in combined or enabled("KEEP_GOING"))
    try:
        with lab_lock(arguments[0]):
            run_target(arguments[0], run)
    except LabError as error:
        raise SystemExit(f"{error} {error.way_out}") from None
    except KeyboardInterrupt:
        print("\nInterrupted.")
        return 130
    finally:
        if run.results:
            print(summary(run.results, time.monotonic() - began), flush=True)
    return 1 if any(result.outcome != "passed" for result in run.results) else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
