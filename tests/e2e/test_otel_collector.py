"""The collector: each Jaeger has each trace, also one that was away when it came."""

from __future__ import annotations

import secrets

import pytest

from tests.e2e.ledger import eventually
from tests.e2e.traces import found, known_listeners, listeners, send

pytestmark = [pytest.mark.hosts("tracing"), pytest.mark.unit("otel-collector")]


def test_it_runs_and_starts_with_the_host(node):
    for unit in ("otel-collector", "sutazai-guard-otel-collector"):
        service = node.host.service(unit)
        assert service.is_running
        assert service.is_enabled
    assert node.exposed("otelcol-contrib") == set()


def test_agents_need_a_password_and_hosts_a_certificate(node):
    trace = secrets.token_hex(16)
    assert send(node, 4318, trace, options="") == "401"
    assert send(node, 4318, trace, options="", login=node.login("agents", "not-the-password")) == "401"
    assert (
        send(node, 4318, trace, options="", login=node.login("agents", node.variables["otel_collector_password"]))
        == "200"
    )
    assert [span["operationName"] for span in found(node, trace)] == ["tried"]


def is_on_disk(node, trace):
    holds = f"import sys; print(bytes.fromhex('{trace}') in sys.stdin.buffer.read())"
    return node.run(f'cat /var/lib/otelcol/*{node.address}-* | python3 -c "{holds}"').strip() == "True"


def test_what_a_jaeger_misses_waits_on_disk(node):
    trace = secrets.token_hex(16)
    node.run("systemctl stop jaeger")
    try:
        assert send(node, 4318, trace) == "200"
        eventually(lambda: is_on_disk(node, trace), "the span in the queue's file", 10)  # it is in memory for 50 ms
        node.run("systemctl kill --signal=KILL otel-collector")
    finally:
        node.run("systemctl start jaeger")
    assert [span["operationName"] for span in found(node, trace)] == ["tried"]


def test_preflight_knows_who_listens_on_its_port(node):
    assert listeners(node, 4318) == known_listeners("otel_collector")
