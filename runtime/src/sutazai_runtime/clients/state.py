"""What agents share, on Redis Cluster or Redis with Sentinel: key names, optimistic updates and change notifications.

A document is a hash with the fields `version`, `value` (JSON) and `writer`. Every update names the version that it is based on, so of two
that were based on the same one, the second is made anew on what the first wrote. `writer`, and `earlier` with those before it, make a
repeated command harmless: a client whose answer was lost in a failover finds that its own update is there, or was.
"""

from __future__ import annotations

import contextlib
import json
import time
import uuid
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar, cast

from redis.backoff import ExponentialWithJitterBackoff
from redis.cluster import ClusterNode, RedisCluster
from redis.exceptions import ConnectionError as RedisConnectionError
from redis.exceptions import RedisClusterException, RedisError
from redis.exceptions import TimeoutError as RedisTimeoutError
from redis.retry import Retry

from sutazai_runtime.clients.sentinel import SentinelClient
from sutazai_runtime.core import tracing
from sutazai_runtime.core.settings import RedisSettings, host_and_port, read_secret

T = TypeVar("T")
Value = dict[str, Any]
Client = RedisCluster | SentinelClient

# How often an update is made anew because another client was faster.
ATTEMPTS = 50
CHANNEL = "updates:"
# Of an agent's own channel, on which it is told of answers.
ANSWERS = f"{CHANNEL}answers:"

PIECES = "pieces"
# How long those of an answer are kept: who reads along has lost its connection for less.
PIECES_SECONDS = 600

# Keys --------------------------------------------------------------------------------------------


def _key(kind: str, name: str, what: str) -> str:
    """The name in braces is the key's hash tag: all keys of one agent, session or model are in one slot, so on one node."""
    if not name or any(character in "{}" or character.isspace() for character in name):
        raise ValueError(f"{name!r} is not a valid {kind} name: it must be non-empty and contain no braces or spaces")
    return f"{kind}:{{{name}}}:{what}"


def _of_tenant(tenant: int | None, what: str) -> str:
    return what if tenant is None else f"{tenant}:{what}"


def agent_state(agent_id: str, tenant: int | None = None) -> str:
    return _key("agent", agent_id, _of_tenant(tenant, "state"))


def session_data(session_id: str) -> str:
    return _key("session", session_id, "data")


def model_cache(model_name: str) -> str:
    return _key("model", model_name, "weights")


def metrics(service: str, metric_name: str) -> str:
    return _key("metrics", service, metric_name)


def task_answer(task_id: str, tenant: int | None = None) -> str:
    return _key("task", task_id, _of_tenant(tenant, "answer"))


def task_pieces(task_id: str, tenant: int | None = None) -> str:
    return _key("task", task_id, _of_tenant(tenant, PIECES))


def task_client(task_id: str, tenant: int | None) -> str:
    return _key("task", task_id, _of_tenant(tenant, "client"))


def task_claim(task_id: str, tenant: int | None) -> str:
    return _key("task", task_id, _of_tenant(tenant, "claim"))


def task_tenants(task_id: str) -> str:
    """The set of the tenants that have used this task ID."""
    return _key("task", task_id, "tenants")


# Seconds after which what nobody has written again is forgotten; None is never.
TTL_SECONDS: Mapping[str, int | None] = {
    "agent": None,
    "session": 86_400,
    "model": None,
    "metrics": 3_600,
    "task": 86_400,
}


def ttl_of(key: str) -> int | None:
    return TTL_SECONDS[key.split(":", 1)[0]]


# The client --------------------------------------------------------------------------------------


class WrongMode(RedisError):
    """The settings describe another mode than the one that Redis runs in."""


def login_options(settings: RedisSettings) -> dict[str, Any]:
    options: dict[str, Any] = {}
    if settings.tls:
        options |= {"ssl": True, "ssl_ca_certs": str(settings.ca_file)}
    if settings.password_file:
        options |= {
            "username": settings.username,
            "password": read_secret(settings.password_file, "SUTAZAI_REDIS_PASSWORD_FILE"),
        }
    return options


def connect(settings: RedisSettings) -> Client:
    """A client that survives failovers. It retries with exponential backoff, and never forgets the configured nodes."""
    options = login_options(settings)
    retry = Retry(ExponentialWithJitterBackoff(base=0.1, cap=2.0), settings.retries)
    if settings.sentinels:
        return SentinelClient(settings, retry, options)
    try:
        return _cluster(settings, retry, options)
    # It is no RedisError, which is what callers catch.
    except RedisClusterException as error:
        if "cluster mode is not enabled" in str(error).lower():
            raise WrongMode(
                f"SUTAZAI_REDIS_NODES ({','.join(settings.nodes)}) is not a Redis Cluster. "
                "If Redis runs with Sentinel, set SUTAZAI_REDIS_SENTINELS to host:port of every sentinel"
            ) from error
        raise RedisConnectionError(str(error)) from error


def _cluster(settings: RedisSettings, retry: Retry, options: Mapping[str, Any]) -> RedisCluster:
    setting = "SUTAZAI_REDIS_NODES"
    return RedisCluster(
        startup_nodes=[ClusterNode(*host_and_port(node, setting)) for node in settings.nodes],  # type: ignore[no-untyped-call]  # redis-py has no types here
        # Otherwise the members of the moment replace the names that Consul answers for, and those may all be gone one day.
        dynamic_startup_nodes=False,
        require_full_coverage=False,
        retry=retry,
        socket_timeout=settings.timeout_seconds,
        socket_connect_timeout=settings.timeout_seconds,
        decode_responses=True,
        **options,
    )


def again_after_a_move(client: Client, call: Callable[[], T]) -> T:
    """Calls again if a redirect names a master that redis-py does not know yet. The command has not run by then.

    redis-py raises an AttributeError, and since 8.2 a second one while it handles the first.
    """
    with tracing.part("redis"):
        try:
            return call()
        except AttributeError as error:
            if "redis_connection" not in f"{error} {error.__context__}" or isinstance(client, SentinelClient):
                raise
            client.nodes_manager.initialize()
            return call()


def checked(responses: list[Any]) -> list[Any]:
    """Raises the first error of a pipeline, except WRONGTYPE, which a retry cannot fix."""
    for response in responses:
        if isinstance(response, Exception) and not str(response).startswith("WRONGTYPE"):
            raise response
    return responses


# Documents ---------------------------------------------------------------------------------------


class Conflict(Exception):
    """Other clients were faster, again and again."""


@dataclass(frozen=True)
class Document:
    version: int
    value: Value


# 1: the version the update is based on; 2: value; 3: writer; 4: seconds to live, 0 is for ever; 5: channel.
# Answers the new version, or 0 when the document has another version by now.
_PUT = """
local found = redis.call('HMGET', KEYS[1], 'version', 'writer', 'earlier')
local version, earlier = tonumber(found[1] or '0'), found[3] or ''
if found[2] == ARGV[3] then return version end
local mine = string.match(earlier, ARGV[3] .. '=(%d+) ')
if mine then return tonumber(mine) end
if version ~= tonumber(ARGV[1]) then return 0 end
if found[2] then
  earlier = string.gsub(string.sub(found[2] .. '=' .. version .. ' ' .. earlier, 1, 400), '[^ ]*$', '')
end
version = version + 1
redis.call('HSET', KEYS[1], 'version', version, 'value', ARGV[2], 'writer', ARGV[3], 'earlier', earlier)
if ARGV[4] == '0' then redis.call('PERSIST', KEYS[1]) else redis.call('EXPIRE', KEYS[1], ARGV[4]) end
redis.call('PUBLISH', ARGV[5], cjson.encode({version = version}))
return version
"""


# 1: value; 2: seconds to live, 0 is for ever; 3: channel. Who listens is told the key and what is there, unless that is long.
_FIRST = """
local found = redis.call('SET', KEYS[1], ARGV[1], 'NX', 'GET')
if not found and ARGV[2] ~= '0' then redis.call('EXPIRE', KEYS[1], ARGV[2]) end
local value = found or ARGV[1]
if #value > 65536 then value = '' end
if ARGV[3] ~= '' then redis.pcall('PUBLISH', ARGV[3], KEYS[1] .. ' ' .. value) end
return found
"""


# 1: attempt; 2: number of the piece, from 1 on; 3: text; 4: seconds to live; 5: channel. A list of the attempt and its pieces; the latest attempt's stay.
# A piece is stored only in its own position, so one that is sent again after a timeout isn't there twice.
_PIECE = """
if ARGV[2] == '1' then
  redis.call('DEL', KEYS[1])
  redis.call('RPUSH', KEYS[1], ARGV[1])
end
local attempt = redis.call('LINDEX', KEYS[1], 0)
if attempt ~= ARGV[1] then return attempt and -1 or 0 end
if redis.call('LLEN', KEYS[1]) == tonumber(ARGV[2]) then redis.call('RPUSH', KEYS[1], ARGV[3]) end
redis.call('EXPIRE', KEYS[1], ARGV[4])
if ARGV[5] ~= '' then
  redis.pcall('PUBLISH', ARGV[5], KEYS[1] .. ' ' .. ARGV[1] .. ' ' .. ARGV[2] .. ' ' .. ARGV[3])
end
return 1
"""

# 1: attempt; 2: seconds to live; 3: channel. The text of the earlier attempt becomes the first piece of this one.
_TAKE_OVER = """
local text = table.concat(redis.call('LRANGE', KEYS[1], 1, -1))
redis.call('DEL', KEYS[1])
redis.call('RPUSH', KEYS[1], ARGV[1], text)
redis.call('EXPIRE', KEYS[1], ARGV[2])
if ARGV[3] ~= '' then redis.pcall('PUBLISH', ARGV[3], KEYS[1] .. ' ' .. ARGV[1] .. ' 1 ' .. text) end
return text
"""


def put_command(key: str, value: Mapping[str, Any], based_on: int, ttl_seconds: int | None = None) -> list[Any]:
    """Answers the new version, or 0 when the document has another one than the one that this is based on."""
    seconds = ttl_of(key) if ttl_seconds is None else ttl_seconds
    text = json.dumps(value, separators=(",", ":"), allow_nan=False)
    return ["EVAL", _PUT, 1, key, str(based_on), text, uuid.uuid4().hex, str(seconds or 0), CHANNEL + key]


def first_command(key: str, value: Mapping[str, Any], channel: str, ttl_seconds: int | None = None) -> list[Any]:
    """Answers what was there before, and stays."""
    seconds = ttl_of(key) if ttl_seconds is None else ttl_seconds
    text = json.dumps(value, separators=(",", ":"), allow_nan=False)
    return ["EVAL", _FIRST, 1, key, text, str(seconds or 0), channel]


class State:
    """Documents by key. Keys are made by the functions above."""

    def __init__(self, client: Client, wait: bool = True) -> None:
        self.client, self._wait = client, wait

    @property
    def unconfirmed(self) -> State:
        """A view whose `run` and `run_all` do not wait for Sentinel's replicas. That wait costs more than the command."""
        return State(self.client, wait=False)

    def run(self, command: list[Any]) -> Any:
        options = {} if self._wait or not isinstance(self.client, SentinelClient) else {"wait": False}
        return again_after_a_move(self.client, lambda: self.client.execute_command(*command, **options))

    def run_all(self, commands: list[list[Any]]) -> list[Any]:
        """The responses to commands with one key each, from one round trip. A WRONGTYPE error is returned in its place."""

        def send() -> list[Any]:
            if isinstance(self.client, SentinelClient):
                return self.client.execute_all(commands, self._wait)
            with self.client.pipeline() as pipeline:  # type: ignore[no-untyped-call]  # redis-py has no types here
                for command in commands:
                    pipeline.execute_command(*command)
                return cast("list[Any]", pipeline.execute(raise_on_error=False))

        return checked(again_after_a_move(self.client, send)) if commands else []

    def read(self, key: str) -> Document | None:
        found = cast(
            "list[str | None]", again_after_a_move(self.client, lambda: self.client.hmget(key, ["version", "value"]))
        )
        version, value = found
        if version is None or value is None:
            return None
        return Document(int(version), json.loads(value))

    def put(self, key: str, value: Value, based_on: int, ttl_seconds: int | None = None) -> Document | None:
        """Write unless the document has another version than the one that this is based on (0: there is none); then None."""
        command = put_command(key, value, based_on, ttl_seconds)
        version = cast(int, self.run(command))
        return Document(version, value) if version else None

    def update(self, key: str, change: Callable[[Value], Value], ttl_seconds: int | None = None) -> Document:
        """What `change` makes of the value ({} if there is none). It may be called several times and mustn't do anything else."""
        for _ in range(ATTEMPTS):
            before = self.read(key) or Document(0, {})
            written = self.put(key, change(dict(before.value)), before.version, ttl_seconds)
            if written:
                return written
        raise Conflict(f"cannot update {key} after {ATTEMPTS} attempts: too many clients write the key concurrently")

    def delete(self, key: str) -> bool:
        return bool(again_after_a_move(self.client, lambda: self.client.delete(key)))

    def first(self, key: str, value: Value, ttl_seconds: int | None = None, channel: str = "") -> Value:
        """What was written there first: this value, or an earlier one, which stays. Who listens on the channel is told of it."""
        command = first_command(key, value, channel, ttl_seconds)
        if channel and isinstance(self.client, SentinelClient):
            # Listeners are told by a second command, after the replicas have the value.
            found = self.run(first_command(key, value, "", ttl_seconds))
            self.run(command)
        else:
            found = self.run(command)
        return cast(Value, json.loads(cast(str, found))) if found else value

    def add_piece(
        self, task_id: str, attempt: str, number: int, text: str, channel: str, tenant: int | None = None
    ) -> bool:
        """Stores a piece of a stream. Returns False if another attempt has taken the stream over."""
        arguments = [attempt, str(number), text, str(PIECES_SECONDS), channel]
        key = task_pieces(task_id, tenant)
        # The piece is published before any replica has it, and the result has the whole text.
        return bool(self.unconfirmed.run(["EVAL", _PIECE, 1, key, *arguments]) >= 0)

    def take_over_pieces(self, task_id: str, attempt: str, channel: str, tenant: int | None) -> str:
        """Returns the text that earlier attempts have streamed. They cannot add to it afterwards."""
        return str(self.run(["EVAL", _TAKE_OVER, 1, task_pieces(task_id, tenant), attempt, PIECES_SECONDS, channel]))

    def pieces(self, task_id: str, tenant: int | None = None) -> list[str]:
        """The latest attempt, and its pieces."""
        return cast("list[str]", self.unconfirmed.run(["LRANGE", task_pieces(task_id, tenant), 0, -1]))

    def first_of(self, key: str) -> Value | None:
        found = again_after_a_move(self.client, lambda: self.client.get(key))
        return cast(Value, json.loads(cast(str, found))) if found else None

    def first_of_all(self, keys: Mapping[str, str]) -> dict[str, Value]:
        """Those of many keys that are there, asked for in one round; the keys have names of the caller's."""
        found = zip(keys, self.run_all([["GET", key] for key in keys.values()]), strict=True)
        # A key of another type counts as missing. Otherwise it would block the other keys forever.
        return {name: json.loads(text) for name, text in found if isinstance(text, str)}

    def follow(self, key: str, seconds: float, poll_seconds: float = 1.0) -> Iterator[Document]:
        """The document as it is, then each newer one that is seen, for so many seconds. Versions only grow; some may be left out.

        Redis forgets what it publishes while a subscriber isn't there, so after each loss of the connection, and when nothing was heard
        for a while, the document is read.
        """
        deadline, seen = time.monotonic() + seconds, 0
        while time.monotonic() < deadline:
            subscription = self.client.pubsub(ignore_subscribe_messages=True)
            try:
                subscription.subscribe(CHANNEL + key)
                # The answer to the subscription: only from here on nothing is missed.
                subscription.get_message(timeout=poll_seconds)
                while True:
                    found = self.read(key)
                    if found and found.version > seen:
                        seen = found.version
                        yield found
                    left = deadline - time.monotonic()
                    if left <= 0:
                        return
                    subscription.get_message(timeout=min(poll_seconds, left))
            except (RedisConnectionError, RedisTimeoutError):
                time.sleep(min(0.2, max(deadline - time.monotonic(), 0)))
            finally:
                # Its node may be gone, and the subscription with it.
                with contextlib.suppress(RedisError):
                    subscription.close()
