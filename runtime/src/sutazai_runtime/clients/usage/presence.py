"""Whether a client still waits for a chat.

An agent with such a client renews a key that expires after the resume window. A worker that finds no key replaces it with a mark and cancels
the task. An agent that finds the mark submits the task again. Both steps are atomic, so a client never waits for a cancelled task.
"""

from __future__ import annotations

from typing import Any

from sutazai_runtime.clients.task_keys import TaskKeys

PRESENT = "present"
MARK_SECONDS = 86_400
# Arguments: PRESENT, its seconds to live, the time of the client's own submission. A mark stays until the task is submitted again.
_RENEW = """
if (tonumber(redis.call('GET', KEYS[1]) or '') or -1) >= tonumber(ARGV[3]) then return 0 end
redis.call('SET', KEYS[1], ARGV[1], 'EX', ARGV[2])
return 1
"""
CANCELLED = 0
# Arguments: PRESENT, the mark, its seconds to live.
_CANCEL = """
if redis.call('GET', KEYS[1]) == ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2], 'EX', ARGV[3])
return 1
"""


def renew_command(keys: TaskKeys, seconds: int, since: float) -> list[Any]:
    """Returns CANCELLED, and changes nothing, if a submission at or after this time was cancelled."""
    return ["EVAL", _RENEW, 1, keys.client, PRESENT, seconds, repr(since)]


def cancel_command(keys: TaskKeys) -> list[Any]:
    """Returns 1 if the task has no client. The mark is the time of the cancelled submission."""
    return ["EVAL", _CANCEL, 1, keys.client, PRESENT, repr(keys.submitted_at), MARK_SECONDS]


def dismiss_command(keys: TaskKeys) -> list[Any]:
    """Sets the mark even if the task has a client, which then submits the task again unless it is notified first."""
    return ["SET", keys.client, repr(keys.submitted_at), "EX", MARK_SECONDS]


def cancelled_since(value: Any, submitted_at: float) -> bool:
    """Whether the key's value is the mark of a submission at or after this time."""
    return isinstance(value, str) and value != PRESENT and float(value) >= submitted_at
