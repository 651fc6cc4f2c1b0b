"""`python -m sutazai_runtime.history -n NAME`: writes answered tasks into PostgreSQL. It answers `celery inspect ping`."""

from __future__ import annotations

import argparse
import logging
import signal
import sys
import threading
from collections.abc import Sequence

from pydantic import ValidationError

from sutazai_runtime.clients.broker.app import create_app
from sutazai_runtime.clients.heartbeat import Heartbeat
from sutazai_runtime.clients.history.database import Database
from sutazai_runtime.clients.state import State, connect
from sutazai_runtime.core import tracing
from sutazai_runtime.core.routing import TaskSettings
from sutazai_runtime.core.settings import BrokerSettings, CannotStart, HistorySettings, RedisSettings
from sutazai_runtime.history.retention import RetentionSettings, enforce
from sutazai_runtime.history.writer import Writer

# Of one batch. Nobody waits for it but the queue.
STATEMENT_SECONDS = 60


def main(arguments: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(description="Write completed tasks from the history queue to PostgreSQL.")
    parser.add_argument("-n", "--hostname", required=True, help="node name for `celery inspect ping`")
    parser.add_argument("--loglevel", default="INFO", help="log level (default: %(default)s)")
    given = parser.parse_args(arguments)
    logging.basicConfig(level=given.loglevel, format="%(levelname)s %(name)s: %(message)s")
    try:
        settings = HistorySettings.load()
        if not settings.queue:
            raise CannotStart("SUTAZAI_HISTORY_QUEUE is not set. Set it to the name of the history queue")
        limits = RetentionSettings.load()
        tracing.start("history", tracing.TracingSettings.load())
        app = create_app(TaskSettings.load(), BrokerSettings.load())
        database, redis = Database(settings, STATEMENT_SECONDS), RedisSettings.load()
        writer = Writer(app, given.hostname, settings.queue, database, lambda: State(connect(redis)))
    except (CannotStart, ValidationError) as error:
        sys.exit(f"The history writer cannot start: {error}")
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: writer.stop())
    if limits.retention_days or limits.max_bytes:
        threading.Thread(target=enforce, args=(Database(settings, STATEMENT_SECONDS), limits), daemon=True).start()
    writer.run_supervised(Heartbeat(redis, "workers", [settings.queue]))
    tracing.send()


if __name__ == "__main__":
    main()
