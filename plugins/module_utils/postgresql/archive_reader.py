# Apache License 2.0 (see LICENSE)
"""Reads the WAL archive of pgBackRest repositories. Uses repo-get, because archive-get needs a data directory."""

from __future__ import annotations

import ctypes
import hashlib
import os
import re
import subprocess
import tempfile
from collections.abc import Callable, Mapping

from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import wal
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.pgbackrest import SEGMENT_BYTES, Refused

#: Runs pgBackRest for the repository with the given number, and returns its output. Raises Refused.
Run = Callable[[int, list[str]], bytes]
DECOMPRESSORS = {".gz": "gzip", ".bz2": "bzip2", ".lz4": "lz4"}


def decompress(content: bytes, suffix: str) -> bytes:
    """Damaged input gives wrong output, which the caller's checksum detects."""
    if suffix == ".zst":  # pgBackRest depends on the library, but not on the program
        segment = ctypes.create_string_buffer(SEGMENT_BYTES)
        library = ctypes.CDLL("libzstd.so.1")
        library.ZSTD_decompress(segment, ctypes.c_size_t(SEGMENT_BYTES), content, ctypes.c_size_t(len(content)))
        return segment.raw
    if suffix:
        return subprocess.run([DECOMPRESSORS[suffix], "-dc"], input=content, capture_output=True, check=False).stdout
    return content


class ArchiveReader:
    """The files of all repositories together, because a recovery reads each file from any repository that has it."""

    def __init__(self, run: Run, stanza: str, archive_ids: Mapping[int, str]) -> None:
        self.run = run
        self.version = next(iter(archive_ids.values()), "").partition("-")[0]
        self.files: dict[str, list[tuple[int, str]]] = {}
        for number, archive_id in archive_ids.items():
            folder = f"archive/{stanza}/{archive_id}"
            for path in run(number, ["--recurse", "repo-ls", folder]).decode().split():
                if match := re.fullmatch(r"(\w{8}\.history)|\w{16}/(\w{24})-\w{40}(?:\.(?:zst|gz|bz2|lz4))?", path):
                    self.files.setdefault(match[1] or match[2], []).append((number, f"{folder}/{path}"))

    def forks(self, timeline: int) -> list[wal.Fork]:
        name = f"{timeline:08X}.history"
        return wal.forks(self.read(name).decode()) if name in self.files else []

    def last_commit(self, segment: str) -> wal.Commit | None:
        with tempfile.TemporaryDirectory() as directory:
            path = os.path.join(directory, segment)
            with open(path, "wb") as file:
                file.write(self.read(segment))
            return wal.last_commit(self.version, path)

    def read(self, name: str) -> bytes:
        errors = []
        for number, path in self.files[name]:
            try:
                content = self.run(number, ["repo-get", path])
            except Refused as error:
                errors.append(str(error))
                continue
            if name.endswith(".history"):
                return content
            content = decompress(content, os.path.splitext(path)[1])
            if hashlib.sha1(content, usedforsecurity=False).hexdigest() in path:
                return content
            errors.append(f"{path} has a wrong checksum")
        raise Refused(
            f"The WAL file {name} cannot be read: {'; '.join(errors)}. Repair the repository, or set "
            "restore_target_time to a time before that file."
        )
