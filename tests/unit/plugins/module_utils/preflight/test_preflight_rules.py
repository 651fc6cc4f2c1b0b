"""Rules of preflight that need no more than a few hosts with values: names, accounts, what two roles have to agree on."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import (
    accounts,
    files,
    login,
    names,
    pairs,
    topology,
    typed,
)
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.inventory import check
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import (
    Entry,
    Host,
    Inventory,
    RoleSpec,
    as_setting,
)

from tests.unit.plugins.module_utils.preflight.test_preflight_messages import ROOT, roles


def inventory(group: str, *roles: str, **values) -> Inventory:
    host = Host("host-1", ("all", group), roles, values=values)
    specs = {
        "redis": RoleSpec("redis", {"redis_port": {"type": "int"}}),
        "haproxy": RoleSpec(
            "haproxy",
            {"haproxy_tcp_frontends": {"type": "list", "elements": "dict", "options": {"port": {"type": "int"}}}},
        ),
    }
    return Inventory(hosts={"host-1": host}, groups={"all": ["host-1"], group: ["host-1"]}, roles=specs)


def called(name: str) -> Inventory:
    return Inventory(hosts={name: Host(name, ("all",), ("consul",))}, groups={"all": [name]})


def test_the_old_platforms_hosts_are_refused() -> None:
    found = inventory("legacy_redis")
    (problem,) = topology.legacy_hosts(found)
    assert "host-1" in problem.what
    assert "only to the migration playbooks" in problem.remedy
    assert check(found) == ([problem], [])
    found.settings["preflight_extra_groups"] = ["legacy_redis"]
    assert topology.legacy_hosts(found) == []


@pytest.mark.parametrize(
    "name", ["consul-1", "consul_1", "c1", "1", "x" * 63, "consul-1.example.com", "consul-1.Example.COM"]
)
def test_names_that_consul_takes(name):
    assert names.host_names(called(name)) == []


@pytest.mark.parametrize(
    ("name", "phrases"),
    [
        ("10.20.0.11", ("named by IP address", "rabbit@10", "consul-1: {platform_address: 10.20.0.11}")),
        ("fd20::11", ("named by IP address",)),
        ("Consul-1", ("an invalid Consul node name", "Rename Consul-1 to consul-1 in the inventory")),
        ("büro-1", ("an invalid Consul node name",)),
        ("-x", ("an invalid Consul node name",)),
        ("x" * 64, ("longer than 63 characters",)),
    ],
)
def test_names_that_consul_refuses(name, phrases):
    (problem,) = names.host_names(called(name))
    assert all(phrase in problem.what + problem.remedy for phrase in phrases)


@pytest.mark.parametrize(
    ("value", "remedy"),
    [
        ("Main", "Set it to main."),
        ("eu.west-1", "Set it to eu-west-1."),
        (None, "Set a name"),
        ("", "Set a name"),
        (False, "Quote the value"),
    ],
)
def test_datacenters_that_consul_refuses(value, remedy):
    (problem,) = names.datacenter(inventory("consul_servers", "consul", platform_datacenter=value))
    assert remedy in problem.remedy
    assert names.datacenter(inventory("consul_servers", "consul", platform_datacenter="eu_west-1")) == []


def test_an_authority_whose_name_no_certificate_has_room_for():
    assert names.authority_name(inventory("redis", "pki", pki_ca_common_name="x" * 64)) == []
    assert "is 66 bytes long" in names.authority_name(inventory("redis", "pki", pki_ca_common_name="ü" * 33))[0].what


ADMIN = {"name": "admin", "password": "p", "tags": ["administrator"]}


@pytest.mark.parametrize(
    ("users", "phrase"),
    [
        ([{"name": "app"}, ADMIN], "rabbitmq_users lists admin, the RabbitMQ administrator"),
        (
            [{"name": "app", "password": "a"}, {"name": "app", "password": "b"}],
            "rabbitmq_users lists the user app twice",
        ),
        ([{"name": "guest"}], "rabbitmq_absent_users lists guest, which is also a configured RabbitMQ user"),
        ([{"name": "guest", "state": "absent"}], ""),
        ([{**ADMIN, "permissions": [{"vhost": "/"}]}], ""),  # just as the role makes it
        ([{"name": "app"}, {"name": "app"}], ""),
    ],
)
def test_users_of_rabbitmq(users, phrase):
    given = {"rabbitmq_admin_user": "admin", "rabbitmq_admin_password": "p", "rabbitmq_vhosts": [{"name": "/"}]}
    found = accounts.broker(inventory("rabbitmq", rabbitmq_users=users, rabbitmq_absent_users=["guest"], **given))
    assert [phrase in problem.what for problem in found] == ([True] if phrase else [])


@pytest.mark.parametrize(
    ("user", "refused"),
    [
        ({"name": "replicator", "password": "other"}, True),
        ({"name": "replicator", "state": "absent"}, True),
        ({"name": "replicator", "password": "p"}, False),
        ({"name": "replicator"}, False),
        ({"name": "pgbouncer_auth", "password": "other"}, True),
        ({"name": "application", "password": "other"}, False),
    ],
)
def test_accounts_of_the_database(user, refused):
    given = {"patroni_replication_user": "replicator", "patroni_replication_password": "p"}
    given |= {"pgbouncer_auth_user": "pgbouncer_auth", "pgbouncer_auth_password": "q"}
    assert bool(accounts.database(inventory("postgresql", patroni_users=[user], **given))) is refused


@pytest.mark.parametrize(
    ("names", "values", "phrase"),
    [
        (["shop", "cart"], {"redis_metrics_password": "p"}, ""),
        (["shop", "shop"], {}, "redis_users lists the user shop twice"),
        (["admin"], {}, "a reserved account (redis_admin_user)"),
        (["default"], {}, "(the disabled default user)"),
        (["metrics"], {}, ""),
        (["metrics"], {"redis_metrics_password": "p"}, "(redis_metrics_password)"),
        (["sentinel"], {"redis_mode": "cluster"}, ""),
        (["sentinel"], {"redis_mode": "sentinel"}, "(redis_sentinel_user)"),
    ],
)
def test_users_of_redis(names, values, phrase):
    own = {f"redis_{name}_user": name for name in ("admin", "replication", "sentinel")}
    found = accounts.cache(inventory("redis", redis_users=[{"name": name} for name in names], **own, **values))
    assert [phrase in problem.what for problem in found] == ([True] if phrase else [])


@pytest.mark.parametrize(
    ("member", "backup", "phrases"),
    [
        ({"patroni_postgresql_port": 5433, "pgbouncer_postgresql_port": "5433"}, {}, []),
        (
            {"patroni_postgresql_port": 5433, "pgbouncer_postgresql_port": 5432},
            {},
            ["PgBouncer uses 5432 as the PostgreSQL port (pgbouncer_postgresql_port), but the database uses 5433"],
        ),
        # Set for the group postgresql, which the host with the backups isn't in.
        ({"patroni_postgresql_port": 5433}, {"pgbackrest_postgresql_port": 5432}, ["pgBackRest uses 5432 as"]),
        (
            {"patroni_backup_stanza": "orders"},
            {"pgbackrest_stanza": "postgresql"},
            ["uses postgresql as the backup stanza"],
        ),
        ({"patroni_backup_stanza": ""}, {"pgbackrest_stanza": "postgresql"}, []),
        (
            {"patroni_data_directory": "/srv/data"},
            {"pgbackrest_postgresql_data_directory": ""},
            ["uses the Debian default as the data directory"],
        ),
        (
            {"pgbackrest_port": 9432},
            {"pgbackrest_port": 8432},
            ["uses 8432 as the pgBackRest port of the database members"],
        ),
        ({"patroni_superuser": "dba"}, {"pgbackrest_postgresql_superuser": "postgres"}, []),
        ({"patroni_superuser": "dba"}, {"pgbackrest_postgresql_superuser": "admin"}, ["uses admin as the superuser"]),
    ],
)
def test_everybody_who_asks_postgresql_knows_where_it_is(member, backup, phrases):
    both = inventory("postgresql", "patroni", "pgbouncer", "pgbackrest", **member)
    both.hosts["backup-1"] = Host("backup-1", ("backup",), ("pgbackrest",), values=backup)
    found = pairs.postgresql(both)
    assert len(found) == len(phrases)
    assert all(phrase in problem.what for phrase, problem in zip(phrases, found, strict=True))


def test_every_role_that_follows_postgresqls_shared_variables_is_compared():
    """Each can also be set for one role alone."""
    following = {
        shared: {name for spec in roles()[0].values() for name, value in spec.defaults.items() if shared in str(value)}
        for shared in roles()[1]
        if shared.startswith(("platform_postgresql_", "platform_patroni_"))
    }
    # The playbooks set these from pgBackRest's variables, so they cannot differ.
    derived = yaml.safe_load((ROOT / "playbooks/parts/offsite/vars/pgbackrest.yml").read_text(encoding="utf-8"))
    following = {shared: names - set(derived) for shared, names in following.items()}
    pooled = {
        "patroni_max_connections",
        "pgbouncer_postgresql_max_connections",
        "application_postgresql_max_connections",
        "application_postgresql_reserved_connections",
    }
    assert following.pop("platform_postgresql_max_connections") == pooled
    assert following.pop("platform_postgresql_scope") == {"patroni_scope", "pgbackrest_stanza"}
    assert following == {
        shared: {says, *names} for shared, (_what, says, names) in pairs.POSTGRESQL.items() if shared in following
    }


def test_what_is_seen_under_load_only_is_a_warning():
    given = {"pgbouncer_postgresql_max_connections": 200, "patroni_max_connections": 100}
    assert pairs.connections(inventory("postgresql", **given))[0].warning


def test_keepalived_asks_haproxy_where_it_answers():
    given = {"keepalived_check_url": "http://127.0.0.1:8404/health"}
    assert pairs.watched(inventory("load_balancers", **given, haproxy_status_port=8404)) == []
    assert "8405/health" in pairs.watched(inventory("load_balancers", **given, haproxy_status_port=8405))[0].remedy


def test_a_load_balancer_and_the_gateways_behind_it():
    both = inventory("load_balancers", haproxy_gateways_port=8443)
    both.hosts["g"] = Host("g", ("gateways",), ("kong",), values={"kong_port": 9443})
    both.groups["gateways"] = ["g"]
    assert (
        "haproxy_gateways_port is 8443, but the gateways listen on port 9443 (kong_port)"
        in pairs.gateways(both)[0].what
    )


def test_clients_of_a_broker_at_another_port():
    broker = inventory("rabbitmq", "rabbitmq", "celery", platform_address="10.0.0.1", rabbitmq_port=5673)
    for nodes, refused in ((["10.0.0.1:5671"], True), (["10.0.0.1:5673"], False), (["10.0.0.9:5671"], False)):
        broker.hosts["host-1"].values["celery_rabbitmq_nodes"] = nodes
        assert bool(pairs.nodes(broker)) is refused


@pytest.mark.parametrize(
    ("variable", "value", "refused"),
    [
        ("grafana_metrics_url", "https://victoriametrics.service.consul:8428", True),
        ("grafana_metrics_url", "https://victoriametrics.service.consul:9428", False),
        ("grafana_metrics_url", "https://metrics.example.com:8428", False),
        ("docker_registries", [{"host": "registry.service.consul:5000"}], True),
        ("agent_image", "registry.service.consul:5000/sutazai/agent:0.1.0", True),
        ("agent_image", "registry.service.consul:5001/sutazai/agent:0.1.0", False),
    ],
)
def test_a_service_that_listens_at_another_port_than_who_asks_it_by_name_knows(variable, value, refused):
    found = inventory("grafana", variable.partition("_")[0], **{variable: value, "agent_image_source": "registry"})
    ports_ = {"victoriametrics_port": 9428, "registry_port": 5001}
    found.hosts["other"] = Host("other", ("victoriametrics", "registry"), values=ports_)
    found.groups |= {"victoriametrics": ["other"], "registry": ["other"]}
    assert bool(pairs.services(found)) is refused


@pytest.mark.parametrize(
    ("stores", "values", "named"),
    [
        (["10.0.0.9:8428"], {}, []),
        (["10.0.0.9:8428"], {"victoriametrics_user": "viewer"}, ["prometheus_store_user"]),
        (["10.0.0.9:8428"], {"victoriametrics_password": "another secret"}, ["prometheus_store_password"]),
        (["10.0.0.91:8428"], {"victoriametrics_user": "viewer"}, []),
    ],
)
def test_prometheus_needs_the_credentials_of_victoriametrics(stores, values, named):
    sent = {"prometheus_store_user": "operator", "prometheus_store_password": "one secret"}
    found = inventory("monitoring", "prometheus", prometheus_stores=stores, **sent)
    same = {"victoriametrics_user": "operator", "victoriametrics_password": "one secret"}
    found.hosts["other"] = Host("other", ("victoriametrics",), values={"platform_address": "10.0.0.9"} | same | values)
    found.groups["victoriametrics"] = ["other"]
    problems = pairs.remote_write(found)
    assert [name for name in sent if f"{name} differs" in str(problems)] == named
    assert "secret" not in str(problems)


def test_every_default_that_has_another_roles_port_is_compared():
    found = {
        name
        for spec in roles()[0].values()
        for name, value in spec.defaults.items()
        if re.search(r":\d{4,5}\b", str(value)) and not name.endswith("_consul_url")  # Consul's own is always the same
    }
    models = {"celery_inference_url"}  # no part of the platform
    found |= {"otel_collector_destinations", "agent_tracing_urls", "celery_tracing_urls"}  # through private variables
    assert found - models == {*pairs.NODES, *pairs.NAMED, "keepalived_check_url"}


@pytest.mark.parametrize(("limit", "refused"), [(1700, False), (1784, False), (1785, True), ("3600", True)])
def test_tasks_that_rabbitmq_takes_back(limit, refused):
    values = {"celery_time_limit_seconds": limit, "rabbitmq_consumer_timeout_seconds": 1800}
    assert bool(pairs.task_time(inventory("rabbitmq", "celery", **values))) is refused


@pytest.mark.parametrize(
    ("limit", "pools", "needed"),
    [
        (884, [{"name": "rest", "queues": ["a", "b"]}], None),
        (885, [{"name": "rest", "queues": ["a", "b"]}], 1860),
        (1000, [{"name": "one", "queues": ["c"]}, {"name": "rest", "queues": ["a", "b"]}], 2090),
        (600, [{"name": "rest", "queues": ["a", "b", "c"]}, {"name": "two", "queues": ["d", "e"]}], 1905),
        (1000, [{"name": "one", "queues": ["a"]}, {"name": "partition", "partitions": True}], None),
    ],
)
def test_tasks_that_rabbitmq_takes_back_while_others_hold_them_up(limit, pools, needed):
    """A worker has tasks of each of its queues, and the time that they wait there counts."""
    values = {"celery_time_limit_seconds": limit, "celery_pools": pools, "rabbitmq_consumer_timeout_seconds": 1800}
    found = pairs.task_time(inventory("rabbitmq", "celery", celery_partitions=10, **values))
    assert [f"rabbitmq_consumer_timeout_seconds to {needed} or more" in problem.remedy for problem in found] == (
        [True] if needed else []
    )
    assert all("The pool rest has" in problem.what for problem in found)
    assert all("celery_time_limit_seconds, celery_pools;" in problem.where for problem in found)


@pytest.mark.parametrize(("deliveries", "refused"), [(10, False), (19, False), (20, True), ("20", True)])
def test_tasks_that_the_broker_gives_up_before_the_worker(deliveries, refused):
    values = {"celery_deliveries": deliveries, "rabbitmq_delivery_limit": 20}
    assert bool(pairs.deliveries(inventory("rabbitmq", "celery", **values))) is refused


@pytest.mark.parametrize(
    ("port", "phrase"),
    [
        (70000, "is not a valid port"),
        (-1, "is not a valid port"),
        (60000, "+ 10000"),
        (6379, ""),
        (0, ""),
        ("70000", "is not a valid port"),
    ],
)
def test_ports(port, phrase):
    found = typed.ranges(inventory("redis", "redis", redis_port=port, redis_mode="cluster"))
    assert [phrase in problem.what for problem in found] == ([True] if phrase else [])


def test_ports_in_a_table():
    found = typed.ranges(inventory("load_balancers", "haproxy", haproxy_tcp_frontends=[{"port": 80}, {"port": 70000}]))
    assert [problem.what for problem in found] == ["haproxy_tcp_frontends[1].port is 70000, which is not a valid port."]


def test_preflights_own_settings_are_taken_as_they_are_meant():
    assert as_setting("preflight_required_groups", "consul_servers, redis") == ["consul_servers", "redis"]
    assert as_setting("preflight_disk_required_mb", "4096") == 4096
    assert typed.own_settings(inventory("redis", preflight_disk_required_mb="2 GB"))[0].what.endswith(
        "must be a number."
    )


def test_ipv6_is_refused_wherever_members_would_be_reached_by_it():
    assert "supports only IPv4" in topology.addresses(inventory("redis", platform_address="fd20::21"))[0].what
    assert "supports only IPv4" in topology.subnet(inventory("redis", platform_subnet="fd20::/64"))[0].what
    given = {"platform_address": "10.20.0.21", "rabbitmq_addresses": ["fd20::21", "::1"], "platform_vip": "fd20::60"}
    found = topology.other_addresses(inventory("rabbitmq", **given, pgbouncer_address="::"))
    assert [problem.what.split(":")[0] for problem in found] == ["platform_vip is fd20", "rabbitmq_addresses is fd20"]
    assert topology.other_addresses(inventory("rabbitmq", rabbitmq_addresses=["10.20.0.21", "::1"])) == []


def test_the_roles_that_become_the_databases_user():
    """What postgres may read of another user's files is a question of pipelining, or of the package acl."""
    becoming = {
        (path.parent.parent.name, user)
        for path in (ROOT / "roles").glob("*/tasks/*.yml")
        for user in re.findall(r"^ *become_user: (.*)", path.read_text(encoding="utf-8"), re.M)
    }
    # Never the database's superuser, who may have another name than the system's user.
    assert becoming == {(role, "postgres") for role in login.BECOMING}


def test_variables_for_a_group_that_is_called_otherwise():
    found = inventory("redis")
    found.variable_files = {
        "group_vars/Redis.yml": "Redis",
        "group_vars/postgres.yml": "postgres",
        "group_vars/agents.yml": "agents",
        "group_vars/billing.yml": "billing",
        "host_vars/Host-1.yml": "Host-1",
        "host_vars/host-2.yml": "host-2",
    }
    assert [problem.remedy.split("?")[0] for problem in files.misnamed_variables(found)] == [
        "Did you mean redis",
        "Did you mean postgresql",
        "Did you mean host-1",
    ]


def test_a_group_that_replaces_another():
    found = Inventory(group_entries=[Entry("redis", "a.yml", 3, replaced="a.yml:9"), Entry("redis", "a.yml", 9)])
    assert "the definition at a.yml:9 overrides the definition at a.yml:3" in files.written_twice(found)[0].what


@pytest.mark.parametrize(("name", "refused"), [("patroni_synchronous_mode", True), ("patroni_watchdog_mode", False)])
def test_off_without_quotes(name, refused):
    """Patroni itself reads false as off where it is about the watchdog."""
    found = inventory("postgresql", "patroni", **{name: False})
    found.roles["patroni"] = RoleSpec("patroni", {name: {"type": "str", "choices": ["off", "on"]}})
    assert bool(typed.types(found)) is refused


def api_with(**timeout):
    return {"routes": [{"path": "/v1", "service": "agents"}], "services": [{"name": "agents", **timeout}]}


@pytest.mark.parametrize(
    ("values", "named"),
    [
        ({"gateway_routes": api_with(idle_timeout_seconds=930), "celery_inference_timeout_seconds": 899}, []),
        ({"gateway_routes": api_with(idle_timeout_seconds=300)}, ["idle_timeout_seconds"]),
        ({"gateway_routes": api_with()}, ["idle_timeout_seconds"]),
        ({"gateway_routes": api_with(idle_timeout_seconds=300), "platform_model_deadline_seconds": 240}, []),
        ({"gateway_routes": {"routes": 7}, "celery_time_limit_seconds": "300"}, ["celery_time_limit_seconds"]),
    ],
)
def test_a_timeout_below_the_models_deadline_is_a_warning(values, named):
    found = pairs.model_deadline(inventory("gateways", "celery", **values))
    assert [problem.what.split()[0] for problem in found if problem.warning] == named
