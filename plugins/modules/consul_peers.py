#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Take servers out of a Consul cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: consul_peers
short_description: Remove servers from a Consul cluster
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Removes servers from a Consul cluster without losing quorum. Run the module on one of the remaining servers, once
    for each O(action).
  - The module does not stop the server. Stop it with systemd after O(action=hand_over). Do not use C(consul leave),
    because systemd would restart the server.
  - O(action=plan) waits until the remaining servers are healthy voters and returns the removal order. It fails if the removal would put the quorum at risk.
  - O(action=hand_over) waits until the cluster can tolerate the loss of O(server). If that server is the leader, leadership is transferred.
  - O(action=remove) removes the stopped O(server) from the gossip pool and the Raft peer set, and waits until the remaining servers are healthy.
  - Every action is idempotent. A server that is in neither the gossip pool nor the Raft peer set is skipped.
options:
  token:
    required: true
  servers:
    description: Names of the remaining servers.
    type: list
    elements: str
    required: true
  removed_servers:
    description: Servers to remove, as a mapping of name to address. The address identifies a Raft peer that is no longer in the gossip pool.
    type: dict
    required: true
  action:
    description: Step to perform.
    type: str
    choices: [plan, hand_over, remove]
    default: plan
  server:
    description: Name of the server in O(removed_servers) to which O(action=hand_over) or O(action=remove) applies.
    type: str
  replacing:
    description: >-
      Whether the servers in O(removed_servers) are being replaced by new machines. If true, the number of remaining
      servers is not checked, but the removed servers must be down.
    type: bool
    default: false
  wait_seconds:
    description: Timeout for each step, in seconds.
    type: int
    default: 120
extends_documentation_fragment: [sutazai.platform.consul]
attributes:
  check_mode: {support: full, description: Reports what would change.}
  diff_mode: {support: none, description: See RV(changes) instead.}
"""

EXAMPLES = r"""
- name: Check that the cluster keeps its quorum without the removed servers
  sutazai.platform.consul_peers:
    token: "{{ platform_consul_management_token }}"
    servers: [consul-1, consul-2, consul-3]
    removed_servers: {consul-4: 10.0.0.14, consul-5: 10.0.0.15}
  run_once: true
  register: leaving

- name: Remove a stopped server
  sutazai.platform.consul_peers:
    token: "{{ platform_consul_management_token }}"
    servers: [consul-1, consul-2, consul-3]
    removed_servers: {consul-4: 10.0.0.14, consul-5: 10.0.0.15}
    action: remove
    server: consul-4
  run_once: true
"""

RETURN = r"""
leaving:
  description: Servers that still have to be removed, in removal order.
  returned: always
  type: list
  elements: dict
  contains:
    name: {description: Name of the server., type: str}
    alive: {description: Whether the server is alive in the gossip pool., type: bool}
    peer: {description: Whether the server is a Raft peer., type: bool}
    leader: {description: Whether the server is the leader., type: bool}
changes:
  description: Descriptions of the changes made.
  returned: always
  type: list
  elements: str
refused:
  description: Reasons why the removal was rejected.
  returned: always
  type: list
  elements: str
"""

import time
from typing import Any
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.consul import peers as model
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import (
    CONNECTION_ARGUMENTS,
    Answer,
    ConsulApi,
    Refused,
    Unreachable,
    patiently,
)
from ansible_collections.sutazai.platform.plugins.module_utils.consul.health import (
    members_of,
    no_leader_problem,
    servers_of,
)

# An election or a change of leader in between.
RACE_SECONDS = 15
# Gossip calls a stopped server failed after some seconds; Raft's leader drops one that has left a moment later.
POLL_SECONDS = 0.5


class Cluster:
    """The servers, as one of them sees them."""

    def __init__(self, module: AnsibleModule) -> None:
        self.wanted = module.params
        self.api = ConsulApi(module.params)
        self.act = not module.check_mode
        self.changes: list[str] = []
        # The server that was just stopped may have led. An election takes as many rounds as votes are split, each longer with raft_multiplier.
        after_a_stop = self.act and self.wanted["action"] == "remove"
        self.patience = max(RACE_SECONDS, self.wanted["wait_seconds"]) if after_a_stop else RACE_SECONDS

    def demand(self, method: str, path: str, what: str) -> Answer:
        return self.api.demand(patiently(lambda: self.api.request(method, path), self.patience), f"{what} failed")

    def look(self) -> None:
        if not patiently(self.api.leader, self.patience).ok:
            raise Refused(
                no_leader_problem(self.api.url)
                + " Servers cannot be removed without a quorum. If the quorum is permanently lost, see docs/incidents/troubleshooting.md."
            )
        self.peers: list[dict[str, Any]] = self.demand(
            "GET", "/v1/operator/raft/configuration", "Reading the Raft peers"
        ).data["Servers"]
        state = self.demand("GET", "/v1/operator/autopilot/state", "Reading the Autopilot state").data
        self.servers = servers_of(state)
        self.tolerance = state.get("FailureTolerance", 0)
        self.members = members_of(self.demand("GET", "/v1/agent/members", "Reading the members").data)

    def plan(self) -> model.Plan:
        self.look()
        return model.plan(
            self.peers,
            self.servers,
            self.members,
            self.wanted["servers"],
            self.wanted["removed_servers"],
            self.wanted["replacing"],
        )

    def ready_plan(self) -> model.Plan:
        """The plan, when those that stay have had their time to become healthy voters."""
        deadline = time.monotonic() + (self.wanted["wait_seconds"] if self.act else 0)
        plan = self.plan()
        while plan.unready and time.monotonic() < deadline:
            time.sleep(POLL_SECONDS)
            plan = self.plan()
        return plan

    def wait_for(self, done: Any, otherwise: Any) -> None:
        """Look until it is done; or say what isn't."""
        deadline = time.monotonic() + self.wanted["wait_seconds"]
        while not done():
            if time.monotonic() >= deadline:
                raise Refused(f"{otherwise()} (after {self.wanted['wait_seconds']} s)")
            time.sleep(POLL_SECONDS)
            self.look()

    def unhealthy(self) -> list[str]:
        return [server["name"] for server in self.servers if not (server["healthy"] and server["voter"])]

    def hand_over(self, one: model.Leaving) -> None:
        if not one.peer or not one.alive:
            return  # it isn't missed
        if self.act:
            self.wait_for(
                lambda: not self.unhealthy() and self.tolerance >= 1,
                lambda: (
                    f"Cannot stop {one.name} safely. The cluster's failure tolerance is {self.tolerance}. "
                    f"Servers that are unhealthy or not voters yet: {', '.join(self.unhealthy()) or 'none'}"
                ),
            )
        if not one.leader:
            return
        heir = model.successor(self.servers, self.wanted["servers"])
        if not heir:
            raise Refused(f"{one.name} is the leader, and no remaining server is a healthy voter that can take over.")
        self.changes.append(f"{heir} takes over from {one.name}")
        if not self.act:
            return
        peer = model.peer_of(heir, "", self.peers)
        path = f"/v1/operator/raft/transfer-leader?id={quote(peer['ID'], safe='')}"
        answer = patiently(lambda: self.api.request("POST", path), RACE_SECONDS)
        if answer.missing:  # Consul knows it from 1.15 on; before that the others elect a leader when this one stops
            return
        self.api.demand(answer, f"Transferring leadership to {heir} failed")
        self.look()
        self.wait_for(
            lambda: any(server["leader"] and server["name"] != one.name for server in self.servers),
            lambda: f"{one.name} is still the leader after the leadership transfer to {heir}",
        )

    def remove(self, one: model.Leaving) -> None:
        self.changes.append(f"{one.name} removed")
        if not self.act:
            return
        # Told to leave while it is alive, it would object.
        self.wait_for(
            lambda: one.name not in self.members["alive"],
            lambda: f"{one.name} is still alive. Stop consul.service on that host first",
        )
        if any(one.name in names for state, names in self.members.items() if state != "left"):
            self.demand(
                "PUT", f"/v1/agent/force-leave/{quote(one.name, safe='')}?prune", f"Running force-leave for {one.name}"
            )
        deadline = time.monotonic() + RACE_SECONDS
        self.look()
        # The leader drops a peer that has left; one that gossip had forgotten before it doesn't notice.
        while (peer := model.peer_of(one.name, self.wanted["removed_servers"][one.name], self.peers)) and (
            time.monotonic() < deadline and one.member
        ):
            time.sleep(POLL_SECONDS)
            self.look()
        if peer:
            self.demand("DELETE", f"/v1/operator/raft/peer?id={quote(peer['ID'], safe='')}", f"Removing {one.name}")
            self.look()
        self.wait_for(
            lambda: model.settled(one.name, one.peer, self.peers, self.members),
            lambda: (
                f"{one.name} was removed but is still a cluster member. Check that no agent with this name is running"
            ),
        )
        self.wait_for(
            lambda: not set(self.unhealthy()) & set(self.wanted["servers"]),
            lambda: f"These servers are unhealthy after the removal of {one.name}: {', '.join(self.unhealthy())}",
        )


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "token": {"type": "str", "no_log": True, "required": True},
            "servers": {"type": "list", "elements": "str", "required": True},
            "removed_servers": {"type": "dict", "required": True},
            "action": {"type": "str", "choices": ["plan", "hand_over", "remove"], "default": "plan"},
            "server": {"type": "str"},
            "replacing": {"type": "bool", "default": False},
            "wait_seconds": {"type": "int", "default": 120},
        },
        required_if=[("action", "hand_over", ["server"]), ("action", "remove", ["server"])],
        supports_check_mode=True,
    )
    cluster = Cluster(module)
    result: dict[str, Any] = {"leaving": [], "changes": cluster.changes, "refused": []}
    action = module.params["action"]
    try:
        plan = cluster.plan() if action == "remove" else cluster.ready_plan()
        if action != "remove":
            plan.refused += plan.unready
        result["leaving"] = [one.as_dict() for one in plan.leaving]
        one = next((one for one in plan.leaving if one.name == module.params["server"]), None)
        # Once it has been stopped, it is taken out, whatever has befallen the others meanwhile.
        if plan.refused and (action != "remove" or (one and one.alive)):
            result["refused"] = plan.refused
            module.fail_json(msg="\n".join(plan.refused), changed=False, **result)
        if one and action == "hand_over":
            cluster.hand_over(one)
        elif one and action == "remove":
            cluster.remove(one)
    except (Refused, Unreachable) as error:
        module.fail_json(msg=str(error), changed=bool(cluster.changes) and cluster.act, **result)
    module.exit_json(changed=bool(cluster.changes), **result)


if __name__ == "__main__":
    main()
