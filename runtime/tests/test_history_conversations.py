"""The history stores a conversation once, returns every turn whole, and deletes a message with its last row."""

from __future__ import annotations

import contextlib
import json
import random
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest
from servers_here import wait_for
from test_history_servers import database, reading, settings_of, write

from sutazai_runtime.clients.erasure.history import Rows
from sutazai_runtime.clients.erasure.marks import mark
from sutazai_runtime.clients.history import conversations, queries
from sutazai_runtime.clients.history.database import Database
from sutazai_runtime.clients.inference import EchoBackend, answered
from sutazai_runtime.clients.state import State, connect
from sutazai_runtime.history import retention, table
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.erasure import Scope
from sutazai_runtime.schemas.history import messages_of, row_of

__all__ = ["database", "reading", "write"]

TOOLS = [{"name": "read", "description": "<tool>", "parameters": {"type": "object"}, "strict": False}]


@pytest.fixture(autouse=True)
def empty(database):
    database.sql("TRUNCATE agent_data, agent_data_overflow, agent_conversations")


def turn(names, tenant=700, task_id="", **chat):
    """A row whose messages are the characters of `names`."""
    messages = [{"role": "system" if name == "S" else "user", "content": f"<{name}>{'ä' * 1024}"} for name in names]
    request = ChatRequest(tenant_id=tenant, agent_id="a", prompt="Why?", chat={"messages": messages, **chat})
    return row_of(task_id or str(uuid.uuid4()), request, answered(EchoBackend(), request))


def by_task(rows):
    return {row["task_id"]: row["data"] for row in map(json.loads, rows)}


def read(reading, tenant=700, most_bytes=10**8):
    return {each.task_id: each.data for each in queries.page(reading, tenant, None, queries.NEWEST, 999, most_bytes)[0]}


def stored(database):
    tables = ("agent_data", "agent_data_overflow", "agent_conversations")
    return str([database.sql(f"TABLE {name}") for name in tables])


@pytest.mark.parametrize("tenant", [700, 70_000], ids=["partition", "overflow"])
def test_later_turns_and_conversations_do_not_store_a_message_again(database, write, reading, tenant):
    rows = [turn(names[:end], tenant, tools=TOOLS) for names in ("Sabcdefg", "Stuvwxyz") for end in (2, 4, 6, 8)]
    for _ in range(2):
        assert write(*messages_of(rows[:3])) == write(*messages_of(rows[3:])) == {}
    assert [stored(database).count(f"<{name}>") for name in ("tool", *"Sbdfuwy")] == [1] * 8
    assert read(reading, tenant) == by_task(rows)


def test_a_page_counts_the_omitted_messages(write, reading):
    write(*messages_of(turn("abcdefghij" * 5) for _ in range(3)))
    assert len(read(reading, most_bytes=100_000)) == 1


def test_rows_are_whole_without_the_table_and_stay_readable_with_it(database, write, reading):
    old, new = turn("Sabc"), turn("Sabcde")
    database.sql("ALTER TABLE agent_conversations RENAME TO absent")
    try:
        write(f"[{old}]")
        queries.delete(reading, 700, [str(uuid.uuid4())])
        retention.delete_expired(reading, 30)
    finally:
        database.sql("ALTER TABLE absent RENAME TO agent_conversations")
    assert dict(database.sql("SELECT task_id::text, data FROM agent_data")) == by_task([old])
    write(f"[{new}]")
    assert read(reading) == by_task([old, new])


def test_a_row_that_is_not_inserted_leaves_no_messages(database, write, reading):
    task_id = str(uuid.uuid4())
    first, *others = (turn(names, task_id=task_id) for names in ("ab", "xb", "yb"))
    rejected = turn("zb", 1999).replace("Why?", "rejected")
    assert list(write(f"[{first},{others[0]}]", f"[{others[1]}]", f"[{rejected}]")) == [f"[{rejected}]"]
    assert read(reading) == by_task([first])
    assert [name for name in "axyz" if f"<{name}>" in stored(database)] == ["a"]


def test_any_order_of_branches_and_deletions_keeps_exactly_the_remaining_rows_messages(database, write, reading):
    choose, histories, rows, names = random.Random(1), ["S", ""], {}, ""
    for number in range(60):
        start = choose.choice(histories)
        names += (new := chr(0x4E00 + 2 * number) + chr(0x4E01 + 2 * number))
        histories.append(start[: choose.randint(len(start) // 2, 2 * len(start))] + new)
        write(f"[{(row := turn(histories[-1]))}]")
        rows |= by_task([row])
        while rows and choose.random() < 0.4:
            queries.delete(reading, 700, [task_id := choose.choice(list(rows))])
            del rows[task_id]
        assert read(reading) == rows
        assert set(stored(database)) & set(names) == set(str(rows)) & set(names)


@pytest.mark.parametrize("rows", [6, 0], ids=["with rows", "after SQL"])
@pytest.mark.parametrize("scope", [{}, {"agent_id": "a"}, None], ids=["tenant", "agent", "retention"])
def test_each_kind_of_deletion_removes_the_messages_of_its_tenant(database, write, reading, scope, rows, monkeypatch):
    monkeypatch.setattr(retention, "BATCH_ROWS", 2)
    kept = {tenant: [turn("Sabc", tenant)] for tenant in (701, 70_000)}
    write(*messages_of([*(turn("Sabcdef"[:end]) for end in range(2, 8)), *kept[701], *kept[70_000]]))
    if not rows:
        database.sql("DELETE FROM agent_data WHERE tenant_id = 700")
    with contextlib.closing(Rows(settings_of(database, "history"))) as history:
        before = stored(database)
        history.erase(Scope(tenant_id=700, agent_id="another"))
        history.erase(Scope(tenant_id=700, task_id=uuid.uuid4()))
        retention.delete_expired(reading, 30)
        assert stored(database) == before, "a detached partition can return"
        if scope is None:
            database.sql("UPDATE agent_data SET created_at = '2001-01-01' WHERE tenant_id = 700")
            database.sql("UPDATE agent_conversations SET created_at = created_at - interval '1 year'")
            assert retention.delete_expired(reading, 30) == rows
        else:
            assert history.erase(Scope(tenant_id=700, **scope)) == rows
    assert database.sql("SELECT id FROM agent_conversations WHERE tenant_id = 700") == []
    assert [read(reading, tenant) for tenant in kept] == list(map(by_task, kept.values()))


def test_an_erasure_during_the_insertion_removes_the_messages(database, write, redis_settings, monkeypatch):
    def insert(*arguments, original=table._insert):
        mark(State(connect(redis_settings)), Scope(tenant_id=702), time.time())
        return original(*arguments)

    monkeypatch.setattr(table, "_insert", insert)
    assert write(f"[{turn('Sabc', 702)}]") == {}
    assert stored(database) == "[[], [], []]"


def test_a_deletion_spares_the_messages_of_a_turn_that_is_being_written(database, write, reading, monkeypatch):
    first, second, deletions = turn("Sabc"), turn("Sabcde"), []
    write(f"[{first}]")

    def store(*arguments, original=conversations.store):
        original(*arguments)
        deletions.append(threads.submit(queries.delete, other, 700, list(by_task([first]))))
        wait_for(lambda: deletions[0].done() or database.sql("SELECT 1 FROM pg_locks WHERE NOT granted"), "no deletion")

    monkeypatch.setattr(conversations, "store", store)
    with contextlib.closing(Database(settings_of(database, "history"), 60)) as other, ThreadPoolExecutor() as threads:
        write(f"[{second}]")
        deletions[0].result()
    assert read(reading) == by_task([second])


def test_the_size_budget_deletes_the_oldest_tasks_once_and_spares_other_rows(database, write, reading, caplog):
    rows = [turn([chr(0x4E00 + number), "b"], tenant) for number, tenant in enumerate([700, 1700, 70_000] * 10)]
    write(*messages_of(rows))
    tasks = list(by_task(rows))[::-1]
    backdate = "UPDATE {} SET created_at = created_at - %s * interval '1h' WHERE task_id = %s"
    for hours, task in enumerate(tasks):
        for name in reading.tables():
            database.sql(backdate.format(name), hours, task)
    database.sql(
        "INSERT INTO agent_data (tenant_id, data, created_at) SELECT 5, '{}', '2001-01-01' FROM generate_series(1, 999)"
    )
    assert retention.delete_excess(reading, 10**9) == retention.delete_excess(reading, 150_000) == 0
    assert "budget" not in caplog.text
    deleted = retention.delete_excess(reading, 25_000)
    assert 0 < deleted < 25 and f"deleted {deleted} rows" in caplog.text
    assert {task for tenant in (700, 1700, 70_000) for task in read(reading, tenant)} == set(tasks[:-deleted])
    assert retention.delete_excess(reading, 25_000) == 0, "the files are as large as before"
    retention.delete_excess(reading, 1)
    assert list(read(reading, 70_000)) == tasks[:1]
    assert database.sql("SELECT count(*) FROM agent_data WHERE tenant_id = 5") == [(999,)]
