"""`make gate`: runs the stages in tests/e2e/gate on one lab, resumes after a failure, and writes the report."""

from __future__ import annotations

import json
import os
import re
import shutil
import statistics
import subprocess
import threading
import time
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from lab.installed import HOSTS
from lab.settings import load
from tests.tools import stages
from tests.tools.run import CHECKOUT, LOGS, Run, Step, duration, pytest, run_stage

#: The last release, which the gate installs first.
RELEASE = "09909537"
STAGES = (
    *("install", "upgrade", "clone", "old-backups", "clients", "application", "team"),
    *("faults", "revocation", "rotation", "reboot", "replace", "recover", "rebuild"),
)
#: The stages that every other stage needs.
FIRST = STAGES[:2]
#: Other values of SUITE, which name stages.
ALIASES: dict[str, Sequence[str]] = {
    "upgrade-applications": ["upgrade", "old-backups"],
    "components": ["clone", "clients"],
    "manual": ["clients"],
    "application-models": ["clients"],
    "applications": ["application", "faults"],
    "application-data": ["application"],
    "restarts": ["faults", "rotation", "reboot"],
    "team": ["team", "revocation"],
    "partial-failures": ["faults"],
    "passwords": ["rotation"],
    "disasters": ["revocation", "replace", "recover"],
    "drills": ["rebuild"],
    **dict.fromkeys(("faults", "outages"), ("faults",)),
    **dict.fromkeys(("servers", "services"), ("clients",)),
}
#: The progress lives and ends with the lab. The report and the evidence outlast it.
PROGRESS, OUTPUT = CHECKOUT / ".lab/small/gate", CHECKOUT / ".cache/gate"
RESULTS = PROGRESS / "stages.json"
COUNTS = ("acknowledged", "retried", "failed")
Results = dict[str, dict[str, Any]]


def load_results() -> Results:
    return dict(json.loads(RESULTS.read_text(encoding="utf-8"))) if RESULTS.exists() else {}


def named_by(suites: str) -> list[str]:
    """Returns the stages that a value of SUITE names, or none for the whole gate."""
    names = suites.split(",")
    return [] if "gate" in names else [stage for name in names for stage in ALIASES.get(name, ())]


def plan(only: Sequence[str], results: Results) -> list[str]:
    """Returns the stages to run: those of `only`, or else all that have not passed on this lab."""
    if unknown := sorted(set(only) - set(STAGES)):
        raise SystemExit(f"ONLY={unknown[0]} is not a stage of the gate. Use {', '.join(STAGES)}.")
    pending = [name for name in STAGES if not results.get(name, {}).get("passed")]
    if not (only or pending) or set(only) & set(FIRST) - set(pending):  # only a new lab has the last release
        pending = list(STAGES)
    return [name for name in STAGES if name in only or (name in pending and (name in FIRST or not only))]


def resume_command(only: Sequence[str], planned: Sequence[str], stopped: str) -> str:
    """Returns the command that runs the rest of the planned stages, and no others."""
    return "make gate" + f" ONLY={','.join(planned[planned.index(stopped) :])}" * bool(only)


def report(results: Results, sources: Mapping[str, str]) -> str:
    heading = "| stage | result | time | median load | writes | retried | failed twice | longest gaps |"
    lines = [heading, "|---" * 8 + "|"]
    for name in STAGES:
        if not (result := results.get(name)):
            lines.append(f"| {name} | not run |" + " |" * 6)
            continue
        outcome = "passed" if result["passed"] else "interrupted"
        if result.get("evidence"):
            outcome = f"FAILED {result['evidence']}"
        outcome += ", resumed" * result["resumed"] + ", on other sources" * (result["sources"] != sources[name])
        gaps = sorted(result["gaps"].items(), key=lambda each: -each[1])[:3]
        cells = [name, outcome, duration(result["seconds"]), f"{statistics.median(result['load']):.1f}"]
        cells += [str(result[key]) for key in COUNTS]
        lines.append(f"| {' | '.join(cells)} | {', '.join(f'{store} {gap:.0f} s' for store, gap in gaps)} |")
    load_average = statistics.median(sample for result in results.values() for sample in result["load"])
    seconds = sum(result["seconds"] for result in results.values())
    lines += ["", f"Total: {duration(seconds)}, at a median load average of {load_average:.1f}.", ""]
    if (faults := PROGRESS / "faults.txt").exists():
        lines += ["```", faults.read_text(encoding="utf-8").strip(), "```", ""]
    return "\n".join(lines)


def keep_evidence(name: str, began: float) -> str:
    """Copies the stage's playbook logs and the hosts' journals, which a later stage may destroy. Returns their directory."""
    directory = OUTPUT / f"{name}-{time.strftime('%Y%m%d-%H%M%S')}"
    directory.mkdir(parents=True, mode=0o700)
    for log in (*CHECKOUT.glob(".lab/log/*.log"), *CHECKOUT.glob(f".cache/test-logs/gate-{name}.*")):
        if log.stat().st_mtime >= began:
            shutil.copy(log, directory)
    for host in HOSTS["small"]:
        journal = ["docker", "exec", load(CHECKOUT).container(host), "journalctl", f"--since=@{began:.0f}"]
        with (directory / f"{host}.journal").open("wb") as file:
            subprocess.run(journal, stdout=file, stderr=subprocess.STDOUT, check=False)
    return str(directory.relative_to(CHECKOUT))


def failed_test(log: Path) -> str:
    """Returns the name of the last test that pytest's summary lists as failed."""
    names = re.findall(r"(?m)^(?:FAILED|ERROR) \S+?::(\w+)", log.read_text(encoding="utf-8", errors="replace"))
    return str(names[-1]) if names else "its setup"


def files(stage: str) -> list[str]:
    return [f"tests/e2e/gate/{name}.py" for name in (stage.replace("-", "_"), "end")]


def unread_by(stage: str) -> list[str]:
    """Returns patterns for the gate's sources that neither this stage nor an earlier one runs."""
    later = STAGES[STAGES.index(stage) + 1 :]
    paths = [files(name)[0] for name in later] + ["tests/e2e/test_*"] * ("clients" in later)
    return [f":!{path}" for path in paths + ["roles", "playbooks"] * ("upgrade" in later)]


def run_one(name: str, result: dict[str, Any], run: Run) -> None:
    """Runs a stage, and adds the attempt's time, load and figures to its result, also after an interrupt."""
    variables = {"SIZE": "small", "GATE_STAGE": name}
    step = pytest(name, "-sx", *files(name), stages.SMALL_INVENTORY, environment=variables, show=True)
    figures, began, done = PROGRESS / "figures.json", time.time(), threading.Event()

    def sample() -> None:
        result["load"].append(os.getloadavg()[0])
        while not done.wait(5):
            result["load"].append(os.getloadavg()[0])

    figures.unlink(missing_ok=True)
    threading.Thread(target=sample, daemon=True).start()
    try:
        result["passed"] = run_stage("gate", [step], run)
    finally:
        done.set()
        result["seconds"] += time.time() - began
        new = json.loads(figures.read_text(encoding="utf-8")) if figures.exists() else {}
        result |= {key: result.get(key, 0) + new.get(key, 0) for key in COUNTS}
        result["gaps"] |= {store: max(gap, result["gaps"].get(store, 0)) for store, gap in new.get("gaps", {}).items()}
    if not result["passed"]:
        result["evidence"] = f"in {failed_test(LOGS / f'gate-{name}.log')}, see {keep_evidence(name, began)}"


def yield_to_the_hosts() -> None:
    """Lowers the CPU weight of this process and its children, if it is in the root group of cgroup v1.

    There, each of Ansible's workers weighs as much as all containers together, so the servers would queue for the CPU.
    """
    group = Path("/sys/fs/cgroup/cpu/sutazai-gate")
    if re.search(r":cpu(,cpuacct)?:/$", Path("/proc/self/cgroup").read_text(encoding="utf-8"), re.MULTILINE):
        group.mkdir(exist_ok=True)
        (group / "cpu.shares").write_text("128", encoding="ascii")
        (group / "cgroup.procs").write_text(str(os.getpid()), encoding="ascii")


def run_gate(only: Sequence[str], sources: Mapping[str, str], run: Run) -> float:
    """Runs the stages until one fails. Returns the total time if each has passed on its digest in `sources`, or else 0."""
    yield_to_the_hosts()
    results = load_results()
    names = plan(only, results)
    if "install" in names and results.get("install", {"passed": True})["passed"]:
        results, setup = {}, [stages.REMOVE_LAB]
    else:  # a failure may have left hosts off, and its fix must reach the installed collection
        variables = {"SIZE": "small", "LAB_COMMIT": "" if (PROGRESS / "upgraded").exists() else RELEASE}
        has_inventory = (PROGRESS.parent / "inventory").exists()
        setup = [Step("start the hosts", [*stages.LAB, "hosts"], variables)] * has_inventory
    if not run_stage("gate", setup, run):
        return 0
    PROGRESS.mkdir(parents=True, exist_ok=True)
    OUTPUT.mkdir(parents=True, exist_ok=True)
    for name in names:
        resumed = name in results and not results[name]["passed"]
        if not resumed:
            (PROGRESS / f"{name}.passed").unlink(missing_ok=True)
            results[name] = {"seconds": 0, "load": [], "gaps": {}, "sources": sources[name]}
        elif results[name]["sources"] != sources[name]:  # the tests that it skips have passed on other sources
            results[name]["sources"] = "" if (PROGRESS / f"{name}.passed").exists() else sources[name]
        results[name] |= {"passed": False, "resumed": resumed, "evidence": ""}
        try:
            run_one(name, results[name], run)
        finally:
            RESULTS.write_text(json.dumps(results), encoding="utf-8")
            (OUTPUT / "report.md").write_text(report(results, sources), encoding="utf-8")
            if not results[name]["passed"]:
                print(f"The stage {name} has not passed. `{resume_command(only, names, name)}` resumes there.")
        if not results[name]["passed"]:
            break
    print(f"\n{report(results, sources)}The report is in {(OUTPUT / 'report.md').relative_to(CHECKOUT)}.")
    current = [each for name, each in results.items() if each["passed"] and each["sources"] == sources[name]]
    return float(sum(each["seconds"] for each in current)) if len(current) == len(STAGES) else 0
