#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Declare a RabbitMQ cluster's exchanges, queues and bindings."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rabbitmq_topology
short_description: Declare a RabbitMQ cluster's exchanges, queues and bindings
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Creates missing exchanges, queues and bindings through the RabbitMQ management API. All objects are durable.
  - >-
    RabbitMQ cannot change the type or arguments of an existing queue or exchange. If they differ from the declaration,
    the module fails before changing anything, and lists each difference with migration steps.
  - Every queue gets a dead-letter exchange, and every quorum queue gets a delivery limit. The module sets both through
    policies, so you can change them later. A client that declares one of these queues only needs to pass
    C(x-queue-type). For a partition queue, the client must also pass C(x-single-active-consumer).
  - >-
    Declared quorum queues use at-least-once dead-lettering. The exception is a queue with a length limit, such as
    C(x-max-length), that drops its oldest messages on overflow.
  - >-
    Undeclared objects are reported but not changed. V(absent) deletes only empty, unused objects. RabbitMQ updates the
    message count of quorum queues every 5 s, so the module checks the count repeatedly, which takes 12 s.
options:
  url: {required: true}
  username: {required: true}
  password: {required: true}
  nodes:
    description:
      - >-
        The names of all cluster nodes. The module declares nothing while one of these nodes is down, because new queues
        would have no member on that node.
      - If empty, this check is skipped.
    type: list
    elements: str
    default: []
  exchanges:
    description: Exchanges to declare.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the exchange., type: str, required: true}
      vhost: {description: Name of the virtual host., type: str, default: /}
      type:
        description: >-
          The exchange type. Celery needs C(topic). With a direct exchange, delayed tasks would wait in the worker
          instead of the broker.
        type: str
        default: topic
      arguments: {description: Optional arguments of the exchange., type: dict}
      state: {description: V(absent) deletes the exchange if it has no bindings., type: str, choices: [present, absent], default: present}
  queues:
    description: Queues to declare.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the queue., type: str, required: true}
      vhost: {description: Name of the virtual host., type: str, default: /}
      type:
        description: The queue type. Defaults to V(quorum), or to V(classic) if O(mirrored=true).
        type: str
        choices: [quorum, classic, stream]
      priority:
        description:
          - >-
            Priority of the queue's messages. RabbitMQ has no priorities between queues. RV(priorities) returns the
            effect on the running version.
          - Classic queues get C(x-max-priority), set to the highest priority of all declared queues.
        type: int
      single_active_consumer:
        description: Whether to deliver messages to only one consumer at a time, which preserves their order.
        type: bool
        default: false
      arguments: {description: Additional queue arguments., type: dict}
      bindings:
        description: Bindings from exchanges to the queue.
        type: list
        elements: dict
        default: []
        suboptions:
          exchange: {description: Name of the exchange., type: str, required: true}
          routing_key: {description: The routing key., type: str, default: ""}
          arguments: {description: Arguments of the binding., type: dict}
      state:
        description: V(absent) deletes the queue and its bindings if the queue has no messages and no consumers.
        type: str
        choices: [present, absent]
        default: present
  partitions:
    description:
      - >-
        Consistent hash exchanges, each with a set of partition queues. The queues are bound in numerical order with
        weight 1, and each has a single active consumer. Messages with the same value in the header
        O(partitions[].partition_by) therefore stay in order.
      - You can change the number of partitions only while the queues are empty.
    type: list
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the exchange., type: str, required: true}
      vhost: {description: Name of the virtual host., type: str, default: /}
      partitions: {description: Number of partition queues., type: int, required: true}
      partition_by: {description: The header whose value is hashed., type: str, required: true}
      routing_key_pattern:
        description: >-
          Name pattern of the partition queues, where C({partition}) is the partition number. Defaults to C(<exchange
          name>.{partition}).
        type: str
      exchange:
        description: >-
          An additional exchange to which each partition queue is bound, with the queue name as the routing key. Celery
          workers need this binding.
        type: str
      backlog_queues:
        description: >-
          Number of queues C(<partition queue>.backlog.<number>) for each partition. Workers move a tenant's backlog to
          such a queue. The queues are declared only if O(partitions[].exchange) is set.
        type: int
        default: 2
        version_added: "0.2.0"
  dead_letters:
    description: >-
      Name of the dead-letter exchange and the dead-letter queue in each virtual host. An empty string disables
      dead-lettering.
    type: str
    default: dead-letters
  dead_letters_max_bytes:
    description: >-
      Maximum total size of the message bodies in each dead-letter queue, in bytes. A full queue drops its oldest
      messages. V(0) means no limit.
    type: int
    default: 0
    version_added: "0.2.0"
  dead_letters_max_messages:
    description: Maximum number of messages in each dead-letter queue. V(0) means no limit.
    type: int
    default: 0
    version_added: "0.2.0"
  dead_letters_expiry_seconds:
    description: Time after which a dead letter is deleted, in seconds. V(0) means no expiry.
    type: int
    default: 0
    version_added: "0.2.0"
  vhosts:
    description: Virtual hosts that get O(dead_letters), in addition to the virtual hosts of the declared queues.
    type: list
    elements: str
    default: []
  delivery_limit:
    description: Maximum number of redeliveries from a quorum queue before a message is dead-lettered.
    type: int
    default: 20
  mirrored:
    description: Whether queues without a type are mirrored classic queues. Requires a RabbitMQ version before 4.0.
    type: bool
    default: false
  group_size:
    description: Number of replicas of each mirrored queue, including the leader.
    type: int
    default: 3
  ignore:
    description: >-
      Regular expressions for the names of exchanges and queues that other software manages. Matching objects are not
      reported as undeclared.
    type: list
    elements: str
    default: ["^celery", "pidbox", "^federation"]
  ignored_vhosts:
    description: Virtual hosts that are managed elsewhere. RV(topology) and RV(undeclared) omit their exchanges and queues.
    type: list
    elements: str
    default: []
extends_documentation_fragment: [sutazai.platform.rabbitmq, sutazai.platform.rabbitmq.limits]
attributes:
  check_mode: {support: full, description: Reports the planned changes.}
  diff_mode: {support: full, description: Lists the declared and removed objects.}
"""

EXAMPLES = r"""
- name: Declare the queues for agent tasks
  sutazai.platform.rabbitmq_topology:
    url: https://10.0.0.21:15671
    username: admin
    password: "{{ rabbitmq_admin_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
    nodes: [rabbit@rabbitmq-1, rabbit@rabbitmq-2, rabbit@rabbitmq-3]
    exchanges:
      - {name: tasks, type: topic}
    queues:
      - name: inference
        priority: 10
        bindings: [{exchange: tasks, routing_key: ai.inference}]
    partitions:
      - {name: ai.tasks, partitions: 10, partition_by: agent_id, exchange: tasks}
  run_once: true
"""

RETURN = r"""
changes:
  description: One message for each object that was declared or removed.
  returned: always
  type: list
  elements: str
refinements:
  description: >-
    The entries of RV(changes) that only improve a topology created by an earlier release of this collection. The
    topology also works without them.
  returned: success
  type: list
  elements: str
conflicts:
  description: One message, with migration steps, for each existing object that differs from its declaration.
  returned: when the API could be read
  type: list
  elements: str
undeclared:
  description: One message for each durable exchange, queue or binding that exists but is not declared.
  returned: when the API could be read
  type: list
  elements: str
priorities:
  description:
    - >-
      For each queue, the configured C(priority), the number of priority C(levels) that this RabbitMQ version supports,
      and the priority to publish messages with (C(publish_with), null if priorities have no effect).
    - >-
      Quorum queues have no priorities before 4.0, two levels from 4.0 (normal up to 4, high above 4), and 32 levels
      from 4.3.
  returned: when the API could be read
  type: dict
topology:
  description: >-
    The existing topology, in the format of O(exchanges), O(queues) and O(partitions). Priorities of quorum queues
    cannot be read back.
  returned: when the API could be read
  type: dict
"""

import time
from collections.abc import Sequence
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq import topology as model
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import (
    CONNECTION_ARGUMENTS,
    Api,
    ApiRefused,
    ApiUnreachable,
)
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.limits import message_loss
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.objects import Change, without_vhosts
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.online import all_queues

# A quorum queue's leader counts its messages every 5 s, and until a new leader has done so there are none.
COUNTED_SECONDS = 6
STATE = {"type": "str", "choices": ["present", "absent"], "default": "present"}
VHOST = {"type": "str", "default": "/"}
NAME = {"type": "str", "required": True}
ARGUMENTS = {
    **CONNECTION_ARGUMENTS,
    "url": {"type": "str", "required": True},
    "username": {"type": "str", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "nodes": {"type": "list", "elements": "str", "default": []},
    "exchanges": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": NAME,
            "vhost": VHOST,
            "type": {"type": "str", "default": "topic"},
            "arguments": {"type": "dict"},
            "state": STATE,
        },
    },
    "queues": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": NAME,
            "vhost": VHOST,
            "type": {"type": "str", "choices": ["quorum", "classic", "stream"]},
            "priority": {"type": "int"},
            "single_active_consumer": {"type": "bool", "default": False},
            "arguments": {"type": "dict"},
            "bindings": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "exchange": {"type": "str", "required": True},
                    "routing_key": {"type": "str", "default": "", "no_log": False},
                    "arguments": {"type": "dict"},
                },
            },
            "state": STATE,
        },
    },
    "partitions": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": NAME,
            "vhost": VHOST,
            "partitions": {"type": "int", "required": True},
            "partition_by": {"type": "str", "required": True},
            "routing_key_pattern": {"type": "str", "no_log": False},
            "exchange": {"type": "str"},
            "backlog_queues": {"type": "int", "default": model.BACKLOG_QUEUES},
        },
    },
    "dead_letters": {"type": "str", "default": "dead-letters"},
    "dead_letters_max_bytes": {"type": "int", "default": 0},
    "dead_letters_max_messages": {"type": "int", "default": 0},
    "dead_letters_expiry_seconds": {"type": "int", "default": 0},
    "vhosts": {"type": "list", "elements": "str", "default": []},
    "delivery_limit": {"type": "int", "default": 20},
    "mirrored": {"type": "bool", "default": False},
    "group_size": {"type": "int", "default": 3},
    "ignore": {"type": "list", "elements": "str", "default": ["^celery", "pidbox", "^federation"]},
    "accept_message_loss": {"type": "list", "elements": "str", "default": []},
    "ignored_vhosts": {"type": "list", "elements": "str", "default": []},
}


def read(api: Api, with_consumers: bool = False) -> dict[str, list[dict[str, Any]]]:
    queues = all_queues(api)
    if with_consumers:
        # Statistics would tell them too, but some seconds late.
        of = [consumer["queue"] for consumer in api.get("/api/consumers")]
        for queue in queues:
            queue["consumers"] = of.count({"name": queue["name"], "vhost": queue["vhost"]})
    return {
        "exchanges": api.get("/api/exchanges?disable_stats=true"),
        "queues": queues,
        "bindings": api.get("/api/bindings"),
        "policies": api.get("/api/policies"),
    }


def missing_nodes(api: Api, nodes: list[str]) -> list[str]:
    if not nodes:
        return []
    return sorted(set(nodes) - {node["name"] for node in api.get("/api/nodes") if node.get("running")})


def look(
    api: Api, topology: model.Topology, ignore: list[str], again: bool, ignored_vhosts: Sequence[str] = ()
) -> tuple[dict[str, list[dict[str, Any]]], model.Plan]:
    """What is there, and what is to be done. What is right only while queues are empty comes from two counts of their messages."""
    live = without_vhosts(read(api, with_consumers=bool(topology.absent_queues)), ignored_vhosts)
    plan = model.plan(live, topology, ignore)
    if again and plan.after_emptiness and not plan.conflicts:
        time.sleep(COUNTED_SECONDS)
        return look(api, topology, ignore, again=False, ignored_vhosts=ignored_vhosts)
    return live, plan


def make(api: Api, requests: list[Change], made: list[str]) -> None:
    for change in requests:
        api.request(change.method, change.path, change.body)
        made.append(change.says)


def carry_out(api: Api, plan: model.Plan, topology: model.Topology, made: list[str]) -> list[str]:
    """Why queues that are to go stay after all: a message may have come since they were counted."""
    first = next((at for at, change in enumerate(plan.changes) if model.removes_queue(change)), len(plan.changes))
    make(api, plan.changes[:first], made)
    if first < len(plan.changes):
        # Nothing leads to them any more.
        time.sleep(COUNTED_SECONDS)
        refused = model.in_use(read(api, with_consumers=True)["queues"], topology)
        if refused:
            make(api, plan.put_back, made)
            return refused
        make(api, plan.changes[first:], made)
    return []


def exported(live: dict[str, list[dict[str, Any]]], wanted: dict[str, Any]) -> dict[str, Any]:
    return model.exported(without_vhosts(live, wanted["ignored_vhosts"]), wanted["dead_letters"], wanted["ignore"])


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    wanted = module.params
    api = Api.of_module(wanted)
    changes: list[str] = []
    try:
        version = model.version_of(api.get("/api/overview?disable_stats=true").get("rabbitmq_version", ""))
        topology = model.declared(wanted, version)
        live, plan = look(api, topology, wanted["ignore"], not module.check_mode, wanted["ignored_vhosts"])
        for warning in model.overridden_limits(live, topology):
            module.warn(warning)
        result: dict[str, Any] = {
            "conflicts": plan.conflicts,
            "undeclared": plan.undeclared,
            "priorities": {
                name: model.message_priority(queue, version)
                for (_vhost, name), queue in topology.queues.items()
                if queue.priority is not None
            },
            "topology": exported(live, wanted),
        }
        if plan.conflicts and not module.check_mode:
            module.fail_json(msg="\n".join(plan.conflicts), changes=[], **result)
        if loss := message_loss(api, live["policies"], topology.policies, wanted["accept_message_loss"]):
            if not module.check_mode:
                module.fail_json(msg=loss, changes=[], **result)
            module.warn(loss)
        if plan.changes and not module.check_mode:
            missing = missing_nodes(api, wanted["nodes"])
            if missing:
                module.fail_json(
                    msg=f"These nodes are down, so new queues would have no member on them: {', '.join(missing)}. "
                    "Start the nodes and run again. Pending changes: "
                    f"{'; '.join(change.says for change in plan.changes)}",
                    changes=[],
                    **result,
                )
            refused = carry_out(api, plan, topology, changes)
            if refused:
                module.fail_json(
                    msg="\n".join(refused), changes=changes, changed=True, **{**result, "conflicts": refused}
                )
            result["topology"] = exported(read(api), wanted)
    except (ApiRefused, ApiUnreachable, model.CannotDeclare) as error:
        module.fail_json(msg=str(error), changes=changes, changed=bool(changes))
    changes = [change.says for change in plan.changes]
    result.update(changed=bool(changes), changes=changes, refinements=plan.refinements)
    if module._diff and changes:
        result["diff"] = {"prepared": "".join(f"* {change}\n" for change in changes)}
    module.exit_json(**result)


if __name__ == "__main__":
    main()
