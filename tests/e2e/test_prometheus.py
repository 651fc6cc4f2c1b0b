"""Prometheus: over TLS, with a password; it finds every host and every component that has metrics, and has nothing to complain of."""

from __future__ import annotations

import json
import time
from urllib.parse import quote

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.common.components import table

from tests.e2e.ledger import eventually

pytestmark = [pytest.mark.hosts("monitoring"), pytest.mark.unit("prometheus")]
#: Other tests make requests and tasks fail on purpose, and the lab's webhook listens only during test_alertmanager.py.
#: The lab's hosts share the CPUs, and so the load average, with the tests.
CAUSED_BY_TESTS = {
    "ErrorBudgetBurnFast",
    "ErrorBudgetBurnSlow",
    "RabbitMQNewDeadLetters",
    "AlertmanagerFailedToSendAlerts",
    "HostOverloaded",
    "ApiProbeSlow",
}


def ask(node, path: str, password: str = "", options: str = "-o /dev/null -w '%{http_code}'") -> str:
    """By default the status; the password isn't among curl's arguments."""
    user = node.login("operator", password) if password else ""
    url = f"https://{node.address}:9090{path}"
    return node.run(f"curl -sS -K - {options} --cacert /etc/sutazai/pki/ca.crt '{url}'", stdin=user)


def query(node, expression: str) -> list[dict]:
    answer = json.loads(
        ask(node, f"/api/v1/query?query={quote(expression)}", node.variables["prometheus_password"], "")
    )
    return answer["data"]["result"]


def test_it_runs_and_starts_with_the_host(node):
    service = node.host.service("prometheus")
    assert service.is_running
    assert service.is_enabled
    assert node.exposed("prometheus") == {9090}


def test_only_who_has_the_password_reads_metrics(node):
    for path in ("/metrics", "/api/v1/query?query=up", "/-/healthy"):
        assert ask(node, path) == "401"
        assert ask(node, path, "not-the-password") == "401"
        assert ask(node, path, node.variables["prometheus_password"]) == "200"


def test_nobody_can_change_anything_through_it(node):
    password = node.variables["prometheus_password"]
    assert "not enabled" in ask(node, "/-/reload", password, "-X POST")
    assert "disabled" in ask(node, "/api/v1/admin/tsdb/snapshot", password, "-X POST")


def test_it_has_every_host_and_every_component_that_has_metrics(node):
    expected = {
        (job, other.short)
        for role in table().roles().values()
        for job in role.metrics
        for group in ([role.metrics_in] if role.metrics_in else role.groups)
        for other in node.platform.group(group)
        if role.name != "agent"  # Swarm puts them on hosts of its own choice
    }
    deadline = time.monotonic() + 120
    while True:
        up = {(one["metric"]["job"], one["metric"]["host"]) for one in query(node, "up == 1")}
        if expected <= up or time.monotonic() > deadline:
            break
        time.sleep(2)
    assert expected <= up
    assert query(node, "up == 0") == []


def test_a_healthy_platform_raises_no_alert(node):
    """After a check has timed out on the busy machine, Consul's catalog can keep it critical until the next full sync."""
    deadline = time.monotonic() + 180
    while True:
        firing = {one["metric"]["alertname"] for one in query(node, 'ALERTS{alertstate="firing"}')}
        if "ServiceFails" not in firing or time.monotonic() > deadline:
            break
        time.sleep(5)
    # All hosts install on this machine's disk at once, which predicts a full disk if less than 30% is free.
    if query(node, "node_filesystem_avail_bytes / node_filesystem_size_bytes < 0.3"):
        firing.discard("DiskFillsUp")
    assert firing - CAUSED_BY_TESTS == {"Watchdog"}


def test_the_metrics_that_rules_read_exist(node):
    """A rule is silent without its series. These are the series that no other test reads from the real servers."""
    series = [
        "alertmanager_notifications_failed_total",
        "alertmanager_config_last_reload_successful",
        "prometheus_notifications_dropped_total",
        "prometheus_rule_evaluation_failures_total",
        "node_filesystem_files_free and node_filesystem_readonly",
        "node_time_seconds",
        "sutazai_consul_leader_known == 1",
        "sutazai_ca_expiry_timestamp_seconds > time()",
        'time() - node_textfile_mtime_seconds{file=~"(.*/)?host.prom"} < 300',
        'component_host:sutazai_backup_age:seconds{component="consul"} >= 0',
    ]
    if node.platform.group("postgresql"):
        series += ['patroni_cluster_unlocked{job="postgresql"} == 0']
    if node.platform.group("redis"):
        series += ['redis_up{job="redis"} == 1']
    if len(node.platform.group("rabbitmq")) > 1:
        series += ['erlang_vm_dist_node_state{job="rabbitmq",peer=~"rabbit@.+"} == 3']
    if len(node.platform.group("load_balancers")) > 1:
        series += ['node_systemd_unit_state{name="keepalived.service",state="active"} == 1']
        series += ['job:sutazai_edge_errors:increase5m{job="edge"}']
    if node.platform.group("load_balancers"):
        series += ['probe_http_status_code{job="probe"} == 200', "probe_ssl_earliest_cert_expiry > time()"]
    if node.platform.group("postgresql"):
        series += [
            'pg_up == 1 and on (host) pg_exporter_last_scrape_error{job="postgresql-exporter"} == 0',
            "sutazai_postgresql_client_connections / on (host) (pg_settings_max_connections - pg_settings_superuser_reserved_connections)",
            "sutazai_postgresql_archive_delay_seconds and sutazai_postgresql_transaction_id_age > 0",
            "sutazai_postgresql_oldest_transaction_seconds and sutazai_postgresql_sessions_waiting_for_locks",
            "sum(sutazai_postgresql_synchronous_replicas)",
            "sutazai_postgresql_slot_retained_bytes and sutazai_postgresql_slot_active == 1",
            "pgbouncer_pools_client_maxwait_seconds",
        ]
    if node.platform.group("backup"):
        series += ['sutazai_backup_last_success_timestamp_seconds{component="postgresql"}']
    if node.platform.group("agents"):
        series += ['sutazai_agent_request_seconds_bucket{le="120.0"}']
    if node.platform.group("logs"):
        series += [
            'sutazai_log_queue_lines{store=~".+:9428"} and sutazai_log_dropped_lines_total == 0',
            "vl_storage_is_read_only == 0",
        ]
    for each in series:
        eventually(lambda each=each: query(node, each), each, 180)
    eventually(lambda: query(node, "max(sutazai_host_metrics_failed) == 0"), "all host metrics", 180)
