"""The request body of /v1/chat/completions."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Literal, Self

from pydantic import AliasChoices, Field, model_validator

from sutazai_runtime.agent.model_api.content import DataUrl, as_parts
from sutazai_runtime.agent.model_api.fields import (
    MAX_TOOLS,
    METADATA,
    SAMPLERS,
    Body,
    Effort,
    Function,
    JsonSchema,
    Mode,
    SamplingBody,
    Tokens,
    ToolName,
    chosen_tools,
)
from sutazai_runtime.schemas.messages import ANY_OBJECT, Chat, Message, ToolCall


class TextPart(Body):
    type: Literal["text"]
    text: str


class RefusalPart(Body):
    type: Literal["refusal"]
    text: str = Field(alias="refusal")


class Image(Body):
    url: DataUrl


class ImagePart(Body):
    type: Literal["image_url"]
    image_url: Image


class CalledFunction(Body):
    name: ToolName
    arguments: str


class ChatToolCall(Body):
    id: str
    type: Literal["function"] = "function"
    function: CalledFunction


class ChatMessage(Body):
    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {"audio": (), "function_call": ()}

    role: Literal["system", "developer", "user", "assistant", "tool"]
    content: Annotated[
        list[Annotated[TextPart | RefusalPart | ImagePart, Field(discriminator="type")]],
        Field(fail_fast=True),
        as_parts("text"),
    ] = []
    name: str = ""
    refusal: str = ""
    reasoning: str = Field("", validation_alias=AliasChoices("reasoning", "reasoning_content"))
    tool_calls: list[ChatToolCall] = Field([], fail_fast=True)
    tool_call_id: str = ""

    @model_validator(mode="after")
    def complete(self) -> Self:
        if self.role != "assistant" and "content" not in self.model_fields_set:
            raise ValueError("content is required")
        if (self.role == "tool") != bool(self.tool_call_id):
            raise ValueError("a tool message needs a tool_call_id, and no other message can have one")
        if self.tool_calls and self.role != "assistant":
            raise ValueError("only an assistant message can have tool_calls")
        return self

    def message(self) -> Message:
        return Message(
            role="system" if self.role == "developer" else self.role,  # chat templates do not know `developer`
            content="\n".join(part.text for part in self.content if not isinstance(part, ImagePart)) or self.refusal,
            images=tuple(part.image_url.url for part in self.content if isinstance(part, ImagePart)),
            name=self.name,
            reasoning=self.reasoning,
            tool_calls=tuple(ToolCall(id=call.id, **call.function.model_dump()) for call in self.tool_calls),
            tool_call_id=self.tool_call_id,
        )


class ChatTool(Body):
    type: Literal["function"]
    function: Function


class AllowedTools(Body):
    mode: Literal["auto", "required"]
    tools: list[ChatTool] = Field(max_length=MAX_TOOLS, fail_fast=True)


class AllowedChoice(Body):
    type: Literal["allowed_tools"]
    allowed_tools: AllowedTools


class ResponseFormat(Body):
    type: Literal["text", "json_object", "json_schema"]
    json_schema: JsonSchema | None = None

    @model_validator(mode="after")
    def complete(self) -> Self:
        if self.type == "json_schema" and self.json_schema is None:
            raise ValueError("json_schema is required")
        return self

    def output_schema(self) -> dict[str, Any] | None:
        if self.type == "text":
            return None
        return self.json_schema.output_schema() if self.json_schema else ANY_OBJECT


class ChatBody(SamplingBody):
    """An OpenAI-compatible chat request."""

    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {
        **SAMPLERS,
        "audio": (),
        "function_call": ("none",),
        "functions": ([],),
        "logit_bias": ({},),
        "logprobs": (False,),
        "modalities": (["text"],),
        "moderation": (),
        "n": (1,),
        "top_logprobs": (0,),
        "verbosity": ("medium",),
        "web_search_options": (),
    }
    HARMLESS: ClassVar[tuple[str, ...]] = (*METADATA, "prediction")

    messages: list[ChatMessage] = Field(min_length=1, fail_fast=True)
    max_completion_tokens: Tokens | None = None
    tools: list[ChatTool] = Field([], max_length=MAX_TOOLS, fail_fast=True)
    tool_choice: Mode | Annotated[ChatTool | AllowedChoice, Field(discriminator="type")] = "auto"
    parallel_tool_calls: bool = True
    response_format: ResponseFormat = ResponseFormat(type="text")
    reasoning_effort: Effort | None = None
    chat_template_kwargs: dict[str, Any] = {}

    def chat(self) -> Chat:
        choice, functions = self.tool_choice, [tool.function for tool in self.tools]
        if isinstance(choice, AllowedChoice):
            names = [tool.function.name for tool in choice.allowed_tools.tools]
            tools = chosen_tools(functions, choice.allowed_tools.mode, names)
        elif isinstance(choice, ChatTool):
            tools = chosen_tools(functions, "required", [choice.function.name])
        else:
            tools = chosen_tools(functions, choice, None)
        return Chat(
            messages=tuple(message.message() for message in self.messages),
            options=self.options(self.max_completion_tokens or self.max_tokens),
            parallel_tool_calls=self.parallel_tool_calls,
            output_schema=self.response_format.output_schema(),
            reasoning_effort=self.reasoning_effort or "",
            template_arguments=self.chat_template_kwargs,
            **tools,
        )
