"""What Patroni is told of the slot that the way back needs."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import Stopped
from ansible_collections.sutazai.platform.plugins.modules import migration_postgresql

GIVEN: dict[str, Any] = {
    "new": {"database": "application"},
    "patroni": {
        "members": {"one": "10.0.0.1", "two": "10.0.0.2"},
        "port": 8008,
        "timeout_seconds": 5,
        "username": "",
        "password": "",
    },
}


@pytest.fixture
def told(monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, Any]]:
    """The second member answers, the first doesn't."""
    found: list[tuple[str, Any]] = []

    def ask(_self: Any, name: str, path: str, method: str, body: Any) -> tuple[Any, str]:
        assert (path, method) == ("/config", "PATCH")
        found.append((name, body))
        return (None, "no answer") if name == "one" else ({}, "")

    monkeypatch.setattr(migration_postgresql.Rest, "ask", ask)
    return found


def test_the_slot_is_kept_on_every_member_and_given_up_again(told: list[tuple[str, Any]]) -> None:
    migration_postgresql.keep_slot(GIVEN, "back", True)
    migration_postgresql.keep_slot(GIVEN, "back", False)
    slot = {"type": "logical", "database": "application", "plugin": "pgoutput"}
    assert [body for name, body in told if name == "two"] == [{"slots": {"back": slot}}, {"slots": {"back": None}}]


def test_nobody_who_takes_it_is_an_error(told: list[tuple[str, Any]]) -> None:
    alone = {**GIVEN, "patroni": {**GIVEN["patroni"], "members": {"one": "10.0.0.1"}}}
    with pytest.raises(Stopped, match="one: no answer"):
        migration_postgresql.keep_slot(alone, "back", True)


def test_without_patroni_nobody_is_told(told: list[tuple[str, Any]]) -> None:
    migration_postgresql.keep_slot({**GIVEN, "patroni": None}, "back", True)
    assert told == []
