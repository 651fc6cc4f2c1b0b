"""No body, query, path or header gives a 5xx, a large error or a task that a worker cannot run. The seed is fixed."""

from __future__ import annotations

import json
from urllib.parse import quote, urlencode

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st
from in_process import InProcessAgent

from sutazai_runtime.agent.model_api.ollama import context

AGENT = InProcessAgent()
SEEDED = settings(derandomize=True, database=None, max_examples=40, suppress_health_check=list(HealthCheck))
CHAT, UUID = "/v1/chat/completions", "6f2c1a5e-8d0b-4c57-9a43-2b1e7f0c9d11"
OLLAMA = "/v1/ollama/api"
WHOSE = {"tenant_id": 42, "agent_id": "agent-1", "task_id": UUID}
MESSAGES = [{"role": "system", "content": "a"}, {"role": "user", "content": [{"type": "text", "text": "b"}]}]
OPTIONS = {"temperature": 1, "top_p": 1, "seed": 1, "stop": ["z"], "max_tokens": 9, "max_completion_tokens": 9}
STREAM = {"stream": True, "stream_options": {"include_usage": True}}
FUNCTION, CALL = {"name": "f", "parameters": {}}, {"name": "f", "arguments": "{}"}
VALID = {
    "/v1/tasks": {**WHOSE, "prompt": "a", "recall": 1},
    CHAT: {
        "messages": [
            *MESSAGES,
            {"role": "assistant", "tool_calls": [{"id": "c", "function": CALL}]},
            {"role": "tool", "tool_call_id": "c", "content": "d"},
        ],
        "model": "default",
        "n": 1,
        "tools": [{"type": "function", "function": FUNCTION}],
        "tool_choice": {"type": "function", "function": {"name": "f"}},
        "response_format": {"type": "json_schema", "json_schema": {"schema": {}}},
        **OPTIONS,
        **STREAM,
    },
    "/v1/responses": {
        "input": [
            {"role": "user", "content": [{"type": "input_text", "text": "a"}]},
            {"type": "function_call", "call_id": "c", **CALL},
            {"type": "function_call_output", "call_id": "c", "output": "d"},
        ],
        "tools": [{"type": "namespace", "name": "n", "tools": [{"type": "function", **FUNCTION}]}],
        "top_k": 1,
        "repetition_penalty": 1,
        "chat_template_kwargs": {"a": 1},
        "text": {"format": {"type": "json_schema", "schema": {}}},
        "stream": True,
    },
    "/v1/messages": {
        "messages": [
            {"role": "assistant", "content": [{"type": "tool_use", "id": "c", "name": "f", "input": {"a": 1}}]},
            {"role": "user", "content": [{"type": "tool_result", "tool_use_id": "c", "content": "d"}]},
        ],
        "system": "a",
        "max_tokens": 9,
        "stop_sequences": ["z"],
        "tools": [{"name": "f", "input_schema": {}}],
        "tool_choice": {"type": "tool", "name": "f"},
        "thinking": {"type": "enabled"},
        "stream": True,
    },
    "/v1/completions": {"prompt": ["a"], "echo": False, **STREAM},
    "/v1/embeddings": {"input": ["a", "b"], "model": "default", "encoding_format": "float"},
    f"{OLLAMA}/chat": {
        "messages": [
            {"role": "assistant", "thinking": "a", "tool_calls": [{"function": {"name": "f", "arguments": {"a": 1}}}]},
            {"role": "tool", "tool_name": "f", "content": "d", "images": []},
        ],
        "tools": [{"function": FUNCTION}],
        "options": {"temperature": 1, "top_k": 1, "seed": 1, "stop": ["z"], "num_predict": 9, "presence_penalty": 1},
        "format": {"type": "object"},
        "think": False,
    },
    f"{OLLAMA}/generate": {"prompt": "a", "system": "b", "context": context.encoded([]), "raw": False, "stream": False},
    f"{OLLAMA}/embed": {"input": ["a", "b"], "model": "default", "dimensions": 1},
    f"{OLLAMA}/embeddings": {"prompt": "a"},
    f"{OLLAMA}/show": {"model": "default"},
    f"{OLLAMA}/pull": {"name": "default"},
    "/v1/memory/passages": {**WHOSE, "passages": [{"id": "a", "text": "a"}, {"text": "b"}]},
    "/v1/memory/search": {**WHOSE, "prompt": "a", "limit": 1},
    "/v1/memory/forget": WHOSE,
    "/v1/erasures": {"tenant_id": 42, "agent_id": "agent-1"},
}
HEADERS = [
    *("X-Tenant-Id", "X-Agent-Id", "Idempotency-Key", "Last-Event-ID", "Prefer", "X-Edge-Request-Id"),
    *("Content-Length", "Content-Type", "Host", "Traceparent"),
]
QUERIES = [
    ("GET", "/v1/history"),
    ("GET", "/v1/history/export"),
    ("DELETE", "/v1/history"),
    ("GET", f"/v1/tasks/{UUID}"),
]

ODD_TEXTS = ["", "\0", "a\0b", "\ud800", "a\udfff", "nan", "-inf", "-1", "²", "[", "9" * 5000, "0" * 5000 + "1", UUID]
ODD_VALUES = [*ODD_TEXTS, float("nan"), float("inf"), 1e308, -1, 0, 2**31, 2**64, 10**400, None, True, [], [{}] * 2000]
texts = st.sampled_from(ODD_TEXTS) | st.text(st.characters(exclude_categories=()))
values = st.recursive(
    st.sampled_from(ODD_VALUES) | texts | st.integers() | st.floats(),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(texts, inner, max_size=3),
    max_leaves=4,
)


def places(value, place=()):
    yield place
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, item in items:
        yield from places(item, (*place, key))


def replaced(value, place, new):
    if not place:
        return new
    copy = value.copy()
    copy[place[0]] = replaced(value[place[0]], place[1:], new)
    return copy


def check(method, url, **more):
    response = AGENT.send(method=method, url=url, **more)
    assert response.status_code in (200, 202) or 400 <= response.status_code < 500, response.text
    if response.status_code >= 400:
        if url.startswith(OLLAMA):
            assert isinstance(response.json()["error"], str)
        else:
            assert "detail" in response.json() or "message" in response.json()["error"]
        assert len(response.content) < 4096
        assert not AGENT.service.submitted
    return response


def octets(text):
    return text.encode(errors="surrogatepass")


def test_each_route_with_a_body_is_covered():
    assert {route.path for route in AGENT.app.routes if "POST" in route.methods} == set(VALID)


@pytest.mark.parametrize("path", VALID)
def test_each_odd_value_in_each_field(path):
    assert check("POST", path, json=VALID[path]).status_code == 200
    for place in places(VALID[path]):
        for value in ODD_VALUES:
            check("POST", path, content=json.dumps(replaced(VALID[path], place, value)))


@pytest.mark.parametrize("path", VALID)
@SEEDED
@given(data=st.data())
def test_any_value_in_any_field_and_any_further_field(path, data):
    body = {**VALID[path], **data.draw(st.dictionaries(texts, values, max_size=1))}
    place = data.draw(st.sampled_from(list(places(body))))
    check("POST", path, content=json.dumps(replaced(body, place, data.draw(values))))


@SEEDED
@given(st.sampled_from(list(VALID)), st.integers(0, 300), st.integers(0, 9), st.binary() | texts.map(octets))
def test_any_bytes_in_a_body(path, start, length, inserted):
    body = json.dumps(VALID[path]).encode()
    check("POST", path, content=body[:start] + inserted + body[start + length :])


@pytest.mark.parametrize("name", HEADERS)
@settings(SEEDED, max_examples=20)
@given(st.lists(texts.map(octets) | st.binary(), min_size=1, max_size=2))
def test_any_header(name, given_values):
    headers = [(name.encode(), value) for value in given_values]
    for path in (CHAT, "/v1/tasks", "/v1/nothing"):
        check("POST", path, json=VALID.get(path), headers=headers)


@pytest.mark.parametrize(("method", "path"), QUERIES)
@SEEDED
@given(st.lists(st.tuples(st.sampled_from([*WHOSE, "limit", "before"]) | texts, texts), max_size=3), st.booleans())
def test_any_query(method, path, pairs, with_tenant):
    query = [("tenant_id", "42")] * with_tenant + pairs
    check(method, f"{path}?{urlencode(query, errors='surrogatepass')}")


@SEEDED
@given(st.sampled_from(["GET", "POST", "PUT"]), st.sampled_from(["/v1/", "/v1/tasks/", "/v1/history/"]), texts)
def test_any_path(method, prefix, rest):
    check(method, prefix + quote(octets(rest)))
