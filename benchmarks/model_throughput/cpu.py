"""The row cpu: CPU time per chat request with a stub model, for the platform and for a LiteLLM proxy."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import json
import secrets
import socket
import subprocess
import sys
from argparse import Namespace
from collections.abc import Callable, Iterator
from pathlib import Path
from pydoc_data.topics import topics
from typing import Any, NamedTuple

from benchmarks.common import model_stub
from benchmarks.common.model_client import Client, in_parallel, user
from benchmarks.common.model_lab import ModelLab
from benchmarks.common.processes import Process, listens, started, wait_until
from benchmarks.common.report import LOGS, say
from benchmarks.common.usage import MODEL_SERVER, above_idle, idle_cores, layer_of

LITELLM, VERSION = "LiteLLM", "1.108.22"
CLIENTS, MESSAGE_BYTES = 6, 4200
#: The history is written after the response.
SETTLE_SECONDS = 2


class Workload(NamedTuple):
    #: The highest acceptable ratio to LiteLLM's CPU time.
    target: float
    #: The share of --requests that a round sends.
    share: float = 1
    tokens: int = 8
    stream_seconds: float = 0
    prompt_bytes: int = 0


WORKLOADS = {
    "500-token stream": Workload(0.35, share=0.03, tokens=500, stream_seconds=10),
    "420 KB prompt": Workload(1.5, share=0.2, prompt_bytes=420_000),
    "8 tokens": Workload(1.3),
}


def litellm_program() -> Path:
    venv = Path.home() / ".cache" / "sutazai-benchmarks" / "litellm"
    if not any(venv.glob(f"lib/*/site-packages/litellm-{VERSION}.dist-info")):
        say(f"Installing LiteLLM {VERSION} into {venv}")
        subprocess.run([sys.executable, "-m", "venv", "--clear", venv], check=True)
        subprocess.run([venv / "bin/pip", "install", "--quiet", f"litellm[proxy]=={VERSION}"], check=True)
    return venv / "bin/litellm"


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


@contextlib.contextmanager
def litellm(key: str) -> Iterator[tuple[int, int]]:
    """The proxy's session and port. Its stub has another session."""
    LOGS.mkdir(parents=True, exist_ok=True)
    log, configuration = LOGS / "litellm.log", LOGS / "litellm.yml"
    stub_port, port = free_port(), free_port()
    model = {"model": "openai/stub", "api_base": f"http://127.0.0.1:{stub_port}/v1", "api_key": "none"}
    models = {"model_list": [{"model_name": "default", "litellm_params": model}]}
    configuration.write_text(json.dumps(models), encoding="utf-8")
    proxy = [str(litellm_program()), f"--config={configuration}", "--host=127.0.0.1", f"--port={port}"]
    # Without the local cost map, LiteLLM downloads one.
    variables = {"LITELLM_MASTER_KEY": key, "LITELLM_LOCAL_MODEL_COST_MAP": "True", "LITELLM_MODE": "PRODUCTION"}
    with (
        started([sys.executable, "-I", model_stub.__file__, "1000", str(stub_port)], log),
        started(proxy, log, variables) as session,
    ):
        wait_until(lambda: listens(port) and listens(stub_port), f"LiteLLM did not start. See {log}.")
        yield session, port


async def send(client: Client, workload: Workload, count: int) -> None:
    """All requests continue one new conversation, which has Python's documentation as its text."""
    text = (secrets.token_hex(4) + "".join(topics.values()))[: workload.prompt_bytes]
    earlier = [user(text[start : start + MESSAGE_BYTES])[0] for start in range(0, len(text), MESSAGE_BYTES)]

    async def request(_number: int) -> None:
        name, method = secrets.token_hex(4), client.stream if workload.stream_seconds else client.chat
        messages = earlier + user(model_stub.prompt(name, workload.tokens, workload.stream_seconds))
        if (await method(messages, workload.tokens)).required().text != "".join(
            model_stub.text_tokens(name, workload.tokens)
        ):
            raise RuntimeError("A response has the wrong text, so the measurement is invalid.")

    async with client:
        await in_parallel(CLIENTS, count, request)
    await asyncio.sleep(SETTLE_SECONDS)


def cpu(lab: ModelLab, options: Namespace) -> dict[str, Any]:
    key = f"sk-{secrets.token_hex(16)}"

    async def measure(session: int, port: int) -> dict[str, Any]:
        def in_proxy(process: Process) -> str | None:
            return LITELLM if process.session == session else None

        def in_platform(process: Process) -> str | None:
            return None if (layer := layer_of(process)) == MODEL_SERVER else layer

        sides: dict[str, Callable[..., Client]] = {
            "litellm": functools.partial(Client, f"http://127.0.0.1:{port}", key=key),
            "platform": lab.edge,
        }
        result: dict[str, Any] = {kind: {side: [] for side in sides} for kind in WORKLOADS}
        for client in sides.values():  # each worker process opens its connections
            await send(client(), WORKLOADS["8 tokens"], options.requests // 4)
            await send(client(), Workload(0, stream_seconds=0.1), CLIENTS)
        for _ in range(options.rounds):
            idle = await idle_cores(lambda process: in_proxy(process) or in_platform(process), options.idle_seconds)
            for kind, workload in WORKLOADS.items():
                count = max(round(options.requests * workload.share), 1)
                for side, client in sides.items():
                    with above_idle(in_proxy if side == "litellm" else in_platform, idle) as spent:
                        await send(client(), workload, count)
                    each = {layer: round(1000 * seconds / count, 2) for layer, seconds in spent.items()}
                    result[kind][side].append(each)
                    say(f"{side}, {kind}: {sum(each.values()):.1f} ms {each}")
                    if sum(each.values()) <= 0:
                        raise RuntimeError("The lab was busier without requests. Wait until it is idle, and run again.")
        return result

    with lab.without_autoscaler(), lab.stubs(), litellm(key) as proxy:
        return {"litellm": VERSION, "requests": options.requests, **asyncio.run(measure(*proxy))}
