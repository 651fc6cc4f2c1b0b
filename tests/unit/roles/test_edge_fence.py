"""The program that keeps an outdated load balancer or gateway stopped, against an HTTP server in place of Consul."""

from __future__ import annotations

import importlib.util
import json
import os
import socket
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

import pytest
from ansible_collections.sutazai.platform.plugins.filter.consul_server_for import consul_server_for
from ansible_collections.sutazai.platform.plugins.filter.down_hosts import down_hosts
from ansible_collections.sutazai.platform.plugins.filter.existing_groups import existing_groups

PROGRAM = Path(__file__).resolve().parents[3] / "roles/edge_fence/files/edge_fence.py"
LATER = int(time.time()) + 100_000


class Consul(BaseHTTPRequestHandler):
    def do_GET(self):
        status, marks = self.server.response if self.headers["X-Consul-Token"] == "agent" else (403, None)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps({"Meta": marks}).encode())


@pytest.fixture
def fence(tmp_path, monkeypatch):
    spec = importlib.util.spec_from_file_location("edge_fence", PROGRAM)
    spec.loader.exec_module(program := importlib.util.module_from_spec(spec))
    program.APPLIED, program.CONFIRMED, program.commands = tmp_path, tmp_path / "run", []
    monkeypatch.setattr(program.subprocess, "run", lambda command, check: program.commands.append(command))
    with HTTPServer(("127.0.0.1", 0), Consul) as program.consul:
        (tmp_path / "tokens").write_text('{"acl": {"tokens": {"agent": "agent"}}}')
        applied = {"host": "a", "revision": "old", "entry": "/", "tokens_file": str(tmp_path / "tokens")}
        (tmp_path / "haproxy").write_text(json.dumps({**applied, "consul": f"127.0.0.1:{program.consul.server_port}"}))
        threading.Thread(target=program.consul.serve_forever, args=(0.01,)).start()
        yield program
        program.consul.shutdown()


@pytest.mark.parametrize(
    ("response", "starts"),
    [
        ((404, None), True),
        ((200, None), True),
        ((200, {"b": f"new {LATER}"}), True),
        ((200, {"a": f"old {LATER}"}), True),
        ((200, {"a": "restored 1000"}), True),
        ((200, {"a": f"new {LATER}"}), False),
        ((500, None), False),
        ((403, None), False),
    ],
)
def test_a_unit_starts_after_a_boot_only_if_consul_confirms_it(fence, response, starts):
    fence.consul.response = response
    assert fence.may_run("haproxy") is starts


def test_the_confirmation_has_the_roles_modes_under_any_umask(fence):
    fence.consul.response = (404, None)
    umask = os.umask(0o027)
    try:
        assert fence.may_run("haproxy")
    finally:
        os.umask(umask)
    assert [path.stat().st_mode & 0o777 for path in (fence.CONFIRMED, fence.CONFIRMED / "haproxy")] == [0o755, 0o644]


def test_a_running_unit_survives_an_outage_of_consul_but_not_a_mark(fence):
    for fence.consul.response in ((404, None), (500, None)):
        assert fence.may_run("haproxy")
        fence.stop_outdated_units()
    assert fence.commands == []
    for fence.consul.response in ((200, {"a": f"new {LATER}"}), (500, None), (404, None)):  # last, a restored Consul
        fence.stop_outdated_units()
        assert not fence.may_run("haproxy")
    assert fence.commands == [["systemctl", "kill", "--signal=KILL", "haproxy"]]


@pytest.mark.parametrize(
    ("reachable_at", "kills"),
    [
        ({0: "abcxy", 10: "ab", 20: "ab"}, 0),
        ({0: "abcxy", 10: "axy", 20: "axy"}, 0),  # only the Consul servers are down
        ({0: "abcxy", 10: "a", 14: "abc", 28: "a"}, 0),  # two short interruptions
        ({0: "abcxy", 10: "ax", 20: "ax", 30: "ax", 60: "abc"}, 1),  # cut off
        ({0: "abcxy", 20: "abcxy"}, 1),  # frozen
        ({0: "a", 10: "a", 20: "a"}, 0),  # the playbook has started the unit without a quorum
        ({0: "abc", 20: "a", 21: "abc", 40: "a"}, 2),
    ],
)
def test_a_unit_waits_for_consul_after_each_isolation(fence, reachable_at, kills):
    contact = fence.Contact([list("abc"), list("xy")])
    for now, reachable in reachable_at.items():
        fence.consul.response = (404, None)
        assert fence.may_run("haproxy")
        fence.consul.response, before = (500, None), len(fence.commands)
        fence.uptime, fence.responds = lambda now=now: now, reachable.__contains__
        contact.check()
        assert fence.may_run("haproxy") is (len(fence.commands) == before)
    assert len(fence.commands) == kills


def test_a_host_responds_also_while_its_consul_is_stopped(fence):
    with socket.socket() as consul:
        consul.bind(("127.0.0.1", 0))
        fence.CONTACT_PORT = consul.getsockname()[1]
        assert fence.responds("127.0.0.1")
        consul.listen()
        assert fence.responds("127.0.0.1")


@pytest.mark.parametrize(
    ("states", "skipped"),
    [
        ((0, 0, "Connection timed out"), ["c"]),
        ((0, 0, "Permission denied (publickey)"), []),
        ((0, 0, "Host key verification failed"), []),
        ((0, "No route to host", "No route to host"), []),
        ((1, 1, "No route to host"), []),  # a new platform
        ((0, 0, "No route to host", 1), []),  # a new host needs the clusters
    ],
)
def test_a_run_skips_only_a_minority_that_is_down(states, skipped):
    results = [
        {"item": host, **({"rc": state} if isinstance(state, int) else {"unreachable": True, "msg": state})}
        for host, state in zip("abcd", states, strict=False)
    ]
    assert down_hosts(results, ["a", "b", "c"]) == skipped


def test_without_a_quorum_a_run_skips_only_the_hosts_that_it_may():
    results = [{"item": "a", "rc": 0}, *({"item": host, "unreachable": True, "msg": "timed out"} for host in "bc")]
    assert down_hosts(results, ["a", "b", "c"], ["c"]) == ["c"]


def test_plays_and_delegations_avoid_a_host_that_is_down():
    groups = {"all": list("abcdef"), "platform_down": ["a"]}
    assert existing_groups("all:absent", groups) == ["all", "!platform_down"]
    assert existing_groups("absent", groups) == []
    assert {consul_server_for(host, ["a", "b", "c"], groups) for host in "def"} == {"b", "c"}
