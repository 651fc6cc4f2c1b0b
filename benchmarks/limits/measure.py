"""The measurement. It is a pytest file because it uses the server fixtures of the runtime's tests."""

from __future__ import annotations

import contextlib
import http.server
import json
import random
import re
import sys
import threading
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(CHECKOUT / part) for part in ("", "runtime/src", "runtime/tests")]

from limit_cases import CASES, DEFAULTS, EMBEDDINGS, TASKS, Case, Request, chat, post  # noqa: E402 found by the path above
from servers_here import (  # noqa: E402 found by the path above
    Agent,
    agent,
    broker,
    broker_settings,
    environment,
    partition_worker,
    redis_settings,
    topology,
    worker,
)
from test_history_servers import Database, database  # noqa: E402 found by the path above

from benchmarks.common.processes import spending  # noqa: E402 found by the path above
from benchmarks.common.report import keep, paragraphs, table  # noqa: E402 found by the path above
from sutazai_runtime.agent.protocol import MAX_HEAD_BYTES  # noqa: E402 found by the path above
from sutazai_runtime.partitioning import partition_names  # noqa: E402 found by the path above
from sutazai_runtime.settings import BrokerSettings, RedisSettings  # noqa: E402 found by the path above
from tests.integration import chroma_servers  # noqa: E402 found by the path above

__all__ = ["broker", "broker_settings", "database", "redis_settings", "topology"]

RESULTS = Path(__file__).resolve().parent
TARGET_MS, TARGET_MB = 100, 50
DIMENSIONS = 768
# The kernel counts CPU time in steps of 10 ms, so rejected requests are repeated.
REPEATS = 5
ROWS = """
INSERT INTO agent_data (agent_id, tenant_id, task_id, created_at, data)
SELECT gen_random_uuid(), %s, gen_random_uuid(), now(), jsonb_build_object('prompt', repeat('x', %s), 'answer', '{"status": "done"}'::jsonb)
FROM generate_series(1, %s)
"""
#: Invalid bodies that are as expensive as the limits allow.
INVALID = {
    "349,000 empty messages (1 MiB)": chat(messages=[{}] * 349_000),
    "2048 empty messages": chat(messages=[{}] * DEFAULTS.max_messages),
    "49,000 keys, then NUL": chat(ignored=[dict.fromkeys(range(1000), "a")] * 49, last="\0"),
    "1024 unknown fields of 1000 characters": post(TASKS, {f"{number:01000}": 0 for number in range(1024)}),
    "1 MiB of opening brackets": {**chat(), "content": b"[" * DEFAULTS.max_body_bytes},
}


class Model(http.server.BaseHTTPRequestHandler):
    """Responds at once, with one word or with vectors of a realistic size."""

    vector = json.dumps([random.Random(number).uniform(-1, 1) for number in range(DIMENSIONS)])

    def do_POST(self) -> None:
        texts = json.loads(self.rfile.read(int(self.headers["Content-Length"]))).get("input", [])
        vectors = ",".join([self.vector] * len(texts))
        self.send_response(200)
        self.end_headers()
        self.wfile.write(
            f'{{"response":"a","message":{{"content":"a"}},"done":true,"embeddings":[{vectors}]}}'.encode()
        )

    def log_message(self, *_arguments: object) -> None:
        pass


@contextlib.contextmanager
def model_server() -> Iterator[str]:
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Model) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@dataclass(frozen=True)
class Cost:
    status: int
    cpu_ms: int
    #: The peak resident memory, above that of the idle agent.
    memory_mb: int
    response_bytes: int


class Meter:
    def __init__(self, running: Agent) -> None:
        self.http, self.pid = running.http, running.process.pid
        assert self.http.request(**chat()).is_success
        self.idle_mb = self.megabytes("VmRSS")

    def megabytes(self, field: str) -> float:
        found = re.search(rf"{field}:\s+(\d+) kB", Path(f"/proc/{self.pid}/status").read_text())
        assert found
        return int(found[1]) * 1024 / 1e6

    def cost(self, request: Request, repeats: int = 1) -> Cost:
        Path(f"/proc/{self.pid}/clear_refs").write_text("5")  # resets VmHWM
        with spending(lambda process: "agent" if process.number == self.pid else None) as seconds:
            for _ in range(repeats):
                response = self.http.request(**request)
            # The agent discards the rest of a rejected body before it reads the connection's next request.
            self.http.get("/health")
        memory = round(self.megabytes("VmHWM") - self.idle_mb)
        return Cost(response.status_code, round(seconds["agent"] * 1000 / repeats), memory, len(response.content))

    def with_head(self, size: int) -> Request:
        headers = self.http.build_request("GET", "/health", headers={"Padding": ""}).headers.raw
        used = len("GET /health HTTP/1.1\r\n\r\n") + sum(len(name + b": " + value + b"\r\n") for name, value in headers)
        return {"method": "GET", "url": "/health", "headers": {"Padding": "a" * (size - used)}}


def report(idle_mb: float, rejected: dict[str, Cost], served: dict[str, Cost]) -> str:
    def rows(costs: dict[str, Cost]) -> str:
        header = ["Request", "Status", "CPU time (ms)", "Peak memory above idle (MB)", "Response (bytes)"]
        return table(header, ([name, *asdict(cost).values()] for name, cost in costs.items()))

    cpu, memory = max(each.cpu_ms for each in rejected.values()), max(each.memory_mb for each in rejected.values())
    return paragraphs(
        f"The idle agent has {idle_mb:.0f} MB. The most expensive rejections took {cpu} ms (target: {TARGET_MS}) and {memory} MB (target: {TARGET_MB}).",
        "### Rejected: ten times each limit, and invalid bodies",
        rows(rejected),
        "### Served: at each limit",
        rows(served),
    )


def test_limits(
    topology: object, database: Database, broker_settings: BrokerSettings, redis_settings: RedisSettings, tmp_path: Path
) -> None:
    database.sql(ROWS, 42, 1000, DEFAULTS.max_history_page_tasks)
    database.sql(ROWS, 43, 1_000_000, 10 * DEFAULTS.max_history_page_bytes // 1_000_000)
    with contextlib.ExitStack() as stack:
        (shard,) = stack.enter_context(chroma_servers.imitated(1))
        variables = environment(
            broker_settings,
            redis_settings,
            **database.settings,
            SUTAZAI_INFERENCE_BACKEND="http",
            SUTAZAI_INFERENCE_URL=stack.enter_context(model_server()),
            SUTAZAI_INFERENCE_MODEL="stub",
            SUTAZAI_MEMORY_SHARDS=json.dumps({"memory-1": shard.url}),
        )
        stack.enter_context(worker(tmp_path, variables, "inference"))
        stack.enter_context(partition_worker(tmp_path, variables, *partition_names()))
        meter = Meter(stack.enter_context(agent(tmp_path, variables)))
        cases = [*CASES, Case("Bytes of the request line and all headers", MAX_HEAD_BYTES, 431, meter.with_head)]
        # Rejections come first, because they could reuse memory that a served request has freed.
        too_large = {f"{case.name}: {10 * case.limit}": case.request(10 * case.limit) for case in cases}
        rejected = {name: meter.cost(request, REPEATS) for name, request in (too_large | INVALID).items()}
        at_limit = {f"{case.name}: {case.limit}": case.request(case.limit) for case in cases}
        at_limit["agent_max_history_page_bytes, with ten times as much stored"] = {
            "method": "GET",
            "url": "/v1/history?tenant_id=43",
        }
        inputs = {"input": ["a" * 500] * DEFAULTS.max_embedding_inputs, "encoding_format": "base64"}
        at_limit["2048 embedding inputs of 500 characters, as base64"] = post(EMBEDDINGS, inputs)
        served = {name: meter.cost(request) for name, request in at_limit.items()}
    runs = {name: asdict(cost) for name, cost in (rejected | served).items()}
    keep(RESULTS, runs, report(meter.idle_mb, rejected, served))
    assert {name: cost for name, cost in served.items() if cost.status != 200} == {}
    missed = (name for name, cost in rejected.items() if cost.cpu_ms > TARGET_MS or cost.memory_mb > TARGET_MB)
    assert [*missed, *(name for name, cost in rejected.items() if cost.status // 100 != 4)] == []
