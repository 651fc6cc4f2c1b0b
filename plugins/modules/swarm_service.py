#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Have a service in a Docker Swarm, updated without a gap."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swarm_service
short_description: Manage a Docker Swarm service with rolling updates
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Creates or updates a Docker Swarm service, and waits until all its tasks run with the new specification. Run the
    module on one manager. If Swarm pauses or rolls back the update, the module fails and reports the tasks' errors.
  - The names of secrets and configs include a hash of their content, so new content triggers a rolling update. Secrets
    and configs are deleted when neither the current nor the previous specification uses them.
  - Only the fields that this module supports are compared. An update resets all other fields to Docker's defaults.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  name:
    description: Name of the service.
    type: str
    required: true
  state:
    description: Whether the service should exist. V(absent) also deletes the service's secrets and configs.
    type: str
    choices: [present, absent]
    default: present
  image:
    description:
      - Container image. Use an image ID (V(sha256:…)) if every node already has the image, so that no registry is
        contacted. Otherwise use a name with a digest.
      - Required unless O(state=absent).
    type: str
  registry_username:
    description:
      - User name for registry authentication. The Swarm stores the credentials for nodes that need to pull the image.
      - Docker never returns stored credentials. To detect a new password, the module keeps a salted scrypt hash in a
        service label.
    type: str
    default: ""
  registry_password:
    description: Password of O(registry_username).
    type: str
    default: ""
  replicas:
    description: Number of replicas. V(-1) keeps the replica count of an existing service, for use with an autoscaler.
    type: int
    default: 1
  initial_replicas:
    description: Number of replicas of a new service if O(replicas=-1).
    type: int
    default: 1
  labels:
    description: Labels of the service.
    type: dict
    default: {}
  container_labels:
    description: Labels of the service's containers.
    type: dict
    default: {}
  command:
    description: Overrides the image's C(ENTRYPOINT).
    type: list
    elements: str
    default: []
  args:
    description: Overrides the image's C(CMD).
    type: list
    elements: str
    default: []
  environment:
    description:
      - Environment variables. Do not put secrets here, because every user with access to Docker can read them.
      - Booleans become V(true) and V(false). A variable whose value is null is omitted.
    type: dict
    default: {}
  user:
    description: Overrides the image's C(USER).
    type: str
    default: ""
  read_only:
    description: Whether to mount the containers' root file system read-only.
    type: bool
    default: false
  drop_capabilities:
    description: Linux capabilities to drop, such as V(ALL).
    type: list
    elements: str
    default: []
  no_new_privileges:
    description:
      - Whether to prevent processes from gaining privileges, for example through setuid programs.
      - Swarm supports this setting from Docker 25. While a node runs an older version, the module omits it and warns.
    type: bool
    default: false
    version_added: "0.2.0"
  process_limit:
    description: Maximum number of processes and threads in each container. V(0) means no limit.
    type: int
    default: 0
    version_added: "0.2.0"
  log_driver:
    description: Logging driver of the containers. If empty, each Docker daemon uses its default driver.
    type: str
    default: ""
    version_added: "0.2.0"
  log_options:
    description: Options of O(log_driver).
    type: dict
    default: {}
    version_added: "0.2.0"
  init:
    description: Whether to run an init process that reaps zombie processes.
    type: bool
    default: false
  tmpfs:
    description: Paths at which to mount a tmpfs.
    type: list
    elements: str
    default: []
  extra_hosts:
    description: Additional entries for the containers' C(/etc/hosts), as V(<address> <name>).
    type: list
    elements: str
    default: []
  dns_servers:
    description: DNS servers for the containers. If empty, the host's DNS servers are used.
    type: list
    elements: str
    default: []
  stop_grace_seconds:
    description: Time to wait for a container to stop before it is killed, in seconds.
    type: float
    default: 10
  healthcheck:
    description: Container health check. A task counts as running after its first successful check.
    type: dict
    default: {}
    suboptions:
      test:
        description: >-
          Health check command, starting with V(CMD) or V(CMD-SHELL). If empty, the image's health check is used.
        type: list
        elements: str
        default: []
      interval_seconds:
        description: Interval between checks, in seconds.
        type: float
        default: 30
      timeout_seconds:
        description: Timeout of each check, in seconds.
        type: float
        default: 30
      retries:
        description: Number of consecutive failures after which the container is unhealthy.
        type: int
        default: 3
      start_period_seconds:
        description: Start period during which failed checks are not counted, in seconds.
        type: float
        default: 0
      start_interval_seconds:
        description: >-
          Interval between checks during the start period, in seconds. V(0) uses Docker's default. The module omits the
          setting while a node runs a Docker version before 25.
        type: float
        default: 0
        version_added: "0.2.0"
      fallback_interval_seconds:
        description: >-
          If above V(0), replaces O(healthcheck.interval_seconds) while the module omits O(healthcheck.start_interval_seconds).
          The module scales O(healthcheck.retries), so that a container that hangs is unhealthy after the same time.
        type: float
        default: 0
        version_added: "0.3.0"
  constraints:
    description: Placement constraints.
    type: list
    elements: str
    default: []
  max_replicas_per_node:
    description: Maximum number of replicas on one node. V(0) means no limit.
    type: int
    default: 0
  limits:
    description: Resource limits of each task.
    type: dict
    default: {}
    suboptions: &resources
      cpus:
        description: Number of CPU cores. V(0) means not set.
        type: float
        default: 0
      memory_bytes:
        description: Memory, in bytes. V(0) means not set.
        type: int
        default: 0
  reservations:
    description: Resource reservations of each task.
    type: dict
    default: {}
    suboptions: *resources
  restart_policy:
    description: Restart policy for tasks that exit.
    type: dict
    default: {}
    suboptions:
      condition:
        description: Condition under which a task is restarted.
        type: str
        choices: [none, on-failure, any]
        default: any
      delay_seconds:
        description: Delay before a restart, in seconds.
        type: float
        default: 5
      max_attempts:
        description: Maximum number of restarts. V(0) means no limit.
        type: int
        default: 0
      window_seconds:
        description: Time window in which restarts are counted, in seconds. V(0) counts all restarts.
        type: float
        default: 0
  update:
    description: Rolling update policy.
    type: dict
    default: {}
    suboptions: &policy
      parallelism:
        description: Number of tasks to replace at the same time. V(0) replaces all tasks at once.
        type: int
        default: 1
      delay_seconds:
        description: Delay between batches, in seconds.
        type: float
        default: 0
      failure_action:
        description: Action to take if tasks fail. V(rollback) is not valid in the rollback policy.
        type: str
        choices: [pause, continue, rollback]
        default: pause
      monitor_seconds:
        description: >-
          Time to monitor each new task, in seconds. A task that fails within this time counts as an update failure.
        type: float
        default: 5
      max_failure_ratio:
        description: Fraction of tasks that may fail before the failure action is taken.
        type: float
        default: 0
      order:
        description: Whether the new task starts before the old task stops.
        type: str
        choices: [start-first, stop-first]
        default: stop-first
  rollback:
    description: Rollback policy.
    type: dict
    default: {}
    suboptions: *policy
  endpoint_mode:
    description: Service discovery mode. V(vip) needs IPVS in the kernel, and is rejected if the manager has no IPVS.
    type: str
    choices: [vip, dnsrr]
    default: dnsrr
  ports:
    description: Ports to publish.
    type: list
    elements: dict
    default: []
    suboptions:
      target:
        description: Port inside the container.
        type: int
        required: true
      published:
        description: Port on the host. V(0) selects a free port for each task.
        type: int
        default: 0
      protocol:
        description: Transport protocol.
        type: str
        choices: [tcp, udp, sctp]
        default: tcp
      mode:
        description: >-
          Publish mode. V(host) publishes the port only on the task's node. V(ingress) publishes the port on every node
          and needs IPVS.
        type: str
        choices: [host, ingress]
        default: host
  secrets:
    description: >-
      Swarm secrets, mounted as files that only the service's tasks can read. Their content never appears in the
      environment, a log or a command line.
    type: list
    elements: dict
    default: []
    suboptions: &file
      name:
        description: Short name. The full name also includes the service name and a hash of the content.
        type: str
        required: true
      content:
        description: Content of the file. Either this option or C(path) is required.
        type: str
        default: ""
      path:
        description: Path of a file on the managed host from which to read the content.
        type: path
      target:
        description: >-
          Path in the container. A relative path is under C(/run/secrets) for a secret and under C(/) for a config.
        type: str
        required: true
      uid:
        description: Numeric user ID of the file's owner.
        type: int
        default: 0
      gid:
        description: Numeric group ID of the file.
        type: int
        default: 0
      mode:
        description: File mode, in octal notation.
        type: str
        default: "0444"
  configs:
    description: Swarm configs, for files that are not secret.
    type: list
    elements: dict
    default: []
    suboptions: *file
  mode:
    description:
      - V(replicated) runs O(replicas) tasks, and V(global) runs one task on each eligible node.
      - V(job) runs one task to completion, once for each specification. A failed job runs again on the next call. A job
        ignores O(replicas), O(restart_policy), O(update) and O(rollback).
      - Swarm cannot change the mode of a service, so the module removes the service and creates it again.
    type: str
    choices: [replicated, global, job]
    default: replicated
    version_added: "0.2.0"
  networks:
    description: Swarm networks to attach the containers to.
    type: list
    elements: dict
    default: []
    version_added: "0.2.0"
    suboptions:
      name:
        description: Name of an existing network.
        type: str
        required: true
      aliases:
        description: Additional DNS names of the service in this network.
        type: list
        elements: str
        default: []
  mounts:
    description: File systems to mount in the containers.
    type: list
    elements: dict
    default: []
    version_added: "0.2.0"
    suboptions:
      type:
        description: Type of the mount.
        type: str
        choices: [bind, volume, tmpfs]
        default: bind
      source:
        description: Path on the node, or name of the volume. Empty for a tmpfs or an anonymous volume.
        type: str
        default: ""
      target:
        description: Path in the container.
        type: str
        required: true
      read_only:
        description: Whether the mount is read-only.
        type: bool
        default: false
      no_copy:
        description: Whether an empty volume stays empty, instead of receiving the image's files.
        type: bool
        default: false
      subpath:
        description: An existing directory in the volume, which is mounted instead of its root. Docker before 26.1 ignores this option.
        type: str
        default: ""
      driver:
        description: Driver with which a node creates a missing volume. If empty, the driver is V(local).
        type: str
        default: ""
      driver_options:
        description: Options of the volume driver.
        type: dict
        default: {}
      labels:
        description: Labels with which a node creates a missing volume.
        type: dict
        default: {}
      size_bytes:
        description: Size of a tmpfs, in bytes. V(0) uses the kernel's default.
        type: int
        default: 0
  working_directory:
    description: Overrides the image's C(WORKDIR).
    type: str
    default: ""
    version_added: "0.2.0"
  hostname:
    description: Host name of the containers.
    type: str
    default: ""
    version_added: "0.2.0"
  add_capabilities:
    description: Linux capabilities to add.
    type: list
    elements: str
    default: []
    version_added: "0.2.0"
  groups:
    description: Additional groups of the containers' user.
    type: list
    elements: str
    default: []
    version_added: "0.2.0"
  sysctls:
    description: Namespaced kernel parameters of the containers.
    type: dict
    default: {}
    version_added: "0.2.0"
  ulimits:
    description: Resource limits of the containers' processes.
    type: list
    elements: dict
    default: []
    version_added: "0.2.0"
    suboptions:
      name:
        description: Name of the limit, such as V(nofile).
        type: str
        required: true
      soft:
        description: Soft limit.
        type: int
        required: true
      hard:
        description: Hard limit.
        type: int
        required: true
  stop_signal:
    description: Overrides the image's C(STOPSIGNAL).
    type: str
    default: ""
    version_added: "0.2.0"
  tty:
    description: Whether to allocate a terminal.
    type: bool
    default: false
    version_added: "0.2.0"
  open_stdin:
    description: Whether to keep standard input open.
    type: bool
    default: false
    version_added: "0.2.0"
  dns_search:
    description: DNS search domains of the containers.
    type: list
    elements: str
    default: []
    version_added: "0.2.0"
  generic_resources:
    description: Number of units that each task reserves, by the name of a generic node resource such as C(GPU).
    type: dict
    default: {}
    version_added: "0.2.0"
  spread_over:
    description: Node labels over whose values Swarm spreads the tasks, such as V(node.labels.zone).
    type: list
    elements: str
    default: []
    version_added: "0.2.0"
  unconfined:
    description: >-
      Whether to turn off seccomp and AppArmor. While a node runs a Docker version before 25, the module omits the
      setting and warns.
    type: bool
    default: false
    version_added: "0.2.0"
  wait_seconds:
    description: Time to wait until all tasks run with the new specification, in seconds.
    type: int
    default: 600
  give_up_after:
    description: >-
      Number of failures of one replica after which the module stops waiting, even if O(restart_policy) allows more
      restarts. V(0) means no limit.
    type: int
    default: 0
  report_problems:
    description: Whether to return errors in RV(problems) instead of failing. Use this option in tasks with C(no_log).
    type: bool
    default: false
attributes:
  check_mode: {support: full, description: Reports the changes without applying them.}
  diff_mode: {support: full, description: "Shows the changed fields. For secrets and configs, shows only the names."}
"""

EXAMPLES = r"""
- name: Deploy the agent service
  sutazai.platform.swarm_service:
    name: ai-agent
    image: "{{ __agent_image_id }}"
    replicas: 10
    constraints: [node.role == worker]
    update: {parallelism: 2, delay_seconds: 10, failure_action: rollback, order: start-first}
    ports: [{target: 8080}]
    secrets:
      - {name: redis, content: "{{ agent_redis_password }}", target: redis.password, uid: 10001, mode: "0400"}
  run_once: true
  no_log: true
"""

RETURN = r"""
id:
  description: ID of the service.
  returned: when the service exists
  type: str
created:
  description: Whether the service was created, or would be created in check mode.
  returned: always
  type: bool
differences:
  description: Paths of the specification fields that differed from the desired state.
  returned: always
  type: list
  elements: str
replicas:
  description: Desired number of replicas.
  returned: unless O(state=absent)
  type: int
running:
  description: Number of tasks that run with the current specification.
  returned: unless O(state=absent) or in check mode
  type: int
problems:
  description: Error messages. Empty if the service has converged.
  returned: with O(report_problems)
  type: list
  elements: str
removed:
  description: Names of the unused secrets and configs that were deleted.
  returned: always
  type: list
  elements: str
"""

import time
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import service as model
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    find_service,
    no_swarm_yet,
    tasks_of,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Cluster, Service, ServiceError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.options import SERVICE_ARGUMENTS

ARGUMENTS = {
    **CONNECTION_ARGUMENTS,
    **SERVICE_ARGUMENTS,
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "wait_seconds": {"type": "int", "default": 600},
    "report_problems": {"type": "bool", "default": False},
}


def deploy(module: RedactingModule, cluster: Cluster, result: dict[str, Any]) -> None:
    engine, name, seconds = cluster.engine, module.params["name"], module.params["wait_seconds"]
    present = find_service(engine, name)
    service = Service(cluster, module.params, module.warn)
    change = service.compare(present)
    result.update(
        created=present is None,
        differences=change.paths,
        changed=change.needed,
        replicas=model.replicas_of(change.wanted),
        diff=change.diff(),
    )
    if module.check_mode:
        return
    current = service.write(change, seconds) if present is None or change.needed else present
    result["id"] = current["ID"]
    deadline = time.monotonic() + seconds
    while True:
        current, tasks = engine.get(f"/services/{current['ID']}"), tasks_of(engine, current["ID"])
        state = service.check(current, tasks)
        result.update(running=service.progress.running, changed=service.changed)
        if state == "done":
            break
        if state != "waiting" or time.monotonic() >= deadline:
            raise ServiceError(service.problem(seconds))
        time.sleep(1)
    result["removed"] = cluster.remove_files({name: current})
    result["changed"] = result["changed"] or bool(result["removed"])


def remove(module: RedactingModule, cluster: Cluster, result: dict[str, Any]) -> None:
    present = find_service(cluster.engine, module.params["name"])
    result["changed"] = present is not None
    if present is not None and not module.check_mode:
        cluster.engine.request("DELETE", f"/services/{present['ID']}")
        result["removed"] = cluster.remove_files({module.params["name"]: None})


def main() -> None:
    module = RedactingModule(
        argument_spec=ARGUMENTS, supports_check_mode=True, required_if=[("state", "present", ("image",))]
    )
    given, present = module.params, module.params["state"] == "present"
    # API versions before 1.44 drop these settings without an error.
    newest = given["no_new_privileges"] or given["unconfined"] or given["healthcheck"]["start_interval_seconds"]
    cluster = Cluster(Engine(given["socket"], newest=bool(newest), patient=True))
    result: dict[str, Any] = {"changed": False, "created": False, "differences": [], "removed": [], "problems": []}
    if module.check_mode and no_swarm_yet(cluster.engine):
        module.exit_json(**{**result, "changed": present, "created": present})
    try:
        (deploy if present else remove)(module, cluster, result)
    except (ServiceError, EngineRefused, EngineUnreachable) as failure:
        if not given["report_problems"]:
            module.fail_json(msg=str(failure), **result)
        result["problems"] = str(failure).splitlines()
    module.exit_json(**result)


if __name__ == "__main__":
    main()
