"""The history with real servers: each answered task is one row, whoever dies meanwhile, and what can't be written is in nobody's way."""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import signal
import time
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from servers_here import environment, messages_in, partition_worker, wait_for, worker, working

from sutazai_runtime.clients.broker.app import create_app
from sutazai_runtime.clients.erasure.marks import mark
from sutazai_runtime.clients.history import queries, reader
from sutazai_runtime.clients.history.database import Away
from sutazai_runtime.clients.history.database import Database as Connection
from sutazai_runtime.clients.history.queries import NEWEST
from sutazai_runtime.clients.history.reader import History
from sutazai_runtime.clients.inference import EchoBackend, answered
from sutazai_runtime.clients.state import State, connect, task_answer
from sutazai_runtime.core.partitioning import partition_names
from sutazai_runtime.core.routing import IN_ORDER, UNORDERED, TaskSettings
from sutazai_runtime.core.settings import BrokerSettings, HistorySettings
from sutazai_runtime.history import retention, table
from sutazai_runtime.history.table import insert
from sutazai_runtime.schemas.erasure import Scope
from sutazai_runtime.schemas.history import agent_uuid, messages_of, row_of
from sutazai_runtime.schemas.task import TaskRequest
from tests.integration import postgresql_server

# As the roles patroni and its module postgresql_additions make it.
TABLE = """
CREATE TABLE agent_data (id bigserial, agent_id uuid, tenant_id int, data jsonb, created_at timestamp, task_id uuid, PRIMARY KEY (tenant_id, id))
    PARTITION BY RANGE (tenant_id);
CREATE TABLE agent_data_tenant_1 PARTITION OF agent_data FOR VALUES FROM (1) TO (1000);
CREATE TABLE agent_data_tenant_2 PARTITION OF agent_data FOR VALUES FROM (1000) TO (2000);
ALTER TABLE agent_data ADD CHECK (tenant_id <> 1999 OR data ->> 'prompt' <> 'rejected');
CREATE UNIQUE INDEX agent_data_task ON agent_data (task_id, tenant_id);
CREATE INDEX agent_data_agent ON agent_data (tenant_id, agent_id, id);
CREATE TABLE agent_data_overflow (id bigint, agent_id uuid, tenant_id int, data jsonb, created_at timestamp, task_id uuid,
    PRIMARY KEY (tenant_id, id), UNIQUE (task_id, tenant_id));
CREATE TABLE agent_conversations (tenant_id int, id uuid, parent uuid, data jsonb, agent_id text, created_at timestamp,
    PRIMARY KEY (id, tenant_id, parent));
CREATE INDEX ON agent_conversations (parent, tenant_id);
CREATE INDEX ON agent_conversations (tenant_id, agent_id);
CREATE INDEX ON agent_conversations (created_at);
CREATE USER history;
GRANT INSERT, SELECT, DELETE ON agent_data, agent_data_overflow, agent_conversations TO history;
GRANT USAGE ON SEQUENCE agent_data_id_seq TO history;
CREATE USER history_reader;
GRANT SELECT, DELETE ON agent_data, agent_data_overflow, agent_conversations TO history_reader;
"""


class Database:
    def __init__(self, server: postgresql_server.Server) -> None:
        self.server = server
        self.settings = {
            "SUTAZAI_HISTORY_QUEUE": "history",
            "SUTAZAI_HISTORY_NODES": f"127.0.0.1:1,127.0.0.1:{server.port}",  # nobody listens at the first
            "SUTAZAI_HISTORY_DATABASE": "postgres",
            "SUTAZAI_HISTORY_TLS": "false",
        }

    def sql(self, statement: str, *parameters: object) -> list[tuple]:
        with postgresql_server.connect(self.server.login()) as connection:
            cursor = connection.execute(statement, parameters or None)
            return cursor.fetchall() if cursor.description else []

    def written(self, tasks: list[str]) -> list[int]:
        """How often each is there."""
        counted = dict(self.sql("SELECT task_id::text, count(*) FROM agent_data GROUP BY 1"))
        return [counted.get(task, 0) for task in tasks]


@pytest.fixture(scope="module")
def database() -> Iterator[Database]:
    programs = postgresql_server.installed()
    if not programs:
        pytest.skip("no PostgreSQL to start: install Debian's postgresql")
    server = postgresql_server.start(programs[-1])
    try:
        made = Database(server)
        made.sql(TABLE)
        yield made
    finally:
        server.stop()


@pytest.fixture
def variables(database, broker_settings, redis_settings, topology):
    return environment(broker_settings, redis_settings, SUTAZAI_INFERENCE_BACKEND="echo", **database.settings)


@pytest.fixture
def app(broker_settings: BrokerSettings):
    return create_app(TaskSettings(), broker_settings)


def send(app, number: int = 1, prompt: str = "Why?", task: str = IN_ORDER, **more) -> str:
    arguments = {"tenant_id": 1 + number % 1999, "agent_id": f"agent-{number % 40}", "prompt": prompt, **more}
    task_id = str(uuid.uuid4())
    app.send_task(task, kwargs=arguments, task_id=task_id)
    return task_id


@contextlib.contextmanager
def writer(directory, variables):
    command = ["sutazai_runtime.history", "-n", f"{uuid.uuid4().hex}@here"]
    with working(directory, variables, (), "consuming the queue", *command) as process:
        yield process


def test_each_answer_is_one_row_whoever_dies(app, database, variables, redis_settings, broker_settings, tmp_path):
    """The worker, the writer and the database."""
    state, tasks = State(connect(redis_settings)), []
    with writer(tmp_path, variables) as first, writer(tmp_path, variables):
        with partition_worker(tmp_path, variables, *partition_names()):
            tasks += [send(app, number) for number in range(300)]
            wait_for(lambda: any(database.written(tasks)), "nothing is written")
        # It was killed. Another one does what it hadn't acknowledged once more.
        with partition_worker(tmp_path, variables, *partition_names()):
            os.killpg(first.pid, signal.SIGKILL)
            tasks += [send(app, number) for number in range(300)]
            database.server.crash()
            tasks += [send(app, number) for number in range(300)]
            keys = {task: task_answer(task) for task in tasks}
            wait_for(lambda: len(state.first_of_all(keys)) == len(tasks), "not all have answers")
            wait_for(lambda: all(database.written(tasks)), "not all are written")
            wait_for(lambda: messages_in(broker_settings, "history") == 0, "the queue isn't emptied")
            time.sleep(0.5)
            assert set(database.written(tasks)) == {1}
    ((data, tenant),) = database.sql("SELECT data, tenant_id FROM agent_data WHERE task_id = %s", tasks[7])
    assert (data["prompt"], data["agent_id"], tenant) == ("Why?", "agent-7", 8)
    assert data["answer"] == state.first_of(task_answer(tasks[7]))


@pytest.mark.parametrize("kind", [IN_ORDER, UNORDERED])
def test_a_row_is_in_its_requests_trace(app, database, variables, collector, tmp_path, kind):
    variables = {**variables, "SUTAZAI_TRACING_URL": collector.url}
    queues, workers = (partition_names(), partition_worker) if kind == IN_ORDER else (["inference"], worker)
    trace = uuid.uuid4().hex
    with workers(tmp_path, variables, *queues), writer(tmp_path, variables):
        untraced = send(app, task=kind)
        headers = {"traceparent": f"00-{trace}-b7ad6b7169203331-01"}
        app.send_task(kind, kwargs={"tenant_id": 42, "agent_id": "agent-1", "prompt": "Why?"}, headers=headers)
        whole = {"work", "model", "redis", "postgresql"}
        wait_for(lambda: set(collector.of(trace)) == whole, f"{collector.spans}")
        wait_for(lambda: all(database.written([untraced])), "not all are written")
    spans = collector.of(trace)
    assert {name: service for name, (service, _) in spans.items()} == {
        **dict.fromkeys(("work", "model", "redis"), "worker"),
        "postgresql": "history",
    }
    assert spans["postgresql"][1].parent_span_id == spans["work"][1].span_id


def test_what_cannot_be_written_is_set_aside_alone(app, database, variables, topology, broker_settings, tmp_path):
    topology.delete("/queues/%2F/dead-letters/contents")
    with partition_worker(tmp_path, variables, *partition_names()):
        good = [send(app, number) for number in range(50)]
        bad = [send(app, 1, "rejected", tenant_id=1999) for _ in range(2)]
        good += [send(app, number) for number in range(50)]
        wait_for(lambda: messages_in(broker_settings, "history"), "nothing is recorded")
        with writer(tmp_path, variables):
            wait_for(lambda: all(database.written(good)), "not all are written")
            wait_for(lambda: messages_in(broker_settings, "dead-letters") == 2, "they aren't among the dead letters")
            assert database.written(bad) == [0, 0] and set(database.written(good)) == {1}
    wanted = {"count": 5, "ackmode": "ack_requeue_false", "encoding": "auto"}
    found = topology.post("/queues/%2F/dead-letters/get", json=wanted).json()
    assert {json.loads(each["payload"])[0]["task_id"] for each in found} == {*bad}


def test_a_conversation_is_kept_too(app, database, variables, tmp_path):
    chat = {"messages": [{"role": "user", "content": "Why?"}]}
    with worker(tmp_path, variables, "inference"), writer(tmp_path, variables):
        task = send(app, 1, task=UNORDERED, chat=chat)
        wait_for(lambda: database.written([task]) == [1], "it isn't written")
    ((data,),) = database.sql("SELECT data FROM agent_data WHERE task_id = %s", task)
    assert (data["chat"]["messages"][0]["content"], data["answer"]["output"]) == ("Why?", "Why?")


def test_a_writer_that_is_told_to_stop_ends_without_a_database(variables, tmp_path):
    away = {**variables, "SUTAZAI_HISTORY_NODES": "127.0.0.1:1"}
    with writer(tmp_path, away) as process:
        os.kill(process.pid, signal.SIGTERM)
        process.wait(60)
        assert process.returncode == 0


def settings_of(database: Database, username: str) -> HistorySettings:
    nodes = [f"127.0.0.1:{database.server.port}"]
    return HistorySettings(nodes=nodes, database="postgres", username=username, tls=False)


def row(task_id: str = "", **fields) -> str:
    request = TaskRequest.model_construct(**{"agent_id": "a", "prompt": "Why?", **fields})
    return row_of(task_id or str(uuid.uuid4()), request, answered(EchoBackend(), request))


@pytest.fixture
def write(database, redis_settings):
    connection, state = Connection(settings_of(database, "history"), 60), State(connect(redis_settings))
    yield lambda *messages: insert(connection, state, messages)
    connection.close()


@pytest.fixture
def reading(database):
    with contextlib.closing(Connection(settings_of(database, "history_reader"), 30)) as connection:
        yield connection


def test_rows_with_nul_or_without_a_partition_are_kept(write, reading):
    prompts = {1600: "a\0b \\u0000 \\\0", 2**31 - 1: "no partition", 5000: "no partition either"}
    message = f"[{','.join(row(tenant_id=tenant, prompt=prompt) for tenant, prompt in prompts.items())}]"
    for _ in range(2):
        assert write(message.replace("either", "\\ud800")) == {}
    found = [[each.data["prompt"] for each in queries.page(reading, t, None, NEWEST, 9, 9999)[0]] for t in prompts]
    assert found == [["a\ufffdb \\u0000 \\\ufffd"], ["no partition"], ["no partition \ufffd"]]
    queries.delete(reading, 5000, queries.some(reading, 5000, "a", None, 9))
    assert [len(queries.some(reading, tenant, None, None, 9)) for tenant in prompts] == [1, 1, 0]


def test_a_page_is_limited_by_uncompressed_bytes(write, reading):
    assert write(*(f"[{row(tenant_id=1601, prompt='x' * 100_000)}]" for _ in range(5))) == {}
    for most_bytes, expected in ((450_000, [2, 2, 1]), (1, [1] * 5), (2_000_000, [5])):
        sizes, before, more = [], NEWEST, True
        while more:
            entries, more = queries.page(reading, 1601, None, before, 5, most_bytes)
            sizes, before = [*sizes, len(entries)], entries[-1].number
        assert sizes == expected


def test_agents_with_the_same_uuid_have_separate_histories(write, reading):
    known_by = str(agent_uuid("name"))
    tasks = {agent_id: str(uuid.uuid4()) for agent_id in ("name", known_by, known_by.upper())}
    assert write(*(f"[{row(task, tenant_id=1602, agent_id=agent_id)}]" for agent_id, task in tasks.items())) == {}
    for agent_id, task in tasks.items():
        assert queries.some(reading, 1602, agent_id, None, 9) == [task]
        assert [each.task_id for each in queries.page(reading, 1602, agent_id, NEWEST, 9, 9999)[0]] == [task]


def test_a_row_from_before_an_erasure_is_not_kept(write, reading, redis_settings, monkeypatch):
    state, task = State(connect(redis_settings)), str(uuid.uuid4())
    queued, other = row(task, tenant_id=1603), row(tenant_id=1603, agent_id="other")
    mark(state, Scope(tenant_id=1603, agent_id="a"), time.time())
    assert write(f"[{queued},{other}]") == {}
    assert queries.some(reading, 1603, "a", None, 9) == []
    assert write(f"[{row(task, tenant_id=1603)}]") == write(f"[{queued}]") == {}
    assert len(queries.some(reading, 1603, None, None, 9)) == 2, "another agent's, and a later task with the same ID"

    def insert_during_an_erasure(*arguments, original=table._insert):
        mark(state, Scope(tenant_id=1604), time.time())
        original(*arguments)

    monkeypatch.setattr(table, "_insert", insert_during_an_erasure)
    assert write(f"[{row(tenant_id=1604)}]") == {}
    assert queries.some(reading, 1604, None, None, 9) == []


def test_the_reader_finds_pages_and_deletes_tasks_and_nothing_else(database, write):
    tasks = {
        str(uuid.uuid4()): TaskRequest(tenant_id=1500 + n % 2, agent_id=f"agent-{n % 4}", prompt="Why?")
        for n in range(20)
    }
    rows = [row_of(task, request, answered(EchoBackend(), request)) for task, request in tasks.items()]
    for _ in range(2):  # a message may come twice
        assert write(*messages_of(rows)) == {}
    database.sql("INSERT INTO agent_data (tenant_id, data) VALUES (1500, '{}')")  # another program's
    wrong = [f"[{row(tenant_id=1999, prompt='rejected')}]", "no list", '[{"tenant_id":1}]']
    assert [*write(*messages_of(rows), *wrong)] == wrong

    async def run():
        history = History(settings_of(database, "history_reader"))
        mine = [task for task, request in tasks.items() if request.tenant_id == 1500][::-1]
        for other_tenant in (1499, 1501):
            await history.delete(other_tenant, mine)
        first, more = await history.page(1500, None, NEWEST, 6, 9999)
        rest, no_more = await history.page(1500, None, first[-1].number, 6, 9999)
        assert [each.task_id for each in first + rest] == mine and (more, no_more) == (True, False)
        ones, _ = await history.page(1500, "agent-2", NEWEST, 100, 9999)
        assert [each.task_id for each in ones] == [task for task in mine if tasks[task].agent_id == "agent-2"]
        assert (await history.find(mine[0], lambda tenant: tenant == 1500))[1500]["output"] == "Why?"
        assert await history.find(mine[0], lambda tenant: tenant == 1501) == {}
        assert await history.find(str(uuid.uuid4()), lambda _tenant: True) == {}
        await history.delete(1500, await history.some(1500, "agent-2", None, 100))
        assert set(await history.some(1500, None, None, 100)) == {*mine} - {each.task_id for each in ones}
        await history.delete(1500, await history.some(1500, None, None, 100))
        assert len(await history.some(1501, None, None, 100)) == 10
        database.server.crash()  # connections break
        assert len(await history.some(1501, None, None, 100)) == 10
        history.close()

    asyncio.run(run())
    assert database.sql("SELECT count(*) FROM agent_data WHERE tenant_id = 1500 AND task_id IS NULL") == [(1,)]


def test_a_database_that_hangs_is_away_for_all_who_ask_and_then_for_none(database, monkeypatch):
    monkeypatch.setattr(reader, "SECONDS", 0.5)
    monkeypatch.setattr(reader, "MOST_WAITING", 6)
    task = str(uuid.uuid4())

    async def run():
        history = History(settings_of(database, "history_reader"))
        await asyncio.gather(*(history.some(1, None, None, 1) for _ in range(4)))
        with postgresql_server.connect(database.server.login()) as connection, connection.transaction():
            connection.execute("LOCK TABLE agent_data")
            asked = await asyncio.gather(*(history.some(1, None, None, 1) for _ in range(9)), return_exceptions=True)
            assert {type(each) for each in asked} == {Away}
            assert sum("too many" in str(each) for each in asked) == 3
            for _ in range(2):  # the second request does not reach the database
                with pytest.raises(Away):
                    await history.find(task, lambda _tenant: True)
        while True:
            with contextlib.suppress(Away):
                await history.some(1, None, None, 1)
                break
            await asyncio.sleep(0.1)
        history.close()

    asyncio.run(run())


def aged(database: Database, write, tenant: int, days: int, count: int) -> list[str]:
    """Records tasks as the writer does, and backdates them."""
    tasks = [str(uuid.uuid4()) for _ in range(count)]
    assert write(*messages_of(row(task, tenant_id=tenant) for task in tasks)) == {}
    update = "UPDATE {} SET created_at = created_at - %s * interval '1 day' WHERE task_id = ANY(%s::uuid[])"
    for name in ("agent_data", "agent_data_overflow"):
        database.sql(update.format(name), days, tasks)
    return tasks


def remaining(database: Database, tasks: list[str]) -> set[str]:
    both = "SELECT task_id::text FROM agent_data UNION ALL SELECT task_id::text FROM agent_data_overflow"
    return {task for (task,) in database.sql(both)} & set(tasks)


def test_retention_deletes_only_expired_rows_of_the_workers(database, write, monkeypatch):
    monkeypatch.setattr(retention, "BATCH_ROWS", 3)
    database.sql(
        """INSERT INTO agent_data (tenant_id, task_id, data, created_at)
           SELECT 801, task_id, data::jsonb, created_at::timestamp
           FROM (VALUES (NULL), (gen_random_uuid())) AS ids (task_id), (VALUES ('{"answer": {"request": "Why?"}}'), (NULL)) AS bodies (data),
                (VALUES ('2001-01-01'), ('2999-01-01'), (NULL)) AS times (created_at)
           WHERE task_id IS NULL UNION ALL
           SELECT 801, gen_random_uuid(), '{"answer": {"request": "Why?"}}', at::timestamp
           FROM unnest(ARRAY['2001-01-01', '2999-01-01', '2999-01-01', '2999-01-01']) AS at"""
    )
    expired, young = [], []
    for tenant in (801, 802, 1801, 80001):  # the last tenant has no partition
        expired += aged(database, write, tenant, 31, 7)
        young += aged(database, write, tenant, 29, 5)
    with contextlib.closing(Connection(settings_of(database, "history"), 30)) as connection:
        with postgresql_server.connect(database.server.login()) as other_writer, other_writer.transaction():
            other_writer.execute("SELECT pg_advisory_xact_lock(%s)", (retention.LOCK,))
            assert retention.delete_expired(connection, 30) == 0
        assert retention.delete_expired(connection, 30) == len(expired)
        assert retention.delete_expired(connection, 30) == 0
    assert remaining(database, expired + young) == set(young)
    assert database.sql("SELECT count(*) FROM agent_data WHERE tenant_id = 801") == [(10 + 5,)]


def test_retention_commits_each_batch_and_does_not_block_writers(database, write, monkeypatch):
    monkeypatch.setattr(retention, "BATCH_ROWS", 2)
    expired = aged(database, write, 803, 400, 9)
    with (
        contextlib.closing(Connection(settings_of(database, "history"), 60)) as connection,
        ThreadPoolExecutor() as pool,
    ):
        with postgresql_server.connect(database.server.login()) as client, client.transaction():
            client.execute("SELECT FROM agent_data WHERE task_id = %s FOR UPDATE", (expired[-1],))
            deleting = pool.submit(retention.delete_expired, connection, 365)
            wait_for(lambda: database.sql("SELECT 1 FROM pg_locks WHERE NOT granted"), "the deletion does not wait")
            assert len(remaining(database, expired)) <= 2
            young = aged(database, write, 803, 0, 1)
        assert deleting.result() == len(expired)
    assert remaining(database, expired + young) == set(young)


def test_a_writer_applies_the_retention_period(database, write, variables, tmp_path):
    expired, young = aged(database, write, 804, 400, 2), aged(database, write, 804, 300, 2)
    assert retention.RetentionSettings().retention_days == 0
    with writer(tmp_path, {**variables, "SUTAZAI_HISTORY_RETENTION_DAYS": "365"}):
        wait_for(lambda: remaining(database, expired + young) == set(young), "the rows were not deleted")
