"""The request and the responses of /v1/completions, which continues a text without a chat template."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, ClassVar, Literal

from pydantic import Field, field_validator
from typing_extensions import TypedDict

from sutazai_runtime.agent.model_api.chat import Chunks, Usage
from sutazai_runtime.agent.model_api.fields import SAMPLERS, SamplingBody
from sutazai_runtime.agent.model_api.generation import Generation
from sutazai_runtime.agent.model_api.output import Format, Part
from sutazai_runtime.agent.service import Answer
from sutazai_runtime.schemas.messages import Chat, Message


class CompletionBody(SamplingBody):
    """An OpenAI-compatible text completion request."""

    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {
        **SAMPLERS,
        "best_of": (1,),
        "echo": (False,),
        "logit_bias": ({},),
        "logprobs": (False,),
        "n": (1,),
        "suffix": ("",),
    }
    HARMLESS: ClassVar[tuple[str, ...]] = ("user",)

    prompt: str = Field(min_length=1)

    @field_validator("prompt", mode="before", json_schema_input_type=str | tuple[str])
    @classmethod
    def only_text(cls, value: Any) -> Any:
        if isinstance(value, list) and (len(value) != 1 or not isinstance(value[0], str)):
            raise ValueError("send one text in each request")
        return value[0] if isinstance(value, list) else value

    def chat(self) -> Chat:
        return Chat(
            messages=(Message(role="user", content=self.prompt),), options=self.options(self.max_tokens), raw=True
        )


class TextChoice(TypedDict):
    index: int
    text: str
    finish_reason: str
    logprobs: None


class Completion(TypedDict):
    id: str
    object: Literal["text_completion"]
    created: int
    model: str
    choices: list[TextChoice]
    usage: Usage


class CompletionFormat(Chunks, Format):
    def __init__(self, generation: Generation, body: SamplingBody) -> None:
        super().__init__(generation, body, "cmpl", "text_completion")

    def whole(self, answer: Answer) -> Completion:
        return Completion(
            id=self.id,
            object="text_completion",
            created=int(answer["answered_at"]),
            model=self.model,
            choices=[TextChoice(index=0, text=answer["output"], finish_reason=answer["finish_reason"], logprobs=None)],
            usage=answer["usage"],
        )

    def start(self, event_id: str) -> Iterable[str]:
        yield self.chunk(event_id, text="")

    def open(self, part: Part, event_id: str | None) -> Iterable[str]:
        return ()

    def delta(self, part: Part, text: str, event_id: str) -> Iterable[str]:
        if part.kind == "text":
            yield self.chunk(event_id, text=text)

    def end(self, answer: Answer, event_id: str) -> Iterable[str]:
        yield self.chunk(event_id, answer["finish_reason"], text="")
        yield from self.done(answer, event_id)
