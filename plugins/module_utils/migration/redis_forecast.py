# Apache License 2.0 (see LICENSE)
"""Predicts the Redis copier's first copy and its write pause from the old server's keys and statistics."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field

from ansible_collections.sutazai.platform.plugins.module_utils.migration.inventory import Entry, duration, forecast
from ansible_collections.sutazai.platform.plugins.module_utils.migration.redis_client import Client, Rejected

#: Rates for each CPU second of the copier and both servers, from Redis 7.2 to 7.0. That target cannot load the
#: source's DUMP. One that can load it gets the items of keys below redis_copier_large_bytes about 10 times faster.
KEYS_PER_SECOND = 4500
ITEMS_PER_SECOND = 65_000
BYTES_PER_SECOND = 100 << 20
#: The pause without any change: the write fence, its test, and the state file.
FIXED_PAUSE_SECONDS = 0.15
#: The pause copies the changes of about this period.
LAST_ROUND_SECONDS = 0.1
SCAN_SECONDS = 10
#: The write rate is measured during the scan, and for at least this long.
RATE_SECONDS = 1.0
LENGTHS = {"list": "LLEN", "hash": "HLEN", "set": "SCARD", "zset": "ZCARD", "stream": "XLEN"}
#: After one of these commands, the copier reads a whole key of that type again.
WHOLE_KEY_COMMANDS = {
    "string": ("append", "setrange", "setbit", "bitfield", "bitop", "set", "setex", "psetex", "mset"),
    "list": ("lset", "linsert", "lrem"),
    "hash": ("hexpire", "hpexpire", "hexpireat", "hpexpireat", "hpersist", "hsetex", "hgetex"),
    "set": ("spop", "sunionstore", "sinterstore", "sdiffstore"),
    "zset": ("zunionstore", "zinterstore", "zdiffstore", "zrangestore"),
    "stream": ("xsetid",),
}


@dataclass
class Sizes:
    keys: int = 0
    items: int = 0
    size: int = 0
    streams: int = 0
    #: For each type, the seconds that the largest key takes to copy.
    slowest: dict[str, float] = field(default_factory=dict)

    def add(self, kind: str, items: int, size: int) -> None:
        self.keys, self.items, self.size = self.keys + 1, self.items + items, self.size + size
        self.streams += kind == "stream"
        self.slowest[kind] = max(self.slowest.get(kind, 0), _seconds(1, items, size))


def _seconds(keys: float, items: float, size: float) -> float:
    return keys / KEYS_PER_SECOND + items / ITEMS_PER_SECOND + size / BYTES_PER_SECOND


def _add(client: Client, keys: Sequence[str], sizes: Sizes) -> None:
    found = client.calls([command for key in keys for command in (("TYPE", key), ("MEMORY", "USAGE", key))])
    kinds = dict(zip(keys, found[::2], strict=True))
    collections = [key for key in kinds if kinds[key] in LENGTHS]
    lengths = dict(zip(collections, client.calls([(LENGTHS[kinds[key]], key) for key in collections]), strict=True))
    for key, size in zip(keys, found[1::2], strict=True):
        # A key may be deleted or replaced between these commands.
        if isinstance(size, int) and isinstance(length := lengths.get(key, 0), int):
            sizes.add(kinds[key], length, size)


def _scan(client: Client, database: int, seconds: float) -> Sizes:
    """SCAN returns keys in the order of their hashes, so an unfinished scan is a random sample."""
    client.call("SELECT", str(database))
    sizes, cursor, deadline = Sizes(), "0", time.monotonic() + seconds
    while True:
        cursor, keys = client.call("SCAN", cursor, "COUNT", "500")
        _add(client, keys, sizes)
        if cursor == "0" or time.monotonic() > deadline:
            return sizes


def _calls(client: Client) -> Counter[str]:
    lines = (line.removeprefix("cmdstat_").partition(":calls=") for line in client.call("INFO", "commandstats").split())
    return Counter({name: int(rest.partition(",")[0]) for name, found, rest in lines if found})


def _whole_keys(slowest: Mapping[str, float], calls: Mapping[str, int]) -> list[str]:
    """Describes the keys that would noticeably extend the pause."""
    return [
        f"{duration(slowest[kind])} for the largest {kind} after {', '.join(used).upper()}"
        for kind, commands in WHOLE_KEY_COMMANDS.items()
        if slowest.get(kind, 0) > FIXED_PAUSE_SECONDS and (used := [name for name in commands if calls.get(name)])
    ]


def _predict(client: Client, databases: Collection[int]) -> Entry:
    found, calls, began = client.info(), _calls(client), time.monotonic()
    counts = {number: int(found[f"db{number}"].split(",")[0][5:]) for number in databases if f"db{number}" in found}
    keys, read, items, size, streams = sum(counts.values()), 0, 0.0, 0.0, 0.0
    slowest: dict[str, float] = {}
    for number, count in counts.items():
        sizes = _scan(client, number, SCAN_SECONDS * count / keys)
        factor = count / max(sizes.keys, 1)
        read += sizes.keys
        items, size, streams = (
            items + sizes.items * factor,
            size + sizes.size * factor,
            streams + sizes.streams * factor,
        )
        slowest |= {kind: max(seconds, slowest.get(kind, 0)) for kind, seconds in sizes.slowest.items()}
    time.sleep(max(began + RATE_SECONDS - time.monotonic(), 0))
    recent, seconds = _calls(client) - calls, time.monotonic() - began
    writes = sum(recent[name] for name in client.listed("ACL", "CAT", "write")) / seconds
    pause = FIXED_PAUSE_SECONDS + _seconds(min(keys, writes * LAST_ROUND_SECONDS), 0, 0)
    basis = (
        f"Basis: {keys:,} keys with {items:,.0f} items in collections and {size / (1 << 20):,.0f} MiB "
        f"({min(read, keys):,} keys were measured), and currently {writes:,.0f} writes per second. The copier handles about "
        f"{KEYS_PER_SECOND:,} keys, {ITEMS_PER_SECOND:,} items or {BYTES_PER_SECOND >> 20} MiB per second, "
        "and more if the new Redis is not older than the old server."
    )
    if tuple(map(int, found["redis_version"].split(".")[:2])) < (6, 2):
        pause += _seconds(streams, 0, 0) + sum(slowest.values())
        basis += " A server older than Redis 6.2 needs streams and changed keys copied whole in the pause, which is included."
    elif whole := _whole_keys(slowest, calls):
        basis += f" Clients use commands after which a key is copied whole. Just before the pause, these add {'; '.join(whole)}."
    return forecast("keys", _seconds(keys, items, size), pause, basis)


def predict(client: Client, databases: Collection[int]) -> Entry:
    """A server that rejects the measurement, such as a cluster node, still gets the rest of its report."""
    try:
        return _predict(client, databases)
    except Rejected as rejected:
        return Entry("forecast", "keys", "moved", f"The times cannot be predicted. {rejected}")
