"""What the role celery writes: its units pass systemd's own check, secrets are in no file that others read."""

from __future__ import annotations

import base64
import json

import pytest
from ansible.errors import AnsibleError

from tests.unit.roles.rendering import Role, by_path, complaints
from tests.unit.roles.role_checks import errors

INVENTORY = {
    "inventory_hostname": "agent-2",
    "groups": {"agents": ["agent-1", "agent-2", "agent-3"], "rabbitmq": ["mq-1", "mq-2"], "redis": ["redis-1"]},
    "hostvars": {name: {"platform_address": f"10.20.0.{n}"} for n, name in enumerate(("mq-1", "mq-2", "redis-1"), 21)},
    "celery_rabbitmq_password": "of-rabbitmq",
    "celery_redis_password": "of-redis",
    "celery_inference_backend": "echo",
}
LIMITED = [
    {
        "name": "all",
        "queues": ["inference"],
        "concurrency": 3,
        "memory_max_bytes": 900 << 20,
        "memory_per_child_bytes": 200 << 20,
    }
]
ONE = {
    "celery_queues": [{"name": "inference", "routing_key": "ai.inference", "priority": 10}],
    "celery_routes": {"ai.*": "inference"},
}


def role(**variables) -> Role:
    return Role("celery", INVENTORY, **variables)


def test_the_defaults_pass_the_roles_own_preflight():
    assert errors(role()) == []
    assert errors(role(celery_inference_backend="http", celery_inference_model="llama")) == []


@pytest.mark.parametrize(
    "wrong",
    [
        {"celery_inference_backend": "http"},
        {"celery_inference_timeout_seconds": 900},
        {"celery_time_limit_seconds": 0},
        {"celery_deliveries": 0},
        {"celery_rabbitmq_nodes": []},
    ],
)
def test_settings_that_cannot_work_are_refused(wrong):
    assert errors(role(**wrong))


def test_a_route_to_nowhere_is_refused_with_what_is_wrong():
    with pytest.raises(AnsibleError, match="routed to the queue inferense, which is not declared"):
        errors(role(celery_routes={"ai.*": "inferense"}))


def test_secrets_are_in_files_of_the_workers_only():
    files = by_path(role().value("__celery_files"))
    holding = {path for path, entry in files.items() if "of-r" in entry.get("content", "")}
    assert holding == {"/etc/sutazai/celery/rabbitmq.password", "/etc/sutazai/celery/redis.password"}
    assert {(files[path]["owner"], files[path]["mode"]) for path in holding} == {("celery", "0600")}


@pytest.mark.parametrize("more", [{}, {**ONE, "celery_pools": LIMITED, "celery_partitions": 0}])
def test_systemd_takes_the_units(tmp_path, more):
    made = role(**more)
    units = {
        "celery-worker@.service": by_path(made.value("__celery_files"))["/etc/systemd/system/celery-worker@.service"][
            "content"
        ]
    }
    drop_ins = [entry for entry in made.value("__celery_drop_ins") if entry.get("content")]
    units |= {entry["path"].removeprefix("/etc/systemd/system/"): entry["content"] for entry in drop_ins}
    assert len(drop_ins) == len(made.value("__celery_workers"))
    verified = [f"celery-worker@{name}.service" for name in made.value("__celery_names")]
    for name in verified:
        units[name] = (
            units["celery-worker@.service"].replace("User=celery", "User=root").replace("Group=celery", "Group=root")
        )
    assert complaints(tmp_path, units, verified) == ""
    assert complaints(
        tmp_path, {"wrong.service": "[Service]\nExecStart=/bin/true\nMemoryMax=lots\n"}, ["wrong.service"]
    )


def test_the_history_is_deleted_only_on_request():
    kept = {
        "groups": {**INVENTORY["groups"], "postgresql": ["pg-1", "pg-2"]},
        "hostvars": {
            **INVENTORY["hostvars"],
            "pg-1": {"platform_address": "10.20.0.41"},
            "pg-2": {"platform_address": "10.20.0.42"},
        },
        "celery_history_password": "of-history",
    }
    made = role(**kept)
    assert errors(made) == []
    settings = by_path(made.value("__celery_files"))["/etc/sutazai/celery/settings.env"]["content"]
    assert "of-history" not in settings
    (unit,) = [
        entry["content"]
        for entry in made.value("__celery_drop_ins")
        if "@history" in entry["path"] and "content" in entry
    ]
    assert "RETENTION" not in unit
    limited = role(**kept, celery_history_retention_days=90).value("__celery_drop_ins")
    assert any("SUTAZAI_HISTORY_RETENTION_DAYS=90\n" in entry.get("content", "") for entry in limited)
    assert errors(role(**kept, celery_history_retention_days=-1))
    disks = {"results": [{"stdout": "8000"}, {"unreachable": True}, {"stdout": "3000"}]}
    limited = role(**kept, celery_history_max_disk_percent=4, __celery_database_disks=disks).value("__celery_drop_ins")
    assert any("SUTAZAI_HISTORY_MAX_BYTES=120\n" in entry.get("content", "") for entry in limited)
    assert "MAX_BYTES" not in unit
    taken = [*made.value("celery_pools"), {"name": "history", "queues": ["extra"]}]
    queues = [*made.value("celery_queues"), {"name": "extra", "routing_key": "extra", "priority": 1}]
    assert errors(role(**kept, celery_pools=taken, celery_queues=queues))


def test_a_unit_stops_after_the_longest_task():
    unit = by_path(role(celery_time_limit_seconds=1000).value("__celery_files"))[
        "/etc/systemd/system/celery-worker@.service"
    ]["content"]
    assert "TimeoutStopSec=1045\n" in unit and "KillMode=mixed\n" in unit
    assert "-n %i-${INVOCATION_ID}@%H" in unit


MEMORY = {
    "groups": {**INVENTORY["groups"], "chroma": ["memory-2", "memory-1"], "chroma_removed": ["memory-3", "memory-1"]},
    "hostvars": {
        **INVENTORY["hostvars"],
        **{f"memory-{number}": {"platform_address": f"10.20.0.9{number}"} for number in (1, 2, 3)},
    },
}


def test_workers_know_the_memorys_shards_in_the_inventorys_order():
    def settings(**variables) -> dict[str, str]:
        text = by_path(Role("celery", {**INVENTORY, **variables}).value("__celery_files"))[
            "/etc/sutazai/celery/settings.env"
        ]["content"]
        return dict(line.split("=", 1) for line in text.splitlines() if line.startswith("SUTAZAI_MEMORY_"))

    assert settings() == {}
    found = settings(**MEMORY)
    shards = json.loads(found["SUTAZAI_MEMORY_SHARDS"].strip("'"))
    assert list(shards.items()) == [("memory-2", "https://10.20.0.92:8020"), ("memory-1", "https://10.20.0.91:8020")]
    assert json.loads(found["SUTAZAI_MEMORY_LEAVING"].strip("'")) == {"memory-3": "https://10.20.0.93:8020"}
    assert (found["SUTAZAI_MEMORY_RULE"], found["SUTAZAI_MEMORY_CERT_FILE"]) == (
        "rendezvous",
        "/etc/sutazai/pki/host.crt",
    )


@pytest.mark.parametrize(
    ("known", "passes"),
    [
        ('{"memory-1": "https://10.20.0.91:8020", "memory-3": "https://10.20.0.93:8020"}', True),
        ('{"memory-1": "https://10.20.0.91:8020", "memory-4": "https://10.20.0.94:8020"}', False),
        ("", True),
    ],
)
def test_workers_forget_no_shard_that_may_have_something(known, passes):
    """One that is in chroma_removed is emptied first."""
    text = (
        f"SUTAZAI_X=1\nSUTAZAI_MEMORY_SHARDS='{known}'\nSUTAZAI_MEMORY_LEAVING='{{}}'\n" if known else "SUTAZAI_X=1\n"
    )
    former = {"__celery_former_settings": {"content": base64.b64encode(text.encode()).decode()}}
    checked = Role("celery", {**INVENTORY, **MEMORY, **former})
    assert (errors(checked, "memory.yml") == []) is passes
