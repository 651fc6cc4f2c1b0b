# Managed by Ansible (sutazai.platform.application_network).
"""Removes the applications' bridges from Docker's network database. Runs before each start of Docker.

Docker's bridge driver saves a Swarm-scoped network, but its network controller does not. After a crash, the driver restores the bridge, and
every task that needs it fails with "network ... exists". No API call can delete that record. The usual remedy is to delete the database, which
would also delete all other local networks. The database is a bbolt file, for which Python has no library.
"""

from __future__ import annotations

import fcntl
import json
import os
import re
import struct
import sys
from collections.abc import Iterator
from pathlib import Path

BUCKET = b"libnetwork"
BRIDGE_KEY = b"docker/network/v1.0/bridge/"
APPLICATION_BRIDGE = re.compile(rb'"BridgeName":"app-\d+"')
PAGE = struct.Struct("=QHHI")  # ID, flags, number of elements, number of overflow pages
META = struct.Struct("=IIIIQQQQQ")  # magic, version, page size, flags, root, sequence, free list, pages, transaction
BRANCH = struct.Struct("=IIQ")  # key offset, key size, child page
LEAF = struct.Struct("=IIII")  # flags, key offset, key size, value size
BUCKET_HEADER = struct.Struct("=QQ")  # root page, or 0 if the page follows; sequence
SIGNATURE = (0xED0CDAED, 2)
BRANCH_PAGE = 1
LEAF_PAGE = 2
META_PAGE = 4
FREE_LIST_PAGE = 16
IS_BUCKET = 1

Record = tuple[int, bytes, bytes]  # flags, key, value


def checksum(data: bytes) -> bytes:
    """FNV-1a with 64 bits."""
    value = 0xCBF29CE484222325
    for byte in data:
        value = (value ^ byte) * 0x100000001B3 % 2**64
    return struct.pack("=Q", value)


def newest_meta(data: bytes) -> tuple[int, ...]:
    valid = []
    for page in (0, META.unpack_from(data, PAGE.size)[2]):
        meta = data[page + PAGE.size :][: META.size]
        if data.startswith(checksum(meta), page + PAGE.size + META.size) and META.unpack(meta)[:2] == SIGNATURE:
            valid.append(META.unpack(meta))
    if not valid:
        raise ValueError("it is not a bbolt file of version 2")
    return max(valid, key=lambda meta: meta[-1])


def records_at(data: bytes, offset: int, page_size: int) -> Iterator[Record]:
    kind, count = PAGE.unpack_from(data, offset)[1:3]
    if kind not in (BRANCH_PAGE, LEAF_PAGE):
        raise ValueError(f"the page at byte {offset} has the type {kind}")
    for element in range(offset + PAGE.size, offset + PAGE.size + count * LEAF.size, LEAF.size):
        if kind == BRANCH_PAGE:
            yield from records_at(data, BRANCH.unpack_from(data, element)[2] * page_size, page_size)
        else:
            flags, distance, key_size, value_size = LEAF.unpack_from(data, element)
            yield (flags, *struct.unpack_from(f"{key_size}s{value_size}s", data, element + distance))


def read(data: bytes) -> list[Record]:
    """Rejects every layout that `encode` would not preserve."""
    meta = newest_meta(data)
    page_size = meta[2]
    buckets = list(records_at(data, meta[4] * page_size, page_size))
    if not buckets:
        return []
    if [bucket[:2] for bucket in buckets] != [(IS_BUCKET, BUCKET)]:
        raise ValueError("it has unknown buckets")
    header = buckets[0][2]
    root = BUCKET_HEADER.unpack_from(header)[0]
    source, offset = (data, root * page_size) if root else (header, BUCKET_HEADER.size)
    records = list(records_at(source, offset, page_size))
    if any(record[0] for record in records):
        raise ValueError("it has nested buckets")
    return records


def page(number: int, kind: int, count: int, body: bytes, page_size: int) -> bytes:
    overflow = (PAGE.size + len(body) - 1) // page_size
    return (PAGE.pack(number, kind, count, overflow) + body).ljust((overflow + 1) * page_size, b"\0")


def leaf(number: int, records: list[Record], page_size: int) -> bytes:
    elements, contents = bytearray(), bytearray()
    for index, (flags, key, value) in enumerate(records):
        elements += LEAF.pack(flags, (len(records) - index) * LEAF.size + len(contents), len(key), len(value))
        contents += key + value
    return page(number, LEAF_PAGE, len(records), bytes(elements + contents), page_size)


def encode(records: list[Record], page_size: int) -> bytes:
    """Two meta pages, an empty free list, the root bucket, and one long leaf that bbolt splits with its next write."""
    body = page(2, FREE_LIST_PAGE, 0, b"", page_size)
    body += leaf(3, [(IS_BUCKET, BUCKET, BUCKET_HEADER.pack(4, 0))], page_size) + leaf(4, records, page_size)
    metas = [META.pack(*SIGNATURE, page_size, 0, 3, 0, 2, 2 + len(body) // page_size, number) for number in (0, 1)]
    pages = (page(number, META_PAGE, 0, meta + checksum(meta), page_size) for number, meta in enumerate(metas))
    return b"".join(pages) + body


def forget_bridges(path: Path) -> int:
    """Replaces the file in one step, and returns the number of removed bridges."""
    with path.open("rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)  # as bbolt does
        data = file.read()
        records = read(data)
        kept = [one for one in records if not (one[1].startswith(BRIDGE_KEY) and APPLICATION_BRIDGE.search(one[2]))]
        if kept != records:
            content, replacement = encode(kept, newest_meta(data)[2]), path.with_suffix(".new")
            with open(os.open(replacement, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as new:
                new.write(content)
                new.flush()
                os.fsync(new.fileno())
            replacement.replace(path)
    return len(records) - len(kept)


def main(settings: Path) -> None:
    root = json.loads(settings.read_bytes()).get("data-root") if settings.exists() else None
    path = Path(root or "/var/lib/docker", "network/files/local-kv.db")
    try:
        if path.exists() and (removed := forget_bridges(path)):
            print(f"Removed the records of {removed} application bridges from {path}.")
    except (OSError, ValueError, struct.error) as error:
        sys.exit(
            f'{path} was not changed: {error}. If tasks fail with "network ... exists", stop Docker, move this file away, '
            "start Docker and run the playbook site. You must then create your own local networks again."
        )


if __name__ == "__main__":
    main(Path(sys.argv[1]))
