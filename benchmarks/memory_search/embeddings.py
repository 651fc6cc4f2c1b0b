"""Writes the benchmark's vectors and their exact nearest neighbours: `embeddings.py DIRECTORY PASSAGES QUERIES LIMIT`.

It runs in an environment of its own, which has NumPy and ONNX Runtime.
"""

from __future__ import annotations

import json
import random
import re
import sys
from pathlib import Path
from pydoc_data.topics import topics
from typing import Any

import numpy as np
import onnxruntime
from huggingface_hub import hf_hub_download
from tokenizers import Tokenizer

MODEL = "Xenova/all-MiniLM-L6-v2"
REVISION = "751bff37182d3f1213fa05d7196b954e230abad9"
#: The number of passages that are real embeddings. Further passages are mixtures of these.
REAL = 1_000
#: The length of the noise that is added to a mixture of length 1.
NOISE = 0.3


def sentences(count: int) -> list[str]:
    """From Python's language reference, which is part of the standard library."""
    text = " ".join(" ".join(topics.values()).split())
    found = sorted(set(re.findall(r"(?<=\. )[A-Z][^.*=|>]{30,250}\.(?= )", text)))
    return random.Random(0).sample(found, min(count, len(found)))


def normalized(vectors: Any) -> Any:
    return (vectors / np.linalg.norm(vectors, axis=1, keepdims=True)).astype("<f4")


def embed(texts: list[str]) -> Any:
    tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json", revision=REVISION))
    tokenizer.no_padding()
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    model = onnxruntime.InferenceSession(hf_hub_download(MODEL, "onnx/model.onnx", revision=REVISION), options)
    vectors = []
    for text in texts:
        ids = np.array([tokenizer.encode(text).ids], dtype=np.int64)
        given = {"input_ids": ids, "attention_mask": np.ones_like(ids), "token_type_ids": np.zeros_like(ids)}
        vectors.append(model.run(None, given)[0][0].mean(axis=0))
    return normalized(np.array(vectors))


def mixtures(real: Any, count: int) -> Any:
    chance = np.random.default_rng(0)
    weight = chance.random((count, 1), dtype=np.float32)
    first, second = chance.integers(len(real), size=(2, count))
    noise = normalized(chance.standard_normal((count, real.shape[1]), dtype=np.float32))
    return normalized(normalized(weight * real[first] + (1 - weight) * real[second]) + NOISE * noise)


def main() -> None:
    directory, (passages, queries, limit) = Path(sys.argv[1]), map(int, sys.argv[2:])
    texts = sentences(queries + min(REAL, passages // 4))
    wanted, real = np.split(embed(texts), [queries])
    stored = np.concatenate([real, mixtures(real, passages - len(real))])
    stored.tofile(directory / "vectors")
    nearest = np.argsort(-(wanted @ stored.T), axis=1)[:, :limit]
    about = {"texts": texts[queries:], "queries": wanted.tolist(), "nearest": nearest.tolist()}
    (directory / "about.json").write_text(json.dumps(about), encoding="utf-8")


if __name__ == "__main__":
    main()
