"""Where each test runs, what a suite records, and what CI reports about roles and skipped tests."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.quality.project import CHECKOUT, roles
from tests.tools import __main__ as targets
from tests.tools import dependencies, gate, results, selection, skips, stages, suites, typecheck, unprivileged
from tests.tools import run as runner
from tests.tools.run import Run, Step

RELEASED = (
    "applications clusters disasters failover faults growth manual outages servers services trial upgrade variants"
)
PASSES, FAILS = Step("passes", ["true"]), Step("fails", ["false"])


@pytest.fixture(autouse=True)
def no_machine(monkeypatch):
    """Nothing is downloaded or installed, and the options of the surrounding run do not apply."""
    monkeypatch.setattr(os, "environ", {"PATH": os.environ["PATH"]})
    for module, name in ((stages, "servers"), (stages, "built"), (suites, "servers"), (dependencies, "install")):
        monkeypatch.setattr(module, name, lambda *_: {})


def test_each_role_is_in_exactly_one_row_of_the_table():
    assert sorted([*suites.EVERY_RUN, *suites.NEVER]) == sorted(roles())


def test_suites_can_be_named():
    assert list(suites.chosen("clusters,growth,topology")) == ["growth", "topology"]
    assert suites.chosen(RELEASED.replace(" ", ","))
    assert suites.chosen("none") == suites.chosen("") == {}
    with pytest.raises(SystemExit, match="SUITE=fast is not known"):
        suites.chosen("fast")


def test_a_template_needs_the_gate_and_at_most_two_more_suites():
    sources = {name: set(stages.tracked(*suite.sources)) for name, suite in suites.SUITES.items()}
    due = {path: [name for name in sources if path in sources[name]] for path in stages.tracked("roles/*/templates/*")}
    assert due and {path: names for path, names in due.items() if names[:1] != ["gate"] or len(names) > 3} == {}


def test_every_source_of_a_suite_exists():
    """`roles` also names plugins and programs that a role may not have."""
    patterns = {each for suite in suites.SUITES.values() for each in suite.sources}
    required = [each for each in patterns if not each.startswith((":", "plugins/*", "programs/*"))]
    assert [each for each in required if not stages.tracked(each)] == []


@pytest.mark.parametrize(
    ("passed", "only", "planned"),
    [
        ((), [], gate.STAGES),
        (gate.STAGES[:-2], [], gate.STAGES[-2:]),
        (gate.STAGES, [], gate.STAGES),
        (gate.STAGES[:4], ["team", "clone"], ("clone", "team")),
        ((), gate.named_by("passwords,stores"), ("install", "upgrade", "rotation")),
        (gate.STAGES[:4], ["upgrade"], ("install", "upgrade")),
    ],
)
def test_the_gate_resumes_and_repeats_stages(passed, only, planned):
    assert gate.plan(only, {name: {"passed": True} for name in passed}) == list(planned)


def test_the_report_can_name_the_failed_test(tmp_path):
    (log := tmp_path / "log").write_text("FAILED a.py::test_inner - x\nERROR b.py::test_outer[a b] - y\n")
    assert gate.failed_test(log) == "test_outer"
    log.write_text("ImportError\n")
    assert gate.failed_test(log) == "its setup"


@pytest.mark.parametrize("only", [[], ["team", "clone"]], ids=str)
def test_the_printed_command_runs_only_the_remaining_stages(only):
    planned = gate.plan(only, {})
    for index, stopped in enumerate(planned):
        named = gate.resume_command(only, planned, stopped).partition("ONLY=")[2].replace(",", " ").split()
        assert gate.plan(named, {name: {"passed": True} for name in planned[:index]}) == planned[index:]


@pytest.mark.parametrize(
    ("target", "suite", "listing", "locks"),
    [
        *((target, "", "", True) for target in ("gate", "ci", "test-due")),
        *(("test", suite, "1", suite in ("team", "graph")) for suite in ("team", "graph", "stores", "")),
        ("test-due", "", "1", False),
    ],
)
def test_only_a_run_that_uses_the_lab_locks_it(monkeypatch, target, suite, listing, locks):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(targets, "exclusive", lambda _settings: "the lock")
    monkeypatch.setenv("SUITE", suite)
    monkeypatch.setenv("LIST", listing)
    assert (targets.lab_lock(target) == "the lock") is locks


@pytest.mark.parametrize("only", [[], ["loopback"], ["install", "requests"], ["hosts", "install"]], ids=str)
def test_no_lane_waits_for_a_step_that_the_run_lacks(only):
    parts = [part for lane in stages.ci_lanes(only) for part in lane]
    names = [f"{part.stage}: {step.name}" for part in parts for step in part.steps()]
    assert len(names) == len(set(names))
    assert {name for part in parts for name in part.after} <= set(names)
    assert not only or {part.stage for part in parts} == set(only)


def test_loopback_tests_wait_for_the_download_of_their_servers():
    lanes = stages.ci_lanes()
    (downloading,) = [lane for lane in lanes if any(stages.BINARIES in part.steps() for part in lane)]
    ready = {f"loopback: {step.name}" for step in (stages.BINARIES, stages.RUNTIME_VENV)}
    others = [part for lane in lanes if lane is not downloading for part in lane if part.stage == "loopback"]
    assert others and all(ready.intersection(part.after) for part in others)


def test_every_test_file_runs_in_make_test_in_ci_or_in_a_suite():
    parts = [part for lane in (*stages.quick_lanes(), *stages.ci_lanes()) for part in lane]
    commands = [set(step.argv) for each in (*parts, *suites.SUITES.values()) for step in each.steps()]
    for command in commands:  # a test may start pytest on another file
        for path in [word for word in command if re.fullmatch(r"tests/e2e/\w+\.py", word)]:
            command.update(re.findall(r'"pytest", .*"(tests/e2e/\w+\.py)"', (CHECKOUT / path).read_text()))
    commands.append({file for stage in gate.STAGES for file in gate.files(stage)})
    commands += [set(step.argv) for step in stages.gate_clients()]
    omitted = []
    for path in stages.tracked("*.py"):
        text, names = (CHECKOUT / path).read_text(), {path}
        is_program = re.fullmatch(r"tests/e2e/\w+(/__main__)?\.py", path) and '__name__ == "__main__"' in text
        if is_program:
            names.add(path.removesuffix(".py").removesuffix("/__main__").replace("/", "."))
        elif "tests/" not in path or not re.search(r"(?m)^ *(async )?def test_", text):
            continue
        if path.startswith("tests/e2e/test_"):
            names.add("tests/e2e")
        tests = ["", *(name for _, name in selection.entries_of(path))]
        markers = {selection.marker_of(path, test, demanding=more) for test in tests for more in (False, True)}
        omitted += [
            (path, marker)
            for marker in markers
            if not any(names & command and (marker == "lab" or marker in command) for command in commands)
        ]
    assert omitted == []


def test_the_end_to_end_folder_is_collected_without_the_gate():
    """The test files are left out, because collecting them reads a lab's inventory."""
    command = [sys.executable, "-m", "pytest", "--collect-only", "--ignore-glob=*/test_*.py", "tests/e2e"]
    done = subprocess.run(command, cwd=CHECKOUT, env=os.environ, capture_output=True, text=True, check=False)
    assert done.returncode == pytest.ExitCode.NO_TESTS_COLLECTED, done.stdout


def test_every_entry_of_the_table_names_a_test():
    paths = stages.tracked("*/test_*.py")
    stale = [
        entry
        for _, folder, entries in selection.TABLE
        for entry in entries.split()
        if not any(
            selection.matches(path, folder, entry) and entry.partition(":")[2] in (CHECKOUT / path).read_text()
            for path in paths
        )
    ]
    assert stale == []


@pytest.fixture
def source(tmp_path, monkeypatch):
    """The only source file of a checkout without results."""
    subprocess.run(["git", "init", "--quiet", tmp_path], check=True, env=os.environ)
    for name, text in (("FILE", "{}"), ("PAGE", "| suite | tests | passed |\n|---|---|---|\n")):
        (tmp_path / name).write_text(text)
        monkeypatch.setattr(results, name, tmp_path / name)
    for module in (results, stages, runner):
        monkeypatch.setattr(module, "CHECKOUT", tmp_path)
    monkeypatch.setattr(runner, "LOGS", tmp_path / "logs")
    monkeypatch.setattr(suites, "scenarios", lambda **_: {})
    monkeypatch.setattr(suites, "SUITES", {})
    (tmp_path / "source").touch()
    return tmp_path / "source"


def add_suite(name, setup, *steps):
    suites.SUITES[name] = suites.Suite("about", ["source"], setup, lambda: steps)


def run_pending():
    run = Run()
    targets.run_target("test-due", run)
    return [result.stage for result in run.results]


def test_suites_share_a_setup_and_run_until_they_pass_with_the_current_sources(source):
    setup = [PASSES]
    add_suite("good", setup, PASSES)
    add_suite("bad", setup, FAILS)
    assert run_pending() == ["setup of good", "good", "bad"]
    assert re.search(r"`good` .* in \d+ min \|\n.*`bad` .* no recorded pass", results.PAGE.read_text())
    assert run_pending() == ["setup of bad", "bad"]
    source.write_text("changed")
    assert results.page() == results.PAGE.read_text()
    assert "good" in run_pending()


def test_a_pending_suite_names_the_files_that_changed_after_its_pass(source):
    def commit():
        results.git("add", "--all")
        results.git("-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--message=test")

    (source.parent / "source-same").touch()
    results.record("suite", results.digest(["source*"]), 1)
    commit()
    source.write_text("changed")
    commit()
    for name in ("source-new", "other"):
        (source.parent / name).touch()
    assert results.why_pending("suite", ["source*"]).startswith("source, source-new changed since ")


@pytest.mark.parametrize(
    ("setup", "steps", "variables"),
    [
        ([FAILS], [PASSES], {}),
        ([], [FAILS, PASSES], {}),
        ([], [PASSES], {"ARGS": "-k one"}),
        ([], [PASSES], {"LIST": "1"}),
        ([], [Step("edits", ["sh", "-c", "echo changed >source"])], {}),
    ],
)
def test_what_did_not_pass_completely_stays_pending(source, setup, steps, variables):
    os.environ.update(variables)
    add_suite("suite", setup, *steps)
    run_pending()
    assert results.why_pending("suite", ["source"])


def test_the_unprivileged_user_gets_copies_of_private_registry_settings(tmp_path):
    home, shared = tmp_path / "home", tmp_path / "shared"
    shared.mkdir()
    home.mkdir(mode=0o700)
    (home / ".pip").mkdir()
    (home / "ca.crt").write_text("certificate")
    (home / ".pip/pip.conf").write_text(f"[global]\ncert = {home}/ca.crt\n")
    own = {"HOME": str(home), "SSL_CERT_FILE": f"{home}/ca.crt", "UV_INDEX": "https://example.com", "SUITE": "vm"}
    settings = unprivileged.registry_settings(own, shared)
    for copy in (settings.pop("SSL_CERT_FILE"), (shared / "pip/pip.conf").read_text().split()[-1]):
        assert Path(copy).is_relative_to(shared) and Path(copy).read_text() == "certificate"
    assert settings == {"UV_INDEX": "https://example.com", "XDG_CONFIG_HOME": str(shared)}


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
