"""Two consumers that do not trust each other, through the whole request path of the three-host lab."""

from __future__ import annotations

import hashlib
import json
import shlex
import uuid
from pathlib import Path

import pytest

from lab.variables import CONSUMERS
from tests.e2e.ledger import Edge, eventually

ALPHA, BETA = CONSUMERS["alpha"], CONSUMERS["beta"]


@pytest.fixture(scope="module")
def edges(platform) -> dict[str, Edge]:
    variables = platform.group("all")[0].variables
    if not {"gateway_api_key", "platform_vip"} <= variables.keys():
        pytest.skip("no API keys in this inventory")
    ca_file = str(Path(variables["platform_state_directory"]) / "pki" / "ca.crt")
    keys = {name: hashlib.sha256((variables["gateway_api_key"] + name).encode()).hexdigest() for name in CONSUMERS}
    return {name: Edge(variables["platform_vip"], ca_file, key, timeout_seconds=90) for name, key in keys.items()}


def history(edge: Edge, tenant: int) -> str:
    status, body = edge.request("GET", f"/v1/history?tenant_id={tenant}")
    assert status == 200, body
    return body


def test_two_tenants_use_one_task_id_and_one_erases_its_data(edges):
    task_id, texts = str(uuid.uuid4()), {name: f"Say {uuid.uuid4().hex[:8]}." for name in edges}
    for name, tenant in CONSUMERS.items():
        task = {"task_id": task_id, "tenant_id": tenant, "agent_id": "shared-name", "prompt": texts[name]}
        assert edges[name].request("POST", "/v1/tasks", task)[0] in (200, 202)
    for name, tenant in CONSUMERS.items():
        eventually(lambda name=name, tenant=tenant: texts[name] in history(edges[name], tenant), "the history row")

    assert edges["beta"].request("POST", "/v1/erasures", {"tenant_id": ALPHA})[0] == 403
    status, body = edges["alpha"].request("POST", "/v1/erasures", {"tenant_id": ALPHA})
    if status == 202:
        url = json.loads(body)["url"]
        eventually(lambda: json.loads(edges["alpha"].request("GET", url)[1])["status"] != "pending", "the erasure")
        status, body = edges["alpha"].request("GET", url)
    assert (status, json.loads(body)["complete"]) == (200, True), body

    assert texts["alpha"] not in history(edges["alpha"], ALPHA)
    assert texts["beta"] in history(edges["beta"], BETA)
    found = {name: json.loads(edge.request("GET", f"/v1/tasks/{task_id}")[1])["status"] for name, edge in edges.items()}
    assert found == {"alpha": "pending", "beta": "done"}


@pytest.mark.parametrize(
    "headers",
    [{}, {"X-Consumer-Custom-ID": f"alpha;{ALPHA}"}, {"Connection": "X-Consumer-Custom-ID, X-Sutazai-Identity"}],
    ids=["plain", "forged", "removed"],
)
def test_a_consumer_cannot_read_another_tenant(edges, headers):
    assert edges["beta"].request("GET", f"/v1/history?tenant_id={ALPHA}", **headers)[0] == 403


def test_a_request_that_bypasses_the_load_balancers_gets_401(edges, platform):
    """From a platform host, which the firewall admits, and with everything that the gateway used to trust."""
    gateway, fabio, agents = (platform.group(name)[0] for name in ("gateways", "fabio", "agents"))
    published = agents.run(
        "docker ps --filter label=sutazai.service=ai-agent --quiet | head -1 | xargs -I@ docker port @ 8080"
    )
    digest = hashlib.sha256(edges["alpha"].key.encode()).hexdigest()
    headers = f"X-Key-Digest: {digest}\nX-Consumer-Custom-ID: alpha;{ALPHA}\n"
    agent = f"http://127.0.0.1:{published.split()[0].rpartition(':')[2]}"
    layers = ((gateway, f"https://{gateway.address}:8443"), (fabio, f"https://{fabio.address}:9999"), (agents, agent))
    for node, base in layers:
        url = shlex.quote(f"{base}/v1/history?tenant_id={ALPHA}")
        assert node.run(f"curl -sk -o /dev/null -w '%{{http_code}}' --header @- {url}", headers) == "401", base


def test_the_audit_log_names_who_was_rejected(edges, platform):
    task_id = uuid.uuid4()
    assert edges["beta"].request("GET", f"/v1/tasks/{task_id}?tenant_id={ALPHA}")[0] == 403

    def lines() -> dict[str, dict]:
        command = (
            f"{{ journalctl -o cat -n 500 -t sutazai-agent; journalctl -o cat -n 500 -u haproxy; }} | grep -F {task_id}"
        )
        texts = [line for node in platform.group("all") for line in node.run(command, check=False).splitlines()]
        return {line["audit"]: line for line in (json.loads(text) for text in texts if text.startswith('{"audit"'))}

    eventually(lambda: len(lines()) == 2, "an audit line from the edge and from an agent", 60)
    found = lines()
    assert [found["agent"][field] for field in ("consumer", "tenant", "status")] == ["beta", ALPHA, 403]
    assert [found["edge"][field] for field in ("consumer", "trace_id")] == ["beta", found["agent"]["trace_id"]]


def test_no_key_or_digest_is_in_the_journal(edges, node):
    keys = [node.variables["gateway_api_key"], node.identity_key, *(edge.key for edge in edges.values())]
    secrets = [*keys, *(hashlib.sha256(key.encode()).hexdigest() for key in keys)]
    journal = node.run("journalctl --output=export | tr -cd '[:print:]\\n'")
    assert "ansible-" in journal
    assert [number for number, secret in enumerate(secrets) if secret in journal] == []
