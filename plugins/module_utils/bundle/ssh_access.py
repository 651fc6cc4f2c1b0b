"""Turns the SSH addresses and the bastion of a new inventory into Ansible's connection variables."""

from __future__ import annotations

import ipaddress
import re
from dataclasses import dataclass

from .topology import InvalidTopology, Topology, pairs

SYNTAX = "-e new_inventory_ssh_hosts=a=203.0.113.1,b=host.example:2222"
SSH_PORT = 22
#: The values reach ssh's command line, so no part may start with a hyphen or contain shell or template syntax.
ENDPOINT = re.compile(
    r"(?:(?P<user>\w[\w.-]*)@)?(?:(?P<host>\w[\w.-]*)|\[(?P<ipv6>[0-9a-fA-F:]+)\])(?::(?P<port>\d{1,5}))?", re.ASCII
)


@dataclass(frozen=True)
class Endpoint:
    host: str
    port: int | None = None
    user: str | None = None

    @property
    def server(self) -> tuple[str, int]:
        return self.host.lower(), self.port or SSH_PORT


def _endpoint(text: str, setting: str) -> Endpoint:
    found = ENDPOINT.fullmatch(text)
    if not found:
        raise InvalidTopology(f"{setting} is '{text}'. Use [user@]host[:port], with an IPv6 address in brackets.")
    host, port = found["host"] or found["ipv6"], int(found["port"]) if found["port"] else None
    if port is not None and not 1 <= port <= 65535:
        raise InvalidTopology(f"{setting} has the port {port}. Use a port from 1 to 65535.")
    if found["ipv6"] or re.fullmatch(r"[\d.]+", host):
        try:
            ipaddress.ip_address(host)
        except ValueError:
            raise InvalidTopology(f"{setting} is '{text}'. Use a valid IP address or a host name.") from None
    return Endpoint(host, port, found["user"])


def _endpoints(given: object, topology: Topology) -> dict[str, Endpoint]:
    endpoints: dict[str, Endpoint] = {}
    for name, text in pairs(given, SYNTAX) if given else []:
        if name not in topology.addresses:
            raise InvalidTopology(
                f"new_inventory_ssh_hosts names the unknown host '{name}'. Use one of {', '.join(topology.addresses)}."
            )
        if name in endpoints:
            raise InvalidTopology(f"new_inventory_ssh_hosts names {name} twice. Remove one entry.")
        endpoints[name] = _endpoint(text, f"The address of {name} in new_inventory_ssh_hosts")
    return endpoints


def host_variables(topology: Topology, ssh_hosts: object, bastion: str) -> dict[str, dict[str, object]]:
    """Validates both options, and returns each host's deviations from the SSH settings in group_vars/all."""
    endpoints = _endpoints(ssh_hosts, topology)
    jump = _endpoint(bastion, "new_inventory_bastion").server if bastion else None
    owners: dict[tuple[str, int], str] = {}
    variables = {}
    for name, address in topology.addresses.items():
        endpoint = endpoints.get(name, Endpoint(str(address)))
        if (other := owners.setdefault(endpoint.server, name)) != name:
            raise InvalidTopology(
                f"The hosts {other} and {name} have the same SSH address, {endpoint.host}. Give each host its own "
                "address or port in new_inventory_ssh_hosts."
            )
        values: dict[str, object] = {
            "ansible_host": endpoint.host if name in endpoints else None,
            "ansible_port": endpoint.port,
            "ansible_user": endpoint.user,
        }
        if endpoint.port not in (None, SSH_PORT):  # a router may forward this port to the host's port 22
            values["firewall_ssh_ports"] = [SSH_PORT, endpoint.port]
        if endpoint.server == jump:  # ssh rejects a jump through the destination itself
            values["ansible_ssh_common_args"] = ""
        variables[name] = {key: value for key, value in values.items() if value is not None}
    return variables
