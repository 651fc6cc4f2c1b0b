"""Creates the tables of the memory database."""

from __future__ import annotations

from sutazai_runtime.clients.memory.database import Connection
from sutazai_runtime.clients.memory.postgresql import uses_pgvector

SCHEMA_LOCK = 2
# IDs and texts are UTF-8 in bytea, because passages of version 0.1.0 can contain NUL.
# A vector is in `packed` or, with pgvector, in `embedding`. A memory from Chroma may name no model.
# The planner's statistics would keep samples of the texts after an erasure.
TABLES = """
CREATE TABLE memories (
    id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    tenant_id int NOT NULL,
    agent_id text NOT NULL,
    model text,
    dimensions int NOT NULL,
    UNIQUE (tenant_id, agent_id)
);
CREATE TABLE passages (
    memory_id bigint NOT NULL REFERENCES memories,
    id bytea NOT NULL,
    text bytea NOT NULL,
    task_id text NOT NULL,
    stored_at float8 NOT NULL,
    packed bytea,
    PRIMARY KEY (memory_id, id)
);
ALTER TABLE passages ALTER packed SET STORAGE MAIN, ALTER text SET STATISTICS 0;
CREATE INDEX passages_packed ON passages (memory_id) WHERE packed IS NOT NULL;
CREATE TABLE moved (tenant_id int, agent_id text, PRIMARY KEY (tenant_id, agent_id));
"""
# MAIN keeps a vector in its row if it fits. Requests queue behind the ALTER, so it waits only briefly and is retried.
VECTOR_COLUMN = """
SET LOCAL lock_timeout = 200;
ALTER TABLE passages ADD embedding vector;
ALTER TABLE passages ALTER embedding SET STORAGE MAIN;
"""
STATE = "SELECT to_regclass('passages') IS NOT NULL, EXISTS (SELECT FROM pg_extension WHERE extname = 'vector')"


def is_current(connection: Connection) -> bool:
    ((has_tables, has_extension),) = connection.execute(STATE).fetchall()
    return bool(has_tables and (not has_extension or uses_pgvector(connection)))


def create(connection: Connection) -> None:
    """Adds what is missing."""
    connection.execute("SELECT pg_advisory_xact_lock(%s, 0)", (SCHEMA_LOCK,))
    ((has_tables, has_extension),) = connection.execute(STATE).fetchall()
    if not has_tables:
        connection.execute(TABLES)
    if has_extension and not uses_pgvector(connection):
        connection.execute(VECTOR_COLUMN)
