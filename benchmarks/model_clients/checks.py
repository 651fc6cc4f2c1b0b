"""Checks of the clients' results against plain HTTP requests."""

from __future__ import annotations

import json
import math
import ssl
import urllib.request
from collections.abc import Callable
from typing import Any

from benchmarks.model_clients.install import SCRIPTS

WORKS = "works"
TASK = json.loads((SCRIPTS / "task.json").read_text(encoding="utf-8"))
CITIES, TEXTS = TASK["cities"], TASK["texts"]
CHAT = {"messages": [{"role": "user", "content": TASK["question"]}], "max_tokens": TASK["tokens"]}


class Checker:
    def __init__(self, variables: dict[str, str]) -> None:
        self._variables = variables
        self._text = self._post("chat/completions", CHAT)["choices"][0]["message"]["content"]
        self._vectors = [self._post("embeddings", {"input": text})["data"][0]["embedding"] for text in TEXTS]

    def _post(self, route: str, body: dict[str, Any]) -> Any:
        request = urllib.request.Request(  # noqa: S310 (the lab's HTTPS address)
            f"{self._variables['OPENAI_BASE_URL']}/{route}",
            json.dumps({"model": "default", **body}).encode(),
            {"Authorization": f"Bearer {self._variables['OPENAI_API_KEY']}", "Content-Type": "application/json"},
        )
        tls = ssl.create_default_context(cafile=self._variables["SSL_CERT_FILE"])
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=tls))
        with opener.open(request, timeout=120) as response:
            return json.load(response)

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
