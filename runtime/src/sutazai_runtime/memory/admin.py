"""`python -m sutazai_runtime.memory.admin COMMAND`: manages the memory database with the workers' settings. It prints one line for each change."""

from __future__ import annotations

import argparse
import contextlib
import functools
import os
import sys
from collections.abc import Sequence

import psycopg
from psycopg import errors
from pydantic import ValidationError

from sutazai_runtime.clients.memory.database import Database, is_temporary
from sutazai_runtime.clients.memory.moving import is_moved
from sutazai_runtime.clients.memory.shards import shards_of
from sutazai_runtime.core.errors import Refused, Unavailable
from sutazai_runtime.core.settings import CannotStart, MemorySettings
from sutazai_runtime.memory import indexes, schema
from sutazai_runtime.memory.move import move

COMMANDS = {
    "setup": "create the tables",
    "maintain": "convert vectors to pgvector, and create or drop the indexes of large memories",
    "move": "move all agents from Chroma to PostgreSQL",
    "check-moved": "fail unless the move is complete",
}
# Longer than a failover.
PATIENCE_SECONDS = 90

report = functools.partial(print, flush=True)


def run(command: str, settings: MemorySettings, database: Database) -> None:
    if command == "check-moved":
        if not database.read(is_moved):
            raise Refused("the move from Chroma is not complete. Run sutazai.platform.move_memory")
    elif command == "move":
        if settings.store != "chroma_to_postgresql" or not settings.shards:
            raise CannotStart("the move needs SUTAZAI_MEMORY_STORE=chroma_to_postgresql and SUTAZAI_MEMORY_SHARDS")
        move(shards_of(settings), database, report)
    else:
        if not database.read(schema.is_current):
            database.write(schema.create)
            report("updated the tables")
        if command == "maintain":
            for change in indexes.maintain(database):
                report(change)


def is_outage(error: Exception) -> bool:
    """The timer ignores an outage. An index build that lacks disk space or memory would fail again in each run."""
    if isinstance(error, (errors.DiskFull, errors.OutOfMemory, errors.ConfigurationLimitExceeded)):
        return False
    return isinstance(error, Unavailable) or (isinstance(error, psycopg.Error) and is_temporary(error))


def main(arguments: Sequence[str] | None = None) -> None:
    parser = argparse.ArgumentParser(description="Manage the agents' memory in PostgreSQL.")
    parser.add_argument("command", choices=COMMANDS, help="; ".join(map(": ".join, COMMANDS.items())))
    command = parser.parse_args(arguments).command
    try:
        settings = MemorySettings.load(patience_seconds=PATIENCE_SECONDS)
        with contextlib.closing(Database(settings)) as database:
            run(command, settings, database)
    except (CannotStart, ValidationError, Refused, Unavailable, psycopg.Error) as error:
        print(f"The command {command} failed: {error}", file=sys.stderr)
        sys.exit(os.EX_TEMPFAIL if is_outage(error) else 1)


if __name__ == "__main__":
    main()
