"""The consistency check: recovers a scratch copy of the standby's databases as a promotion would, and checks the result."""

from __future__ import annotations

import os
import subprocess
import threading
import time
from pathlib import Path

from .fence import DIES_WITH_PARENT
from .settings import Settings
from .store import Store, copy_files, logs, remove, store_files, write_json


class Interrupted(Exception):
    """The check has no result."""


def configure(settings: Settings, home: Path) -> None:
    """The server's own settings, but with other directories and without any port."""
    values = {f"server.directories.{name}": str(home / name) for name in ("data", "logs", "run")}
    values["server.directories.transaction.logs.root"] = str(home / "data/transactions")
    values |= {f"server.{name}.enabled": "false" for name in ("bolt", "http", "https")}
    lines = Path(settings.configuration, "neo4j.conf").read_text(encoding="utf-8").splitlines()
    lines = [line for line in lines if line.partition("=")[0] not in values]
    (home / "neo4j.conf").write_text("\n".join([*lines, *map("=".join, values.items()), ""]), encoding="utf-8")


def execute(command: list[str], home: Path, store: Store, stop_at: str = "") -> bool:
    """Whether the command succeeds, or prints `stop_at`. A promotion kills the command, because Neo4j needs the memory."""
    environment = os.environ | {"NEO4J_HOME": str(home), "NEO4J_CONF": str(home)}
    reached = False
    with subprocess.Popen(
        [*DIES_WITH_PARENT, *command], cwd=home, env=environment, stdout=subprocess.PIPE, text=True, errors="replace"
    ) as process:

        def watch() -> None:
            while process.poll() is None:
                if store.member().has_data:
                    process.kill()
                time.sleep(0.2)

        threading.Thread(target=watch, daemon=True).start()
        for line in process.stdout or ():
            print(line, end="", flush=True)
            if stop_at and line.rstrip().endswith(stop_at):
                reached = True
                process.terminate()
    if store.member().has_data:
        raise Interrupted("this host was promoted")
    return reached if stop_at else process.returncode == 0


def check(settings: Settings, store: Store) -> bool:
    home = store.directory / "check"
    if not (copy := store.member().copy):
        raise Interrupted("this host has no base copy")
    remove(home)
    try:
        copy_files(store.base, home / "data", store_files(store.base) + logs(store.base))
        if store.member().copy != copy:
            raise Interrupted("the base copy was replaced")
        configure(settings, home)
        server = [*settings.server_command, f"--home-dir={home}", f"--config-dir={home}"]
        passed = execute(server, home, store, stop_at=" Started.") and all(
            execute(
                [*settings.admin_command, "database", "check", name, f"--report-path={store.directory}"], home, store
            )
            for name in ("neo4j", "system")
        )
    finally:
        remove(home)
    write_json(store.check_file, {"copy": copy, "passed": passed, "time": int(time.time())})
    return passed
