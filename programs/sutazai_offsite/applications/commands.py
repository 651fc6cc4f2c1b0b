"""Runs other programs, and stops them before they fill a disk."""

from __future__ import annotations

import os
import pwd
import subprocess
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ..restic import Problem, last_lines
from ..stores import spare_bytes


def as_user(name: str) -> dict[str, Any]:
    """Options for subprocess. An empty name keeps the current user."""
    if not name or (user := pwd.getpwnam(name)).pw_uid == os.getuid():
        return {}
    return {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}


def require_space(path: Path) -> None:
    if spare_bytes(path) < 0:
        raise Problem(f"The disk of {path} has reached its reserve of 10 % or 5 GiB. Free some space.")


def call(
    *command: object,
    environment: Mapping[str, str] | None = None,
    text: str | None = None,
    watch: Callable[[], object] = lambda: None,
    **options: Any,
) -> subprocess.CompletedProcess[str]:
    """`watch` runs every second, and stops the program by raising an exception."""
    pipes = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.PIPE)
    options = {**pipes, "cwd": "/", **options}
    variables = {"PATH": os.environ["PATH"], "LC_ALL": "C.UTF-8", **(environment or {})}
    with subprocess.Popen(list(map(str, command)), env=variables, text=True, errors="replace", **options) as process:
        try:
            while True:
                try:
                    output, errors = process.communicate(text, timeout=1)
                    return subprocess.CompletedProcess(process.args, process.returncode, output or "", errors)
                except subprocess.TimeoutExpired:
                    text = None
                watch()
        finally:
            process.kill()


def output_of(done: subprocess.CompletedProcess[str]) -> str:
    if done.returncode:
        raise Problem(f"{done.args[0]} failed: {last_lines(done.stderr or done.stdout)}")
    return done.stdout


def run(*command: object, **options: Any) -> str:
    return output_of(call(*command, **options))


def remove(path: Path) -> None:
    """Unlike shutil.rmtree, rm handles any depth, and stays out of mounts."""
    run("rm", "-rf", "--one-file-system", "--", path)
