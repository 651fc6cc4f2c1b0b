"""The request body of /v1/messages, which is Anthropic's Messages API."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Annotated, Any, ClassVar, Literal

from pydantic import AfterValidator, BeforeValidator, Field

from sutazai_runtime.agent.model_api.content import as_parts, valid_base64
from sutazai_runtime.agent.model_api.fields import (
    MAX_TOOLS,
    Body,
    Effort,
    Function,
    GenerationBody,
    JsonSchema,
    Mode,
    Stop,
    Tokens,
    ToolName,
    chosen_tools,
)
from sutazai_runtime.schemas.messages import Chat, Message, ToolCall

MODES: dict[str, Mode] = {"auto": "auto", "any": "required", "tool": "required", "none": "none"}


class TextBlock(Body):
    type: Literal["text"]
    text: str


class ImageSource(Body):
    type: Literal["base64"]
    media_type: str = Field(pattern=r"^image/[\w.+-]+$")
    data: Annotated[str, AfterValidator(valid_base64)]


class ImageBlock(Body):
    type: Literal["image"]
    source: ImageSource


class ThinkingBlock(Body):
    """Only Anthropic's own servers can read a redacted block."""

    type: Literal["thinking", "redacted_thinking"]
    thinking: str = ""


class ToolUseBlock(Body):
    type: Literal["tool_use"]
    id: str
    name: ToolName
    input: dict[str, Any]


class ToolResultBlock(Body):
    type: Literal["tool_result"]
    tool_use_id: str = Field(min_length=1)
    content: Annotated[
        list[Annotated[TextBlock | ImageBlock, Field(discriminator="type")]], Field(fail_fast=True), as_parts("text")
    ] = []
    is_error: bool = False


Block = TextBlock | ImageBlock | ThinkingBlock | ToolUseBlock | ToolResultBlock


def _text(blocks: list[Any]) -> str:
    return "\n".join(block.text for block in blocks if isinstance(block, TextBlock))


def _images(blocks: list[Any]) -> tuple[str, ...]:
    sources = (block.source for block in blocks if isinstance(block, ImageBlock))
    return tuple(f"data:{source.media_type};base64,{source.data}" for source in sources)


class AnthropicMessage(Body):
    role: Literal["user", "assistant", "system"]
    content: Annotated[list[Annotated[Block, Field(discriminator="type")]], Field(fail_fast=True), as_parts("text")]

    def messages(self) -> Iterator[Message]:
        """Each tool result is a message of its own."""
        results = [block for block in self.content if isinstance(block, ToolResultBlock)]
        for result in results:
            text = ("Error: " if result.is_error else "") + _text(result.content)
            yield Message(role="tool", tool_call_id=result.tool_use_id, content=text, images=_images(result.content))
        if not results or len(results) < len(self.content):
            yield Message(
                role=self.role,
                content=_text(self.content),
                images=_images(self.content),
                reasoning="".join(block.thinking for block in self.content if isinstance(block, ThinkingBlock)),
                tool_calls=tuple(
                    ToolCall(id=block.id, name=block.name, arguments=json.dumps(block.input, ensure_ascii=False))
                    for block in self.content
                    if isinstance(block, ToolUseBlock)
                ),
            )


def _no_server_tool(kind: Any) -> Any:
    if kind != "custom":
        raise ValueError("Anthropic's own tools are not supported. Define the tool with an input_schema")
    return kind


class AnthropicTool(Function):
    type: Annotated[Literal["custom"], BeforeValidator(_no_server_tool)] = "custom"
    parameters: dict[str, Any] = Field({}, alias="input_schema")


class AnthropicToolChoice(Body):
    type: Literal["auto", "any", "tool", "none"] = "auto"
    name: str = ""
    disable_parallel_tool_use: bool = False


class Thinking(Body):
    type: Literal["enabled", "adaptive", "between_tools", "disabled"] = "disabled"


class OutputConfig(Body):
    effort: Effort | None = None
    format: JsonSchema | None = None


class MessagesBody(GenerationBody):
    """A request to Anthropic's Messages API."""

    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {"container": (), "mcp_servers": ([],)}
    HARMLESS: ClassVar[tuple[str, ...]] = (
        *("cache_control", "diagnostics", "inference_geo", "metadata"),
        *("service_tier", "speed", "user_profile_id", "workspace_id"),
    )

    messages: list[AnthropicMessage] = Field(min_length=1, fail_fast=True)
    max_tokens: Tokens
    system: Annotated[list[TextBlock], Field(fail_fast=True), as_parts("text")] = []
    stop_sequences: list[Stop] = Field([], fail_fast=True)
    tools: list[AnthropicTool] = Field([], max_length=MAX_TOOLS, fail_fast=True)
    tool_choice: AnthropicToolChoice = AnthropicToolChoice()
    thinking: Thinking = Thinking()
    output_config: OutputConfig = OutputConfig()

    def chat(self) -> Chat:
        choice, system = self.tool_choice, _text(self.system)
        names = [choice.name] if choice.type == "tool" else None
        return Chat(
            messages=(
                *([Message(role="system", content=system)] if system else []),
                *(each for message in self.messages for each in message.messages()),
            ),
            options=self.options(self.max_tokens) | ({"stop": self.stop_sequences} if self.stop_sequences else {}),
            parallel_tool_calls=not choice.disable_parallel_tool_use,
            output_schema=self.output_config.format.output_schema() if self.output_config.format else None,
            # Clients enable thinking for every model, and a model that cannot reason would reject an effort.
            reasoning_effort="none" if self.thinking.type == "disabled" else "",
            **chosen_tools(list[Function](self.tools), MODES[choice.type], names),
        )
