"""Writes numbered records to the platform's stores, and finds those that were acknowledged and are missing."""

from __future__ import annotations

import contextlib
import time
import uuid
from collections.abc import Callable, Iterable, Mapping
from typing import Any

import psycopg
from ansible_collections.sutazai.platform.plugins.module_utils.failover import records
from ansible_collections.sutazai.platform.plugins.module_utils.failover.edge import (
    PASSAGES_PER_AGENT,
    Client,
    Edge,
    RequestFailed,
)
from ansible_collections.sutazai.platform.plugins.module_utils.failover.targets import FIND_LEADER, NotAcknowledged

from tests.paced import Paced, require

__all__ = ["RETRY_AFTER_SECONDS", "Edge", "Ledger", "eventually", "longest_gap"]

RETRY_AFTER_SECONDS = 0.5
PATIENCE_SECONDS = 300


def eventually(condition: Callable[[], object], what: str, seconds: float = PATIENCE_SECONDS) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"After {seconds} s, still waiting for {what}."
        time.sleep(0.5)


def longest_gap(moments: Iterable[float]) -> float:
    return round(records.longest_gap(moments, end=0)[0], 1)


class Store(Paced):
    """One client, which waits for each response. `read` gets some numbers, and returns at least those that the store has.

    Numbers start from the clock, so a later ledger of the same run repeats none.
    """

    def __init__(
        self, write: Callable[..., object], read: Callable[[set[int]], Iterable[int]], pause: float, *tolerated, **more
    ):
        first = int(time.time() * 10)
        super().__init__(write, pause, RequestFailed, *tolerated, first=first, pause_after_error=1, **more)
        self.read, self.first = read, first

    def missing(self, numbers: set[int]) -> set[int]:
        """A store that does not respond lacks all numbers."""
        try:
            return numbers - set(self.read(numbers))
        except self.tolerated as error:
            print(f"{time.strftime('%T')} cannot read a store: {error!r:.200}")
            return numbers


class Ledger:
    """Sends tasks through the edge, and repeats a failed request once. Inserts rows, and with `memory` stores and searches passages."""

    def __init__(self, edge: Edge, hosts: list[str], secrets: Mapping[str, str], memory: bool = False, run: str = ""):
        self.edge, self.hosts = edge, hosts
        self.secrets = [secrets]  # during a rotation, the new ones come first
        self.client = Client(edge, tenant=7, run=run or uuid.uuid4().hex[:8])
        self.failed: list[list[str]] = []  # the reasons of both attempts
        self.retried = 0
        self.not_found: set[int] = set()  # acknowledged passages that a successful search lacked
        self.stores = {
            "tasks": self._tasks(wait=False),
            "responses": self._tasks(wait=True),
            "rows": Store(self._insert, self._rows, 1, psycopg.Error, connect=self.database),
        }
        if memory:
            self.stores["passages"] = Store(lambda n: require(self.client.store(n), "202"), self._passages, 10)
            self.stores["searches"] = Store(self._search_newest, lambda numbers: numbers, 10)

    def __enter__(self) -> Ledger:
        with self.database() as connection:
            connection.execute("CREATE TABLE IF NOT EXISTS ledger (run text, number bigint)")
        self.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self.stop()

    @property
    def running(self) -> bool:
        return any(store.running for store in self.stores.values())

    def chosen(self, names: Iterable[str]) -> list[Store]:
        return [self.stores[name] for name in list(names) or self.stores]

    def start(self, *names: str) -> None:
        for store in self.chosen(names):
            store.start()

    def stop(self, *names: str) -> None:
        for store in self.chosen(names):
            store.stopping.set()
        for store in self.chosen(names):
            store.stop()

    def wait_for_service(self, seconds: float = PATIENCE_SECONDS) -> None:
        """Returns when each store has acknowledged a write that began after the call."""
        now = time.monotonic()
        for name, store in self.stores.items():
            while not any(write.acknowledged and write.began > now for write in store.series.writes[-5:]):
                waiting = time.monotonic() < now + seconds and not store.stopping.wait(0.5)
                assert waiting, f"The store {name} accepts no write: {store.errors[-3:]}"

    def log_in(self, secret: str, connect: Callable[[str], Any]) -> Any:
        *newer, oldest = (secrets[secret] for secrets in self.secrets)
        for password in newer:
            with contextlib.suppress(Exception):
                return connect(password)
        return connect(oldest)

    def database(self) -> psycopg.Connection:
        options = {"host": ",".join(self.hosts), "port": 6432, "dbname": "application", "user": "application"}
        options |= {
            "sslmode": "verify-full",
            "sslrootcert": self.edge.ca_file,
            "prepare_threshold": None,
            **FIND_LEADER,
        }
        return self.log_in(
            "patroni_application_password", lambda each: psycopg.connect(password=each, autocommit=True, **options)
        )

    def twice(self, request: Callable[[], Any]) -> Any:
        """Returns the request's result, and records a request that also fails when it is repeated."""
        reasons = []
        for _attempt in range(2):
            try:
                result = request()
            except RequestFailed as error:
                reasons.append(f"{time.strftime('%T')} {error}")
                time.sleep(RETRY_AFTER_SECONDS)
            else:
                self.retried += len(reasons)
                return result
        self.failed.append(reasons)
        raise NotAcknowledged(reasons)

    def _tasks(self, wait: bool) -> Store:
        """With `wait`, only a response with the model's output counts as acknowledged."""

        def submit(number: int) -> None:
            agent, prefer = f"ledger-{number % 20}", "wait=10" if wait else "respond-async"
            require(self.twice(lambda: self.client.submit(2 * number + wait, agent, prefer)) or not wait, "202")

        def finished(numbers: set[int]) -> Iterable[int]:
            """Each task has a history row. Results expire, so only those of this ledger's own tasks must exist."""
            history = self._select("SELECT task_id::text FROM agent_data WHERE starts_with(task_id::text, %s)")
            ids = {number: self.client.task_id(2 * number + wait) for number in numbers}
            return [n for n in numbers if ids[n] in history and (n < store.first or self.client.is_done(ids[n]))]

        store = Store(submit, finished, 6, psycopg.Error)
        return store

    def _select(self, query: str) -> set[Any]:
        with self.database() as connection:
            return {row[0] for row in connection.execute(query, (self.client.run,))}

    def _insert(self, number: int, connection: psycopg.Connection) -> None:
        connection.execute("INSERT INTO ledger VALUES (%s, %s)", (self.client.run, number))

    def _rows(self, _numbers: set[int]) -> set[int]:
        return self._select("SELECT number FROM ledger WHERE run = %s")

    def _passages(self, numbers: set[int]) -> set[int]:
        return {found for agent in {n // PASSAGES_PER_AGENT for n in numbers} for found in self.client.search(agent)}

    def _search_newest(self, _number: int) -> None:
        """A search must return every passage that was acknowledged before it."""
        stored = list(self.stores["passages"].acknowledged)
        agent = max(stored, default=0) // PASSAGES_PER_AGENT
        self.not_found |= {number for number in stored if number // PASSAGES_PER_AGENT == agent} - self.client.search(
            agent
        )

    def losses(self) -> dict[str, list[int]]:
        """Returns what was acknowledged and is missing, after time to work off the queues."""
        missing = {name: set(store.acknowledged) for name, store in self.stores.items()}
        deadline = time.monotonic() + PATIENCE_SECONDS
        while missing and time.monotonic() < deadline:
            missing = {name: rest for name, numbers in missing.items() if (rest := self.stores[name].missing(numbers))}
            time.sleep(1 if missing else 0)
        return {name: sorted(numbers) for name, numbers in (missing | {"searches": self.not_found}).items() if numbers}

    def figures(self) -> dict[str, Any]:
        """A gap is the longest time between two acknowledged writes, without the client's own pause."""
        moments = {name: [w.ended for w in each.series.writes if w.acknowledged] for name, each in self.stores.items()}
        return {
            "acknowledged": sum(map(len, moments.values())),
            "retried": self.retried,
            "failed": len(self.failed),
            "gaps": {
                name: round(max(0, longest_gap(moments[name]) - each.pause), 1) for name, each in self.stores.items()
            },
        }
