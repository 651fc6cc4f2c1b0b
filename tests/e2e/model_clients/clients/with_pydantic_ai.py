"""Pydantic AI."""

from typing import Any

from pydantic_ai import Agent, Embedder
from task import QUESTION, TEXTS, TOKENS, WEATHER, Place, calls, run, weather

agent = Agent("openai:default", model_settings={"max_tokens": TOKENS})


def chat() -> Any:
    return agent.run_sync(QUESTION).output


async def stream() -> Any:
    async with agent.run_stream(QUESTION) as result:
        return [each async for each in result.stream_text(delta=True, debounce_by=None)]


def tools() -> Any:
    agent.tool_plain(weather)
    return agent.run_sync(WEATHER, model_settings=lambda _: {"tool_choice": "none" if calls else "required"}).output


def structured() -> Any:
    return agent.run_sync(QUESTION, output_type=Place).output


def embeddings() -> Any:
    return Embedder("openai:default").embed_documents_sync(TEXTS).embeddings


run(chat, stream, tools, structured, embeddings)
