"""Sends requests that take up to 15 minutes through the edge of the three-host lab, while the layers behind it restart. It runs only when it is named.

pytest -s tests/e2e/slow_requests.py --inventory=.lab/small/inventory
"""

from __future__ import annotations

import contextlib
import json
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.e2e.conftest import CHECKOUT
from tests.e2e.ledger import eventually
from tests.e2e.small_lab import GATEWAY_UNIT, clients, wait_until_healthy

UNIT = "sutazai-slow-model"
#: The slow model's speed, the number of tokens, and whether the response is a stream.
REQUESTS = {
    "5 minutes to the first token": ("prompt_seconds=300", 5, True),
    "a stream of 15 minutes": ("token_seconds=1", 900, True),
    "10 minutes without streaming": ("token_seconds=1", 600, False),
}
RESTARTED_UNITS = f"celery-worker@inference fabio {GATEWAY_UNIT} sutazai-guard-ollama"


@contextlib.contextmanager
def slow_models(platform):
    """The slow model replaces Ollama behind its proxy. Ollama returns on the hosts that are still in the yielded list."""
    script, hosts = (CHECKOUT / "runtime/tests/slow_model.py").read_text(), list(platform.group("ollama"))
    for node in hosts:
        node.run(f"cat > /run/{UNIT}.py; systemctl stop ollama", stdin=script)
        node.run(f"systemd-run --collect --unit={UNIT} python3 /run/{UNIT}.py 11434")
    try:
        yield hosts
    finally:
        for node in hosts:
            node.run(f"systemctl stop {UNIT}; systemctl start ollama")


@pytest.fixture
def model_hosts(platform):
    with slow_models(platform) as hosts:
        yield hosts


def text_of(body: str, stream: bool) -> str:
    if not stream:
        return json.loads(body)["choices"][0]["message"]["content"]
    assert body.endswith("data: [DONE]\n\n"), body[-500:]
    chunks = [json.loads(line.removeprefix("data: ")) for line in body.splitlines() if line.startswith("data: {")]
    return "".join(chunk["choices"][0]["delta"].get("content", "") for chunk in chunks)


def test_slow_requests_complete_once_across_restarts(platform, model_hosts):
    edge, run = clients(timeout_seconds=1200).edge, uuid.uuid4().hex

    def chat(speed: str, tokens: int, stream: bool) -> tuple[int, str, float]:
        began, messages = time.monotonic(), [{"role": "user", "content": f"{run} {speed}"}]
        body = {"messages": messages, "max_tokens": tokens, "stream": stream}
        return *edge.request("POST", "/v1/chat/completions", body), time.monotonic() - began

    def generations() -> int:
        return sum(node.run(f"journalctl --unit={UNIT} --output=cat").count(run) for node in model_hosts)

    def agents() -> set[str]:
        command = "docker ps --quiet --filter label=com.docker.swarm.service.name=ai-agent"
        return {container for node in platform.group("agents") for container in node.run(command).split()}

    before, responses = agents(), {}
    with ThreadPoolExecutor() as threads:
        for name, request in REQUESTS.items():
            responses[name] = threads.submit(chat, *request)
            eventually(lambda: generations() == len(responses), f"the start of: {name}", 120)
        platform.group("swarm_managers")[0].run("docker service update --force --detach ai-agent")
        for node in model_hosts:
            node.run(f"systemctl restart --no-block {RESTARTED_UNITS}")
    for name, (_speed, tokens, stream) in REQUESTS.items():
        status, body, seconds = responses[name].result()
        print(f"\n{name}: {status} after {seconds:.0f} s")
        assert status == 200, body
        assert text_of(body, stream) == "".join(f"{number} " for number in range(tokens))
    assert generations() == len(REQUESTS)
    eventually(lambda: not agents() & before, "the replacement of every agent", 300)


def test_the_platform_is_healthy_afterwards():
    wait_until_healthy()
