"""What each user may do on a real Redis server and a real sentinel with the role's ACL files."""

from __future__ import annotations

import subprocess
import tempfile
from pathlib import Path

import pytest

from tests.integration.redis_servers import BINARY
from tests.integration.waiting import eventually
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


@pytest.mark.parametrize(
    ("template", "options", "rights"),
    [("users.acl.j2", [], SERVER), ("sentinel-users.acl.j2", ["--sentinel"], SENTINEL)],
    ids=["server", "sentinel"],
)
def test_each_user_has_only_its_own_rights(
    template: str, options: list[str], rights: dict[str, tuple[list[str], list[str]]]
) -> None:
    passwords = {f"redis_{user}_password": user for user in ("admin", "replication", "sentinel", "metrics")}
    acl = rendered(role("redis", "redis-1", redis_mode="sentinel", redis_users=USERS, **passwords), template)
    with tempfile.TemporaryDirectory() as home:  # tmp_path can be too long for a socket

        def send(*commands: str) -> str:
            client = ["redis-cli", "--no-raw", "-s", f"{home}/socket"]
            return subprocess.run(client, input="\n".join(commands), capture_output=True, text=True, check=False).stdout

        Path(home, "acl").write_text(acl)
        Path(home, "conf").write_text(f"port 0\nunixsocket {home}/socket\naclfile {home}/acl\n")
        with subprocess.Popen([BINARY, f"{home}/conf", *options], cwd=home) as process:
            try:
                eventually(lambda: "PONG" in send("AUTH admin admin", "PING"))
                assert "NOAUTH" in send("PING")
                assert "WRONGPASS" in send("AUTH disabled disabled")
                for user, (allowed, forbidden) in rights.items():
                    login = f"AUTH {user} {user}"
                    assert "WRONGPASS" in send(f'AUTH {user} ""'), user
                    assert "(error)" not in send(login, *allowed), user
                    assert send(login, *forbidden).count("NOPERM") == len(forbidden), user
            finally:
                process.kill()
