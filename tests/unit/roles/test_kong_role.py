"""What the role kong does on the host beside writing files."""

from __future__ import annotations

import json
import os
import subprocess
from pathlib import Path

import pytest

from tests.unit.roles.role_tasks import tasks_with
from tests.unit.roles.test_gateway_roles import Role

LEFT = {".", ".ca_combined", "dbless.lmdb", "logs", "logs/error.log", "link"}


@pytest.mark.parametrize(("user", "given"), [(os.getuid() + 1, LEFT), (os.getuid(), set())])
def test_the_service_gets_what_a_command_of_roots_left_in_its_directory(tmp_path: Path, user: int, given: set[str]):
    """Kong exits if it cannot open a file there. The test's files stand for root's, and chown is a stub."""
    prefix, log, programs = tmp_path / "prefix", tmp_path / "log", tmp_path / "bin"
    for directory in (prefix / "logs", programs):
        directory.mkdir(parents=True)
    for name in (".ca_combined", "dbless.lmdb", "logs/error.log"):
        (prefix / name).touch()
    (prefix / "link").symlink_to("/etc/passwd")
    (programs / "chown").write_text(f'#!/bin/sh\nprintf "%s\\n" "$@" >{log}\n')
    (programs / "chown").chmod(0o755)
    role = Role("kong", __kong_prefix=str(prefix), __kong_user=str(user))
    (task,) = [task for task in tasks_with(role, "ansible.builtin.command") if "chown" in str(task)]
    command = role.templar.template(task["ansible.builtin.command"]["argv"])
    environment = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}"}
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=True)
    names = {str(prefix / name) for name in given}
    assert set(done.stdout.splitlines()) == names  # by which the task says whether it changed something
    said = log.read_text().splitlines() if log.exists() else []
    assert (said[:2], set(said[2:])) == (["--no-dereference", f"{user}:{user}"] if given else [], names)


def test_the_error_template_keeps_kongs_members_and_adds_openais():
    """Kong fills in the message and the request ID, in this order."""
    role = Role("kong")
    assert "error_template_json = /etc/kong/error.json\n" in role.file("kong.conf.j2")
    body = json.loads((role.directory / "files/error.json").read_text() % ("no Route matched", "1f"))
    assert set(body.pop("error")) == {"message", "type", "param", "code"}
    assert body == {"message": "no Route matched", "request_id": "1f"}
