"""Stands in for Neo4j and neo4j-admin. Appends each write to a rotating transaction log, and prunes old logs into its store file."""

from __future__ import annotations

import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

WRITES_PER_LOG, KEPT_LOGS = 3, 2


def logs(data: Path, database: str) -> list[Path]:
    return sorted(data.glob(f"transactions/{database}/neostore.*"), key=lambda path: int(path.suffix[1:]))


def recover(data: Path, database: str) -> list[str]:
    """The store's entries, and those that only the logs have. Each log line has a number, so a gap is detected."""
    entries = (data / "databases" / database / "store").read_text().splitlines()
    for log in logs(data, database):
        whole = log.read_text().rpartition("\n")
        os.truncate(log, len(whole[0] + whole[1]))
        for number, entry in (line.split() for line in whole[0].splitlines()):
            assert int(number) <= len(entries), "the logs have a gap"
            entries += [entry] if int(number) == len(entries) else []
    return entries


def serve(data: Path, port: str) -> None:
    for database in ("neo4j", "system"):
        if not (data / "databases" / database).exists():
            for name in (f"databases/{database}/store", f"transactions/{database}/neostore.transaction.db.0"):
                (data / name).parent.mkdir(parents=True)
                (data / name).touch()
    databases = {database: recover(data, database) for database in ("neo4j", "system")}

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(" ".join(databases.get(self.path[1:], [str(os.getpid())])).encode())

        def do_POST(self) -> None:
            _, database, entry = self.path.split("/")
            entries = databases[database]
            with (data / f"transactions/{database}/neostore.transaction.db.{len(entries) // WRITES_PER_LOG}").open(
                "a"
            ) as log:
                log.write(f"{len(entries)} {entry}\n")
            entries.append(entry)
            (data / "databases" / database / "store.new").write_text("\n".join(entries))
            (data / "databases" / database / "store.new").rename(data / "databases" / database / "store")
            for old in logs(data, database)[:-KEPT_LOGS]:
                old.unlink()
            self.do_GET()

        def log_message(self, *_arguments) -> None:
            pass

    server = HTTPServer(("127.0.0.1", int(port)), Handler)
    print("INFO  Started.", flush=True)
    server.serve_forever()


if __name__ == "__main__":
    options = dict(argument.split("=") for argument in sys.argv if "=" in argument)
    if sys.argv[1:3] == ["database", "check"]:
        sys.exit("damage" in recover(Path(os.environ["NEO4J_HOME"], "data"), sys.argv[3]))
    conf = dict(line.split("=") for line in Path(options["--config-dir"], "neo4j.conf").read_text().splitlines())
    address = conf["server.http.listen_address"] if conf.get("server.http.enabled") != "false" else ":0"
    serve(Path(options["--home-dir"], "data"), address.rpartition(":")[2])
