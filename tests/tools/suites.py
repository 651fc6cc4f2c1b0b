"""The slow suites, and which roles CI applies to hosts."""

from __future__ import annotations

from collections.abc import Mapping

SUITES = {
    "applications": "the sample applications through a rolling update, killed hosts, a drain, a build and a removal",
    "clusters": "17 hosts with the six-node Redis Cluster: the install, check mode, a second run, end-to-end tests",
    "disasters": "three cold starts under load, and the recovery from two destroyed hosts",
    "failover": "the same 17 hosts: killed leaders, restores, scaling",
    "faults": "each host killed in turn under load, a rolling restart of every component, and a CA rotation",
    "growth": "growth from 3 to 5 hosts under load",
    "manual": "the tutorial and the manual's other shell examples, on the three-host lab",
    "operations": "the loopback tests of restarts, upgrades, reboots, status, drift, monitoring and bundles",
    "outages": "a rolling restart of Redis and a killed host, under load",
    "servers": "the longest integration tests: modules with the lab's servers, scaling of the clusters, and migrations",
    "services": "the end-to-end tests that stop or add a service on the three-host lab",
    "trial": "the one-host trial, with Ansible's own strategy and default settings",
    "upgrade": "an upgrade from the released commit under load",
    "variants": "three Molecule scenarios, and the newest Ansible",
    "vm": "one emulated virtual machine: kernel settings, time, AppArmor, the watchdog, a reboot and a power cut",
}
#: Applied to the three-host lab. Its second run of site fails if one of them is missing from the output.
EVERY_RUN = frozenset(
    {
        *("agent", "alertmanager", "artifact", "autoscaler", "backups", "base", "celery", "consul", "consul_service"),
        *("docker", "envoy_gateway", "exporter", "fabio", "guard", "haproxy", "keepalived", "ollama", "patroni"),
        *("pgbackrest", "pgbouncer", "pki", "prometheus", "rabbitmq", "redis", "registrar", "registry", "runtime"),
        *("swarm", "firewall", "applications", "application_network", "application_postgresql", "application_proxy"),
        *("application_redis", "log_shipper", "victorialogs"),
    }
)
FULL_LAB = "lab only: `make lab SIZE=full`"
NO_SERVER = (
    "**never run with the real server in CI or the lab**; only the generated configuration and the tasks are tested"
)
#: Roles that CI doesn't apply, and where they are tested.
NEVER = {
    "chroma": FULL_LAB,
    "envoy": "lab only: `make test SUITE=variants`",
    "llama_server": "lab only: `make test SUITE=services`",
    "failover": "lab only: `make test SUITE=failover`",
    "flower": "lab only: `make molecule`",
    "jaeger": FULL_LAB,
    "neo4j": FULL_LAB,
    "offsite": "lab only: `make lab LAB_BUCKET=1`",
    "otel_collector": FULL_LAB,
    "redis_copier": "lab only: `make migration-demo`",
    "victoriametrics": FULL_LAB,
    "grafana": NO_SERVER,
    "kong": NO_SERVER,
    "qdrant": NO_SERVER,
}


def chosen(environment: Mapping[str, str]) -> list[str]:
    """The suites that SUITE names."""
    wanted = environment.get("SUITE", "")
    if wanted in ("", "none"):
        return []
    if unknown := [name for name in wanted.split(",") if name not in SUITES]:
        raise SystemExit(f"SUITE={unknown[0]} is not known. Use {', '.join(SUITES)} or none.")
    return wanted.split(",")


def roles_table() -> str:
    rows = [("CI, every run", sorted(EVERY_RUN))]
    rows += [(reason, [role for role in NEVER if NEVER[role] == reason]) for reason in dict.fromkeys(NEVER.values())]
    lines = ["| roles | applied to a host in |", "|---|---|"]
    return "\n".join([*lines, *(f"| {', '.join(roles)} | {when} |" for when, roles in rows)])
