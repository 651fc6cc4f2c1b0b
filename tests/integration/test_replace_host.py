"""playbooks/replace_host.yml over stand-ins: every check precedes the first removal."""

from __future__ import annotations

import pytest

from tests.integration.noting_roles import Platform

HOSTS = ["node-1", "node-2", "node-3"]
MODULE = """
import json, os
from ansible.module_utils import basic

given = basic._load_params()
module = basic.AnsibleModule({key: {"type": "raw"} for key in given if key[0] != "_"}, supports_check_mode=True)
if "action" in given:
    with open(os.environ["LOG"], "a") as file:
        print(given["action"], *given["arguments"]["addresses"], file=file)
result = {"changed": False, "members": {"alive": []}, "local": {"state": "inactive"}, "healthy": True, "problems": []}
result["nodes"] = [{"hostname": "node-1", "address": "old"}, {"hostname": "node-1", "address": "at-node-2"}]
with open(os.environ["STATE"]) as file:
    module.exit_json(**result | json.load(file))
"""


@pytest.fixture
def platform(tmp_path):
    platform = Platform(
        tmp_path,
        "replace_host",
        dict.fromkeys(("consul_servers", "swarm_managers", "application_redis"), HOSTS),
        dict.fromkeys(("clustered_service", "consul_cluster_info", "swarm_info", "recovery_step"), MODULE),
        applications=[{"name": "shop"}],
        platform_address="at-{{ inventory_hostname }}",
        platform_consul_management_token="token",
    )

    def check(name):
        return [{"ansible.builtin.fail": {"msg": f"{name} failed"}, "when": f"broken | default('') == '{name}'"}]

    platform.write("playbooks/preflight.yml", [{"hosts": "all", "tasks": check("preflight")}])
    platform.write("site.yml", [{"hosts": "node-1", "tasks": [platform.note("site")]}])
    platform.write("roles/application_redis/tasks/spare.yml", check("redis"))
    platform.write("roles/consul/tasks/verify.yml", check("consul"))
    platform.write("roles/consul/tasks/scale_in.yml", [platform.note("consul") | {"run_once": True}])
    return platform


@pytest.mark.parametrize(("state", "removed"), [("inactive", ["forget at-node-1 old"]), ("active", [])])
def test_the_old_swarm_node_is_removed_unless_the_machine_has_joined(platform, state, removed):
    done = platform.run({"local": {"state": state}}, replace_host="node-1")
    assert platform.noted() == ["consul", *removed, "site"], done.stdout + done.stderr


@pytest.mark.parametrize(
    ("state", "option", "message"),
    [
        ({}, "--limit=node-1", "needs node-2, node-3"),
        ({}, "--extra-vars=broken=preflight", "preflight failed"),
        ({}, "--extra-vars=broken=redis", "redis failed"),
        ({"healthy": False}, "--limit=all", "run sutazai.platform.recover"),
    ],
)
def test_a_failed_check_removes_nothing(platform, state, option, message):
    done = platform.run(state, option, replace_host="node-1")
    assert message in " ".join(done.stdout.split())
    assert platform.noted() == []
