"""The roles prometheus and alertmanager with real servers: what they find, whom they let in, and that people hear of a fault once."""

from __future__ import annotations

import base64
import json
import shutil
import ssl
import time
import urllib.error
import urllib.parse
import urllib.request

import pytest

from tests.integration.consul_server import BINARY as CONSUL
from tests.integration.modules import run_module
from tests.integration.monitoring_servers import HOSTS, PASSWORD, TLS, Pair

PROGRAMS = ("prometheus", "prometheus-alertmanager", "prometheus-node-exporter", "openssl")
MISSING = [name for name in PROGRAMS if not shutil.which(name)] + ([] if CONSUL else ["consul (CONSUL_BIN)"])
JOBS = {
    "consul": "consul",
    "prometheus": "prometheus",
    "alertmanager": "alertmanager",
    "hosts": "exporter",
    "units": "exporter",
}
pytestmark = pytest.mark.skipif(bool(MISSING), reason=f"missing here: {', '.join(MISSING)}")


@pytest.fixture(scope="module")
def pair(tmp_path_factory):
    servers = Pair(tmp_path_factory.mktemp("monitoring"))
    yield servers
    servers.stop()


def ask(pair, host: str, path: str, password: str = PASSWORD) -> dict:
    url = f"https://{HOSTS[host]}:{pair.ports['prometheus']}{path}"
    login = base64.b64encode(f"operator:{password}".encode()).decode()
    request = urllib.request.Request(url, headers={"Authorization": f"Basic {login}"})
    context = ssl.create_default_context(cafile=str(pair.directory / "ca.crt"))
    with urllib.request.urlopen(request, timeout=10, context=context) as answer:
        return json.load(answer)


def query(pair, host: str, expression: str) -> list[dict]:
    answer = ask(pair, host, f"/api/v1/query?query={urllib.parse.quote(expression)}")
    return [one["metric"] for one in answer["data"]["result"]]


def until(holds, seconds: int = 120):
    deadline = time.monotonic() + seconds
    while True:
        try:
            if found := holds():
                return found
        except urllib.error.URLError as error:
            found = error
        assert time.monotonic() < deadline, found
        time.sleep(0.5)


@pytest.mark.parametrize("host", HOSTS)
def test_each_finds_what_the_inventory_and_consul_name(pair, host):
    expected = {(job, f"{address}:{pair.ports[name]}") for job, name in JOBS.items() for address in HOSTS.values()}
    expected.add(("checks", f"{HOSTS[host]}:{pair.ports['checks']}"))  # on the same host alone
    until(lambda: {(one["job"], one["instance"]) for one in query(pair, host, "up == 1")} == expected)
    assert query(pair, host, "up == 0") == []
    assert query(
        pair,
        host,
        "node_filesystem_avail_bytes and node_filesystem_size_bytes and on (host) node_memory_MemAvailable_bytes",
    )
    assert {one["host"] for one in query(pair, host, 'up{job="alertmanager"}')} == {"consul-1"}


@pytest.mark.parametrize("host", HOSTS)
def test_a_service_that_fails_its_check_is_named_but_not_one_that_only_doesnt_lead(pair, host):
    failing = until(lambda: query(pair, host, "sutazai_failing_checks > 0"))
    assert [(one["host"], one["service"]) for one in failing] == [("consul-1", "ollama")]
    (alert,) = until(lambda: query(pair, host, 'ALERTS{alertname="ServiceFails"}'), 300)  # later on a busy machine
    assert (alert["host"], alert["service"]) == ("consul-1", "ollama")


def test_prometheus_knows_the_state_of_its_connection_to_consul(pair):
    until(lambda: query(pair, "monitoring-1", "sutazai_consul_leader_known == 1"))
    fresh = query(pair, "monitoring-1", "time() - sutazai_consul_last_read_timestamp_seconds < 150")
    assert {one["endpoint"] for one in fresh} == {"catalog/services", "health/state/any"}


def test_nobody_reads_without_the_password(pair):
    for password in ("", "another one"):
        with pytest.raises(urllib.error.HTTPError, match="401"):
            ask(pair, "monitoring-1", "/api/v1/query?query=up", password)


def silence(pair, host: str, state: str, check: bool = False, **more: object) -> dict:
    files = {f"{kind}_file": str(pair.directory / name) for kind, name in TLS.items()}
    urls = [f"https://{address}:{pair.ports['alertmanager']}" for address in reversed(HOSTS.values())]
    return run_module("alert_silence", {"urls": urls, "host": host, "state": state, **files, **more}, check)


def test_a_silence_ends_when_it_is_said_and_nobody_elses_does(pair):
    assert not silence(pair, "monitoring-2", "absent")["changed"]
    assert silence(pair, "monitoring-2", "present", check=True)["changed"]
    assert not silence(pair, "monitoring-2", "absent")["changed"]
    silence(pair, "monitoring-2", "present")
    silence(pair, "monitoring-2", "present")
    assert not silence(pair, "monitoring-2", "absent", reason="another")["changed"]
    assert silence(pair, "monitoring-2", "absent")["changed"]
    assert not silence(pair, "monitoring-2", "absent")["changed"]
    nobody = silence(pair, "monitoring-2", "present", urls=["https://127.0.0.1:1"])
    assert (nobody["changed"], nobody["url"]) == (False, "")
    assert "no Alertmanager responded" in str(nobody["warnings"])


def test_people_hear_of_a_fault_once_and_not_of_a_host_that_is_worked_on(pair):
    """Both Prometheus tell both Alertmanagers, which agree on who passes it on."""

    def told(alert: str) -> list[dict]:
        return [each for each in pair.listener.told if each["groupLabels"].get("alertname") == alert]

    assert told("ComponentDown") == []
    silence(pair, "monitoring-1", "present")
    pair.processes["consul"].kill()  # the one for both
    (first,) = until(lambda: told("ComponentDown"))
    assert [alert["labels"]["host"] for alert in first["alerts"]] == ["monitoring-2"]
    assert first["alerts"][0]["annotations"]["runbook"]
    time.sleep(20)  # the second Alertmanager waits 15 s for the first to have done it
    assert len(told("ComponentDown")) == 1
    assert told("HostDown") == [], "the hosts' own metrics can still be read"
    assert query(pair, "monitoring-2", "sutazai_consul_leader_known == 0")
    assert len(query(pair, "monitoring-2", "time() - sutazai_consul_last_read_timestamp_seconds > 30")) == 2
