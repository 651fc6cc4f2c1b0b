"""Has a gateway answer what has begun before systemd ends it, because Envoy itself drops it.

First it isn't ready any more, so that load balancers and Consul send its clients elsewhere; it goes on answering whoever still comes. Then it
takes no new connections, and this ends with its last request.

envoy-gateway-drain ADMIN_PORT LEAVE_SECONDS DRAIN_SECONDS
    LEAVE_SECONDS: how long others take to see that it isn't ready; DRAIN_SECONDS: how long all of it may take
"""

import json
import os
import sys
import time
import urllib.request

ACTIVE, UPGRADED = "http.gateway.downstream_rq_active", "http.gateway.downstream_cx_upgrades_active"


def ask(port: int, path: str, method: str) -> bytes:
    asked = urllib.request.Request(f"http://127.0.0.1:{port}{path}", method=method)
    # The gateway's administration on this host, never through a proxy.
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(asked, timeout=5) as answer:
        body: bytes = answer.read()
        return body


def active(port: int) -> int:
    """Running requests, without WebSockets, which stay open for hours. Envoy has no counts before its first listener."""
    stats = json.loads(ask(port, f"/stats?format=json&filter=^({ACTIVE}%7C{UPGRADED})$", "GET"))["stats"]
    counts = {stat.get("name"): int(stat.get("value", 0)) for stat in stats}
    return max(counts.get(ACTIVE, 0) - counts.get(UPGRADED, 0), 0)


def drain(port: int, leave_seconds: float, drain_seconds: float) -> None:
    until = time.monotonic() + drain_seconds
    ask(port, "/healthcheck/fail", "POST")
    time.sleep(min(leave_seconds, drain_seconds))
    ask(port, "/drain_listeners", "POST")
    while count := active(port):
        if time.monotonic() > until:
            print(f"Dropping {count} requests that did not finish within {drain_seconds:g} s", file=sys.stderr)
            return
        time.sleep(0.2)


def main() -> None:
    port, leave_seconds, drain_seconds = sys.argv[1:]
    if not os.environ.get("MAINPID"):
        return  # it has died: there is nothing to wait for
    try:
        drain(int(port), float(leave_seconds), float(drain_seconds))
    except OSError as error:
        print(f"Cannot drain the gateway, so in-flight requests may be dropped: {error}", file=sys.stderr)


if __name__ == "__main__":
    main()
