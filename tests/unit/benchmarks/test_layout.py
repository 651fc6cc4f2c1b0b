"""Every benchmark can be started and can store its results."""

from __future__ import annotations

import ast
import importlib
import subprocess
import sys
from pathlib import Path

import pytest

from benchmarks.__main__ import IN_RUNTIME_VENV
from benchmarks.common import report

BENCHMARKS = report.ROOT / "benchmarks"
NAMES = {path.parent.name for path in BENCHMARKS.glob("*/*.py")} - {"common"}


def imports(path: Path) -> set[str]:
    found: set[str] = set()
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            assert not node.level, f"{path} has a relative import"
            found |= {f"{node.module}.{alias.name}" for alias in node.names}
    return found


def command(*arguments: str) -> subprocess.CompletedProcess[str]:
    words = [sys.executable, "-m", "benchmarks", *arguments]
    return subprocess.run(words, cwd=report.ROOT, capture_output=True, text=True, check=False)


def test_the_command_lists_every_benchmark() -> None:
    assert {line.partition(" ")[0] for line in command().stdout.splitlines()} >= NAMES


def test_the_command_passes_on_arguments_and_the_exit_code() -> None:
    done = command("model_control", "--no-store", "missing")
    assert done.returncode == 2 and "no such row: missing" in done.stderr


@pytest.mark.parametrize("name", ["failover", "alerting"])
def test_a_removed_benchmark_fails_and_names_the_gate(name: str) -> None:
    done = command(name, "--continue")
    (line,) = done.stderr.splitlines()
    assert done.returncode == 1 and "make gate STAGE=faults" in line


def test_no_file_shadows_a_module_for_a_script_that_is_run_by_path() -> None:
    assert not {path.stem for path in BENCHMARKS.glob("*/*.py")} & {*sys.stdlib_module_names, "lab", "tests"}


def test_the_model_stub_needs_only_the_standard_library() -> None:
    assert {name.partition(".")[0] for name in imports(BENCHMARKS / "common/model_stub.py")} <= sys.stdlib_module_names


@pytest.mark.parametrize("name", sorted(NAMES - set(IN_RUNTIME_VENV)))
def test_a_benchmark_can_be_imported(name: str) -> None:
    importlib.import_module(f"benchmarks.{name}.__main__")


def test_the_first_run_creates_its_results(tmp_path: Path) -> None:
    directory = tmp_path / "benchmarks/new"
    assert report.kept(directory) == {}
    report.keep(directory, {"row": 1}, report.table(["a", "b", "c"], [[1, None, None], [2, None, 0]]))
    assert (
        (directory / "results.md").read_text(encoding="utf-8").endswith("| a | c |\n|---|---|\n| 1 | – |\n| 2 | 0 |\n")
    )
    assert report.kept(directory) == {"row": 1}
