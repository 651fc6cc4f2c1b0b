"""Copies one volume between the old host and this node. Both directions use the same code.

The old host records which side is in use. This node keeps a manifest of each side from the last time that they were equal, so the
copy during the stop reads only the files that have changed since.
"""

from __future__ import annotations

import json
import math
import os
import secrets
import shutil
import tempfile
import time
from pathlib import Path
from typing import Any

from ..common import durable
from . import volume_manifest as manifests
from . import volume_server
from .stopped import Stopped
from .store_host import now
from .volume_link import Link
from .volume_manifest import Manifest

OTHER = {"old": "new", "new": "old"}
HOST, ACTION = {"old": "old host", "new": "platform"}, {"old": "rollback", "new": "move"}
ACCEPT = "-e migration_volumes_accept_loss=true"
FORCE = "sutazai.platform.migrate.force_rollback"


class Volume:
    """`records` is a directory on the file system of `path` that no container mounts."""

    def __init__(self, link: Link, key: str, name: str, path: Path, records: Path, state: dict[str, Any]) -> None:
        self.link, self.key, self.name, self.path, self.records, self.state = link, key, name, path, records, state
        self.places = {"old": f"old::{key}/", "new": f"{path}/"}
        self.keeps = True

    @property
    def side(self) -> str:
        return str(self.state.get("side", "old"))

    @property
    def token(self) -> str:
        file = self.records / "token"
        return file.read_text(encoding="utf-8") if file.exists() else ""

    @property
    def is_copy(self) -> bool:
        """Whether this migration has filled the directory, and no forced rollback has separated the two sides since."""
        return bool(self.token) and self.token == self.state.get("token")

    def scan(self, side: str, flush: bool = False) -> Manifest:
        if side == "old":
            return self.link.scan(self.key, flush)
        return manifests.parse(volume_server.scan(str(self.path), flush))

    def _save(self, **changes: Any) -> None:
        self.state = {**self.state, "name": self.name, **changes}
        self.link.save(self.key, self.state)

    def _manifests(self) -> dict[str, Manifest]:
        file = self.records / "manifests"
        length, _newline, both = (file.read_bytes() if file.exists() else b"0").partition(b"\n")
        return {"old": manifests.parse(both[: int(length)]), "new": manifests.parse(both[int(length) :])}

    def _record(self, found: dict[str, Manifest]) -> None:
        old, new = manifests.dump(found["old"]), manifests.dump(found["new"])
        durable.write(self.records / "manifests", b"%d\n%s%s" % (len(old), old, new), 0o600)

    def check(self, accept_loss: bool, retiring: bool) -> None:
        """Raises if a copy or the retirement would lose files."""
        if self.token and not self.state:
            raise Stopped(
                f"The old host has lost its record of the volume {self.name}, so the current copy is unknown. To "
                f"continue with the old host's files and keep the platform's files too, run {FORCE}."
            )
        if self.side == "old" or accept_loss:
            return
        if not self.is_copy and not retiring:
            raise Stopped(
                f"{self.path} is not the directory to which the volume {self.name} was moved. If it has the current "
                f"files, add {ACCEPT}. To continue with the old host's files instead, run {FORCE}."
            )
        if self.state["digest"] and manifests.digest(self.scan("old")) != self.state["digest"]:
            raise Stopped(
                f"The volume {self.name} has changed on the old host, although the platform has used it since "
                f"{self.state['since']}. Stop the program that writes there, and save the files that you need. Then "
                f"add {ACCEPT}, which discards these changes."
            )

    def _set_aside(self) -> Path:
        original = self.records / "original"
        kept = self.records / f"kept-{time.time_ns()}" if original.exists() else original
        self.path.rename(kept)
        return kept

    def claim(self) -> list[str]:
        """Makes the directory a target that may be overwritten. Its present files are kept."""
        if self.is_copy or self.side == "new":
            return []
        if not self.state:
            self._save(side="old", token=secrets.token_hex(8))
        self.records.mkdir(mode=0o700, parents=True, exist_ok=True)
        (self.records / "manifests").unlink(missing_ok=True)
        kept = self._set_aside() if self.path.exists() else None
        self.path.mkdir(parents=True)
        durable.sync(self.path.parent)
        durable.write(self.records / "token", self.state["token"], 0o600)
        return [f"The earlier files of {self.path} are now in {kept}."] if kept and os.listdir(kept) else []

    @property
    def must_keep(self) -> bool:
        """Whether the target has the files with which the application last ran there, and no copy of them yet."""
        return "since" in self.state and self.state.get("kept") is None

    def needs(self) -> list[tuple[str, tuple[str, int, int, int], int]]:
        """Returns the side, the disk and the bytes of each thing that a copy and its rollback add."""
        target, has_copy = OTHER[self.side], (self.is_copy or self.side == "new") and self.path.exists()
        size = {"old": manifests.size(self.scan("old")), "new": manifests.size(self.scan("new")) if has_copy else 0}
        old, kept = json.loads(self.link.request("disks", self.key))
        new, growth = volume_server.disk(self.path.parent), max(size[self.side] - size[target], 0)
        copy = size[target] * (self.keeps and self.must_keep)
        if target == "old":
            return [("old", old, growth * self.keeps), ("old", kept, copy)]
        return [("new", new, growth + copy), ("old", kept, size["old"] * self.keeps)]

    def _open_target(self) -> None:
        """Keeps a copy of the target's files before the first write, and marks the old side as being written."""
        target, changes = OTHER[self.side], {}
        if self.must_keep:
            durable.write(self.records / "before", manifests.dump(self.scan(target)), 0o600)
            if not self.keeps:
                changes["kept"] = ""
            elif target == "new":
                changes["kept"] = volume_server.keep(str(self.path), self.records / "earlier")
            else:
                changes["kept"] = self.link.request("keep", self.key).decode()
                # An earlier release's unfinished rollback has already mixed the files of both sides.
                changes["restore"] = "" if self.state["incomplete"] else changes["kept"]
        self._save(**changes, **({"digest": "", "incomplete": True} if target == "old" else {}))

    def deletions(self, latest: Manifest) -> list[str]:
        """Returns a message on what the copy of `latest` deletes from the side on which the application ran before."""
        if "since" not in self.state:
            return []
        target, record = OTHER[self.side], self.records / "before"
        before = manifests.parse(record.read_bytes()) if record.exists() and not self.must_keep else self.scan(target)
        count = sum(path not in latest for path, file in before.items() if not file.is_directory)
        kept = self.state.get("kept")
        place = "" if kept is None else f" The earlier files are in {kept}." if kept else " No copy of them is kept."
        return [f"The {ACTION[target]} deletes {count} files of {self.name} on the {HOST[target]}.{place}"]

    def copy_ahead(self, compare: bool) -> Manifest:
        """Copies while the source is in use. With `compare`, every file is read on both sides."""
        source, target = self.side, OTHER[self.side]
        places = self.places[source], self.places[target]
        self.records.mkdir(mode=0o700, parents=True, exist_ok=True)
        (self.records / "manifests").unlink(missing_ok=True)
        self._open_target()
        found = {source: self.scan(source, flush=True)}
        self._save(bytes=manifests.size(found[source]))
        self.link.rsync(*places, "--delete", *["--checksum"] * compare, live=True)
        if compare:
            self._record({**found, target: self.scan(target, flush=True)})
        return found[source]

    def _copy_changes(self, live: bool) -> tuple[Manifest, list[bytes]]:
        """Copies what has changed since the last comparison or copy. Returns the source's manifest and the copied or deleted paths."""
        source, target = self.side, OTHER[self.side]
        earlier, latest = self._manifests(), self.scan(source, flush=live)
        earlier[target] = earlier[target] or self.scan(target)
        changed = manifests.changed(latest, earlier[source], earlier[target])
        if paths := [path for path in changed if path]:
            places = self.places[source], self.places[target]
            self._open_target()
            (self.records / "manifests").unlink(missing_ok=True)
            deleted = [path for path in paths if path not in latest]
            if target == "new":
                volume_server.delete(str(self.path), deleted)
            elif deleted:
                self.link.request("delete", self.key, content=b"\0".join(deleted))
            if copied := [path for path in paths if path in latest]:
                self.link.rsync(*places, "--ignore-times", "--fsync", paths=copied, live=live)
        self._record({source: latest, target: manifests.after_copy(latest, earlier[target], set(changed))})
        return latest, paths

    def catch_up(self) -> None:
        """Much can change during a long comparison. This copies it before the stop, for as long as the changes get fewer."""
        before = math.inf
        while 0 < (count := len(self._copy_changes(live=True)[1])) < before / 2:
            before = count
        if self.side == "new":
            self._save(digest=manifests.digest(self.scan("old")))

    def switch(self) -> tuple[int, list[str]]:
        """Copies and compares the changes while no container runs. Returns their number, and messages."""
        source, target = self.side, OTHER[self.side]
        places = self.places[source], self.places[target]
        latest, paths = self._copy_changes(live=False)
        if (copied := [path for path in paths if path in latest]) and (
            different := self.link.rsync(*places, "--dry-run", "--checksum", "--itemize-changes", paths=copied)
        ):
            (self.records / "manifests").unlink()
            raise Stopped(
                f"The copies of {self.name} differ after the stop, so a program may still write to it. "
                f"rsync reports: {'; '.join(different[:5])}."
            )
        self.link.rsync(*places, "--exclude=*")  # the attributes of the volume's own directory
        if not self.is_copy:  # the operator has accepted another directory
            durable.write(self.records / "token", self.state["token"], 0o600)
        says = [] if self.must_keep else self.deletions(latest)
        self.state = {**self.state, "kept": None, "restore": ""}
        self._save(side=target, since=now(), incomplete=False, digest=manifests.digest(latest) * (source == "old"))
        return len(paths), says

    def forget(self) -> None:
        """Deletes the node's records, which makes the directory an ordinary volume."""
        volume_server.delete(str(self.records), [b"manifests", b"before", b"token"])

    def end(self) -> None:
        """Also deletes the platform's files from before a repeated move."""
        self.forget()
        volume_server.delete(str(self.records), [b"earlier"])

    def remove(self) -> list[str]:
        """Deletes the copy, and restores the files from before the migration."""
        if self.side == "new":
            raise Stopped(f"The platform uses the volume {self.name}. Roll back phase 2 first.")
        original, says = self.records / "original", []
        if self.token and self.path.exists():
            if self.is_copy:
                shutil.rmtree(self.path)
            else:
                original.mkdir(exist_ok=True)
                says.append(
                    f"The platform's files of {self.name} from before the forced rollback are in {self._set_aside()}."
                )
        self.forget()
        if original.exists() and not self.path.exists():
            original.rename(self.path)
        self.path.mkdir(parents=True, exist_ok=True)
        return says


def rehearse(link: Link, directory: Path) -> None:
    """Rolls back a scratch volume with a changed and a deleted file, in the same way as the application's volumes."""
    with tempfile.TemporaryDirectory(dir=directory) as scratch:
        path, state = Path(scratch, "files"), {"side": "new", "token": "-", "since": now(), "incomplete": False}
        volume = Volume(link, volume_server.REHEARSAL, "the rehearsal", path, Path(scratch, "records"), state)
        path.mkdir()
        for name in ("changed", "deleted"):
            (path / name).write_bytes(b"before")
        try:
            link.request("reset")
            volume.copy_ahead(compare=True)
            (path / "deleted").unlink()
            (path / "changed").write_bytes(b"after")
            volume.switch()
            if volume.scan("old").keys() != {b"", b"changed"}:
                raise Stopped("The old host has other files than this node.")
            link.request("reset")
        except Stopped as error:
            raise Stopped(f"The volumes could not return, because a rollback of test files failed. {error}") from error
