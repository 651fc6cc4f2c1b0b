"""What each user may do on a real Redis server and a real sentinel with the roles' ACL files, and what a restart keeps."""

from __future__ import annotations

import contextlib
import functools
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.integration.redis_servers import BINARY
from tests.integration.waiting import eventually
from tests.unit.roles import test_application_redis as applications
from tests.unit.roles.test_odd_passwords import rendered, role

pytestmark = pytest.mark.skipif(not BINARY, reason="no redis-server on PATH")

USERS = [
    {"name": "shop", "password": "shop", "keys": ["shop:*", "%R~prices"], "channels": ["orders"]},
    {"name": "reader", "password": "reader", "keys": ["*"], "commands": ["+get"]},
    {"name": "keyless", "password": "keyless"},
    {"name": "disabled", "password": "disabled", "keys": ["*"], "enabled": False},
]
#: The allowed and the forbidden commands of each user.
SERVER = {
    "shop": (
        ["SET shop:a 1", "GET prices", "PUBLISH orders a"],
        ["GET other", "SET prices 1", "PUBLISH other a", "FLUSHALL", "CONFIG GET masterauth", "ACL LIST"],
    ),
    "reader": (["GET a"], ["SET a 1"]),
    "keyless": (["PING"], ["GET a", "PUBLISH orders a"]),
    "metrics": (["SLOWLOG LEN"], ["GET a", "FLUSHALL", "CONFIG GET masterauth"]),
    "replication": (["PING"], ["SET a 1", "FLUSHALL"]),
    "sentinel": (["ROLE"], ["GET a", "FLUSHALL", "ACL LIST"]),
}
SENTINEL = {
    "shop": (["SENTINEL MASTERS"], ["SENTINEL FAILOVER a", "SENTINEL REMOVE a", "PUBLISH __sentinel__:hello a"]),
    "sentinel": (["PING"], ["SENTINEL REMOVE a", "ACL LIST"]),
}


@pytest.fixture
def home() -> Iterator[str]:
    with tempfile.TemporaryDirectory() as directory:  # tmp_path can be too long for a socket
        yield directory


def send_to(home: str, *commands: str) -> str:
    client = ["redis-cli", "--no-raw", "-s", f"{home}/socket"]
    return subprocess.run(client, input="\n".join(commands), capture_output=True, text=True, check=False).stdout


@contextlib.contextmanager
def running(home: str, acl: str, *options: str) -> Iterator[None]:
    Path(home, "acl").write_text(acl)
    Path(home, "conf").write_text(f"port 0\nunixsocket {home}/socket\naclfile {home}/acl\n")
    with subprocess.Popen([BINARY, f"{home}/conf", *options], cwd=home) as process:
        try:
            yield
        finally:
            process.kill()


def platform_acl(template: str) -> str:
    passwords = {f"redis_{user}_password": user for user in ("admin", "replication", "sentinel", "metrics")}
    return rendered(role("redis", "redis-1", redis_mode="sentinel", redis_users=USERS, **passwords), template)


def application_acl(client_password: str) -> str:
    shop = applications.shop()
    shop["stores"]["redis"]["client_password"] = client_password
    files = applications.role([shop]).value("__application_redis_files")
    return next(file["content"] for file in files if file["path"].endswith("/users.acl"))


@pytest.mark.parametrize(
    ("template", "options", "rights"),
    [("users.acl.j2", [], SERVER), ("sentinel-users.acl.j2", ["--sentinel"], SENTINEL)],
    ids=["server", "sentinel"],
)
def test_each_user_has_only_its_own_rights(
    home: str, template: str, options: list[str], rights: dict[str, tuple[list[str], list[str]]]
) -> None:
    send = functools.partial(send_to, home)
    with running(home, platform_acl(template), *options):
        eventually(lambda: "PONG" in send("AUTH admin admin", "PING"))
        assert "NOAUTH" in send("PING")
        assert "WRONGPASS" in send("AUTH disabled disabled")
        for user, (allowed, forbidden) in rights.items():
            login = f"AUTH {user} {user}"
            assert "WRONGPASS" in send(f'AUTH {user} ""'), user
            assert "(error)" not in send(login, *allowed), user
            assert send(login, *forbidden).count("NOPERM") == len(forbidden), user


@pytest.mark.parametrize(
    ("acl", "login"),
    [
        (lambda: platform_acl("users.acl.j2"), "AUTH shop shop"),
        (lambda: application_acl(""), f"AUTH application {applications.PASSWORD}"),
        (lambda: application_acl("compose"), "AUTH compose"),
    ],
    ids=["platform", "application", "application with a password"],
)
def test_transactions_and_scripts_survive_a_restart_without_opening_the_default_user(home, acl, login):
    """Redis checks the AOF's transactions against the rights of the user default, and drops those that it may not run."""
    send, options = functools.partial(send_to, home), ("--appendonly", "yes", "--appendfsync", "always", "--save", "")
    script = "EVAL \"redis.call('SET', KEYS[1], 1) redis.call('SET', KEYS[2], 1)\" 2 shop:c shop:d"
    with running(home, acl(), *options):
        eventually(lambda: "PONG" in send(login, "PING"))
        assert "(error)" not in send(login, "MULTI", "SET shop:a 1", "RPUSH shop:b 1", "EXEC", script, "SET shop:e 1")
    with running(home, acl(), *options):
        eventually(lambda: "(integer)" in send(login, "EXISTS shop:e"))
        assert "(integer) 5" in send(login, "EXISTS shop:a shop:b shop:c shop:d shop:e")
        for attempt in ([], ['AUTH default ""'], ["AUTH wrong"], ["HELLO 2"], [login, "RESET"]):
            assert "NOAUTH" in send(*attempt, "GET shop:a").splitlines()[-1], attempt
