"""Inventories that would pass as something else than what was meant, or fail only late in `site`."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible.inventory.manager import IGNORED
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import Problem, grouped
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import hosts, sources
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import Host, Inventory
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.plan import amd64_only

from tests.unit.plugins.module_utils.preflight.test_preflight_hosts import platform
from tests.unit.plugins.module_utils.preflight.test_preflight_messages import (
    SECRET_NAMES,
    add,
    also,
    examine,
    run,
    sound,
    swarm,
    watching,
    workers,
)
from tests.unit.plugins.module_utils.preflight.test_preflight_small_platforms import shared


def found(tmp_path: Path, *changes: Callable[..., None], **variables: Any) -> tuple[list[Problem], list[Problem]]:
    files = sound()
    for change in changes:
        change(files)
    files.variables |= variables
    problems, warnings = run(files, tmp_path)
    return problems, warnings


@pytest.fixture
def lenient(monkeypatch: pytest.MonkeyPatch) -> None:
    """Ansible's default, which the checkout's ansible.cfg overrides: a source that fails gives only a warning."""
    monkeypatch.setattr("ansible.constants.INVENTORY_ANY_UNPARSED_IS_FAILED", False)


@pytest.mark.usefixtures("lenient")
@pytest.mark.parametrize(
    ("name", "content", "mode", "cause"),
    [
        ("cloud.sh", "#!/bin/sh\nexit 1\n", 0o755, "the script failed"),
        ("cloud.sh", "#!/bin/sh\necho '{}'\n", 0o644, "can't read the inventory file cloud.sh"),
        ("cloud.yml", "plugin: no.such.plugin\n", 0o644, "no inventory plugin could parse it"),
        ("more.YML", "---\nbackup:\n  hosts: {redis-1: }\n", 0o644, "ends in .YML instead of .yml"),
        ("more.ymll", "---\nbackup:\n  hosts: {redis-1: }\n", 0o644, "can't read the inventory file more.ymll"),
        ("group_vars/redis.YML", "redis_port: 7000\n", 0o644, "ends in .YML instead of .yml"),
        ("group_vars/all/more.Yaml", "redis_port: 7000\n", 0o644, "ends in .Yaml instead of .yaml"),
    ],
)
def test_a_file_that_ansible_left_out_is_refused(
    name: str, content: str, mode: int, cause: str, tmp_path: Path
) -> None:
    sound().write(tmp_path)
    (tmp_path / name).write_text(content)
    (tmp_path / name).chmod(mode)
    (problem,), _warnings = examine(tmp_path)
    assert problem.where == name
    assert cause in problem.what


@pytest.mark.usefixtures("lenient")
@pytest.mark.parametrize("name", ["more.yml", "group_vars/redis.yml"])
def test_a_broken_link_is_refused(name: str, tmp_path: Path) -> None:
    sound().write(tmp_path)
    (tmp_path / name).symlink_to(tmp_path / "gone")
    (problem,), _warnings = examine(tmp_path)
    assert "it is a broken link" in problem.what


@pytest.mark.usefixtures("lenient")
def test_a_working_script_and_a_note_pass(tmp_path: Path) -> None:
    sound().write(tmp_path)
    (tmp_path / "NOTES").write_text("Ask the network team before you add a host.\n")
    (tmp_path / "cloud.sh").write_text("""#!/bin/sh\necho '{"_meta": {"hostvars": {}}}'\n""")
    (tmp_path / "cloud.sh").chmod(0o755)
    assert examine(tmp_path) == ([], [])


def test_a_clone_without_its_vault_gets_one_error_that_names_the_file(tmp_path: Path) -> None:
    (tmp_path / ".state").mkdir()
    assert found(tmp_path) == ([], [])  # its secrets are in another file
    (tmp_path / "clone/.state").mkdir(parents=True)
    files = sound()
    files.variables = {name: value for name, value in files.variables.items() if name not in SECRET_NAMES}
    (problem,), _warnings = run(files, tmp_path / "clone")
    assert problem.what == "The inventory has no secrets: group_vars/all/vault.yml is missing."


def test_a_source_that_does_not_exist_is_refused(tmp_path: Path) -> None:
    missing = str(tmp_path / "typo.yml")
    assert sources.unparsed([missing, "a,b"], {"a,b"}, IGNORED) == {missing: "it doesn't exist"}


def test_a_file_beside_a_folder_of_the_same_name_gives_a_warning(tmp_path: Path) -> None:
    _problems, (warning,) = found(
        tmp_path, lambda files: files.extra.update({"group_vars/all.yml": "redis_port: 7000\n"})
    )
    assert warning.what == "Ansible ignores group_vars/all.yml, because it reads only group_vars/all for all."


@pytest.mark.parametrize(
    ("name", "value"), [("platform_name", None), ("platform_domain", ""), ("platform_tls_directory", None)]
)
def test_an_empty_shared_variable_is_refused(name: str, value: Any, tmp_path: Path) -> None:
    assert f"{name} is empty." in [problem.what for problem in found(tmp_path, **{name: value})[0]]


@pytest.mark.parametrize(
    ("url", "count"), [("http://127.0.0.1:11434", 1), ("http://localhost:11434", 1), ("http://10.20.0.9:11434", 0)]
)
def test_a_loopback_inference_url_without_a_server_gives_a_warning(url: str, count: int, tmp_path: Path) -> None:
    change = workers(celery_inference_backend="http", celery_inference_model="small", celery_inference_url=url)
    problems, warnings = found(tmp_path, change)
    assert problems == []
    assert ["runs no model server" in warning.what for warning in warnings] == [True] * count


def test_a_loopback_inference_url_beside_ollama_passes(tmp_path: Path) -> None:
    given = {"celery_inference_backend": "http", "celery_inference_url": "http://127.0.0.1:11434"}
    assert run(shared(3, platform_shared_hosts=True, **given), tmp_path) == ([], [])


def test_the_default_envoy_is_compared_with_consul(tmp_path: Path) -> None:
    _problems, (warning,) = found(
        tmp_path, also("mesh", "redis-1"), consul_version="1.14.11", consul_artifact_sha256="0" * 64
    )
    assert "isn't supported by Consul 1.14.11" in warning.what
    assert "Set consul_version to a 1." in warning.remedy


def test_the_default_consul_and_envoy_fit(tmp_path: Path) -> None:
    assert found(tmp_path, also("mesh", "redis-1")) == ([], [])


@pytest.mark.parametrize(
    ("password", "refused"), [("g2k7Qm2XvT9pLzR4bWc8Nf5H", True), ("{{ prometheus_password }}", False)]
)
def test_grafana_needs_the_password_of_the_metrics_server(password: str, refused: bool, tmp_path: Path) -> None:
    problems, _warnings = found(
        tmp_path,
        watching("monitoring"),
        add("grafana", grafana_1="10.20.0.92"),
        grafana_package_sha256="0" * 64,
        grafana_admin_password="g1k7Qm2XvT9pLzR4bWc8Nf5H",
        grafana_metrics_password=password,
    )
    assert [problem.remedy for problem in problems] == ['Set it to "{{ prometheus_password }}".'] * refused


def test_two_roles_with_one_port_are_refused(tmp_path: Path) -> None:
    (problem,), _warnings = found(tmp_path, pgbouncer_port=8008)
    assert (
        problem.what
        == "Port 8008 is needed by patroni (patroni_rest_port) and pgbouncer (pgbouncer_port) on the same host."
    )


def test_a_docker_pool_that_overlaps_the_hosts_is_refused(tmp_path: Path) -> None:
    (problem,), _warnings = found(tmp_path, swarm(docker_address_pools=[{"base": "10.20.0.0/16", "size": 24}]))
    assert problem.what == "The pool 10.20.0.0/16 of docker_address_pools overlaps 10.20.0.0/24 (platform_subnet)."


NARROW = r"^(celery.*|.*celery\.pidbox|tasks|inference|health|processing|training|ai\.tasks\..*)$"


@pytest.mark.parametrize(
    ("permission", "history", "denied"),
    [
        ({"read": NARROW, "write": NARROW}, False, []),
        ({"read": NARROW, "write": NARROW}, True, ["read permission for history in"]),
        ({"configure": ""}, False, ["configure permission for celery.pidbox in"]),
        ({"vhost": "other"}, False, ["configure permission for", "read permission for inference"]),
    ],
)
def test_listed_permissions_must_cover_the_enabled_features(
    permission: dict[str, str], history: bool, denied: list[str], tmp_path: Path
) -> None:
    user = {
        "name": "celery",
        "password": "{{ celery_rabbitmq_password }}",
        "permissions": [{"vhost": "/", **permission}],
    }
    password = "h1k7Qm2XvT9pLzR4bWc8Nf5H" if history else ""
    problems, _warnings = found(
        tmp_path, workers(celery_rabbitmq_user="celery", rabbitmq_users=[user], celery_history_password=password)
    )
    texts = [problem.what for problem in problems if "RabbitMQ user" in problem.what]
    assert [phrase in text for phrase, text in zip(denied, texts, strict=True)] == [True] * len(denied)


def test_the_queues_of_models_count_for_permissions_and_the_consumer_timeout(tmp_path: Path) -> None:
    user = {
        "name": "celery",
        "password": "{{ celery_rabbitmq_password }}",
        "permissions": [{"vhost": "/", "read": NARROW}],
    }
    models = {"celery_inference_backend": "http", "celery_inference_url": "http://10.20.0.9:11434"}
    models |= {"celery_inference_model": "small", "celery_models": [{"name": "small"}, {"name": "large"}]}
    broker = {"celery_rabbitmq_user": "celery", "rabbitmq_users": [user], "rabbitmq_consumer_timeout_seconds": 1800}
    problems, _warnings = found(tmp_path, workers(**broker, **models))
    text = " ".join(problem.what for problem in problems)
    assert "read permission for model.small" in text and "The pool inference has 2 queues" in text, text


def test_the_same_problem_on_many_hosts_is_reported_once() -> None:
    plans, results = platform()
    for result in results.values():
        result["state"]["consul"]["version"] = "1.22.0"
    (problem,), _warnings = hosts.check(plans, results, {}, 2)
    assert problem.what == (
        "consul_version selects Consul 1.20.6, but db-1 runs 1.22.0. This version change is not supported. "
        "The same applies to db-2, redis-1, redis-2, rabbitmq-1, rabbitmq-2."
    )


def test_problems_are_grouped_only_if_they_differ_in_the_host_alone() -> None:
    given = [
        (name, Problem(f"{name} has a disk of {size} GB.", "", "")) for name, size in (("a", 1), ("b", 1), ("c", 2))
    ]
    assert [one.what for one in grouped(given)] == [
        "a has a disk of 1 GB. The same applies to b.",
        "c has a disk of 2 GB.",
    ]


@pytest.mark.parametrize(
    ("machine", "roles", "values", "refused"),
    [
        ("x86_64", ("runtime", "agent"), {}, ""),
        ("aarch64", ("redis",), {}, ""),
        ("riscv64", ("redis",), {}, "riscv64, which isn't supported"),
        ("aarch64", ("runtime", "agent"), {}, "needs the runtime and the agent image"),
        ("aarch64", ("runtime",), {"runtime_artifact_sha256": "0" * 64}, "needs the runtime,"),
        ("aarch64", ("runtime",), {"runtime_artifact_sha256": "0" * 64, "runtime_artifact_file": "own-arm64.tar"}, ""),
        ("aarch64", ("agent",), {"agent_image": "own/agent:1"}, ""),
    ],
)
def test_hosts_get_builds_for_their_architecture(
    machine: str, roles: tuple[str, ...], values: dict[str, str], refused: str
) -> None:
    host = Host("node-1", ("swarm_managers",), roles, values)
    plan = {"groups": [], "amd64_only": amd64_only(Inventory({"node-1": host}, {"swarm_managers": ["node-1"]}), host)}
    problems = hosts.architecture("node-1", plan, {"architecture": machine})
    assert [refused in problem.what for problem in problems] == [True] * bool(refused)
