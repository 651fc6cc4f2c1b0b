#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Ask a Consul agent how its cluster is."""

from __future__ import annotations

DOCUMENTATION = r"""
module: consul_cluster_info
short_description: Report the health of a Consul cluster
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Queries one agent for the leader, the servers with their Autopilot health, and the cluster members. Returns a message for each problem found.
  - To check the servers, set O(expected_servers) or O(minimum_failure_tolerance). This check needs a token with
    C(operator:read).
  - To check a node's catalog registration, set O(node). To check DNS resolution, set O(resolve).
options:
  token_file:
    description: >-
      Path of a JSON agent configuration file on the host from which to read the ACL token. The token is read from C(acl.tokens.agent), or from
      C(service.token) in a service definition.
    type: path
  wait_seconds:
    description: Timeout for the cluster to become healthy, in seconds.
    type: int
    default: 0
  expected_servers:
    description: Node names of the expected servers. A missing or additional server is reported as a problem.
    type: list
    elements: str
    default: []
  leaving_servers:
    description:
      - Names of servers that are being removed. They are allowed in addition to O(expected_servers).
      - O(minimum_failure_tolerance) is not checked while any of these servers is still a Raft peer.
    type: list
    elements: str
    default: []
  expected_members:
    description: Names of nodes that must be alive.
    type: list
    elements: str
    default: []
  minimum_failure_tolerance:
    description: Minimum number of server failures that the cluster must tolerate.
    type: int
    default: 0
  node:
    description: Name of the node whose catalog registration is checked. Use the name of the queried agent.
    type: str
  synchronized_checks:
    description: Whether each health check of O(node) must have run, and the catalog must show those that pass.
    type: bool
    default: false
    version_added: 0.2.0
  service:
    description: ID of a service on the agent whose health checks must pass.
    type: str
  resolve:
    description: DNS names that must resolve on the host, such as C(consul.service.consul).
    type: list
    elements: str
    default: []
extends_documentation_fragment: [sutazai.platform.consul]
attributes:
  check_mode: {support: full, description: The module is read-only.}
  diff_mode: {support: none, description: The module makes no changes.}
"""

EXAMPLES = r"""
- name: Check Consul cluster health
  sutazai.platform.consul_cluster_info:
    token: "{{ platform_consul_management_token }}"
    expected_servers: "{{ groups['consul_servers'] }}"
    wait_seconds: 60
  register: __consul_info

- name: Fail if the Consul cluster is unhealthy
  ansible.builtin.assert:
    that: __consul_info.healthy
    fail_msg: "{{ __consul_info.problems | join('\n') }}"
"""

RETURN = r"""
healthy:
  description: Whether no problems were found.
  returned: always
  type: bool
problems:
  description: A message for each problem found.
  returned: always
  type: list
  elements: str
reachable:
  description: Whether the agent responded.
  returned: always
  type: bool
leader:
  description: Name of the leader, or its address if the token cannot read the server list. Empty if there is no leader.
  returned: always
  type: str
leader_address:
  description: Address and Raft port of the leader. Empty if there is no leader.
  returned: always
  type: str
is_leader:
  description: Whether O(node) is the leader.
  returned: always
  type: bool
servers:
  description: Raft peers. Empty if the token has no permission to read them.
  returned: always
  type: list
  elements: dict
  contains:
    name: {description: Node name., type: str}
    address: {description: Address and Raft port., type: str}
    version: {description: Consul version., type: str}
    status: {description: "Serf status, such as C(alive).", type: str}
    leader: {description: Whether the server is the leader., type: bool}
    voter: {description: Whether the server is a voter., type: bool}
    healthy: {description: Whether Autopilot considers the server healthy., type: bool}
    last_contact: {description: Time since the last contact with the leader., type: str}
    last_index: {description: Index of the server's last Raft log entry., type: int}
    stable: {description: Whether the server is healthy and Autopilot has recorded since when., type: bool}
    stable_since: {description: Time of the last change in the server's health., type: str}
failure_tolerance:
  description: Number of server failures that the cluster can tolerate, or -1 if unknown.
  returned: always
  type: int
members:
  description: Names of the members that the token can read, grouped by status (C(alive), C(failed), C(left)).
  returned: always
  type: dict
versions:
  description: Consul versions that the servers and members run.
  returned: always
  type: list
  elements: str
"""

import json
import socket
import time
from typing import Any
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import (
    CONNECTION_ARGUMENTS,
    ConsulApi,
    Unreachable,
)
from ansible_collections.sutazai.platform.plugins.module_utils.consul.health import (
    member_problems,
    members_of,
    no_leader_problem,
    node_problems,
    server_problems,
    servers_of,
    service_problems,
    unsynchronized_checks,
)


def token_in(path: str) -> str | None:
    try:
        with open(path, encoding="utf-8") as file:
            content = json.load(file)
        return content.get("acl", {}).get("tokens", {}).get("agent") or content.get("service", {}).get("token")
    except (OSError, ValueError):
        return None


def unresolved(names: list[str]) -> list[str]:
    problems = []
    for name in names:
        try:
            socket.getaddrinfo(name, None)
        except OSError as error:
            problems.append(
                f"{name} does not resolve on this host ({error}). Check consul-dns.service or consul-dns-scope.service, and /etc/resolv.conf."
            )
    return problems


def look(parameters: dict[str, Any]) -> dict[str, Any]:
    result: dict[str, Any] = {
        "reachable": True,
        "leader": "",
        "leader_address": "",
        "is_leader": False,
        "servers": [],
        "failure_tolerance": -1,
        "members": {"alive": [], "failed": [], "left": []},
        "versions": [],
    }
    problems: list[str] = []
    if parameters["token_file"] and not parameters["token"]:
        parameters = {**parameters, "token": token_in(parameters["token_file"])}
        if not parameters["token"]:
            problems.append(
                f"{parameters['token_file']} is unreadable or contains no ACL token. Run sutazai.platform.discovery if the agent is not set up yet."
            )
    api = ConsulApi(parameters)
    try:
        leader = api.leader()
        result["leader_address"] = result["leader"] = leader.data if leader.ok else ""
        if not result["leader_address"]:
            problems.append(no_leader_problem(api.url))
        judge_servers = bool(parameters["expected_servers"] or parameters["minimum_failure_tolerance"])
        # An agent's own token may not read it, and the servers would log each refusal.
        ask_servers = judge_servers or not parameters["token_file"]
        state = api.get("/v1/operator/autopilot/state") if result["leader_address"] and ask_servers else None
        if state and state.ok:
            result["servers"] = servers_of(state.data)
            result["failure_tolerance"] = state.data.get("FailureTolerance", 0)
            result["leader"] = next(
                (server["name"] for server in result["servers"] if server["leader"]), result["leader"]
            )
            result["is_leader"] = bool(parameters["node"]) and result["leader"] == parameters["node"]
            if judge_servers:
                problems += server_problems(
                    result["servers"],
                    result["failure_tolerance"],
                    parameters["expected_servers"],
                    parameters["minimum_failure_tolerance"],
                    parameters["leaving_servers"],
                )
        elif state and judge_servers:
            problems.append(
                f"Cannot read the Autopilot state: {state.status} {state.text} (the token needs operator:read)."
            )
        answer = api.get("/v1/agent/members")
        members = answer.data if answer.ok else []
        result["members"] = members_of(members)
        versions = {server["version"] for server in result["servers"]}
        versions |= {(member.get("Tags") or {}).get("build", "").partition(":")[0] for member in members}
        result["versions"] = sorted(version for version in versions if version)
        problems += member_problems(result["members"], parameters["expected_members"])
        if parameters["node"] and result["leader_address"]:
            checks = api.get(f"/v1/health/node/{quote(parameters['node'], safe='')}")
            problems += node_problems(parameters["node"], checks.data if checks.ok else [])
            if not checks.ok:
                problems.append(f"Reading the node's health checks failed: {checks.status} {checks.text}")
            elif parameters["synchronized_checks"]:
                local = api.get("/v1/agent/checks")
                if local.ok:
                    problems += unsynchronized_checks(local.data, checks.data)
                else:
                    problems.append(f"Reading the agent's health checks failed: {local.status} {local.text}")
        if parameters["service"]:
            health = api.get(f"/v1/agent/health/service/id/{quote(parameters['service'], safe='')}")
            problems += service_problems(parameters["service"], health.status, health.data)
        if result["leader_address"]:
            problems += unresolved(parameters["resolve"])
    except Unreachable as error:
        result["reachable"] = False
        problems.append(f"{error}. Check that consul.service is running, and see journalctl -u consul.")
    return {**result, "healthy": not problems, "problems": problems}


def main() -> None:
    names = {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "token_file": {"type": "path", "no_log": False},
            "wait_seconds": {"type": "int", "default": 0},
            "expected_servers": names,
            "leaving_servers": names,
            "expected_members": names,
            "minimum_failure_tolerance": {"type": "int", "default": 0},
            "node": {"type": "str"},
            "synchronized_checks": {"type": "bool", "default": False},
            "service": {"type": "str"},
            "resolve": names,
        },
        required_if=[("synchronized_checks", True, ["node"])],
        supports_check_mode=True,
    )
    deadline = time.monotonic() + module.params["wait_seconds"]
    result = look(module.params)
    while not result["healthy"] and time.monotonic() < deadline:
        time.sleep(1)
        result = look(module.params)
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
