"""A fresh clone of an inventory as a second controller, and the move of an older state directory into the inventory."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.sutazai.platform.plugins.module_utils.builds import catalog, store

from tests.integration.modules import ROOT, run_ansible
from tests.integration.test_second_controller import DOWN
from tests.unit.plugins.test_inventory_state import commit, git

VAULT = VaultLib([("default", VaultSecret(b"the-vault-password"))])
LOCAL = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ansible_become": False}
IN_INVENTORY = "{{ lookup('sutazai.platform.state_directory') }}"
KEYS = {"identity.keys": f"{'1' * 64}\n{'b' * 64}\n", "applications.key": f"{'c' * 64}\n"}
MOVE = ROOT / "playbooks/move_state.yml"


def put(root: Path, files: dict[str, Any]) -> None:
    for name, content in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(content if isinstance(content, str) else yaml.safe_dump(content, sort_keys=False))


def contents(root: Path) -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in root.rglob("*") if path.is_file()}


def play(playbook: Path, inventory: Path, *options: str, fails: bool = False) -> str:
    done = run_ansible("ansible-playbook", str(playbook), *options, ANSIBLE_INVENTORY=str(inventory))
    assert bool(done.returncode) == fails, done.stdout + done.stderr
    return " ".join((done.stdout + done.stderr).split())


@pytest.fixture
def inventory(tmp_path: Path) -> Path:
    """An inventory with the layout of the last release."""
    main = f'platform_state_directory: {tmp_path}/old\nplatform_api_key_file: "{{{{ platform_state_directory }}}}/api-key"\n'
    put(tmp_path / "old", {**KEYS, "pki/ca.key": "ENCRYPTED PRIVATE KEY", "api-key": "plain", "builds/image.tar": "x"})
    put(tmp_path, {"prod/hosts.yml": {"all": {"hosts": {"a": LOCAL, "b": LOCAL}}}, "password": "the-vault-password"})
    put(tmp_path / "prod/group_vars/all", {"main.yml": main, "vault.yml": "pki_ca_passphrase: secret"})
    return tmp_path / "prod"


@pytest.mark.parametrize("kind", ["plain", "encrypted", "hand-written"])
def test_the_move_keeps_the_keys_and_is_safe_to_repeat(inventory: Path, tmp_path: Path, kind: str) -> None:
    options = [] if kind == "plain" else [f"--vault-password-file={tmp_path}/password"]
    main, vault = inventory / "group_vars/all/main.yml", inventory / "group_vars/all/vault.yml"
    if kind == "encrypted":
        vault.write_bytes(VAULT.encrypt(vault.read_text()))
    if kind == "hand-written":
        main = main.rename(inventory / "group_vars/all.yml")
        shutil.rmtree(vault.parent)
    before, old, settings = contents(tmp_path), contents(tmp_path / "old"), main.read_text()
    if kind == "encrypted":
        assert "changed=1" in play(MOVE, inventory, "--check", *options)
        assert contents(tmp_path) == before
        play(MOVE, inventory, *options)
        main.write_text(settings)  # as after an interruption before the last step
        (inventory / ".state/.gitignore").unlink()
    assert ("ansible-vault encrypt" in play(MOVE, inventory, *options)) == (kind == "plain")
    assert "changed=1" not in play(MOVE, inventory, *options)
    assert contents(tmp_path / "old") == old
    assert any(b"c" * 64 in content for content in contents(inventory).values()) == (kind == "plain")
    assert (inventory / ".state/builds/image.tar").exists()
    commit(inventory)
    assert git(inventory / ".state", "ls-files").split() == [".gitignore", "pki/ca.key"]

    values = (
        "[query('sutazai.platform.identity_keys'), platform_applications_key, lookup('file', platform_api_key_file)]"
    )
    task = {"assert": {"that": f"{values} == {json.dumps([KEYS['identity.keys'].split(), 'c' * 64, 'plain'])}"}}
    put(tmp_path, {"read.yml": [{"hosts": "a,localhost", "gather_facts": False, "tasks": [task]}]})
    shutil.rmtree(tmp_path / "old")
    play(tmp_path / "read.yml", inventory, *options)


@pytest.mark.parametrize(
    ("files", "message"),
    [
        ({"old/pki/ca.key": "BEGIN EC PRIVATE KEY"}, "a key without a passphrase"),
        ({"prod/.state/pki/ca.key": "another"}, "exists and differs"),
        ({"prod/host_vars/b.yml": {"platform_state_directory": "/other"}}, "differs between hosts"),
        ({"prod/host_vars/b.yml": {"pki_state_directory": "/other"}}, "pki_state_directory is set"),
        ({"prod/group_vars/all/main.yml": {"platform_state_directory": "/nowhere"}}, "has no pki/ca.key"),
        ({"prod/group_vars/all/main.yml": "platform_state_directory: >-\n  /nowhere\n"}, "on one line"),
        ({"prod/group_vars/all/vault.yml": {"pki_ca_passphrase": "{{ other }}"}}, "need a vault password"),
        ({"prod/group_vars/all/vault.yml": "pki_ca_passphrase: secret\n...\n"}, "cannot be extended"),
    ],
)
def test_a_rejected_move_changes_nothing(inventory: Path, tmp_path: Path, files: dict[str, Any], message: str) -> None:
    put(tmp_path, files)
    before = contents(tmp_path)
    assert message in play(MOVE, inventory, fails=True)
    assert contents(tmp_path) == before


def test_the_file_modes_of_a_clone_cause_no_change(tmp_path: Path) -> None:
    variables = {"platform_state_directory": IN_INVENTORY, "pki_ca_passphrase": "secret", "platform_name": "test"}
    variables |= {"platform_domain": "test", "platform_datacenter": "main"}
    put(tmp_path / "first", {"hosts.yml": {"all": {"hosts": {"a": LOCAL}}}, "group_vars/all.yml": variables})
    task = {"include_role": {"name": "sutazai.platform.pki", "tasks_from": "authority"}}
    checked = {"__pki_keys": {"ca_accepted": True}, "ansible_python_interpreter": sys.executable}
    put(tmp_path, {"ca.yml": [{"hosts": "all", "gather_facts": False, "vars": checked, "tasks": [task]}]})
    assert "Commit and push" in play(tmp_path / "ca.yml", tmp_path / "first")
    assert (tmp_path / "first/.state/pki/ca.key").stat().st_mode & 0o777 == 0o600
    assert "BEGIN ENCRYPTED PRIVATE KEY" in (tmp_path / "first/.state/pki/ca.key").read_text()
    commit(tmp_path / "first")
    for umask in (0o002, 0o077):
        subprocess.run(["git", "clone", "--quiet", "first", str(umask)], cwd=tmp_path, check=True, umask=umask)
        assert "changed=0" in play(tmp_path / "ca.yml", tmp_path / str(umask))
        assert git(tmp_path / str(umask), "status", "--porcelain") == ""
    key = tmp_path / "first/.state/pki/ca.key"  # in the format of earlier releases
    convert = ["openssl", "ec", "-aes256", "-in", key, "-passin", "pass:secret", "-passout", "pass:secret"]
    key.write_bytes(subprocess.check_output(convert))
    assert "BEGIN EC PRIVATE KEY" in key.read_text() and "changed=0" in play(tmp_path / "ca.yml", tmp_path / "first")


def test_a_clone_keeps_the_deployed_builds_and_gives_a_new_host_the_same_image(tmp_path: Path) -> None:
    # Each host is a directory. A delegated task must read the directory of its delegate.
    root = (
        f"{tmp_path}/{{{{ 'a' if __artifact_peer is defined or __artifact_own is defined else inventory_hostname }}}}"
    )
    defaults = {
        "sutazai.platform.artifact": {"root": f"{tmp_path}/{{{{ inventory_hostname }}}}"},
        "sutazai.platform.deployed_build": {"root": root},
    }
    role = {"include_role": {"name": "sutazai.platform.artifact", "apply": {"tags": "agent"}}, "tags": "agent"}
    options = {
        "artifact_name": "{{ item }}",
        "artifact_version": "1",
        "artifact_build": "{{ item }}",
        "artifact_build_hosts": ["down", "a", "new"],
        "artifact_destination": f"{tmp_path}/{{{{ inventory_hostname }}}}/{{{{ item }}}}.link",
    }
    task = {
        **role,
        "vars": options,
        "loop": "{{ ['agent-image'] + ['runtime-debian-13'] * (inventory_hostname == 'a') }}",
    }
    site = [{"hosts": "a,new", "gather_facts": False, "module_defaults": defaults, "tasks": [task]}]
    put(tmp_path, {"site.yml": site, "connection_plugins/down.py": DOWN})
    hosts = {"a": LOCAL, "new": LOCAL, "down": {**LOCAL, "ansible_connection": "down"}}
    for name in ("first", "second"):
        put(
            tmp_path / name,
            {"hosts.yml": {"all": {"hosts": hosts, "vars": {"platform_state_directory": IN_INVENTORY}}}},
        )

    def build(controller: str, kind: str, content: str) -> None:
        path = tmp_path / controller / ".state/builds" / catalog.file_name(kind)
        path.unlink(missing_ok=True)
        store.ensure(path, "none*", lambda target: put(target.parent, {target.name: content}))

    def run(controller: str, *more: str) -> str:
        return play(tmp_path / "site.yml", tmp_path / controller, "--tags=agent", *more)

    build("first", "agent-image", "deployed")
    build("first", "runtime-debian-13", "runtime")
    assert "changed=2" in run("first", "--limit=a")
    for more in ([], ["--check"]):
        assert "changed=0" in run("second", "--limit=a", *more)
    assert not (tmp_path / "second/.state").exists()

    build("second", "agent-image", "outdated")
    run("second", "--limit=new")
    assert (tmp_path / "new/agent-image.link").read_text() == "deployed"

    build("second", "agent-image", "updated")
    run("second", "--limit=new", "--extra-vars=artifact_reuse_builds=false")
    assert (tmp_path / "new/agent-image.link").read_text() == "updated"
