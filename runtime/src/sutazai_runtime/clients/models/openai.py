"""The backend for servers with OpenAI's API, such as llama-server and vLLM."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.models.client import (
    INCOMPLETE,
    ModelClient,
    checked_vectors,
    lines_of,
    parsing,
    stream_error,
)
from sutazai_runtime.core.errors import Refused, TooLong, Unavailable
from sutazai_runtime.core.settings import InferenceSettings, ModelSettings
from sutazai_runtime.schemas.chat import Output
from sutazai_runtime.schemas.messages import ANY_OBJECT, Chat, Message
from sutazai_runtime.schemas.parts import REASONING, TEXT, keys_of_call
from sutazai_runtime.schemas.task import MemoryStore, TaskRequest


class OpenAiBackend(ModelClient):
    name = "openai"

    def __init__(
        self, settings: InferenceSettings, memory: MemoryStore | None = None, model: ModelSettings | None = None
    ) -> None:
        super().__init__(settings, memory, model)
        self._prefix = self._url.path.rstrip("/")
        self._status_path = f"{self._prefix}/models"

    def generate(self, request: TaskRequest) -> str:
        chat = Chat(messages=(Message(role="user", content=request.prompt),))
        output = self._generate(chat, lambda _text: None)
        model_call.current().count(*output.tokens)
        return output.text

    def _chat(self, chat: Chat, tell: Callable[[str], None]) -> dict[str, Any]:
        if "num_predict" not in chat.options:
            streamed: list[str] = []

            def record(text: str) -> None:
                streamed.append(text)
                tell(text)

            try:
                return self._generate(chat, record, max_tokens=self._settings.default_max_tokens).result(chat)
            except TooLong:
                # vLLM rejects a limit that is larger than the rest of the context. The context then limits the output.
                if any(streamed) or model_call.current().told:
                    raise
        return self._generate(chat, tell).result(chat)

    def _generate(self, chat: Chat, tell: Callable[[str], None], **defaults: int) -> Output:
        options = {"max_tokens" if name == "num_predict" else name: value for name, value in chat.options.items()}
        if "repeat_penalty" in options:
            options["repetition_penalty"] = options[
                "repeat_penalty"
            ]  # llama-server reads the first name, and vLLM this
        body = {
            **defaults,
            **options,
            **({"prompt": chat.messages[0].content} if chat.raw else chat_fields(chat)),
            "model": chat.model or self.model,
            "stream": True,
            "stream_options": {"include_usage": True},
        }
        output, tell_part = Output(finish_reason=""), model_call.current().tell_part
        calls: dict[int, dict[str, str]] = defaultdict(lambda: {"name": "", "arguments": ""})
        with self._asked("/completions" if chat.raw else "/chat/completions", body) as response:
            for line in lines_of(response):
                field, _, data = line.partition(":")
                if field == "data" and data.strip() != "[DONE]":
                    with parsing(line):
                        parts = list(_add_chunk(json.loads(data), output, calls))
                    for key, text in parts:
                        if key == TEXT:
                            tell(text)
                        else:
                            tell_part(key, text)
        if not output.finish_reason:
            raise Unavailable(INCOMPLETE)
        if chat.must_call_tool and not calls and output.finish_reason == "stop" and not options.get("stop"):
            raise Refused("the model server ignored the required tool call. Give it a chat template with tools")
        output.tool_calls = [{**call, "arguments": call["arguments"] or "{}"} for call in calls.values()]
        return output

    def embed(self, texts: Sequence[str], model: str = "", dimensions: int = 0) -> tuple[list[list[float]], int]:
        def found(response: Any) -> tuple[list[list[float]], int]:
            by_index = {each["index"]: each["embedding"] for each in response["data"]}
            vectors = [[float(number) for number in by_index[index]] for index in range(len(texts))]
            return checked_vectors(vectors, dimensions), int((response.get("usage") or {}).get("prompt_tokens", 0))

        body: dict[str, Any] = {"model": model or self.embedding_model, "input": list(texts)}
        body |= {"dimensions": dimensions} if dimensions else {}
        return model_call.counted(*self._read("/embeddings", body, found))


def chat_fields(chat: Chat) -> dict[str, Any]:
    fields: dict[str, Any] = {"messages": [_message(message) for message in chat.messages]}
    if chat.tools:
        fields["tools"] = [{"type": "function", "function": tool.model_dump()} for tool in chat.tools]
        # A named tool is the only one in the list. llama-server does not take a name in tool_choice.
        fields["tool_choice"] = "required" if chat.must_call_tool else "auto"
        fields["parallel_tool_calls"] = chat.parallel_tool_calls
    if chat.output_schema == ANY_OBJECT:
        fields["response_format"] = {"type": "json_object"}
    elif chat.output_schema is not None:
        fields["response_format"] = {
            "type": "json_schema",
            "json_schema": {"name": "output", "schema": chat.output_schema},
        }
    if chat.reasoning_effort:
        fields["reasoning_effort"] = chat.reasoning_effort
    if chat.template_arguments:
        fields["chat_template_kwargs"] = chat.template_arguments
    return fields


def _message(message: Message) -> dict[str, Any]:
    fields = message.model_dump(include={"role", "content", "name", "tool_call_id"})
    if message.images:
        images = [{"type": "image_url", "image_url": {"url": url}} for url in message.images]
        fields["content"] = [*images, {"type": "text", "text": message.content}]
    if message.reasoning:
        fields["reasoning_content"] = message.reasoning
    if message.tool_calls:
        fields["tool_calls"] = [
            {"id": call.id, "type": "function", "function": {"name": call.name, "arguments": call.arguments}}
            for call in message.tool_calls
        ]
    return fields


def _add_chunk(chunk: dict[str, Any], output: Output, calls: dict[int, dict[str, str]]) -> Iterator[tuple[str, str]]:
    """Yields the parts to stream, with their keys."""
    if chunk.get("error"):
        raise stream_error(chunk["error"])
    if tokens := chunk.get("usage"):
        output.tokens = (int(tokens["prompt_tokens"]), int(tokens["completion_tokens"]))
    if not chunk.get("choices"):
        return
    choice = chunk["choices"][0]
    delta = choice.get("delta") or {}
    text: str = delta.get("content") or choice.get("text") or ""
    reasoning: str = delta.get("reasoning_content") or delta.get("reasoning") or ""
    output.text += text
    output.reasoning += reasoning
    output.finish_reason = choice.get("finish_reason") or output.finish_reason
    yield from ((REASONING, reasoning), (TEXT, text))
    for given in delta.get("tool_calls") or ():
        call, function = calls[given["index"]], given.get("function") or {}
        name_key, arguments_key = keys_of_call(list(calls).index(given["index"]))
        if not call["arguments"]:  # some servers repeat the name with each part of the arguments
            call["name"] += function.get("name") or ""
        if arguments := function.get("arguments"):
            # A name can come in parts, and is complete when the arguments start.
            yield name_key, "" if call["arguments"] else call["name"]
            yield arguments_key, arguments
            call["arguments"] += arguments
