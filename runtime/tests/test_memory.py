"""Agents' memory on shards of Chroma, imitated ones and, where there is a wheel, real ones."""

from __future__ import annotations

import asyncio
import json
import threading
from collections import Counter

import grpc
import httpx
import pytest
from test_agent_http import Recorded, ask

from sutazai_runtime.agent.callers import CONSUMER
from sutazai_runtime.agent.rpc import Rpc
from sutazai_runtime.agent.service import LocalService
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.agent.tasks_pb2 import SubmitRequest
from sutazai_runtime.agent.tasks_pb2_grpc import TasksStub
from sutazai_runtime.clients.erasure.memory import erase_memory
from sutazai_runtime.clients.inference import EchoBackend
from sutazai_runtime.clients.memory.chroma import AWAITING_RESTORE
from sutazai_runtime.clients.memory.passages import CONFIGURATION, Memory, collection_name, memory_of
from sutazai_runtime.clients.memory.shards import shards_of
from sutazai_runtime.core.errors import Refused, Unavailable
from sutazai_runtime.core.partitioning import ModuloRouter
from sutazai_runtime.core.settings import CannotStart, MemorySettings
from sutazai_runtime.memory import rebalance as moving
from sutazai_runtime.schemas.erasure import Scope
from sutazai_runtime.schemas.memory import RecallRequest, SearchRequest, StoreRequest
from sutazai_runtime.schemas.task import TaskRequest
from sutazai_runtime.worker.tasks import request_of
from tests.integration import chroma_servers
from tests.integration.ports import free_ports

WHOSE = {"tenant_id": 42, "agent_id": "agent-1"}
ECHO = EchoBackend()


@pytest.fixture
def servers():
    with chroma_servers.imitated(4) as started:
        yield started


@pytest.fixture(scope="module")
def real_servers(tmp_path_factory):
    if not chroma_servers.WHEEL:
        pytest.skip(chroma_servers.MISSING)
    with chroma_servers.real(tmp_path_factory.mktemp("chroma"), 4) as started:
        yield started


def settings_of(servers, leaving=(), **more) -> MemorySettings:
    def urls(some):
        return {f"memory-{servers.index(server) + 1}": server.url for server in some}

    here = [server for server in servers if server not in leaving]
    return MemorySettings(
        shards=urls(here), leaving=urls(leaving), timeout_seconds=60, **{"patience_seconds": 0, **more}
    )


def memory(servers, *leaving, **more) -> Memory:
    return Memory(shards_of(settings_of(servers, leaving, **more)))


def store(where: Memory, agent: str, *texts: str) -> None:
    where.store(1, agent, {text: text for text in texts}, ECHO.embed(texts)[0], "echo")


def nearest(where: Memory, agent: str, text: str) -> str:
    found = where.search(1, agent, ECHO.embed([text])[0][0], 1, "echo")
    return found[0].text if found else ""


def holders(servers, name: str) -> list[int]:
    return [at for at, server in enumerate(servers) if server.named(name)]


def test_an_agent_finds_what_it_has_stored_and_nobody_elses(servers):
    backend = EchoBackend(0, memory(servers))
    passages = [{"text": "The door code is 4711."}, {"text": "She takes her tea with milk.", "id": "tea"}]
    service = LocalService(backend, 1, 9)
    answer = ask(service, path="/v1/memory/passages", json={**WHOSE, "passages": passages}).json()
    assert answer["status"] == "done" and answer["ids"][1] == "tea" and len(answer["ids"][0]) == 32
    wanted = {**WHOSE, "prompt": "She takes her tea with milk.", "limit": 1}
    (found,) = ask(service, path="/v1/memory/search", json=wanted).json()["passages"]
    assert (found["id"], found["text"]) == ("tea", "She takes her tea with milk.") and abs(found["distance"]) < 0.01
    for other in ({"tenant_id": 4}, {"agent_id": "agent-12"}):
        assert ask(service, path="/v1/memory/search", json={**wanted, **other}).json()["passages"] == []


def test_a_task_is_reminded_when_it_asks_for_it(servers):
    backend = EchoBackend(0, memory(servers))
    service = LocalService(backend, 1, 9)
    assert ask(service, path="/v1/memory/passages", json={**WHOSE, "passages": [{"text": "It is 4711."}]}).is_success
    task = {**WHOSE, "prompt": "What is the door code?"}
    assert ask(service, json=task).json()["output"] == "What is the door code?"
    answer = ask(service, json={**task, "recall": 3}).json()
    assert "It is 4711." in answer["output"] and answer["output"].endswith("What is the door code?")
    assert len(answer["recalled"]) == 1
    assert ask(service, json={**task, "recall": 3, "agent_id": "new"}).json()["output"] == "What is the door code?"


def test_a_task_is_reminded_by_grpc_too(servers):
    backend = EchoBackend(0, memory(servers))
    StoreRequest(**WHOSE, passages=[{"text": "It is 4711.", "id": "door"}]).ask(backend, print)

    async def run(recall):
        (port,) = free_ports(1)
        server = Rpc(AgentSettings(host="127.0.0.1", grpc_port=port), LocalService(backend, 1, 9))
        await server.start()
        try:
            async with grpc.aio.insecure_channel(f"127.0.0.1:{port}") as channel:
                return await TasksStub(channel).Submit(SubmitRequest(**WHOSE, prompt="The code?", recall=recall))
        finally:
            await server.stop(0)

    async def all_three():
        reminded, unreminded = await run(3), await run(0)
        assert "It is 4711." in reminded.output and reminded.recalled == ["door"]
        assert unreminded.output == "The code?" and not unreminded.recalled
        with pytest.raises(grpc.RpcError, match="recall: Input should be less than or equal to 50"):
            await run(51)

    asyncio.run(all_three())


def test_what_is_stored_again_is_there_once_and_forgotten_it_is_gone(servers):
    where = memory(servers)
    for _ in range(2):
        store(where, "a", "one", "two")
    name = collection_name(1, "a")
    (holder,) = holders(servers, name)
    assert list(servers[holder].named(name)["records"]) == ["one", "two"]
    where.forget(1, "a")
    assert holders(servers, name) == [] and nearest(where, "a", "one") == ""


@pytest.mark.parametrize(
    ("path", "changes", "field"),
    [
        ("passages", {"passages": []}, "passages"),
        ("passages", {"passages": [{"text": ""}]}, "text"),
        ("passages", {"passages": [{"text": "x", "colour": "red"}]}, "colour"),
        ("passages", {"passages": [{"text": "x"}], "agent_id": "../x"}, "agent_id"),
        ("search", {"prompt": "x", "limit": 0}, "limit"),
        ("search", {}, "prompt"),
        ("forget", {"tenant_id": 0}, "tenant_id"),
    ],
)
def test_what_makes_no_sense_is_refused(path, changes, field):
    service = Recorded()
    answer = ask(service, path=f"/v1/memory/{path}", json={**WHOSE, **changes})
    assert answer.status_code == 422 and field in answer.json()["detail"]
    assert not service.submitted


@pytest.mark.parametrize("path", ["passages", "search", "forget"])
def test_nobody_gets_at_the_memory_of_another_tenant(path):
    bodies = {"passages": {"passages": [{"text": "x"}]}, "search": {"prompt": "x"}, "forget": {}}
    for tenant, status in ((7, 403), (42, 200)):
        service, body = Recorded({"status": "done"}), {**WHOSE, **bodies[path], "tenant_id": tenant}
        answer = ask(service, path=f"/v1/memory/{path}", json=body, headers={CONSUMER: "billing;42"})
        assert answer.status_code == status
        assert len(service.submitted) == (status == 200)


def test_without_shards_there_is_no_memory():
    assert memory_of(MemorySettings()) is None
    answer = ask(LocalService(ECHO, 1, 9), path="/v1/memory/search", json={**WHOSE, "prompt": "x"})
    assert answer.status_code == 502 and "agent memory is not configured" in answer.json()["detail"]


def test_a_queue_brings_what_was_put_into_it_and_earlier_workers_know_plain_tasks():
    for asked in (
        StoreRequest(**WHOSE, passages=[{"text": "x"}]),
        SearchRequest(**WHOSE, prompt="x"),
        RecallRequest(**WHOSE, prompt="x", recall=2),
    ):
        assert request_of(json.loads(asked.model_dump_json(exclude={"task_id"}))) == asked
    service = Recorded({"status": "done"})
    for more in ({}, {"recall": 0}):
        assert ask(service, json={**WHOSE, "prompt": "x", **more}).is_success
    assert {type(request) for _id, request in service.submitted} == {TaskRequest}


def test_agents_have_collections_of_their_own_whatever_they_are_called():
    agents = ["a_b", "a:b", "a_cb", "a_ub", "a-b", "a.b", "a..b", "a...b", "a....b", "a._db"]
    assert len({collection_name(1, agent) for agent in agents}) == len(agents)
    assert not any(".." in collection_name(1, agent) for agent in agents)  # Chroma rejects such a name


def test_settings_that_cannot_work_are_refused():
    with pytest.raises(CannotStart, match="Use https"):
        shards_of(MemorySettings(shards={"a": "10.20.0.1:8020"}))
    with pytest.raises(CannotStart, match="both contain a"):
        shards_of(MemorySettings(shards={"a": "http://x"}, leaving={"a": "http://x"}))


def test_another_model_doesnt_understand_what_the_one_before_has_stored(servers):
    where = memory(servers)
    store(where, "a", "one")
    with pytest.raises(Refused, match="with the embedding model echo, but the workers now use other"):
        where.search(1, "a", [1.0] * 32, 1, "other")


def test_a_shard_that_is_restarted_is_waited_for_and_one_that_stays_away_may_have_it(servers):
    where = memory(servers, patience_seconds=60)
    store(where, "a", "one")
    (holder,) = holders(servers, collection_name(1, "a"))
    servers[holder].status = 503
    back = threading.Timer(0.5, setattr, (servers[holder], "status", 200))
    back.start()
    assert nearest(where, "a", "one") == "one"
    back.join()
    servers[holder].status = 503
    impatient = memory(servers)
    with pytest.raises(Unavailable, match=f"the memory shard memory-{holder + 1} is unavailable: 503"):
        nearest(impatient, "a", "one")
    here = next(
        f"b{n}" for n in range(99) if impatient._shards.home(collection_name(1, f"b{n}")).name != f"memory-{holder + 1}"
    )
    with pytest.raises(Unavailable):
        nearest(impatient, here, "one")


def test_a_shard_that_is_waiting_for_a_restore_is_no_empty_memory(servers):
    where = memory(servers)
    homes = {where._shards.home(collection_name(1, f"a{n}")).name: f"a{n}" for n in range(99)}
    lost, other = homes["memory-1"], homes["memory-2"]
    for agent in (lost, other):
        store(where, agent, "one")
    servers[0].collections.clear()
    servers[0].do("POST", "", {"name": AWAITING_RESTORE})
    for request in (
        lambda: nearest(where, lost, "one"),
        lambda: store(where, lost, "two"),
        lambda: where.forget(1, lost),
        lambda: erase_memory(where._shards, Scope(tenant_id=1), None),
        lambda: moved(servers),
    ):
        with pytest.raises(Unavailable, match="memory-1 is waiting for a restore"):
            request()
    store(where, other, "two")
    assert [nearest(where, other, text) for text in ("one", "two")] == ["one", "two"]
    servers[0].do("DELETE", f"/{AWAITING_RESTORE}", None)
    assert not servers[0].collections and nearest(where, lost, "one") == ""


def test_forgetting_changes_nothing_while_another_shard_is_down(servers):
    where = memory(servers)
    store(where, "a", "one")
    (holder,) = holders(servers, collection_name(1, "a"))
    servers[holder - 1].status = 503
    with pytest.raises(Unavailable):
        where.forget(1, "a")
    store(where, "a", "two")
    assert nearest(where, "a", "one") == "one"


def moved(servers, *leaving, **more) -> list[moving.Moved]:
    found: list[moving.Moved] = []
    moving.rebalance(shards_of(settings_of(servers, leaving, **more)), found.append)
    return found


def test_data_of_the_seeds_rule_is_found_there_and_stays_with_that_rule(servers):
    names = {f"a{n}": collection_name(1, f"a{n}") for n in range(20)}
    seeds = ModuloRouter([server.url for server in servers])
    for agent, name in names.items():
        server = next(each for each in servers if each.url == seeds.get_shard(name))
        text = ECHO.embed([agent])[0][0]
        server.do("POST", "", {"name": name, "metadata": {"model": "echo"}, "configuration": CONFIGURATION})
        server.named(name)["records"]["x"] = (text, agent, None, None)
    for rule in ("rendezvous", "modulo"):
        where = memory(servers, rule=rule)
        assert all(nearest(where, agent, agent) == agent for agent in names)
    assert moved(servers, rule="modulo") == []
    assert moved(servers) != [] and moved(servers) == []
    where = memory(servers)
    assert all(nearest(where, agent, agent) == agent for agent in names)


def grown(servers, agents: int) -> None:
    """A shard is added to three, while each agent's memory is read and written."""
    names = [f"agent-{number}" for number in range(agents)]
    three = memory(servers[:3])
    for name in names:
        store(three, name, f"{name} before")
    four, stop, wrong, rounds = memory(servers), threading.Event(), [], 0
    done = threading.Event()

    def use() -> None:
        nonlocal rounds
        while not stop.is_set() or not rounds:
            for at, name in enumerate(names):
                if nearest(four, name, f"{name} before") != f"{name} before":
                    wrong.append(name)
                if at % 5 == rounds:
                    store(four, name, f"{name} meanwhile")
            rounds += 1
            done.set()

    client = threading.Thread(target=use)
    client.start()
    try:
        brought = moved(servers)
    finally:
        stop.set()
        client.join()
    assert done.is_set() and wrong == []
    assert {move.target for move in brought} == {"memory-4"}
    assert 0 < len(brought) <= (0.25 + 0.05) * agents
    assert moved(servers) == []
    for at, name in enumerate(names):
        for text in ("before", "meanwhile") if at % 5 < rounds else ("before",):
            assert nearest(four, name, f"{name} {text}") == f"{name} {text}"
    places = [collection.name for server in four._shards.servers for collection in server.collections()]
    assert Counter(places) == Counter(collection_name(1, name) for name in names)
    print(f"{len(brought)} of {agents} collections moved, {rounds} rounds of reads meanwhile")


def test_a_shard_is_added_while_reads_and_writes_go_on(servers):
    grown(servers, 100)


def test_a_real_shard_is_added_while_reads_and_writes_go_on(real_servers):
    grown(real_servers, 40)


def test_a_real_shard_has_what_was_stored_after_a_restart(real_servers):
    """More than the thousand after which it writes its index."""
    where, texts = memory(real_servers, patience_seconds=60), [f"text {number}" for number in range(2000)]
    store(where, "much", *texts)
    for server in real_servers:
        server.stop()
        server.start()
    assert nearest(where, "much", "text 7") == "text 7"
    assert nearest(where, "much", "text 1999") == "text 1999"


def test_a_shard_that_leaves_is_emptied(servers):
    where, after = memory(servers), memory(servers, servers[3])
    for number in range(20):
        store(where, f"a{number}", "x")
    assert servers[3].collections
    brought = moved(servers, servers[3])
    assert {move.source for move in brought} == {"memory-4"} and not servers[3].collections
    assert all(nearest(after, f"a{number}", "x") == "x" for number in range(20))


@pytest.mark.parametrize("method", ["POST", "PUT", "DELETE"])
def test_a_move_that_was_interrupted_is_gone_on_with(servers, method):
    """Before the second request of a kind that changes something."""
    agents, three, four = [f"a{number}" for number in range(12)], memory(servers[:3]), memory(servers)
    for agent in agents:
        store(three, agent, "one", "two")

    class Killed(Exception):
        pass

    ask_server = moving.Server.ask
    count = 0

    def ask(self, asked, path="", body=None):
        nonlocal count
        changes = asked != "POST" or path.endswith("upsert")
        if asked == method and changes:
            count += 1
            if count == 2:
                raise Killed
        return ask_server(self, asked, path, body)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(moving.Server, "ask", ask)
        with pytest.raises(Killed):
            moved(servers)
    assert all(nearest(four, agent, text) == text for agent in agents for text in ("one", "two"))
    moved(servers)
    assert all(nearest(four, agent, text) == text for agent in agents for text in ("one", "two"))
    names = Counter(each["name"] for server in servers for each in server.collections.values())
    assert names == Counter(collection_name(1, agent) for agent in agents)


def test_what_is_written_to_the_former_place_during_the_move_is_not_lost(servers):
    """Between the comparison and the switch, after which nobody looks there any more."""
    agent = next(
        f"a{n}" for n in range(99) if memory(servers)._shards.home(collection_name(1, f"a{n}")).name == "memory-4"
    )
    name = collection_name(1, agent)
    store(memory(servers[:3]), agent, "one")
    late = []

    def before(method, path):
        if method == "PUT" and not late:
            late.append(path)
            store(memory(servers), agent, "two")

    servers[3].before = before
    assert len(moved(servers)) == 1 and late
    assert holders(servers, name) == [3]
    assert sorted(servers[3].named(name)["records"]) == ["one", "two"]


def test_a_move_keeps_a_newer_passage_on_the_new_shard(servers):
    agent = next(
        f"a{n}" for n in range(99) if memory(servers)._shards.home(collection_name(1, f"a{n}")).name == "memory-4"
    )
    for shards, text in ((servers[:3], "older"), (servers[3:], "newer")):
        memory(shards).store(1, agent, {"id": text}, ECHO.embed([text])[0], "echo")
    assert len(moved(servers)) == 1
    assert nearest(memory(servers), agent, "older") == "newer"


def test_what_is_forgotten_during_the_move_stays_forgotten(servers):
    agent = next(
        f"a{n}" for n in range(99) if memory(servers)._shards.home(collection_name(1, f"a{n}")).name == "memory-4"
    )
    store(memory(servers[:3]), agent, "one")

    def before(method, path):
        if method == "PUT":
            memory(servers).forget(1, agent)

    servers[3].before = before
    assert moved(servers) == []
    assert not any(server.collections for server in servers)


def test_an_answer_that_is_none_is_no_empty_memory(servers):
    servers[0].status = 500
    with pytest.raises(Unavailable, match="returned 500"):
        memory(servers[:1]).search(1, "a", [1.0], 1, "echo")
    assert httpx.get(f"{servers[0].url}{chroma_servers.API}", trust_env=False).status_code == 500
