"""Tools and structured output with the lab's real model, through the edge."""

from __future__ import annotations

import json

import pytest

from tests.e2e.test_ollama import MODEL

pytestmark = pytest.mark.hosts("ollama")

SCHEMA = {
    "type": "object",
    "properties": {"city": {"enum": ["Paris", "Rome"]}},
    "required": ["city"],
    "additionalProperties": False,
}
VALID = [{"city": "Paris"}, {"city": "Rome"}]


def output(edge, **fields) -> dict:
    status, body = edge.request(
        "POST", "/v1/responses", {"model": MODEL, "input": "Weather in Paris?", "max_output_tokens": 100, **fields}
    )
    assert status == 200, body
    (item,) = json.loads(body)["output"]
    return item


def test_a_required_tool_is_called_with_valid_arguments(edge):
    call = output(edge, tools=[{"type": "function", "name": "weather", "parameters": SCHEMA}], tool_choice="required")
    assert call["name"] == "weather" and json.loads(call["arguments"]) in VALID


def test_the_output_matches_its_schema(edge):
    message = output(edge, text={"format": {"type": "json_schema", "name": "place", "schema": SCHEMA}})
    assert json.loads(message["content"][0]["text"]) in VALID
