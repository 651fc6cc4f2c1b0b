"""Rules about what two roles are told apart and have to agree on, such as the port of one that the other connects to."""

from __future__ import annotations

import math
import re
from collections.abc import Sequence
from typing import Any

from ..common.problems import Problem
from ..workers.celery_plan import most_queues
from .inference import models_of
from .model import Host, Inventory, owning_role
from .variables import number

#: What others have to know of PostgreSQL: the variable that all follow -> what it is, the variable by which it is so, those of who asks.
POSTGRESQL = {
    "platform_postgresql_port": (
        "the PostgreSQL port",
        "patroni_postgresql_port",
        (
            "pgbouncer_postgresql_port",
            "pgbackrest_postgresql_port",
            "application_postgresql_server_port",
            "application_backups_postgresql_port",
        ),
    ),
    "platform_patroni_port": (
        "the Patroni port",
        "patroni_rest_port",
        ("pgbouncer_patroni_port", "application_postgresql_patroni_port"),
    ),
    "platform_postgresql_superuser": (
        "the superuser",
        "patroni_superuser",
        (
            "pgbouncer_postgresql_superuser",
            "pgbackrest_postgresql_superuser",
            "application_postgresql_superuser",
            "application_backups_postgresql_superuser",
        ),
    ),
    "platform_postgresql_data_directory": (
        "the data directory",
        "patroni_data_directory",
        ("pgbackrest_postgresql_data_directory",),
    ),
    "platform_postgresql_scope": ("the backup stanza", "patroni_backup_stanza", ("pgbackrest_stanza",)),
    "pgbackrest_port": ("the pgBackRest port of the database members", "pgbackrest_port", ("pgbackrest_port",)),
}
PROGRAMS = {
    "pgbouncer": "PgBouncer",
    "pgbackrest": "pgBackRest",
    "application_postgresql": "The applications' PgBouncer",
}

DEADLINE = "platform_model_deadline_seconds"
#: The timeouts on a model request's path, with their roles. Their defaults follow the deadline.
TIMEOUTS = (
    ("haproxy", "haproxy_server_timeout_seconds"),
    ("fabio", "fabio_answer_timeout_seconds"),
    ("agent", "agent_deadline_seconds"),
    ("celery", "celery_time_limit_seconds"),
    ("celery", "celery_inference_timeout_seconds"),
    ("ollama", "ollama_answer_seconds"),
    ("llama_server", "llama_server_response_seconds"),
)

#: Between groups: who connects, the group that listens, the variable that connects, and by role the one that listens.
GATEWAY_PORTS = {
    "haproxy_gateways_port": {"kong": "kong_port", "envoy_gateway": "envoy_gateway_port"},
    "haproxy_gateways_status_port": {"kong": "kong_status_port", "envoy_gateway": "envoy_gateway_status_port"},
}

#: Lists of addresses with a port, and whose they are.
NODES = {
    "agent_rabbitmq_nodes": ("rabbitmq", "rabbitmq_port"),
    "celery_rabbitmq_nodes": ("rabbitmq", "rabbitmq_port"),
    "flower_rabbitmq_nodes": ("rabbitmq", "rabbitmq_port"),
    "autoscaler_rabbitmq_urls": ("rabbitmq", "rabbitmq_management_port"),
    "agent_redis_nodes": ("redis", "redis_port"),
    "celery_redis_nodes": ("redis", "redis_port"),
    "agent_history_nodes": ("postgresql", "pgbouncer_port"),
    "celery_history_nodes": ("postgresql", "pgbouncer_port"),
    "redis_copier_nodes": ("redis", "redis_port"),
    "prometheus_alertmanagers": ("monitoring", "alertmanager_port"),
    "otel_collector_destinations": ("tracing", "jaeger_port"),
    "agent_tracing_urls": ("tracing", "otel_collector_port"),
    "celery_tracing_urls": ("tracing", "otel_collector_port"),
    "prometheus_stores": ("victoriametrics", "victoriametrics_port"),
}

#: Addresses by a service's name in Consul, and by that name whose port it is.
NAMED = (
    "agent_image",
    "applications_registry_name",
    "docker_registries",
    "grafana_alertmanager_url",
    "grafana_metrics_url",
)
SERVICES = {
    "alertmanager": ("monitoring", "alertmanager_port"),
    "prometheus": ("monitoring", "prometheus_port"),
    "registry": ("registry", "registry_port"),
    "victoriametrics": ("victoriametrics", "victoriametrics_port"),
}

REMOTE_WRITE = {
    "prometheus_store_user": "victoriametrics_user",
    "prometheus_store_password": "victoriametrics_password",
}

#: What the workers add to a task's time before they kill it.
HARD_LIMIT_SECONDS = 15


def _differ(one: Any, other: Any) -> bool:
    return one is not None and other is not None and str(one) != str(other)


def postgresql(inventory: Inventory) -> list[Problem]:
    """On the members, and on the hosts with their backups, for which a setting of the group postgresql doesn't count."""
    problems = []
    members = inventory.members("postgresql")
    asking = [(shared, what, says, name) for shared, (what, says, names) in POSTGRESQL.items() for name in names]
    for shared, what, says, name in asking:
        role = str(owning_role(name, PROGRAMS))
        for host in inventory.hosts.values():
            member = host if "postgresql" in host.groups else next(iter(members), host)
            taken, so = host.get(name), member.get(says)
            if role not in host.roles or not _differ(taken, so):
                continue
            if says == "patroni_backup_stanza" and not so:
                continue  # nothing is archived
            if says == "patroni_superuser" and host is not member and taken == "postgres":
                continue  # isn't written there, so that the member's own file says it
            problems.append(
                Problem(
                    f"{PROGRAMS[role]} uses {_shown(taken)} as {what} ({name}), but the database uses {_shown(so)} "
                    f"({says}).",
                    host.where(name, says) if host is member else _where(host, member, [name], says),
                    f"Set {shared} in group_vars/all instead. Both settings default to that variable on every host.",
                    (host.name,),
                )
            )
    return problems


def _shown(value: Any) -> str:
    return str(value) or "the Debian default"


def connections(inventory: Inventory) -> list[Problem]:
    """Warnings: it shows under load only."""
    problems = []
    for host in inventory.members("postgresql"):
        pooled, allowed = (
            number(host, name, default=0)
            for name in ("pgbouncer_postgresql_max_connections", "patroni_max_connections")
        )
        if pooled and allowed and pooled > allowed:
            problems.append(
                Problem(
                    f"PgBouncer may open {pooled:g} connections, but PostgreSQL accepts only {allowed:g}. "
                    "Connections would be rejected under load.",
                    host.where("pgbouncer_postgresql_max_connections", "patroni_max_connections"),
                    "Set platform_postgresql_max_connections in group_vars/all instead. The limits of PgBouncer and "
                    "PostgreSQL both default to that variable.",
                    (host.name,),
                    warning=True,
                )
            )
    return problems


def watched(inventory: Inventory) -> list[Problem]:
    """The page by which keepalived knows that HAProxy lives."""
    problems = []
    for host in inventory.members("load_balancers"):
        url, port = str(host.get("keepalived_check_url") or ""), host.get("haproxy_status_port")
        found = re.match(r"https?://127\.0\.0\.1:(\d+)/health$", url)
        if found and port and found[1] != str(port):
            problems.append(
                Problem(
                    f"keepalived_check_url is {url}, but haproxy_status_port is {port}. The health check would fail, "
                    "and no host would hold the virtual IP address.",
                    host.where("keepalived_check_url", "haproxy_status_port"),
                    f"Set keepalived_check_url to {url.replace(found[1], str(port))}.",
                    (host.name,),
                )
            )
    return problems


def gateways(inventory: Inventory) -> list[Problem]:
    problems = []
    for host in inventory.members("load_balancers"):
        for connects, ports in GATEWAY_PORTS.items():
            chosen = host.get("haproxy_gateways")
            for gateway in inventory.members("gateways"):
                if isinstance(chosen, list) and gateway.name not in chosen:
                    continue
                listens = next((variable for role, variable in ports.items() if role in gateway.roles), "")
                if _differ(host.get(connects), gateway.get(listens)):
                    problems.append(
                        Problem(
                            f"{connects} is {host.get(connects)}, but the gateways listen on port "
                            f"{gateway.get(listens)} ({listens}).",
                            f"{host.where(connects)}; {gateway.where(listens)}",
                            "Set both variables to the same port.",
                            (host.name,),
                        )
                    )
    return problems


def nodes(inventory: Inventory) -> list[Problem]:
    """Those that the inventory has itself; others may listen where they like."""
    problems = []
    for host in inventory.hosts.values():
        for variable, (group, listens) in NODES.items():
            given = host.get(variable)
            if not owning_role(variable, host.roles) or not isinstance(given, list):
                continue
            ports = {member.address: member.get(listens) for member in inventory.members(group)}
            for node in given:
                address, _colon, port = str(node).rpartition("//")[2].strip("/").rpartition(":")
                if address in ports and _differ(port, ports[address]):
                    problems.append(
                        Problem(
                            f"{variable} contains {node}, but {listens} is {ports[address]}, so connections would "
                            "fail.",
                            host.where(variable, listens),
                            f"Use port {ports[address]} in {variable}, or restore the default of {listens}.",
                            (host.name,),
                        )
                    )
                    break
    return problems


def services(inventory: Inventory) -> list[Problem]:
    """Consul's DNS gives a service's address, and who asks for it by name has to know the port."""
    problems = []
    for host in inventory.hosts.values():
        for variable in NAMED:
            if variable.partition("_")[0] not in host.roles or (
                variable == "agent_image" and host.get("agent_image_source") != "registry"
            ):
                continue
            for service, port in re.findall(r"\b([a-z]+)\.service\.consul:(\d+)", str(host.get(variable))):
                group, listens = SERVICES.get(service, ("", ""))
                member = next(iter(inventory.members(group)), None)
                if member and _differ(port, member.get(listens)):
                    problems.append(
                        Problem(
                            f"{variable} contains {service}.service.consul:{port}, but {listens} is "
                            f"{member.get(listens)}, so connections would fail.",
                            _where(host, member, [variable], listens),
                            f"Use port {member.get(listens)} in {variable}, or restore the default of {listens}.",
                            (host.name,),
                        )
                    )
    return problems


def gateway_traces(inventory: Inventory) -> list[Problem]:
    """Envoy finds the platform's collector by name, and has its own setting for the port."""
    sends, listens = "envoy_gateway_traces_port", "otel_collector_port"
    return [
        Problem(
            f"{sends} is {host.get(sends)}, but {listens} is {collector.get(listens)}, so spans would be lost.",
            _where(host, collector, [sends], listens),
            "Set both variables to the same port.",
            (host.name,),
        )
        for host in inventory.members("gateways")
        if "envoy_gateway" in host.roles and not host.get("envoy_gateway_traces_host")
        for collector in inventory.members("tracing")
        if _differ(host.get(sends), collector.get(listens))
    ]


def _list(host: Host, variable: str) -> list[Any]:
    value = host.get(variable)
    return value if isinstance(value, list) else []


def remote_write(inventory: Inventory) -> list[Problem]:
    """VictoriaMetrics rejects the samples of a Prometheus with other credentials, and nothing else fails."""
    return [
        Problem(
            f"{sent} differs from {expected} on {store.name}, so VictoriaMetrics would reject all samples.",
            _where(host, store, [sent], expected),
            f"Set {sent} to the same value as {expected}.",
            (host.name,),
        )
        for host in inventory.members("monitoring")
        for store in inventory.members("victoriametrics")
        for sent, expected in REMOTE_WRITE.items()
        if store.address in [str(each).rpartition(":")[0].strip("[]") for each in _list(host, "prometheus_stores")]
        and _differ(host.get(sent), store.get(expected))
    ]


def task_time(inventory: Inventory) -> list[Problem]:
    """A task is acknowledged when it has ended. RabbitMQ closes the channel of a worker that takes longer than it waits.

    It counts from the delivery on. A worker takes as many tasks of each of its queues as it has processes, so one task waits there for as many others as
    there are other queues.
    """
    problems = []
    brokers = inventory.members("rabbitmq")
    waits = number(brokers[0], "rabbitmq_consumer_timeout_seconds", default=1800) if brokers else None
    for host in inventory.hosts.values():
        limit = number(host, "celery_time_limit_seconds", default=0) if "celery" in host.roles else None
        shared = (
            [model for model in models_of(inventory, host) if model["queue"] and not model["has_pool"]] if limit else []
        )
        pool, queues = max(
            most_queues(host.get("celery_pools")), ("inference", 1 + len(shared)), key=lambda each: each[1]
        )
        if not waits or not limit or (longest := (limit + HARD_LIMIT_SECONDS) * max(queues, 1)) < waits:
            continue
        settings, waiting, remedy = ["celery_time_limit_seconds"], "", "or lower celery_time_limit_seconds"
        if queues > 1:
            settings.append("celery_pools")
            waiting = (
                f" The pool {pool} has {queues} queues (celery_pools). A task may first have to wait for one task "
                f"from each of the other queues. Waiting and running can take {longest:g} s in total."
            )
            remedy = f"lower celery_time_limit_seconds, or divide the queues of {pool} among several pools"
        problems.append(
            Problem(
                f"rabbitmq_consumer_timeout_seconds is {waits:g}, so RabbitMQ would redeliver long tasks repeatedly. "
                f"A task may run for {limit:g} s (celery_time_limit_seconds) plus a grace period of "
                f"{HARD_LIMIT_SECONDS} s.{waiting}",
                _where(host, brokers[0], settings, "rabbitmq_consumer_timeout_seconds"),
                f"Set rabbitmq_consumer_timeout_seconds to {longest + 60:g} or more, {remedy}.",
                (host.name,),
            )
        )
    return problems


def model_deadline(inventory: Inventory) -> list[Problem]:
    """A layer with a shorter timeout than the deadline ends healthy requests."""
    problems = []
    for host in inventory.hosts.values():
        deadline = number(host, DEADLINE, default=900) or 0
        found = {name: number(host, name, default=deadline) for role, name in TIMEOUTS if role in host.roles}
        short = [(name, name, "Remove the setting") for name, value in found.items() if value and value < deadline - 1]
        if "gateways" in host.groups and _api_timeout(host.get("gateway_routes")) < deadline:
            remedy = f'Set it to "{{{{ {DEADLINE} | default(900) | int + 30 }}}}"'
            short.append(("idle_timeout_seconds of the service behind /v1", "gateway_routes", remedy))
        problems += [
            Problem(
                f"{name} is below {DEADLINE} ({deadline:g}), so slow model requests fail before their deadline.",
                host.where(variable),
                f"{remedy}, or lower {DEADLINE}.",
                (host.name,),
                warning=True,
            )
            for name, variable, remedy in short
        ]
    return problems


def _api_timeout(table: Any) -> float:
    """Infinite if the table has no route /v1. Another rule reports an invalid table."""
    try:
        names = [route["service"] for route in table["routes"] if route.get("path") == "/v1"]
        return min(float(each.get("idle_timeout_seconds", 60)) for each in table["services"] if each["name"] in names)
    except (AttributeError, LookupError, TypeError, ValueError):
        return math.inf


def deliveries(inventory: Inventory) -> list[Problem]:
    """Whoever gives a task up first: the worker answers that it failed, the broker only puts it aside."""
    problems = []
    brokers = inventory.members("rabbitmq")
    allowed = number(brokers[0], "rabbitmq_delivery_limit", default=0) if brokers else None
    for host in inventory.hosts.values():
        tries = number(host, "celery_deliveries", default=0) if "celery" in host.roles else None
        if allowed and tries and tries >= allowed:
            problems.append(
                Problem(
                    f"celery_deliveries is {tries:g}, but RabbitMQ dead-letters a task after {allowed:g} deliveries "
                    "(rabbitmq_delivery_limit). The client would never get a result for a task that keeps failing.",
                    _where(host, brokers[0], ["celery_deliveries"], "rabbitmq_delivery_limit"),
                    f"Set celery_deliveries to less than {allowed:g}.",
                    (host.name,),
                )
            )
    return problems


def _where(host: Host, other: Host, settings: Sequence[str], others: str) -> str:
    """Of two hosts."""
    return f"{host.where(*settings)}; {other.where(others)}"


def _declares(host: Host | None, variable: str, part: str, key: str, name: Any) -> bool:
    """Whether a list, or a part of a mapping, has an entry of this name. What isn't a list is for the rules about types."""
    value = host.get(variable) if host else None
    entries = value.get(part) if isinstance(value, dict) else value
    return not isinstance(entries, list) or any(isinstance(each, dict) and each.get(key) == name for each in entries)


def history(inventory: Inventory) -> list[Problem]:
    """What answered tasks go through, and where they are kept."""
    broker, database = (next(iter(inventory.members(group)), None) for group in ("rabbitmq", "postgresql"))
    problems = []
    for host in inventory.hosts.values():
        if (
            "celery" not in host.roles
            or not host.get("celery_history_password")
            or not host.get("celery_history_nodes")
        ):
            continue
        queue = host.get("celery_history_queue")
        if not _declares(broker, "rabbitmq_topology", "queues", "name", queue):
            problems.append(
                Problem(
                    f"The task history needs the queue {queue}, which rabbitmq_topology doesn't declare.",
                    host.where("celery_history_password"),
                    f"Add {{name: {queue}, bindings: [{{exchange: tasks, routing_key: {queue}}}]}} to "
                    "rabbitmq_topology.queues, or set celery_history_password to '' to disable the history.",
                    (host.name,),
                )
            )
        if not _declares(database, "patroni_partitioned_tables", "", "table", "agent_data"):
            problems.append(
                Problem(
                    "The task history needs the table agent_data, which patroni_partitioned_tables doesn't declare.",
                    host.where("celery_history_password"),
                    "Declare the table as in examples/inventory/group_vars/postgresql.yml, or set "
                    "celery_history_password to '' to disable the history.",
                    (host.name,),
                )
            )
    return problems


def heartbeats(inventory: Inventory) -> list[Problem]:
    name = "swarm_heartbeat_seconds"
    hosts = {str(host.get(name, 0)): host.name for host in inventory.hosts.values() if "swarm" in host.roles}
    if len(hosts) < 2:
        return []
    values = ", ".join(f"{value} on {host}" for value, host in hosts.items())
    what = f"{name} differs between hosts ({values}). A Swarm has one interval, which a run's first host sets."
    return [Problem(what, f"variable {name}", "Set it only in group_vars/all.", warning=True)]


RULES = (
    heartbeats,
    postgresql,
    connections,
    watched,
    gateways,
    nodes,
    services,
    gateway_traces,
    remote_write,
    task_time,
    model_deadline,
    deliveries,
    history,
)
