"""What the role agent refuses before anything is changed, and what it asks of the Swarm, from its defaults and an inventory's variables."""

from __future__ import annotations

import json

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import errors

INVENTORY = {
    "inventory_hostname": "manager-1",
    "groups": {
        "swarm_managers": ["manager-1"],
        "agents": ["agent-1", "agent-2"],
        "rabbitmq": ["mq-1"],
        "redis": ["redis-1"],
        "consul_servers": ["consul-1"],
    },
    "hostvars": {"mq-1": {"platform_address": "10.20.0.21"}, "redis-1": {"platform_address": "10.20.0.31"}},
    "ansible_play_hosts": ["manager-1"],
    "agent_image": "sutazai/agent:0.1.0-46b2f3963436",
    "agent_image_artifact_sha256": "0" * 64,
    "agent_rabbitmq_password": "of-the-broker",
    "agent_redis_password": "of-the-cache",
}


def refusals(**variables) -> list[str]:
    return errors(Role("agent", {**INVENTORY, **variables}))


def test_the_defaults_pass():
    assert refusals() == []


@pytest.mark.parametrize(
    ("wrong", "said"),
    [
        ({"agent_minimum_replicas": 60}, "agent_minimum_replicas (60) and agent_maximum_replicas (50)"),
        ({"agent_minimum_replicas": 0}, "agent_minimum_replicas must be at least 1, but is 0"),
        ({"agent_replicas": 51}, "agent_replicas (51) must be between"),
        ({"agent_stop_grace_seconds": 60}, "agent_stop_grace_seconds (60) must exceed"),
        ({"agent_image_artifact_sha256": ""}, "agent_image_artifact_sha256 must be the SHA-256"),
        ({"agent_image_source": "registry"}, "agent_registry_password must be set"),
        ({"agent_redis_password": ""}, "agent_redis_password must be set"),
        ({"agent_rabbitmq_password": ""}, "agent_rabbitmq_password must be set"),
        ({"agent_rabbitmq_nodes": []}, "Add hosts to the group rabbitmq, or set agent_execution to local"),
        ({"agent_redis_nodes": []}, "Add hosts to the group redis, or set agent_execution to local"),
    ],
)
def test_settings_that_cannot_work_are_refused(wrong, said):
    (refused,) = refusals(**wrong)
    assert said in refused


def test_no_place_stays_empty_for_good():
    """Swarm asks once, when a task fails: one that may not be started again then never is."""
    assert Role("agent", INVENTORY).value("agent_restart_max_attempts") == 0


def with_models(models, **worker):
    settings = {"celery_inference_backend": "http", "celery_inference_model": "small:latest", **worker}
    hosts = {"agent-1": settings, "model-1": {"ollama_models": models, "ollama_context_length": 2048}}
    return {"groups": {**INVENTORY["groups"], "ollama": ["model-1"]}, "hostvars": {**INVENTORY["hostvars"], **hosts}}


def test_the_agents_offer_the_models_of_the_group_ollama():
    models = [
        {"name": "small"},
        {"name": "large", "aliases": ["gpt-4o"], "images": "yes", "parameters": {"num_ctx": 8192}},
        {"name": "minilm"},
    ]
    role = Role("agent", {**INVENTORY, **with_models(models, celery_embedding_model="minilm")})
    assert role.value("agent_models") == [
        {"name": "small", "kind": "chat", "images": False, "aliases": ["default"], "context_length": 2048},
        {"name": "large", "kind": "chat", "images": True, "aliases": ["gpt-4o"], "context_length": 8192},
        {"name": "minilm", "kind": "embedding", "images": False, "aliases": ["default"], "context_length": 0},
    ]


@pytest.mark.parametrize("worker", [{"celery_inference_url": "http://gpu:11434"}, {"celery_inference_backend": "echo"}])
def test_the_agents_offer_no_model_that_the_workers_do_not_use(worker):
    assert Role("agent", {**INVENTORY, **with_models([{"name": "small"}], **worker)}).value("agent_models") == []


def test_an_alias_cannot_be_another_models_name():
    (refusal,) = refusals(**with_models([{"name": "small"}, {"name": "large", "aliases": ["small"]}]))
    assert "must be unique, but are small, large, small" in refusal


def test_an_alias_can_be_a_single_name():
    (model,) = Role("agent", {**INVENTORY, **with_models([{"name": "large", "aliases": "gpt-4o"}])}).value(
        "agent_models"
    )
    assert model["aliases"] == ["gpt-4o"]


def test_the_agents_offer_the_model_of_the_group_llama_server():
    worker = {"celery_inference_backend": "openai", "celery_inference_url": "https://llama-server.service.consul:1/v1"}
    hosts = {
        **INVENTORY["hostvars"],
        "agent-1": {**worker, "celery_inference_model": "qwen"},
        "model-1": {"llama_server_model": "qwen"},
    }
    inventory = {"groups": {**INVENTORY["groups"], "llama_server": ["model-1"]}, "hostvars": hosts}
    models = Role("agent", {**INVENTORY, **inventory}).value("agent_models")
    assert models == [{"name": "qwen", "kind": "chat", "images": False, "aliases": ["default"], "context_length": 4096}]


@pytest.mark.parametrize(
    ("limits", "message"),
    [
        ([{"name": "biling"}], "biling is not an API consumer"),
        ([{"name": "anonymous"}, {"name": "anonymous"}], "has two entries"),
        ([{"name": "anonymous", "models": ["large"]}], "must be a list of: default"),
        ([{"name": "anonymous", "models": "default"}], "must be a list of"),
        ([{"name": "anonymous", "token_budget": -1}], "token_budget of anonymous must be a whole number"),
        ([{"name": "anonymous", "max_concurrent_requests": None}], "must be a whole number"),
    ],
)
def test_a_limit_that_would_not_apply_is_refused(limits, message):
    (refusal,) = refusals(agent_consumer_limits=limits)
    assert message in refusal


def test_valid_limits_reach_the_agents():
    limits = [{"name": "anonymous", "models": ["default"], "token_budget": 0}]
    assert refusals(agent_consumer_limits=limits) == []
    environment = Role("agent", {**INVENTORY, "agent_consumer_limits": limits}).value("__agent_common_environment")
    assert json.loads(environment["SUTAZAI_USAGE_CONSUMERS"]) == limits


@pytest.mark.parametrize(("grace", "drain"), [(None, 900), (75, 60), (300, 285), (5000, 900)])
def test_agents_drain_until_the_deadline_or_within_an_exported_grace_period(grace, drain):
    pinned = {"agent_stop_grace_seconds": grace} if grace else {}
    role = Role("agent", {**INVENTORY, **pinned, "hostvars": {**INVENTORY["hostvars"], "manager-1": pinned}})
    assert (role.value("agent_drain_seconds"), errors(role)) == (drain, [])
