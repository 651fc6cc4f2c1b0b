"""Molecule's scenarios are complete, cover every role, and leave a lab alone."""

from __future__ import annotations

import contextlib
import re
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml

from lab import engine, keys, network, nodes
from lab.errors import LabError
from tests.tools import molecule, molecule_hosts
from tests.tools.run import CHECKOUT

SHARED = CHECKOUT / ".config/molecule"
HOSTS = molecule_hosts.parse_hosts('[{"name": "molecule-redis-1"}]', "13")


@pytest.mark.parametrize("scenario", molecule.scenarios())
def test_the_files_tests_and_hosts_that_a_scenario_names_exist(scenario: str) -> None:
    directory = CHECKOUT / "molecule" / scenario
    text = (directory / "molecule.yml").read_text()
    settings = yaml.safe_load(text)
    paths = [f"tests/e2e/test_{name}.py" for name in settings["provisioner"]["env"]["MOLECULE_TESTS"].split()]
    assert paths
    paths += re.findall(r"\$\{MOLECULE_PROJECT_DIRECTORY\}/(\S+)", text + (SHARED / "config.yml").read_text())
    assert [path for path in paths if not (CHECKOUT / path).exists()] == []

    assert {host["name"].rpartition("-")[0] for host in settings["platforms"]} == {
        f"molecule-{scenario.replace('_', '-')}"
    }
    known = {name for host in settings["platforms"] for name in ("all", host["name"], *host["groups"])}
    prepared = re.findall(r"prepare_\w+", (SHARED / "prepare.yml").read_text())
    assert {name for name in known if name.startswith("prepare_")} <= set(prepared)
    for variables in settings["provisioner"].get("inventory", {}).values():
        assert set(variables) <= known
    for playbook in (directory / "converge.yml", *directory.glob("side_effect.yml")):
        for play in yaml.safe_load(playbook.read_text()):
            if "hosts" in play:
                assert set(play["hosts"].split(":")) <= known
            else:
                assert (directory / play["ansible.builtin.import_playbook"]).is_file()


def test_each_role_has_either_a_scenario_or_a_reason() -> None:
    covered = {role for scenario in molecule.scenarios() for role in molecule.roles_of(scenario)}
    roles = {path.parents[1].name for path in CHECKOUT.glob("roles/*/tasks/main.yml")}
    assert covered <= roles
    assert roles - covered == set(molecule.UNCOVERED), "See docs/contribute/molecule.md#add-a-role."
    assert {run.scenario for run in molecule.selection(ci=True)} <= set(molecule.scenarios())


def fake_docker(monkeypatch: pytest.MonkeyPatch, hosts: list[str], checkout: Path = CHECKOUT) -> list[nodes.Container]:
    """Returns the containers. `docker rm` removes them from this list."""
    name = molecule_hosts.lab_settings().container
    found = [
        nodes.Container(name(each), "running", "mirror" if each == "mirror" else "host", each, "", str(checkout))
        for each in hosts
    ]

    def remove(_console: object, command: list[str], **_messages: str) -> None:
        found[:] = [each for each in found if each.name not in command]

    monkeypatch.setattr(nodes, "containers", lambda _settings: found)
    monkeypatch.setattr(nodes, "run", remove)
    monkeypatch.setattr(molecule_hosts, "exclusive", contextlib.nullcontext)
    for module, function in ((engine, "running"), (engine, "ensure"), (keys, "close_connections"), (network, "remove")):
        monkeypatch.setattr(module, function, Mock())
    return found


@pytest.mark.parametrize(
    ("others", "checkout", "kept"),
    [
        ([], CHECKOUT, []),
        (["redis-1"], CHECKOUT, ["mirror", "redis-1"]),
        ([], Path("/other"), ["molecule-redis-1", "mirror"]),
    ],
)
def test_destroy_removes_only_what_the_scenario_owns(
    monkeypatch: pytest.MonkeyPatch, others: list[str], checkout: Path, kept: list[str]
) -> None:
    found = fake_docker(monkeypatch, ["molecule-redis-1", "mirror", *others], checkout)
    molecule_hosts.destroy(Mock(), molecule_hosts.lab_settings(), HOSTS)
    assert [each.host for each in found] == kept


def test_a_scenario_cannot_name_a_host_of_the_lab() -> None:
    with pytest.raises(LabError, match="redis-1 could belong"):
        molecule_hosts.parse_hosts('[{"name": "redis-1"}]', "13")
