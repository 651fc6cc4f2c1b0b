"""Adds the sample applications of tests/e2e/applications to the inventory of the three-host lab."""

from __future__ import annotations

import shutil
import subprocess
import sys
from collections.abc import Iterable

from lab.command import run
from lab.console import Console
from lab.settings import Settings

COMPOSE_COMMANDS = (("docker", "compose"), ("docker-compose",))


def has_compose() -> bool:
    """Whether Docker Compose 2 or newer is installed. Debian 12 has version 1."""
    results = (
        subprocess.run([*command, "version", "--short"], capture_output=True, text=True, check=False)
        for command in COMPOSE_COMMANDS
        if shutil.which(command[0])
    )
    return any(result.returncode == 0 and not result.stdout.startswith("1.") for result in results)


def add(console: Console, settings: Settings, redis_hosts: Iterable[str]) -> None:
    if not has_compose():
        console.note("the sample applications are left out, because Docker Compose 2 is not installed")
        return
    source, target = settings.checkout / "tests/e2e/applications", settings.project / "files/applications"
    shutil.copytree(source, target, ignore=shutil.ignore_patterns("__pycache__"))
    (target / "applications.yml").rename(settings.inventory / "group_vars/all/applications.yml")
    install = [sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--no-compile", "--require-hashes"]
    run(
        console,
        [*install, "--target", str(target / "api"), "--requirement", str(target / "clients.txt")],
        failure="Installing the client libraries of the sample applications failed.",
        way_out="Check the connection to PyPI, run `make lab-down`, and try again.",
    )
    with settings.host_files[0].open("a", encoding="utf-8") as hosts:
        hosts.write("    application_redis:\n      hosts:\n" + "".join(f"        {name}:\n" for name in redis_hosts))
