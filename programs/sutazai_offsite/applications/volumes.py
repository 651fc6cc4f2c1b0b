"""Local and replicated volumes. A restore exchanges whole directories, and never writes into one that an application controls."""

from __future__ import annotations

import os
import time
from abc import abstractmethod
from pathlib import Path

from ..restic import Problem
from ..stores import stamp
from . import swarm
from .commands import remove, run
from .part import Download, Part


class Volume(Part):
    @abstractmethod
    def locate(self, create: bool = False) -> Path | None:
        """The place of the volume's directory, which an interrupted restore may have moved."""

    def export(self, directory: Path) -> Path | None:
        path = self.locate()
        if path and path.is_symlink():
            raise Problem(f"{path} is a symbolic link. Replace it with a directory, or set backup.exclude.")
        return path if path and path.is_dir() else None

    def places(self) -> tuple[Path, Path]:
        """The live directory, and the staging directory on the same file system."""
        if not (path := self.locate(create=True)) or path.is_symlink() or os.path.ismount(path):
            raise Problem(f"The restore cannot replace {path}, which is a link or a mount point. Use restore_without.")
        return path, path.with_name(f".restore-{path.name}")

    def stage(self, download: Download) -> None:
        _live, staging = self.places()
        download(staging).rename(staging / "new")
        self.flush(staging)

    def flush(self, directory: Path) -> None:
        run("sync", "--file-system", directory)

    def set_aside(self) -> None:
        """Keeps an old copy on a volume's new node, because that copy is in no backup."""
        live, _staging = self.places()
        if live.is_dir() and any(live.iterdir()):
            live.rename(live.with_name(f"replaced-{stamp(time.time())}"))

    def activate(self) -> None:
        live, staging = self.places()
        if not (staging / "new").is_dir():
            raise Problem(f"{staging} has no complete download.")
        if live.exists():
            live.rename(staging / "old")
        (staging / "new").rename(live)
        run("sync", live.parent)

    def clean(self) -> None:
        if path := self.locate():
            remove(path.with_name(f".restore-{path.name}"))


class LocalVolume(Volume):
    def is_here(self) -> bool:
        """A worker cannot read the labels that name the volume's node, so every node saves its copy."""
        return bool(swarm.this_node(self.settings).id)

    def locate(self, create: bool = False) -> Path | None:
        name = self.options["docker_name"]
        if name not in run("docker", "volume", "ls", "--quiet").split():
            if not create:
                return None
            run("docker", "volume", "create", f"--label={swarm.APPLICATION}={self.application}", name)
        (volume,) = swarm.inspect("volume", [name])
        if volume["Driver"] != "local" or volume["Options"]:
            # Docker mounts such a volume only while a container uses it.
            raise Problem(f"The volume {name} has a driver or driver_opts. List the volume in backup.exclude.")
        return Path(volume["Mountpoint"])


class ReplicatedVolume(Volume):
    def is_here(self) -> bool:
        return swarm.this_node(self.settings).is_leader

    def flush(self, directory: Path) -> None:
        """FUSE does not pass syncfs on."""
        run("find", directory, "-type", "f,d", "-exec", "sync", "{}", "+")

    def locate(self, create: bool = False) -> Path:
        path = Path(self.options["path"])
        if not os.path.ismount(path.parents[1]):
            raise Problem(f"{path.parents[1]} is not mounted. Check `systemctl status sutazai-volumes`.")
        if create:
            path.parent.mkdir(mode=0o700, exist_ok=True)
        return path
