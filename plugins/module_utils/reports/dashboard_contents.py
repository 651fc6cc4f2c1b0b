"""What the platform's dashboards show. The expressions are PromQL, which Prometheus and VictoriaMetrics understand alike."""

from __future__ import annotations

from ansible_collections.sutazai.platform.plugins.module_utils.reports.panels import THIRD, WHOLE, Dashboard, Panel, Row
from ansible_collections.sutazai.platform.plugins.module_utils.reports.status_contents import (
    DISK_USAGE,
    SATURATION,
    latency,
    service,
)

ALERTS = 'ALERTS{alertstate="firing",alertname!="Watchdog"}'
BEHIND = (
    "clamp_min(max by (scope) (patroni_xlog_location and patroni_primary == 1) - on (scope) group_right ()"
    " max by (scope, name) (patroni_xlog_replayed_location and patroni_replica == 1), 0)"
)
MODELS_QUEUE = '{job="ollama",proxy=~"queue-.*"}'
GATEWAYS = '{proxy="gateways"}'
FABIO_UPSTREAMS = '{job="gateway",envoy_cluster_name=~".*fabio"}'
WORKER_POOLS = 'service=~"workers/.+"'
ON_PRIMARY = "and sutazai_neo4j_holds_lock == 1"

OVERVIEW = Dashboard(
    "overview",
    "Overview",
    [
        # Of a page, only the first row is open.
        Row(
            "Summary",
            [
                Panel(
                    "Availability",
                    {
                        "successful probes": 'max(probe_success{job="probe"}) * 100',
                        "successful requests": "(1 - job:sutazai_edge_errors_per_request:ratio_rate5m) * 100",
                    },
                    "%",
                    "At the load balancers. The status page shows the current state of each component.",
                    needs="load_balancers",
                    width=THIRD,
                ),
                Panel(
                    "Latency of requests to models",
                    {"median": latency(0.5, "5m"), "p99": latency(0.99, "5m")},
                    "s",
                    "The time until the response is complete, measured by the agents.",
                    needs="agents",
                    width=THIRD,
                ),
                Panel(
                    "Resource usage",
                    {"{{host}} {{resource}}": f"({SATURATION}) * 100"},
                    "%",
                    width=THIRD,
                    keep="highest",
                ),
                Panel(
                    "Firing alerts", {"{{alertname}} {{host}}": f"{ALERTS} or vector(0)"}, width=WHOLE, keep="highest"
                ),
            ],
        ),
        Row(
            "Failures",
            [
                Panel("Scrape targets down", {"{{job}} {{host}}": "(1 - up) == 1 or vector(0)"}, keep="highest"),
                Panel(
                    "Failing Consul health checks",
                    {"{{service}} {{host}}": "max by (service, host) (sutazai_failing_checks) or vector(0)"},
                    keep="highest",
                ),
            ],
        ),
        Row(
            "Requests",
            [
                Panel(
                    "Request rate by status code",
                    {"{{code}}": f"sum by (code) (rate(haproxy_backend_http_responses_total{GATEWAYS}[150s]))"},
                    "/s",
                    needs="load_balancers",
                    width=THIRD,
                ),
                Panel(
                    "Queue depth (ready messages)",
                    {"{{queue}}": "max by (queue) (rabbitmq_detailed_queue_messages_ready)"},
                    keep="highest",
                    needs="rabbitmq",
                    width=THIRD,
                ),
                Panel(
                    "Redis command latency (mean)",
                    {
                        "{{host}}": "sum by (host) (rate(redis_commands_duration_seconds_total[150s]))"
                        " / sum by (host) (rate(redis_commands_total[150s])) * 1000000"
                    },
                    "µs",
                    needs="redis",
                    width=THIRD,
                ),
            ],
        ),
        Row(
            "Early warnings",
            [
                Panel(
                    "Time until certificate expiry",
                    {"{{host}}": "(consul_agent_tls_cert_expiry != 0) / 86400"},
                    "days",
                    keep="lowest",
                    width=THIRD,
                ),
                Panel(
                    "PostgreSQL replication lag",
                    {"{{name}}": BEHIND},
                    "bytes",
                    needs="postgresql",
                    width=THIRD,
                ),
                Panel(
                    "Redis memory usage",
                    {"{{host}}": "redis_memory_used_bytes / 1048576"},
                    "MiB",
                    needs="redis",
                    width=THIRD,
                ),
            ],
        ),
    ],
)

HOSTS = Dashboard(
    "hosts",
    "Hosts",
    [
        Row(
            "",
            [
                Panel(
                    "CPU usage",
                    {"{{host}}": 'sum by (host) (rate(node_cpu_seconds_total{mode!~"idle|iowait"}[150s]))'},
                    "cores",
                    keep="highest",
                ),
                Panel(
                    "CPU pressure (PSI)",
                    {"{{host}}": "rate(node_pressure_cpu_waiting_seconds_total[150s]) * 100"},
                    "%",
                    keep="highest",
                ),
                Panel(
                    "Memory usage",
                    {"{{host}}": "(1 - node_memory_MemAvailable_bytes / node_memory_MemTotal_bytes) * 100"},
                    "%",
                    keep="highest",
                ),
                Panel(
                    "Disk usage",
                    {"{{host}} {{mountpoint}}": f"({DISK_USAGE}) * 100"},
                    "%",
                    keep="highest",
                ),
                Panel(
                    "Disk write throughput",
                    {"{{host}}": "sum by (host) (rate(node_disk_written_bytes_total[150s])) / 1048576"},
                    "MiB/s",
                    keep="highest",
                ),
                Panel(
                    "Network transmit throughput",
                    {
                        "{{host}}": 'sum by (host) (rate(node_network_transmit_bytes_total{device!="lo"}[150s])) / 1048576'
                    },
                    "MiB/s",
                    keep="highest",
                ),
            ],
        )
    ],
)

CONSUL = Dashboard(
    "consul",
    "Consul",
    [
        Row(
            "",
            [
                Panel("Role (1 = leader, 0 = follower)", {"{{host}}": "consul_server_isLeader"}),
                Panel("Failure tolerance (autopilot)", {"servers": "max(consul_autopilot_failure_tolerance)"}),
                Panel("Raft write rate", {"{{host}}": "rate(consul_raft_apply[150s])"}, "/s"),
                Panel("Read query rate (RPC)", {"{{host}}": "rate(consul_rpc_query[150s])"}, "/s"),
            ],
        )
    ],
)

RABBITMQ = Dashboard(
    "rabbitmq",
    "RabbitMQ",
    [
        Row(
            "",
            [
                Panel(
                    "Queue depth (ready messages)",
                    {"{{queue}}": "max by (queue) (rabbitmq_detailed_queue_messages_ready)"},
                    keep="highest",
                ),
                Panel(
                    "Unacknowledged messages",
                    {"{{queue}}": "max by (queue) (rabbitmq_detailed_queue_messages_unacked)"},
                    keep="highest",
                ),
                Panel("Consumers", {"{{queue}}": "max by (queue) (rabbitmq_detailed_queue_consumers)"}, keep="lowest"),
                Panel(
                    "Publish rate",
                    {"{{host}}": "sum by (host) (rate(rabbitmq_global_messages_received_total[150s]))"},
                    "/s",
                ),
                Panel("Connections", {"{{host}}": "rabbitmq_connections"}),
                Panel("Memory usage", {"{{host}}": "rabbitmq_process_resident_memory_bytes / 1048576"}, "MiB"),
            ],
        )
    ],
    needs="rabbitmq",
)

REDIS = Dashboard(
    "redis",
    "Redis",
    [
        Row(
            "",
            [
                Panel("Command rate", {"{{host}}": "rate(redis_commands_processed_total[150s])"}, "/s"),
                Panel("Connected clients", {"{{host}}": "redis_connected_clients"}),
                Panel("Memory usage", {"{{host}}": "redis_memory_used_bytes / 1048576"}, "MiB"),
                Panel("Keys", {"{{host}}": "sum by (host) (redis_db_keys)"}),
                Panel(
                    "Role (1 = master, 0 = replica)",
                    {"{{host}}": 'max by (host) (redis_instance_info{role="master"}) or max by (host) (redis_up * 0)'},
                ),
                Panel("Evicted keys", {"{{host}}": "rate(redis_evicted_keys_total[150s])"}, "/s"),
            ],
        )
    ],
    needs="redis",
)

POSTGRESQL = Dashboard(
    "postgresql",
    "PostgreSQL",
    [
        Row(
            "",
            [
                Panel("Role (1 = leader, 0 = replica)", {"{{name}}": "patroni_primary"}),
                Panel(
                    "Synchronous replica (1 = yes)", {"{{name}}": "patroni_quorum_standby == 1 or patroni_sync_standby"}
                ),
                Panel(
                    "WAL write rate",
                    {"{{scope}}": "max by (scope) (rate(patroni_xlog_location[150s])) / 1048576"},
                    "MiB/s",
                ),
                Panel("Replication lag", {"{{name}}": BEHIND}, "bytes"),
                Panel("Client connections", {"{{host}}": "sutazai_postgresql_client_connections"}),
                Panel("Commit rate", {"{{host}}": "sum by (host) (rate(pg_stat_database_xact_commit[5m]))"}, "/s"),
                Panel("WAL files waiting for archiving", {"{{host}}": "sutazai_postgresql_wal_files_to_archive"}),
                Panel(
                    "Clients waiting in PgBouncer",
                    {"{{host}}": "sum by (host) (pgbouncer_pools_client_waiting_connections)"},
                ),
            ],
        )
    ],
    needs="postgresql",
)

EDGE = Dashboard(
    "edge",
    "Edge",
    [
        Row(
            "",
            [
                Panel(
                    "Request rate by status code",
                    {"{{host}} {{code}}": f"rate(haproxy_backend_http_responses_total{GATEWAYS}[150s])"},
                    "/s",
                    keep="highest",
                ),
                Panel(
                    "Probe duration",
                    {"from {{host}}": 'max by (host) (probe_duration_seconds{job="probe"}) * 1000'},
                    "ms",
                ),
                Panel(
                    "Requests at Envoy gateways",
                    {
                        "{{host}} {{envoy_response_code_class}}xx": "sum by (host, envoy_response_code_class)"
                        ' (rate(envoy_http_downstream_rq_xx{job="gateway"}[150s]))'
                    },
                    "/s",
                    keep="highest",
                ),
                Panel("Healthy gateways", {"{{host}}": f"haproxy_backend_active_servers{GATEWAYS}"}),
                Panel(
                    "Client connections", {"{{host}}": 'haproxy_frontend_current_sessions{proxy="edge"}'}, width=WHOLE
                ),
            ],
        )
    ],
    needs="load_balancers",
)

AGENTS = Dashboard(
    "agents",
    "Agents",
    [
        Row(
            "",
            [
                Panel(
                    "Request rate",
                    {"{{route}}": "sum by (route) (rate(sutazai_agent_requests_total[150s]))"},
                    "/s",
                    keep="highest",
                ),
                Panel(
                    "Latency (p99)",
                    {
                        "{{route}}": "histogram_quantile(0.99, sum by (route, le) (rate(sutazai_agent_request_seconds_bucket[150s]))) * 1000"
                    },
                    "ms",
                    keep="highest",
                ),
                Panel(
                    "In-flight requests",
                    {"{{host}}": "sum by (host) (sutazai_agent_requests_in_flight)"},
                    keep="highest",
                ),
                Panel("Running agents", {"{{host}}": "count by (host) (sutazai_agent_draining)"}, keep="lowest"),
            ],
        ),
        Row(
            "Autoscaler",
            [
                Panel(
                    "Current replicas",
                    {"{{service}}": "max by (service) (sutazai_autoscaler_replicas)"},
                    keep="highest",
                ),
                Panel(
                    "Desired replicas by metric",
                    {"{{service}} {{metric}}": "max by (service, metric) (sutazai_autoscaler_wanted_replicas)"},
                    keep="highest",
                ),
            ],
        ),
    ],
    needs="swarm_managers",
)

MODELS = Dashboard(
    "models",
    "Models",
    [
        Row(
            "",
            [
                Panel(
                    "Request rate by status code",
                    {"{{host}} {{code}}": f"rate(haproxy_backend_http_responses_total{MODELS_QUEUE}[150s])"},
                    "/s",
                    keep="highest",
                ),
                Panel("Latency", {"median": latency(0.5, "5m"), "p99": latency(0.99, "5m")}, "s"),
                Panel(
                    "Token rate",
                    {"{{model}} {{type}}": "sum by (model, type) (rate(sutazai_model_tokens_total[5m]))"},
                    "/s",
                    keep="highest",
                ),
                Panel(
                    "In-flight requests", {"{{host}}": f"haproxy_server_current_sessions{MODELS_QUEUE}"}, keep="highest"
                ),
                Panel(
                    "Queued requests",
                    {"{{host}}": f"haproxy_backend_current_queue{MODELS_QUEUE}"},
                    keep="highest",
                    width=WHOLE,
                ),
            ],
        )
    ],
    needs="ollama",
)

TRACES = Dashboard(
    "tracing",
    "Traces",
    [
        Row(
            "",
            [
                Panel(
                    "Received spans",
                    {"{{host}}": 'sum by (host) (rate(otelcol_receiver_accepted_spans{job="otel-collector"}[150s]))'},
                    "/s",
                    "A span is the part of a request that one service handles.",
                ),
                Panel(
                    "Export queue size",
                    {"{{host}} {{exporter}}": "otelcol_exporter_queue_size / 1048576"},
                    "MiB",
                ),
            ],
        )
    ],
    needs="tracing",
)

BACKUPS = Dashboard(
    "backups",
    "Backups",
    [
        Row(
            "",
            [
                Panel(
                    "Age of the newest backup",
                    {"{{component}} {{host}}": "component_host:sutazai_backup_age:seconds / 3600"},
                    "h",
                    width=WHOLE,
                    keep="highest",
                )
            ],
        )
    ],
)

CHROMA = Dashboard(
    "chroma",
    "Chroma",
    [
        Row(
            "",
            [
                Panel(
                    "Request rate by status code",
                    {
                        "{{host}} {{code}}": 'sum by (host, code) (rate(haproxy_backend_http_responses_total{job="chroma"}[150s]))'
                    },
                    "/s",
                    keep="highest",
                ),
                Panel(
                    "In-flight requests", {"{{host}}": 'sum by (host) (haproxy_backend_current_sessions{job="chroma"})'}
                ),
            ],
        )
    ],
    needs="chroma",
)

# Fabio has no Prometheus metrics before version 1.6, so these are from Consul and from the Envoy gateways.
FABIO = Dashboard(
    "fabio",
    "Fabio",
    [
        Row(
            "",
            [
                Panel("Health (1 = passing)", {"{{host}}": f"max by (host) ({service('fabio')})"}),
                Panel(
                    "Request rate from Envoy gateways",
                    {"{{host}}": f"sum by (host) (rate(envoy_cluster_upstream_rq_total{FABIO_UPSTREAMS}[150s]))"},
                    "/s",
                ),
                Panel(
                    "Retries by Envoy gateways",
                    {"{{host}}": f"sum by (host) (rate(envoy_cluster_upstream_rq_retry{FABIO_UPSTREAMS}[150s]))"},
                    "/s",
                ),
                Panel(
                    "In-flight requests from Envoy gateways",
                    {"{{host}}": f"sum by (host) (envoy_cluster_upstream_rq_active{FABIO_UPSTREAMS})"},
                ),
            ],
        )
    ],
    needs="fabio",
)

WORKERS = Dashboard(
    "workers",
    "Workers",
    [
        Row(
            "",
            [
                Panel(
                    "Concurrency",
                    {"{{service}}": f"max by (service) (sutazai_autoscaler_running_replicas{{{WORKER_POOLS}}})"},
                    description="The sum over all hosts, for each pool that the autoscaler scales.",
                ),
                Panel(
                    "Concurrency limit",
                    {"{{service}}": f"max by (service) (sutazai_autoscaler_max_replicas{{{WORKER_POOLS}}})"},
                ),
                *(
                    Panel(
                        title,
                        {
                            "{{service}}": f'max by (service) (sutazai_autoscaler_metric_per_replica{{{WORKER_POOLS},metric=~"{metric}.*"}})'
                        },
                        unit,
                    )
                    for title, metric, unit in (
                        ("Queue wait", "queue_seconds", "s"),
                        ("Utilization (1 = all workers busy)", "queue_busy", ""),
                    )
                ),
            ],
        )
    ],
    needs="agents",
)

# Only a primary and its standby have metrics.
NEO4J = Dashboard(
    "neo4j",
    "Neo4j",
    [
        Row(
            "",
            [
                Panel("Role (1 = primary, 0 = standby)", {"{{host}}": "sutazai_neo4j_primary"}),
                Panel("Standby can be promoted (1 = yes)", {"{{host}}": f"sutazai_neo4j_standby_ready {ON_PRIMARY}"}),
                Panel("Replication lag", {"{{host}}": f"sutazai_neo4j_standby_lag_seconds {ON_PRIMARY}"}, "s"),
                Panel(
                    "Transaction logs that a failover replays",
                    {"{{host}}": f"sutazai_neo4j_replay_bytes / 1048576 {ON_PRIMARY}"},
                    "MiB",
                ),
            ],
        )
    ],
    needs="neo4j",
    minimum_hosts=2,
)

DASHBOARDS = (
    *(OVERVIEW, HOSTS, EDGE, AGENTS, MODELS, RABBITMQ, REDIS, POSTGRESQL, CONSUL, TRACES),
    *(BACKUPS, CHROMA, FABIO, WORKERS, NEO4J),
)
