"""Deployments of an application, against a simulated Swarm and clock."""

from __future__ import annotations

import copy
import json
import re
from contextlib import suppress
from datetime import UTC, datetime
from types import SimpleNamespace
from urllib.parse import parse_qs

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import (
    ahead,
    application,
    deployment,
    managed,
    pins,
    prepared,
    removal,
    rollout,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import EngineRefused
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Cluster, ServiceError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.state import node_of
from ansible_collections.sutazai.platform.plugins.modules.application_services_info import report

PIN = "volume.sutazai.shop.shop_data"
SLOT = "SUTAZAI_SLOT={{.Task.Slot}}"


def without_empty(value):
    if isinstance(value, dict):
        return {key: without_empty(each) for key, each in value.items() if each or each == {}}
    return [without_empty(each) for each in value] if isinstance(value, list) else value


class Swarm:
    """Tasks of the image `broken` fail, and their update is rolled back. Tasks of `flapping` restart every second."""

    def __init__(self) -> None:
        self.now, self.reads, self.writes = 1000.0, [], []
        self.services, self.tasks, self.secrets, self.configs = {}, [], {}, {}
        self.nodes = [
            {
                "ID": name,
                "Version": {"Index": 1},
                "Spec": {"Role": "manager", "Availability": "active", "Labels": {}},
                "Status": {"State": "ready", "Addr": f"10.0.0.{number}"},
                "Description": {
                    "Hostname": name,
                    "Engine": {"EngineVersion": "26.1.5"},
                    "Resources": {"MemoryBytes": 100 * number},
                },
            }
            for number, name in enumerate("ab", 1)
        ]

    def sleep(self, seconds):
        self.now += seconds
        for task in self.tasks:
            if task["Spec"]["ContainerSpec"]["Image"] == "flapping":
                task["ID"], task["Status"]["Timestamp"] = str(self.now), self.timestamp()

    def timestamp(self):
        return datetime.fromtimestamp(self.now, UTC).strftime("%Y-%m-%dT%H:%M:%S.000000001Z")

    def get(self, url):
        self.reads.append(url)
        path, _, query = url.partition("?")
        if path == "/networks/missing":
            raise EngineRefused(404, "not found")
        if path.startswith("/networks/"):
            return {"Id": f"id-{path.rpartition('/')[2]}"}
        names = json.loads(parse_qs(query)["filters"][0])["name"] if query else self.services
        lists = {"/nodes": self.nodes, "/tasks": self.tasks, "/secrets": list(self.secrets.values())}
        lists["/configs"] = list(self.configs.values())
        return copy.deepcopy(
            {**lists, "/swarm": {"ID": "s"}, "/services": [self.services[name] for name in names]}[path]
        )

    def request(self, method, url, body=None, headers=None):
        _, kind, key, *_ = re.split("[/?]", url)
        self.writes.append((method, kind, body["Name"] if key == "create" else key))
        if method == "DELETE":
            del getattr(self, kind)[key]
            self.tasks = [task for task in self.tasks if task["ServiceID"] != key]
        elif kind == "nodes":
            next(node for node in self.nodes if node["ID"] == key)["Spec"] = body
        elif kind in ("secrets", "configs"):
            getattr(self, kind)[body["Name"]] = {"ID": body["Name"], "Spec": body}
        else:
            self.store(without_empty(body))
        return {"ID": body and body.get("Name")}

    def store(self, spec):
        name, job = spec["Name"], spec["Mode"].get("ReplicatedJob")
        old, broken = self.services.get(name), spec["TaskTemplate"]["ContainerSpec"]["Image"] == "broken"
        version = {"Index": len(self.writes)}
        self.services[name] = {"ID": name, "Spec": spec, "Version": version, "JobStatus": {"JobIteration": version}}
        self.services[name]["CreatedAt"] = old["CreatedAt"] if old else self.timestamp()
        if (job and not job.get("TotalCompletions")) or spec["Mode"] == {"Replicated": {}}:
            return
        if broken and old and not job:
            self.services[name].update(Spec=old["Spec"], UpdateStatus={"State": "rollback_completed"})
        else:
            self.tasks = [task for task in self.tasks if task["ServiceID"] != name]
        status = (
            {"State": "failed", "Err": "non-zero exit (3)"} if broken else {"State": "complete" if job else "running"}
        )
        self.tasks.append(
            {
                "ID": f"task-{len(self.writes)}",
                "ServiceID": name,
                "NodeID": "a",
                "CreatedAt": self.timestamp(),
                "Spec": spec["TaskTemplate"],
                "JobIteration": version,
                "DesiredState": "shutdown" if broken else "complete" if job else "running",
                "Status": {**status, "Timestamp": self.timestamp()},
            }
        )

    def deployment(self, check=False):
        self.reads, self.before = [], len(self.writes)
        return deployment.Deployment(Cluster(self), "shop", 60, check, pytest.fail)

    def deploy(self, *services, check=False, nodes=None):
        run = self.deployment(check)
        run.apply(application.planned("shop", services, nodes is not None), nodes)
        return run.result

    def template(self, name):
        return self.services[f"shop_{name}"]["Spec"]["TaskTemplate"]


@pytest.fixture
def swarm(monkeypatch):
    swarm = Swarm()
    clock = SimpleNamespace(time=lambda: swarm.now, monotonic=lambda: swarm.now, sleep=swarm.sleep)
    monkeypatch.setattr(rollout, "time", clock)
    monkeypatch.setattr(managed, "time", clock)
    return swarm


def service(name, after=(), volumes=(), **options):
    swarm = {"name": f"shop_{name}", "image": "good", **options}
    return {"name": name, "depends_on": list(after), "pinned_volumes": list(volumes), "swarm": swarm}


def test_independent_services_start_together_and_dependents_later(swarm):
    result = swarm.deploy(service("api", ["migrate"]), service("migrate", mode="job"), service("other"))
    assert result["created"] == ["shop_migrate", "shop_other", "shop_api"]


@pytest.mark.parametrize(
    ("options", "second_node", "state", "restarted"),
    [
        ({}, "a", "ready", ["shop_api"]),
        ({}, "b", "ready", []),
        ({}, "a", "down", []),
        ({"constraints": ["node.hostname==a"]}, "a", "ready", []),
        ({"generic_resources": {"gpu": 1}}, "a", "ready", []),
        ({"update": {"parallelism": 2}}, "a", "ready", []),
    ],
)
def test_replicas_that_share_a_node_restart_if_one_can_move(swarm, monkeypatch, options, second_node, state, restarted):
    def store(spec):
        Swarm.store(swarm, spec)
        swarm.tasks.append({**swarm.tasks[-1], "ID": f"second-{len(swarm.writes)}", "NodeID": "b"})

    monkeypatch.setattr(swarm, "store", store)
    api = service("api", replicas=2, **options)
    swarm.deploy(api)
    swarm.tasks[-1]["NodeID"], swarm.nodes[1]["Status"]["State"] = second_node, state
    result = swarm.deploy(api)
    assert (result["restarted"], result["changed"]) == (restarted, bool(restarted))
    assert not swarm.deploy(api)["changed"]


def test_an_unchanged_run_writes_nothing_and_reads_no_single_service(swarm):
    services = [service(f"s{number}", networks=[{"name": "net"}]) for number in range(20)] + [
        service("job", mode="job")
    ]
    swarm.deploy(*services)
    assert not swarm.deploy(*services)["changed"]
    assert len(swarm.writes) == swarm.before
    assert len(swarm.reads) < 10


@pytest.mark.parametrize(
    ("option", "field"),
    [
        ({"networks": [{"name": "net", "aliases": ["b", "a"]}]}, "Networks"),
        ({"mounts": [{"type": "volume", "source": "v", "target": "/v", "driver_options": {"type": "nfs"}}]}, "Mounts"),
        ({"mounts": [{"type": "tmpfs", "target": "/t", "size_bytes": 9}]}, "Mounts"),
        ({"working_directory": "/app"}, "Dir"),
        ({"hostname": "h"}, "Hostname"),
        ({"mode": "global"}, "Global"),
        ({"add_capabilities": ["NET_RAW"]}, "CapabilityAdd"),
        ({"groups": ["5"]}, "Groups"),
        ({"sysctls": {"net.core.somaxconn": 9}}, "net.core.somaxconn"),
        ({"ulimits": [{"name": "nofile", "soft": 1, "hard": 2}]}, "Ulimits"),
        ({"stop_signal": "SIGINT"}, "StopSignal"),
        ({"tty": True}, "TTY"),
        ({"open_stdin": True}, "OpenStdin"),
        ({"dns_search": ["example.org"]}, "Search"),
        ({"generic_resources": {"GPU": 1}}, "GenericResources"),
        ({"spread_over": ["node.labels.zone"]}, "Preferences"),
        ({"unconfined": True}, "Seccomp"),
    ],
)
def test_adding_and_removing_an_option_is_reported_once(swarm, option, field):
    plain = service("api", no_new_privileges=True)
    swarm.deploy(plain)
    for wanted in (service("api", no_new_privileges=True, **option), plain):
        result = swarm.deploy(wanted)
        assert result["updated"] == ["shop_api"]
        assert field in str(result["diff"])
        assert not swarm.deploy(wanted)["changed"]


def test_a_completed_job_runs_again_only_with_a_new_specification(swarm):
    swarm.deploy(service("migrate", mode="job"))
    swarm.tasks.clear()
    assert not swarm.deploy(service("migrate", mode="job"))["changed"]
    assert swarm.deploy(service("migrate", mode="job", args=["2"]))["updated"] == ["shop_migrate"]


def test_a_failed_job_blocks_its_dependents_and_runs_again(swarm):
    services = [service("migrate", mode="job", image="broken"), service("api", ["migrate"]), service("other")]
    runs = set()
    for _ in range(2):
        with pytest.raises(
            ServiceError, match=r"(?s)job shop_migrate failed.*a: non-zero exit \(3\).*dependency failed: api"
        ):
            swarm.deploy(*services)
        runs |= {task["ID"] for task in swarm.tasks if task["ServiceID"] == "shop_migrate"}
    assert (set(swarm.services), len(runs)) == ({"shop_migrate", "shop_other"}, 2)
    found = report("shop", ["api"], swarm.get("/services"), swarm.tasks, swarm.nodes)
    assert {name: each["state"] for name, each in found["services"].items()} == {
        "migrate": "failed",
        "other": "running",
    }
    assert len(found["problems"]) == 2


def test_a_rollback_fails_with_the_reason(swarm):
    swarm.deploy(service("api"))
    with pytest.raises(ServiceError, match=r"(?s)was rolled back.*non-zero exit \(3\)"):
        swarm.deploy(service("api", image="broken"))
    assert not swarm.deploy(service("api"))["changed"]


@pytest.mark.parametrize(("image", "message"), [("flapping", "did not stay up"), ("broken", "Only 0 of 1 tasks")])
def test_a_new_service_that_does_not_keep_running_fails(swarm, image, message):
    with pytest.raises(ServiceError, match=message):
        swarm.deploy(service("api", image=image))


@pytest.mark.parametrize(
    ("wrong", "message"),
    [
        (service("api", ["api"]), "has a cycle"),
        (service("api", ["ghost"]), "depends on ghost"),
        (service("api", image=""), "has no image"),
        (service("api", colour="red"), "invalid option: colour"),
        (service("api", networks=[{"name": "missing"}]), "no network missing"),
        (service("api", volumes=["shop_data"], reservations={"memory_bytes": 999}), "No active node"),
    ],
)
def test_bad_input_changes_nothing(swarm, wrong, message):
    swarm.deploy(service("old"))
    with pytest.raises((ServiceError, pins.PinError), match=message):
        swarm.deploy(service("good"), wrong)
    assert len(swarm.writes) == swarm.before


def test_a_service_of_another_owner_is_not_replaced(swarm):
    swarm.services["shop_api"] = {"ID": "x", "Spec": {"Name": "shop_api"}}
    with pytest.raises(ServiceError, match="do not belong to the application shop"):
        swarm.deploy(service("api"))


def test_check_mode_reports_changes_without_secret_values(swarm):
    def api(secret):
        mount = {"type": "volume", "source": f"v{secret[-1]}", "target": "/v", "driver_options": {"o": secret}}
        return service(
            "api", environment={"X": secret}, args=[secret], healthcheck={"test": ["CMD", secret]}, mounts=[mount]
        )

    swarm.deploy(api("hunter1"), service("old"))
    result = swarm.deploy(
        api("hunter2"), service("new", volumes=["shop_data"], environment={"X": "hunter3"}), check=True
    )
    assert (result["created"], result["updated"], result["removed"]) == (["shop_new"], ["shop_api"], ["shop_old"])
    assert "X (new value hidden)" in str(result) and "hunter" not in str(result)
    assert len(swarm.writes) == swarm.before


def test_the_environment_is_spelled_as_in_compose(swarm):
    swarm.deploy(service("api", environment={"A": True, "B": None, "C": "{{ x }}"}))
    assert swarm.template("api")["ContainerSpec"]["Env"] == ["A=true", 'C={{"{{"}} x }}', SLOT]


@pytest.mark.parametrize("mode", ["replicated", "job"])
def test_new_defaults_wait_until_the_tasks_are_replaced(swarm, mode):
    swarm.deploy(service("api", mode=mode))
    container = swarm.template("api")["ContainerSpec"]
    del container["Env"], container["Sysctls"]
    assert not swarm.deploy(service("api", mode=mode))["changed"]
    swarm.deploy(service("api", mode=mode, image="new"))
    assert swarm.template("api")["ContainerSpec"]["Env"] == [SLOT]


@pytest.mark.parametrize(
    ("docker", "seconds", "interval"), [("26.1.5", 60, 10 * 10**9), ("26.1.5", 10, 3 * 10**9), ("20.10.24", 60, None)]
)
def test_a_slow_health_check_starts_fast_if_docker_can(swarm, docker, seconds, interval):
    swarm.nodes[1]["Description"]["Engine"]["EngineVersion"] = docker
    swarm.deploy(service("api", healthcheck={"test": ["CMD", "true"], "interval_seconds": seconds}))
    check = swarm.template("api")["ContainerSpec"]["Healthcheck"]
    assert (check.get("StartInterval"), check["StartPeriod"]) == (interval, seconds * 10**9)


def test_an_unlisted_service_is_removed_with_its_secrets(swarm):
    swarm.deploy(service("old", secrets=[{"name": "long" * 20, "content": "x", "target": "t"}]))
    assert [len(name) for name in swarm.secrets] == [64]
    swarm.deploy(service("new"))
    assert (list(swarm.services), swarm.secrets) == (["shop_new"], {})


def test_connected_volumes_share_a_node_and_others_spread(swarm):
    volumes = {"one": ["v1"], "two": ["v2"], "both": ["v1", "v2"], "alone": ["v3"]}
    result = swarm.deploy(*(service(name, volumes=each) for name, each in volumes.items()))
    assert result["pinned"] == {"v1": "b", "v2": "b", "v3": "a"}
    with pytest.raises(pins.PinError, match="v1 on b, v3 on a"):
        swarm.deploy(service("both", volumes=["v1", "v3"]))


def test_only_prepared_nodes_get_tasks_and_volumes(swarm):
    assert swarm.deploy(service("db", volumes=["shop_data"]), nodes=["10.0.0.1"])["pinned"] == {"shop_data": "a"}
    assert [sorted(node["Spec"]["Labels"]) for node in swarm.nodes] == [["prepared.sutazai.shop", PIN], []]
    assert swarm.template("db")["Placement"]["Constraints"] == [
        "node.labels.prepared.sutazai.shop == true",
        f"node.labels.{PIN} == true",
    ]


def test_a_pin_outlives_the_services_until_the_data_is_deleted(swarm):
    swarm.deploy(service("db", volumes=["shop_data"]))
    swarm.deployment().remove(forget_volumes=False)
    assert swarm.services == {}
    swarm.nodes[1]["Status"]["State"] = "down"
    assert swarm.deploy(service("db", volumes=["shop_data"]), check=True)["pinned"] == {"shop_data": "b"}
    swarm.deployment().remove(forget_volumes=True)
    assert swarm.nodes[1]["Spec"]["Labels"] == {}


def test_a_lost_node_does_not_lead_to_an_empty_volume(swarm):
    swarm.deploy(service("db", volumes=["shop_data"]))
    nodes = [node_of(node) for node in swarm.nodes]
    assert "b holds the data" in removal.removal_problems(nodes, nodes[1:])[0]
    del swarm.nodes[1]
    with pytest.raises(pins.PinError, match=f"--label-add {PIN}=true"):
        swarm.deploy(service("db", volumes=["shop_data"]))


def test_a_drain_copies_no_singleton_and_waits_for_no_job_or_pinned_service(swarm):
    singleton = {"sutazai.singleton": "true"}
    swarm.deploy(service("api"), service("db", volumes=["shop_data"], labels=singleton), service("job", mode="job"))
    assert ahead.to_move(swarm, ["a"]) == {"shop_api": 1}
    services = [{**each, "ServiceStatus": {"RunningTasks": 0, "DesiredTasks": 1}} for each in swarm.services.values()]
    assert removal.unsettled([], [], services, set(swarm.services)) == [
        "shop_api has 0 of 1 replicas on the remaining nodes"
    ]


def test_a_job_has_no_health_check(swarm):
    swarm.deploy(service("own", mode="job", healthcheck={"test": ["CMD", "false"]}), service("image", mode="job"))
    assert [swarm.template(name)["ContainerSpec"]["Healthcheck"]["Test"] for name in ("own", "image")] == [["NONE"]] * 2


def slow_update(swarm, monkeypatch, seconds_per_replica):
    """From now on, an update starts one new task in each period, and keeps the old specification for a rollback."""
    old, start, rollbacks = swarm.services["shop_api"]["Spec"], swarm.now, []

    def request(method, url, body=None, headers=None):
        if url.endswith("&rollback=previous"):
            rollbacks.append(url)
        swarm.services["shop_api"].update(Spec=body, PreviousSpec=old, UpdateStatus={"State": "updating"})

    def get(url):
        present = swarm.services["shop_api"]
        if url == "/tasks" and "UpdateStatus" in present:
            started = min(3, int((swarm.now - start) // seconds_per_replica))
            present["UpdateStatus"]["State"] = "completed" if started == 3 else "updating"
            return [{**swarm.tasks[0], "Spec": present["Spec"]["TaskTemplate"]}] * started
        return Swarm.get(swarm, url)

    monkeypatch.setattr(swarm, "request", request)
    monkeypatch.setattr(swarm, "get", get)
    return rollbacks


def test_the_time_limit_applies_to_each_replica(swarm, monkeypatch):
    swarm.deploy(service("api"))
    rollbacks = slow_update(swarm, monkeypatch, seconds_per_replica=50)
    result = swarm.deploy(service("api", image="new", replicas=3, update={"failure_action": "rollback"}))
    assert (result["updated"], rollbacks) == (["shop_api"], [])


@pytest.mark.parametrize(("action", "expected"), [("rollback", 1), ("pause", 0)])
def test_an_update_without_progress_is_rolled_back(swarm, monkeypatch, action, expected):
    swarm.deploy(service("api"))
    rollbacks = slow_update(swarm, monkeypatch, seconds_per_replica=1000)
    with pytest.raises(ServiceError, match="Only 0 of 3 tasks") as failure:
        swarm.deploy(service("api", image="new", replicas=3, update={"failure_action": action}))
    assert len(rollbacks) == str(failure.value).count("rollback of shop_api has started") == expected


def test_a_deployment_repeats_a_creation_that_an_election_interrupted(swarm, monkeypatch):
    errors, request = {"/services/create": "context deadline exceeded"}, swarm.request

    def failing_once(method, path, *arguments, **options):
        if message := errors.pop(path, None):
            raise EngineRefused(503, message)
        return request(method, path, *arguments, **options)

    monkeypatch.setattr(swarm, "request", failing_once)
    assert swarm.deploy(service("api"))["created"] == list(swarm.services) == ["shop_api"]
    assert not errors


def test_an_autoscaled_replica_count_survives_an_update(swarm):
    swarm.deploy(service("api", replicas=-1))
    swarm.services["shop_api"]["Spec"]["Mode"]["Replicated"]["Replicas"] = 7
    assert not swarm.deploy(service("api", replicas=-1), check=True)["changed"]
    result = swarm.deploy(service("api", replicas=-1, image="new"), check=True)
    assert list(result["diff"][0]["after"]) == ["TaskTemplate.ContainerSpec.Image"]


def test_a_local_volume_cannot_become_an_nfs_volume_under_the_same_name(swarm):
    local = {"type": "volume", "source": "shop_data", "target": "/data"}
    nfs = {**local, "driver_options": {"type": "nfs", "o": "addr=10.0.0.9", "device": ":/data"}}
    swarm.deploy(service("db", volumes=["shop_data"], mounts=[local]))
    with pytest.raises(ServiceError, match="driver_opts of the volume shop_data has changed"):
        swarm.deploy(service("db", mounts=[nfs]))
    assert len(swarm.writes) == swarm.before
    assert swarm.deploy(service("db", mounts=[{**nfs, "source": "shop_shared"}]))["updated"] == ["shop_db"]


def test_a_run_that_prepares_no_node_keeps_the_constraint_and_the_labels(swarm):
    with pytest.raises(ServiceError, match="No node is prepared"):
        swarm.deploy(service("api"), nodes=[])
    swarm.deploy(service("api"), nodes=["10.0.0.1"])
    assert not swarm.deploy(service("api"), nodes=[])["changed"]


def test_an_application_is_reported_until_it_is_listed_or_removed(swarm):
    def unlisted(*listed):
        return prepared.unlisted((node["Spec"]["Labels"] for node in swarm.nodes), listed)

    swarm.deploy(service("api"), nodes=["10.0.0.1", "10.0.0.2"])
    assert [message.split(",")[0] for message in unlisted()] == ["The application shop is deployed"]
    assert unlisted("shop") == []
    swarm.deployment().remove(forget_volumes=False)
    assert unlisted() == []


@pytest.mark.parametrize(
    ("reason", "gpus", "returning", "waits"),
    [
        ("scheduling constraints not satisfied on 1 node", {}, True, False),
        ("scheduling constraints not satisfied on 1 node", {}, False, True),
        ("insufficient resources on 1 node", {"GPU": 1}, True, False),
        ("insufficient resources on 1 node", {}, True, True),
    ],
)
def test_a_reboot_does_not_wait_for_a_task_that_no_other_node_may_run(swarm, reason, gpus, returning, waits):
    swarm.deploy(service("api", generic_resources=gpus))
    swarm.tasks[0].update(NodeID="", Status={"State": "pending", "Err": f"no suitable node ({reason})"})
    services = [{**swarm.services["shop_api"], "ServiceStatus": {"RunningTasks": 0, "DesiredTasks": 1}}]
    assert bool(removal.unsettled([], swarm.tasks, services, {"shop_api"}, returning=returning)) == waits


@pytest.mark.parametrize(
    ("options", "pause"),
    [
        ({"image": "good"}, rollout.STABLE_SECONDS),
        ({"image": "good", "healthcheck": {"test": ["CMD", "true"]}}, 1),
        ({"image": "flapping"}, 30),
    ],
)
def test_a_limited_number_of_services_start_together(swarm, monkeypatch, options, pause):
    """The times are those of the simulated clock."""
    starts, store = [], swarm.store
    monkeypatch.setattr(swarm, "store", lambda spec: (starts.append(swarm.now - 1000), store(spec)))
    services = [service(f"s{number}", **options) for number in range(12)] + [service("last")]
    with suppress(ServiceError):
        swarm.deploy(*services)
    assert starts == [0] * 12 + [pause]


def test_the_time_limit_of_a_queued_service_starts_with_its_write(swarm):
    services = [service(f"s{number}") for number in range(15)]
    run = deployment.Deployment(Cluster(swarm), "shop", 10, False, pytest.fail, parallel=2)
    run.apply(application.planned("shop", services, False), None)
    assert len(run.result["created"]) == 15


def test_a_service_may_fail_until_a_queued_service_is_ready(swarm, monkeypatch):
    def get(url):
        """The API fails in each second, and runs 10 s after the backend was created."""
        found = Swarm.get(swarm, url)
        if url != "/tasks" or not found:
            return found
        api, *backend = found
        if backend and swarm.now >= datetime.fromisoformat(backend[0]["Status"]["Timestamp"]).timestamp() + 10:
            return found
        failed = {**api, "DesiredState": "shutdown", "Status": {"State": "failed"}}
        failures = [{**failed, "ID": str(second)} for second in range(min(int(swarm.now) - 1000, 6))]
        return [{**api, "Status": {"State": "starting"}}, *failures, *backend]

    monkeypatch.setattr(swarm, "get", get)
    run = deployment.Deployment(Cluster(swarm), "shop", 60, False, pytest.fail, parallel=1)
    run.apply(application.planned("shop", [service("api"), service("backend")], False), None)
    assert run.result["created"] == ["shop_api", "shop_backend"]
