"""A consumer's token budget.

The agent reserves an upper bound before it queues a task, and the worker replaces it with the real usage. A reservation that is never settled
stays spent, so no failure lets a consumer exceed its budget. Both scripts are idempotent, because commands are repeated after a failover.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any, Literal

from sutazai_runtime.schemas.origin import Origin

Period = Literal["hour", "day", "month"]
PERIOD_FORMATS: dict[Period, str] = {"hour": "%Y-%m-%dT%H", "day": "%Y-%m-%d", "month": "%Y-%m"}
KEPT_SECONDS = 35 * 86_400
# Invalid requests and the platform's own failures. Otherwise an outage would use up every budget.
FREE_FAILURES = ("InvalidRequest", "TooLong", "Refused", "Unavailable")

# Arguments: the reservation, its tokens, the budget, seconds to live. Returns -1 if the tokens are reserved, otherwise what is left.
_RESERVE = """
if redis.call('HGET', KEYS[1], ARGV[1]) then
  redis.call('HSET', KEYS[1], ARGV[1] .. ' joined', 1)
else
  local left = ARGV[3] - (redis.call('HGET', KEYS[1], 'spent') or 0)
  if tonumber(ARGV[2]) > left then return math.max(left, 0) end
  redis.call('HINCRBY', KEYS[1], 'spent', ARGV[2])
  redis.call('HSET', KEYS[1], ARGV[1], ARGV[2])
end
redis.call('EXPIRE', KEYS[1], ARGV[4])
return -1
"""
RESERVED = -1
# Arguments: the reservation, the used tokens or nothing if they are unknown, and optionally a flag to keep a reservation that was joined.
_SETTLE = """
local reserved, joined = redis.call('HGET', KEYS[1], ARGV[1]), ARGV[1] .. ' joined'
if not reserved or (ARGV[3] and redis.call('HGET', KEYS[1], joined)) then return 0 end
if ARGV[2] ~= '' then redis.call('HINCRBY', KEYS[1], 'spent', ARGV[2] - reserved) end
return redis.call('HDEL', KEYS[1], ARGV[1], joined)
"""


def period_at(now: datetime, period: Period) -> str:
    return now.strftime(PERIOD_FORMATS[period])


def budget_key(consumer: str, period: str) -> str:
    return f"usage:{{{consumer}}}:{period}"


def reserve_command(origin: Origin, tokens: int, budget: int) -> list[Any]:
    key = budget_key(origin.consumer, origin.period)
    return ["EVAL", _RESERVE, 1, key, origin.reservation, tokens, budget, KEPT_SECONDS]


def settle_command(origin: Origin, tokens: int | None) -> list[Any]:
    """With None, the whole reservation is spent."""
    key = budget_key(origin.consumer, origin.period)
    return ["EVAL", _SETTLE, 1, key, origin.reservation, "" if tokens is None else tokens]


def withdraw_command(origin: Origin, is_shared: bool) -> list[Any]:
    """For a task that was not queued. A shared reservation stays if another submission uses it."""
    return [*settle_command(origin, 0), *(["shared"] if is_shared else [])]


def unfinished_key(consumer: str) -> str:
    return f"usage:{{{consumer}}}:unfinished"


def finish_commands(origin: Origin | None, tokens: int | None) -> list[list[Any]]:
    """Settles a task's reservation and ends its lease. A client that gets the result can then send its next request at once."""
    if origin is None or not origin.reservation:
        return []
    release = ["ZREM", unfinished_key(origin.consumer), origin.reservation]
    return [release, settle_command(origin, tokens)] if origin.period else [release]


def charge_for(result: Mapping[str, Any]) -> int | None:
    """None if the task may have used any part of its reservation."""
    if result.get("status") == "failed":
        return 0 if str(result.get("reason")).partition(":")[0] in FREE_FAILURES else None
    tokens = result.get("usage") or {}
    # Every prompt has a token, so 0 means that the model server did not report its counts.
    return int(tokens["total_tokens"]) if tokens.get("prompt_tokens") else None
