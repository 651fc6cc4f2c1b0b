"""The move from Chroma to a real PostgreSQL, while agents store, search, forget and are erased."""

from __future__ import annotations

import contextlib
import functools
import itertools
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import Mock

import httpx
import pytest
from servers_here import wait_for
from test_memory_postgresql import ids, store

from sutazai_runtime.clients.erasure.memory import memory_eraser
from sutazai_runtime.clients.memory.chroma import AWAITING_RESTORE, READ_ATTEMPTS, Collection, Gone, Server
from sutazai_runtime.clients.memory.database import Database
from sutazai_runtime.clients.memory.passages import memory_of
from sutazai_runtime.core.errors import Refused, Unavailable
from sutazai_runtime.memory import admin
from sutazai_runtime.schemas.erasure import Scope
from tests.integration import chroma_servers

TASK = uuid.uuid4()
ALL = 10**4


class Platform:
    def __init__(self, database, shards) -> None:
        self.database, self.shards = database, shards
        urls = {f"memory-{number}": shard.url for number, shard in enumerate(shards)}
        self.settings = database.settings(store="chroma_to_postgresql", shards=urls, timeout_seconds=60)
        self.memory, self.after = memory_of(self.settings), memory_of(database.settings())

    def run(self, command: str) -> None:
        with contextlib.closing(Database(self.settings)) as database:
            admin.run(command, self.settings, database)

    def erase(self, **scope) -> int:
        with memory_eraser(self.settings) as erase:
            return erase(Scope(**{"tenant_id": 1, **scope}), None)

    def collections(self) -> list[str]:
        return [each.name for shard in self.memory._chroma._shards.servers for each in shard.collections()]


@pytest.fixture
def platform(memory_server):
    memory_server.reset(pgvector=False)
    with chroma_servers.imitated(1) as shards:
        yield Platform(memory_server, shards)


def once(monkeypatch, method: str, action) -> None:
    """Runs the action before the next call of this method of a collection."""
    original = getattr(Collection, method)

    def interrupted(*arguments):
        monkeypatch.setattr(Collection, method, original)
        action()
        return original(*arguments)

    monkeypatch.setattr(Collection, method, interrupted)


CHANGES = {
    "store": (lambda on: store(on.memory, "agent", {"new": [1, 2], "kept": [-1, 0]}), ["of task", "new", "kept"]),
    "forget": (lambda on: on.memory.forget(1, "agent"), []),
    "forget and store": (lambda on: (on.memory.forget(1, "agent"), store(on.memory, "agent", {"b": [1, 0]})), ["b"]),
    "forget a task": (lambda on: on.memory.forget_task(1, "agent", str(TASK), (), 0), ["kept"]),
    "erase a task": (lambda on: on.erase(task_id=TASK), ["kept"]),
    "erase the agent": (lambda on: on.erase(agent_id="agent"), []),
    "erase the tenant": (lambda on: on.erase(), []),
}


@pytest.mark.parametrize("moment", ["during the copy", "during the switch", "after the switch"])
def test_no_change_is_lost_or_undone(platform, monkeypatch, moment):
    """The changes share one test, because a shard takes half a second to stop."""
    for name, (change, expected) in CHANGES.items():
        platform.database.sql("TRUNCATE passages, memories, moved")
        store(platform.memory, "agent", {"kept": [1, 0]})
        store(platform.memory, "agent", {"of task": [1, 1]}, str(TASK))
        with ThreadPoolExecutor(1) as pool:
            changes = []

            def interfere(change=change, changes=changes):
                changes.append(pool.submit(change, platform))
                if moment == "during the switch":
                    waiting = "SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted"
                    wait_for(lambda: platform.database.sql(waiting), "the change is not blocked")
                else:
                    changes[0].result()

            if moment == "during the copy":
                # The second request finds no further page, so the first page is already copied.
                once(monkeypatch, "_got", functools.partial(once, monkeypatch, "_got", interfere))
            else:
                once(monkeypatch, "numbers" if moment == "during the switch" else "delete", interfere)
            platform.run("move")
            changes[0].result()
        assert (ids(platform.after, "agent"), platform.collections()) == (expected, []), name


@pytest.mark.parametrize("kind", ["imitated", "real"])
def test_agents_read_their_own_writes_throughout_the_move(empty_memory, kind, tmp_path):
    if kind == "real" and not chroma_servers.WHEEL:
        pytest.skip(chroma_servers.MISSING)
    with chroma_servers.real(tmp_path, 1) if kind == "real" else chroma_servers.imitated(1) as shards:
        platform, done = Platform(empty_memory, shards), threading.Event()
        memory, expected = platform.memory, {(tenant, agent): set() for tenant in (1, 2) for agent in ("a..b:c", "d_")}
        store(memory, "idle", {str(number): [1, number] for number in range(250)}, tenant=3)  # more than a page

        def use(tenant: int, agent: str) -> None:
            keys = expected[tenant, agent]
            for step in itertools.count(1):
                store(memory, agent, {str(step): [1, step]}, tenant=tenant)
                keys.add(str(step))
                if step % 4 == 0:
                    memory.forget(tenant, agent) if step % 8 else platform.erase(tenant_id=tenant, agent_id=agent)
                    keys.clear()
                assert set(ids(memory, agent, tenant=tenant)) == keys
                if done.is_set():
                    return

        with ThreadPoolExecutor(len(expected)) as pool:
            users = [pool.submit(use, *owner) for owner in expected]
            try:
                wait_for(lambda: any(expected.values()), "nothing is stored")
                platform.run("move")
            finally:
                done.set()
            for user in users:
                user.result()
        assert {owner: set(ids(platform.after, owner[1], tenant=owner[0])) for owner in expected} == expected
        assert len(ids(platform.after, "idle", limit=ALL, tenant=3)) == 250
        assert platform.collections() == []


@pytest.mark.parametrize(
    ("first", "later", "error"), [(412, 404, Gone), (500, 404, Gone), (412, 412, Refused), (500, 500, Unavailable)]
)
def test_a_read_that_overlaps_a_deletion_is_repeated(first, later, error):
    statuses = itertools.chain((first, first), itertools.repeat(later))
    transport = httpx.MockTransport(lambda _request: httpx.Response(next(statuses), text="Missing metadata segment"))
    with httpx.Client(transport=transport) as client, pytest.raises(error):
        Server("memory-0", "http://shard", Mock(current=lambda: client), 0).ask("GET", "/id/count")


def test_a_page_with_missing_vectors_is_read_again_and_never_copied(platform, monkeypatch):
    store(platform.memory, "agent", {"a": [1, 0], "b": [0, 1]})
    ask, faults = Server.ask, [[]] * READ_ATTEMPTS + [[[0, 1]], [None, [0, 1]]]

    def incomplete(server, method, path="", body=None):
        page = ask(server, method, path, body)
        return {**page, "embeddings": faults.pop(0)} if faults and path.endswith("/get") else page

    monkeypatch.setattr(Server, "ask", incomplete)
    with pytest.raises(Unavailable, match="without their vectors"):
        platform.run("move")
    platform.run("move")
    assert (ids(platform.after, "agent"), faults) == (["a", "b"], [])


def test_a_collection_that_one_server_lists_twice_is_moved(platform, monkeypatch):
    store(platform.memory, "agent", {"a": [1, 0]})
    listed = Server.collections
    monkeypatch.setattr(Server, "collections", lambda server: listed(server) * 2)
    platform.run("move")
    assert ids(platform.after, "agent") == ["a"]


def test_an_incomplete_move_is_reported_and_resumed(platform, monkeypatch, capsys):
    (shard,) = platform.shards
    shard.do("POST", "", {"name": "of-another-application"})
    store(platform.memory, "agent", {"a": [1, 0]})
    shard.do("POST", "", {"name": AWAITING_RESTORE})
    with pytest.raises(Unavailable, match="waiting for a restore"):
        platform.run("move")
    shard.do("DELETE", f"/{AWAITING_RESTORE}", None)
    for method, key in (("numbers", "b"), ("delete", "c")):  # before and after the switch
        once(monkeypatch, method, lambda: 1 / 0)
        with pytest.raises(ZeroDivisionError):
            platform.run("move")
        with pytest.raises(Refused, match="not complete"):
            platform.run("check-moved")
        store(platform.memory, "agent", {key: [1, ord(key)]})
    for command in ("move", "move", "check-moved"):
        platform.run(command)
    assert capsys.readouterr().out == "moved 1-agent-passages with 3 passages\nswitched all agents to PostgreSQL\n"
    assert (ids(platform.after, "agent"), platform.collections()) == (["a", "b", "c"], ["of-another-application"])
