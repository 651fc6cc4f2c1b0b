"""Counts the bytes of each tenant's results whose only copy is in Redis, because the history is off or has not recorded them yet.

These results cannot expire early, so agents reject a tenant's new tasks instead. The count is an estimate: a failover can repeat a command.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from typing import Any

from sutazai_runtime.clients.state import TTL_SECONDS

# A result's key, and its entries in other keys.
OVERHEAD_BYTES = 500
# A hash of bytes by the hour of their results. Arguments: the hour, the bytes to add, the results' lifetime.
_COUNT = """#!lua flags=allow-oom
if redis.call('HSETNX', KEYS[1], ARGV[1], 0) == 1 then
  for _, hour in ipairs(redis.call('HKEYS', KEYS[1])) do
    if (ARGV[1] - hour) * 3600 > tonumber(ARGV[3]) then redis.call('HDEL', KEYS[1], hour) end
  end
end
redis.call('HINCRBY', KEYS[1], ARGV[1], ARGV[2])
redis.call('EXPIRE', KEYS[1], ARGV[3])
"""
# A tenant may have four times the memory that is left below 80 % of the limit, so the largest tenants stop first and leave space for the
# others. It may always have 0.1 % of the limit. Keys spread evenly over a cluster's masters. Argument: the results' lifetime.
_IS_FULL = """
local counts, now, bytes = redis.call('HGETALL', KEYS[1]), redis.call('TIME')[1], 0
for index = 1, #counts, 2 do
  if now - (counts[index] + 1) * 3600 < tonumber(ARGV[1]) then bytes = bytes + math.max(counts[index + 1], 0) end
end
if bytes == 0 then return 0 end
local info = redis.call('INFO', 'memory', 'cluster')
local limit, used = tonumber(string.match(info, 'maxmemory:(%d+)')), string.match(info, 'used_memory:(%d+)')
if string.find(info, 'cluster_enabled:1') then bytes = bytes / string.match(redis.call('CLUSTER', 'INFO'), 'cluster_size:(%d+)') end
return limit > 0 and bytes > math.max(4 * (0.8 * limit - used), 0.001 * limit) and 1 or 0
"""


def _key(tenant: int) -> str:
    """Every Redis user that can store results can write this key."""
    return f"task:{{tenant-{tenant}}}:unrecorded"


def count_commands(results: Iterable[Mapping[str, Any]], sign: int) -> list[list[Any]]:
    """`sign` is 1 for new results, and -1 for recorded ones. Vectors do not count, because they can expire early."""
    sizes: dict[tuple[int, int], int] = {}
    for result in results:
        if result.keys() >= {"tenant", "answered_at", "request"} and "vectors" not in result:
            owner = result["tenant"], int(result["answered_at"] // 3600)
            sizes[owner] = sizes.get(owner, 0) + len(json.dumps(result)) + OVERHEAD_BYTES
    seconds = TTL_SECONDS["task"]
    return [["EVAL", _COUNT, 1, _key(tenant), hour, sign * size, seconds] for (tenant, hour), size in sizes.items()]


def is_full_command(tenant: int) -> list[Any]:
    """Returns 1 if Redis has no space for more of the tenant's results."""
    return ["EVAL", _IS_FULL, 1, _key(tenant), TTL_SECONDS["task"]]
