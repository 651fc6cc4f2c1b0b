"""Continues a stream on Ollama from the text that a failed attempt has already sent.

In a batch, rounding depends on the other requests, so the same seed does not reproduce a text.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from sutazai_runtime.clients.model_call import silent
from sutazai_runtime.core.errors import TooLong
from sutazai_runtime.schemas.chat import Output
from sutazai_runtime.schemas.messages import Chat

Body = dict[str, Any]
#: Sends a request, and passes each piece of text to its last argument.
Stream = Callable[[str, Body, Callable[[str], None]], Output]
RAW_FIELDS = ("model", "options", "stream", "shift", "truncate")


def continuing_request(chat: Chat, body: Body, text: str, render: Callable[[Body], str]) -> tuple[str, Body] | None:
    """The path and body of a request whose prompt ends with `text`. None if the chat has to start again."""
    if chat.raw:
        return "/api/generate", body | {"prompt": body["prompt"] + text}
    # A grammar cannot start in the middle of its output.
    if chat.output_schema is not None:
        return None
    if chat.tools or any(message.images for message in chat.messages):
        # Only /api/chat parses tool calls and takes images, and only some templates leave the last message open.
        extended = body | {"messages": [*body["messages"], {"role": "assistant", "content": text}]}
        return ("/api/chat", extended) if render(extended).endswith(text) else None
    prompt = render(body)
    raw = {name: body[name] for name in RAW_FIELDS} | {"prompt": prompt + text, "raw": True, "think": False}
    return ("/api/generate", raw) if prompt else None


def continued(
    stream: Stream, first: tuple[str, Body], rest: tuple[str, Body], text: str, tell: Callable[[str], None]
) -> Output | None:
    """The whole output of the request `first`, which starts with `text`. `rest` is from `continuing_request`.

    None if the model reasons first: its reasoning is lost, and the prompt may end inside a block for it.
    """

    def limited(body: Body, tokens: int) -> Body:
        return body | {"options": body["options"] | {"num_predict": tokens}}

    def probe(path: str, body: Body) -> Output:
        """Ollama has no API that counts tokens. It caches the prompt, so these requests cost little."""
        return stream(path, limited(body, 1), silent)

    start = probe(*first)
    if not start.text:
        return None
    prompt, limit = start.tokens[0], first[1]["options"]["num_predict"]
    tell(text)
    try:
        done = min(max(probe(*rest).tokens[0] - prompt, 0), limit)
    except TooLong:
        return Output(text, finish_reason="length")
    if done == limit:
        return Output(text, finish_reason="length", tokens=(prompt, done))
    output = stream(rest[0], limited(rest[1], limit - done), tell)
    return replace(output, text=text + output.text, tokens=(prompt, done + output.tokens[1]))
