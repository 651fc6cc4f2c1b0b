"""A client for Redis with Sentinel that returns only what a failover will keep.

Replication is asynchronous, so a master can respond and then die with the only copy of a write. Every command is therefore followed by WAIT on
the same connection, until a majority of the hosts has what the master had. Reads wait too: a client must not see a result that then disappears.
Commands are sent again after a failover, so they have to be idempotent. `wait=False` is for a command whose loss does no harm.
"""

from __future__ import annotations

import contextlib
from collections.abc import Mapping, Sequence
from typing import Any

from redis.backoff import NoBackoff
from redis.client import Redis
from redis.exceptions import AuthenticationError, NoPermissionError, RedisError, ResponseError
from redis.exceptions import ConnectionError as RedisConnectionError
from redis.exceptions import TimeoutError as RedisTimeoutError
from redis.retry import Retry
from redis.sentinel import MasterNotFoundError, Sentinel, SentinelConnectionPool

from sutazai_runtime.core.settings import RedisSettings, host_and_port

# A dead host sends no reset. Its sentinel costs this much, once: afterwards it is asked last.
CONNECT_SECONDS = 1.0
# WAIT covers the connection's own last write, and a read or a repeated write is none. PUBLISH is replicated and stores nothing.
MARKER = ("PUBLISH", "updates:replicated", "")
# Errors of a master that a failover or a reconnecting replica ends.
TEMPORARY = ("NOREPLICAS", "UNBLOCKED")


class NotReplicated(RedisConnectionError):
    """Too few replicas confirmed a command. It may or may not survive a failover."""


class _Sentinels(Sentinel):
    """redis-py believes the first sentinel that responds, and can lose one from its list when two threads reorder it."""

    def discover_master(self, service_name: str) -> tuple[str, int]:
        """The master of the newest failover that a majority of the sentinels, or all that respond, know of."""
        asked = self.sentinels
        states: list[Mapping[str, Any]] = []
        errors: dict[Redis, str] = {}
        for sentinel in asked:
            try:
                masters: Any = sentinel.sentinel_masters()  # by name, although redis-py declares a list
                states.append(masters[service_name])
            except KeyError:
                errors[sentinel] = "the sentinel monitors no master with this name (SUTAZAI_REDIS_MASTER_NAME)"
            except RedisError as error:
                errors[sentinel] = str(error)
            if len(states) > len(asked) // 2:
                break
        self.sentinels = sorted(asked, key=lambda sentinel: sentinel in errors)
        if not states:
            raise MasterNotFoundError(
                f"no sentinel in SUTAZAI_REDIS_SENTINELS knows the master {service_name!r}: {'; '.join(errors.values())}. "
                "If Redis runs in cluster mode, leave that setting empty"
            )
        newest = max(states, key=lambda state: (int(state["config-epoch"]), not state["is_sdown"]))
        if newest["is_sdown"]:
            raise MasterNotFoundError(
                f"the master {newest['ip']}:{newest['port']} is down, and the failover has not finished"
            )
        return newest["ip"], newest["port"]


class SentinelClient(Redis):
    """Pipelines of redis-py bypass WAIT and the retries: use `execute_all`."""

    def __init__(self, settings: RedisSettings, retry: Retry, login: Mapping[str, Any]) -> None:
        addresses = [host_and_port(address, "SUTAZAI_REDIS_SENTINELS") for address in settings.sentinels]
        short = min(CONNECT_SECONDS, settings.timeout_seconds)
        # Retries of connections would multiply with those of commands, and go to the same dead host.
        options = {**login, "decode_responses": True, "socket_connect_timeout": short, "retry": Retry(NoBackoff(), 0)}
        self._sentinels = _Sentinels(addresses, sentinel_kwargs={**options, "socket_timeout": short})
        pool = SentinelConnectionPool(  # type: ignore[no-untyped-call]  # redis-py has no types here
            settings.master_name, self._sentinels, socket_timeout=settings.timeout_seconds, **options
        )
        super().__init__(connection_pool=pool)
        self.auto_close_connection_pool = True
        self._attempts = retry
        # Each host has a server and a sentinel; with the master, these are a majority.
        self._replicas = len(addresses) // 2
        self._wait_milliseconds = max(1, round(settings.timeout_seconds * 500))

    def execute_command(self, *args: Any, wait: bool = True, **options: Any) -> Any:
        (response,) = self.execute_all([args], wait, **options)
        if isinstance(response, ResponseError):
            raise response
        return response

    def execute_all(self, commands: Sequence[Sequence[Any]], wait: bool = True, **options: Any) -> list[Any]:
        """The responses, from one round trip. The error of a single command is returned in its place."""
        return self._attempts.call_with_retry(
            lambda: self._attempt(commands, wait, options),
            lambda _error: None,
            is_retryable=lambda error: not isinstance(error, AuthenticationError),
        )

    def _attempt(self, commands: Sequence[Sequence[Any]], confirm: bool, options: Mapping[str, Any]) -> list[Any]:
        wait = [MARKER, ("WAIT", self._replicas, self._wait_milliseconds)] if self._replicas and confirm else []
        pool = self.connection_pool
        connection: Any = pool.get_connection()
        try:
            connection.send_packed_command(connection.pack_commands([*commands, *wait]))
            responses = [self._response(connection, command[0], options) for command in commands]
            if wait:
                self._require_replicas(*(self._response(connection, command[0], {}) for command in wait))
            return responses
        except BaseException as error:
            # Responses may be unread, also after a task's time limit. The next connection asks the sentinels again.
            connection.disconnect()
            if isinstance(error, RedisConnectionError | RedisTimeoutError):
                pool.disconnect(inuse_connections=False)  # each idle one would wait for the same dead host
            raise
        finally:
            pool.release(connection)

    def _response(self, connection: Any, command: Any, options: Mapping[str, Any]) -> Any:
        try:
            return self.parse_response(connection, command, **options)  # type: ignore[no-untyped-call]  # redis-py has no types here
        except ResponseError as error:
            if str(error).startswith(TEMPORARY):
                raise NotReplicated(str(error)) from error
            return error

    def _require_replicas(self, marked: Any, confirmed: Any) -> None:
        for response in (marked, confirmed):
            if isinstance(response, NoPermissionError):
                raise response
            if isinstance(response, ResponseError):  # a demoted master refuses WAIT
                raise NotReplicated(str(response))
        if confirmed < self._replicas:
            raise NotReplicated(f"{confirmed} of the required {self._replicas} Redis replicas confirmed the command")

    def close(self) -> None:
        super().close()
        # Also called when __init__ failed.
        with contextlib.suppress(AttributeError):
            self._sentinels.close()
