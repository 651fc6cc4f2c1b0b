"""The platform test against a fake API, and packet loss in a network namespace."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.failover.edge import Client, Edge, RequestFailed
from ansible_collections.sutazai.platform.plugins.module_utils.failover.faults import plan
from ansible_collections.sutazai.platform.plugins.module_utils.failover.records import parse
from ansible_collections.sutazai.platform.plugins.module_utils.failover.timeline import judge_platform

from tests.e2e import ledger
from tests.integration import test_failover_probe
from tests.integration.module_process import ModuleProcess
from tests.integration.modules import run_ansible
from tests.integration.self_signed import server_context

KEY = "the-api-key"
database, place = test_failover_probe.database, test_failover_probe.place


class Api(BaseHTTPRequestHandler):
    def respond(self, body):
        api, (route, _, name) = self.server, self.path.rpartition("/")
        if route == "/v1/health/state":
            return 200, [{"Node": "a", "CheckID": "serfHealth", "ServiceName": "", "Status": "passing"}]
        if self.headers["Authorization"] != f"Bearer {KEY}":
            return 401, {}
        if name == "tasks":
            api.history.append(body)
            return 202 if api.outage.exists() else 200, {}
        if name == "passages":
            api.passages += body["passages"]
        if name == "erasures":
            api.erased.append(body)
        if route == "/apps/write":
            api.records.append(name)
        return 200, {
            "/v1/tasks": {"status": "pending" if name in api.without_result else "done"},
            "/v1/history": "\n".join(map(json.dumps, api.history)),
            "/v1/chat": api.stream,
            "/v1/memory": {"passages": api.passages},
            "/apps": api.records,
        }.get(route, {"complete": True})

    def do_GET(self):
        status, body = self.respond(json.loads(self.rfile.read(int(self.headers["Content-Length"] or 0)) or "null"))
        content = (body if isinstance(body, str) else json.dumps(body)).encode()
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def do_POST(self):
        self.do_GET()


@pytest.fixture
def api(tmp_path):
    certificate = tmp_path / "ca.crt"
    context = server_context(certificate)
    with ThreadingHTTPServer(("127.0.0.1", 0), Api) as server:
        server.socket.listen(128)
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.history, server.passages, server.records, server.erased, server.without_result = [], [], [], [], []
        server.stream, server.outage = "data: {}\n\ndata: [DONE]\n\n", tmp_path / "outage"
        server.address, server.ca_file = f"127.0.0.1:{server.server_port}", str(certificate)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        yield server
        server.shutdown()


def probe(api, **arguments) -> ModuleProcess:
    return ModuleProcess("failover_probe", {"run": "test", "directory": str(api.outage.parent / "run"), **arguments})


def start(api, token: str = KEY, max_seconds: float = 120) -> ModuleProcess:
    options = {"address": api.address, "ca_file": api.ca_file, "tenant": 9, "limits": {}}
    options["rates"] = {"tasks": 5, "streams": 5, "memory": 5, "application": 5, "rows": 0}
    options["application"] = {"write_path": "/apps/write/{id}", "read_path": "/apps/list"}
    limits = {"wait_seconds": 0, "deadline_seconds": 60, "max_seconds": max_seconds}
    return probe(api, component="platform", host="", ca_file=api.ca_file, token=token, platform=options, **limits)


def test_each_kind_of_lost_write_is_found(api):
    running = start(api)
    assert probe(api, state="writing").result()["target"]
    assert probe(api, state="steady", steady_seconds=0.5).result()["problem"] == ""
    del api.history[0], api.passages[0], api.records[0]
    api.without_result.append(api.history[0]["task_id"])
    assert probe(api, state="finished", completed=True).result()["problem"] == ""
    with open(running.result()["records"], encoding="utf-8") as file:
        result = judge_platform(parse(file))
    lost = {one["name"]: one["lost"] for one in result["series"]}
    assert lost == {"tasks": 2, "streams": 0, "memory": 1, "application": 1} and not result["passed"]


def test_the_ledger_of_the_end_to_end_tests_finds_each_kind_of_lost_write(api, database, monkeypatch):
    monkeypatch.setattr(ledger, "PATIENCE_SECONDS", 0.3)
    login = f"host=127.0.0.1 port={database.port} user=tester dbname=postgres"
    monkeypatch.setattr(ledger.Ledger, "database", lambda _self: psycopg.connect(login, autocommit=True))
    clients = ledger.Ledger(Edge(api.address, api.ca_file, KEY), [], {}, memory=True)
    for store in clients.stores.values():
        store.pause = 0.3
    with clients:
        clients.wait_for_service()
    database.sql(f"create table agent_data as select unnest(array{[each['task_id'] for each in api.history]}) task_id")
    assert (clients.losses(), clients.failed) == ({}, [])
    assert len(clients.stores["tasks"].acknowledged) + len(clients.stores["responses"].acknowledged) == len(api.history)
    last = {name: max(store.acknowledged) for name, store in clients.stores.items()}
    task, response = map(clients.client.task_id, (2 * last["tasks"], 2 * last["responses"] + 1))
    api.without_result.append(task)
    del api.passages[-1]
    database.sql(f"delete from agent_data where task_id = '{response}'")
    database.sql(f"delete from ledger where number = {last['rows']}")
    clients.stores["searches"].once()
    assert clients.losses() == {name: [number] for name, number in (last | {"searches": last["passages"]}).items()}


def test_an_abandoned_probe_stops_and_erases_its_tenant(api):
    assert start(api, max_seconds=0.2).result()["changed"]
    assert api.erased == [{"tenant_id": 9}]


@pytest.mark.parametrize(("token", "message"), [("", "failover_api_key is empty"), (KEY, "may have other data")])
def test_a_missing_key_or_a_used_tenant_stops_the_probe_before_any_write(api, token, message):
    api.history.append({"agent_id": "shop"})
    assert start(api, token).result()["failed"]
    assert message in probe(api, state="writing").result()["msg"]
    assert (len(api.history), api.erased) == (1, [])


def test_a_stream_that_ends_with_an_error_has_no_result(api):
    api.stream = 'data: {}\n\ndata: {"error": "down"}\n\n'
    with pytest.raises(RequestFailed, match="down"):
        Client(Edge(api.address, api.ca_file, KEY), 9).stream(0)


def test_the_schedule_ends_with_a_report_if_the_platform_does_not_recover(api, tmp_path):
    variables = {
        "ansible_connection": "local",
        "ansible_become": False,
        "ansible_python_interpreter": sys.executable,
        "ansible_async_dir": str(tmp_path / "async"),
        "platform_name": "test",
        "platform_address": "127.0.0.1",
        "platform_failover_tests_allowed": True,
        "haproxy_port": api.server_port,
        "pki_state_directory": str(tmp_path),
        "gateway_api_key": KEY,
        "failover_consul_url": f"https://{api.address}",
        "failover_results_directory": str(tmp_path / "results"),
        "failover_rates": {"tasks": 5, "streams": 0},
        "failover_steady_seconds": 0,
        "failover_recovery_timeout_seconds": 10,
        "failover_freeze_command": ["sh", "-c", f"echo frozen >> {api.outage}"],
        "failover_thaw_command": ["true"],
        "failover_test": {
            "component": "platform",
            "hold_seconds": 1,
            "faults": [{"fault": "freeze_host", "host": "a"}] * 2,
        },
    }
    groups = {group: {"hosts": {"a": {}, "b": {}}} for group in ("load_balancers", "agents", "consul_servers")}
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"vars": variables, "children": groups}}))
    task = {"include_role": {"name": "sutazai.platform.failover", "tasks_from": "platform"}}
    play = {"hosts": "all", "strategy": "linear", "gather_facts": False, "any_errors_fatal": True}
    play |= {"environment": {"SSL_CERT_FILE": api.ca_file}, "tasks": [task | {"when": "inventory_hostname == 'a'"}]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    done = run_ansible("ansible-playbook", "-i", str(tmp_path / "hosts.json"), str(tmp_path / "play.yml"))
    assert done.returncode and "no further fault. Last errors: tasks: 202" in done.stdout, done.stdout + done.stderr
    assert api.outage.read_text() == "frozen\n"
    (report,) = (json.loads(path.read_text()) for path in (tmp_path / "results").glob("*.json"))
    assert [fault["label"] for fault in report["faults"]] == ["1/2 freeze_host on a"]
    assert (report["passed"], report["lost"], api.erased) == (False, 0, [{"tenant_id": report["tenant"]}])


# Prints how many of 100 datagrams arrive in each direction. A send error fails the script.
DATAGRAMS = """
import select, socket
ends = [socket.socket(type=socket.SOCK_DGRAM) for _ in range(2)]
for end, address in zip(ends, ("127.0.0.2", "127.0.0.3")):
    end.bind((address, 9))
for sender, receiver in (ends, ends[::-1]):
    for _ in range(100):
        sender.sendto(b"x", receiver.getsockname())
    print(sum(len(receiver.recv(1)) for _ in iter(lambda: select.select([receiver], [], [], 0.3)[0], [])))
"""


@pytest.mark.parametrize(("percent", "expected"), [(100, [0]), (50, range(10, 91))])
def test_one_way_loss_drops_one_direction_without_a_send_error(percent, expected):
    if not shutil.which("nft") or subprocess.run(["unshare", "--net", "true"], check=False).returncode:
        pytest.skip("needs nftables and the permission to create a network namespace")
    rules = plan("one_way_loss", peers=["127.0.0.2"], percent=percent).stdin
    script = 'ip link set lo up && nft -f - && "$0" -c "$1"'
    command = ["unshare", "--net", "sh", "-c", script, sys.executable, DATAGRAMS]
    from_peer, to_peer = map(int, subprocess.check_output(command, input=rules, text=True).split())
    assert from_peer in expected and to_peer == 100
