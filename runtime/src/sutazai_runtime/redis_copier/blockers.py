"""Reasons to refuse a step. Each call queries both sides again, and changes no key."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Mapping
from typing import Any

from redis.exceptions import ResponseError

from sutazai_runtime.redis_copier.acl import CantClose
from sutazai_runtime.redis_copier.fencing import LOST_STATE
from sutazai_runtime.redis_copier.gates import NewGate, OldGate
from sutazai_runtime.redis_copier.parts import NO_CLIENTS, SUSPENDED, Parts
from sutazai_runtime.redis_copier.showing import SILENT_SECONDS
from sutazai_runtime.redis_copier.sides import info
from sutazai_runtime.redis_copier.state import read_state

ACCEPT = "run the playbook sutazai.platform.redis_copier with -e redis_copier_step=accept"
#: How long a stalled copier gets to recover, for example from a failover.
RECOVERY_SECONDS = 10


def _unlisted(parts: Parts, side: str, call: Callable[..., Any]) -> list[str]:
    highest = max(parts.settings.databases)
    try:
        call("SELECT", highest)
    except ResponseError as error:
        return [f"The {side} rejects database {highest}: {error}. Remove the database from redis_copier_databases."]
    known = {*parts.settings.databases, *parts.settings.left_databases}
    numbers = [int(name[2:]) for name in info(call("INFO", "keyspace")) if name[2:].isdecimal()]
    return [
        f"Database {number} of the {side} has keys, but is not copied. Add it to redis_copier_databases, or add "
        f"database:{number} to redis_copier_leave. Then run sutazai.platform.cache with --tags redis_copier."
        for number in numbers
        if number not in known
    ]


def databases(parts: Parts, old: bool = True, new: bool = True) -> list[str]:
    """The platform's Redis has other users' keys, so only an application's Redis is examined."""
    found = _unlisted(parts, "old server", parts.old.call) if old else []
    if new and parts.settings.application:
        parts.cluster.look()
        master, *_ = parts.cluster.masters()
        found += _unlisted(parts, "new Redis", lambda *command: parts.cluster.call(master, *command))
    return found


def fences(parts: Parts) -> list[str]:
    """Whether each side can be fenced."""
    found = []
    if parts.username in parts.settings.clients:
        found.append(f"redis_copier_clients includes {parts.username}, the copier's own user. Remove that user.")
    if not parts.settings.allow_unfenced:
        if not parts.settings.clients:
            found.append(f"{NO_CLIENTS}.")
        if parts.old.version() < (6, 0):
            found.append(
                "The old server has no ACL users, so it would accept writes that the copier then deletes. "
                "Upgrade it to Redis 6 or newer, or set redis_copier_allow_unfenced to true."
            )
    for gate in (OldGate(parts.old, ""), NewGate(parts.cluster, parts.settings.clients)):
        try:
            gate.rules()
        except CantClose as error:
            found.append(f"The write fence cannot be set: {error}.")
    return found


def lost_state(parts: Parts) -> list[str]:
    """Whether the old server has a fence that this host did not set. The state is read last, because a switchover saves it first."""
    if not OldGate(parts.old, "").has_copiers_fence():
        return []
    state = read_state(parts.settings.state_directory)
    known = state.get("side") == "new" or "old" in state.get("closed", {})
    return [] if known else [f"{LOST_STATE}."]


def divergence(state: Mapping[str, Any]) -> list[str]:
    """Writes to the inactive side that the operator has not yet accepted."""
    found = [
        f"The inactive side was not fenced for a time. {count} keys differed afterwards, and their values on that side "
        f"are saved in {path} on the copier's host. Review the file, then {ACCEPT}."
        for path, count in state.get("saved", {}).items()
    ]
    if state.get("suspended"):
        found.append(f"{SUSPENDED}. To save the new side's keys to a file and then overwrite them, {ACCEPT}.")
    elif state.get("unchecked"):
        found.append(
            "The inactive side was not fenced for a time. Wait until the copier has saved the keys that differ."
        )
    return found


def for_switch(parts: Parts, to: str) -> list[str]:
    """Data that exists only on the old side does not prevent a rollback."""
    found = databases(parts, old=to == "new", new=to == "old")
    if to == "new":
        found += divergence(read_state(parts.settings.state_directory))
    if (marker := parts.settings.state_directory / "rotating").exists():
        found.append(
            "A rotation of the Redis passwords has not finished. Wait for the playbook rotate_secrets, or run it again. "
            f"If it stopped before it changed Redis, you can delete {marker} on the copier's host instead."
        )
    parts.cluster.look()
    if parts.cluster.failing_over:
        found.append("The new Redis has two masters. Wait until Sentinel has finished the failover.")
    return found


def _stalled(parts: Parts, side: str) -> list[str]:
    path = parts.settings.state_directory / "status.json"
    status = json.loads(path.read_text(encoding="utf-8")) if path.exists() else {}
    if status.get("side_in_use") != side or time.time() - status["time"] > SILENT_SECONDS:
        return []
    found = [f"The key {name} cannot be copied: {error}." for name, error in status["errors"].items()]
    return [f"The copier is stalled: {status['problem']}.", *found] if status["problem"] else found


def _from_status(parts: Parts, side: str) -> list[str]:
    """The running copier already knows some reasons for which the switchover would fail."""
    deadline = time.monotonic() + RECOVERY_SECONDS
    while (found := _stalled(parts, side)) and time.monotonic() < deadline:
        time.sleep(0.5)
    return found


def _state(parts: Parts) -> dict[str, Any]:
    """Includes a forced rollback that the copier has not yet seen."""
    state = {"side": "old", **read_state(parts.settings.state_directory)}
    forced = state["side"] == "new" and OldGate(parts.old, "").is_forced()
    return {**state, "side": "old", "suspended": True} if forced else state


def is_done(parts: Parts, step: str) -> bool:
    return (step, _state(parts)["side"]) in (("switch", "new"), ("rollback", "old"))


def for_step(parts: Parts, step: str) -> list[str]:
    """`step` is compare, switch, rollback or end. A switchover that is already done has no blockers."""
    if lost := lost_state(parts):
        return lost
    state = _state(parts)
    if step in ("switch", "rollback"):
        to = "new" if step == "switch" else "old"
        if state["side"] == to:
            return []
        if to == "new" and state.get("suspended"):
            return divergence(state)
        return [*fences(parts), *for_switch(parts, to)] or _from_status(parts, state["side"])
    if step == "compare":
        return [*databases(parts), *divergence(state)]
    if state["side"] == "old":
        return divergence(state)
    try:
        OldGate(parts.old, "").prove()
    except CantClose as error:
        return [f"The old server accepts writes: {error}. Start sutazai-redis-copier, which restores the fence."]
    return [*databases(parts, new=False), *divergence(state)]
