# Apache License 2.0 (see LICENSE)
"""What the modules for RabbitMQ have in common."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  url:
    description: URL of the management API, such as C(https://10.0.0.21:15671).
    type: str
  other_urls:
    description: >-
      Management API URLs of the other nodes. The module tries them in order if O(url) does not respond, for example because the node is in
      maintenance mode.
    type: list
    elements: str
    default: []
  username:
    description: Name of an administrator. For read-only use, a user with the tag C(monitoring) is sufficient.
    type: str
  password:
    description: Password of O(username).
    type: str
  ca_file:
    description: CA certificate for verifying the API's certificate. If empty, the system's trust store is used.
    type: path
  timeout_seconds:
    description: Timeout of each request, in seconds.
    type: int
    default: 15
"""

    LIMITS = r"""
options:
  accept_message_loss:
    description: >-
      Names of queues that may get a new or lower length, size or time limit while they hold messages. For any other such
      queue, the module fails before it changes a policy, or warns in check mode.
    type: list
    elements: str
    default: []
    version_added: "0.3.0"
"""
