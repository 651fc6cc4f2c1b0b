"""Day two of the lab's applications. It adds Neo4j to the lab, and runs only when it is named: pytest -s tests/e2e/application_operations.py"""

from __future__ import annotations

import json
import subprocess
import sys
import uuid

import pytest
import yaml

from tests.e2e.application_faults import load
from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import eventually
from tests.e2e.under_load import LAB, play, wait_until_healthy
from tests.tools.e2e import RECAP, captured

HOST = "node-3"
IMAGE = "registry.service.consul:5000/{{ lookup('sutazai.platform.agent_image') }}"
DOCKERFILE = "ARG BASE\nFROM $$BASE\nCOPY . /srv\nRUN python -c 'print(6 * 7)' > /tmp/built\n"
GRAPH = {
    "name": "graph",
    "allow": {"controller_paths": [str(LAB.project / "files")], "shared_stores": ["neo4j"]},
    "services": {
        "api": {
            "build": {"context": "../files/applications/api", "dockerfile_inline": DOCKERFILE, "args": {"BASE": IMAGE}},
            "command": "python /srv/api.py",
            "environment": {"NEO4J_PASSWORD": "{{ neo4j_password }}"},
            "ports": [8080],
        },
        "busy": {
            "image": IMAGE,
            "command": ["python", "-c", "while True: pass"],
            "stop_grace_period": "1s",
            "deploy": {"resources": {"limits": {"cpus": "0.05"}}},
        },
        "neo4j": {"image": "neo4j:5", "environment": {"NEO4J_AUTH": "neo4j/{{ neo4j_password }}"}},
    },
    "scaling": {
        "busy": {
            "min_replicas": 1,
            "max_replicas": 2,
            "metrics": [{"type": "cpu", "target": 50, "scale_up_threshold": 60, "scale_down_threshold": 10}],
        }
    },
}


@pytest.fixture
def manager(platform):
    return platform.nodes[HOST]


def set_application(application: dict) -> None:
    path = LAB.group_vars / "applications.yml"
    kept = [each for each in yaml.safe_load(path.read_text())["applications"] if each["name"] != application["name"]]
    path.write_text(yaml.safe_dump({"applications": [*kept, application]}))


def replicas(manager, service: str) -> str:
    return manager.run(f"docker service ls --filter name={service} --format '{{{{.Replicas}}}}'").strip()


def test_check_mode_reports_only_a_change_and_does_not_make_it(manager):
    def changes(*arguments: str) -> int:
        result = captured("applications.yml", "--check", "--diff", *arguments)
        assert result.returncode == 0, result.stdout[-3000:]
        assert "example-only" not in result.stdout
        return sum(int(changed) for _host, changed, *_rest in RECAP.findall(result.stdout))

    play("applications.yml", "--tags=application_services")  # other tests leave another release
    assert changes() == 0
    assert changes("--tags=application_services", "-e", "lab_shop_release=preview") > 0
    assert "preview" not in manager.run("docker service inspect shop_api")


def test_one_command_prints_the_logs_of_a_service():
    text = uuid.uuid4().hex
    with load() as requests:
        requests.edge.request("GET", f"/apps/shop/api/{text}")
    result = captured("application_logs.yml", "-e", "application=shop", "-e", "service=api")
    assert text in result.stdout


def test_a_failed_update_is_rolled_back_and_fails_no_request():
    with load() as requests:
        result = captured("applications.yml", "--tags=application_services", "-e", "lab_shop_release=broken")
        requests.wait_for(20)
    print(f"\nfailed update: {requests}")
    assert result.returncode != 0 and "shop_api" in result.stdout.rpartition("TASK [")[2]
    assert (requests.failed, set(requests.releases)) == ([], {"1"})


@pytest.mark.parametrize(
    "operation",
    [
        ("rolling_restart.yml", "-e", "rolling_restart_component=application_redis"),
        (
            "rolling_reboot.yml",
            f"--limit=localhost,{HOST}",
            "-e",
            "rolling_reboot_when=always rolling_reboot_updates=none",
        ),
    ],
    ids=["redis", "reboot"],
)
def test_a_planned_restart_fails_no_request_and_keeps_the_data(operation):
    before, after = uuid.uuid4().hex, uuid.uuid4().hex
    with load() as requests:
        assert requests.edge.request("GET", f"/apps/shop/api/redis_client/{before}")[0] == 200
        play(*operation)
        requests.wait_for(20)
    print(f"\n{operation[0]}: {requests}")
    assert requests.failed == []
    status, body = requests.edge.request("GET", f"/apps/shop/api/redis_client/{after}")
    assert status == 200 and before in json.loads(body)["seen"]
    wait_until_healthy()


@pytest.fixture(scope="module")
def graph():
    path = LAB.inventory / "hosts.yml"
    hosts = yaml.safe_load(path.read_text())
    hosts["all"]["children"]["neo4j"] = {"hosts": {HOST: None}, "vars": {"neo4j_heap_mb": 384, "neo4j_cache_mb": 32}}
    path.write_text(yaml.safe_dump(hosts, sort_keys=False))
    set_application(GRAPH)
    subprocess.run(["env", "SIZE=small", sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, check=True)
    play("site.yml")


def test_a_built_image_runs_the_neo4j_driver_before_and_after_a_crash_of_the_server(graph, manager):
    def works() -> bool:
        text = uuid.uuid4().hex
        return requests.edge.request("GET", f"/apps/graph/api/neo4j_client/{text}") == (200, json.dumps({"text": text}))

    with load() as requests:
        eventually(works, "the Neo4j driver", 60)
    manager.run("systemctl kill --signal=KILL neo4j")
    assert not works()
    eventually(works, "the Neo4j driver after the crash")


def test_the_autoscaler_adds_a_replica_and_the_next_run_keeps_it(graph, manager):
    eventually(lambda: replicas(manager, "graph_busy") == "2/2", "a second replica")
    play("applications.yml", "--tags=application_services")
    assert replicas(manager, "graph_busy") == "2/2"


def test_removal_leaves_no_service_or_network(graph, manager):
    set_application({"name": "graph", "state": "absent", "delete_data": True})
    play("applications.yml")
    assert replicas(manager, "graph_") == ""
    assert "graph_" not in manager.run("docker network ls")
    assert replicas(manager, "shop_api") == "2/2"
    play("gateway.yml")  # removes the route, which would fail the gateways' check in later tests
