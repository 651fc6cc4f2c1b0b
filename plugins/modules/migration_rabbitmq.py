#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Move queues to another RabbitMQ while they are used, and back again."""

from __future__ import annotations

DOCUMENTATION = r"""
module: migration_rabbitmq
short_description: Move queues to another RabbitMQ while they are used
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Moves one virtual host, in steps that can each be repeated and undone. What is done already is seen on the brokers.
  - V(examine) looks for every reason why it wouldn't work. V(declare) gives the new broker the same queues, as quorum queues, with what leads to them and
    the users of the virtual host. V(rehearse) sends some messages there and back.
  - V(switch) has shovels of the new broker carry all messages there, so that clients may follow when they like. Undone, the shovels carry them back.
  - V(end) takes the shovels away when nobody uses the old broker any more. It can't be undone.
options:
  step:
    description: The step to take or to undo.
    type: str
    choices: [examine, declare, rehearse, switch, end]
    required: true
  state:
    description: Whether the step is taken or undone. Undo them in the reverse order.
    type: str
    choices: [present, absent]
    default: present
  old:
    description: The old broker, and how the new one reaches it.
    type: dict
    required: true
    suboptions:
      url: &url
        description: Its management API.
        type: str
        required: true
      username: &username
        description: An administrator.
        type: str
        required: true
      password: &password
        description: The user's password.
        type: str
        required: true
      ca_file: &ca_file
        description: CA certificates that the API's certificate is checked against.
        type: path
      vhost:
        description: The virtual host.
        type: str
        default: /
      address:
        description: Where the new broker reaches it.
        type: str
        required: true
      port:
        description: Its port for AMQP.
        type: int
        default: 5672
      broker_ca_file:
        description: On the new broker's hosts, CA certificates that this port's certificate is checked against. Without it no TLS is spoken there.
        type: path
  new:
    description: The new broker.
    type: dict
    required: true
    suboptions:
      url: *url
      other_urls:
        description: The same of its other nodes.
        type: list
        elements: str
        default: []
      username: *username
      password: *password
      ca_file: *ca_file
      vhost:
        description: The virtual host. It is made if it isn't there.
        type: str
        default: /
  leave:
    description: Queues that aren't moved.
    type: list
    elements: str
    default: []
  without:
    description: Arguments of queues that quorum queues don't know, and that may go, such as C(x-max-priority).
    type: list
    elements: str
    default: []
  unread:
    description: Queues that may wait at the other side until somebody reads them there.
    type: list
    elements: str
    default: []
  wait_seconds:
    description: How long V(switch) waits for queues to become empty before it says how far it is.
    type: int
    default: 60
attributes:
  check_mode:
    support: partial
    description: Examines as otherwise.
    details: The other steps aren't taken.
  diff_mode: {support: none, description: What was done is told in words.}
notes:
  - The new broker needs the plugins C(rabbitmq_shovel) and C(rabbitmq_shovel_management), the old one C(rabbitmq_management).
  - A message may come twice when a connection breaks, or on the way back. Its exchange and routing key are those of its queue.
"""

EXAMPLES = r"""
- name: Have the new broker get all messages
  sutazai.platform.migration_rabbitmq:
    step: switch
    old: {url: "http://10.0.0.6:15672", username: admin, password: "{{ vault_old_rabbitmq_password }}", address: 10.0.0.6}
    new: {url: "https://10.20.0.21:15671", username: admin, password: "{{ rabbitmq_admin_password }}", ca_file: /etc/sutazai/pki/ca.crt}
"""

RETURN = r"""
done:
  description: Whether the step is finished. If messages still wait at the side that they leave, it isn't; repeat it.
  returned: always
  type: bool
says:
  description: What was found and done, in sentences.
  returned: always
  type: list
  elements: str
evidence:
  description: What is to be kept of it, such as the queues' names. No secrets.
  returned: always
  type: dict
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.migration.rabbitmq_move import Move
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import ApiRefused, ApiUnreachable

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


def no_way_back() -> dict[str, Any]:
    raise Stopped("The old broker was let go and has got no messages since, so there is no way back.")


def take(move: Move, step: str, undo: bool) -> dict[str, Any]:
    if undo:
        undone = {"declare": move.undeclare, "switch": lambda: move.switch(back=True), "end": no_way_back}
        return undone.get(step, dict)()
    taken = {
        "examine": move.examine,
        "declare": move.declare,
        "rehearse": move.rehearse,
        "switch": move.switch,
        "end": move.end,
    }
    return taken[step]()


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "step": {"type": "str", "choices": ["examine", "declare", "rehearse", "switch", "end"], "required": True},
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "old": {"type": "dict", "required": True, "options": OLD},
            "new": {"type": "dict", "required": True, "options": {**LOGIN, "other_urls": NAMES}},
            "leave": NAMES,
            "without": NAMES,
            "unread": NAMES,
            "wait_seconds": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    given = module.params
    told: dict[str, Any] = {"says": [], "evidence": {}, "done": True}
    reads = given["step"] == "examine"
    if module.check_mode and not (reads and given["state"] == "present"):
        module.exit_json(**{**told, "changed": not reads, "done": False})
    move = Move(given)
    try:
        told |= take(move, given["step"], given["state"] == "absent")
    except (Stopped, ApiRefused, ApiUnreachable) as failure:
        module.fail_json(msg=str(failure), changed=move.changed)
    module.exit_json(changed=move.changed, **told)


if __name__ == "__main__":
    main()
