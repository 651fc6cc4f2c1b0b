"""Chooses the Consul server that creates a host's tokens."""

from __future__ import annotations

DOCUMENTATION = r"""
name: consul_server_for
short_description: Choose the Consul server to which a host delegates its API calls
version_added: "0.3.0"
description:
  - A server uses itself. Other hosts are distributed over the servers, so that no server gets all SSH sessions and no client sees the management token.
  - Servers in the group C(platform_down) are left out.
positional: servers, groups
options:
  _input:
    description: The host's inventory name.
    type: str
    required: true
  servers:
    description: The Consul servers.
    type: list
    elements: str
    required: true
  groups:
    description: The inventory's groups.
    type: dict
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Query a Consul server
  ansible.builtin.uri:
    url: http://127.0.0.1:8500/v1/status/leader
  delegate_to: "{{ inventory_hostname | sutazai.platform.consul_server_for(groups['consul_servers'], groups) }}"
"""

RETURN = r"""
_value:
  description: The server's inventory name.
  type: str
"""

from collections.abc import Callable, Mapping, Sequence


def consul_server_for(host: str, servers: Sequence[str], groups: Mapping[str, Sequence[str]]) -> str:
    if host in servers:
        return host
    up = [server for server in servers if server not in groups.get("platform_down", ())] or servers
    return up[groups["all"].index(host) % len(up)]


class FilterModule:
    def filters(self) -> dict[str, Callable[..., object]]:
        return {"consul_server_for": consul_server_for}
