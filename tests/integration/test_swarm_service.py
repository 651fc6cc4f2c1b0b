"""How swarm_service handles settings that a kernel or a Docker version lacks."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import has_ipvs

from tests.integration.modules import run_module
from tests.integration.swarm_engine import Swarm, serving
from tests.integration.test_registry_login import Engine
from tests.integration.test_registry_login import serving as serving_services


@pytest.mark.skipif(has_ipvs(), reason="this kernel has IPVS")
@pytest.mark.parametrize("check", [False, True])
def test_without_ipvs_a_virtual_address_is_refused(tmp_path, check):
    swarm = Swarm(1, 0)
    with serving(swarm, tmp_path / "docker.sock") as socket:
        service = {"socket": socket, "name": "web", "image": "sha256:1", "ports": [{"target": 80, "mode": "ingress"}]}
        done = run_module("swarm_service", {**service, "endpoint_mode": "vip"}, check)
    assert done["failed"]
    assert "has no IPVS, which is required by endpoint_mode (vip) and the mode of port 80 (ingress)" in done["msg"]
    assert swarm.requests == []


@pytest.mark.parametrize(("docker", "privileges"), [("26.1.5+dfsg1", {"NoNewPrivileges": True}), ("20.10.24", None)])
def test_newer_settings_are_sent_only_if_every_node_keeps_them(tmp_path, docker, privileges):
    class Manager(Engine):
        def answer(self, method, url, header, body):
            if url.endswith("/nodes"):
                return 200, [{"Description": {"Hostname": "node-1", "Engine": {"EngineVersion": docker}}}]
            assert url == "/version" or url.startswith("/v1.45/"), "API 1.41 drops the setting"
            return super().answer(method, url.removeprefix("/v1.45"), header, body)

    manager = Manager()
    with serving_services(manager, tmp_path / "docker.sock") as socket:
        service = {"socket": socket, "name": "web", "image": "sha256:1", "no_new_privileges": True}
        agent = yaml.safe_load((Path(__file__).parents[2] / "roles/agent/vars/main.yml").read_text())
        service["healthcheck"] = agent["__agent_healthcheck"]
        done, again = run_module("swarm_service", service), run_module("swarm_service", service)
    assert (done["changed"], again["changed"]) == (True, False)
    assert manager.service["Spec"]["TaskTemplate"]["ContainerSpec"]["Privileges"] == privileges
    assert ("older than version 25 on node-1" in str(again.get("warnings"))) == (privileges is None)
    check = manager.service["Spec"]["TaskTemplate"]["ContainerSpec"]["Healthcheck"]
    timing = check.get("StartInterval", 0) / 10**9, check["Interval"] / 10**9, check["Retries"]
    assert timing == ((3, 15, 3) if privileges else (0, 5, 4))
