"""The field `context` of /api/generate, with which a client continues a conversation.

Ollama returns the conversation's tokens. The agent has no tokenizer, so its numbers encode the messages instead.
"""

from __future__ import annotations

import json
import re
from collections.abc import Sequence

from sutazai_runtime.agent.parsing import invalid
from sutazai_runtime.schemas.messages import Message

# No tokenizer has this token.
MARKER = 2**31 - 1
BYTES_PER_NUMBER = 3
# Keeps the next request below the default limit of 50,000 JSON values.
MAX_BYTES = 120_000


def encoded(messages: Sequence[Message]) -> list[int]:
    """Omits the system message and images, and the oldest turns that do not fit."""
    texts = [message.content for message in messages if message.role != "system"]
    while len(data := json.dumps(texts, ensure_ascii=False).encode(errors="replace")) > MAX_BYTES:
        del texts[:2]
    data += b" " * (-len(data) % BYTES_PER_NUMBER)
    return [MARKER, *(int.from_bytes(data[at : at + BYTES_PER_NUMBER]) for at in range(0, len(data), BYTES_PER_NUMBER))]


def decoded(context: Sequence[int]) -> list[Message]:
    if not context:
        return []
    try:
        texts = json.loads(b"".join(number.to_bytes(BYTES_PER_NUMBER) for number in context[1:]))
    except (ValueError, OverflowError, RecursionError):
        texts = None
    if context[0] != MARKER or not isinstance(texts, list) or not all(isinstance(text, str) for text in texts):
        raise invalid((("context",), "Input should be the context of an earlier response of this API"))
    # A model can write characters that a request must not contain.
    cleaned = (re.sub("[\0\ud800-\udfff]", "", text) for text in texts)
    return [Message(role="assistant" if index % 2 else "user", content=text) for index, text in enumerate(cleaned)]
