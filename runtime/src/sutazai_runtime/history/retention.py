"""Deletes the history's rows after the retention period or above the size budget, in small transactions."""

from __future__ import annotations

import logging
import time
from datetime import datetime
from typing import Any, LiteralString, NoReturn

from pydantic import Field
from pydantic_settings import SettingsConfigDict

from sutazai_runtime.clients.history import conversations
from sutazai_runtime.clients.history.database import Database, Slow
from sutazai_runtime.clients.history.queries import NEWEST
from sutazai_runtime.core.settings import Settings

BATCH_ROWS = 500
INTERVAL_SECONDS = 3600
# An arbitrary key for the advisory lock, which keeps several writers from deleting at the same time.
LOCK = 0x5355_5441_5A41_4901
START = (-(2**31), -(2**63))

# Other programs may set task_id too, but only the workers store the request's digest in the result.
RECORDED: LiteralString = """
history.task_id IS NOT NULL AND history.data::jsonb #>> '{answer,request}' ~ '^[0-9a-f]{64}$'
"""
# Follows the primary key, because created_at has no index. Returns the batch's last key, the deleted tasks, and whether the last row is an
# unexpired task.
BATCH: LiteralString = """
WITH batch AS MATERIALIZED (
    SELECT tenant_id, id, created_at < %s AS expired FROM {table}
    WHERE (SELECT pg_try_advisory_xact_lock(%s)) AND (tenant_id, id) > (%s::int, %s::bigint)
    ORDER BY tenant_id, id LIMIT %s),
deleted AS (
    DELETE FROM {table} AS history USING batch
    WHERE batch.expired AND history.tenant_id = batch.tenant_id AND history.id = batch.id AND {recorded}
    RETURNING jsonb_build_array(history.tenant_id, history.task_id) AS task)
SELECT tenant_id, id, ARRAY(TABLE deleted), NOT expired AND EXISTS (
    SELECT FROM {table} AS history WHERE history.tenant_id = last.tenant_id AND history.id = last.id AND {recorded})
FROM (SELECT * FROM batch ORDER BY tenant_id DESC, id DESC LIMIT 1) AS last
"""
FILE_BYTES: LiteralString = """
SELECT coalesce(sum(pg_total_relation_size(relid)), 0) FROM unnest(%s::text[]::regclass[]) AS root,
    LATERAL (SELECT root UNION SELECT relid FROM pg_partition_tree(root)) AS tree (relid)
"""
# A planning value for a row's other columns, its header and its index entries.
ROW_BYTES = 300
# pg_column_size returns the compressed size, and does not read TOAST data.
MESSAGE_BYTES: LiteralString = "SELECT coalesce(sum(coalesce(pg_column_size(data), 0) + %s), 0) FROM {table}"
TASK_BYTES: LiteralString = """
SELECT date_trunc('minute', created_at), sum(pg_column_size(data) + %s) FROM {table}
WHERE task_id IS NOT NULL AND data IS NOT NULL AND created_at <= now() AT TIME ZONE 'UTC' GROUP BY 1
"""

log = logging.getLogger(__name__)


class RetentionSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_HISTORY_")

    retention_days: int = Field(0, ge=0, le=36500, description="age at which rows are deleted; 0 keeps all rows")
    max_bytes: int = Field(0, ge=0, description="size above which the oldest rows are deleted; 0 sets no limit")


def delete_expired(database: Database, days: int) -> int:
    """Returns the number of deleted rows. A writer that finds the lock taken leaves that table to the other writer."""
    ((cutoff,),) = database.run("SELECT (now() AT TIME ZONE 'UTC') - make_interval(days => %s)", days)
    return _delete_before(database, cutoff)


def delete_excess(database: Database, max_bytes: int) -> int:
    """Deletes the oldest rows until the others fit, and returns their number.

    The rows are measured instead of the files, because DELETE does not shrink a file.
    """
    tables = [*database.tables(), *([conversations.TABLE] if database.has(conversations.TABLE) else [])]
    if database.run(FILE_BYTES, tables)[0][0] <= max_bytes:
        return 0
    cutoff = database.transaction(lambda: _oldest_minute_to_keep(database, max_bytes))
    deleted = _delete_before(database, cutoff) if cutoff else 0
    if deleted:
        log.warning(
            "the history exceeded its budget of %d MiB: deleted %d rows from before %s UTC. "
            "To keep more, raise celery_history_max_disk_percent or enlarge the database hosts' disks",
            *(max_bytes >> 20, deleted, cutoff),
        )
    return deleted


def _oldest_minute_to_keep(database: Database, max_bytes: int) -> datetime | None:
    """None if all rows fit. The minute that crosses the budget is kept, so the newest rows always remain."""
    database.run("SET LOCAL statement_timeout = '30min'")  # the queries read whole tables
    minutes: list[tuple[datetime, int]] = [
        (minute, int(size))
        for table in database.tables()
        for minute, size in database.run(TASK_BYTES.format(table=table), ROW_BYTES)
    ]
    tasks = sum(size for _minute, size in minutes)
    messages = 0
    if database.has(conversations.TABLE):
        messages = int(database.run(MESSAGE_BYTES.format(table=conversations.TABLE), ROW_BYTES)[0][0])
    # Tasks share their conversations' messages, so each task is charged in proportion to its own size.
    remaining = max_bytes * tasks / max(tasks + messages, 1)
    for minute, size in sorted(minutes, reverse=True):
        if (remaining := remaining - size) < 0:
            return minute
    return None


def _delete_before(database: Database, cutoff: datetime) -> int:
    deleted = sum(_delete_from(database, table, cutoff) for table in database.tables())
    conversations.release_orphans(database, "created_at < %s", cutoff)
    return deleted


def _delete_from(database: Database, table: LiteralString, cutoff: datetime) -> int:
    query = BATCH.format(table=table, recorded=RECORDED)
    position, size, total = START, BATCH_ROWS, 0

    def delete_batch() -> list[Any]:
        rows = database.run(query, cutoff, LOCK, *position, size)
        conversations.release(database, [(tenant, task_id) for row in rows for tenant, task_id in row[2]])
        return rows

    while True:
        began = time.monotonic()
        try:
            rows = database.transaction(delete_batch)
        except Slow:
            if size == 1:
                raise
            size = max(size // 10, 1)
            continue
        if not rows:
            return total
        ((tenant, number, deleted, unexpired),) = rows
        # A tenant's IDs increase with time, so the rows after an unexpired task need not be read.
        position, total = (tenant, NEWEST if unexpired else number), total + len(deleted)
        time.sleep(time.monotonic() - began)  # uses the connection for at most half of the time


def apply(database: Database, settings: RetentionSettings) -> None:
    if settings.retention_days and (deleted := delete_expired(database, settings.retention_days)):
        log.info("deleted %d history rows that were older than %d days", deleted, settings.retention_days)
    if settings.max_bytes:
        delete_excess(database, settings.max_bytes)


def enforce(database: Database, settings: RetentionSettings) -> NoReturn:
    while True:
        try:
            apply(database, settings)
        # No error may stop the thread, because nothing would restart it.
        except Exception as error:
            log.warning("cannot delete expired history rows, retrying in an hour: %s", error)
        database.close()
        time.sleep(INTERVAL_SECONDS)
