# Apache License 2.0 (see LICENSE)
"""Reads from the API of the local Ollama server."""

from __future__ import annotations

import json
from typing import Any

from ..common.http_api import send

TIMEOUT_SECONDS = 60


def read(url: str, body: dict[str, Any] | None = None) -> dict[str, Any]:
    """Raises OSError if the server does not respond or returns an error, and ValueError if the response is not JSON."""
    result: dict[str, Any] = json.loads(send(url, "POST" if body else "GET", body, timeout=TIMEOUT_SECONDS).content)
    return result
