#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Move queues to another RabbitMQ while they are used, and back again."""

from __future__ import annotations

DOCUMENTATION = r"""
module: migration_rabbitmq
short_description: Migrate RabbitMQ queues to another broker online
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Moves the queues and messages of virtual hosts from an old RabbitMQ broker to a new broker, while clients stay
    connected. Each call runs or rolls back one O(step). It is safe to repeat a step. Each step takes a fresh inventory
    of both brokers, and fails if an object is neither moved nor explicitly left behind.
  - >-
    V(report) lists every object of the old broker, and V(examine) fails on the blocking objects. V(declare) creates the queues on the new broker,
    together with their exchanges, bindings, effective policies and users. V(rehearse) sends test messages to the new broker and back.
  - V(switch) creates shovels that move all messages from the old broker to the new broker. Publishers can then change
    to the new broker at any time. A rollback reverses the shovels.
  - V(release) carries the objects that were declared on either broker since the last step.
  - V(force) locks the shovels out of the old broker while the new broker is down.
  - V(end) closes the old virtual hosts and removes the shovels once the old broker has no clients. This step cannot be rolled back.
options:
  step:
    description: The step to run or roll back.
    type: str
    choices: [report, examine, declare, rehearse, switch, release, force, end]
    required: true
  state:
    description: V(present) runs the step, and V(absent) rolls it back. Roll back steps in reverse order.
    type: str
    choices: [present, absent]
    default: present
  old:
    description: Connection settings for the old broker.
    type: dict
    required: true
    suboptions:
      url: &url
        description: URL of the management API.
        type: str
        required: true
      username: &username
        description: Name of an administrator user.
        type: str
        required: true
      password: &password
        description: Password of the user.
        type: str
        required: true
      ca_file: &ca_file
        description: CA certificate file used to verify the management API's certificate.
        type: path
      vhost:
        description: The virtual host to migrate.
        type: str
        default: /
      address:
        description: Address that the new broker uses to connect to the old broker.
        type: str
        required: true
      port:
        description: AMQP port of the old broker.
        type: int
        default: 5672
      broker_ca_file:
        description: CA certificate file on the new broker's hosts, used to verify the old broker's AMQP certificate. If omitted, the shovels do not use TLS.
        type: path
  new:
    description: Connection settings for the new broker. Required for every step except V(force).
    type: dict
    suboptions:
      url: *url
      other_urls:
        description: Management API URLs of the other cluster nodes.
        type: list
        elements: str
        default: []
      username: *username
      password: *password
      ca_file: *ca_file
      vhost:
        description: The target virtual host. It is created if it does not exist.
        type: str
        default: /
      users:
        description: Known users of the new broker. A user that both brokers have is accepted if both have this password.
        type: list
        elements: dict
        default: []
        suboptions:
          name:
            description: Name of the user.
            type: str
            required: true
          password: *password
  vhosts:
    description: The virtual hosts to migrate. This list replaces O(old.vhost), O(new.vhost) and O(leave).
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: The virtual host on the old broker.
        type: str
        required: true
      new_name:
        description: The target virtual host. The default is the old name.
        type: str
      leave:
        description: Queues of this virtual host to exclude from the migration.
        type: list
        elements: str
        default: []
  leave:
    description: Queues to exclude from the migration.
    type: list
    elements: str
    default: []
  leave_vhosts:
    description: Virtual hosts that stay on the old broker.
    type: list
    elements: str
    default: []
  leave_users:
    description: Users that are not copied. Their clients need a login of the new broker.
    type: list
    elements: str
    default: []
  leave_parameters:
    description: Shovels, federation upstreams and other runtime parameters that stay on the old broker.
    type: list
    elements: str
    default: []
  leave_new:
    description: Queues that exist only on the new broker and stay there in a rollback.
    type: list
    elements: str
    default: []
  leave_temporary:
    description: Accept that exclusive, auto-delete and server-named queues only receive messages that are published on their own broker.
    type: bool
    default: false
  without:
    description: Queue arguments to drop because quorum queues do not support them, such as C(x-max-priority).
    type: list
    elements: str
    default: []
  unread:
    description: Queues that can be switched even though they have no consumer on the target broker yet.
    type: list
    elements: str
    default: []
  wait_seconds:
    description: How long V(switch) waits for the source queues to drain before it returns its progress.
    type: int
    default: 60
attributes:
  check_mode:
    support: full
    description: Each step runs its checks and changes nothing.
  diff_mode: {support: none, description: RV(says) describes the changes.}
notes:
  - The new broker needs the plugins C(rabbitmq_shovel) and C(rabbitmq_shovel_management). The old broker needs C(rabbitmq_management).
  - >-
    A message can be delivered twice after a connection failure or a rollback. A shoveled message keeps its routing key, and arrives through the
    exchange C(sutazai-migration-<queue>).
"""

EXAMPLES = r"""
- name: Shovel all messages to the new broker
  sutazai.platform.migration_rabbitmq:
    step: switch
    old: {url: "http://10.0.0.6:15672", username: admin, password: "{{ vault_old_rabbitmq_password }}", address: 10.0.0.6}
    new: {url: "https://10.20.0.21:15671", username: admin, password: "{{ rabbitmq_admin_password }}", ca_file: /etc/sutazai/pki/ca.crt}
"""

RETURN = r"""
done:
  description: Whether the step is finished. If V(false), the source broker still has messages, so call the module again.
  returned: always
  type: bool
says:
  description: Messages that describe the result.
  returned: always
  type: list
  elements: str
evidence:
  description: Data for the audit trail, such as the queue names. Contains no secrets.
  returned: always
  type: dict
inventory:
  description: The objects of the old broker, each with C(kind), C(name), C(status) and C(reason).
  returned: for the step V(report)
  type: list
  elements: dict
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_move import Move
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_shovels import password_of
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import ApiRefused, ApiUnreachable

try:
    from ansible.module_utils.secrets import register_secret
except ImportError:  # before ansible-core 2.22, which ignores later additions to no_log_values
    register_secret = None

LOGIN = {
    "url": {"type": "str", "required": True},
    "username": {"type": "str", "required": True},
    "password": {"type": "str", "required": True, "no_log": True},
    "ca_file": {"type": "path"},
    "vhost": {"type": "str", "default": "/"},
}
OLD = {
    **LOGIN,
    "address": {"type": "str", "required": True},
    "port": {"type": "int", "default": 5672},
    "broker_ca_file": {"type": "path"},
}
NAMES: dict[str, Any] = {"type": "list", "elements": "str", "default": []}
USER = {"name": {"type": "str", "required": True}, "password": LOGIN["password"]}
NEW = {**LOGIN, "other_urls": NAMES, "users": {"type": "list", "elements": "dict", "default": [], "options": USER}}
VHOST = {"name": {"type": "str", "required": True}, "new_name": {"type": "str"}, "leave": NAMES}
STEPS = ["report", "examine", "declare", "rehearse", "switch", "release", "force", "end"]


def no_way_back() -> dict[str, Any]:
    raise Stopped("Cannot roll back: the old broker was retired and no longer receives messages.")


def take(move: Move, step: str, undo: bool) -> dict[str, Any]:
    if undo:
        undone = {"declare": move.undeclare, "switch": lambda: move.switch(back=True), "end": no_way_back}
        return undone.get(step, dict)()
    taken = {
        "report": move.report,
        "examine": move.examine,
        "declare": move.declare,
        "rehearse": move.rehearse,
        "switch": move.switch,
        "release": move.release,
        "force": move.force,
        "end": move.end,
    }
    return taken[step]()


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": STEPS, "required": True},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "old": {"type": "dict", "required": True, "options": OLD},
            "new": {"type": "dict", "options": NEW},
            "vhosts": {"type": "list", "elements": "dict", "default": [], "options": VHOST},
            "leave": NAMES,
            "leave_vhosts": NAMES,
            "leave_users": NAMES,
            "leave_parameters": NAMES,
            "leave_new": NAMES,
            "leave_temporary": {"type": "bool", "default": False},
            "without": NAMES,
            "unread": NAMES,
            "wait_seconds": {"type": "int", "default": 60},
        },
        required_if=[("step", step, ["new"]) for step in STEPS if step != "force"],
        supports_check_mode=True,
    )
    given = module.params
    (register_secret or module.no_log_values.add)(password_of(given["old"]))
    undo = given["state"] == "absent"
    move = None
    try:
        move = Move(given, dry=module.check_mode)
        found = {"says": [], "evidence": {}, "done": True, **take(move, given["step"], undo)}
    except (Stopped, ApiRefused, ApiUnreachable) as failure:
        module.fail_json(msg=str(failure), changed=bool(move and move.changed))
    if module.check_mode and given["step"] not in ("report", "examine"):
        module.exit_json(**{**found, "changed": True, "done": False})
    module.exit_json(changed=bool(move and move.changed), **found)


if __name__ == "__main__":
    main()
