"""Runs playbooks from an empty home directory against the three-host lab. It runs only when named: pytest tests/e2e/second_controller.py"""

from __future__ import annotations

import dataclasses
import os
import re
import subprocess
from pathlib import Path

import pytest

from lab import converge, settings
from tests.e2e.conftest import CHECKOUT, SOCKETS, Platform

LAB = dataclasses.replace(settings.load(CHECKOUT), size="small")
# Running services write below /var and /run, and Python caches bytecode.
FILES = r"find /etc /opt /usr/local /var/lib/dpkg -name __pycache__ -prune -o ! -type d -printf '%p %s %C@\n'"


def files(platform: Platform) -> set[tuple[str, str]]:
    return {(node.name, line) for node in platform.nodes.values() for line in node.run(FILES).splitlines()}


@pytest.mark.parametrize(
    "command", ["site", "base", "scale", "applications", "base --tags pki", "gateway --limit node-2"]
)
def test_a_second_controller_is_rejected_before_any_change(platform: Platform, tmp_path: Path, command: str) -> None:
    name, *options = command.split()
    # The lab's inventory has an absolute path, where a user's inventory has this path below the home directory.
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
