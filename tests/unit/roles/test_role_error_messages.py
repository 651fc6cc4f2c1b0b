"""Each invalid setting of the agent, worker, model and monitoring roles gives exactly one message, which names that setting."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role
from tests.unit.roles.role_checks import checks_of, errors

SECRET = "a-secret-of-20-bytes"
SHORT, LONG = "s3cr3t", SECRET * 4
SHA256 = "0" * 64
GROUPS = ("all", "agents", "swarm_managers", "consul_servers", "rabbitmq", "redis", "monitoring", "tracing", "neo4j")
INVENTORY = {
    "inventory_hostname": "a",
    "platform_address": "10.0.0.1",
    "groups": {**{group: ["a"] for group in GROUPS}, "qdrant": ["a", "b", "c"]},
    "hostvars": {"a": {"platform_address": "10.0.0.1"}},
    "ansible_facts": {
        "architecture": "x86_64",
        "memtotal_mb": 8192,
        "mounts": [{"mount": "/var", "size_total": 2**40}],
    },
}
IMAGE = {"name": "web:1", "artifact_file": "web.tar", "artifact_sha256": SHA256}
MODEL = {"name": "small", "file": "small.gguf", "sha256": SHA256}
RECEIVER = {"webhook": {"url": f"https://alerts.example/{SECRET}"}}
UNINDENTED = {"webhook": None, "url": f"https://alerts.example/{SECRET}"}
ENTERPRISE = {"neo4j_edition": "enterprise", "neo4j_licence": "evaluation"}
QUEUE_METRIC = {"type": "queue_seconds", "target": 5, "scale_up_threshold": 10, "scale_down_threshold": 1}
QUEUE_RULE = {"min_replicas": 1, "max_replicas": 4, "metrics": [QUEUE_METRIC]}
VALID: dict[str, dict[str, object]] = {
    "alertmanager": {"alertmanager_receivers": [RECEIVER]},
    "autoscaler": {"autoscaler_rabbitmq_password": SECRET, "autoscaler_worker_rules": {"inference": QUEUE_RULE}},
    "celery": {"celery_inference_backend": "http", "celery_inference_model": "small"},
    "flower": {"flower_password": SECRET, "flower_rabbitmq_password": SECRET},
    "grafana": {"grafana_admin_password": SECRET},
    "jaeger": {"jaeger_password": SECRET},
    "neo4j": {"neo4j_password": SECRET},
    "ollama": {"ollama_models": [MODEL]},
    "otel_collector": {"otel_collector_password": SECRET},
    "prometheus": {"prometheus_password": SECRET},
    "qdrant": {"qdrant_password": SECRET},
    "registry": {"registry_password": SECRET},
    "victoriametrics": {"victoriametrics_password": SECRET},
}
#: By role: the variable without the role's prefix, its invalid value, and a part of the message.
INVALID: dict[str, list[tuple[str, object, str]]] = {
    "alertmanager": [
        ("members", ["b"], "must include a, but is b"),
        ("receivers", [UNINDENTED], "exactly one key"),
        ("receivers", ["email"], "exactly one key"),
        ("watchdog", UNINDENTED, "exactly one key"),
        ("routes", [{"matchers": [], "receivers": [UNINDENTED]}], "exactly one key"),
        ("repeat_hours", 0, "but is 0"),
    ],
    "autoscaler": [
        ("rabbitmq_password", "", "must be set"),
        ("rabbitmq_urls", [], "must not be empty"),
        ("consul_servers", [], "must not be empty"),
        ("port", 70000, "but is 70000"),
        ("node", "a b", "but is a b"),
    ],
    "celery": [
        ("history_writers", 0, "but is 0"),
        ("time_limit_seconds", 0, "but is 0"),
        ("deliveries", 0, "but is 0"),
        ("inference_model", "", "must be set"),
        ("inference_timeout_seconds", 300, "(300) must be less than"),
        ("rabbitmq_nodes", [], "must not be empty"),
        ("redis_nodes", [], "must not be empty"),
    ],
    "chroma": [
        ("artifact_sha256", "abc", "but is abc"),
        ("port", 8021, "must not be 8021"),
        ("memory_max_percent", 101, "but is 101"),
        ("data_directory", "data", "but is data"),
    ],
    "flower": [
        ("user", "a:b", "but is a:b"),
        ("password", SHORT, "at least 12 characters"),
        ("rabbitmq_password", "", "must not be empty"),
        ("rabbitmq_nodes", [], "must not be empty"),
        ("tasks_maximum", 0, "but is 0"),
    ],
    "grafana": [
        ("package_sha256", "abc", "but is abc"),
        ("package_file", "grafana.rpm", "but is grafana.rpm"),
        ("admin_password", SHORT, "at least 16 characters"),
        ("metrics_url", "http://plain", "but is http://plain"),
        ("alertmanager_url", "http://plain", "but is http://plain"),
        ("settings", {"password": SECRET}, "into a section: password"),
    ],
    "jaeger": [
        ("version", "2.11.0", "but is 2.11.0"),
        ("artifact_sha256", "abc", "but is abc"),
        ("user", "a b", "but is a b"),
        ("password", SHORT, "at least 16 characters"),
        ("retention_hours", 0, "but is 0"),
        ("memory_bytes", 512, "but is 512"),
        ("page_directory", "/nonexistent", "but is /nonexistent"),
    ],
    "neo4j": [
        ("artifact_sha256", "abc", "but is abc"),
        ("version", "5.25.0", "but is 5.25.0"),
        ("version", "2025.01.0", "but is 2025.01.0"),
        ("password", SHORT, "at least 16 characters"),
        ("heap_mb", 255, "but is 255"),
        ("cache_mb", 15, "but is 15"),
        ("heap_mb", 8192, "the host's memory (8192 MiB)"),
        ("port", 7690, "must not be 7690"),
        ("https_port", 7474, "or 7474"),
        ("data_directory", "/a b", "but is /a b"),
        ("members", ["a", "b", "c"], "one or two hosts with Community Edition"),
        ("standby_lease_seconds", 9, "but is 9"),
        ("standby_max_lag_seconds", 1, "but is 1"),
    ],
    "ollama": [
        ("artifact_sha256", "abc", "but is abc"),
        ("models", [], "must not be empty"),
        ("models", [{**MODEL, "name": "Small"}], "Invalid: Small"),
        ("models", [MODEL, MODEL], "unique names"),
        ("models", [{"name": "small", "sha256": SHA256}], "Missing for: small"),
        ("models", [{**MODEL, "sha256": "abc"}], "for each file. Invalid: small"),
        ("parallel", -1, "but is -1"),
        ("parallel_maximum", 0, "but is 0"),
        ("queue_maximum", -1, "but is -1"),
        ("context_length", 255, "but is 255"),
    ],
    "otel_collector": [
        ("version", "0.164.0", "but is 0.164.0"),
        ("artifact_sha256", "abc", "but is abc"),
        ("user", "", "but is empty"),
        ("password", SHORT, "at least 16 characters"),
        ("destinations", [], "must not be empty"),
        ("destinations", ["http://plain"], "Invalid: http://plain"),
        ("queue_bytes", 512, "but is 512"),
        ("memory_bytes", 512, "but is 512"),
    ],
    "prometheus": [
        ("members", ["b"], "must include a, but is b"),
        ("user", "a:b", "but is a:b"),
        ("password", SHORT, "at least 16 characters"),
        ("password", LONG, "72 bytes"),
        ("interval_seconds", 4, "but is 4"),
        ("interval_seconds", 61, "but is 61"),
        ("retention_days", 0, "but is 0"),
        ("retention_max_bytes", 2**40, "90% of the file system"),
    ],
    "qdrant": [
        ("artifact_sha256", "abc", "but is abc"),
        ("password", SHORT, "at least 16 characters"),
        ("members", ["a", "b"], "but is a, b"),
        ("founder", "d", "but is d"),
        ("replicas", 4, "but is 4"),
        ("memory_max_percent", 0, "but is 0"),
    ],
    "registrar": [
        ("services", [], "must not be empty"),
        ("services", ["web", "Shop"], "Invalid: Shop"),
        ("consul_servers", [], "must not be empty"),
        ("address", "", "must not be empty"),
    ],
    "registry": [
        ("user", "a:b", "but is a:b"),
        ("password", SHORT, "at least 16 characters"),
        ("password", LONG, "72 bytes"),
        ("publish_port", 5000, "both are 5000"),
        ("images", [{**IMAGE, "name": "web"}], "repository:tag"),
        ("images", [{**IMAGE, "artifact_sha256": ""}], "sha256sum. Invalid: web:1"),
        ("images", [IMAGE, {**IMAGE, "name": "web:2"}], "web:1, web:2"),
    ],
    "runtime": [
        ("artifact_sha256", "abc", "but is abc"),
        ("artifact_url", "https://files.example/runtime.tar", "requires runtime_artifact_sha256"),
        ("version", "9.0", "but is 9.0"),
        ("keep_versions", 0, "but is 0"),
    ],
    "victoriametrics": [
        ("artifact_sha256", "abc", "but is abc"),
        ("user", "a b", "but is a b"),
        ("password", SHORT, "at least 16 characters"),
        ("retention_days", 0, "but is 0"),
        ("cache_bytes", 512, "but is 512"),
        ("retention_days", 10**7, "Shorten the retention"),
    ],
}


def role(name: str, **variables: object) -> Role:
    return Role(name, {**INVENTORY, **VALID.get(name, {})}, **variables)


@pytest.mark.parametrize("name", INVALID)
def test_valid_settings_pass_and_no_loop_item_holds_a_secret(name: str) -> None:
    assert errors(role(name)) == []
    assert SECRET not in str(checks_of(role(name)))


@pytest.mark.parametrize("name", INVALID)
def test_each_cause_has_its_own_message(name: str) -> None:
    for option, value, expected in INVALID[name]:
        variable = f"{name}_{option}"
        found = errors(role(name, **{variable: value}))
        assert len(found) == 1, (variable, found)
        assert found[0].startswith(f"{variable} ") and expected in found[0]
        assert SECRET not in found[0] and SHORT not in found[0]


@pytest.mark.parametrize(
    ("name", "variables", "expected"),
    [
        ("autoscaler", {"autoscaler_rules": {"web": {}}}, "The autoscaler rules must be valid. autoscaler_rules.web"),
        ("neo4j", {"neo4j_edition": "enterprise"}, "neo4j_licence must be commercial or evaluation"),
        ("neo4j", {**ENTERPRISE, "neo4j_members": ["a", "b"]}, "neo4j_members must have one or three hosts"),
        ("runtime", {"ansible_facts": {"architecture": "aarch64"}}, "runtime_artifact_file must be an archive for"),
    ],
)
def test_invalid_combinations_have_their_own_message(name: str, variables: dict[str, object], expected: str) -> None:
    (message,) = errors(role(name, **variables))
    assert message.startswith(expected)
