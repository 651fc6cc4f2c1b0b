"""The steps of `make test`, `make ci` and the single stages."""

from __future__ import annotations

import dataclasses
import os
import shlex
import subprocess
import sys
from collections.abc import Callable, Collection, Mapping

from tests.tools import runtime, selection
from tests.tools.run import CHECKOUT, Part, Step, pytest
from tests.tools.servers import built, servers

PYTHON = sys.executable
LAB = [PYTHON, "-m", "lab"]
TOOL = [PYTHON, "-m", "tests.tools.e2e"]
SMALL = {"SIZE": "small", "LAB_APPLICATIONS": "1"}
SMALL_INVENTORY = "--inventory=.lab/small/inventory"
# Of the integration tests: these talk to the lab's servers, and the last one stops some of them.
WITH_ITS_DATABASE = "tests/integration/test_postgresql_partition.py"
WITH_ITS_BROKER = "tests/integration/test_rabbitmq_modules.py"
TALK_TO_THE_LAB = [WITH_ITS_DATABASE, WITH_ITS_BROKER]
MANUAL = "tests/e2e/manual.py"
STOPS_MEMBERS = "tests/integration/test_missing_member.py"
#: The end-to-end tests of `make ci`, which send a request through each layer.
LAYERS = (
    *("test_request.py", "test_access.py", "test_applications.py", "test_clients.py", "test_firewall.py"),
    *("test_log_shipper.py", "test_memory.py", "test_model_api.py", "test_status_page.py", "test_usage.py"),
    "test_pgbackrest.py::test_a_change_reaches_the_archive",
)
REMOVE_LAB = Step("remove the lab", [*LAB, "down"])
NEW_HOSTS = Step("new hosts", [*LAB, "hosts"], needs=[REMOVE_LAB.name], show=True)
CONVERGE = Step("converge", [*LAB, "up"], needs=[NEW_HOSTS.name], show=True)
CURL = Step("the printed curl command works", [*TOOL, "curl"], needs=[CONVERGE.name])
SECOND_RUN = Step("second run changes nothing", [*TOOL, "again"], needs=[CONVERGE.name])
BINARIES = Step("Consul, Fabio, Envoy and Chroma", [PYTHON, "-m", "tests.tools.servers"])
RUNTIME_VENV = Step("the runtime's virtual environment", [PYTHON, "-m", "tests.tools.runtime", "venv"])
ANSIBLE_LINT = Step(
    "ansible-lint", [PYTHON, "-m", "tests.tools.ansible_lint", "--offline", "--profile", "production", "--nocolor"]
)
MKDOCS = Step("mkdocs", ["mkdocs", "build", "--strict"])
SANITY = Step("ansible-test sanity", [PYTHON, "-m", "tests.tools.sanity"])
OLDEST = Step("with the oldest Ansible", [PYTHON, "-m", "tests.tools.oldest"])
TYPES = (
    Step("types of the runtime", [str(runtime.PYTHON), "-m", "mypy", "--config-file", "runtime/pyproject.toml"]),
    Step("types of other new source", [PYTHON, "-m", "tests.tools.typecheck"]),
)


def tracked(*patterns: str) -> list[str]:
    """Files in git or about to be."""
    command = ["git", "ls-files", "--cached", "--others", "--exclude-standard", "--", *patterns]
    names = subprocess.run(command, cwd=CHECKOUT, check=True, capture_output=True, text=True).stdout.splitlines()
    return [name for name in names if (CHECKOUT / name).is_file()]


def shell_files() -> list[str]:
    names = []
    for name in tracked():
        with (CHECKOUT / name).open("rb") as file:
            first = file.readline(80)
        if (
            first.startswith(b"#!")
            and (b"bash" in first or first.rstrip().endswith(b"sh"))
            and not name.endswith(".j2")
        ):
            names.append(name)
    return names


def extra() -> list[str]:
    return shlex.split(os.environ.get("ARGS", ""))


def lint_quickly() -> list[Step]:
    return [
        Step("ruff check", ["ruff", "check", "."]),
        Step("ruff format", ["ruff", "format", "--check", "."]),
        Step("shellcheck", ["shellcheck", *shell_files()]),
        Step("changelog", ["antsibull-changelog", "lint-changelog-yaml", "--strict", "changelogs/changelog.yaml"]),
        Step("yamllint", ["yamllint", "--strict", "."]),
    ]


def with_environment(environment: Mapping[str, str], *steps: Step) -> list[Step]:
    return [dataclasses.replace(step, environment={**environment, **step.environment}) for step in steps]


def low_priority(*steps: Step) -> list[Step]:
    """For steps without timeouts, which can use the CPU time that other steps leave."""
    return [dataclasses.replace(step, argv=["nice", "-n", "19", *step.argv]) for step in steps]


def marked(marker: str, *folders: str) -> list[str]:
    return ["-m", marker, *selection.files(marker, *folders), *extra()]


def loopback_tests(marker: str, *folders: str) -> Step:
    """These tests mostly wait for servers, so there are more workers than cores."""
    return pytest("the collection on loopback", "-n", "4", *marked(marker, *folders), environment=servers())


def runtime_tests(*arguments: str, consul: bool = True) -> Step:
    environment = built("consul") if consul else {}
    python, needs = str(runtime.PYTHON), [RUNTIME_VENV.name]
    return pytest("the runtime's tests", *arguments, python=python, needs=needs, environment=environment)


def on_lab(name: str, *arguments: str) -> Step:
    """Tests on the installed three-host lab."""
    arguments = (*arguments, SMALL_INVENTORY, *extra())
    return pytest(name, *arguments, environment=SMALL, needs=[CONVERGE.name], show="-s" in arguments)


def under_load(name: str, keywords: str) -> Step:
    return on_lab(name, "-s", "tests/e2e/under_load.py", "-k", keywords)


API_EXAMPLES = on_lab("the API reference's examples", MANUAL, "-k", "api.md")


def requests() -> list[Step]:
    tests = [f"tests/e2e/{name}" for name in LAYERS]
    return [
        *with_environment(SMALL, CURL),
        API_EXAMPLES,
        on_lab("a request for each layer", "-n", "3", "-m", "not disruptive", "-k", "not by_grpc", *tests),
    ]


def components(*options: str) -> list[Step]:
    return [
        on_lab("the lab from end to end", "-n", "3", "-m", "not disruptive", "tests/e2e", *options),
        on_lab("tests that stop a service", "-m", "disruptive", "tests/e2e", *options),
    ]


def gate_clients() -> list[Step]:
    """CI runs test_applications.py, which needs two applications."""
    return [
        API_EXAMPLES,
        *components("--ignore=tests/e2e/test_applications.py"),
        pytest("modules against the lab's servers", *TALK_TO_THE_LAB, environment=servers("small")),
        Step("model clients", [PYTHON, "-m", "tests.e2e.model_clients", "openai", "langchain", "curl"]),
    ]


def e2e() -> list[Step]:
    return [
        *with_environment(SMALL, REMOVE_LAB, NEW_HOSTS, CONVERGE, CURL, SECOND_RUN),
        API_EXAMPLES,
        *components(),
        under_load("a rolling restart of Redis fails no request", "rolling_restart and redis"),
        under_load("a killed host loses nothing", "take_over"),
    ]


STAGES: dict[str, Callable[[], list[Step]]] = {
    "lint": lambda: [*lint_quickly(), MKDOCS, ANSIBLE_LINT],
    "quality": lambda: [pytest("the project's own rules", "tests/quality", *extra())],
    "unit": lambda: [pytest("unit tests", "-n", "2", "tests/unit", *extra())],
    "oldest": lambda: [OLDEST],
    "sanity": lambda: [SANITY],
    "runtime": lambda: [RUNTIME_VENV, *TYPES, runtime_tests("runtime/tests", *extra())],
    "e2e": e2e,
    "integration": lambda: [
        pytest("modules against real servers", "-n", "3", "tests/integration", *extra(), environment=servers())
    ],
}


def quick_lanes() -> list[list[Part]]:
    """The lanes of `make test`."""
    arguments = ("-n", "2", "--dist", "loadfile", *marked("quick", "tests/quality", "tests/unit"))
    return [
        [Part("quick", lambda: [pytest("unit tests and the project's rules", *arguments)])],
        [
            Part("lint", lint_quickly),
            Part("quick", lambda: [RUNTIME_VENV, runtime_tests(*marked("quick", "runtime/tests"), consul=False)]),
        ],
    ]


def ci_lanes(only: Collection[str] = ()) -> list[list[Part]]:
    """The lanes of `make ci`, or of some of its stages. An idle platform uses CPU time, so the local tests come first."""
    command = [PYTHON, "-m", "tests.tools.unprivileged", "make", "test"]
    test = Step("make test without privileges", command, {"ARGS": shlex.join(extra())}, show=True)
    modules = Step("validate-modules", [*SANITY.argv, "--test", "validate-modules"])
    tested, prepared = f"test: {test.name}", f"loopback: {RUNTIME_VENV.name}"
    unit = pytest("slower unit tests", *marked("ci", "tests/quality", "tests/unit"))
    loopback = ["loopback: the runtime's tests", f"loopback: {unit.name}"]
    lanes = [
        [
            Part("test", lambda: [test]),
            Part("loopback", lambda: [loopback_tests("ci", "tests/integration")], after=[prepared]),
            Part("install", lambda: with_environment(SMALL, CONVERGE), after=["hosts: new hosts", *loopback]),
            Part("second-run", lambda: with_environment(SMALL, SECOND_RUN)),
            Part("requests", requests),
            Part("takeover", lambda: [under_load("the leader's host is killed and nothing is lost", "take_over")]),
        ],
        [
            Part("hosts", lambda: with_environment(SMALL, REMOVE_LAB, NEW_HOSTS)),
            Part("loopback", lambda: [BINARIES, RUNTIME_VENV]),
            # Different users do not share the locks on port ranges, so the loopback tests wait for `make test`.
            Part("loopback", lambda: [runtime_tests(*marked("ci", "runtime/tests"))], after=[tested]),
        ],
        [Part("loopback", lambda: [unit], after=[tested, prepared])],
        [Part("static", lambda: low_priority(ANSIBLE_LINT))],
        [Part("static", lambda: [RUNTIME_VENV, *low_priority(*TYPES, MKDOCS, modules)])],
    ]
    known = {part.stage for lane in lanes for part in lane}
    if unknown := sorted(set(only) - known):
        raise SystemExit(f"ONLY={unknown[0]} is not known. Use {', '.join(sorted(known))}.")
    wanted = only or known
    return [
        [
            dataclasses.replace(part, after=[step for step in part.after if step.partition(":")[0] in wanted])
            for part in lane
            if part.stage in wanted
        ]
        for lane in lanes
    ]
