"""The runtime of an earlier commit, for comparisons."""

from __future__ import annotations

import subprocess
from pathlib import Path

from benchmarks.common.report import ROOT


def runtime_at(commit: str, directory: Path) -> Path:
    archive = subprocess.run(["git", "archive", commit, "runtime/src"], cwd=ROOT, check=True, capture_output=True)
    directory.mkdir()
    subprocess.run(["tar", "-x"], input=archive.stdout, cwd=directory, check=True)
    return directory
