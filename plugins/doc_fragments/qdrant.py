# Apache License 2.0 (see LICENSE)
"""Options of the modules that manage a Qdrant cluster."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  members:
    description: All members of the cluster.
    type: list
    elements: dict
    required: true
    suboptions:
      name: {description: Inventory name of the host., type: str, required: true}
      url: {description: URL of the member's HTTP API., type: str, required: true}
      peer_uri: {description: URI at which the other peers reach the member., type: str, required: true}
  api_key:
    description: API key with full access.
    type: str
    required: true
  ca_file:
    description: CA bundle that verifies the members' certificates.
    type: path
    required: true
  wait_seconds:
    description: Time to wait for the required state, in seconds. Failed requests are retried until then.
    type: int
    default: 0
"""
