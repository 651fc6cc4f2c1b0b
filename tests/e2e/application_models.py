"""An unchanged Ollama client in the lab's application `shop`, with limits and faults. It runs only when it is named.

pytest -s tests/e2e/application_models.py --inventory=.lab/small/inventory
"""

from __future__ import annotations

import json
import re
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from tests.e2e.ledger import eventually
from tests.e2e.slow_requests import UNIT, slow_models
from tests.e2e.test_applications import containers
from tests.e2e.test_ollama import MODEL
from tests.e2e.under_load import docker, play, wait_until_healthy

CLIENT = """
import json, ollama
client = ollama.Client("http://ollama:11434")
try:
    print(json.dumps({expression}))
except ollama.ResponseError as error:
    print(error.status_code)
"""
RUNNERS = "pgrep --full '^/[^ ]*ollama runner' || true"


def evaluate(replica, expression: str):
    """The expression's value in the application's container, or the status of its error."""
    node, container = replica
    return json.loads(
        node.run(
            f"docker exec --interactive --workdir=/srv {container} python -",
            stdin=CLIENT.format(expression=expression),
            seconds=900,
        )
    )


def generate(replica, prompt: str = "Paris is the", tokens: int = 3):
    response = f"client.generate({MODEL!r}, {prompt!r}, options=dict(num_predict={tokens}), keep_alive=0)"
    return evaluate(replica, f"{response}.model_dump(include={{'response', 'prompt_eval_count', 'eval_count'}})")


def spent(node) -> int:
    return sum(map(int, re.findall(r"(\d+) tokens spent", node.run("sutazai-usage show app-shop"))))


def test_an_application_has_a_budget_and_obeys_the_stop_switch(platform):
    play(
        "agents.yml",
        "--tags=agent",
        "-e",
        json.dumps({"agent_consumer_limits": [{"name": "app-shop", "token_budget": 10**6}]}),
    )
    node, _container = replica = containers(platform, "shop_api")[0]
    before, response = spent(node), generate(replica)
    assert spent(node) - before == response["prompt_eval_count"] + response["eval_count"]
    try:
        node.run("sutazai-usage stop --consumer app-shop")
        eventually(lambda: generate(replica) == 403, "the stop")
    finally:
        node.run("sutazai-usage resume --consumer app-shop")
    eventually(lambda: generate(replica) != 403, "the resumption")


def test_two_models_stay_loaded(platform):
    replica = containers(platform, "shop_api")[0]
    for node in platform.group("ollama"):
        node.run(f"""curl -sSf 127.0.0.1:11434/api/generate -d '{{"model": "{MODEL}", "shift": false}}'""")
        node.run("""curl -sSf 127.0.0.1:11434/api/embed -d '{"model": "minilm", "input": "1"}'""")
    before, until, rounds = [node.run(RUNNERS).split() for node in platform.group("ollama")], time.monotonic() + 600, 0
    assert {len(runners) for runners in before} == {2}
    while time.monotonic() < until:
        assert generate(replica)["eval_count"]
        assert (
            evaluate(replica, "len(client.embed('minilm', 'a', options=dict(num_ctx=64), keep_alive=0).embeddings)")
            == 1
        )
        rounds += 1
    print(f"\n{rounds} chats and embeddings in 10 minutes")
    assert [node.run(RUNNERS).split() for node in platform.group("ollama")] == before


def test_a_request_outlasts_frozen_models(platform):
    for node in platform.group("ollama"):
        node.run(f"""curl -sSf 127.0.0.1:11434/api/generate -d '{{"model": "{MODEL}", "shift": false}}'""")
        node.run(f"kill -STOP $({RUNNERS})")
    began = time.monotonic()
    assert generate(containers(platform, "shop_api")[0])["eval_count"]
    print(f"\nthe response came {time.monotonic() - began:.0f} s after all models froze")


def test_a_request_completes_although_its_model_host_is_killed(platform):
    replica, run = containers(platform, "shop_api")[0], uuid.uuid4().hex
    with slow_models(platform) as hosts, ThreadPoolExecutor() as threads:
        others = [node for node in hosts if node is not replica[0]]
        replica[0].run(f"systemctl stop {UNIT}")  # the client's host must survive
        before, response = spent(replica[0]), threads.submit(generate, replica, f"{run} token_seconds=1", 30)

        def generating() -> list:
            return [node for node in others if run in node.run(f"journalctl --unit={UNIT} --output=cat")]

        eventually(generating, "the generation")
        victim = next(name for name, node in platform.nodes.items() if node is generating()[0])
        docker("kill", victim)
        killed = time.monotonic()
        try:
            assert response.result()["eval_count"] == 30
            print(f"\nthe response came {time.monotonic() - killed:.0f} s after {victim} was killed")
        finally:
            docker("start", victim)
        hosts.remove(platform.nodes[victim])
    assert spent(replica[0]) - before == 40


def test_the_platform_is_healthy_without_the_limit():
    wait_until_healthy()
    play("agents.yml", "--tags=agent")
