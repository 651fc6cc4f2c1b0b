"""The current values that the status page and Grafana's dashboard Status show."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ansible_collections.sutazai.platform.plugins.module_utils.reports.panels import Scale, Stat, Table

Groups = Mapping[str, Sequence[str]]

#: A host that is a container has single files below /etc as mount points.
DISKS = '{fstype!~"tmpfs|ramfs|overlay|squashfs",mountpoint!~"/etc/.+"}'
#: As df shows it: the blocks that are reserved for root count neither as used nor as available.
DISK_USAGE = (
    f"1 - node_filesystem_avail_bytes{DISKS}"
    " / (node_filesystem_size_bytes - node_filesystem_free_bytes + node_filesystem_avail_bytes > 0)"
)
MODEL_REQUESTS = '{method="POST",route=~"/v1/(tasks|chat/completions|completions|responses|messages|embeddings)"}'
UP_OR_DOWN = Scale(color="red", steps=[(1, "green")], texts={0: "Down", 1: "Up"})
FULLNESS = Scale("ratio", "green", [(0.8, "orange"), (0.9, "red")])


def named(expression: str, **labels: str) -> str:
    for label, value in labels.items():
        expression = f'label_replace({expression}, "{label}", "{value}", "", "")'
    return expression


def steady(series: str) -> str:
    """One scrape that times out does not show a member as down."""
    return f"max_over_time({series}[25s]) or {series}"


def latency(quantile: float, window: str = "15m") -> str:
    buckets = f"sum by (le) (rate(sutazai_agent_request_seconds_bucket{MODEL_REQUESTS}[{window}]))"
    return f"histogram_quantile({quantile}, {buckets}) >= 0"  # without requests, the quantile is NaN


def monthly(what: str) -> str:
    return f"sum_over_time(job:sutazai_edge_{what}:increase5m[30d:5m])"


def usage(expression: str, resource: str) -> str:
    return named(f"max by (host) ({expression})", resource=resource)


HOST_IS_UP = "max by (host) (" + steady('up{job=~"consul|hosts"}') + ")"
SATURATION = " or ".join(
    (
        # A device can have several mount points.
        "max by (host, resource) (label_replace(topk by (host, device) (1, "
        f"{DISK_USAGE} unless node_filesystem_readonly == 1"
        '), "resource", "disk $1", "mountpoint", "(.*)"))',
        usage("1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes", "memory"),
        usage("redis_memory_used_bytes / (redis_memory_max_bytes > 0)", "Redis memory"),
        usage("rabbitmq_process_resident_memory_bytes / rabbitmq_resident_memory_limit_bytes", "RabbitMQ memory"),
        usage(
            "sutazai_postgresql_client_connections / on (host) pg_settings_max_connections", "PostgreSQL connections"
        ),
    )
)
# An agent's counter appears with its first tokens, which increase() would miss.
TOKENS = (
    "sum by (consumer, model, type) (clamp_min(max_over_time(sutazai_model_tokens_total[1d])"
    " - (sutazai_model_tokens_total offset 1d or 0 * max_over_time(sutazai_model_tokens_total[1d])), 0)) > 0"
)
BACKUP_AGE = "component_host:sutazai_backup_age:seconds"
#: Before the first drill, the age counts from the setup, as in the alert RestoreDrillOverdue.
DRILL_AGE = "time() - (sutazai_offsite_drill_timestamp_seconds or sutazai_offsite_configured_timestamp_seconds)"

STATS = (
    Stat(
        "API",
        'max(probe_success{job="probe"})',
        UP_OR_DOWN,
        "Probes through the load balancers",
        outage="clients cannot use the API",
        needs="load_balancers",
    ),
    Stat(
        "Model servers",
        'sum(sutazai_service_healthy{service=~"ollama|llama-server"})',
        Scale(color="red", steps=[(1, "green")], texts={0: "None"}),
        "Healthy servers",
        outage="no model is available",
        needs="ollama",
    ),
    Stat(
        "Success rate",
        "1 - job:sutazai_edge_errors_per_request:ratio_rate5m >= 0",
        Scale("ratio", "red", [(0.95, "orange"), (0.999, "green")]),
        "All requests, last 5 minutes",
        empty="No requests",
        needs="load_balancers",
    ),
    Stat(
        "Error budget left",
        f"clamp_min(1 - {monthly('errors')} / (0.0001 * {monthly('requests')} > 0), 0)",
        Scale("ratio", "red", [(0.0001, "orange"), (0.25, "green")]),
        "Target: 99.99 % over 30 days",
        empty="Not known yet",
        needs="load_balancers",
    ),
    *(
        Stat(
            f"Latency, {name}",
            latency(quantile),
            Scale("seconds", "green", [(30, "orange"), (120, "red")]),
            "Requests to models, last 15 minutes",
            empty="No requests",
            needs="agents",
        )
        for name, quantile in (("median", 0.5), ("p99", 0.99))
    ),
    Stat(
        "Hosts down",
        f"sum({HOST_IS_UP} == bool 0)",
        Scale(color="green", steps=[(1, "red")]),
        "Hosts that do not respond",
    ),
    Stat("Fullest resource", f"topk(1, {SATURATION})", FULLNESS, "Of all hosts", legend="{{resource}} on {{host}}"),
)

TABLES = (
    Table("Resource usage", SATURATION, ["host", "resource"], "used", FULLNESS, "No host reports its usage."),
    Table(
        "Disks that fill up within 30 days",
        "min by (host, mountpoint) (node_filesystem_avail_bytes"
        f" / (-deriv(node_filesystem_avail_bytes{DISKS}[6h]) > 0)"
        " and node_filesystem_avail_bytes offset 1h) < 30 * 86400",
        ["host", "mountpoint"],
        "full in",
        Scale("seconds", "red", [(86400, "orange"), (7 * 86400, "neutral")]),
        "None, at the rate of the last hours.",
    ),
    Table(
        "Queues with a backlog",
        "max by (queue) (rabbitmq_detailed_queue_messages_ready) > 0",
        ["queue"],
        "messages",
        Scale(steps=[(100, "orange"), (1000, "red")]),
        "No message is waiting.",
        needs="rabbitmq",
    ),
    Table(
        "Backups",
        " or on (component, host) ".join(
            (
                named(
                    f"{BACKUP_AGE} unless on (component) sutazai_backup_last_success_timestamp_seconds"
                    f' or {BACKUP_AGE}{{host!=""}} unless on (component, host) sutazai_backup_last_success_timestamp_seconds',
                    state="none yet",
                ),
                named(
                    f"({BACKUP_AGE} > on (component) group_left ()"
                    " (max by (component) (sutazai_backup_max_age_seconds) > 0))",
                    state="too old",
                ),
                named(BACKUP_AGE, state="ok"),
            )
        ),
        ["component", "host", "state"],
        "age",
        Scale("seconds"),
        "No host reports a backup.",
    ),
    Table(
        "Restore drills",
        " or on (store, host) ".join(
            named(f"({expression})", state=state)
            for state, expression in (
                ("failed", f"{DRILL_AGE} and on (store, host) sutazai_offsite_drill_failed == 1"),
                ("too old", f"{DRILL_AGE} > sutazai_offsite_drill_max_age_seconds"),
                ("ok", f"{DRILL_AGE} and sutazai_offsite_drill_timestamp_seconds"),
                ("none yet", f"{DRILL_AGE} and sutazai_offsite_drill_max_age_seconds"),
            )
        ),
        ["store", "host", "state"],
        "age",
        Scale("seconds"),
        "Drills need off-site backups.",
    ),
    Table(
        "Applications",
        "max by (swarm_service) (sutazai_application_running_replicas)"
        " / max by (swarm_service) (sutazai_application_desired_replicas > 0)",
        ["swarm_service"],
        "replicas running",
        Scale("ratio", "red", [(0.0001, "orange"), (1, "green")]),
        "No application is deployed.",
        needs="agents",
    ),
    Table(
        "Tokens in the last 24 hours",
        TOKENS,
        ["consumer", "model", "type"],
        "tokens",
        Scale(),
        "No model was used.",
        needs="agents",
    ),
)


@dataclass(frozen=True)
class Component:
    title: str
    group: str
    #: By host, 1 for a healthy member.
    health: str
    #: By host, present for a member that has `role`.
    leader: str = ""
    role: str = "leader"


def service(name: str) -> str:
    return f'sutazai_service_healthy{{service="{name}"}}'


COMPONENTS = (
    Component("Hosts", "all", HOST_IS_UP),
    Component(
        "Load balancers",
        "load_balancers",
        service("edge"),
        'rate(haproxy_frontend_http_requests_total{job="edge",proxy="edge"}[150s]) > 0',
        "serving",
    ),
    Component("Gateways", "gateways", service("gateway")),
    Component("Fabio", "fabio", service("fabio")),
    Component("Agents", "agents", service("ai-agent")),
    Component("Ollama", "ollama", service("ollama")),
    Component("llama-server", "llama_server", service("llama-server")),
    Component("Consul", "consul_servers", steady('up{job="consul"}'), "consul_server_isLeader == 1"),
    Component("RabbitMQ", "rabbitmq", service("rabbitmq")),
    Component("Redis", "redis", service("redis"), 'redis_instance_info{role="master"}', "master"),
    Component("PostgreSQL", "postgresql", steady("patroni_postgres_running"), "patroni_primary == 1"),
    Component("Chroma", "chroma", service("chroma")),
    Component("Qdrant", "qdrant", service("qdrant")),
    # Consul's checks do not show whether a pair serves. Its members count as up only while one is the primary.
    Component(
        "Neo4j",
        "neo4j",
        service("neo4j") + " * on () group_left () (max(sutazai_neo4j_primary) or vector(1))",
        "sutazai_neo4j_primary == 1",
        "primary",
    ),
    Component("Registry", "registry", service("registry")),
    Component("Prometheus", "monitoring", service("prometheus")),
    Component("Alertmanager", "monitoring", service("alertmanager")),
    Component("Logs", "logs", service("victorialogs")),
    Component("Traces", "tracing", service("jaeger")),
)


def members(component: Component, hosts: Sequence[str]) -> str:
    """A member that has no series, because its host has left Consul, counts as down. The Swarm may leave a host without an agent."""
    names = "|".join(re.sub(r"[^\w-]", ".", host.partition(".")[0]) for host in hosts)
    listed = f'max by (host) (up{{job="consul",host=~"{names}"}})'
    missing = f"{listed} == 0" if component.group == "agents" else f"0 * {listed}"
    health = f"(max by (host) ({component.health}) * on (host) {HOST_IS_UP} and on (host) {listed} or {missing})"
    if component.leader:
        leading = named(f"({health} == 1 and on (host) ({component.leader}))", role=component.role)
        health = f"({leading} or on (host) {health})"
    return named(health, component=component.title)


def components(groups: Groups) -> Table:
    parts = [members(each, groups[each.group]) for each in COMPONENTS if groups.get(each.group)]
    return Table("Components", " or ".join(parts), ["component", "host", "role"], "state", UP_OR_DOWN, "No data.")


ALERTS = Table(
    "Firing alerts",
    'count by (alertname, severity, host) (ALERTS{alertstate="firing",alertname!="Watchdog"})',
    ["alertname", "severity", "host"],
    "alerts",
    Scale(color="red"),
    "No alert is firing.",
)


def stats(groups: Groups) -> list[Stat]:
    present = {**groups, "ollama": [*groups.get("ollama", []), *groups.get("llama_server", [])]}
    return [each for each in STATS if not each.needs or present.get(each.needs)]


def tables(groups: Groups) -> list[Table]:
    return [each for each in TABLES if not each.needs or groups.get(each.needs)]
