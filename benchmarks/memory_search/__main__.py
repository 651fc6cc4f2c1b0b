"""Measure the RAM, recall and search latency of agent memory in PostgreSQL, on loopback.

Needs PgBouncer, and PostgreSQL with pgvector: Debian's, or the `bin` directory in PGVECTOR_POSTGRESQL_BIN.
The first run downloads ONNX Runtime and the embedding model.
"""

from __future__ import annotations

import argparse
import array
import contextlib
import json
import math
import os
import re
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(CHECKOUT / part) for part in ("runtime/src", "runtime/tests")]

from memory_database import PGBOUNCER, MemoryServer  # noqa: E402 found by the path above

from benchmarks.common.report import LOGS, keep, paragraphs, say, table  # noqa: E402 found by the path above
from sutazai_runtime.clients.memory.database import Database  # noqa: E402 found by the path above
from sutazai_runtime.clients.memory.postgresql import PostgresqlMemory  # noqa: E402 found by the path above
from sutazai_runtime.memory import indexes  # noqa: E402 found by the path above
from tests.integration import postgresql_server  # noqa: E402 found by the path above

HERE = Path(__file__).resolve().parent
AGENTS, PASSAGES, QUERIES, LIMIT, DIMENSIONS = 1_000, 100_000, 100, 10, 384
#: The API's largest request, and the number of concurrent workers.
BATCH, WORKERS = 200, 8
MODEL = "minilm"
PACKAGES = ("huggingface-hub==0.36.0", "numpy==2.4.6", "onnxruntime==1.32.0", "tokenizers==0.22.1")
#: What the role patroni sets when PostgreSQL has 4 GiB.
CONFIGURATION = """
shared_buffers = 1GB
effective_cache_size = 3GB
maintenance_work_mem = 256MB
work_mem = 5MB
max_wal_size = 4GB
random_page_cost = 1.1
jit = off
"""


@dataclass(frozen=True)
class Embeddings:
    vectors: array.array[float]
    texts: list[str]
    queries: list[list[float]]
    nearest: list[list[int]]

    def store(self, memory: PostgresqlMemory, agent: str, numbers: range) -> None:
        texts = {str(number): self.texts[number % len(self.texts)] for number in numbers}
        vectors = [self.vectors[number * DIMENSIONS : (number + 1) * DIMENSIONS] for number in numbers]
        memory.store(1, agent, texts, vectors, MODEL)


def embeddings(passages: int) -> Embeddings:
    uv = [str(CHECKOUT / ".venv/bin/uv"), "run", "--quiet", "--isolated", "--no-project", f"--python={sys.executable}"]
    with tempfile.TemporaryDirectory() as directory:
        script = [str(each) for each in (HERE / "embeddings.py", directory, passages, QUERIES, LIMIT)]
        subprocess.run([*uv, *(f"--with={package}" for package in PACKAGES), *script], check=True)
        vectors = array.array("f", Path(directory, "vectors").read_bytes())
        return Embeddings(vectors, **json.loads(Path(directory, "about.json").read_text(encoding="utf-8")))


def pss_mb(server: MemoryServer) -> float:
    """Of all PostgreSQL processes. The PSS counts shared memory once."""
    postmaster = (server.server.data / "postmaster.pid").read_text(encoding="utf-8").split()[0]
    kilobytes = 0
    for number in (postmaster, *Path(f"/proc/{postmaster}/task/{postmaster}/children").read_text("ascii").split()):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # the process has exited
            kilobytes += int(re.findall(r"\nPss: +(\d+)", Path(f"/proc/{number}/smaps_rollup").read_text("ascii"))[0])
    return round(kilobytes * 1024 / 1e6, 1)


def many_agents(server: MemoryServer, memory: PostgresqlMemory, given: Embeddings, agents: int) -> dict[str, Any]:
    def use(number: int) -> None:
        given.store(memory, f"agent-{number}", range(number, number + 1))
        found = memory.search(1, f"agent-{number}", given.queries[number % QUERIES], LIMIT, MODEL)
        if [each.id for each in found] != [str(number)]:
            raise SystemExit(f"agent-{number} did not find its passage")

    before = pss_mb(server)
    with ThreadPoolExecutor(WORKERS) as pool:
        list(pool.map(use, range(agents)))
    after = pss_mb(server)
    return {"agents": agents, "before_mb": before, "after_mb": after, "more_mb": round(after - before, 1)}


def searches(memory: PostgresqlMemory, given: Embeddings) -> dict[str, float]:
    hits, milliseconds = 0, []
    for query, nearest in zip(given.queries, given.nearest):
        start = time.perf_counter()
        found = memory.search(1, "large", query, LIMIT, MODEL)
        milliseconds.append(1000 * (time.perf_counter() - start))
        hits += len({int(each.id) for each in found} & set(nearest))
    return {
        "recall": round(hits / (len(given.queries) * LIMIT), 3),
        "median_ms": round(statistics.median(milliseconds), 1),
        "p95_ms": round(sorted(milliseconds)[math.ceil(0.95 * len(milliseconds)) - 1], 1),
    }


def large_agent(memory: PostgresqlMemory, given: Embeddings, passages: int) -> dict[str, Any]:
    start = time.monotonic()
    for first in range(0, passages, BATCH):
        given.store(memory, "large", range(first, min(first + BATCH, passages)))
    stored = time.monotonic()
    say(f"stored {passages} passages")
    changes = list(indexes.maintain(memory.database))
    return {
        "passages": passages,
        "store_seconds": round(stored - start),
        "index_seconds": round(time.monotonic() - stored) if changes else None,
        **searches(memory, given),
    }


def page(run: dict[str, Any]) -> str:
    many = {
        "agents": "Agents with one passage",
        "before_mb": "PSS before (MB)",
        "after_mb": "PSS after (MB)",
        "more_mb": "Additional memory (MB)",
    }
    large = {
        "passages": "Passages of one agent",
        "store_seconds": "Time to store (s)",
        "index_seconds": "Index build (s)",
        "recall": f"Recall@{LIMIT}",
        "median_ms": "Search, median (ms)",
        "p95_ms": "Search, p95 (ms)",
    }
    tables = [table(list(columns.values()), [[run[key] for key in columns]]) for columns in (many, large)]
    versions = f"PostgreSQL {run['postgresql']} with pgvector {run['pgvector']}."
    return paragraphs(*tables, f"{versions} The load average was {run['load_average']} at the end.")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--percent", type=int, default=100, help="size of the run; only the full size stores results")
    percent = parser.parse_args().percent
    if not 1 <= percent <= 100:
        parser.error(f"--percent is {percent}. Use a value from 1 to 100")
    if not (programs := postgresql_server.with_pgvector()) or not PGBOUNCER:
        raise SystemExit("Install PgBouncer and PostgreSQL with pgvector, or set PGVECTOR_POSTGRESQL_BIN.")
    agents, passages = AGENTS * percent // 100, PASSAGES * percent // 100
    given = embeddings(passages)
    say(f"embedded {len(given.texts)} passages and {len(given.queries)} queries")
    with contextlib.ExitStack() as stack:
        postgresql = postgresql_server.Server(programs, durable=True, more=CONFIGURATION)
        stack.callback(postgresql.stop)
        server = MemoryServer(postgresql)
        server.reset(pgvector=True)
        settings = stack.enter_context(server.pooled())
        memory = PostgresqlMemory(stack.enter_context(contextlib.closing(Database(settings))))
        run = many_agents(server, memory, given, agents) | large_agent(memory, given, passages)
        query = "SELECT split_part(current_setting('server_version'), ' ', 1), extversion FROM pg_extension WHERE extname = 'vector'"
        ((run["postgresql"], run["pgvector"]),) = server.sql(query)
    run["load_average"] = round(os.getloadavg()[0], 1)
    say(f"\n{page(run)}")
    if percent == 100:
        keep(LOGS / "memory_search", run, page(run))


if __name__ == "__main__":
    main()
