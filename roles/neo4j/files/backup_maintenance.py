# Managed by Ansible (sutazai.platform.neo4j).
"""Keeps Neo4j in Consul's maintenance mode while a backup stops the server.

backup_maintenance.py URL TOKEN_FILE SERVICE enable|disable
"""

from __future__ import annotations

import json
import sys
import time
import urllib.parse
import urllib.request
from pathlib import Path
from typing import Any

REASON = "A backup has stopped Neo4j"
START_SECONDS = 180


class Maintenance:
    """Leaves a maintenance mode with any other reason unchanged."""

    def __init__(self, url: str, token: str, service: str) -> None:
        self.url, self.token, self.service = url, token, service

    def request(self, method: str, path: str) -> Any:
        headers = {"X-Consul-Token": self.token}
        request = urllib.request.Request(f"{self.url}/v1/agent/{path}", method=method, headers=headers)  # noqa: S310 the role sets the URL
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=10) as response:
            return json.loads(response.read() or "null")

    def enable(self) -> None:
        """Consul keeps the reason of a maintenance mode that is already enabled."""
        self.request("PUT", f"service/maintenance/{self.service}?enable=true&reason={urllib.parse.quote(REASON)}")

    def disable(self, wait_seconds: float = START_SECONDS) -> None:
        """Waits for Neo4j's health checks, so that only a start that takes too long raises an alert."""
        deadline = time.monotonic() + wait_seconds
        while True:
            checks = self.request("GET", "checks")
            if checks.pop(f"_service_maintenance:{self.service}", {}).get("Notes") != REASON:
                return
            healthy = all(
                check["Status"] == "passing" for check in checks.values() if check["ServiceID"] == self.service
            )
            if healthy or time.monotonic() >= deadline:
                self.request("PUT", f"service/maintenance/{self.service}?enable=false")
                return
            time.sleep(1)


if __name__ == "__main__":
    url, token_file, service, action = sys.argv[1:]
    maintenance = Maintenance(url, Path(token_file).read_text(encoding="utf-8").strip(), service)
    if action == "enable":
        maintenance.enable()
    else:
        maintenance.disable()
