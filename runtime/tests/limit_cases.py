"""For each limit, a request of any size in that limit's unit."""

from __future__ import annotations

import json
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from sutazai_runtime.agent import parsing
from sutazai_runtime.agent.model_api import fields
from sutazai_runtime.agent.settings import Limits

CHAT, EMBEDDINGS, TASKS = "/v1/chat/completions", "/v1/embeddings", "/v1/tasks"
WHOSE = {"tenant_id": 42, "agent_id": "agent-1"}
MESSAGE = {"role": "user", "content": "a"}
DEFAULTS = Limits.model_construct()
#: The keyword arguments of httpx's `request`.
Request = dict[str, Any]


@dataclass(frozen=True)
class Case:
    name: str
    limit: int
    refusal: int
    request: Callable[[int], Request]
    #: The field of `Limits`, if the limit is configurable.
    setting: str = ""


def post(path: str, body: object, length: int = 0, **more: Any) -> Request:
    content = json.dumps(body, separators=(",", ":")).ljust(length).encode()
    return {"method": "POST", "url": path, "content": content, **more}


def chat(**fields: object) -> Request:
    return post(CHAT, {"messages": [MESSAGE], **fields})


def nested(depth: int) -> Request:
    inner = "[" * (depth - 1) + "]" * (depth - 1)
    return {**chat(), "content": f'{{"messages":[{json.dumps(MESSAGE)}],"ignored":{inner}}}'.encode()}


def configurable(setting: str, refusal: int, request: Callable[[int], Request], field: str = "") -> Case:
    return Case(f"agent_{setting} {field}".strip(), getattr(DEFAULTS, setting), refusal, request, setting)


CASES = [
    configurable("max_body_bytes", 413, lambda n: post(TASKS, {**WHOSE, "prompt": "a"}, n)),
    # The body has six values without the zeros.
    configurable("max_json_values", 413, lambda n: chat(ignored=[0] * (n - 6))),
    configurable("max_json_depth", 400, nested),
    configurable("max_string_characters", 422, lambda n: post(TASKS, {**WHOSE, "prompt": "a" * n})),
    configurable("max_messages", 400, lambda n: chat(messages=[MESSAGE] * n)),
    configurable(
        "max_message_parts",
        400,
        lambda n: chat(messages=[MESSAGE, {"role": "user", "content": [{"type": "text", "text": "a"}] * n}]),
    ),
    configurable("max_stop_sequences", 400, lambda n: chat(stop=["z"] * n)),
    configurable("max_embedding_inputs", 400, lambda n: post(EMBEDDINGS, {"input": ["a"] * n})),
    configurable(
        "max_passages",
        422,
        lambda n: post("/v1/memory/passages", {**WHOSE, "passages": [{"text": str(each)} for each in range(n)]}),
    ),
    configurable(
        "max_search_results", 422, lambda n: post("/v1/memory/search", {**WHOSE, "prompt": "a", "limit": n}), "(limit)"
    ),
    configurable("max_search_results", 422, lambda n: post(TASKS, {**WHOSE, "prompt": "a", "recall": n}), "(recall)"),
    configurable(
        "max_history_page_tasks", 422, lambda n: {"method": "GET", "url": f"/v1/history?tenant_id=42&limit={n}"}
    ),
    Case("Keys of an object", parsing.MAX_OBJECT_KEYS, 400, lambda n: chat(ignored=dict.fromkeys(range(n), 0))),
    Case("Characters of a stop sequence", fields.MAX_STOP_CHARACTERS, 400, lambda n: chat(stop="z" * n)),
    Case(
        "Tools",
        fields.MAX_TOOLS,
        400,
        lambda n: chat(tools=[{"type": "function", "function": {"name": f"f{each}"}} for each in range(n)]),
    ),
    Case("`temperature`", fields.MAX_TEMPERATURE, 400, lambda n: chat(temperature=n)),
    Case("`max_tokens`", fields.MAX_TOKENS, 400, lambda n: chat(max_tokens=n)),
    Case("Magnitude of an integer", parsing.MAX_INTEGER, 400, lambda n: chat(seed=n)),
    Case(
        "Characters of a header",
        parsing.MAX_HEADER_CHARACTERS,
        400,
        lambda n: {**chat(), "headers": {"Idempotency-Key": "k" * n}},
    ),
    Case(
        "Bytes of a query",
        parsing.MAX_QUERY_BYTES,
        414,
        lambda n: {"method": "GET", "url": f"{TASKS}/{'0' * 32}?" + "ignored=".ljust(n, "a")},
    ),
]
