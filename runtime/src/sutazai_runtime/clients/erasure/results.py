"""Erases task results, streamed pieces and agent state from Redis."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from redis.cluster import RedisCluster

from sutazai_runtime.clients.results import delete_results, result_of
from sutazai_runtime.clients.state import State, agent_state, task_answer
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.schemas.erasure import CannotErase, Scope

#: Returns the agent IDs by task ID, for those of the tenant's tasks that the history has.
AgentsOf = Callable[[Sequence[str]], Mapping[str, str]]

SCAN_COUNT = 2_000
SLOTS = 16_384
# A result can have megabytes, but names its owner at the end. Quotes inside a JSON string are escaped, so no text can match.
TAIL_BYTES = 512
TENANT, AGENT = re.compile(r'[,{]"tenant":(\d+)[,}]'), re.compile(r'[,{]"agent":"([^"]*)"')
UUID = re.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


class Unattributed(CannotErase):
    """Everything else is deleted, but some of the tenant's results name no agent."""


def erase_results(state: State, scope: Scope, agents_of: AgentsOf) -> int:
    """Returns the number of deleted results."""
    if scope.task:
        keys = TaskKeys(scope.task, scope.tenant_id)
        found = result_of(state, keys) is not None
        delete_results(state, [keys])
        return int(found)
    layout, sweep = _layout(state), _Sweep(state, scope, agents_of)
    sweep.run()
    if _layout(state) != layout:
        raise CannotErase("Redis had a failover or moved keys during the erasure. Repeat the request")
    if sweep.unattributed:
        raise Unattributed(
            f"{sweep.unattributed} of the tenant's results are from version 0.1.0 and name no agent. "
            "Repeat the request when they have expired, within 24 hours, or erase the whole tenant"
        )
    return sweep.deleted


class _Sweep:
    """Searches all keys for those of a tenant or an agent."""

    def __init__(self, state: State, scope: Scope, agents_of: AgentsOf) -> None:
        self._state, self._scope, self._agents_of = state, scope, agents_of
        self.deleted = self.unattributed = 0

    def run(self) -> None:
        tenant, agent_id = self._scope.tenant_id, self._scope.agent_id
        # First, because the results tell whose a shared state is.
        if agent_id:
            self._delete([agent_state(agent_id, tenant)])
            self._shared_states([agent_state(agent_id)])
        else:
            for keys in self._scan(f"agent:{{*}}:{tenant}:state"):
                self._delete(keys)
            for keys in self._scan("agent:{*}:state"):
                self._shared_states(keys)
        for keys in self._scan(f"task:{{*}}:{tenant}:*"):
            # Pieces name no agent. Without them, another agent's open stream gets its remaining text with the result.
            self._delete([key for key in keys if key.endswith(":pieces")])
            self._results([key for key in keys if key.endswith(":answer")])
        for keys in self._scan("task:{*}:answer"):
            self._results(keys)

    def _scan(self, pattern: str) -> Iterator[list[str]]:
        client = self._state.client
        servers: list[Any] = _masters(client) if isinstance(client, RedisCluster) else [client]
        for server in servers:
            cursor = None
            while cursor != 0:
                cursor, keys = server.scan(cursor or 0, match=pattern, count=SCAN_COUNT)
                if keys:
                    yield keys

    def _delete(self, keys: Sequence[str]) -> None:
        self._state.run_all([["DEL", key] for key in keys])

    def _owned(self, keys: Sequence[str]) -> dict[str, str | None]:
        """The agent ID of each result that is the tenant's. None if the result does not name its agent."""
        owned = {}
        tails = self._state.run_all([["GETRANGE", key, -TAIL_BYTES, -1] for key in keys])
        for key, tail in zip(keys, tails, strict=True):
            if isinstance(tail, str) and (tenant := TENANT.search(tail)) and int(tenant[1]) == self._scope.tenant_id:
                owned[key] = agent[1] if (agent := AGENT.search(tail)) else None
        return owned

    def _in_history(self, task_ids: Sequence[str]) -> Mapping[str, str]:
        valid = [task_id for task_id in task_ids if UUID.fullmatch(task_id)]
        return self._agents_of(valid) if valid else {}

    def _results(self, keys: Sequence[str]) -> None:
        # The reports of erasures have an empty agent ID and no text.
        agents = {key: agent for key, agent in self._owned(keys).items() if agent != ""}
        tasks = {key: TaskKeys.of_answer(key) for key in agents}
        if self._scope.agent_id:
            known = self._in_history([tasks[key].task_id for key, agent in agents.items() if agent is None])
            agents = {key: agent or known.get(tasks[key].task_id) for key, agent in agents.items()}
            self.unattributed += sum(agent is None for agent in agents.values())
        erased = [key for key, agent in agents.items() if self._scope.agent_id in (None, agent)]
        self._delete([tasks[key].pieces for key in erased])
        self._delete(erased)
        self.deleted += len(erased)

    def _shared_states(self, keys: Sequence[str]) -> None:
        """In version 0.1.0, all tenants share the state of an agent ID. It belongs to the tenant of its last task."""
        last_tasks = {}
        for key, text in zip(keys, self._state.run_all([["HGET", key, "value"] for key in keys]), strict=True):
            value = json.loads(text) if isinstance(text, str) else {}
            if UUID.fullmatch(task_id := str(value.get("last_task"))):
                last_tasks[key] = task_id
        in_redis = self._owned([task_answer(task_id) for task_id in last_tasks.values()])
        in_history = self._in_history(list(last_tasks.values()))
        self._delete([key for key, task in last_tasks.items() if task_answer(task) in in_redis or task in in_history])


def _masters(client: RedisCluster) -> list[Any]:
    return [client.get_redis_connection(node) for node in client.get_primaries()]  # type: ignore[no-untyped-call]  # redis-py has no types here


def _layout(state: State) -> set[tuple[str, ...]]:
    """The masters and their slots. SCAN finds every key only if they do not change."""
    client: Any = state.client
    if not isinstance(client, RedisCluster):
        return {(client.info("server")["run_id"],)}
    client.nodes_manager.initialize()
    layout, covered = set[tuple[str, ...]](), 0
    for master in _masters(client):
        (own,) = (node for node in master.execute_command("CLUSTER NODES").values() if "myself" in node["flags"])
        if own["migrations"]:
            raise CannotErase("Redis is moving keys between its servers. Repeat the request later")
        covered += sum(int(slots[-1]) - int(slots[0]) + 1 for slots in own["slots"])
        layout.add((master.info("server")["run_id"], str(own["slots"])))
    if covered != SLOTS:
        raise CannotErase("a part of Redis has no master. Repeat the request later")
    return layout
