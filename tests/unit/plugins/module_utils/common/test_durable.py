"""The order of flushes and renames. tests/e2e/virtual_machine.py cuts the power."""

from __future__ import annotations

import errno
import os
from pathlib import Path

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable


def test_a_tree_is_flushed_before_its_rename_and_its_parent_afterwards(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "incoming").mkdir()
    (tmp_path / "incoming/file").touch()
    (tmp_path / "incoming/link").symlink_to("missing")
    flushed = []

    def record(descriptor: int) -> None:
        flushed.append((Path(f"/proc/self/fd/{descriptor}").readlink().name, (tmp_path / "final").exists()))

    monkeypatch.setattr(os, "fsync", record)
    durable.replace(tmp_path / "incoming", tmp_path / "final")
    assert flushed == [("file", False), ("incoming", False), (tmp_path.name, True)]


def test_a_failed_flush_leaves_only_the_old_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(_descriptor: int) -> None:
        raise OSError(errno.ENOSPC, "No space left")

    durable.write(tmp_path / "file", "old", 0o640)
    monkeypatch.setattr(os, "fsync", fail)
    with pytest.raises(OSError, match="No space left"):
        durable.write(tmp_path / "file", "new")
    assert [(path.read_text(), path.stat().st_mode & 0o777) for path in tmp_path.iterdir()] == [("old", 0o640)]
