"""The company's clients. Each keeps a ledger of the writes that the API has acknowledged."""

from __future__ import annotations

import http.client
import ssl
import threading
from dataclasses import dataclass, field

from benchmarks.common.migration_clients import Client, callers_names

CALLERS = callers_names()


@dataclass
class Endpoint:
    """The clients' base URL. `running` is cleared while both sides are compared."""

    host: str
    prefix: str = ""
    tls: ssl.SSLContext | None = None
    running: threading.Event = field(default_factory=threading.Event)


class Writer(Client):
    """Sends each write until it is acknowledged. Its time includes all attempts."""

    def __init__(self, endpoint: Endpoint, store: str) -> None:
        super().__init__()
        self.endpoint, self.store = endpoint, store
        self.acknowledged: list[str] = []

    def once(self) -> None:
        number, endpoint = len(self.acknowledged), self.endpoint
        reference = f"{self.store}-{number}"
        connection = (
            http.client.HTTPSConnection(endpoint.host, timeout=30, context=endpoint.tls)
            if endpoint.tls
            else http.client.HTTPConnection(endpoint.host, timeout=30)
        )
        try:
            headers = {"X-Caller": CALLERS[number % len(CALLERS)]}
            connection.request("PUT", f"{endpoint.prefix}/{self.store}/{reference}", headers=headers)
            response = connection.getresponse()
            body = response.read().decode().partition("\n")[0].strip()
        except http.client.HTTPException as error:
            raise ConnectionError(type(error).__name__) from error
        finally:
            connection.close()
        if response.status != http.client.NO_CONTENT:
            raise ConnectionError(f"{response.status} {body}")
        self.acknowledged.append(reference)

    def rest(self) -> None:
        super().rest()
        self.endpoint.running.wait()
