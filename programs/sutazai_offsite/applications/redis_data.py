"""An application's Redis. A restore copies the keys into the running master, so the replicas and sentinels need no change."""

from __future__ import annotations

import contextlib
import importlib
import os
import pwd
import re
import shutil
import subprocess
import time
from collections.abc import Iterator
from itertools import islice
from pathlib import Path
from typing import Any

from ..restic import Problem, last_lines
from ..servers import require_memory
from .commands import remove, require_space, run
from .part import Download, Part

BATCH = 256


@contextlib.contextmanager
def connection(socket: object, **login: str) -> Iterator[Any]:
    redis = importlib.import_module("redis")  # only the Redis hosts have this library
    try:
        with redis.Redis(unix_socket_path=str(socket), socket_timeout=300, **login) as client:
            yield client
    except redis.RedisError as error:
        # A pipeline's error starts with the command, which contains data.
        raise Problem(f"Redis at {socket} failed: {str(error).rpartition('caused error: ')[2]}") from None


class Redis(Part):
    @property
    def staged(self) -> Path:
        return self.work / "redis"

    @property
    def socket(self) -> Path:
        return Path(self.settings["redis"]["socket_directory"], self.application, "redis.sock")

    @property
    def password(self) -> str:
        path = Path(self.settings["redis"]["settings_directory"], self.application, "admin-password")
        return path.read_text(encoding="utf-8").strip()

    def live(self, database: str = "0") -> contextlib.AbstractContextManager[Any]:
        return connection(self.socket, username="admin", password=self.password, db=database)

    def is_here(self) -> bool:
        if not self.socket.exists():
            return False
        try:
            with self.live() as client:
                state = client.info("replication")
        except Problem:
            return False  # a starting server. Without any master, the part is reported as missing
        return bool(state["role"] == "master" and state.get("min_slaves_good_slaves", 1))

    def export(self, directory: Path) -> Path:
        command = ["redis-cli", "-s", self.socket, "--user", "admin", "--rdb", directory / "dump.rdb"]
        run(*command, environment={"REDISCLI_AUTH": self.password}, watch=lambda: require_space(directory))
        run("redis-check-rdb", directory / "dump.rdb")
        return directory

    @contextlib.contextmanager
    def second_server(self) -> Iterator[Path]:
        """Yields the socket of a server that has loaded the staged snapshot."""
        user, directory = pwd.getpwnam(self.settings["redis"]["user"]), self.staged / "data/redis"
        socket, log = directory / "socket", self.staged / "log"
        for path in (directory / "dump.rdb", directory):
            os.lchown(path, user.pw_uid, user.pw_gid)
        # Debian's redis-server is a link to redis-check-rdb, and its package is not installed.
        (directory / "redis-server").unlink(missing_ok=True)
        (directory / "redis-server").symlink_to(str(shutil.which("redis-check-rdb")))
        command = ["setpriv", f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}", "--clear-groups", "--pdeathsig=KILL"]
        command += ["./redis-server", "--port", "0", "--unixsocket", "socket", "--save", "", "--databases", "10000"]
        with log.open("w") as file, subprocess.Popen(command, cwd=directory, stdout=file, stderr=file) as server:
            try:
                while "ready to accept connections" not in (text := log.read_text(errors="replace")).lower():
                    if server.poll() is not None:
                        raise Problem(f"Redis cannot load the backup: {last_lines(text)}")
                    time.sleep(0.1)
                yield socket
            finally:
                server.kill()

    def stage(self, download: Download) -> None:
        report = run("redis-check-rdb", download(self.staged) / "dump.rdb")
        require_memory(int(re.findall(r"used-mem = '(\d+)'", report)[0]))
        with self.second_server() as socket, connection(socket) as source, self.live() as live:
            memory, limit = source.info("memory"), live.info("memory")["maxmemory"]
            if limit and (needed := memory["used_memory"] - memory["used_memory_startup"]) > limit:
                raise Problem(f"The backup needs {needed >> 20} MiB. Raise redis.options.maxmemory, and run site.")
            count = int(live.config_get("databases")["databases"])
            if any(int(name[2:]) >= count for name in source.info("keyspace")):
                raise Problem(f"The backup has over {count} databases. Raise redis.options.databases, and run site.")

    def activate(self) -> None:
        with self.second_server() as socket, connection(socket) as source, self.live() as live:
            replicas = int(live.config_get("min-replicas-to-write")["min-replicas-to-write"])
            evicted = live.info("stats")["evicted_keys"]
            # A blocking flush of a large server could start a failover.
            live.flushall(asynchronous=True)
            while live.info("memory")["lazyfree_pending_objects"]:
                time.sleep(0.1)
            write(live, [("FUNCTION", "RESTORE", source.execute_command("FUNCTION", "DUMP"), "FLUSH")], replicas)
            for name in source.info("keyspace"):
                with connection(socket, db=name[2:]) as origin, self.live(name[2:]) as target:
                    copy(origin, target, replicas)
            if live.info("stats")["evicted_keys"] != evicted:
                raise Problem("Redis has evicted restored keys. Raise redis.options.maxmemory, and run site.")

    def clean(self) -> None:
        remove(self.staged)


def write(client: Any, commands: list[tuple[object, ...]], replicas: int) -> None:
    pipeline = client.pipeline(transaction=False)
    for command in commands:
        pipeline.execute_command(*command)
    if pipeline.execute_command("WAIT", replicas, 120_000).execute()[-1] < replicas:
        raise Problem("The Redis replicas did not confirm the restored keys. Run the playbook status.")


def copy(source: Any, target: Any, replicas: int) -> None:
    remaining = source.scan_iter(count=BATCH)
    while keys := list(islice(remaining, BATCH)):
        pipeline = source.pipeline(transaction=False)
        for key in keys:
            pipeline.execute_command("PEXPIRETIME", key).execute_command("DUMP", key)
        found = pipeline.execute()
        entries = zip(keys, found[::2], found[1::2], strict=True)
        write(
            target,
            [("RESTORE", key, max(expiry, 0), value, "REPLACE", "ABSTTL") for key, expiry, value in entries if value],
            replicas,
        )
