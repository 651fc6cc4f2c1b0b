"""What agents ask the history, for programs that are asyncio. A database that is away costs nobody else anything."""

from __future__ import annotations

import asyncio
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any, TypeVar

import psycopg

from sutazai_runtime.clients.history import queries
from sutazai_runtime.clients.history.database import Away, Database
from sutazai_runtime.core import tracing
from sutazai_runtime.core.settings import HistorySettings

T = TypeVar("T")
# Each has a connection when it needs one.
THREADS = 4
# More who wait are told at once that it is busy.
MOST_WAITING = 32
STATEMENT_SECONDS = 3.0
# How long somebody waits, with all that comes before the statement.
SECONDS = 5.0
# After a failure it isn't asked for so long about single tasks.
REST_SECONDS = 5.0


class History:
    def __init__(self, settings: HistorySettings) -> None:
        self._settings = settings
        self._threads = ThreadPoolExecutor(THREADS, "history")
        self._own = threading.local()
        self._busy = 0
        self._lock = threading.Lock()
        self._rests_until = 0.0

    async def find(self, task_id: str, may: Callable[[int], bool]) -> dict[int, dict[str, Any]]:
        """The results with this ID by tenant, for at most two permitted tenants. Raises Away."""

        def find(database: Database) -> dict[int, dict[str, Any]]:
            tenants = [tenant for tenant in queries.tenants_with(database, task_id) if may(tenant)][:2]
            return {tenant: answer for tenant in tenants if (answer := queries.answer_of(database, tenant, task_id))}

        if time.monotonic() < self._rests_until:
            raise Away("a recent query failed")
        try:
            return await self._run(find)
        except Away:
            self._rests_until = time.monotonic() + REST_SECONDS
            raise

    async def page(
        self, tenant: int, agent_id: str | None, before: int, most: int, most_bytes: int
    ) -> tuple[list[queries.Entry], bool]:
        return await self._run(lambda database: queries.page(database, tenant, agent_id, before, most, most_bytes))

    async def some(self, tenant: int, agent_id: str | None, task_id: str | None, most: int) -> list[str]:
        return await self._run(lambda database: queries.some(database, tenant, agent_id, task_id, most))

    async def delete(self, tenant: int, task_ids: Sequence[str]) -> None:
        await self._run(lambda database: queries.delete(database, tenant, task_ids))

    def close(self) -> None:
        self._threads.shutdown(wait=False, cancel_futures=True)

    async def _run(self, call: Callable[[Database], T]) -> T:
        """Raises Away."""
        with self._lock:
            if self._busy >= MOST_WAITING:
                raise Away("too many requests are waiting for the database")
            self._busy += 1
        future = self._threads.submit(self._ask, call)
        # A thread that hangs counts until it doesn't any more, whether somebody still waits for it or not.
        future.add_done_callback(self._free)
        try:
            with tracing.part("postgresql"):
                return await asyncio.wait_for(asyncio.wrap_future(future), SECONDS)
        except TimeoutError as error:
            raise Away(f"PostgreSQL did not respond within {SECONDS:g} s") from error

    def _free(self, _future: Future[Any]) -> None:
        with self._lock:
            self._busy -= 1

    def _ask(self, call: Callable[[Database], T]) -> T:
        if not hasattr(self._own, "database"):
            self._own.database = Database(self._settings, STATEMENT_SECONDS)
        try:
            return call(self._own.database)
        except psycopg.ProgrammingError as error:
            # A table or a right that isn't there yet.
            raise Away(str(error).strip()) from error
