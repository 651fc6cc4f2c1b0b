"""The users of RabbitMQ that the platform's own programs need."""

from __future__ import annotations

DOCUMENTATION = r"""
name: rabbitmq_clients
short_description: Build the RabbitMQ users for the platform's own services
version_added: "0.1.0"
author: SutazAI platform team (@sutazai)
description:
  - >-
    Returns least-privilege users for the Celery workers, Flower, the autoscaler and the agents, in the format that the
    role C(rabbitmq) expects.
positional: topology, listed
options:
  _input:
    description: >-
      The name, password and vhost for each of C(celery), C(flower), C(autoscaler) and C(agent). A service without a
      password gets no user. The optional key C(reads) names one more queue that the service may consume.
    type: dict
    required: true
  topology:
    description: The exchanges and queues for tasks, in the format of C(rabbitmq_topology).
    type: dict
    required: true
  listed:
    description: Names of users to skip because they are defined elsewhere.
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Print the RabbitMQ user for Flower
  ansible.builtin.debug:
    msg: "{{ {'flower': {'name': 'flower', 'password': secret, 'vhost': '/'}} | sutazai.platform.rabbitmq_clients(rabbitmq_topology, []) }}"
"""

RETURN = r"""
_value:
  description: Name, password, tags and permissions of each user.
  type: list
  elements: dict
"""

from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.clients import users


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"rabbitmq_clients": users}
