"""Settings from the environment, or from the file that SUTAZAI_SETTINGS_FILE names (lines NAME=value). Secrets are in files of their own."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Annotated, Any, Literal, Self

from pydantic import BaseModel, BeforeValidator, ConfigDict, Field
from pydantic_settings import BaseSettings, NoDecode, SettingsConfigDict

SETTINGS_FILE = "SUTAZAI_SETTINGS_FILE"


class CannotStart(Exception):
    """What is set can't work. The message is for people."""


def _split(value: Any) -> Any:
    return [part.strip() for part in value.split(",") if part.strip()] if isinstance(value, str) else value


Addresses = Annotated[list[str], NoDecode, BeforeValidator(_split)]


class Settings(BaseSettings):
    """Base of all. A name that isn't known is refused where it can be: in the file of one program, not in the environment."""

    model_config = SettingsConfigDict(extra="ignore", frozen=True)

    @classmethod
    def load(cls, **more: Any) -> Self:
        """What is given here comes before the environment."""
        return cls(_env_file=os.environ.get(SETTINGS_FILE), **more)  # type: ignore[call-arg]  # pydantic-settings' own argument


class RedisSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_REDIS_")

    nodes: Addresses = Field(
        ["redis.service.consul:6379"], description="host:port of some cluster nodes, comma separated"
    )
    sentinels: Addresses = Field(
        [], description="host:port of every sentinel, comma separated; without any, `nodes` is a Redis Cluster"
    )
    master_name: str = Field("redis", min_length=1, description="name of the master in Sentinel")
    username: str = "application"
    password_file: Path | None = Field(None, description="file that holds the ACL user's password")
    tls: bool = True
    ca_file: Path = Path("/etc/sutazai/pki/ca.crt")
    timeout_seconds: float = Field(5.0, gt=0, description="timeout for connecting and for each response")
    retries: int = Field(8, ge=0, description="retries of a command during a failover, with exponential backoff")


class ConsulSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_CONSUL_")

    url: str = Field("http://127.0.0.1:8500", description="the local Consul agent")
    token_file: Path | None = None
    ca_file: Path | None = None


class BrokerSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_RABBITMQ_")

    nodes: Addresses = Field(["rabbitmq.service.consul:5671"], description="host:port of each node, tried in turn")
    username: str = "application"
    password_file: Path | None = None
    vhost: str = "/"
    tls: bool = True
    ca_file: Path = Path("/etc/sutazai/pki/ca.crt")
    server_name: str = Field("rabbitmq.service.consul", description="name to verify in each node's certificate")
    dead_letters: str = Field("dead-letters", description="the dead-letter queue, for erasures; empty if there is none")


class HistorySettings(Settings):
    """Answered tasks in PostgreSQL. Without a queue nothing is recorded, without nodes nothing is written or read."""

    model_config = SettingsConfigDict(env_prefix="SUTAZAI_HISTORY_")

    queue: str = Field("", description="queue for completed tasks, declared in rabbitmq_topology")
    nodes: Addresses = Field([], description="host:port of each PgBouncer or PostgreSQL; the primary is detected")
    database: str = "application"
    username: str = "history"
    password_file: Path | None = None
    tls: bool = True
    ca_file: Path = Path("/etc/sutazai/pki/ca.crt")


class ModelServer(BaseModel):
    """Replaces the fields of InferenceSettings for one model."""

    model_config = ConfigDict(extra="forbid", frozen=True)

    backend: Literal["http", "openai"]
    url: str
    ca_file: Path | None = None
    cert_file: Path | None = None
    key_file: Path | None = None
    api_key_file: Path | None = None
    prefix_routing: bool = False


class ModelSettings(BaseModel):
    model_config = ConfigDict(extra="forbid", frozen=True)

    name: str
    server: ModelServer | None = None
    #: The servers that have the model. If empty, all have it.
    addresses: tuple[str, ...] = ()
    fallback: str = ""


class InferenceSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_INFERENCE_")

    backend: Literal["echo", "http", "openai"] = Field(
        description="http calls Ollama; openai calls an OpenAI-compatible server; echo returns the prompt, for tests"
    )
    url: str = Field(
        "http://127.0.0.1:11434", description="URL of the model servers; all addresses of the host name are used"
    )
    ca_file: Path | None = Field(None, description="CA of the model servers; by default the system's CAs")
    cert_file: Path | None = Field(None, description="client certificate")
    key_file: Path | None = None
    api_key_file: Path | None = Field(None, description="file that holds the model server's bearer token")
    prefix_routing: bool = Field(
        False, description="send a conversation to the same server; only for servers that report when they are full"
    )
    model: str = Field("", description="name of the default model")
    default_max_tokens: int = Field(4096, gt=0, description="output limit of a chat that sets none")
    embedding_model: str = Field("", description="model for embeddings; by default the same as `model`")
    models: tuple[ModelSettings, ...] = Field(
        (), description="the models that have their own server, addresses or fallback, as a JSON list"
    )
    timeout_seconds: float = Field(240, gt=0)
    service_seconds: float = Field(0, ge=0, description="simulated inference time of the echo backend")


class MemorySettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_MEMORY_")

    store: Literal["chroma", "postgresql", "chroma_to_postgresql"] = Field("chroma", description="where passages are")
    nodes: Addresses = Field([], description="host:port of each PgBouncer or PostgreSQL; the primary is detected")
    database: str = "sutazai_memory"
    username: str = "sutazai_memory"
    password_file: Path | None = None
    tls: bool = Field(True, description="whether connections to PostgreSQL use TLS")
    require_standby: bool = Field(False, description="reject writes while PostgreSQL has no synchronous standby")
    shards: dict[str, str] = Field(
        {}, description="URLs of the Chroma servers by name; without any, the store chroma disables agent memory"
    )
    leaving: dict[str, str] = Field({}, description="shards that are being drained")
    rule: Literal["rendezvous", "modulo"] = Field("rendezvous", description="how collections are assigned to shards")
    ca_file: Path | None = None
    cert_file: Path | None = Field(None, description="client certificate")
    key_file: Path | None = None
    timeout_seconds: float = Field(10, gt=0, description="timeout of each request")
    patience_seconds: float = Field(5, ge=0, description="how long to retry an unavailable server")


def read_secret(path: Path | None, setting: str) -> str:
    return read_secrets(path, setting)[0]


def read_secrets(path: Path | None, setting: str) -> list[str]:
    """The secret is the first line; the others are those before it. One that anyone on the host may read is refused: it isn't a secret."""
    if path is None:
        raise CannotStart(f"{setting} is not set. Set it to the path of the file with the secret")
    try:
        mode, text = path.stat().st_mode, path.read_text(encoding="utf-8")
    except (OSError, UnicodeDecodeError) as error:
        raise CannotStart(f"cannot read the secret file in {setting}: {error}") from error
    if mode & 0o007:
        raise CannotStart(f"{path} ({setting}) is accessible to all users. Run chmod 0640 or 0600 on the file")
    lines = text.splitlines()
    if not lines or not lines[0].strip():
        raise CannotStart(f"{path} ({setting}) is empty. Write the secret on the first line of the file")
    return [line.strip() for line in lines if line.strip()]


def host_and_port(address: str, setting: str) -> tuple[str, int]:
    host, _, port = address.rpartition(":")
    if not host or not port.isdigit() or not 0 < int(port) < 65536:
        raise CannotStart(f"{setting} contains the invalid address {address!r}. Use host:port")
    return host.strip("[]"), int(port)
