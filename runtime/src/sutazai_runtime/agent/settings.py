"""What the agent is set to."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Literal

from pydantic import BaseModel, ConfigDict, Field
from pydantic_settings import SettingsConfigDict

from sutazai_runtime.core.settings import Settings

DEFAULT_MODEL = "default"
Kind = Literal["chat", "embedding"]


class Limits(Settings):
    """The configurable limits of a request. Each is a variable of the role agent, and docs/run/workers.md#request-limits lists them."""

    model_config = SettingsConfigDict(env_prefix="SUTAZAI_AGENT_")

    max_body_bytes: int = Field(10_485_760, gt=0)
    max_json_values: int = Field(50_000, gt=0)
    max_json_depth: int = Field(64, ge=5, le=256)
    max_string_characters: int = Field(1_000_000, gt=0)
    max_messages: int = Field(2048, gt=0)
    max_message_parts: int = Field(256, gt=0)
    max_stop_sequences: int = Field(16, gt=0)
    max_embedding_inputs: int = Field(2048, gt=0)
    # Workers reject more than 200 passages or 50 results, and a search without `limit` returns 5.
    max_passages: int = Field(200, gt=0, le=200)
    max_search_results: int = Field(50, ge=5, le=50)
    max_history_page_tasks: int = Field(1000, gt=0)
    max_history_page_bytes: int = Field(4_194_304, gt=0)


class ServedModel(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)

    name: str
    aliases: tuple[str, ...] = ()
    kind: Kind = "chat"
    context_length: int = 0
    images: bool = False

    @property
    def names(self) -> tuple[str, ...]:
        return (self.name, *self.aliases)


def default_model(models: Sequence[ServedModel], kind: Kind) -> ServedModel:
    """Valid without an entry, because only the workers need to know its name."""
    named = (model for model in models if model.kind == kind and DEFAULT_MODEL in model.names)
    return next(named, None) or ServedModel(name=DEFAULT_MODEL, kind=kind)


class AgentSettings(Limits):
    models: tuple[ServedModel, ...] = Field((), description="the models that requests can name, as a JSON list")
    host: str = Field("0.0.0.0", description="listen address")  # noqa: S104 a container's own network
    port: int = Field(8080, ge=0, le=65535)
    grpc_port: int = Field(9090, ge=0, le=65535, description="0 disables gRPC")
    execution: Literal["queue", "local"] = Field(
        "queue", description="queue: the workers run the tasks; local: this process runs them"
    )
    wait_seconds: float = Field(30, gt=0, description="longest wait for a task's result before responding with 202")
    chat_seconds: float = Field(
        900, gt=0, description="longest wait for a model's result, or for a stream's next output"
    )
    resume_seconds: int = Field(
        30, ge=0, description="how long a chat continues after its client has left; 0 disables cancellation"
    )
    concurrency: int = Field(1, gt=0, description="number of concurrent tasks with local execution")
    max_waiting: int = Field(
        100, ge=0, description="number of tasks that may wait with local execution; more are rejected"
    )
    poll_seconds: float = Field(0.02, gt=0, description="shortest interval for polling Redis for results")
    lame_duck_seconds: float = Field(
        5,
        ge=0,
        description="how long /health returns 503 after SIGTERM before the agent stops listening",
    )
    drain_seconds: int = Field(
        60, gt=0, description="how long requests in flight may take after the agent stops listening"
    )
