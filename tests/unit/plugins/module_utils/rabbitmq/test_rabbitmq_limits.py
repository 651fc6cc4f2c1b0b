"""Which policy changes need consent because they can delete stored messages."""

from __future__ import annotations

import itertools
from types import SimpleNamespace

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq import limits

QUEUE = {"vhost": "/", "name": "jobs", "type": "quorum", "policy": "p"}
TEN, REJECT = {"max-length": 10}, {"overflow": "reject-publish"}


def policy(definition, name="p", to="queues", **more):
    fixed = {"vhost": "/", "pattern": "^jo", "priority": 0, "state": "present"}
    return {**fixed, "name": name, "definition": definition, "apply-to": to, "apply_to": to, **more}


LOW, EXEMPT = policy(TEN, "low", priority=-1), policy({"delivery-limit": 5})
CASES = {
    **{f"new {key}": ({}, [], [policy({key: 0})], [f"{key} 0"]) for key in limits.QUEUE_LIMITS},
    "lowered": ({}, [policy({"max-length": 11})], [policy(TEN)], ["max-length 10"]),
    "raised": ({}, [policy({"max-length": 9})], [policy(TEN)], []),
    "above the argument": ({"arguments": {"x-max-length": 9}}, [], [policy(TEN)], []),
    "rejects": ({}, [], [policy(TEN | REJECT)], []),
    "no longer rejects": ({}, [policy(TEN | REJECT)], [policy(TEN)], ["max-length 10"]),
    "other queues": ({}, [], [policy(TEN, vhost="x"), policy(TEN, pattern="x"), policy(TEN, to="streams")], []),
    "overridden": ({}, [EXEMPT], [LOW], []),
    "overridden too late": ({}, [], [LOW, EXEMPT], ["max-length 10"]),
    "override removed": ({}, [EXEMPT, LOW], [policy(None, state="absent")], ["max-length 10"]),
    "override unsupported": ({}, [policy({"ha-mode": "all"})], [LOW], ["max-length 10"]),
    "equal priority": ({}, [EXEMPT], [policy(TEN, "q")], ["max-length 10"]),
    "PCRE escape": ({}, [], [policy(TEN, pattern=r"\Qjobs\E")], ["max-length 10"]),
    "POSIX class": ({}, [], [policy(TEN, pattern="[[:alpha:]]")], ["max-length 10"]),
    "stream": ({"type": "stream"}, [policy({"max-age": "1D"})], [policy({"max-age": "2h"})], ["max-age 2h"]),
}


@pytest.mark.parametrize(("queue", "live", "wanted", "expected"), CASES.values(), ids=CASES)
def test_stricter_limits(queue, live, wanted, expected):
    assert limits.stricter_limits(QUEUE | queue, live, wanted) == expected


@pytest.mark.parametrize(("later", "error"), [(7, "holds 7 messages"), (None, "an unknown number"), (0, "")])
def test_a_count_of_zero_may_be_stale(monkeypatch, later, error):
    counts = iter([0] * 7)
    monkeypatch.setattr(limits, "all_queues", lambda _: [QUEUE | {"messages": next(counts, later)}])
    monkeypatch.setattr(limits, "time", SimpleNamespace(monotonic=itertools.count().__next__, sleep=lambda _: None))
    found = limits.message_loss(None, [], [policy(TEN)], ["other"])
    assert error in found
    assert found.endswith("-e rabbitmq_accept_message_loss=jobs,other") is bool(error)


def test_unchanged_policies_need_no_request():
    assert limits.message_loss(None, [policy(TEN)], [policy(TEN)], []) == ""
