"""The hosts' tier: what was found on every host against what its roles need. Runs on the controller, over plain data."""

from __future__ import annotations

from typing import Any

from ..common.problems import Problem, grouped, merged, name_list, version_tuple
from ..packages.upgrade_paths import consul_step, rabbitmq_step
from . import application_demand, workload
from .capacity import agents, cpus, memory
from .clock import certain_difference, reference
from .disk import disk, shared_disks
from .model import is_address
from .releases import POSTGRESQL_OF_DEBIAN, RABBITMQ_OF_DEBIAN
from .variables import MIRRORING_REMEDY

SUPPORTED_RELEASES = ("12", "13")
ADOPT = "Remove the host from the group, or move the existing data to another directory"

Plan = dict[str, Any]
State = dict[str, Any]


def release(name: str, plan: Plan, state: State) -> list[Problem]:
    found = state["release"]
    if found["distribution"] == "debian" and found["release"] in SUPPORTED_RELEASES:
        return []
    shown = found.get("name") or f"{found['distribution']} {found['release']}".strip() or "an unknown system"
    return [
        Problem(
            f"{name} runs {shown}, which isn't supported.",
            f"host {name}",
            f"Install Debian {' or '.join(SUPPORTED_RELEASES)}, or remove the host from the inventory.",
        )
    ]


def architecture(name: str, plan: Plan, state: State) -> list[Problem]:
    found = state.get("architecture", "x86_64")
    if found == "x86_64" or (found == "aarch64" and not plan["amd64_only"]):
        return []
    if found != "aarch64":
        return [
            Problem(
                f"{name} has the architecture {found}, which isn't supported.", f"host {name}", "Use x86_64 or aarch64."
            )
        ]
    return [
        Problem(
            f"{name} has the architecture aarch64, but needs {' and '.join(plan['amd64_only'])}, which the "
            "collection has only for x86_64.",
            f"host {name}, groups {name_list(plan['groups'])}",
            "Use an x86_64 host, or supply your own builds (runtime_artifact_file with runtime_artifact_sha256, agent_image, "
            "and kong_package_url).",
        )
    ]


def runtime_archive(name: str, plan: Plan, state: State) -> list[Problem]:
    """The archive has compiled modules for the Python of one Debian release."""
    file, release = plan.get("runtime_file", ""), state["release"]["release"]
    if not any(f"-debian{other}-" in file for other in SUPPORTED_RELEASES if other != release):
        return []
    return [
        Problem(
            f"runtime_artifact_file is {file}, but {name} runs Debian {release}.",
            f"host {name}, variable runtime_artifact_file",
            f"Set the file and its checksum to those of a build for Debian {release}, or remove both settings.",
        )
    ]


def own_address(name: str, plan: Plan, state: State) -> list[Problem]:
    """Services listen on platform_address, so a public address behind NAT does not work."""
    wanted, found = plan.get("address", ""), state.get("addresses")
    if not found or not is_address(wanted) or wanted in found or wanted.startswith("127."):
        return []
    usable = [address for address in found if not address.startswith("127.")]
    return [
        Problem(
            f"platform_address is {wanted}, which is not on any network interface of {name}. The host has "
            f"{name_list(usable or found)}.",
            f"host {name}, variable platform_address",
            "Set platform_address to the interface address at which the other hosts reach this host. If Ansible "
            f"must connect to {wanted}, such as a public address behind NAT, set ansible_host to that address.",
        )
    ]


def ports(name: str, plan: Plan, state: State) -> list[Problem]:
    problems = []
    for wanted in plan["ports"]:
        holder = state["listeners"].get(str(wanted["port"]))
        if holder is None or any(_is(owner, holder) for owner in wanted["owners"]):
            continue
        problems.append(
            Problem(
                f"Port {wanted['port']} on {name} is already in use by {holder}, but {wanted['role']} needs it.",
                f"host {name}",
                f"Stop that process, or configure another port for {wanted['role']}. If the process is expected, add "
                "the port to preflight_accept_ports.",
            )
        )
    return problems


def _is(owner: str, holder: str) -> bool:
    """The holder is a process name and the start of its command line (`patroni /usr/bin/python3 /usr/bin/patroni`)."""
    return any(word.rsplit("/", 1)[-1].rstrip(":") == owner for word in holder.split())


def consul(name: str, plan: Plan, state: State) -> list[Problem]:
    expect, found = plan["expect"].get("consul"), state.get("consul")
    if not expect or not found:
        return []
    found_texts = (text.partition(". ") for text in state.get("resolver", []))
    problems = [Problem(f"{what}.", f"host {name}", remedy) for what, _stop, remedy in found_texts]
    where = f"host {name}, {plan['look']['consul']['data']}"
    if "consul" not in plan["accept_data"]:
        if found["datacenter"] and found["datacenter"] != expect["datacenter"]:
            problems.append(
                Problem(
                    f"{name} has data from the Consul datacenter {found['datacenter']}, but platform_datacenter is "
                    f"{expect['datacenter']}.",
                    f"{where}; variable platform_datacenter",
                    f"{ADOPT}. If the data belongs to this platform, set platform_datacenter to {found['datacenter']}.",
                )
            )
        others = {member: address for member, address in found["members"].items() if member != name}
        members = expect["members"]
        known = [member for member, address in others.items() if member in members or address in members.values()]
        if others and not known:
            problems.append(
                Problem(
                    f"{name} has data from another Consul cluster, with members that are not in the inventory: "
                    f"{name_list(f'{m} ({a})' for m, a in others.items())}.",
                    where,
                    f"{ADOPT}.",
                )
            )
    problems += _upgrade(name, "Consul", found["version"], expect["version"], "consul_version", consul_step)
    return problems


def _upgrade(name: str, product: str, installed: str, wanted: str, variable: str, step) -> list[Problem]:
    before, after = version_tuple(installed), version_tuple(wanted)
    if not before or not after:
        return []
    remedy = step(before, after)
    if not remedy:
        return []
    return [
        Problem(
            f"{variable} selects {product} {wanted}, but {name} runs {installed}. This version change is not "
            "supported.",
            f"host {name}, variable {variable}",
            remedy,
        )
    ]


def rabbitmq(name: str, plan: Plan, state: State) -> list[Problem]:
    expect, found = plan["expect"].get("rabbitmq"), state.get("rabbitmq")
    if not expect or found is None:
        return []
    problems = []
    where = f"host {name}, {plan['look']['rabbitmq']['home']}/mnesia"
    if "rabbitmq" not in plan["accept_data"]:
        nodes = found["nodes"]
        strangers = sorted(
            {node for known in nodes.values() for node in known} - {*expect["nodes"], *expect["leaving"]}
        )
        if strangers:
            problems.append(
                Problem(
                    f"{name} has data from another RabbitMQ cluster, with nodes that are not in the inventory: "
                    f"{name_list(strangers)}.",
                    where,
                    f"{ADOPT}. To remove these nodes from this cluster, add their hosts to the group "
                    "rabbitmq_removed and run sutazai.platform.scale.",
                )
            )
        elif nodes and expect["node"] not in nodes:
            problems.append(
                Problem(
                    f"{name} has data from the RabbitMQ node {name_list(nodes)}, but its node name would be "
                    f"{expect['node']}.",
                    where,
                    f"{ADOPT}. Renaming a host does not rename its RabbitMQ node.",
                )
            )
    installed = state["packages"].get("rabbitmq-server", "")
    target = expect["version"] or RABBITMQ_OF_DEBIAN.get(state["release"]["release"], "")
    problems += _upgrade(name, "RabbitMQ", installed, target, "rabbitmq_version", rabbitmq_step)
    if expect["mirroring"] and version_tuple(installed or target) >= (4,):
        problems.append(
            Problem(
                f"{name} runs RabbitMQ {installed or target}, which does not support mirrored queues, but mirroring "
                f"is enabled by {' and '.join(expect['mirroring'])}.",
                "variables rabbitmq_mirrored_queues, rabbitmq_policies",
                MIRRORING_REMEDY,
            )
        )
    return problems


def redis(name: str, plan: Plan, state: State) -> list[Problem]:
    expect, found = plan["expect"].get("redis"), state.get("redis")
    if not expect or found is None or "redis" in plan["accept_data"]:
        return []
    where = f"host {name}, {plan['look']['redis']['data']}"
    strangers = sorted(set(found["nodes"]) - {*expect["addresses"], *expect["leaving"]})
    if strangers:
        return [
            Problem(
                f"{name} has data from another Redis cluster, with nodes that are not in the inventory: "
                f"{name_list(strangers)}.",
                where,
                f"{ADOPT}. To remove these nodes from this cluster, add their hosts to the group redis_removed and "
                "run sutazai.platform.scale.",
            )
        ]
    runs = "cluster" if found["cluster"] else "sentinel" if found.get("replication") else ""
    if runs and runs != expect["mode"]:
        return [
            Problem(
                f"redis_mode is {expect['mode']}, but {name} runs Redis in {runs} mode. The mode of an existing "
                "installation can't be changed.",
                f"{where}; variable redis_mode",
                f"Set redis_mode to {runs}. To change the mode, install new hosts in the other mode and copy the "
                "keys to them.",
            )
        ]
    if not runs and found["data_bytes"] > 4096:
        return [
            Problem(
                f"{name} has {found['data_bytes']} bytes of data from a Redis server that was not in "
                f"{expect['mode']} mode.",
                where,
                f"{ADOPT}.",
            )
        ]
    return []


def postgresql(name: str, plan: Plan, state: State) -> list[Problem]:
    expect, found = plan["expect"].get("postgresql"), state.get("postgresql")
    if not expect or not found or "postgresql" in plan["accept_data"] or "patroni" in plan["accept_data"]:
        return []
    problems = []
    ours = [cluster for cluster in found["clusters"] if cluster["patroni"]]
    if found.get("occupied"):
        problems.append(
            Problem(
                f"patroni_data_directory is {plan['look']['postgresql']['directory']}, which is not empty on {name}: "
                f"it contains {name_list(found['occupied'])}. PostgreSQL needs an empty directory.",
                f"host {name}, variable patroni_data_directory",
                "Set patroni_data_directory to a new subdirectory. A mount point is usually not empty, because it "
                "contains lost+found.",
            )
        )
    wanted = expect["version"] or POSTGRESQL_OF_DEBIAN.get(state["release"]["release"], "")
    if found["scope"] and found["scope"] != expect["scope"] and found["clusters"]:
        problems.append(
            Problem(
                f"{name} has data from the Patroni cluster {found['scope']}, but patroni_scope is {expect['scope']}.",
                f"host {name}, {plan['look']['postgresql']['configuration']}; variable patroni_scope",
                f"{ADOPT}. If the data belongs to this platform, set patroni_scope to {found['scope']}.",
            )
        )
    if not ours and not found["scope"]:
        for cluster in found["clusters"]:
            problems.append(
                Problem(
                    f"{name} has a PostgreSQL {cluster['version']} data directory that Patroni did not create.",
                    f"host {name}, {cluster['path']}",
                    f"{ADOPT}. To skip this check and let the patroni role decide, set "
                    "preflight_accept_existing_data: [postgresql].",
                )
            )
    for cluster in ours:
        if wanted and cluster["version"] != wanted and not any(other["version"] == wanted for other in ours):
            problems.append(
                Problem(
                    f"{name} has PostgreSQL {cluster['version']} data, but PostgreSQL {wanted} would be installed.",
                    f"host {name}, {cluster['path']}",
                    "Keep the current major version. Only the playbook upgrade_debian performs a major upgrade.",
                )
            )
    return problems


def certificates(name: str, plan: Plan, state: State) -> list[Problem]:
    given = plan["look"].get("certificates", {})
    return [
        Problem(
            f"The certificate {given[variable]['certificate']} on {name} {wrong}.",
            f"host {name}, variable {variable}",
            f"Copy a valid certificate and its key to the host, or remove {variable} to use the platform's "
            "certificate.",
        )
        for variable, wrong in state.get("certificates", {}).items()
    ]


def downloads(name: str, plan: Plan, state: State) -> list[Problem]:
    return [
        Problem(found["what"], f"host {name}, role {found['role']}", found["remedy"])
        for found in state.get("download_problems", [])
    ]


HOST_RULES = (
    release,
    architecture,
    runtime_archive,
    own_address,
    memory,
    workload.models,
    workload.memory,
    cpus,
    disk,
    shared_disks,
    ports,
    certificates,
    downloads,
    consul,
    rabbitmq,
    redis,
    postgresql,
)


def system_identifiers(plans: dict[str, Plan], states: dict[str, State]) -> list[Problem]:
    """Members that were initialised apart share a scope but not their history; they can never become one cluster."""
    found: dict[str, list[str]] = {}
    for name, state in states.items():
        if "postgresql" in plans[name]["expect"] and not {"postgresql", "patroni"} & set(plans[name]["accept_data"]):
            for cluster in (state.get("postgresql") or {}).get("clusters", []):
                if cluster["identifier"] and cluster["patroni"]:
                    found.setdefault(cluster["identifier"], []).append(name)
    if len(found) < 2:
        return []
    shown = "; ".join(
        f"{name_list(names)} {'has' if len(names) == 1 else 'have'} {identifier}" for identifier, names in found.items()
    )
    return [
        Problem(
            f"The PostgreSQL members have databases that were initialised separately (system identifiers: {shown}).",
            "group postgresql",
            "Identify the member with the correct data. On the other members, move the data directory aside and let "
            "Patroni clone the database (patronictl reinit).",
        )
    ]


def strangers(plans: dict[str, Plan], states: dict[str, State]) -> list[Problem]:
    """Somebody else at the virtual address. Who of the members holds it is known only if all of them were looked at."""
    members = [name for name, plan in plans.items() if "virtual_address" in plan["look"]]
    looks = {name: states[name].get("virtual_address") for name in members if name in states}
    if len(looks) < len(members) or not all(looks.values()):
        return []
    ours = {look["own"] for look in looks.values()}
    return [
        Problem(
            f"The virtual IP address {plans[name]['look']['virtual_address']} is already in use on the network of "
            f"{name}: the MAC address {look['answers']} responds for it and does not belong to a load balancer.",
            f"host {name}; variable keepalived_virtual_address, by default platform_vip",
            "Release the address on that device, or set an unused address.",
        )
        for name, look in looks.items()
        if look["answers"] and look["answers"] not in ours
    ][:1]


def clocks(clock: dict[str, dict[str, float] | None], limit: float) -> list[Problem]:
    bounds = {name: (value["low"], value["high"]) for name, value in clock.items() if value}
    if not bounds:
        return []
    middle = reference(bounds)
    problems = []
    for name, pair in bounds.items():
        difference = certain_difference(pair, middle)
        if len(bounds) > 1 and difference > limit:
            ahead = "ahead of" if pair[0] > middle[1] else "behind"
            problems.append(
                Problem(
                    f"The clock of {name} is at least {difference:.1f} s {ahead} the other hosts. The maximum clock "
                    f"skew is {limit:g} s.",
                    f"host {name}; variable preflight_clock_skew_limit_seconds",
                    "Synchronise the clock with NTP (timedatectl, chronyc makestep). Leases, certificates and "
                    "tokens need the correct time.",
                )
            )
    controller = certain_difference(middle, (0.0, 0.0))
    if controller > limit:
        problems.append(
            Problem(
                f"The controller's clock is at least {controller:.1f} s {'behind' if middle[0] > 0 else 'ahead of'} "
                "the hosts, so new certificates may not be valid on the hosts.",
                "the controller",
                "Synchronise the clocks of the controller and the hosts with NTP.",
                warning=True,
            )
        )
    return problems


def check(
    plans: dict[str, Plan], results: dict[str, dict[str, Any]], members: dict[str, str], limit: float
) -> tuple[list[Problem], list[Problem]]:
    """Problems and warnings of all hosts. A result is what the module returned, or its failure; members are all hosts' addresses."""
    found: list[Problem] = []
    of_hosts: list[tuple[str, Problem]] = []
    states: dict[str, State] = {}
    clock = {}
    for name, result in results.items():
        if name not in plans:
            continue
        if "consul" in plans[name]["expect"]:
            plans[name]["expect"]["consul"]["members"] = members
        if "state" not in result:
            unreachable = result.get("unreachable")
            what = (
                f"{name} can't be {'reached' if unreachable else 'inspected'}: "
                f"{' '.join(str(result.get('msg', 'no response')).split())[:300]}"
            )
            remedy = (
                "Check the host's address and SSH settings"
                if unreachable
                else "Check that the host has python3 and that become (sudo) works"
            )
            found.append(
                Problem(
                    f"{what.rstrip('.')}.",
                    f"host {name}; variables ansible_host, ansible_user",
                    f"{remedy}, or exclude the host with --limit.",
                )
            )
            continue
        states[name] = result["state"]
        clock[name] = result.get("clock")
        of_hosts += [(name, problem) for rule in HOST_RULES for problem in rule(name, plans[name], states[name])]
    found += grouped(of_hosts)
    found += system_identifiers(plans, states)
    found += agents(plans, states)
    counted = {name: workload.counted(plans[name], state) for name, state in states.items()}
    found += application_demand.check({**plans, **counted}, states)
    found += strangers(plans, states)
    found += clocks(clock, limit)
    found = merged(found)
    return [problem for problem in found if not problem.warning], [problem for problem in found if problem.warning]
