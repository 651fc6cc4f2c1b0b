"""Real clients, the API reference's examples, each component's own tests, and an application's access to the models."""

import json
import re

import pytest

from tests.e2e.ledger import eventually
from tests.e2e.test_applications import containers
from tests.e2e.test_ollama import MODEL
from tests.tools import stages
from tests.tools.run import Run, run_stage

STEPS = stages.gate_clients()
GENERATE = f"""
import ollama
try:
    response = ollama.Client("http://ollama:11434").generate({MODEL!r}, "Paris is the", options=dict(num_predict=3))
    print(response.model_dump_json(include={{"prompt_eval_count", "eval_count"}}))
except ollama.ResponseError as error:
    print(error.status_code)
"""


@pytest.mark.parametrize("step", STEPS, ids=[step.name for step in STEPS])
def test_other_tests_pass(ledger, step):
    with ledger.paused("messages"):  # unread messages would raise the alert NobodyWorks
        ledger.check()
        assert run_stage("components", [step], Run())


def test_an_application_is_charged_and_obeys_the_stop_switch(platform):
    def generate():
        return json.loads(node.run(f"docker exec --interactive --workdir=/srv {container} python -", GENERATE))

    def spent():
        return sum(map(int, re.findall(r"(\d+) tokens spent", node.run("sutazai-usage show app-shop"))))

    node, container = containers(platform, "shop_api")[0]
    before, tokens = spent(), generate()
    assert spent() - before == sum(tokens.values())
    try:
        node.run("sutazai-usage stop --consumer app-shop")
        eventually(lambda: generate() == 403, "the stop")
    finally:
        node.run("sutazai-usage resume --consumer app-shop")
    eventually(lambda: generate() != 403, "the resumption")
