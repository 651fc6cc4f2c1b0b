"""Checks the memory and CPU budget of each host, and whether the agents' reservations fit into what is left."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import Any

from ..common import budget, components
from ..common.problems import Problem, name_list
from ..swarm.plan import NANO, Demand, Node, Resources, WrongConstraint, fitting, parse_constraint, satisfies
from .model import Host, Inventory
from .variables import number

MIB = 2**20
AGENTS_LABEL = "sutazai.agents"

Plan = Mapping[str, Any]
State = Mapping[str, Any]


def _engine(host: Host) -> str:
    return str(host.get("gateway_engine") or "")


def _shares(host: Host) -> dict[str, components.MemoryShare]:
    roles = components.table().roles()
    return {name: share for name in host.roles if name in roles and (share := roles[name].memory_share)}


def _is_shared(host: Host) -> bool:
    """Whether a role that sizes itself by the host's memory runs beside another component."""
    return any(budget.is_shared(role, host.groups, _engine(host)) for role in _shares(host))


def _set_amount_mb(host: Host, variables: tuple[str, ...]) -> float:
    """The sum of those of the variables that the inventory sets. Their names end with their unit."""
    return sum(
        (number(host, name, default=0) or 0) / (MIB if name.endswith("_bytes") else 1)
        for name in variables
        if name in host.values
    )


def set_amounts_mb(host: Host) -> dict[str, int]:
    """Roles whose memory the inventory sets as an amount -> the MB that they claim with it."""
    roles, shares = components.table().roles(), _shares(host)
    amounts = {}
    for name in host.roles:
        if name == "patroni" and not _is_shared(host):
            continue  # it may be tuned for the whole host, because most of that is page cache
        if name in roles and (amount := _set_amount_mb(host, roles[name].memory_set_by)):
            # A cgroup limit already includes the overhead.
            counted = name in shares and not shares[name].amount_is_limit
            amounts[name] = int(amount * (shares[name].overhead if counted else 1))
    return amounts


def claimed_percents(host: Host) -> dict[str, float]:
    """Roles that size themselves by the host's memory -> the percentage that they claim, overhead included."""
    roles = components.table().roles()
    claims = {}
    for role, share in _shares(host).items():
        amounts = roles[role].memory_set_by
        if amounts and all(_set_amount_mb(host, (name,)) for name in amounts):
            continue
        setting = number(host, share.setting, default=0) if share.setting in host.values else None
        percent = budget.memory_percent(role, host.groups, _engine(host)) if setting is None else setting
        claims[role] = percent * (share.overhead if _is_shared(host) else 1)
    return claims


def table(rows: Mapping[str, str]) -> str:
    width = max(map(len, rows))
    return "".join(f"\n      {name:<{width}}  {text}" for name, text in rows.items())


def percentages(inventory: Inventory) -> list[Problem]:
    """More than 100 % fits on no host, so this needs no facts."""
    problems = []
    for host in inventory.hosts.values():
        shares, claims = _shares(host), claimed_percents(host)
        settings = [shares[role].setting for role in claims if shares[role].setting in host.values]
        problems += [
            Problem(
                f"{name} is {host.values[name]}, which leaves the component no memory.",
                host.where(name),
                "Set a value from 1 to 100, or remove the setting to use the role's default percentage.",
                (host.name,),
            )
            for name in settings
            if (value := number(host, name, default=1)) is not None and value <= 0
        ]
        if sum(claims.values()) <= 100:
            continue
        rows = {}
        for role, claim in claims.items():
            setting = shares[role].setting
            source = f"{setting}: {host.values[setting]}" if setting in settings else "default"
            overhead = ", plus overhead" if shares[role].overhead > 1 and _is_shared(host) else ""
            rows[role] = f"{claim:5.1f} %  ({source}{overhead})"
        problems.append(
            Problem(
                f"The roles on this host are configured to use {sum(claims.values()):g} % of its memory:{table(rows)}",
                host.where(*settings),
                "Lower these settings, or remove them to use the defaults. The defaults fit into the host's memory "
                "(docs/start/planning.md).",
                (host.name,),
            )
        )
    return problems


def _manager(inventory: Inventory) -> Host | None:
    """The host whose variables define the agents' service."""
    return next((host for host in inventory.members("swarm_managers") if "agent" in host.roles), None)


def runs_agents(manager: Host, host: Host) -> bool:
    """Whether Swarm may place agents on a host. Constraints that the inventory can't decide count as satisfied."""
    is_manager, in_agents = "swarm_managers" in host.groups, "agents" in host.groups
    if not (host.get("swarm_manager_availability", "active") == "active" if is_manager else in_agents):
        return False
    labels = {AGENTS_LABEL: "true"} if in_agents else {}
    node = Node(host.name, host.name, "manager" if is_manager else "worker", True, 0, 0, labels)
    constraints = manager.get("agent_constraints")
    for text in constraints if isinstance(constraints, list) else []:
        try:
            constraint = parse_constraint(str(text))
        except WrongConstraint:
            continue  # reported by agent_placement
        if constraint.key in ("node.role", f"node.labels.{AGENTS_LABEL}") and not satisfies(node, constraint):
            return False
    return True


def agent_placement(inventory: Inventory) -> list[Problem]:
    """The role `agent` finds these too, but only after everything else is installed."""
    manager = _manager(inventory)
    constraints = manager.get("agent_constraints") if manager else None
    if not manager or not isinstance(constraints, list):
        return []
    problems = []
    for text in constraints:
        try:
            parse_constraint(str(text))
        except WrongConstraint as wrong:
            problems.append(
                Problem(f"{str(wrong).rstrip('.')}.", manager.where("agent_constraints"), "Correct the constraint.")
            )
    if inventory.members("agents") and not any(runs_agents(manager, host) for host in inventory.hosts.values()):
        problems.append(
            Problem(
                f"No Swarm node satisfies agent_constraints ({', '.join(map(str, constraints))}).",
                manager.where("agent_constraints"),
                f"To run agents on managers, set it to [node.labels.{AGENTS_LABEL} == true].",
            )
        )
    return problems


RULES = (percentages, agent_placement)


def plan(inventory: Inventory, host: Host) -> dict[str, Any]:
    """The part of a host's plan that the rules below compare with the host's size."""
    roles = components.table().roles()
    replaced = host.get("preflight_memory_needs_mb") or {}
    scaled = _is_shared(host) and host.get("preflight_memory_required_mb") is None
    result: dict[str, Any] = {
        "memory_percent": {
            role: claim for role, claim in claimed_percents(host).items() if scaled and role not in replaced
        },
        "cpus": {name: roles[name].cpus for name in host.roles if name in roles and roles[name].cpus},
    }
    manager = _manager(inventory)
    if manager and runs_agents(manager, host):
        surge = manager.get("agent_update_order") == "start-first"
        result["agents"] = {
            "replicas": int(number(manager, "agent_replicas", default=0) or 0),
            "surge": int(number(manager, "agent_update_parallelism", default=0) or 0) if surge else 0,
            "cpus": number(manager, "agent_reservation_cpus", default=0) or 0,
            "memory_bytes": int(number(manager, "agent_reservation_memory_bytes", default=0) or 0),
            "per_host": int(number(manager, "agent_max_replicas_per_node", default=0) or 0),
            "beside_data": bool(_shares(host)),
            "trial": inventory.trial,
        }
    return result


def claims_mb(plan: Plan, memory_mb: int) -> dict[str, int]:
    """What each role claims on a host of this size: its percentage, but at least its minimum."""
    percents = plan.get("memory_percent", {})
    return {role: max(need, int(memory_mb * percents.get(role, 0) / 100)) for role, need in plan["memory_mb"].items()}


def memory(name: str, plan: Plan, state: State) -> list[Problem]:
    claims = claims_mb(plan, state["memory_mb"])
    if state["memory_mb"] >= (need := sum(claims.values())):
        return []
    if claims == plan["memory_mb"]:
        parts = " (" + ", ".join(f"{role} {amount}" for role, amount in claims.items()) + ")."
    else:
        percents = {role: f"  ({percent:g} %)" for role, percent in plan["memory_percent"].items()}
        parts = ":" + table({role: f"{amount:6d} MB{percents.get(role, '')}" for role, amount in claims.items()})
    return [
        Problem(
            f"{name} has {state['memory_mb']} MB of memory; its roles need {need} MB{parts}",
            f"host {name}, groups {name_list(plan['groups']) or 'all'}",
            "Add memory, remove the host from some groups, or lower the memory settings (docs/start/planning.md). To "
            "override the estimate, set preflight_memory_needs_mb (MB for each role) or "
            "preflight_memory_required_mb (MB for the whole host).",
        )
    ]


def cpus(name: str, plan: Plan, state: State) -> list[Problem]:
    """A warning: too few CPUs make a host slow, not broken."""
    needs = plan.get("cpus", {})
    if not needs or (need := round(sum(needs.values()), 2)) <= state["cpus"]:
        return []
    parts = ", ".join(f"{role} {amount:g}" for role, amount in needs.items())
    return [
        Problem(
            f"{name} has {state['cpus']} CPUs; its roles need an estimated {need:g} ({parts}).",
            f"host {name}",
            "Add CPUs, or remove the host from some groups.",
            warning=True,
        )
    ]


def free_capacity(name: str, plan: Plan, state: State, whole_host: bool = False) -> Node:
    """What the other roles leave to the agents, or the whole host, which is what Swarm counts."""
    claims = {role: amount for role, amount in claims_mb(plan, state["memory_mb"]).items() if role != "agent"}
    memory_mb = state["memory_mb"] - (0 if whole_host else sum(claims.values()))
    cores = state["cpus"] - (0 if whole_host else sum(plan["cpus"].values()))
    return Node(name, name, "", True, max(0, round(cores * NANO)), max(0, memory_mb) * MIB)


def agents(plans: Mapping[str, Plan], states: Mapping[str, State]) -> list[Problem]:
    """Replicas plus update surge against all agent hosts. With `--limit` some sizes are unknown; the role `agent` then checks the room."""
    hosts = [name for name, plan in plans.items() if "agents" in plan]
    if not hosts or not set(hosts) <= set(states):
        return []
    wanted = plans[hosts[0]]["agents"]
    replicas, surge = wanted["replicas"], wanted["surge"]
    each = Resources(round(wanted["cpus"] * NANO), wanted["memory_bytes"])
    demand = Demand(replicas, each, max_per_node=wanted["per_host"])

    def room(node: Node) -> float:
        count = fitting(node, demand)
        return math.inf if count is None else count

    free = [free_capacity(name, plans[name], states[name]) for name in hosts]
    total = sum(map(room, free))
    largest = max(free, key=room)
    after_loss = sum(room(node) for node in free if node is not largest)
    reserved = f"Each agent reserves {wanted['cpus']:g} CPUs and {each.memory_bytes // MIB} MB. Free capacity per host:"
    reserved += table(
        {
            node.id: f"{node.nano_cpus / NANO:g} CPUs, {node.memory_bytes // MIB} MB: capacity for {room(node)}"
            for node in sorted(free, key=room)[:8]
        }
    )
    where = "variables agent_replicas, agent_reservation_cpus, agent_reservation_memory_bytes"
    remedy = "Lower agent_replicas or the reservations, or add hosts to the group agents (docs/start/planning.md)."
    if total < replicas + surge:
        # Swarm starts them if they fit into the whole hosts. That is tolerated unless it takes memory from a data store.
        tolerated = sum(
            room(free_capacity(name, plans[name], states[name], not plans[name]["agents"]["beside_data"]))
            for name in hosts
        )
        needed = f"{replicas} agents" + (f" and {surge} more during an update" if surge else "")
        what = f"The agent hosts have capacity for {total} agents, but {needed} are required. {reserved}"
        return [Problem(what, where, remedy, warning=tolerated >= replicas + surge)]
    if after_loss < replicas and not wanted["trial"]:
        what = f"If {largest.id} fails, the other hosts have capacity for {after_loss} of {replicas} agents. {reserved}"
        return [Problem(what, where, remedy, warning=True)]
    return []
