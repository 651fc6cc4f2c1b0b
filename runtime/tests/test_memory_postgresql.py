"""Agent memory on a real PostgreSQL, with pgvector and without."""

from __future__ import annotations

import contextlib
import functools
import math
import os
import random
import uuid
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pytest
from memory_database import PGBOUNCER, MemoryServer, need_pgvector
from servers_here import wait_for
from test_agent_http import ask

from sutazai_runtime.agent.reasons import public_reason
from sutazai_runtime.agent.service import LocalService
from sutazai_runtime.clients.erasure.memory import memory_eraser
from sutazai_runtime.clients.inference import EchoBackend
from sutazai_runtime.clients.memory.passages import memory_of
from sutazai_runtime.core.errors import Refused, Unavailable, reason_of
from sutazai_runtime.memory import admin, indexes
from sutazai_runtime.schemas.erasure import CannotErase, Scope
from sutazai_runtime.schemas.task import LARGEST_TENANT
from tests.integration import postgresql_server
from tests.integration.chroma_servers import distance


def vectors(count: int, dimensions: int = 16) -> dict[str, list[float]]:
    chance = random.Random(count)
    return {str(number): [chance.gauss(0, 3) for _ in range(dimensions)] for number in range(count)}


def store(memory, agent: str, given: dict[str, list[float]], task: str = "", tenant: int = 1) -> None:
    memory.store(tenant, agent, {key: f"text {key}" for key in given}, list(given.values()), "model", task)


def ids(memory, agent: str, vector=(1, 0), limit: int = 50, tenant: int = 1) -> list[str]:
    return [found.id for found in memory.search(tenant, agent, vector, limit, "model")]


def test_the_api_stores_replaces_finds_and_forgets(empty_memory):
    service = LocalService(EchoBackend(0, memory_of(empty_memory.settings())), 1, 9)
    agent = {"tenant_id": LARGEST_TENANT, "agent_id": "a..b:c"}

    def post(path, **body):
        response = ask(service, path=path, json={**agent, **body})
        assert response.status_code == 200, response.text
        return response.json()

    odd = "'quotes', \\x00, %s and 記憶"
    assert ask(service, path="/v1/memory/passages", json={**agent, "passages": [{"text": "\0"}]}).status_code == 422
    post("/v1/memory/passages", passages=[{"text": "old", "id": odd}, {"text": "other"}])
    post("/v1/memory/passages", passages=[{"text": odd, "id": odd}])
    first, second = post("/v1/memory/search", prompt=odd)["passages"]
    assert (first["id"], first["text"], second["text"]) == (odd, odd, "other")
    assert 0 <= first["distance"] < 1e-5 < second["distance"]
    assert post("/v1/tasks", prompt=odd, recall=1)["recalled"] == [odd]
    for other in ({"tenant_id": 1}, {"agent_id": "a..b"}):
        assert post("/v1/memory/search", prompt=odd, **other)["passages"] == []
    post("/v1/memory/forget")
    assert post("/v1/memory/search", prompt=odd)["passages"] == []
    assert empty_memory.sql("SELECT FROM passages UNION ALL SELECT FROM memories") == []


@pytest.mark.parametrize("dimensions", [3, 4001, 16001])
def test_the_search_is_exact_and_returns_cosine_distances(empty_memory, dimensions):
    memory, given = memory_of(empty_memory.settings()), vectors(8, dimensions)
    store(memory, "agent", given)
    assert list(indexes.maintain(memory.database, index_from=2 if dimensions > 4000 else 9)) == []
    expected = sorted((distance(given["0"], vector), key) for key, vector in given.items())[:5]
    found = memory.search(1, "agent", given["0"], 5, "model")
    assert [(each.distance, each.id) for each in found] == [(pytest.approx(d, abs=1e-4), key) for d, key in expected]


def test_another_model_is_rejected_until_the_memory_is_forgotten(empty_memory):
    memory = memory_of(empty_memory.settings())
    store(memory, "agent", {"a": [1, 1e-60], "zero": [0, 0]})
    for model, vector, problem in (
        ("new", [1, 0], "embedding model model, but the workers now use new"),
        ("model", [1, 0, 0], "2 dimensions"),
        ("model", [1, math.nan], "not finite"),
    ):
        with pytest.raises(Refused, match=problem):
            memory.store(1, "agent", {"b": "b"}, [vector], model)
        with pytest.raises(Refused, match=problem):
            memory.search(1, "agent", vector, 1, model)
    assert [(each.id, each.distance) for each in memory.search(1, "agent", [2, 0], 5, "model")] == [
        ("a", 0),
        ("zero", 1),
    ]
    memory.forget(1, "agent")
    memory.store(1, "agent", {"b": "b"}, [[1, 0, 0]], "new")


def test_an_erasure_deletes_its_scope_only(empty_memory):
    memory, task = memory_of(empty_memory.settings()), uuid.uuid4()
    for tenant, agent in ((1, "a"), (1, "b"), (1, "c"), (2, "a")):
        store(memory, agent, {"of task": [1, 0]}, str(task), tenant)
        store(memory, agent, {"unlabelled": [1, 1], "other": [0, 1]}, "", tenant)
    result = {"ids": ["unlabelled"], "answered_at": 2e10}
    with memory_eraser(empty_memory.settings()) as erase:
        with pytest.raises(CannotErase):
            erase(Scope(tenant_id=1, task_id=task), result)
        assert erase(Scope(tenant_id=1, task_id=task), {**result, "agent": "a"}) == 4
        assert (ids(memory, "a"), ids(memory, "b")) == (["other"], ["unlabelled", "other"])
        assert erase(Scope(tenant_id=1, task_id=task), None) == 0
        assert erase(Scope(tenant_id=1, agent_id="a"), None) == 1
        for tenant in (1, 3):  # only tenant 2 has this agent now
            assert erase(Scope(tenant_id=tenant, agent_id="a"), None) == 0
        assert erase(Scope(tenant_id=1), None) == 4
    assert empty_memory.sql("SELECT tenant_id FROM memories") == [(2,)]
    assert len(ids(memory, "a", tenant=2)) == 3


def test_an_erased_task_leaves_the_passages_of_later_tasks(empty_memory):
    memory = memory_of(empty_memory.settings())
    store(memory, "agent", {"kept": [1, 0], "replaced": [1, 1], "erased": [0, 1]}, "first")
    store(memory, "agent", {"replaced": [1, 1]}, "second")
    memory.forget_task(1, "agent", "first", ["kept"], math.inf)
    assert ids(memory, "agent") == ["kept", "replaced"]
    memory.forget_task(1, "agent", "first", (), 0)
    assert ids(memory, "agent") == ["replaced"]


def test_passages_stay_usable_when_pgvector_appears(memory_server, capsys):
    need_pgvector()
    memory_server.reset(pgvector=False)
    settings = memory_server.settings()
    memory = memory_of(settings)
    store(memory, "agent", {"a": [1, 0], "b": [-1, 0], "c": [0, 1]})
    memory_server.sql("CREATE EXTENSION vector")
    assert ids(memory, "agent") == ["a", "c", "b"]
    admin.run("setup", settings, memory.database)
    store(memory, "agent", {"b": [1, 1], "d": [-1, 1]})
    assert ids(memory, "agent") == ["a", "b", "c", "d"]
    for command in ("maintain", "maintain", "setup"):
        admin.run(command, settings, memory.database)
    assert capsys.readouterr().out.splitlines() == ["updated the tables", "converted 2 vectors to pgvector"]
    assert ids(memory, "agent") == ["a", "b", "c", "d"]


@pytest.fixture
def pooled(memory_server):
    need_pgvector()
    if not PGBOUNCER:
        pytest.skip("no PgBouncer: install Debian's pgbouncer")
    memory_server.reset(pgvector=True)
    with memory_server.pooled() as settings:
        yield settings


def test_only_a_large_memory_gets_and_uses_an_index(memory_server, pooled):
    memory, large = memory_of(pooled), vectors(400)
    store(memory, "large", large)
    store(memory, "small", vectors(20))
    exact = ids(memory, "large", large["7"], 5)

    def maintain():
        return list(indexes.maintain(memory.database, index_from=100))

    # An open write makes the build wait. Other writes continue, and a second host does not start another build.
    with ThreadPoolExecutor(1) as pool:
        with memory.database.connect() as writer, writer.transaction():
            writer.execute("LOCK passages IN ROW EXCLUSIVE MODE")
            build = pool.submit(maintain)
            wait_for(lambda: memory_server.sql("SELECT FROM pg_stat_progress_create_index"), "no build starts")
            store(memory, "large", {"late": [-value for value in large["7"]]})
            assert ids(memory, "large", large["7"], 5) == exact
            assert maintain() == []
        assert build.result() == ["created the index passages_hnsw_1 for 400 passages"]
    for _search in range(8):  # more than psycopg's threshold for a prepared statement
        assert ids(memory, "large", large["7"], 5) == exact
        assert len(ids(memory, "small", large["7"])) == 20
    memory_server.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'sutazai_memory'")
    scans = "SELECT idx_scan FROM pg_stat_user_indexes WHERE indexrelname = 'passages_hnsw_1'"
    wait_for(lambda: memory_server.sql(scans) == [(8,)], "the searches did not use the index", 60)

    memory_server.sql("UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'passages_hnsw_1'::regclass")
    assert ids(memory, "large", large["7"], 5) == exact
    assert [change.split()[0] for change in maintain()] == ["dropped", "created"]
    memory.forget(1, "large")
    assert (maintain(), maintain()) == (["dropped the index passages_hnsw_1"], [])


@pytest.fixture
def pair(memory_server):
    """A primary with one passage, its synchronous standby, and the addresses of both."""
    servers = [postgresql_server.Server(memory_server.server.programs) for _ in range(2)]
    with contextlib.ExitStack() as stack:
        for server in servers:
            stack.callback(server.stop)
        primary, standby = MemoryServer(servers[0]), servers[1]
        primary.reset(pgvector=False)
        standby.follow(primary.server)
        nodes = [f"127.0.0.1:{server.port}" for server in reversed(servers)]
        strict = memory_of(primary.settings(nodes=nodes, require_standby=True, patience_seconds=0))
        with pytest.raises(Unavailable, match="no synchronous standby") as caught:
            store(strict, "agent", {"unreplicated": [1, 0]})
        assert "the memory database is unavailable" in public_reason(reason_of(caught.value))
        assert ids(strict, "agent") == []
        primary.sql("ALTER SYSTEM SET synchronous_standby_names = '*'")
        primary.sql("SELECT pg_reload_conf()")
        wait_for(lambda: primary.sql("SELECT FROM pg_stat_replication WHERE sync_state = 'sync'"), "no standby")
        store(strict, "agent", {"replicated": [1, 0]})
        yield primary, standby, nodes


def promote(standby):
    with postgresql_server.connect(standby.login()) as connection:
        connection.execute("SELECT pg_promote()")


def test_a_failover_loses_no_acknowledged_passage(pair):
    primary, standby, nodes = pair
    with ThreadPoolExecutor(2) as pool:
        memory, acknowledged, wanted = memory_of(primary.settings(nodes=nodes)), ["replicated"], [math.inf]

        def write():
            while len(acknowledged) < wanted[0]:
                store(memory, "agent", {(key := uuid.uuid4().hex): [1, 0]})
                acknowledged.append(key)

        writers = [pool.submit(write) for _ in range(2)]
        try:
            wait_for(lambda: len(acknowledged) > 20, "nothing is stored")
            primary.server.kill()
            promote(standby)
        finally:
            wanted[0] = len(acknowledged) + 20
        for writer in writers:
            writer.result()
        assert sorted(ids(memory, "agent", limit=10**6)) == sorted(acknowledged)


def test_a_replaced_primary_answers_no_search(pair):
    primary, standby, nodes = pair
    reader, writer = (memory_of(primary.settings(nodes=nodes)) for _ in range(2))
    assert ids(reader, "agent") == ["replicated"]  # its connection stays open
    promote(standby)
    store(writer, "agent", {"later": [0, 1]})
    with ThreadPoolExecutor(1) as pool:
        search, waiting = pool.submit(ids, reader, "agent"), "SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
        try:
            wait_for(lambda: search.done() or primary.sql(waiting), "the search neither ends nor waits")
        finally:
            primary.server.kill()
        assert search.result() == ["replicated", "later"]


def test_other_users_cannot_read_the_memory(empty_memory):
    with pytest.raises(psycopg.errors.InsufficientPrivilege):
        empty_memory.sql("SET ROLE pg_monitor; SELECT FROM passages")


def test_the_planner_keeps_no_sample_of_an_erased_text(empty_memory):
    memory = memory_of(empty_memory.settings())
    store(memory, "agent", vectors(5))
    empty_memory.sql("ANALYZE passages")
    memory.forget(1, "agent")
    sampled = empty_memory.sql("SELECT attname FROM pg_stats WHERE tablename = 'passages'")
    assert ("memory_id",) in sampled and ("text",) not in sampled


@pytest.mark.parametrize(("condition", "status"), [("disk_full", 1), ("admin_shutdown", os.EX_TEMPFAIL)])
def test_the_timer_ignores_an_outage_but_not_a_build_that_lacks_space(memory_server, monkeypatch, condition, status):
    need_pgvector()
    memory_server.reset(pgvector=True)
    settings = memory_server.settings()
    store(memory_of(settings), "agent", vectors(5))
    monkeypatch.setattr(admin.MemorySettings, "load", lambda **_more: settings)
    monkeypatch.setattr(indexes, "maintain", functools.partial(indexes.maintain, index_from=5))
    memory_server.sql(
        f"CREATE FUNCTION fail() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE {condition}; END'; "
        "CREATE EVENT TRIGGER fail ON ddl_command_start WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION fail()"
    )
    try:
        with pytest.raises(SystemExit) as exited:
            admin.main(["maintain"])
    finally:
        memory_server.sql("DROP FUNCTION fail CASCADE")
    assert exited.value.code == status
