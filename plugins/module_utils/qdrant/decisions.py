# Apache License 2.0 (see LICENSE)
"""Decides whether a Qdrant cluster is healthy, and which peer a new host replaces. Pure functions."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant.cluster import ACTIVE, Shard, View

# An operator sets the state Listener, and it does not change by itself.
SETTLED = (ACTIVE, "Listener")
MOST_NAMED = 5


class NotYet(Stopped):
    """The cluster may reach the required state without an operator."""


def named(shards: Iterable[Shard]) -> str:
    names = [f"{collection}/{number}" for collection, number in sorted(set(shards))]
    return ", ".join(names[:MOST_NAMED]) + (f" and {len(names) - MOST_NAMED} more" if names[MOST_NAMED:] else "")


def leader_of(views: Iterable[View]) -> View | None:
    return next((view for view in views if not view.error and view.leader and view.leader == view.peer_id), None)


def problems(views: Sequence[View], without: str = "") -> list[str]:
    """Why the cluster is unhealthy. With `without`, why that member must not stop; its own health does not count."""
    uris = {view.uri for view in views}
    spared = {view.uri for view in views if view.name == without}
    others = [view for view in views if view.name != without]
    found = [problem for view in others if (problem := _member_problem(view, uris, spared))]
    if not found and len({view.leader for view in others}) > 1:
        found.append("The Qdrant nodes report different leaders.")
    return found or list(dict.fromkeys(problem for view in others for problem in _replica_problems(view, spared)))


def _member_problem(view: View, uris: set[str], spared: set[str]) -> str:
    who, peers = f"Qdrant on {view.name}", set(view.peers.values())
    # A follower sends messages only to the leader, so its other entries may be left from an earlier election.
    addressed = peers if view.leader == view.peer_id else {view.peers.get(view.leader, "")}
    unreachable = view.unreachable & addressed - spared
    checks = (
        (view.rejects_key, f"{who} rejects qdrant_password."),
        (view.error, view.error),
        (view.consensus != "working", f"{who} has stopped its consensus thread."),
        (uris - peers, f"{who} does not list the peers {', '.join(sorted(uris - peers))}."),
        (peers - uris, f"{who} lists peers that are not in qdrant_members: {', '.join(sorted(peers - uris))}."),
        (not view.leader, f"{who} has no leader."),
        (unreachable, f"{who} cannot send Raft messages to {', '.join(sorted(unreachable))}."),
        (not view.is_voter, f"{who} is not a voter yet."),
        (not view.ready, f"{who} is not ready."),
    )
    return next((message for failed, message in checks if failed), "")


def _replica_problems(view: View, spared: set[str]) -> list[str]:
    recovering, inactive = [], []
    for shard, replicas in view.replicas.items():
        states = [state for peer, state in replicas.items() if view.peers.get(peer) not in spared]
        if any(state not in SETTLED for state in states):
            recovering.append(shard)
        elif states and ACTIVE not in states:
            inactive.append(shard)
    kinds = ((recovering, "have a dead or recovering replica"), (inactive, "lack an active replica"))
    return [f"These shards {kind}: {named(shards)}." for shards, kind in kinds if shards]


def only_on(views: Sequence[View], name: str) -> list[Shard]:
    """The shards that have no replica on another member."""
    uri = next(view.uri for view in views if view.name == name)
    return [
        shard
        for view in views
        for shard, replicas in view.replicas.items()
        if {view.peers.get(peer) for peer in replicas} == {uri}
    ]


def predecessor(leader: View, uris: set[str], own_uri: str, own_id: int) -> int:
    """The peer that a host without data would replace, or 0. That peer has the host's URI, or the URI of no member."""
    peers = {peer: uri for peer, uri in leader.peers.items() if peer != own_id}
    found = [peer for peer in peers if peers[peer] == own_uri] or [peer for peer in peers if peers[peer] not in uris]
    if len(found) > 1:
        raise Stopped(
            f"Several Qdrant peers are not in qdrant_members: {', '.join(f'{peer} ({peers[peer]})' for peer in found)}. "
            "Replace one host at a time, and keep the old addresses of the other lost hosts in the inventory meanwhile."
        )
    return found[0] if found else 0


def replicas_to_restore(leader: View, peer: int) -> list[Shard]:
    """The shards of a dead peer. Qdrant's forced removal checks neither that the peer is dead nor that data survives."""
    if leader.peers[peer] not in leader.unreachable:
        raise NotYet(f"The old Qdrant peer at {leader.peers[peer]} still responds to the leader. Stop that peer.")
    held = {shard: replicas for shard, replicas in leader.replicas.items() if peer in replicas}
    if lost := [shard for shard, replicas in held.items() if not source_of(replicas, peer)]:
        raise Stopped(
            f"Only the old Qdrant peer has an active replica of these shards: {named(lost)}. Restore its data "
            "directory, or delete these collections, and run the playbook again."
        )
    return sorted(held)


def source_of(replicas: dict[int, str], other_than: int) -> int:
    """A peer with an active replica, or 0."""
    return next((peer for peer, state in replicas.items() if peer != other_than and state == ACTIVE), 0)
