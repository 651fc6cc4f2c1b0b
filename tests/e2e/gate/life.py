"""The gate's ledger. It writes to every store of the platform and of the application, and lasts through all stages."""

from __future__ import annotations

import contextlib
import functools
import itertools
import json
import ssl
import time
from collections.abc import Callable, Iterator

import pika
import redis
from ansible_collections.sutazai.platform.plugins.module_utils.failover import targets

from lab import installed
from tests.e2e.ledger import Edge, Ledger, Store
from tests.e2e.small_lab import LAB, secrets
from tests.paced import Paced, require

DIRECTORY = LAB.project / "gate"
SAVED, BUNDLE = DIRECTORY / "ledger.json", DIRECTORY / "ca.crt"
API = "/apps/shop/api/"
APPLICATION = ("app rows", "app keys", "app files", "app messages", "app pages")
#: Backups hold RabbitMQ's definitions, but no messages.
QUEUES = ("messages", "app messages")


def trust_the_current_cas() -> None:
    """Does what the manual asks of outside clients during a rotation: they add next-ca.crt to their CA file."""
    known = BUNDLE.read_text() if BUNDLE.exists() else ""
    for name in ("ca.crt", "next-ca.crt"):
        with contextlib.suppress(FileNotFoundError):
            if (text := (LAB.state / "pki" / name).read_text()) not in known:
                BUNDLE.with_suffix(".new").write_text(known := known + text)
                BUNDLE.with_suffix(".new").replace(BUNDLE)


class Life(Ledger):
    def __init__(self) -> None:
        saved = json.loads(SAVED.read_text()) if SAVED.exists() else {"notes": {}, "stores": {}}
        trust_the_current_cas()
        edge = Edge(LAB.address(installed.VIP_INDEX), str(BUNDLE), secrets()["gateway_api_key"], 30)
        hosts = [LAB.address(index) for index in installed.HOSTS["small"].values()]
        super().__init__(edge, hosts, secrets(), memory=True, run="00000000")
        #: What a test leaves for a later one, which may run in another process.
        self.notes = saved["notes"]
        self.secrets += self.notes.get("previous secrets", [])
        self.releases: list[str] = []
        self.trust = Paced(lambda _number: trust_the_current_cas(), 1)
        self._consul_hosts = itertools.cycle(hosts)
        self.stores |= {
            "keys": Store(self._add_key, self._keys, 2, redis.RedisError, OSError, connect=self.redis),
            "messages": Store(
                self._publish, self._messages, 2, pika.exceptions.AMQPError, OSError, connect=self.broker
            ),
            "consul": Store(
                lambda n, session: session.write("", n), self._consul_keys, 2, Exception, connect=self.consul
            ),
            "app pages": Store(self._visit, lambda numbers: numbers, 1.5),
        }
        for name in ("rows", "keys", "messages", "files"):
            call = functools.partial(self._call, name)
            self.stores[f"app {name}"] = Store(call, lambda _numbers, call=call: call("all"), 8)
        for name in QUEUES:
            self.stores[name].read = functools.partial(self._consume, name, self.stores[name].read)
        offset = time.time() - time.monotonic()
        for name, numbers in saved["stores"].items():
            self.stores[name].acknowledged |= {int(number): moment - offset for number, moment in numbers.items()}

    def save(self) -> None:
        offset = time.time() - time.monotonic()
        stores = {
            name: {number: moment + offset for number, moment in dict(store.acknowledged).items()}
            for name, store in self.stores.items()
        }
        SAVED.with_suffix(".new").write_text(json.dumps({"notes": self.notes, "stores": stores}))
        SAVED.with_suffix(".new").replace(SAVED)

    def redis(self, server: tuple[str, int] | None = None) -> redis.Redis:
        def connect(password: str) -> redis.Redis:
            options = {"username": "application", "password": password, "ssl": True, "ssl_ca_certs": str(BUNDLE)}
            options |= {"socket_timeout": 3, "socket_connect_timeout": 1, "retry": None}
            sentinels = redis.Sentinel([(host, 26379) for host in self.hosts], sentinel_kwargs=options)
            return redis.Redis(
                *(server or sentinels.discover_master("redis")), single_connection_client=True, **options
            )

        return self.log_in("redis_application_password", connect)

    def _add_key(self, number: int, client: redis.Redis) -> None:
        client.sadd("ledger", number)
        require(client.wait(1, 2000), "no replica has the key")

    def _keys(self, _numbers: set[int]) -> Iterator[int]:
        with self.redis() as client:
            return map(int, client.smembers("ledger"))

    def broker(self) -> pika.BlockingConnection:
        def connect(password: str) -> pika.BlockingConnection:
            tls = pika.SSLOptions(ssl.create_default_context(cafile=BUNDLE), "rabbitmq.service.consul")
            options = {"credentials": pika.PlainCredentials("application", password), "ssl_options": tls}
            options |= {"port": 5671, "heartbeat": 10, "socket_timeout": 2, "blocked_connection_timeout": 5}
            return pika.BlockingConnection([pika.ConnectionParameters(host, **options) for host in self.hosts])

        connection = self.log_in("rabbitmq_application_password", connect)
        connection.ledger = connection.channel()
        connection.ledger.confirm_delivery()
        connection.ledger.queue_declare("ledger", durable=True, arguments={"x-queue-type": "quorum"})
        return connection

    def _publish(self, number: int, connection) -> None:
        connection.ledger.basic_publish(
            "", "ledger", str(number), pika.BasicProperties(delivery_mode=2), mandatory=True
        )

    def _messages(self, _numbers: set[int]) -> list[int]:
        with self.broker() as connection:
            return list(map(int, iter(lambda: connection.ledger.basic_get("ledger", auto_ack=True)[2], None)))

    def consul(self) -> targets.ConsulSession:
        def connect(token: str) -> targets.ConsulSession:
            settings = targets.Settings("ledger", address, 8501, ca_file=str(BUNDLE), token=token)
            session = targets.Consul(settings).open(5)
            session.request("PUT", "sutazai/failover/login", b"")
            return session

        address = f"https://{next(self._consul_hosts)}"
        return self.log_in("platform_consul_management_token", connect)

    def _consul_keys(self, _numbers: set[int]) -> list[int]:
        with contextlib.closing(self.consul()) as session:
            return session.target.found()["check-and-set"]

    def _consume(self, name: str, drain: Callable[[set[int]], list[int]], numbers: set[int]) -> list[int]:
        """Returns all messages that the queue has ever delivered."""
        consumed = self.notes.setdefault(f"consumed {name}", [])
        consumed += drain(numbers)
        return consumed

    def _call(self, function: str, argument: object):
        return json.loads(self.edge.require("GET", f"{API}{function}/{argument}")[1])

    def _visit(self, number: int) -> None:
        body = self.twice(lambda: self.edge.require(("GET", "POST")[number % 2], API))[1]
        self.releases.append(json.loads(body)["RELEASE"])

    def check(self) -> float:
        """Fails if an acknowledged record is missing. Returns a time before which all records were found."""
        began = time.time()
        assert not (losses := self.losses()), f"These acknowledged records are missing: {losses}"
        return began

    def forget(self, since: float, *names: str) -> None:
        """Stops expecting the records that were acknowledged after a time."""
        moment = since - time.time() + time.monotonic()
        for store in self.chosen(names):
            for number in [number for number, at in dict(store.acknowledged).items() if at >= moment]:
                del store.acknowledged[number]
        self.save()

    def newest(self, *names: str) -> dict[str, int]:
        return {name: max(self.stores[name].acknowledged) for name in names}

    def holders(self, numbers: dict[str, int]) -> list[str]:
        """Returns the stores that still have their record from `newest`."""
        return [name for name, number in numbers.items() if number in set(self.stores[name].read({number}))]

    @contextlib.contextmanager
    def serving(self) -> Iterator[None]:
        """Fails if a request to the API or the application fails twice during the block."""
        self.wait_for_service()
        before = len(self.failed)
        yield
        self.wait_for_service()
        assert self.failed[before:] == []

    @contextlib.contextmanager
    def paused(self, *names: str) -> Iterator[None]:
        self.stop(*names)
        yield
        self.start(*names)
