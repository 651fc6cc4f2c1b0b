"""Embeddings through Ollama's own API."""

from __future__ import annotations

import functools
import math
import time
from collections.abc import Sequence
from typing import Any

from sutazai_runtime.clients import model_call
from sutazai_runtime.clients.models.client import ModelClient, checked_vectors
from sutazai_runtime.clients.models.uncased import normalized
from sutazai_runtime.core.errors import Refused, TooLong, Unavailable

Embedded = tuple[list[list[float]], int]
# A vocabulary without accents turns each of these words into the unknown token, so that both get the same vector.
PROBE = ("Zürich", "Málaga")
SAME_VECTOR_DISTANCE = 1e-3
# An operator can install another model under the same name.
PROBE_SECONDS = 300.0
# The search for the longest prefix that fits stops within this fraction of its length.
PREFIX_TOLERANCE = 0.02
# Ollama returns these with status 400 if the model's process has crashed.
CRASHED = (
    "do embedding request",
    "error reading embed response",
    "unexpected server status",
    "health resp",
    "runner process",
    "server not responding",
    "connection refused",
)


class OllamaEmbeddings(ModelClient):
    def embed(self, texts: Sequence[str], model: str = "", dimensions: int = 0) -> Embedded:
        """Truncates a text that exceeds the model's context length."""
        model = model or self.embedding_model
        return model_call.counted(*self._fitted(self._prepared(texts, model), model, dimensions))

    def _fitted(self, texts: Sequence[str], model: str, dimensions: int) -> Embedded:
        try:
            return self._vectors(texts, model, dimensions)
        except TooLong:
            # Ollama truncates the tokens, decodes them and encodes that text again, which can yield more tokens.
            if len(texts) == 1:
                return self._longest_prefix(texts[0], model, dimensions)
        results = [self._truncated(text, model, dimensions) for text in texts]
        return [vectors[0] for vectors, _tokens in results], sum(tokens for _vectors, tokens in results)

    def embed_whole(self, texts: Sequence[str]) -> Embedded:
        """Raises TooLong if a text exceeds the model's context length."""
        model = self.embedding_model
        return model_call.counted(*self._vectors(self._prepared(texts, model), model, truncate=False))

    def embed_unscaled(self, texts: Sequence[str], model: str = "") -> Embedded:
        """An application compares these with vectors that it has stored, so nothing is changed. Ollama counts no tokens here."""
        bodies = ({"model": model or self.embedding_model, "prompt": text} for text in texts)
        return [
            self._read("/api/embeddings", body, lambda found: [*map(float, found["embedding"])]) for body in bodies
        ], 0

    def _truncated(self, text: str, model: str, dimensions: int) -> Embedded:
        try:
            return self._vectors([text], model, dimensions)
        except TooLong:
            return self._longest_prefix(text, model, dimensions)

    def _longest_prefix(self, text: str, model: str, dimensions: int) -> Embedded:
        """A binary search, because Ollama has no API that counts tokens."""
        fits, too_long, best = 0, len(text), None
        while too_long - fits > max(1, fits * PREFIX_TOLERANCE):
            middle = (fits + too_long) // 2
            try:
                best, fits = self._vectors([text[:middle]], model, dimensions, truncate=False), middle
            except TooLong:
                too_long = middle
        if best is None:
            raise Refused(f"the context length of the model {model} is too small for any text")
        return best

    def _prepared(self, texts: Sequence[str], model: str) -> Sequence[str]:
        changed = [normalized(text) for text in texts]
        return changed if changed != list(texts) and self._lacks_accents(model) else texts

    @functools.cached_property
    def _probed(self) -> dict[str, tuple[bool, float]]:
        """Each model's result of the probe, and when it expires."""
        return {}

    def _lacks_accents(self, model: str) -> bool:
        lacks, expiry = self._probed.get(model, (False, -math.inf))
        if time.monotonic() >= expiry:
            vectors, _tokens = self._vectors(PROBE, model)
            lacks = math.dist(*vectors) < SAME_VECTOR_DISTANCE
            self._probed[model] = lacks, time.monotonic() + PROBE_SECONDS
        return lacks

    def _vectors(self, texts: Sequence[str], model: str, dimensions: int = 0, truncate: bool = True) -> Embedded:
        def found(said: Any) -> Embedded:
            pairs = zip(texts, said["embeddings"], strict=True)
            vectors = [list(map(float, vector)) for _text, vector in pairs]
            return checked_vectors(vectors, dimensions), int(said.get("prompt_eval_count", 0))

        body: dict[str, Any] = {"model": model, "input": list(texts), "truncate": truncate}
        try:
            return self._read("/api/embed", body | ({"dimensions": dimensions} if dimensions else {}), found)
        except Refused as error:
            if any(phrase in str(error) for phrase in CRASHED):
                raise Unavailable(str(error)) from error
            raise
