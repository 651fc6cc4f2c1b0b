# Apache License 2.0 (see LICENSE)
"""Commands, files and waits on a surviving host."""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable
from ansible_collections.sutazai.platform.plugins.module_utils.common.commands import ask
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import RecoveryError

WAIT_SECONDS = 180


def run(module: AnsibleModule, *command: str) -> str:
    code, output, errors = ask(module, list(command))
    if code:
        raise RecoveryError(f"`{' '.join(command)[:80]}` failed: {(errors or output).strip()}")
    return output


def write_like_directory(path: Path, content: str) -> None:
    """Writes a file that belongs to the owner of its directory."""
    owner = path.parent.stat()
    durable.write(path, content, 0o644, (owner.st_uid, owner.st_gid))


def wait_until(condition: Callable[[], object], failure: str) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise RecoveryError(f"Timed out after {WAIT_SECONDS} s: {failure}")
        time.sleep(1)
