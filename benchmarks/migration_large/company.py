"""A company with the lab's old platform: its clients, the playbooks that it runs, and what they did to the clients."""

from __future__ import annotations

import json
import os
import re
import signal
import ssl
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pika
import psycopg
import redis
import yaml

from benchmarks.common.hosts import Hosts
from benchmarks.common.migration_clients import (
    Broker,
    Caller,
    Client,
    Consumer,
    Keys,
    Publisher,
    Store,
    address_of,
    callers_names,
    declare,
    messages,
)
from benchmarks.common.report import LOGS, ROOT, say
from lab import converge
from tests.integration.migration_ledger import Ledger, verdict

OLD_PLATFORM = ROOT / "lab" / "old_platform"
BACK = "playbooks/migrate/rollback.yml"
NAME = "api.company.test"
STEP_BEGINS = "Run step "  # the first task of playbooks/parts/migrate/tasks/part.yml
CALLERS = 8


class Databases:
    """What the ledger of rows asks for: the old server and the members of the new cluster, whoever takes writes."""

    def __init__(self, old: str, new: list[str], password: str) -> None:
        self.old, self.new, self.password = old, ",".join(new), password

    def connect(self, hosts: str, port: int = 5432) -> psycopg.Connection[Any]:
        return psycopg.connect(
            host=hosts,
            port=port,
            user="application",
            password=self.password,
            dbname="application",
            target_session_attrs="read-write" if "," in hosts else "any",
            connect_timeout=5,
            autocommit=True,
            prepare_threshold=None,
        )

    def client(self, pooler_port: int = 0) -> psycopg.Connection[Any]:
        return self.connect(self.old, pooler_port) if pooler_port else self.connect(f"{self.old},{self.new}")

    def ask(self, side: str, query: str) -> list[tuple[Any, ...]]:
        with self.connect(side) as session:
            cursor = session.execute(query)
            return cursor.fetchall() if cursor.description else []


class Company:
    """Its clients, and what each step of the move did to them."""

    def __init__(self, hosts: Hosts, old_rows: int, old_keys: int) -> None:
        self.hosts, self.old_rows, self.old_keys = hosts, old_rows, old_keys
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
        self.rows = [
            Ledger(self.databases, f"writer-{port}", port, Client.pause_seconds)  # type: ignore[arg-type]  # same methods as the tests' class
            for port in (0, 6432)
        ]
        self.keys = Keys(self.old_store, self.new_store)
        self.publishers = [Publisher(self.old_broker), Publisher(self.new_broker)]
        self.consumers = [Consumer(self.old_broker), Consumer(self.new_broker)]
        # Half of them follow the name, the others never learn of another address.
        addresses = (lambda: address_of(NAME, where["old-1"]), lambda: where["old-1"])
        self.callers = [Caller(addresses[n % 2], authority, callers_names()[n::CALLERS]) for n in range(CALLERS)]
        self.steps: list[dict[str, Any]] = []

    def named(self) -> dict[str, list[Ledger | Client]]:
        return {
            "rows": [self.rows[0]],
            "rows by PgBouncer": [self.rows[1]],
            "keys": [self.keys],
            "messages": [*self.publishers],
            "answers": [*self.callers],
        }

    def run(self, log: Path, playbook: str, *options: str, killed_at: tuple[str, float] | None = None) -> int:
        """Its exit code. It is killed with all that it has started here, so many seconds after it has said a pattern; what runs on the hosts goes on."""
        inventories = (self.hosts.settings.made_inventory, OLD_PLATFORM / "legacy.yml", OLD_PLATFORM / "copier.yml")
        command = ["ansible-playbook", *(f"--inventory={each}" for each in inventories), playbook, *options]
        variables = {**os.environ, **converge.environment(self.hosts.settings)}
        with (
            log.open("w", encoding="utf-8") as output,
            subprocess.Popen(
                command,
                cwd=ROOT,
                env=variables,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                process_group=0,
            ) as process,
        ):
            try:
                if killed_at:
                    while process.poll() is None and not re.search(killed_at[0], log.read_text(encoding="utf-8")):
                        time.sleep(0.1)
                    time.sleep(killed_at[1])
                else:
                    process.wait()
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
        return process.returncode

    def play(
        self, title: str, playbook: str, *options: str, stops: str = "", kills: Sequence[tuple[str, float]] = ()
    ) -> None:
        """One run, and what the clients noticed of it. `stops` is what it says when it has to.

        Before it comes a run for each of `kills`, which is killed so many seconds after a step of such a name has begun.
        """
        say(title)
        LOGS.mkdir(parents=True, exist_ok=True)
        log = LOGS / f"migration-{len(self.steps)}.log"
        began, killed_in = time.monotonic(), []
        for number, (steps, seconds) in enumerate(kills):
            own = log.with_suffix(f".killed-{number}.log")
            code = self.run(own, playbook, *options, killed_at=(f"{STEP_BEGINS}({steps})", seconds))
            if code != -signal.SIGKILL:
                sys.exit(f"{playbook} exited with code {code} before it could be killed. See {own}.")
            killed_in.append(re.findall(rf"{STEP_BEGINS}([\w.]+)", own.read_text(encoding="utf-8"))[-1])
            options = (*options, "--extra-vars=migration_take_over=true")
        code = self.run(log, playbook, *options)
        self.note(f"{title}, killed in {', '.join(killed_in)}" if kills else title, time.monotonic() - began)
        said = re.search(rf"\[ERROR\]: (?:\w+ failed: )*(.*{re.escape(stops)}.*)", log.read_text(encoding="utf-8"))
        if stops and code and said:
            self.steps[-1]["said"] = said[1]
        elif code or stops:
            sys.exit(f"{playbook} did not end as expected (exit code {code}). See {log}.")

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

    def calm(self, title: str, seconds: int) -> None:
        time.sleep(seconds)
        self.note(title, seconds)

    def prepare(self) -> None:
        """Also after a run that was broken off."""
        self.play("full rollback", BACK, "--extra-vars=migration_back_to=0 migration_take_over=true")
        sizes = f"--extra-vars=old_rows={self.old_rows} old_keys={self.old_keys}"
        self.play("set up the old platform", "lab/old_platform/setup.yml", sizes)
        self.play("install the Redis copier", "playbooks/cache.yml", "--tags", "redis_copier")
        self.databases.ask(self.databases.new, (OLD_PLATFORM / "tables.sql").read_text(encoding="utf-8"))
        # What the lab's own agents have answered has to be gone.
        self.databases.ask(self.databases.new, "DELETE FROM agent_data")
        declare(self.old_broker)
        self.steps.clear()

    def start(self) -> None:
        for client in (*self.rows, self.keys, self.publishers[0], self.consumers[0], *self.callers):
            client.start()

    def stop(self) -> None:
        senders: list[Ledger | Client] = [*self.rows, self.keys, *self.publishers, *self.callers]
        for clients in (senders, self.consumers):
            for client in clients:
                if client.is_alive():
                    client.stop()
            time.sleep(3)  # the last messages

    def verdicts(self, side: str) -> dict[str, dict[str, int]]:
        """By what the old or the new side has."""
        found = verdict(self.databases, getattr(self.databases, side), self.rows, self.old_rows)  # type: ignore[arg-type]  # same methods as the tests' class
        return {
            "rows": {"acknowledged": sum(each.acknowledged for each in self.rows), **found},
            "keys": self.keys.verdict(self.old_store if side == "old" else self.new_store),
            "messages": messages(self.publishers, self.consumers),
            "answers": {
                "acknowledged": sum(each.answered_at.total() for each in self.callers),
                "at_the_new_address": sum(each.answered_at[self.hosts.virtual_address] for each in self.callers),
                "lost": sum(each.unanswered for each in self.callers),
            },
        }

    def errors(self) -> list[tuple[str, str, int]]:
        """By kind, and the first line of what clients were told."""
        found: Counter[tuple[str, str]] = Counter()
        for kind, clients in self.named().items():
            for client in clients:
                for text, count in client.errors.items():
                    found[kind, text.splitlines()[0]] += count
        return sorted((kind, text, count) for (kind, text), count in found.items())
