"""The gateway's routes as what Envoy reads."""

from __future__ import annotations

DOCUMENTATION = r"""
name: gateway_envoy
short_description: Convert the gateway routing table to Envoy configuration
version_added: "0.1.0"
author: SutazAI platform team (@sutazai)
description: >-
  Validates the routing table and generates Envoy's bootstrap configuration and file-based xDS resources. If the table is invalid, the filter fails
  and lists all errors. See C(docs/lookup/gateway.md) for the format.
positional: settings
options:
  _input:
    description: Routing table, in the format of C(gateway_routes).
    type: dict
    required: true
  settings:
    description: Settings of this gateway instance.
    type: dict
    suboptions:
      name:
        description: Name of this gateway.
        type: str
        default: gateway
      address:
        description: Address on which the gateway listens.
        type: str
        default: 0.0.0.0
      port:
        description: Port on which the gateway listens.
        type: int
        default: 8000
      admin_port:
        description: Port of the Envoy admin interface, on the loopback address.
        type: int
        default: 9901
      status_address:
        description: Address for C(/status/ready) and C(/metrics). If empty, O(settings.address) is used.
        type: str
        default: ""
      status_port:
        description: Port for C(/status/ready) and C(/metrics). 0 disables these endpoints.
        type: int
        default: 0
      directory:
        description: Directory of the xDS files that Envoy watches.
        type: path
        default: /etc/envoy-gateway/xds
      gateways:
        description: Number of gateways. Each gateway enforces an equal part of every rate limit with its own counters.
        type: int
        default: 1
      trusted_hops:
        description: Number of trusted proxies in front of the gateway that append to C(X-Forwarded-For).
        type: int
        default: 0
      clients_maximum:
        description: Maximum number of clients tracked per rate limit.
        type: int
        default: 10000
      connections_maximum:
        description: Maximum number of concurrent connections.
        type: int
        default: 20000
      keepalive_seconds:
        description: >-
          Idle timeout of upstream keepalive connections, in seconds. Set it lower than the keepalive timeout of the upstream hosts, or requests can
          fail on connections that are being closed.
        type: float
        default: 4
      drain_seconds:
        description: Drain timeout for the connections of a replaced listener, in seconds.
        type: int
        default: 30
      tls_cert_file:
        description: Certificate file of the gateway, including the chain. If empty, the gateway listens without TLS.
        type: path
        default: ""
      tls_key_file:
        description: Private key file of the certificate.
        type: path
        default: ""
      upstream_ca_file:
        description: CA certificate file used to verify upstream hosts.
        type: path
        default: ""
      traces_host:
        description: Host that receives traces over OTLP/HTTP. If empty, tracing is disabled.
        type: str
        default: ""
      traces_port:
        description: OTLP/HTTP port of the trace collector.
        type: int
        default: 4318
      traces_tls:
        description: Whether to connect to the trace collector with TLS and present the gateway's certificate.
        type: bool
        default: false
      service_name:
        description: Service name of the gateway in traces.
        type: str
        default: gateway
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
  - plugin: sutazai.platform.gateway_kong
    plugin_type: filter
  - module: sutazai.platform.envoy_resources
"""

EXAMPLES = r"""
- name: Write the files that Envoy watches
  sutazai.platform.envoy_resources:
    directory: /etc/envoy-gateway/xds
    files: "{{ (gateway_routes | sutazai.platform.gateway_envoy({'port': 8000, 'gateways': 2})).files }}"
"""

RETURN = r"""
_value:
  description: >-
    JSON documents as strings. C(bootstrap) is the bootstrap configuration. C(files) maps the name of each xDS file to its content. C(check) combines
    everything into one static configuration for C(envoy --mode validate), which does not read xDS files.
  type: dict
"""

from dataclasses import fields

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.gateway import envoy
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.applications import read
from ansible_collections.sutazai.platform.plugins.module_utils.gateway.routes import WrongTable

KINDS = {"int": int, "float": float, "str": str, "bool": bool}


def settings_of(given):
    known = {field.name: KINDS[field.type] for field in fields(envoy.Settings)}
    unknown = sorted(set(given) - set(known))
    if unknown:
        raise AnsibleFilterError(
            f"gateway_envoy has no setting {', '.join(unknown)}. Valid settings: {', '.join(known)}."
        )
    return envoy.Settings(**{name: known[name](value) for name, value in given.items()})


def gateway_envoy(table, settings=None, applications=None, fabio=()):
    try:
        own = settings_of(settings or {})
        made = envoy.render(read(table, applications, fabio), own)
    except WrongTable as wrong:
        raise AnsibleFilterError(str(wrong)) from wrong
    except (TypeError, ValueError) as error:
        raise AnsibleFilterError(f"A setting of gateway_envoy has the wrong type: {error}.") from error
    return {
        "bootstrap": envoy.text_of(envoy.bootstrap(own)),
        "files": {name: envoy.text_of(document) for name, document in made.items()},
        "check": envoy.text_of(envoy.as_one(made, own)),
    }


class FilterModule:
    def filters(self):
        return {"gateway_envoy": gateway_envoy}
