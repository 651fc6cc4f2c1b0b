"""The request body of /v1/responses. The platform stores no conversations, so each request has the whole input."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Literal

from pydantic import BeforeValidator, Field, field_validator

from sutazai_runtime.agent.model_api.content import DataUrl, as_parts
from sutazai_runtime.agent.model_api.fields import (
    MAX_TOOLS,
    METADATA,
    SAMPLERS,
    Body,
    Effort,
    Function,
    GenerationBody,
    JsonSchema,
    Mode,
    Tokens,
    ToolName,
    chosen_tools,
)
from sutazai_runtime.agent.parsing import invalid
from sutazai_runtime.schemas.messages import ANY_OBJECT, Chat, Message, ToolCall


class InputText(Body):
    type: Literal["input_text", "output_text"]
    text: str


class InputRefusal(Body):
    type: Literal["refusal"]
    text: str = Field(alias="refusal")


class InputImage(Body):
    type: Literal["input_image"]
    image_url: DataUrl


Content = Annotated[
    list[Annotated[InputText | InputRefusal | InputImage, Field(discriminator="type")]],
    Field(fail_fast=True),
    as_parts("input_text"),
]


def _content(parts: list[InputText | InputRefusal | InputImage]) -> dict[str, Any]:
    return {
        "content": "\n".join(part.text for part in parts if not isinstance(part, InputImage)),
        "images": tuple(part.image_url for part in parts if isinstance(part, InputImage)),
    }


class InputMessage(Body):
    type: Literal["message"] = "message"
    role: Literal["system", "developer", "user", "assistant"]
    content: Content


class InputCall(Body):
    type: Literal["function_call"]
    call_id: str
    name: ToolName
    namespace: str = ""
    arguments: str


class InputCallResult(Body):
    type: Literal["function_call_output"]
    call_id: str
    output: Content


class ReasoningText(Body):
    text: str


class InputReasoning(Body):
    type: Literal["reasoning"]
    content: list[ReasoningText] = Field([], fail_fast=True)


class FunctionTool(Function):
    type: Literal["function"]


class Namespace(Body):
    type: Literal["namespace"]
    name: ToolName
    description: str = ""
    tools: list[FunctionTool] = Field(max_length=MAX_TOOLS, fail_fast=True)

    def functions(self) -> list[Function]:
        """Model servers know no namespaces."""
        return [
            tool.model_copy(
                update={
                    "name": _flat_name(self.name, tool.name),
                    "description": "\n".join(filter(None, (self.description, tool.description))),
                }
            )
            for tool in self.tools
        ]


def _flat_name(namespace: str, name: str) -> str:
    return f"{namespace.rstrip('_')}__{name}" if namespace else name


def _no_hosted_tool(tool: Any) -> Any:
    if isinstance(tool, dict) and str(tool.get("type")).startswith("web_search"):
        raise ValueError('web search is not supported. Remove the tool (with Codex, set web_search = "disabled")')
    return tool


OfferedTool = Annotated[FunctionTool | Namespace, Field(discriminator="type"), BeforeValidator(_no_hosted_tool)]


class AllowedFunctions(Body):
    type: Literal["allowed_tools"]
    mode: Literal["auto", "required"]
    tools: list[FunctionTool] = Field(max_length=MAX_TOOLS, fail_fast=True)


class PlainFormat(Body):
    type: Literal["text", "json_object"]


class SchemaFormat(JsonSchema):
    type: Literal["json_schema"]


class Text(Body):
    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {"verbosity": ("medium",)}

    format: PlainFormat | SchemaFormat = Field(default=PlainFormat(type="text"), discriminator="type")

    def output_schema(self) -> dict[str, Any] | None:
        if isinstance(self.format, SchemaFormat):
            return self.format.output_schema()
        return None if self.format.type == "text" else ANY_OBJECT


class Reasoning(Body):
    effort: Effort | None = None


def _no_reference(item: Any) -> Any:
    if isinstance(item, dict) and item.get("type") == "item_reference":
        raise ValueError(
            "item_reference is not supported, because responses are not stored. "
            "Send the item itself (with the AI SDK, set providerOptions.openai.store to false)"
        )
    return item


Item = Annotated[
    InputMessage | InputCall | InputCallResult | InputReasoning,
    Field(discriminator="type"),
    BeforeValidator(_no_reference),
]


class ResponsesBody(GenerationBody):
    """A stateless request to OpenAI's Responses API."""

    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {
        **SAMPLERS,
        "access_programs": (),
        "background": (False,),
        "background_options": (),
        "context_management": ([],),
        "conversation": (),
        "image": (),
        "moderation": (),
        "previous_response_id": (),
        "prompt": (),
        "storage_routing": (),
        "top_logprobs": (0,),
        "truncation": ("disabled",),
    }
    HARMLESS: ClassVar[tuple[str, ...]] = (*METADATA, "include", "max_tool_calls", "stream_options")

    input: list[Item] = Field(min_length=1, fail_fast=True)
    instructions: str = ""
    max_output_tokens: Tokens | None = None
    tools: list[OfferedTool] = Field([], max_length=MAX_TOOLS, fail_fast=True)
    tool_choice: Mode | Annotated[FunctionTool | AllowedFunctions, Field(discriminator="type")] = "auto"
    parallel_tool_calls: bool = True
    text: Text = Text()
    reasoning: Reasoning = Reasoning()
    chat_template_kwargs: dict[str, Any] = {}

    @field_validator("input", mode="before", json_schema_input_type=str | list[dict[str, Any]])
    @classmethod
    def items(cls, value: Any) -> Any:
        if isinstance(value, str):
            return [{"type": "message", "role": "user", "content": value}]
        if isinstance(value, list):
            return [
                {**item, "type": item.get("type") or "message"} if isinstance(item, dict) else item for item in value
            ]
        return value

    def chat(self) -> Chat:
        choice = self.tool_choice
        functions = [
            each for tool in self.tools for each in (tool.functions() if isinstance(tool, Namespace) else [tool])
        ]
        if isinstance(choice, AllowedFunctions):
            tools = chosen_tools(functions, choice.mode, [tool.name for tool in choice.tools])
        elif isinstance(choice, FunctionTool):
            tools = chosen_tools(functions, "required", [choice.name])
        else:
            tools = chosen_tools(functions, choice, None)
        return Chat(
            messages=tuple(Message(**fields) for fields in self._messages()),
            options=self.options(self.max_output_tokens),
            parallel_tool_calls=self.parallel_tool_calls,
            output_schema=self.text.output_schema(),
            reasoning_effort=self.reasoning.effort or "",
            template_arguments=self.chat_template_kwargs,
            **tools,
        )

    def original_names(self) -> dict[str, dict[str, str]]:
        """The name and the namespace of each function in a namespace, by the name that the model knows."""
        return {
            _flat_name(space.name, tool.name): {"name": tool.name, "namespace": space.name}
            for space in self.tools
            if isinstance(space, Namespace)
            for tool in space.tools
        }

    def _messages(self) -> list[dict[str, Any]]:
        """The text, the reasoning and the calls of one turn are separate items, but one message."""
        messages: list[dict[str, Any]] = [{"role": "system", "content": self.instructions}] if self.instructions else []

        def turn() -> dict[str, Any]:
            if not messages or messages[-1]["role"] != "assistant":
                messages.append({"role": "assistant", "content": ""})
            return messages[-1]

        for item in self.input:
            if isinstance(item, InputCall):
                call = ToolCall(id=item.call_id, name=_flat_name(item.namespace, item.name), arguments=item.arguments)
                turn().setdefault("tool_calls", []).append(call)
            elif isinstance(item, InputCallResult):
                messages.append({"role": "tool", "tool_call_id": item.call_id, **_content(item.output)})
            elif isinstance(item, InputReasoning):
                if item.content:
                    turn()["reasoning"] = "".join(part.text for part in item.content)
            elif item.role == "assistant" and not turn()["content"]:
                turn().update(_content(item.content))
            else:
                messages.append({"role": "system" if item.role == "developer" else item.role, **_content(item.content)})
        if not messages:
            raise invalid((("input",), "Input should have a message"))
        return messages
