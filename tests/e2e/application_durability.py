"""Kills each host under the example's durable jobs.

It adds an application to the lab, and runs only when it is named: pytest -s tests/e2e/application_durability.py
"""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
import time
import uuid
from collections import Counter

import pytest

from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import Edge, eventually
from tests.e2e.small_lab import HOSTS, IMAGE, LAB, clients, killed, play, set_application, wait_until_settled
from tests.e2e.test_applications import containers

JOBS_PER_KILL = (67, 67, 66)
PROMPTS = 10  # each takes two steps
SERVICES = ("durable_worker", "durable_receiver")
APPLICATION = {
    "name": "durable",
    "compose_file": ["files/durable/compose.yml", "files/durable/override.yml"],
    "variables": {
        "PYTHON_IMAGE": IMAGE,
        "DB_PASSWORD": "example-only",
        "MODEL": "unused",
        "RECEIVER_URL": "http://receiver:8080/result",
    },
    "ignore": {"worker": ["build"]},
    "postgresql": {"max_connections": 36},
}


def copy_files() -> None:
    target = LAB.project / "files/durable"
    for source in ("examples/durable_jobs", "tests/e2e/durability"):
        shutil.copytree(CHECKOUT / source, target, dirs_exist_ok=True)
    if not (target / "libraries").exists():
        install = [
            sys.executable,
            "-m",
            "pip",
            "install",
            "--quiet",
            "--no-deps",
            "--no-compile",
            "--python-version=3.13",
        ]
        subprocess.run([*install, "--target=libraries", "--requirement=libraries.txt"], cwd=target, check=True)


@pytest.fixture(scope="module")
def deployed(platform) -> Edge:
    copy_files()
    set_application(APPLICATION)
    play("site.yml")
    return clients(timeout_seconds=10).edge


class Jobs:
    def __init__(self, edge: Edge, number: int) -> None:
        self.edge, self.run = edge, uuid.uuid4().hex
        self.prompts = {uuid.uuid4(): [f"{self.run}-{job}-{step}" for step in range(PROMPTS)] for job in range(number)}

    def call(self, method: str, path: str, body: object = None):
        deadline = time.monotonic() + 300
        while True:
            code, text = self.edge.request(
                method, f"/apps/durable/{path}", body, **{"Content-Type": "application/json"}
            )
            if code in (200, 202):
                return json.loads(text)
            assert time.monotonic() < deadline, f"{method} {path} still returns {code} {text[:200]}"
            time.sleep(1)

    def state(self, job: uuid.UUID) -> dict:
        return self.call("GET", f"worker/jobs/{job}")

    def start(self, slot: str) -> None:
        """Returns while the slot runs a job."""
        for job, prompts in self.prompts.items():
            self.call("PUT", f"worker/jobs/{job}", prompts)
        running = {"status": "PENDING", "slot": slot, "attempts": 1}
        eventually(lambda: running in map(self.state, reversed(self.prompts)), f"a job in slot {slot}")
        time.sleep(2)  # for its first effect

    def finish(self) -> Counter[str]:
        for job in self.prompts:
            eventually(lambda job=job: self.state(job)["status"] not in ("ENQUEUED", "PENDING"), f"job {job}", 900)
        states, effects = list(map(self.state, self.prompts)), self.call("GET", f"receiver/{self.run}")
        assert {state["status"] for state in states} == {"SUCCESS"}
        expected = sorted(prompt for prompts in self.prompts.values() for prompt in prompts)
        generated, delivered = (
            sorted((prompt, response) for path, prompt, response, _deliveries in effects if path == wanted)
            for wanted in ("/model", "/result")
        )
        assert [prompt for prompt, _response in generated] == expected
        assert delivered == generated
        resumed = sum(state["attempts"] > 1 for state in states)
        assert resumed, "The kill interrupted no job."
        repeated = sum(deliveries - 1 for *_effect, deliveries in effects)
        return Counter(jobs=len(states), resumed_jobs=resumed, effects=len(effects), repeated_requests=repeated)


def replicas(manager, service: str) -> str:
    return manager.run(f"docker service ls --filter name={service} --format '{{{{.Replicas}}}}'").strip()


def container_on(platform, node, service: str) -> str:
    """Swarm moves no task to a host that has returned, unless the service is updated."""

    def local() -> list[str]:
        return [container for each, container in containers(platform, service) if each is node]

    def settled() -> bool:
        update = node.run(f"docker service inspect --format '{{{{json .UpdateStatus}}}}' {service}")
        return "updating" not in update and replicas(node, service) == "3/3"

    eventually(settled, f"all replicas of {service}")
    if not local():
        node.run(f"docker service update --force --detach {service}")
        eventually(lambda: local() and settled(), f"a replica of {service} on {node.name}", 600)
    return local()[0]


def test_killed_hosts_lose_no_job(platform, deployed):
    for host, number in zip(HOSTS, JOBS_PER_KILL, strict=True):
        wait_until_settled()
        node, jobs = platform.nodes[host], Jobs(deployed, number)
        worker, _receiver = (container_on(platform, node, service) for service in SERVICES)
        jobs.start(slot=node.run(f"docker exec {worker} printenv SUTAZAI_SLOT").strip())
        with killed(host):
            print(f"\n{host}: {dict(jobs.finish())}")
