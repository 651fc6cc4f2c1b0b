"""The requests of Ollama's API. `keep_alive` and the options of the model's process, such as `num_ctx`, are ignored: they would unload a shared model."""

from __future__ import annotations

import base64
import json
from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Literal

from pydantic import AfterValidator, AliasChoices, BeforeValidator, Field

from sutazai_runtime.agent.model_api.content import valid_base64
from sutazai_runtime.agent.model_api.fields import (
    MAX_TEMPERATURE,
    MAX_TOKENS,
    Body,
    Function,
    Penalty,
    Stop,
    chosen_tools,
)
from sutazai_runtime.agent.model_api.ollama import context as contexts
from sutazai_runtime.agent.parsing import invalid
from sutazai_runtime.agent.settings import DEFAULT_MODEL
from sutazai_runtime.schemas.messages import ANY_OBJECT, Chat, Message, ToolCall

IMAGE_TYPES = {b"\x89PNG": "png", b"RIFF": "webp", b"GIF8": "gif"}
Count = Annotated[int, Field(ge=-2, le=MAX_TOKENS)]
Share = Annotated[float, Field(ge=0, le=1)]


def _data_url(data: str) -> str:
    """Go's decoder, which Ollama uses, skips line breaks."""
    data = valid_base64(data.replace("\n", "").replace("\r", ""))
    return f"data:image/{IMAGE_TYPES.get(base64.b64decode(data[:8])[:4], 'jpeg')};base64,{data}"


Image = Annotated[str, AfterValidator(_data_url)]
Role = Annotated[Literal["system", "user", "assistant", "tool"], BeforeValidator(lambda role: str(role).lower())]


class Options(Body):
    temperature: float | None = Field(default=None, ge=0, le=MAX_TEMPERATURE)
    top_p: Share | None = None
    min_p: Share | None = None
    typical_p: Share | None = None
    top_k: Count | None = None
    repeat_last_n: Count | None = None
    repeat_penalty: float | None = Field(default=None, ge=0, le=MAX_TEMPERATURE)
    frequency_penalty: Penalty | None = None
    presence_penalty: Penalty | None = None
    stop: Annotated[list[Stop], Field(fail_fast=True)] | None = None
    seed: int = -1
    num_predict: Count = -1

    def sampling(self) -> dict[str, Any]:
        """A negative seed is random, and an output limit below 1 is none."""
        unset = {
            name for name, is_unset in (("seed", self.seed < 0), ("num_predict", self.num_predict < 1)) if is_unset
        }
        return self.model_dump(exclude_none=True, exclude=unset)


class NamedBody(Body):
    """A request that names a model. Older clients use the field `name`."""

    model: str = Field(DEFAULT_MODEL, validation_alias=AliasChoices("model", "name"))


class GeneratingBody(NamedBody):
    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {"logprobs": (False,), "top_logprobs": (0,)}

    stream: bool = True
    options: Options = Options()
    format: Literal["", "json"] | dict[str, Any] = ""
    think: bool | Literal["low", "medium", "high", "max"] | None = None
    truncate: bool = True

    def _chat(self, messages: list[Message], **more: Any) -> Chat:
        # A model that can reason does so by default.
        effort = self.think if isinstance(self.think, str) else "none" if self.think is False else ""
        schema = ANY_OBJECT if self.format == "json" else self.format or None
        fields = {"reasoning_effort": effort, "output_schema": schema, "truncate": self.truncate, **more}
        return Chat(messages=tuple(messages), options=self.options.sampling(), **fields)


class CalledFunction(Body):
    name: str
    arguments: dict[str, Any] = {}


class Call(Body):
    id: str = ""
    function: CalledFunction


class OllamaMessage(Body):
    role: Role
    content: str = ""
    thinking: str = ""
    images: tuple[Image, ...] = Field((), fail_fast=True)
    tool_calls: tuple[Call, ...] = Field((), fail_fast=True)
    tool_name: str = ""
    tool_call_id: str = ""


class OllamaTool(Body):
    function: Function


class OllamaChatBody(GeneratingBody):
    """A request for Ollama's /api/chat."""

    messages: tuple[OllamaMessage, ...] = Field((), fail_fast=True)
    tools: tuple[OllamaTool, ...] = Field((), fail_fast=True)

    def chat(self) -> Chat | None:
        """None for a request that only loads or unloads the model."""
        tools = chosen_tools([tool.function for tool in self.tools], "auto", None)
        return self._chat(self._messages(), **tools) if self.messages else None

    def _messages(self) -> list[Message]:
        """Ollama's clients need not send the IDs by which other servers match a result to its call."""
        messages, open_calls = list[Message](), list[ToolCall]()
        for index, given in enumerate(self.messages):
            calls = [
                ToolCall(
                    id=call.id or f"call_{index}_{number}",
                    name=call.function.name,
                    arguments=json.dumps(call.function.arguments, ensure_ascii=False),
                )
                for number, call in enumerate(given.tool_calls)
            ]
            open_calls, call_id = calls[:] or open_calls, given.tool_call_id
            if given.role == "tool":
                for call in open_calls:
                    if call.id == call_id or (not call_id and given.tool_name in ("", call.name)):
                        call_id = call.id
                        open_calls.remove(call)
                        break
            content = {
                "role": given.role,
                "content": given.content,
                "reasoning": given.thinking,
                "images": given.images,
            }
            messages.append(Message.model_validate({**content, "tool_calls": calls, "tool_call_id": call_id}))
        return messages


class OllamaGenerateBody(GeneratingBody):
    """A request for Ollama's /api/generate."""

    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {**GeneratingBody.REFUSED, "suffix": ("",), "template": ("",)}

    prompt: str = ""
    system: str = ""
    images: tuple[Image, ...] = Field((), fail_fast=True)
    context: tuple[int, ...] = Field((), fail_fast=True)
    raw: bool = False

    def chat(self) -> Chat | None:
        """None for a request that only loads or unloads the model."""
        if not self.prompt:
            return None
        question = Message(role="user", content=self.prompt, images=self.images)
        if not self.raw:
            system = [Message(role="system", content=self.system)] if self.system else []
            return self._chat([*system, *contexts.decoded(self.context), question])
        if used := [name for name in ("system", "context", "images", "format") if getattr(self, name)]:
            raise invalid(((used[0],), "This field is not supported together with raw. Omit it"))
        return self._chat([question], raw=True)


class OllamaEmbedBody(NamedBody):
    """A request for Ollama's /api/embed."""

    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {"truncate": (True,)}

    input: str | Annotated[list[str], Field(fail_fast=True)] = ""
    dimensions: int = 0


class OllamaEmbeddingsBody(NamedBody):
    """A request for Ollama's older /api/embeddings."""

    prompt: str = ""
