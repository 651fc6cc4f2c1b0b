#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Make a RabbitMQ cluster's virtual hosts, users, permissions and policies what they should be."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rabbitmq_objects
short_description: Manage RabbitMQ virtual hosts, users, permissions and policies
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Creates, updates and deletes virtual hosts, users, permissions and policies through the management API. Objects that
    you do not list are left unchanged. However, a listed user loses any permissions that you do not list.
  - Detects changed passwords by comparing them with the stored hash. Sends passwords as salted hashes.
  - Never puts secrets in command arguments or in RabbitMQ's configuration files.
options:
  url:
    required: true
  username:
    required: true
  password:
    required: true
  bootstrap:
    description:
      - >-
        Whether to create the administrator or reset its password if the API rejects the credentials. The module imports
        a salted hash with C(rabbitmqctl) on this host. This bootstraps a new cluster and also rotates the password.
      - >-
        On RabbitMQ 3.10, also sets the default queue type of existing virtual hosts, which the API of that version
        cannot do.
    type: bool
    default: false
  on_node:
    description: >-
      Whether this host is a RabbitMQ node. On RabbitMQ 3.10, the module then sets the default queue type of existing
      virtual hosts with C(rabbitmqctl), also without O(bootstrap).
    type: bool
    default: false
    version_added: 0.2.0
  cluster_name:
    description: The cluster name. If empty, the name is not changed.
    type: str
    default: ""
  default_queue_type:
    description: Default queue type for virtual hosts that do not set their own.
    type: str
    choices: [quorum, classic, stream]
    default: quorum
  vhosts:
    description: Virtual hosts to manage.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the virtual host., type: str, required: true}
      default_queue_type: {description: "Overrides O(default_queue_type).", type: str, choices: [quorum, classic, stream]}
      observers:
        description: Users who get empty permissions, so that they can read the queue statistics. Users that do not exist are skipped.
        type: list
        elements: str
        default: []
      state: {description: V(absent) deletes the virtual host and everything in it., type: str, choices: [present, absent], default: present}
  ignored_vhosts:
    description: >-
      Virtual hosts that are managed elsewhere. Permissions in them are not revoked. RV(objects) omits them, their contents and the users of the
      same names.
    type: list
    elements: str
    default: []
  users:
    description: Users to manage.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the user., type: str, required: true}
      password: {description: "Password of the user. Required unless O(users[].state=absent).", type: str}
      tags: {description: Tags of the user., type: list, elements: str, default: []}
      permissions:
        description: The user's permissions, one entry per virtual host. Permissions in other virtual hosts are revoked.
        type: list
        elements: dict
        default: []
        suboptions:
          vhost: {description: Name of the virtual host., type: str, required: true}
          configure: {description: Regular expression for the resources that the user may declare and delete., type: str, default: ".*"}
          write: {description: Regular expression for the resources that the user may publish to., type: str, default: ".*"}
          read: {description: Regular expression for the resources that the user may consume from., type: str, default: ".*"}
      state: {description: Whether the user should exist., type: str, choices: [present, absent], default: present}
  absent_users:
    description: Names of users to delete.
    type: list
    elements: str
    default: []
  policies:
    description: Policies to manage.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the policy., type: str, required: true}
      vhost: {description: Name of the virtual host., type: str, default: /}
      pattern: {description: Regular expression for the queue or exchange names that the policy applies to., type: str, default: ".*"}
      apply_to:
        description: The kind of object that the policy applies to.
        type: str
        choices: [all, queues, classic_queues, quorum_queues, streams, exchanges]
        default: all
      priority: {description: Only the matching policy with the highest priority applies., type: int, default: 0}
      definition: {description: "The keys and values that the policy sets. Required unless O(policies[].state=absent).", type: dict}
      state: {description: Whether the policy should exist., type: str, choices: [present, absent], default: present}
extends_documentation_fragment: [sutazai.platform.rabbitmq, sutazai.platform.rabbitmq.limits]
attributes:
  check_mode: {support: full, description: Reports the planned changes.}
  diff_mode: {support: full, description: Shows the objects before and after. Passwords and hashes aren't shown.}
"""

EXAMPLES = r"""
- name: Create the application's virtual host and user
  sutazai.platform.rabbitmq_objects:
    url: https://10.0.0.21:15671
    username: admin
    password: "{{ rabbitmq_admin_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
    vhosts:
      - name: agents
    users:
      - name: application
        password: "{{ rabbitmq_application_password }}"
        permissions: [{vhost: agents}]
    policies:
      - name: dead-letter
        vhost: agents
        apply_to: queues
        definition: {dead-letter-exchange: dead-letters}
  run_once: true
"""

RETURN = r"""
changes:
  description: One message for each change.
  returned: always
  type: list
  elements: str
objects:
  description: >-
    The objects after the run, or the existing objects in check mode. They have the format of this module's options,
    without passwords.
  returned: when the API could be read
  type: dict
"""

import json
import os
import pwd
import tempfile
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq import objects as model
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import (
    CONNECTION_ARGUMENTS,
    Api,
    ApiRefused,
    ApiUnreachable,
    CommandFailed,
    CommandLine,
)
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.limits import message_loss

QUEUE_TYPES = ["quorum", "classic", "stream"]
STATE = {"type": "str", "choices": ["present", "absent"], "default": "present"}
PERMISSION = {"type": "str", "default": ".*"}
ARGUMENTS = {
    **CONNECTION_ARGUMENTS,
    "url": {"type": "str", "required": True},
    "username": {"type": "str", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "bootstrap": {"type": "bool", "default": False},
    "on_node": {"type": "bool", "default": False},
    "cluster_name": {"type": "str", "default": ""},
    "default_queue_type": {"type": "str", "choices": QUEUE_TYPES, "default": "quorum"},
    "vhosts": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "default_queue_type": {"type": "str", "choices": QUEUE_TYPES},
            "observers": {"type": "list", "elements": "str", "default": []},
            "state": STATE,
        },
    },
    "accept_message_loss": {"type": "list", "elements": "str", "default": []},
    "ignored_vhosts": {"type": "list", "elements": "str", "default": []},
    "users": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "password": {"type": "str", "no_log": True},
            "tags": {"type": "list", "elements": "str", "default": []},
            "permissions": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "vhost": {"type": "str", "required": True},
                    "configure": PERMISSION,
                    "write": PERMISSION,
                    "read": PERMISSION,
                },
            },
            "state": STATE,
        },
        "required_if": [("state", "present", ["password"])],
    },
    "absent_users": {"type": "list", "elements": "str", "default": []},
    "policies": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "vhost": {"type": "str", "default": "/"},
            "pattern": {"type": "str", "default": ".*"},
            "apply_to": {
                "type": "str",
                "choices": ["all", "queues", "classic_queues", "quorum_queues", "streams", "exchanges"],
                "default": "all",
            },
            "priority": {"type": "int", "default": 0},
            "definition": {"type": "dict"},
            "state": STATE,
        },
        "required_if": [("state", "present", ["definition"])],
    },
}


def read(api: Api) -> dict[str, list[dict[str, Any]]]:
    return {kind: api.get(f"/api/{kind}") for kind in ("vhosts", "users", "permissions", "policies")}


def bootstrap(module: AnsibleModule) -> str:
    """Make the administrator, or set its password, on the command line of a node.

    By a file of definitions that holds a salted hash: what is an argument, every user of the host can read, and
    on recent Erlang rabbitmqctl never gets to see its standard input.
    """
    name, password = module.params["username"], module.params["password"]
    if not module.check_mode:
        definitions = {"users": [model.user_definition(name, password, ["administrator"])]}
        # Not in Ansible's own directory: rabbitmqctl becomes the user rabbitmq, which must get to the file. Its mode is 0600.
        with tempfile.NamedTemporaryFile("w", prefix="rabbitmq-administrator-", suffix=".json") as handle:
            json.dump(definitions, handle)
            handle.flush()
            os.fchown(handle.fileno(), pwd.getpwnam("rabbitmq").pw_uid, -1)
            CommandLine(module).run("import_definitions", handle.name)
    return f"create the administrator {name} or reset its password"


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    wanted = module.params
    api = Api.of_module(wanted)
    changes: list[str] = []
    try:
        if not api.is_administrator():
            if not wanted["bootstrap"]:
                module.fail_json(
                    msg=f"{wanted['url']} rejected the user {wanted['username']}: the user does not exist, is not an "
                    "administrator, or has another password. Correct the credentials or set bootstrap=true"
                )
            changes.append(bootstrap(module))
            if module.check_mode:
                # Without its credentials nothing can be compared.
                module.exit_json(changed=True, changes=[*changes, "create any missing objects"])
            if not api.is_administrator():
                module.fail_json(
                    msg=f"{wanted['url']} still rejects the user {wanted['username']} after its password was reset",
                    changes=changes,
                )
        live = read(api)
        if loss := message_loss(api, live["policies"], wanted["policies"], wanted["accept_message_loss"]):
            if not module.check_mode:
                module.fail_json(msg=loss, changes=changes, changed=bool(changes))
            module.warn(loss)
        planned = model.plan(live, wanted)
        if wanted["cluster_name"]:
            planned += model.plan_name(api.get(model.CLUSTER_NAME)["name"], wanted["cluster_name"])
        if not module.check_mode:
            for change in planned:
                api.request(change.method, change.path, change.body)
        after = read(api) if planned and not module.check_mode else live
        if planned and not module.check_mode and (wanted["bootstrap"] or wanted["on_node"]):
            stuck = model.stuck_queue_types(after["vhosts"], wanted["vhosts"], wanted["default_queue_type"])
            for vhost, queue_type in stuck.items():
                CommandLine(module).run("eval", model.set_queue_type_expression(vhost, queue_type))
            after = read(api) if stuck else after
    except (ApiRefused, ApiUnreachable, CommandFailed) as error:
        module.fail_json(msg=str(error), changes=changes)
    changes += [change.says for change in planned]
    objects = model.exported(model.without_vhosts(after, wanted["ignored_vhosts"]))
    result: dict[str, Any] = {"changed": bool(changes), "changes": changes, "objects": objects}
    if module._diff and changes:
        result["diff"] = {"prepared": "".join(f"* {change}\n" for change in changes)}
    module.exit_json(**result)


if __name__ == "__main__":
    main()
