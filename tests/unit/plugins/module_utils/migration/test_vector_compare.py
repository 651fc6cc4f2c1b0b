"""Which copies of a vector collection count as the same."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration.vector_compare import compare
from ansible_collections.sutazai.platform.plugins.module_utils.migration.vector_store import Record

SETTINGS = {"config": {"space": "cosine"}, "metadata": {}, "indexes": {}, "aliases": [], "dimension": 2}
RECORD = Record("a", [0.5, 1.0], {"page": 1})


def store(*records: Record, name: str = "notes", **settings: object) -> Any:
    return SimpleNamespace(
        names=lambda: [name],
        settings=lambda _name: SETTINGS | settings,
        ids=lambda _name: [record.id for record in records],
        pages=lambda _name: [list(records)],
        get=lambda _name, ids: [record for record in records if record.id in ids],
    )


FAULTY = {
    "missing record": store(),
    "additional record": store(RECORD, RECORD._replace(id="b")),
    "changed vector": store(RECORD._replace(vector=[0.5, 1.0001])),
    "shorter vector": store(RECORD._replace(vector=[0.5])),
    "changed value": store(RECORD._replace(content={"page": 2})),
    "changed type": store(RECORD._replace(content={"page": True})),
    "additional field": store(RECORD._replace(content={"page": 1, "line": 1})),
    "distance function": store(RECORD, config={"space": "l2"}),
    "alias": store(RECORD, aliases=["other"]),
    "dimension": store(RECORD, dimension=3),
}


@pytest.mark.parametrize("fault", FAULTY)
def test_a_faulty_copy_is_different(fault: str) -> None:
    assert not compare(store(RECORD), FAULTY[fault], "notes", back=False).same


def test_an_empty_collection_needs_a_copy_too() -> None:
    assert not compare(store(), store(name="other"), "notes", back=False).same


def test_rounding_and_a_newer_servers_settings_are_no_difference() -> None:
    copy = store(RECORD._replace(vector=[0.5, 1.0000001]), config={"space": "cosine", "new": 1})
    assert compare(store(RECORD), copy, "notes", back=False).same
