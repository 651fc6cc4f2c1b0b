"""Rules about access control: the agents' identity mode and users, and the host firewall."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from ..common.keys import is_key
from ..common.problems import Problem
from .model import Host, Inventory

KEYS, MODE = "platform_identity_keys", "agent_identity_mode"
SHARED_USER = "application"
#: Group and variable prefix of a server -> its name.
SERVERS = {"rabbitmq": "RabbitMQ", "redis": "Redis"}


def _agents(inventory: Inventory) -> list[Host]:
    """The managers, whose variables define the agent service."""
    return [host for host in inventory.members("swarm_managers") if "agent" in host.roles]


def _mode_problem(inventory: Inventory, host: Host) -> tuple[str, str, bool] | None:
    """What is wrong, the remedy, and whether it is only a warning."""
    mode, gateways = host.get(MODE), inventory.members("gateways")
    table = gateways[0].get("gateway_routes") if gateways else None
    consumers = isinstance(table, dict) and bool(table.get("consumers"))
    if mode in ("signed", "gateway") and isinstance(table, dict) and not consumers:
        return (
            f"{MODE} is {mode}, but gateway_routes has no consumers, so the agents would reject every request.",
            f"Add consumers to gateway_routes, or remove {MODE}.",
            False,
        )
    if mode == "gateway":
        return (
            f"{MODE} is gateway, so any client that reaches Fabio or an agent can claim any tenant.",
            f"Let the load balancers sign requests and remove {MODE}, or block those ports (docs/start/planning.md#firewall).",
            True,
        )
    if mode == "none" and consumers:
        return (
            f"{MODE} is none although gateway_routes has consumers, so any client that reaches Fabio or an agent "
            "needs no API key.",
            f"Remove {MODE}.",
            True,
        )
    return None


def identity_mode(inventory: Inventory) -> list[Problem]:
    return [
        Problem(found[0], host.where(MODE), found[1], (host.name,), warning=found[2])
        for host in _agents(inventory)
        if (found := _mode_problem(inventory, host))
    ]


def _are_keys(value: Any) -> bool:
    keys = value if isinstance(value, list) else []
    return bool(keys) and all(map(is_key, keys))


def identity_keys(inventory: Inventory) -> list[Problem]:
    """A signer and an agent without a common key would fail every request."""
    problems = [
        Problem(
            f"{KEYS} must be a list of keys, each with at least 32 ASCII characters and no spaces.",
            host.where(KEYS),
            "Store a list with one random key in Ansible Vault (openssl rand -hex 32).",
            (host.name,),
        )
        for host in inventory.hosts.values()
        if KEYS in host.values and not _are_keys(host.values[KEYS])
    ]
    agents = [host for host in _agents(inventory) if host.get(MODE) == "signed"]
    holders = [*inventory.members("load_balancers"), *agents] if agents else []
    if not problems and (others := [host for host in holders if host.get(KEYS) != holders[0].get(KEYS)]):
        problems.append(
            Problem(
                f"{KEYS} differs between {holders[0].name} and {others[0].name}, so agents could reject signed requests.",
                others[0].where(KEYS),
                "Define the variable once, in group_vars/all.",
            )
        )
    return problems


def _logins(inventory: Inventory) -> Iterator[tuple[Host, str, Host]]:
    """Each manager with the group and the first host of each server of this platform that its agents log in to."""
    for host in _agents(inventory):
        for group in SERVERS:
            servers, nodes = inventory.members(group), host.get(f"agent_{group}_nodes")
            own = {f"{group}.service.consul", *(server.address for server in servers)}
            used = {str(node).rpartition(":")[0] for node in nodes} if isinstance(nodes, list) else set()
            if servers and own & used and host.get("agent_execution") == "queue":
                yield host, group, servers[0]


def _listed_passwords(server: Host, group: str, name: str) -> list[Any]:
    users = server.get(f"{group}_users")
    return [
        user[key]
        for user in (users if isinstance(users, list) else [])
        if isinstance(user, dict) and user.get("name") == name
        for key in ("password", "previous_password")
        if user.get(key)
    ]


def agent_users(inventory: Inventory) -> list[Problem]:
    problems = []
    for host, group, server in _logins(inventory):
        user, password = f"agent_{group}_user", f"agent_{group}_password"
        if not host.get(password):
            continue  # the role reports it
        listed = _listed_passwords(server, group, host.get(user))
        if listed and host.get(password) not in listed:
            problems.append(
                Problem(
                    f"{password} is not the password of the {SERVERS[group]} user {host.get(user)}.",
                    host.where(password),
                    f"Use that user's password from {group}_users, or set {user} to a new name, such as agent.",
                    (host.name,),
                )
            )
        elif host.get(user) == SHARED_USER or host.get(password) in _listed_passwords(server, group, SHARED_USER):
            problems.append(
                Problem(
                    f"The agents have the password of the {SERVERS[group]} user {SHARED_USER}, which has far more "
                    "permissions than they need.",
                    host.where(user, password),
                    f"Set {user} to agent and {password} to a new secret (docs/operate/upgrades.md#give-the-agents-their-own-users).",
                    warning=True,
                )
            )
    return problems


def firewall(inventory: Inventory) -> list[Problem]:
    if "firewall" not in inventory.roles or any("firewall_enabled" in host.raw for host in inventory.hosts.values()):
        return []
    return [
        Problem(
            "The hosts have no firewall, so internal ports are open to the whole network.",
            "variable firewall_enabled",
            "Set firewall_enabled: true (see docs/start/planning.md#firewall), or set it to false if another firewall protects the hosts.",
            warning=True,
        )
    ]


RULES = (identity_mode, identity_keys, agent_users, firewall)
