"""Runs playbooks from an empty home directory: without the keys, and from a fresh clone."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from lab import converge
from tests.e2e.conftest import CHECKOUT, SOCKETS, Platform
from tests.e2e.small_lab import LAB, play

# Running services write below /var and /run, and Python caches bytecode.
FILES = r"find /etc /opt /usr/local /var/lib/dpkg -name __pycache__ -prune -o ! -type d -printf '%p %s %C@\n'"


def files(platform: Platform) -> set[tuple[str, str]]:
    return {(node.name, line) for node in platform.nodes.values() for line in node.run(FILES).splitlines()}


@pytest.mark.parametrize(
    "command", ["site", "base", "scale", "applications", "base --tags pki", "gateway --limit node-2"]
)
def test_a_second_controller_is_rejected_before_any_change(platform: Platform, tmp_path: Path, command: str) -> None:
    name, *options = command.split()
    # An inventory from an earlier release has this path below the home directory.
    state = tmp_path / ".local/share/sutazai/lab"
    before = files(platform)
    done = subprocess.run(
        [*converge.command(LAB, f"{name}.yml"), "-e", f"platform_state_directory={state}", *options],
        # An SSH socket below tmp_path would exceed the length limit of its path.
        env={
            **os.environ,
            **converge.plain_environment(LAB),
            "HOME": str(tmp_path),
            "ANSIBLE_SSH_CONTROL_PATH_DIR": SOCKETS,
        },
        cwd=CHECKOUT,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    output = " ".join((done.stdout + done.stderr).split())
    assert done.returncode and "these hosts already have a CA" in output, output[-3000:]
    assert "Copy platform_state_directory" in output
    assert not re.search(r"changed=[1-9]", output)
    assert not state.exists()
    assert before and files(platform) == before


@pytest.mark.usefixtures("forget_revision")
def test_site_from_a_fresh_clone_changes_nothing(ledger, platform: Platform, tmp_path: Path) -> None:
    (LAB.group_vars / ".gitignore").unlink(missing_ok=True)  # it keeps the lab's unencrypted vault out of Git
    play("offsite")  # otherwise the clone would upload the edited inventory
    home, repository, clone = tmp_path / "home", tmp_path / "repository", tmp_path / "another path"
    home.mkdir()
    environment = {
        **os.environ,
        **converge.environment(LAB),
        "ANSIBLE_CACHE_PLUGIN": "ansible.builtin.memory",
        "HOME": str(home),
        "USER": "second",
        "LOGNAME": "second",
        "ANSIBLE_COLLECTIONS_PATH": str(clone / "collections"),
        "ANSIBLE_SSH_CONTROL_PATH_DIR": SOCKETS,
    }

    def run(directory: Path, *command: str | Path) -> str:
        options = {"cwd": directory, "env": environment, "umask": 0o077, "stdin": subprocess.DEVNULL}
        done = subprocess.run(command, capture_output=True, text=True, check=False, **options)
        assert done.returncode == 0, (done.stdout + done.stderr)[-3000:]
        return done.stdout

    shutil.copytree(
        LAB.project, repository, symlinks=True, ignore=shutil.ignore_patterns("__pycache__", "weed", "gate")
    )
    for command in ("init", "add --all", "commit --message=platform"):
        run(repository, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", *command.split())
    run(tmp_path, "git", "clone", repository, clone)
    assert not (clone / "inventory/.state/local").exists()

    # The lab keeps its builds in a cache, which a second machine lacks.
    builds = f"platform_build_directory={tmp_path / 'builds'}"
    output = run(clone, "ansible-playbook", "sutazai.platform.site", "-i", "inventory", "-e", builds)
    changed = [task for task in output.split("\nTASK ") if "\nchanged: " in task]
    recap = dict(re.findall(r"^(\S+) +: ok=\d+ +changed=(\d+)", output, re.MULTILINE))
    assert set(recap) >= set(platform.nodes) and set(recap.values()) == {"0"}, changed
    assert not (tmp_path / "builds").exists()
    assert "To do:" not in output
    assert run(clone, "git", "status", "--porcelain", "--ignored", "inventory") == ""
