"""The gateway routes that do not lead to Fabio."""

from __future__ import annotations

DOCUMENTATION = r"""
name: fabio_bypasses
short_description: List the gateway routes that decide whether a request bypasses Fabio
version_added: "0.3.0"
author: SutazAI platform team (@sutazai)
description: >-
  Returns the routes in their order of precedence, up to the last route that does not lead to Fabio. A route leads to Fabio if one of its upstream
  hosts has Fabio's port, because a Fabio host can have many names and addresses.
positional: fabio
options:
  _input:
    description: The variable C(gateway_routes). The gateways' roles validate it.
    type: dict
    required: true
  fabio:
    description: The variables of each Fabio host.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the routes that bypass Fabio
  ansible.builtin.debug:
    msg: "{{ gateway_routes | sutazai.platform.fabio_bypasses(groups['fabio'] | map('extract', hostvars)) | selectattr('bypass') }}"
"""

RETURN = r"""
_value:
  description: >-
    Each route has the Boolean C(bypass), the list C(methods), and the regular expressions C(path) and C(hosts). An empty value matches all requests.
  type: list
  elements: dict
"""

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.gateway.applications import fabio_port
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.model import Route
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.routes import examine


def conditions(route: Route) -> dict[str, Any]:
    return {
        "path": f"^{re.escape(route.path)}$" if route.exact else f"^{re.escape(route.path.rstrip('/'))}(/|$)",
        "hosts": "|".join(re.escape(host).replace(r"\*", ".+") for host in route.hosts),
        "methods": list(route.methods),
    }


def fabio_bypasses(document: Any, fabio: Iterable[Mapping[str, Any]]) -> list[dict[str, Any]]:
    table, ports = examine(document)[0], {fabio_port(host) for host in fabio}
    upstreams = {name for name, each in table.upstreams.items() if all(host.port not in ports for host in each.hosts)}
    services = {name for name, each in table.services.items() if {share.upstream for share in each.shares} <= upstreams}
    routes = [{**conditions(route), "bypass": route.service in services} for route in table.in_order()]
    while routes and not routes[-1]["bypass"]:
        routes.pop()
    return routes


class FilterModule:
    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"fabio_bypasses": fabio_bypasses}
