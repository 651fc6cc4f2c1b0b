"""Models, their worker pools and applications in the memory budget."""

from __future__ import annotations

import io
import struct
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.ollama import model_files
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import capacity, workload
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import Host, Inventory
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.plan import plan

from tests.unit.plugins.module_utils.preflight.test_preflight_messages import collected
from tests.unit.plugins.module_utils.preflight.test_preflight_small_platforms import GROUPS, shared
from tests.unit.roles.rendering import Role

MIB = 2**20
LLAMA_3B = {"block_count": 28, "embedding_length": 3072, "attention.head_count": 24, "attention.head_count_kv": 8}


def gguf() -> bytes:
    def text(value: str) -> bytes:
        return struct.pack("<Q", len(value)) + value.encode()

    entries = [text("general.architecture") + struct.pack("<I", 8) + text("llama")]
    entries += [text("tokenizer.ggml.tokens") + struct.pack("<IIQ", 9, 8, 2) + text("a") + text("b")]
    numbers = {**LLAMA_3B, "vocab_size": 128256}
    entries += [text(f"llama.{key}") + struct.pack("<II", 4, value) for key, value in numbers.items()]
    return b"GGUF" + struct.pack("<IQQ", 3, 0, len(entries)) + b"".join(entries)


@pytest.fixture(scope="module")
def needs(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Any]:
    """The plan of a shared host without monitoring, with the roles' real defaults."""
    directory = tmp_path_factory.mktemp("inventory")
    shared(3, platform_shared_hosts=True).write(directory)
    inventory = collected(directory)
    return {**plan(inventory, inventory.hosts["node-3"]), **workload.plan(inventory, inventory.hosts["node-3"])}


def judged(needs: dict[str, Any], weights_mb: int, **state: Any) -> list[tuple[bool, str]]:
    parts = [{"bytes": weights_mb * MIB, "shown": model_files.shown(io.BytesIO(gguf()))}] if weights_mb else [{}]
    model = workload.described(needs["model_servers"]["ollama"]["models"][0], parts, converted=False)
    state = {"memory_mb": 7900, "models": {"ollama": [model]}, **state}
    found = [each for rule in (capacity.memory, workload.models, workload.memory) for each in rule("a", needs, state)]
    return [(problem.warning, " ".join(problem.what.split())) for problem in found]


def test_a_small_model_or_a_gpu_needs_no_more_memory(needs: dict[str, Any]) -> None:
    assert judged(needs, 150) == []
    assert judged(needs, 9000, has_gpu=True) == []


def test_a_model_that_exceeds_the_budget_gives_a_warning(needs: dict[str, Any]) -> None:
    ((warning, text),) = judged({**needs, "containers_mb": 900}, 1926)
    assert warning and "ollama 2958 MB" in text and "applications 900 MB" in text


def test_a_model_that_exceeds_its_limit_is_rejected(needs: dict[str, Any]) -> None:
    warning, text = judged(needs, 4700)[0]
    assert not warning and "need 5732 MB on a, but ollama_memory_max_percent is" in text


def test_a_model_of_unknown_size_is_named(needs: dict[str, Any]) -> None:
    assert judged(needs, 0) == [(True, "The memory budget of a omits the model small, whose size is not known yet.")]


def test_ollama_describes_an_installed_model(monkeypatch: pytest.MonkeyPatch) -> None:
    shown = model_files.shown(io.BytesIO(gguf()))
    responses = {"tags": {"models": [{"name": "small:latest", "size": 7}]}, "show": shown}
    monkeypatch.setattr(model_files.api, "read", lambda url, body=None: responses[url.rpartition("/")[2]])
    assert model_files.measure({"ollama": "small"}) == {"bytes": 7, "shown": {**shown, "tensors": None}}
    assert model_files.measure({"ollama": "missing"}) == {}


def test_the_plan_names_the_artifacts_of_the_role() -> None:
    models = [{"name": "a:1", "sha256": "0"}, {"name": "b:2", "files": {"w/model.safetensors": "0"}}]
    host = Host("a", roles=("ollama",), values={"ollama_models": models})
    planned = workload.plan(Inventory(), host)["model_servers"]["ollama"]["models"]
    files = Role("ollama", {"ollama_models": models}).value("__ollama_files")
    assert [model["artifacts"] for model in planned] == [[f"model-{file['name']}"] for file in files]


def test_a_damaged_file_has_no_size(tmp_path: Path) -> None:
    for content, known in ((gguf(), True), (gguf()[:-3], False), (gguf()[:24] + b"\xff" * 8, False)):
        (tmp_path / "model").write_bytes(content)
        assert bool(model_files.measure({"path": tmp_path})) is known


def test_each_further_model_has_a_pool(tmp_path: Path, needs: dict[str, Any]) -> None:
    files = shared(3, platform_shared_hosts=True)
    files.variables |= {"celery_inference_backend": "http", "celery_inference_model": "small"}
    files.variables["ollama_models"] += [{**files.variables["ollama_models"][0], "name": "second"}]
    files.write(tmp_path)
    inventory = collected(tmp_path)
    # 4 slots, 1 spare process and the main process
    assert workload.plan(inventory, inventory.hosts["node-1"])["workload_mb"] == {"model pools": 6 * 64}


def test_applications_count_with_their_stores() -> None:
    def service(mode: str, reservation: int, limit: int) -> dict[str, Any]:
        amounts = {"reservations": {"memory_bytes": reservation * MIB}, "limits": {"memory_bytes": limit * MIB}}
        return {"swarm": {"mode": mode, "replicas": 4, **amounts}}

    redis = {"arguments": ["--maxmemory", "1gb"]}
    shop = {"name": "shop", "state": "present", "settings": {}, "stores": {"redis": redis, "postgresql": {}}}
    shop["services"] = [service("replicated", 100, 900), service("global", 0, 50), service("job", 800, 0)]
    roles = ("application_redis", "application_postgresql", "application_proxy")
    hosts = {name: Host(name, ("agents",), roles) for name in "ab"}
    found = workload.plan(Inventory(hosts, {"agents": list(hosts)}, applications=[shop]), hosts["a"])
    assert found["containers_mb"] == 250
    assert found["workload_mb"] == dict(zip(roles, (1304, 8, 32), strict=True))


@pytest.mark.parametrize("role", ["ollama", "llama_server"])
def test_a_model_server_leaves_the_stores_their_memory(role: str) -> None:
    def limit(groups: tuple[str, ...], **values: int) -> int:
        return int(
            Role(role, {"group_names": list(groups), "gateway_engine": "envoy_gateway", **values}).value(
                f"{role}_memory_max_percent"
            )
        )

    assert (limit((role,)), limit(GROUPS), limit(GROUPS, redis_memory_percent=24)) == (100, 70, 50)
