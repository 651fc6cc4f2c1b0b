# Apache License 2.0 (see LICENSE)
"""Combines the clusters' plans into what recover.yml prints, asks to confirm, and runs."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.recovery.clusters import CLUSTERS
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import (
    Cluster,
    Facts,
    Plan,
    RecoveryError,
    short_name,
)

Groups = Mapping[str, Sequence[str]]
#: Clusters of which no other host keeps state, so site.yml can create them again.
INDEPENDENT = ("redis", "application_redis", "rabbitmq")
#: Data of which every host of the group has a copy.
COPIED = {
    "backup": "PostgreSQL's backups and WAL archive on the platform's hosts. If a bucket has copies, the run stops near "
    "its end, until you let the new hosts take them over.",
    "registry": "The registry's images. The agents' image is built again; push your own images again.",
    "monitoring": "Prometheus' metrics and Alertmanager's silences.",
    "victoriametrics": "The metrics in VictoriaMetrics.",
    "tracing": "The stored traces.",
    "logs": "The stored logs.",
    "volumes": "The applications' replicated volumes. Restore the applications' backups afterwards.",
    "neo4j": "Neo4j's databases. Restore a backup afterwards.",
}
#: Data that may exist on one host only.
UNSHARED = {
    "chroma": "The Chroma collections on {}. Restore a backup afterwards.",
    "qdrant": "The Qdrant shards that had replicas only on {}.",
    "grafana": "The users and dashboards that were created in Grafana on {}.",
    "agents": "The applications' local volumes on {}. If one was in use, the run stops before the deployment, so that you "
    "can restore it.",
}


def _is_resumed(facts: Facts, lost: Sequence[str]) -> bool:
    """A recovery of other hosts needs its own plan and confirmation."""
    return set(facts.get("recovering") or ()) == set(lost)


def _check_hosts(found: Mapping[str, Facts], lost: Sequence[str]) -> None:
    problems = []
    for name, facts in found.items():
        if facts.get("failed") and not facts.get("unreachable"):
            problems.append(f"Cannot read the state of {name}: {facts.get('msg', '')}")
        elif name not in lost and facts.get("unreachable"):
            problems.append(f"{name} is unreachable. Start it, or add it to recover_lost_hosts.")
        elif name not in lost and not facts["installed"]:
            problems.append(f"{name} has no installation of the platform. Add it to recover_lost_hosts.")
        elif name in lost and facts.get("installed") and not _is_resumed(facts, lost):
            problems.append(
                f"{name} still has the platform's files. If it is a survivor, remove it from recover_lost_hosts. "
                "Reinstall Debian only if you no longer need any of its data."
            )
    if problems:
        raise RecoveryError("\n".join(problems))


def _check_qdrant(members: Sequence[str], lost: Sequence[str]) -> None:
    """Without a Qdrant leader, the installation would stop before the workers, Fabio and the applications."""
    if 0 < len(set(members) - set(lost)) <= len(members) // 2:
        raise RecoveryError(
            "Qdrant has lost its majority, which this playbook cannot restore. Empty the inventory group qdrant to "
            "recover the other components; see docs/incidents/recovery.md#qdrant."
        )


def _other_losses(groups: Groups, lost: Sequence[str]) -> list[str]:
    losses = [text for group, text in COPIED.items() if groups.get(group) and set(groups[group]) <= set(lost)]
    for group, text in UNSHARED.items():
        if hosts := [name for name in groups.get(group, ()) if name in lost]:
            losses.append(text.format(", ".join(hosts)))
    graph = set(groups.get("neo4j", ()))
    if graph & set(lost) and graph - set(lost):
        losses.append("Neo4j's writes that its survivors had not received, normally those of the last 5 seconds.")
    if len(set(groups.get("volumes", ())) - set(lost)) == 1:
        losses.append("The changes in replicated volumes that the surviving copy had not received, normally none.")
    return losses


def _plan(group: str, found: Mapping[str, Facts], lost: Sequence[str], groups: Groups, addresses: Facts) -> Plan:
    survivors = {name: found[name]["clusters"][group] for name in groups[group] if name not in lost}
    if not survivors and group in INDEPENDENT:
        return Plan("No member survived, so a new cluster is created.", ["ALL its data. Restore a backup afterwards."])
    if not survivors:
        raise RecoveryError(
            "No member survived. Rebuild the platform from its backups; see docs/incidents/recovery.md."
        )
    for name, facts in survivors.items():
        if "error" in facts:
            raise RecoveryError(f"Cannot read the state of {name}: {facts['error']}")
    cluster = Cluster({name: addresses[name] for name in groups[group] if name in lost}, survivors, addresses)
    plan: Plan = CLUSTERS[group][1].plan(cluster)
    return plan


def recovery_plan(
    found: Mapping[str, Facts], lost: Sequence[str], groups: Groups, addresses: Mapping[str, str]
) -> dict[str, Any]:
    """`found` has the result of recovery_info for every host. Raises RecoveryError."""
    _check_hosts(found, lost)
    _check_qdrant(groups.get("qdrant", ()), lost)
    waiting = [name for name in lost if found[name].get("unreachable")]
    if any(_is_resumed(found[name], lost) for name in lost):
        return {"report": [], "steps": [], "code": "", "resumed": True, "unreachable": waiting}
    report, steps = [], []
    for group, (title, _code) in CLUSTERS.items():
        if set(groups.get(group, ())) & set(lost):
            try:
                plan = _plan(group, found, lost, groups, addresses)
            except RecoveryError as error:
                raise RecoveryError(f"{title}: {error}") from error
            report += [f"{title}: {plan.summary}", *(f"  Lost: {loss}" for loss in plan.losses or ["nothing."])]
            steps += [{"cluster": group, "title": title, **asdict(step)} for step in plan.steps]
    # Consul clients and Swarm workers also hold a name.
    for group, title, arguments in (
        ("consul_servers", "Consul", {"nodes": [short_name(name) for name in lost]}),
        ("swarm_managers", "Swarm", {"addresses": [addresses[name] for name in lost]}),
    ):
        if groups.get(group) and not set(lost) <= set(groups[group]):
            forgetting = [step["host"] for step in steps if step["cluster"] == group and step["action"] == "forget"]
            host = (forgetting or groups[group])[0]
            steps.append({"cluster": group, "title": title, "host": host, "action": "forget", "arguments": arguments})
    if others := _other_losses(groups, lost):
        report += ["Other data:", *(f"  Lost: {loss}" for loss in others)]
    if steps:
        report.append("This plan assumes that no survivor was cut off before the disaster. Such a host has older data.")
    digest = hashlib.sha256(json.dumps([sorted(lost), report]).encode()).hexdigest()
    return {"report": report, "steps": steps, "code": f"recover-{digest[:8]}", "resumed": False, "unreachable": waiting}
