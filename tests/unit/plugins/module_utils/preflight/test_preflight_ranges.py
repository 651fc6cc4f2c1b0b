"""Preflight's general rules about numbers."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import pairs
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import Host, Inventory

from tests.unit.plugins.module_utils.preflight.test_preflight_messages import run, sound


def test_a_number_that_its_unit_rules_out_is_reported(tmp_path):
    files = sound()
    files.variables.update(redis_form_timeout_seconds=-5, redis_memory_percent=101, redis_client_timeout_seconds=0)
    files.variables["consul_memory_max_bytes"] = -1
    problems, warnings = run(files, tmp_path)
    assert "consul_memory_max_bytes is -1, which is negative." in [each.what for each in warnings]
    assert sorted(each.what for each in problems if ", which is" in each.what) == [
        "redis_form_timeout_seconds is -5, which is negative.",
        "redis_memory_percent is 101, which is more than 100 %.",
    ]


@pytest.mark.parametrize(("other", "warnings"), [("10", []), (0, [True]), (20, [True])])
def test_the_swarm_has_one_heartbeat_interval(other, warnings):
    values = {"a": 10, "b": other}
    hosts = {name: Host(name, roles=("swarm",), values={"swarm_heartbeat_seconds": values[name]}) for name in values}
    assert [each.warning for each in pairs.heartbeats(Inventory({**hosts, "c": Host("c")}))] == warnings
