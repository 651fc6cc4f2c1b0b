"""The gateway's routes as Kong's declarative configuration."""

from __future__ import annotations

DOCUMENTATION = r"""
name: gateway_kong
short_description: Convert the gateway routing table to Kong declarative configuration
version_added: "0.1.0"
author: SutazAI platform team (@sutazai)
description: >-
  Validates the routing table and generates the configuration for Kong 3.9 in DB-less mode. If the table is invalid, the filter fails and lists all
  errors. See C(docs/lookup/gateway.md) for the format.
positional: gateways, traces_url, service_name, traces_login
options:
  _input:
    description: Routing table, in the format of C(gateway_routes).
    type: dict
    required: true
  gateways:
    description: Number of gateways. Each gateway enforces an equal part of every rate limit with its own counters.
    type: int
    default: 1
  traces_url:
    description: OTLP/HTTP endpoint for traces. If empty, tracing is disabled.
    type: str
    default: ""
  service_name:
    description: Service name of the gateway in traces.
    type: str
    default: kong
  traces_login:
    description: Name of the environment variable from which Kong reads the C(Authorization) header for O(traces_url). If empty, no header is sent.
    type: str
    default: ""
  applications:
    description: The variable C(applications). Each application gets its routes in addition to those of the table.
    type: list
    elements: dict
    default: []
  fabio:
    description: The variables of each Fabio host. Required if there are O(applications).
    type: list
    elements: dict
    default: []
seealso:
  - plugin: sutazai.platform.gateway_envoy
    plugin_type: filter
"""

EXAMPLES = r"""
- name: Write Kong's configuration
  ansible.builtin.copy:
    content: "{{ gateway_routes | sutazai.platform.gateway_kong(gateways=groups['gateways'] | length) | to_nice_json }}"
    dest: /etc/kong/kong.json
    mode: "0640"
"""

RETURN = r"""
_value:
  description: Declarative configuration with services, upstreams and plugins.
  type: dict
"""

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.applications import read
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.kong import render
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.routes import WrongTable


def gateway_kong(table, gateways=1, traces_url="", service_name="kong", traces_login="", applications=None, fabio=()):
    try:
        return render(
            read(table, applications, fabio), int(gateways), str(traces_url or ""), str(service_name), str(traces_login)
        )
    except WrongTable as wrong:
        raise AnsibleFilterError(str(wrong)) from wrong


class FilterModule:
    def filters(self):
        return {"gateway_kong": gateway_kong}
