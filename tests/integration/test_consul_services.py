"""The role consul_service and its module with a real Consul, which a stand-in for systemctl reloads."""

from __future__ import annotations

import json
import os
import socket
import sys
import time
import uuid
from pathlib import Path

import pytest
from ansible.plugins.filter.core import to_nice_json
from ansible_collections.sutazai.platform.plugins.module_utils.common.systemd_unit import STAMP_DIRECTORY
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import ConsulApi

from tests.integration.consul_server import BINARY, running
from tests.integration.modules import run_ansible, run_module

pytestmark = [
    pytest.mark.skipif(not BINARY, reason="no Consul binary: set CONSUL_BIN to the path of one"),
    pytest.mark.skipif(os.getuid() != 0, reason="the roles' files are root's"),
]
TOKEN = str(uuid.uuid4())
SYSTEMCTL = """#!/bin/sh
case $1 in
show) printf 'LoadState=loaded\\nActiveState=active\\n' ;;
reload) kill -HUP "$(cat "$(dirname "$0")/pid")" ;;
*) exit 1 ;;
esac
"""
CHECK = {"name": "Café", "ttl": "1h"}


class Agent:
    def __init__(self, home, url):
        self.home, self.path = home, f"{home}:{os.environ['PATH']}"
        self.options = {"url": url, "directory": str(home / "conf"), "group": "root", "unit": f"test-{uuid.uuid4()}"}

    def module(self, *services, check=False, **options):
        arguments = {**self.options, "token": TOKEN, "host": "server", "services": services, **options}
        return run_module("consul_services", arguments, check, through=["env", f"PATH={self.path}"])

    def role(self, host, *options, entry="main", **variables):
        task = {"include_role": {"name": "sutazai.platform.consul_service", "tasks_from": entry}, "vars": variables}
        play = self.home / "play.json"
        play.write_text(json.dumps([{"hosts": host, "gather_facts": False, "tasks": [task]}]))
        extra = {f"__consul_service_{key}": value for key, value in self.options.items()}
        extra |= {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
        extra |= {"platform_consul_management_token": TOKEN}
        arguments = ("-vvv", "--diff", "-i", str(self.home / "hosts"), "-e", json.dumps(extra), *options, str(play))
        return run_ansible("ansible-playbook", *arguments, PATH=self.path)

    def file(self, name):
        return self.home / f"conf/service-{name}.json"

    def token(self, name):
        return json.loads(self.file(name).read_text())["service"]["token"]

    def get(self, path, token=TOKEN):
        return ConsulApi({**self.options, "token": token}).get(path)


@pytest.fixture(scope="module")
def agent(tmp_path_factory):
    home = tmp_path_factory.mktemp("consul")
    (home / "conf").mkdir()
    (home / "hosts").write_text("client\n[consul_servers]\nserver\n")
    (home / "systemctl").write_text(SYSTEMCTL)
    (home / "systemctl").chmod(0o755)
    with running(home, options=[f"-config-dir={home}/conf", f"-pid-file={home}/pid"]) as url:
        assert run_module("consul_cluster", {"url": url, "token": TOKEN, "bootstrap": True})["bootstrapped"]
        agent = Agent(home, url)
        yield agent
    Path(STAMP_DIRECTORY, f"{agent.options['unit']}.service").unlink(missing_ok=True)


def test_a_server_keeps_the_token_and_the_file_of_the_previous_release(agent):
    old = {"name": "service/web/server", "description": "Service web on server", "service_identities": ["web"]}
    issued = run_module("consul_cluster", {"url": agent.options["url"], "token": TOKEN, "tokens": [old]})
    token = issued["tokens"][old["name"]]["secret_id"]
    done = agent.role("server", consul_service_name="web", consul_service_port="80", consul_service_checks=[CHECK])
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    assert done.stdout.count("Using module file") == 1
    service = {"id": "web", "name": "web", "port": 80, "tags": [], "meta": {}, "checks": [CHECK], "token": token}
    assert agent.file("web").read_text() == to_nice_json({"service": service}) + "\n"
    assert agent.file("web").stat().st_mode & 0o777 == 0o640
    assert agent.module({"name": "web", "port": 80, "checks": [CHECK]})["changes"] == []


def test_a_client_gets_one_token_for_each_service_from_a_server(agent):
    services = [{"name": "first", "port": 1}, {"name": "second", "port": 2}]
    assert agent.role("client", "--check", entry="several", consul_service_list=services).returncode == 0
    assert not agent.file("first").exists()
    assert "Service first" not in agent.get("/v1/acl/tokens").text
    done = agent.role("client", entry="several", consul_service_list=services)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr
    assert "changed: [client -> server]" in done.stdout
    for name in ("first", "second"):
        assert agent.get(f"/v1/agent/service/{name}").ok
        assert agent.get("/v1/acl/token/self", agent.token(name)).data["ServiceIdentities"] == [{"ServiceName": name}]
        assert agent.token(name) not in done.stdout + done.stderr


def test_the_old_token_stays_valid_until_it_is_retired(agent):
    file = agent.home / "token"
    service = {"name": "rotated", "port": 1, "token_file": str(file)}
    agent.module(service)
    old = agent.token("rotated")
    agent.module(service, reissue_before=int(time.time()) + 1)
    assert file.read_text().strip() == agent.token("rotated") != old
    assert file.stat().st_mode & 0o777 == 0o600
    assert agent.get("/v1/acl/token/self", old).ok
    agent.module(service, retire_former=True)
    assert agent.get("/v1/acl/token/self", old).missing


def test_an_error_is_readable_and_shows_no_token(agent):
    wrong = str(uuid.uuid4())
    done = agent.role("server", consul_service_name="a", consul_service_port=1, consul_service_management_token=wrong)
    assert done.returncode != 0
    assert "does not recognize the management token" in " ".join(done.stdout.split())
    assert wrong not in done.stdout + done.stderr


def test_a_definition_that_consul_rejects_fails(agent):
    result = agent.module({"name": "broken", "port": 1, "extra": {"unknown": 1}}, wait_seconds=1)
    agent.file("broken").unlink()
    assert "Consul has not registered broken" in result["msg"]


def test_check_mode_needs_no_agent(agent):
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        result = agent.module({"name": "new", "port": 1}, check=True, url=f"http://127.0.0.1:{closed.getsockname()[1]}")
    assert result["changed"]
    assert not agent.file("new").exists()
