"""OpenAI's Python package with the Responses API, which its first example uses."""

from typing import Any

import openai
from task import QUESTION, TEXTS, TOKENS, WEATHER, Place, run, user, weather

client = openai.OpenAI(max_retries=0)
MODEL: dict[str, Any] = {"model": "default", "max_output_tokens": TOKENS}


def chat() -> Any:
    return client.responses.create(**MODEL, input=QUESTION).output_text


def stream() -> Any:
    with client.responses.stream(**MODEL, input=QUESTION) as events:
        return [each.delta for each in events if each.type == "response.output_text.delta"]


def tools() -> Any:
    request = {**MODEL, "tools": [{"type": "function", "name": "weather", "parameters": Place.model_json_schema()}]}
    (call,) = client.responses.create(**request, input=WEATHER, tool_choice="required").output
    output = weather(Place.model_validate_json(call.arguments).city)
    result = {"type": "function_call_output", "call_id": call.call_id, "output": output}
    return client.responses.create(**request, input=[*user(WEATHER), call, result], tool_choice="none").output_text


def structured() -> Any:
    return client.responses.parse(**MODEL, input=QUESTION, text_format=Place).output_parsed


def embeddings() -> Any:
    return [each.embedding for each in client.embeddings.create(model="default", input=TEXTS).data]


run(chat, stream, tools, structured, embeddings)
