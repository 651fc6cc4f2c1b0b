"""A client for Alertmanager's API."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send

TIMEOUT_SECONDS = 5
ARGUMENTS: dict[str, dict[str, Any]] = {
    "urls": {"type": "list", "elements": "str", "required": True},
    "ca_file": {"type": "path", "required": True},
    "cert_file": {"type": "path", "required": True},
    "key_file": {"type": "path", "required": True, "no_log": False},
}


class Alertmanager:
    def __init__(self, url: str, parameters: Mapping[str, Any]) -> None:
        self.url = url
        self.options = {
            "ca_path": parameters["ca_file"],
            "client_cert": parameters["cert_file"],
            "client_key": parameters["key_file"],
            "timeout": TIMEOUT_SECONDS,
        }

    def text(self, path: str) -> str:
        return send(f"{self.url}/{path}", **self.options).content.decode()

    def api(self, path: str, method: str = "GET", body: object = None) -> Any:
        return send(f"{self.url}/api/v2/{path}", method, body, **self.options).json()
