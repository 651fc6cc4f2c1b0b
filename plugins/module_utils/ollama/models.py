# Apache License 2.0 (see LICENSE)
"""Which models a server of Ollama lacks. No input or output here."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

#: Beside a model's file, memory is needed for what is being talked about, and for the host itself.
SHARE_OF_MEMORY = 0.8
#: A definition has these only if they are set, so that existing models are not created again.
OPTIONAL = ("quantize", "template", "renderer", "parser")


def full_name(name: str) -> str:
    """As the server lists it."""
    return name if ":" in name else f"{name}:latest"


def definition(model: Mapping[str, Any]) -> dict[str, Any]:
    """What makes a model what it is, wherever its file lies."""
    return {
        "sha256": model["sha256"].lower(),
        **{key: model[key] for key in OPTIONAL if model.get(key)},
        "parameters": model.get("parameters") or {},
        "system": model.get("system") or "",
    }


def due(
    wanted: Iterable[Mapping[str, Any]], made: Mapping[str, Mapping[str, Any]], digests: Mapping[str, str]
) -> list[str]:
    """Models to make: new ones, those that are defined otherwise now, and those that somebody has changed or removed.

    `made` has, by name, the definition and the digest that were noted when a model was made; `digests` what the server has.
    """
    missing = []
    for model in wanted:
        former = made.get(model["name"], {})
        digest = digests.get(full_name(model["name"]))
        if former.get("definition") != definition(model) or digest is None or former.get("digest") != digest:
            missing.append(model["name"])
    return missing


def request(model: Mapping[str, Any], checksums: Mapping[str, str]) -> dict[str, Any]:
    """The call that makes it of files that the server has."""
    about = definition(model)
    files = {name: f"sha256:{checksum}" for name, checksum in checksums.items()}
    body = {"model": model["name"], "files": files, "stream": False}
    return body | {key: about[key] for key in (*OPTIONAL, "parameters", "system") if about.get(key)}


def too_large(name: str, file_bytes: int, memory_bytes: int) -> str:
    """The error if the model cannot run in this much RAM and GPU memory. Otherwise empty."""
    if file_bytes <= memory_bytes * SHARE_OF_MEMORY:
        return ""
    return (
        f"The model {name} ({file_bytes / 2**30:.1f} GiB) does not fit in the host's memory "
        f"({memory_bytes / 2**30:.1f} GiB). Use a model with fewer parameters or a smaller quantization, or "
        "add memory."
    )
