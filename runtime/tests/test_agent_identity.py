"""Signed identities and audit lines, over HTTP and gRPC."""

from __future__ import annotations

import asyncio
import json
import logging
import time
import uuid

import grpc
import grpc.aio
import httpx
import pytest
from grpc_health.v1 import health_pb2, health_pb2_grpc
from hypothesis import given, settings
from hypothesis import strategies as st
from test_agent_process import echo

from sutazai_runtime.agent import audit, client, tasks_pb2, tasks_pb2_grpc
from sutazai_runtime.agent.access import Access
from sutazai_runtime.agent.callers import ALL_TENANTS, CONSUMER, Caller
from sutazai_runtime.agent.handling import Problem
from sutazai_runtime.agent.http import Health, create_http
from sutazai_runtime.agent.identity import EDGE_REQUEST_ID, HEADER, IdentitySettings, Signer, Verifier, signature_of
from sutazai_runtime.agent.rpc import SERVICE, Rpc
from sutazai_runtime.agent.service import LocalService
from sutazai_runtime.agent.settings import AgentSettings
from sutazai_runtime.clients.inference import EchoBackend
from sutazai_runtime.core.settings import CannotStart
from tests.integration.ports import free_ports

KEY, NEXT_KEY, OTHER_KEY = "a" * 32, "b" * 32, "c" * 32
BILLING = Signer(KEY, "billing", "42,100-199", "ann")
TASK = {"tenant_id": 42, "agent_id": "agent-1", "prompt": "A private question"}
SUBMIT, GET = f"/{SERVICE}/Submit", f"/{SERVICE}/Get"
REQUEST_ID, TRACE_ID = str(uuid.UUID(int=1)), "1" * 32


@pytest.fixture(scope="module")
def keys_file(tmp_path_factory):
    path = tmp_path_factory.mktemp("identity") / "keys"
    path.write_text(f"{KEY}\n{NEXT_KEY}\n")
    path.chmod(0o600)
    return path


@pytest.fixture(scope="module")
def verifier(keys_file):
    return Verifier(IdentitySettings(mode="signed", keys_file=keys_file, path_prefixes="/ai/,/api"))


@pytest.fixture
def lines(caplog):
    caplog.set_level(logging.INFO, audit.log.name)
    return lambda: [json.loads(record.getMessage()) for record in caplog.records if record.name == audit.log.name]


def signed(key=KEY, age=0, method="POST", path="/v1/tasks", tenants="42", subject="-"):
    text = f"v1 {int(time.time()) - age} {REQUEST_ID} {method} {path} billing {tenants} {subject}"
    return HEADER, f"{text} {signature_of(key, text)}"


ACCEPTED = {
    "the first key": lambda: [signed()],
    "the second key": lambda: [signed(NEXT_KEY)],
    "a retry after a long request": lambda: [signed(age=700)],
    "a clock that is ahead": lambda: [signed(age=-200)],
    "a stripped prefix": lambda: [signed(path="/api/v1/tasks")],
    "a prefix that is set with a final slash": lambda: [signed(path="/ai/v1/tasks")],
    "an encoded letter": lambda: [signed(path="/v1/t%61sks")],
    "the signed request ID": lambda: [signed(), (EDGE_REQUEST_ID, REQUEST_ID)],
    "a wider unsigned header": lambda: [signed(), (CONSUMER, "root;")],
}
REJECTED = {
    "no header": list,
    "only the unsigned header": lambda: [(CONSUMER, "billing;42")],
    "an unknown key": lambda: [signed(OTHER_KEY)],
    "changed tenants": lambda: [(HEADER, signed()[1].replace(" 42 ", " * "))],
    "too old": lambda: [signed(age=901)],
    "too far ahead": lambda: [signed(age=-1000)],
    "another method": lambda: [signed(method="GET")],
    "another path": lambda: [signed(path="/v1/tasks/1")],
    "another service's prefix": lambda: [signed(path="/docs/v1/tasks")],
    "a path below a stripped prefix": lambda: [signed(path="/api/docs/v1/tasks")],
    "part of a segment": lambda: [signed(path="/xv1/tasks")],
    "another request ID": lambda: [signed(), (EDGE_REQUEST_ID, str(uuid.UUID(int=2)))],
    "two headers": lambda: [signed(), signed()],
    "no tenants": lambda: [signed(tenants="")],
    "invalid tenants": lambda: [signed(tenants=",")],
    "an invalid subject": lambda: [signed(subject="a")],
}


@pytest.mark.parametrize("case", ACCEPTED)
def test_a_valid_identity_is_accepted(verifier, case):
    assert verifier.caller("POST", "/v1/tasks", ACCEPTED[case]()) == Caller("billing", ((42, 42),))


@pytest.mark.parametrize("case", REJECTED)
def test_an_invalid_identity_is_rejected(verifier, case):
    with pytest.raises(Problem) as raised:
        verifier.caller("POST", "/v1/tasks", REJECTED[case]())
    assert raised.value.status == 401


@settings(max_examples=50, derandomize=True, deadline=None)
@given(st.text())
def test_a_subject_can_be_any_text(verifier, subject):
    headers = Signer(KEY, "shop", "*", subject).headers("GET", "/v1/models")
    assert verifier.caller("GET", "/v1/models", list(headers.items())) == Caller("shop", ALL_TENANTS, subject)


def test_the_mode_gateway_requires_the_unsigned_header():
    gateway = Verifier(IdentitySettings(mode="gateway"))
    assert gateway.caller("GET", "/", [(CONSUMER, "billing;42")]) == Caller("billing", ((42, 42),))
    assert gateway.caller("GET", "/", [(CONSUMER, "first;")]).tenants == ALL_TENANTS
    for values in ([], [""], [";"], ["billing"], ["billing;x"], ["billing;42", "first;"]):
        with pytest.raises(Problem):
            gateway.caller("GET", "/", [(CONSUMER, value) for value in values])


def test_the_mode_none_needs_no_identity():
    assert Verifier(IdentitySettings()).caller("GET", "/", []) == Caller()


def test_the_mode_signed_needs_strong_keys(tmp_path):
    with pytest.raises(CannotStart, match="SUTAZAI_IDENTITY_KEYS_FILE is not set"):
        Verifier(IdentitySettings(mode="signed"))
    (tmp_path / "keys").write_text(f"{KEY}\nshort\n")
    (tmp_path / "keys").chmod(0o600)
    with pytest.raises(CannotStart, match="fewer than 32 characters"):
        Verifier(IdentitySettings(mode="signed", keys_file=tmp_path / "keys"))


def request(verifier, method, path, **more):
    async def run():
        app = create_http(AgentSettings(), LocalService(EchoBackend(0), 1, 9), Health(), "echo")
        transport = httpx.ASGITransport(app=Access(app, verifier))
        async with httpx.AsyncClient(transport=transport, base_url="http://agent") as http:
            return await http.request(method, path, **more)

    return asyncio.run(run())


def test_a_request_without_an_identity_is_rejected_before_its_body_is_read(verifier, lines):
    async def body():
        pytest.fail("the body was read")
        yield b""

    response = request(verifier, "POST", "/v1/tasks", content=body(), headers={CONSUMER: "billing;42"})
    assert (response.status_code, response.headers["www-authenticate"]) == (401, "Bearer")
    assert response.json()["error"]["message"] == response.json()["detail"]
    assert [(line["consumer"], line["status"]) for line in lines()] == [("-", 401)]


@pytest.mark.parametrize("path", ["/health", "/metrics"])
def test_health_and_metrics_are_open_and_not_audited(verifier, lines, path):
    assert request(verifier, "GET", path).status_code == 200
    assert lines() == []


@pytest.mark.parametrize(("tenant", "status"), [(42, 200), (7, 403)])
def test_each_request_has_one_audit_line(verifier, lines, tenant, status):
    headers = {**BILLING.headers("POST", "/v1/tasks"), "traceparent": f"00-{TRACE_ID}-{'2' * 16}-01", CONSUMER: "root;"}
    response = request(verifier, "POST", "/v1/tasks?secret=1", json={**TASK, "tenant_id": tenant}, headers=headers)
    assert response.status_code == status
    (line,) = lines()
    assert line.pop("time").endswith("Z")
    assert line == {
        "audit": "agent",
        "consumer": "billing",
        "subject": "ann",
        "tenant": tenant,
        "action": "POST /v1/tasks",
        "status": status,
        "trace_id": TRACE_ID,
    }


def test_a_client_cannot_forge_an_audit_line(lines, caplog):
    text = 'x","status":200}\n\r\x1b\u2028' + "y" * 1000
    audit.record(Caller("shop", subject=text), text, 404, "-")
    assert caplog.messages[0].isascii() and caplog.messages[0].isprintable()
    assert [(line["subject"], line["action"], line["status"]) for line in lines()] == [(text[:256], text[:256], 404)]


def call(verifier, method, message, metadata):
    """Returns the call's gRPC status."""

    async def run():
        (port,) = free_ports(1)
        chosen = AgentSettings(host="127.0.0.1", grpc_port=port, max_body_bytes=2000)
        server = Rpc(chosen, LocalService(EchoBackend(0), 1, 9), verifier)
        await server.start()
        try:
            async with grpc.aio.insecure_channel(f"127.0.0.1:{port}") as channel:
                return await channel.unary_unary(method)(message, metadata=metadata, timeout=60).code()
        finally:
            await server.stop(60)

    return asyncio.run(run()).name


def submit(**changes):
    return tasks_pb2.SubmitRequest(**{**TASK, **changes}).SerializeToString()


def get(tenant):
    return tasks_pb2.GetRequest(task_id=REQUEST_ID, tenant_id=tenant).SerializeToString()


@pytest.mark.parametrize(
    ("method", "message", "code", "status", "tenant"),
    [
        (SUBMIT, submit(), "OK", 200, 42),
        (SUBMIT, submit(tenant_id=7), "PERMISSION_DENIED", 403, 7),
        (SUBMIT, submit(prompt="a\0b"), "INVALID_ARGUMENT", 422, None),
        (SUBMIT, submit(wait_seconds=float("nan")), "INVALID_ARGUMENT", 422, 42),
        (SUBMIT, submit(wait_seconds=-1), "INVALID_ARGUMENT", 422, 42),
        (SUBMIT, b"\xff", "INVALID_ARGUMENT", 400, None),
        (GET, get(42), "OK", 200, 42),
        (GET, get(7), "PERMISSION_DENIED", 403, 7),
        (f"/{SERVICE}/Nothing", b"", "UNIMPLEMENTED", 501, None),
    ],
)
def test_grpc_applies_the_same_rules(verifier, lines, method, message, code, status, tenant):
    assert call(verifier, method, message, BILLING.metadata(method)) == code
    seen = [(line["consumer"], line["action"], line["status"], line["tenant"]) for line in lines()]
    assert seen == [("billing", f"gRPC {method}", status, tenant)]


def test_grpc_rejects_and_audits_an_oversized_message(verifier, lines):
    assert call(verifier, SUBMIT, submit(prompt="x" * 3000), BILLING.metadata(SUBMIT)) == "RESOURCE_EXHAUSTED"
    assert [line["status"] >= 400 for line in lines()] == [True]


@pytest.mark.parametrize("identity", ["none", "unsigned", "for another method"])
def test_grpc_needs_a_signed_identity(verifier, lines, identity):
    metadata = {"none": (), "unsigned": ((CONSUMER, "billing;42"),), "for another method": BILLING.metadata(GET)}
    assert call(verifier, SUBMIT, submit(), metadata[identity]) == "UNAUTHENTICATED"
    assert [line["status"] for line in lines()] == [401]


def test_the_agent_program_verifies_both_protocols(tmp_path, keys_file, monkeypatch):
    async def submit_with_client():
        async with client.Agents("agents", "127.0.0.1:53", signer=BILLING) as agents:
            stub = tasks_pb2_grpc.TasksStub(agents)
            return await stub.Submit(tasks_pb2.SubmitRequest(**TASK), timeout=60, wait_for_ready=True)

    async def addresses_of(_name, _resolver):
        return frozenset([running.grpc_address])

    monkeypatch.setattr(client, "addresses_of", addresses_of)
    with echo(tmp_path, 0, SUTAZAI_IDENTITY_MODE="signed", SUTAZAI_IDENTITY_KEYS_FILE=str(keys_file)) as running:
        assert running.http.post("/v1/tasks", json=TASK).status_code == 401
        assert running.http.post("/v1/tasks", json=TASK, headers=BILLING.headers("POST", "/v1/tasks")).is_success
        assert asyncio.run(submit_with_client()).output == TASK["prompt"]
        with grpc.insecure_channel(running.grpc_address) as channel:
            health = health_pb2_grpc.HealthStub(channel).Check(health_pb2.HealthCheckRequest(), timeout=60)
            assert health.status == health_pb2.HealthCheckResponse.SERVING
            with pytest.raises(grpc.RpcError, match="UNAUTHENTICATED"):
                tasks_pb2_grpc.TasksStub(channel).Submit(tasks_pb2.SubmitRequest(**TASK), timeout=60)
