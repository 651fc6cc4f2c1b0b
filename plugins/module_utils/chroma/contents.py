# Apache License 2.0 (see LICENSE)
"""What the Chroma server of this host has, as lines of JSON and back. Runs in modules, and on the hosts beside the program that a timer starts: the
standard library only."""

from __future__ import annotations

import base64
import json
import struct
import urllib.error
import urllib.request
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, TextIO

API = "/api/v2/tenants/default_tenant/databases/default_database"
# Of records, in one request.
PAGE = 200
FIELDS = ("documents", "metadatas", "uris")
TIMEOUT_SECONDS = 120
# More than a shard can hold. Between two pages, a concurrent deletion would shift a collection out of the list.
LISTED = 1_000_000
# While a shard has a collection of this name, the workers treat the shard as unavailable.
AWAITING_RESTORE = "sutazai.awaiting-restore"


class Problem(Exception):
    """Chroma doesn't do what it is asked for; the text says why."""


class Gone(Problem):
    """The collection does not exist."""


class Server:
    """Asked on loopback, where nobody has to say who they are."""

    def __init__(self, port: int) -> None:
        self.url = f"http://127.0.0.1:{port}{API}"
        self._opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def ask(self, method: str, path: str, body: Any = None) -> Any:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(  # noqa: S310 - always http
            self.url + path, data, {"Content-Type": "application/json"}, method=method
        )
        try:
            with self._opener.open(request, timeout=TIMEOUT_SECONDS) as answer:
                return json.loads(answer.read() or b"null")
        except urllib.error.HTTPError as error:
            said = error.read().decode(errors="replace")[:300]
            kind = Gone if error.code == 404 else Problem
            raise kind(f"Chroma returned HTTP {error.code} for {method} {path}: {said}") from error
        except (OSError, ValueError) as error:
            raise Problem(f"Chroma does not respond at {self.url}: {error}") from error

    def collections(self) -> list[dict[str, Any]]:
        found: list[dict[str, Any]] = []
        while page := self.ask("GET", f"/collections?limit={LISTED}&offset={len(found)}"):
            found += page
        return found

    def pages(self, collection_id: str) -> Iterator[dict[str, Any]]:
        offset = 0
        while True:
            wanted = {"limit": PAGE, "offset": offset, "include": ["embeddings", *FIELDS]}
            page = self.ask("POST", f"/collections/{collection_id}/get", wanted)
            if not page["ids"]:
                return
            yield page
            offset += len(page["ids"])


def packed(vector: Sequence[float]) -> str:
    """A fifth of what its numbers would be as text, and none is rounded: Chroma has them in this form, too."""
    return base64.b64encode(struct.pack(f"<{len(vector)}f", *vector)).decode()


def unpacked(text: str) -> list[float]:
    data = base64.b64decode(text)
    return list(struct.unpack(f"<{len(data) // 4}f", data))


def save(server: Server, handle: TextIO) -> dict[str, int]:
    """A line for each collection, and after it one for each page of its records. Says how much it is."""
    collections, counts = server.collections(), []
    _require_restored(collections)
    for collection in collections:
        try:
            counts.append(_save_collection(server, collection, handle))
        except Gone:
            handle.write(json.dumps({"deleted": collection["name"]}) + "\n")
    # A restore that started in the meantime has deleted collections too.
    _require_restored(server.collections())
    return {"collection_count": len(counts), "record_count": sum(counts)}


def _require_restored(collections: Sequence[dict[str, Any]]) -> None:
    if any(collection["name"] == AWAITING_RESTORE for collection in collections):
        raise Problem("the shard is waiting for a restore. See docs/run/workers.md#restore-a-lost-shard.")


def _save_collection(server: Server, collection: dict[str, Any], handle: TextIO) -> int:
    kept = {
        "name": collection["name"],
        "metadata": collection["metadata"],
        "configuration": collection["configuration_json"],
    }
    handle.write(json.dumps({"collection": kept}) + "\n")
    records = 0
    for page in server.pages(collection["id"]):
        records += len(page["ids"])
        kept = {"ids": page["ids"], "embeddings": [packed(vector) for vector in page["embeddings"]]}
        kept |= {field: page[field] for field in FIELDS if page.get(field) is not None}
        handle.write(json.dumps({"records": kept}) + "\n")
    return records


def load(server: Server, lines: Iterable[str]) -> dict[str, int]:
    """Into a server that has none of these collections."""
    counts: list[int] = []
    collection_id = ""
    for line in lines:
        part = json.loads(line)
        if "collection" in part:
            collection_id = server.ask("POST", "/collections", part["collection"])["id"]
            counts.append(0)
            continue
        if "deleted" in part:  # the preceding collection was deleted during the backup
            server.ask("DELETE", f"/collections/{part['deleted']}")
            counts.pop()
            continue
        kept = part["records"]
        body = {**kept, "embeddings": [unpacked(vector) for vector in kept["embeddings"]]}
        server.ask("POST", f"/collections/{collection_id}/upsert", body)
        counts[-1] += len(kept["ids"])
    return {"collection_count": len(counts), "record_count": sum(counts)}
