# Apache License 2.0 (see LICENSE)
"""Computes how many parallel requests fit into memory. Pure functions.

Ollama allocates a full context for each slot when it loads a model. The formulas follow GraphSize in its fs/ggml/ggml.go, with the default
f16 KV cache. They overestimate models with sliding-window attention.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

MIB = 2**20
#: Ollama's server/sched.go runs these architectures with one slot, whatever OLLAMA_NUM_PARALLEL says.
SERIAL_FAMILIES = frozenset(
    {
        *("mllama", "qwen3vl", "qwen3vlmoe", "qwen35", "qwen35moe", "qwen3next"),
        *("lfm2", "lfm2moe", "nemotron_h", "nemotron_h_moe", "nemotron_h_omni"),
    }
)
DEFAULT_BATCH = 512
#: The runner process of each model, apart from its weights and buffers.
RUNNER_BYTES = 128 * MIB
#: Each GPU keeps this much, and a tenth of its memory, for the driver.
GPU_RESERVE_BYTES = 512 * MIB


@dataclass(frozen=True)
class Model:
    name: str
    generates: bool
    serial: bool
    fixed_bytes: int
    #: 0 if the metadata has no attention layers to compute it from.
    slot_bytes: int


def _parameter(shown: Mapping[str, Any], name: str, default: int) -> int:
    found = re.search(rf"^{name}\s+(\d+)\s*$", shown.get("parameters") or "", re.MULTILINE)
    return int(found.group(1)) if found else default


def lacks_arrays(shown: Mapping[str, Any]) -> bool:
    """Whether the response omits per-layer head counts, which /api/show returns only with `verbose`."""
    return any(".attention.head_count" in key and not value for key, value in (shown.get("model_info") or {}).items())


def describe(name: str, shown: Mapping[str, Any], weights_bytes: int, context_length: int) -> Model:
    """The memory that a model needs, from the response of /api/show and its size in /api/tags."""
    info = shown.get("model_info") or {}
    architecture = info.get("general.architecture", "")

    def number(key: str, default: int = 0) -> int:
        value = info.get(f"{architecture}.{key}") or default
        return int(max(value) if isinstance(value, list) else value)

    context = _parameter(shown, "num_ctx", context_length)
    context = min(context, number("context_length", context))
    batch = min(_parameter(shown, "num_batch", DEFAULT_BATCH), context)
    embedding, heads = number("embedding_length"), number("attention.head_count")
    head_length = embedding // heads if heads else 0
    key_and_value = number("attention.key_length", head_length) + number("attention.value_length", head_length)
    kv_heads = info.get(f"{architecture}.attention.head_count_kv") or heads
    layers = kv_heads if isinstance(kv_heads, list) else [kv_heads] * number("block_count")
    kv_cache = 2 * context * key_and_value * sum(layers)
    state, inner = number("ssm.state_size"), number("ssm.inner_size")
    convolution = max(number("ssm.conv_kernel") - 1, 0) * (inner + 2 * number("ssm.group_count") * state)
    recurrent = 4 * (convolution + state * inner) * len(layers)
    attention_graph = 4 * batch * context * (1 + heads)
    shapes = [tensor["shape"] for tensor in shown.get("tensors") or [] if tensor["name"] == "token_embd.weight"]
    vocabulary = number("vocab_size", max(shapes[0]) if shapes else 0)
    return Model(
        name=name,
        generates="completion" in (shown.get("capabilities") or []),
        serial=(shown.get("details") or {}).get("family") in SERIAL_FAMILIES,
        fixed_bytes=weights_bytes + RUNNER_BYTES + 4 * batch * (embedding + vocabulary),
        slot_bytes=kv_cache + recurrent + attention_graph if kv_cache else 0,
    )


def available_bytes(host_share_bytes: int, vram_bytes: Sequence[int], allow_cpu: bool) -> int:
    """The memory for all models. `vram_bytes` has an entry for each GPU, which is 0 if its memory is unknown."""
    usable = sum(max(size * 9 // 10 - GPU_RESERVE_BYTES, 0) for size in vram_bytes)
    if not vram_bytes or (allow_cpu and not usable):
        return host_share_bytes
    return min(usable, host_share_bytes) if allow_cpu else usable


def default_maximum(vram_bytes: Sequence[int]) -> int:
    """On a CPU, more than four slots make each response slower without raising the throughput (docs/understand/results.md)."""
    return 16 if any(vram_bytes) else 4


def parallel(models: Sequence[Model], memory_bytes: int, maximum: int) -> tuple[int, str]:
    """The number of slots with which all models stay loaded, and the reason for that number."""
    generating = [model for model in models if model.generates]
    if not generating:
        return 1, "Ollama runs embedding models with one slot."
    for model in generating:
        if model.serial:
            return 1, f"Ollama runs the architecture of {model.name} with one slot."
        if not model.slot_bytes:
            return 1, f"The metadata of {model.name} does not give the size of its KV cache."
    fixed = sum(model.fixed_bytes + (0 if model.generates else model.slot_bytes) for model in models)
    slot = sum(model.slot_bytes for model in generating)
    reason = f"The models need {fixed // MIB} MiB plus {slot // MIB} MiB per slot, of {memory_bytes // MIB} MiB."
    return max(1, min(maximum, (memory_bytes - fixed) // slot)), reason


def shortfall(models: Sequence[Model], memory_bytes: int) -> str:
    """A warning if the models do not fit together even with one slot. Otherwise empty."""
    needed = sum(model.fixed_bytes + model.slot_bytes for model in models)
    if needed <= memory_bytes or not memory_bytes:
        return ""
    return (
        f"The models need {needed // MIB} MiB with one slot, but have {memory_bytes // MIB} MiB. Ollama may unload one model for "
        "another, or run a part on the CPU. Put the models on different hosts (docs/run/models.md#several-models), or use smaller ones."
    )
