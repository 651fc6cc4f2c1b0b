"""Adds the sample applications of tests/e2e/applications to the inventory of the three-host lab."""

from __future__ import annotations

import shutil
import sys
from collections.abc import Iterable

from lab.command import run
from lab.console import Console
from lab.settings import Settings


def add(console: Console, settings: Settings, store_hosts: Iterable[str]) -> None:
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
        members = "".join(f"        {name}:\n" for name in store_hosts)
        hosts.writelines(f"    {group}:\n      hosts:\n{members}" for group in ("application_redis", "volumes"))
