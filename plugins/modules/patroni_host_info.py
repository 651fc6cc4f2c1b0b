#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Read what a host holds before Patroni is set up on it."""

from __future__ import annotations

DOCUMENTATION = r"""
module: patroni_host_info
short_description: Inspect a host before Patroni is installed
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Reports whether a host already has PostgreSQL data, before Patroni is set up on the host. Inspects the data
    directory, any clusters created by Debian's PostgreSQL tools, and the available memory.
  - >-
    If the data directory contains data, compares its system identifier with the identifiers in Consul and on the running members. This detects data
    that belongs to another cluster.
options:
  data_directory:
    description: Path of the PostgreSQL data directory.
    type: path
    required: true
  postgresql_version:
    description: The expected major version of PostgreSQL.
    type: str
    required: true
  configuration_file:
    description: Patroni configuration file. If it contains a Consul token, the token is used to read the C(initialize) key.
    type: path
    default: /etc/patroni/config.yml
  scope:
    description: Name of the Patroni cluster in Consul.
    type: str
    required: true
  consul_url:
    description: URL of the local Consul agent.
    type: str
    default: http://127.0.0.1:8500
  members:
    description: The other members, as a mapping from name to address.
    required: false
    default: {}
  timeout_seconds:
    default: 3
extends_documentation_fragment: [sutazai.platform.patroni]
attributes:
  check_mode: {support: full, description: Only reads.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Inspect the existing PostgreSQL data on this host
  sutazai.platform.patroni_host_info:
    data_directory: /var/lib/postgresql/17/postgresql
    postgresql_version: "17"
    scope: postgresql
  register: host
"""

RETURN = r"""
healthy:
  description: Whether Patroni can be set up safely on this host.
  returned: always
  type: bool
problems:
  description: One message for each problem found.
  returned: always
  type: list
  elements: str
data_present:
  description: Whether the data directory contains a database cluster.
  returned: always
  type: bool
system_identifier:
  description: System identifier of the existing data.
  returned: always
  type: str
memory_bytes:
  description: Total memory of the host, or the cgroup limit.
  returned: always
  type: int
watchdog:
  description: Whether a watchdog device exists or the C(softdog) module can be loaded.
  returned: always
  type: bool
user_present:
  description: Whether the C(postgres) system user exists.
  returned: always
  type: bool
"""

import os
import pwd
from http.client import HTTPException

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.common.text.converters import to_text
from ansible_collections.sutazai.platform.plugins.module_utils.common import host
from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import patroni_host
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.patroni_rest import REST_OPTIONS, Rest


def initialize_key(url: str, scope: str, configuration: str, timeout: int) -> str:
    """The cluster's identifier in Consul, or an empty string if it can't be read."""
    token = patroni_host.consul_token(host.text(configuration))
    headers = {"X-Consul-Token": token} if token else {}
    try:
        response = send(f"{url}/v1/kv/service/{scope}/initialize?raw", headers=headers, timeout=timeout)
        return to_text(response.content).strip()
    except (OSError, HTTPException):
        return ""  # no agent, no key or no right to read it: then the running members are asked alone


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **REST_OPTIONS,
            "data_directory": {"type": "path", "required": True},
            "postgresql_version": {"type": "str", "required": True},
            "configuration_file": {"type": "path", "default": "/etc/patroni/config.yml"},
            "scope": {"type": "str", "required": True},
            "consul_url": {"type": "str", "default": "http://127.0.0.1:8500"},
            "members": {"type": "dict", "default": {}},
            "timeout_seconds": {"type": "int", "default": 3},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    path = wanted["data_directory"]
    data = patroni_host.data_directory(path)
    initialize, peers = "", {}
    if data["present"]:
        initialize = initialize_key(
            wanted["consul_url"], wanted["scope"], wanted["configuration_file"], wanted["timeout_seconds"]
        )
        for member in Rest(wanted).look()["members"]:
            peers[member["name"]] = member["system_identifier"]
    others = patroni_host.debian_clusters("/etc/postgresql", path)
    restoring = os.path.exists(patroni_host.RESTORING)
    problems = patroni_host.problems(path, data, wanted["postgresql_version"], others, initialize, peers, restoring)
    module.exit_json(
        changed=False,
        healthy=not problems,
        problems=problems,
        data_present=data["present"],
        system_identifier=data["system_identifier"],
        memory_bytes=host.memory_bytes(),
        watchdog=patroni_host.watchdog(),
        user_present="postgres" in {entry.pw_name for entry in pwd.getpwall()},
    )


if __name__ == "__main__":
    main()
