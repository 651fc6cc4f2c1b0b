"""curl with the Chat Completions API."""

import json
import os
import subprocess
from typing import Any

from task import QUESTION, TEXTS, TOKENS, WEATHER, Place, run, user, weather


def post(route: str, **body: Any) -> str:
    headers = f"Authorization: Bearer {os.environ['OPENAI_API_KEY']}\nContent-Type: application/json\n"
    options = ["--silent", "--show-error", "--fail", "--cacert", os.environ["SSL_CERT_FILE"], "--header", "@-"]
    request = ["--data", json.dumps({"model": "default", **body}), f"{os.environ['OPENAI_BASE_URL']}/{route}"]
    return subprocess.check_output(["curl", *options, *request], input=headers, text=True)


def message(**body: Any) -> Any:
    return json.loads(post("chat/completions", max_tokens=TOKENS, **body))["choices"][0]["message"]


def chat() -> Any:
    return message(messages=user(QUESTION))["content"]


def stream() -> Any:
    lines = post("chat/completions", messages=user(QUESTION), max_tokens=TOKENS, stream=True).splitlines()
    chunks = [json.loads(line.removeprefix("data:")) for line in lines if line.startswith("data: {")]
    return [each["choices"][0]["delta"].get("content") or "" for each in chunks]


def tools() -> Any:
    functions = [{"type": "function", "function": {"name": "weather", "parameters": Place.model_json_schema()}}]
    first = message(messages=user(WEATHER), tools=functions, tool_choice="required")
    (call,) = first["tool_calls"]
    output = weather(Place.model_validate_json(call["function"]["arguments"]).city)
    messages = [*user(WEATHER), first, {"role": "tool", "tool_call_id": call["id"], "content": output}]
    return message(messages=messages, tools=functions, tool_choice="none")["content"]


def structured() -> Any:
    schema = {"type": "json_schema", "json_schema": {"name": "place", "schema": Place.model_json_schema()}}
    return json.loads(message(messages=user(QUESTION), response_format=schema)["content"])


def embeddings() -> Any:
    return [each["embedding"] for each in json.loads(post("embeddings", input=TEXTS))["data"]]


run(chat, stream, tools, structured, embeddings)
