"""`python -m benchmarks` lists the benchmarks, and `python -m benchmarks NAME ...` runs one."""

from __future__ import annotations

import argparse
import ast
import os
import sys
from pathlib import Path

from benchmarks.common.report import ROOT
from tests.tools import runtime

#: These benchmarks import the runtime package and its dependencies.
IN_RUNTIME_VENV = ("agent_growth", "memory_search")
#: Former benchmarks, whose figures the gate reports.
IN_GATE = ("failover", "alerting")


def summaries() -> dict[str, str]:
    """The first line of each benchmark's docstring, by name."""
    return {
        path.parent.name: (ast.get_docstring(ast.parse(path.read_bytes())) or "").partition("\n")[0]
        for path in sorted(Path(__file__).parent.glob("*/__main__.py"))
    }


def main() -> None:
    if sys.argv[1:] and sys.argv[1] in IN_GATE:
        sys.exit(f"The benchmark {sys.argv[1]} was removed. Run `make gate ONLY=faults`, which reports these figures.")
    known = summaries()
    parser = argparse.ArgumentParser(
        prog="python -m benchmarks",
        description="\n".join(f"{name:18} {summary}" for name, summary in known.items()),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("name", nargs="?", choices=known, metavar="NAME", help="the benchmark to run")
    parser.add_argument("arguments", nargs=argparse.REMAINDER, help="the benchmark's arguments; see NAME --help")
    given = parser.parse_args()
    if not given.name:
        parser.print_help()
        return
    python = sys.executable
    if given.name in IN_RUNTIME_VENV:
        runtime.venv()
        python = str(runtime.PYTHON)
        os.environ["PYTHONPATH"] = str(ROOT / "runtime/src")
    command = [python, "-m", f"benchmarks.{given.name}", *given.arguments]
    os.execv(python, command)  # noqa: S606 signals must reach the benchmark, which restores the lab


if __name__ == "__main__":
    main()
