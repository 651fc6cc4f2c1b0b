"""Writes backdated chats and applies the retention, for tests/integration/test_ageing.py, whose Python lacks the runtime.

`history_traffic.py PORT` creates the tables. Each line of its input is then `ROWS DAYS_AGO DAYS`: the number of chats, the age
of the newest one, and the period that they cover. It prints a line when it has finished that step.
"""

from __future__ import annotations

import json
import random
import sys
import time
import uuid

from test_history_servers import TABLE

from sutazai_runtime.clients.history.database import Database
from sutazai_runtime.clients.inference import EchoBackend, answered
from sutazai_runtime.core.settings import HistorySettings
from sutazai_runtime.history import retention, table
from sutazai_runtime.schemas.chat import ChatRequest
from sutazai_runtime.schemas.history import Row, row_of

DAY_SECONDS = 86400
CHOOSE = random.Random(1)


def chat(answered_at: float) -> Row:
    """About 6 kB in the tables. Hexadecimal text compresses to about half, like prose."""
    earlier, last = CHOOSE.randbytes(1500).hex(), CHOOSE.randbytes(400).hex()
    messages = [{"role": "user", "content": text} for text in (earlier, last)]
    request = ChatRequest.model_validate(
        {"tenant_id": CHOOSE.choice((1, 2, 1500)), "agent_id": "a", "prompt": last, "chat": {"messages": messages}}
    )
    row: Row = json.loads(row_of(str(uuid.uuid4()), request, answered(EchoBackend(), request)) or "")
    row["answered_at"] = answered_at
    return row


def connect(username: str) -> Database:
    nodes = [f"127.0.0.1:{sys.argv[1]}"]
    return Database(HistorySettings(nodes=nodes, database="postgres", username=username, tls=False), 60)


def main() -> None:
    connect("postgres").run(TABLE)
    database, limits = connect("history"), retention.RetentionSettings.load()
    for line in sys.stdin:
        rows, days_ago, days = map(int, line.split())
        start = time.time() - (days_ago + days) * DAY_SECONDS
        table._insert(database, [chat(start + days * DAY_SECONDS * number / rows) for number in range(rows)])
        retention.apply(database, limits.model_copy(update={"retention_days": limits.retention_days + days_ago}))
        print("done", flush=True)


if __name__ == "__main__":
    main()
