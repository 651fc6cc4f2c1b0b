"""What Patroni is told of the slot that the way back needs."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.migration import patroni
from ansible_collections.sutazai.platform.plugins.module_utils.migration.postgresql_sides import Stopped

PATRONI: dict[str, Any] = {
    "members": {"one": "10.0.0.1", "two": "10.0.0.2"},
    "port": 8008,
    "timeout_seconds": 5,
    "username": "",
    "password": "",
}


@pytest.fixture
def told(monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, Any]]:
    """The second member answers, the first doesn't."""
    found: list[tuple[str, Any]] = []

    def ask(_self: Any, name: str, path: str, method: str, body: Any) -> tuple[Any, str]:
        assert (path, method) == ("/config", "PATCH")
        found.append((name, body))
        return (None, "no answer") if name == "one" else ({}, "")

    monkeypatch.setattr(patroni.Rest, "ask", ask)
    return found


def test_the_slot_is_kept_on_every_member_and_given_up_again(told: list[tuple[str, Any]]) -> None:
    patroni.Slots(PATRONI, "application").keep("back")
    patroni.Slots(PATRONI, "application").let_go("back")
    slot = {"type": "logical", "database": "application", "plugin": "pgoutput"}
    assert [body for name, body in told if name == "two"] == [{"slots": {"back": slot}}, {"slots": {"back": None}}]


def test_nobody_who_takes_it_is_an_error(told: list[tuple[str, Any]]) -> None:
    alone = {**PATRONI, "members": {"one": "10.0.0.1"}}
    with pytest.raises(Stopped, match="one: no answer"):
        patroni.Slots(alone, "application").keep("back")


def test_without_patroni_nobody_is_told(told: list[tuple[str, Any]]) -> None:
    patroni.Slots(None, "application").keep("back")
    assert told == []


def test_standbys_that_may_take_over_have_to_have_the_slot(monkeypatch: pytest.MonkeyPatch) -> None:
    members = [
        {"name": "one", "role": "leader"},
        {"name": "two", "role": "sync_standby"},
        {"name": "three", "role": "replica"},
        {"name": "reports", "role": "replica", "tags": {"nofailover": True}},
        {"name": "far", "role": "replica", "tags": {"failover_priority": 0}},
    ]
    monkeypatch.setattr(patroni.Rest, "ask", lambda *_given: ({"members": members}, ""))
    answers = [[("two",)], [("two",), ("three",)]]
    slots = patroni.Slots(PATRONI, "application")
    assert slots.standbys() == ["two", "three"]
    slots.wait_for_standbys(SimpleNamespace(rows=lambda _query: answers.pop(0)))
    assert not answers
    monkeypatch.setattr(patroni, "WAIT_SECONDS", 0)
    with pytest.raises(Stopped, match="is missing on three after"):
        slots.wait_for_standbys(SimpleNamespace(rows=lambda _query: [("two",)]))
