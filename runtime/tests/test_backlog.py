"""A partition and its backlog queues, against a simulated broker that delays, rejects and loses messages."""

from __future__ import annotations

import json
import random
from collections import defaultdict, deque
from types import SimpleNamespace

import pytest
from amqp import Message
from amqp.exceptions import NotFound

from sutazai_runtime.core.routing import IN_ORDER
from sutazai_runtime.worker.backlog import Partition
from sutazai_runtime.worker.delivery import delivery_of
from sutazai_runtime.worker.scheduling import to_start

MAIN, FIRST, SECOND = "p", "p.backlog.0", "p.backlog.1"
WINDOW = 3


class Broker:
    """The queues, and the channel of one worker. Each queue handles its commands in order, but independently of the other queues."""

    def __init__(self, *queues):
        self.ready = {name: deque() for name in queues}
        self.full, self.unbound, self.dead = set(), set(), []
        self.unacknowledged = {}
        self.reset()

    def reset(self):
        """The worker's connection is lost, together with the commands that are still on their way."""
        for queue, message in reversed(self.unacknowledged.values()):
            self.ready[queue].appendleft(message)
        self.unacknowledged, self.consumers, self.events = {}, {}, defaultdict(set)
        self.commands, self.confirmations = defaultdict(deque), deque()
        self.tag = self.published = 0

    def step(self, queue):
        if self.commands[queue]:
            self.commands[queue].popleft()()
        held = sum(name == queue for name, _ in self.unacknowledged.values())
        if queue in self.consumers and self.ready[queue] and held < WINDOW:
            stored, self.tag = self.ready[queue].popleft(), self.tag + 1
            self.unacknowledged[self.tag] = queue, stored
            message = Message(stored.body, **stored.properties)
            message.delivery_info = {"delivery_tag": self.tag}
            self.consumers[queue](message)

    def confirm(self):
        if self.confirmations:
            event, *arguments = self.confirmations.popleft()
            for callback in self.events[event]:
                callback(*arguments)

    def channel(self):
        return self

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def confirm_select(self):
        pass

    def basic_qos(self, _size, count, _global):
        assert count == WINDOW

    def queue_declare(self, queue, passive):
        if queue not in self.ready:
            raise NotFound()
        return SimpleNamespace(queue=queue, message_count=len(self.ready[queue]))

    def basic_consume(self, queue, _tag, callback):
        self.consumers[queue] = callback

    def basic_ack(self, tag):
        self.commands[self.unacknowledged[tag][0]].append(lambda: self.unacknowledged.pop(tag))

    def basic_reject(self, tag, requeue):
        self.dead.append(self.unacknowledged[tag][1].headers["id"])
        self.basic_ack(tag)

    def basic_publish(self, message, _exchange, queue, mandatory):
        self.confirm()  # as py-amqp does
        self.published = number = self.published + 1

        def enqueue():
            if queue in self.unbound:
                self.confirmations.append(("basic_return", None, "", queue, message))
            elif queue not in self.full:
                self.ready[queue].append(message)
            self.confirmations.append(("basic_nack" if queue in self.full else "basic_ack", number, False))

        self.commands[queue].append(enqueue)


class Platform:
    """A task runs until the test finishes it."""

    def __init__(self, queues=(MAIN, FIRST, SECOND)):
        self.broker, self.now = Broker(*queues), 0.0
        self.submitted, self.results, self.stalled = [], [], set()
        self.restart()

    def restart(self):
        self.broker.reset()
        self.running = []

        def parse(message, queue):
            return delivery_of(message, queue, self.now, 10)

        self.partition = Partition(MAIN, self.broker, WINDOW, parse, lambda: self.now, use_backlogs=True)
        self.partition.open()

    def submit(self, tenant, agent="a", count=1):
        for _ in range(count):
            name = f"{tenant}.{agent}.{len(self.submitted)}"
            body = json.dumps([[], {"tenant_id": tenant, "agent_id": agent, "prompt": "Why?"}, {}])
            headers = {"task": IN_ORDER, "id": name, "sutazai_tenant": tenant, "x-delivery-count": 3, "CC": ["other"]}
            self.broker.ready[MAIN].append(Message(body, application_headers=headers, priority=10, reply_to="client"))
            self.submitted.append(name)

    def work(self):
        self.partition.check()
        self.partition.move()
        for task in to_start(self.partition.waiting(), self.running, {each.key for each in self.running}, 2, -1):
            task.started = True
            self.running.append(task)

    def finish(self, task, dead=False):
        self.running.remove(task)
        if task.task_id not in self.results:
            self.results.append(task.task_id)
        self.partition.finish(task, dead)

    def run(self, steps=200, finish=False, seconds=0.02):
        for _ in range(steps):
            self.now += seconds
            for queue in self.broker.ready:
                if queue not in self.stalled:
                    self.broker.step(queue)
            self.broker.confirm()
            self.work()
            if finish and self.running:
                self.finish(self.running[0])

    def tenants_running(self):
        return sorted(task.tenant for task in self.running)

    def assert_all_finished_in_order(self):
        def agent(name):
            return name.rpartition(".")[0]

        assert sorted(self.results, key=agent) == sorted(self.submitted, key=agent)
        assert not self.broker.unacknowledged and not any(self.broker.ready.values())


@pytest.fixture
def platform():
    return Platform()


def test_a_tenant_runs_behind_two_backlogs_also_after_a_failover(platform):
    platform.submit(1, count=20)
    platform.submit(2, count=20)
    for _ in range(2):
        platform.submit(42)
        platform.run()
        assert platform.tenants_running() == [1, 2, 42]
        assert len(platform.broker.unacknowledged) == 2 * WINDOW + 1
        platform.finish(next(task for task in platform.running if task.tenant == 42))
        platform.run()
        platform.restart()
    platform.run(finish=True)
    platform.assert_all_finished_in_order()


def test_a_new_worker_finds_a_backlog_although_the_partition_queue_is_empty(platform):
    platform.submit(1, count=10)
    platform.run()
    assert not platform.broker.ready[MAIN]
    platform.restart()
    platform.run(finish=True)
    platform.assert_all_finished_in_order()


def test_an_empty_backlog_queue_goes_to_the_next_tenant():
    platform = Platform((MAIN, FIRST))
    platform.submit(1, count=10)
    platform.run()
    platform.submit(2, count=10)
    platform.submit(42)
    platform.run()
    assert platform.tenants_running() == [1, 2]
    while first := [task for task in platform.running if task.tenant == 1]:
        platform.finish(first[0])
        platform.run(50)
    assert platform.tenants_running() == [2, 42]


def test_fast_tasks_are_not_moved(platform):
    platform.run(1)
    platform.submit(1, count=50)
    platform.run(finish=True)
    platform.assert_all_finished_in_order()
    assert platform.broker.published == 2  # one marker for each backlog queue


def test_a_tenant_leaves_the_backlog_queue_when_its_tasks_are_fast_again(platform):
    platform.submit(1, count=WINDOW)
    platform.run()
    platform.submit(1, count=100)
    platform.run(2000, finish=True, seconds=0.001)
    platform.assert_all_finished_in_order()
    assert platform.broker.published < 20


def test_a_backlog_queue_keeps_its_tenant_until_the_broker_has_the_acknowledgements(platform):
    platform.submit(1, count=WINDOW)
    platform.run()
    platform.stalled = {FIRST}
    platform.run(finish=True)
    platform.submit(1, count=10)
    platform.run()
    assert not platform.running and not platform.broker.ready[SECOND]
    platform.stalled = set()
    platform.restart()
    platform.run(finish=True)
    platform.assert_all_finished_in_order()


def test_a_copy_keeps_the_tasks_headers_but_nothing_that_changes_its_route_or_order(platform):
    platform.submit(1, count=10)
    platform.run()
    copy = platform.broker.ready[FIRST][0]
    assert copy.headers.keys() == {"task", "id", "sutazai_tenant", "sutazai_copy"}
    assert copy.properties == {"application_headers": copy.headers, "reply_to": "client", "delivery_mode": 2}


@pytest.mark.parametrize("steps", range(5, 14))
def test_a_task_that_fails_while_it_moves_leaves_one_dead_letter(platform, steps):
    platform.submit(1, count=5)
    platform.run(steps)
    platform.finish(platform.running[0], dead=True)
    platform.run(finish=True)
    assert platform.broker.dead == platform.submitted[:1]
    platform.assert_all_finished_in_order()


def test_tasks_run_without_backlog_queues():
    platform = Platform((MAIN,))
    platform.submit(1, count=10)
    platform.run()
    platform.run(finish=True)
    platform.assert_all_finished_in_order()


def test_a_worker_reconnects_if_a_backlog_queue_delivers_to_another_worker(platform):
    platform.submit(1)
    platform.run(1)
    del platform.broker.consumers[FIRST]
    with pytest.raises(TimeoutError, match=FIRST):
        platform.run(seconds=1)
    assert not platform.running


def test_a_slow_task_in_a_backlog_queue_causes_no_reconnect(platform):
    platform.submit(1, count=10)
    platform.run(seconds=1)
    assert platform.tenants_running() == [1]


@pytest.mark.parametrize("seed", range(15))
def test_each_agents_tasks_finish_in_order_despite_crashes_and_rejected_copies(platform, seed):
    chance, broker = random.Random(seed), platform.broker

    def repair():
        """A quorum queue accepts messages again only when it is well below its limit, so not within one batch of copies."""
        if all(len(broker.commands[queue]) + len(broker.confirmations) == 0 for queue in (FIRST, SECOND)):
            broker.full.clear()
            broker.unbound.clear()

    actions = {
        lambda: platform.submit(chance.choice([1, 1, 1, 2, 3, 4]), chance.choice("ab")): 5,
        lambda: broker.step(chance.choice([MAIN, FIRST, SECOND])): 120,
        broker.confirm: 30,
        platform.work: 50,
        lambda: platform.running and platform.finish(chance.choice(platform.running)): 8,
        lambda: chance.choice([broker.full, broker.unbound]).add(chance.choice([FIRST, SECOND])): 0.5,
        repair: 2,
        platform.restart: 1,
    }
    for action in chance.choices(list(actions), list(actions.values()), k=3000):
        platform.now += 0.02
        action()
    platform.run(20)
    broker.full.clear()
    broker.unbound.clear()
    platform.run(700, finish=True)
    platform.assert_all_finished_in_order()
