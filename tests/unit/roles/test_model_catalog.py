"""The roles rabbitmq, celery, agent and application_proxy agree on each model's queue and server."""

from __future__ import annotations

import json
import re

import pytest

from tests.unit.roles.rendering import Role, by_path
from tests.unit.roles.role_checks import errors

SMALL, MINILM, CODER = {"name": "small"}, {"name": "minilm"}, {"name": "Qwen2.5-coder:7b", "fallback": "small"}
CODER_QUEUE = "model.qwen2-5-coder-7b-"
VLLM = {"name": "org/large", "url": "https://llm.example.com/v1", "api_key": "sk-123", "ca_file": "/ca", "slots": 20}


def role(name, first=(SMALL, MINILM), second=(SMALL, MINILM), results=("6", "2"), **settings):
    shared = {"celery_inference_backend": "http", "celery_inference_model": "small", "celery_embedding_model": "minilm"}
    shared |= settings
    hosts = {f"host-{number}": {"platform_address": f"10.0.0.{number}", **shared} for number in (1, 2)}
    hosts["host-1"]["ollama_models"], hosts["host-2"]["ollama_models"] = list(first), list(second)
    groups = dict.fromkeys(("agents", "ollama", "rabbitmq", "redis", "fabio", "swarm_managers"), list(hosts))
    inventory = {"inventory_hostname": "host-1", "groups": groups, "hostvars": hosts, **shared}
    return Role(name, {**inventory, "__celery_slots": {"results": [{"content": text} for text in results]}})


def model_workers(made):
    workers = (each for each in made.value("__celery_workers") if each["name"].startswith(("inference", "model-")))
    return {each["name"]: (each["queues"], each["tasks_least"], each["tasks_most"]) for each in workers}


def setting(made, name):
    text = made.expression("{{ lookup('sutazai.platform.template', 'settings.env.j2') }}")
    return json.loads(re.search(f"(?m)^SUTAZAI_{name}='(.*)'$", text)[1])


def test_every_queue_that_agents_use_is_declared_and_consumed_also_after_a_change_of_the_default():
    before = {"second": (SMALL, CODER), "celery_models": [VLLM]}
    used = set(
        json.loads(role("agent", **before).value("__agent_queue_environment")["SUTAZAI_TASKS_MODEL_QUEUES"]).values()
    )
    assert len(used) == 3
    for settings in (before, {**before, "celery_inference_model": "org/large"}):
        workers = role("celery", **settings)
        consumed = {queue for queues, *_sizes in model_workers(workers).values() for queue in queues}
        declared = {queue["name"] for queue in role("rabbitmq", **settings).value("__rabbitmq_queues")}
        assert used <= consumed - {"inference"} == set(setting(workers, "TASKS_MODEL_QUEUES").values()) <= declared


def test_a_model_on_some_hosts_gets_their_addresses_and_slots():
    made = role("celery", second=(SMALL, MINILM, CODER), results=("6", "4"))
    expected = {"name": CODER["name"], "server": None, "addresses": ["10.0.0.2"], "fallback": "small"}
    assert setting(made, "INFERENCE_MODELS") == [expected]
    assert [sizes for (queue, *_more), *sizes in model_workers(made).values() if CODER_QUEUE in queue] == [[3, 3]]


def test_vllm_serves_the_chats_and_ollama_the_embeddings():
    made = role("celery", celery_models=[VLLM], celery_inference_model="org/large")
    ((name, server),) = ((each["name"], each["server"]) for each in setting(made, "INFERENCE_MODELS"))
    key = by_path(made.value("__celery_key_files"))[server.pop("api_key_file")]
    assert (name, server) == ("org/large", {"backend": "openai", "url": VLLM["url"], "ca_file": "/ca"})
    assert (key["content"], key["mode"], model_workers(made)["inference"][1]) == ("sk-123", "0600", 11)
    agent = role("agent", celery_models=[VLLM])
    assert "sk-123" not in json.dumps([agent.value("agent_models"), agent.value("__agent_queue_environment")])


def test_an_external_default_server_keeps_its_models():
    made = role("celery", celery_inference_backend="openai", celery_inference_url=VLLM["url"])
    assert (setting(made, "INFERENCE_MODELS"), list(model_workers(made))) == ([], ["inference"])


def test_ollama_serves_the_embeddings_that_llama_server_cannot():
    url = "https://llama-server.service.consul:11437/v1"
    made = role("celery", celery_inference_backend="openai", celery_inference_url=url)
    (model,) = setting(made, "INFERENCE_MODELS")
    assert (model["name"], model["server"]["url"]) == ("minilm", "https://ollama.service.consul:11435")
    assert model["server"]["cert_file"] and model["server"]["prefix_routing"]


@pytest.mark.parametrize(
    ("settings", "text"),
    [
        ({"first": (SMALL, {**CODER, "fallback": "typo"})}, "The fallback of Qwen2.5-coder:7b is invalid"),
        ({"first": (SMALL, {**MINILM, "fallback": "small"})}, "The fallback of minilm is invalid"),
        ({"celery_models": [{**VLLM, "url": "llm.example.com"}]}, "celery_models has an invalid url"),
    ],
)
def test_invalid_models_are_rejected(settings, text):
    (message,) = errors(role("celery", **settings))
    assert message.startswith(text)


@pytest.mark.parametrize(
    ("settings", "is_direct"),
    [
        ({}, False),
        ({"celery_inference_backend": "echo"}, True),
        ({"agent_execution": "local"}, True),
        ({"agent_models": [SMALL]}, True),
        ({"celery_inference_url": VLLM["url"], "agent_models": [SMALL, MINILM]}, True),
        ({"agent_tags": ["urlprefix-/v1/tasks"]}, True),
    ],
)
def test_applications_call_ollama_directly_only_if_the_agents_cannot_serve_them(settings, is_direct):
    assert role("application_proxy", **settings).value("application_proxy_ollama_direct") is is_direct
