"""Turns off SSH compression for large files that barely shrink, such as models. zlib would limit their upload speed."""

from __future__ import annotations

import os
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

#: A smaller file does not justify a second SSH login.
LARGE_BYTES = 32 * 2**20
SAMPLES, SAMPLE_BYTES = 8, 2**16


def is_large_and_dense(path: str) -> bool:
    """Whether compression would save less than a third of a large file."""
    size = os.path.getsize(path)
    if size < LARGE_BYTES:
        return False
    with open(path, "rb") as file:
        sample = b"".join(os.pread(file.fileno(), SAMPLE_BYTES, size * part // SAMPLES) for part in range(SAMPLES))
    return len(zlib.compress(sample)) * 3 > len(sample) * 2


@contextmanager
def suited_to(connection: Any, path: str) -> Iterator[None]:
    """Ansible's default ssh_args share one compressed connection, so the file gets its own. Other ssh_args are kept."""
    default = connection.matches_name(["ssh"]) and connection.option_definitions["ssh_args"]["default"]
    if not (default and connection.get_option("ssh_args") == default and is_large_and_dense(path)):
        yield
        return
    connection.set_option("ssh_args", "-o Compression=no")
    try:
        yield
    finally:
        connection.set_option("ssh_args", default)
