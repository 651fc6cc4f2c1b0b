# Apache License 2.0 (see LICENSE)
"""Gives each Redis shard a master again: its most advanced surviving replica, or another master without the keys."""

from __future__ import annotations

import itertools
from collections.abc import Iterable
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import (
    Cluster,
    Facts,
    Plan,
    RecoveryError,
    Step,
)
from ansible_collections.sutazai.platform.plugins.module_utils.redis.nodes import REDIS_IMPORT_ERROR, Connections
from ansible_collections.sutazai.platform.plugins.module_utils.redis.state import (
    Member,
    parse_info,
    parse_nodes,
    slots_text,
)

SLOTS = 16384
#: The address, the port, and the command's words.
Command = list[str]


def call(given: Facts, address: str, port: str, *words: str) -> str:
    login = {"username": given["redis_username"], "password": given["redis_password"], "connect_timeout_seconds": 20}
    tls = {"tls": True, **{key: given[key] for key in ("ca_file", "cert_file", "key_file")}}
    name = f"Redis at {address}:{port}"
    nodes = [{"name": name, "host": address, "port": int(port), "failure_domain": ""}]
    return str(Connections({"nodes": nodes, **login, **tls}).call(name, *words))


def inspect(module: AnsibleModule) -> dict[str, Any]:
    return inspect_server(module.params)


def inspect_server(given: Facts) -> dict[str, Any]:
    if REDIS_IMPORT_ERROR:
        raise RecoveryError("The package python3-redis is missing. Install it.")
    address, master_name = given["address"], given["redis_master_name"]
    port, sentinel_port = str(given["redis_port"]), str(given["redis_sentinel_port"])
    info = parse_info(call(given, address, port, "INFO"))
    facts = {
        "master": info["role"] == "master",
        "offset": int(info.get("slave_repl_offset") or info["master_repl_offset"]),
        "server": [address, port],
    }
    if info["cluster_enabled"] == "1":
        return facts | {"nodes": call(given, address, port, "CLUSTER", "NODES")}
    monitored = f"name={master_name}," in call(given, address, sentinel_port, "INFO", "sentinel")
    return facts | {"master_name": master_name, "monitored": monitored, "sentinel": [address, sentinel_port]}


def plan(cluster: Cluster) -> Plan:
    sharded = "nodes" in next(iter(cluster.survivors.values()))
    summary, losses, commands = _plan_cluster(cluster) if sharded else _plan_sentinel(cluster)
    steps = [Step(next(iter(cluster.survivors)), "send", {"commands": commands})]
    return Plan(summary, losses, steps if commands else [])


def _most_advanced(cluster: Cluster, names: Iterable[str]) -> str:
    return max(names, key=lambda name: cluster.survivors[name]["offset"])


def _plan_sentinel(cluster: Cluster) -> tuple[str, list[str], list[Command]]:
    survivors = cluster.survivors
    if masters := [name for name, facts in survivors.items() if facts["master"]]:
        return f"{masters[0]} is the master and stays the master.", [], []
    chosen = _most_advanced(cluster, survivors)
    # The sentinels would turn the promoted server into a replica of the lost master again. site.yml makes them monitor the new master.
    commands = [
        [*facts["sentinel"], "SENTINEL", "REMOVE", facts["master_name"]]
        for facts in survivors.values()
        if facts["monitored"]
    ]
    for name in sorted(survivors, key=lambda name: name == chosen):
        master = ["NO", "ONE"] if name == chosen else survivors[chosen]["server"]
        commands += [
            [*survivors[name]["server"], "REPLICAOF", *master],
            [*survivors[name]["server"], "CONFIG", "REWRITE"],
        ]
    loss = f"Writes that {chosen} had not received, normally those of the last second."
    return f"{chosen} is promoted to master.", [loss], commands


def _ranges(slots: Iterable[int]) -> tuple[tuple[int, int], ...]:
    runs = (list(run) for _key, run in itertools.groupby(enumerate(sorted(slots)), lambda pair: pair[1] - pair[0]))
    return tuple((run[0][1], run[-1][1]) for run in runs)


def _own_entry(facts: Facts) -> Member:
    return next(member for member in parse_nodes(facts["nodes"]).values() if "myself" in member.flags)


def _plan_cluster(cluster: Cluster) -> tuple[str, list[str], list[Command]]:
    survivors = cluster.survivors
    views = {name: parse_nodes(facts["nodes"]) for name, facts in cluster.survivors.items()}
    own = {name: _own_entry(facts) for name, facts in cluster.survivors.items()}
    alive = {member.id for member in own.values()}
    lost_masters = {
        key: member for view in views.values() for key, member in view.items() if key not in alive and member.slots
    }
    served = [member.slots for member in own.values()]
    masters = [name for name, member in own.items() if member.slots]
    promoted, forget = [], []
    for key, master in sorted(lost_masters.items(), key=lambda item: item[1].slots):
        if replicas := [name for name, member in own.items() if member.master_id == key]:
            promoted.append(_most_advanced(cluster, replicas))
            served.append(master.slots)
        else:
            forget += [[*survivors[name]["server"], "CLUSTER", "FORGET", key] for name in views if key in views[name]]
    commands = [[*survivors[name]["server"], "CLUSTER", "FAILOVER", "TAKEOVER"] for name in promoted] + forget
    summary = [f"{name} takes over from its lost master." for name in promoted]
    losses = [f"Writes that {name} had not received, normally those of the last second." for name in promoted]
    covered = {slot for ranges in served for first, last in ranges for slot in range(first, last + 1)}
    if missing := _ranges(set(range(SLOTS)) - covered):
        heir = (masters + promoted + list(own))[0]
        commands.append([*survivors[heir]["server"], "CLUSTER", "ADDSLOTSRANGE", *map(str, itertools.chain(*missing))])
        summary.append(f"{heir} takes the slots {slots_text(missing)}, without their keys.")
        losses.append(
            f"ALL keys in the slots {slots_text(missing)}. Restore a backup afterwards to get older values back."
        )
    return " ".join(summary) or "Every shard still has its master.", losses, commands


def send(module: AnsibleModule, commands: list[Command]) -> None:
    for command in commands:
        call(module.params, *command)


ACTIONS = {"send": send}
