"""Keeps the stages of each image's last build as a cache. The classic builder would keep those of all builds."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from urllib.parse import urlencode

from ..swarm.engine import Engine, EngineRefused
from . import daemon


def repository(built_repository: str) -> str:
    return f"{built_repository}-stages"


def replace(engine: Engine, name: str, service: str, stages: Iterable[str]) -> None:
    """Tags the stages of the image `name`. If its build has failed, the stages of the last successful build stay too."""
    own, final = repository(name.rpartition(":")[0]), daemon.inspect(engine, name).get("Id", "")
    prefix = hashlib.sha256(service.encode()).hexdigest()[:12] + ("" if final else "-failed")
    tags = {f"{prefix}-{stage}": stage for stage in stages if not final.startswith(f"sha256:{stage}")}
    for tag, stage in tags.items():
        unless_gone(engine, "POST", f"{daemon.image_path(stage)}/tag?{urlencode({'repo': own, 'tag': tag})}")
    for image in engine.get("/images/json"):
        for each in image.get("RepoTags") or ():
            if each.startswith(f"{own}:{prefix}-") and each.rpartition(":")[2] not in tags:
                unless_gone(engine, "DELETE", daemon.image_path(each))


def unless_gone(engine: Engine, method: str, path: str) -> None:
    try:
        engine.request(method, path, timeout=600)
    except EngineRefused as error:
        if error.status not in (404, 409):  # 409: a container uses the image, so the next build deletes it
            raise
