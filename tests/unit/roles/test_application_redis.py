"""The settings and files of the role application_redis, and what a real Redis makes of them."""

from __future__ import annotations

import grp
import os
import pwd
import re
import shutil
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import redis
from ansible_collections.sutazai.platform.plugins.module_utils.redis.applications import instances

from tests.integration.ports import free_ports
from tests.integration.redis_servers import certificates
from tests.unit.roles.rendering import ROLES, Role, by_path

PASSWORD, OLD_PASSWORD = "0123456789abcdef", 'old "password" {{ x }}'
LIMIT = 268435456


def shop(*arguments: str, settings: object = None, port: int = 16417, **more: object) -> dict[str, Any]:
    store = {"server_port": port, "password": PASSWORD, "client_password": OLD_PASSWORD, "arguments": arguments}
    entry = {"name": "shop", "state": "present", "delete_data": False}
    return {**entry, "settings": {"redis": settings}, "stores": {"redis": store}, **more}


def role(applications: list[dict[str, Any]], members: int = 3, found: tuple[str, ...] = (), **more: object) -> Role:
    hosts = {f"host-{n}": {"platform_address": f"127.0.1.{n}"} for n in range(1, members + 1)}
    inventory = {
        "inventory_hostname": "host-1",
        "groups": {"application_redis": list(hosts)},
        "hostvars": hosts,
        "role_path": str(ROLES / "application_redis"),
        "__application_redis_plan": instances(applications, LIMIT),
        "__application_redis_found": {"found_paths": list(found)},
    }
    return Role("application_redis", {**inventory, **hosts["host-1"]}, **more)


def test_the_inventory_overrides_the_compose_command():
    command = "redis-server --requirepass x --maxmemory 2GB --appendonly no --save 900 1 --save 60 5"
    application = shop(*command.split(), "--timeout 9", settings={"options": {"appendonly": True}})
    options = instances([application], LIMIT)["present"]["shop"]["options"]
    assert options == {"maxmemory": "2gb", "appendonly": "yes", "save": "900 1 60 5", "timeout": "9"}


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["redis-server", "/etc/redis.conf"], "configuration file"),
        (["sh", "-c", "redis-server --requirepass hidden"], "shell"),
        (["--masterauth", "hidden"], "'masterauth' is not supported"),
        (["--appendonly", "no"], "'appendonly' must match"),
        (["--maxmemory", "0"], "'maxmemory' must match"),
        (["--timeout", "1\nport 1"], "'timeout' must match"),
    ],
)
def test_a_command_that_cannot_be_honoured_is_rejected_unless_it_is_ignored(arguments, message):
    (problem,) = instances([shop(*arguments)], LIMIT)["problems"]
    assert message in problem and "hidden" not in problem
    ignored = instances([shop(*arguments, settings={"ignore_arguments": True})], LIMIT)
    assert ignored["present"]["shop"]["options"] == {"maxmemory": str(LIMIT)}


@pytest.mark.parametrize("settings", [{"maxmemory": "1gb"}, {"options": []}, {"ignore_arguments": "no"}, "yes"])
def test_malformed_settings_are_rejected(settings):
    assert instances([shop(settings=settings)], LIMIT)["problems"]


@pytest.mark.parametrize(
    ("state", "delete_data", "deleted"), [("absent", False, False), ("absent", True, True), ("present", True, False)]
)
def test_data_is_deleted_only_for_an_absent_application_with_delete_data(state, delete_data, deleted):
    paths = ("/etc/application-redis/shop", "/var/lib/application-redis/shop")
    removing = role([shop(state=state, delete_data=delete_data, stores={})], found=paths)
    unwanted = set(by_path(removing.value("__application_redis_unwanted")))
    assert unwanted == {"/run/application-redis-check/shop", *(paths if deleted else paths[:1])}


def test_a_changed_slot_is_rejected():
    existing = ("/var/lib/application-redis/shop/server", "/var/lib/application-redis/shop/port-16417")
    assert role([shop()], found=existing).value("__application_redis_problems") == []
    (slot,) = role([shop(port=16418)], found=existing).value("__application_redis_problems")
    assert "another slot" in slot


def test_a_master_needs_a_majority_of_the_servers_to_accept_writes():
    files = by_path(role([shop()], members=5).value("__application_redis_files"))
    assert "\nmin-replicas-to-write 2\n" in files["/etc/application-redis/shop/redis.conf"]["content"]


def test_a_drain_needs_the_other_hosts():
    result = {"item": "shop", "unavailable_members": {"host-1": "host-1 is down", "host-2": "host-2 is down"}}
    draining = role([shop()], __application_redis_health={"results": [result]})
    assert draining.value("__application_redis_missing") == ["shop on host-2"]


@pytest.fixture(scope="module")
def directory(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("redis")


@pytest.fixture(scope="module")
def server(directory: Path) -> Iterator[dict[str, Any]]:
    """The connection settings of a single server that was started as its unit starts it."""
    if not shutil.which("redis-check-rdb"):
        pytest.skip("needs the package redis-tools")
    certificates(directory)
    (port,) = free_ports(1)
    tls = {"ca_file": "ca.crt", "cert_file": "host.crt", "key_file": "host.key"}
    rendered = role(
        [shop("--maxmemory-policy", "allkeys-lru", "--save", "", port=port)],
        members=1,
        __application_redis_etc=str(directory / "etc"),
        __application_redis_lib=str(directory / "lib"),
        **{f"application_redis_tls_{name}": str(directory / file) for name, file in tls.items()},
    )
    owner = f"{pwd.getpwuid(os.getuid()).pw_name}:{grp.getgrgid(os.getgid()).gr_name}"
    for entry in rendered.value("__application_redis_files"):
        if "content" in entry:
            content = entry["content"].replace("/run/application-redis/shop", ".")
            Path(entry["path"]).write_text(content.replace("application-redis:application-redis", owner))
        else:
            Path(entry["path"]).mkdir(parents=True)
    subprocess.run(["/bin/sh", directory / "etc/shop/start"], check=True)
    command = ["redis-server", str(directory / "lib/shop/server/running.conf"), "--supervised", "no"]
    with subprocess.Popen(command, executable="redis-check-rdb", cwd=directory) as process:
        try:
            while not (directory / "lib/shop/server/redis.sock").exists():
                assert process.poll() is None
                time.sleep(0.02)
            files = zip(("ssl_ca_certs", "ssl_certfile", "ssl_keyfile"), tls.values(), strict=True)
            settings = {"host": "127.0.0.1", "port": port, "ssl": True, **{k: str(directory / v) for k, v in files}}
            password = instances([shop()], LIMIT)["present"]["shop"]["admin_password"]
            with redis.Redis(**settings, username="admin", password=password) as admin:
                assert admin.info()["role"] == "slave"  # a server without data never starts as a master
                admin.execute_command("REPLICAOF", "NO", "ONE")
            yield settings
        finally:
            process.kill()


@pytest.mark.parametrize("old_password", [False, True])
def test_a_client_uses_its_data_but_cannot_administer_the_server(server, old_password):
    with redis.Redis(**server, username="application", password=PASSWORD, single_connection_client=True) as client:
        if old_password:
            assert client.execute_command("AUTH", OLD_PASSWORD)
        assert client.select(3) and client.flushdb() and client.rpush("queue", "a")
        assert client.keys() == [b"queue"] and client.blpop(["queue"], 1) == (b"queue", b"a")
        assert (client.info()["maxmemory"], client.info()["maxmemory_policy"]) == (LIMIT, "allkeys-lru")
        for command in (
            "CONFIG SET maxmemory 0",
            "CONFIG GET masterauth",
            "REPLICAOF NO ONE",
            "ACL SETUSER other on",
            "MODULE LIST",
            "DEBUG SLEEP 0",
        ):
            with pytest.raises(redis.ResponseError, match=r"no permissions|not allowed"):
                client.execute_command(*command.split())


def test_a_connection_needs_a_certificate_and_a_password(server):
    once = {"retry": redis.retry.Retry(redis.backoff.NoBackoff(), 0)}
    with pytest.raises(redis.AuthenticationError), redis.Redis(**server, **once) as client:
        client.get("key")
    anonymous = {**server, **once, "ssl_certfile": None, "ssl_keyfile": None}
    with pytest.raises(redis.ConnectionError), redis.Redis(**anonymous, password=OLD_PASSWORD) as client:
        client.get("key")


def run_unit(directory: Path, name: str) -> subprocess.CompletedProcess[str]:
    """Runs the command of a timer's service against the fixture's server."""
    paths = {f"__application_redis_{part}": str(directory / part) for part in ("etc", "lib", "scripts")}
    files = by_path(role([shop()], **paths).value("__application_redis_shared_files"))
    (directory / "scripts").mkdir(exist_ok=True)
    for path, entry in files.items():
        if Path(path).parent == directory / "scripts":
            Path(path).write_text(entry["content"])
    unit = files[f"/etc/systemd/system/sutazai-application-redis-{name}@.service"]["content"]
    command = unit.partition("ExecStart=")[2].splitlines()[0].replace("%i", "shop")
    command = re.sub(r"/run/application-redis[a-z-]*/shop", str(directory / "lib/shop/server"), command)
    return subprocess.run(command.split(), capture_output=True, text=True, check=False)


def test_the_check_fails_only_for_a_lasting_problem(server, directory):
    first = run_unit(directory, "check")
    assert (first.returncode, first.stdout) == (0, "The sentinel is down or has no quorum.\n")
    os.utime(directory / "lib/shop/server/failing", (0, 0))
    with redis.Redis(**server, username="admin", password=(directory / "etc/shop/admin-password").read_text()) as admin:
        admin.config_set("maxmemory-policy", "noeviction", "maxmemory", 1)
        later = run_unit(directory, "check")
        admin.config_set("maxmemory-policy", "allkeys-lru", "maxmemory", LIMIT)
    assert later.returncode == 1 and "90 % of maxmemory" in later.stdout


def test_a_backup_has_the_data(server, directory):
    with redis.Redis(**server, username="application", password=PASSWORD) as client:
        client.set("key", "backed up")
    result = run_unit(directory, "backup")
    assert result.returncode == 0, result.stderr
    (backup,) = (directory / "lib/shop/backups").glob("*.rdb")
    assert b"backed up" in backup.read_bytes()
