"""The application modules, run against a simulated Docker daemon."""

from __future__ import annotations

import re

import pytest

from tests.integration.modules import run_module
from tests.integration.swarm_engine import serving
from tests.unit.plugins.module_utils.swarm.test_application_deployment import Swarm, service


class Daemon(Swarm):
    def __init__(self) -> None:
        super().__init__()
        owners = {
            "shop_data": {"sutazai.application": "shop"},
            "blog_data": {"sutazai.application": "blog"},
            "own": None,
        }
        self.volumes = {name: {"Name": name, "Labels": labels} for name, labels in owners.items()}

    def answer(self, method, path, query, body):
        path = re.sub(r"^/v1\.\d+", "", path)
        fixed = {
            "/version": {"ApiVersion": "1.45"},
            "/info": {"Swarm": {"LocalNodeState": "active"}},
            "/volumes": {"Volumes": list(self.volumes.values())},
        }
        if path in fixed:
            return 200, fixed[path]
        return 200, self.get(f"{path}?{query}") if method == "GET" else self.request(method, path, body)


@pytest.fixture
def daemon(tmp_path):
    daemon = Daemon()
    with serving(daemon, tmp_path / "docker.sock") as daemon.socket:
        yield daemon


def test_a_failed_job_fails_the_module_and_the_health_check(daemon):
    shop = {"socket": daemon.socket, "name": "shop"}
    services = [service("migrate", mode="job", image="broken", environment={"X": "hunter2"})]
    done = run_module("application_services", {**shop, "services": services})
    assert done["failed"] and done["changed"]
    assert "The job shop_migrate failed" in done["msg"] and "hunter2" not in str(done)
    found = run_module("application_services_info", shop)
    assert found["problems"] == ["shop_migrate: the job failed; a: non-zero exit (3)"]
    assert run_module("application_services", {**shop, "state": "absent"})["removed"] == ["shop_migrate"]


@pytest.mark.parametrize(("check", "left"), [(True, {"shop_data", "blog_data", "own"}), (False, {"blog_data", "own"})])
def test_only_the_volumes_of_the_named_applications_are_deleted(daemon, check, left):
    done = run_module("application_volumes", {"socket": daemon.socket, "names": ["shop"]}, check)
    assert (done["removed"], set(daemon.volumes)) == (["shop_data"], left)


def test_the_swarms_health_check_warns_about_an_unlisted_application(daemon):
    daemon.nodes[0]["Spec"]["Labels"] = {"prepared.sutazai.shop": "true", "prepared.sutazai.blog": "true"}
    members = [{"hostname": "a", "address": "10.0.0.1", "role": "manager"}]
    found = run_module("swarm_info", {"socket": daemon.socket, "members": members, "applications": ["blog"]})
    assert [message.split(",")[0] for message in found["unlisted"]] == ["The application shop is deployed"]
    assert "shop is deployed" in str(found["warnings"])
