"""Every wrong inventory that preflight refuses, and what it says.

Each case is a sound inventory with one thing changed, written to files and read by Ansible itself, without any connection.
"""

from __future__ import annotations

import functools
import pathlib
from collections.abc import Callable
from dataclasses import dataclass, field

import pytest
import yaml
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from ansible_collections.sutazai.platform.plugins.action.preflight_inventory import Collector
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import message
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.inventory import check
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.roles import read_roles

ROOT = pathlib.Path(__file__).resolve().parents[5]
SECRET_NAMES = (
    "pki_ca_passphrase",
    "rabbitmq_erlang_cookie",
    "rabbitmq_admin_password",
    "rabbitmq_application_password",
    "redis_admin_password",
    "redis_replication_password",
    "redis_application_password",
    "pgbackrest_cipher_passphrase",
    "patroni_superuser_password",
    "patroni_replication_password",
    "patroni_rewind_password",
    "patroni_rest_password",
    "patroni_application_password",
    "pgbouncer_auth_password",
)


@dataclass
class Files:
    """An inventory as files, sound until a case changes it."""

    groups: dict[str, dict[str, dict]] = field(default_factory=dict)
    variables: dict = field(default_factory=dict)
    extra: dict[str, str] = field(default_factory=dict)
    facts: dict = field(default_factory=dict)

    def write(self, directory: pathlib.Path) -> None:
        tree = {"all": {"children": {name: {"hosts": hosts} for name, hosts in self.groups.items()}}}
        (directory / "group_vars" / "all").mkdir(parents=True)
        (directory / "hosts.yml").write_text(yaml.safe_dump(tree, sort_keys=False))
        (directory / "group_vars" / "all" / "main.yml").write_text(yaml.safe_dump(self.variables, sort_keys=False))
        for name, text in self.extra.items():
            (directory / name).write_text(text)


def sound() -> Files:
    groups = {
        group: {f"{word}-{number}": {"platform_address": f"10.20.0.{base + number}"} for number in range(1, count + 1)}
        for group, word, base, count in (
            ("consul_servers", "consul", 10, 3),
            ("rabbitmq", "rabbitmq", 20, 3),
            ("redis", "redis", 30, 6),
            ("postgresql", "postgresql", 40, 3),
        )
    }
    variables = {
        "ansible_host": "{{ platform_address }}",
        "platform_name": "test",
        "platform_domain": "test.internal",
        "platform_datacenter": "test",
        "platform_subnet": "10.20.0.0/24",
        "platform_state_directory": "/srv/state",
        "firewall_enabled": True,
        "platform_consul_management_token": "0f6d0c1c-52b5-4d6e-9f0a-6f3f2f3b8a11",
        "consul_gossip_key": "q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQq83vEjRWeJA=",
        **{name: f"{number:02d}k7Qm2XvT9pLzR4bWc8Nf5HsYd3" for number, name in enumerate(SECRET_NAMES)},
    }
    return Files(groups, variables)


@functools.cache
def roles():
    loader = DataLoader()
    return read_roles(
        str(ROOT / "roles"), functools.partial(loader.load_from_file, unsafe=True, trusted_as_template=True)
    )


def run(files: Files, directory: pathlib.Path):
    files.write(directory)
    return examine(directory, files.facts)


def examine(directory: pathlib.Path, facts: dict | None = None):
    """Problems and warnings, without those of the roles' own rules, which test_role_rules.py covers."""
    return check(collected(directory, facts))


def collected(directory: pathlib.Path, facts: dict | None = None):
    return collector_of(directory, facts).inventory()


def collector_of(directory: pathlib.Path, facts: dict | None = None) -> Collector:
    loader = DataLoader()
    manager = InventoryManager(loader=loader, sources=[str(directory)])
    variables = VariableManager(loader=loader, inventory=manager)
    variables._options_vars = {**variables._options_vars, "ansible_inventory_sources": [str(directory)]}  # as with -i
    for host, values in (facts or {}).items():
        variables.set_host_facts(host, values)
    task_vars = {
        "hostvars": HostVars(manager, variables, loader),
        "groups": manager.get_groups_dict(),
        "ansible_inventory_sources": [str(directory)],
    }
    collector = Collector(Templar(loader), loader, task_vars, roles())
    collector.here = str(directory)
    return collector


@dataclass(frozen=True)
class Case:
    title: str
    change: Callable[[Files], None]
    phrases: tuple[str, ...]
    warning: bool = False


SENTINEL_MODE = {"redis_mode": "sentinel", "redis_sentinel_password": "ninth-password-of-redis-sentinels-7Qx"}


def put(**variables) -> Callable[[Files], None]:
    return lambda files: files.variables.update(variables)


def drop(variable: str) -> Callable[[Files], None]:
    return lambda files: files.variables.pop(variable)


def keep(group: str, count: int) -> Callable[[Files], None]:
    def change(files: Files) -> None:
        files.groups[group] = dict(list(files.groups[group].items())[:count])

    return change


def add(group: str, **hosts: str) -> Callable[[Files], None]:
    return lambda files: files.groups.setdefault(group, {}).update(
        {name.replace("_", "-"): {"platform_address": address} for name, address in hosts.items()}
    )


def rename(group: str, other: str) -> Callable[[Files], None]:
    def change(files: Files) -> None:
        files.groups[other] = files.groups.pop(group)

    return change


def domains(*names: str) -> Callable[[Files], None]:
    def change(files: Files) -> None:
        for variables, name in zip(files.groups["redis"].values(), names, strict=True):
            variables["platform_failure_domain"] = name

    return change


def twice(files: Files) -> None:
    files.extra["more.yml"] = (
        "all:\n  children:\n    postgresql:\n      hosts:\n        redis-1: {platform_address: 10.20.0.77}\n"
    )


def one_machine(files: Files) -> None:
    for name in ("redis-1", "redis-2"):
        files.groups["redis"][name]["platform_address"] = "10.20.0.31"


def empty(group: str) -> Callable[[Files], None]:
    return lambda files: files.groups.update({group: {}})


ROUTES = {
    "upstreams": [{"name": "agents", "hosts": [{"address": "10.20.0.81", "port": 9999}]}],
    "services": [{"name": "web", "upstreams": [{"name": "agents"}]}],
    "routes": [{"name": "all", "service": "web"}],
}


def gateways(**variables) -> Callable[[Files], None]:
    """Two of them, with Envoy, which needs no package of one's own."""
    return both(
        add("gateways", **{"gateway-1": "10.20.0.71", "gateway-2": "10.20.0.72"}),
        put(**{"gateway_engine": "envoy_gateway", **variables}),
    )


def workers(**variables) -> Callable[[Files], None]:
    """Two hosts with Celery's workers."""
    given = {
        "celery_rabbitmq_password": "w1k7Qm2XvT9pLzR4bWc8Nf5HsYd3",
        "celery_redis_password": "{{ redis_application_password }}",
        "celery_inference_backend": "echo",
        "celery_rabbitmq_user": "application",
        **variables,
    }
    return both(add("agents", **{"agent-1": "10.20.0.81", "agent-2": "10.20.0.82"}), put(**given))


def follows(least: int, most: int, queues: list[str] | None = None) -> dict:
    """A rule for workers."""
    metric = {"type": "queue_length", "target": 5, "scale_up_threshold": 9, "scale_down_threshold": 1}
    named = {"queues": queues} if queues else {}
    return {"min_replicas": least, "max_replicas": most, "metrics": [metric | named]}


def swarm(count: int = 3, **variables) -> Callable[[Files], None]:
    """So many managers, beside the workers' two agents."""
    hosts = {f"manager-{number}": f"10.20.0.{60 + number}" for number in range(1, count + 1)}
    return both(workers(**variables), add("swarm_managers", **hosts))


def watching(group: str) -> Callable[[Files], None]:
    """One host in a group of those who watch."""
    given = {
        "prometheus_password": "p1k7Qm2XvT9pLzR4bWc8Nf5HsYd3",
        "alertmanager_receivers": [{"webhook": {"url": "https://calls.example.com"}}],
        "alertmanager_watchdog": {"webhook": {"url": "https://watchdog.example.com"}},
        "victoriametrics_artifact_sha256": "0" * 64,
        "victoriametrics_password": "{{ prometheus_password }}",
    }
    return both(add(group, **{"monitoring-1": "10.20.0.91"}), put(**given))


#: An image that differs from what the registry has by its tag.
OF_THE_REGISTRY = {
    "agent_image_source": "registry",
    "agent_image": "registry.service.consul:5000/sutazai/agent:0.1.1",
    "agent_registry_password": "{{ registry_password }}",
    "registry_password": "r1k7Qm2XvT9pLzR4bWc8Nf5HsYd3",
    "registry_images": [
        {"name": "sutazai/agent:0.1.0", "artifact_file": "sutazai-agent-0.1.0-amd64.tar", "artifact_sha256": "0" * 64}
    ],
}


def load_balancers(**variables) -> Callable[[Files], None]:
    """Two of them, before two gateways."""
    return both(
        gateways(gateway_routes=ROUTES),
        add("load_balancers", lb_1="10.20.0.75", lb_2="10.20.0.76"),
        put(**{"platform_vip": "10.20.0.70", **variables}),
    )


def lb_1(**variables) -> Callable[[Files], None]:
    return lambda files: files.groups["load_balancers"]["lb-1"].update(variables)


def also(group: str, *names: str) -> Callable[[Files], None]:
    """Hosts that are in this group, too."""
    return lambda files: files.groups.setdefault(group, {}).update(dict.fromkeys(names))


def both(*changes: Callable[[Files], None]) -> Callable[[Files], None]:
    def change(files: Files) -> None:
        for one in changes:
            one(files)

    return change


CASES = [
    Case(
        "4 Consul servers",
        add("consul_servers", consul_4="10.20.0.14"),
        ("There are 4 Consul servers", "group consul_servers", "3 or 5 hosts"),
    ),
    Case(
        "2 Consul servers",
        keep("consul_servers", 2),
        ("There are 2 Consul servers", "group consul_servers", "3 or 5 hosts"),
    ),
    Case("1 Consul server", keep("consul_servers", 1), ("There is 1 Consul server (consul-1)", "3 or 5 hosts")),
    Case(
        "2 RabbitMQ nodes",
        keep("rabbitmq", 2),
        ("There are 2 RabbitMQ nodes", "group rabbitmq", "Use 3 or 5 hosts"),
    ),
    Case(
        "Neo4j hosts with different editions",
        both(
            add("neo4j", graph_1="10.20.0.71", graph_2="10.20.0.72"),
            put(neo4j_edition="{{ 'enterprise' if inventory_hostname == 'graph-1' else 'community' }}"),
        ),
        ("neo4j_edition is enterprise only on graph-1",),
    ),
    Case(
        "a collector port that the senders do not use",
        both(
            gateways(),
            workers(celery_tracing_password="t"),
            add("tracing", traces="10.20.0.91"),
            put(otel_collector_port=4319),
        ),
        ("envoy_gateway_traces_port is 4318", "celery_tracing_urls contains https://10.20.0.91:4318"),
    ),
    Case(
        "1 Neo4j host",
        both(add("neo4j", graph_1="10.20.0.71"), put(neo4j_password="p1k7Qm2XvT9pLzR4bWc8Nf5H")),
        ("Neo4j runs on one host (graph-1)", "Copy its backups"),
        warning=True,
    ),
    Case(
        "5 Redis nodes in cluster mode",
        keep("redis", 5),
        ("There are 5 Redis nodes", "cluster mode", "group redis", "Use 6 hosts"),
    ),
    Case(
        "4 Redis hosts in sentinel mode",
        lambda files: (keep("redis", 4)(files), files.variables.update(SENTINEL_MODE)),
        ("There are 4 Redis hosts", "sentinel mode", "an even number", "group redis", "Use 5 hosts"),
    ),
    Case(
        "2 Redis hosts in sentinel mode",
        lambda files: (keep("redis", 2)(files), files.variables.update(SENTINEL_MODE)),
        ("There are 2 Redis hosts", "sentinel mode", "needs a majority", "Use at least 3 hosts"),
    ),
    Case(
        "sentinels without a password",
        lambda files: (keep("redis", 3)(files), files.variables.update(redis_mode="sentinel")),
        ("The secret redis_sentinel_password is missing", "sentinel mode requires it", "Ansible Vault"),
    ),
    Case(
        "Redis hosts of both modes",
        lambda files: files.groups["redis"]["redis-2"].update(SENTINEL_MODE),
        ("redis_mode differs between the hosts of the group redis: cluster, sentinel", "Set redis_mode once"),
    ),
    Case(
        "2 PostgreSQL members",
        keep("postgresql", 2),
        ("There are 2 PostgreSQL members", "group postgresql", "at least 3 hosts"),
    ),
    Case(
        "1 backup host",
        add("backup", backup_1="10.20.0.51"),
        (
            "backups are stored on one host (backup-1). An outage there stops backups",
            "group backup",
            "another failure domain",
        ),
        warning=True,
    ),
    Case(
        "a backup host and no passphrase",
        both(add("backup", backup_1="10.20.0.51"), drop("pgbackrest_cipher_passphrase")),
        ("pgbackrest_cipher_passphrase",),
    ),
    Case(
        "a host name used twice with different addresses",
        twice,
        (
            "redis-1 is listed with different addresses",
            "10.20.0.31 (hosts.yml:",
            "10.20.0.77 (more.yml:5)",
            "different names",
        ),
    ),
    Case(
        "the same short name in two domains",
        add("clients", **{"redis_1.other": "10.20.0.90"}),
        ("The host name redis-1 is used twice", "redis-1.other is 10.20.0.90", "(before the first dot) unique"),
    ),
    Case(
        "two hosts with the same address",
        add("clients", client_1="10.20.0.11"),
        (
            "2 hosts have the same address 10.20.0.11: consul-1, client-1",
            "variable platform_address (hosts.yml:",
            "its own address",
        ),
    ),
    Case(
        "one machine with two Redis nodes",
        one_machine,
        ("same address 10.20.0.31: redis-1, redis-2", "platform_address"),
    ),
    Case(
        "4 of 6 Redis nodes in one failure domain",
        domains("rack-a", "rack-a", "rack-a", "rack-a", "rack-b", "rack-c"),
        ("rack-a has 4 of 6 Redis nodes", "including a master and its replica", "at most 3 of the nodes"),
    ),
    Case(
        "a machine with the majority of the Redis masters",
        domains("vm-host-1", "vm-host-1", "vm-host-1", "vm-host-1", "vm-host-1", "vm-host-2"),
        ("vm-host-1 has 5 of 6 Redis nodes", "at least 2 of 3 masters", "group redis"),
    ),
    Case(
        "two failure domains for three Redis masters",
        domains("rack-a", "rack-a", "rack-a", "rack-b", "rack-b", "rack-b"),
        ("rack-a has 3 of 6 Redis nodes", "at least 2 of 3 masters", "group redis", "platform_failure_domain"),
    ),
    Case(
        "an empty required group", empty("rabbitmq"), ("The required group rabbitmq is empty", "Add hosts to the group")
    ),
    Case(
        "no group postgresql",
        lambda files: files.groups.pop("postgresql"),
        ("The required group postgresql is missing", "Add hosts to the group"),
    ),
    Case(
        "a required group misspelt: postgres",
        rename("postgresql", "postgres"),
        ("The required group postgresql is missing", "Did you mean the inventory's group 'postgres'"),
    ),
    Case(
        "a host in both its group and the _removed group",
        add("rabbitmq_removed", rabbitmq_3="10.20.0.23"),
        (
            "rabbitmq-3 is in both rabbitmq and rabbitmq_removed",
            "group rabbitmq_removed",
            "To keep it, list it only in",
        ),
    ),
    Case(
        "a Redis host in both its group and the _removed group",
        add("redis_removed", redis_6="10.20.0.36"),
        ("redis-6 is in both redis and redis_removed", "group redis_removed", "To keep it, list it only in redis"),
    ),
    Case(
        "a Consul server in both its group and the _removed group",
        add("consul_servers_removed", consul_3="10.20.0.13"),
        ("consul-3 is in both consul_servers and consul_servers_removed", "To keep it, list it only in consul_servers"),
    ),
    Case(
        "a removed Consul server that still needs a Consul agent",
        add("consul_servers_removed", redis_6="10.20.0.36"),
        (
            "redis-6 is in consul_servers_removed",
            "but also in redis",
            "group consul_servers_removed",
            "Remove the host from redis first",
        ),
    ),
    Case(
        "a PostgreSQL host in both its group and the _removed group",
        add("postgresql_removed", postgresql_3="10.20.0.43"),
        ("postgresql-3 is in both postgresql and postgresql_removed", "To keep it, list it only in postgresql"),
    ),
    Case(
        "an unknown group: rabitmq",
        add("rabitmq", rabbitmq_4="10.20.0.24"),
        ("The group rabitmq is unknown", "Did you mean 'rabbitmq'?"),
        warning=True,
    ),
    Case(
        "a VIP outside the hosts' subnet",
        put(platform_vip="10.21.0.5"),
        (
            "platform_vip is 10.21.0.5, which is outside the hosts' subnet 10.20.0.0/24",
            "variable platform_vip (group_vars/all/main.yml:",
            "unused address in 10.20.0.0/24",
        ),
    ),
    Case(
        "a VIP that is a host's address",
        put(platform_vip="10.20.0.31"),
        ("platform_vip is 10.20.0.31, which is already the address of redis-1", "no host uses"),
    ),
    Case(
        "a secret missing",
        drop("redis_admin_password"),
        ("The secret redis_admin_password is missing", "role redis requires it", "Ansible Vault"),
    ),
    Case(
        "a secret shorter than 16 characters",
        put(rabbitmq_admin_password="Tr0ub4dor&3"),
        ("rabbitmq_admin_password is shorter than 16 characters", "group_vars/all/main.yml:", "Ansible Vault"),
    ),
    Case(
        "a secret equal to an example",
        put(patroni_superuser_password="change-me-patroni-superuser"),
        ("patroni_superuser_password is an example value", "group_vars/all/main.yml:", "openssl rand"),
    ),
    Case(
        "a management token that is not a UUID",
        put(platform_consul_management_token="k7Qm2XvT9pLzR4bWc8Nf5HsYd3"),
        ("platform_consul_management_token isn't a UUID", "uuidgen"),
    ),
    Case(
        "a gossip key of the wrong length",
        put(consul_gossip_key="c2hvcnQ="),
        ("consul_gossip_key isn't 32", "openssl rand -base64 32"),
    ),
    Case(
        "one secret for two purposes",
        lambda files: files.variables.update(redis_replication_password=files.variables["redis_admin_password"]),
        (
            "redis_admin_password and redis_replication_password have the same value",
            "Use a different value for each secret",
        ),
    ),
    Case(
        "a wrong type: consul_raft_multiplier: fast",
        put(consul_raft_multiplier="fast"),
        ("consul_raft_multiplier is 'fast', but must be of type int", "group_vars/all/main.yml:", "type int"),
    ),
    Case(
        "a wrong type, whose value is not shown because it may be a secret",
        both(watching("monitoring"), put(alertmanager_watchdog="https://example.com/ping/secret")),
        ("alertmanager_watchdog must be of type dict",),
    ),
    Case(
        "an unknown variable with a role's prefix: consul_raft_multiplyer",
        put(consul_raft_multiplyer=3),
        (
            "The variable consul_raft_multiplyer is unknown to the role consul and would be ignored",
            "Did you mean consul_raft_multiplier?",
        ),
    ),
    Case(
        "an unknown shared variable: platform_adress",
        put(platform_adress="10.20.0.1"),
        ("platform_adress is unknown to the platform", "Did you mean platform_address?"),
    ),
    Case(
        "RabbitMQ 4.0 with mirrored queues",
        put(rabbitmq_policies=[{"name": "ha-all", "pattern": ".*", "definition": {"ha-mode": "all"}}]),
        (
            "Mirrored queues are enabled by the policy ha-all",
            "RabbitMQ 4.0 removed",
            "variable rabbitmq_policies (group_vars/all/main.yml:",
            "quorum queues",
        ),
    ),
    Case(
        "RabbitMQ 4.0 with rabbitmq_mirrored_queues",
        put(rabbitmq_mirrored_queues=True),
        (
            "Mirrored queues are enabled by rabbitmq_mirrored_queues",
            "variable rabbitmq_mirrored_queues (group_vars/all/main.yml:",
            "Set rabbitmq_mirrored_queues to false",
        ),
    ),
    Case(
        "Consul 1.20.6 with Envoy 1.36.4",
        put(consul_version="1.20.6", envoy_version="1.36.4"),
        (
            "Envoy 1.36.4 isn't supported by Consul 1.20.6",
            "1.33, 1.32, 1.31, 1.30",
            "envoy_version",
            "envoy_ignore_compatibility",
        ),
    ),
    Case(
        "a TLS certificate without its key",
        put(redis_tls_cert_file="/etc/ssl/redis.crt"),
        (
            "redis_tls_cert_file specifies a TLS certificate, but redis_tls_key_file is not set",
            "Set redis_tls_key_file",
        ),
    ),
    Case(
        "a variable that can't be evaluated",
        put(platform_domain="{{ company_domain }}"),
        (
            "platform_domain can't be evaluated: 'company_domain' is undefined",
            "group_vars/all/main.yml:",
            "Define the missing variable",
        ),
    ),
    Case(
        "a host without address",
        lambda files: files.groups["redis"]["redis-3"].clear(),
        ("platform_address isn't set", "variable platform_address"),
    ),
    Case(
        "gateways without routes",
        gateways(),
        (
            "gateway_routes isn't set, so the gateways would have no routes",
            "variable gateway_routes",
            "docs/lookup/gateway.md",
        ),
    ),
    Case(
        "one gateway",
        both(gateways(gateway_routes=ROUTES), keep("gateways", 1)),
        (
            "There is only one gateway (gateway-1). If it fails, no other host can take over its requests.",
            "group gateways (hosts.yml:",
            "Use 2 hosts in the group.",
        ),
    ),
    Case(
        "one Swarm manager",
        swarm(1),
        ("There is only one Swarm manager (manager-1)", "Use 3 hosts in the group."),
        warning=True,
    ),
    Case(
        "one monitoring host",
        watching("monitoring"),
        (
            "There is only one monitoring host (monitoring-1)",
            "group monitoring (hosts.yml:",
            "Use 2 hosts in the group.",
        ),
        warning=True,
    ),
    Case(
        "dashboards without metrics",
        watching("victoriametrics"),
        (
            "The group victoriametrics has hosts, but the group monitoring is empty",
            "Add two hosts to the group monitoring",
        ),
    ),
    Case(
        "agents on managers that run no containers",
        both(swarm(swarm_manager_availability="drain"), also("agents", "manager-2")),
        (
            "manager-2 is in both agents and swarm_managers, but swarm_manager_availability is drain",
            "variable swarm_manager_availability (group_vars/all/main.yml:",
            "Remove the hosts from one of the groups",
        ),
    ),
    Case(
        "agents on a Redis host",
        both(workers(), also("agents", "redis-2")),
        (
            "redis-2 would run both agents and Redis",
            "group agents",
            "Use dedicated hosts for the agents, or set platform_shared_hosts",
        ),
        warning=True,
    ),
    Case(
        "a container network that overlaps the hosts' network",
        swarm(swarm_address_pools=["10.0.0.0/8"]),
        (
            "swarm_address_pools: 10.0.0.0/8 overlaps 10.20.0.0/24.",
            "variable swarm_address_pools (group_vars/all/main.yml:",
        ),
    ),
    Case(
        "invalid or too small address pools",
        swarm(swarm_address_pools=["172.24.0.0/33", "172.25.0.0/28"]),
        (
            "swarm_address_pools: '172.24.0.0/33' does not appear to be",
            "172.25.0.0/28 is too small for one /24 network",
        ),
    ),
    Case(
        "an agent in both its group and the _removed group",
        both(swarm(), also("agents_removed", "agent-1")),
        ("agent-1 is in both agents and agents_removed.", "To keep it, list it only in agents"),
    ),
    Case(
        "a domain with the majority of the Swarm managers",
        both(
            swarm(),
            lambda files: [
                files.groups["swarm_managers"][f"manager-{n}"].update(platform_failure_domain="rack-1") for n in (1, 2)
            ],
        ),
        ("The failure domain rack-1 has 2 of 3 Swarm managers",),
        warning=True,
    ),
    Case(
        "a task's route to an undeclared queue",
        workers(celery_routes={"ai.*": "inferense"}),
        (
            "Tasks that match ai.* are routed to the queue inferense, which is not declared.",
            "variable celery_routes[ai.*] (group_vars/all/main.yml:",
            "Use one of inference",
        ),
    ),
    Case(
        "a history without its queue",
        workers(
            celery_history_password="h1k7Qm2XvT9pLzR4bWc8Nf5HsYd3",
            celery_history_queue="answers",
            patroni_partitioned_tables=[{"database": "application", "table": "agent_data", "key": "tenant_id"}],
        ),
        (
            "The task history needs the queue answers, which rabbitmq_topology doesn't declare.",
            "variable celery_history_password",
            "or set celery_history_password to ''",
        ),
    ),
    Case(
        "a history without its table",
        workers(celery_history_password="h1k7Qm2XvT9pLzR4bWc8Nf5HsYd3", patroni_partitioned_tables=[]),
        ("The task history needs the table agent_data, which patroni_partitioned_tables doesn't declare.",),
    ),
    Case(
        "a task's priority out of range",
        workers(celery_partition_priority=11),
        (
            "The priority of the queue ai.tasks.0 is 11, which is out of range.",
            "celery_partition_priority",
            "from 0 to 10",
        ),
    ),
    Case(
        "workers for undeclared partitions",
        workers(celery_partitions=12),
        ("The partitions ai.tasks.10, ai.tasks.11 are not declared in rabbitmq_topology.", "celery_partitions"),
    ),
    Case(
        "a string instead of a list of pools",
        workers(celery_pools="inference"),
        ("celery_pools is 'inference', which is not a list.", "Use a list"),
    ),
    Case(
        "training and health in one pool",
        workers(
            celery_pools=[
                {"name": "inference", "queues": ["inference"]},
                {"name": "rest", "queues": ["health", "processing", "training"]},
                {"name": "partition", "partitions": True},
            ]
        ),
        (
            "The pool rest mixes queues with the priorities 3, 5, 8.",
            "variable celery_pools[rest]",
            "one pool for each priority",
        ),
    ),
    Case(
        "a checksum pasted with its file name",
        both(add("fabio", fabio_1="10.20.0.61", fabio_2="10.20.0.62"), put(fabio_artifact_sha256="a" * 64 + "  fabio")),
        ("fabio_artifact_sha256", "64 hexadecimal digits"),
    ),
    Case(
        "an agent image from the platform's registry, which has no hosts",
        swarm(**OF_THE_REGISTRY),
        (
            "agent_image is in registry.service.consul:5000, but the group registry has no hosts.",
            "Add at least two hosts",
        ),
    ),
    Case(
        "an agent image tag that the registry doesn't publish",
        both(swarm(**OF_THE_REGISTRY), add("registry", **{"registry-1": "10.20.0.95", "registry-2": "10.20.0.96"})),
        (
            "agent_image refers to sutazai/agent:0.1.1 in registry.service.consul:5000, but registry_images doesn't list that image.",
            "use sutazai/agent:0.1.0",
        ),
    ),
    Case(
        "a registry without a password",
        add("registry", **{"registry-1": "10.20.0.95", "registry-2": "10.20.0.96"}),
        ("registry_password",),
    ),
    Case(
        "workers without a password for the broker",
        workers(celery_rabbitmq_password="change-me-celery"),
        ("The secret celery_rabbitmq_password is an example value.", "variable celery_rabbitmq_password"),
    ),
    Case(
        "invalid scaling rules",
        workers(
            autoscaler_rules={
                "ai-agent": {
                    "min_replicas": 9,
                    "max_replicas": 3,
                    "metrics": [
                        {"type": "cpu", "target": 70, "scale_up_threshold": 30, "scale_down_threshold": 80},
                        {"type": "memory", "target": 70, "scale_up_threshold": 80, "scale_down_threshold": 30},
                    ],
                }
            }
        ),
        (
            "autoscaler_rules.ai-agent.min_replicas is 9, more than max_replicas, which is 3",
            "scale_down_threshold is 80, but must be lower than scale_up_threshold (30)",
            'is the string "memory"; valid metrics are cpu, queue_busy, queue_length, queue_seconds.',
            "variable autoscaler_rules (group_vars/all/main.yml:",
        ),
    ),
    Case(
        "invalid worker scaling rules",
        workers(
            autoscaler_worker_rules={
                "partition": follows(1, 9),
                "inference": follows(9, 3),
                "training": follows(1, 9),
                "procesing": follows(1, 9),
                "processing": follows(1, 9, ["bulk.*"]),
            }
        ),
        ("autoscaler_worker_rules.inference.min_replicas is 9, more than max_replicas, which is 3",),
    ),
    Case(
        "scaling rules for an unknown pool or queue",
        workers(
            autoscaler_worker_rules={
                "partition": follows(1, 9, ["ai.tasks.*"]),
                "training": follows(1, 9),
                "procesing": follows(1, 9),
                "processing": follows(1, 9, ["bulk.*"]),
            }
        ),
        (
            "autoscaler_worker_rules.partition sets a concurrency of 1 to 9, but the pool partition supports 10 to 50 across all hosts.",
            "autoscaler_worker_rules.training has no effect: the pool training has no concurrency_max, so its concurrency is fixed at 2",
            "autoscaler_worker_rules.procesing refers to a worker pool that no host runs. Existing pools: health, inference, partition, processing, training.",
            "autoscaler_worker_rules.processing refers to the queue bulk.*, which no worker consumes.",
            "variable autoscaler_worker_rules (group_vars/all/main.yml:",
            "Match the rule to the pools",
        ),
    ),
    Case(
        "an unknown gateway_engine",
        gateways(gateway_engine="nginx", gateway_routes=ROUTES),
        (
            "gateway_engine is 'nginx', which is not a supported gateway",
            "variable gateway_engine (group_vars/all/main.yml:",
            "Use one of envoy_gateway, kong",
        ),
    ),
    Case(
        "a route to an unknown upstream",
        gateways(
            gateway_routes={**ROUTES, "upstreams": [{"name": "agnts", "hosts": [{"address": "::1", "port": 80}]}]}
        ),
        (
            "The service web (used by the route all) refers to the undefined upstream agents.",
            "variable gateway_routes.services[web].upstreams (group_vars/all/main.yml:",
            "Did you mean agnts?",
        ),
    ),
    Case(
        "several mistakes in the routes",
        gateways(
            gateway_routes={
                **ROUTES,
                "services": [{"name": "web", "upstreams": [{"name": "agents", "weight": 0}], "retry": 2}],
                "routes": [
                    {"name": "all", "service": "web", "rate_limit": {"requests": 0}},
                    {"name": "again", "service": "web"},
                ],
            }
        ),
        (
            "All upstreams of the service web have weight 0",
            "The key retry is unknown and would be ignored.",
            "Did you mean retries?",
            "A rate limit of 0 would reject every request.",
            "The routes all and again match the same requests",
            "The inventory can't be used: 4 problems.",
        ),
    ),
    Case(
        "consumers that share a key or a tenant",
        gateways(
            gateway_routes={
                **ROUTES,
                "consumers": [
                    {"name": "billing", "keys": ["b" * 32], "tenants": ["1-9"]},
                    {"name": "portal", "keys": ["b" * 32, "short"], "tenants": [5]},
                ],
            }
        ),
        (
            "billing and portal have the same key.",
            "Tenant 5 is assigned to both billing and portal.",
            "Key number 2 of portal is too short (5 characters)",
            "variable gateway_routes.consumers[portal].keys (group_vars/all/main.yml:",
            "The inventory can't be used: 3 problems.",
        ),
    ),
    Case(
        "API keys without load balancers",
        gateways(gateway_routes={**ROUTES, "consumers": [{"name": "billing", "keys": ["b" * 32]}]}),
        ("gateway_routes has consumers, but the group load_balancers is empty.",),
        warning=True,
    ),
    Case(
        "an API without authentication",
        both(workers(), gateways(gateway_routes=ROUTES)),
        ("any client that reaches the gateways can submit tasks for any tenant.", "Add consumers"),
        warning=True,
    ),
    Case(
        "a misspelt variable of the gateways",
        gateways(gateway_routes=ROUTES, gateway_route=[]),
        ("The variable gateway_route is unknown to the gateways", "Did you mean gateway_routes?"),
    ),
    Case(
        "an invalid subnet",
        put(platform_subnet="10.20.0.0/33"),
        ("platform_subnet is '10.20.0.0/33'", "not a network"),
    ),
    Case(
        "on without quotes",
        put(patroni_synchronous_mode=True),
        (
            "patroni_synchronous_mode is the boolean true, but the role patroni expects one of these strings: off, on, quorum.",
            "variable patroni_synchronous_mode (group_vars/all/main.yml:",
            'Quote the value: "on".',
        ),
    ),
    Case(
        "a variable without a value",
        put(redis_port=None),
        ("redis_port is null, which overrides its default (6379).", "remove the line to use the default"),
    ),
    Case(
        "an inventory file that Ansible can't read",
        lambda files: files.extra.update({"backup.yml": "all:\n  children\n    backup:\n"}),
        (
            "Ansible can't read the inventory file backup.yml and would skip its hosts and groups: YAML parsing failed",
            "Correct the file, or move it out",
        ),
    ),
    Case(
        "an INI file with a byte-order mark",
        lambda files: files.extra.update({"more.ini": "\ufeff[redis:vars]\nredis_port=6380\n"}),
        ("more.ini", "it starts with a byte-order mark", "Save it as UTF-8 without a byte-order mark."),
    ),
    Case(
        "a group defined twice",
        lambda files: files.extra.update(
            {"more.yml": "clients:\n  hosts: {redis-1: }\nclients:\n  hosts: {redis-2: }\n"}
        ),
        ("The group clients is defined twice: the definition at more.yml:3 overrides the definition at more.yml:1.",),
    ),
    Case(
        "a group_vars file with a misspelt name",
        lambda files: files.extra.update({"group_vars/Redis.yml": "redis_port: 6380\n"}),
        ("group_vars/Redis.yml is ignored, because the inventory has no group named Redis", "Did you mean redis?"),
        warning=True,
    ),
    Case(
        "a host listed by its address",
        add("clients", **{"10.20.0.90": "10.20.0.90"}),
        ("There is 1 host (10.20.0.90) named by IP address", "Give each host a name"),
    ),
    Case(
        "a password that ends with a line break",
        put(redis_application_password="7a1b2c3d4e5f60718293a4b5c6d7e8f9\n"),
        ("The secret redis_application_password contains a line break", "ansible-vault encrypt_string"),
    ),
    Case(
        "partitions that overlap",
        put(
            patroni_partitioned_tables=[
                {
                    "database": "application",
                    "table": "data",
                    "key": "id",
                    "partitions": [{"name": "a", "from": 1, "to": 500}, {"name": "b", "from": 100, "to": 900}],
                }
            ]
        ),
        ("a (1 to 500) and b (100 to 900) of data overlap", "variable patroni_partitioned_tables"),
    ),
    Case(
        "CPU thresholds written as fractions",
        workers(
            autoscaler_rules={
                "ai-agent": {
                    "min_replicas": 3,
                    "max_replicas": 9,
                    "metrics": [{"type": "cpu", "target": 0.7, "scale_up_threshold": 0.8, "scale_down_threshold": 0.3}],
                }
            }
        ),
        ("would always run at its maximum number of replicas", "write 70, not 0.7"),
    ),
]


def text_of(case: Case, directory: pathlib.Path) -> str:
    files = sound()
    case.change(files)
    problems, warnings = run(files, directory)
    found = warnings if case.warning else problems
    return (
        message(found, "The inventory can't be used", sum(len(hosts) for hosts in files.groups.values()))
        if found
        else ""
    )


def test_a_sound_inventory_passes(tmp_path):
    assert run(sound(), tmp_path) == ([], [])


def test_sound_workers_pass(tmp_path):
    files = sound()
    workers()(files)
    assert run(files, tmp_path) == ([], [])


@pytest.mark.parametrize(
    "change",
    [
        swarm(),
        both(swarm(), also("agents", "manager-1")),
        both(swarm(), add("agents_removed", agent_9="10.20.0.89")),
        both(swarm(), also("swarm_managers_removed", "agent-1")),  # a manager that stays as an agent
    ],
    ids=["a Swarm", "a manager with agents", "an agent leaves", "a manager becomes an agent"],
)
def test_sound_swarms_pass(change, tmp_path):
    files = sound()
    change(files)
    assert run(files, tmp_path) == ([], [])


def test_gateways_with_routes_pass(tmp_path):
    files = sound()
    gateways(gateway_routes=ROUTES)(files)
    assert run(files, tmp_path) == ([], [])


def test_load_balancers_with_a_certificate_of_their_own_pass(tmp_path):
    """HAProxy's key is beside the certificate: no variable names it."""
    files = sound()
    load_balancers(haproxy_tls_cert_file="/etc/ssl/edge.crt")(files)
    assert run(files, tmp_path) == ([], [])


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.title)
def test_a_wrong_input_is_refused(case, tmp_path):
    text = text_of(case, tmp_path)
    for phrase in case.phrases:
        assert phrase in text


def test_all_problems_are_in_one_message(tmp_path):
    files = sound()
    for case in ("4 Consul servers", "2 RabbitMQ nodes", "a secret missing", "a VIP outside the hosts' subnet"):
        next(one for one in CASES if one.title == case).change(files)
    problems, _warnings = run(files, tmp_path)
    assert len(problems) == 4
    text = message(problems, "The inventory can't be used")
    assert text.startswith("The inventory can't be used: 4 problems. Nothing was changed on any host.")
    assert all(f"\n {number}. " in text for number in range(1, 5))


@pytest.mark.parametrize("name", ["examples/inventory", "inventories/staging"])
def test_a_shipped_inventory_lacks_nothing_but_its_secrets(name):
    """And what only its owner knows: tests/unit/plugins/test_new_inventory.py."""
    problems, warnings = collector_of(ROOT / name).examine()[1:3]
    assert [warning.what.split(". ")[0] for warning in warnings] == (
        ["The database backups are stored on one host (staging-backup-1)"]
        if name == "inventories/staging"
        else ["alertmanager_receivers is empty"]
    )
    examples = {problem.what.split(" ")[2] for problem in problems if problem.what.endswith("is an example value.")}
    example = yaml.safe_load((ROOT / name / "group_vars/all/vault.example.yml").read_text())
    assert {secret for secret in examples if "[" not in secret} == set(example)
    assert {*SECRET_NAMES, "platform_consul_management_token", "consul_gossip_key"} <= examples
    others = {problem.where for problem in problems if not problem.what.endswith("is an example value.")}
    assert others == set()
