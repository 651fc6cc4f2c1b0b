"""The command line of a benchmark that has named rows and runs on the three-host lab."""

from __future__ import annotations

import argparse
import json
import signal
import time
import traceback
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from benchmarks.common.model_lab import ModelLab
from benchmarks.common.report import keep, kept, say

Row = Callable[[ModelLab, argparse.Namespace], dict[str, Any]]


def run_rows(
    parser: argparse.ArgumentParser,
    rows: Mapping[str, Row],
    directory: Path,
    page: Callable[[dict[str, Any]], str],
    rounds: int = 3,
) -> None:
    """A failed row keeps its stored result, and the next rows still run."""
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"any of {', '.join(rows)}")
    parser.add_argument("--rounds", type=int, default=rounds, help="rounds of each measurement")
    parser.add_argument("--no-store", action="store_true", help="only print the results")
    options = parser.parse_args()
    if unknown := set(options.rows) - set(rows):
        parser.error(f"no such row: {', '.join(sorted(unknown))}")
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the lab is restored
    lab, failed = ModelLab(), []
    for name in options.rows or rows:
        say(f"Row {name}")
        began = time.monotonic()
        try:
            result = {name: rows[name](lab, options)}
            say(f"Row {name} took {time.monotonic() - began:.0f} s: {json.dumps(result[name])}")
            print(f"\n{page(result)}\n", flush=True)
        except Exception:
            traceback.print_exc()
            failed.append(name)
            continue
        if not options.no_store:
            runs = kept(directory) | result
            keep(directory, runs, page(runs))
    if failed:
        raise SystemExit(f"These rows failed: {', '.join(failed)}")
