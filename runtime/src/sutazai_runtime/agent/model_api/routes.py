"""Adds the routes of OpenAI's, Anthropic's and Ollama's APIs to the agent."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, TypeVar

from fastapi import FastAPI, Request
from fastapi.responses import Response

from sutazai_runtime.agent.body import body_of
from sutazai_runtime.agent.consumers import Consumers
from sutazai_runtime.agent.disconnect import while_connected
from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.model_api.chat import ChatCompletion, ChatFormat
from sutazai_runtime.agent.model_api.chat_body import ChatBody
from sutazai_runtime.agent.model_api.completions import Completion, CompletionBody, CompletionFormat
from sutazai_runtime.agent.model_api.embeddings import EmbeddingBody, add_embeddings
from sutazai_runtime.agent.model_api.errors import anthropic_error, openai_error, refusal
from sutazai_runtime.agent.model_api.fields import Body
from sutazai_runtime.agent.model_api.generation import Generation
from sutazai_runtime.agent.model_api.messages import AnthropicResponse, MessagesFormat
from sutazai_runtime.agent.model_api.messages_body import MessagesBody
from sutazai_runtime.agent.model_api.models import add_models
from sutazai_runtime.agent.model_api.ollama.routes import add_ollama
from sutazai_runtime.agent.model_api.output import Format
from sutazai_runtime.agent.model_api.responses import ModelResponse, ResponsesFormat
from sutazai_runtime.agent.model_api.responses_body import ResponsesBody
from sutazai_runtime.agent.parsing import parsed
from sutazai_runtime.agent.service import Service
from sutazai_runtime.agent.settings import AgentSettings

BODIES: dict[str, type[Body]] = {
    "/v1/chat/completions": ChatBody,
    "/v1/responses": ResponsesBody,
    "/v1/completions": CompletionBody,
    "/v1/embeddings": EmbeddingBody,
    "/v1/messages": MessagesBody,
}
STREAM: dict[int | str, dict[str, Any]] = {200: {"content": {"text/event-stream": {"schema": {"type": "string"}}}}}
Generating = TypeVar("Generating", ChatBody, ResponsesBody, CompletionBody, MessagesBody)


def add_model_api(app: FastAPI, settings: AgentSettings, service: Service, consumers: Consumers) -> None:
    async def generate(
        request: Request, kind: type[Generating], output: Callable[[Generation, Generating], Format]
    ) -> Response:
        try:
            body = parsed(await body_of(request, settings), kind, settings)
            generation = await Generation.of(request, body, body.chat(), settings, service)
            return await while_connected(request, generation.respond(service, output(generation, body)))
        except Problem as problem:
            return refusal(problem, anthropic_error if kind is MessagesBody else openai_error)

    @app.post(
        "/v1/chat/completions", summary="Create a chat completion", response_model=ChatCompletion, responses=STREAM
    )
    async def post_chat(request: Request) -> Response:
        """Compatible with the OpenAI API. With `stream`, the response is a stream of server-sent events."""
        return await generate(request, ChatBody, ChatFormat)

    @app.post("/v1/responses", summary="Create a response", response_model=ModelResponse, responses=STREAM)
    async def post_response(request: Request) -> Response:
        """OpenAI's Responses API without stored conversations: each request has the whole input."""
        return await generate(request, ResponsesBody, ResponsesFormat)

    @app.post("/v1/completions", summary="Continue a text", response_model=Completion, responses=STREAM)
    async def post_completion(request: Request) -> Response:
        """The model gets the prompt as it is, without a chat template."""
        return await generate(request, CompletionBody, CompletionFormat)

    @app.post("/v1/messages", summary="Create a message", response_model=AnthropicResponse, responses=STREAM)
    async def post_message(request: Request) -> Response:
        """Compatible with Anthropic's Messages API."""
        return await generate(request, MessagesBody, MessagesFormat)

    add_models(app, settings.models, consumers)
    add_embeddings(app, settings, service)
    add_ollama(app, settings, service, consumers, BODIES)
