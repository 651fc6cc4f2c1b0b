"""Passwords with every character that there is on a keyboard: each component reads what the inventory has, or preflight refuses it.

What a program reads is said by the program itself where it is on this machine, otherwise by the rules of its parser. None of the roles
haproxy, keepalived, kong, envoy and envoy_gateway has a password; the tokens and keys of Consul have a form of their own.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.filter.bcrypt_hash import crypt
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.passwords import unreadable

from tests.odd_passwords import ASCII, ODD
from tests.unit.roles.rendering import Role, by_path

HOSTS = {"redis-1": "10.20.0.31", "mq-1": "10.20.0.21", "pg-1": "10.20.0.41", "agent-1": "10.20.0.81"}
INVENTORY = {
    "groups": {
        "redis": ["redis-1"],
        "rabbitmq": ["mq-1"],
        "postgresql": ["pg-1"],
        "agents": ["agent-1"],
        "flower": ["agent-1"],
        "backup": ["backup-1"],
        "registry": ["agent-1"],
        "swarm_managers": ["agent-1"],
        "all": [*HOSTS, "backup-1"],
    },
    "hostvars": {name: {"platform_address": address} for name, address in HOSTS.items()},
    "ansible_facts": {},
    "platform_name": "test",
    "platform_domain": "platform.internal",
    "platform_address": "10.20.0.31",
    "platform_subnet": "10.20.0.0/24",
}


def role(name: str, host: str, **variables: object) -> Role:
    return Role(name, {**INVENTORY, "inventory_hostname": host, **variables})


def rendered(role: Role, template: str) -> str:
    return role.expression(f"{{{{ lookup('ansible.builtin.template', '{template}') }}}}")


def shell(script: str, *arguments: str, **environment: str) -> str:
    done = subprocess.run(
        ["sh", "-c", script, "sh", *arguments],
        capture_output=True,
        text=True,
        check=False,
        env={**os.environ, **environment},
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


# What the components read.


def patroni(account: str) -> Callable[[str], str]:
    def read(password: str) -> str:
        names = ("superuser", "replication", "rewind", "rest")
        given = {f"patroni_{name}_password": password if name == account else "another" for name in names}
        facts = {
            "__patroni_host": {"memory_bytes": 2**32},
            "__patroni_postgresql_version": "17",
            "__patroni_version": "4",
        }
        text = rendered(role("patroni", "pg-1", **given, **facts), "config.yml.j2")
        settings = yaml.safe_load(text)
        accounts = {**settings["postgresql"]["authentication"], "rest": settings["restapi"]["authentication"]}
        return accounts[account]["password"]

    return read


def pgbouncer(password: str) -> str:
    """A user and a password in quotes, of which those inside are doubled (load_auth_file in its source)."""
    line = rendered(role("pgbouncer", "pg-1", pgbouncer_auth_password=password), "userlist.txt.j2")
    found = re.fullmatch(r'"((?:[^"]|"")*)" "((?:[^"]|"")*)"\s*', line)
    assert found, line
    return found[2].replace('""', '"')


def pgbackrest(password: str) -> str:
    """An INI file without escapes: what is behind the first = is the value, without the white space around it."""
    given = {"__pgbackrest_postgresql_version": "17", "__pgbackrest_standby": "prefer"}
    text = rendered(
        role("pgbackrest", "backup-1", pgbackrest_cipher_passphrase=password, **given), "pgbackrest.conf.j2"
    )
    (line,) = [line for line in text.splitlines() if line.startswith("repo1-cipher-pass=")]
    return line.partition("=")[2].strip()


def flower(password: str) -> str:
    read: dict = {}
    files = by_path(
        role("flower", "agent-1", flower_password=password, flower_rabbitmq_password="x").value("__flower_files")
    )
    exec(files["/etc/sutazai/flower/flowerconfig.py"]["content"], read)  # noqa: S102  # the file is Python
    return read["basic_auth"][0].partition(":")[2]


def registry(password: str) -> str:
    """The password, if its hash is that of the file."""
    given = {"registry_password": password, "registry_images": []}
    line = by_path(role("registry", "agent-1", **given).value("__registry_files"))["/etc/sutazai/registry/htpasswd"]
    hashed = line["content"].strip().partition(":")[2].encode()
    return password if crypt(password.encode(), hashed) == hashed else ""


def prometheus(password: str) -> str:
    """The same for who reads the metrics."""
    given = {"prometheus_password": password, "prometheus_store_password": "x"}
    files = by_path(role("prometheus", "agent-1", **given).value("__prometheus_secret_files"))
    hashed = yaml.safe_load(files["/etc/prometheus/web.yml"]["content"])["basic_auth_users"]["operator"].encode()
    return password if crypt(password.encode(), hashed) == hashed else ""


def file_of(name: str, host: str, variable: str, files: str, path: str, **more: object) -> Callable[[str], str]:
    """Secrets in files of their own; the runtime package takes the first line without the white space around it."""

    def read(password: str) -> str:
        entries = role(name, host, **{**more, variable: password}).value(files)
        return by_path(entries)[path]["content"].splitlines()[0].strip()

    return read


def agent(variable: str, number: int) -> Callable[[str], str]:
    def read(password: str) -> str:
        given = {"agent_rabbitmq_password": "x", "agent_redis_password": "x", variable: password}
        return role("agent", "agent-1", **given).value("__agent_secrets")[number]["content"]

    return read


WORKERS = {"celery_inference_backend": "echo", "celery_rabbitmq_password": "x", "celery_redis_password": "x"}
READERS: dict[str, Callable[[str], str]] = {
    **{f"patroni_{account}_password": patroni(account) for account in ("superuser", "replication", "rewind", "rest")},
    "pgbouncer_auth_password": pgbouncer,
    "pgbackrest_cipher_passphrase": pgbackrest,
    "flower_password": flower,
    "registry_password": registry,
    "prometheus_password": prometheus,
    "prometheus_store_password": file_of(
        "prometheus",
        "agent-1",
        "prometheus_store_password",
        "__prometheus_secret_files",
        "/etc/prometheus/store-password",
        prometheus_password="x",
    ),
    "victoriametrics_password": file_of(
        "victoriametrics",
        "agent-1",
        "victoriametrics_password",
        "__victoriametrics_secret_files",
        "/etc/victoriametrics/password",
    ),
    "celery_rabbitmq_password": file_of(
        "celery",
        "agent-1",
        "celery_rabbitmq_password",
        "__celery_files",
        "/etc/sutazai/celery/rabbitmq.password",
        **WORKERS,
    ),
    "celery_redis_password": file_of(
        "celery", "agent-1", "celery_redis_password", "__celery_files", "/etc/sutazai/celery/redis.password", **WORKERS
    ),
    "flower_rabbitmq_password": file_of(
        "flower",
        "agent-1",
        "flower_rabbitmq_password",
        "__flower_files",
        "/etc/sutazai/flower/rabbitmq.password",
        flower_password="x",
    ),
    "autoscaler_rabbitmq_password": file_of(
        "autoscaler",
        "agent-1",
        "autoscaler_rabbitmq_password",
        "__autoscaler_password_files",
        "/etc/sutazai/autoscaler/rabbitmq.password",
    ),
    "agent_rabbitmq_password": agent("agent_rabbitmq_password", 0),
    "agent_redis_password": agent("agent_redis_password", 1),
}
#: What preflight refuses of ODD, by its reason.
REFUSED = {
    **dict.fromkeys(
        [f"patroni_{account}_password" for account in ("superuser", "replication", "rewind")], "fail to bootstrap"
    ),
    "patroni_rest_password": "authentication between Patroni members",
    "flower_password": "every login to Flower would fail",
    "rabbitmq_erlang_cookie": "Bad characters in cookie",
    "registry_password": "longer than 72 bytes",
    "prometheus_password": "longer than 72 bytes",
}
HASHED = ("registry_password", "prometheus_password")


@pytest.mark.parametrize("name", READERS)
def test_a_component_reads_the_password_that_the_inventory_has(name):
    password = (ASCII if name in REFUSED else ODD)[: 72 if name in HASHED else None]
    assert unreadable(name, password) == ""
    assert READERS[name](password) == password


@pytest.mark.parametrize("name", REFUSED)
def test_what_a_component_cannot_read_is_refused_with_the_reason(name):
    assert REFUSED[name] in unreadable(name, ODD)
    assert unreadable(name, ASCII[:72]) == ""


def test_only_what_is_written_as_it_is_may_have_any_character():
    assert "fail to bootstrap" in unreadable("patroni_superuser_password", "😀" * 16)
    assert unreadable("redis_admin_password", "😀" * 16) == ""
    assert "longer than 255" in unreadable("rabbitmq_erlang_cookie", "x" * 256)


# Redis, which is asked itself.


@pytest.fixture
def redis(tmp_path) -> Iterator[Role]:
    """A server with the role's files, and other passwords than ODD so far."""
    if not shutil.which("redis-server") or not shutil.which("redis-cli"):
        pytest.skip("there is no Redis on this machine")
    socket = f"/tmp/odd-{os.getpid()}.sock"  # a socket's path may have 107 characters
    paths = {
        "__redis_credentials_file": tmp_path / "admin.env",
        "__redis_acl_file": tmp_path / "users.acl",
        "__redis_replication_file": tmp_path / "replication.conf",
        "__redis_backup_password_file": tmp_path / "replication.password",
    }
    role_ = role("redis", "redis-1", **{name: str(path) for name, path in paths.items()}, __redis_socket=socket)
    passwords(role_, "former")
    write(role_, "__redis_credentials_files")
    (tmp_path / "admin.env.next").unlink()
    command = ["redis-server", paths["__redis_replication_file"], "--port", "0", "--unixsocket", socket, "--save", ""]
    command += ["--dir", tmp_path, "--aclfile", paths["__redis_acl_file"]]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        deadline = time.monotonic() + 60
        while not Path(socket).exists() and process.poll() is None and time.monotonic() < deadline:
            time.sleep(0.02)
        try:
            yield role_
        finally:
            process.terminate()
            process.wait()
            Path(socket).unlink(missing_ok=True)


def passwords(role: Role, value: str) -> None:
    names = ("redis_admin_password", "redis_replication_password", "redis_application_password")
    role.variables.update({name: f"{number} {value}" for number, name in enumerate(names)})
    write(role, "__redis_replication_files")
    write(role, "__redis_user_files")


def write(role: Role, files: str) -> None:
    for entry in role.value(files):
        Path(entry["path"]).write_text(entry["content"], encoding="utf-8")


def test_redis_rejects_a_client_without_a_password(redis):
    assert "NOAUTH" in shell(f"redis-cli -s {redis.value('__redis_socket')} GET key 2>&1 || true")


def test_redis_takes_new_passwords_while_it_runs(redis, tmp_path):
    """The script that the role has systemd run for a reload, with files as a rotation leaves them."""
    passwords(redis, ODD)
    (tmp_path / "systemctl").write_text("#!/bin/sh\necho active\n")
    (tmp_path / "systemctl").chmod(0o755)
    script = rendered(redis, "reload.sh.j2")
    shell(script, PATH=f"{tmp_path}:{os.environ['PATH']}")
    users = {"admin": "0", "replication": "1", "application": "2"}
    socket = redis.value("__redis_socket")
    for user, number in users.items():
        ask = f"redis-cli -s {socket} --user {user} --no-auth-warning PING"
        assert shell(ask, REDISCLI_AUTH=f"{number} {ODD}").strip() == "PONG", user
        assert "WRONGPASS" in shell(f"{ask} 2>&1 || true", REDISCLI_AUTH=f"{number} former")
    # As a replica says it to its master.
    ask = f". {tmp_path}/admin.env.next; export REDISCLI_AUTH; redis-cli -s {socket} --user admin --no-auth-warning"
    assert shell(f"{ask} CONFIG GET masterauth").splitlines()[1] == f"1 {ODD}"


def test_redis_reads_its_sentinels_password_as_it_is_written(redis):
    """A sentinel's files have the same syntax, so the server itself says what the word means."""
    sentinel = {"redis_mode": "sentinel", "redis_sentinel_password": ODD}
    redis.variables.update(sentinel)
    admin = f"redis-cli -s {redis.value('__redis_socket')} --user admin --no-auth-warning"
    for template, option in (
        ("redis-sentinel.conf.j2", "sentinel-pass"),
        ("redis-sentinel-master.conf.j2", "auth-pass"),
    ):
        (line,) = [line for line in rendered(redis, template).splitlines() if f"sentinel {option} " in line]
        word = line[line.index('"') :]
        # redis-cli splits what it reads from its input as the server splits its files.
        shell('printf "CONFIG SET masterauth %s\\n" "$1" | ' + admin, word, REDISCLI_AUTH="0 former")
        assert shell(f"{admin} CONFIG GET masterauth", REDISCLI_AUTH="0 former").splitlines()[1] == ODD


# pgBackRest, which encrypts with what it has read.


def test_pgbackrest_encrypts_with_the_passphrase(tmp_path):
    if not shutil.which("pgbackrest") or not shutil.which("openssl"):
        pytest.skip("there is no pgBackRest on this machine")
    (tmp_path / "pgbackrest.conf").write_text(
        f"[global]\nrepo1-path={tmp_path}/repository\nrepo1-cipher-type=aes-256-cbc\nrepo1-cipher-pass={pgbackrest(ODD)}\n"
        f"lock-path={tmp_path}\nlog-level-file=off\n",
        encoding="utf-8",
    )
    options = f"--config={tmp_path}/pgbackrest.conf"
    shell('printf hello | pgbackrest "$1" repo-put greeting', options)
    encrypted = (tmp_path / "repository/greeting").read_bytes()
    assert encrypted.startswith(b"Salted__")
    (tmp_path / "passphrase").write_text(ODD, encoding="utf-8")
    decrypt = 'openssl enc -d -aes-256-cbc -md sha1 -in "$1/repository/greeting" -pass "file:$1/passphrase"'
    assert shell(decrypt, str(tmp_path)) == "hello"
