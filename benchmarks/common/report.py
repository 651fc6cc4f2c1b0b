"""Where benchmarks write their progress, logs and results."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
LOGS = ROOT / ".cache" / "benchmarks"


def say(text: str) -> None:
    print(f"{datetime.now(UTC):%H:%M:%S} {text}", flush=True)


def table(header: Sequence[str], rows: Iterable[Sequence[object]]) -> str:
    """A Markdown table. None is a missing value, and a column without any value is left out."""
    body = list(rows)
    columns = [index for index in range(len(header)) if any(row[index] is not None for row in body)]
    cells = [["–" if row[index] is None else str(row[index]) for index in columns] for row in (header, *body)]
    lines = [f"| {' | '.join(row)} |" for row in cells]
    return "\n".join([lines[0], "|---" * len(columns) + "|", *lines[1:]]) if body else ""


def paragraphs(*texts: str) -> str:
    return "\n\n".join(filter(None, texts))


def kept(directory: Path) -> dict[str, Any]:
    """The rows of earlier runs."""
    path = directory / "runs.json"
    return dict(json.loads(path.read_text(encoding="utf-8"))) if path.exists() else {}


def keep(directory: Path, runs: Any, results: str) -> None:
    """Writes the raw figures to runs.json, and their tables to results.md."""
    directory.mkdir(parents=True, exist_ok=True)
    (directory / "runs.json").write_text(json.dumps(runs, indent=1) + "\n", encoding="utf-8")
    measured = f"Last run on {datetime.now(UTC):%Y-%m-%d}, on one machine with {os.cpu_count()} CPU cores."
    (directory / "results.md").write_text(paragraphs(measured, results) + "\n", encoding="utf-8")
    say(f"The results are in {directory / 'results.md'}.")
