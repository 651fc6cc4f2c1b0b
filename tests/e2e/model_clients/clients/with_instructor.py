"""Instructor. Without a response model, it passes a request on to its `openai` client."""

from typing import Any

import instructor
from task import QUESTION, TEXTS, TOKENS, WEATHER, Place, run, user, weather

client = instructor.from_provider("openai/default", max_tokens=TOKENS)


def chat() -> Any:
    return client.create(messages=user(QUESTION), response_model=None).choices[0].message.content


def stream() -> Any:
    chunks = client.create(messages=user(QUESTION), response_model=None, stream=True)
    return [each.choices[0].delta.content or "" for each in chunks]


def tools() -> Any:
    """The default mode gets its object from a tool call, here from a streamed one."""
    *_, place = client.create_partial(messages=user(WEATHER), response_model=Place)
    messages = [*user(weather(place.city)), *user(WEATHER)]
    return client.create(messages=messages, response_model=None).choices[0].message.content


def structured() -> Any:
    return client.create(messages=user(QUESTION), response_model=Place, max_retries=0)


def embeddings() -> Any:
    return [each.embedding for each in client.client.embeddings.create(model="default", input=TEXTS).data]


run(chat, stream, tools, structured, embeddings)
