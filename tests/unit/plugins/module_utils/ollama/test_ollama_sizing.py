"""The number of slots that fits into memory, from responses in the format of Ollama's /api/show."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.common import budget
from ansible_collections.sutazai.platform.plugins.module_utils.ollama import sizing

MIB, GIB = 2**20, 2**30
SMOLLM2 = {
    "attention.head_count": 9,
    "attention.head_count_kv": 3,
    "block_count": 30,
    "context_length": 8192,
    "embedding_length": 576,
    "vocab_size": 49152,
}
#: At 4096 tokens. Ollama 0.24 logs this KV cache size for the model.
KV_CACHE, GRAPH = 90 * MIB, 80 * MIB


def shown(family: str = "llama", parameters: str = "", capability: str = "completion", **info: Any) -> dict[str, Any]:
    values = {f"{family}.{key}": value for key, value in (SMOLLM2 | info).items()}
    return {
        "parameters": parameters,
        "details": {"family": family},
        "capabilities": [capability],
        "model_info": {"general.architecture": family, **values},
    }


def model(**changes: Any) -> sizing.Model:
    return sizing.describe("small", shown(**changes), 140 * MIB, 4096)


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, KV_CACHE + GRAPH),
        ({"parameters": 'stop     "x"\nnum_ctx     2048'}, (KV_CACHE + GRAPH) // 2),
        ({"parameters": "num_ctx 131072"}, (KV_CACHE + GRAPH) * 2),  # limited to the trained length
        ({"attention.key_length": 128, "attention.value_length": 128}, 2 * KV_CACHE + GRAPH),
        ({"attention.head_count_kv": [3, 0] * 15}, KV_CACHE // 2 + GRAPH),
    ],
)
def test_a_slot_needs_a_kv_cache_and_a_part_of_the_graph(changes, expected):
    assert model(**changes).slot_bytes == expected


def test_omitted_arrays_are_detected():
    assert sizing.lacks_arrays(shown(**{"attention.head_count_kv": None}))
    assert not sizing.lacks_arrays(shown())


def test_the_result_is_the_largest_number_that_fits_within_the_bounds():
    one = model()
    five = one.fixed_bytes + 5 * one.slot_bytes
    assert [sizing.parallel([one], memory, 16)[0] for memory in (0, five - 1, five, 64 * GIB)] == [1, 4, 5, 16]


def test_each_chat_model_needs_every_slot_and_an_embedding_model_needs_one():
    chat, embedding = model(), model(capability="embedding")
    memory = 2 * chat.fixed_bytes + 8 * chat.slot_bytes
    assert sizing.parallel([chat, chat], memory, 16)[0] == 4
    assert sizing.parallel([embedding, chat], memory, 16)[0] == 7


@pytest.mark.parametrize(
    "models",
    [[model(), model(family="qwen3vl")], [model(capability="embedding")], [model(**{"attention.head_count": 0})]],
)
def test_serial_embedding_and_unknown_models_get_one_slot(models):
    assert sizing.parallel(models, 64 * GIB, 16)[0] == 1


@pytest.mark.parametrize(
    ("vram", "allow_cpu", "expected"),
    [
        ([], False, 4 * GIB),
        ([10 * GIB, 10 * GIB], False, 17 * GIB),
        ([10 * GIB], True, 4 * GIB),
        ([0], False, 0),
        ([0], True, 4 * GIB),
    ],
)
def test_a_gpu_host_is_sized_from_its_vram(vram, allow_cpu, expected):
    assert sizing.available_bytes(4 * GIB, vram, allow_cpu) == expected


def test_ollama_gets_only_its_share_of_a_shared_host():
    assert budget.memory_percent("ollama", ["ollama"], alone_percent=80) == 80
    assert 1 <= budget.memory_percent("ollama", ["ollama", "redis", "rabbitmq", "agents"], alone_percent=80) < 50


def test_models_that_do_not_fit_together_are_reported():
    models = [sizing.Model(name, True, False, 30 * 2**30, 2**30) for name in ("first", "second")]
    assert "need 63488 MiB with one slot, but have 43008 MiB" in sizing.shortfall(models, 42 * 2**30)
    assert sizing.shortfall(models[:1], 42 * 2**30) == ""


def test_only_a_host_with_a_gpu_gets_more_than_four_slots_by_default():
    assert [sizing.default_maximum(vram) for vram in ([], [0], [24 * 2**30])] == [4, 4, 16]
