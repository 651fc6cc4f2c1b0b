"""Random keys that are created once in platform_state_directory."""

from __future__ import annotations

import contextlib
import os
import secrets
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any, NamedTuple

from ansible.errors import AnsibleLookupError
from ansible_collections.sutazai.platform.plugins.module_utils.common.keys import is_key


class KeyFile(NamedTuple):
    name: str
    #: The inventory variable that replaces the file.
    variable: str
    #: The groups whose hosts show which key is deployed.
    groups: tuple[str, ...]


IDENTITY = KeyFile("identity.keys", "platform_identity_keys", ("load_balancers", "swarm_managers", "agents"))
APPLICATIONS = KeyFile(
    "applications.key", "platform_applications_key", ("swarm_managers", "agents", "application_redis")
)
REMEDY = (
    "Copy platform_state_directory from the controller that last changed the platform, pull it from the inventory's "
    "repository, or download it from the backup bucket with the playbook restore_inventory "
    "(docs/incidents/troubleshooting.md#the-controller-lacks-a-key)."
)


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


def read(path: Path) -> list[str]:
    lines = [line.strip() for line in path.read_text(encoding="ascii", errors="replace").splitlines()]
    return checked([line for line in lines if line], str(path))


def stored(directory: str, file: KeyFile, variables: Mapping[str, Any], unused: bool = False) -> list[str]:
    """The file's keys. A missing file is created only if this run's key check, or else the caller, found it unused."""
    path = Path(directory).expanduser() / file.name
    if "unused" in (check := variables.get("__pki_keys", {})):
        unused = file.name in check["unused"]
    try:
        if not path.exists():
            if variables.get("ansible_check_mode"):
                return [secrets.token_hex(32)]
            if not unused:
                raise AnsibleLookupError(
                    f"{path} is missing, and hosts may use that key. {REMEDY} If the platform never had that key, "
                    f"run site while all hosts are up, or set {file.variable}."
                )
            create(path)
        return read(path)
    except OSError as error:
        raise AnsibleLookupError(f"Cannot use {path}: {error}. Fix its permissions, or set {file.variable}.") from error
