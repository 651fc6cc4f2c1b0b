"""The lab removes only its own containers."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest
import yaml

from lab import __main__ as cli
from lab import combined, engine, installed, keys, nodes, settings
from lab.console import Console
from lab.errors import LabError
from lab.settings import Settings


def make_lab(checkout: Path, size: str) -> Settings:
    """The files that `make lab` leaves for a small or trial lab."""
    lab = settings.load(checkout, {"SIZE": size})
    lab.group_vars.mkdir(parents=True)
    hosts = {name: {"lab_address_index": index} for name, index in installed.HOSTS[size].items()}
    for path in lab.host_files:
        path.write_text(yaml.safe_dump({"all": {"children": {"load_balancers": {"hosts": hosts}}}}))
    lab.generated_file.touch()
    combined.write(lab)
    return lab


@pytest.fixture
def lab(tmp_path: Path) -> Settings:
    return make_lab(tmp_path / "a user's checkout", "small")


@pytest.fixture
def calls(lab: Settings, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The commands that ran. Docker is stopped at first."""
    found: list[str] = []
    containers = [
        nodes.Container(lab.container(name), state, role, name, "image", str(lab.checkout))
        for name, state, role in (
            ("node-1", "running", "host"),
            ("node-2", "exited", "host"),
            ("mirror", "running", "mirror"),
        )
    ]
    monkeypatch.setattr(shutil, "which", lambda name: f"/usr/bin/{name}")
    monkeypatch.setattr(engine, "running", lambda: "dockerd" in found)
    monkeypatch.setattr(engine, "ensure", lambda *_: found.append("dockerd"))
    monkeypatch.setattr(nodes, "containers", lambda _: containers)
    monkeypatch.setattr(nodes, "run", lambda _console, argv, **_: found.append(" ".join(argv)))
    return found


def test_down_removes_the_hosts_of_a_stopped_docker(
    lab: Settings, calls: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(keys, "close_connections", lambda _: None)
    monkeypatch.setattr("lab.network.remove", lambda *_: None)
    cli.down(Console(lab.directory, "down", 1), lab)
    assert calls == ["dockerd", "docker rm --force --volumes sutazai-lab-node-1 sutazai-lab-node-2 sutazai-lab-mirror"]


def test_another_checkouts_hosts_in_a_stopped_docker_are_left_alone(
    tmp_path: Path, calls: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    other = make_lab(tmp_path / "other", "small")
    for name in ("installed.install_collection", "installed.ensure_inventory", "__main__.check_machine"):
        monkeypatch.setattr(f"lab.{name}", lambda *_: None)
    monkeypatch.setattr("lab.image.ensure", lambda *_: pytest.fail("The lab continued."))
    with pytest.raises(LabError, match="another checkout"):
        cli.hosts_up(Console(other.directory, "hosts", 7), other, "hosts")
    assert calls == ["dockerd"]
