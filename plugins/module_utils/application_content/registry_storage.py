"""Deletes built images from a registry host's storage. The registry itself is read-only."""

from __future__ import annotations

import fcntl
import json
import shutil
import subprocess
import time
from collections.abc import Collection, Iterator
from contextlib import contextmanager
from pathlib import Path

from ..common import durable
from .trees import ContentError

#: Another run may have published a newer image, and not deployed it yet.
MINIMUM_AGE_SECONDS = 24 * 3600


@contextmanager
def locked(auth_file: str | Path) -> Iterator[None]:
    """The garbage collector would delete the layers of an unfinished push."""
    with open(auth_file, "rb") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        yield


def _protected(root: Path, check_mode: bool) -> list[str]:
    """The images from before the first clean-up, which an upgrade must not delete without consent."""
    if (path := root / "protected-images").exists():
        return path.read_text().split()
    pattern = "docker/registry/v2/repositories/applications/*/_manifests/revisions/sha256/*"
    digests = sorted(f"sha256:{each.name}" for each in root.glob(pattern))
    if not check_mode:
        durable.write(path, "".join(f"{each}\n" for each in digests))
    return digests


def prune(configuration: Path, repositories: Collection[str], keep: Collection[str], check_mode: bool) -> list[str]:
    """Returns the deleted references. `repositories` start with the registry's name."""
    root = Path(json.loads(configuration.read_bytes())["storage"]["filesystem"]["rootdirectory"])
    deleted = []
    with locked(configuration.with_name("auth.json")):
        kept = {*keep, *_protected(root, check_mode)}
        for repository in sorted(repositories):
            manifests = root / "docker/registry/v2/repositories" / repository.partition("/")[2] / "_manifests"
            tags = {link.parents[1]: link.read_text() for link in manifests.glob("tags/*/current/link")}
            for link in sorted(manifests.glob("revisions/sha256/*/link")):
                digest = f"sha256:{link.parent.name}"
                own = [tag for tag in tags if tags[tag] == digest]
                names = [f"{repository}@{digest}", digest, *(f"{repository}:{tag.name}" for tag in own)]
                if set(names).isdisjoint(kept) and time.time() - link.stat().st_mtime > MINIMUM_AGE_SECONDS:
                    deleted.append(names[0])
                    for directory in [] if check_mode else [*own, link.parent]:
                        shutil.rmtree(directory)
        if deleted and not check_mode:
            command, owner = ["docker-registry", "garbage-collect", str(configuration)], root.stat()
            done = subprocess.run(command, user=owner.st_uid, group=owner.st_gid, capture_output=True, check=False)
            if done.returncode:
                raise ContentError(f"`{' '.join(command)}` failed: {done.stderr.decode(errors='replace')[-1000:]}")
    return deleted
