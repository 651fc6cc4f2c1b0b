"""The preflight tasks of both Redis roles compare a lower maxmemory with the data of a real server."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest

from tests.integration.modules import run_ansible, run_module
from tests.integration.redis_servers import BINARY
from tests.integration.waiting import eventually
from tests.unit.roles.test_application_redis import shop

pytestmark = pytest.mark.skipif(not BINARY, reason="no redis-server on PATH: install it, or set REDIS_SERVER")


@pytest.fixture
def server(tmp_path_factory):
    """The directory of a server with 10 MB of data and a limit of 64 MiB, during a password change, and its process."""
    import redis

    home = tmp_path_factory.mktemp("redis") / "shop"
    home.mkdir()
    (home / "redis.conf").write_text(
        f"port 0\nunixsocket {home}/socket\nmaxmemory 64mb\nuser default off\nuser admin on >new$ ~* +@all\n"
    )
    (home / "admin.env").write_text("REDISCLI_AUTH=old\n")
    (home / "admin.env.next").write_text("REDISCLI_AUTH='new$'\n")
    with subprocess.Popen([BINARY, home / "redis.conf"], cwd=home) as process:
        try:
            eventually((home / "socket").exists)
            with redis.Redis(unix_socket_path=str(home / "socket"), username="admin", password="new$") as client:
                client.setrange("key", 10_000_000, "x")
            yield home, process
        finally:
            process.kill()


def test_only_a_lower_limit_is_a_problem_and_only_if_the_data_may_not_fit(server):
    home, process = server

    def problem(size):
        limit = {"maxmemory": size, "configuration": f"{home}/redis.conf", "credentials_file": f"{home}/admin.env"}
        return run_module("redis_host_info", {"data_directory": str(home), "new_limit": limit})["limit_problem"]

    assert "from 67108864 to 8000000 bytes, but Redis uses" in problem("8M")
    assert [problem(size) for size in ("32mb", "0", "60%")] == [""] * 3
    assert "maxmemory is 'much'" in problem("much")
    process.terminate()  # writes dump.rdb
    process.wait()
    assert "size of the data is unknown" in problem("32mb")
    assert problem("64mb") == ""


@pytest.mark.parametrize("role", ["redis", "application_redis"])
def test_a_role_needs_consent_for_a_limit_below_the_data(server, role):
    home, _process = server
    variables = {
        "ansible_python_interpreter": sys.executable,
        f"{role}_members": ["localhost"],
        f"{role}_maxmemory_bytes": 8_000_000,
        "application_redis_applications": [shop()],
        "__application_redis_etc": str(home.parent),
        "__application_redis_lib": str(home.parent),
        "__redis_data_directory": str(home),
        "__redis_configuration": f"{home}/redis.conf",
        "__redis_credentials_file": f"{home}/admin.env",
        "redis_mode": "cluster",
        "redis_users": [],
    }
    variables["application_redis_applications"][0]["stores"]["redis"]["client_password"] = ""
    check = {"include_role": {"name": f"sutazai.platform.{role}", "tasks_from": "preflight"}}
    tasks = [{**check, "vars": {f"{role}_accept_low_maxmemory": "true"}}, {"debug": {"msg": "Consent works"}}, check]
    (home / "play.yml").write_text(json.dumps([{"hosts": "all", "gather_facts": False, "tasks": tasks}]))
    options = ["--inventory=localhost,", "--connection=local", "--check", f"--extra-vars={json.dumps(variables)}"]
    done = run_ansible("ansible-playbook", *options, str(home / "play.yml"))
    rejection = done.stdout.partition("Consent works")[2]
    assert done.returncode and "to 8000000 bytes, but Redis uses" in rejection, done.stdout + done.stderr
    assert f"-e {role}_accept_low_maxmemory=true" in rejection
