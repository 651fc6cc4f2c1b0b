# Apache License 2.0 (see LICENSE)
"""Which commands a fault consists of, and which undo it. Pure."""

from __future__ import annotations

import shlex
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

TABLE = "sutazai_failover"
GUARD_UNIT = "sutazai-failover-undo"
UNIT_FAULTS = ("stop_unit", "pause_process")  # these can accompany a network fault
PROCESS_FAULTS = ("kill_process", *UNIT_FAULTS, "use_up_memory")
LINK_FAULTS = ("cut_link", "one_way_loss")
NETWORK_FAULTS = ("isolate_host", "cut_from_majority", *LINK_FAULTS)
# A unit has no process to signal while a watchdog restarts it. The restart can finish between the first two commands.
RESUME = (
    'systemctl kill --signal=SIGCONT "$1" || ! systemctl is-active --quiet "$1" || systemctl kill --signal=SIGCONT "$1"'
)
QDISC = "5a17:"  # the handle shows that a qdisc is the test's own
UNDELAY = f'if tc qdisc show dev "$1" | grep -q "netem {QDISC}"; then tc qdisc del dev "$1" root handle {QDISC}; fi'
# What set-property writes down would hide a limit that the unit's own files get later.
UNLIMIT = (
    'systemctl set-property --runtime "$1" MemoryMax="$2" MemorySwapMax="$3" && '
    'rm -f "/run/systemd/system.control/$1.service.d"/50-Memory*Max.conf && systemctl daemon-reload'
)
POWER_FAULTS = ("stop_host", "stop_hosts", "freeze_host")
FAULTS = (*PROCESS_FAULTS, *NETWORK_FAULTS, *POWER_FAULTS, "fill_disk", "delay", "pause_containers", "none")
FILL_FILE = "sutazai-failover-fill"
# Takes the space that users other than root have. Some file systems refuse the last blocks, so the remaining space decides.
# Each step takes half: tmpfs allocates nothing if the service has written since the space was measured.
FILL = (
    'free() { echo $(($(stat -f -c "%a * %S" "$1"))); }; size=0; for step in $(seq 48); do '
    'half=$(($(free "$1") / 2)); fallocate -o "$size" -l "$half" "$2" || break; size=$((size + half)); '
    'done; [ "$(free "$1")" -lt 1048576 ]'
)


class Impossible(Exception):
    """A fault that can't be injected as it is asked for."""


@dataclass(frozen=True)
class Memory:
    """What a unit has, in bytes, and what it may have, both as systemd says it."""

    current: int = 0
    maximum: str = "infinity"
    swap_maximum: str = "infinity"


@dataclass(frozen=True)
class Plan:
    """`undo` may be run at any time and any number of times."""

    what: str
    inject: tuple[str, ...]
    undo: tuple[str, ...]
    stdin: str = ""
    held: bool = True  # it lasts until it is undone; otherwise the host gets over it by itself


def ruleset(peers: Sequence[str]) -> str:
    """nftables: nothing to or from these addresses but SSH, by which the fault is undone. In a table of its own."""
    lines = [f"table inet {TABLE} {{"]
    for chain, port, direction in (("input", "dport", "saddr"), ("output", "sport", "daddr")):
        lines += [
            f"  chain {chain} {{",
            f"    type filter hook {chain} priority -300; policy accept;",
            f"    tcp {port} 22 accept",
        ]
        lines += [f"    {'ip6' if ':' in peer else 'ip'} {direction} {peer} drop" for peer in peers]
        lines.append("  }")
    # The traffic of containers passes neither input nor output.
    lines += ["  chain forward {", "    type filter hook forward priority -300; policy accept;"]
    lines += [f"    {'ip6' if ':' in peer else 'ip'} {end} {peer} drop" for peer in peers for end in ("saddr", "daddr")]
    return "\n".join([*lines, "  }", "}"]) + "\n"


def loss_ruleset(peers: Sequence[str], percent: int) -> str:
    """Drops packets as they arrive, so the sender gets no error. The hook also covers packets for containers."""
    if not 1 <= percent <= 100:
        raise Impossible(f"percent is {percent}. Set a value from 1 to 100.")
    share = f"numgen random mod 100 < {percent} " if percent < 100 else ""
    rules = "".join(f"{'ip6' if ':' in peer else 'ip'} saddr {peer} {share}drop; " for peer in peers)
    chain = f"type filter hook prerouting priority -300; policy accept; tcp dport 22 accept; {rules}"
    return f"table inet {TABLE} {{\n  chain prerouting {{ {chain}}}\n}}\n"


def majority(others: Sequence[str]) -> list[str]:
    """Of the other members as many as make a majority of all: the fewest whose loss costs a leader its quorum."""
    everyone = len(others) + 1
    needed = everyone // 2 + 1
    if len(others) < needed:
        raise Impossible(
            f"cut_from_majority needs at least {needed} peers, a majority of {everyone} members, but peers has "
            f"only {len(others)}. Test a cluster with at least 3 members."
        )
    return list(others[:needed])


def plan(
    fault: str,
    unit: str = "",
    peers: Sequence[str] = (),
    power_off: Sequence[str] = (),
    power_on: Sequence[str] = (),
    memory: Memory = Memory(),
    percent: int = 100,
) -> Plan:
    if fault in PROCESS_FAULTS and not unit:
        raise Impossible(f"{fault} requires unit, the name of the systemd unit to target.")
    if fault in NETWORK_FAULTS and not peers:
        raise Impossible(f"{fault} requires peers, the addresses to isolate the host from.")
    if fault == "stop_host" and not (power_off and power_on):
        raise Impossible(
            "stop_host requires commands that power the host off and on. Set failover_power_off_command and "
            "failover_power_on_command in the inventory. Each is a list of arguments that the controller runs, "
            "such as [ipmitool, -f, /root/ipmi, -H, \"{{ bmc_address }}\", chassis, power, 'off']. The power-on "
            "command must also succeed if the host is already running."
        )
    if fault == "freeze_host" and not (power_off and power_on):
        raise Impossible("freeze_host requires commands. Set failover_freeze_command and failover_thaw_command.")
    if fault == "kill_process":
        return Plan(
            f"SIGKILL for every process of {unit}",
            ("systemctl", "kill", "--signal=SIGKILL", unit),
            ("systemctl", "start", unit),
            held=False,
        )
    if fault == "pause_process":
        return Plan(
            f"SIGSTOP for every process of {unit}",
            ("systemctl", "kill", "--signal=SIGSTOP", unit),
            ("sh", "-c", RESUME, "failover-undo", unit),
        )
    if fault == "use_up_memory":
        return Plan(
            f"OOM kill in {unit}, with its memory limited to the current {memory.current // 2**20} MiB",
            ("systemctl", "set-property", "--runtime", unit, f"MemoryMax={memory.current}", "MemorySwapMax=0"),
            ("sh", "-c", UNLIMIT, "failover-undo", unit, memory.maximum, memory.swap_maximum),
        )
    if fault in NETWORK_FAULTS:
        peers = majority(peers) if fault == "cut_from_majority" else peers
        one_way = fault == "one_way_loss"
        return Plan(
            f"{f'{percent} % packet loss' if one_way else 'isolated'} from {', '.join(peers)} by nftables",
            ("nft", "-f", "-"),
            # Succeeds where there is no such table, too.
            ("nft", f"add table inet {TABLE}; delete table inet {TABLE}"),
            stdin=loss_ruleset(peers, percent) if one_way else ruleset(peers),
        )
    return Plan(
        f"{'frozen' if fault == 'freeze_host' else 'powered off'} ({power_off[0]})", tuple(power_off), tuple(power_on)
    )


def in_parallel(commands: Sequence[Sequence[str]]) -> tuple[str, ...]:
    """One command that runs all of them, and fails if one of them fails."""
    starts = "".join(f'{shlex.join(command)} & pids="$pids $!"; ' for command in commands)
    return ("sh", "-c", f'pids=; {starts}code=0; for pid in $pids; do wait "$pid" || code=1; done; exit $code')


def together(first: Plan, second: Plan) -> Plan:
    inject = ("sh", "-c", f"{shlex.join(first.inject)} && {shlex.join(second.inject)}")
    return Plan(f"{first.what}, and {second.what}", inject, in_parallel([first.undo, second.undo]), first.stdin)


def plan_stop(units: Sequence[str]) -> Plan:
    """Neither command blocks, because a slow shutdown or start would outlast the rollback timer."""
    stop, start = (("systemctl", verb, "--no-block", *units) for verb in ("stop", "start"))
    return Plan(f"stopped {', '.join(units)}", stop, start)


def plan_delay(device: str, seconds: float) -> Plan:
    netem = ("netem", "delay", f"{seconds * 1000:g}ms", "limit", "100000")
    inject = ("tc", "qdisc", "add", "dev", device, "root", "handle", QDISC, *netem)
    return Plan(f"delay of {seconds:g} s on {device}", inject, ("sh", "-c", UNDELAY, "failover-undo", device))


def plan_pause(name: str, pids: Sequence[str]) -> Plan:
    """A process may have exited, for example because Swarm has replaced its container."""
    if not pids:
        raise Impossible(f"No running container has {name} in its name. Choose another host.")
    script = 'for pid; do kill -{} "$pid" || [ ! -d "/proc/$pid" ] || code=1; done; exit $code'
    stop, resume = (("sh", "-c", "code=0; " + script.format(signal), "failover", *pids) for signal in ("STOP", "CONT"))
    return Plan(f"SIGSTOP for the containers of {name}", stop, resume)


def plan_power(hosts: Sequence[Mapping[str, Any]]) -> Plan:
    if not hosts or not all(host["power_off"] and host["power_on"] for host in hosts):
        raise Impossible("stop_hosts requires hosts, each with the commands power_off and power_on.")
    off, on = (in_parallel([host[command] for host in hosts]) for command in ("power_off", "power_on"))
    return Plan(f"powered off {', '.join(host['name'] for host in hosts)}", off, on)


def plan_fill(directory: str) -> Plan:
    if not directory.startswith("/"):
        raise Impossible("fill_disk requires directory, an absolute path on the file system to fill.")
    file = f"{directory.rstrip('/')}/{FILL_FILE}"
    return Plan(f"no free space in {directory}", ("sh", "-c", FILL, "fill", directory, file), ("rm", "-f", file))


def guard_on_host(undo: Sequence[str], seconds: float) -> list[str]:
    """systemd undoes it when the time is over, whatever has become of Ansible by then."""
    return [
        "systemd-run",
        "--quiet",
        "--collect",
        f"--unit={GUARD_UNIT}",
        f"--on-active={seconds:g}s",
        "--timer-property=AccuracySec=1s",
        "--",
        *undo,
    ]


def guard_here(undo: Sequence[str], seconds: float) -> list[str]:
    """The same on the controller, for a host that can't do it itself."""
    return ["sh", "-c", 'sleep "$1" && shift && exec "$@"', "failover-guard", f"{seconds:g}", *undo]


def start_guard_here(undo: Sequence[str], seconds: float) -> subprocess.Popen[bytes]:
    """It outlives the module that starts it, in a session of its own."""
    quiet = subprocess.DEVNULL
    return subprocess.Popen(guard_here(undo, seconds), stdin=quiet, stdout=quiet, stderr=quiet, start_new_session=True)
