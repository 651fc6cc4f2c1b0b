"""Erasure with real servers. The tests read each store directly."""

from __future__ import annotations

import asyncio
import contextlib
import json
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any
from unittest.mock import MagicMock, Mock

import httpx
import pytest
from celery import Celery
from redis import Redis
from servers_here import agent, environment, messages_in, partition_worker, wait_for, worker
from test_history_servers import Database, database, row, writer  # noqa: F401 pytest finds the fixture here

from sutazai_runtime.agent.service import QueueService
from sutazai_runtime.clients.broker.app import connected, create_app
from sutazai_runtime.clients.broker.recorder import message_with
from sutazai_runtime.clients.erasure import dead_letters
from sutazai_runtime.clients.erasure.marks import Submission, drop_erased, mark
from sutazai_runtime.clients.erasure.memory import erase_memory
from sutazai_runtime.clients.erasure.results import Unattributed, erase_results
from sutazai_runtime.clients.inference import EchoBackend, answered
from sutazai_runtime.clients.memory.chroma import Record
from sutazai_runtime.clients.memory.passages import STORED_AT, Memory, collection_name
from sutazai_runtime.clients.memory.shards import COPY, shards_of
from sutazai_runtime.clients.state import State, agent_state, connect, task_answer, task_pieces
from sutazai_runtime.clients.task_keys import TaskKeys
from sutazai_runtime.core.partitioning import partition_names
from sutazai_runtime.core.routing import IN_ORDER, TaskSettings
from sutazai_runtime.core.settings import MemorySettings
from sutazai_runtime.schemas.erasure import CannotErase, Scope
from sutazai_runtime.schemas.memory import StoreRequest
from sutazai_runtime.schemas.task import TaskRequest
from sutazai_runtime.worker import erasure
from sutazai_runtime.worker.answers import Answer, write_one
from tests.integration import chroma_servers, redis_servers

DEAD = "dead-letters"
STORES = {"redis", "history", "memory", "dead_letters"}


@pytest.fixture(scope="module")
def shard_urls(tmp_path_factory):
    """Real Chroma servers, if the wheel is available."""
    directory = tmp_path_factory.mktemp("chroma")
    with chroma_servers.real(directory, 2) if chroma_servers.WHEEL else chroma_servers.imitated(2) as servers:
        yield {f"memory-{number}": server.url for number, server in enumerate(servers)}


@pytest.fixture
def shards(shard_urls):
    return shards_of(MemorySettings(shards=shard_urls, timeout_seconds=60))


@pytest.fixture
def state(redis_settings):
    with contextlib.closing(connect(redis_settings)) as client:
        yield State(client)


@pytest.fixture
def app(broker_settings, topology):
    """With an empty dead-letter queue, which is empty again afterwards."""
    topology.delete(f"/queues/%2F/{DEAD}/contents")
    yield create_app(TaskSettings(), broker_settings)
    topology.delete(f"/queues/%2F/{DEAD}/contents")


def in_redis(state: State) -> str:
    client, found = state.client, []
    readers = {"string": client.get, "hash": client.hgetall, "list": lambda key: client.lrange(key, 0, -1)}
    for key in client.scan_iter(count=5000):
        found.append((key, readers.get(client.type(key), str)(key)))
    return str(found)


def in_memory(shards) -> str:
    collections = [each for server in shards.servers for each in server.collections()]
    return str([record.document for each in collections for page in each.pages() for record in page])


def in_queue(app, queue: str = DEAD) -> list[str]:
    with connected(app) as connection, connection.channel() as channel:
        dead_letters._length(channel, queue)
        return [str(message.body) for message in iter(lambda: channel.basic_get(queue), None)]


def put_dead(app, body: Any, **headers: Any) -> None:
    message = message_with(body if isinstance(body, str) else json.dumps(body))
    message.properties["application_headers"] = headers
    with connected(app) as connection:
        connection.channel().basic_publish(message, DEAD, "")


@dataclass(frozen=True)
class Marked:
    tenant_id: int
    agent_id: str

    @property
    def text(self) -> str:
        return f"passport-{self.tenant_id}-{self.agent_id}-ZQX"

    def id_of(self, kind: str) -> str:
        """The same in all tenants."""
        return str(uuid.uuid5(uuid.NAMESPACE_OID, f"{self.agent_id} {kind}"))

    def body(self, kind: str, **fields: Any) -> dict[str, Any]:
        return {"tenant_id": self.tenant_id, "agent_id": self.agent_id, "task_id": self.id_of(kind), **fields}


def test_a_marked_text_is_in_no_store_after_erasure(
    app,
    state,
    shards,
    shard_urls,
    database: Database,  # noqa: F811 the imported fixture
    broker_settings,
    redis_settings,
    tmp_path,
):
    # The first tenant has no partition in the history.
    tenant, of_agent, task = Marked(2500771, "a..b"), Marked(901, "a..b"), Marked(901, "by-task")
    kept = [Marked(901, "a..b-2"), Marked(90, "a..b"), Marked(90, "by-task")]
    everybody = [tenant, of_agent, task, *kept]
    settings = {"SUTAZAI_INFERENCE_BACKEND": "echo", "SUTAZAI_MEMORY_SHARDS": json.dumps(shard_urls)}
    variables = environment(broker_settings, redis_settings, **settings, **database.settings)
    patient = {"SUTAZAI_HISTORY_USERNAME": "history_reader", "SUTAZAI_AGENT_WAIT_SECONDS": "55"}

    def stores_with(whose: list[Marked]) -> list[set[str]]:
        rows = database.sql("SELECT data FROM agent_data UNION ALL SELECT data FROM agent_data_overflow")
        contents = {
            "redis": in_redis(state),
            "history": rows,
            "memory": in_memory(shards),
            "dead_letters": in_queue(app),
        }
        return [{name for name, content in contents.items() if each.text in str(content)} for each in whose]

    def post(path: str, body: dict[str, Any], status: int = 200, **headers: str) -> httpx.Response:
        response = running.http.post(path, json=body, headers=headers)
        assert response.status_code == status, response.text
        return response

    def erase(scope: dict[str, Any]) -> None:
        report = post("/v1/erasures", scope).json()
        assert report["complete"] is True
        assert {name: store["state"] for name, store in report["stores"].items()} == dict.fromkeys(STORES, "erased")

    with (
        agent(tmp_path, {**variables, **patient}) as running,
        worker(tmp_path, variables, "inference", "health"),
        writer(tmp_path, variables),
    ):
        for each in everybody:
            # Vectors of another length make Chroma refuse a passage, so the task becomes a dead letter.
            Memory(shards).store(each.tenant_id, each.agent_id, {"short": "short"}, [[1.0]], "echo")
            post("/v1/memory/passages", each.body("fail", passages=[{"text": each.text}]), 502)
            Memory(shards).forget(each.tenant_id, each.agent_id)
            post("/v1/memory/passages", each.body("store", passages=[{"text": each.text}]))
            post("/v1/memory/search", each.body("search", prompt="Whose?"))
            # No partition worker runs yet, so this task stays queued.
            post("/v1/tasks", each.body("queued", prompt=each.text), 202, Prefer="respond-async")
        post("/v1/memory/passages", task.body("other", passages=[{"text": "another task's passage"}]))
        wait_for(lambda: stores_with(everybody) == [STORES] * len(everybody), "the texts are not in all stores")

        erase({"tenant_id": tenant.tenant_id})
        erase({"tenant_id": 901, "agent_id": of_agent.agent_id})
        for kind in ("fail", "store", "search", "queued"):
            erase({"tenant_id": 901, "task_id": task.id_of(kind)})
        expected = [set()] * 3 + [STORES] * 3
        assert stores_with(everybody) == expected
        assert "another task's passage" in in_memory(shards)

        with partition_worker(tmp_path, variables, *partition_names()):
            # Each runs after its agent's queued task.
            later = [post("/v1/tasks", each.body("later", prompt="Later")).json() for each in everybody]
            assert {each["output"] for each in later} == {"Later"}
            query = "SELECT 1 FROM (TABLE agent_data UNION ALL TABLE agent_data_overflow) AS a WHERE data ->> 'prompt' = 'Later'"
            wait_for(lambda: len(database.sql(query)) == len(everybody), "later tasks are not recorded")
        assert stores_with(everybody) == expected


def test_a_task_that_ran_during_an_erasure_deletes_what_it_stored(state, shards):
    backend, submitted_at, task_id = EchoBackend(memory=Memory(shards)), time.time(), str(uuid.uuid4())
    request = StoreRequest(tenant_id=910, agent_id="a", task_id=task_id, passages=[{"text": "while-running"}])
    running, later = Submission(task_id, request, submitted_at), Submission(task_id, request, submitted_at + 2)
    assert drop_erased(state, backend.memory, [running]) == set()
    mark(state, Scope(tenant_id=910), submitted_at + 1)
    mark(state, Scope(tenant_id=910), submitted_at - 1)  # a slower erasure must not move the mark back
    state.add_piece(task_id, "attempt", 1, "while-running", "", 910)
    state.first(task_answer(task_id, 910), answered(backend, request))
    assert "while-running" in in_memory(shards)
    assert drop_erased(state, backend.memory, [running, later]) == {running}
    assert "while-running" not in in_memory(shards) + in_redis(state)
    undated = Submission(task_id, request, None, "updates:answers:waiting")
    assert drop_erased(state, None, [undated]) == {undated}
    assert state.first_of(task_answer(task_id, 910)) is None, "a later task would take the notice as its result"


@pytest.mark.parametrize("old_text", ["later-text", "erased-text"])
def test_a_later_task_with_the_same_id_keeps_its_result_and_passages(state, shards, old_text):
    backend, now, task_id = EchoBackend(memory=Memory(shards)), time.time(), str(uuid.uuid4())
    old, new = (
        StoreRequest(tenant_id=911, agent_id="a", task_id=task_id, passages=[{"text": text}])
        for text in (old_text, "later-text")
    )
    mark(state, Scope(tenant_id=911, task_id=task_id), now - 5)
    for request, submitted_at in ((new, now), (old, now - 10)):
        write_one(state, Answer(TaskKeys(task_id, 911, submitted_at=submitted_at), answered(backend, request), ""))
    assert drop_erased(state, backend.memory, [Submission(task_id, old, now - 10, "updates:answers:waiting")])
    assert state.first_of(task_answer(task_id, 911))["request"] == new.digest()
    assert [text in in_memory(shards) for text in ("later-text", "erased-text")] == [True, False]


def test_only_a_client_that_waited_before_the_erasure_gets_the_notice(state, redis_settings):
    async def run():
        service = QueueService(Celery(set_as_current=False), lambda: State(connect(redis_settings)), 60, 10)
        service._publisher = Mock()
        notifications = service._listen()
        await asyncio.to_thread(wait_for, lambda: notifications.listening, "the agent does not listen")
        earlier = asyncio.create_task(service.wait("reused", 912, 120))
        await asyncio.sleep(0)
        mark(state, Scope(tenant_id=912), time.time())
        later = asyncio.create_task(service.wait("reused", 912, 120))
        await asyncio.sleep(0)
        request = TaskRequest(tenant_id=912, agent_id="a", prompt="Why?")
        drop_erased(state, None, [Submission("reused", request, 1.0, notifications.channel)])
        assert (await earlier)["erased"] is True
        write_one(state, Answer(TaskKeys("reused", 912), {"status": "done"}, notifications.channel))
        assert await later == {"status": "done"}
        await service.close()

    asyncio.run(run())


def store_as_released(state: State, tenant: int, agent_id: str, prompt: str) -> str:
    task_id, request = str(uuid.uuid4()), TaskRequest(tenant_id=tenant, agent_id=agent_id, prompt=prompt)
    answer = {key: value for key, value in answered(EchoBackend(), request).items() if key != "agent"}
    state.first(task_answer(task_id), answer)
    state.add_piece(task_id, "attempt", 1, prompt, "")
    state.update(agent_state(agent_id), lambda _value: {"last_task": task_id})
    return task_id


def check_released_keys(state: State) -> None:
    def remaining(task_id: str, agent_id: str) -> int:
        return sum(map(state.client.exists, (task_answer(task_id), task_pieces(task_id), agent_state(agent_id))))

    first, second = store_as_released(state, 920, "first", "x" * 9000), store_as_released(state, 920, "second", "y")
    other = store_as_released(state, 921, "other", ',"tenant":920,"agent":"first"}')
    with pytest.raises(Unattributed, match="1 of the tenant's results"):
        erase_results(state, Scope(tenant_id=920, agent_id="first"), lambda _task_ids: {first: "first"})
    assert (remaining(first, "first"), remaining(second, "second")) == (0, 3)
    assert erase_results(state, Scope(tenant_id=920), lambda _task_ids: {}) == 1
    assert erase_results(state, Scope(tenant_id=920, task_id=other), lambda _task_ids: {}) == 0
    assert (remaining(second, "second"), remaining(other, "other")) == (0, 3)


def test_released_keys_are_erased_only_for_their_owner(state):
    check_released_keys(state)


def test_redis_is_not_reported_as_erased_while_a_slot_moves(state, redis_settings):
    source, target = (state.client.get_redis_connection(node) for node in state.client.get_primaries()[:2])
    own = next(node for node in source.execute_command("CLUSTER NODES").values() if "myself" in node["flags"])
    address = {name: source.get_connection_kwargs()[name] for name in ("host", "port")}
    login = {"username": "admin", "password": redis_servers.PASSWORD}
    slot, administrator = own["slots"][0][0], Redis(**address, **login, ssl=True, ssl_ca_certs=redis_settings.ca_file)
    administrator.execute_command("CLUSTER", "SETSLOT", slot, "MIGRATING", target.execute_command("CLUSTER", "MYID"))
    try:
        with pytest.raises(CannotErase, match="moving keys"):
            erase_results(state, Scope(tenant_id=922), lambda _task_ids: {})
    finally:
        administrator.execute_command("CLUSTER", "SETSLOT", slot, "STABLE")


def test_copies_on_every_shard_and_of_every_model_are_erased(shards):
    name = collection_name(930, "a")
    for scope in (Scope(tenant_id=930), Scope(tenant_id=930, agent_id="a"), Scope(tenant_id=930, task_id=uuid.uuid4())):
        for server in shards.servers:
            for each in (name, name + COPY):
                record = Record("p", [1.0], "everywhere", {"task_id": str(scope.task)})
                server.create(each, {"model": server.name}, {}).upsert([record])
        assert erase_memory(shards, scope, None) == 4
        assert "everywhere" not in in_memory(shards)


def test_released_passages_are_found_by_their_tasks_result(shards):
    for agent_id in ("a", "b"):
        name = collection_name(931, agent_id)
        records = [Record(key, [1.0], f"{agent_id}-{key}", {STORED_AT: at}) for key, at in (("old", 1.0), ("new", 3.0))]
        shards.home(name).create(name, None, {}).upsert(records)
    scope, result = Scope(tenant_id=931, task_id=uuid.uuid4()), {"ids": ["old", "new"], "answered_at": 2.0}
    with pytest.raises(CannotErase, match="agent is unknown"):
        erase_memory(shards, scope, result)
    assert erase_memory(shards, scope, {**result, "agent": "a"}) == 1
    assert [text in in_memory(shards) for text in ("a-old", "a-new", "b-old")] == [False, True, True]


def test_other_dead_letters_survive_concurrent_erasures(app, topology, broker_settings, monkeypatch):
    monkeypatch.setattr(dead_letters, "BATCH", 2)
    tenants = range(940, 944)
    for tenant in (*tenants, 949):
        put_dead(app, [[], {"tenant_id": tenant, "agent_id": "a"}, {}], task=IN_ORDER, id="t")
    put_dead(app, [[], {"tenant_id": 940, "agent_id": "a"}, {}], task="data.processing.resize", id="own")
    put_dead(app, "not JSON")
    others = in_queue(app)[len(tenants) :]
    put_dead(app, f"[{row(tenant_id=940, prompt='erased')},{row(tenant_id=949, prompt='kept')}]")
    topology.delete("/queues/%2F/history/contents")

    def erase(tenant: int) -> int:
        return dead_letters.erase_dead_letters(app, DEAD, "history", Scope(tenant_id=tenant))

    with ThreadPoolExecutor(len(tenants)) as threads:
        assert list(threads.map(erase, tenants)) == [2, 1, 1, 1]
    assert sorted(in_queue(app)) == sorted(others) and len(others) == 3
    assert messages_in(broker_settings, "history") == 1
    (rest,) = in_queue(app, "history")
    topology.delete("/queues/%2F/history/contents")
    assert [each["data"]["prompt"] for each in json.loads(rest)] == ["kept"]


def test_dead_letters_that_cannot_be_read_are_not_reported_as_erased(app, topology, broker_settings, monkeypatch):
    scope = Scope(tenant_id=950)
    with pytest.raises(CannotErase, match="celery_dead_letters"):
        dead_letters.erase_dead_letters(app, "missing", "history", scope)
    topology.put("/users/narrow", json={"password": broker_settings.password_file.read_text(), "tags": ""})
    topology.put("/permissions/%2F/narrow", json=dict.fromkeys(("configure", "write", "read"), "^celery.*"))
    narrow = create_app(TaskSettings(), broker_settings.model_copy(update={"username": "narrow"}))
    with pytest.raises(CannotErase, match="`read` permission"):
        dead_letters.erase_dead_letters(narrow, DEAD, "history", scope)
    put_dead(app, [[], {"tenant_id": 950}, {}], task=IN_ORDER)
    with connected(app) as connection, connection.channel() as channel, monkeypatch.context() as patch:
        patch.setattr(dead_letters, "READERS_SECONDS", 0)
        assert channel.basic_get(DEAD)
        with pytest.raises(CannotErase, match="another program"):
            dead_letters.erase_dead_letters(app, DEAD, "history", scope)
    topology.put("/permissions/%2F/narrow", json={"configure": "^celery.*", "write": "^$", "read": f"^{DEAD}$"})
    assert dead_letters.erase_dead_letters(narrow, DEAD, "history", scope) == 1


def test_the_zero_counts_of_an_unresponsive_queue_are_not_trusted(monkeypatch):
    connected_to = MagicMock()
    channel = connected_to().__enter__().channel().__enter__()
    channel.queue_declare.return_value = SimpleNamespace(message_count=0, consumer_count=0)
    channel.basic_get.return_value = None
    channel.connection.drain_events.side_effect = TimeoutError
    monkeypatch.setattr(dead_letters, "connected", connected_to)
    monkeypatch.setattr(dead_letters, "READERS_SECONDS", 0)
    with pytest.raises(CannotErase, match="does not respond"):
        dead_letters.erase_dead_letters(None, DEAD, "history", Scope(tenant_id=951))


def test_the_report_names_absent_and_failed_stores(state, monkeypatch):
    monkeypatch.setattr(erasure, "CLOCK_SECONDS", 0)
    report = erasure.report_of(erasure.Erasure(Scope(tenant_id=960), state, None, None, None).run())
    assert report["complete"] is True
    assert [store["state"] for store in report["stores"].values()] == ["absent", "erased", "absent", "absent"]
    with chroma_servers.imitated(1) as (server,):
        server.status = 503
        with erasure.memory_eraser(MemorySettings(shards={"memory-1": server.url}, patience_seconds=0)) as down:
            report = erasure.report_of(erasure.Erasure(Scope(tenant_id=960), state, down, None, None).run())
    assert report["complete"] is False and "memory-1" not in json.dumps(report)
    assert [store["state"] for store in report["stores"].values()] == ["failed", "skipped", "skipped", "skipped"]
