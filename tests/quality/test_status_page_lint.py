"""The status page's script and style sheet pass Biome's recommended rules."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest

PAGE = Path(__file__).resolve().parents[2] / "roles" / "prometheus" / "files" / "status"


@pytest.mark.servers
@pytest.mark.skipif(not shutil.which("biome"), reason="there is no biome")
def test_biome_finds_nothing():
    command = ["biome", "lint", "--error-on-warnings", "--colors=off", "status.js", "status.css"]
    done = subprocess.run(command, cwd=PAGE, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
