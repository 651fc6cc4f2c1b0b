"""Rules about groups, hosts and addresses."""

from __future__ import annotations

import ipaddress
import re
from collections import Counter, defaultdict

from ..common.names import is_edge_address
from ..common.problems import Problem, name_list, nearest
from .known import GROUP_ROLES
from .model import Host, Inventory, is_address

BUILT_IN_GROUPS = ("all", "ungrouped", "platform_down")
ADDRESS_VARIABLE = re.compile(r"^(ansible_host|ansible_ssh_host|platform_address|.*_address|.*_index)$")
#: What is moved from, one group for each component (docs/migrate/procedure.md).
LEGACY_GROUPS = (
    "legacy_postgresql",
    "legacy_pgbouncer",
    "legacy_redis",
    "legacy_rabbitmq",
    "legacy_gateway",
    "legacy_agents",
)
#: By which a host is known to others, beside platform_address. What a daemon merely listens on may be IPv6.
KNOWN_BY = (
    "platform_vip",
    "keepalived_virtual_address",
    "consul_address",
    "patroni_address",
    "rabbitmq_addresses",
    "redis_address",
    "registrar_address",
    "swarm_address",
)


def required_groups(inventory: Inventory) -> list[Problem]:
    problems = []
    unknown = [name for name in inventory.groups if name not in GROUP_ROLES and name not in BUILT_IN_GROUPS]
    for group in inventory.setting("preflight_required_groups"):
        if inventory.groups.get(group):
            continue
        state = "is empty" if group in inventory.groups else "is missing"
        meant = nearest(group, unknown)
        remedy = (
            f"Did you mean the inventory's group '{meant}'? Rename it to {group}."
            if meant
            else (
                f"Add hosts to the group. To run without this component, remove {group} from preflight_required_groups."
            )
        )
        problems.append(Problem(f"The required group {group} {state}.", inventory.group_where(group), remedy))
    return problems


def unknown_groups(inventory: Inventory) -> list[Problem]:
    """Warnings: a group of one's own is fine, a misspelt one loses its hosts silently."""
    problems = []
    known = [group for group in GROUP_ROLES if group != "all"]
    placed = {name for group in known for name in inventory.groups.get(group, [])}
    for group, hosts in inventory.groups.items():
        if group in GROUP_ROLES or group in BUILT_IN_GROUPS or group in inventory.setting("preflight_extra_groups"):
            continue
        meant = nearest(group, known)
        if meant:
            remedy = f"Did you mean '{meant}'? If this is a custom group, add it to preflight_extra_groups."
        elif hosts and not set(hosts) <= placed:
            remedy = (
                "Some hosts of this group are in no platform group, so they get only the roles that are common to "
                "all hosts. If that is intended, add the group to preflight_extra_groups."
            )
        else:
            continue
        problems.append(
            Problem(
                f"The group {group} is unknown to the platform.", inventory.group_where(group), remedy, warning=True
            )
        )
    return problems


def _names(hosts: list[Host]) -> str:
    return name_list(host.name for host in hosts)


def _count(hosts: list[Host], word: str) -> str:
    return f"There is 1 {word}" if len(hosts) == 1 else f"There are {len(hosts)} {word}s"


def _has_quorum(inventory: Inventory, hosts: list[Host]) -> bool:
    """An odd number of members: at least 3, or 1 in a trial."""
    return len(hosts) % 2 == 1 and (len(hosts) >= 3 or inventory.trial)


def _or_trial(hosts: list[Host]) -> str:
    return " For a trial on one host, set platform_high_availability: false." if len(hosts) == 1 else ""


def consul_servers(inventory: Inventory) -> list[Problem]:
    hosts = inventory.members("consul_servers")
    if not hosts or _has_quorum(inventory, hosts):
        return []
    why = (
        "an even number of servers adds no fault tolerance"
        if len(hosts) >= 3
        else "the loss of one server would break the quorum"
    )
    return [
        Problem(
            f"{_count(hosts, 'Consul server')} ({_names(hosts)}): {why}.",
            inventory.group_where("consul_servers"),
            f"Use 3 or 5 hosts in the group. All other hosts become Consul clients automatically.{_or_trial(hosts)}",
        )
    ]


def rabbitmq_nodes(inventory: Inventory) -> list[Problem]:
    hosts = inventory.members("rabbitmq")
    if not hosts or _has_quorum(inventory, hosts):
        return []
    return [
        Problem(
            f"{_count(hosts, 'RabbitMQ node')} ({_names(hosts)}): quorum queues and pause_minority need an odd "
            "number of nodes, at least 3.",
            inventory.group_where("rabbitmq"),
            "Use 3 or 5 hosts in the group.",
        )
    ]


def graph_database(inventory: Inventory) -> list[Problem]:
    """The role's own rules check the number of hosts that each edition supports."""
    hosts, where = inventory.members("neo4j"), inventory.group_where("neo4j")
    enterprise = [host for host in hosts if host.get("neo4j_edition") == "enterprise"]
    if 0 < len(enterprise) < len(hosts):
        what = f"neo4j_edition is enterprise only on {_names(enterprise)}."
        return [Problem(what, enterprise[0].where("neo4j_edition"), "Set neo4j_edition once, for the group neo4j.")]
    if len(hosts) != 1 or inventory.trial:
        return []
    what = f"Neo4j runs on one host ({hosts[0].name}), which is a single point of failure."
    remedy = (
        "Copy its backups off the host. With Community Edition, you can also add a second host to the group as a "
        "standby (docs/lookup/optional-components.md#neo4j)."
    )
    return [Problem(what, where, remedy, (hosts[0].name,), warning=True)]


def legacy_hosts(inventory: Inventory) -> list[Problem]:
    """The old platform's inventory is for the playbooks in migrate/ alone."""
    extra = inventory.setting("preflight_extra_groups")
    found = [group for group in LEGACY_GROUPS if inventory.groups.get(group) and group not in extra]
    hosts = sorted({host for group in found for host in inventory.groups[group]})
    if not found:
        return []
    return [
        Problem(
            f"The inventory contains hosts of the legacy platform ({name_list(hosts)}), which would be added to the "
            "new platform.",
            inventory.group_where(found[0]),
            "Remove the legacy inventory's -i option from this command. Pass it only to the migration playbooks "
            "(docs/migrate/procedure.md).",
        )
    ]


def removed_members(inventory: Inventory) -> list[Problem]:
    """A host can't be a member and leave."""
    problems = []
    for removed in sorted(name for name in inventory.groups if name.endswith("_removed") and name in GROUP_ROLES):
        group = removed.removesuffix("_removed")
        both = [host for host in inventory.members(removed) if group in host.groups]
        if both:
            problems.append(
                Problem(
                    f"{_names(both)} {'is' if len(both) == 1 else 'are'} in both {group} and {removed}.",
                    inventory.group_where(removed),
                    f"To remove a host, list it only in {removed}. To keep it, list it only in {group}.",
                    tuple(host.name for host in both),
                )
            )
    return problems


def removed_servers(inventory: Inventory) -> list[Problem]:
    """A Consul server that leaves becomes nothing, so nothing may be left that needs an agent there."""
    problems = []
    for host in inventory.members("consul_servers_removed"):
        others = [
            name
            for name in host.groups
            if GROUP_ROLES.get(name) and name not in ("all", "consul_servers") or name == "clients"
        ]
        if others:
            problems.append(
                Problem(
                    f"{host.name} is in consul_servers_removed, but also in {name_list(others)}, where hosts need a "
                    "Consul agent.",
                    inventory.group_where("consul_servers_removed"),
                    f"Remove the host from {name_list(others)} first. To convert the server to a Consul client: (1) "
                    "List the host only in consul_servers_removed. (2) Run sutazai.platform.scale_discovery. (3) Move "
                    "the host to its other groups. (4) Run sutazai.platform.site.",
                    (host.name,),
                )
            )
    return problems


def postgresql_members(inventory: Inventory) -> list[Problem]:
    hosts = inventory.members("postgresql")
    if not hosts or len(hosts) >= 3 or (len(hosts) == 1 and inventory.trial):
        return []
    return [
        Problem(
            f"{_count(hosts, 'PostgreSQL member')} ({_names(hosts)}): if one member fails, no standby is left for "
            "synchronous replication.",
            inventory.group_where("postgresql"),
            "Use at least 3 hosts in the group.",
        )
    ]


def backup_hosts(inventory: Inventory) -> list[Problem]:
    """Each backup host keeps a full copy, so backups may be on database members if there are two such hosts."""
    if inventory.trial:
        return []
    hosts = inventory.members("backup")
    domains = {host.get("platform_failure_domain") or host.name for host in hosts}
    problems = []
    if len(domains) == 1:
        on = f"one host ({_names(hosts)})" if len(hosts) == 1 else f"hosts in one failure domain ({_names(hosts)})"
        problems.append(
            Problem(
                f"The database backups are stored on {on}. An outage there stops backups and restores. A permanent "
                "failure destroys all backups.",
                inventory.group_where("backup"),
                "Add a host in another failure domain to the group backup. Each backup host keeps a complete copy.",
                warning=True,
            )
        )
    return problems


def redis_nodes(inventory: Inventory) -> list[Problem]:
    hosts = inventory.members("redis")
    if not hosts:
        return []
    where = inventory.group_where("redis")
    modes = sorted({_redis_mode(host) for host in hosts})
    if len(modes) > 1:
        return [
            Problem(
                f"redis_mode differs between the hosts of the group redis: {name_list(modes)}.",
                hosts[0].where("redis_mode"),
                "Set redis_mode once, for the group.",
            )
        ]
    if modes == ["sentinel"]:
        if _has_quorum(inventory, hosts):
            return []
        return [
            Problem(
                f"{_count(hosts, 'Redis host')} ({_names(hosts)}) in sentinel mode: Sentinel needs a majority to "
                f"fail over{', and an even number of hosts adds no fault tolerance' if len(hosts) >= 3 else ''}.",
                where,
                f"Use {len(hosts) + 1 if len(hosts) >= 3 else 'at least 3'} hosts in the group.",
            )
        ]
    replicas = _replicas(hosts[0])
    masters, rest = divmod(len(hosts), 1 + replicas)
    if masters >= 3 and not rest:
        if replicas or inventory.trial:
            return []
        return [
            Problem(
                f"Redis Cluster has no replicas. Each of the {masters} hosts holds the only copy of its keys. The "
                "loss of one host stops the cluster.",
                hosts[0].where("redis_replicas_per_master"),
                f"Set redis_replicas_per_master to 1 and use {2 * masters} hosts. Alternatively, set redis_mode to "
                "sentinel before the first installation.",
                warning=True,
            )
        ]
    least = 3 * (1 + replicas)
    fitting = least if len(hosts) < least else (masters + 1) * (1 + replicas)
    return [
        Problem(
            f"{_count(hosts, 'Redis node')} ({_names(hosts)}) in cluster mode. That number does not suit Redis "
            f"Cluster, which needs 3 or more masters with {replicas} replica(s) each.",
            where,
            f"Use {fitting} hosts in the group (a multiple of {1 + replicas}, at least {least}), or set redis_mode "
            "to sentinel.",
        )
    ]


def _redis_mode(host: Host) -> str:
    return str(host.get("redis_mode", "cluster"))


def _replicas(host: Host) -> int:
    value = host.first("redis_cluster_replicas", "redis_replicas_per_master", "redis_replicas", default=1)
    try:
        return max(0, int(value))
    except (TypeError, ValueError):
        return 1


def _domains(hosts: list[Host], *variables: str) -> dict[str, list[Host]]:
    """Hosts by what they would be lost together with: the declared failure domain, else the machine's address."""
    domains = defaultdict(list)
    for host in hosts:
        declared = [host.values[name] for name in (*variables, "platform_failure_domain") if host.values.get(name)]
        domains[str(declared[0] if declared else host.address or host.name)].append(host)
    return domains


def redis_spread(inventory: Inventory) -> list[Problem]:
    """No machine or failure domain may carry two masters' worth of three, or it takes the majority with it."""
    hosts = inventory.members("redis")
    if not hosts or _redis_mode(hosts[0]) != "cluster":
        return []
    masters = len(hosts) // (1 + _replicas(hosts[0]))
    if masters < 3:
        return []
    most = (masters - 1) // 2
    domains = _domains(hosts, "redis_failure_domain")
    where = inventory.group_where("redis")
    name, members = max(domains.items(), key=lambda item: len(item[1]))
    if sum(min(len(others), most) for others in domains.values()) < masters:
        carried = masters - sum(min(len(others), most) for domain, others in domains.items() if domain != name)
        return [
            Problem(
                f"The failure domain {name} has {len(members)} of {len(hosts)} Redis nodes ({_names(members)}), "
                f"including at least {min(carried, len(members))} of {masters} masters. An outage of this failure "
                "domain would stop the cluster.",
                where,
                f"Spread the nodes over at least {-(-masters // most)} machines or failure domains "
                f"(platform_failure_domain), so that each has at most {most} of the {masters} masters.",
            )
        ]
    if len(members) > masters * max(1, _replicas(hosts[0])):
        return [
            Problem(
                f"The failure domain {name} has {len(members)} of {len(hosts)} Redis nodes ({_names(members)}), "
                "including a master and its replica. An outage of this failure domain would lose data.",
                where,
                f"Put at most {masters * max(1, _replicas(hosts[0]))} of the nodes on one machine or in one "
                "platform_failure_domain.",
            )
        ]
    return []


def quorum_spread(inventory: Inventory) -> list[Problem]:
    """Warnings: a failure domain that takes a quorum with it."""
    if inventory.trial:
        return []
    problems = []
    for group, word in (
        ("consul_servers", "Consul servers"),
        ("rabbitmq", "RabbitMQ nodes"),
        ("postgresql", "PostgreSQL members"),
        ("swarm_managers", "Swarm managers"),
    ):
        hosts = [host for host in inventory.members(group) if host.get("platform_failure_domain") is not None]
        for domain, members in _domains(hosts).items():
            if 2 * len(members) > len(inventory.members(group)) and len(inventory.members(group)) > 1:
                problems.append(
                    Problem(
                        f"The failure domain {domain} has {len(members)} of {len(inventory.members(group))} {word}. "
                        "An outage of this failure domain would take down the majority.",
                        inventory.group_where(group),
                        "Spread the group over 3 failure domains.",
                        warning=True,
                    )
                )
    return problems


def shared_hosts(inventory: Inventory) -> list[Problem]:
    both = [host for host in inventory.members("postgresql") if "consul_servers" in host.groups]
    if not both or inventory.shares_hosts:
        return []
    return [
        Problem(
            f"{_names(both)} would run both PostgreSQL and a Consul server. Database load can slow down Consul, "
            "which Patroni needs for leader election.",
            inventory.group_where("postgresql"),
            "Use dedicated hosts for the Consul servers, or set platform_shared_hosts: true if sharing is intended.",
            warning=True,
        )
    ]


def duplicate_hosts(inventory: Inventory) -> list[Problem]:
    """The same name with different addresses, in the files: Ansible keeps the last one and says nothing."""
    problems = []
    entries = defaultdict(list)
    for entry in inventory.host_entries:
        entries[entry.name].append(entry)
    for name, listed in entries.items():
        for variable in sorted({v for entry in listed for v in entry.variables if ADDRESS_VARIABLE.match(v)}):
            places: dict[str, str] = {}
            for entry in listed:
                if variable in entry.variables:
                    places.setdefault(entry.variables[variable], entry.place)
            if len(places) > 1:
                shown = " and ".join(f"{value} ({place})" for value, place in places.items())
                problems.append(
                    Problem(
                        f"The host {name} is listed with different addresses: {variable} is {shown}.",
                        f"host {name} ({', '.join(places.values())})",
                        "If these are two machines, give them different names. Otherwise, set the address in one "
                        "place and list the host elsewhere by name only.",
                    )
                )
                break
    return problems


def duplicate_names(inventory: Inventory) -> list[Problem]:
    problems = []
    short = defaultdict(list)
    for host in inventory.hosts.values():
        if not is_address(host.name):
            short[host.name.split(".", 1)[0].lower()].append(host)
    for name, hosts in short.items():
        if len(hosts) > 1 and len({host.address for host in hosts}) > 1:
            problems.append(
                Problem(
                    f"The host name {name} is used twice with different addresses: "
                    + " and ".join(f"{host.name} is {host.address or 'without address'}" for host in hosts)
                    + ".",
                    f"hosts {_names(hosts)}",
                    "Make the first part of each host name (before the first dot) unique. Clusters use it as the "
                    "node name.",
                )
            )
    return problems


def duplicate_addresses(inventory: Inventory) -> list[Problem]:
    problems = []
    addresses = defaultdict(list)
    for host in inventory.hosts.values():
        if host.address:
            addresses[host.address].append(host)
    for address, hosts in addresses.items():
        if len(hosts) > 1:
            variable = "platform_address" if "platform_address" in hosts[0].values else "ansible_host"
            places = dict.fromkeys(host.origins.get(variable, "") or host.name for host in hosts)
            problems.append(
                Problem(
                    f"{len(hosts)} hosts have the same address {address}: {_names(hosts)}.",
                    f"variable {variable} ({name_list(places)})",
                    "Give each host its own address. Cluster members on one machine would fail together and "
                    "overwrite each other's data.",
                )
            )
    return problems


def addresses(inventory: Inventory) -> list[Problem]:
    problems = []
    for host in inventory.hosts.values():
        if "platform_address" not in host.values and "platform_address" not in host.failed:
            problems.append(
                Problem(
                    "platform_address isn't set. Other hosts need this address to connect to the host.",
                    "variable platform_address",
                    "Add the host's IPv4 address to its inventory entry, such as platform_address: 10.0.0.1.",
                    (host.name,),
                )
            )
        elif host.address and not is_address(host.address):
            problems.append(
                Problem(
                    f"platform_address of {host.name} is '{host.address}', which is not an IP address.",
                    host.where("platform_address"),
                    "Set an IPv4 address.",
                )
            )
        elif ":" in host.address:
            problems.append(
                Problem(
                    f"platform_address of {host.name} is {host.address}, but the platform supports only IPv4 between "
                    "hosts.",
                    host.where("platform_address"),
                    "Set an IPv4 address.",
                )
            )
    return problems


def other_addresses(inventory: Inventory) -> list[Problem]:
    """An IPv6 address in one place alone has no effect, or leaves a member without the others."""
    problems = []
    for host in inventory.hosts.values():
        for name in KNOWN_BY:
            value = host.values.get(name)
            value = value[0] if isinstance(value, list) and value else value  # the first is the one for the others
            if ":" in str(value) and is_address(str(value)) and str(value) != host.address:
                problems.append(
                    Problem(
                        f"{name} is {value}, but the platform supports only IPv4 between hosts.",
                        host.where(name),
                        "Set an IPv4 address.",
                        (host.name,),
                    )
                )
    return problems


def subnet(inventory: Inventory) -> list[Problem]:
    problems, outside = [], Counter()
    for host in inventory.hosts.values():
        text = host.get("platform_subnet")
        if text is None:
            continue
        try:
            network = ipaddress.ip_network(str(text))
        except ValueError as error:
            problems.append(
                Problem(
                    f"platform_subnet is '{text}', which is not a network: {error}.",
                    host.where("platform_subnet"),
                    "Set the hosts' network in CIDR notation, such as 10.20.0.0/24.",
                    (host.name,),
                )
            )
            continue
        if network.version == 6:
            problems.append(
                Problem(
                    f"platform_subnet is {network}, but the platform supports only IPv4 between hosts.",
                    host.where("platform_subnet"),
                    "Set the hosts' IPv4 network, such as 10.20.0.0/24.",
                    (host.name,),
                )
            )
        elif is_address(host.address) and ipaddress.ip_address(host.address) not in network:
            outside[str(network)] += 1
            problems.append(
                Problem(
                    f"The address {host.address} of {host.name} is outside platform_subnet {network}.",
                    host.where("platform_address", "platform_subnet"),
                    "Correct platform_address or platform_subnet. If the hosts are in several networks, set a "
                    "subnet that contains them all.",
                    warning=True,
                )
            )
    return problems


def vip(inventory: Inventory) -> list[Problem]:
    problems = []
    addresses_in_use = {host.address: host.name for host in inventory.hosts.values() if host.address}
    seen = set()
    for host in inventory.hosts.values():
        text = host.get("platform_vip")
        if not text:
            if host.values.get("keepalived_virtual_address") and "platform_vip" not in host.failed:
                problems.append(
                    Problem(
                        "keepalived_virtual_address is set, but keepalived runs only if platform_vip is set.",
                        host.where("keepalived_virtual_address"),
                        "Set platform_vip to that address in group_vars/all, or remove keepalived_virtual_address "
                        "to run HAProxy without keepalived.",
                    )
                )
            continue
        network_text = str(host.get("platform_subnet"))
        if (text, network_text) in seen:
            continue
        seen.add((text, network_text))
        where = host.where("platform_vip")
        try:
            address = ipaddress.ip_address(str(text))
        except ValueError:
            problems.append(
                Problem(
                    f"platform_vip is '{text}', which is not an IP address.",
                    where,
                    "Set an unused address in platform_subnet.",
                )
            )
            continue
        if ":" in f"{address}{network_text}":
            continue  # the rules about IPv6 say it
        try:
            inside = address in ipaddress.ip_network(network_text)
        except ValueError:
            continue
        if not inside:
            problems.append(
                Problem(
                    f"platform_vip is {address}, which is outside the hosts' subnet {network_text}.",
                    where,
                    f"Set an unused address in {network_text}, or correct platform_subnet.",
                )
            )
        if str(address) in addresses_in_use:
            problems.append(
                Problem(
                    f"platform_vip is {address}, which is already the address of {addresses_in_use[str(address)]}.",
                    where,
                    "Set an address that no host uses.",
                )
            )
    return problems


def edge_address(inventory: Inventory) -> list[Problem]:
    return [
        Problem(
            f"platform_edge_address is '{text}', which is neither a DNS name nor an IPv4 address.",
            host.where("platform_edge_address"),
            "Write it without a scheme or port, such as api.example.com.",
        )
        for host in inventory.hosts.values()
        if (text := host.get("platform_edge_address")) and not is_edge_address(text)
    ]


RULES = (
    required_groups,
    unknown_groups,
    consul_servers,
    rabbitmq_nodes,
    graph_database,
    removed_members,
    removed_servers,
    redis_nodes,
    redis_spread,
    postgresql_members,
    backup_hosts,
    quorum_spread,
    shared_hosts,
    duplicate_hosts,
    duplicate_names,
    duplicate_addresses,
    addresses,
    other_addresses,
    subnet,
    vip,
    edge_address,
)
