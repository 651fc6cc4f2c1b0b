"""The field types and rules that the request bodies share."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Literal

from pydantic import AliasChoices, BaseModel, ConfigDict, Field, model_validator
from pydantic_core import InitErrorDetails, PydanticCustomError, ValidationError

from sutazai_runtime.agent.parsing import MAX_INTEGER, invalid, quoted
from sutazai_runtime.agent.settings import DEFAULT_MODEL
from sutazai_runtime.schemas.messages import ANY_OBJECT, Tool

MAX_TEMPERATURE = 10
MAX_TOKENS = 2**31 - 1
MAX_STOP_CHARACTERS = 1024
MAX_TOOLS = 128
# An empty stop sequence would end every output before its first character.
Stop = Annotated[str, Field(min_length=1, max_length=MAX_STOP_CHARACTERS)]
Tokens = Annotated[int, Field(gt=0, le=MAX_TOKENS)]
Penalty = Annotated[float, Field(ge=-2, le=2)]
Effort = Literal["none", "minimal", "low", "medium", "high", "xhigh", "max"]
Mode = Literal["none", "auto", "required"]
ToolName = Annotated[str, Field(min_length=1, max_length=128)]
#: The fields of several routes that do not change the output.
METADATA = (
    *("metadata", "prompt_cache_key", "prompt_cache_options", "prompt_cache_retention"),
    *("safety_identifier", "service_tier", "store", "user"),
)
#: The options of llama-server, Ollama and vLLM that change the output, but that not all of them have.
SAMPLERS: Mapping[str, tuple[Any, ...]] = {
    **dict.fromkeys(("allowed_token_ids", "bad_words", "samplers", "stop_token_ids"), ([],)),
    **dict.fromkeys(("grammar", "guided_choice", "guided_grammar", "guided_json", "guided_regex"), ()),
    **dict.fromkeys(("json_schema", "repeat_last_n", "structured_outputs", "think", "top_n_sigma"), ()),
    **dict.fromkeys(("continue_final_message", "ignore_eos", "use_beam_search"), (False,)),
    **dict.fromkeys(
        ("dry_multiplier", "dynatemp_range", "min_tokens", "mirostat", "top_a", "xtc_probability"), (0, 0.0)
    ),
    **dict.fromkeys(("length_penalty", "typical_p"), (1, 1.0)),
}


class Body(BaseModel):
    model_config = ConfigDict(frozen=True)

    #: OpenAI's fields that are not supported, each with the values that ask for nothing.
    REFUSED: ClassVar[Mapping[str, tuple[Any, ...]]] = {}
    #: OpenAI's fields that are accepted and have no effect, like fields that OpenAI does not define.
    HARMLESS: ClassVar[tuple[str, ...]] = ()

    @model_validator(mode="before")
    @classmethod
    def supported(cls, given: Any) -> Any:
        """Null is the same as an absent field."""
        if not isinstance(given, dict):
            return given
        given = {name: value for name, value in given.items() if value is not None}
        for name, neutral in cls.REFUSED.items():
            if name in given and not any(type(each) is type(given[name]) and each == given[name] for each in neutral):
                error = PydanticCustomError("unsupported", "This field is not supported. Omit it")
                raise ValidationError.from_exception_data(
                    "body", [InitErrorDetails(type=error, loc=(name,), input=None)]
                )
        return given


class GenerationBody(Body):
    model: str = DEFAULT_MODEL
    stream: bool = False
    temperature: float | None = Field(None, ge=0, le=MAX_TEMPERATURE, allow_inf_nan=False)
    top_p: float | None = Field(None, ge=0, le=1, allow_inf_nan=False)
    top_k: int | None = Field(None, ge=-1, le=MAX_TOKENS)
    min_p: float | None = Field(None, ge=0, le=1, allow_inf_nan=False)
    repetition_penalty: float | None = Field(
        None, gt=0, le=MAX_TEMPERATURE, validation_alias=AliasChoices("repetition_penalty", "repeat_penalty")
    )

    def options(self, max_tokens: int | None) -> dict[str, Any]:
        given = self.model_dump(include={"temperature", "top_p", "top_k", "min_p"}, exclude_none=True)
        renamed = {"repeat_penalty": self.repetition_penalty, "num_predict": max_tokens}
        return given | {name: value for name, value in renamed.items() if value}


class StreamOptions(Body):
    include_usage: bool = False


class SamplingBody(GenerationBody):
    """The fields of both kinds of completion."""

    stream_options: StreamOptions = StreamOptions()
    seed: int | None = Field(None, ge=-MAX_INTEGER, le=MAX_INTEGER)
    stop: Stop | Annotated[list[Stop], Field(fail_fast=True)] | None = None
    frequency_penalty: Penalty | None = None
    presence_penalty: Penalty | None = None
    max_tokens: Tokens | None = None

    def options(self, max_tokens: int | None) -> dict[str, Any]:
        given = self.model_dump(include={"seed", "stop", "frequency_penalty", "presence_penalty"}, exclude_none=True)
        if isinstance(self.stop, str):
            given["stop"] = [self.stop]
        return super().options(max_tokens) | given


class Function(Body):
    name: ToolName
    description: str = ""
    parameters: dict[str, Any] = {}
    strict: bool = False

    def tool(self) -> Tool:
        parameters = self.parameters or {"type": "object", "properties": {}}
        return Tool(name=self.name, description=self.description, parameters=parameters, strict=self.strict)


class JsonSchema(Body):
    definition: dict[str, Any] = Field({}, alias="schema")
    description: str = ""

    def output_schema(self) -> dict[str, Any]:
        return (self.definition or ANY_OBJECT) | ({"description": self.description} if self.description else {})


def chosen_tools(functions: list[Function], mode: Mode, names: list[str] | None) -> dict[str, Any]:
    """The fields of a Chat. `names` restricts the functions."""
    tools = {function.name: function.tool() for function in functions}
    if len(tools) < len(functions):
        raise invalid((("tools",), "Each tool should have a different name"))
    if len(tools) > MAX_TOOLS:
        raise invalid((("tools",), f"Input should have at most {MAX_TOOLS} functions, not {len(tools)}"))
    if names is not None:
        if unknown := [name for name in names if name not in tools]:
            raise invalid((("tool_choice",), f"The tool '{quoted(unknown[0])}' is not in tools"))
        tools = {name: tools[name] for name in names}
    if mode == "required" and not tools:
        raise invalid((("tool_choice",), "A tool call is required, but there are no tools"))
    return {} if mode == "none" else {"tools": tuple(tools.values()), "must_call_tool": mode == "required"}
