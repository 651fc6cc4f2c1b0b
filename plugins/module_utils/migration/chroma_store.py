# Apache License 2.0 (see LICENSE)
"""Chroma's API v2 as a store for the migration."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from ansible_collections.sutazai.platform.plugins.module_utils.chroma import contents
from ansible_collections.sutazai.platform.plugins.module_utils.migration.store_api import Api, RequestFailed
from ansible_collections.sutazai.platform.plugins.module_utils.migration.vector_compare import batches
from ansible_collections.sutazai.platform.plugins.module_utils.migration.vector_store import (
    Id,
    Record,
    Settings,
    Store,
)

DATABASES, DEFAULT_DATABASE = contents.API.rsplit("/", 1)
#: Chroma sorts the whole collection for each page, and a concurrent deletion shifts a record out of the next page.
ALL_IDS = 2**31 - 1
#: Whether an index is enabled unless a schema changes it. Indexes that are not listed are enabled.
BUILT_IN = {
    ("", "fts_index"): False,
    ("", "vector_index"): False,
    ("", "sparse_vector_index"): False,
    ("#document", "fts_index"): True,
    ("#document", "string_inverted_index"): False,
    ("#embedding", "vector_index"): True,
}


def custom_indexes(schema: Mapping[str, Any] | None) -> dict[str, bool]:
    """The indexes that a schema switches on or off. Chroma adds each metadata key to the schema by itself, with the default indexes."""
    found: dict[str, bool] = {}
    for key, types in ({"": schema["defaults"], **schema["keys"]} if schema else {}).items():
        for indexes in types.values():
            for index, setting in (indexes or {}).items():
                default = found.get(f"/{index}", BUILT_IN.get(("", index), True))
                if setting and setting["enabled"] != BUILT_IN.get((key, index), default):
                    found[f"{key}/{index}"] = setting["enabled"]
    return found


def records(page: Mapping[str, Any]) -> list[Record]:
    return [
        Record(key, page["embeddings"][at], {field: page[field][at] for field in contents.FIELDS})
        for at, key in enumerate(page["ids"])
    ]


class Reader(contents.Server):
    """The backup's reader, for a server at any URL."""

    def __init__(self, api: Api) -> None:
        self.api = api

    def ask(self, method: str, path: str, body: Any = None) -> Any:
        return self.api.request(method, contents.API + path, body)


class Chroma:
    def __init__(self, title: str, server: Mapping[str, Any]) -> None:
        key = server.get("api_key")
        self.api = Api(title, server, {"Authorization": f"Bearer {key}", "X-Chroma-Token": key} if key else {})
        self._reader = Reader(self.api)

    def _collection(self, name: str) -> dict[str, Any]:
        return dict(self._reader.ask("GET", f"/collections/{quote(name, safe='')}"))

    def _post(self, name: str, verb: str, body: Any) -> Any:
        return self._reader.ask("POST", f"/collections/{self._collection(name)['id']}/{verb}", body)

    def version(self) -> str:
        """Empty if a proxy hides the version. The first releases of Chroma 0.5 and older ones have only the API v1."""
        for api in ("v2", "v1"):
            try:
                return str(self.api.request("GET", f"/api/{api}/version"))
            except RequestFailed as failure:
                if not failure.status:
                    raise
        return ""

    def uuid(self, name: str) -> str | None:
        try:
            return str(self._collection(name)["id"])
        except RequestFailed as failure:
            if failure.status != 404:
                raise
        return None

    def uuids(self) -> dict[str, str]:
        return {collection["name"]: collection["id"] for collection in self._reader.collections()}

    def names(self) -> list[str]:
        return list(self.uuids())

    def settings(self, name: str) -> Settings:
        found = self._collection(name)
        return {
            "config": found["configuration_json"],
            "dimension": found.get("dimension"),
            "metadata": found["metadata"] or {},
            "indexes": custom_indexes(found.get("schema")),
            "aliases": [],
        }

    def unsupported(self, name: str) -> str:
        return ""

    def unmoved(self) -> dict[str, str]:
        found = {}
        for database in self.api.request("GET", DATABASES):
            path = f"{DATABASES}/{quote(database['name'], safe='')}/collections_count"
            if database["name"] != DEFAULT_DATABASE and (count := self.api.request("GET", path)):
                found[f"database:{database['name']}"] = f"has {count} collections. Only {DEFAULT_DATABASE} is migrated"
        return found

    def create(self, name: str, like: Store | None = None) -> None:
        body: dict[str, Any] = {"name": name}
        if isinstance(like, Chroma):
            model = like._collection(name)
            # Chroma rejects a request that has both a schema and a configuration.
            custom = custom_indexes(model.get("schema"))
            body |= {"schema": model["schema"]} if custom else {"configuration": model["configuration_json"]}
            body["metadata"] = model["metadata"] or None
        self._reader.ask("POST", "/collections", body)

    def adjust(self, name: str, settings: Settings) -> None:
        found = self._collection(name)
        if settings["metadata"] and settings["metadata"] != found["metadata"]:
            self._reader.ask("PUT", f"/collections/{found['id']}", {"new_metadata": settings["metadata"]})

    def drop(self, name: str) -> None:
        self._reader.ask("DELETE", f"/collections/{quote(name, safe='')}")

    def count(self, name: str) -> int:
        return int(self._reader.ask("GET", f"/collections/{self._collection(name)['id']}/count"))

    def ids(self, name: str) -> Iterator[Id]:
        found: list[Id] = self._post(name, "get", {"limit": ALL_IDS, "include": []})["ids"]
        return iter(found)

    def pages(self, name: str) -> Iterator[list[Record]]:
        return (self.get(name, ids) for ids in batches(list(self.ids(name))))

    def get(self, name: str, ids: Sequence[Id]) -> list[Record]:
        return records(self._post(name, "get", {"ids": ids, "include": ["embeddings", *contents.FIELDS]}))

    def put(self, name: str, records: Sequence[Record]) -> None:
        # An upsert merges metadata and keeps a document that the request omits.
        ids = [record.id for record in records]
        if existing := self._post(name, "get", {"ids": ids, "include": []})["ids"]:
            self.delete(name, existing)
        columns = {field: [record.content[field] for record in records] for field in contents.FIELDS}
        self._post(name, "add", {"ids": ids, "embeddings": [record.vector for record in records], **columns})

    def delete(self, name: str, ids: Sequence[Id]) -> None:
        self._post(name, "delete", {"ids": ids})
