"""An agent's passages: stored with their vectors, found by another text's."""

from __future__ import annotations

import contextlib
import re
import time
from collections.abc import Mapping, Sequence

from sutazai_runtime.clients.memory.chroma import Collection, Gone, Record
from sutazai_runtime.clients.memory.shards import COPY, Shards, shards_of
from sutazai_runtime.core.errors import Refused, Unavailable
from sutazai_runtime.core.settings import CannotStart, MemorySettings
from sutazai_runtime.schemas.task import LARGEST_TENANT, Found, MemoryStore

# How often a collection is looked for again that was moved before it could be asked.
ATTEMPTS = 5
CONFIGURATION = {"hnsw": {"space": "cosine"}}
STORED_AT = "stored_at"
STORED_BY = "task_id"


def collection_name(tenant_id: int, agent_id: str) -> str:
    """Chroma rejects names with a colon or two consecutive dots. The escapes keep different agent IDs apart."""
    return f"{tenant_id}-{agent_id.replace('_', '_u').replace(':', '_c').replace('..', '._d')}-passages"


def owner_of(name: str) -> tuple[int, str] | None:
    """The tenant and the agent of a collection, or None if the collection is not an agent's memory."""
    if not (parts := re.fullmatch(r"([1-9][0-9]*)-(.+)-passages", name)):
        return None
    owner = int(parts[1]), parts[2].replace("_d", ".").replace("_c", ":").replace("_u", "_")
    return owner if owner[0] <= LARGEST_TENANT and collection_name(*owner) == name else None


class Memory:
    def __init__(self, shards: Shards) -> None:
        self._shards = shards

    def store(
        self,
        tenant_id: int,
        agent_id: str,
        texts: Mapping[str, str],
        vectors: Sequence[Sequence[float]],
        model: str,
        task_id: str = "",
    ) -> None:
        """Texts by their ids, which replace what had the same id."""
        name, now = collection_name(tenant_id, agent_id), time.time()
        records = [
            Record(key, vector, text, {STORED_AT: now, STORED_BY: task_id})
            for (key, text), vector in zip(texts.items(), vectors, strict=True)
        ]
        for _attempt in range(ATTEMPTS):
            there = self._shards.find(name) or self._shards.home(name).create(name, {"model": model}, CONFIGURATION)
            _same_model(there, model)
            try:
                there.upsert(records)
            except Gone:
                continue
            # Whoever moves it may have read it before these came. Then they are stored once more, where it is now.
            now_there = self._shards.find(name)
            if now_there and now_there.id == there.id:
                return
        raise Unavailable(f"the collection {name} moved between shards during each of {ATTEMPTS} attempts")

    def search(self, tenant_id: int, agent_id: str, vector: Sequence[float], limit: int, model: str) -> list[Found]:
        """The nearest first."""
        name = collection_name(tenant_id, agent_id)
        for _attempt in range(ATTEMPTS):
            if (there := self._shards.find(name)) is None:
                return []
            _same_model(there, model)
            try:
                return [
                    Found(record.id, record.document or "", max(distance, 0.0))
                    for record, distance in there.query(vector, limit)
                ]
            except Gone:
                continue
        raise Unavailable(f"the collection {name} moved between shards during each of {ATTEMPTS} attempts")

    def forget(self, tenant_id: int, agent_id: str) -> None:
        """Everything, also what is being moved."""
        name = collection_name(tenant_id, agent_id)
        # Any shard can have a copy. If one is unavailable, fail before the agent has lost its passages.
        for server in self._shards.servers:
            server.require_data()
        while there := self._shards.home(name).collection(name + COPY) or self._shards.find(name):
            there.delete()

    def forget_task(self, tenant_id: int, agent_id: str, task_id: str, kept: Sequence[str], kept_until: float) -> None:
        """Deletes the passages that this task stored and no later task replaced, except those of `kept` that were stored up to that time."""
        name = collection_name(tenant_id, agent_id)
        for there in (self._shards.find(name), self._shards.home(name).collection(name + COPY)):
            if there:
                with contextlib.suppress(Gone):
                    ids = set(there.ids_with(STORED_BY, task_id))
                    records = there.records(kept) if kept else {}
                    stored_at = {key: (record.metadata or {}).get(STORED_AT, 0) for key, record in records.items()}
                    there.remove(ids - {key for key, at in stored_at.items() if at <= kept_until})


def _same_model(there: Collection, model: str) -> None:
    """Vectors of different models have nothing in common."""
    if (before := there.metadata.get("model", model)) != model:
        raise Refused(
            f"the collection {there.name} was stored with the embedding model {before}, but the workers now use {model}. "
            "Delete it with POST /v1/memory/forget and store the passages again"
        )


def memory_of(settings: MemorySettings) -> MemoryStore | None:
    chroma = Memory(shards_of(settings)) if settings.shards else None
    if settings.store == "chroma":
        return chroma
    # psycopg is an optional dependency.
    from sutazai_runtime.clients.memory.database import Database
    from sutazai_runtime.clients.memory.moving import MovingMemory
    from sutazai_runtime.clients.memory.postgresql import PostgresqlMemory

    postgresql = PostgresqlMemory(Database(settings))
    if settings.store == "postgresql":
        return postgresql
    if chroma is None:
        raise CannotStart("SUTAZAI_MEMORY_SHARDS is empty, but the store chroma_to_postgresql needs the Chroma shards")
    return MovingMemory(chroma, postgresql)
