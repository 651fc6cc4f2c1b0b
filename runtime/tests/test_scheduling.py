"""Which waiting tasks the partition worker starts."""

from __future__ import annotations

import itertools
import random
from collections import Counter

import pytest

from sutazai_runtime.worker.scheduling import Task, spare_places, to_start

NOTHING_OVERDUE = -1.0
arrivals = itertools.count()


def tasks(tenant, agents, queue="main"):
    return [Task(tenant=tenant, agent=f"{agent}", queue=queue, received_at=next(arrivals)) for agent in agents]


def start(waiting, running, places, overdue_before=NOTHING_OVERDUE):
    return to_start(waiting, running, {task.key for task in running}, places, overdue_before)


def test_an_agent_waits_only_for_the_same_tenants_earlier_task():
    first, second = tasks(7, ["concierge", "concierge"])
    (other,) = tasks(42, ["concierge"])
    assert start([first, second, other], [], 10) == [first, other]
    assert start([second, other], [first], 10) == [other]


def test_an_agent_waits_until_its_last_result_is_stored():
    assert to_start(tasks(7, "a"), [], {(7, "a")}, 10, NOTHING_OVERDUE) == []


@pytest.mark.parametrize("places", [1, 4, 50])
def test_a_single_tenant_uses_all_places_and_no_spare_one(places):
    waiting = tasks(7, range(100))
    assert start(waiting, [], places) == waiting[:places]


@pytest.mark.parametrize(("places", "share"), [(1, 1), (4, 2), (10, 5), (50, 25)])
def test_a_second_tenant_gets_its_share_while_the_first_uses_all_places(places, share):
    running, backlog, other = tasks(7, range(places)), tasks(7, range(100, 200)), tasks(42, range(100))
    assert start(backlog + other, running, places) == other[:share]


def test_a_third_tenant_starts_while_two_use_a_single_place():
    third = tasks(3, "a")
    assert start(third, tasks(1, "a") + tasks(2, "a"), 1) == third


def test_a_free_place_goes_to_the_tenant_with_the_fewest_running_tasks():
    running, older, newer = tasks(7, range(5)) + tasks(42, range(4)), tasks(7, "x"), tasks(42, "x")
    assert start(older + newer, running, 10) == newer


def test_many_tenants_get_no_more_than_the_spare_places():
    waiting = [task for tenant in range(1, 100) for task in tasks(tenant, "a")]
    assert start(waiting, [], 10) == waiting[:15]


def test_only_the_oldest_task_of_a_queue_starts_because_it_is_overdue():
    running, waiting = tasks(7, "a", "other"), tasks(7, "bc")
    assert start(waiting, running, 1, overdue_before=float("inf")) == waiting[:1]
    assert start(waiting[1:], running + waiting[:1], 1, overdue_before=float("inf")) == []


@pytest.mark.parametrize("seed", range(5))
def test_no_task_is_held_beyond_the_consumer_timeout(seed):
    """All queues stay full, and a task takes up to the time limit."""
    chance, limit, window, timeout = random.Random(seed), 315, 5, 1700
    places, queues = chance.choice([1, 3, 10]), [f"{number}" for number in range(9)]
    waiting, ends, last = [], {}, {}
    for now in range(0, 15_000, 5):
        for task in [task for task, end in ends.items() if end <= now]:
            del ends[task]
        held = Counter(task.queue for task in (*waiting, *ends))
        for queue in queues:
            for _ in range(window - held[queue]):
                tenant = 1 if queue < "6" else chance.randint(2, 30)
                agent = f"{queue}.{chance.randint(1, 3)}"
                waiting.append(Task(tenant=tenant, agent=agent, queue=queue, received_at=now))
        for task in start(waiting, ends, places, now - (timeout - window * limit) + 1):
            assert task.received_at >= last.get(task.key, 0)
            waiting.remove(task)
            ends[task], last[task.key] = now + chance.choice([5, limit, limit]), task.received_at
        assert all(now - task.received_at <= timeout for task in (*waiting, *ends))
        assert len(ends) <= places + spare_places(places) + len(queues)
