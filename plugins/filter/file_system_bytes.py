"""Find the size of the file system that holds a directory."""

from __future__ import annotations

DOCUMENTATION = r"""
---
name: file_system_bytes
short_description: Find the size of the file system that holds a directory
version_added: "0.3.0"
description:
  - Selects the innermost mount point above a directory. The directory does not have to exist.
positional: directory
options:
  _input:
    description: The fact C(mounts).
    type: list
    elements: dict
    required: true
  directory:
    description: An absolute path.
    type: str
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
size: "{{ ansible_facts['mounts'] | sutazai.platform.file_system_bytes('/var/lib/prometheus') }}"
"""

RETURN = r"""
_value:
  description: The size in bytes, or 0 if the facts do not list the file system, as in a container.
  type: int
"""

from collections.abc import Iterable, Mapping
from pathlib import PurePosixPath
from typing import Any


def file_system_bytes(mounts: Iterable[Mapping[str, Any]], directory: str) -> int:
    sizes = {str(mount["mount"]): int(mount.get("size_total", 0)) for mount in mounts}
    path = PurePosixPath(str(directory))
    return next((sizes[str(parent)] for parent in (path, *path.parents) if str(parent) in sizes), 0)


class FilterModule:
    def filters(self) -> dict[str, Any]:
        return {"file_system_bytes": file_system_bytes}
