"""Repeated keys in a JSON body."""

from __future__ import annotations

import asyncio

import pytest
from starlette.requests import Request

from sutazai_runtime.agent.body import body_of
from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.settings import AgentSettings


def read(text):
    async def receive():
        return {"type": "http.request", "body": text.encode()}

    return asyncio.run(body_of(Request({"type": "http", "headers": []}, receive), AgentSettings()))


@pytest.mark.parametrize(
    "text",
    [
        '{"tenant_id": 1, "tenant_id": 2}',
        '{"a": 0, "tenant_id": 1, "b": 0, "tenant\\u005fid": 1, "c": 0}',
        '{"a": [{"tenant_id": 1, "tenant_id": 2}]}',
    ],
)
def test_a_repeated_key_is_rejected(text):
    with pytest.raises(Problem, match="repeats the key tenant_id") as raised:
        read(text)
    assert raised.value.status == 400


def test_different_objects_can_have_the_same_key():
    assert read('{"a": [{"a": 1}, {"a": 2}, {}]}') == {"a": [{"a": 1}, {"a": 2}, {}]}
