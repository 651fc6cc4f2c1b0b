#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Add this host to a Qdrant cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: qdrant_peer
short_description: Add this host to a Qdrant cluster, or replace a lost peer
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Prepares the first start of a Qdrant node. If the node replaces a lost peer, the module removes that peer and later
    copies its shards to the node.
  - A peer is removed only if the leader cannot reach it and each of its shards has an active replica on another peer.
extends_documentation_fragment: [sutazai.platform.qdrant]
options:
  name:
    description: Name of this host in O(members).
    type: str
    required: true
  data_directory:
    description: Directory that contains Qdrant's directory C(storage).
    type: path
    required: true
  step:
    description:
      - V(inspect) only returns RV(joined).
      - V(prepare) runs before Qdrant starts. It does nothing on a host that has joined a cluster.
      - V(replicate) runs after Qdrant has started. It does nothing unless V(prepare) has removed a peer.
    type: str
    choices: [inspect, prepare, replicate]
    required: true
  replace:
    description: Whether V(prepare) may remove the peer that has this host's URI, or the URI of no member.
    type: bool
    default: false
attributes:
  check_mode: {support: full, description: Performs the same checks without changing the cluster.}
  diff_mode: {support: none, description: Returns no diff.}
"""

EXAMPLES = r"""
- name: Remove the lost peer that this host replaces
  sutazai.platform.qdrant_peer:
    members: "{{ members }}"
    api_key: "{{ qdrant_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
    name: vectors-2
    data_directory: /var/lib/qdrant
    step: prepare
    replace: true
"""

RETURN = r"""
joined:
  description: Whether this host has the Raft state of a cluster.
  returned: success
  type: bool
bootstrap:
  description: URI of the peer to bootstrap from. Empty if this host has joined, or if no other member responds.
  returned: success
  type: str
"""

import os
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.migration.stopped import Stopped
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant.cluster import (
    ARGUMENTS,
    members_of,
    stored_identity,
)
from ansible_collections.sutazai.platform.plugins.module_utils.qdrant.joining import Joining, retried


def run(given: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    own_id, joined = stored_identity(os.path.join(given["data_directory"], "storage"))
    result = {"changed": False, "joined": joined, "bootstrap": ""}
    without_ca = check_mode and not os.path.exists(given["ca_file"])  # on a new host
    if given["step"] == "inspect" or without_ca or (given["step"] == "prepare" and joined):
        return result
    members = members_of(given)
    if given["name"] not in members:
        raise Stopped(f"{given['name']} is not one of the Qdrant members ({', '.join(members)}).")
    joining = Joining(members, given["name"], Path(given["data_directory"], "pending-replicas.json"), check_mode)
    if given["step"] == "prepare":
        return result | retried(lambda: joining.prepare(own_id, given["replace"]), given["wait_seconds"])
    return result | retried(joining.replicate, given["wait_seconds"])


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **ARGUMENTS,
            "name": {"type": "str", "required": True},
            "data_directory": {"type": "path", "required": True},
            "step": {"type": "str", "choices": ["inspect", "prepare", "replicate"], "required": True},
            "replace": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    try:
        result = run(module.params, module.check_mode)
    except (Stopped, OSError) as error:
        module.fail_json(msg=str(error))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
