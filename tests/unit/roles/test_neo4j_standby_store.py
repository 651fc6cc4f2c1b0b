"""The base copy of Neo4j's primary."""

from __future__ import annotations

import importlib
import sys

import pytest

from tests.unit.roles.rendering import ROLES


@pytest.mark.parametrize("zeros", [0, 3_000_000])
@pytest.mark.parametrize("entries", [b"header".ljust(128, b"\0"), b"entry\0" * 300_000], ids=["header", "entries"])
def test_the_standby_notices_the_next_write_to_a_preallocated_log(entries, zeros, tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(ROLES.parent / "programs")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    store = importlib.import_module("neo4j_standby.store").Store(str(tmp_path), "graph-1")
    name = "transactions/neo4j/neostore.transaction.db.0"
    (store.data / name).parent.mkdir(parents=True)
    (store.data / name).write_bytes(entries + bytes(zeros))
    store.create()
    store.create_base()
    content = (store.base / name).read_bytes()
    assert content.startswith(entries)
    assert len(content) - len(entries) < importlib.import_module("neo4j_standby.peer").OVERLAP
    assert store.extend_base()
