"""What each stage runs."""

from __future__ import annotations

import dataclasses
import os
import shlex
import subprocess
import sys
from collections.abc import Callable, Collection, Mapping, Sequence

from tests.tools import molecule, runtime
from tests.tools.run import CHECKOUT, Part, Step, pytest
from tests.tools.servers import built, servers

PYTHON = sys.executable
LAB = [PYTHON, "-m", "lab"]
TOOL = [PYTHON, "-m", "tests.tools.e2e"]
SMALL = {"SIZE": "small", "LAB_APPLICATIONS": "1"}
SMALL_INVENTORY = "--inventory=.lab/small/inventory"
AS_A_USER = {"LAB_STRATEGY": "linear"}  # Ansible's own strategy and default settings
# Of the integration tests: these talk to the lab's servers, and the last one stops some of them.
WITH_ITS_DATABASE = "tests/integration/test_postgresql_partition.py"
WITH_ITS_BROKER = "tests/integration/test_rabbitmq_modules.py"
TALK_TO_THE_LAB = [WITH_ITS_DATABASE, WITH_ITS_BROKER]
MANUAL = "tests/e2e/manual.py"
STOPS_MEMBERS = "tests/integration/test_missing_member.py"
#: The slow suite `servers`.
LONGEST = [
    f"tests/integration/test_{name}.py"
    for name in ("rabbitmq_scaling", "migration", "redis_scaling", "consul_scaling", "migration_postgresql_changes")
]
#: The slow suite `operations`. Tests of restores, recoveries, rotations and access belong in every run instead.
OPERATIONS = [
    f"tests/integration/test_{name}.py"
    for name in (
        *("rolling_restart_edge", "rolling_upgrade", "rolling_upgrade_edge", "rolling_reboot", "drain_host", "status"),
        *("drift_and_export", "monitoring_roles", "failover_probe", "python_environment", "bundle_actions", "tags"),
    )
]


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
        Step("mkdocs", ["mkdocs", "build", "--strict"]),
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
    return [*platform_hosts(), *platform_sound(), *services(), *outages()]


def with_environment(environment: Mapping[str, str], steps: Sequence[Step]) -> list[Step]:
    return [dataclasses.replace(step, environment={**environment, **step.environment}) for step in steps]


def platform_hosts() -> list[Step]:
    return [
        Step("remove an earlier lab", [*LAB, "down"], SMALL, show=True),
        Step("new hosts", [*LAB, "hosts"], SMALL, needs=["remove an earlier lab"], show=True),
    ]


def platform_sound() -> list[Step]:
    """Installs the three-host platform as `make lab` does, and stops no service."""
    tests = ("tests/e2e", SMALL_INVENTORY, *extra())
    steps = [
        Step("converge", [*LAB, "up"], needs=["new hosts"], show=True),
        Step("the printed curl command works", [*TOOL, "curl"], needs=["converge"]),
        pytest("the API reference's examples", MANUAL, "-k", "api.md", needs=["converge"]),
        Step("second run changes nothing", [*TOOL, "again"], needs=["converge"]),
        pytest("the lab from end to end", "-n", "3", "-m", "not disruptive", *tests, needs=["converge"]),
    ]
    return with_environment(SMALL, steps)


def under_load(name: str, selection: str) -> Step:
    arguments = ("-s", "tests/e2e/under_load.py", SMALL_INVENTORY, "-k", selection)
    return pytest(name, *arguments, environment=SMALL, needs=["converge"], show=True)


def services() -> list[Step]:
    arguments = ("-m", "disruptive", "tests/e2e", SMALL_INVENTORY, *extra())
    return [pytest("tests that stop a service", *arguments, environment=SMALL, needs=["converge"])]


def takeover() -> list[Step]:
    return [under_load("the leader's host is killed and nothing is lost", "take_over")]


def outages() -> list[Step]:
    return [
        under_load("a rolling restart of Redis fails no request", "rolling_restart and redis"),
        under_load("a killed host loses nothing", "killed and leader"),
    ]


def faults() -> list[Step]:
    return [
        under_load("each host, killed in turn", "killed"),
        under_load("a rolling restart of everything fails no request", "rolling_restart and not redis"),
        pytest(
            "a second controller is rejected", "tests/e2e/second_controller.py", SMALL_INVENTORY, needs=["converge"]
        ),
        under_load("a CA rotation fails no request", "ca_rotation"),
    ]


def applications() -> list[Step]:
    named = {"application_faults": "applications under faults", "application_operations": "applications on day two"}
    return [
        pytest(name, "-s", f"tests/e2e/{file}.py", SMALL_INVENTORY, environment=SMALL, needs=["converge"], show=True)
        for file, name in named.items()
    ]


def disasters() -> list[Step]:
    arguments = ("-s", "tests/e2e/disasters.py", SMALL_INVENTORY)
    return [pytest("cold starts and a lost quorum", *arguments, environment=SMALL, needs=["converge"], show=True)]


def growth() -> list[Step]:
    return [under_load("growth to five hosts", "growth")]


def manual() -> list[Step]:
    arguments = ("-s", MANUAL, "-k", "not api.md")
    return [pytest("the manual's examples", *arguments, environment=SMALL, needs=["converge"])]


def trial() -> list[Step]:
    steps = [
        Step("new host", [*LAB, "hosts"], show=True),
        Step("check on a fresh host", [*TOOL, "fresh"], needs=["new host"]),
        Step("converge", [*LAB, "up"], AS_A_USER, needs=["new host"], show=True),
        Step("the printed curl command works", [*TOOL, "curl"], needs=["converge"]),
        Step("second run changes nothing", [*TOOL, "again"], needs=["converge"]),
    ]
    return with_environment({"SIZE": "trial"}, steps)


def clusters(suites: Collection[str] = ("clusters", "failover")) -> list[Step]:
    """The four clusters on hosts of their own. Two suites share the install."""
    made, inventory = ["converge"], "--inventory=inventories/lab"
    checks = [
        Step("second run changes nothing", [*TOOL, "again"], needs=made),
        Step("check on the converged lab", [*TOOL, "check"], needs=made),
        Step("an upgrade finds nothing due", [*TOOL, "upgrade"], needs=made),
        pytest("the lab from end to end", "-n", "3", "tests/e2e", inventory, *extra(), needs=made),
        Step("status", [*LAB, "status"], needs=made, show=True),
    ]
    failures = [
        Step("a killed leader loses nothing", failover("failover.yml"), needs=made),
        pytest("destroyed data comes back", "tests/e2e/restore.py", inventory, needs=made),
        Step("two more hosts", [*LAB, "hosts"], {"LAB_MORE_HOSTS": "tests/e2e/grown.yml"}, needs=made, show=True),
        Step("scaling out and in loses nothing", failover("scaling.yml"), needs=["two more hosts"]),
    ]
    checked = "clusters" in suites
    steps = [
        Step("remove earlier hosts", [*TOOL, "end"]),
        Step("new hosts", [*LAB, "hosts"], needs=["remove earlier hosts"], show=True),
        *([Step("check on fresh hosts", [*TOOL, "fresh"], needs=["new hosts"])] if checked else []),
        Step("converge", [*LAB, "up"], needs=["new hosts"], show=True),
        *(checks if checked else []),
        *(failures if "failover" in suites else []),
        *([pytest("a missing member is named", STOPS_MEMBERS, needs=made)] if checked else []),
    ]
    return with_environment({"SIZE": "full", "LAB_MORE_HOSTS": ""}, steps)


def upgrade() -> list[Step]:
    return [
        Step("remove the lab", [*LAB, "down"]),
        pytest("from the released commit", "-s", "tests/e2e/upgrade.py", needs=["remove the lab"], show=True),
    ]


def virtual_machine() -> list[Step]:
    return [pytest("the roles on a virtual machine", "-s", "tests/e2e/virtual_machine.py", show=True)]


def no_hosts() -> list[Step]:
    return [Step("remove the lab's hosts", [*TOOL, "end"])]


def runtime_stage() -> list[Step]:
    """The package for the agent hosts, in a virtual environment of its own: Ansible's dependencies aren't its."""
    python, made = str(runtime.PYTHON), "its virtual environment"
    return [
        Step(made, [PYTHON, "-m", "tests.tools.runtime", "venv"]),
        Step("types", [python, "-m", "mypy", "--config-file", "runtime/pyproject.toml"], needs=[made]),
        Step("types of other new source", [PYTHON, "-m", "tests.tools.typecheck"], needs=[made]),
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
    return [pytest("modules against the lab's PostgreSQL", WITH_ITS_DATABASE, *extra(), environment=servers("small"))]


def integration_broker() -> list[Step]:
    return [pytest("modules against the lab's RabbitMQ", WITH_ITS_BROKER, *extra(), environment=servers("small"))]


def integration_alone() -> list[Step]:
    others = [f"--ignore={path}" for path in (*TALK_TO_THE_LAB, STOPS_MEMBERS, *LONGEST, *OPERATIONS)]
    return [
        pytest("modules against own servers", "-n", "4", "tests/integration", *others, *extra(), environment=servers())
    ]


def integration_longest() -> list[Step]:
    return [pytest("scaling and migrations with own servers", "-n", "3", *LONGEST, *extra(), environment=servers())]


def integration_operations() -> list[Step]:
    return [pytest("routine operations", "-n", "3", *OPERATIONS, *extra(), environment=servers())]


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
    "clusters": clusters,
    "trial": trial,
    "integration": integration,
    "molecule": molecule_stage,
}
HOSTS_ARE_UP = "e2e: new hosts"  # and with them the images and third-party files that others use
CONVERGED = "e2e: converge"
# The last run that must find nothing to change. RabbitMQ's tests make for a while what site.yml would change.
UNCHANGED = "e2e: second run changes nothing"
TALKED = "integration: modules against the lab's RabbitMQ"
NEWEST = "newest: with the newest Ansible"
REMOVED = "e2e: remove the lab's hosts"


def lanes(suites: Collection[str]) -> list[list[Part]]:
    """Of `make test`: what fails quickest and most often comes first. The first lane has the lab and is the longest; the others fill its waits.

    Only one platform runs at a time: two on two cores cause timeouts, and are no faster.
    """
    variants, large = "variants" in suites, {"clusters", "failover"} & set(suites)
    with_servers = "servers" in suites
    local_tests = ["integration: modules against own servers", "runtime: tests and wheel"]
    return [
        [
            Part("lint", lint_quickly),
            Part("e2e", platform_hosts),
            Part("e2e", platform_sound, after=local_tests),
            *([Part("e2e", list, after=[TALKED])] if with_servers else []),  # only waits for the second lane
            *([Part("e2e", services)] if "services" in suites else []),
            *([Part("e2e", outages)] if "outages" in suites else []),
            *([Part("e2e", manual)] if "manual" in suites else []),
            *([Part("e2e", faults)] if "faults" in suites else []),
            *([Part("e2e", applications)] if "applications" in suites else []),
            *([Part("e2e", disasters)] if "disasters" in suites else []),
            *([Part("e2e", growth)] if "growth" in suites else []),
            Part("e2e", takeover),
            Part("e2e", no_hosts),
            *([Part("integration", integration_longest)] if with_servers else []),
            *([Part("integration", integration_operations)] if "operations" in suites else []),
            *([Part("molecule", lambda: molecule_stage(ci=True))] if variants else []),
            *([Part("trial", trial), Part("trial", no_hosts)] if "trial" in suites else []),
            *([Part("clusters", lambda: clusters(large)), Part("clusters", no_hosts)] if large else []),
            *([Part("upgrade", upgrade, after=[NEWEST] if variants else [])] if "upgrade" in suites else []),
            *([Part("e2e", virtual_machine)] if "vm" in suites else []),
        ],
        [
            Part("quality", quality),
            Part("unit", unit),
            Part("integration", integration_alone, after=[HOSTS_ARE_UP]),
            *([Part("integration", integration_database, after=[CONVERGED])] if with_servers else []),
            *([Part("integration", integration_broker, after=[UNCHANGED])] if with_servers else []),
            *([Part("newest", newest, after=[REMOVED])] if variants else []),
        ],
        [Part("runtime", runtime_stage, after=[HOSTS_ARE_UP])],
        # These have no timeouts, so they can use only the CPU time that the other lanes leave.
        [Part("lint", lint_ansible), Part("sanity", sanity)],
    ]
