"""Has gateways send this host's Fabio requests, or none.

Gateways ask Fabio for /health on the port of its requests. That is a route like any other, to Fabio's proxy for Consul, from a key in Consul that
only this host's Fabio reads: while it isn't there, Fabio answers that there is no route, and goes on with the rest.

fabio-turn wait|up|down SETTINGS    SETTINGS is a file in JSON, written by Ansible; the token is in CONSUL_HTTP_TOKEN
"""

import json
import os
import socket
import sys
import time
import urllib.error
import urllib.request
from collections.abc import Callable
from http.client import HTTPResponse


def consul(settings: dict, path: str, method: str = "GET", content: bytes = b"") -> HTTPResponse:
    """Sends a request to the Consul agent on this host, never through a proxy."""
    headers = {"X-Consul-Token": os.environ["CONSUL_HTTP_TOKEN"]}
    url = f"{settings['consul_url']}/v1/{path}"
    request = urllib.request.Request(url, data=content or None, headers=headers, method=method)  # noqa: S310 - the role sets the URL
    return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=5)


def change(settings: dict, method: str, content: bytes = b"") -> None:
    with consul(settings, f"kv/{settings['key']}", method, content) as response:
        if response.read().strip() != b"true":
            raise OSError(f"Consul rejected the change to the key {settings['key']}")


def retried(settings: dict, name: str, attempt: Callable[[], None]) -> None:
    until = time.monotonic() + settings["wait_seconds"]
    while True:
        try:
            attempt()
            return
        except OSError as error:
            if time.monotonic() > until:
                raise SystemExit(f"{name} is not ready after {settings['wait_seconds']} s: {error}") from error
        time.sleep(0.2)


def health_index(settings: dict, consistency: str) -> int:
    with consul(settings, f"health/state/any?{consistency}") as response:
        return int(response.headers["X-Consul-Index"])


def wait(settings: dict) -> None:
    """A Consul server that has just started replays its log. Its stale reads then list old ports, which other containers may have now."""
    current = 0

    def compare() -> None:
        nonlocal current
        current = current or health_index(settings, "consistent")
        if health_index(settings, "stale") < current:
            raise OSError("it has not caught up with the leader")

    retried(settings, "Consul", compare)


def up(settings: dict) -> None:
    """Fabio listens when it has its first routes."""

    def announce() -> None:
        socket.create_connection((settings["address"], settings["port"]), timeout=2).close()
        change(settings, "PUT", settings["route"].encode())

    retried(settings, "Fabio", announce)


def down(settings: dict) -> None:
    if not os.environ.get("MAINPID"):
        return  # it has died: there is nothing to wait for
    try:
        change(settings, "DELETE")
    except OSError as error:
        print(
            f"Cannot remove the /health route, so gateways may keep sending requests while Fabio stops: {error}",
            file=sys.stderr,
        )
    time.sleep(settings["drain_seconds"])


def main() -> None:
    turn, path = sys.argv[1:]
    with open(path, encoding="utf-8") as file:
        settings = json.load(file)
    {"wait": wait, "up": up, "down": down}[turn](settings)


if __name__ == "__main__":
    main()
