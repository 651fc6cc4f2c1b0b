"""Translates a chat into the fields of Ollama's /api/chat. Pure functions."""

from __future__ import annotations

import json
from typing import Any

from sutazai_runtime.clients.models import tool_grammar
from sutazai_runtime.core.errors import InvalidRequest
from sutazai_runtime.schemas.messages import ANY_OBJECT, Chat, Message, Tool

THINK: dict[str, bool | str] = {"none": False, "minimal": "low", "xhigh": "high", "max": "high"}
THINKING_ARGUMENTS = {"enable_thinking", "thinking"}
# The limits of inlining a schema's definitions.
MAX_GROWTH, MAX_NESTED_REFERENCES = 8, 4


def chat_fields(chat: Chat) -> dict[str, Any]:
    # Without `tools`, Ollama does not check that the template can render calls and their results.
    messages = chat.messages if chat.tools else tool_grammar.as_text(chat.messages)
    fields: dict[str, Any] = {}
    if chat.tools:
        fields["tools"] = [_tool(tool) for tool in chat.tools]
    if chat.output_schema is not None:
        fields["format"] = "json" if chat.output_schema == ANY_OBJECT else chat.output_schema
        schema = json.dumps(chat.output_schema, ensure_ascii=False)
        # The grammar enforces the structure, but only the prompt can tell the model what the fields mean.
        messages = tool_grammar.instructed(messages, f"Respond with JSON that matches this schema: {schema}")
    # Ollama applies a format to a reasoning model only after the model has reasoned.
    effort = _effort_in(chat.template_arguments) or chat.reasoning_effort
    if effort and not (effort == "none" and "format" in fields):
        fields["think"] = THINK.get(effort, effort)
    names = tool_grammar.tool_names(messages)
    return {**fields, "messages": [_message(message, names) for message in messages]}


def _effort_in(arguments: dict[str, Any]) -> str:
    """Ollama's templates take no arguments. A model that can reason does so by default."""
    if set(arguments) - THINKING_ARGUMENTS or not all(isinstance(value, bool) for value in arguments.values()):
        raise InvalidRequest(
            "with this model's server, chat_template_kwargs can only set enable_thinking to true or false"
        )
    return "" if all(arguments.values()) else "none"


def _message(message: Message, tool_names: dict[str, str]) -> dict[str, Any]:
    optional = {
        "thinking": message.reasoning,
        "images": [url.partition(",")[2] for url in message.images],
        "tool_call_id": message.tool_call_id,
        "tool_name": tool_names.get(message.tool_call_id),
        "tool_calls": [
            {"id": call.id, "function": {"name": call.name, "arguments": tool_grammar.arguments_of(call)}}
            for call in message.tool_calls
        ],
    }
    return {"role": message.role, "content": message.content} | {key: each for key, each in optional.items() if each}


def _tool(tool: Tool) -> dict[str, Any]:
    """Ollama drops `$ref` from a property, which is how Pydantic describes a nested model or an enumeration."""
    given = tool.parameters.get("$defs")
    definitions = {f"#/$defs/{name}": each for name, each in (given.items() if isinstance(given, dict) else ())}
    sizes = {name: len(json.dumps(each)) for name, each in definitions.items() if isinstance(each, dict)}
    budget = MAX_GROWTH * sum(sizes.values())

    def resolved(schema: Any, path: tuple[str, ...]) -> Any:
        nonlocal budget
        if not isinstance(schema, dict):
            return {}
        name, copy = str(schema.get("$ref")), {**schema}
        if name in sizes and sizes[name] <= budget and name not in path and len(path) < MAX_NESTED_REFERENCES:
            budget -= sizes[name]
            copy, path = {**definitions[name], **schema}, (*path, name)
        if isinstance(copy.get("properties"), dict):
            copy["properties"] = {key: resolved(each, path) for key, each in copy["properties"].items()}
        if isinstance(copy.get("anyOf"), list):
            copy["anyOf"] = [resolved(each, path) for each in copy["anyOf"]]
        return copy

    function = {"name": tool.name, "description": tool.description, "parameters": resolved(tool.parameters, ())}
    return {"type": "function", "function": function}
