"""Measure the latency that the platform adds to a real model, and check streamed responses while hosts are killed.

Needs a lab with model servers: `make lab SIZE=full`. Run it with runtime/.venv/bin/python. Rows that you do not name keep their stored results.
"""

from __future__ import annotations

import argparse
import json
import ssl
import statistics
import tempfile
import time
import uuid
from collections import Counter
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import openai

from benchmarks.common import request_path
from benchmarks.common.report import keep, kept, paragraphs, say, table
from benchmarks.common.request_path import Lab

RESULTS = Path(__file__).resolve().parent
ROUNDS, CLIENTS, TOKENS = 30, 4, 8
CHATS, STREAMS = 100, 1000
#: How often a client goes on with a stream, a second after it broke.
REPETITIONS = 3
TOPICS = ("sea", "moon", "wind", "snow", "sun")
WHOLE = "whole"


def agents(lab: Lab) -> str:
    host = lab.first("agent", "docker ps --quiet | grep -q .")
    lab.run(host, "docker kill $(docker ps --quiet)")
    return host


def workers(lab: Lab) -> str:
    lab.run("agent-1", "systemctl kill --signal=KILL 'celery*inference*'")
    return "agent-1"


MODEL_HOST = "model's host"
FAULTS: dict[str, Callable[[Lab], str]] = {
    "agents of a host": agents,
    "workers of a host": workers,
    MODEL_HOST: request_path.whole_host(lambda lab: lab.members("ollama")[0]),
    **{name: request_path.FAULTS[name] for name in ("Redis master's host", "gateway's host")},
}


@dataclass(frozen=True)
class Server:
    client: openai.OpenAI
    writes: str = "default"
    embeds: str = "default"

    def chat(self, number: int, **more: Any) -> Any:
        messages: list[openai.types.chat.ChatCompletionMessageParam] = [
            {"role": "user", "content": f"Tell me about the {TOPICS[number % len(TOPICS)]}."}
        ]
        return self.client.chat.completions.create(model=self.writes, messages=messages, temperature=0.7, **more)


def client_of(lab: Lab, address: str) -> openai.OpenAI:
    """With the certificate of a worker's host, which the model servers require. It repeats nothing by itself."""
    context = ssl.create_default_context(cafile=lab.authority)
    with tempfile.NamedTemporaryFile("w") as file:
        print(
            lab.run(lab.members("agents")[0], "cat /etc/sutazai/pki/host.crt /etc/sutazai/pki/host.key"),
            file=file,
            flush=True,
        )
        context.load_cert_chain(file.name)
    http = openai.DefaultHttpxClient(verify=context, trust_env=False)
    return openai.OpenAI(base_url=f"https://{address}/v1", api_key="none", http_client=http, max_retries=0)


def milliseconds(server: Server) -> dict[str, float]:
    began = time.monotonic()
    server.chat(0, max_tokens=1)
    answered = time.monotonic()
    server.client.embeddings.create(model=server.embeds, input="When can I swim?")
    embedded = time.monotonic()
    came = [time.monotonic() for each in server.chat(0, max_tokens=3, stream=True) if each.choices[0].delta.content]
    took = {"chat": answered - began, "embeddings": embedded - answered, "first token": came[0] - embedded}
    return {kind: 1000 * seconds for kind, seconds in took.items()}


def overhead(lab: Lab, edge: Server) -> dict[str, Any]:
    pool = [Server(client_of(lab, f"{lab.addresses[h]}:11435"), "smollm2", "minilm") for h in lab.members("ollama")]
    for server in (*pool, *[edge] * 10):  # models are loaded, connections made
        milliseconds(server)
    rounds = [(milliseconds(pool[number % len(pool)]), milliseconds(edge)) for number in range(ROUNDS)]
    return {
        kind: [round(statistics.median(each[side][kind] for each in rounds)) for side in (0, 1)]
        for kind in rounds[0][0]
    }


@dataclass
class Read:
    """What a client has of an answer."""

    text: str = ""
    task_id: str = ""
    end: str = "no end"
    broken: int = 0
    seconds: float = 0.0


def chat(edge: Server, number: int, read: Read) -> None:
    answer = edge.chat(number, max_tokens=TOKENS)
    read.text, read.task_id, read.end = answer.choices[0].message.content, answer.id, WHOLE


def stream(edge: Server, number: int, read: Read) -> None:
    headers = {"Idempotency-Key": str(uuid.uuid4())}
    while True:
        try:
            for chunk in edge.chat(number, max_tokens=TOKENS, stream=True, extra_headers=headers):
                read.text += chunk.choices[0].delta.content or ""
                read.task_id, headers["Last-Event-ID"] = chunk.id, chunk.event_id
                if chunk.choices[0].finish_reason:
                    read.end = WHOLE
        except (openai.APIConnectionError, openai.InternalServerError):
            read.broken += 1
            if read.broken > REPETITIONS:
                raise
            time.sleep(1)
        else:
            return


def under_faults(
    lab: Lab, edge: Server, ask: Callable[[Server, int, Read], None], count: int, faults: Sequence[str]
) -> dict[str, Any]:
    def one(number: int) -> Read:
        read, began = Read(), time.monotonic()
        try:
            ask(edge, number, read)
        except openai.APIError as error:
            read.end = error.message[:100]
        read.seconds = time.monotonic() - began
        if read.broken or read.end != WHOLE:
            say(f"{number}: {read}")
        return read

    def differs(read: Read) -> bool:
        task: Any = edge.client.get(f"/tasks/{read.task_id.removeprefix('chatcmpl-')}", cast_to=object)
        return bool(task.get("output") != read.text)

    threads = ThreadPoolExecutor(CLIENTS)
    try:
        asked = [threads.submit(one, number) for number in range(count)]
        for turn, name in enumerate(faults, 1):
            asked[turn * count // (len(faults) + 1)].result()
            say(f"{name}: {FAULTS[name](lab)}")
        reads = [each.result() for each in asked]
    finally:
        threads.shutdown(cancel_futures=True)  # after Ctrl-C
    return {
        "asked": count,
        "killed": list(faults),
        "ends": Counter(read.end for read in reads),
        "broken": sum(read.broken > 0 for read in reads),
        "other_text": sum(differs(read) for read in reads if read.end == WHOLE),
        "median_seconds": round(statistics.median(read.seconds for read in reads), 1),
        "longest_seconds": round(max(read.seconds for read in reads), 1),
    }


ROWS: dict[str, Callable[[Lab, Server], dict[str, Any]]] = {
    "overhead": overhead,
    "streams": lambda lab, edge: under_faults(lab, edge, stream, STREAMS, list(FAULTS)),
    "chats": lambda lab, edge: under_faults(lab, edge, chat, CHATS, [MODEL_HOST]),
}


def page(runs: dict[str, Any]) -> str:
    latency = [[kind, near, far, far - near] for kind, (near, far) in runs.get("overhead", {}).items()]
    header = ["Requests", "Killed, one after another", "Complete", "Errors", "Interrupted and resumed"]
    header += ["Differs from the stored result", "Duration: median, longest (s)"]
    rows = []
    for name in ("streams", "chats"):
        if run := runs.get(name):
            errors = "<br>".join(f"{end}: {number}" for end, number in run["ends"].items() if end != WHOLE)
            counts = [run["ends"].get(WHOLE, 0), errors or 0, run["broken"], run["other_text"]]
            seconds = f"{run['median_seconds']}, {run['longest_seconds']}"
            rows.append([f"{run['asked']} {name}", ", ".join(run["killed"]), *counts, seconds])
    return paragraphs(
        table(["Median latency (ms)", "Directly at the model server", "Through the edge", "Overhead"], latency),
        table(header, rows),
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("rows", nargs="*", metavar="ROW", help=f"any of {', '.join(ROWS)}; default: all")
    names = parser.parse_args().rows or list(ROWS)
    if unknown := set(names) - set(ROWS):
        parser.error(f"no such row: {', '.join(sorted(unknown))}")
    lab = Lab()
    if not lab.members("ollama"):
        parser.error(
            "the lab has no model servers. Run `make lab SIZE=full`, or add tests/e2e/model_hosts.yml to LAB_MORE_HOSTS"
        )
    edge = Server(client_of(lab, lab.virtual_address))
    for name in names:
        runs = kept(RESULTS) | {name: ROWS[name](lab, edge), "date": f"{datetime.now(UTC):%Y-%m-%d}"}
        say(json.dumps(runs[name]))
        keep(RESULTS, runs, page(runs))


if __name__ == "__main__":
    main()
