"""The state directory inside an inventory: its place, what Git gets, and what the bucket gets."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleError
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_state

from lab import settings
from programs.sutazai_offsite import controller
from tests.unit.plugins.test_new_inventory import write

SHARED = ("pki/ca.key", "pki/ca.crt", "pki/next-ca.key", "checksums/fabio/1/fabio.sha256", "offsite.owner")
PRIVATE = ("builds/image.tar", "local/api-key", "api-key", "checksums/fabio/1/.lock", "migration-report.md")


def git(directory: Path, *arguments: str) -> str:
    command = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *arguments]
    return subprocess.run(command, cwd=directory, check=True, capture_output=True, text=True).stdout


def commit(directory: Path) -> None:
    for command in ("init", "add --all", "commit --message=state"):
        git(directory, *command.split())


@pytest.fixture
def state(tmp_path: Path) -> Path:
    write(path=str(tmp_path / "first/prod"), hosts="a=192.0.2.1")
    made = tmp_path / "first/prod/.state"
    for name in (*SHARED, *PRIVATE):
        (made / name).parent.mkdir(parents=True, exist_ok=True)
        (made / name).write_text(name)
    return made


def test_the_inventory_with_a_state_directory_is_chosen(state: Path, tmp_path: Path) -> None:
    (tmp_path / "link").symlink_to(state.parent)
    for sources in ([state.parent / "hosts.yml"], ["a,b", tmp_path, tmp_path / "link", state.parent]):
        assert inventory_state.locate(sources) == state
    assert inventory_state.locate([tmp_path]) == tmp_path / ".state"
    (tmp_path / ".state").mkdir()
    (tmp_path / "a[1]").mkdir()
    wrong = {"two state": [tmp_path, state.parent], "with -i": ["a,b"], "another path": [tmp_path / "a[1]"]}
    for message, given in wrong.items():
        with pytest.raises(AnsibleError, match=message):
            inventory_state.locate(given)


def test_git_gets_the_ca_and_no_plain_secret(state: Path) -> None:
    (state / "applications.key").write_text("plain")
    (state.parents[1] / ".gitignore").write_text("*.key\n*.crt\n")
    commit(state.parents[1])
    assert set(git(state, "ls-files").split()) == {".gitignore", *SHARED}
    assert "vault.yml" not in git(state.parent, "ls-files")
    vault, key = inventory_state.reminders(state)
    assert "Encrypt it with ansible-vault" in vault
    assert "applications.key. Run the playbook move_state" in key


def test_uncommitted_state_is_reported(state: Path) -> None:
    repository = state.parents[1]
    (state.parent / "group_vars/all/.gitignore").unlink()
    assert "in no Git repository" in inventory_state.reminders(state)[0]
    (repository / ".gitignore").write_text(".state\n")
    commit(repository)
    assert "Correct the .gitignore" in inventory_state.reminders(state)[0]
    (repository / ".gitignore").unlink()
    assert "Commit and push" in inventory_state.reminders(state)[0]
    commit(repository)
    assert inventory_state.reminders(state) == []
    (state / "pki/next-ca.key").unlink()
    assert "Commit and push" in inventory_state.reminders(state)[0]
    (state / ".gitignore").unlink()
    assert "has no .gitignore" in inventory_state.reminders(state)[0]
    assert inventory_state.reminders(state.rename(state.with_name("old"))) == []


def test_a_clone_has_the_same_snapshot_for_the_bucket(state: Path, tmp_path: Path) -> None:
    (state.parent / "group_vars/all/.gitignore").unlink()
    commit(state.parents[1])
    git(tmp_path, "clone", "first", "second")
    for name in ("first", "second"):
        inventory = tmp_path / name / "prod"
        given = {"state_directory": inventory / ".state", "inventories": [inventory], "paths": []}
        controller.collect(given, tmp_path / f"{name}-snapshot")
    assert controller.digest(tmp_path / "first-snapshot") == controller.digest(tmp_path / "second-snapshot")
    for folder in ("state", "inventory/.state"):
        assert all((tmp_path / "first-snapshot" / folder / name).is_file() for name in SHARED)


def test_git_ignores_the_plain_keys_of_an_older_snapshot(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "snapshot/state").mkdir(parents=True)
    (tmp_path / "snapshot/state/identity.keys").write_text("plain")
    monkeypatch.setattr(controller, "Repository", lambda *_: SimpleNamespace(identity=str))
    monkeypatch.setattr(controller, "download", lambda _, files: (shutil.copytree(tmp_path / "snapshot", files), 0))
    controller.fetch({}, tmp_path / ".state", only_state=True)
    assert (tmp_path / ".state/.gitignore").read_text() == inventory_state.GITIGNORE


def test_a_lab_from_an_earlier_release_keeps_its_state_directory(tmp_path: Path) -> None:
    lab = settings.load(tmp_path, {"SIZE": "small"})
    write(path=str(lab.inventory), hosts="a=192.0.2.1")
    assert lab.api_key_file == lab.inventory / ".state/local/api-key"
    (lab.group_vars / "main.yml").write_text("platform_state_directory: ~/.local/share/sutazai/lab\n")
    assert lab.api_key_file == lab.project / "state/api-key"
