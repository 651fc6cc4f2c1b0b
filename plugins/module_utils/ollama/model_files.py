"""Reads the size and the GGUF metadata of a model's file, without its weights.

The format is described in https://github.com/ggml-org/ggml/blob/master/docs/gguf.md.
"""

from __future__ import annotations

import http.client
import struct
from collections.abc import Mapping
from pathlib import Path
from typing import IO, Any

from ansible.module_utils.urls import ConnectionError as UrlsConnectionError
from ansible.module_utils.urls import open_url

from ..bundle.download import environment, proxy_environment
from . import api, sizing
from .models import full_name

SCALARS = {0: "B", 1: "b", 2: "H", 3: "h", 4: "I", 5: "i", 6: "f", 7: "?", 10: "Q", 11: "q", 12: "d"}
STRING, ARRAY, LENGTH = 8, 9, 10
HEADER_LIMIT_BYTES = 64 * sizing.MIB
OLLAMA_URL = "http://127.0.0.1:11434"
ERRORS = (OSError, ValueError, KeyError, struct.error, http.client.HTTPException, UrlsConnectionError)

#: The keys `bytes` and `shown`, which has the format of Ollama's /api/show. Empty if the size is unknown.
Part = dict[str, Any]


class _Header:
    def __init__(self, stream: IO[bytes]) -> None:
        self.stream, self.left = stream, HEADER_LIMIT_BYTES

    def read(self, size: int) -> bytes:
        self.left -= size
        if self.left < 0 or len(data := self.stream.read(size)) < size:
            raise ValueError("The GGUF header is damaged.")
        return data

    def value(self, kind: int) -> Any:
        if kind == STRING:
            return self.read(self.value(LENGTH)).decode(errors="replace")
        if kind == ARRAY:
            inner, count = struct.unpack("<IQ", self.read(12))
            return [self.value(inner) for _index in range(count)]
        return struct.unpack(f"<{SCALARS[kind]}", self.read(struct.calcsize(SCALARS[kind])))[0]


def shown(stream: IO[bytes]) -> dict[str, Any]:
    """Empty for another format than GGUF."""
    if stream.read(4) != b"GGUF":
        return {}
    header = _Header(stream)
    _version, _tensors, count = struct.unpack("<IQQ", header.read(20))
    info = {header.value(STRING): header.value(struct.unpack("<I", header.read(4))[0]) for _index in range(count)}
    family = info["general.architecture"]
    info.setdefault(f"{family}.vocab_size", len(info.get("tokenizer.ggml.tokens", [])))
    return {
        "model_info": {key: value for key, value in info.items() if key.startswith((f"{family}.", "general.arch"))},
        "capabilities": ["embedding" if f"{family}.pooling_type" in info else "completion"],
        "details": {"family": family},
    }


def _of_ollama(name: str) -> Part:
    sizes = {model["name"]: model["size"] for model in api.read(f"{OLLAMA_URL}/api/tags").get("models") or []}
    size, response = sizes[full_name(name)], api.read(f"{OLLAMA_URL}/api/show", {"model": name})
    if sizing.lacks_arrays(response):
        response = api.read(f"{OLLAMA_URL}/api/show", {"model": name, "verbose": True})
    info = {key: value for key, value in response["model_info"].items() if not key.startswith("tokenizer.")}
    kept = {key: response.get(key) for key in ("capabilities", "details", "tensors")}
    return {"bytes": size, "shown": {**kept, "model_info": info}}


def measure(source: Mapping[str, Any]) -> Part:
    """`source` has the name of an installed model in `ollama`, a file or an artifact's directory in `path`, or a `url`."""
    try:
        if source.get("ollama"):
            return _of_ollama(source["ollama"])
        if source.get("path"):
            path = Path(source["path"])
            path = max(path.rglob("*"), key=lambda file: file.stat().st_size) if path.is_dir() else path
            with path.open("rb") as file:
                return {"bytes": path.stat().st_size, "shown": shown(file)}
        with (
            environment(proxy_environment(source["proxy"], source["no_proxy"])),
            open_url(source["url"], timeout=source["timeout_seconds"], http_agent="sutazai.platform") as response,
        ):
            return {"bytes": int(response.headers.get("Content-Length", "")), "shown": shown(response)}
    except ERRORS:
        return {}
