# Apache License 2.0 (see LICENSE)
"""Swarm's recovery from a lost quorum, as `docker swarm init --force-new-cluster`."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.commands import ask
from ansible_collections.sutazai.platform.plugins.module_utils.recovery import host
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import Cluster, Plan, Step
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import Engine, update_spec

SOCKET = "/run/docker.sock"
MANAGER_PORT = 2377


def inspect(_module: AnsibleModule) -> dict[str, Any]:
    """A manager without a leader reports no Raft index, so the most advanced manager is unknown."""
    raft = Path(Engine(SOCKET).get("/info")["DockerRootDir"]) / "swarm" / "raft"
    return {"has_log": any(raft.glob("wal*/*.wal"))}


def plan(cluster: Cluster) -> Plan:
    addresses = {"addresses": list(cluster.lost.values())}
    chosen = max(cluster.survivors, key=lambda name: cluster.survivors[name]["has_log"])
    if cluster.has_majority:
        first = next(iter(cluster.survivors))
        return Plan("The quorum is intact. The lost managers are removed.", steps=[Step(first, "forget", addresses)])
    others = [name for name in cluster.survivors if name != chosen]
    return Plan(
        f"{chosen} becomes the only manager, restarts its containers, and keeps the services, networks, secrets and configs."
        + (f" {', '.join(others)} rejoins, which restarts its containers." if others else ""),
        [f"Service changes that {chosen} had not received, normally those of the last second."],
        [
            Step(chosen, "force_new_cluster", {"address": cluster.addresses[chosen]}),
            *(Step(name, "leave") for name in others if cluster.survivors[name]["has_log"]),
            Step(
                chosen, "forget", {"addresses": addresses["addresses"] + [cluster.addresses[name] for name in others]}
            ),
        ],
    )


def force_new_cluster(module: AnsibleModule, address: str) -> None:
    """Makes this host the only manager, and restarts Docker.

    Without the restart, Docker's overlay networking can stay off. Tasks on such networks are then rejected until the node
    deadlocks, and neither starts nor stops any task.
    """
    listen = f"{address}:{MANAGER_PORT}"
    host.run(
        module, "docker", "swarm", "init", "--force-new-cluster", "--advertise-addr", listen, "--listen-addr", listen
    )
    host.run(module, "systemctl", "restart", "docker")
    host.wait_until(
        lambda: ask(module, ["docker", "node", "ls"])[0] == 0, "Swarm has no leader. Check `journalctl -u docker`."
    )


def leave(module: AnsibleModule) -> None:
    host.run(module, "docker", "swarm", "leave", "--force")


def _is_raft_member(node_id: str) -> bool:
    return bool(Engine(SOCKET).get(f"/nodes/{node_id}").get("ManagerStatus"))


def forget(module: AnsibleModule, addresses: list[str]) -> None:
    """After a forced new cluster, the other managers are no Raft members, and Swarm refuses to demote them."""
    for node in Engine(SOCKET).get("/nodes"):
        manager = (node.get("ManagerStatus") or {}).get("Addr", "").rpartition(":")[0]
        if node["Status"].get("Addr") in addresses or manager in addresses:
            _remove(module, node["ID"])


def _remove(module: AnsibleModule, node_id: str) -> None:
    if _is_raft_member(node_id):
        engine, path = Engine(SOCKET), f"/nodes/{node_id}"
        node = engine.get(path)
        update_spec(engine, path, node, {**node["Spec"], "Role": "worker"})
        host.wait_until(lambda: not _is_raft_member(node_id), f"{node_id} is still a manager. Check `docker node ls`.")
    host.run(module, "docker", "node", "rm", "--force", node_id)


ACTIONS = {"force_new_cluster": force_new_cluster, "leave": leave, "forget": forget}
