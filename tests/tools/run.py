"""Runs the steps of stages: each timed, its output in a log, its tests counted; a table at the end."""

from __future__ import annotations

import contextlib
import os
import re
import signal
import subprocess
import sys
import threading
import time
import xml.etree.ElementTree as ElementTree
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from lab.converge import HOST_PATCHES
from tests.tools import skips

CHECKOUT = Path(__file__).resolve().parents[2]
LOGS = CHECKOUT / ".cache" / "test-logs"
TAIL_LINES = 80
LAST_LINES = 25
END_SECONDS = 60  # what an interrupted step may take to tidy up
TOTALS = re.compile(r"^(\d+) passed, (\d+) failed$", re.MULTILINE)


@dataclass(frozen=True)
class Step:
    name: str
    argv: Sequence[str]
    environment: Mapping[str, str] = field(default_factory=dict)
    needs: Sequence[str] = ()  # earlier steps that must have passed, if the run has them
    show: bool = False  # its output is meant for people


@dataclass(frozen=True)
class Result:
    stage: str
    step: str
    outcome: str  # passed, failed, interrupted, not run
    seconds: float
    passed: int = 0
    failed: int = 0
    skipped: int = 0
    note: str = ""
    log: Path | None = None
    processor_seconds: float = 0.0  # of this machine's own processes, so without what ran in containers


class Run:
    """What the lanes of one run know of each other: which steps are over, and whether to go on."""

    def __init__(self, keep_going: bool = True) -> None:
        self.keep_going = keep_going
        self.stopped_by = ""
        self.results: list[Result] = []
        self._over: set[str] = set()
        self._passed: dict[str, bool] = {}
        self._processes: set[subprocess.Popen[str]] = set()
        self._changed = threading.Condition()

    def wait_for(self, steps: Sequence[str]) -> None:
        with self._changed:
            self._changed.wait_for(lambda: self.stopped_by or self._over.issuperset(steps))

    def over(self, result: Result) -> None:
        with self._changed:
            self.results.append(result)
            name = f"{result.stage}: {result.step}"
            self._over.add(name)
            self._passed[result.step] = result.outcome == "passed"
            self._changed.notify_all()
        if result.outcome == "failed" and not self.keep_going:
            self.stop(f"{result.stage}: {result.step} failed")

    def missing(self, needs: Sequence[str]) -> list[str]:
        """The named steps whose latest run did not pass."""
        with self._changed:
            return [need for need in needs if not self._passed.get(need, True)]

    def stop(self, why: str) -> None:
        """Interrupt the running steps as Ctrl-C would, so that tests stop their servers. Kill what runs on."""
        with self._changed:
            self.stopped_by = self.stopped_by or why
            processes = list(self._processes)
            self._changed.notify_all()
        for process in processes:
            process.send_signal(signal.SIGINT)
        deadline = threading.Timer(END_SECONDS, self.kill)  # a Python that is still starting can lose the signal
        deadline.daemon = True
        deadline.start()

    def started(self, process: subprocess.Popen[str]) -> None:
        with self._changed:
            self._processes.add(process)
        if self.stopped_by:
            process.send_signal(signal.SIGINT)

    def ended(self, process: subprocess.Popen[str]) -> None:
        with self._changed:
            self._processes.discard(process)

    def kill(self) -> None:
        with self._changed:
            processes = list(self._processes)
        for process in processes:
            process.kill()


def pytest(name: str, *arguments: str, python: str = sys.executable, **keywords) -> Step:
    """A step whose tests count one by one."""
    return Step(name, [python, "-m", "pytest", "--quiet", "--durations=5", *arguments], **keywords)


def counts(report: Path) -> tuple[int, int, int]:
    """(passed, failed, skipped) of pytest's report."""
    suites = ElementTree.parse(report).getroot().iter("testsuite")  # noqa: S314 our own file
    total = failed = skipped = 0
    for suite in suites:
        total += int(suite.get("tests", 0))
        failed += int(suite.get("failures", 0)) + int(suite.get("errors", 0))
        skipped += int(suite.get("skipped", 0))
    return max(total - failed - skipped, 0), failed, skipped


def environment(extra: Mapping[str, str]) -> dict[str, str]:
    return {
        **os.environ,
        "PATH": f"{Path(sys.executable).parent}:{os.environ.get('PATH', os.defpath)}",
        "ANSIBLE_CONFIG": str(CHECKOUT / "ansible.cfg"),
        "ANSIBLE_INJECT_FACT_VARS": "false",
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_TIMEOUT": "120",  # as for the lab: lab/converge.py
        "ARGS": "",  # pytest's command line has them, and the lab would pass them to ansible-playbook
        "NO_COLOR": "1",
        "PY_COLORS": "0",
        "LC_ALL": "C.UTF-8",
        "LAB_WAIT": "1",  # for another lane, which makes its hosts
        "PYTHONUNBUFFERED": "1",
        **HOST_PATCHES,
        **extra,
    }


def run_step(stage: str, step: Step, show: bool, run: Run) -> Result:
    LOGS.mkdir(parents=True, exist_ok=True)
    slug = re.sub(r"[^\w.-]+", "-", f"{stage}-{step.name}")
    log, report = LOGS / f"{slug}.log", LOGS / f"{slug}.xml"
    report.unlink(missing_ok=True)
    argv = list(step.argv)
    if "pytest" in argv[:3]:
        argv.append(f"--junitxml={report}")
    began = time.monotonic()
    with log.open("w", encoding="utf-8") as sink:
        sink.write(f"$ {' '.join(argv)}\n")
        sink.flush()
        code, processor = follow(argv, environment(step.environment), sink, show or step.show, run)
    seconds = time.monotonic() - began
    passed, failed, skipped = counts(report) if report.exists() else (int(code == 0), int(code != 0), 0)
    if not report.exists() and (totals := TOTALS.findall(log.read_text(errors="replace"))):
        passed, failed = map(int, totals[-1])  # the step was a run of its own
    if run.stopped_by:
        return Result(
            stage, step.name, "interrupted", seconds, passed, skipped=skipped, note=f"because {run.stopped_by}"
        )
    # Only in CI: a developer's machine need not have every server.
    if os.environ.get("CI") and report.exists() and not code:
        unexpected = skips.unexpected(report, f"{stage}: {step.name}", skips.allowed())
        with log.open("a", encoding="utf-8") as sink:
            sink.writelines(f"Skipped, but not in tests/allowed_skips.yml: {test}\n" for test in unexpected)
        code = failed = len(unexpected)
    if code and not failed:
        failed = 1
    if code and not (show or step.show):
        print("\n".join(log.read_text(errors="replace").splitlines()[-TAIL_LINES:]))
    note = f"{passed} passed, {failed} failed, {skipped} skipped" if report.exists() else ""
    outcome = "failed" if code else "passed"
    return Result(stage, step.name, outcome, seconds, passed, failed, skipped, note, log, processor)


def follow(argv: Sequence[str], env: Mapping[str, str], sink, show: bool, run: Run) -> tuple[int, float]:
    """(exit code, seconds of the processor that it and its children took)"""
    try:
        process = subprocess.Popen(
            argv,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=dict(env),
            cwd=CHECKOUT,
            text=True,
            errors="replace",
        )
    except OSError as error:
        sink.write(f"{argv[0]}: {error}\n")
        return 127, 0.0
    run.started(process)
    with process:
        try:
            for line in process.stdout or ():
                sink.write(line)
                sink.flush()
                if show or line.startswith("SKIPPED"):
                    print(line, end="", flush=True)
        except KeyboardInterrupt:  # only in the main thread; run_lanes stops the steps of its own threads
            run.stop("the run was interrupted")
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=END_SECONDS)
            run.kill()
            raise
        try:
            _, status, usage = os.wait4(process.pid, 0)
            process.returncode = os.waitstatus_to_exitcode(status)
            processor = usage.ru_utime + usage.ru_stime
        except ChildProcessError:  # whoever interrupted it has seen its end first
            processor = 0.0
        code = process.wait()
    run.ended(process)
    return code, processor


def run_stage(name: str, steps: Sequence[Step], run: Run, show: bool = False) -> bool:
    """Returns whether all steps passed."""
    passed = True
    for step in steps:
        missing = run.missing(step.needs)
        if missing or run.stopped_by:
            why = f"because {run.stopped_by}" if run.stopped_by else f"because {missing[0]!r} did not pass"
            print(f"-- {name}: {step.name}: not run {why}", flush=True)
            result = Result(name, step.name, "not run", 0.0, note=why)
        else:
            print(f"-- {name}: {step.name}", flush=True)
            result = run_step(name, step, show, run)
            took = f"{result.outcome} after {duration(result.seconds)} {result.note}".rstrip()
            print(f"   {name}: {step.name}: {took}", flush=True)
        run.over(result)
        passed &= result.outcome == "passed"
    return passed


@dataclass(frozen=True)
class Part:
    """A stage, or some of its steps, which are asked for when its turn has come."""

    stage: str
    steps: Callable[[], Sequence[Step]]
    after: Sequence[str] = ()  # steps of other lanes that must be over: "stage: step"


def run_lanes(lanes: Sequence[Sequence[Part]], run: Run) -> None:
    """Runs the lanes in parallel, and the parts of each lane in order."""

    def follow_lane(parts: Sequence[Part]) -> None:
        for part in parts:
            run.wait_for(part.after)
            try:
                run_stage(part.stage, part.steps(), run)
            except Exception as error:  # in a thread, nobody else would hear of it
                run.over(Result(part.stage, "build the list of steps", "failed", 0.0, failed=1, note=f"{error!r}"))
                run.stop(f"{part.stage} has no steps")  # another lane may be waiting for them

    threads = [threading.Thread(target=follow_lane, args=(lane,), daemon=True) for lane in lanes]
    try:
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
    except KeyboardInterrupt:
        run.stop("the run was interrupted")
        for thread in threads:
            thread.join(END_SECONDS)
        run.kill()
        raise


def duration(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02d}"


def last_words(result: Result) -> list[str]:
    """The end of its log once more: who reads a CI's output from its end has no access to the logs."""
    if not result.log or not result.log.exists():
        return []
    said = result.log.read_text(errors="replace").splitlines()[-LAST_LINES:]
    return ["", f"Last lines of {result.stage}: {result.step}:", *(f"  {line}" for line in said)]


def summary(results: Sequence[Result], seconds: float) -> str:
    lines = ["", f"{'stage':<12} {'step':<44} {'result':<11} {'time':>6} {'CPU time':>10}  "]
    for result in results:
        lines.append(
            f"{result.stage:<12} {result.step:<44} {result.outcome:<11} {duration(result.seconds):>6} "
            f"{duration(result.processor_seconds):>10}  {result.note}"
        )
    slowest = sorted(results, key=lambda result: result.seconds, reverse=True)[:5]
    lines += ["", "slowest: " + ", ".join(f"{r.stage}: {r.step} {duration(r.seconds)}" for r in slowest)]
    lines += [
        f"{result.outcome}: {result.stage}: {result.step} ({result.note})"
        for result in results
        if result.outcome not in ("passed", "failed")
    ]
    # Last, as often only the end of a CI's output is kept.
    failures = [result for result in results if result.outcome == "failed"]
    lines += [line for result in failures for line in last_words(result)]
    lines += [f"failed: {result.stage}: {result.step} ({result.log or result.note})" for result in failures]
    passed = sum(result.passed for result in results)
    failed = sum(result.failed for result in results)
    skipped = sum(result.skipped for result in results)
    lines += [
        "",
        f"Total time: {duration(seconds)}. Skipped tests: {skipped}. Logs are in {LOGS.relative_to(CHECKOUT)}",
    ]
    lines += [f"{passed} passed, {failed} failed"]
    return "\n".join(line.rstrip() for line in lines)
