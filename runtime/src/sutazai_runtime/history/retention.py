"""Deletes the history's rows after the retention period, in small transactions."""

from __future__ import annotations

import logging
import time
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
    SELECT tenant_id, id, created_at < (now() AT TIME ZONE 'UTC') - make_interval(days => %s) AS expired FROM {table}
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
EXPIRED: LiteralString = "created_at < (now() AT TIME ZONE 'UTC') - make_interval(days => %s)"

log = logging.getLogger(__name__)


class RetentionSettings(Settings):
    model_config = SettingsConfigDict(env_prefix="SUTAZAI_HISTORY_")

    retention_days: int = Field(0, ge=0, le=36500, description="age at which rows are deleted; 0 keeps all rows")


def delete_expired(database: Database, days: int) -> int:
    """Returns the number of deleted rows. A writer that finds the lock taken leaves that table to the other writer."""
    deleted = sum(_delete_from(database, table, days) for table in database.tables())
    conversations.release_orphans(database, EXPIRED, days)
    return deleted


def _delete_from(database: Database, table: LiteralString, days: int) -> int:
    query = BATCH.format(table=table, recorded=RECORDED)
    position, size, total = START, BATCH_ROWS, 0

    def delete_batch() -> list[Any]:
        rows = database.run(query, days, LOCK, *position, size)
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


def enforce(database: Database, days: int) -> NoReturn:
    while True:
        try:
            if deleted := delete_expired(database, days):
                log.info("deleted %d history rows that were older than %d days", deleted, days)
        # No error may stop the thread, because nothing would restart it.
        except Exception as error:
            log.warning("cannot delete expired history rows, retrying in an hour: %s", error)
        database.close()
        time.sleep(INTERVAL_SECONDS)
