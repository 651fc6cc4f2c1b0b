# Apache License 2.0 (see LICENSE)
"""Talking to the Redis servers of one master and to the sentinels beside them."""

from __future__ import annotations

import time
from collections.abc import Callable

from ansible_collections.sutazai.platform.plugins.module_utils.redis import nodes as redis_nodes
from ansible_collections.sutazai.platform.plugins.module_utils.redis.layout import Node
from ansible_collections.sutazai.platform.plugins.module_utils.redis.nodes import NodeError
from ansible_collections.sutazai.platform.plugins.module_utils.redis.sentinel_state import (
    CHANGING,
    MASTER,
    REPLICA,
    Sentinel,
    Server,
    World,
    elected,
    handed_over,
    pairs,
    sentinel,
    sentinel_of,
    server,
)

POLL_SECONDS = 0.3
# A switchover ends its pause itself. The pause must outlast queries that time out, and a failover that continues after the module is killed.
PAUSE_SECONDS = 30.0
QUICK_SECONDS = 0.05
SYNC_SECONDS = 1.0


def argument_spec(**more: dict) -> dict:
    """The options of the fragments sutazai.platform.redis and sutazai.platform.redis_sentinel, and a module's own."""
    return redis_nodes.argument_spec(
        removed_nodes={"type": "list", "elements": "dict", "default": [], "options": redis_nodes.NODE_OPTIONS},
        sentinel_port={"type": "int", "default": 26379},
        master_name={"type": "str", "default": "redis"},
        **more,
    )


class HandoverFailed(Exception):
    """No replica took over; the text says why, and who is master."""


class Connections(redis_nodes.Connections):
    """One client per server and per sentinel. Sentinels are called as sentinel_of() does."""

    def __init__(self, parameters: dict) -> None:
        super().__init__(parameters)
        self.master_name, self.port = parameters["master_name"], parameters["sentinel_port"]
        self.servers = dict(self.by_name)
        for node in self.servers.values():
            self.by_name[sentinel_of(node.name)] = Node(sentinel_of(node.name), node.host, self.port)

    def look(self) -> World:
        """What all servers and sentinels say."""
        names = list(self.servers)
        found = self.every(self._ask, [*names, *map(sentinel_of, names)])
        return World(
            servers=dict(zip(names, found[: len(names)], strict=True)),
            sentinels=dict(zip(names, found[len(names) :], strict=True)),
        )

    def _ask(self, name: str) -> Server | Sentinel:
        return self._server(name) if name in self.servers else self._sentinel(name)

    def _server(self, name: str) -> Server:
        node = self.by_name[name]
        try:
            info = str(self.call(name, "INFO"))
        except NodeError as error:
            return Server(name, node.address, error=str(error))
        if "cluster_enabled:1" in info:
            return Server(name, node.address, error=f"{name} ({node.address}) runs in cluster mode.")
        return server(node, info)

    def _sentinel(self, title: str) -> Sentinel:
        node = self.by_name[title]
        name = title.removeprefix(sentinel_of(""))
        try:
            masters = [pairs(one) for one in self.call(title, "SENTINEL", "MASTERS")]
            master = next((one for one in masters if one.get("name") == self.master_name), None)
            if master is None:
                return sentinel(name, node.address, None)
            sentinels, replicas = self.ask(
                title, [("SENTINEL", "SENTINELS", self.master_name), ("SENTINEL", "REPLICAS", self.master_name)]
            )
            return sentinel(name, node.address, master, sentinels, replicas)
        except NodeError as error:
            return Sentinel(name, node.address, error=str(error))

    # --------------------------------------------------------------------------------------------------------- handover

    def hand_over(self, old: str, timeout_seconds: float, began: Callable[[], None] = lambda: None) -> str:
        """Promote a replica of the master `old` without losing a write, and return its name. Raises HandoverFailed.

        SENTINEL FAILOVER returns at once, and the sentinels demote the old master only seconds after the promotion. Writes therefore stay
        paused until the old master is a replica, or until no promotion can follow. `began` is called before SENTINEL FAILOVER is sent.
        """
        until = time.monotonic() + timeout_seconds
        why = ""
        while time.monotonic() < until:
            world = self.look()
            why = self._not_ready(world, old)
            if not why:
                new, why = self._try(world, old, began, until)
                if new:
                    self._finish(old, new, until)
                    return new
            time.sleep(POLL_SECONDS)
        raise HandoverFailed(f"{old} is still the master after {timeout_seconds:.0f} s: {why}")

    def _not_ready(self, world: World, old: str) -> str:
        members = [node.name for node in self.nodes]
        replicas = [one for one in world.servers.values() if one.role == REPLICA]
        if world.servers[old].error:
            return world.servers[old].error
        if not replicas:
            return "it has no reachable replica."
        late = [one.name for one in replicas if one.master != world.servers[old].address or not one.link_up]
        if late:
            return f"{', '.join(late)} isn't in sync with the master."
        for name in members:
            beside = world.sentinels[name]
            if beside.error:
                continue
            if beside.master != elected(world) or beside.flags & CHANGING:
                return f"{sentinel_of(name)} has a failover in progress."
        return ""

    def _try(self, world: World, old: str, began: Callable[[], None], until: float) -> tuple[str, str]:
        """One attempt. Returns (the new master, "") or ("", the reason for the failure)."""
        replicas = [one.name for one in world.servers.values() if one.role == REPLICA]
        sentinels = [sentinel_of(node.name) for node in self.nodes if not world.sentinels[node.name].error]
        leader = next(filter(self._can_fail_over, sentinels), "")
        if not leader:
            return "", "every sentinel is unreachable or in TILT mode."
        new, why = "", "the replicas did not catch up while writes were paused."
        latest_start = time.monotonic() + PAUSE_SECONDS / 2
        self._pause(old)
        if self._in_sync(old, replicas, time.monotonic() + SYNC_SECONDS) and time.monotonic() < latest_start:
            began()
            try:
                self.call(leader, "SENTINEL", "FAILOVER", self.master_name)
                why = "the sentinel aborted the failover before a replica was promoted."
            except NodeError as error:
                why = str(error)  # after INPROG or a lost response, a failover runs all the same
            new = self._await_promotion(old, replicas, sentinels, max(until, time.monotonic() + PAUSE_SECONDS))
        # Not after an exception: a replica may be the master by then.
        self.call(old, "CLIENT", "UNPAUSE")
        return new, "" if new else why

    def _can_fail_over(self, title: str) -> bool:
        """After a stall, a sentinel is in TILT mode for 30 s. It would accept a failover but postpone it, while writes are paused."""
        try:
            return "sentinel_tilt:0" in str(self.call(title, "INFO", "sentinel"))
        except NodeError:
            return False

    def _pause(self, name: str) -> None:
        self.call(name, "CLIENT", "PAUSE", round(PAUSE_SECONDS * 1000), "WRITE")

    def _await_promotion(self, old: str, replicas: list[str], sentinels: list[str], until: float) -> str:
        """Keep `old` paused until it replicates from the new master, and return that master. Returns "" if no failover runs."""
        while True:
            try:
                self._pause(old)
                # Sentinels first: if the roles were read first, a failover that ends between the queries would count as aborted.
                pending = self._pending_failover(old, sentinels)
                new = next((one for one in replicas if self._server(one).role == MASTER), "")
                if new:
                    self._follow(old, new)
                if new or not pending:
                    return new
            except NodeError as error:
                if not error.gone:
                    raise
                pending = str(error)
            if time.monotonic() > until:
                raise HandoverFailed(
                    f"The result of the failover of {old} is unknown ({pending}). Writes to {old} stay paused for up to "
                    f"{PAUSE_SECONDS:.0f} s. Check the sentinels, then run again."
                )
            time.sleep(QUICK_SECONDS)

    def _pending_failover(self, old: str, sentinels: list[str]) -> str:
        """Why a promotion cannot be ruled out, or "". During a long pause, any sentinel may start a failover of its own."""
        for one in map(self._sentinel, sentinels):
            if one.error or one.flags & {*CHANGING, "o_down"} or one.master != self.servers[old].address:
                return one.error or f"{sentinel_of(one.name)} reports a failover"
        return ""

    def _in_sync(self, old: str, replicas: list[str], until: float) -> bool:
        """Whether all replicas reach the offset of the paused master in time."""
        while time.monotonic() < until:
            master = self._server(old)
            if not master.error and all(
                one.link_up and one.offset >= master.offset for one in map(self._server, replicas)
            ):
                return True
            time.sleep(QUICK_SECONDS)
        return False

    def _follow(self, old: str, new: str) -> None:
        """What a sentinel does to an old master, at once: clients have to connect anew, and find the new one."""
        node = self.by_name[new]
        self.ask(
            old,
            [
                ("REPLICAOF", node.host, node.port),
                ("CONFIG", "REWRITE"),
                ("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes"),
                ("CLIENT", "KILL", "TYPE", "pubsub"),
            ],
        )

    def _finish(self, old: str, new: str, until: float) -> None:
        while True:
            why = handed_over(self.look(), [node.name for node in self.nodes], old, new)
            if not why:
                return
            if time.monotonic() > until:
                raise HandoverFailed(
                    f"{new} took over from {old}, but not all servers and sentinels switched to the new master before "
                    f"the timeout: {why}"
                )
            time.sleep(POLL_SECONDS)
