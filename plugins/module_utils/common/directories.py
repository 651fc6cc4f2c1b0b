# Apache License 2.0 (see LICENSE)
"""Creating directories whose permissions do not depend on the login's umask."""

from __future__ import annotations

import os
from pathlib import Path

from . import durable


def make_directories(path: str, mode: int = 0o755) -> None:
    """Create the directory with this mode, and missing parents with 0755 so that daemons can traverse them."""
    missing = [directory for directory in (Path(path), *Path(path).parents) if not directory.exists()]
    previous = os.umask(0o022)
    try:
        os.makedirs(path, mode=mode, exist_ok=True)
    finally:
        os.umask(previous)
    for directory in missing:
        durable.sync(directory.parent)
