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
options:
  socket:
    description: Path of the Docker daemon socket.
    type: path
    default: /run/docker.sock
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
    description: Environment variables. Do not put secrets here, because every user with access to Docker can read them.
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

import base64
import json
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
    has_ipvs,
    no_swarm_yet,
    tasks_of,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.image import login

RESOURCES = {"cpus": {"type": "float", "default": 0}, "memory_bytes": {"type": "int", "default": 0}}
POLICY = {
    "parallelism": {"type": "int", "default": 1},
    "delay_seconds": {"type": "float", "default": 0},
    "failure_action": {"type": "str", "choices": ["pause", "continue", "rollback"], "default": "pause"},
    "monitor_seconds": {"type": "float", "default": 5},
    "max_failure_ratio": {"type": "float", "default": 0},
    "order": {"type": "str", "choices": ["start-first", "stop-first"], "default": "stop-first"},
}
RESTART = {
    "condition": {"type": "str", "choices": ["none", "on-failure", "any"], "default": "any"},
    "delay_seconds": {"type": "float", "default": 5},
    "max_attempts": {"type": "int", "default": 0},
    "window_seconds": {"type": "float", "default": 0},
}
HEALTHCHECK = {
    "test": {"type": "list", "elements": "str", "default": []},
    "interval_seconds": {"type": "float", "default": 30},
    "timeout_seconds": {"type": "float", "default": 30},
    "retries": {"type": "int", "default": 3},
    "start_period_seconds": {"type": "float", "default": 0},
}
PORT = {
    "target": {"type": "int", "required": True},
    "published": {"type": "int", "default": 0},
    "protocol": {"type": "str", "choices": ["tcp", "udp", "sctp"], "default": "tcp"},
    "mode": {"type": "str", "choices": ["host", "ingress"], "default": "host"},
}


def file_options(secret: bool) -> dict[str, Any]:
    return {
        "name": {"type": "str", "required": True},
        "content": {"type": "str", "default": "", "no_log": secret},
        "path": {"type": "path"},
        "target": {"type": "str", "required": True},
        "uid": {"type": "int", "default": 0},
        "gid": {"type": "int", "default": 0},
        "mode": {"type": "str", "default": "0444"},
    }


def _dict(options: dict[str, Any]) -> dict[str, Any]:
    return {"type": "dict", "default": {}, "options": options, "apply_defaults": True}


def _list(elements: str = "str", **more: Any) -> dict[str, Any]:
    return {"type": "list", "elements": elements, "default": [], **more}


ARGUMENTS = {
    **CONNECTION_ARGUMENTS,
    "name": {"type": "str", "required": True},
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "image": {"type": "str"},
    "registry_username": {"type": "str", "default": ""},
    "registry_password": {"type": "str", "default": "", "no_log": True},
    "replicas": {"type": "int", "default": 1},
    "initial_replicas": {"type": "int", "default": 1},
    "labels": {"type": "dict", "default": {}},
    "container_labels": {"type": "dict", "default": {}},
    "command": _list(),
    "args": _list(),
    "environment": {"type": "dict", "default": {}},
    "user": {"type": "str", "default": ""},
    "read_only": {"type": "bool", "default": False},
    "drop_capabilities": _list(),
    "no_new_privileges": {"type": "bool", "default": False},
    "process_limit": {"type": "int", "default": 0},
    "log_driver": {"type": "str", "default": ""},
    "log_options": {"type": "dict", "default": {}},
    "init": {"type": "bool", "default": False},
    "tmpfs": _list(),
    "extra_hosts": _list(),
    "dns_servers": _list(),
    "stop_grace_seconds": {"type": "float", "default": 10},
    "healthcheck": _dict(HEALTHCHECK),
    "constraints": _list(),
    "max_replicas_per_node": {"type": "int", "default": 0},
    "limits": _dict(RESOURCES),
    "reservations": _dict(RESOURCES),
    "restart_policy": _dict(RESTART),
    "update": _dict(POLICY),
    "rollback": _dict(POLICY),
    "endpoint_mode": {"type": "str", "choices": ["vip", "dnsrr"], "default": "dnsrr"},
    "ports": _list("dict", options=PORT),
    "secrets": _list("dict", options=file_options(True), no_log=False),
    "configs": _list("dict", options=file_options(False)),
    "wait_seconds": {"type": "int", "default": 600},
    "give_up_after": {"type": "int", "default": 0},
    "report_problems": {"type": "bool", "default": False},
}
KINDS = ("secrets", "configs")
# Longer than the engine needs to make tasks after a change, also beside other work.
STUCK_SECONDS = 20


class CannotBe(Exception):
    """The service can't be what is asked for. The message is for people."""


def content_of(each: dict[str, Any]) -> bytes:
    if bool(each["content"]) == bool(each["path"]):
        raise CannotBe(f"{each['name']}: set exactly one of content and path to a non-empty value.")
    if each["content"]:
        return str(each["content"]).encode()
    try:
        with open(each["path"], "rb") as file:
            return file.read()
    except OSError as error:
        raise CannotBe(f"{each['name']}: cannot read {each['path']} on this host: {error.strerror}") from error


class Service:
    def __init__(self, module: RedactingModule) -> None:
        self.module, self.given = module, module.params
        # API versions before 1.44 drop NoNewPrivileges without an error.
        self.engine = Engine(self.given["socket"], newest=self.given["no_new_privileges"])
        self.result: dict[str, Any] = {
            "changed": False,
            "created": False,
            "differences": [],
            "removed": [],
            "problems": [],
        }
        for name in ("labels", "container_labels", "environment", "log_options"):
            self.given[name] = {key: str(value) for key, value in self.given[name].items()}
        image, user, password = (self.given[name] for name in ("image", "registry_username", "registry_password"))
        self.login = login(image or "", user, password)

    def find(self) -> dict[str, Any] | None:
        return find_service(self.engine, self.given["name"])

    def have(self) -> None:
        given, present = self.given, self.find()
        if (needing := model.needing_ipvs(given)) and not has_ipvs():
            raise CannotBe(
                f"{given['name']}: this host's kernel has no IPVS, which is required by "
                f"{' and '.join(needing)}. Set endpoint_mode to dnsrr and each port's mode to host, or install "
                "a kernel with the ip_vs module on all nodes."
            )
        if given["no_new_privileges"] and (old := model.without_no_new_privileges(self.engine.get("/nodes"))):
            given["no_new_privileges"] = False
            self.module.warn(
                f"Swarm cannot set no-new-privileges for {given['name']}, because Docker is older than version 25 on "
                f"{', '.join(old)}. Upgrade these hosts, or set no-new-privileges in their daemon.json."
            )
        salt = self.engine.get("/swarm")["ID"]
        contents: dict[str, tuple[str, bytes]] = {}
        names: dict[str, str] = {}
        for kind in KINDS:
            for each in given[kind]:
                content = content_of(each)
                whole = model.file_name(given["name"], each["name"], content, salt if kind == "secrets" else "")
                names[each["name"]], contents[whole] = whole, (kind, content)
        if self.login:
            # The engine tells nobody whether it has another one.
            kept = model.digest(json.dumps(self.login).encode(), f"{given['name']}-login", salt)
            given["labels"] = {**given["labels"], model.LOGIN: kept}
        replicas = model.wanted_replicas(given["replicas"], given["initial_replicas"], present and present["Spec"])
        wanted = model.specification(given, replicas, names, {})
        before = present["Spec"] if present else {}
        paused = bool(present) and ((present or {}).get("UpdateStatus") or {}).get("State") == "paused"
        # What was paused goes on when it is written again.
        paths = (model.changes(wanted, before) or (["UpdateStatus"] if paused else [])) if present else []
        self.result.update(
            created=present is None,
            differences=paths,
            changed=present is None or bool(paths),
            replicas=replicas,
            diff={
                "before": model.excerpt(before, paths) if present else {},
                "after": model.excerpt(wanted, paths) if present else wanted,
            },
        )
        if self.module.check_mode:
            return
        if present is not None and not paths:
            made = present
        else:
            ids = self._have_files(contents)
            made = self._write(model.specification(given, replicas, names, ids), present)
        self.result["id"] = made["ID"]
        self._wait(made, updated=self.result["changed"])
        self._remove_files(self.find())

    def _write(self, spec: dict[str, Any], present: dict[str, Any] | None) -> dict[str, Any]:
        if present is None:
            self.engine.request("POST", "/services/create", spec, headers=self.login)
        else:
            # Somebody may have had all tasks started anew; a lower number would do it again.
            spec["TaskTemplate"]["ForceUpdate"] = present["Spec"]["TaskTemplate"].get("ForceUpdate", 0)
            # The engine refuses a version that somebody else has replaced meanwhile: nothing is overwritten unseen.
            path = f"/services/{present['ID']}/update?version={present['Version']['Index']}"
            self.engine.request("POST", path, spec, headers=self.login)
        found = self.find()
        if found is None:
            raise CannotBe(f"{self.given['name']} was removed by another client during the update.")
        return found

    def _wait(self, made: dict[str, Any], updated: bool) -> None:
        deadline = time.monotonic() + self.given["wait_seconds"]
        template = made["Spec"]["TaskTemplate"]
        moving = time.monotonic()
        earlier = model.failed(tasks_of(self.engine, made["ID"])) if self.given["give_up_after"] else set()
        while True:
            service = self.engine.get(f"/services/{made['ID']}")
            tasks = tasks_of(self.engine, made["ID"])
            hopeless = model.hopeless(service, tasks, earlier, self.given["give_up_after"])
            now = model.progress(service, tasks, updated)
            self.result["running"] = now.running
            if now.state == "done":
                return
            if now.state != "stuck":
                moving = time.monotonic()
            if now.state == "failed" or hopeless or time.monotonic() >= min(deadline, moving + STUCK_SECONDS):
                break
            time.sleep(1)
        mine = [task for task in tasks if model.same_template(task.get("Spec") or {}, template)]
        hostnames = {node["ID"]: node["Description"]["Hostname"] for node in self.engine.get("/nodes")}
        said = model.complaints(mine, hostnames)
        if now.state == "failed":
            what = f"The update of {self.given['name']} failed and {model.outcome(service)}: {now.message}"
        elif now.state == "stuck":
            what = (
                f"Only {now.running} of {now.wanted} tasks of {self.given['name']} are running and up to date. "
                "Swarm starts no more tasks, because the failed tasks reached max_attempts of restart_policy"
            )
        elif hopeless:
            what = (
                f"Only {now.running} of {now.wanted} tasks of {self.given['name']} are running and up to date. "
                f"One replica has failed {self.given['give_up_after']} times, and Swarm keeps restarting it"
            )
        else:
            what = (
                f"Only {now.running} of {now.wanted} tasks of {self.given['name']} are running and up to date "
                f"after {self.given['wait_seconds']} s" + (f" ({now.message})" if now.message else "")
            )
        raise CannotBe(
            "\n".join([f"{what}.", *said, f"Run `docker service ps --no-trunc {self.given['name']}` for details."])
        )

    def _have_files(self, contents: dict[str, tuple[str, bytes]]) -> dict[str, str]:
        """The engine's ids by name; what isn't there is made."""
        ids = {}
        there = {each["Spec"]["Name"]: each["ID"] for kind in KINDS for each in self.engine.get(f"/{kind}") or []}
        for name, (kind, content) in contents.items():
            if name not in there:
                spec = {
                    "Name": name,
                    "Labels": {model.OWNER: self.given["name"]},
                    "Data": base64.b64encode(content).decode(),
                }
                there[name] = self.engine.request("POST", f"/{kind}/create", spec)["ID"]
            ids[name] = there[name]
        return ids

    def _remove_files(self, service: dict[str, Any] | None) -> None:
        """What a rollback would need stays too."""
        specs = [service.get("Spec"), service.get("PreviousSpec")] if service else []
        for kind in KINDS:
            there = self.engine.get(f"/{kind}") or []
            for key in model.unused(there, self.given["name"], specs):
                self.engine.request("DELETE", f"/{kind}/{key}")
                self.result["removed"] += [each["Spec"]["Name"] for each in there if each["ID"] == key]
                self.result["changed"] = True

    def have_not(self) -> None:
        present = self.find()
        self.result["changed"] = present is not None
        if present is None or self.module.check_mode:
            return
        self.engine.request("DELETE", f"/services/{present['ID']}")
        self._remove_files(None)


def main() -> None:
    module = RedactingModule(
        argument_spec=ARGUMENTS, supports_check_mode=True, required_if=[("state", "present", ("image",))]
    )
    service = Service(module)
    if module.check_mode and no_swarm_yet(service.engine):
        made = module.params["state"] == "present"
        module.exit_json(**{**service.result, "changed": made, "created": made})
    try:
        service.have() if module.params["state"] == "present" else service.have_not()
    except (CannotBe, EngineRefused, EngineUnreachable) as failure:
        if not module.params["report_problems"]:
            module.fail_json(msg=str(failure), **service.result)
        service.result["problems"] = str(failure).splitlines()
    module.exit_json(**service.result)


if __name__ == "__main__":
    main()
