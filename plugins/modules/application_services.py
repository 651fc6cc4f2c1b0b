#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Deploy or remove all Swarm services of an application."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_services
short_description: Deploy or remove all Swarm services of an application
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Creates and updates an application's services in parallel, each after its dependencies, and waits until all of
    them run. Services of the application that are not listed are removed first. Run the module on one manager.
  - A job runs once for each specification. If a job or an update fails, the module leaves the dependent services as
    they are, finishes the other services, and fails with the tasks' errors.
  - A node label pins each local volume to one node. The module never moves that label.
  - Environment values reach the containers unchanged, even if they look like Swarm templates.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  name:
    description: Name of the application.
    type: str
    required: true
  state:
    description:
      - Whether the application's services should exist. V(previous) restores the services that the last deployment with O(setup) changed.
      - V(stopped) stops all deployed services. Until V(started), later deployments update the services without starting them.
    type: str
    choices: [present, absent, previous, stopped, started]
    default: present
  keep_running:
    description: Names of the Swarm services that O(state=stopped) leaves running.
    type: list
    elements: str
    default: []
    version_added: 0.3.0
  delete_data:
    description: >-
      Whether O(state=absent) also removes the node labels that pin the volumes.
      M(sutazai.platform.application_volumes) deletes the volumes.
    type: bool
    default: false
  services:
    description:
      - The services, as the lookup P(sutazai.platform.applications#lookup) returns them. Required if O(state=present) or O(state=started).
      - Each has C(name), C(depends_on), C(pinned_volumes) and C(swarm), which holds options of
        M(sutazai.platform.swarm_service). C(restart_with) and C(endpoint_mode) are optional. Other keys are ignored.
    type: list
    elements: dict
  other_services:
    description: Services that keep their specification, in the format of O(services). A dependency's update can restart them.
    type: list
    elements: dict
    default: []
  setup:
    description: >-
      The application's stores, routes, volumes and network, from the filter P(sutazai.platform.application_deployment#filter).
      The module records their hashes on O(nodes).
    type: dict
  release:
    description: Whether to fail if O(setup) differs from the recorded hashes.
    type: bool
    default: false
  endpoint_mode:
    description: >-
      The mode of the services that have no C(endpoint_mode). A new mode recreates a service. With V(auto), a deployed service keeps its
      mode, and a new service gets V(vip) if all nodes have IPVS. Without this option, C(swarm.endpoint_mode) applies.
    type: str
    choices: [auto, vip, dnsrr]
  ipvs:
    description: Whether a node's kernel has IPVS, by the node's address. A node label keeps the value for later runs.
    type: dict
    default: {}
  nodes:
    description:
      - Addresses of the nodes that have the application's networks, files and proxies. The module labels these nodes,
        and the services run only on labelled nodes. A node keeps its label until the application is removed.
      - An empty list labels no further node. Without this option, the services can run on any node.
    type: list
    elements: str
  down:
    description:
      - Addresses of the nodes that the run skips. If a service or O(setup) changes, these nodes lose their label until O(nodes) lists them again.
      - A service whose local volume is on such a node is left as it is.
    type: list
    elements: str
    default: []
  abandon:
    description: The names of the data that may lose its users. With O(setup) or O(state=previous), any other such data stops the module.
    type: list
    elements: str
    default: []
    version_added: 0.4.0
  wait_seconds:
    description: >-
      Time to wait for a service's next replica after its dependencies are ready, in seconds. The module then rolls an unfinished
      update back, if the service's C(failure_action) is V(rollback).
    type: int
    default: 600
  parallel_services:
    description: Number of services that start or update at the same time. A service that is not ready after 30 s no longer counts.
    type: int
    default: 12
attributes:
  check_mode: {support: full, description: Reports the changes without applying them.}
  diff_mode: {support: full, description: "Shows the changed fields, but no environment values, commands or secrets."}
"""

EXAMPLES = r"""
- name: Deploy the shop
  sutazai.platform.application_services:
    name: shop
    services:
      - name: migrate
        swarm: {name: shop_migrate, image: "shop:2", mode: job, args: [migrate]}
      - name: api
        depends_on: [migrate]
        swarm: {name: shop_api, image: "shop:2", replicas: 2, update: {failure_action: rollback}}
  run_once: true
"""

RETURN = r"""
created:
  description: Names of the Swarm services that were created.
  returned: always
  type: list
  elements: str
updated:
  description: Names of the Swarm services that were updated, including updates that were rolled back.
  returned: always
  type: list
  elements: str
removed:
  description: Names of the Swarm services that were removed.
  returned: always
  type: list
  elements: str
restarted:
  description: Names of the Swarm services that were restarted after a dependency's update, or because their replicas shared a node. Empty in check mode.
  returned: always
  type: list
  elements: str
skipped_services:
  description: Names of the Swarm services that were left as they are, because their node is in O(down).
  returned: always
  type: list
  elements: str
stopped_services:
  description: Names of the Swarm services that run no task, because of an earlier O(state=stopped).
  returned: always
  type: list
  elements: str
failed_tasks:
  description: ID of one task of each failed service, for M(sutazai.platform.application_tasks_info).
  returned: always
  type: list
  elements: str
pinned:
  description: Host name of the node that holds each local volume.
  returned: always
  type: dict
"""

from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, dependents
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.deployment import Context, Deployment
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    no_swarm_yet,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Cluster, ServiceError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.pins import PinError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.plan import WrongConstraint
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.rollout import PARALLEL_SERVICES


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "name": {"type": "str", "required": True},
            "state": {"choices": ["present", "absent", "previous", "stopped", "started"], "default": "present"},
            "keep_running": {"type": "list", "elements": "str", "default": []},
            "delete_data": {"type": "bool", "default": False},
            "services": {"type": "list", "elements": "dict"},
            "other_services": {"type": "list", "elements": "dict", "default": []},
            "setup": {"type": "dict"},
            "release": {"type": "bool", "default": False},
            "endpoint_mode": {"type": "str", "choices": ["auto", "vip", "dnsrr"]},
            "ipvs": {"type": "dict", "default": {}},
            "nodes": {"type": "list", "elements": "str"},
            "down": {"type": "list", "elements": "str", "default": []},
            "abandon": {"type": "list", "elements": "str", "default": []},
            "wait_seconds": {"type": "int", "default": 600},
            "parallel_services": {"type": "int", "default": PARALLEL_SERVICES},
        },
        supports_check_mode=True,
        required_if=[("state", "present", ("services",)), ("state", "started", ("services",))],
        required_by={"endpoint_mode": ("setup", "nodes")},
    )
    given, state = module.params, module.params["state"]
    if given["parallel_services"] < 1:
        module.fail_json(msg=f"parallel_services is {given['parallel_services']}. Set it to 1 or more.")
    engine = Engine(given["socket"], newest=True, patient=True)
    deployment = Deployment(
        Cluster(engine),
        given["name"],
        given["wait_seconds"],
        module.check_mode,
        module.warn,
        given["parallel_services"],
        given["down"],
        given["abandon"],
    )
    try:
        services, others = given["services"] if state == "present" else [], given["other_services"]
        planned = application.planned(given["name"], services, given["nodes"] is not None, others)
        if module.check_mode and no_swarm_yet(engine):
            deployment.result.update(changed=bool(planned), created=[each.options["name"] for each in planned])
        elif state == "previous":
            deployment.roll_back()
        elif state in ("stopped", "started"):
            deployment.set_stopped(state == "stopped", dependents.links(given["services"] or []), given["keep_running"])
        elif state == "absent":
            deployment.remove(forget_volumes=given["delete_data"])
        else:
            options = {key: given[key] for key in ("setup", "release", "ipvs", "endpoint_mode") if given[key]}
            deployment.apply(planned, given["nodes"], Context(dependents.links(services + others), **options))
    except (ServiceError, PinError, WrongConstraint, EngineRefused, EngineUnreachable) as failure:
        module.fail_json(msg=str(failure), **deployment.result)
    module.exit_json(**deployment.result)


if __name__ == "__main__":
    main()
