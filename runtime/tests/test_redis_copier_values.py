"""Values between two servers that don't understand each other's DUMP, and what differs between them."""

from __future__ import annotations

import os
import subprocess
import time
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from sutazai_runtime.redis_copier import switching
from sutazai_runtime.redis_copier.comparing import compare, differences
from sutazai_runtime.redis_copier.copying import Copier
from sutazai_runtime.redis_copier.links import socket_connector
from sutazai_runtime.redis_copier.sides import Answers, Ask, Prefixes, Server, slot_of
from tests.integration import redis_servers

pytestmark = pytest.mark.skipif(
    not redis_servers.BINARY, reason="no redis-server: install Debian's or set REDIS_SERVER"
)
PREFIXES = Prefixes({0: "db0:", 3: "db3:"})
LARGE_BYTES = 50_000
NEWER = os.environ.get("REDIS_SERVER_NEWER")
#: One key of each type, by the commands that make it, and what changes it.
KEYS: dict[str, tuple[list[list[object]], list[object]]] = {
    "text": ([["SET", "text", b"\x00\r\n\xff", "PXAT", 4_000_000_000_000]], ["APPEND", "text", "x"]),
    "number": ([["SET", "number", 7]], ["INCR", "number"]),
    "list": ([["RPUSH", "list", "a", "b", "a"]], ["RPUSH", "list", "c"]),
    "set": ([["SADD", "set", 1, 2, "three"]], ["SREM", "set", 1]),
    "hash": ([["HSET", "hash", "a", 1, "b", ""]], ["HSET", "hash", "a", 2]),
    "scores": ([["ZADD", "scores", "0.1", "a", "-inf", "b", "1e300", "c"]], ["ZADD", "scores", "0.2", "a"]),
    "stream": (
        [
            ["XADD", "stream", "1-1", "field", "value"],
            ["XADD", "stream", "1-2", "field", "value", "more", "x"],
            ["XADD", "stream", "1-3", "field", "gone"],
            ["XGROUP", "CREATE", "stream", "readers", "0"],
            ["XREADGROUP", "GROUP", "readers", "one", "STREAMS", "stream", ">"],
            ["XACK", "stream", "readers", "1-1"],
            ["XDEL", "stream", "1-3"],
        ],
        # Without an event.
        ["XACK", "stream", "readers", "1-2"],
    ),
    "no entries": (
        [["XGROUP", "CREATE", "no entries", "readers", "$", "MKSTREAM"]],
        ["XADD", "no entries", "1-1", "a", "b"],
    ),
    "large list": (
        [["RPUSH", "large list", *("x" * 20 + str(number) for number in range(3500))]],
        ["LSET", "large list", 3000, "y"],
    ),
    "large set": ([["SADD", "large set", *range(100_000, 103_500), "x"]], ["SREM", "large set", "x"]),
    "large text": ([["SET", "large text", "x" * 2_500_000]], ["SETRANGE", "large text", 2_000_000, "y"]),
}


class Newer(Server):
    """Its DUMP has a version that no other server knows yet."""

    def send(self, asks: Sequence[Ask]) -> list[Answers]:
        answers = super().send(asks)
        for ask, found in zip(asks, answers):
            if ask.commands[0][0] == "DUMP" and isinstance(found[0], bytes):
                found[0] = found[0][:-10] + b"\xff\x00" + found[0][-8:]
        return answers


def start(directory: Path, name: str, binary: str | None = None) -> tuple[subprocess.Popen[bytes], Path]:
    path = directory / f"{name}.sock"
    options = ["--port", "0", "--unixsocket", str(path), "--save", "", "--dir", str(directory)]
    process = subprocess.Popen(
        [str(binary or redis_servers.BINARY), *options, "--logfile", str(directory / f"{name}.log")]
    )
    while not path.exists():
        time.sleep(0.02)
    return process, path


@pytest.fixture
def sides(tmp_path: Path) -> Iterator[tuple[Server, Server]]:
    started = [start(tmp_path, name) for name in ("newer", "older")]
    yield (
        Newer(socket_connector(str(started[0][1]), 60), PREFIXES),
        Server(socket_connector(str(started[1][1]), 60), PREFIXES),
    )
    for process, _ in started:
        process.kill()
        process.wait()


def test_each_type_arrives_without_dump_and_differences_are_named(sides: tuple[Server, Server]) -> None:
    source, target = sides
    names = {f"db3:{key}".encode() for key in KEYS}
    source.call("SELECT", 3)
    for commands, _ in KEYS.values():
        for command in commands:
            source.call(*command)
    copier = Copier(source, target, LARGE_BYTES, 60)
    copier.note([*names, b"db3:never there"])
    while copier.copy_some():
        pass
    assert copier.by_type
    assert set(copier.large) == {name for name in names if b"large" in name}
    copier.copy_later_ones()
    while copier.copy_some():
        pass
    assert copier.errors == {}
    assert {name for part in target.names() for name in part} == names
    assert target.call("DBSIZE") == len(names), "something half written is left"
    assert differences(source, target, names, LARGE_BYTES) == {}
    source.call("SELECT", 3)
    for _, change in KEYS.values():
        source.call(*change)
    assert differences(source, target, names, LARGE_BYTES) == dict.fromkeys(names, "value")


def test_a_comparison_counts_each_key_of_either_side_once(sides: tuple[Server, Server]) -> None:
    source, target = sides
    source.call("MSET", "same", 1, "changed", 1, "source", 1, "expiring", 1)
    target.call("MSET", "same", 1, "changed", 2, "target", 1, "expiring", 1)
    target.call("EXPIRE", "expiring", 600)
    report = compare(source, target, LARGE_BYTES, patience_seconds=0)
    expected = {
        b"db0:changed": "value",
        b"db0:source": "missing",
        b"db0:target": "left over",
        b"db0:expiring": "expiry",
    }
    assert (report.compared, report.different) == (5, expected)


def test_what_changes_last_is_there_at_the_end_of_the_pause(sides: tuple[Server, Server]) -> None:
    """Also what is usually copied now and then only: large keys, and streams, whose readers cause no events."""
    source, target = sides
    source.call("CONFIG", "SET", "notify-keyspace-events", "AE")
    kinds = ("number", "list", "stream", "large list")
    for command in (command for kind in kinds for command in KEYS[kind][0]):
        source.call(*command)
    copier = Copier(source, target, LARGE_BYTES, large_seconds=3600)
    try:
        switching.catch_up(copier, 300)
        for kind in kinds[1:]:
            source.call(*KEYS[kind][1])
        source.call("DEL", "number")
        switching.finish(copier, time.monotonic() + 300)
    finally:
        copier.stop()
    assert differences(source, target, {f"db0:{kind}".encode() for kind in kinds}, LARGE_BYTES) == {}
    assert target.call("LINDEX", "large list", 3000) == b"y"
    assert target.call("EXISTS", "number") == 0


@pytest.mark.skipif(not NEWER, reason="REDIS_SERVER_NEWER names no Redis 7.4 or newer")
@pytest.mark.parametrize("kind", [Server, Newer])
def test_the_expiry_of_hash_fields_is_copied_and_compared(tmp_path: Path, kind: type[Server]) -> None:
    started = [start(tmp_path, name, NEWER) for name in ("source", "target")]
    source, target = (
        make(socket_connector(str(path), 60), PREFIXES) for make, (_, path) in zip((kind, Server), started)
    )
    names, moment = {b"db0:small", b"db0:large"}, 4_000_000_000_000
    copier = Copier(source, target, LARGE_BYTES, 60)
    try:
        for name, fields in (("small", 3), ("large", 4000)):
            source.call("HSET", name, *(part for number in range(fields) for part in (number, "x" * 100)))
            source.call("HPEXPIREAT", name, moment, "FIELDS", 1, 1)
        switching.catch_up(copier, 300)
        switching.finish(copier, time.monotonic() + 300)
        for name in ("small", "large"):
            assert target.call("HPEXPIRETIME", name, "FIELDS", 2, 1, 2) == [moment, -1]
            target.call("HPERSIST", name, "FIELDS", 1, 1)
        assert differences(source, target, names, LARGE_BYTES) == dict.fromkeys(names, "value")
    finally:
        copier.stop()
        for process, _ in started:
            process.kill()
            process.wait()


def test_prefixes_that_would_mix_keys_are_refused() -> None:
    assert Prefixes({number: f"db{number}:" for number in range(16)}).problems() == []
    for wrong in ({}, {0: ""}, {0: "a", 1: "ab"}, {0: "a:", 1: "a:"}, {0: "{a}:"}):
        assert len(Prefixes(wrong).problems()) == 1, wrong


def test_a_key_is_written_beside_the_one_that_it_replaces() -> None:
    for name in (b"db0:plain", b"db0:agent:{42}:state", b"db0:}{", b"db0:{}x", b"db0:a{b}c{d}"):
        assert slot_of(PREFIXES.temporary(name)) == slot_of(name)
        assert not PREFIXES.is_copied(PREFIXES.temporary(name))
