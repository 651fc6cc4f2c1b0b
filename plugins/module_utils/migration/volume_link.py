"""A node's connection to the volume server on the old host, and rsync over that connection."""

from __future__ import annotations

import json
import os
import shlex
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from . import volume_manifest
from .stopped import Stopped
from .volume_server import PRESERVE, REHEARSAL

#: rsync's exit codes after a file has shrunk or vanished while it was read. The first one also reports other errors.
PARTIAL, VANISHED = 23, 24
ATTEMPTS = 3


def public_key(directory: Path) -> str:
    directory.mkdir(mode=0o700, parents=True, exist_ok=True)
    key = directory / "key"
    if not key.exists():
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "", "-f", key], check=True)
    return subprocess.run(["ssh-keygen", "-y", "-f", key], check=True, capture_output=True, text=True).stdout.strip()


def _text(done: subprocess.CompletedProcess[bytes]) -> str:
    return done.stderr.decode(errors="replace").strip()[-800:]


class Link:
    """All commands share the SSH connection that the first one opens."""

    def __init__(self, directory: Path, address: str, port: int, host_key: str) -> None:
        self.address, self.port = address, port
        (directory / "known_hosts").write_text(f"old {host_key}\n", encoding="utf-8")
        options = {
            "HostName": address,
            "Port": port,
            "User": "root",
            "BatchMode": "yes",
            "IdentitiesOnly": "yes",
            "IdentityFile": directory / "key",
            "HostKeyAlias": "old",
            "UserKnownHostsFile": directory / "known_hosts",
            "StrictHostKeyChecking": "yes",
            "ConnectTimeout": 10,
            "ServerAliveInterval": 15,
            "ControlMaster": "auto",
            "ControlPath": directory / "link",
            "ControlPersist": 30,
        }
        self.ssh = ["ssh", "-F", "none", *(f"-o{name}={value}" for name, value in options.items())]

    def request(self, *words: str, content: bytes = b"") -> bytes:
        done = subprocess.run([*self.ssh, "old", *words], input=content, capture_output=True, check=False)
        if done.returncode == 255:
            raise Stopped(
                f"Cannot connect to the volume server at {self.address}, port {self.port}: {_text(done)} "
                "Open that port to the Swarm hosts, or set migration_volumes_address and migration_volumes_port."
            )
        if done.returncode:
            raise Stopped(f"The volume server on the old host failed: {_text(done)}")
        return done.stdout

    def states(self) -> dict[str, dict[str, Any]]:
        return dict(json.loads(self.request("states")))

    def save(self, key: str, state: dict[str, Any]) -> None:
        if key != REHEARSAL:
            self.request("save", key, content=json.dumps(state).encode())

    def scan(self, key: str, flush: bool) -> volume_manifest.Manifest:
        return volume_manifest.parse(self.request("scan", key, *["flush"] * flush))

    def rsync(
        self, source: str, target: str, *options: str, paths: Sequence[bytes] | None = None, live: bool = False
    ) -> list[str]:
        """Returns rsync's output. With `live`, programs may write to the source meanwhile."""
        listed = () if paths is None else ("--files-from=-", "--from0", "--force", *["--ignore-missing-args"] * live)
        command = ["rsync", f"--rsh={shlex.join(self.ssh)}", *PRESERVE, *listed, *options, source, target]
        names = b"".join(b"./%s\0" % path for path in paths or ())  # rsync skips names that start with # or ;
        for _attempt in range(ATTEMPTS if live else 1):
            done = subprocess.run(
                command, input=names, capture_output=True, check=False, env={**os.environ, "LC_ALL": "C.UTF-8"}
            )
            if done.returncode != PARTIAL:
                break
        if done.returncode not in (0, *[VANISHED] * live):
            raise Stopped(f"rsync exited with status {done.returncode}: {_text(done)}")
        return done.stdout.decode(errors="replace").splitlines()
