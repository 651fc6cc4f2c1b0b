"""Tool calls by structured output: the model writes one call or its answer as JSON. This works with any chat template. Pure functions."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from pydantic_core import from_json

from sutazai_runtime.core.errors import Refused
from sutazai_runtime.schemas.chat import Output
from sutazai_runtime.schemas.messages import Chat, Message, ToolCall

NOT_ENFORCED = "the model server did not enforce the JSON Schema"


def constrained(chat: Chat) -> Chat:
    """The same chat without tools, and with a schema that allows exactly the valid responses."""
    options: list[dict[str, Any]] = []
    for tool in chat.tools:
        arguments = _moved(tool.parameters, f"#/anyOf/{len(options)}/properties/arguments")
        options.append(_object(tool.description, name={"const": tool.name}, arguments=arguments))
    instruction = 'To call a tool, respond with {"name": ..., "arguments": ...}.'
    if not chat.must_call_tool:
        schema = {"type": "string"} if chat.output_schema is None else chat.output_schema
        options.append(_object("", answer=_moved(schema, f"#/anyOf/{len(options)}/properties/answer")))
        instruction += ' If you need no tool, or already have its result, respond with {"answer": ...}.'
    return chat.model_copy(
        update={
            "tools": (),
            "output_schema": {"anyOf": options},
            "messages": instructed(chat.messages, instruction),
            "options": {name: value for name, value in chat.options.items() if name != "stop"},  # it would cut the JSON
        }
    )


def decoded(output: Output, chat: Chat) -> Output:
    """The call or the answer in the output of `constrained(chat)`."""
    is_cut = output.finish_reason == "length"
    try:
        response = (
            from_json(output.text, allow_partial="trailing-strings")
            if is_cut
            else json.loads(output.text, strict=False)
        )
        if "answer" in response:
            text = str(response["answer"]) if chat.output_schema is None else _json(response["answer"])
            for stop in chat.options.get("stop", ()):
                text = text.partition(stop)[0]
            return replace(output, text=_encodable(text))
        call = {"name": response["name"], "arguments": _encodable(_json(response["arguments"]))}
    except (ValueError, LookupError, TypeError) as error:
        if not is_cut:
            raise Refused(NOT_ENFORCED) from error
    return replace(output, text="", tool_calls=[] if is_cut else [call])


def instructed(messages: Sequence[Message], instruction: str) -> tuple[Message, ...]:
    """Extends the first system or user message. A new system message would replace the model's own system prompt."""
    index = next((index for index, message in enumerate(messages) if message.role in ("system", "user")), None)
    if index is None:
        return (Message(role="user", content=instruction), *messages)
    extended = messages[index].model_copy(update={"content": f"{messages[index].content}\n\n{instruction}"})
    return (*messages[:index], extended, *messages[index + 1 :])


def as_text(messages: Sequence[Message]) -> tuple[Message, ...]:
    """Earlier calls and their results as ordinary messages."""
    names = tool_names(messages)

    def plain(message: Message) -> Message:
        if message.role == "tool":
            result = f"Result of {names.get(message.tool_call_id, 'the tool')}: {message.content}"
            return Message(role="user", content=result, images=message.images)
        calls = [_json({"name": call.name, "arguments": arguments_of(call)}) for call in message.tool_calls]
        content = "\n".join(filter(None, [message.content, *calls]))
        return message.model_copy(update={"content": content, "tool_calls": ()})

    return tuple(map(plain, messages))


def tool_names(messages: Sequence[Message]) -> dict[str, str]:
    return {call.id: call.name for message in messages for call in message.tool_calls}


def arguments_of(call: ToolCall) -> dict[str, Any]:
    """A client returns a model's invalid arguments with an error message, so that the model can correct them."""
    try:
        arguments = json.loads(call.arguments or "{}", parse_constant=int)
        json.dumps(arguments, allow_nan=False, ensure_ascii=False).encode()
    except (ValueError, RecursionError):
        arguments = None
    return arguments if isinstance(arguments, dict) else {"invalid_json": call.arguments}


def _encodable(text: str) -> str:
    """A model can write the escape of half a surrogate pair."""
    return text.encode(errors="replace").decode()


def _json(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False)


def _object(description: str, **properties: Any) -> dict[str, Any]:
    schema = {"type": "object", "properties": properties, "required": list(properties), "additionalProperties": False}
    return {"description": description, **schema} if description else schema


def _moved(schema: Any, pointer: str) -> Any:
    """The schema with its references adjusted to its new place in a larger schema."""
    if isinstance(schema, list):
        return [_moved(each, pointer) for each in schema]
    if not isinstance(schema, dict):
        return schema
    moved = {key: _moved(each, pointer) for key, each in schema.items()}
    if isinstance(reference := schema.get("$ref"), str) and reference.startswith("#"):
        moved["$ref"] = pointer + reference[1:]
    return moved
