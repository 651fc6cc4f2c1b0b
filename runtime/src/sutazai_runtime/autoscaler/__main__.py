"""`python -m sutazai_runtime.autoscaler run|report|check|simulate`"""

from __future__ import annotations

import argparse
import logging
import signal
import socket
import sys
import threading
import time
from collections.abc import Sequence
from pathlib import Path

from sutazai_runtime.autoscaler.applications import ApplicationReplicas
from sutazai_runtime.autoscaler.engine import Engine
from sutazai_runtime.autoscaler.gauges import Gauges
from sutazai_runtime.autoscaler.lock import Lock
from sutazai_runtime.autoscaler.rabbitmq import RabbitMQ
from sutazai_runtime.autoscaler.rebalance import Rebalancer
from sutazai_runtime.autoscaler.rules import ServiceRules, WrongRules
from sutazai_runtime.autoscaler.service import Autoscaler, DecisionLog
from sutazai_runtime.autoscaler.settings import ConsulSettings, Settings, load_settings
from sutazai_runtime.autoscaler.simulation import Load, simulate, table
from sutazai_runtime.autoscaler.usage import Reporter
from sutazai_runtime.autoscaler.workers import WATCH_SECONDS, Copy
from sutazai_runtime.clients.consul import Consul
from sutazai_runtime.clients.http import TIMEOUT_SECONDS, Refused, Unreachable, read_secret
from sutazai_runtime.core.metrics import MetricsServer

log = logging.getLogger("sutazai_runtime.autoscaler")


def connect_consul(settings: ConsulSettings, timeout: float = TIMEOUT_SECONDS) -> Consul:
    token_file = settings.token_file
    return Consul.connect(settings.url, settings.tls, lambda: read_secret(token_file) if token_file else "", timeout)


def run(settings: Settings, stop: threading.Event) -> None:
    """Decide whenever this one has the lock."""
    consul = connect_consul(settings.consul)
    told = settings.rabbitmq
    rabbitmq = RabbitMQ(told.urls, told.username, told.password_file, told.tls) if told else None
    gauges = Gauges()
    lock = Lock(
        consul,
        f"{settings.consul.prefix}/lock",
        socket.gethostname(),
        settings.consul.lock_ttl_seconds,
        settings.consul.lock_delay_seconds,
    )
    engine, decisions = Engine(settings.docker_socket), DecisionLog(settings.decision_log)
    autoscaler = Autoscaler(settings, engine, consul, rabbitmq, lock, gauges, decisions, rebalancer=Rebalancer(engine))
    replicas = ApplicationReplicas(Engine(settings.docker_socket))
    threading.Thread(
        target=replicas.follow, args=(stop, settings.interval_seconds), name="replicas", daemon=True
    ).start()

    def metrics() -> str:
        return gauges.render() + replicas.render()

    servers = []
    if settings.metrics_port:
        servers.append(MetricsServer(metrics, settings.metrics_address, settings.metrics_port))
    if shown := settings.prometheus:
        servers.append(MetricsServer(metrics, shown.address, shown.port, shown.tls))
    try:
        autoscaler.run(stop)
    finally:
        for server in servers:
            server.stop()


def report(settings: Settings, stop: threading.Event, node: str) -> None:
    """Report this node's containers until told to stop."""
    key = f"{settings.consul.prefix}/usage/{node}"
    reporter = Reporter(
        Engine(settings.docker_socket),
        connect_consul(settings.consul),
        key,
        node,
        workers=Path(settings.workers.directory),
    )
    # Consul adds up to a sixteenth to the time that it may keep a question.
    patient = connect_consul(settings.consul, WATCH_SECONDS * 1.1 + TIMEOUT_SECONDS)
    copy = Copy(patient, settings.consul.prefix, Path(settings.workers.wanted_file))
    threading.Thread(target=copy.follow, args=(stop,), name="workers", daemon=True).start()
    failure = ""
    while not stop.is_set():
        began = time.monotonic()
        try:
            reporter.report()
            failure = ""
        except (Unreachable, Refused) as error:
            if str(error) != failure:
                log.error("Cannot report this node's usage: %s", error)
            failure = str(error)
        stop.wait(max(0.0, began + settings.interval_seconds - time.monotonic()))
    try:
        reporter.retract()
    except (Unreachable, Refused) as error:
        log.warning("Cannot delete this node's last usage report, which will become stale instead: %s", error)


def parse_load(text: str, rules: ServiceRules) -> Load:
    """Load steps such as `0:cpu=100;120:cpu=900,queue_length=3000`: a time in seconds, then the service's total load from that time on."""
    steps = []
    for step in text.split(";"):
        second, _, loads = step.partition(":")
        named = dict(load.split("=", 1) for load in loads.split(",") if load)
        unknown = sorted(set(named) - {metric.kind for metric in rules.metrics})
        if unknown:
            raise ValueError(f"{rules.service} has no rule for the metric {', '.join(unknown)}")
        steps.append(
            (
                float(second),
                {metric.name: float(named[metric.kind]) for metric in rules.metrics if metric.kind in named},
            )
        )
    return Load(tuple(sorted(steps)))


def parser() -> argparse.ArgumentParser:
    main_parser = argparse.ArgumentParser(
        prog="sutazai-autoscaler",
        description="Scale Swarm services and worker pools by CPU usage and queue metrics.",
    )
    commands = main_parser.add_subparsers(dest="command", required=True)
    texts = {
        "run": "run the autoscaler on a Swarm manager",
        "report": "report this node's CPU usage and worker pools to Consul",
        "check": "validate the configuration file",
        "simulate": "print the scaling decisions for a simulated load",
    }
    for name, text in texts.items():
        command = commands.add_parser(name, help=text, description=f"{text[0].upper()}{text[1:]}.")
        command.add_argument("--config", required=True, help="path of the YAML configuration file")
        if name == "report":
            command.add_argument(
                "--node", default=socket.gethostname(), help="name of this node (default: %(default)s)"
            )
        if name == "simulate":
            command.add_argument("--service", required=True, help="service whose rules to simulate")
            command.add_argument("--load", required=True, help=(parse_load.__doc__ or "").strip())
            command.add_argument("--seconds", type=int, default=3600, help="simulated duration (default: %(default)s)")
            command.add_argument("--replicas", type=int, help="initial number of replicas (default: min_replicas)")
    return main_parser


def main(arguments: Sequence[str] | None = None) -> int:
    told = parser().parse_args(arguments)
    # systemd's journal has the time already. Decisions go to the standard output, this to the other one.
    logging.basicConfig(level=logging.INFO, format="%(levelname)s %(message)s", stream=sys.stderr)
    try:
        settings = load_settings(told.config, needs_rules=told.command != "report")
    except WrongRules as wrong:
        for problem in wrong.problems:
            print(problem, file=sys.stderr)
        return 1
    if told.command == "check":
        print(f"{told.config} is valid. It has rules for {', '.join(settings.rules)}.")
        return 0
    if told.command == "simulate":
        return _simulate(settings, told)
    stop = threading.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda *_: stop.set())
    if told.command == "report":
        report(settings, stop, told.node)
    else:
        run(settings, stop)
    return 0


def _simulate(settings: Settings, told: argparse.Namespace) -> int:
    rules = settings.rules.get(told.service)
    if rules is None:
        print(f"There are no rules for {told.service}, only for {', '.join(settings.rules)}.", file=sys.stderr)
        return 1
    try:
        load = parse_load(told.load, rules)
    except ValueError as error:
        print(f"--load is invalid: {error}. Example: 0:cpu=100;120:cpu=900,queue_length=3000.", file=sys.stderr)
        return 1
    print(table(simulate(rules, load, told.seconds, settings.interval_seconds, told.replicas)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
