"""Random keys that are created once in platform_state_directory."""

from __future__ import annotations

import contextlib
import os
import secrets
import tempfile
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible_collections.sutazai.platform.plugins.module_utils.common.keys import is_key


def checked(keys: Any, source: str) -> list[str]:
    if not isinstance(keys, list) or not keys:
        raise AnsibleLookupError(f"{source} must list at least one key. Generate a key with openssl rand -hex 32.")
    for number, key in enumerate(keys, 1):
        if not is_key(key):
            raise AnsibleLookupError(
                f"Key number {number} in {source} must be a string of at least 32 ASCII characters without spaces. "
                "Generate a key with openssl rand -hex 32."
            )
    return [str(key) for key in keys]


def create(path: Path) -> None:
    """Of several forks, the first one wins: a link never replaces a file, and appears with its whole content."""
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", dir=path.parent, prefix=f".{path.name}.") as file:
        file.write(f"{secrets.token_hex(32)}\n")
        file.flush()
        os.fsync(file.fileno())
        with contextlib.suppress(FileExistsError):
            os.link(file.name, path)


def stored(directory: str, name: str, variable: str, check_mode: bool) -> list[str]:
    path = Path(directory).expanduser() / name
    try:
        if not path.exists():
            if check_mode:
                return [secrets.token_hex(32)]
            create(path)
        lines = [line.strip() for line in path.read_text(encoding="ascii", errors="replace").splitlines()]
    except OSError as error:
        raise AnsibleLookupError(f"Cannot use {path}: {error}. Fix its permissions, or set {variable}.") from error
    return checked([line for line in lines if line], str(path))
