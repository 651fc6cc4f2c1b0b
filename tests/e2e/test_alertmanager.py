"""Alertmanager: for who has a certificate of the platform; whatever it is told of, and by whom, people hear of once."""

from __future__ import annotations

import json
import subprocess
import time
import uuid

import pytest

from tests.e2e.conftest import CHECKOUT, lab_inventory

pytestmark = [pytest.mark.hosts("monitoring"), pytest.mark.unit("prometheus-alertmanager")]
AMTOOL = "amtool --http.config.file=/etc/prometheus/amtool-http.yml --alertmanager.url=https://{}:9093"
# Writes each request's body into a line.
LISTENER = """
import http.server
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        with open("/run/told", "ab") as file:
            file.write(body.replace(b"\\n", b" ") + b"\\n")
        self.send_response(200)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", 9999), Handler).serve_forever()
"""


@pytest.fixture
def told(platform):
    """What people were told, by all hosts together."""
    nodes = platform.group("monitoring")
    if not nodes:
        pytest.skip("nobody watches the platform in this inventory")
    for node in nodes:
        node.run('rm -f /run/told && systemd-run --quiet --collect --unit=listener python3 -c "$(cat)"', stdin=LISTENER)
    yield lambda: "".join(node.run("cat /run/told 2>/dev/null || true") for node in nodes)
    for node in nodes:
        node.run("systemctl stop listener && rm -f /run/told")


def test_it_runs_and_starts_with_the_host(node):
    service = node.host.service("prometheus-alertmanager")
    assert service.is_running
    assert service.is_enabled
    assert {port for name, _, port in node.listeners if name.startswith("prometheus-aler")} == {9093, 9094}


def test_only_who_has_a_certificate_of_the_platform_reaches_it(node):
    url = f"https://{node.address}:9093/api/v2/status"
    ask = f"curl -sS -o /dev/null -w '%{{http_code}}' --cacert /etc/sutazai/pki/ca.crt {url}"
    assert node.run(f"{ask} 2>/dev/null || true") == "000"
    assert node.run(f"{ask} --cert /etc/sutazai/pki/host.crt --key /etc/sutazai/pki/host.key") == "200"


def test_people_hear_of_an_alert_once_whoever_raises_it(platform, told):
    first, *others = platform.group("monitoring")
    name = f"Test{uuid.uuid4().hex[:8]}"
    # As both Prometheus tell all of them.
    for node in (first, *others):
        for target in (first, *others):
            node.run(f"{AMTOOL.format(target.address)} alert add {name} severity=critical --annotation=summary=Testing")
    deadline = time.monotonic() + 120
    while name not in told():
        assert time.monotonic() < deadline, "nobody was told"
        time.sleep(1)
    time.sleep(20)  # the second one waits 15 s for the first to have done it
    assert sum(name in line for line in told().splitlines()) == 1


def test_what_is_silenced_at_one_is_silent_at_all(platform, told):
    first, *others = platform.group("monitoring")
    name = f"Test{uuid.uuid4().hex[:8]}"
    silence = first.run(
        f"{AMTOOL.format(first.address)} silence add --author=test --comment=test alertname={name}"
    ).strip()
    for other in others:
        deadline = time.monotonic() + 60
        while silence not in other.run(f"{AMTOOL.format(other.address)} silence query -q"):
            assert time.monotonic() < deadline
            time.sleep(1)
        other.run(f"{AMTOOL.format(other.address)} alert add {name} severity=critical")
    time.sleep(20)
    assert name not in told()


def playbook(request, name: str, *arguments: str) -> subprocess.CompletedProcess:
    inventories = [f"--inventory={each}" for each in request.config.getoption("--inventory") or [lab_inventory()]]
    command = ["ansible-playbook", *inventories, f"playbooks/{name}.yml", *arguments]
    return subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)


@pytest.mark.disruptive  # another test would remove the listener
def test_the_test_alert_reaches_the_receiver_unless_it_is_silenced(request, told):
    silence = ("silence", "-e", "silence_alert=TestAlert")
    assert playbook(request, *silence).returncode == 0
    try:
        silenced = playbook(request, "test_alert")
    finally:
        assert playbook(request, *silence, "-e", "silence_state=absent").returncode == 0
    assert silenced.returncode
    assert "The test alert is silenced" in silenced.stdout + silenced.stderr
    sent = playbook(request, "test_alert")
    assert "The test alert was accepted by: webhook." in sent.stdout, sent.stdout
    (notification,) = [
        json.loads(line) for line in told().splitlines() if '"status":"firing","alerts"' in line and "TestAlert" in line
    ][:1]
    assert notification["externalURL"].endswith(":9090/user")
