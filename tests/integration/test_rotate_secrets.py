"""playbooks/rotate_secrets.yml as it is, over roles that only note what they were asked for: the order in which hosts are changed."""

from __future__ import annotations

import fcntl
import itertools
import os
import sys
import time

import pytest

from tests.integration.modules import ROOT
from tests.integration.noting_roles import Platform, returning

GROUPS = {
    "consul_servers": ["consul-1"],
    "rabbitmq": ["rabbitmq-1"],
    "redis": ["redis-1", "redis-2"],
    "postgresql": ["pg-1", "pg-2"],
    "swarm_managers": ["manager-1"],
    "agents": ["agent-1", "agent-2"],
    "flower": ["manager-1"],
    "registry": ["manager-1"],
    "neo4j": ["agent-1"],
    "mesh": ["agent-2"],
    "fabio": ["fabio-1", "fabio-2"],
    "gateways": ["gateway-1"],
    "load_balancers": ["gateway-1"],
}
HOSTS = list(dict.fromkeys(host for hosts in GROUPS.values() for host in hosts))
ENTRIES = {
    "consul": ["rotate_gossip_key", "rotate_tokens", "restart"],
    "rabbitmq": ["rotate", "register"],
    "redis": ["rotate_accept", "rotate", "register"],
    "patroni": ["rotate_check", "rotate", "rotate_reload", "rotate_token"],
    "pgbouncer": ["rotate", "rotate_reload", "register"],
    "pki": ["rotate_authority", "rotate_trust", "rotate"],
    "celery": ["rotate_check", "rotate_accept", "rotate", "rotate_redis", "rotate_postgresql"],
    "flower": ["rotate_accept", "rotate", "register"],
    "autoscaler": ["rotate", "rotate_token"],
    "registrar": ["rotate_token"],
    "fabio": ["rotate_token", "register"],
    "envoy": ["rotate_token"],
    "neo4j": ["rotate_certificate", "register"],
    "consul_service": [],
    "agent": ["rotate_check", "rotate"],
    **{role: ["register"] for role in ("kong", "haproxy", "registry")},
    "envoy_gateway": ["register", "restart"],
}
# Every agent is older than the authorities.
SERVICE = returning(restart_needed=True)
#: What an entry point was given, beside who was asked.
HOW = " retire={{ platform_consul_retire_former_tokens }} before={{ platform_consul_reissue_tokens_before }}"
GIVEN = {
    "rotate_authority": " {{ pki_rotate_step }}",
    **dict.fromkeys(("rotate_tokens", "rotate_token", "register"), HOW),
}


def tasks(platform: Platform, role: str, entry: str) -> list[dict]:
    if entry == "verify":
        healthy = {"that": f"unhealthy | default('') != '{role} ' ~ inventory_hostname"}
        return [{"name": "Refuse an unhealthy cluster", "ansible.builtin.assert": healthy}]
    return [platform.note(f"{role} {entry} {{{{ inventory_hostname }}}}{GIVEN.get(entry, '')}")]


@pytest.fixture
def platform(tmp_path):
    platform = Platform(
        tmp_path,
        "rotate_secrets",
        GROUPS,
        {"clustered_service": SERVICE},
        __patroni_cluster={"leader": "pg-1"},
        pki_directory=str(tmp_path),
    )
    for role, entries in ENTRIES.items():
        for entry in [*entries, "verify"]:
            platform.write(f"roles/{role}/tasks/{entry}.yml", tasks(platform, role, entry))
    valid = {"ansible.builtin.assert": {"that": "invalid_inventory is not defined"}}
    request = platform.note("request") | {"when": "__smoke_test_wanted"}
    for name, task in (("preflight", valid), ("smoke_test", request)):
        platform.write(f"playbooks/{name}.yml", [{"hosts": "all", "run_once": True, "tasks": [task]}])
    return platform


@pytest.mark.parametrize(
    ("options", "variables", "message"),
    [
        (["--limit=!pg-2"], {}, "--limit excludes pg-2,"),
        (["--tags=pki"], {}, "without --tags"),
        ([], {"rotate_secrets_before": 1795547363000}, "past Unix timestamp"),
        ([], {"rotate_secrets_component": "rediss"}, "Set it to all or to one of consul_tokens,"),
        (["-erotate_secrets_component="], {}, "Set it to all or to one of consul_tokens,"),
        ([], {"rotate_secrets_component": "consul_tokens", "unhealthy": "fabio fabio-2"}, "unhealthy"),
        ([], {"rotate_secrets_component": "consul_tokens", "unhealthy": "envoy agent-2"}, "unhealthy"),
        ([], {"invalid_inventory": True}, "invalid_inventory"),
        ([], {"unhealthy": "redis redis-2"}, "unhealthy"),
    ],
)
def test_a_rotation_is_rejected_before_its_first_change(platform, monkeypatch, options, variables, message):
    monkeypatch.setenv("ANSIBLE_ANY_ERRORS_FATAL", "false")  # as without the project's ansible.cfg
    assert message in platform.fails(None, *options, **{"rotate_secrets_component": "ca", **variables})
    assert [line for line in platform.noted() if not line.startswith(("agent ", "patroni rotate_check"))] == []


def test_every_redis_node_accepts_before_the_first_one_signs_in(platform):
    platform.passes(rotate_secrets_component="redis")
    assert platform.noted()[3:] == [
        "redis rotate_accept redis-1",
        "redis rotate_accept redis-2",
        "redis rotate redis-1",
        "redis rotate redis-2",
        "celery rotate_redis agent-1",
        "celery rotate_redis agent-2",
        "agent rotate manager-1",
    ]


def test_the_brokers_clients_know_new_passwords_before_it_does_and_former_ones_until_it_does(platform):
    platform.passes(rotate_secrets_component="rabbitmq")
    first, *noted, last = platform.noted()[3:]
    assert first == last == "agent rotate manager-1"
    assert sorted(noted[:3]) == [
        "celery rotate_accept agent-1",
        "celery rotate_accept agent-2",
        "flower rotate_accept manager-1",
    ]
    assert noted[3] == "rabbitmq rotate rabbitmq-1"
    assert sorted(noted[4:]) == [
        "autoscaler rotate manager-1",
        "celery rotate agent-1",
        "celery rotate agent-2",
        "flower rotate manager-1",
    ]


def test_the_broker_keeps_its_passwords_while_one_of_its_clients_cannot_be_told(platform):
    platform.write("roles/flower/tasks/rotate_accept.yml", [{"name": "Fail", "ansible.builtin.fail": {}}])
    assert platform.run(rotate_secrets_component="rabbitmq").returncode != 0
    assert "rabbitmq rotate rabbitmq-1" not in platform.noted()


def test_postgresqls_leader_is_the_last_to_reload(platform):
    platform.passes(rotate_secrets_component="postgresql")
    clients = ["agent rotate manager-1", "celery rotate_postgresql agent-1", "celery rotate_postgresql agent-2"]
    assert sorted(platform.noted()[3:6]) == sorted(platform.noted()[-3:]) == clients
    noted = platform.noted()[6:-3]
    assert noted[4:] == [
        f"{role} rotate_reload {host}" for host in ("pg-2", "pg-1") for role in ("patroni", "pgbouncer")
    ]
    assert sorted(noted[:4]) == [
        f"{role} rotate {host}" for role in ("patroni", "pgbouncer") for host in ("pg-1", "pg-2")
    ]


def test_all_hosts_trust_an_authority_before_it_signs_and_until_nobody_shows_its_certificates(platform):
    platform.passes(rotate_secrets_component="ca", gateway_engine="envoy_gateway", gateway_api_key="key")
    others = ("agent ", "envoy_gateway ", "request")
    phases = (" ".join(line.split()[:2]) for line in platform.noted() if line.startswith(("pki ", *others)))
    trusting = ["pki rotate_authority", "pki rotate_trust", "envoy_gateway restart", "agent rotate"]
    signing = ["pki rotate_authority", "pki rotate"]
    expected = ["agent rotate_check", "agent rotate", *trusting, *signing, *trusting, "request"]
    assert [phase for phase, _lines in itertools.groupby(phases)] == expected
    trust = [f"pki rotate_trust {host}" for host in HOSTS]
    steps = {step: [f"pki rotate_authority {host} {step}" for host in HOSTS] for step in ("begin", "switch", "end")}
    restarted = [line for line in platform.noted() if line.startswith("consul restart")]
    # Twice: when it is to trust both, and when it is to trust the new one alone.
    assert restarted == 2 * [f"consul restart {host}" for host in HOSTS]
    noted = [line for line in platform.noted() if line not in restarted and not line.startswith(others)]
    reads = "neo4j rotate_certificate agent-1"
    assert [before for before, line in itertools.pairwise(noted) if line == reads] == [
        f"pki {entry} agent-1" for entry in ("rotate_trust", "rotate", "rotate_trust")
    ]
    noted = [line for line in noted if line != reads]
    size = len(HOSTS)
    parts = [noted[start : start + size] for start in range(0, len(noted), size)]
    assert [sorted(part) for part in parts[::2]] == [sorted(steps[step]) for step in ("begin", "switch", "end")]
    assert parts[1::2] == [trust, [f"pki rotate {host}" for host in HOSTS], trust]


def test_an_unhealthy_cluster_ends_it_before_the_next_host(platform):
    done = platform.run(rotate_secrets_component="certificates", unhealthy="redis redis-1")
    assert done.returncode != 0
    changed = [line for line in platform.noted() if line.startswith("pki rotate ")]
    assert changed == [f"pki rotate {host}" for host in HOSTS[: HOSTS.index("redis-1") + 1]]


@pytest.mark.parametrize(
    "unhealthy", ["haproxy gateway-1", "kong gateway-1", "fabio fabio-1", "registry manager-1", "flower manager-1"]
)
def test_whatever_shows_the_certificate_has_to_be_healthy_with_the_new_one(platform, unhealthy):
    host = unhealthy.split()[1]
    done = platform.run(None, f"--limit={host}", rotate_secrets_component="certificates", unhealthy=unhealthy)
    assert done.returncode != 0
    assert f"pki rotate {host}" in platform.noted()


def test_former_tokens_are_deleted_when_every_host_has_new_ones(platform):
    moment = int(time.time()) - 5
    platform.passes(rotate_secrets_component="consul_tokens", rotate_secrets_before=moment)
    issued = [line for line in platform.noted() if line.endswith(f"retire=False before={moment}")]
    # The deleting pass creates no token. Otherwise it would delete a shared one that an interrupted run had given to the other hosts.
    retired = [line.replace(f"False before={moment}", "True before=0") for line in issued]
    assert sorted(platform.noted()[:2]) == ["patroni rotate_check pg-1", "patroni rotate_check pg-2"]
    assert platform.noted()[2:] == issued + retired
    assert {line.split()[2] for line in issued} == set(HOSTS)
    entries = {f"{role} {entry}" for role in ENTRIES for entry in ENTRIES[role] if GIVEN.get(entry) == HOW}
    assert {" ".join(line.split()[:2]) for line in issued} == entries - {"envoy_gateway register"}


def test_former_tokens_stay_while_hosts_are_left_out_that_may_share_them(platform):
    done = platform.passes(None, "--limit=pg-1,fabio-1", rotate_secrets_component="consul_tokens")
    assert {line.split()[3] for line in platform.noted()[1:]} == {"retire=False"}
    assert "The old tokens stay valid, because hosts that were not in this run" in " ".join(done.stdout.split())


def test_former_tokens_stay_when_a_host_could_not_be_given_its_own(platform):
    fails = [{"name": "Fail", "ansible.builtin.fail": {}, "when": "inventory_hostname == 'fabio-2'"}]
    platform.write("roles/fabio/tasks/rotate_token.yml", fails)
    assert platform.run(rotate_secrets_component="consul_tokens").returncode != 0
    assert not [line for line in platform.noted() if "retire=True" in line or "gateway-1" in line]


SWARM = """
import json, os
from ansible.module_utils import basic

given = basic._load_params()
module = basic.AnsibleModule({key: {"type": "raw"} for key in given if key[0] != "_"}, supports_check_mode=True)
if "image" in given and not module.check_mode:
    with open(os.environ["LOG"], "a") as file:
        print(given["image"], given["configs"][0]["path"], file=file)
with open(os.environ["STATE"]) as file:
    module.exit_json(exists=True, image="running", created=False, problems=[], differences=json.load(file))
"""


@pytest.mark.parametrize(
    ("difference", "stores", "updated"),
    [("Configs.ConfigName", [], True), ("Secrets.SecretName", [], False), ("Env", ["redis"], False)],
)
def test_the_role_agent_deploys_only_what_is_rotated(tmp_path, difference, stores, updated):
    modules = dict.fromkeys(("swarm_service", "swarm_service_info"), SWARM)
    groups = {group: ["node"] for group in ("swarm_managers", "rabbitmq", "redis")}
    platform = Platform(tmp_path, "own", groups, modules, ["roles/agent"], platform_address="127.0.0.1")
    (platform.collection / "runtime").symlink_to(ROOT / "runtime")
    entries = [{"name": "sutazai.platform.agent", "tasks_from": entry} for entry in ("rotate_check", "rotate")]
    platform.write("playbooks/own.yml", [{"hosts": "all", "tasks": [{"include_role": each}]} for each in entries])
    path = f"TaskTemplate.ContainerSpec.{difference}"
    done = platform.run([path], agent_rotate_stores=stores, agent_rotate_keep_previous=False, agent_image="newer:1")
    assert done.returncode == 0 if updated else f"{path}." in done.stdout, done.stdout + done.stderr
    assert platform.noted() == (["running /etc/sutazai/pki/ca.crt"] if updated else [])


@pytest.fixture
def clients(tmp_path, monkeypatch):
    """The real roles of the agents and the workers. Both use the password `old`, and the inventory has `new` for every store."""
    swarm = SWARM.replace(
        'given["image"], given["configs"][0]["path"]',
        '*(each["content"].replace("\\n", "+") for each in given["secrets"])',
    )
    stores = ("rabbitmq", "redis", "history")
    made = Platform(
        tmp_path,
        "rotate_secrets",
        {group: ["node"] for group in ("swarm_managers", "agents", "rabbitmq", "redis", "postgresql")},
        {"swarm_service": swarm, "swarm_service_info": swarm, "clustered_service": SERVICE},
        ["roles/agent", "roles/celery", "roles/redis", "plugins/modules"],
        **{f"{role}_{store}_password": "new" for role in ("agent", "celery") for store in stores},
        **{f"redis_{user}_password": "new" for user in ("admin", "replication", "application")},
        platform_address="127.0.0.1",
        agent_redis_user="agent",
        celery_inference_backend="echo",
        __patroni_cluster={"leader": "node"},
    )
    (made.collection / "runtime").symlink_to(ROOT / "runtime")
    for name in ("preflight", "smoke_test"):
        made.write(f"playbooks/{name}.yml", [{"hosts": "all", "tasks": []}])
    for name in (
        "celery verify",
        "redis verify",
        "redis rotate",
        "patroni rotate_reload",
        "pgbouncer rotate",
        "pgbouncer rotate_reload",
    ):
        made.write(f"roles/{name.replace(' ', '/tasks/')}.yml", [])
    workers = f"workers {{{{ lookup('file', '{tmp_path}/history.password').split() | join('+') }}}}"
    made.write("roles/patroni/tasks/rotate.yml", [made.note(workers)])
    for store in stores:
        (tmp_path / f"{store}.password").write_text("old\n")
    (tmp_path / "settings.env").write_text("SUTAZAI_HISTORY_USERNAME=history\n")
    program = f'{sys.executable} -IS -c "${{6//\\/run\\/secrets/{tmp_path}}}"'
    (tmp_path / "docker").write_text(f'#!/bin/bash\nif [ "$1" = ps ]; then echo a b; else {program}; fi\n')
    (tmp_path / "docker").chmod(0o755)
    monkeypatch.setenv("DOCKER_HOST", f"unix://{tmp_path}/none")
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    return made


def rotate(clients, store, **variables):
    files = {"__celery_configuration": str(clients.directory), "__celery_user": "root", "__redis_user_files": []}
    return clients.run(["TaskTemplate.ContainerSpec.Secrets"], rotate_secrets_component=store, **files, **variables)


def test_clients_have_both_passwords_while_the_store_changes_and_keep_those_of_other_stores(clients):
    assert "names another user" in rotate(clients, "postgresql", celery_history_user="other").stdout
    done = rotate(clients, "postgresql")
    assert done.returncode == 0, done.stdout + done.stderr
    assert clients.noted() == ["old old old+new", "workers old+new", "old old new"]
    assert [(clients.directory / f"{name}.password").read_text() for name in ("history", "redis")] == ["new\n", "old\n"]


def test_redis_keeps_a_password_until_its_clients_have_the_new_one(clients):
    assert "these Redis users: agent, application." in " ".join(rotate(clients, "redis").stdout.split())
    assert clients.noted() == []
    done = rotate(clients, "redis", redis_previous_application_password="old", redis_previous_agent_password="old")
    assert done.returncode == 0, done.stdout + done.stderr
    assert clients.noted() == ["old new old"]
    assert (clients.directory / "redis.password").read_text() == "new\n"


def test_the_redis_exporter_and_the_copier_get_their_new_passwords(tmp_path):
    service = """
import os
from ansible.module_utils import basic

given = basic._load_params()
with open(os.environ["LOG"], "a") as file:
    print(given["name"], given.get("on_stale", "reload"), file=file)
basic.AnsibleModule({key: {"type": "raw"} for key in given if key[0] != "_"}).exit_json()
"""
    platform = Platform(
        tmp_path,
        "rotate_secrets",
        {"redis": ["node"], "redis_copier": ["copier"]},
        {"clustered_service": service},
        ["roles/redis", "roles/redis_copier", "plugins/modules"],
        **{f"redis_{user}_password": "new" for user in ("admin", "replication", "application", "metrics", "copier")},
        platform_address="127.0.0.1",
    )
    for name in ("preflight", "smoke_test"):
        platform.write(f"playbooks/{name}.yml", [{"hosts": "all", "tasks": []}])
    for name in ("redis/tasks/verify", "redis/tasks/rotate", "redis_copier/tasks/verify"):
        platform.write(f"roles/{name}.yml", [])
    platform.write("roles/exporter/tasks/main.yml", [platform.note("exporter {{ exporter_password }}")])
    password = tmp_path / "cluster.password"
    password.write_text("old\n")
    copier = {"__redis_copier_configuration": str(tmp_path), "__redis_copier_user": "root"}
    copier["__redis_copier_directory"] = str(tmp_path)

    with (tmp_path / "wanted").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        done = rotate(platform, "redis", redis_previous_admin_password="old", **copier)
    assert "is running a switchover" in " ".join(done.stdout.split())
    assert not (tmp_path / "rotating").exists()
    assert "these Redis users: admin." in " ".join(rotate(platform, "redis", **copier).stdout.split())
    assert platform.noted() == []
    assert (tmp_path / "rotating").exists()
    done = rotate(platform, "redis", redis_previous_admin_password="old", **copier)
    assert not (tmp_path / "rotating").exists()
    assert done.returncode == 0, done.stdout + done.stderr
    assert platform.noted() == ["redis-server reload", "exporter new", "sutazai-redis-copier restart"]
    assert password.read_text() == "new\n"

    password.unlink()  # as at the end of a migration
    assert rotate(platform, "redis", **copier).returncode == 0
    assert platform.noted() == ["redis-server reload", "exporter new"]
    assert not password.exists()
