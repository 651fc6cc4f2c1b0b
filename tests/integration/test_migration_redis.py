"""The inventory of a real old Redis server. runtime/tests/test_redis_copier_gates.py tests the forced rollback together with the copier."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from typing import Any

import pytest
import redis

from tests.integration import redis_servers
from tests.integration.module_process import ModuleProcess
from tests.integration.ports import free_ports
from tests.integration.waiting import eventually
from tests.odd_passwords import ODD

pytestmark = pytest.mark.skipif(not redis_servers.BINARY, reason="no redis-server: install Debian's")


@pytest.fixture(scope="module")
def port(tmp_path_factory: pytest.TempPathFactory) -> Iterator[int]:
    [number] = free_ports(1)
    directory = tmp_path_factory.mktemp("old")
    options = ["--bind", "127.0.0.1", "--port", str(number), "--save", "", "--logfile", "log"]
    server = subprocess.Popen([str(redis_servers.BINARY), *options, "--maxmemory", "128mb"], cwd=directory)
    try:
        eventually(lambda: "Ready to accept" in "".join(path.read_text() for path in directory.glob("log")))
        client = redis.Redis(port=number)
        client.set("cart", 1)
        redis.Redis(port=number, db=7).set("cart", 1)
        client.function_load("#!lua name=prices\nredis.register_function('one', function() return 1 end)")
        client.execute_command("ACL", "SETUSER", "reports", "on", "nopass", "~*", "+@read")
        client.config_set("requirepass", ODD)
        yield number
    finally:
        server.kill()
        server.wait()


def run(port: int, step: str, **more: object) -> dict[str, Any]:
    given = {"step": step, "address": f"127.0.0.1:{port}", "password": ODD, "databases": [0], **more}
    return ModuleProcess("migration_redis", given).result()


def test_each_object_is_moved_left_or_blocking(port: int) -> None:
    found = {(entry["kind"], entry["name"]): entry["status"] for entry in run(port, "report")["inventory"]}
    # Redis 8 has a built-in module.
    found.pop(("module", "vectorset"), None)
    assert found == {
        ("database", "0"): "moved",
        ("database", "7"): "blocking",
        ("user", "default"): "left",
        ("user", "reports"): "blocking",
        ("function", "prices"): "blocking",
        ("eviction policy", "noeviction"): "left",
        ("forecast", "keys"): "moved",
    }
    leave = ["database:7", "function:prices", "module:vectorset"]
    assert "add user:reports to redis_copier_leave" in run(port, "check", leave=leave)["msg"]
    assert not run(port, "check", leave=leave, clients=["reports"]).get("failed")


def test_the_forecast_counts_the_copied_keys_and_names_commands_that_extend_the_pause(port: int) -> None:
    def forecast() -> str:
        return str(run(port, "report", databases=[2])["inventory"][-1]["reason"])

    with redis.Redis(port=port, db=2, password=ODD) as client:
        try:
            client.rpush(b"jobs \xff", *range(100_000))
            client.set("cart", 1)
            assert "2 keys with 100,000 items" in (before := forecast())
            assert "copied whole" not in before
            client.eval("for n = 1, 10000 do redis.call('INCR', 'cart') end", 0)
            assert "currently 0 writes" in forecast()
            client.lrem(b"jobs \xff", 1, 7)
            assert "for the largest list after LREM" in forecast()
        finally:
            client.flushdb()


def test_a_server_that_cannot_be_queried_is_an_error(port: int) -> None:
    assert "rejected AUTH" in run(port, "report", password="incorrect")["msg"]
    assert "Cannot query the old Redis server" in run(free_ports(1)[0], "report")["msg"]


def test_a_forced_rollback_refuses_the_fence_of_a_copier_that_would_restore_it(port: int) -> None:
    redis.Redis(port=port, password=ODD).execute_command("ACL", "SETUSER", "sutazai-copier")
    assert "earlier release" in run(port, "force", confirm=True)["msg"]
