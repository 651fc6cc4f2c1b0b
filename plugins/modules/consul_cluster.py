#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Bring a Consul cluster's ACLs and autopilot to what is wanted."""

from __future__ import annotations

DOCUMENTATION = r"""
module: consul_cluster
short_description: Manage Consul ACLs and Autopilot settings
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Sets up access control (ACLs) and Autopilot on a running Consul cluster. Waits for a leader, bootstraps the ACL
    system with a predefined management token, and manages ACL policies and tokens.
  - Configures Autopilot through the API, because Consul reads Autopilot settings from configuration files only when the cluster first starts.
  - Several hosts can run this module concurrently. An object that another host has just created is reused.
  - A token's accessor ID is derived from its name, as with the filter C(to_uuid). Consul generates the secret ID, and the module returns it.
  - >-
    A secret ID cannot be changed. To rotate a token, set O(reissue_before). The module then creates and returns a second token with the same name and
    a different accessor ID. The old token stays valid until you set O(retire_former).
options:
  token:
    description: ACL management token, as a UUID.
    required: true
  wait_seconds:
    description: Timeout for leader election, in seconds.
    type: int
    default: 120
  former_token:
    description:
      - Previous management token. If O(token) does not exist in the cluster, the module uses the previous token to
        create O(token).
      - If O(retire_former) is true, the previous token is deleted.
    type: str
  reissue_before:
    description: Unix timestamp. Each token in O(tokens) that was created before this time is replaced with a new token of the same name.
    type: int
    default: 0
  retire_former:
    description: Whether to delete O(former_token) and all tokens that have been replaced.
    type: bool
    default: false
  report_problems:
    description: >-
      Whether to return errors in RV(problems) instead of failing. The result contains secrets, so the task needs C(no_log), which also hides failure
      messages. Check RV(problems) in a separate M(ansible.builtin.assert) task.
    type: bool
    default: false
  bootstrap:
    description: Whether to bootstrap the ACL system with O(token) if it is not bootstrapped yet.
    type: bool
    default: false
  autopilot:
    description: Autopilot settings. Omitted settings are left unchanged.
    type: dict
    suboptions:
      cleanup_dead_servers:
        description: Whether Autopilot removes a failed server after a new server has joined.
        type: bool
      last_contact_threshold:
        description: Maximum time without contact with the leader before a server is considered unhealthy, such as C(200ms).
        type: str
      max_trailing_logs:
        description: Maximum number of Raft log entries by which a server can trail the leader before Autopilot considers it unhealthy.
        type: int
      min_quorum:
        description: Minimum number of servers that Autopilot keeps when it removes failed servers.
        type: int
      server_stabilization_time:
        description: Time for which a new server must be healthy before it becomes a voter, such as C(10s).
        type: str
  policies:
    description: ACL policies.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the policy.
        type: str
        required: true
      description:
        description: Description of the policy.
        type: str
        default: ""
      state:
        description: >-
          Whether the policy should exist. A policy that is still attached to a token is not deleted. Tokens in O(tokens) with the state V(absent) are
          deleted first.
        type: str
        choices: [present, absent]
        default: present
      rules:
        description: Policy rules, in HCL or JSON. Required unless the state is V(absent).
        type: str
  tokens:
    description: ACL tokens.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the token, from which the accessor ID is derived. Must be unique in the datacenter.
        type: str
        required: true
      description:
        description: Description of the token. Defaults to the name.
        type: str
      state:
        description: Whether the token should exist.
        type: str
        choices: [present, absent]
        default: present
      policies:
        description: Names of the policies to attach to the token.
        type: list
        elements: str
        default: []
      node_identities:
        description: Node identities of the token. Use these for agent tokens.
        type: list
        elements: dict
        default: []
        suboptions:
          name:
            description: Name of the node.
            type: str
            required: true
          datacenter:
            description: Datacenter of the node.
            type: str
            required: true
      service_identities:
        description: Service identities of the token. Each allows the token to register that service and to discover other services.
        type: list
        elements: str
        default: []
      templated_policies:
        description: Templated policies to attach to the token, such as C(builtin/dns).
        type: list
        elements: str
        default: []
extends_documentation_fragment: [sutazai.platform.consul]
attributes:
  check_mode: {support: full, description: "Reports what would change. If no agent is running yet, reports everything as changed."}
  diff_mode: {support: none, description: Tokens are secret.}
"""

EXAMPLES = r"""
- name: Create the ACL token for Patroni
  sutazai.platform.consul_cluster:
    token: "{{ platform_consul_management_token }}"
    policies:
      - name: patroni
        rules: 'key_prefix "service/postgresql/" { policy = "write" } session_prefix "" { policy = "write" }'
    tokens:
      - name: "patroni/{{ inventory_hostname }}"
        policies: [patroni]
        service_identities: [postgresql]
  delegate_to: "{{ groups['consul_servers'][0] }}"
  no_log: true
  register: __patroni_consul
  # the secret: __patroni_consul.tokens['patroni/' ~ inventory_hostname].secret_id
"""

RETURN = r"""
reachable:
  description: Whether the agent responded. Can be false only in check mode.
  returned: always
  type: bool
bootstrapped:
  description: Whether this task bootstrapped the ACL system.
  returned: always
  type: bool
healthy:
  description: Whether all changes succeeded. Can be false without a task failure only with O(report_problems=true).
  returned: always
  type: bool
problems:
  description: Error messages, each with a suggested fix.
  returned: always
  type: list
  elements: str
changes:
  description: Descriptions of the changes made.
  returned: always
  type: list
  elements: str
tokens:
  description: Tokens by name, each with C(accessor_id) and C(secret_id). In check mode, the secret ID is empty if the token does not exist yet.
  returned: always
  type: dict
version:
  description: Consul version of the agent, such as V(1.20.6). All versions before 1.15 are reported as V(1.14). Empty if the agent was unreachable.
  returned: always
  type: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import (
    CONNECTION_ARGUMENTS,
    Refused,
    Unreachable,
)
from ansible_collections.sutazai.platform.plugins.module_utils.consul.cluster import Cluster
from ansible_collections.sutazai.platform.plugins.module_utils.consul.state import accessor_of, accessors_of


def main() -> None:
    text_list = {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "token": {"type": "str", "no_log": True, "required": True},
            "wait_seconds": {"type": "int", "default": 120},
            "report_problems": {"type": "bool", "default": False},
            "former_token": {"type": "str", "no_log": True},
            "reissue_before": {"type": "int", "default": 0},
            "retire_former": {"type": "bool", "default": False},
            "bootstrap": {"type": "bool", "default": False},
            "autopilot": {
                "type": "dict",
                "options": {
                    "cleanup_dead_servers": {"type": "bool"},
                    "last_contact_threshold": {"type": "str"},
                    "max_trailing_logs": {"type": "int"},
                    "min_quorum": {"type": "int"},
                    "server_stabilization_time": {"type": "str"},
                },
            },
            "policies": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "name": {"type": "str", "required": True},
                    "description": {"type": "str", "default": ""},
                    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
                    "rules": {"type": "str"},
                },
                "required_if": [("state", "present", ["rules"])],
            },
            "tokens": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "no_log": False,
                "options": {
                    "name": {"type": "str", "required": True},
                    "description": {"type": "str"},
                    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
                    "policies": text_list,
                    "node_identities": {
                        "type": "list",
                        "elements": "dict",
                        "default": [],
                        "options": {
                            "name": {"type": "str", "required": True},
                            "datacenter": {"type": "str", "required": True},
                        },
                    },
                    "service_identities": text_list,
                    "templated_policies": text_list,
                },
            },
        },
        supports_check_mode=True,
    )
    cluster = Cluster(module.params, module.check_mode)
    result = {
        "changed": False,
        "reachable": True,
        "bootstrapped": False,
        "healthy": True,
        "problems": [],
        "changes": [],
        "version": "",
        "tokens": {
            token["name"]: {"accessor_id": accessor_of(token["name"]), "secret_id": ""}
            for token in module.params["tokens"]
        },
    }
    try:
        cluster.wait_for_leader()
        result["bootstrapped"] = cluster.bootstrap()
        if cluster.changes and module.check_mode:  # its token isn't known there yet
            module.exit_json(**{**result, "changed": True, "changes": cluster.changes})
        cluster.autopilot()
        policies, tokens = module.params["policies"], module.params["tokens"]
        for policy in policies:
            if policy["state"] == "present":
                cluster.policy(policy)
        for token in tokens:
            result["tokens"][token["name"]] = cluster.token(token)
        result["version"] = cluster.version()
        # In check mode the tokens that go are still there.
        going = {place for token in tokens if token["state"] == "absent" for place in accessors_of(token["name"])}
        for policy in policies:
            if policy["state"] == "absent":
                cluster.remove_policy(policy["name"], going)
        if module.params["retire_former"]:
            cluster.retire_former_token()
    except Unreachable as error:
        if module.check_mode:
            module.exit_json(**{**result, "changed": True, "reachable": False, "changes": [f"everything ({error})"]})
        result.update(healthy=False, problems=[str(error)])
    except Refused as error:
        result.update(healthy=False, problems=[str(error)])
    result.update(changed=bool(cluster.changes), changes=cluster.changes)
    if result["problems"] and not module.params["report_problems"]:
        module.fail_json(msg=" ".join(result["problems"]), **result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
