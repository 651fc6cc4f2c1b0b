"""A Sentinel switchover loses no write when responses are late or lost. The servers are real; the tests force the order of events."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import replace
from unittest.mock import Mock

import pytest
import redis
from ansible_collections.sutazai.platform.plugins.module_utils.redis import sentinels
from ansible_collections.sutazai.platform.plugins.module_utils.redis.nodes import NodeError

from tests.integration.redis_servers import BINARY, PASSWORD, SentinelServers
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(
    not BINARY, reason="no redis-server on PATH: install it, or set REDIS_SERVER to its path"
)
LOST = NodeError("the connection was lost", gone=True)


@pytest.fixture(scope="module")
def servers(tmp_path_factory):
    servers = SentinelServers(tmp_path_factory.mktemp("switchover"), network="127.0.37")
    try:
        # Even on an overloaded machine, no Sentinel enters TILT mode or starts a failover of its own.
        for name in servers.members:
            eventually(lambda name=name: servers.call(name, "SENTINEL", "DEBUG", "tilt-trigger", 600000, sentinel=True))
        options = {"down-after-milliseconds": 60000, "failover-timeout": 20000}
        formed = servers.run("redis_sentinel", options=options, sentinel_user="sentinel", sentinel_password=PASSWORD)
        assert not formed.get("failed"), formed
        for name in servers.members:  # only the pause protects the writes
            servers.call(name, "CONFIG", "SET", "min-replicas-to-write", 0)
        yield servers
    finally:
        for name in list(servers.processes):
            servers.stop(name)


class Switchover(sentinels.Connections):
    """Sends a write to the old master as soon as a replica is promoted, and then injects `fault`."""

    def __init__(self, servers, fault=""):
        tls = {"tls": True, "cert_file": None, "key_file": None}
        nodes = [{**node, "failure_domain": ""} for node in servers.nodes()]
        super().__init__(servers.arguments(nodes=nodes, master_name="redis", connect_timeout_seconds=10, **tls))
        self.real, self.fault, self.stale, self.write = servers, fault, {}, None
        (self.old,) = self.masters()

    def masters(self):
        return [name for name in self.servers if self._server(name).role == "master"]

    def injects(self, fault):
        if self.write and self.fault == fault:
            self.fault = ""
            return True
        return False

    def set_key(self):
        with suppress(redis.RedisError):
            return self.real.call(self.old, "SET", "key", "value")

    def call(self, name, *command):
        if command[:2] == ("SENTINEL", "FAILOVER"):
            return self.fail_over(name, command)
        if command == ("INFO",) and name in self.stale:
            return self.stale[name]
        if command == ("SENTINEL", "MASTERS"):
            self.stale = {}
            if self.injects("query_fails"):
                raise LOST
            if self.injects("failover_ends_between_queries"):
                self.real.call(self.old, "CLIENT", "PAUSE", 60000, "WRITE")  # rules out an expired pause
                eventually(lambda: not self._sentinel(name).flags & sentinels.CHANGING)
        return super().call(name, *command)

    def fail_over(self, name, command):
        before = {server: self.call(server, "INFO") for server in self.servers}
        super().call(name, *command)
        eventually(lambda: len(self.masters()) == 2)
        self.write = ThreadPoolExecutor(1).submit(self.set_key)
        eventually(lambda: self.write.done() or "cmd=set" in self.call(self.old, "CLIENT", "LIST"))
        if self.injects("response_is_lost"):
            raise LOST
        if self.injects("response_is_late"):
            time.sleep(3.5)  # longer than the default connect_timeout_seconds
        if self.fault in ("query_fails", "failover_ends_between_queries"):
            self.stale = before  # the promotion becomes visible only at the next query of a Sentinel

    def ask(self, name, commands, patience_seconds=0):
        if commands[0][0] == "REPLICAOF" and self.injects("demotion_fails"):
            raise LOST
        return super().ask(name, commands, patience_seconds)


@pytest.mark.parametrize(
    "fault", ["failover_ends_between_queries", "query_fails", "response_is_lost", "response_is_late", "demotion_fails"]
)
def test_the_old_master_acknowledges_no_write_after_the_promotion(servers, fault):
    switchover = Switchover(servers, fault)
    try:
        new = switchover.hand_over(switchover.old, 90)
    finally:
        assert switchover.write.result(60) is None, "the old master acknowledged a write that the new one lacks"
    assert not switchover.fault
    assert switchover.masters() == [new]


@pytest.mark.parametrize("sentinel_responds", [True, False])
def test_writes_resume_only_if_no_failover_can_follow(servers, monkeypatch, sentinel_responds):
    switchover, sent = Switchover(servers), []
    world = switchover.look()

    def call(name, *command):
        sent.append(command[:2])
        if command[0] == "SENTINEL" and (command[1] == "FAILOVER" or not sentinel_responds):
            raise LOST
        return sentinels.Connections.call(switchover, name, *command)

    monkeypatch.setattr(switchover, "call", call)
    monkeypatch.setattr(switchover, "look", lambda: world)
    monkeypatch.setattr(switchover, "_in_sync", lambda *_: True)
    monkeypatch.setattr(switchover, "_pause", lambda _: None)
    monkeypatch.setattr(sentinels, "PAUSE_SECONDS", 2)
    with pytest.raises(sentinels.HandoverFailed, match="still the master" if sentinel_responds else "is unknown"):
        switchover.hand_over(switchover.old, 0.5)
    assert (("CLIENT", "UNPAUSE") in sent) is sentinel_responds


def test_no_failover_starts_while_a_replica_is_behind(servers, monkeypatch):
    switchover = Switchover(servers)
    eventually(lambda: not switchover._not_ready(switchover.look(), switchover.old))
    late, read = next(name for name in servers.members if name != switchover.old), switchover._server
    monkeypatch.setattr(
        switchover, "_server", lambda name: replace(read(name), offset=-1) if name == late else read(name)
    )
    monkeypatch.setattr(sentinels, "SYNC_SECONDS", 0.5)
    with pytest.raises(sentinels.HandoverFailed, match="did not catch up"):
        switchover.hand_over(switchover.old, 0.5, began=lambda: pytest.fail("the failover started"))


def test_no_replica_is_in_sync_with_a_master_whose_offset_is_unknown(servers):
    switchover = Switchover(servers)
    replicas = [name for name in servers.members if name != switchover.old]
    switchover.client(switchover.old).execute_command = Mock(side_effect=redis.TimeoutError)
    assert not switchover._in_sync(switchover.old, replicas, time.monotonic() + 0.2)


def test_writes_are_not_paused_while_all_sentinels_are_in_tilt_mode(servers):
    """This test is the last one, because the Sentinels stay in TILT mode."""
    for name in servers.members:
        servers.call(name, "SENTINEL", "DEBUG", "tilt-trigger", 1, sentinel=True)
        eventually(lambda name=name: "sentinel_tilt:1" in servers.call(name, "INFO", sentinel=True))
    switchover = Switchover(servers)
    switchover._pause = Mock(side_effect=AssertionError)
    with pytest.raises(sentinels.HandoverFailed, match="TILT"):
        switchover.hand_over(switchover.old, 0.2)
