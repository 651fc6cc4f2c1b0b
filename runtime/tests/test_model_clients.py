"""Real clients and agent frameworks, through an agent, RabbitMQ, a worker and Redis."""

from __future__ import annotations

import asyncio
import json

import openai
import pydantic
import pydantic_ai
import pytest
from langchain.agents import create_agent
from langchain_openai import ChatOpenAI, OpenAIEmbeddings
from openai.types.responses import ResponseStreamEvent
from scripted_models import call, ollama
from servers_here import agent, environment, worker

TEXT = "Why is it so?"
MESSAGES = [{"role": "user", "content": TEXT}]
LOOP = (ollama(call("weather", city="Paris")), ollama("It is", " sunny."))
TOO_LONG = (400, '{"error": "the input length exceeds the context length"}')


class Place(pydantic.BaseModel):
    city: str


def weather(city: str) -> str:
    """The weather in a city."""
    return f"Sun in {city}"


def test_it_talks_streams_embeds_and_understands_errors(topology, broker_settings, redis_settings, tmp_path):
    variables = environment(broker_settings, redis_settings, SUTAZAI_INFERENCE_BACKEND="echo")
    with worker(tmp_path, variables, "inference"), agent(tmp_path, variables) as running:
        client = openai.OpenAI(base_url=f"{running.http.base_url}/v1", api_key="none")
        model = client.models.list().data[0].id
        asked = {"model": model, "messages": [{"role": "user", "content": TEXT}]}
        whole = client.chat.completions.create(**asked)
        assert (whole.choices[0].message.content, whole.choices[0].finish_reason) == (TEXT, "stop")
        chunks = list(client.chat.completions.create(**asked, stream=True))
        assert "".join(chunk.choices[0].delta.content or "" for chunk in chunks) == TEXT
        assert len({chunk.id for chunk in chunks}) == 1
        # It asks for vectors as base64, and gives numbers.
        found = client.embeddings.create(model=model, input=[TEXT, "Because."])
        assert len(found.data) == 2 and len(found.data[0].embedding) == 32
        assert client.embeddings.create(model=model, input=TEXT).data[0].embedding == found.data[0].embedding
        with pytest.raises(openai.NotFoundError, match="model 'gpt-9' does not exist"):
            client.chat.completions.create(**{**asked, "model": "gpt-9"})
        with pytest.raises(openai.BadRequestError, match="messages"):
            client.chat.completions.create(model=model, messages=[])


def test_frameworks_run_their_agent_loops(
    topology, broker_settings, redis_settings, scripted, tmp_path, monkeypatch, subtests
):
    variables = environment(broker_settings, redis_settings, **scripted.variables)
    with worker(tmp_path, variables, "inference"), agent(tmp_path, variables) as running:
        monkeypatch.setenv("OPENAI_BASE_URL", f"{running.http.base_url}/v1")
        monkeypatch.setenv("OPENAI_API_KEY", "none")
        monkeypatch.setenv("NO_PROXY", "127.0.0.1")
        for check in (openai_chat, openai_resume, openai_responses, langchain, pydantic_agents):
            with subtests.test(check.__name__):
                check(scripted)


def assert_loop(scripted, output):
    assert (output, scripted.requests[-1]["messages"][-1]["content"]) == ("It is sunny.", "Sun in Paris")


def openai_chat(scripted):
    client, tools = openai.OpenAI(), [openai.pydantic_function_tool(Place, name="weather")]
    scripted.script(*LOOP)
    with client.chat.completions.stream(model="default", messages=MESSAGES, tools=tools) as stream:
        message = stream.get_final_completion().choices[0].message
    (called,) = message.tool_calls
    result = {"role": "tool", "tool_call_id": called.id, "content": weather(called.function.parsed_arguments.city)}
    final = client.chat.completions.create(model="default", messages=[*MESSAGES, message, result], tools=tools)
    assert_loop(scripted, final.choices[0].message.content)
    scripted.script(ollama('{"city": "Rome"}'))
    parsed = client.chat.completions.parse(model="default", messages=MESSAGES, response_format=Place)
    assert (parsed.choices[0].message.parsed.city, scripted.requests[0]["format"]["required"]) == ("Rome", ["city"])


def openai_resume(scripted):
    """A stream that breaks after any chunk has its text and its call once."""

    def stream(**headers):
        request = {"model": "default", "messages": MESSAGES, "tools": [openai.pydantic_function_tool(Place)]}
        return list(openai.OpenAI().chat.completions.create(**request, stream=True, extra_headers=headers))

    def content(chunks):
        deltas = [chunk.choices[0].delta for chunk in chunks]
        return "".join(delta.content or "" for delta in deltas), [
            each for delta in deltas for each in delta.tool_calls or ()
        ]

    scripted.script(ollama("Let me", " look.", call("Place", city="Paris")))
    whole = stream()
    assert (content(whole)[0], [each.function.arguments for each in content(whole)[1]]) == (
        "Let me look.",
        ["", '{"city": "Paris"}'],
    )
    for number, last in enumerate(whole, 1):
        rest = stream(**{"Last-Event-ID": last.event_id})
        assert (content([*whole[:number], *rest]), rest[-1].choices[0].finish_reason) == (content(whole), "tool_calls")


def openai_responses(scripted):
    client, tools = openai.OpenAI(), [{"type": "function", "name": "weather", "parameters": Place.model_json_schema()}]
    scripted.script(ollama({"thinking": "Hm"}, "Wait.", call("weather", city="Paris")), LOOP[1])
    events = list(client.responses.create(model="default", input=TEXT, tools=tools, stream=True))
    for event in events:
        pydantic.TypeAdapter(ResponseStreamEvent).validate_python(event.to_dict())
    output = events[-1].response.output
    assert [item.type for item in output] == ["reasoning", "message", "function_call"]
    result = {
        "type": "function_call_output",
        "call_id": output[2].call_id,
        "output": weather(**json.loads(output[2].arguments)),
    }
    with client.responses.stream(model="default", input=[*MESSAGES, *output, result], tools=tools) as stream:
        assert_loop(scripted, stream.get_final_response().output_text)
    turn = scripted.requests[-1]["messages"][1]
    assert (turn["content"], turn["thinking"], len(turn["tool_calls"])) == ("Wait.", "Hm", 1)
    scripted.script(ollama('{"city": "Rome"}'), ollama("Cut", done_reason="length"))
    assert client.responses.parse(model="default", input=TEXT, text_format=Place).output_parsed.city == "Rome"
    assert client.responses.create(model="default", input=TEXT).incomplete_details.reason == "max_output_tokens"


def langchain(scripted):
    model = ChatOpenAI(model="default")
    scripted.script(*LOOP)
    assert_loop(scripted, create_agent(model, [weather]).invoke({"messages": MESSAGES})["messages"][-1].content)
    scripted.script(LOOP[1], ollama('{"city": "Rome"}'), (200, '{"embeddings": [[0.5, 1]]}'), TOO_LONG)
    assert "".join(chunk.content for chunk in model.stream(TEXT)) == "It is sunny."
    assert model.with_structured_output(Place).invoke(TEXT).city == "Rome"
    assert OpenAIEmbeddings(model="default", check_embedding_ctx_length=False).embed_query(TEXT) == [0.5, 1]
    with pytest.raises(openai.APIError) as error:
        list(model.stream(TEXT))
    assert "ContextOverflow" in error.typename


def pydantic_agents(scripted):
    async def run():
        scripted.script(*LOOP)
        async with pydantic_ai.Agent("openai:default", tools=[weather]).run_stream(TEXT) as stream:
            assert_loop(scripted, await stream.get_output())
        scripted.script(ollama('{"name": "final_result", "arguments": {"city": "Rome"}}'))
        assert (await pydantic_ai.Agent("openai:default", output_type=Place).run(TEXT)).output.city == "Rome"

    asyncio.run(run())
