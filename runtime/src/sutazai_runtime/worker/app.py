"""Builds the Celery worker's app from the settings in the environment."""

from __future__ import annotations

import contextlib
import sys
from collections.abc import Iterator

from celery import Celery
from celery.signals import worker_process_init, worker_process_shutdown
from pydantic import ValidationError

from sutazai_runtime.clients.broker.app import check_tasks, create_app
from sutazai_runtime.clients.inference import backend_of
from sutazai_runtime.clients.memory.passages import memory_of
from sutazai_runtime.core import tracing
from sutazai_runtime.core.routing import TaskSettings
from sutazai_runtime.core.settings import (
    BrokerSettings,
    CannotStart,
    HistorySettings,
    InferenceSettings,
    MemorySettings,
    RedisSettings,
)
from sutazai_runtime.worker.erasure import register_erasure
from sutazai_runtime.worker.tasks import Tools, limit_deliveries, register


@contextlib.contextmanager
def _exit_on_bad_settings() -> Iterator[None]:
    try:
        yield
    except (CannotStart, ValidationError) as error:
        sys.exit(f"The worker cannot start: {error}")


@_exit_on_bad_settings()
def create_worker_app() -> Celery:
    """The app with the platform's own tasks."""
    traces = tracing.TracingSettings.load()
    tracing.check(traces)
    settings = TaskSettings.load()
    inference, memory = InferenceSettings.load(), MemorySettings.load()
    backend_of(inference, memory_of(memory))
    app = create_app(settings, BrokerSettings.load())
    register(app, settings, Tools(RedisSettings.load(), inference, memory, HistorySettings.load().queue))
    register_erasure(app)
    app.conf.worker_consumer = "sutazai_runtime.worker.health:WithdrawingConsumer"
    tracing.name_in_logs()
    app.conf.worker_log_format += " trace=%(trace)s"
    app.conf.worker_task_log_format += " trace=%(trace)s"
    # In each child process: the thread that exports spans does not survive a fork.
    worker_process_init.connect(lambda **_: tracing.start("worker", traces), weak=False)
    worker_process_shutdown.connect(lambda **_: tracing.send(), weak=False)
    return app


@_exit_on_bad_settings()
def load_tasks(app: Celery) -> None:
    """Imports the modules in SUTAZAI_TASKS_INCLUDE and checks that every task has a route."""
    settings = TaskSettings.load()
    app.loader.import_default_modules()
    check_tasks(app, settings)
    limit_deliveries(app, settings)
