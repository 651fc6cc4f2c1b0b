"""Bounds the bytes of task results in Redis, for each tenant and in total.

A result is listed once it is no longer the only copy: a text when the history has its row, and vectors at once, because a model can compute them
again. Beyond a budget, the oldest listed results expire.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Mapping
from typing import Any

from pydantic import Field
from pydantic_settings import SettingsConfigDict
from redis.cluster import RedisCluster
from redis.exceptions import RedisClusterException, RedisError

from sutazai_runtime.clients.state import TTL_SECONDS, State
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.clients.unrecorded import OVERHEAD_BYTES
from sutazai_runtime.core.settings import Settings

# The time in which an agent that polls can still read a new result that is beyond the budget.
GRACE_SECONDS = 15
MEMORY_SECONDS = 60
# A sorted set of entries "<bytes> <key>" by their time in microseconds. The member `total` has the negative sum of their bytes.
# Arguments: the budget, the results' lifetime, the number of entries to remove, those entries, and the entries to add.
# Returns the entries beyond the budget. A call removes a limited number, so that it does not block Redis.
_LIST = """
local clock, total, beyond = redis.call('TIME'), -(redis.call('ZSCORE', KEYS[1], 'total') or 0), {}
local now = clock[1] * 1e6 + clock[2]
redis.call('ZREM', KEYS[1], 'total')
for index = 4, #ARGV do
  local size = string.match(ARGV[index], '^%d+')
  if index < 4 + ARGV[3] then total = total - size * redis.call('ZREM', KEYS[1], ARGV[index])
  else total = total + size * redis.call('ZADD', KEYS[1], string.format('%.0f', now + index), ARGV[index]) end
end
for _ = 1, 1000 + #ARGV do
  local oldest = redis.call('ZRANGE', KEYS[1], 0, 0, 'WITHSCORES')
  local expired = oldest[1] and now - oldest[2] > ARGV[2] * 1e6
  if not oldest[1] or not (expired or total > tonumber(ARGV[1])) then break end
  redis.call('ZREM', KEYS[1], oldest[1])
  total = total - string.match(oldest[1], '^%d+')
  if not expired then beyond[#beyond + 1] = oldest[1] end
end
redis.call('ZADD', KEYS[1], string.format('%.0f', -total), 'total')
redis.call('EXPIRE', KEYS[1], ARGV[2])
return beyond
"""
# Arguments: the grace period, the results' lifetime. A result's age counts toward that period, except for its last 2 s.
_EXPIRE = "return redis.call('EXPIRE', KEYS[1], math.max(ARGV[1] - (ARGV[2] - redis.call('TTL', KEYS[1])), 2), 'LT')"

log = logging.getLogger(__name__)


class BudgetSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_RESULTS_")

    memory_percent: float = Field(40, gt=0, le=100, description="share of Redis' maxmemory for all results")
    tenant_memory_percent: float = Field(20, gt=0, le=100, description="share for one tenant's results")


class ResultBudget:
    def __init__(self, state: State, settings: BudgetSettings) -> None:
        self._state, self._settings = state.unconfirmed, settings
        self._memory_bytes, self._known_until = 0, 0.0

    def add(self, sizes: Mapping[TaskKeys, int]) -> None:
        """Takes the bytes of each result. A failure is only logged, because the results are stored."""
        try:
            if sizes and (memory := self._memory()):
                self._add(sizes, memory)
        except (RedisError, RedisClusterException, OSError) as error:
            log.warning("cannot count task results toward their budget in Redis: %r", error)

    def _add(self, sizes: Mapping[TaskKeys, int], memory: int) -> None:
        entries = {keys: f"{size + OVERHEAD_BYTES} {keys.answer}" for keys, size in sizes.items()}
        beyond: list[str] = []
        for tenant in {keys.tenant for keys in entries}:
            own = [entry for keys, entry in entries.items() if keys.tenant == tenant]
            beyond += self._list(str(tenant), memory * self._settings.tenant_memory_percent / 100, [], own)
        # What a tenant's budget removes must not count toward the total, or one tenant would displace all others.
        kept = [entry for entry in entries.values() if entry not in beyond]
        beyond += self._list("all", memory * self._settings.memory_percent / 100, beyond, kept)
        seconds = GRACE_SECONDS, TTL_SECONDS["task"]
        self._state.run_all([["EVAL", _EXPIRE, 1, entry.partition(" ")[2], *seconds] for entry in beyond])

    def _list(self, owner: str, budget: float, removed: list[str], added: list[str]) -> list[str]:
        arguments = [round(budget), TTL_SECONDS["task"], len(removed), *removed, *added]
        return list(self._state.run(["EVAL", _LIST, 1, f"tenant:{{{owner}}}:results", *arguments]))

    def _memory(self) -> int:
        """The memory of all masters, or 0 if one has no limit. Keys spread evenly, so the smallest master decides."""
        if time.monotonic() > self._known_until:
            client: Any = self._state.client
            is_cluster = isinstance(client, RedisCluster)
            masters = map(client.get_redis_connection, client.get_primaries()) if is_cluster else [client]
            limits = [int(master.info("memory")["maxmemory"]) for master in masters]
            self._memory_bytes, self._known_until = min(limits) * len(limits), time.monotonic() + MEMORY_SECONDS
        return self._memory_bytes
