"""Tells Prometheus what Consul knows: Debian's is built without a discovery of Consul's.

Who has metrics is written into a file that Prometheus watches. The file outlives both, so that a Prometheus which starts while Consul is away still
knows everybody. Whose checks fail is served at ADDRESS:PORT: Consul's own metrics don't have it.

consul_targets URL TOKEN_FILE TARGETS_FILE ADDRESS:PORT [--applications]
"""

from __future__ import annotations

import http.client
import json
import os
import sys
import threading
import time
import urllib.parse
import urllib.request
from collections import Counter
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

WAIT_SECONDS = 60  # for a change; Consul adds up to a sixteenth
PAUSE_SECONDS = 2  # between two looks, and after a failed one
LEADER_SECONDS = 5
#: The notes of a check that says which member leads: the others fail it all the time.
NO_FAULT = "no fault"
#: Somebody has taken the service out on purpose.
MAINTENANCE = "_service_maintenance"


class Consul:
    def __init__(self, url: str, token_file: str) -> None:
        self.url, self.token_file = url, token_file
        # The agent of this host, never through a proxy.
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        #: When each followed path was last read. Before the first read, the time counts from the start.
        self.last_read: dict[str, float] = {}
        self.leader_known = False

    def get(self, path: str, after: int = 0) -> tuple[Any, int]:
        """What is there, as soon as it is newer than `after`, and its number."""
        with open(self.token_file, encoding="utf-8") as file:  # it may have been replaced
            headers = {"Authorization": f"Bearer {file.read().strip()}"}
        query = f"index={after}&wait={WAIT_SECONDS}s"
        asked = urllib.request.Request(f"{self.url}/v1/{path}?{query}", headers=headers)  # noqa: S310 (http, from the role)
        with self.opener.open(asked, timeout=WAIT_SECONDS * 1.2) as answer:
            return json.load(answer), int(answer.headers["X-Consul-Index"])

    def follow(self, path: str, use: Callable[[Any], None]) -> None:
        """Gives `use` what is there, now and whenever it may have changed."""
        index, failed = 0, ""
        self.last_read[path] = time.time()
        while True:
            try:
                found, now = self.get(path, index)
                index = now if now >= index else 0  # a restored registry begins anew
                use(found)
                failed, self.last_read[path] = "", time.time()
            except (
                OSError,
                ValueError,
                http.client.HTTPException,
            ) as error:  # the last one: it was cut off in the middle
                if str(error) != failed:
                    failed = str(error)
                    print(
                        f"Consul can't be asked, so Prometheus goes on with what it knows: {error}",
                        file=sys.stderr,
                        flush=True,
                    )
                index = 0
            time.sleep(PAUSE_SECONDS)

    def poll_leader(self) -> None:
        """This endpoint needs no token and has no blocking queries. Without a leader, it returns an empty string."""
        while True:
            try:
                with self.opener.open(f"{self.url}/v1/status/leader", timeout=LEADER_SECONDS * 2) as response:
                    self.leader_known = bool(json.load(response))
            except (OSError, ValueError, http.client.HTTPException):
                self.leader_known = False
            time.sleep(LEADER_SECONDS)

    def metrics(self) -> str:
        lines = [
            "# HELP sutazai_consul_last_read_timestamp_seconds Time of the last successful read of a Consul endpoint.",
            "# TYPE sutazai_consul_last_read_timestamp_seconds gauge",
            *(
                f'sutazai_consul_last_read_timestamp_seconds{{endpoint="{path}"}} {seconds:.0f}'
                for path, seconds in self.last_read.copy().items()
            ),
            "# HELP sutazai_consul_leader_known Whether the local Consul agent reports a leader.",
            "# TYPE sutazai_consul_leader_known gauge",
            f"sutazai_consul_leader_known {self.leader_known:d}",
        ]
        return "\n".join(lines) + "\n"


def targets(instances: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """In Prometheus' form; of services without metrics none."""
    found = []
    for instance in instances:
        meta = instance["ServiceMeta"] or {}
        if "metrics_port" not in meta:
            continue
        address = instance["ServiceAddress"] or instance["Address"]
        address = f"[{address}]" if ":" in address else address
        labels = {
            "job": meta.get("metrics_job", instance["ServiceName"]),
            "host": instance["Node"],
            "__scheme__": meta.get("metrics_scheme", "https"),
            "__metrics_path__": meta.get("metrics_path", "/metrics"),
        }
        found.append({"targets": [f"{address}:{meta['metrics_port']}"], "labels": labels})
    return found


def write(path: str, text: str) -> None:
    """Whole or not at all, and only what differs."""
    try:
        with open(path, encoding="utf-8") as file:
            if file.read() == text:
                return
    except FileNotFoundError:
        pass
    with open(f"{path}.new", "w", encoding="utf-8") as file:
        file.write(text)
    os.replace(f"{path}.new", path)


def failing(critical: list[dict[str, Any]]) -> str:
    """Metrics for the failing checks of services. An instance in maintenance mode is down on purpose, so none of its checks counts."""
    excused = {(check["Node"], check["ServiceID"]) for check in critical if check["CheckID"].startswith(MAINTENANCE)}
    found = Counter(
        (check["Node"], check["ServiceName"])
        for check in critical
        if check["ServiceName"] and check["Notes"] != NO_FAULT and (check["Node"], check["ServiceID"]) not in excused
    )
    lines = [
        "# HELP sutazai_failing_checks How many checks of the service fail on the host.",
        "# TYPE sutazai_failing_checks gauge",
    ]
    lines += [
        f'sutazai_failing_checks{{host="{host}",service="{name}"}} {number}'
        for (host, name), number in sorted(found.items())
    ]
    return "\n".join(lines) + "\n"


def healthy_instances(checks: list[dict[str, Any]]) -> str:
    """Metrics for the services of applications. As in Fabio, an instance is healthy if its checks and its host's checks pass."""
    failed = {(check["Node"], check["ServiceID"]) for check in checks if check["Status"] != "passing"}
    healthy: dict[str, set[tuple[str, str]]] = {}
    for check in checks:
        if check["ServiceName"].startswith("app-"):
            instances = healthy.setdefault(check["ServiceName"], set())
            if (check["Node"], "") not in failed:
                instances |= {(check["Node"], check["ServiceID"])} - failed
    lines = [
        "# HELP sutazai_application_healthy_instances Number of healthy instances of an application's service.",
        "# TYPE sutazai_application_healthy_instances gauge",
        *(
            f'sutazai_application_healthy_instances{{service="{name}"}} {len(healthy[name])}'
            for name in sorted(healthy)
        ),
    ]
    return "\n".join(lines) + "\n"


def healthy_hosts(checks: list[dict[str, Any]]) -> str:
    """Metrics for the status page. A service is healthy on a host if the host and one instance there have no critical check."""
    critical = {
        (check["Node"], check["ServiceID"])
        for check in checks
        if check["Status"] == "critical" and check["Notes"] != NO_FAULT
    }
    healthy: dict[tuple[str, str], bool] = {}
    for check in checks:
        if check["ServiceName"]:
            host, key = check["Node"], (check["ServiceName"], check["Node"])
            healthy[key] = healthy.get(key) or not critical & {(host, ""), (host, check["ServiceID"])}
    lines = [
        "# HELP sutazai_service_healthy Whether the service has a healthy instance on the host.",
        "# TYPE sutazai_service_healthy gauge",
        *(
            f'sutazai_service_healthy{{host="{host}",service="{name}"}} {healthy[name, host]:d}'
            for name, host in healthy
        ),
    ]
    return "\n".join(lines) + "\n"


def serve(address: str, render: Callable[[], str]) -> ThreadingHTTPServer:
    """For this host's Prometheus; 503 while nothing is known."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = render().encode()
            self.send_response(200 if body else 503)
            self.send_header("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_: object) -> None:
            """A scrape is nothing to note."""

    host, port = address.rsplit(":", 1)
    server = ThreadingHTTPServer((host, int(port)), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server


def main() -> None:
    url, token_file, targets_file, address, *options = sys.argv[1:]
    consul = Consul(url, token_file)
    check_metrics = ""

    def write_targets(services: dict[str, Any]) -> None:
        if not services:  # Consul itself is always there
            raise ValueError("it shows no services, so the token may read none")
        instances = [consul.get(f"catalog/service/{urllib.parse.quote(name)}")[0] for name in sorted(services)]
        found = [target for each in instances for target in targets(each)]
        write(targets_file, json.dumps(found, indent=1, sort_keys=True) + "\n")

    def keep_checks(checks: list[dict[str, Any]]) -> None:
        nonlocal check_metrics
        critical = [check for check in checks if check["Status"] == "critical"]
        applications = healthy_instances(checks) if "--applications" in options else ""
        check_metrics = failing(critical) + healthy_hosts(checks) + applications

    serve(address, lambda: check_metrics and check_metrics + consul.metrics())
    threading.Thread(target=consul.poll_leader, daemon=True).start()
    threading.Thread(target=consul.follow, args=("health/state/any", keep_checks), daemon=True).start()
    consul.follow("catalog/services", write_targets)


if __name__ == "__main__":
    main()
