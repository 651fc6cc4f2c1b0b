# Apache License 2.0 (see LICENSE)
"""Turns a platform test into a validated list of faults. No I/O."""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.failover.faults import (
    LINK_FAULTS,
    PROCESS_FAULTS,
    UNIT_FAULTS,
    Impossible,
)

NETWORK = (*LINK_FAULTS, "isolate_host", "delay")
COMMANDS = {
    "stop_host": ("failover_power_off_command", "failover_power_on_command"),
    "freeze_host": ("failover_freeze_command", "failover_thaw_command"),
}
KINDS = (*NETWORK, *PROCESS_FAULTS, *COMMANDS, "pause_containers", "none")
KEYS = ("fault", "host", "peer", "unit", "percent", "delay_seconds", "hold_seconds", "also")
QUORUM_GROUPS = ("consul_servers", "rabbitmq", "redis", "postgresql", "swarm_managers")
Hosts = Mapping[str, Mapping[str, Any]]
Groups = Mapping[str, Sequence[str]]


def _pick(choices: Sequence[Any], *key: object) -> Any:
    """A hash is the same in every Python version, unlike random.choice."""
    return choices[int.from_bytes(hashlib.sha256("/".join(map(str, key)).encode()).digest()) % len(choices)]


def draw(test: Mapping[str, Any], hosts: Hosts, groups: Groups, units: Groups) -> list[dict[str, Any]]:
    """Each entry affects one host or one of its links, so the other hosts keep their majority."""
    needed = {host for group in QUORUM_GROUPS if len(groups.get(group, ())) < 3 for host in groups.get(group, ())}
    targets = sorted(set(hosts) - needed)
    if len(targets) < 2:
        raise Impossible("A seeded schedule needs clusters with at least 3 members. Add hosts, or list the faults.")
    kinds = test.get("kinds") or [*LINK_FAULTS, "isolate_host", *UNIT_FAULTS, *UNIT_FAULTS]
    if not test.get("kinds") and all(hosts[host].get("failover_freeze_command") for host in targets):
        kinds.append("freeze_host")

    def units_of(host: str, kind: str) -> list[str]:
        found = {unit for group, names in units.items() if host in groups.get(group, ()) for unit in names}
        return sorted(found - ({"patroni"} if kind == "pause_process" else set()))  # its watchdog resets the host

    faults = []
    for number in range(int(test.get("count", 10))):
        key = (test["seed"], number)
        kind = _pick(kinds, *key, "kind")
        eligible = [host for host in targets if kind not in PROCESS_FAULTS or units_of(host, kind)]
        eligible = [host for host in eligible if kind != "pause_containers" or host in groups.get("agents", ())]
        if not eligible:
            raise Impossible(f"No host has a target for {kind}. Add a unit to failover_units, or change kinds.")
        host = _pick(eligible, *key, "host")
        fault = {"fault": kind, "host": host}
        if kind in LINK_FAULTS:
            fault["peer"] = _pick([peer for peer in targets if peer != host], *key, "peer")
        if kind in PROCESS_FAULTS:
            fault["unit"] = _pick(units_of(host, kind), *key, "unit")
        second = _pick([*UNIT_FAULTS, "", "", ""], *key, "also")
        if kind in NETWORK and second in kinds and units_of(host, second):
            fault["also"] = {"fault": second, "unit": _pick(units_of(host, second), *key, "unit")}
        faults.append(fault)
    return faults


def _validate(fault: Mapping[str, Any], hosts: Hosts) -> None:
    kind, host, peer = fault.get("fault"), fault.get("host", ""), fault.get("peer", "")
    if unknown := set(fault) - set(KEYS):
        raise Impossible(f"A fault has the unknown key {min(unknown)}. Use {', '.join(KEYS)}.")
    if kind not in KINDS:
        raise Impossible(f"A platform test does not support the fault {kind}. Use one of {', '.join(KINDS)}.")
    if host not in hosts and (host or kind != "none"):
        raise Impossible(f"The host of {kind} is {host or 'empty'}. Set host to one of {', '.join(hosts)}.")
    if kind in LINK_FAULTS and (peer not in hosts or peer == host):
        raise Impossible(f"The peer of {kind} is {peer or 'empty'}. Set peer to a platform host other than {host}.")
    if peer and kind not in LINK_FAULTS:
        raise Impossible(f"{kind} affects the whole host, but peer is {peer}. Remove peer.")
    for name in COMMANDS.get(kind, ()):
        if not hosts[host].get(name):
            raise Impossible(f"{kind} requires {name}. Set it in the inventory for {host}.")


def _step(fault: Mapping[str, Any], position: str, hosts: Hosts) -> dict[str, Any]:
    _validate(fault, hosts)
    kind, host, peer, also = fault["fault"], fault.get("host"), fault.get("peer"), fault.get("also")
    words = [position, kind, f"{fault['percent']} %" if "percent" in fault else "", fault.get("unit")]
    words += [host and f"on {host}", peer and f"from {peer}", also and f"+ {also.get('fault')} {also.get('unit')}"]
    peers = [peer] if peer else [other for other in hosts if other != host]
    affected = [name for name in (host, peer) if name]
    return {
        **fault,
        **{
            option: hosts[fault["host"]][name]
            for option, name in zip(("power_off", "power_on"), COMMANDS.get(kind, ()))
        },
        "label": " ".join(filter(None, words)),
        "runs_on": "localhost" if kind in (*COMMANDS, "none") else host,
        "peers": [hosts[name]["platform_address"] for name in peers],
        "names": [one for name in affected for one in (name, name.partition(".")[0], hosts[name]["platform_address"])],
    }


def schedule(test: Mapping[str, Any], hosts: Hosts, groups: Groups, units: Groups, hold: float) -> list[dict[str, Any]]:
    if sum(key in test for key in ("fault", "faults", "seed")) != 1:
        raise Impossible("A platform test needs exactly one of the keys fault, faults and seed.")
    single = {key: test[key] for key in KEYS if key in test}
    faults = draw(test, hosts, groups, units) if "seed" in test else test.get("faults", [single])
    if not faults:
        raise Impossible("The platform test has no faults. List a fault, or set count to 1 or more.")
    default = {"hold_seconds": test.get("hold_seconds", hold)}
    return [_step({**default, **fault}, f"{number}/{len(faults)}", hosts) for number, fault in enumerate(faults, 1)]
