"""Settings whose loss no health check notices, because the server still serves every legitimate client."""

from __future__ import annotations

import functools
import json
import re

import pytest

from tests.quality.project import assert_none, lines_matching, tracked
from tests.unit.roles import test_database_roles as database
from tests.unit.roles import test_rabbitmq_role as rabbitmq
from tests.unit.roles.rendering import Role
from tests.unit.roles.test_host_names import SHORT, rendered, role
from tests.unit.roles.test_role_rules import FACTS, TABLE, unchanged

HOST = {"ansible_facts": FACTS, "redis_mode": "sentinel", "__redis_host": {"memory_bytes": 2**32}}
HOST |= {"__rabbitmq_packaged_version": "4.0.5"}
HOST |= dict.fromkeys(("redis_admin_password", "redis_sentinel_password", "redis_application_password"), "secret")
#: Settings that turn off the check of a peer or a password, or allow an old TLS version.
WEAKENED = re.compile(
    r"validate_certs\W+[Ff]alse|verify[ _]none|verify=False|CERT_(?:NONE|OPTIONAL)|check_hostname\W+False"
    r"|_create_unverified|cert_reqs\W+(?:none|optional|None)|insecure\w*\W+[Tt]rue|--insecure(?!-)|curl .*-k |tls-verify=false"
    r"|sslmode\W+(?:disable|allow|prefer|require)\b(?!\")|sslmode\W+(?:allow|prefer|require)\" if|TLSv?1(?:[._]?[01])?(?![._]?\d)\b"
    r"|\bnopass\b(?![\"'])|auth_enabled\W+false|_ssl_verify = off|StrictHostKeyChecking.no"
)
TRAFFIC = "playbooks/parts/migrate/tasks/traffic"
#: The files that do so on purpose, in one line each.
WEAKENED_BECAUSE = {
    "plugins/module_utils/applications/addresses.py": "A message about the proxy on the same host.",
    "roles/haproxy/files/acme_certificates.py": "It compares the served certificate with its own file.",
    "playbooks/observability.yml": "The exporter uses PostgreSQL's socket.",
    **{f"{TRAFFIC}/{name}": "The old gateway keeps its certificate." for name in ("connectivity.yml", "front.yml")},
    f"{TRAFFIC}/old-address.cfg.j2": "The old gateway keeps its certificate.",
    **{f"roles/{name}/tasks/verify.yml": "The request has no secret." for name in ("kong", "envoy_gateway")},
    "roles/neo4j/vars/main.yml": "The cluster's status is public.",
    "roles/pgbouncer/templates/pgbouncer.ini.j2": "Clients log in with a password, not with a certificate.",
}
#: With a role's defaults, these templates and variables must have these settings, which are separated by semicolons.
REQUIRED = """
alertmanager    __alertmanager_server  client_auth_type: RequireAndVerifyClientCert
exporter        __exporter_tls         client_auth_type: RequireAndVerifyClientCert
grafana         __grafana_own_settings  protocol: https; cookie_secure: true; allow_sign_up: false
victoriametrics victoriametrics.service.j2  -tls -; -httpAuth.username=operator; -httpAuth.password=file:; -deleteAuthKey=file:
redis_copier    settings.env.j2        ALLOW_UNFENCED=false
flower          settings.env.j2        RABBITMQ_TLS=true
celery          settings.env.j2        RABBITMQ_TLS=true; REDIS_TLS=true
rabbitmq        rabbitmq.conf.j2       ssl_options.verify = verify_peer; loopback_users.guest = true; prometheus.tcp.listener = none
rabbitmq        rabbitmq_absent_users  guest
redis           redis.conf.j2          protected-mode yes; port 0; tls-replication yes; aclfile /; unixsocketperm 700; tls-auth-clients optional
redis           redis.conf.j2          enable-protected-configs no; enable-debug-command no; enable-module-command no
redis           redis.conf.j2          appendonly yes; appendfsync everysec; stop-writes-on-bgsave-error yes; min-replicas-to-write 1
redis           redis-sentinel.conf.j2  protected-mode yes; port 0; tls-replication yes; aclfile /; deny-scripts-reconfig yes
redis           sentinel-users.acl.j2  user default off
patroni         config.yml.j2          verify_client: optional; authentication: username: patroni; data-checksums; auth-host: scram-sha-256
patroni         config.yml.j2          on_rewind_failure: false; on_diverged_timelines: false; synchronous_mode: true; check_timeline: true
patroni         config.yml.j2          failsafe_mode: true; archive_mode: on; password_encryption: scram-sha-256
patroni         __patroni_consul_policies  key_prefix service/postgresql/ {
pgbouncer       auth.sql.j2            SET search_path = pg_catalog; REVOKE ALL ON FUNCTION pgbouncer.get_auth(text) FROM PUBLIC
haproxy         haproxy.cfg.j2         ssl-min-ver TLSv1.2; ca.crt verify required default-server; deny unless { src
consul          __consul_server_policies  agent_prefix { policy = read }; node_prefix { policy = read }; service_prefix { policy = read }
redis           unit.conf.j2           TimeoutStartSec=infinity; OOMScoreAdjust=-500; OOMPolicy=continue
patroni         unit.conf.j2           OOMPolicy=continue; OOMScoreAdjust=-900; PG_OOM_ADJUST_FILE=/proc/self/oom_score_adj PG_OOM_ADJUST_VALUE=0
pgbouncer       unit.conf.j2           StartLimitIntervalSec=0
docker          unit.conf.j2           StartLimitIntervalSec=0; RestartSec=2
application_network  application_network_encrypted  true
"""


@functools.cache
def active(name: str, source: str) -> str:
    """The rendered settings in one line, without comments and quotes."""
    server = Role(name, {**database.INVENTORY, **unchanged(), **TABLE.get(name, {}).get("valid", {}), **HOST})
    text = rendered(server, source) if source.endswith(".j2") else json.dumps(server.value(source))
    return " ".join(re.sub(r'(?m)^ *#.*|["\\]', "", text).split())


def test_no_check_of_a_certificate_or_password_is_off_without_a_reason() -> None:
    product = re.compile(r"(roles|playbooks|plugins|programs|runtime/src)/(?!.*(/meta/|README))")
    found = lines_matching(WEAKENED, filter(product.match, tracked()))
    assert sorted(line.partition(":")[0] for line in found) == sorted(WEAKENED_BECAUSE), "\n".join(found)


@pytest.mark.parametrize("row", REQUIRED.strip().splitlines(), ids=lambda row: " ".join(row.split()[:2]))
def test_a_server_protects_its_data_by_default(row: str) -> None:
    name, source, settings = row.split(maxsplit=2)
    assert_none(setting for setting in settings.split("; ") if setting not in active(name, source))


def test_postgresql_accepts_only_the_platforms_addresses_with_tls_and_a_password() -> None:
    for kind, _database, user, *rest in map(str.split, database.patroni(applications=[{}])["postgresql"]["pg_hba"]):
        if kind == "local":
            assert rest[0] in ("scram-sha-256", "reject") or (rest[0] == "peer" and user != "all")
        elif rest[1] != "reject":
            assert (kind, rest[1]) == ("hostssl", "scram-sha-256") and rest[0].startswith(("10.20.0.", "127.0.0.1/32"))


def test_only_servers_with_their_own_login_listen_on_every_address() -> None:
    """The other servers rely on an authenticating proxy in front of their loopback address."""
    everywhere = re.compile(
        r"0\.0\.0\.0(?!/|:0|:5432 on)(?<!\d0.0.0.0)|bind \*?:|(?:[aA]ddr|address|endpoint)[=:] ?\"?:[{\d]"
    )
    sources = [name for name in tracked() if re.match(r"roles/\w+/(defaults|vars|templates)/", name)]
    assert_none(
        line for line in lines_matching(everywhere, sources) if line.split("/")[1] not in ("patroni", "pgbouncer")
    )


def test_consul_needs_a_token_from_clients_and_a_certificate_from_agents() -> None:
    text = rendered(role("consul", SHORT, "consul_servers"), "consul.hcl.j2")
    blocks = {
        name: dict(re.findall(r'(\w+) += "?([\w-]+)', body)) for name, body in re.findall(r"(\w+) \{([^{}]*)\}", text)
    }
    acl, rpc = blocks["acl"], blocks["internal_rpc"]
    assert (acl["enabled"], acl["default_policy"]) == ("true", "deny") and acl["down_policy"] != "allow"
    assert rpc["verify_incoming"] == rpc["verify_server_hostname"] == blocks["defaults"]["verify_outgoing"] == "true"


@pytest.mark.parametrize("name", ["registrar", "fabio", "autoscaler"])
def test_a_consul_token_cannot_take_over_a_stores_name_or_patronis_lock(name: str) -> None:
    policy = rendered(role(name, SHORT, "swarm_managers", applications=[{"name": "shop"}]), "policy.hcl.j2")
    writable = re.findall(r'(service|key)(?:_prefix)? "(.*)" \{ policy = "write"', policy)
    protected = {"service": ["redis", "rabbitmq", "pgbouncer"], "key": ["service/test/leader"]}
    assert writable
    assert [each for kind, prefix in writable for each in protected[kind] if each.startswith(prefix)] == []


def test_rabbitmq_needs_tls_from_clients_and_a_certificate_from_nodes() -> None:
    written = rabbitmq.files(rabbitmq_distribution_tls=True)
    files = {path.rpartition("/")[2]: file.get("content") for path, file in written.items()}
    assert re.findall(r"(?m)^listeners\.tcp\S* = (.*)", files["rabbitmq.conf"]) == ["none"]
    assert files["rabbitmq-env.conf"].count("-proto_dist inet_tls") == 2
    server, client = files["inter_node_tls.config"].split("{client,")
    assert "verify_peer" in server and "verify_peer" in client and "{fail_if_no_peer_cert, true}" in server


@pytest.mark.parametrize(("nodes", "pauses"), [(1, False), (2, False), (3, True), (5, True)])
def test_a_rabbitmq_minority_pauses_if_a_majority_can_remain(nodes: int, pauses: bool) -> None:
    files = rabbitmq.files(rabbitmq_members=[f"rabbitmq-{number + 1}" for number in range(nodes)])
    assert (
        "\ncluster_partition_handling = pause_minority" in files["/etc/rabbitmq/rabbitmq.conf"]["content"]
    ) == pauses


def test_database_passwords_are_sent_only_over_tls() -> None:
    verified = {"verify-ca", "verify-full"}
    pooler = database.settings("pgbouncer", "pgbouncer.ini.j2")["pgbouncer"]
    assert pooler["auth_type"] == "scram-sha-256"
    assert pooler["client_tls_sslmode"] in {"require", *verified}
    logins = database.patroni()["postgresql"]["authentication"]
    assert {pooler["server_tls_sslmode"], logins["replication"]["sslmode"], logins["rewind"]["sslmode"]} <= verified
