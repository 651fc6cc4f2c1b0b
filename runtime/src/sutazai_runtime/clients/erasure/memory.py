"""Erases passages from PostgreSQL and from every Chroma shard, including leaving shards and the copies of a move."""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from sutazai_runtime.clients.memory.chroma import Collection, Gone
from sutazai_runtime.clients.memory.passages import STORED_AT, STORED_BY, Memory, collection_name
from sutazai_runtime.clients.memory.shards import COPY, Shards, shards_of
from sutazai_runtime.core.settings import MemorySettings
from sutazai_runtime.schemas.erasure import CannotErase, Scope

Eraser = Callable[[Scope, Mapping[str, Any] | None], int]


@contextlib.contextmanager
def memory_eraser(settings: MemorySettings) -> Iterator[Eraser | None]:
    """None if the platform has no memory."""
    if settings.store == "chroma":
        yield functools.partial(erase_memory, shards_of(settings)) if settings.shards else None
        return
    # psycopg is an optional dependency.
    from sutazai_runtime.clients.memory.database import Database
    from sutazai_runtime.clients.memory.moving import MovingMemory
    from sutazai_runtime.clients.memory.postgresql import PostgresqlMemory

    with contextlib.closing(Database(settings)) as database:
        postgresql = PostgresqlMemory(database)
        if settings.store == "postgresql":
            yield postgresql.erase
        else:
            shards = shards_of(settings)
            moving = MovingMemory(Memory(shards), postgresql)
            yield functools.partial(moving.erase, functools.partial(erase_memory, shards))


def erase_memory(shards: Shards, scope: Scope, result: Mapping[str, Any] | None) -> int:
    """Returns the number of deleted passages. `result` is that of the task, if the scope is a task."""
    deleted = 0
    for collection in _collections(shards, scope):
        with contextlib.suppress(Gone):
            deleted += _erase_task(collection, scope, result or {}) if scope.task else _erase_all(collection)
    return deleted


def _collections(shards: Shards, scope: Scope) -> list[Collection]:
    if scope.agent_id:
        name = collection_name(scope.tenant_id, scope.agent_id)
        found = (server.collection(each) for server in shards.servers for each in (name, name + COPY))
        return [collection for collection in found if collection]
    return [
        collection
        for server in shards.servers
        for collection in server.collections()
        if collection.name.startswith(f"{scope.tenant_id}-")
        and collection.name.removesuffix(COPY).endswith("-passages")
    ]


def _erase_all(collection: Collection) -> int:
    count = collection.count()
    collection.delete()
    remaining = collection.server.collection(collection.name)
    if remaining and remaining.id == collection.id:
        raise CannotErase("a memory shard still has a collection after deleting it")
    return count


def _erase_task(collection: Collection, scope: Scope, result: Mapping[str, Any]) -> int:
    ids = collection.ids_with(STORED_BY, str(scope.task)) + _unlabelled(collection, scope.tenant_id, result)
    collection.remove(ids)
    if ids and collection.records(ids):
        raise CannotErase("a memory shard still has passages after deleting them")
    return len(ids)


def _unlabelled(collection: Collection, tenant: int, result: Mapping[str, Any]) -> list[str]:
    """The task's passages from version 0.1.0, which name no task. The task's result lists their IDs."""
    agent_id = result.get("agent")
    if not result.get("ids") or (agent_id and collection.name.removesuffix(COPY) != collection_name(tenant, agent_id)):
        return []
    metadata = {key: record.metadata or {} for key, record in collection.records(result["ids"]).items()}
    ids = [
        key
        for key, about in metadata.items()
        if not about.get(STORED_BY) and about.get(STORED_AT, 0) <= result["answered_at"]
    ]
    if ids and not agent_id:
        raise CannotErase("the task is from version 0.1.0, and its agent is unknown. Erase the agent instead")
    return ids
