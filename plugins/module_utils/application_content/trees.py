# Apache License 2.0 (see LICENSE)
"""Lists, hashes, packs and unpacks a file or a folder. Symbolic links inside a folder are never followed."""

from __future__ import annotations

import hashlib
import io
import json
import os
import shutil
import stat
import tarfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass

ROOT = "."
KINDS = {stat.S_IFDIR: "directory", stat.S_IFREG: "file", stat.S_IFLNK: "link"}


class ContentError(Exception):
    """An application's file or image cannot be provided. The message is for the operator."""


@dataclass(frozen=True)
class Entry:
    """A file without `source` contains `text`. For a link, `text` is the target."""

    kind: str
    source: str = ""
    text: str = ""
    executable: bool = False

    @property
    def mode(self) -> int:
        return 0o755 if self.executable or self.kind == "directory" else 0o644

    def open(self) -> io.BufferedReader | io.BytesIO:
        return open(self.source, "rb") if self.source else io.BytesIO(self.text.encode())


Tree = dict[str, Entry]


def scan(source: str, protected: str = "", skip: Callable[[str, bool], bool] | None = None) -> Tree:
    """The entries by relative path. `skip` receives a relative path and whether that path is a directory."""
    root, tree, pending = os.path.realpath(source), {}, [ROOT]
    protected = protected and os.path.realpath(protected)
    while pending:
        name = pending.pop()
        path = os.path.normpath(os.path.join(root, name))
        mode = os.lstat(path).st_mode
        kind = KINDS.get(stat.S_IFMT(mode))
        if name != ROOT and skip and skip(name, kind == "directory"):
            continue
        if path == protected:
            raise ContentError(
                f"{source} contains platform_state_directory ({path}), which holds the platform's keys. "
                "Use a folder that contains only the application's files."
            )
        if kind is None:
            raise ContentError(f"{path} is a socket, pipe or device, which cannot be copied. Move it out of {source}.")
        if kind == "directory":
            pending += [os.path.normpath(os.path.join(name, child)) for child in os.listdir(path)]
            tree[name] = Entry(kind)
        elif kind == "link":
            tree[name] = Entry(kind, text=os.readlink(path))
        else:
            tree[name] = Entry(kind, source=path, executable=bool(mode & stat.S_IXUSR))
    return tree


def digest(tree: Mapping[str, Entry], settings: object = None) -> str:
    """Depends on names, contents and the executable bit, but not on owners or times."""
    total = hashlib.sha256(json.dumps(settings, sort_keys=True).encode())
    for name, entry in sorted(tree.items()):
        with entry.open() as file:
            content = hashlib.file_digest(file, "sha256").hexdigest()
        total.update(json.dumps([name, entry.kind, entry.executable, content]).encode())
    return total.hexdigest()[:32]


def pack(archive: tarfile.TarFile, tree: Mapping[str, Entry], prefix: str = "") -> None:
    for name, entry in sorted(tree.items(), key=lambda item: (item[0] != ROOT, item[0])):
        member = tarfile.TarInfo(os.path.normpath(os.path.join(prefix, name)))
        member.mode = entry.mode
        if entry.kind == "file":
            member.mtime = int(os.path.getmtime(entry.source)) if entry.source else 0
            with entry.open() as file:
                member.size = file.seek(0, os.SEEK_END)
                file.seek(0)
                archive.addfile(member, file)
        else:
            member.type = tarfile.SYMTYPE if entry.kind == "link" else tarfile.DIRTYPE
            member.linkname = entry.text
            archive.addfile(member)


def unpack(path: str, directory: str) -> None:
    """Unlike tarfile's filters, keeps links to absolute paths, which only the container resolves."""
    directory = os.path.realpath(directory)
    with tarfile.open(path) as archive:
        for member in archive:
            target = os.path.join(directory, member.name)
            if os.path.realpath(target) != target or not target.startswith(directory + os.sep):
                raise ContentError(f"The transferred archive has the unsafe path {member.name}.")
            os.makedirs(os.path.dirname(target), exist_ok=True)
            if member.issym():
                os.symlink(member.linkname, target)
                continue
            if member.isdir():
                os.mkdir(target)
            elif member.isfile() and (content := archive.extractfile(member)):
                with open(target, "xb") as file:
                    shutil.copyfileobj(content, file)
            else:
                raise ContentError(f"The transferred archive has the special file {member.name}.")
            os.chmod(target, member.mode & 0o755)
