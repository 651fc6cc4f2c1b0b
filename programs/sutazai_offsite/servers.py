"""Loads a downloaded backup into a temporary server and checks the content.

drill.py runs this module in its own network and process namespaces, so the ports are free and no server has to be
stopped. The servers run as a user who cannot read the live data.
"""

from __future__ import annotations

import gzip
import importlib
import json
import os
import re
import socket
import subprocess
import sys
import tarfile
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .applications.databases import Database, description
from .restic import Problem, Settings, last_lines

LOG = Path("server.log")
RABBITMQ = Path("/usr/lib/rabbitmq/bin")
CHROMA_PORT = 8000


def run(*command: object) -> str:
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, errors="replace", check=False)
    if done.returncode:
        raise Problem(f"{Path(str(command[0])).name} failed: {last_lines(done.stdout + done.stderr)}")
    return done.stdout


def serve(ready: Callable[[], object], *command: object) -> None:
    """Starts a server and waits until `ready` returns a true value."""
    with LOG.open("w") as log:
        server = subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    while server.poll() is None:
        try:
            if ready():
                return
        except (Problem, OSError):
            pass  # the server is still starting
        time.sleep(0.2)
    output = LOG.read_text(errors="replace")
    # The cause comes first. An Erlang crash report can follow it.
    errors = "".join(re.findall(r"(?im)^.*\b(?:error|fatal)\b.*\n", output)[:4])
    raise Problem(f"{Path(str(command[0])).name} exited: {last_lines(errors or output)}")


def listening(port: int) -> bool:
    with socket.create_connection(("127.0.0.1", port), 5):
        return True


def backup_of(request: Settings) -> tuple[Path, dict[str, Any]]:
    path = Path("backup", request["backup"]).absolute()
    return path, json.loads(Path(f"{path}.about").read_text(encoding="utf-8"))


def require(what: str, restored: int, expected: int) -> str:
    if restored != expected:
        raise Problem(f"The restored server has {restored} {what}, but the backup was taken with {expected}.")
    return f"{restored} {what}"


def require_memory(needed: int) -> None:
    available = int(re.findall(r"MemAvailable: +(\d+)", Path("/proc/meminfo").read_text())[0]) * 1024
    if needed > available:
        raise Problem(f"The temporary server needs {needed >> 20} MiB of memory, but {available >> 20} MiB are free.")


def consul(request: Settings) -> str:
    path, about = backup_of(request)
    program = request["program"]

    def has_leader() -> bool:
        with urllib.request.urlopen("http://127.0.0.1:8500/v1/catalog/nodes", timeout=30) as response:
            return bool(json.load(response))

    kinds = {kind["Name"] for kind in json.loads(run(program, "snapshot", "inspect", "-format=json", path))["Stats"]}
    serve(has_leader, program, "agent", "-dev", "-node=drill", "-log-level=warn")
    run(program, "snapshot", "restore", path)
    keys = len(json.loads(run(program, "kv", "export")))
    if "Session" in kinds and keys < about["key_count"]:
        # The server deletes keys such as Patroni's lock as soon as it finds that their session's node is missing.
        return f"{keys} of {about['key_count']} keys; sessions have ended"
    return require("keys", keys, about["key_count"])


def redis(request: Settings) -> str:
    path, about = backup_of(request)
    require_memory(about.get("memory_bytes", 0))
    options = ["--dir", path.parent, "--dbfilename", path.name, "--save", "", "--databases", "1024"]
    serve(lambda: "PONG" in run("redis-cli", "ping"), "redis-server", *options)
    counts = re.findall(r"rdb_last_load_keys_(?:loaded|expired):(\d+)", run("redis-cli", "info", "persistence"))
    return require("keys", sum(map(int, counts)), about["key_count"])


def restorable(definitions: dict[str, Any]) -> dict[str, Any]:
    """An export has the bindings of exclusive queues and internal exchanges, but not those queues and exchanges."""
    queues = [queue for queue in definitions["queues"] if not queue["name"].startswith("amq.")]  # an import skips them
    objects = {"queue": queues, "exchange": definitions["exchanges"]}
    known = {(kind, each["vhost"], each["name"]) for kind, entries in objects.items() for each in entries}

    def exists(kind: str, vhost: str, name: str) -> bool:
        return (kind, vhost, name) in known or (kind == "exchange" and name.startswith("amq."))

    bindings = [
        each
        for each in definitions["bindings"]
        if exists("exchange", each["vhost"], each["source"])
        and exists(each["destination_type"], each["vhost"], each["destination"])
    ]
    return {**definitions, "queues": queues, "bindings": bindings}


def importable(entry: dict[str, Any]) -> dict[str, Any]:
    """A JSON object hook. It extends expiries, because an unused queue would be deleted before it is counted."""
    if entry.get("component") == "operator_policy" and isinstance(policy := entry.get("value"), dict):
        # RabbitMQ 3.10 can export the definition as a list of pairs, which its import rejects.
        policy["definition"] = importable(dict(policy["definition"]))
    return {name: 86_400_000 if name in ("x-expires", "expires") else value for name, value in entry.items()}


def rabbitmq(request: Settings) -> str:
    path, about = backup_of(request)
    here = Path.cwd()
    saved = json.loads(path.read_text(encoding="utf-8"), object_hook=importable)
    for kind, count in about.items():
        require(kind, len(saved.get(kind) or []), count)
    expected = restorable(saved)
    path.write_text(json.dumps(expected), encoding="utf-8")
    logging = "log.console = true\nlog.console.level = error\nlog.console.use_colors = off\n"
    Path("rabbitmq.conf").write_text(f"load_definitions = {path}\n{logging}")
    Path("conf.d").mkdir()
    Path("plugins").write_text(f"[{','.join(request['plugins'])}].\n")
    os.environ.update(
        RABBITMQ_NODENAME="drill@localhost",
        RABBITMQ_CONF_ENV_FILE=str(here / "none"),
        RABBITMQ_ADVANCED_CONFIG_FILE=str(here / "none.config"),
        RABBITMQ_CONFIG_FILE=str(here / "rabbitmq.conf"),
        RABBITMQ_CONFIG_FILES=str(here / "conf.d"),  # the default directory has the live cluster's peers
        RABBITMQ_ENABLED_PLUGINS_FILE=str(here / "plugins"),
        RABBITMQ_MNESIA_BASE=str(here / "data"),
        RABBITMQ_LOG_BASE=str(here / "log"),
        RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none",
        RABBITMQ_CTL_ERL_ARGS="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none",
    )
    serve(lambda: listening(5672), RABBITMQ / "rabbitmq-server")  # the listener starts after the import
    run(RABBITMQ / "rabbitmqctl", "--quiet", "export_definitions", here / "restored.json")
    restored = json.loads(Path("restored.json").read_text(encoding="utf-8"))
    return ", ".join(require(kind, len(restored[kind]), len(expected[kind])) for kind in about)


def chroma(request: Settings) -> str:
    path, about = backup_of(request)
    sys.path.append(request["library"])
    contents = importlib.import_module("contents")  # the role chroma installs it for its backups
    options = {"port": CHROMA_PORT, "listen_address": "127.0.0.1", "persist_path": str(Path("data").absolute())}
    Path("chroma.yaml").write_text(json.dumps({**options, "max_payload_size_bytes": 2**30}))
    serve(lambda: listening(CHROMA_PORT), request["program"], "run", "chroma.yaml")
    server = contents.Server(CHROMA_PORT)
    with gzip.open(path, "rt", encoding="utf-8") as lines:
        contents.load(server, lines)
    counts = [server.ask("GET", f"/collections/{collection['id']}/count") for collection in server.collections()]
    collections = require("collections", len(counts), about["collection_count"])
    return f"{collections}, {require('records', sum(counts), about['record_count'])}"


def neo4j(request: Settings) -> str:
    path, about = backup_of(request)
    dumps, configuration = Path("dumps").absolute(), Path("conf").absolute()
    for directory in (dumps, configuration):
        directory.mkdir()
    (configuration / "neo4j.conf").write_text("server.memory.pagecache.size=128m\n")
    with tarfile.open(path) as archive:
        archive.extractall(dumps)  # noqa: S202 the platform's own backup, as a user without privileges
    os.environ.update(NEO4J_HOME=str(Path.cwd()), NEO4J_CONF=str(configuration))
    admin = ["java", "-Xmx512m", "-cp", f"{request['library']}/*", "org.neo4j.cli.AdminTool", "database"]
    for database in about["databases"]:
        if online := sorted(dumps.glob(f"{database}-*.backup")):
            run(*admin, "restore", f"--from-path={online[-1]}", database)
        else:
            run(*admin, "load", f"--from-path={dumps}", database)
        run(*admin, "check", "--max-off-heap-memory=512m", database)
    return f"{len(about['databases'])} databases are consistent"


def postgresql(request: Settings) -> str:
    here, data = Path.cwd(), Path("data").absolute()
    os.environ.update(
        PGBACKREST_STANZA=request["stanza"],
        PGBACKREST_REPO1_PATH=str(here / "backup"),
        PGBACKREST_REPO1_CIPHER_TYPE="aes-256-cbc",
        PGBACKREST_REPO1_CIPHER_PASS=request["passphrase"],
        PGBACKREST_PG1_PATH=str(data),
        PGBACKREST_LOCK_PATH=str(here / "lock"),
        PGBACKREST_SPOOL_PATH=str(here / "spool"),
        PGBACKREST_LOG_LEVEL_FILE="off",
    )
    pgbackrest = ("pgbackrest", "--no-config")
    # verify reports damaged files only in its output.
    verified = run(*pgbackrest, "--log-level-console=detail", "--log-timestamp=n", "verify")
    if damaged := re.findall(r"(?:invalid checksum|invalid size|invalid result|file missing) .*", verified):
        raise Problem(f"pgbackrest verify failed: {'; '.join(damaged[:3])}")
    (stanza,) = json.loads(run(*pgbackrest, "--output=json", "info"))
    run(*pgbackrest, "--type=none", f"--tablespace-map-all={here / 'tablespaces'}", "restore")
    programs = Path("/usr/lib/postgresql", (data / "PG_VERSION").read_text().strip(), "bin")
    if not programs.is_dir():
        raise Problem(f"{programs} is missing, so this host cannot start the restored database.")
    control = run(programs / "pg_controldata", data)
    settings = {
        "hba_file": here / "hba.conf",
        "ident_file": "/dev/null",
        "listen_addresses": "",
        "unix_socket_directories": here,
        "hot_standby": "off",  # so the first connection succeeds when the recovery has ended
        "restore_command": 'pgbackrest --no-config archive-get %f "%p" || { [ $? -eq 1 ] && exit 1; exit 200; }',
        "wal_level": "logical",
        "max_prepared_transactions": re.findall(r"max_prepared_xacts setting: +(\d+)", control)[0],
        "max_logical_replication_workers": 0,
        "dynamic_shared_memory_type": "mmap",  # leaves nothing in /dev/shm
        "autovacuum": "off",
        "fsync": "off",
    }
    Path("hba.conf").write_text("local all all trust\n")
    (data / "postgresql.conf").write_text("".join(f"{name} = '{value}'\n" for name, value in settings.items()))
    (data / "postgresql.auto.conf").write_text("")
    (data / "standby.signal").unlink(missing_ok=True)
    (data / "recovery.signal").touch()
    os.environ.update(PGHOST=str(here), PGUSER=request["superuser"], PGDATABASE="postgres")

    def query(statement: str) -> str:
        return run(programs / "psql", "-XAt", "-c", statement).strip()

    serve(lambda: query("SELECT NOT pg_is_in_recovery()") == "t", programs / "postgres", "-D", data)
    last = stanza["archive"][-1]["max"]
    if f'restored log file "{last}"' not in LOG.read_text(errors="replace"):
        raise Problem(f"The recovery ended before the last archived WAL segment, {last}. The WAL archive has a gap.")
    databases = query("SELECT datname FROM pg_database WHERE datallowconn").splitlines()
    for database in databases:
        os.environ["PGDATABASE"] = database
        run(programs / "pg_dump", "--format=plain", "--no-sync", "--file=/dev/null")
    return (
        f"read all rows of {len(databases)} databases, from backup {stanza['backup'][-1]['label']} and WAL up to {last}"
    )


def applications(_request: Settings) -> str:
    """The download has verified the volumes' files."""
    here = Path.cwd()
    if dumps := sorted(here.glob("backup/*/postgresql/*")):
        programs = max(Path("/usr/lib/postgresql").glob("*/bin/initdb"), default=Path("initdb")).parent
        run(programs / "initdb", "--no-sync", "--auth=trust", "--username=postgres", "data")
        options = ["-k", here, "--listen_addresses=", "--fsync=off", "--dynamic_shared_memory_type=mmap"]
        serve(lambda: run(programs / "pg_isready", "-h", here), programs / "postgres", "-D", "data", *options)
        for owner in {description(dump)["owner"] for dump in dumps}:
            run(programs / "createuser", "-h", here, "-U", "postgres", "--", owner)
    server = {"postgresql": {"socket_directory": str(here), "port": 5432, "superuser": "postgres", "user": ""}}
    for dump in dumps:
        database = Database(server, "drill", {"database": dump.name, "owner": description(dump)["owner"]})
        database.load(dump, "--no-acl")  # the cluster's other roles are missing
        database.drop_staged()
    snapshots = [run("redis-check-rdb", path) for path in here.glob("backup/*/redis/dump.rdb")]
    volumes = list(here.glob("backup/*/volumes/*"))
    return f"loaded {len(dumps)} databases, and read {len(snapshots)} Redis snapshots and {len(volumes)} volumes"


def rabbitmq_plugins() -> list[str]:
    """The live node's plugins that add exchange types or parameters."""
    path = Path("/etc/rabbitmq/enabled_plugins")
    enabled = re.findall(r"\brabbitmq_\w+", path.read_text(encoding="utf-8")) if path.exists() else []
    return [name for name in enabled if not re.search("management|prometheus|peer_discovery", name)]


def main() -> None:
    request = {**json.load(sys.stdin), "plugins": rabbitmq_plugins()}
    checks: list[Callable[[Settings], str]] = [consul, redis, rabbitmq, chroma, neo4j, postgresql, applications]
    check = {each.__name__: each for each in checks}[request["store"]]
    try:
        run("ip", "link", "set", "lo", "up")
        os.chdir(request["scratch"])
        os.environ.clear()
        os.environ.update(PATH="/usr/local/bin:/usr/bin:/bin", HOME=request["scratch"], LC_ALL="C.UTF-8")
        # A change of the user would cancel the signal by which unshare ends this process, so a child changes the user.
        if child := os.fork():
            os._exit(1 if wait_for(child) else 0)
        os.setgroups([])
        os.setgid(request["gid"])
        os.setuid(request["uid"])
        sys.stdout.write(check(request))
    except (Problem, OSError) as problem:
        raise SystemExit(str(problem)) from None


def wait_for(child: int) -> int:
    """As process 1 of the namespace, this process also reaps the servers' orphans."""
    while (ended := os.wait())[0] != child:
        pass
    return ended[1]


if __name__ == "__main__":
    main()
