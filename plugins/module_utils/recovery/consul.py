# Apache License 2.0 (see LICENSE)
"""Consul's outage recovery with a peers.json file."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import ConsulApi, Unreachable, patiently
from ansible_collections.sutazai.platform.plugins.module_utils.recovery import host
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import Cluster, Plan, Step, short_name

DATA = Path("/var/lib/consul")
RPC_PORT = 8300


def api(module: AnsibleModule) -> ConsulApi:
    return ConsulApi({"url": "http://127.0.0.1:8500", "token": module.params["consul_token"]})


def has_leader(module: AnsibleModule) -> bool:
    try:
        return api(module).leader().ok
    except Unreachable:
        return False


def inspect(_module: AnsibleModule) -> dict[str, Any]:
    return {"node_id": (DATA / "node-id").read_text(encoding="utf-8").strip()}


def plan(cluster: Cluster) -> Plan:
    first = next(iter(cluster.survivors))
    forget = Step(first, "forget", {"nodes": [short_name(name) for name in cluster.lost]})
    if cluster.has_majority:
        return Plan("The quorum is intact. The lost servers are removed.", steps=[forget])
    peers = [
        {"id": facts["node_id"], "address": f"{cluster.addresses[name]}:{RPC_PORT}", "non_voter": False}
        for name, facts in cluster.survivors.items()
    ]
    return Plan(
        f"The Raft peer set is replaced with {', '.join(cluster.survivors)}.",
        ["Writes that only the lost servers had received, normally those of the last second."],
        [
            *(Step(name, "write_peers", {"peers": peers}) for name in cluster.survivors),
            *(Step(name, "start") for name in cluster.survivors),
            forget,
        ],
    )


def write_peers(module: AnsibleModule, peers: list[dict[str, Any]]) -> None:
    host.run(module, "systemctl", "stop", "consul")
    host.write_like_directory(DATA / "raft" / "peers.json", json.dumps(peers))


def start(module: AnsibleModule) -> None:
    host.run(module, "systemctl", "start", "--no-block", "consul")


def forget(module: AnsibleModule, nodes: list[str]) -> None:
    """Frees the names, which the new machines take with other node IDs."""
    host.wait_until(lambda: has_leader(module), "Consul has no leader. Check `journalctl -u consul`.")
    consul = api(module)
    members = consul.demand(patiently(lambda: consul.get("/v1/agent/members"), 60), "Cannot list the members").data
    for node in nodes:
        if any(member["Name"] == node for member in members):
            consul.demand(consul.put(f"/v1/agent/force-leave/{node}?prune"), f"Cannot remove {node}")
        consul.demand(consul.put("/v1/catalog/deregister", {"Node": node}), f"Cannot deregister {node}")


ACTIONS = {"write_peers": write_peers, "start": start, "forget": forget}
