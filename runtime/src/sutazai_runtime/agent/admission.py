"""Limits each tenant's unfinished requests in the queue `inference`, which all tenants share.

Each request has a lease in a sorted set in Redis, so the limit covers all agents. The agent renews the lease until the task has a result, even
if the client has disconnected. If the agent stops, the lease expires.
"""

from __future__ import annotations

import asyncio
import contextvars
import logging
import time
import uuid
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from http import HTTPStatus
from typing import Any

from celery import Celery
from pydantic import Field
from pydantic_settings import SettingsConfigDict
from redis.exceptions import RedisClusterException, RedisError

from sutazai_runtime.agent.handling import Busy
from sutazai_runtime.agent.service import QueueService
from sutazai_runtime.clients.state import State
from sutazai_runtime.core.settings import Settings
from sutazai_runtime.schemas.task import TaskRequest

LEASE_SECONDS, RENEW_SECONDS = 60, 20
# A task that never gets a result, for example because its queue was purged, counts for an hour.
RENEWALS = 3600 // RENEW_SECONDS
REDIS_SECONDS, THREADS = 1.0, 4

# Arguments: the lease, its seconds, the limit. Returns 1 if the lease was granted or renewed.
_LEASE = """
local now = tonumber(redis.call('TIME')[1])
redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)
if not redis.call('ZSCORE', KEYS[1], ARGV[1]) and redis.call('ZCARD', KEYS[1]) >= tonumber(ARGV[3]) then return 0 end
redis.call('ZADD', KEYS[1], now + ARGV[2], ARGV[1])
redis.call('EXPIRE', KEYS[1], ARGV[2])
return 1
"""

log = logging.getLogger(__name__)


class AdmissionSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_ADMISSION_")

    unfinished_per_tenant: int = Field(
        256,
        ge=0,
        description="maximum number of a tenant's unfinished chats, embeddings and searches; 0 means no limit",
    )


def leases_of(tenant: int) -> str:
    return f"tenant:{{{tenant}}}:unfinished"


class LimitedQueueService(QueueService):
    def __init__(
        self, app: Celery, connect: Callable[[], State], poll_seconds: float, publish_seconds: float, limit: int
    ) -> None:
        super().__init__(app, connect, poll_seconds, publish_seconds)
        self._limit = limit
        self._lease_threads = ThreadPoolExecutor(THREADS, "leases")
        self._holders: set[asyncio.Task[None]] = set()

    async def submit(self, task_id: str, request: TaskRequest, awaited: bool = True) -> None:
        if request.in_order or not self._limit:
            await super().submit(task_id, request, awaited)
            return
        tenant, lease = request.tenant_id, uuid.uuid4().hex
        if await self._lease(tenant, lease) == 0:
            raise Busy(
                HTTPStatus.TOO_MANY_REQUESTS,
                f"the tenant {tenant} is at its limit of {self._limit} unfinished requests. Retry later",
            )
        try:
            await super().submit(task_id, request, awaited)
        except Exception:
            await self._redis("ZREM", leases_of(tenant), lease)
            raise
        holder = asyncio.create_task(self._hold(task_id, tenant, lease), context=contextvars.Context())
        self._holders.add(holder)
        holder.add_done_callback(self._holders.discard)

    async def _hold(self, task_id: str, tenant: int, lease: str) -> None:
        since = time.time()
        for _ in range(RENEWALS):
            if await self.wait(task_id, tenant, RENEW_SECONDS, since) is not None:
                break
            await self._lease(tenant, lease)
        await self._redis("ZREM", leases_of(tenant), lease)

    async def _lease(self, tenant: int, lease: str) -> Any:
        return await self._redis("EVAL", _LEASE, 1, leases_of(tenant), lease, LEASE_SECONDS, self._limit)

    async def _redis(self, *command: Any) -> Any:
        """None if Redis is unavailable. Requests are then accepted, so that a Redis failover fails none."""
        try:
            running = self._run(self._lease_threads, lambda: self.state().run(list(command)))
            return await asyncio.wait_for(running, REDIS_SECONDS)
        except (RedisError, RedisClusterException, OSError) as error:
            log.warning("cannot count a tenant's unfinished requests in Redis: %r", error)
            return None

    async def close(self) -> None:
        for holder in self._holders:
            holder.cancel()
        await asyncio.gather(*self._holders, return_exceptions=True)
        self._lease_threads.shutdown(wait=False, cancel_futures=True)
        await super().close()
