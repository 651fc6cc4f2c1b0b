"""The messages and options of a chat."""

from __future__ import annotations

from typing import Any, Literal

from pydantic import BaseModel, ConfigDict, Field

ANY_OBJECT: dict[str, Any] = {"type": "object"}


def optional(default: Any, description: str | None = None) -> Any:
    """A field that is serialized only if it is used. Other tasks keep their digest, and workers of version 0.1.0 accept them."""
    return Field(default=default, description=description, exclude_if=lambda value: value == default)


def untagged(model: str) -> str:
    """A model's name as Ollama compares it."""
    return model.lower().removesuffix(":latest")


class ToolCall(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)

    id: str
    name: str
    arguments: str = Field(description="JSON text")


class Message(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)

    role: Literal["system", "developer", "user", "assistant", "tool"]
    content: str
    name: str = optional("")
    images: tuple[str, ...] = optional((), "Data URLs")
    reasoning: str = optional("")
    tool_calls: tuple[ToolCall, ...] = optional(())
    tool_call_id: str = optional("")


class Tool(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)

    name: str
    description: str
    parameters: dict[str, Any]
    strict: bool


class Chat(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)

    messages: tuple[Message, ...] = Field(min_length=1)
    model: str = Field(default="", description="If empty, the worker's configured model is used")
    options: dict[str, Any] = Field(default={}, description="Sampling options, by Ollama's names")
    stream: bool = Field(default=False, description="Whether a client receives the output as a stream")
    tools: tuple[Tool, ...] = optional(())
    must_call_tool: bool = optional(False)
    parallel_tool_calls: bool = optional(True)
    output_schema: dict[str, Any] | None = optional(None, "The JSON Schema of the output")
    reasoning_effort: str = optional("")
    raw: bool = optional(False, "Whether the model continues the only message, without a chat template")
    template_arguments: dict[str, Any] = optional({}, "Variables of the chat template")
    truncate: bool = optional(False, "Whether Ollama may drop the oldest messages that do not fit into the context")
