"""A server of Chroma, by its HTTP API. Chroma's own client is in one package with its servers, and brings hundreds of megabytes."""

from __future__ import annotations

import time
from collections.abc import Collection as Some
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import httpx

from sutazai_runtime.clients.host_client import HostClient
from sutazai_runtime.core import tracing
from sutazai_runtime.core.errors import Refused, Unavailable

API = "/api/v2/tenants/default_tenant/databases/default_database/collections"
# Of records, in one request.
PAGE = 200
# More than a shard can hold. Between two pages, a concurrent deletion would shift a collection out of the list.
LISTED = 1_000_000
PAUSE_SECONDS = 0.25
READ_ATTEMPTS = 5
# What HAProxy says in front of a server that is away.
AWAY = (502, 503, 504)
# Chroma reads a collection, its segments, the IDs and the vectors in turn. A deletion in between gives these statuses.
CONCURRENT_DELETION = (412, 500)
# The role chroma creates this collection on a shard that has lost its data. A complete restore deletes it.
AWAITING_RESTORE = "sutazai.awaiting-restore"


class Gone(Exception):
    """There is no such collection on this server."""


@dataclass(frozen=True)
class Record:
    id: str
    embedding: Sequence[float]
    document: str | None = None
    metadata: Mapping[str, Any] | None = None
    uri: str | None = None


class Server:
    """Asked again for a while when it doesn't answer, as while it is restarted. All that it is asked for may be repeated."""

    def __init__(self, name: str, url: str, client: HostClient, patience_seconds: float) -> None:
        self.name, self._url = name, url.rstrip("/") + API
        self._client, self._patience_seconds = client, patience_seconds

    def ask(self, method: str, path: str = "", body: Any = None) -> Any:
        until, attempts = time.monotonic() + self._patience_seconds, 1
        while True:
            try:
                answer = self._client.current().request(
                    method, self._url + path, json=body, headers=dict(tracing.passed_on())
                )
                problem = str(answer.status_code)
                if answer.status_code in CONCURRENT_DELETION and attempts < READ_ATTEMPTS:
                    attempts += 1  # a deleted collection then gives 404, and a damaged one the same error
                    time.sleep(PAUSE_SECONDS)
                    continue
                if answer.status_code not in AWAY:
                    return self._read(answer)
            except (httpx.TransportError, OSError) as error:
                problem = repr(error)
            if time.monotonic() + PAUSE_SECONDS > until:
                raise Unavailable(f"the memory shard {self.name} is unavailable: {problem}")
            time.sleep(PAUSE_SECONDS)

    def _read(self, answer: httpx.Response) -> Any:
        if answer.is_success:
            return answer.json()
        said = f"the memory shard {self.name} returned {answer.status_code}: {answer.text[:300]}"
        if answer.status_code == 404:
            raise Gone(said)
        raise Unavailable(said) if answer.status_code == 429 or answer.status_code >= 500 else Refused(said)

    def require_data(self) -> None:
        """A shard that is waiting for a restore must not report an empty memory, or accept writes that the restore would delete."""
        if self._named(AWAITING_RESTORE):
            raise Unavailable(
                f"the memory shard {self.name} is waiting for a restore. See docs/run/workers.md#restore-a-lost-shard"
            )

    def collection(self, name: str) -> Collection | None:
        self.require_data()
        return self._named(name)

    def _named(self, name: str) -> Collection | None:
        try:
            return self._collection(self.ask("GET", f"/{name}"))
        except Gone:
            return None

    def collections(self) -> list[Collection]:
        self.require_data()
        found: list[Collection] = []
        while page := self.ask("GET", f"?limit={LISTED}&offset={len(found)}"):
            found += map(self._collection, page)
        return found

    def create(self, name: str, metadata: Mapping[str, Any] | None, configuration: Mapping[str, Any]) -> Collection:
        """Or the one that is there."""
        body = {"name": name, "metadata": metadata, "configuration": configuration, "get_or_create": True}
        return self._collection(self.ask("POST", "", body))

    def _collection(self, said: Mapping[str, Any]) -> Collection:
        return Collection(self, said["id"], said["name"], said["metadata"] or {}, said["configuration_json"])


@dataclass(frozen=True)
class Collection:
    """Its methods raise Gone when it isn't there any more."""

    server: Server = field(repr=False)
    id: str
    name: str
    metadata: Mapping[str, Any]
    configuration: Mapping[str, Any] = field(repr=False)

    def upsert(self, records: Sequence[Record]) -> None:
        for start in range(0, len(records), PAGE):
            some = records[start : start + PAGE]
            body = {
                "ids": [each.id for each in some],
                "embeddings": [each.embedding for each in some],
                "documents": [each.document for each in some],
                "metadatas": [each.metadata for each in some],
                "uris": [each.uri for each in some],
            }
            self.server.ask("POST", f"/{self.id}/upsert", body)

    def query(self, vector: Sequence[float], limit: int) -> list[tuple[Record, float]]:
        """The nearest, and how far away each is."""
        include = ["documents", "metadatas", "distances"]
        said = self.server.ask(
            "POST", f"/{self.id}/query", {"query_embeddings": [vector], "n_results": limit, "include": include}
        )
        columns = (said["ids"][0], said["documents"][0], said["metadatas"][0], said["distances"][0])
        return [(Record(key, (), document, metadata), distance) for key, document, metadata, distance in zip(*columns)]

    def records(self, ids: Sequence[str]) -> dict[str, Record]:
        """Those of them that are there."""
        return {each.id: each for each in self._got({"ids": ids})}

    def pages(self) -> Iterator[list[Record]]:
        offset = 0
        while page := self._got({"limit": PAGE, "offset": offset}):
            yield page
            offset += len(page)

    def _got(self, wanted: Mapping[str, Any]) -> list[Record]:
        """Chroma reads IDs and vectors separately, so a concurrent deletion can leave some IDs without a vector."""
        include = ["embeddings", "documents", "metadatas", "uris"]
        for _attempt in range(READ_ATTEMPTS):
            page = self.server.ask("POST", f"/{self.id}/get", {**wanted, "include": include})
            if sum(map(bool, page["embeddings"] or ())) == len(page["ids"]):
                columns = [page[name] or [None] * len(page["ids"]) for name in include]
                return [Record(*each) for each in zip(page["ids"], *columns)]
            time.sleep(PAUSE_SECONDS)
        raise Unavailable(f"the memory shard {self.server.name} returns passages of {self.name} without their vectors")

    def count(self) -> int:
        return int(self.server.ask("GET", f"/{self.id}/count"))

    def ids(self) -> set[str]:
        found: set[str] = set()
        offset = 0
        while page := self.server.ask("POST", f"/{self.id}/get", {"limit": 50 * PAGE, "offset": offset, "include": []})[
            "ids"
        ]:
            found.update(page)
            offset += len(page)
        return found

    def numbers(self, field: str) -> dict[str, float]:
        """Each record's number in this metadata field, or 0, by ID."""
        found: dict[str, float] = {}
        while True:
            wanted = {"limit": 25 * PAGE, "offset": len(found), "include": ["metadatas"]}
            page = self.server.ask("POST", f"/{self.id}/get", wanted)
            if not (
                new := {key: about for key, about in zip(page["ids"], page["metadatas"] or ()) if key not in found}
            ):
                return found
            found |= {key: float((about or {}).get(field, 0)) for key, about in new.items()}

    def ids_with(self, field: str, value: str) -> list[str]:
        """The IDs of the records whose metadata has this value."""
        return list(self.server.ask("POST", f"/{self.id}/get", {"where": {field: value}, "include": []})["ids"])

    def remove(self, ids: Some[str]) -> None:
        every = sorted(ids)
        for start in range(0, len(every), PAGE):
            self.server.ask("POST", f"/{self.id}/delete", {"ids": every[start : start + PAGE]})

    def rename(self, name: str) -> None:
        """In one step: until then nobody finds it by that name."""
        self.server.ask("PUT", f"/{self.id}", {"new_name": name})

    def delete(self) -> None:
        """Servers take a name here, and no id."""
        try:
            self.server.ask("DELETE", f"/{self.name}")
        except Gone:
            return
