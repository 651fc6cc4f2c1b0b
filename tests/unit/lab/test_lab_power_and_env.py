"""`make lab-kill`, `make lab-start` and `make lab-env`, without Docker."""

from __future__ import annotations

import dataclasses
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from lab import __main__ as cli
from lab import combined, engine, installed, keys, nodes, power, settings, shell
from lab.console import Console
from lab.errors import LabError
from lab.settings import Settings

PLATFORM_HOSTS = "tests/e2e/platform_hosts.yml"


def make_lab(checkout: Path, size: str) -> Settings:
    """The files that `make lab` leaves for a small or trial lab."""
    lab = settings.load(checkout, {"SIZE": size})
    lab.group_vars.mkdir(parents=True)
    lab.api_key_file.parent.mkdir(parents=True)
    hosts = {name: {"lab_address_index": index} for name, index in installed.HOSTS[size].items()}
    for path in lab.host_files:
        path.write_text(yaml.safe_dump({"all": {"children": {"load_balancers": {"hosts": hosts}}}}))
    lab.generated_file.touch()
    lab.api_key_file.write_text("the-key\n")
    combined.write(lab)
    return lab


@pytest.fixture
def lab(tmp_path: Path) -> Settings:
    return make_lab(tmp_path / "a user's checkout", "small")


@pytest.fixture
def calls(lab: Settings, monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The commands that ran. node-1 is running, node-2 was killed, and node-3 was never created."""
    found: list[str] = []
    containers = [
        nodes.Container(lab.container(name), state, role, name, "image", str(lab.checkout))
        for name, state, role in (
            ("node-1", "running", "host"),
            ("node-2", "exited", "host"),
            ("mirror", "running", "mirror"),
        )
    ]
    monkeypatch.setattr(engine, "running", lambda: True)
    monkeypatch.setattr(nodes, "containers", lambda _: containers)
    monkeypatch.setattr("lab.kernel.ensure", lambda _: None)
    monkeypatch.setattr(keys, "controller_key", lambda _: None)
    monkeypatch.setattr(keys, "host_key_path", lambda *_: lab.generated_file)
    monkeypatch.setattr(nodes, "wait_for_ssh", lambda _console, _lab, hosts: found.append(f"ssh {hosts[0].name}"))
    for module in (power, nodes):
        monkeypatch.setattr(module, "run", lambda _console, argv, **_: found.append(" ".join(argv)))
    return found


@pytest.mark.parametrize(
    ("command", "host", "expected"),
    [
        ("kill", "node-1", ["docker kill sutazai-lab-node-1"]),
        ("kill", "node-2", []),
        ("start", "node-2", ["docker start sutazai-lab-node-2", "ssh node-2"]),
        ("start", "node-1", ["ssh node-1"]),
    ],
)
def test_kill_and_start_are_idempotent(
    lab: Settings, calls: list[str], command: str, host: str, expected: list[str]
) -> None:
    getattr(power, command)(Console(lab.directory, command, 1), dataclasses.replace(lab, host=host))
    assert calls == expected


@pytest.mark.parametrize("host", ["", "node-9", "node-3", "mirror", "load_balancers"])
def test_a_wrong_or_missing_host_gets_the_list_of_hosts(lab: Settings, calls: list[str], host: str) -> None:
    with pytest.raises(LabError, match=f"HOST={host} is not a host" if host else "HOST is not set") as caught:
        power.kill(Console(lab.directory, "kill", 1), settings.load(lab.checkout, {"SIZE": "small", "HOST": host}))
    assert caught.value.way_out == "Set HOST to one of: node-1, node-2."
    assert calls == []


def test_kill_without_a_lab_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(LabError, match="The lab has no hosts"):
        power.find(settings.load(tmp_path, {"SIZE": "small", "HOST": "node-1"}))


def evaluated(lab: Settings) -> dict[str, str]:
    script = 'eval "$1"; env'
    command = ["/bin/sh", "-c", script, "sh", "\n".join(shell.exports(lab))]
    printed = subprocess.run(command, env={"PATH": "/usr/bin:/bin"}, capture_output=True, text=True, check=True)
    return dict(line.split("=", 1) for line in printed.stdout.splitlines())


def test_env_sets_up_a_shell_and_does_not_print_the_key(lab: Settings) -> None:
    assert all(line.startswith("export ") and "the-key" not in line for line in shell.exports(lab))
    found = evaluated(lab)
    assert found["PATH"] == f"{Path(sys.executable).parent}:/usr/bin:/bin"
    assert Path(found["ANSIBLE_INVENTORY"]).resolve() == lab.inventory.resolve()
    assert found["ANSIBLE_CONFIG"] == str(lab.project / "defaults.cfg")
    assert found["ANSIBLE_COLLECTIONS_PATH"] == str(lab.project / "collections")
    assert found["PLATFORM_URL"] == "https://10.203.0.100"
    assert found["PLATFORM_CA"] == str(lab.inventory / ".state" / "pki" / "ca.crt")
    assert found["API_KEY"] == "the-key"


def test_env_of_the_trial_has_the_address_of_its_host(tmp_path: Path) -> None:
    assert evaluated(make_lab(tmp_path, "trial"))["PLATFORM_URL"] == "https://10.203.0.111"


@pytest.mark.parametrize("more_hosts", [PLATFORM_HOSTS, ""])
def test_env_of_the_full_lab_uses_the_checkout(tmp_path: Path, more_hosts: str) -> None:
    lab = settings.load(tmp_path, {"SIZE": "full", "LAB_MORE_HOSTS": more_hosts})
    for path in (*lab.host_files, lab.generated_file, lab.made_inventory):
        path.parent.mkdir(parents=True, exist_ok=True)
    for path in lab.host_files:
        shutil.copy(cli.CHECKOUT / path.relative_to(tmp_path), path)
    lab.generated_file.touch()
    combined.write(lab)
    lab.state.mkdir()
    (lab.state / "api-key").write_text("the-key")
    found = evaluated(lab)
    assert found["PLATFORM_URL"] == ("https://10.203.0.60" if more_hosts else "")
    assert found["ANSIBLE_CONFIG"] == str(tmp_path / "ansible.cfg")
    assert found["API_KEY"] == ("the-key" if more_hosts else "")


def test_env_without_a_lab_prints_nothing_for_eval(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(cli, "CHECKOUT", tmp_path)
    monkeypatch.setattr("signal.signal", lambda *_: None)
    assert cli.main(["env"]) == 1
    printed = capsys.readouterr()
    assert printed.out == ""
    assert "There is no lab." in printed.err


@pytest.fixture
def stopped_docker(calls: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(shutil, "which", lambda name: f"/usr/bin/{name}")
    monkeypatch.setattr(engine, "running", lambda: "dockerd" in calls)
    monkeypatch.setattr(engine, "ensure", lambda *_: calls.append("dockerd"))


@pytest.mark.usefixtures("stopped_docker")
def test_down_removes_the_hosts_of_a_stopped_docker(
    lab: Settings, calls: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(keys, "close_connections", lambda _: None)
    monkeypatch.setattr("lab.network.remove", lambda *_: None)
    cli.down(Console(lab.directory, "down", 1), lab)
    assert calls == ["dockerd", "docker rm --force --volumes sutazai-lab-node-1 sutazai-lab-node-2 sutazai-lab-mirror"]


@pytest.mark.usefixtures("stopped_docker")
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
