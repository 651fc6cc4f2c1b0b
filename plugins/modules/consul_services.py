#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Register services with the local Consul agent."""

from __future__ import annotations

DOCUMENTATION = r"""
module: consul_services
short_description: Register services with the local Consul agent
version_added: 0.3.0
author: SutazAI platform team (@sutazai)
description:
  - Creates an ACL token for each service, writes the service definitions, reloads the agent if a definition is newer than the
    last reload, and waits until the services are registered.
  - To keep the management token off a client, first run the module on a server with O(tokens_only=true). Then pass the results to
    the client as O(service_tokens) and O(version). The role C(consul_service) does this.
options:
  token:
    description: ACL management token. Set either this option or O(service_tokens).
  host:
    description: Inventory name of the host that runs the services, which is part of each token's name.
    type: str
    required: true
  services:
    description: The services.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: Service name. Must be a lowercase DNS label., type: str, required: true}
      id: {description: Service ID on this host. Defaults to the name., type: str}
      port: {description: Port of the service., type: int, required: true}
      address: {description: Address advertised to clients. Defaults to the agent's address., type: str}
      tags: {description: Service tags., type: list, elements: str, default: []}
      meta: {description: Service metadata., type: dict, default: {}}
      checks: {description: Health checks in Consul's check definition format., type: list, elements: dict, default: []}
      extra: {description: Additional keys for the service definition., type: dict, default: {}}
      policies: {description: Existing ACL policies to attach to the token., type: list, elements: str, default: []}
      token_file: {description: File to which the service's token is also written., type: path}
      token_owner: {description: The only user who can read the token file., type: str, default: root}
  tokens_only:
    description: Whether to only create the tokens and return them. The task then needs C(no_log).
    type: bool
    default: false
  service_tokens:
    description: RV(service_tokens) from a run on a server.
    type: list
    elements: str
  version:
    description: RV(version) from a run on a server. Before Consul 1.16.2, TCP checks are written without TLS.
    type: str
    default: ""
  reissue_before:
    description: Unix timestamp. A token that was created before this time is replaced.
    type: int
    default: 0
  retire_former:
    description: Whether to delete the tokens that have been replaced.
    type: bool
    default: false
  directory:
    description: The agent's configuration directory.
    type: path
    default: /etc/consul.d
  group:
    description: The group that may read the service definitions.
    type: str
    default: consul
  unit:
    description: The agent's systemd unit.
    type: str
    default: consul
  wait_seconds:
    description: Timeout for leader election and for each registration, in seconds.
    type: int
    default: 60
extends_documentation_fragment: [sutazai.platform.consul]
attributes:
  check_mode: {support: full, description: "Reports what would change, even if no agent is running yet."}
  diff_mode: {support: none, description: The definitions contain tokens.}
"""

EXAMPLES = r"""
- name: Register two services on a Consul server
  sutazai.platform.consul_services:
    token: "{{ platform_consul_management_token }}"
    host: "{{ inventory_hostname }}"
    services:
      - {name: web, port: 8080}
      - {name: web-admin, port: 8081}
"""

RETURN = r"""
changes:
  description: The tokens, files and unit that changed.
  returned: success
  type: list
  elements: str
service_tokens:
  description: The tokens' secret IDs, in the order of O(services). In check mode, a missing token is an empty string.
  returned: with O(tokens_only=true)
  type: list
  elements: str
version:
  description: The server's Consul version.
  returned: with O(tokens_only=true)
  type: str
"""

import os
import time

from ansible_collections.sutazai.platform.plugins.module_utils.common import managed_files, systemd_unit
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import (
    CONNECTION_ARGUMENTS,
    ConsulApi,
    Refused,
    Unreachable,
    patiently,
)
from ansible_collections.sutazai.platform.plugins.module_utils.consul.cluster import Cluster
from ansible_collections.sutazai.platform.plugins.module_utils.consul.services import (
    Service,
    definition_of,
    problems,
    token_of,
)

SERVICE_OPTIONS = {
    "name": {"type": "str", "required": True},
    "id": {"type": "str"},
    "port": {"type": "int", "required": True},
    "address": {"type": "str"},
    "tags": {"type": "list", "elements": "str", "default": []},
    "meta": {"type": "dict", "default": {}},
    "checks": {"type": "list", "elements": "dict", "default": []},
    "extra": {"type": "dict", "default": {}},
    "policies": {"type": "list", "elements": "str", "default": []},
    "token_file": {"type": "path"},
    "token_owner": {"type": "str", "default": "root", "no_log": False},
}


def issue_tokens(module: RedactingModule, services: list[Service]) -> tuple[list[str], str, list[str]]:
    """Returns the tokens, Consul's version and the changes."""
    if module.params["service_tokens"] is not None:
        return module.params["service_tokens"], module.params["version"], []
    cluster = Cluster({**module.params, "former_token": None, "bootstrap": False}, module.check_mode)
    try:
        cluster.wait_for_leader()
        cluster.bootstrap()  # with these options, it only checks the management token
        tokens = [cluster.token(token_of(service, module.params["host"]))["secret_id"] for service in services]
        return tokens, cluster.version(), cluster.changes
    except Unreachable as error:
        if not module.check_mode:
            raise
        return [""] * len(services), "", [f"all tokens ({error})"]


def write(module: RedactingModule, **file: str) -> list[str]:
    """Returns the path if the file changed."""
    wanted = {"state": "file", "owner": "root", "group": "root", "validate": None, "in_place": False, **file}
    return [file["path"]] if managed_files.ensure(module, wanted)[0] else []


def wait_for(module: RedactingModule, service: Service, token: str) -> None:
    api = ConsulApi({**module.params, "token": token})
    deadline = time.monotonic() + module.params["wait_seconds"]
    while True:
        response = patiently(lambda: api.get(f"/v1/agent/service/{service['id']}"), deadline - time.monotonic())
        if response.ok:
            return
        if time.monotonic() >= deadline:
            raise Refused(
                f"Consul has not registered {service['id']}: {response.status} {response.text}. "
                f"Check `journalctl -u {module.params['unit']}` for an invalid service definition."
            )
        time.sleep(0.2)


def register(module: RedactingModule, services: list[tuple[Service, str]], version: str) -> list[str]:
    changes, paths = [], []
    for service, token in services:
        path = os.path.join(module.params["directory"], f"service-{service['id']}.json")
        paths.append(path)
        content = definition_of(service, token, version)
        changes += write(module, path=path, content=content, group=module.params["group"], mode="0640")
        if service["token_file"]:
            changes += write(
                module, path=service["token_file"], content=token, owner=service["token_owner"], mode="0600"
            )
    unit = {"name": module.params["unit"], "enabled": True, "state": "started", "on_stale": "report"}
    if systemd_unit.manage(module, {**unit, "restart_paths": [], "reload_paths": paths})["changed"]:
        changes.append(f"unit {module.params['unit']}")
    if not module.check_mode:
        for service, token in services:
            wait_for(module, service, token)
    return changes


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "host": {"type": "str", "required": True},
            "services": {"type": "list", "elements": "dict", "required": True, "options": SERVICE_OPTIONS},
            "tokens_only": {"type": "bool", "default": False},
            "service_tokens": {"type": "list", "elements": "str", "no_log": True},
            "version": {"type": "str", "default": ""},
            "reissue_before": {"type": "int", "default": 0},
            "retire_former": {"type": "bool", "default": False},
            "directory": {"type": "path", "default": "/etc/consul.d"},
            "group": {"type": "str", "default": "consul"},
            "unit": {"type": "str", "default": "consul"},
            "wait_seconds": {"type": "int", "default": 60},
        },
        required_one_of=[("token", "service_tokens")],
        mutually_exclusive=[("token", "service_tokens")],
        supports_check_mode=True,
    )
    services = [{**service, "id": service["id"] or service["name"]} for service in module.params["services"]]
    if invalid := " ".join(problems(services)):
        module.fail_json(msg=invalid)
    try:
        tokens, version, changes = issue_tokens(module, services)
        if len(tokens) != len(services):
            module.fail_json(msg=f"service_tokens has {len(tokens)} entries. Pass one for each service.")
        if module.params["tokens_only"]:
            module.exit_json(changed=bool(changes), changes=changes, service_tokens=tokens, version=version)
        changes += register(module, list(zip(services, tokens, strict=True)), version)
    except (Refused, Unreachable, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=bool(changes), changes=changes)


if __name__ == "__main__":
    main()
