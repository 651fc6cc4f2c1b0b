"""Print preflight's message for each invalid input in its unit tests. Needs no lab.

.venv/bin/python -m benchmarks.preflight > benchmarks/preflight/README.md
"""

from __future__ import annotations

import argparse
import importlib.util
import pathlib
import sys
import tempfile
from collections.abc import Sequence
from types import ModuleType

from benchmarks.common.report import ROOT

HEADER = ("| input | message | where | remedy |", "|---|---|---|---|")
INTRODUCTION = """\
# Preflight messages

Each row starts from a valid platform, makes one input invalid, and shows the message that [preflight](../../docs/start/install.md#preflight-checks) prints.
The same cases run as unit tests. To regenerate this page, run `.venv/bin/python -m benchmarks.preflight > benchmarks/preflight/README.md`.
"""


def load(path: str) -> ModuleType:
    spec = importlib.util.spec_from_file_location(pathlib.Path(path).stem, ROOT / path)
    assert spec and spec.loader
    module = importlib.util.module_from_spec(spec)
    sys.modules[spec.name] = module
    spec.loader.exec_module(module)
    return module


def row(title: str, problems: Sequence[object]) -> str:
    parts = ["<br>".join(getattr(problem, part) for problem in problems) for part in ("what", "where", "remedy")]
    return "| " + " | ".join(text.replace("|", "\\|").replace("\n", "<br>") for text in (title, *parts)) + " |"


def main() -> None:
    argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter).parse_args()
    load("tests/conftest.py")
    inventories = load("tests/unit/plugins/module_utils/preflight/test_preflight_messages.py")
    hosts = load("tests/unit/plugins/module_utils/preflight/test_preflight_hosts.py")
    print(INTRODUCTION, "## Inventory checks\n", *HEADER, sep="\n")
    for case in inventories.CASES:
        with tempfile.TemporaryDirectory() as directory:
            files = inventories.sound()
            case.change(files)
            problems, warnings = inventories.run(files, pathlib.Path(directory))
        print(row(case.title + (" (a warning)" if case.warning else ""), warnings if case.warning else problems))
    print("\n## Host checks\n", *HEADER, sep="\n")
    for case in hosts.CASES:
        print(row(case[0], hosts.found_in(case)))


if __name__ == "__main__":
    main()
