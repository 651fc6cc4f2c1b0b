"""The lock: a Consul key that its holder renews with check-and-set.

A Consul session is not used, because Consul also invalidates a session early, for example when an agent leaves.
"""

from __future__ import annotations

import base64
import dataclasses
import http.client
import json
import urllib.error
import urllib.request
import uuid
from pathlib import Path
from typing import Any

from .decisions import Record
from .settings import Settings

#: What a request to Consul or to the other host can raise.
FAILURES = (OSError, ValueError, http.client.HTTPException)
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))


class Lock:
    def __init__(self, settings: Settings) -> None:
        self.settings = settings

    def request(self, method: str, query: str, body: bytes | None = None) -> Any:
        token = Path(self.settings.token_file).read_text(encoding="utf-8").strip()  # read again, because tokens rotate
        url = f"{self.settings.consul_url}/v1/kv/{self.settings.consul_key}?{query}"
        request = urllib.request.Request(url, body, {"X-Consul-Token": token}, method=method)  # noqa: S310 - the role sets the URL
        with DIRECT.open(request, timeout=max(2, self.settings.lease_seconds / 4)) as response:
            return json.load(response)

    def read(self) -> tuple[Record | None, int]:
        """The record and its index."""
        try:
            (entry,) = self.request("GET", "consistent")
        except urllib.error.HTTPError as error:
            error.close()
            if error.code == 404:
                return None, 0
            raise
        return Record(**json.loads(base64.b64decode(entry["Value"]))), entry["ModifyIndex"]

    def write(self, record: Record, index: int) -> bool:
        """False if the key has changed since `index`."""
        value = dataclasses.asdict(record) | {"renewal": uuid.uuid4().hex}
        return self.request("PUT", f"cas={index}", json.dumps(value).encode()) is True

    def delete(self, index: int) -> bool:
        return self.request("DELETE", f"cas={index}") is True
