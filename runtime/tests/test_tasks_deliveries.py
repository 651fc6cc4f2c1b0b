"""After how many deliveries a task is given up, whatever class it is of. test_tasks_broker.py has it with a worker and a broker."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from celery import Celery, Task
from celery.app.trace import build_tracer

from sutazai_runtime.clients.broker.app import configuration
from sutazai_runtime.core.routing import UNORDERED, TaskSettings
from sutazai_runtime.worker import tasks
from sutazai_runtime.worker.tasks import limit_deliveries

SETTINGS = TaskSettings(deliveries=3)


class Noted(Task):
    """As a package may have it for its tasks: not of the app's own class, and with hooks that know nothing of it."""

    autoretry_for = (Exception,)

    def before_start(self, _task_id, _args, _kwargs):
        self.notes.append("started")

    def on_failure(self, exc, *_more):
        self.notes.append(str(exc).partition(":")[0])


@pytest.fixture
def notes() -> list[str]:
    return []


@pytest.fixture
def app(notes) -> Celery:
    made = Celery("tests", set_as_current=False)
    made.conf.update(configuration(SETTINGS))

    def done() -> None:
        notes.append("done")

    made.task(done, name="with its own base", base=Noted, notes=notes, shared=False)
    made.task(done, name="plain", on_failure=Noted.on_failure, notes=notes, shared=False)
    limit_deliveries(made, SETTINGS)
    return made


def deliver(app: Celery, name: str, count: int, redelivered: bool = True) -> None:
    """As a worker's process does it."""
    request = {"id": "a task", "delivery_info": {"redelivered": redelivered}, "x-delivery-count": count}
    build_tracer(name, app.tasks[name], app=app)("a task", (), {}, request)


@pytest.mark.parametrize(("name", "begins"), [("with its own base", ["started"]), ("plain", [])])
def test_every_task_is_given_up_after_as_many_deliveries(app, notes, name, begins):
    deliver(app, name, 2)
    assert notes == [*begins, "done"]
    notes.clear()
    deliver(app, name, 3)
    assert notes == ["gave up after 3 deliveries"]


def test_a_repeated_task_is_counted_anew(app, notes):
    """It is another message, with the headers of the former one."""
    deliver(app, "plain", 3, redelivered=False)
    assert notes == ["done"]


def test_an_erased_task_is_acknowledged_instead_of_given_up(monkeypatch):
    monkeypatch.setattr(tasks, "drop_erased", lambda _state, _memory, submissions: set(submissions))
    app = Celery("tests", set_as_current=False)
    tasks.register(app, SETTINGS, SimpleNamespace(state=None, backend=SimpleNamespace(memory=None)))
    limit_deliveries(app, SETTINGS)
    request = {"id": "task", "delivery_info": {"redelivered": True}, "x-delivery-count": 3}
    arguments = {"tenant_id": 42, "agent_id": "agent-1", "prompt": "Why?"}
    assert (
        build_tracer(UNORDERED, app.tasks[UNORDERED], app=app)("task", (), arguments, request).info.state == "IGNORED"
    )
