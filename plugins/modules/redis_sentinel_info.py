#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Ask every Redis server and every sentinel of one master how it is."""

from __future__ import annotations

DOCUMENTATION = r"""
module: redis_sentinel_info
short_description: Check the health of a Redis master, its replicas and its sentinels
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Reports whether a Redis deployment with Sentinel is healthy. Queries every server and sentinel, compares the
    responses, and returns their state with a list of problems. Changes nothing.
  - An unreachable server or sentinel is reported in RV(problems) and does not fail the task.
options:
  max_silence_seconds:
    description: >-
      Maximum time since a replica last received data from its master, in seconds. Masters ping their replicas every 10
      seconds.
    type: int
    default: 30
  wait_seconds:
    description: How long to retry while there are problems, in seconds. V(0) checks once.
    type: int
    default: 0
  config:
    description: Names of the C(CONFIG GET) parameters to return for each server.
    type: list
    elements: str
    default: []
extends_documentation_fragment: [sutazai.platform.redis, sutazai.platform.redis.removed, sutazai.platform.redis_sentinel]
attributes:
  check_mode: {support: full, description: This module changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
seealso:
  - module: sutazai.platform.redis_sentinel
"""

EXAMPLES = r"""
- name: Check the health of the Redis servers and sentinels
  sutazai.platform.redis_sentinel_info:
    nodes: "{{ __redis_nodes }}"
    username: admin
    password: "{{ redis_admin_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
  run_once: true
  register: __redis_health

- name: Fail if Redis is unhealthy
  ansible.builtin.assert:
    that: __redis_health.healthy
    fail_msg: "{{ __redis_health.problems | join(' ') }}"
"""

RETURN = r"""
healthy:
  description: Whether no problems were found.
  returned: always
  type: bool
problems:
  description: One message for each problem found.
  returned: always
  type: list
  elements: str
mode:
  description: Always V(sentinel).
  returned: always
  type: str
master:
  description: >-
    Host name of the master that the sentinels report, or its address if the host is not in the inventory. Empty if the
    sentinels monitor no master.
  returned: always
  type: str
master_name:
  description: Name under which the sentinels monitor the master.
  returned: always
  type: str
masters:
  description: Names of the servers that report the master role. More than one master is reported as a problem.
  returned: always
  type: list
  elements: str
replicas:
  description: Names of the replicas.
  returned: always
  type: list
  elements: str
members:
  description: >-
    For each host, C(address), C(failure_domain), C(reachable), C(role), C(sentinel_reachable) and C(sentinel_master).
    Reachable servers also have C(version), C(keys), C(master), C(link_up) and C(lag_bytes), and with O(config) also
    C(config) and C(users).
  returned: always
  type: dict
layout:
  description: The replicas of each master.
  returned: always
  type: dict
leaving_members:
  description: The hosts in O(removed_nodes) that still replicate or monitor, or that a sentinel still lists.
  returned: always
  type: list
  elements: str
failed_members:
  description: Hosts whose Redis server a sentinel reports as down.
  returned: always
  type: list
  elements: str
unavailable_members:
  description: A message for each host whose server or sentinel is down or does not follow the master.
  returned: always
  type: dict
unreachable_members:
  description: Hosts whose Redis server this module could not query.
  returned: always
  type: list
  elements: str
unreachable_sentinels:
  description: Hosts whose sentinel this module could not query.
  returned: always
  type: list
  elements: str
options:
  description: The Sentinel settings for the master, from the first reachable sentinel, without secrets.
  returned: always
  type: dict
versions:
  description: The running Redis versions.
  returned: always
  type: list
  elements: str
"""

import time

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.redis import nodes as redis_nodes
from ansible_collections.sutazai.platform.plugins.module_utils.redis import sentinels as redis_sentinels
from ansible_collections.sutazai.platform.plugins.module_utils.redis.sentinel_state import assess
from ansible_collections.sutazai.platform.plugins.module_utils.redis.sentinel_steps import Goal, still_members

POLL_SECONDS = 1.0


def main() -> None:
    module = AnsibleModule(
        argument_spec=redis_sentinels.argument_spec(
            max_silence_seconds={"type": "int", "default": 30},
            wait_seconds={"type": "int", "default": 0},
            config={"type": "list", "elements": "str", "default": []},
        ),
        supports_check_mode=True,
    )
    if redis_nodes.redis is None:
        module.fail_json(msg=redis_nodes.missing_library(), exception=redis_nodes.REDIS_IMPORT_ERROR)
    wanted = module.params
    connections = redis_sentinels.Connections(wanted)
    goal = Goal(wanted["master_name"], wanted["sentinel_port"], leaving=tuple(connections.leaving))
    began = time.monotonic()
    while True:
        world = connections.look()
        leaving = tuple(still_members(connections.nodes, world, goal))
        result = assess(
            connections.nodes,
            wanted["sentinel_port"],
            wanted["master_name"],
            world,
            wanted["max_silence_seconds"],
            leaving,
        )
        if result["healthy"] or time.monotonic() - began >= wanted["wait_seconds"]:
            break
        time.sleep(POLL_SECONDS)
    result["master_name"] = wanted["master_name"]
    result["leaving_members"] = list(leaving)
    result["options"] = next((one.options for one in world.sentinels.values() if one.options), {})
    if wanted["config"]:
        for name, member in result["members"].items():
            if member["reachable"]:
                member.update(redis_nodes.settings(connections, name, wanted["config"]))
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
