# Apache License 2.0 (see LICENSE)
"""Promotes the most advanced surviving member, even if Patroni's synchronous mode or lag limit would not."""

from __future__ import annotations

import base64
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import Unreachable, patiently
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.patroni_rest import Rest
from ansible_collections.sutazai.platform.plugins.module_utils.recovery import consul, host
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import (
    Cluster,
    Facts,
    Plan,
    RecoveryError,
    Step,
)


def _status(module: AnsibleModule) -> tuple[Any, str]:
    given = module.params
    rest = {"members": {"local": given["address"]}, "port": given["patroni_port"], "ca_file": given["ca_file"]}
    return Rest({**rest, "timeout_seconds": 20}).ask("local", "/patroni")


def _is_primary(status: Facts | None) -> bool:
    return bool(status and status.get("state") == "running" and status["role"] in ("master", "primary"))


def inspect(module: AnsibleModule) -> dict[str, Any]:
    status, error = _status(module)
    if not status or status.get("state") != "running":
        raise RecoveryError(f"PostgreSQL does not run ({error or status['state']}). Check `journalctl -u patroni`.")
    scope, xlog = status["patroni"]["scope"], status["xlog"]
    try:
        # Without a Consul leader, only a stale read works.
        response = consul.api(module).get(f"/v1/kv/service/{scope}/sync?stale&raw")
        sync = response.data if response.ok and isinstance(response.data, dict) else {}
    except Unreachable:
        sync = {}
    return {
        "scope": scope,
        "primary": _is_primary(status),
        "timeline": status.get("timeline") or 0,
        "position": max(xlog.get(key) or 0 for key in ("location", "received_location", "replayed_location")),
        "replayed_at": xlog.get("replayed_timestamp") or "",
        "leader": sync.get("leader") or "",
        "synchronous": [name for name in (sync.get("sync_standby") or "").split(",") if name],
        "quorum": sync.get("quorum") or 0,
    }


def _has_every_commit(cluster: Cluster, facts: Facts) -> bool:
    """With the quorum value n, any n + 1 of the synchronous standbys together have every commit."""
    standbys = [name for name in facts["synchronous"] if name in cluster.survivors]
    return facts["leader"] in cluster.survivors or len(standbys) > facts["quorum"]


def plan(cluster: Cluster) -> Plan:
    survivors = cluster.survivors
    if primary := [name for name, facts in survivors.items() if facts["primary"]]:
        return Plan(f"{primary[0]} is the leader and stays the leader.")
    chosen = max(survivors, key=lambda name: (survivors[name]["timeline"], survivors[name]["position"]))
    facts = survivors[chosen]
    steps = [Step(chosen, "promote", {"scope": facts["scope"], "member": chosen, "survivors": list(survivors)})]
    last = f"its last replayed commit, at {facts['replayed_at']}" if facts["replayed_at"] else "its last WAL record"
    if _has_every_commit(cluster, facts):
        return Plan(
            f"{chosen} is promoted. The leader or a synchronous standby survived, according to Consul's last known state.",
            [f"nothing, unless {chosen} was cut off before the disaster. Then any transaction after {last}."],
            steps,
        )
    return Plan(
        f"{chosen} is promoted, although it was not known as a synchronous standby.",
        [f"Transactions that {chosen} had not received: any after {last}."],
        steps,
    )


def promote(module: AnsibleModule, scope: str, member: str, survivors: list[str]) -> None:
    """Requests a manual failover as Patroni's REST API does. Patroni rebuilds the key `sync` after the promotion."""
    api, prefix = consul.api(module), f"/v1/kv/service/{scope}"

    def promoted() -> bool:
        if _is_primary(_status(module)[0]):
            return True
        lock = patiently(lambda: api.get(f"{prefix}/leader"), 60)
        entry = {} if lock.missing else api.demand(lock, "Cannot read the leader key").data[0]
        if entry.get("Session"):
            # A survivor that Patroni elects by itself has every commit. The lock of a lost member has yet to expire.
            return base64.b64decode(entry["Value"]).decode() in set(survivors) - {member}
        api.demand(api.put(f"{prefix}/failover", {"member": member}), "Cannot request a failover")
        api.demand(api.delete(f"{prefix}/sync"), "Cannot clear the synchronous standbys")
        return False

    host.wait_until(promoted, f"Patroni did not promote {member}. Check `patronictl -c /etc/patroni/config.yml list`.")


ACTIONS = {"promote": promote}
