import subprocess
import sys

import pytest

from benchmarks.common.report import ROOT


@pytest.mark.parametrize("name", ["failover", "alerting"])
def test_a_removed_benchmark_fails_and_names_the_gate(name):
    done = subprocess.run([sys.executable, "-m", "benchmarks", name], cwd=ROOT, capture_output=True, text=True)
    (line,) = done.stderr.splitlines()
    assert done.returncode == 1 and "make gate STAGE=faults" in line
