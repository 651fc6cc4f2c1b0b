"""LiteLLM as a library."""

from functools import partial
from typing import Any

import litellm
from task import QUESTION, TEXTS, TOKENS, WEATHER, Place, run, user, weather

complete = partial(litellm.completion, model="openai/default", max_tokens=TOKENS, max_retries=0)


def chat() -> Any:
    return complete(messages=user(QUESTION)).choices[0].message.content


def stream() -> Any:
    return [each.choices[0].delta.content or "" for each in complete(messages=user(QUESTION), stream=True)]


def tools() -> Any:
    functions = [{"type": "function", "function": {"name": "weather", "parameters": Place.model_json_schema()}}]
    message = complete(messages=user(WEATHER), tools=functions, tool_choice="required").choices[0].message
    (call,) = message.tool_calls
    output = weather(Place.model_validate_json(call.function.arguments).city)
    messages = [*user(WEATHER), message, {"role": "tool", "tool_call_id": call.id, "content": output}]
    return complete(messages=messages, tools=functions, tool_choice="none").choices[0].message.content


def structured() -> Any:
    response = complete(messages=user(QUESTION), response_format=Place)
    return Place.model_validate_json(response.choices[0].message.content)


def embeddings() -> Any:
    return [each["embedding"] for each in litellm.embedding(model="openai/default", input=TEXTS).data]


run(chat, stream, tools, structured, embeddings)
