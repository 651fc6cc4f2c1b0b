"""`python -m benchmarks.graph_failover`: kills Neo4j's primary under writes, on real servers on loopback."""

from __future__ import annotations

import argparse
import base64
import contextlib
import http.client
import itertools
import json
import os
import sys
import tempfile
import threading
import time
import urllib.request
from pathlib import Path
from typing import Any

import yaml

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / ".ansible/collections"))

from benchmarks.common import report
from tests.integration import neo4j_pair
from tests.integration.neo4j_pair import DIRECT, Host
from tests.integration.neo4j_servers import JAVA, LIBRARY, MISSING, PASSWORD
from tests.integration.waiting import eventually

HERE = Path(__file__).parent
#: Small logs and frequent checkpoints, so that a short run includes rotation and pruning.
CONFIGURATION = """server.bolt.enabled=false
server.memory.pagecache.size=64m
dbms.usage_report.enabled=false
db.tx_log.preallocate=false
db.tx_log.rotation.size=128k
db.tx_log.rotation.retention_policy=2 files
db.checkpoint.interval.time=5s
"""
COLUMNS = {
    "acknowledged": "acknowledged writes",
    "writable_seconds": "writable again after (s)",
    "lost": "lost writes",
    "lost_seconds": "lost period (s)",
    "overlapping": "writes on two servers at once",
    "load_average": "load average",
}


def query(host: Host, statement: str, database: str = "neo4j", password: str = PASSWORD) -> list[Any]:
    login = base64.b64encode(f"neo4j:{password}".encode()).decode()
    body = json.dumps({"statements": [{"statement": statement}]}).encode()
    headers = {"Authorization": f"Basic {login}", "Content-Type": "application/json"}
    with DIRECT.open(
        urllib.request.Request(f"{host.url}/db/{database}/tx/commit", body, headers),  # noqa: S310 - on loopback
        timeout=60,
    ) as response:
        result = json.load(response)
    if result["errors"]:
        raise OSError(result["errors"])
    return [row["row"][0] for row in result["results"][0]["data"]]


def fail_over(old: Host, new: Host, seconds: float) -> dict[str, Any]:
    """A client on each host writes all the time."""
    written: dict[str, dict[int, float]] = {old.name: {}, new.name: {}}
    numbers, stop = itertools.count(time.time_ns() // 1000), threading.Event()

    def client(host: Host) -> None:
        while not stop.wait(0.05):
            with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
                query(host, f"CREATE (:Ledger {{n: {(number := next(numbers))}, text: '{'x' * 1000}'}})")
                written[host.name][number] = time.monotonic()

    threads = [threading.Thread(target=client, args=(host,)) for host in (old, new)]
    for thread in threads:
        thread.start()
    try:
        eventually(lambda: written[old.name])
        time.sleep(seconds)
        killed = time.monotonic()
        old.kill()
        eventually(lambda: written[new.name], 300)
        load = os.getloadavg()[0]
        old.start()
        old.wait(300, state="standby")
    finally:
        stop.set()
        for thread in threads:
            thread.join()
    stored, promoted = set(query(new, "MATCH (l:Ledger) RETURN l.n")), min(written[new.name].values())
    lost = [moment for each in written.values() for number, moment in each.items() if number not in stored]
    return {
        "acknowledged": sum(map(len, written.values())),
        "writable_seconds": round(promoted - killed, 1),
        "lost": len(lost),
        "lost_seconds": round(max(0, killed - min(lost, default=killed)), 2),
        "overlapping": sum(moment >= promoted for moment in written[old.name].values()),
        "load_average": round(load, 1),
    }


def measure(directory: Path, rounds: int, seconds: float) -> dict[str, Any]:
    defaults = yaml.safe_load((report.ROOT / "roles/neo4j/defaults/main.yml").read_text(encoding="utf-8"))
    java = [*JAVA.split(), "-cp", f"{LIBRARY}/*"]
    settings = {
        "server_command": [*java, "org.neo4j.server.CommunityEntryPoint", "--console-mode"],
        "admin_command": [*java, "org.neo4j.cli.AdminTool"],
        "lease_seconds": defaults["neo4j_standby_lease_seconds"],
        "max_lag_seconds": defaults["neo4j_standby_max_lag_seconds"],
    }
    with neo4j_pair.platform(directory) as shared, neo4j_pair.pair(directory, shared | settings) as hosts:
        for host in hosts:
            host.config_file.write_text(host.config_file.read_text() + CONFIGURATION)
            host.start()
        hosts[0].wait(600, state="primary", standby_ready=True)
        # Both changes are newer than the base copy, so they reach the standby only through the logs.
        query(hosts[0], f"ALTER CURRENT USER SET PASSWORD FROM 'neo4j' TO '{PASSWORD}'", "system", "neo4j")
        query(hosts[0], "CREATE INDEX FOR (l:Ledger) ON (l.n)")
        failovers = []
        for number in range(rounds):
            failovers.append(fail_over(hosts[number % 2], hosts[1 - number % 2], seconds))
            report.say(json.dumps(failovers[-1]))
        status, output = hosts[1 - rounds % 2].command("check")
        report.say(output[-2000:])
        return {"failovers": failovers, "consistent": status == 0}


def page(runs: dict[str, Any]) -> str:
    rows = [[number, *(run[name] for name in COLUMNS)] for number, run in enumerate(runs["failovers"], 1)]
    verdict = (
        f"After the last failover, the standby {'passed' if runs['consistent'] else 'failed'} the consistency check."
    )
    return report.paragraphs(report.table(["failover", *COLUMNS.values()], rows), verdict)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=2, help="number of failovers")
    parser.add_argument("--seconds", type=float, default=20, help="duration of the writes before each kill")
    arguments = parser.parse_args()
    if not LIBRARY:
        raise SystemExit(MISSING)
    with tempfile.TemporaryDirectory() as directory:
        runs = measure(Path(directory), arguments.rounds, arguments.seconds)
    report.keep(HERE, runs, page(runs))


if __name__ == "__main__":
    main()
