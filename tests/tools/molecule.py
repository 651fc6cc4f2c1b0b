"""Selects and runs Molecule scenarios for `make molecule`.

python -m tests.tools.molecule NAME DEBIAN    runs a scenario, or the scenario of a role, on Debian 12 or 13
"""

from __future__ import annotations

import os
import subprocess
import sys
from dataclasses import dataclass

import yaml

from lab import converge
from tests.tools.molecule_hosts import RELEASES, lab_settings
from tests.tools.run import CHECKOUT

#: What the three-host lab lacks: the mesh, Debian 12, and the operations of Sentinel.
CI = (("consul", "13"), ("edge", "12"), ("redis_sentinel", "12"))
ALIASES = {"neo4j": "models", "neo4j_standby": "replication"}
#: The environment variables without which a scenario has no server to install.
REQUIRED = {"kong": ("KONG_PACKAGE_URL", "KONG_PACKAGE_SHA256")}
#: The roles without a scenario, with the reason.
UNCOVERED = {
    **dict.fromkeys(
        ("applications", "application_network", "application_postgresql", "application_proxy", "application_redis"),
        "It needs every store and an application's images. Run `make gate`.",
    ),
    **dict.fromkeys(
        ("grafana", "qdrant"), "The lab cannot download its server. `make unit` tests its generated configuration."
    ),
    "edge_fence": "It needs Consul and the playbook gateway. Run `make gate`.",
    "glusterfs": "It needs Debian 13, and its tests change the inventory. Run `make test SUITE=volumes`.",
    "application_backups": "It needs the applications' stores. Run `make gate`.",
    "offsite": "It needs the stores and a bucket. Run `make gate`.",
}


@dataclass(frozen=True)
class Run:
    scenario: str
    debian: str


def scenarios() -> list[str]:
    return sorted(path.parent.name for path in CHECKOUT.glob("molecule/*/molecule.yml"))


def roles_of(scenario: str) -> list[str]:
    """The roles that the scenario tests."""
    plays = yaml.safe_load((CHECKOUT / "molecule" / scenario / "converge.yml").read_text(encoding="utf-8"))
    return [role.removeprefix("sutazai.platform.") for play in plays for role in play["roles"]]


def missing_variables(scenario: str) -> list[str]:
    return [name for name in REQUIRED.get(scenario, ()) if not os.environ.get(name)]


def resolve(name: str) -> str:
    """The scenario with this name, or the scenario that tests the role with this name."""
    if name in UNCOVERED:
        raise SystemExit(f"The role {name} has no Molecule scenario. {UNCOVERED[name]}")
    name, known = ALIASES.get(name, name), scenarios()
    scenario = name if name in known else next((each for each in known if name in roles_of(each)), "")
    if not scenario:
        raise SystemExit(f"SCENARIO={name} is not known. Use a role's name or one of: {', '.join(known)}.")
    if missing := missing_variables(scenario):
        raise SystemExit(f"The lab cannot download the server of the scenario {scenario}. Set {' and '.join(missing)}.")
    return scenario


def selection(ci: bool) -> list[Run]:
    """The runs in CI, or those that SCENARIO and DEBIAN select."""
    if ci:
        return [Run(*each) for each in CI]
    wanted, debian = os.environ.get("SCENARIO", ""), os.environ.get("DEBIAN", "")
    if debian and debian not in RELEASES:
        raise SystemExit(f"DEBIAN={debian} is not supported. Use {' or '.join(RELEASES)}.")
    names = [resolve(wanted)] if wanted else [name for name in scenarios() if not missing_variables(name)]
    return [Run(name, release) for name in names for release in RELEASES if debian in ("", release)]


def as_in_the_lab(environment: dict[str, str]) -> dict[str, str]:
    """The lab's strategy and timeout. Molecule provides the other settings."""
    wanted = ("ANSIBLE_STRATEGY", "ANSIBLE_STRATEGY_PLUGINS", "ANSIBLE_TIMEOUT", "PATH", *converge.HOST_PATCHES)
    return {name: value for name, value in environment.items() if name in wanted}


def run(scenario: str, debian: str) -> int:
    environment = {
        **os.environ,
        **as_in_the_lab(converge.environment(lab_settings())),
        "NO_COLOR": "1",
        "DEBIAN": debian,
        "SCENARIO": scenario,
        "MOLECULE_GLOB": "molecule/*/molecule.yml",
    }
    command = ["molecule", "test", "--scenario-name", scenario]
    if os.environ.get("KEEP"):
        command += ["--destroy", "never"]
    return subprocess.run(command, cwd=CHECKOUT, env=environment, check=False).returncode


def main(arguments: list[str]) -> int:
    if len(arguments) != 2 or arguments[1] not in RELEASES:
        print(__doc__, file=sys.stderr)
        return 2
    return run(resolve(arguments[0]), arguments[1])


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
