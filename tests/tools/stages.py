"""What each stage runs."""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
from collections.abc import Callable, Sequence

from tests.tools import molecule, runtime
from tests.tools.run import CHECKOUT, Part, Step, pytest
from tests.tools.servers import built, servers

PYTHON = sys.executable
# Of the integration tests: these talk to the lab's servers, and the last one stops some of them.
WITH_ITS_DATABASE = "tests/integration/test_postgresql_partition.py"
WITH_ITS_BROKER = "tests/integration/test_rabbitmq_modules.py"
TALK_TO_THE_LAB = [WITH_ITS_DATABASE, WITH_ITS_BROKER]
STOPS_MEMBERS = "tests/integration/test_missing_member.py"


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
        Step("changelog", ["antsibull-changelog", "lint"]),
        Step("yamllint", ["yamllint", "--strict", "."]),
    ]


def lint_ansible() -> list[Step]:
    return [
        Step(
            "ansible-lint",
            [PYTHON, "-m", "tests.tools.ansible_lint", "--offline", "--profile", "production", "--nocolor"],
        )
    ]


def lint() -> list[Step]:
    return [*lint_quickly(), *lint_ansible()]


def quality() -> list[Step]:
    return [pytest("the project's own rules", "tests/quality", *extra())]


def unit() -> list[Step]:
    return [pytest("unit tests", "-n", "2", "tests/unit", *extra())]


def newest() -> list[Step]:
    return [Step("with the newest Ansible", [PYTHON, "-m", "tests.tools.newest"])]


def sanity() -> list[Step]:
    return [Step("ansible-test sanity", [PYTHON, "-m", "tests.tools.sanity"])]


def e2e() -> list[Step]:
    return [*e2e_sound(), *e2e_faults()]


def e2e_sound() -> list[Step]:
    """Makes the lab, and stops nothing of it."""
    tool = [PYTHON, "-m", "tests.tools.e2e"]
    lab = [PYTHON, "-m", "lab"]
    return [
        Step("remove an earlier lab", [*lab, "down"], show=True),
        Step("new hosts", [*lab, "hosts"], needs=["remove an earlier lab"], show=True),
        Step("check on fresh hosts", [*tool, "fresh"], needs=["new hosts"]),
        Step("converge", [*lab, "up"], needs=["new hosts"], show=True),
        Step("second run changes nothing", [*tool, "again"], needs=["converge"]),
        Step("check on the converged lab", [*tool, "check"], needs=["converge"]),
        Step("an upgrade finds nothing due", [*tool, "upgrade"], needs=["converge"]),
        pytest("the lab from end to end", "-n", "3", "tests/e2e", *extra(), needs=["converge"]),
    ]


def e2e_faults() -> list[Step]:
    """Stops, kills, destroys and adds members."""
    lab = [PYTHON, "-m", "lab"]
    return [
        Step("a killed leader loses nothing", failover("failover.yml"), needs=["converge"]),
        pytest("destroyed data comes back", "tests/e2e/restore.py", *extra(), needs=["converge"]),
        Step("status", [*lab, "status"], needs=["converge"], show=True),
        Step(
            "two more hosts",
            [*lab, "hosts"],
            needs=["converge"],
            environment={"LAB_MORE_HOSTS": "tests/e2e/grown.yml"},
            show=True,
        ),
        Step(
            "scaling out and in loses nothing",
            failover("scaling.yml"),
            needs=["two more hosts"],
        ),
    ]


def no_hosts() -> list[Step]:
    return [Step("remove the lab's hosts", [PYTHON, "-m", "tests.tools.e2e", "end"])]


def runtime_stage() -> list[Step]:
    """The package for the agent hosts, in a virtual environment of its own: Ansible's dependencies aren't its."""
    python, made = str(runtime.PYTHON), "its virtual environment"
    return [
        Step(made, [PYTHON, "-m", "tests.tools.runtime", "venv"]),
        Step("types", [python, "-m", "mypy", "--config-file", "runtime/pyproject.toml"], needs=[made]),
        Step("types of other new source", [python, "-m", "mypy", "--config-file", "pyproject.toml"], needs=[made]),
        Step(
            "tests and wheel",
            [python, "-m", "pytest", "--quiet", "--durations=5", "runtime/tests", *extra()],
            needs=[made],
            environment=built("consul"),
        ),
    ]


def failover(tests: str) -> list[str]:
    return ["ansible-playbook", "-i", "inventories/lab", "playbooks/failover_test.yml", "-e", f"@tests/e2e/{tests}"]


def integration() -> list[Step]:
    return [pytest("modules against real servers", "-n", "3", "tests/integration", *extra(), environment=servers())]


def integration_database() -> list[Step]:
    return [pytest("modules against the lab's PostgreSQL", WITH_ITS_DATABASE, *extra(), environment=servers())]


def integration_broker() -> list[Step]:
    return [pytest("modules against the lab's RabbitMQ", WITH_ITS_BROKER, *extra(), environment=servers())]


def integration_missing() -> list[Step]:
    return [pytest("a missing member is named", STOPS_MEMBERS, *extra(), environment=servers())]


def integration_alone() -> list[Step]:
    others = [f"--ignore={path}" for path in (*TALK_TO_THE_LAB, STOPS_MEMBERS)]
    return [
        pytest("modules against own servers", "-n", "4", "tests/integration", *others, *extra(), environment=servers())
    ]


def molecule_stage(ci: bool = False) -> list[Step]:
    return [
        Step(
            f"{run.scenario} on Debian {run.debian}",
            [PYTHON, "-m", "tests.tools.molecule", run.scenario, run.debian],
        )
        for run in molecule.selection(ci)
    ]


STAGES: dict[str, Callable[[], list[Step]]] = {
    "lint": lint,
    "quality": quality,
    "unit": unit,
    "newest": newest,
    "sanity": sanity,
    "runtime": runtime_stage,
    "e2e": e2e,
    "integration": integration,
    "molecule": molecule_stage,
}
HOSTS_ARE_UP = "e2e: new hosts"  # and with them the images and third-party files that others use
CONVERGED = "e2e: converge"
# The last run that must find nothing to change. RabbitMQ's tests make for a while what site.yml would change.
UNCHANGED = "e2e: an upgrade finds nothing due"
TALKED = "integration: modules against the lab's RabbitMQ"
# In `make test`: what fails quickest and most often comes first. The first lane has the lab and is the longest; the others fill its waits.
# The last one is short, and the lab's faults wait for it.
LANES: Sequence[Sequence[Part]] = (
    (
        Part("lint", lint_quickly),
        Part("e2e", e2e_sound),
        Part("e2e", e2e_faults, after=[TALKED]),
        Part("integration", integration_missing),
        Part("e2e", no_hosts),
    ),
    (
        Part("quality", quality),
        Part("unit", unit),
        Part("lint", lint_ansible),
        Part("sanity", sanity),
        Part("newest", newest, after=[HOSTS_ARE_UP]),
        Part("integration", integration_alone, after=[HOSTS_ARE_UP]),
    ),
    (
        Part("runtime", runtime_stage, after=[HOSTS_ARE_UP]),
        Part("molecule", lambda: molecule_stage(ci=True)),
    ),
    (
        Part("integration", integration_database, after=[CONVERGED]),
        Part("integration", integration_broker, after=[UNCHANGED]),
    ),
)
