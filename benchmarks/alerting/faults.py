"""Faults for the three-host lab, as shell commands that inject and undo them."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Fault:
    title: str
    hosts: str  # a group or a host
    inject: str
    undo: str
    alerts: tuple[str, ...]


def stopped(title: str, group: str, units: str, *alerts: str) -> Fault:
    return Fault(title, group, f"systemctl stop {units}", f"systemctl start {units}", alerts)


CREDENTIAL = "/etc/prometheus/consul-token"
AMTOOL = "amtool --http.config.file=/etc/prometheus/amtool-http.yml --alertmanager.url=https://$(ss -Hltn sport = 9093 | awk '{print $4}')"
SCALE = (
    "docker node inspect self -f '{{.ManagerStatus.Leader}}' | grep -q false || docker service scale --detach ai-agent="
)
EDGE = "/etc/haproxy/haproxy.cfg"
#: Clients see these, so they run one after another.
OUTAGES = {
    "errors": stopped("Every request gets a 5xx status: Fabio is stopped", "fabio", "fabio", "ApiUnavailable"),
    "address": stopped("No host holds the virtual IP address", "load_balancers", "keepalived", "ApiUnavailable"),
    "agents": Fault(
        "The agent service has 0 replicas",
        "swarm_managers",
        f"systemctl stop sutazai-autoscaler; {SCALE}0",
        f"{SCALE}3; systemctl start sutazai-autoscaler",
        ("ApiUnavailable",),
    ),
    "models": stopped("Every model server fails every request", "ollama", "ollama", "NoModelServer"),
}
#: Clients do not see these, and their alerts wait for minutes, so they run together.
SLOW_FAULTS = {
    "receiver": Fault(
        "The receiver rejects the notifications of one alert",
        "monitoring",
        f"{AMTOOL} alert add alertname=Undeliverable --end=$(date -u -d '10 minutes' +%FT%TZ)",
        "true",
        ("AlertmanagerFailedToSendAlerts",),
    ),
    "token": Fault(
        "Consul rejects the token of one Prometheus",
        "node-3",
        f"cp -p {CREDENTIAL} {CREDENTIAL}.kept && cat /proc/sys/kernel/random/uuid > {CREDENTIAL}",
        f"mv {CREDENTIAL}.kept {CREDENTIAL}",
        ("ConsulDiscoveryStale",),
    ),
    "backup": Fault(
        "Redis' backup timer is stopped, and the newest backup is a day old",
        "node-1",
        "systemctl start redis-backup && systemctl stop redis-backup.timer && cd /var/backups/redis && mkdir kept && mv redis-* kept"
        " && old=redis-$(date -u -d yesterday +%Y%m%dT%H%M%SZ).rdb && touch $old $old.about",
        "cd /var/backups/redis && rm redis-* && mv kept/* . && rmdir kept && systemctl start redis-backup.timer",
        ("BackupTooOld",),
    ),
    "archive": Fault(
        "archive_command fails",
        "postgresql",
        "chmod a-x /usr/bin/pgbackrest; runuser -u postgres -- psql -qc 'SELECT txid_current()' -c 'SELECT pg_switch_wal()' || true",
        "chmod a+x /usr/bin/pgbackrest",
        ("PostgreSQLArchivingStalled",),
    ),
    "certificate": Fault(
        "Clients get a certificate that expires in 2 days",
        "load_balancers",
        f"cp -p {EDGE} {EDGE}.kept && sed -i '/alpn h2/s|crt [^ ]*|crt /etc/haproxy/short.pem|' {EDGE} && systemctl reload haproxy",
        f"mv {EDGE}.kept {EDGE} && rm /etc/haproxy/short.pem && systemctl reload haproxy",
        ("ApiCertificateExpiryCritical",),
    ),
}
