"""Simulates the cluster API of three Qdrant nodes. No real server is available.

The responses follow the source of Qdrant 1.19.0: docs/redoc/master/openapi.json for their fields,
src/actix/api/cluster_api.rs for removals, and lib/collection/src/shards/transfer/helpers.rs for transfers.
"""

from __future__ import annotations

import json
import ssl
import subprocess
import threading
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from tests.integration.ports import free_ports

PASSWORD = "the-current-password"
ADDRESSES = {f"vectors-{number}": f"127.0.0.{number}" for number in (1, 2, 3)}


def uri_of(address: str) -> str:
    """Qdrant prints URIs with a path."""
    return f"https://{address}:6335/"


@dataclass
class Node:
    peer_id: int
    running: bool = True
    ready: bool = True
    has_leader: bool = True
    keys: set[str] = field(default_factory=lambda: {PASSWORD})


class Cluster:
    def __init__(self, directory: Path) -> None:
        self.ca_file, key = directory / "qdrant.crt", directory / "qdrant.key"
        names = "subjectAltName=" + ",".join(f"IP:{address}" for address in ADDRESSES.values())
        command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        command += ["-subj", "/CN=qdrant", "-addext", names, "-keyout", str(key), "-out", str(self.ca_file)]
        subprocess.run(command, check=True, capture_output=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.ca_file, key)
        (self.port,) = free_ports(1, addresses=tuple(ADDRESSES.values()))
        self._servers = [ThreadingHTTPServer((ADDRESSES[name], self.port), handler(self, name)) for name in ADDRESSES]
        self.reset()
        for server in self._servers:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
            threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()

    def reset(self) -> None:
        self.nodes = {name: Node(number) for number, name in enumerate(ADDRESSES, 1)}
        self.peers = {node.peer_id: uri_of(ADDRESSES[name]) for name, node in self.nodes.items()}
        self.leader = 3
        self.shards = {number: dict.fromkeys(peers, "Active") for number, peers in enumerate([(1, 2), (2, 3), (3, 1)])}
        self.transfers: list[dict[str, Any]] = []
        self.transfers_finish = True
        self.changes: list[str] = []

    def close(self) -> None:
        for server in self._servers:
            server.shutdown()
            server.server_close()

    def members(self) -> list[dict[str, str]]:
        return [
            {"name": name, "url": f"https://{address}:{self.port}", "peer_uri": uri_of(address).rstrip("/")}
            for name, address in ADDRESSES.items()
        ]

    def join(self, name: str, peer_id: int) -> None:
        """src/tonic/api/raft_api.rs rejects the URI of a peer that has shards."""
        assert uri_of(ADDRESSES[name]) not in self.peers.values()
        self.nodes[name], self.peers[peer_id] = Node(peer_id), uri_of(ADDRESSES[name])

    def respond(self, node: Node, request: str, body: Any) -> tuple[int, Any]:
        if request == "GET /cluster":
            return 200, self._status(node)
        if request == "GET /collections":
            return 200, {"collections": [{"name": "my docs"}]}
        if request == "GET /collections/my%20docs/cluster":
            return 200, self._collection(node)
        if request == "POST /collections/my%20docs/cluster":
            return self._replicate(**body["replicate_shard"])
        if request.startswith("DELETE /cluster/peer/"):
            peer, _, query = request.rpartition("/")[2].partition("?")
            return self._remove(int(peer), query == "force=true")
        return 404, "Not found"

    def _status(self, node: Node) -> dict[str, Any]:
        alive = {each.peer_id for each in self.nodes.values() if each.running}
        leads = node.peer_id == self.leader
        raft = {"term": 2, "commit": 9, "pending_operations": 0, "is_voter": True}
        return {
            "status": "enabled",
            "peer_id": node.peer_id,
            "peers": {str(peer): {"uri": uri} for peer, uri in self.peers.items()},
            "raft_info": raft | {"leader": self.leader * node.has_leader, "role": "Leader" if leads else "Follower"},
            "consensus_thread_status": {"consensus_thread_status": "working", "last_update": "2026-01-01T00:00:00Z"},
            "message_send_failures": {
                uri: {"count": 3} for peer, uri in self.peers.items() if leads and peer not in alive
            },
        }

    def _collection(self, node: Node) -> dict[str, Any]:
        while self.transfers_finish and self.transfers:
            done = self.transfers.pop()
            self.shards[done["shard_id"]][done["to"]] = "Active"
        info: dict[str, Any] = {"peer_id": node.peer_id, "local_shards": [], "remote_shards": []}
        for shard, replicas in self.shards.items():
            for peer, state in replicas.items():
                if peer == node.peer_id:
                    info["local_shards"].append({"shard_id": shard, "points_count": 5, "state": state})
                else:
                    info["remote_shards"].append({"shard_id": shard, "peer_id": peer, "state": state})
        return info | {"shard_count": len(self.shards), "shard_transfers": self.transfers}

    def _replicate(self, shard_id: int, from_peer_id: int, to_peer_id: int) -> tuple[int, Any]:
        if to_peer_id not in self.peers or self.shards[shard_id].get(from_peer_id) != "Active":
            return 400, f"Shard {shard_id} is not active on peer {from_peer_id}"
        self.shards[shard_id][to_peer_id] = "Partial"
        self.transfers.append({"shard_id": shard_id, "from": from_peer_id, "to": to_peer_id, "sync": True})
        self.changes.append(f"copy {shard_id} from {from_peer_id} to {to_peer_id}")
        return 200, True

    def _remove(self, peer: int, force: bool) -> tuple[int, Any]:
        if not force and any(peer in replicas for replicas in self.shards.values()):
            return 400, f"Cannot remove peer {peer} as there are shards on it"
        del self.peers[peer]
        for replicas in self.shards.values():
            replicas.pop(peer, None)
        self.changes.append(f"remove {peer}")
        return 200, True


def handler(cluster: Cluster, name: str) -> type[BaseHTTPRequestHandler]:
    class Handler(BaseHTTPRequestHandler):
        def respond(self) -> None:
            node, body = cluster.nodes[name], self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if not node.running:
                return
            if self.path == "/readyz":
                status, text = (200, "all shards are ready") if node.ready else (503, "some shards are not ready")
            elif self.headers.get("api-key") not in node.keys:
                status, text = 401, "Invalid API key or JWT"
            else:
                status, result = cluster.respond(node, f"{self.command} {self.path}", json.loads(body or b"null"))
                text = json.dumps(
                    {"result": result, "status": "ok"} if status == 200 else {"status": {"error": result}}
                )
            self.send_response(status)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text.encode())

        do_GET = do_POST = do_DELETE = respond

        def log_message(self, *_arguments: Any) -> None:
            pass

    return Handler
