# Apache License 2.0 (see LICENSE)
"""Lets a host without data join a Qdrant cluster, and gives it the replicas of the peer that it replaces."""

from __future__ import annotations

import json
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.migration.store_api import RequestFailed
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant import decisions
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant.cluster import ACTIVE, Member, Shard
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant.decisions import NotYet

from ..common import durable

POLL_SECONDS = 1.0


def retried(step: Callable[[], dict[str, Any]], seconds: float) -> dict[str, Any]:
    deadline = time.monotonic() + seconds
    while True:
        try:
            return step()
        except (NotYet, RequestFailed):
            if time.monotonic() >= deadline:
                raise
        time.sleep(POLL_SECONDS)


class Joining:
    """The cluster forgets a removed peer's replicas. `pending_file` lists them until this host has them all."""

    def __init__(self, members: Mapping[str, Member], name: str, pending_file: Path, check_mode: bool) -> None:
        self._members, self._own = members, members[name]
        self._file, self._check_mode = pending_file, check_mode

    def prepare(self, own_id: int, replace: bool) -> dict[str, Any]:
        """Returns the URI to bootstrap from, which is empty if no other member responds."""
        views = [member.view() for member in self._members.values() if member is not self._own]
        if rejecting := [view.name for view in views if view.rejects_key]:
            raise Stopped(f"Qdrant on {', '.join(rejecting)} rejects qdrant_password. Set the cluster's password.")
        if not any(view.peer_id for view in views):
            return {"changed": False, "bootstrap": ""}
        leader = decisions.leader_of(views)
        if not leader:
            raise NotYet("None of the other Qdrant nodes is the leader. Start a majority of the nodes.")
        uris = {member.uri for member in self._members.values()}
        peer = decisions.predecessor(leader, uris, self._own.uri, own_id)
        if peer and not replace:
            raise Stopped(
                f"{self._own.name} has no Qdrant data, but the cluster still has the peer {peer} at {leader.peers[peer]}. "
                f"If that peer's data is lost, run the playbook again with -e qdrant_replace_member={self._own.name}."
            )
        if peer:
            shards = decisions.replicas_to_restore(leader, peer)
            if not self._check_mode:
                self._record(sorted({*self._pending(), *shards}))
                self._members[leader.name].remove_peer(peer)
        return {"changed": bool(peer), "bootstrap": leader.uri}

    def replicate(self) -> dict[str, Any]:
        """Starts the next transfer and raises NotYet, until every pending replica is active."""
        if not self._file.exists() or self._check_mode:
            return {"changed": self._file.exists()}
        views = {name: member.view() for name, member in self._members.items()}
        # While this node replays the Raft log, its own view lacks collections.
        own, leader = views[self._own.name], decisions.leader_of(views.values())
        if not leader or own.peer_id not in leader.peers or not own.ready:
            raise NotYet(own.error or f"Qdrant on {own.name} has not joined the cluster. Check `journalctl -u qdrant`.")
        shards = {shard: leader.replicas[shard] for shard in self._pending() if shard in leader.replicas}
        missing = [shard for shard, replicas in shards.items() if replicas.get(own.peer_id) != ACTIVE]
        if not missing:
            self._file.unlink()
            return {"changed": True}
        # After a failed transfer the replica is Dead, and Qdrant recovers it.
        for shard in missing if own.peer_id not in leader.transfers else ():
            if own.peer_id not in shards[shard] and (source := decisions.source_of(shards[shard], own.peer_id)):
                self._members[leader.name].replicate(shard, source, own.peer_id)
                break
        raise NotYet(
            f"{own.name} has no active replica of these shards yet: {decisions.named(missing)}. To continue, run the "
            "playbook memory again."
        )

    def _pending(self) -> list[Shard]:
        if not self._file.exists():
            return []
        return [(entry[0], entry[1]) for entry in json.loads(self._file.read_text(encoding="utf-8"))]

    def _record(self, shards: list[Shard]) -> None:
        durable.write(self._file, json.dumps(shards))
