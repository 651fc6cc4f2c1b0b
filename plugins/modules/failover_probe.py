#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Write numbered records into a cluster as a client does, at a constant rate, and write down what becomes of each."""

from __future__ import annotations

DOCUMENTATION = r"""
module: failover_probe
short_description: Write numbered records to a cluster at a constant rate and log each result
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Generates a steady write load during a failover test, so that lost writes and downtime can be measured.
  - Runs on a client host and connects to the same addresses as applications. With O(state=started), the probe creates
    its own table, keys or queue, writes until it is stopped, reads all records back, and cleans up. Run it with
    C(async), because it runs for the whole test.
  - >-
    The write rate does not depend on responses. While the cluster is unresponsive, the probe opens more connections to
    keep the rate. Each write has a timeout and is never retried. Failed connections are reopened.
  - >-
    For PostgreSQL, the probe inserts rows through the pooler into a table without a primary key. For Redis, it writes
    keys in a single slot, with and without C(WAIT). For RabbitMQ, it publishes to a quorum queue with publisher
    confirms and consumes at the same time. For Consul, it creates keys with check-and-set.
  - Results are logged to C(records.jsonl) in O(directory), which M(sutazai.platform.failover_check) evaluates.
options:
  state:
    description:
      - >-
        V(started) writes until the probe is stopped or O(max_seconds) have passed, and returns after reading all
        records back.
      - V(writing) waits until the first writes of a running probe are acknowledged.
      - V(stopped) signals the probe to stop and returns immediately.
      - V(steady) records O(fault), and waits until all requests of a platform probe have had a result for O(steady_seconds).
      - V(finished) stops a platform probe, and waits until the probe has read its records back and removed them.
    type: str
    choices: [started, writing, stopped, steady, finished]
    default: started
  platform:
    description: Settings for O(component=platform). O(token) is then the API key, and O(host) lists PostgreSQL's hosts with commas.
    type: dict
    suboptions:
      address: {description: Host and optional port of the API., type: str, required: true}
      ca_file: {description: CA bundle for the API. The default is the system's bundle., type: str, default: ""}
      tenant: {description: The tenant that the probe uses and erases. V(0) selects a random tenant., type: int, default: 0}
      rates: {description: Requests per second for each series., type: dict, required: true}
      limits: {description: The limits for each fault. See the role's C(failover_limits)., type: dict, required: true}
      application: {description: An application's routes. See the role's C(failover_application)., type: dict, default: {}}
      prometheus: {description: Host and port of each Prometheus server., type: list, elements: str, default: []}
      prometheus_password: {description: Password of the Prometheus user C(operator)., type: str, default: ""}
  fault:
    description: With O(state=steady), the result of M(sutazai.platform.failover_fault), plus a C(label) and the C(names) of the affected hosts.
    type: dict
  steady_seconds:
    description: With O(state=steady), how long all requests must succeed, in seconds.
    type: float
    default: 10
  completed:
    description: With O(state=finished), whether the platform has recovered from every fault of the schedule.
    type: bool
    default: false
  directory:
    description: Directory for the records and the probe's status files. Created with mode 0700.
    type: path
    required: true
  run:
    description: >-
      Name of the test run, used in the names of the table, keys and queue. At most 40 lower-case letters, digits and
      underscores.
    type: str
    required: true
  component:
    description: The component to write to. Required with O(state=started).
    type: str
    choices: [postgresql, redis, rabbitmq, consul, platform]
  host:
    description: >-
      Host name or address that clients connect to. For Consul, the URL of the agent, such as C(http://127.0.0.1:8500).
    type: str
  port:
    description: Port to connect to. For Consul, include the port in O(host).
    type: int
    default: 0
  username:
    description: Name of the user that the probe connects as.
    type: str
    default: ""
  password:
    description: Password of O(username).
    type: str
    default: ""
  database:
    description: PostgreSQL database in which O(username) may create a table.
    type: str
    default: ""
  token:
    description: Consul ACL token with write access to the key prefix C(sutazai/failover/).
    type: str
    default: ""
  ca_file:
    description: CA bundle used to verify the server's certificate. If omitted, TLS is not required.
    type: path
  rate_per_second:
    description: Number of writes per second in each series.
    type: float
    default: 10
  deadline_seconds:
    description: Timeout for each write, including the time to connect, in seconds.
    type: float
    default: 3
  max_seconds:
    description: Time after which the probe stops writing by itself, in seconds. A platform probe counts from the last O(fault).
    type: float
    default: 900
  crowd:
    description:
      - >-
        Number of additional idle clients that stay connected during the test. Each reconnects as soon as its connection
        drops.
      - >-
        Writes start when all idle clients are connected. After the last write, the clients have O(wait_seconds) to
        reconnect.
      - Not supported for Consul, whose clients are the agents on each host.
    type: int
    default: 0
  redis_slots:
    description: >-
      Range of hash slots from which the probe picks its slot, such as C(0-5460). If empty, any slot may be used.
    type: str
    default: ""
  redis_master_name:
    description:
      - Master name for Redis Sentinel. If set, O(host) and O(port) must point to the sentinels.
      - Leave empty for Redis Cluster.
    type: str
    default: ""
  redis_replicas:
    description: Number of replicas that must confirm each write with C(WAIT).
    type: int
    default: 1
  wait_seconds:
    description:
      - With O(state=writing), how long to wait for the first acknowledged writes, in seconds.
      - With O(state=started), how long to retry the setup, the final read and the cleanup while the cluster is
        unavailable.
    type: int
    default: 60
attributes:
  check_mode: {support: full, description: Writes nothing.}
  diff_mode: {support: none, description: Nothing to compare.}
requirements:
  - psycopg (3), redis or pika on the host, for PostgreSQL, Redis or RabbitMQ
"""

EXAMPLES = r"""
- name: Write to PostgreSQL during a fault
  sutazai.platform.failover_probe:
    component: postgresql
    run: example_1
    directory: /run/sutazai-failover/example_1
    host: postgresql-rw.service.consul
    port: 6432
    username: application
    password: "{{ patroni_application_password }}"
    database: application
    ca_file: /etc/sutazai/pki/ca.crt
  async: 1200
  poll: 0
  register: probe

- name: Wait until the probe's first writes are acknowledged
  sutazai.platform.failover_probe:
    state: writing
    run: example_1
    directory: /run/sutazai-failover/example_1
"""

RETURN = r"""
lines:
  description: The figures of O(fault), as text.
  returned: when O(state) is V(steady)
  type: list
  elements: str
problem:
  description: Why the platform is not steady, or why the probe did not finish. Empty on success.
  returned: when O(state) is V(steady) or V(finished)
  type: str
records:
  description: Path of the records file.
  returned: always
  type: str
target:
  description: Name of the table, hash tag, queue or key prefix that holds the test records.
  returned: when O(state) is V(started) or V(writing)
  type: str
"""

import fcntl
import json
import logging
import os
import time
import traceback
from collections.abc import Callable
from typing import Any, TypeVar

from ansible.module_utils.basic import AnsibleModule, missing_required_lib
from ansible_collections.sutazai.platform.plugins.module_utils.failover import rabbitmq as failover_rabbitmq
from ansible_collections.sutazai.platform.plugins.module_utils.failover import targets as failover_targets
from ansible_collections.sutazai.platform.plugins.module_utils.failover import timeline
from ansible_collections.sutazai.platform.plugins.module_utils.failover.crowd import Crowd
from ansible_collections.sutazai.platform.plugins.module_utils.failover.platform import Platform
from ansible_collections.sutazai.platform.plugins.module_utils.failover.probe import Driver, Log, sentence
from ansible_collections.sutazai.platform.plugins.module_utils.failover.records import Records, parse

LIBRARIES = {
    "postgresql": ("psycopg", failover_targets.PSYCOPG_ERROR),
    "redis": ("redis", failover_targets.REDIS_ERROR),
    "rabbitmq": ("pika", failover_rabbitmq.PIKA_ERROR),
    "consul": ("", None),
    "platform": ("psycopg", failover_targets.PSYCOPG_ERROR),
}
TARGETS: dict[str, Any] = {
    "postgresql": failover_targets.Postgresql,
    "redis": failover_targets.Redis,
    "redis_sentinel": failover_targets.RedisSentinel,
    "rabbitmq": failover_rabbitmq.Rabbitmq,
    "consul": failover_targets.Consul,
    "platform": Platform,
}
FIRST_WRITES = 3  # bytes in the records say little; so many lines make sure that something was acknowledged
Answer = TypeVar("Answer")


class Place:
    """The run's directory: records, a stop sign, and what went wrong."""

    def __init__(self, directory: str) -> None:
        self.directory = directory
        self.records = os.path.join(directory, "records.jsonl")
        self.stop = os.path.join(directory, "stop")
        self.status = os.path.join(directory, "status.json")

    def make(self) -> None:
        os.makedirs(os.path.dirname(self.directory), mode=0o755, exist_ok=True)
        os.mkdir(self.directory, 0o700)
        fcntl.flock(os.open(self.directory, os.O_RDONLY), fcntl.LOCK_EX)  # held until the probe exits

    def is_running(self) -> bool:
        descriptor = os.open(self.directory, os.O_RDONLY)
        try:
            fcntl.flock(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
        finally:
            os.close(descriptor)
        return False

    def note(self, kind: str, **entry: Any) -> None:
        with open(self.records, "a", encoding="utf-8") as file:
            Log(file).put(kind, **entry)
        os.utime(self.directory)  # restarts a platform probe's max_seconds

    def read(self) -> Records:
        with open(self.records, encoding="utf-8") as file:
            return parse(file)

    def say(self, **status: Any) -> None:
        partial = self.status + ".partial"
        with open(partial, "w", encoding="utf-8") as file:
            json.dump(status, file)
        os.rename(partial, self.status)

    def said(self) -> dict[str, Any]:
        try:
            with open(self.status, encoding="utf-8") as file:
                return json.load(file)
        except OSError:
            return {}

    def acknowledged(self) -> int:
        try:
            with open(self.records, encoding="utf-8") as file:
                return sum(1 for line in file if '"acknowledged": true' in line)
        except OSError:
            return 0


def again(what: Callable[[], Answer], seconds: float) -> Answer:
    """Until it succeeds or the time is over: a cluster that heals may refuse for a while."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return what()
        except Exception:  # pylint: disable=broad-except
            # The last failure is raised as it is.
            if time.monotonic() >= deadline:
                raise
            time.sleep(1)


def settings_of(wanted: dict[str, Any]) -> failover_targets.Settings:
    return failover_targets.Settings(
        run=wanted["run"],
        host=wanted["host"],
        port=wanted["port"],
        user=wanted["username"],
        password=wanted["password"],
        database=wanted["database"],
        ca_file=wanted["ca_file"] or "",
        token=wanted["token"],
        deadline=wanted["deadline_seconds"],
        slots=failover_targets.parse_slots(wanted["redis_slots"]),
        replicas=wanted["redis_replicas"],
        master_name=wanted["redis_master_name"],
    )


def where(target: Any) -> str:
    for name in ("table", "tag", "queue", "prefix"):
        if hasattr(target, name):
            return getattr(target, name)
    return ""


def probe(wanted: dict[str, Any], place: Place) -> dict[str, Any]:
    component = "redis_sentinel" if wanted["redis_master_name"] else wanted["component"]
    options = (wanted["platform"], wanted["wait_seconds"]) if component == "platform" else ()
    target = TARGETS[component](settings_of(wanted), *options)
    rate, deadline = wanted["rate_per_second"], wanted["deadline_seconds"]

    def stop() -> bool:
        return os.path.exists(place.stop)

    place.say(state="preparing", target=where(target))
    again(target.prepare, 0 if options else wanted["wait_seconds"])
    try:
        # Line by line: what is written down survives this process.
        with (
            Crowd(getattr(target, "hold", None), wanted["crowd"]) as crowd,
            open(place.records, "a", encoding="utf-8") as file,
        ):
            crowd.gather(wanted["wait_seconds"])
            log = Log(file)
            log.begin(wanted["component"], list(target.series), rate, deadline)
            place.say(state="writing", target=where(target))
            if hasattr(target, "drive"):
                target.drive(log, rate, stop, wanted["max_seconds"], log.end)
            else:
                names = [one["name"] for one in target.series]
                Driver(target.connect, names, log, rate, deadline).run(stop, wanted["max_seconds"])
                log.end()
            if wanted["crowd"]:
                # The writer may be the first whom a server that came back lets in.
                log.put("crowd", **crowd.settled(wanted["wait_seconds"]))
            place.say(state="reading", target=where(target))
            for series, numbers in again(target.found, wanted["wait_seconds"]).items():
                log.put("found", series=series, numbers=numbers)
    finally:
        again(target.remove, wanted["wait_seconds"])
    place.say(state="done", target=where(target))
    return {"target": where(target)}


def started(module: AnsibleModule, place: Place) -> dict[str, Any]:
    wanted = module.params
    library, error = LIBRARIES[wanted["component"]]
    if os.path.exists(place.directory):
        module.fail_json(
            msg=f"{place.directory} already exists, so the run name {wanted['run']} was used before. Set run to "
            "another name."
        )
    place.make()
    if error and (not wanted["platform"] or wanted["platform"]["rates"].get("rows")):
        place.say(state="failed", message=missing_required_lib(library))
        module.fail_json(msg=missing_required_lib(library), exception=error)
    # The libraries log each lost connection; what matters of it is in the records.
    logging.disable(logging.CRITICAL)
    try:
        return probe(wanted, place)
    except Exception as failure:  # pylint: disable=broad-except
        # Whoever waits for the writing reads it from the directory: this module runs asynchronously.
        address = wanted["platform"]["address"] if wanted["platform"] else wanted["host"]
        message = f"The probe of {wanted['component']} at {address} failed: {sentence(failure, 500)}"
        place.say(state="failed", message=message)
        module.fail_json(msg=message, records=place.records, exception=traceback.format_exc())


def writing(module: AnsibleModule, place: Place) -> dict[str, Any]:
    deadline = time.monotonic() + module.params["wait_seconds"]
    while True:
        said = place.said()
        if said.get("state") == "failed":
            module.fail_json(msg=said["message"])
        if said.get("state") == "writing" and place.acknowledged() >= FIRST_WRITES:
            return {"target": said["target"]}
        if time.monotonic() >= deadline:
            state = said.get("state", "not started")
            module.fail_json(
                msg=f"The probe of the run {module.params['run']} had fewer than {FIRST_WRITES} acknowledged writes "
                f"after {module.params['wait_seconds']} s (state: {state}). Check {place.directory} on this host, "
                "and check that the cluster accepts writes."
            )
        time.sleep(0.2)


def steady(wanted: dict[str, Any], place: Place) -> dict[str, Any]:
    fault, deadline, problem = wanted["fault"], time.monotonic() + wanted["wait_seconds"], ""
    if fault:
        place.note("fault", **fault)
    records = place.read()
    start = time.time() - records.wall if fault else 0
    while not timeline.is_steady(records, start, wanted["steady_seconds"]):
        if time.monotonic() > deadline or not place.is_running():
            reason = (
                f"Requests still fail after {wanted['wait_seconds']} s"
                if place.is_running()
                else "The probe has exited"
            )
            problem = (
                f"{reason}, so the test injects no further fault. Last errors: {timeline.recent_errors(records, start)}"
            )
            break
        time.sleep(1)
        records = place.read()
    lines = timeline.describe(timeline.measure(records, fault, time.time() - records.wall)) if fault else []
    return {"lines": lines, "problem": problem}


def finished(module: AnsibleModule, place: Place) -> dict[str, Any]:
    if not os.path.exists(place.records):
        module.fail_json(msg=f"{place.records} does not exist. Check the name of the run.")
    if module.params["completed"]:
        place.note("completed")
    open(place.stop, "w", encoding="utf-8").close()
    deadline = time.monotonic() + module.params["wait_seconds"]
    while place.is_running() and time.monotonic() < deadline:
        time.sleep(0.2)
    status = place.said()
    if status["state"] == "done":
        return {"problem": ""}
    return {
        "problem": f"{status.get('message', 'The probe did not finish.')} Erase tenant "
        f"{place.read().notes['plan'][0]['tenant']}, and drop the table failover_probe_{module.params['run']}."
    }


def main() -> None:
    text = {"type": "str", "default": ""}
    module = AnsibleModule(
        argument_spec={
            "state": {
                "type": "str",
                "choices": ["started", "writing", "stopped", "steady", "finished"],
                "default": "started",
            },
            "platform": {
                "type": "dict",
                "options": {
                    "address": {"type": "str", "required": True},
                    "ca_file": text,
                    "tenant": {"type": "int", "default": 0},
                    "rates": {"type": "dict", "required": True},
                    "limits": {"type": "dict", "required": True},
                    "application": {"type": "dict", "default": {}},
                    "prometheus": {"type": "list", "elements": "str", "default": []},
                    "prometheus_password": {**text, "no_log": True},
                },
            },
            "fault": {"type": "dict"},
            "steady_seconds": {"type": "float", "default": 10},
            "completed": {"type": "bool", "default": False},
            "directory": {"type": "path", "required": True},
            "run": {"type": "str", "required": True},
            "component": {"type": "str", "choices": list(LIBRARIES)},
            "host": {"type": "str"},
            "port": {"type": "int", "default": 0},
            "username": text,
            "password": {**text, "no_log": True},
            "database": text,
            "token": {**text, "no_log": True},
            "ca_file": {"type": "path"},
            "rate_per_second": {"type": "float", "default": 10},
            "deadline_seconds": {"type": "float", "default": 3},
            "max_seconds": {"type": "float", "default": 900},
            "crowd": {"type": "int", "default": 0},
            "redis_slots": text,
            "redis_master_name": text,
            "redis_replicas": {"type": "int", "default": 1},
            "wait_seconds": {"type": "int", "default": 60},
        },
        required_if=[("state", "started", ("component", "host")), ("component", "platform", ("platform",))],
        supports_check_mode=True,
    )
    wanted = module.params
    if not failover_targets.RUN.match(wanted["run"]):
        module.fail_json(msg=f"run is {wanted['run']!r}. Use 1 to 40 lower-case letters, digits and underscores.")
    if wanted["rate_per_second"] <= 0 or wanted["deadline_seconds"] <= 0:
        module.fail_json(msg="rate_per_second and deadline_seconds must be more than 0.")
    if wanted["crowd"] < 0 or (wanted["crowd"] and wanted["component"] == "consul"):
        module.fail_json(msg=f"crowd is {wanted['crowd']}. It must be 0 or more, and must be 0 for Consul.")
    place = Place(wanted["directory"])
    if module.check_mode:
        module.exit_json(changed=wanted["state"] != "writing", records=place.records)
    if wanted["state"] == "started":
        result = started(module, place)
    elif wanted["state"] == "writing":
        result = writing(module, place)
    elif wanted["state"] == "steady":
        result = steady(wanted, place)
    elif wanted["state"] == "finished":
        result = finished(module, place)
    else:
        running = os.path.isdir(place.directory)
        if running:
            with open(place.stop, "w", encoding="utf-8"):
                pass  # that it is there says it all
        module.exit_json(changed=running, records=place.records)
    module.exit_json(changed=wanted["state"] in ("started", "finished"), records=place.records, **result)


if __name__ == "__main__":
    main()
