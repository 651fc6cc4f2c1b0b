"""The repositories on the hosts of the group backup. Each has the backups of all applications."""

from __future__ import annotations

import http.client
import os
import ssl
import subprocess
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from ..restic import Problem, Settings
from . import catalog
from .commands import as_user, call, output_of, remove, require_space
from .server import authorization, tls_context

#: restic ignores the lock of a lost host after 30 minutes.
LOCK_SECONDS = 2100
SILENT_SECONDS = 20
#: More than one of restic's packs.
PACK_BYTES = 32 * 2**20


class Restic:
    def start(self, *arguments: object, **options: Any) -> subprocess.CompletedProcess[str]:
        raise NotImplementedError

    def call(self, *arguments: object, **options: Any) -> subprocess.CompletedProcess[str]:
        """Waits for locks, because restic 0.14 has no --retry-lock."""
        deadline = time.monotonic() + LOCK_SECONDS
        while True:
            done = self.start(*arguments, **options)
            if done.returncode not in (1, 11) or "already locked" not in done.stderr or time.monotonic() > deadline:
                return done
            self.start("unlock")  # only the locks of processes that have died
            time.sleep(10)

    def run(self, *arguments: object, **options: Any) -> str:
        return output_of(self.call(*arguments, **options))

    def backups(self) -> list[catalog.Backup]:
        return catalog.backups(self.run("snapshots", "--json", "--no-lock"))

    def download(self, snapshot: str, part: str, target: Path) -> Path:
        """Verifies each file. `target` is new and private, so restic meets no link that an application has placed."""
        remove(target)
        target.mkdir(mode=0o700)
        options = ["--no-lock", "--quiet", "--verify", f"--target={target}", f"--include=/data/{part}"]
        self.run("restore", *options, snapshot, watch=lambda: require_space(target))
        path = target.resolve() / "data" / part
        if path.resolve() != path or not path.is_dir():
            raise Problem(f"The snapshot {snapshot[:8]} lacks {part}. Select another backup.")
        return path


class Local(Restic):
    """This host's repository. Only this access can delete backups."""

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.environment = {"RESTIC_REPOSITORY": settings["repository"], "RESTIC_PASSWORD": settings["password"]}

    def start(self, *arguments: object, **options: Any) -> subprocess.CompletedProcess[str]:
        # The server must own every file. The upload's unit only reads, and cannot change its user.
        user = {} if arguments[0] == "snapshots" else as_user(self.settings["user"])
        environment = options.pop("environment", {}) | self.environment
        return call("restic", "--no-cache", *arguments, environment=environment, **user, **options)


class Remote(Restic):
    def __init__(self, settings: Settings, host: str) -> None:
        self.settings, self.host, self.address = settings, host, settings["repositories"][host]
        self.seen = float("-inf")

    def probe(self, writing: bool = False) -> None:
        """restic would retry a lost or full server for 15 minutes."""
        context = tls_context(self.settings, ssl.PROTOCOL_TLS_CLIENT)
        connection = http.client.HTTPSConnection(self.address, self.settings["port"], timeout=10, context=context)
        try:
            connection.request("HEAD", "/config", headers={"Authorization": authorization(self.settings)})
            response = connection.getresponse()
        except (OSError, http.client.HTTPException) as error:
            if time.monotonic() - self.seen < SILENT_SECONDS:
                return
            raise Problem(f"The repository on {self.host} is unreachable: {error}.") from None
        finally:
            connection.close()
        self.seen = time.monotonic()
        if response.status != 200:
            raise Problem(f"The repository on {self.host} responds with {response.status}. Run the playbook site.")
        if writing and int(response.headers["X-Capacity"]) < PACK_BYTES:
            raise Problem(f"The repository on {self.host} is full. Add disk space, or set backup.exclude.")

    def start(self, *arguments: object, **options: Any) -> subprocess.CompletedProcess[str]:
        settings = self.settings
        prefix: Sequence[object] = options.pop("prefix", ())
        other: Callable[[], object] = options.pop("watch", lambda: None)

        def watch() -> None:
            self.probe(writing=arguments[0] == "backup")
            other()

        watch()
        address = f"[{self.address}]" if ":" in self.address else self.address
        environment = {
            "RESTIC_REPOSITORY": f"rest:https://restic:{settings['login']}@{address}:{settings['port']}/",
            "RESTIC_PASSWORD": settings["password"],
            "RESTIC_CACHE_DIR": f"{settings['directory']}/cache",
        }
        with open(os.memfd_create("identity"), "wb", buffering=0) as identity:
            identity.write(b"\n".join(Path(settings[name]).read_bytes() for name in ("cert_file", "key_file")))
            tls = [f"--cacert={settings['ca_file']}", f"--tls-client-cert=/dev/fd/{identity.fileno()}"]
            command = [*prefix, "restic", *tls, *arguments]
            done = call(*command, environment=environment, watch=watch, pass_fds=[identity.fileno()], **options)
        errors = done.stderr.replace(settings["login"], "***")
        return subprocess.CompletedProcess([f"restic with {self.host}"], done.returncode, done.stdout, errors)


def survey(settings: Settings) -> tuple[dict[str, list[catalog.Backup]], list[str]]:
    """The backups in each readable repository, and the errors of the others."""
    found, errors = {}, []
    for host in settings["repositories"]:
        try:
            found[host] = Remote(settings, host).backups()
        except Problem as problem:
            errors.append(str(problem))
    return found, errors
