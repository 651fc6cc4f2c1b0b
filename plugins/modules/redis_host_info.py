#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""What Redis will find on this host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: redis_host_info
short_description: Gather the memory size and the existing Redis data of a host
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - >-
    Reads the host's memory size, taking cgroup limits into account, and inspects the Redis data directory. Changes
    nothing.
options:
  data_directory:
    description: The Redis data directory.
    type: path
    required: true
  sentinel_directory:
    description: The Sentinel working directory, which contains its runtime configuration.
    type: path
    default: /var/lib/redis-sentinel
  new_limit:
    description: A memory limit to compare with the data of the server. The result is RV(limit_problem).
    type: dict
    version_added: "0.3.0"
    suboptions:
      maxmemory:
        description: The limit in the notation of C(redis.conf), or a percentage of RV(memory_bytes), such as V(60%).
        type: str
        required: true
      configuration:
        description: The server's current configuration file, which names its Unix socket.
        type: path
        required: true
      username:
        description: A user that may run C(INFO).
        type: str
        default: admin
      credentials_file:
        description: A shell file that sets C(REDISCLI_AUTH) for that user. The same path with the suffix C(.next) is tried too.
        type: path
        required: true
attributes:
  check_mode: {support: full, description: This module changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Gather memory and Redis data facts
  sutazai.platform.redis_host_info:
    data_directory: /var/lib/redis
  register: __redis_host
"""

RETURN = r"""
memory_bytes:
  description: Memory size of the host or its cgroup limit, in bytes, rounded down to a multiple of 64 MiB.
  returned: always
  type: int
limit_problem:
  description: Why O(new_limit) is unsafe. Empty unless the limit drops, and the data is larger than the limit or has an unknown size.
  returned: always
  type: str
  version_added: "0.3.0"
data_files:
  description: Snapshots and append-only files in the data directory.
  returned: always
  type: list
  elements: str
cluster_node:
  description: Whether the data directory belongs to a Redis Cluster node.
  returned: always
  type: bool
cluster_member:
  description: Whether the node's C(nodes.conf) lists other cluster nodes.
  returned: always
  type: bool
replication_node:
  description: Whether the data directory belongs to a server in Sentinel mode.
  returned: always
  type: bool
replication_member:
  description: >-
    Whether the server has been assigned the role of master or replica. An unassigned server replicates from the
    placeholder address C(127.0.0.1) port 1.
  returned: always
  type: bool
sentinel_installed:
  description: Whether a sentinel has ever run on this host.
  returned: always
  type: bool
sentinel_member:
  description: Whether the sentinel on this host monitors a master.
  returned: always
  type: bool
"""

import os
import re
import shlex

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import host
from ansible_collections.sutazai.platform.plugins.module_utils.redis.memory import lower_limit_problem, size_bytes
from ansible_collections.sutazai.platform.plugins.module_utils.redis.sentinel_state import has_role
from ansible_collections.sutazai.platform.plugins.module_utils.redis.state import parse_info, parse_nodes

DATA = ("dump.rdb", "appendonly.aof", "appendonlydir")


def server_info(module: AnsibleModule, socket: str, username: str, credentials_file: str) -> dict[str, str]:
    """The server's INFO, or nothing. During a password change, either credentials file may be the valid one."""
    command = ["timeout", "20", "redis-cli", "-s", socket, "--user", username, "INFO"]
    for path in (credentials_file, f"{credentials_file}.next"):
        password = "".join(shlex.split(host.text(path).partition("=")[2]))
        info = parse_info(module.run_command(command, environ_update={"REDISCLI_AUTH": password})[1])
        if "used_memory" in info:
            return info
    return {}


def limit_problem(module: AnsibleModule, memory_bytes: int, has_data: bool) -> str:
    wanted = module.params["new_limit"]
    running = os.path.join(module.params["data_directory"], "running.conf")  # all that a removed application keeps
    configuration = (host.text(wanted["configuration"]) or host.text(running)) if wanted else ""
    sockets = re.findall(r"^unixsocket (\S+)", configuration, re.MULTILINE)
    if not sockets:  # no role has configured this server yet
        return ""
    info = server_info(module, sockets[-1], wanted["username"], wanted["credentials_file"])
    size = wanted["maxmemory"]
    try:
        limit = memory_bytes * int(size[:-1]) // 100 if size.endswith("%") else size_bytes(size)
        return lower_limit_problem(limit, info, configuration) if info or has_data else ""
    except ValueError as error:
        return str(error)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "data_directory": {"type": "path", "required": True},
            "sentinel_directory": {"type": "path", "default": "/var/lib/redis-sentinel"},
            "new_limit": {
                "type": "dict",
                "options": {
                    "maxmemory": {"type": "str", "required": True},
                    "configuration": {"type": "path", "required": True},
                    "username": {"type": "str", "default": "admin"},
                    "credentials_file": {"type": "path", "required": True},
                },
            },
        },
        supports_check_mode=True,
    )
    directory = module.params["data_directory"]
    running = os.path.join(directory, "running.conf")
    sentinel = os.path.join(module.params["sentinel_directory"], "sentinel.conf")
    topology = os.path.join(directory, "nodes.conf")
    memory_bytes = host.in_grains(host.memory_bytes())
    data_files = [os.path.join(directory, name) for name in DATA if os.path.exists(os.path.join(directory, name))]
    module.exit_json(
        changed=False,
        memory_bytes=memory_bytes,
        limit_problem=limit_problem(module, memory_bytes, bool(data_files)),
        data_files=data_files,
        cluster_node=os.path.isfile(topology),
        cluster_member=len(parse_nodes(host.text(topology))) > 1,
        replication_node=os.path.isfile(running),
        replication_member=os.path.isfile(running) and has_role(host.text(running)),
        sentinel_installed=os.path.isfile(sentinel),
        sentinel_member="\nsentinel monitor " in host.text(sentinel),
    )


if __name__ == "__main__":
    main()
