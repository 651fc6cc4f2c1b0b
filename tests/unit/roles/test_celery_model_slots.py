"""How the role celery sizes a pool from the slots of the model servers."""

from __future__ import annotations

import base64
from typing import Any

import pytest
from ansible.errors import AnsibleError

from tests.unit.roles.rendering import Role

INVENTORY = {
    "inventory_hostname": "agent-1",
    "groups": {"agents": ["agent-1", "agent-2"], "ollama": ["model-1", "model-2"], "llama_server": ["model-2"]},
    "hostvars": {"model-1": {"platform_address": "10.20.0.1"}, "model-2": {"platform_address": "fd00::2"}},
    "celery_inference_backend": "http",
    "celery_queues": [{"name": "inference", "routing_key": "ai.inference", "priority": 10}],
    "celery_routes": {"ai.*": "inference"},
    "celery_partitions": 0,
}
POOL = {"name": "inference", "queues": ["inference"], "concurrency": 2, "concurrency_max": 8}


def concurrency(responses: list[str | None], pool: dict[str, Any] | None = None, **variables: Any) -> tuple[int, int]:
    """The pool's lower and upper limit. None stands for a host that does not respond."""
    variables["__celery_slots"] = {"results": [{} if text is None else {"content": text} for text in responses]}
    pools = [POOL | {"follow_model_slots": True} | (pool or {})]
    (worker,) = Role("celery", INVENTORY, celery_pools=pools, **variables).value("__celery_workers")
    assert worker["concurrency"] == worker["tasks_least"]
    return worker["tasks_least"], worker["tasks_most"]


@pytest.mark.parametrize(
    ("responses", "expected"),
    [
        (["1", "1"], (2, 8)),
        (["4", "3"], (5, 8)),
        (["16", "16"], (17, 18)),
        (["16", None], (17, 18)),
        (["16", "<html>404 Not Found</html>"], (17, 18)),
        ([None, None], (2, 8)),
        (["100", "100"], (32, 33)),
    ],
)
def test_each_host_gets_its_share_of_the_slots_plus_one(responses, expected):
    assert concurrency(responses) == expected


@pytest.mark.parametrize(
    ("pool", "expected"),
    [
        ({"follow_model_slots": False}, (2, 8)),
        ({"concurrency_max": 2}, (17, 17)),
        ({"memory_max_bytes": 1000 << 20, "memory_per_child_bytes": 100 << 20}, (8, 9)),
        ({"memory_max_bytes": 128 << 20}, (2, 8)),
    ],
)
def test_the_settings_of_the_pool_still_apply(pool, expected):
    assert concurrency(["16", "16"], pool) == expected


def test_the_deployed_concurrency_stays_if_no_model_host_responds():
    content = base64.b64encode(b"Environment=CELERY_QUEUES=inference CELERY_CONCURRENCY=17\n").decode()
    deployed = {"__celery_deployed": {"results": [{"item": "inference", "content": content}]}}
    assert concurrency([None, None], **deployed) == concurrency(["16", "16"])


def test_the_slots_of_an_external_server_come_from_a_variable():
    assert concurrency([], celery_model_slots=10) == (6, 8)


def test_a_partition_pool_cannot_follow_the_slots():
    with pytest.raises(AnsibleError, match="both partitions and follow_model_slots"):
        concurrency([], {"queues": [], "partitions": True, "concurrency": 1})
