"""Stores task results in Redis and notifies the waiting agents. The first result of a task is kept."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, cast

from redis.cluster import RedisCluster
from redis.exceptions import ResponseError

from sutazai_runtime.clients import unrecorded
from sutazai_runtime.clients.sentinel import SentinelClient
from sutazai_runtime.clients.state import State, again_after_a_move, checked, first_command, ttl_of
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.clients.usage import budgets, counters
from sutazai_runtime.schemas.history import SUBMITTED_AT

Commands = list[list[Any]]

# A script, so that the set never exists without an expiry.
ADD_TENANT = "redis.call('SADD', KEYS[1], ARGV[1]) return redis.call('EXPIRE', KEYS[1], ARGV[2])"


@dataclass(frozen=True)
class Answer:
    keys: TaskKeys
    value: Mapping[str, Any]
    channel: str  # of the agent that waits for the result
    is_last_task: bool = False  # whether to note the task in the AI agent's state

    def command(self, channel: str) -> list[Any]:
        value = {SUBMITTED_AT: self.keys.submitted_at, **self.value} if self.keys.submitted_at else self.value
        return first_command(self.keys.answer if self.keys.scoped else self.keys.shared_answer, value, channel)


@dataclass(frozen=True)
class Written:
    refused: set[TaskKeys]  # tasks whose results Redis will never accept
    earlier: dict[TaskKeys, Mapping[str, Any]]  # results that were already stored, and are kept


class Answers:
    """Writes the results of many tasks in one round trip. The caller repeats a write that fails."""

    def __init__(self, state: State) -> None:
        self._state = state
        self._failed = False  # the last round

    def write(self, answers: Sequence[Answer]) -> Written:
        return _write(self._state, answers, self._run)

    def _run(self, commands: Commands) -> list[Any]:
        client = self._state.client
        if isinstance(client, SentinelClient):
            return self._state.run_all(commands)
        found = checked(again_after_a_move(client, lambda: self._send(client, commands)))
        self._failed = False
        return found

    def _send(self, client: RedisCluster, commands: Commands) -> list[Any]:
        if self._failed:
            client.nodes_manager.initialize()  # slots may have other masters now
        self._failed = True
        with client.pipeline() as pipeline:  # type: ignore[no-untyped-call]  # redis-py has no types here
            for command in commands:
                # Otherwise redis-py (8.1) queries one node for the key of each script, even if that node is down.
                node = client.get_node_from_key(command[3 if command[0] == "EVAL" else 1])  # type: ignore[no-untyped-call]  # redis-py has no types here
                pipeline.execute_command(*command, target_nodes=node)
            return cast("list[Any]", pipeline.execute(raise_on_error=False))


def write_one(state: State, answer: Answer) -> Mapping[str, Any]:
    """Returns the result that is kept. Waits for a failover to finish, so that the model does not have to run again."""

    def one_by_one(commands: Commands) -> list[Any]:
        return [state.run(command) for command in commands]

    # Redis Cluster's pipelines give up too early for that.
    written = _write(state, [answer], state.run_all if isinstance(state.client, SentinelClient) else one_by_one)
    if written.refused:
        raise ResponseError("WRONGTYPE the result's Redis key holds a value of another type")
    return written.earlier.get(answer.keys, answer.value)


def _usage_commands(answers: Sequence[Answer]) -> Commands:
    """A result that was read from Redis has a submission time. Only the submission that produced it is charged."""
    commands = []
    for answer in answers:
        origin, produced_by = answer.keys.origin, answer.value.get(SUBMITTED_AT)
        if origin and produced_by is None and "usage" in answer.value:
            used = replace(origin, model=answer.value.get("model", origin.model))  # can be a fallback
            commands.append(counters.add_command(used, answer.value["usage"]))
        own = produced_by in (None, answer.keys.submitted_at)
        commands += budgets.finish_commands(origin, budgets.charge_for(answer.value) if own else 0)
    return commands


def _write(state: State, answers: Sequence[Answer], run: Callable[[Commands], list[Any]]) -> Written:
    # With Sentinel, agents are notified in a second round, after the replicas have the results.
    notify_later = isinstance(state.client, SentinelClient)
    # The tenant is listed before its result exists, so that a reader who was notified finds both. The same holds for its budget.
    before = _index_commands(answers) + _usage_commands(answers)
    commands = [answer.command("" if notify_later else answer.channel) for answer in answers]
    new = (answer.value for answer in answers if answer.keys.scoped and SUBMITTED_AT not in answer.value)
    found = run([*before, *commands, *_state_commands(answers), *unrecorded.count_commands(new, 1)])[len(before) :]
    if notify_later:
        state.unconfirmed.run_all([answer.command(answer.channel) for answer in answers if answer.channel])
    written, displaced = Written(set(), {}), []
    for answer, before_it in zip(answers, found):
        if isinstance(before_it, ResponseError):
            written.refused.add(answer.keys)
        elif before_it:
            earlier = json.loads(before_it)
            if answer.keys.scoped or answer.keys.owns(earlier):
                written.earlier[answer.keys] = earlier
            elif answer.keys.tenant is not None:
                displaced.append(answer)
    # Another tenant has the shared key, so these results go to their own tenants' keys.
    for answer in displaced:
        again = _write(state, [Answer(replace(answer.keys, scoped=True), answer.value, "")], run)
        written.refused.update(answer.keys for _ in again.refused)
        written.earlier.update((answer.keys, earlier) for earlier in again.earlier.values())
    return written


def _index_commands(answers: Sequence[Answer]) -> Commands:
    scoped = (answer.keys for answer in answers if answer.keys.scoped)
    return [["EVAL", ADD_TENANT, 1, keys.tenants, keys.tenant, ttl_of(keys.answer)] for keys in scoped]


def _state_commands(answers: Sequence[Answer]) -> Commands:
    """One command for each AI agent. The state expires together with the result that it names."""
    latest = {each.keys.agent_state: each.keys for each in answers if each.is_last_task and each.keys.agent_id}
    return [
        ["SET", key, json.dumps({"last_task": keys.task_id}), "EX", ttl_of(keys.answer)] for key, keys in latest.items()
    ]
