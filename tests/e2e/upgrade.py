"""Installs the release f2d8f8c and upgrades it to HEAD while clients write. It runs only when it is named: pytest -s tests/e2e/upgrade.py

No other lab may be up. The upgrade changes Docker's settings, so it also shows that site.yml restarts the agent hosts safely.
The platform has API keys, and one agent has a backlog of tasks during the whole upgrade.
"""

from __future__ import annotations

import dataclasses
import json
import os
import secrets
import shutil
import subprocess
import uuid

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.failover.targets import NotAcknowledged

from lab import converge, inventory, settings
from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import RETRY_AFTER_SECONDS, Edge, Ledger, eventually
from tests.paced import Paced, require

RELEASE = "f2d8f8c"
REQUEST_PATH = "tests/e2e/platform_hosts.yml"
VIP_INDEX = 60
KEY, OTHER_KEY = secrets.token_hex(32), secrets.token_hex(32)
TENANT, OTHER_TENANT = 7, 42
QUEUED = 20


def output(*command: object) -> str:
    return subprocess.run([str(word) for word in command], check=True, capture_output=True, text=True).stdout.strip()


def make(lab: settings.Settings, target: str) -> None:
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "SIZE"))}
    subprocess.run(
        ["make", target], cwd=lab.checkout, env={**environment, "LAB_MORE_HOSTS": ",".join(lab.more_hosts)}, check=True
    )


@pytest.fixture
def lab(tmp_path, request):
    output("git", "clone", CHECKOUT, tmp_path / "clone")
    output("git", "-C", tmp_path / "clone", "checkout", RELEASE)
    hosts = yaml.safe_load((tmp_path / "clone" / REQUEST_PATH).read_text())
    hosts["all"]["vars"]["celery_inference_service_seconds"] = 0.5
    hosts["all"]["children"]["gateways"]["vars"]["gateway_routes"]["consumers"] = [
        {"name": "ledger", "keys": [KEY], "tenants": [TENANT]},
        {"name": "other", "keys": [OTHER_KEY], "tenants": [OTHER_TENANT]},
    ]
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(hosts))
    lab = dataclasses.replace(settings.load(tmp_path / "clone"), size="full", more_hosts=(str(tmp_path / "hosts.yml"),))
    yield lab
    if not (request.session.testsfailed and os.environ.get("KEEP")):
        make(lab, "lab-down")


def clients(lab: settings.Settings) -> Ledger:
    passwords, ca_file = yaml.safe_load(lab.secrets_file.read_text()), str(lab.state / "pki" / "ca.crt")
    members = [lab.address(host.index) for host in inventory.load(*lab.host_files) if "postgresql" in host.groups]
    edge = Edge(lab.address(VIP_INDEX), ca_file, key=KEY, timeout_seconds=60)
    return Ledger(edge, members, passwords)


def result(edge: Edge, task_id: str) -> dict:
    status, body = edge.request("GET", f"/v1/tasks/{task_id}")
    return json.loads(body) if status == 200 else {"status": status}


class Backlog(Paced):
    """Keeps tasks of one agent queued, so that the new workers inherit messages."""

    def __init__(self, edge: Edge) -> None:
        super().__init__(self.submit, 0.25, repeat=True)
        self.edge = edge
        self.task_ids: dict[int, str] = {}
        self.failed: list[object] = []

    @property
    def accepted(self) -> list[str]:
        return [self.task_ids[number] for number in self.acknowledged]

    def submit(self, number: int) -> None:
        require(number < QUEUED or result(self.edge, self.task_ids[number - QUEUED])["status"] == "done", "still full")
        task_id = self.task_ids[number] = str(uuid.uuid4())
        task = {"task_id": task_id, "tenant_id": TENANT, "agent_id": "backlog", "prompt": task_id}
        for _attempt in range(2):
            response = self.edge.request("POST", "/v1/tasks", task, Prefer="respond-async")
            if response[0] == 202:
                return
            self.stopping.wait(RETRY_AFTER_SECONDS)
        self.failed.append(response)
        raise NotAcknowledged(response)


def docker_start_times(lab: settings.Settings) -> set[str]:
    show = ("systemctl", "show", "--value", "--property=ExecMainStartTimestampMonotonic", "docker")
    return {output("docker", "exec", lab.container(host), *show) for host in ("agent-1", "agent-2")}


def upgrade(lab: settings.Settings) -> None:
    """Keeps the release's inventory and secrets, except for the generated versions and checksums."""
    released = shutil.copytree(lab.inventory, lab.directory / "released")
    output("git", "-C", lab.checkout, "checkout", "-")  # the commit that was HEAD when the test started
    make(lab, "lab-hosts")
    shutil.copy(lab.generated_file, released / "group_vars/all")
    shutil.rmtree(lab.inventory)
    released.rename(lab.inventory)
    environment = os.environ | converge.environment(lab)
    subprocess.run(converge.command(lab, "site.yml"), cwd=lab.checkout, env=environment, check=True)


def test_an_upgrade_from_the_released_commit_fails_no_request(lab):
    try:
        make(lab, "lab")
    except subprocess.CalledProcessError:  # f2d8f8c fails if pgBackRest holds its lock while the stanza is created
        make(lab, "lab")
    before = docker_start_times(lab)
    with clients(lab) as ledger, Backlog(ledger.edge) as backlog:
        ledger.wait_for_service()
        upgrade(lab)
        ledger.wait_for_service()
    eventually(lambda: result(ledger.edge, backlog.accepted[-1])["status"] == "done", "the end of the backlog")
    print(f"\nupgrade from {RELEASE}: {ledger.figures()}; {len(backlog.accepted)} tasks in the backlog")
    assert ledger.losses() == {}
    assert ledger.failed == backlog.failed == []
    assert [task_id for task_id in backlog.accepted if result(ledger.edge, task_id).get("output") != task_id] == []
    assert result(dataclasses.replace(ledger.edge, key=OTHER_KEY), backlog.accepted[0])["status"] == "pending"
    assert before.isdisjoint(docker_start_times(lab))
