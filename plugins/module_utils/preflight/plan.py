"""What a host's roles need from it, worked out from the inventory before the host is looked at."""

from __future__ import annotations

from typing import Any

from ..common import components
from . import application_demand, capacity, disk
from .model import Host, Inventory, as_boolean
from .variables import mirroring_asked_by


def ports_of(inventory: Inventory, host: Host) -> list[dict[str, Any]]:
    """Ports that the host's roles listen on, with the names of the daemons that may hold them."""
    return [
        {"port": port, "role": role, "owners": list(owners)}
        for port, role, _source, owners in port_claims(inventory, host)
    ]


def port_claims(inventory: Inventory, host: Host) -> list[tuple[int, str, int | str, tuple[str, ...]]]:
    """Each port with its role, its entry in meta/components.yml (a number or a variable), and the daemons that may hold it."""
    accepted = {int(port) for port in inventory.setting("preflight_accept_ports") if str(port).isdigit()}
    roles = components.table().roles()
    return [
        (port, role, wanted, entry.held_by)
        for role in host.roles
        if role in roles
        for entry in roles[role].ports
        if entry.held_by
        and (not entry.group or entry.group in host.groups)
        and all(host.get(name) == value for name, value in entry.where.items())
        for wanted in entry.ports
        if (port := _port(host, wanted)) and port not in accepted
    ]


def _port(host: Host, wanted: int | str) -> int:
    """A port of the table: a number, a variable, or `variable + number`. 0 where there is none, or none that could be one."""
    name, _plus, more = str(wanted).partition(" + ")
    try:
        port = int(wanted if isinstance(wanted, int) else host.get(name) or 0)
    except (TypeError, ValueError):
        return 0
    return port and port + int(more or 0)


def memory_of(inventory: Inventory, host: Host) -> dict[str, int]:
    """What each role needs to be of use at all. A platform under load wants more; preflight_memory_needs_mb says so."""
    overrides = host.get("preflight_memory_needs_mb") or {}
    roles = components.table().roles()
    amounts = capacity.set_amounts_mb(host)
    needs = {}
    for role in host.roles:
        amount = roles[role].memory_in(host.groups) if role in roles else 0
        amount = max(amount, amounts.get(role, 0))
        amount = overrides.get(role, amount) if isinstance(overrides, dict) else amount
        if amount:
            needs[role] = int(amount)
    return needs


def _private(inventory: Inventory, role: str, name: str, default: str) -> str:
    """A path that a role keeps in its vars, where it is written out."""
    value = inventory.roles[role].variables.get(name) if role in inventory.roles else None
    return str(value) if isinstance(value, str) and "{{" not in value else default


def given_certificates(host: Host) -> dict[str, dict[str, str]]:
    """Those of the host's roles that the inventory names. The platform's own are renewed by `pki` before anybody reads them."""
    own = str(host.get("platform_tls_cert_file") or "")
    found = {}
    for name, value in host.values.items():
        if name.endswith("_tls_cert_file") and name.startswith(host.roles) and value and str(value) != own:
            # HAProxy finds the key beside the certificate.
            beside = str(value).rpartition(".")[0] + ".key"
            key = host.values.get(name.replace("_cert_file", "_key_file")) or beside
            found[name] = {"certificate": str(value), "key": str(key)}
    return found


def amd64_only(inventory: Inventory, host: Host) -> list[str]:
    """Returns the programs of the host that exist only for x86-64."""
    own_kong = {"kong_package_url", "kong_package_file"} & {*host.raw, *host.values}
    found = ["Kong's default package"] if "kong" in host.roles and not own_kong else []
    own_runtime = host.values.get("runtime_artifact_sha256") and "-amd64" not in str(
        host.values.get("runtime_artifact_file", "-amd64")
    )
    if "runtime" in host.roles and not own_runtime:
        found.append("the runtime")
    built = any(
        "agent" in manager.roles and not manager.values.get("agent_image")
        for manager in inventory.members("swarm_managers")
    )
    if built and {"agent", "registry"} & set(host.roles):
        found.append("the agent image")
    return found


def plan(inventory: Inventory, host: Host) -> dict[str, Any]:
    """Everything that the host is compared with; plain data."""
    look: dict[str, Any] = {"certificates": given_certificates(host)}
    expect: dict[str, Any] = {}
    if "keepalived" in host.roles and (address := host.get("keepalived_virtual_address") or host.get("platform_vip")):
        look["virtual_address"] = str(address)
    if "consul" in host.roles:
        look["consul"] = {
            "data": _private(inventory, "consul", "__consul_data", "/var/lib/consul"),
            "configuration": _private(inventory, "consul", "__consul_configuration", "/etc/consul.d"),
            "binary": _private(inventory, "consul", "__consul_binary", "/usr/local/bin/consul"),
            "forwarding": as_boolean(host.get("consul_dns_forwarding", True)),
        }
        expect["consul"] = {
            "version": str(host.get("consul_version") or ""),
            "datacenter": str(host.first("consul_datacenter", "platform_datacenter", default="")),
        }
    if "rabbitmq" in host.roles:
        look["rabbitmq"] = {"home": _private(inventory, "rabbitmq", "__rabbitmq_home", "/var/lib/rabbitmq")}
        expect["rabbitmq"] = {
            "version": str(host.get("rabbitmq_version") or ""),
            "node": f"rabbit@{short(host.name)}",
            "nodes": [f"rabbit@{short(other.name)}" for other in inventory.members("rabbitmq")],
            # Those that are to leave are known to the cluster until they have left.
            "leaving": [f"rabbit@{short(other.name)}" for other in inventory.members("rabbitmq_removed")],
            "mirroring": list(mirroring_asked_by(host).values()),
        }
    if "redis" in host.roles:
        look["redis"] = {"data": _private(inventory, "redis", "__redis_data_directory", "/var/lib/redis")}
        expect["redis"] = {
            "mode": str(host.get("redis_mode", "cluster")),
            "addresses": [other.address for other in inventory.members("redis")],
            "leaving": [other.address for other in inventory.members("redis_removed")],
        }
    if "patroni" in host.roles:
        look["postgresql"] = {
            "data": "/var/lib/postgresql",
            "configuration": _private(inventory, "patroni", "__patroni_configuration", "/etc/patroni"),
            "directory": str(host.get("patroni_data_directory") or ""),
        }
        expect["postgresql"] = {
            "scope": str(host.get("patroni_scope", "postgresql")),
            "version": str(host.first("patroni_postgresql_version", "patroni_postgresql_major", default="")),
        }
    required = host.get("preflight_memory_required_mb")
    return {
        "address": host.address,
        "download_roles": [role for role in host.roles if role not in (host.get("preflight_accept_downloads") or [])],
        "look": look,
        "expect": expect,
        "ports": ports_of(inventory, host),
        "memory_mb": {"preflight_memory_required_mb": int(required)}
        if required is not None
        else memory_of(inventory, host),
        **capacity.plan(inventory, host),
        **application_demand.plan(inventory, host),
        "amd64_only": amd64_only(inventory, host),
        "runtime_file": str(host.values.get("runtime_artifact_file") or "") if "runtime" in host.roles else "",
        "disk_mb": int(host.get("preflight_disk_required_mb", inventory.setting("preflight_disk_required_mb"))),
        "installation_mb": disk.installation_mb(inventory, host),
        "retention": disk.retention(inventory, host),
        "accept_data": [str(name) for name in host.get("preflight_accept_existing_data") or []],
        "groups": [group for group in host.groups if group not in ("all", "ungrouped")],
    }


def short(name: str) -> str:
    return name.split(".", 1)[0]
