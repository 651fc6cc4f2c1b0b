"""Where a benchmark's results are kept: what was measured for programs, and a page for people."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any


def kept(directory: Path) -> dict[str, Any]:
    """The rows of earlier runs."""
    path = directory / "runs.json"
    return dict(json.loads(path.read_text(encoding="utf-8"))) if path.exists() else {}


def keep(directory: Path, runs: Any, page: str) -> None:
    directory.mkdir(parents=True, exist_ok=True)
    (directory / "runs.json").write_text(json.dumps(runs, indent=1) + "\n", encoding="utf-8")
    (directory / "README.md").write_text(page, encoding="utf-8")
