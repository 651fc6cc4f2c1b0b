"""The lab's alert receiver, which records each notification with its time."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from typing import Any

from benchmarks.common.hosts import Hosts

TOLD = "/run/told-benchmark"
#: Rejects the alert Undeliverable, so that a benchmark can make notifications fail.
LISTENER = f"""
import http.server, json, time
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with open("{TOLD}", "a") as file:
            file.write(json.dumps({{"at": time.time(), "alerts": body["alerts"]}}) + "\\n")
        self.send_response(500 if body["groupLabels"].get("alertname") == "Undeliverable" else 200)
        self.end_headers()
    def log_message(self, *_):
        pass
http.server.HTTPServer(("127.0.0.1", 9999), Handler).serve_forever()
"""


@contextlib.contextmanager
def listening(hosts: Hosts) -> Iterator[None]:
    """Runs at the same time share the listeners, as when components are restarted during the calm."""
    with contextlib.ExitStack() as stack:
        for host in hosts.members("monitoring"):
            if not hosts.says(host, "systemctl is-active listener"):
                start = f': > {TOLD}; systemd-run --quiet --collect --unit=listener python3 -c "$(cat)"'
                hosts.run(host, start, stdin=LISTENER.encode())
                stack.callback(hosts.run, host, f"systemctl stop listener; rm {TOLD}")
        yield


def told(hosts: Hosts) -> list[dict[str, Any]]:
    lines = [line for host in hosts.members("monitoring") for line in hosts.run(host, f"cat {TOLD}").splitlines()]
    return sorted((json.loads(line) for line in lines), key=lambda entry: entry["at"])
