# Apache License 2.0 (see LICENSE)
"""The plugins' client for JSON APIs."""

from __future__ import annotations

import json
import ssl
from email.message import Message
from typing import Any, NamedTuple

from ansible.module_utils.urls import Request

# Saves loading the system's certificates for a plain HTTP request. It trusts no CA, so a redirect to HTTPS fails.
WITHOUT_TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)


class Response(NamedTuple):
    status: int
    headers: Message
    content: bytes

    def json(self) -> Any:
        return json.loads(self.content) if self.content.strip() else None


def send(url: str, method: str = "GET", body: object = None, **options: Any) -> Response:
    """Sends `body` as JSON, or unchanged if it is bytes, and uses no proxy. `options` are those of Ansible's `Request.open`.

    Raises HTTPError for an error status, and another OSError or an HTTPException if the connection fails.
    """
    data = body if body is None or isinstance(body, bytes) else json.dumps(body).encode()
    options.setdefault("context", None if url.lower().startswith("https:") else WITHOUT_TLS)
    client = Request(headers={"Content-Type": "application/json"}, use_proxy=False)
    with client.open(method, url, data=data, **options) as response:
        return Response(response.status, response.headers, response.read())
