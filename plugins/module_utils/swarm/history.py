"""Keeps what an application's last release replaced, in a Swarm config.

A service's own PreviousSpec cannot serve for a rollback, because each scaling step overwrites it.
"""

from __future__ import annotations

import base64
import json
import zlib
from collections.abc import Iterable, Mapping
from typing import Any

from .managed import Cluster, Json

LABEL = "sutazai.release"


def _content(config: Json) -> dict[str, Any]:
    return dict(json.loads(zlib.decompress(base64.b64decode(config["Spec"]["Data"]))))


def _owner(config: Json) -> str:
    return str((config["Spec"].get("Labels") or {}).get(LABEL, ""))


def specifications(configs: Iterable[Json]) -> list[Json]:
    """What the rollbacks of all applications would deploy."""
    return [spec for each in configs if _owner(each) for spec in _content(each)["before"].values() if spec]


class History:
    """`last["before"]` has the earlier specification of each changed service, or None for a new service."""

    def __init__(self, cluster: Cluster, name: str) -> None:
        self.engine, self.name = cluster.engine, name
        own = [each for each in cluster.files["configs"] if _owner(each) == name]
        self._ids = [each["ID"] for each in own]
        self.last: dict[str, Any] = max(map(_content, own), key=lambda each: each["number"], default={})

    @property
    def unfinished(self) -> dict[str, Json | None]:
        return {} if self.last.get("finished", True) else dict(self.last["before"])

    def start(self, before: Mapping[str, Json | None], links: Json, fingerprints: set[str]) -> None:
        """After a failed or interrupted release, a rollback still returns to the last successful one."""
        setup = sorted(fingerprints.union(self.last["setup"] if self.unfinished else ()))
        self._save({"before": {**before, **self.unfinished}, "links": links, "setup": setup, "finished": False})

    def finish(self) -> None:
        if self.unfinished:
            self._save({**self.last, "finished": True})

    def delete(self) -> None:
        while self._ids:
            self.engine.request("DELETE", f"/configs/{self._ids.pop()}")
        self.last = {}

    def _save(self, record: dict[str, Any]) -> None:
        """A config's data cannot change, so a new config replaces the old one."""
        record["number"] = self.last.get("number", 0) + 1
        data = base64.b64encode(zlib.compress(json.dumps(record).encode())).decode()
        spec = {"Name": f"{self.name}.release.{record['number']}", "Labels": {LABEL: self.name}, "Data": data}
        created = self.engine.request("POST", "/configs/create", spec)
        self.delete()
        self._ids, self.last = [created["ID"]], record
