# Apache License 2.0 (see LICENSE)
"""Reads the state of a Qdrant cluster from its members' HTTP APIs, and from this host's storage directory."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.migration.store_api import Api, RequestFailed

TIMEOUT_SECONDS = 15
ACTIVE = "Active"
ARGUMENTS: dict[str, Any] = {
    "members": {
        "type": "list",
        "elements": "dict",
        "required": True,
        "options": {name: {"type": "str", "required": True} for name in ("name", "url", "peer_uri")},
    },
    "api_key": {"type": "str", "required": True, "no_log": True},
    "ca_file": {"type": "path", "required": True},
    "wait_seconds": {"type": "int", "default": 0},
}

#: A collection's name and a shard ID.
Shard = tuple[str, int]


@dataclass
class View:
    """The cluster as one member reports it. If `error` is set, the other fields are incomplete."""

    name: str
    uri: str
    error: str = ""
    rejects_key: bool = False
    ready: bool = False
    peer_id: int = 0
    leader: int = 0
    is_voter: bool = False
    consensus: str = ""
    peers: dict[int, str] = field(default_factory=dict)
    #: The URIs to which the last Raft message failed.
    unreachable: set[str] = field(default_factory=set)
    #: The state of each replica, by peer ID.
    replicas: dict[Shard, dict[int, str]] = field(default_factory=dict)
    #: The target peer of each running transfer.
    transfers: set[int] = field(default_factory=set)


class Member:
    def __init__(self, member: Mapping[str, str], api_key: str, ca_file: str) -> None:
        self.name, self.uri = member["name"], member["peer_uri"].rstrip("/")
        self._api = Api(f"Qdrant on {self.name}", {"url": member["url"], "ca_file": ca_file}, {"api-key": api_key})
        self._api.timeout = TIMEOUT_SECONDS

    def view(self) -> View:
        view = View(self.name, self.uri)
        try:
            self._read_consensus(view)
            view.ready = self._is_ready()
            for collection in self._get("/collections")["collections"]:
                self._read_collection(view, collection["name"])
        except Stopped as error:
            view.error = str(error)
            view.rejects_key = isinstance(error, RequestFailed) and error.status in (401, 403)
        return view

    def remove_peer(self, peer_id: int) -> None:
        self._api.request("DELETE", f"/cluster/peer/{peer_id}?force=true")

    def replicate(self, shard: Shard, source: int, target: int) -> None:
        operation = {"replicate_shard": {"shard_id": shard[1], "from_peer_id": source, "to_peer_id": target}}
        self._api.request("POST", _cluster_path(shard[0]), operation)

    def _get(self, path: str) -> Any:
        return self._api.request("GET", path)["result"]

    def _read_consensus(self, view: View) -> None:
        status = self._get("/cluster")
        if status["status"] != "enabled":
            raise Stopped(f"Qdrant on {self.name} does not run in distributed mode.")
        view.peer_id, view.is_voter = status["peer_id"], status["raft_info"]["is_voter"]
        view.leader = status["raft_info"].get("leader") or 0  # null or 0 without a leader
        view.consensus = status["consensus_thread_status"]["consensus_thread_status"]
        view.peers = {int(peer): each["uri"].rstrip("/") for peer, each in status["peers"].items()}
        view.unreachable = {uri.rstrip("/") for uri in status["message_send_failures"]}

    def _is_ready(self) -> bool:
        try:
            with self._api.open("GET", "/readyz"):
                return True
        except RequestFailed as error:
            if error.status != 503:
                raise
            return False

    def _read_collection(self, view: View, name: str) -> None:
        try:
            info = self._get(_cluster_path(name))
        except RequestFailed as error:
            if error.status == 404:  # a client has just deleted the collection
                return
            raise
        for replica in info["local_shards"] + info["remote_shards"]:
            states = view.replicas.setdefault((name, replica["shard_id"]), {})
            states[replica.get("peer_id", view.peer_id)] = replica["state"]
        view.transfers |= {transfer["to"] for transfer in info["shard_transfers"]}


def _cluster_path(collection: str) -> str:
    return f"/collections/{quote(collection, safe='')}/cluster"


def members_of(parameters: Mapping[str, Any]) -> dict[str, Member]:
    return {each["name"]: Member(each, parameters["api_key"], parameters["ca_file"]) for each in parameters["members"]}


def stored_identity(storage: str) -> tuple[int, bool]:
    """This host's peer ID, or 0, and whether the host has joined a cluster. Qdrant bootstraps while its term is 0."""
    path = Path(storage, "raft_state.json")
    try:
        state = json.loads(path.read_text(encoding="utf-8"))
        return state["this_peer_id"], state["state"]["hard_state"]["term"] > 0
    except FileNotFoundError:
        return 0, False
    except (OSError, ValueError, KeyError) as error:
        raise Stopped(f"Cannot read Qdrant's Raft state in {path}: {error}") from error
