"""The company's clients. Each keeps a ledger of its acknowledged writes."""

from __future__ import annotations

import http.client
import ssl
import threading
import time
import zlib
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

import redis

PAUSE_SECONDS = 0.1
#: One name for each of the migration proxy's 100 buckets, so that every traffic share has callers.
CALLERS = sorted({zlib.crc32(name.encode()) % 100: name for name in (f"caller-{n}" for n in range(2000))}.values())


@dataclass
class Api:
    host: str
    prefix: str = ""
    tls: ssl.SSLContext | None = None

    def write(self, store: str, number: int) -> None:
        connection = (
            http.client.HTTPSConnection(self.host, timeout=30, context=self.tls)
            if self.tls
            else http.client.HTTPConnection(self.host, timeout=30)
        )
        try:
            headers = {"X-Caller": CALLERS[number % len(CALLERS)]}
            connection.request("PUT", f"{self.prefix}/{store}/{store}-{number}", headers=headers)
            response = connection.getresponse()
            body = response.read().decode().partition("\n")[0].strip()
        finally:
            connection.close()
        if response.status != http.client.NO_CONTENT:
            raise ConnectionError(f"{response.status} {body}")


class DirectRedis:
    """Writes to whichever side is not fenced. `sides` has the client and the key prefix of old and new."""

    def __init__(self, sides: dict[str, tuple[Any, str]]) -> None:
        self.sides, self.active = sides, "old"

    def write(self, store: str, number: int) -> None:
        client, prefix = self.sides[self.active]
        try:
            client.set(f"{prefix}{store}-{number}", number)
        except redis.exceptions.NoPermissionError:
            self.active = "new" if self.active == "old" else "old"
            raise

    def keys(self, side: str) -> set[str]:
        client, prefix = self.sides[side]
        return {key.removeprefix(prefix) for key in client.scan_iter(match=f"{prefix}*", count=10_000)}


class Writer(threading.Thread):
    """Repeats each write until it is acknowledged. Its time includes all attempts."""

    def __init__(self, write: Callable[[str, int], None], store: str, running: threading.Event) -> None:
        super().__init__(daemon=True)
        self.write, self.store, self.running = write, store, running
        self.acknowledged: list[str] = []
        self.seconds: list[float] = []
        self.errors: Counter[str] = Counter()

    def attempt(self, number: int) -> bool:
        try:
            self.write(self.store, number)
        except (OSError, http.client.HTTPException, redis.RedisError) as error:
            self.errors[f"{type(error).__name__}: {error}".removeprefix("ConnectionError: ")[:120]] += 1
            return False
        return True

    def run(self) -> None:
        while self.running.wait():
            began, number = time.monotonic(), len(self.acknowledged)
            while not self.attempt(number):
                time.sleep(PAUSE_SECONDS)
            self.acknowledged.append(f"{self.store}-{number}")
            self.seconds.append(time.monotonic() - began)
            time.sleep(PAUSE_SECONDS)
