"""Checks of the clients' results against plain HTTP requests."""

from __future__ import annotations

import asyncio
import json
import math
from collections.abc import Callable
from typing import Any

from benchmarks.common.model_client import user
from benchmarks.common.model_lab import ModelLab
from tests.e2e.model_clients.install import SCRIPTS

WORKS = "works"
TASK = json.loads((SCRIPTS / "task.json").read_text(encoding="utf-8"))
CITIES, TEXTS = TASK["cities"], TASK["texts"]


async def references(lab: ModelLab) -> tuple[str, list[list[float]]]:
    """The expected chat output, and the vector of each text."""
    async with lab.edge() as edge:
        reply = await edge.chat(user(TASK["question"]), TASK["tokens"])
        return reply.required().text, [await edge.embed(text) for text in TEXTS]


class Checker:
    def __init__(self, lab: ModelLab) -> None:
        self._text, self._vectors = asyncio.run(references(lab))

    def chat(self, text: str) -> bool:
        return bool(text) and text == self._text

    def stream(self, pieces: list[str]) -> bool:
        return len(list(filter(None, pieces))) > 1 and self.chat("".join(pieces))

    def tools(self, result: dict[str, Any]) -> bool:
        return bool(result["calls"] and set(result["calls"]) <= set(CITIES) and result["text"])

    def structured(self, place: dict[str, str]) -> bool:
        return place in [{"city": city} for city in CITIES]

    def embeddings(self, vectors: list[list[float]]) -> bool:
        """Each vector is much closer to its own text's reference than the references are to each other."""
        limit = math.dist(*self._vectors) / 10
        return [len(each) for each in vectors] == [len(each) for each in self._vectors] and all(
            math.dist(found, expected) < limit for found, expected in zip(vectors, self._vectors, strict=True)
        )


CHECKS: dict[str, Callable[[Checker, Any], bool]] = {
    "chat": Checker.chat,
    "stream": Checker.stream,
    "tools": Checker.tools,
    "structured": Checker.structured,
    "embeddings": Checker.embeddings,
}
