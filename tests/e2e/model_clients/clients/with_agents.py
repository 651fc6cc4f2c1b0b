"""The OpenAI Agents SDK. It has no embeddings of its own, so they use the version of `openai` that it installs."""

from typing import Any

import openai
from agents import Agent, ModelSettings, Runner, function_tool
from task import QUESTION, TEXTS, TOKENS, WEATHER, Place, calls, run, weather

agent = Agent(name="Assistant", model="default", model_settings=ModelSettings(max_tokens=TOKENS))


def chat() -> Any:
    return Runner.run_sync(agent, QUESTION).final_output


async def stream() -> Any:
    events = Runner.run_streamed(agent, QUESTION).stream_events()
    raw = [each.data async for each in events if each.type == "raw_response_event"]
    return [each.delta for each in raw if each.type == "response.output_text.delta"]


def tools() -> Any:
    """The SDK resets tool_choice after the first call, and the small model would repeat the call for ever."""
    function = function_tool(weather, is_enabled=lambda *_: not calls)
    settings = ModelSettings(max_tokens=TOKENS, tool_choice="required")
    return Runner.run_sync(agent.clone(tools=[function], model_settings=settings), WEATHER).final_output


def structured() -> Any:
    return Runner.run_sync(agent.clone(output_type=Place), QUESTION).final_output


def embeddings() -> Any:
    return [each.embedding for each in openai.OpenAI().embeddings.create(model="default", input=TEXTS).data]


run(chat, stream, tools, structured, embeddings)
