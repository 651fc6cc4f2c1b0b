"""Rules about the groups that requests pass through: load balancers, gateways, the Swarm's managers, agents."""

from __future__ import annotations

import ipaddress

from ..common.problems import Problem, name_list
from ..swarm.state import pool_problems
from .model import Inventory

#: What there have to be two of, and what the other one takes over.
PAIRS = {"load_balancers": ("load balancer", "the virtual IP address"), "gateways": ("gateway", "its requests")}

#: What agents would starve, by the group of its hosts.
STATE = {
    "consul_servers": "a Consul server",
    "rabbitmq": "RabbitMQ",
    "redis": "Redis",
    "postgresql": "PostgreSQL",
}


def alone(inventory: Inventory) -> list[Problem]:
    """Of two one may be lost, of one none."""
    problems = []
    for group, (word, work) in PAIRS.items():
        hosts = inventory.members(group)
        if len(hosts) == 1 and not inventory.trial:
            problems.append(
                Problem(
                    f"There is only one {word} ({hosts[0].name}). If it fails, no other host can take over {work}.",
                    inventory.group_where(group),
                    "Use 2 hosts in the group.",
                )
            )
    return problems


def swarm_managers(inventory: Inventory) -> list[Problem]:
    hosts = inventory.members("swarm_managers")
    names = name_list(host.name for host in hosts)
    if len(hosts) == 1 and not inventory.trial:
        return [
            Problem(
                f"There is only one Swarm manager ({names}). While the manager is down, Swarm reschedules no "
                "containers. If the manager is lost permanently, the service definitions are lost too.",
                inventory.group_where("swarm_managers"),
                "Use 3 hosts in the group.",
                warning=True,
            )
        ]
    return []


def idle_agents(inventory: Inventory) -> list[Problem]:
    """A manager may be an agent, too, unless managers are kept free of containers."""
    idle = [
        host
        for host in inventory.members("agents")
        if "swarm_managers" in host.groups and host.get("swarm_manager_availability", "active") != "active"
    ]
    if not idle:
        return []
    names = tuple(host.name for host in idle)
    return [
        Problem(
            f"{name_list(names)} {'is' if len(names) == 1 else 'are'} in both agents and swarm_managers, but "
            f"swarm_manager_availability is {idle[0].get('swarm_manager_availability')}, so no agent would start "
            "there.",
            f"{inventory.group_where('agents')}, {idle[0].where('swarm_manager_availability')}",
            "Remove the hosts from one of the groups, or set swarm_manager_availability to active.",
            names,
        )
    ]


def crowded_agents(inventory: Inventory) -> list[Problem]:
    """Warnings: agents come in numbers that nobody has planned, beside what everything else waits for."""
    if inventory.shares_hosts:
        return []
    problems = []
    for group, word in STATE.items():
        both = tuple(host.name for host in inventory.members("agents") if group in host.groups)
        if both:
            problems.append(
                Problem(
                    f"{name_list(both)} would run both agents and {word}. Under load, the agents can starve {word} "
                    "of CPU.",
                    inventory.group_where("agents"),
                    "Use dedicated hosts for the agents, or set platform_shared_hosts: true if sharing is intended.",
                    both,
                    warning=True,
                )
            )
    return problems


def address_pools(inventory: Inventory) -> list[Problem]:
    """Containers whose network has the hosts' addresses can't reach the hosts."""
    for host in inventory.members("swarm_managers"):
        pools, prefix = host.get("swarm_address_pools"), host.get("swarm_address_pool_prefix")
        subnet = str(host.get("platform_subnet"))
        try:
            ipaddress.ip_network(subnet)
            length = int(prefix)
        except (TypeError, ValueError):
            continue  # said by the rules about these variables
        if isinstance(pools, list) and (found := pool_problems([str(pool) for pool in pools], length, subnet)):
            return [
                Problem(
                    f"{problem.rstrip('.')}.",
                    host.where("swarm_address_pools"),
                    "Use networks that do not overlap the hosts' addresses or any address that containers must reach.",
                )
                for problem in found
            ]
    return []


RULES = (
    alone,
    swarm_managers,
    idle_agents,
    crowded_agents,
    address_pools,
)
