"""What the role redis writes."""

from __future__ import annotations

import base64
import hashlib
import os
import subprocess

import pytest

from tests.odd_passwords import ODD
from tests.unit.roles.rendering import Role
from tests.unit.roles.role_tasks import tasks_with

INVENTORY = {
    "inventory_hostname": "redis-1",
    "groups": {"redis": ["redis-1", "redis-2", "redis-3"]},
    "platform_address": "10.20.0.31",
}


def test_redis_takes_less_memory_on_a_shared_host():
    def percent(*groups):
        return Role("redis", INVENTORY, group_names=list(groups)).value("redis_memory_percent")

    assert percent("redis") == 60
    assert 0 < percent("redis", "rabbitmq", "postgresql", "agents") < 30


@pytest.mark.parametrize(("hosts", "replicas"), [(1, 0), (3, 1), (5, 1)])
def test_only_a_single_host_writes_without_a_replica(hosts, replicas):
    role = Role("redis", INVENTORY, redis_mode="sentinel", redis_members=[f"redis-{n}" for n in range(hosts)])
    assert role.value("redis_min_replicas_to_write") == replicas


@pytest.mark.parametrize(
    ("server", "sentinel", "waits"),
    [
        ("port 0", "sentinel known-replica redis 10.20.0.32 6379", True),
        ("replicaof 10.20.0.32 6379", "sentinel known-replica redis 10.20.0.31 6379", False),
        ("port 0", "sentinel monitor redis 10.20.0.31 6379 1", False),
    ],
    ids=["master", "replica", "single host"],
)
def test_after_a_boot_a_former_master_lets_a_replica_take_over(tmp_path, server, sentinel, waits):
    files = {"__redis_running": str(tmp_path / "server"), "__redis_sentinel_running": str(tmp_path / "sentinel")}
    script = Role("redis", INVENTORY, redis_mode="sentinel", **files).expression(
        "{{ lookup('ansible.builtin.template', 'redis-boot-delay.sh.j2') }}"
    )
    # The host booted at 1 s, and now it is 4 s.
    programs = {"systemctl": "echo 1000000", "python3": "echo 4000000", "sleep": 'echo "slept $1"'}
    for name, text in {"server": server, "sentinel": sentinel, **programs}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    path = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    done = subprocess.run(["/bin/sh", "-c", script], env=path, capture_output=True, text=True, check=True)
    assert ("slept 7" in done.stdout) == waits
    assert "ExecStartPre=-+/usr/local/lib/sutazai/redis-boot-delay" in Role(
        "redis", INVENTORY, redis_mode="sentinel"
    ).expression("{{ lookup('ansible.builtin.template', 'unit.conf.j2') }}")


@pytest.mark.parametrize(
    ("new", "previous", "allowed"), [(ODD, "", True), ("new", ODD, True), ("new", "", False), ("new", "wrong", False)]
)
def test_a_rotation_keeps_the_password_that_the_sentinels_use(new, previous, allowed):
    before = Role("redis", INVENTORY, redis_sentinel_password=ODD)
    written = before.templar.template(before.variables["__redis_sentinel_login_files"][0]["content"])
    role = Role(
        "redis",
        INVENTORY,
        redis_sentinel_password=new,
        redis_previous_sentinel_password=previous,
        __redis_sentinel_login={"content": base64.b64encode(written.encode()).decode()},
    )
    checks = tasks_with(role, "ansible.builtin.assert", "sentinel/rotate_check.yml")
    (check,) = [task["ansible.builtin.assert"] for task in checks if "redis_previous_sentinel_password" in str(task)]
    assert role.templar.evaluate_conditional(check["that"]) == allowed


@pytest.mark.parametrize("template", ["users.acl.j2", "sentinel-users.acl.j2"])
def test_servers_and_sentinels_accept_both_passwords_during_a_rotation(template):
    passwords = {f"redis_{user}_password": "new" for user in ("admin", "replication", "application", "sentinel")}
    passwords |= {name.replace("redis_", "redis_previous_"): "old" for name in passwords}
    text = Role("redis", INVENTORY, redis_mode="sentinel", **passwords).expression(
        f"{{{{ lookup('ansible.builtin.template', '{template}') }}}}"
    )
    both = " ".join(f"#{hashlib.sha256(password).hexdigest()}" for password in (b"new", b"old"))
    for user in ("admin", "application", "sentinel"):
        assert f"user {user} on {both} " in text
