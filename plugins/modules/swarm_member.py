#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Make this host a member of a Docker Swarm, or have it leave."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_member
short_description: Create, join or leave a Docker Swarm
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Creates a new Swarm (O(initialise)) or joins an existing Swarm. Does nothing if the host is already a member. Fails
    if the host belongs to a different Swarm.
  - Cleans up after an interrupted join, so the task can safely be run again.
  - The join token is sent in a request body over the Docker socket. It never appears in a command line or on disk.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  state:
    description: >-
      V(present) creates or joins the Swarm. V(absent) leaves the Swarm. A manager must be demoted before it can leave.
    type: str
    choices: [present, absent]
    default: present
  initialise:
    description: Whether to create a new Swarm on this host.
    type: bool
    default: false
  address:
    description: IP address that this host advertises to the other nodes. Required with O(state=present).
    type: str
  managers:
    description: IP addresses of all managers, without ports. Docker joins through the first one that is not O(address).
    type: list
    elements: str
    default: []
  join_token:
    description: Join token for the node's role, manager or worker.
    type: str
  address_pools:
    description: Address pools for overlay networks. Used only when a Swarm is created.
    type: list
    elements: str
    default: []
  address_pool_prefix:
    description: Prefix length of each overlay network.
    type: int
    default: 24
  data_port:
    description: UDP port for overlay network traffic. Used only when a Swarm is created.
    type: int
    default: 4789
  timeout_seconds:
    description: Time to wait for the join to complete, or for the demotion before leaving, in seconds.
    type: int
    default: 60
attributes:
  check_mode: {support: full, description: Reports the changes without applying them.}
"""

EXAMPLES = r"""
- name: Create the Swarm
  sutazai.platform.swarm_member:
    initialise: true
    address: 10.0.0.61
    managers: [10.0.0.61]

- name: Join the Swarm as a manager
  sutazai.platform.swarm_member:
    address: 10.0.0.62
    managers: [10.0.0.61]
    join_token: "{{ __swarm_tokens.tokens.manager }}"
  no_log: true
"""

RETURN = r"""
did:
  description: >-
    Action that was taken, or would be taken in check mode. One of V(nothing), V(initialised), V(joined) and V(left).
  returned: always
  type: str
cleared:
  description: Whether the state of an interrupted join was cleaned up.
  returned: always
  type: bool
"""

import time
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import state as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
)

PORT = 2377


class StillAManager(Exception):
    """A manager that left would take its vote with it."""


class NotAMember(Exception):
    """The engine didn't become a member in time."""


def initialise(engine: Engine, wanted: dict[str, Any]) -> None:
    body = {
        "ListenAddr": f"{wanted['address']}:{PORT}",
        "AdvertiseAddr": f"{wanted['address']}:{PORT}",
        "DataPathAddr": wanted["address"],
        "DataPathPort": wanted["data_port"],
        "DefaultAddrPool": wanted["address_pools"],
        "SubnetSize": wanted["address_pool_prefix"],
        "Spec": {},
    }
    engine.request("POST", "/swarm/init", body)


def join(engine: Engine, wanted: dict[str, Any]) -> None:
    """Join through the first other manager; the engine goes on in the background when it doesn't get through at once."""
    body = {
        "ListenAddr": f"{wanted['address']}:{PORT}",
        "AdvertiseAddr": f"{wanted['address']}:{PORT}",
        "DataPathAddr": wanted["address"],
        "RemoteAddrs": [f"{address}:{PORT}" for address in wanted["managers"] if address != wanted["address"]],
        "JoinToken": wanted["join_token"],
    }
    engine.request("POST", "/swarm/join", body)


def wait_for_membership(engine: Engine, seconds: int) -> None:
    deadline = time.monotonic() + seconds
    while (local := model.local_of(engine.get("/info"))).state != "active":
        if time.monotonic() >= deadline:
            raise NotAMember(
                f"This host's Swarm state is still {local.state} after {seconds} s "
                f"({local.error or 'no error yet'}). Check that ports 2377/tcp, 7946/tcp, 7946/udp and the UDP "
                "data port are open between the hosts."
            )
        time.sleep(0.5)


def wait_until_worker(engine: Engine, seconds: int) -> None:
    """A manager that was made a worker learns it a moment later."""
    deadline = time.monotonic() + seconds
    while model.local_of(engine.get("/info")).control:
        if time.monotonic() >= deadline:
            raise StillAManager("This host is still a manager. Demote it to a worker before it leaves the Swarm.")
        time.sleep(0.5)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "initialise": {"type": "bool", "default": False},
            "address": {"type": "str"},
            "managers": {"type": "list", "elements": "str", "default": []},
            "join_token": {"type": "str", "no_log": True},
            "address_pools": {"type": "list", "elements": "str", "default": []},
            "address_pool_prefix": {"type": "int", "default": 24},
            "data_port": {"type": "int", "default": 4789},
            "timeout_seconds": {"type": "int", "default": 60},
        },
        required_if=[("state", "present", ["address"])],
        supports_check_mode=True,
    )
    wanted = module.params
    engine = Engine(wanted["socket"])
    act = not module.check_mode
    result: dict[str, Any] = {"changed": False, "did": "nothing", "cleared": False}
    try:
        local = model.local_of(engine.get("/info") if engine.there() or act else {})
        if wanted["state"] == "absent":
            if local.state == "inactive":
                module.exit_json(**result)
            if act:
                wait_until_worker(engine, wanted["timeout_seconds"])
                engine.request("POST", "/swarm/leave")
            result.update(changed=True, did="left")
            module.exit_json(**result)
        joins, clears = model.must_join(local, wanted["managers"])
        if not joins:
            module.exit_json(**result)
        if not wanted["initialise"] and not wanted["join_token"] and act:
            module.fail_json(msg="join_token is required to join a Swarm.", **result)
        result.update(changed=True, did="initialised" if wanted["initialise"] else "joined", cleared=clears)
        if act:
            if clears:
                engine.request("POST", "/swarm/leave?force=true")
            try:
                (initialise if wanted["initialise"] else join)(engine, wanted)
            except EngineRefused as refused:
                # 503: not through yet; the engine keeps trying, and what follows waits for it.
                if refused.status != 503 or wanted["initialise"]:
                    raise
            wait_for_membership(engine, wanted["timeout_seconds"])
    except (EngineRefused, EngineUnreachable, NotAMember, StillAManager, model.CannotForm) as failure:
        module.fail_json(msg=str(failure), **result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
