"""Checks on a new host whether apt reaches its sources, without changing the host's package index."""

from __future__ import annotations

import os
import re
import subprocess
import tempfile
from pathlib import Path

from ..packages import dpkg, dpkg_work

#: The role `base` writes this file.
SETTINGS = Path("/etc/apt/apt.conf.d/90sutazai")
ONLY_RELEASE_FILES = """
#clear APT::Update;
#clear Acquire::IndexTargets;
Dir::Cache::pkgcache "";
Dir::Cache::srcpkgcache "";
"""


def error(packages: list[str], settings: str) -> str:
    """The error of apt if the host lacks a package and no source responds, or "". Apt itself applies the host's proxies and logins."""
    if not dpkg.missing(packages, dpkg_work.status()):
        return ""
    with tempfile.TemporaryDirectory() as lists, tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
        Path(lists).chmod(0o755)  # for the user _apt
        file.write(f'{settings}{ONLY_RELEASE_FILES}Dir::State::lists "{lists}";\n')
        file.flush()
        command = ["apt-get", "update", "--quiet", "--config-file", file.name]
        done = subprocess.run(command, env={**os.environ, "LC_ALL": "C"}, capture_output=True, text=True, check=False)
        failure = re.search(r"Failed to fetch (.*)", done.stderr) or re.search(r"E: (The repository .*)", done.stderr)
        if not failure or any(Path(lists).glob("*Release")):
            return ""
    return re.sub(r"//[^/\s]*@", "//", " ".join(failure[1].split()))
