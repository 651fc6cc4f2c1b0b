"""The lab's old Compose host, and commands that read both sides without the migration's code."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
from collections import Counter

from redis import Redis, RedisCluster

from benchmarks.common.hosts import Hosts
from benchmarks.common.report import LOGS, ROOT
from benchmarks.migration_compose.writers import DirectRedis
from lab import compose_platform, converge
from lab.console import Console
from plugins.module_utils.builds import catalog

SOURCE = ROOT / "lab/compose_company"
OLD = "old-1"
NEW_DATABASES = {"acme": "app_shop", "reports": "reports"}
IMAGES = {
    "postgres:15": "postgres",
    "redis:7.0": "redis-server",
    "rabbitmq:3.10-management": "rabbitmq-server",
    "nginx:1.22": "nginx",
}
FILL = "for n = 1, ARGV[1] do redis.call('SET', 'old-' .. n, n) end"
REPORTS = "CREATE TABLE daily (day date PRIMARY KEY, orders int);"


class Company:
    def __init__(self, hosts: Hosts) -> None:
        self.hosts, self.settings = hosts, hosts.settings
        self.legacy = "legacy.yml"

    def play(self, log_name: str, playbook: str, *options: str, refusal: str = "") -> None:
        """With `refusal`, the playbook must fail with that text."""
        log = LOGS / f"migration-compose-{log_name}.log"
        LOGS.mkdir(parents=True, exist_ok=True)
        inventories = (f"--inventory={each}" for each in (self.settings.inventory, SOURCE / self.legacy))
        with log.open("w", encoding="utf-8") as output:
            done = subprocess.run(
                ["ansible-playbook", *inventories, playbook, *options],
                cwd=ROOT,
                env={**os.environ, **converge.environment(self.settings)},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                check=False,
            )
        if bool(done.returncode) != bool(refusal) or refusal not in log.read_text(encoding="utf-8"):
            raise SystemExit(f"{playbook} did not end as expected (exit code {done.returncode}). See {log}.")

    def load_images(self) -> None:
        stores = compose_platform.stores_image(Console(self.settings.directory, "stores-image", 1), self.settings)
        with subprocess.Popen(["docker", "save", stores], stdout=subprocess.PIPE) as saved:
            subprocess.run(self.hosts.ssh(OLD, "docker load --quiet"), stdin=saved.stdout, check=True)
        (agent,) = (self.settings.cache / "builds").glob(f"sutazai-agent-{catalog.image_tag()}-*.tar")
        with agent.open("rb") as archive:
            subprocess.run(self.hosts.ssh(OLD, "docker load --quiet"), stdin=archive, check=True)
        for name, command in IMAGES.items():
            recipe = f'FROM {stores}\nCOPY entrypoint.sh /\nSTOPSIGNAL SIGINT\nENTRYPOINT ["/entrypoint.sh"]\nCMD ["{command}"]\n'
            self.hosts.run(OLD, f"DOCKER_BUILDKIT=0 docker build --tag {name} --file - /srv/images", recipe.encode())

    def start(self, rows: int, keys: int) -> None:
        """Starts the old platform with its existing data, and creates the second database's schema on both sides."""
        self.play("setup", str(SOURCE / "setup.yml"))
        self.load_images()
        ready = "docker exec company-postgres pg_isready --host 127.0.0.1 && curl --fail --request PUT localhost/messages/first"
        self.hosts.run(OLD, "cd /srv/project && docker compose up --detach")
        self.hosts.run(OLD, f"timeout 120 sh -c 'until {ready}; do sleep 1; done'")
        orders = f"SELECT 'old-' || n, jsonb_build_object('total', n) FROM generate_series(1, {rows}) AS n"
        self.sql("old", "acme", f'INSERT INTO "Order" (reference, details) {orders}; CREATE DATABASE reports;')
        self.sql("old", "acme", "CREATE ROLE reporter; ALTER DATABASE reports OWNER TO reporter;")
        for side in ("old", "new"):
            self.sql(side, "reports", f"SET ROLE reporter; {REPORTS}")
        self.sql(
            "old", "reports", "INSERT INTO daily SELECT date '2020-01-01' + n, n FROM generate_series(1, 1000) AS n;"
        )
        self.redis("old", "EVAL", FILL, "0", str(keys))

    def start_second_redis(self, keys: int) -> DirectRedis:
        """Starts the source of legacy_redis.yml, and connects to both sides."""
        server = "docker run --detach --name carts --publish 6380:6379 --volume /data redis:7.0 redis-server"
        password = self.hosts.run(OLD, '. /srv/project/.env; printf %s "$PASSWORD"')
        self.hosts.run(OLD, f". /srv/project/.env; {server} --requirepass $PASSWORD")
        self.hosts.run(OLD, "timeout 30 sh -c 'until docker exec carts redis-cli ping; do sleep 1; done'")
        old = Redis(self.hosts.addresses[OLD], 6380, password=password, decode_responses=True)
        old.eval(FILL, 0, keys)
        new = RedisCluster(
            self.hosts.addresses["redis-4"],
            username="carts",
            password=password,
            decode_responses=True,
            ssl=True,
            ssl_ca_certs=str(self.settings.state / "pki/ca.crt"),
        )
        return DirectRedis({"old": (old, ""), "new": (new, "carts:")})

    def leader(self) -> str:
        query = "runuser -u postgres -- psql -Atc 'SELECT pg_is_in_recovery()' | grep -qx f"
        return next(host for host in self.hosts.members("postgresql") if self.hosts.says(host, query))

    def postgresql(self, side: str, database: str, command: str, stdin: str = "") -> str:
        if side == "old":
            line = f"docker exec --interactive company-postgres {command} --username acme {database}"
            return self.hosts.run(OLD, line, stdin.encode())
        line = f"runuser -u postgres -- {command} {NEW_DATABASES[database]}"
        return self.hosts.run(self.leader(), line, stdin.encode())

    def sql(self, side: str, database: str, statements: str) -> list[str]:
        psql = "psql --quiet --no-align --tuples-only --set ON_ERROR_STOP=1"
        return self.postgresql(side, database, psql, statements).splitlines()

    def dump(self, side: str) -> Counter[tuple[str, str]]:
        """Each row of both databases, with its table and columns."""
        rows: Counter[tuple[str, str]] = Counter()
        for database in NEW_DATABASES:
            text = self.postgresql(side, database, "pg_dump --data-only --schema public")
            for table, data in re.findall(r"^COPY (.*?) FROM stdin;\n(.*?)^\\\.$", text, re.MULTILINE | re.DOTALL):
                rows.update((f"{database}: {table}", row) for row in data.splitlines())
        return rows

    def redis(self, side: str, *arguments: str) -> list[str]:
        if side == "old":
            login = ". /srv/project/.env; docker exec --env REDISCLI_AUTH=$PASSWORD company-redis redis-cli"
            return self.hosts.run(OLD, f"{login} {shlex.join(arguments)}").splitlines()
        login = (
            "REDISCLI_AUTH=$(cat /etc/application-redis/shop/admin-password) "
            "redis-cli -s /run/application-redis/shop/redis.sock --user admin"
        )
        return self.hosts.run(
            self.hosts.members("application_redis")[0], f"{login} {shlex.join(arguments)}"
        ).splitlines()

    def references(self, side: str) -> dict[str, set[str]]:
        """What each kind of write has left on one side. A message counts when its consumer has stored a receipt."""
        tables = {"rows": '"Order"', "invoices": "invoices", "messages": "receipts"}
        found = {name: set(self.sql(side, "acme", f"SELECT reference FROM {table}")) for name, table in tables.items()}
        carts, sessions = (set(self.redis(side, "-n", number, "KEYS", "*")) for number in "01")
        return {**found, "keys": carts & sessions, "old keys": carts}
