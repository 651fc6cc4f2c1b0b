#!/usr/bin/env python3
"""Move an old platform to the lab's and back, while its clients write, and write what became of their data into benchmarks/migration/.

`make migration-demo` makes a lab with a host for the old platform (lab/old_platform/) and runs this.
"""

from __future__ import annotations

import argparse
import json
import os
import random
import re
import signal
import ssl
import subprocess
import sys
import time
from collections import Counter
from datetime import UTC, datetime
from typing import Any

import pika
import psycopg
import redis
import yaml

from benchmarks.hosts import ROOT, Hosts
from benchmarks.lab import LOGS, say
from benchmarks.migration_clients import Broker, Caller, Client, Consumer, Keys, Publisher, Store, declare, messages
from benchmarks.report import keep
from lab import converge
from tests.integration.migration_ledger import Ledger, verdict

RESULTS = ROOT / "benchmarks" / "migration"
OLD_PLATFORM = ROOT / "lab" / "old_platform"
CALM_SECONDS = 20
CALLERS = 4
ROWS = 100_000  # as setup.yml makes them


class Databases:
    """What the ledger of rows asks for: the old server and the members of the new cluster, whoever takes writes."""

    def __init__(self, old: str, new: list[str], password: str) -> None:
        self.old, self.new, self.password = old, ",".join(new), password

    def connect(self, hosts: str) -> psycopg.Connection[Any]:
        return psycopg.connect(
            host=hosts,
            port=5432,
            user="application",
            password=self.password,
            dbname="application",
            target_session_attrs="read-write" if "," in hosts else "any",
            connect_timeout=5,
            autocommit=True,
        )

    def client(self, _pooler_port: int = 0) -> psycopg.Connection[Any]:
        return self.connect(f"{self.old},{self.new}")

    def ask(self, side: str, query: str) -> list[tuple[Any, ...]]:
        with self.connect(side) as session:
            cursor = session.execute(query)
            return cursor.fetchall() if cursor.description else []


class Company:
    """Its clients, and what each step of the move did to them. Each phase is killed `kills` times before it may end."""

    def __init__(self, hosts: Hosts, kills: int) -> None:
        self.hosts, self.kills, self.random = hosts, kills, random.Random(kills)
        secrets = yaml.safe_load((hosts.settings.inventory / "group_vars/all/secrets.yml").read_text())
        where = hosts.addresses
        authority = str(hosts.authority)
        new = [address for name, address in where.items() if name.startswith("postgresql-")]
        self.databases = Databases(where["old-1"], new, secrets["patroni_application_password"])
        password = secrets["redis_application_password"]
        cluster = {"username": "shop", "password": password, "ssl": True, "ssl_ca_certs": authority}
        self.old_store = Store(lambda: redis.Redis(where["old-1"], password=password, decode_responses=True), "")
        self.new_store = Store(
            lambda: redis.RedisCluster(where["redis-1"], 6379, decode_responses=True, **cluster), "carts:"
        )
        login = pika.PlainCredentials("application", secrets["rabbitmq_application_password"])
        tls = pika.SSLOptions(ssl.create_default_context(cafile=authority), where["rabbitmq-1"])
        self.old_broker = Broker(pika.ConnectionParameters(where["old-1"], credentials=login), "old")
        self.new_broker = Broker(
            pika.ConnectionParameters(where["rabbitmq-1"], 5671, credentials=login, ssl_options=tls), "new"
        )
        self.rows = [Ledger(self.databases, f"writer-{n}") for n in range(2)]
        self.keys = Keys(self.old_store, self.new_store)
        self.publishers = [Publisher(self.old_broker), Publisher(self.new_broker)]
        self.consumers = [Consumer(self.old_broker), Consumer(self.new_broker)]
        names = [f"caller-{number}" for number in range(100)]
        self.callers = [Caller(where["old-1"], names[number::CALLERS]) for number in range(CALLERS)]
        self.steps: list[dict[str, Any]] = []

    def named(self) -> dict[str, list[Ledger | Client]]:
        return {"rows": [*self.rows], "keys": [self.keys], "messages": [*self.publishers], "answers": [*self.callers]}

    def play(self, title: str, playbook: str, *options: str, stops: str = "") -> None:
        """One run, and what the clients noticed of it. `stops` is what it says when it has to."""
        inventories = [
            hosts_file for name in ("legacy", "copier") for hosts_file in ("-i", OLD_PLATFORM / f"{name}.yml")
        ]
        say(title)
        LOGS.mkdir(parents=True, exist_ok=True)
        log = LOGS / f"migration-{len(self.steps)}.log"
        command = ["ansible-playbook", "-i", self.hosts.settings.made_inventory, *inventories, playbook, *options]
        began = time.monotonic()
        with log.open("w", encoding="utf-8") as output:

            def run(*more: str, seconds: float | None = None) -> int:
                """Its exit code. After `seconds` it is killed with all that it has started here; what runs on the hosts goes on."""
                with subprocess.Popen(
                    [*command, *more],
                    cwd=ROOT,
                    env={**os.environ, **converge.environment(self.hosts.settings)},
                    stdout=output,
                    stderr=output,
                    stdin=subprocess.DEVNULL,
                    start_new_session=True,
                ) as process:
                    try:
                        return process.wait(seconds)
                    except subprocess.TimeoutExpired:
                        os.killpg(process.pid, signal.SIGKILL)
                        return process.wait()

            killed = [round(self.random.uniform(5, 90)) for _ in range(self.kills if "/migrate/" in playbook else 0)]
            taking_over = ["--extra-vars=migration_take_over=true"] if killed else []
            for seconds in killed:
                run(*taking_over, seconds=seconds)
            code = run(*taking_over)
        self.note(
            f"{title}, killed after {', '.join(map(str, killed))} s" if killed else title, time.monotonic() - began
        )
        said = (
            re.search(rf"\[ERROR\]: (?:\w+ failed: )*(.*{re.escape(stops)}.*)", log.read_text(encoding="utf-8"))
            if stops and code
            else None
        )
        if said:
            self.steps[-1]["said"] = said[1]
        elif code or stops:
            sys.exit(f"{playbook} ended with {code}, see {log}")

    def note(self, title: str, seconds: float) -> None:
        found: dict[str, Any] = {"step": title, "seconds": round(seconds)}
        for name, clients in self.named().items():
            times = sorted(each for client in clients for each in client.seconds)
            for client in clients:
                client.seconds.clear()
            if times:
                found[name] = {
                    "done": len(times),
                    "median_ms": round(1000 * times[len(times) // 2], 1),
                    "p99_ms": round(1000 * times[int(0.99 * len(times))], 1),
                    "longest_ms": round(1000 * times[-1]),
                }
        self.steps.append(found)
        say(json.dumps(found))

    def calm(self, title: str) -> None:
        time.sleep(CALM_SECONDS)
        self.note(title, CALM_SECONDS)

    def prepare(self) -> None:
        self.play("the old platform", "lab/old_platform/setup.yml")
        self.play("the copier", "playbooks/cache.yml", "--tags", "redis_copier")
        # What the lab's own agents have answered has to be gone.
        self.databases.ask(self.databases.new, "DELETE FROM agent_data")
        self.databases.ask(
            self.databases.new, "CREATE INDEX IF NOT EXISTS agent_data_key ON agent_data ((data->>'key'))"
        )
        declare(self.old_broker)
        # What clients of an earlier run have left.
        self.databases.ask(self.databases.old, "DELETE FROM agent_data WHERE data->>'key' LIKE 'writer-%'")
        self.old_store.connect().delete(*self.keys.rows)
        self.steps.clear()

    def move(self) -> None:
        for client in (*self.rows, self.keys, self.publishers[0], *self.consumers, *self.callers):
            client.start()
        migrate = "playbooks/migrate/"
        self.calm("before")
        self.play("phase 1, --check", f"{migrate}phase1_prepare.yml", "--check")
        self.play("phase 1", f"{migrate}phase1_prepare.yml")
        # The new side has the queues now, and a consumer for them.
        self.fail_the_gate(f"{migrate}phase2_services.yml")
        self.play("phase 2", f"{migrate}phase2_services.yml")
        self.publishers[1].start()
        self.play("phase 3", f"{migrate}phase3_cutover.yml")
        self.calm("on the new platform")
        self.play("back to phase 1", f"{migrate}rollback.yml", "-e", "migration_back_to=1")
        self.publishers[1].stop()
        self.consumers[1].stop()
        self.play("back to the beginning", f"{migrate}rollback.yml", "-e", "migration_back_to=0")
        self.calm("on the old platform again")

    def fail_the_gate(self, playbook: str) -> None:
        """Without its gateways the new platform has no answers, so the callers have to go back by themselves."""
        gateways = self.hosts.called("gateway")
        for host in gateways:
            self.hosts.run(host, "systemctl stop envoy-gateway")
        self.play("phase 2, new gateways stopped", playbook, stops="of the callers again")
        for host in gateways:
            self.hosts.run(host, "systemctl start envoy-gateway")
        failed = sum(each.unanswered for each in self.callers)
        self.steps[-1]["said"] += f" Until then {failed} requests failed twice."
        for each in self.callers:
            each.unanswered = 0

    def stop(self) -> None:
        for client in (*self.rows, self.keys, self.publishers[0], *self.callers):
            client.stop()
        time.sleep(5)  # the last messages
        self.consumers[0].stop()

    def verdicts(self) -> dict[str, dict[str, int]]:
        found = verdict(self.databases, self.databases.old, self.rows, ROWS)
        return {
            "rows": {"acknowledged": sum(each.acknowledged for each in self.rows), **found},
            "keys": self.keys.verdict(self.old_store),
            "messages": messages(self.publishers, self.consumers),
            "answers": {
                "acknowledged": sum(each.answered for each in self.callers),
                "lost": sum(each.unanswered for each in self.callers),
            },
        }


def page(run: dict[str, Any]) -> str:
    kinds = ("rows", "keys", "messages", "answers")
    lines = [
        "# Moving a company over, and back",
        "",
        f"`make migration-demo` on {run['date']}, {run['cores']} cores: one PostgreSQL with {ROWS:,} rows, one Redis, one RabbitMQ and the agents behind an "
        "nginx, all of Debian 12, move to the lab's clusters while clients write and ask one after the other. Times are of one write or answer with all its "
        "repetitions: median, 99th percentile and longest, in ms. An answer is lost when its request failed twice.",
        "",
        "| step | seconds | rows | keys | messages | answers |",
        "|---|---|---|---|---|---|",
    ]
    for step in run["steps"]:
        cells = [
            f"{step[kind]['median_ms']} / {step[kind]['p99_ms']} / {step[kind]['longest_ms']}" if kind in step else "–"
            for kind in kinds
        ]
        lines.append(f"| {step['step']} | {step['seconds']} | {' | '.join(cells)} |")
    lines += ["", "| afterwards | " + " | ".join(kinds) + " |", "|---|---|---|---|---|"]
    for word in ("acknowledged", "lost", "doubled", "old_version", "never_sent", "back_again"):
        cells = [f"{run['verdicts'][kind][word]:,}" if word in run["verdicts"][kind] else "–" for kind in kinds]
        lines.append(f"| {word.replace('_', ' ')} | {' | '.join(cells)} |")
    lines += [f"\n{step['step']}: {step['said']}" for step in run["steps"] if "said" in step]
    lines += ["", "What clients were told while they wrote:", ""]
    lines += [f"- {kind}: {count} × {text}" for kind, text, count in run["errors"]] or ["- no error"]
    return "\n".join(lines) + "\n"


def errors(named: dict[str, list[Any]]) -> Counter[tuple[str, str]]:
    """By kind, and the first line of what clients were told."""
    found: Counter[tuple[str, str]] = Counter()
    for kind, clients in named.items():
        for client in clients:
            for text, count in client.errors.items():
                found[kind, text.splitlines()[0]] += count
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--kills", type=int, default=0, help="how often each run is killed before it may end")
    arguments = parser.parse_args()
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"
    company = Company(Hosts(os.environ.get("LAB_MORE_HOSTS", "lab/old_platform/hosts.yml")), arguments.kills)
    company.prepare()
    try:
        company.move()
    finally:
        company.stop()
    run = {
        "date": f"{datetime.now(UTC):%Y-%m-%d}",
        "cores": os.cpu_count(),
        "steps": company.steps,
        "verdicts": company.verdicts(),
        "errors": sorted([kind, text, count] for (kind, text), count in errors(company.named()).items()),
    }
    keep(RESULTS / "killed" if arguments.kills else RESULTS, run, page(run))
    say(f"{RESULTS.relative_to(ROOT)}: {json.dumps(run['verdicts'])}")


if __name__ == "__main__":
    main()
