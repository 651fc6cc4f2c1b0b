"""The Docker Engine API client.

Docker's own Python package is not used: it rebuilds a service from the fields that it knows and drops those that a newer daemon has added.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import urlencode

from sutazai_runtime.clients.http import TIMEOUT_SECONDS, Answer, Api, Refused, Unreachable

#: Docker 20.10, which added `services?status` and `stats?one-shot`.
OLDEST_VERSION = (1, 41)
Filters = Mapping[str, Sequence[str]]


class Docker:
    """The Docker daemon on this host."""

    def __init__(self, socket_path: str, timeout: float = TIMEOUT_SECONDS) -> None:
        self.api = Api(f"unix://{socket_path}", timeout=timeout)
        self._version = ""

    def version(self) -> str:
        """The daemon's newest API version. An older version would hide fields, which a service update would then drop."""
        if version := self._version:
            return version
        document = self._checked(self.api.request("GET", "/version"), "/version").data
        version = str(document["ApiVersion"])
        if tuple(int(part) for part in version.split(".")) < OLDEST_VERSION:
            raise Refused(400, f"The Docker API version is {version}, which is too old. Install Docker 20.10 or newer.")
        self._version = version
        return version

    def request(self, method: str, path: str, body: Any = None) -> Answer:
        data = None if body is None else json.dumps(body).encode()
        try:
            answer = self.api.request(method, f"/v{self.version()}{path}", data)
        except Unreachable:
            self._version = ""  # the daemon may come back as another version
            raise
        if answer.status == 400:
            self._version = ""  # this is how a daemon rejects an API version
        return self._checked(answer, path)

    @staticmethod
    def _checked(answer: Answer, path: str) -> Answer:
        if answer.ok:
            return answer
        try:
            message = answer.data["message"]
        except (Refused, KeyError, TypeError):
            message = answer.text
        raise Refused(answer.status, f"Docker returned {answer.status} for {path.partition('?')[0]}: {message[:300]}")

    def list_containers(self, filters: Filters) -> list[dict[str, Any]]:
        return list(self.request("GET", f"/containers/json?{_query(filters)}").data)

    def list_services(self, filters: Filters) -> list[dict[str, Any]]:
        return list(self.request("GET", f"/services?{_query(filters)}").data)

    def list_tasks(self, filters: Filters) -> list[dict[str, Any]]:
        return list(self.request("GET", f"/tasks?{_query(filters)}").data)

    def events(self, filters: Filters) -> Iterator[str]:
        """An empty line once the subscription is open, then one line for each event."""
        return self.api.stream(f"/v{self.version()}/events?{_query(filters)}")


def _query(filters: Filters) -> str:
    return urlencode({"filters": json.dumps(filters)})
