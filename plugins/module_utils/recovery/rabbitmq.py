# Apache License 2.0 (see LICENSE)
"""Starts a minority of RabbitMQ nodes, and shrinks each quorum queue without a majority to its most advanced replica."""

from __future__ import annotations

import re
import time
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.recovery import host
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import (
    Cluster,
    Plan,
    RecoveryError,
    Step,
    short_name,
)

DATA = Path("/var/lib/rabbitmq/mnesia")
OVERRIDE = Path("/etc/rabbitmq/conf.d/99-sutazai-recovery.conf")
UNIT = "rabbitmq-server"
CTL = "/usr/sbin/rabbitmqctl"

# Prints a line for each queue that it deletes. forget_cluster_node deletes the classic queues.
SHRINK = """
Lost = [%s],
Progress = fun(Name, Node) ->
    #{term := Term, last_written_index := Index} = rpc:call(Node, ra, key_metrics, [{Name, Node}]),
    {Term, Index, Node} end,
Recover = fun(Q) ->
    {resource, VHost, queue, Name} = amqqueue:get_name(Q),
    {RaName, _} = amqqueue:get_pid(Q),
    #{nodes := Members} = amqqueue:get_type_state(Q),
    case Members -- Lost of
        [] -> ok = rabbit_amqqueue:internal_delete(Q, <<"recovery">>), [{deleted, VHost, Name}];
        Left when length(Left) * 2 > length(Members) -> [];
        Left ->
            {_, _, Best} = lists:max([Progress(RaName, Node) || Node <- Left]),
            ok = rpc:call(Best, rabbit_quorum_queue, force_shrink_member_to_current_member, [VHost, Name]),
            {ok, [_], _} = ra:members({RaName, Best}, 60000),
            []
    end end,
Deleted = lists:flatmap(Recover, [Q || Q <- rabbit_amqqueue:list(), amqqueue:get_type(Q) =:= rabbit_quorum_queue]),
[io:format("deleted ~ts in ~ts~n", [Name, VHost]) || {deleted, VHost, Name} <- Deleted],
ok.
"""


def inspect(module: AnsibleModule) -> dict[str, Any]:
    version = host.run(module, "dpkg-query", "--show", "--showformat=${Version}", UNIT)
    flags = "".join(path.read_text(encoding="utf-8") for path in DATA.glob("*-feature_flags"))
    return {"major_version": int(version.partition(".")[0]), "khepri": bool(re.search(r"\bkhepri_db\b", flags))}


def plan(cluster: Cluster) -> Plan:
    first, *others = survivors = list(cluster.survivors)
    facts, nodes = cluster.survivors[first], [f"rabbit@{short_name(name)}" for name in cluster.lost]
    classic = f"Classic queues on {', '.join(cluster.lost)}, with their messages."
    if cluster.has_majority and len(nodes) == 1:
        return Plan("The quorum is intact. The new node rejoins.", [classic])
    if facts["khepri"]:
        raise RecoveryError("The cluster stores its metadata in Khepri, for which this playbook has no recovery.")
    if facts["major_version"] < 4 and cluster.has_majority:
        minority = (
            f"Quorum queues that had most of their replicas on {', '.join(cluster.lost)}. Delete them afterwards."
        )
        return Plan("The quorum is intact. The new nodes rejoin.", [classic, minority])
    if facts["major_version"] < 4:
        return Plan(
            "RabbitMQ 3 cannot shrink a quorum queue, so a new cluster is created from the inventory. "
            f"The old data stays next to {DATA}.",
            ["ALL queued messages, and all definitions that are not in the inventory. A backup has the definitions."],
            [Step(name, "set_aside") for name in survivors],
        )
    return Plan(
        f"Each quorum queue without a majority continues with its replica on {' or '.join(survivors)}.",
        [
            "Messages that this replica had not received, normally those of the last second. Others may be delivered again.",
            f"Quorum queues and streams that had replicas only on {', '.join(cluster.lost)}.",
            classic,
        ],
        [
            *(Step(name, "stop") for name in reversed(survivors)),  # the last node to stop must start first
            Step(first, "start", {"force_boot": True}),
            *(Step(name, "start", {"force_boot": False}) for name in others),
            Step(first, "shrink", {"nodes": nodes}),
            *(Step(name, "pause_minority") for name in survivors),
        ],
    )


def stop(module: AnsibleModule) -> None:
    host.run(module, "systemctl", "stop", UNIT)


def set_aside(module: AnsibleModule) -> None:
    stop(module)
    if DATA.exists():
        DATA.rename(DATA.with_name(f"mnesia.before-recovery-{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())}"))


def start(module: AnsibleModule, force_boot: bool) -> None:
    """The override applies to this start only."""
    if force_boot:
        host.run(module, CTL, "force_boot")
    try:
        host.write_like_directory(OVERRIDE, "cluster_partition_handling = ignore\n")
        host.run(module, "systemctl", "start", UNIT)
        host.run(module, CTL, "await_startup")
    finally:
        OVERRIDE.unlink(missing_ok=True)


def shrink(module: AnsibleModule, nodes: list[str]) -> list[str]:
    output = host.run(module, CTL, "eval", SHRINK % ", ".join(f"'{node}'" for node in nodes))
    members = host.run(module, CTL, "eval", "rabbit_nodes:list_members().")
    for node in nodes:
        if re.search(rf"{re.escape(node)}['\],]", members):
            host.run(module, CTL, "forget_cluster_node", node)
    return [f"RabbitMQ {line}." for line in output.splitlines() if line.startswith("deleted ")]


def pause_minority(module: AnsibleModule) -> None:
    host.run(module, CTL, "eval", "application:set_env(rabbit, cluster_partition_handling, pause_minority).")


ACTIONS = {"stop": stop, "set_aside": set_aside, "start": start, "shrink": shrink, "pause_minority": pause_minority}
