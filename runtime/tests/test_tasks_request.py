"""What becomes of a delivery whose task ran into the hard time limit. test_tasks_broker.py has it with a worker and a broker."""

from __future__ import annotations

import pytest
from celery import Celery
from celery.worker import state
from celery.worker.request import Request as CeleryRequest

from sutazai_runtime.worker.request import Request


def nothing() -> None: ...


class Delivery(Request):
    id = "a task"

    def __init__(self) -> None:
        """Without a message."""
        self._task = Celery(set_as_current=False).task(nothing, name="task", shared=False, lazy=False)
        self._request_dict = {"sutazai_tenant": 42}


@pytest.mark.parametrize(
    ("ends_at_once", "answered", "requeued"), [(False, True, False), (True, True, True), (False, False, True)]
)
def test_a_task_that_timed_out_is_given_out_again_only_without_an_answer(monkeypatch, ends_at_once, answered, requeued):
    rejected = []

    def celerys(delivery: Request, _soft: bool, _timeout: float) -> None:
        """As Celery does: the hooks, the answer among them, then back into the queue."""
        if not answered:
            raise ConnectionError("Redis is away")
        delivery.reject(requeue=True)

    monkeypatch.setattr(CeleryRequest, "on_timeout", celerys)
    monkeypatch.setattr(CeleryRequest, "reject", lambda _delivery, requeue: rejected.append(requeue))
    monkeypatch.setattr(state, "should_terminate", ends_at_once)
    Delivery().on_timeout(False, 315)
    assert rejected == [requeued]


def test_a_timed_out_task_has_its_headers_and_leaves_no_dead_letter_if_it_was_erased(monkeypatch):
    seen = []

    def celerys(delivery: Request, _soft: bool, _timeout: float) -> None:
        seen.append(delivery.task.request.get("sutazai_tenant"))
        delivery.task.request.erased = True  # as the task's on_failure does
        delivery.reject(requeue=True)

    monkeypatch.setattr(CeleryRequest, "on_timeout", celerys)
    monkeypatch.setattr(CeleryRequest, "acknowledge", lambda _delivery: seen.append("acknowledged"))
    delivery = Delivery()
    delivery.on_timeout(False, 315)
    assert seen == [42, "acknowledged"]
    assert delivery.task.request.get("sutazai_tenant") is None
