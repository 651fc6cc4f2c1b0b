# Apache License 2.0 (see LICENSE)
"""What Patroni's answers mean. Nothing here talks to anybody."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import datetime
from typing import Any

LEADER_ROLES = ("leader", "master", "primary", "standby_leader")
SYNC_ROLES = ("sync_standby", "quorum_standby")
# A replica doesn't start with less of these than its leader had when it wrote the log.
LEADER_FIRST = (
    "max_connections",
    "max_locks_per_transaction",
    "max_prepared_transactions",
    "max_wal_senders",
    "max_worker_processes",
)


def version(number: Any) -> str:
    """PostgreSQL's version from its number: 170012 -> 17.12."""
    try:
        return f"{int(number) // 10000}.{int(number) % 10000}" if number else ""
    except (TypeError, ValueError):
        return ""


def moment(text: Any) -> float:
    """Patroni's times, such as 2026-11-24 19:09:23.786000+00:00, in seconds since the epoch; 0 when there is none."""
    try:
        return datetime.fromisoformat(text).timestamp()
    except (TypeError, ValueError):
        return 0.0


def lowered(reasons: Any) -> list[str]:
    """From what Patroni 4 says of settings that wait for a restart: those that replicas can't have lower than the leader had them."""
    found = []
    for name, values in (reasons or {}).items():
        old, new = (str((values or {}).get(key)) for key in ("old_value", "new_value"))
        if name in LEADER_FIRST and old.isdecimal() and new.isdecimal() and int(new) < int(old):
            found.append(name)
    return sorted(found)


def replication_states(statuses: dict[str, dict | None]) -> dict[str, str]:
    """What the leader's pg_stat_replication says of each member, by member name."""
    for status in statuses.values():
        if status and status.get("role") in LEADER_ROLES:
            return {
                str(entry.get("application_name")): str(entry.get("state") or "")
                for entry in status.get("replication") or []
            }
    return {}


def describe(
    name: str, address: str, status: dict | None, error: str, listed: dict | None, streaming: str = ""
) -> dict[str, Any]:
    """One member: its own answer to /patroni (None when there was none), and what /cluster says of it."""
    status = status or {}
    listed = listed or {}
    patroni = status.get("patroni") or {}
    role = str(status.get("role") or listed.get("role") or "")
    if role in LEADER_ROLES:
        role = "standby_leader" if role == "standby_leader" else "leader"
    elif status.get("sync_standby") or listed.get("role") == "sync_standby":
        role = "sync_standby"
    elif status.get("quorum_standby") or listed.get("role") == "quorum_standby":
        role = "quorum_standby"
    state = str(status.get("state") or listed.get("state") or "")
    replication = str(
        status.get("replication_state")
        or (listed.get("state") if listed.get("state") == "streaming" else "")
        or streaming
        or ""
    )
    lag = listed.get("lag", listed.get("receive_lag", 0 if role == "leader" else None))
    return {
        "name": name,
        "address": address,
        "reachable": not error,
        "error": error,
        "role": role,
        "state": state,
        "replication_state": "" if role == "leader" else replication,
        "timeline": status["timeline"] if "timeline" in status else listed.get("timeline"),
        "lag_bytes": lag if isinstance(lag, int) else None,
        "pending_restart": bool(status.get("pending_restart") or listed.get("pending_restart")),
        "pending_restart_reasons": sorted(status.get("pending_restart_reason") or {}),
        "lowered": lowered(status.get("pending_restart_reason")),
        "system_identifier": str(status.get("database_system_identifier") or ""),
        "postgresql_version": version(status.get("server_version")),
        "postgresql_start_time": moment(status.get("postmaster_start_time")),
        "patroni_version": str(patroni.get("version") or ""),
    }


def _complaints_about(member: dict, leader: dict | None, max_lag_bytes: int) -> list[str]:
    who = f"{member['name']} ({member['address']})"
    if not member["reachable"]:
        return [f"Patroni on {who} is unreachable: {member['error']}. Check `journalctl -u patroni` on that host."]
    if member["state"] not in ("running", "streaming"):
        return [
            f"PostgreSQL on {who} is {member['state'] or 'in an unknown state'}, not running. Check `journalctl -u patroni` on that host."
        ]
    if leader is None or member["role"] == "leader":
        return []
    complaints = []
    if member["replication_state"] and member["replication_state"] != "streaming":
        complaints.append(
            f"{who} is not streaming from the leader. Its replication state is {member['replication_state']}."
        )
    elif not member["replication_state"]:
        complaints.append(f"{who} is not streaming from the leader {leader['name']}.")
    if member["lag_bytes"] is not None and member["lag_bytes"] > max_lag_bytes:
        complaints.append(
            f"{who} is {member['lag_bytes']} bytes behind the leader. The maximum replication lag is {max_lag_bytes} bytes."
        )
    if not member["timeline"]:
        complaints.append(
            f"{who} does not report its timeline, so it cannot be promoted. Patroni cannot open a replication "
            "connection to its local PostgreSQL. Check `journalctl -u patroni` on that host. Also check that "
            "patroni_hba_default allows this connection."
        )
    if member["timeline"] and leader["timeline"] and member["timeline"] != leader["timeline"]:
        complaints.append(
            f"{who} is on timeline {member['timeline']}, but the leader is on timeline {leader['timeline']}. "
            "The replica did not follow the last promotion. Recreate it with `patronictl reinit`."
        )
    return complaints


def _identifier_complaint(members: list[dict]) -> list[str]:
    found: dict[str, list[str]] = {}
    for member in members:
        if member["system_identifier"]:
            found.setdefault(member["system_identifier"], []).append(member["name"])
    if len(found) < 2:
        return []
    parts = "; ".join(f"{', '.join(names)}: {identifier}" for identifier, names in sorted(found.items()))
    return [
        f"The members belong to different database clusters (system identifiers: {parts}). They were bootstrapped "
        "separately. Choose the cluster to keep, and empty the data directories of the members that are not in that "
        "cluster."
    ]


def judge(
    members: list[dict],
    cluster: dict | None,
    synchronous: bool = True,
    max_lag_bytes: int = 64 * 1024 * 1024,
    allow_paused: bool = False,
    leaving: Sequence[str] = (),
    left: Sequence[str] = (),
    synchronous_among_staying: bool = False,
) -> dict[str, Any]:
    """The cluster from its members' answers (`describe`) and /cluster, with everything that is wrong with it.

    What is to leave may lead and follow, and may as well be gone; what has left must be gone, also from the cluster's memory.
    """
    cluster = cluster or {}
    reachable = [member for member in members if member["reachable"]]
    leaders = [
        member
        for member in reachable
        if member["role"] in ("leader", "standby_leader") and member["state"] in ("running", "streaming")
    ]
    leader = leaders[0] if len(leaders) == 1 else None
    problems: list[str] = []
    if members and not reachable:
        problems.append("No member of the cluster is reachable.")
    elif not leaders:
        problems.append("The cluster has no leader, so writes are unavailable.")
    elif len(leaders) > 1:
        problems.append(
            f"More than one member reports that it is the leader (split brain): {', '.join(member['name'] for member in leaders)}."
        )
    staying = [member for member in members if member["name"] not in {*leaving, *left}]
    for member in staying:
        problems.extend(_complaints_about(member, leader, max_lag_bytes))
    problems.extend(_identifier_complaint(members))
    known = [str(member.get("name")) for member in cluster.get("members") or []]
    problems.extend(f"{name} was stopped, but Patroni still lists it as a member." for name in left if name in known)
    paused = bool(cluster.get("pause"))
    if paused and not allow_paused:
        problems.append(
            "The cluster is in maintenance mode (paused), so automatic failover is disabled. Run `patronictl resume` to enable it."
        )
    sync = [member["name"] for member in reachable if member["role"] in SYNC_ROLES]
    if synchronous and leader and len(staying) > 1 and not sync:
        problems.append("No replica is synchronous. If the leader fails now, acknowledged writes can be lost.")
    elif synchronous and synchronous_among_staying and not set(sync) - set(leaving):
        problems.append(f"The only synchronous replica, {', '.join(sync)}, is being removed.")
    expected = {member["name"] for member in members}
    identifiers = sorted({member["system_identifier"] for member in members if member["system_identifier"]})
    return {
        "healthy": not problems,
        "problems": problems,
        "leader": leader["name"] if leader else "",
        "leader_address": leader["address"] if leader else "",
        "replicas": [member["name"] for member in reachable if leader and member["name"] != leader["name"]],
        "sync_standbys": sync,
        "paused": paused,
        "timeline": leader["timeline"] if leader else None,
        "system_identifier": identifiers[0] if len(identifiers) == 1 else "",
        "pending_restart": [member["name"] for member in staying if member["pending_restart"]],
        "listed": sorted(known),
        "unknown_members": sorted(name for name in known if name not in expected),
        "members": members,
    }


def same(wanted: Any, live: Any) -> bool:
    """Whether two settings mean the same: Patroni keeps what it was given, so on, true and "on" are equal, as are 100 and "100"."""
    if isinstance(wanted, dict) and isinstance(live, dict):
        return wanted.keys() == live.keys() and all(same(wanted[key], live[key]) for key in wanted)
    if isinstance(wanted, list) and isinstance(live, list):
        return len(wanted) == len(live) and all(same(a, b) for a, b in zip(wanted, live))
    if isinstance(wanted, (dict, list)) or isinstance(live, (dict, list)):
        return False
    return _scalar(wanted) == _scalar(live)


def _scalar(value: Any) -> str:
    text = "" if value is None else str(value).strip()
    return {"true": "on", "yes": "on", "false": "off", "no": "off"}.get(text.lower(), text)


# Put into a slot's description, where Patroni passes over it: what has it is taken out when it isn't declared any more.
SLOT_MARK = {"declared_by": "sutazai.platform"}


def marked(config: dict) -> dict:
    """The wanted configuration, its permanent slots marked as declared."""
    if not config.get("slots"):
        return config
    slots = {name: {**slot, **SLOT_MARK} if isinstance(slot, dict) else slot for name, slot in config["slots"].items()}
    return {**config, "slots": slots}


def unmarked(slots: dict) -> dict:
    """Permanent slots as they were declared."""
    return {
        name: {key: value for key, value in slot.items() if key not in SLOT_MARK} if isinstance(slot, dict) else slot
        for name, slot in slots.items()
    }


def foreign_slots(live: dict, wanted: dict) -> list[str]:
    """Slots in the live configuration that the wanted one doesn't name, and that weren't put there by it."""
    if "slots" not in wanted:
        return []
    return sorted(
        name for name in live.get("slots") or {} if name not in wanted["slots"] and not _is_marked(live["slots"][name])
    )


def _is_marked(slot: Any) -> bool:
    return isinstance(slot, dict) and SLOT_MARK.items() <= slot.items()


def config_patch(live: dict, wanted: dict, owned: tuple[str, ...] = ("postgresql.parameters",), path: str = "") -> dict:
    """What PATCH /config has to be given so that `live` becomes `wanted`.

    Keys that `wanted` doesn't name stay, except below the `owned` paths: there they are removed (null). A null in `wanted` removes, too.
    Of permanent slots, those go that were declared once: another one may hold what somebody still reads.
    """
    patch: dict[str, Any] = {}
    for key, value in wanted.items():
        here = f"{path}.{key}" if path else key
        if value is None:
            if key in live:
                patch[key] = None
        elif isinstance(value, dict) and isinstance(live.get(key), dict):
            inner = config_patch(live[key], value, owned, here)
            if inner:
                patch[key] = inner
        elif key not in live or not same(value, live[key]):
            patch[key] = value
    if path in owned:
        patch.update({key: None for key in live if key not in wanted})
    if path == "slots":
        patch.update({key: None for key in live if key not in wanted and _is_marked(live[key])})
    return patch


def apply_patch(live: dict, patch: dict) -> dict:
    """What Patroni makes of PATCH /config."""
    result = dict(live)
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        elif isinstance(value, dict) and isinstance(result.get(key), dict):
            result[key] = apply_patch(result[key], value)
        else:
            result[key] = value
    return result


def removal_refusals(result: dict, leaving: Sequence[str], synchronous_nodes: int) -> list[str]:
    """Why these members may not leave. `result` is what `judge` makes of all, with those that leave among them."""
    known = {member["name"] for member in result["members"] if member["reachable"]}
    going = [name for name in leaving if name in known or name in result["listed"]]
    if not going:
        return []
    who = ", ".join(going)
    refused = []
    staying = [member["name"] for member in result["members"] if member["name"] not in leaving]
    fewest = max(2, synchronous_nodes + 1)
    if len(staying) < fewest:
        refused.append(
            f"Cannot remove {who}: {', '.join(staying) or 'no member'} would remain, but the cluster needs at "
            f"least {fewest} members (a leader plus patroni_synchronous_node_count replicas). Move the host "
            "back to the group postgresql, or add another host first."
        )
    if result["problems"]:
        refused.append(
            f"Cannot remove {who} while the remaining members are unhealthy: {' '.join(result['problems'])} "
            "If a member is permanently lost, move it to the group postgresql_removed too."
        )
    return refused


def undecided(error: str) -> bool:
    """Whether Patroni has only stopped to wait for what it goes on doing. Of a switchover it does so after some 20 s, and a leader's last
    checkpoint may take longer; of a restart after `primary_start_timeout`, and a replica may have more of the log to replay."""
    return "status unknown" in error or "still starting" in error


def slot_name(member: str) -> str:
    """The name of a member's replication slot, as Patroni makes it."""
    return re.sub("[^a-z0-9_]", lambda found: "_" if found[0] in "-." else f"u{ord(found[0]):04d}", member.lower())[:63]


def switchover_candidate(result: dict, preferred: str = "", leaving: Sequence[str] = ()) -> str:
    """Who is to lead next: the preferred member, else a synchronous replica, else the one least behind. Empty when nobody can.
    Nobody who is to leave."""
    leader = result["leader"]
    able = [
        m
        for m in result["members"]
        if m["reachable"]
        and m["name"] != leader
        and m["name"] not in leaving
        and m["state"] in ("running", "streaming")
    ]
    if preferred:
        return preferred if preferred in [member["name"] for member in able] else ""
    ranked = sorted(
        able,
        key=lambda m: (
            m["role"] not in SYNC_ROLES,
            m["lag_bytes"] if m["lag_bytes"] is not None else 1 << 62,
            m["name"],
        ),
    )
    return ranked[0]["name"] if ranked else ""
