"""Measure the CPU time of Fabio, Consul, DNS queries and the autoscaler with 10, 100 and 1000 registered agents.

Run `make lab-hosts SIZE=full` once before. Consul, Fabio and vegeta come from the lab's cache and run on loopback.
"""

from __future__ import annotations

import argparse
import contextlib
import statistics
import tempfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import dns.message
import dns.query
import httpx

from benchmarks.agent_growth import vegeta
from benchmarks.common.processes import listens, spending, started, wait_until
from benchmarks.common.report import LOGS, keep, table
from sutazai_runtime.autoscaler.decision import Reading
from sutazai_runtime.autoscaler.sources import Round
from sutazai_runtime.autoscaler.usage import Report, Usage, cpu_reading
from sutazai_runtime.clients.consul import Consul
from sutazai_runtime.clients.http import Api
from tests.integration.ports import free_ports
from tests.tools.servers import built

RESULTS = LOGS / "agent_growth"
SIZES, ON_A_HOST = (10, 100, 1000), 10
ROUNDS, RATE, SECONDS, CLIENTS = 3, 1000, 4, 16
QUESTIONS, CHANGES = 100, 6
SERVICE, USAGE = "ai-agent", "usage/"
#: Above the ports of the tests' servers, below those of outgoing connections.
FIRST_PORT = 31000
AGENTS = f"""
global
    maxconn 4000
frontend agents
    mode http
    timeout client 75s
    bind 127.0.0.1:{FIRST_PORT}-{FIRST_PORT + max(SIZES) - 1}
    option http-buffer-request
    http-request return status 200 content-type application/json string "{{}}"
"""
TITLES = {
    "answers": f"Responses per second through Fabio, with {CLIENTS} clients",
    "request Fabio": f"Fabio's CPU time per request, at {RATE} requests per second (ms)",
    "request Consul": f"Consul's CPU time per request, at {RATE} requests per second (ms)",
    "change Fabio": "Fabio's CPU time per change of an agent's health (ms)",
    "change Consul": "Consul's CPU time per change of an agent's health (ms)",
    "question Consul": "Consul's CPU time per DNS query for the agents (ms)",
    "round": "The autoscaler's CPU time to read the reports of all hosts (ms)",
}


class Servers:
    """One Consul, one Fabio, and the agents that they know."""

    def __init__(self, stack: contextlib.ExitStack, programs: dict[str, str]) -> None:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="sutazai-growth-")))
        log, self.load_tool = directory / "log", programs["VEGETA_BIN"]
        http, self.dns, server, serf, self.proxy, self.page = free_ports(6)
        self.url, self.client = f"http://127.0.0.1:{http}", stack.enter_context(httpx.Client(trust_env=False))
        (directory / "agents.cfg").write_text(AGENTS, encoding="utf-8")
        stack.enter_context(started(["haproxy", "-db", "-f", "agents.cfg"], log))
        ports = {"http": http, "dns": self.dns, "server": server, "serf-lan": serf}
        ports |= {"serf-wan": -1, "grpc": -1, "grpc-tls": -1}
        consul = [programs["CONSUL_BIN"], "agent", "-dev", "-bind=127.0.0.1", "-log-level=info"]
        consul += [f"-{name}-port={port}" for name, port in ports.items()]
        self.layers = {stack.enter_context(started(consul, log)): "Consul"}
        wait_until(lambda: listens(http), "Consul did not start.")
        self.consul = Consul(Api(self.url))
        fabio = [programs["FABIO_BIN"], "-insecure", "-registry.consul.register.enabled=false"]
        fabio += [f"-registry.consul.addr=127.0.0.1:{http}", f"-proxy.addr=127.0.0.1:{self.proxy}"]
        self.layers[stack.enter_context(started([*fabio, f"-ui.addr=127.0.0.1:{self.page}"], log))] = "Fabio"
        wait_until(lambda: listens(self.proxy), "Fabio did not start.")

    def register(self, number: int, status: str = "passing", path: str = "/v1") -> None:
        name = f"{SERVICE}-{number}"
        entry = {
            "Node": f"host-{number // ON_A_HOST}",
            "Address": "127.0.0.1",
            "Service": {"ID": name, "Service": SERVICE, "Port": FIRST_PORT + number, "Tags": [f"urlprefix-{path}"]},
            "Check": {"CheckID": f"service:{name}", "Name": "answers", "ServiceID": name, "Status": status},
        }
        self.client.put(f"{self.url}/v1/catalog/register", json=entry).raise_for_status()

    def grow(self, size: int) -> None:
        for number in range(size):
            # One has a path of its own, by which it is seen cheaply when Fabio has followed a change.
            self.register(number, path="/v1" if number else "/one")
        for host in range(size // ON_A_HOST):
            report = Report(f"host-{host}", time.time(), {SERVICE: Usage(ON_A_HOST, 50.0 * ON_A_HOST)})
            self.consul.put(USAGE + report.node, report.to_json())
        routes = f"http://127.0.0.1:{self.page}/api/routes"
        wait_until(
            lambda: len(self.client.get(routes).json() or ()) == size,
            f"Fabio did not get routes for all {size} agents.",
        )

    def load(self, *options: str) -> dict[str, Any]:
        targets = vegeta.tasks(f"http://127.0.0.1:{self.proxy}", "wait=9")
        said = vegeta.from_here(self.load_tool, targets, f"-duration={SECONDS}s", *options)
        assert said["success"] == 1, said["errors"]
        return said

    def change(self, passing: bool) -> None:
        self.register(0, "passing" if passing else "critical", "/one")
        url = f"http://127.0.0.1:{self.proxy}/one"
        wait_until(
            lambda: self.client.get(url).is_success == passing,
            "Fabio did not update its routes after a health change in Consul.",
        )

    def ask_dns(self) -> None:
        question = dns.message.make_query(f"{SERVICE}.service.consul", "SRV")
        assert dns.query.udp(question, "127.0.0.1", timeout=10, port=self.dns).answer

    def change_repeatedly(self) -> None:
        for number in range(CHANGES):
            self.change(bool(number % 2))

    def ask_dns_repeatedly(self) -> None:
        for _ in range(QUESTIONS):
            self.ask_dns()

    def read_reports(self, size: int) -> None:
        reports = Round(time.time(), self.consul, USAGE, None).reports()
        assert not isinstance(reports, str), reports
        reading = cpu_reading(SERVICE, reports, size, time.time(), stale=3600)
        assert isinstance(reading, Reading) and not reading.partial, reading

    def cost(self, what: str, times: int, do: Callable[[], object]) -> dict[str, float]:
        with spending(lambda process: self.layers.get(process.session)) as spent:
            do()
        return {f"{what} {layer}": seconds * 1000 / times for layer, seconds in spent.items()}

    def measure(self, size: int) -> dict[str, float]:
        # This also makes Fabio's connections, which it keeps.
        found = {"answers": self.load("-rate=0", f"-max-workers={CLIENTS}")["throughput"]}
        found |= self.cost("request", RATE * SECONDS, lambda: self.load(f"-rate={RATE}"))
        found |= self.cost("change", CHANGES, self.change_repeatedly)
        found |= self.cost("question", QUESTIONS, self.ask_dns_repeatedly)
        began = time.process_time()
        for _ in range(QUESTIONS):
            self.read_reports(size)
        found["round"] = (time.process_time() - began) * 1000 / QUESTIONS
        return {name: round(found[name], 3) for name in TITLES}


def page(runs: dict[int, list[dict[str, float]]]) -> str:
    rows = []
    for name, title in TITLES.items():
        medians = (statistics.median(each[name] for each in rounds) for rounds in runs.values())
        rows.append([title, *(f"{each:.0f}" if each >= 10 else f"{each:.2g}" for each in medians)])
    return table(["", *(f"{size} simulated agents" for size in runs)], rows)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--rounds", type=int, default=ROUNDS, help="rounds of each measurement")
    options = parser.parse_args()
    needed = ("consul", "fabio", "vegeta")
    programs, runs = built(*needed), {}
    if len(programs) < len(needed):
        parser.error(f"the lab's cache must contain {', '.join(needed)}. Run `make lab-hosts SIZE=full` first")
    with contextlib.ExitStack() as stack:
        servers = Servers(stack, programs)
        for size in SIZES:
            servers.grow(size)
            runs[size] = [servers.measure(size) for _ in range(options.rounds)]
            print(size, runs[size], flush=True)
            keep(RESULTS, runs, page(runs))


if __name__ == "__main__":
    main()
