# Apache License 2.0 (see LICENSE)
"""Sizes a worker pool so that it keeps the model servers' slots busy. Pure functions."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from typing import Any

#: Resident memory of a worker process that waits for a model.
PROCESS_BYTES = 64 * 2**20
#: The queue of the default model.
INFERENCE = "inference"


def total(responses: Sequence[str]) -> int:
    """The slots of all hosts, from their responses to /guard/slots. A host without a valid response counts as the average of the others."""
    known = [int(response) for response in responses if response.strip().isdecimal()]
    return math.ceil(sum(known) * len(responses) / len(known)) if known else 0


def follow(pool: Mapping[str, Any], slots: Mapping[str, Any], worker_hosts: int) -> Mapping[str, Any]:
    """The pool with its concurrency raised to this host's share of the slots. The filter celery_plan documents the keys of `slots`."""
    if not pool.get("follow_model_slots") or not slots:
        return pool
    count = int(slots["total"]) or total(slots["responses"])
    # One more task than slots, so that a slot is not idle while a worker stores a result and fetches the next task.
    wanted = math.ceil(count / worker_hosts) + 1 if count else int(slots["deployed"].get(pool["name"]) or 0)
    least = int(pool.get("concurrency", 1))
    most = int(pool.get("concurrency_max", least))
    # The autoscaler reports an error for a pool that has a rule but no range.
    headroom = 1 if most > least else 0
    wanted = min(wanted, int(slots["maximum"]))
    if limit := int(pool.get("memory_max_bytes", 0)):
        processes = limit // (int(pool.get("memory_per_child_bytes", 0)) or PROCESS_BYTES)
        wanted = min(wanted, processes - 1 - headroom)  # the main process counts too
    if wanted <= least:
        return pool
    return {**pool, "concurrency": wanted, "concurrency_max": max(most, wanted + headroom)}


def pools(pool: Mapping[str, Any], slots: Mapping[str, Any], worker_hosts: int) -> list[Mapping[str, Any]]:
    """The sized pool. For the pool of the default model, also a copy of fixed size for each other model."""
    models, others, queues = slots.get("models", []) if INFERENCE in pool["queues"] else [], [], list(pool["queues"])
    for model in models:
        by_url, urls = slots.get("by_url"), model["slot_urls"]
        responses = [by_url.get(url, "") for url in urls] if by_url else [""] * len(urls)  # preflight has no responses
        if not model["has_pool"]:
            queues += [model["queue"]] if model["queue"] else []
            if model["slots"] or model["server"] or model["addresses"]:
                slots = {**slots, "total": int(slots["total"]) or model["slots"], "responses": responses}
            continue
        # Ollama computes embeddings with one slot.
        count = model["slots"] or (len(responses) if model["kind"] == "embedding" else 0)
        own = {"name": f"model-{model['slug']}", "queues": [model["queue"]], "follow_model_slots": True}
        # Memory tasks also wait for their store.
        for_memory = int(pool.get("concurrency_max", 0)) // 2 if model["embeds_by_default"] else 0
        least = max(int(pool.get("concurrency", 1)), for_memory)
        fixed = {**pool, **own, "concurrency": least, "concurrency_max": least}
        others.append(follow(fixed, {**slots, "total": count, "responses": responses}, worker_hosts))
    return [{**follow(pool, slots, worker_hosts), "queues": queues}, *others]
