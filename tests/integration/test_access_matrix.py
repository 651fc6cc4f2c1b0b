"""Every endpoint of the agent refuses every caller who must not use it, through the real chain and around it.

All requests ask for the data of tenant 42. A test fails if the agent gets an endpoint that ENDPOINTS or GRPC lacks.
"""

from __future__ import annotations

import contextlib
import hashlib
import hmac
import json
import os
import re
import time
import uuid
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric import ec

from tests.integration import postgresql_server
from tests.integration.access_chain import FABIO, HAPROXY, HOST, SIGNING_KEY, Backends, Edge, Headers, Listener
from tests.integration.kong_gateway import ENGINES
from tests.integration.test_haproxy_role import public, token

pytestmark = [
    pytest.mark.skipif(not (HAPROXY and FABIO), reason="there is no haproxy, or FABIO_BIN doesn't name a Fabio"),
    pytest.mark.skipif(not postgresql_server.installed(), reason="there is no PostgreSQL to start"),
    pytest.mark.skipif(os.getuid() != 0, reason="HAProxy needs root to change to its own user"),
]

SECRET = "the secret of tenant 42"
TASK, UNKNOWN_TASK = str(uuid.uuid4()), str(uuid.uuid4())
OWNER = {"tenant_id": 42, "agent_id": "assistant"}
IDENTITY, CONSUMER, DIGEST = "X-Sutazai-Identity", "X-Consumer-Custom-ID", "X-Key-Digest"
CONSUMERS = {
    "owner": {"tenants": [42]},
    "other": {"tenants": [7, "43-99"]},
    "other-login": {"tenants": [8]},
    "narrow": {"routes": ["rest"]},  # all tenants, but none of the endpoints' routes
}
# These consumers also accept JWTs.
ISSUERS = {name: ec.generate_private_key(ec.SECP256R1()) for name in ("owner", "other-login")}


@dataclass(frozen=True)
class Endpoint:
    """A request, and the status and a part of the response that the owner gets."""

    method: str
    template: str
    served: tuple[int, str]
    body: dict | None = None
    query: str = ""
    has_tenant: bool = True

    @property
    def path(self) -> str:
        return self.template.format(task_id=TASK, model="default")

    def send(self, to: Listener, headers: Headers, path: str = "") -> tuple[int, str]:
        # The OpenAI-compatible endpoints take the tenant from this header.
        return to.send(self.method, (path or self.path) + self.query, [*headers, ("X-Tenant-Id", "42")], self.body)


# The chain has no Chroma and no workers. These errors come after the permission check.
NO_MEMORY = (502, "agent memory is not configured")
NO_WORKERS = (501, "erasures need workers")
CHAT = {"model": "default", "messages": [{"role": "user", "content": "Hello"}]}
ENDPOINTS = [
    Endpoint("POST", "/v1/tasks", (200, SECRET), {**OWNER, "task_id": TASK, "prompt": SECRET}),
    Endpoint("GET", "/v1/tasks/{task_id}", (200, SECRET), query="?tenant_id=42"),
    Endpoint("POST", "/v1/chat/completions", (200, "Hello"), CHAT),
    Endpoint("POST", "/v1/chat/completions", (200, "data: [DONE]"), {**CHAT, "stream": True}),
    Endpoint("POST", "/v1/responses", (200, "Hello"), {"input": "Hello"}),
    Endpoint("POST", "/v1/messages", (200, "Hello"), {**CHAT, "max_tokens": 10}),
    Endpoint("POST", "/v1/completions", (200, "Hello"), {"prompt": "Hello"}),
    Endpoint("POST", "/v1/embeddings", (200, '"embedding"'), {"model": "default", "input": "Hello"}),
    Endpoint("POST", "/v1/ollama/api/chat", (200, "Hello"), CHAT),
    Endpoint("POST", "/v1/ollama/api/generate", (200, "Hello"), {"prompt": "Hello"}),
    Endpoint("POST", "/v1/ollama/api/embed", (200, '"embeddings"'), {"input": "Hello"}),
    Endpoint("POST", "/v1/ollama/api/embeddings", (200, '"embedding"'), {"prompt": "Hello"}),
    Endpoint("POST", "/v1/ollama/api/show", (200, '"capabilities"'), {"model": "default"}),
    Endpoint("POST", "/v1/ollama/api/pull", (200, "success"), {"model": "default"}),
    Endpoint("GET", "/v1/ollama/api/tags", (200, '"models"'), has_tenant=False),
    Endpoint("POST", "/v1/memory/passages", NO_MEMORY, {**OWNER, "passages": [{"text": "Hello"}]}),
    Endpoint("POST", "/v1/memory/search", NO_MEMORY, {**OWNER, "prompt": "Hello"}),
    Endpoint("POST", "/v1/memory/forget", NO_MEMORY, OWNER),
    Endpoint("GET", "/v1/history", (200, SECRET), query="?tenant_id=42"),
    Endpoint("GET", "/v1/history/export", (200, SECRET), query="?tenant_id=42"),
    Endpoint("DELETE", "/v1/history", (200, '"deleted":0'), query=f"?tenant_id=42&task_id={UNKNOWN_TASK}"),
    Endpoint("POST", "/v1/erasures", NO_WORKERS, {"tenant_id": 42, "task_id": UNKNOWN_TASK}),
    Endpoint("GET", "/v1/models", (200, '"default"'), has_tenant=False),
    Endpoint("GET", "/v1/models/{model}", (200, '"default"'), has_tenant=False),
    Endpoint("GET", "/v1/openapi.json", (200, '"paths"'), has_tenant=False),
]
TENANT_ENDPOINTS = [endpoint for endpoint in ENDPOINTS if endpoint.has_tenant]
GRPC = {
    "/sutazai.agent.v1.Tasks/Submit": {**OWNER, "task_id": TASK, "prompt": SECRET},
    "/sutazai.agent.v1.Tasks/Get": {"tenant_id": 42, "task_id": TASK},
}


def key_of(consumer: str) -> str:
    return f"{consumer}-{'k' * 32}"


def api_key(consumer: str) -> Headers:
    return [("X-API-Key", key_of(consumer))]


def bearer(credential: str) -> Headers:
    return [("Authorization", f"Bearer {credential}")]


def jwt(consumer: str, **claims: object) -> Headers:
    return bearer(token(ISSUERS[consumer], "ES256", **{"aud": consumer, "sub": "ada", **claims}))


def digest(consumer: str) -> Headers:
    return [(DIGEST, hashlib.sha256(key_of(consumer).encode()).hexdigest())]


def signed(method: str, path: str, tenants: str = "42", key: str = SIGNING_KEY, age_seconds: int = 0) -> str:
    """An identity in the format of docs/lookup/gateway.md."""
    text = f"v1 {int(time.time()) - age_seconds} {uuid.uuid4()} {method} {path} owner {tenants} -"
    return f"{text} {hmac.digest(key.encode(), text.encode(), 'sha256').hex()}"


def invalid_identities(method: str, path: str) -> dict[str, Headers]:
    """What a caller can send without the signing key, even after capturing other requests."""
    values = {
        "empty": "",
        "no signature": signed(method, path).rpartition(" ")[0],
        "wrong key": signed(method, path, key="another-key-" * 4),
        "changed tenants": signed(method, path, "7").replace(" owner 7 ", " owner 42 "),
        "other path": signed(method, "/v1/other"),
        "other method": signed("PATCH", path),
        "expired": signed(method, path, age_seconds=86_400),
    }
    return {
        "none": [],
        "unsigned header": [(CONSUMER, "owner;42")],
        **{name: [(IDENTITY, value)] for name, value in values.items()},
    }


def forged_identities(endpoint: Endpoint) -> dict[str, Headers]:
    """The edge must discard all of them, even the identity with a valid signature."""
    headers = [(IDENTITY, signed(endpoint.method, endpoint.path)), (CONSUMER, "owner;42"), *digest("owner")]
    return {
        **{name: [(name, value)] for name, value in headers},
        "twice": headers * 2,
        "upper case": [(name.upper(), value) for name, value in headers],
        "underscores": [(name.replace("-", "_"), value) for name, value in headers],
    }


def disguised_paths(path: str) -> list[str]:
    """Spellings that a gateway could match with the route /v1, and that a server could take for `path`."""
    rest = path.removeprefix("/v1/")
    prefixes = ("/", "./", "x/../", "x/%2e%2E/", "x%2F..%2F", "x/..;/", "%2F", "x\\..\\")
    paths = [f"/v1/{prefix}{rest}" for prefix in prefixes]
    paths += [f"/v1/%{ord(rest[0]):02x}{rest[1:]}", f"/v1/%25{ord(rest[0]):02x}{rest[1:]}", f"/v1/{rest.title()}"]
    paths += [f"{path}{suffix}" for suffix in ("/", ";x", "%00", "%0A", "%3F", "#x")]
    return paths + [separator.join(path.rsplit("/", 1)) for separator in ("%2F", "%2f", "%252F", "%5C")]


def routing_table(fabio_port: int) -> dict:
    """Each endpoint has a route of its own, and the route `rest` takes the other paths below /v1."""
    consumers = {name: {"name": name, "keys": [key_of(name)], **limits} for name, limits in CONSUMERS.items()}
    for name, key in ISSUERS.items():
        issuer = {"name": "https://login.example.com", "audience": name, "public_keys": [public(key)]}
        consumers[name]["issuer"] = issuer
    paths = sorted({endpoint.template.partition("/{")[0] for endpoint in ENDPOINTS})
    routes = {"rest": "/v1", **{f"endpoint-{number}": path for number, path in enumerate(paths)}}
    return {
        "consumers": list(consumers.values()),
        "upstreams": [{"name": "fabio", "hosts": [{"address": HOST, "port": fabio_port}]}],
        "services": [{"name": "agents", "upstreams": [{"name": "fabio"}], "chunked_requests": True}],
        "routes": [
            *({"name": name, "service": "agents", "path": path} for name, path in routes.items()),
            {"name": "prefixed", "service": "agents", "path": "/api", "strip_path": True},
        ],
    }


@pytest.fixture(scope="module")
def backends(tmp_path_factory) -> Iterator[Backends]:
    """With one task of the owner, in an agent and in the history."""
    with contextlib.ExitStack() as stack:
        backends = Backends(tmp_path_factory.mktemp("backends"), stack)
        row = {"agent_id": "assistant", "prompt": SECRET, "answer": {"status": "done", "output": SECRET}}
        with postgresql_server.connect(backends.database.login()) as connection:
            columns = "id bigserial, agent_id uuid, tenant_id int, data jsonb, created_at timestamp, task_id uuid"
            connection.execute(f"CREATE TABLE agent_data ({columns})")
            insert = "INSERT INTO agent_data (tenant_id, data, created_at, task_id) VALUES (42, %s, now(), %s)"
            connection.execute(insert, (json.dumps(row), TASK))
        status, text = ENDPOINTS[0].send(backends.tasks, [(IDENTITY, signed("POST", "/v1/tasks"))])
        assert status == 200, text
        yield backends


@pytest.fixture(scope="module", params=ENGINES)
def edge(request, tmp_path_factory, backends) -> Iterator[Edge]:
    with contextlib.ExitStack() as stack:
        table, fabio = routing_table(backends.fabio.port), [{"fabio_port": backends.fabio.port}]
        yield Edge(tmp_path_factory.mktemp(request.param), stack, request.param, table, fabio=fabio)


Responses = dict[str, tuple[int, str]]


def assert_refused(endpoints: list[Endpoint], statuses: Collection[int], send: Callable[[Endpoint], Responses]) -> None:
    wrong = [
        f"{endpoint.method} {endpoint.template}, {variant}: {status} {text[:200]}"
        for endpoint in endpoints
        for variant, (status, text) in send(endpoint).items()
        if status not in statuses or SECRET in text
    ]
    assert not wrong, "\n".join(wrong)


def assert_served(send: Callable[[Endpoint], tuple[int, str]]) -> None:
    responses = [(endpoint, *send(endpoint)) for endpoint in ENDPOINTS]
    wrong = [
        f"{endpoint.method} {endpoint.template}: {status} {text[:200]}"
        for endpoint, status, text in responses
        if status != endpoint.served[0] or endpoint.served[1] not in text
    ]
    assert not wrong, "\n".join(wrong)


def send_each(endpoint: Endpoint, to: Listener, variants: dict[str, Headers], credential: Headers = ()) -> Responses:
    return {name: endpoint.send(to, [*credential, *headers]) for name, headers in variants.items()}


def test_the_matrix_has_every_endpoint(backends):
    path = "/v1/openapi.json"
    # The OpenAPI description omits Ollama's routes. The runtime's tests compare this page with the agent.
    page = (Path(__file__).resolve().parents[2] / "docs/lookup/api.md").read_text(encoding="utf-8")
    offered = {("GET", path), *re.findall(r"^\| `([A-Z]+) (/v1/ollama/\S+)` \|", page, re.M)}
    for agent in (backends.tasks, backends.history):
        paths = json.loads(agent.send("GET", path, [(IDENTITY, signed("GET", path))])[1])["paths"]
        offered |= {(method.upper(), template) for template, methods in paths.items() for method in methods}
    assert offered == {(endpoint.method, endpoint.template) for endpoint in ENDPOINTS}
    assert set(backends.grpc.methods) == set(GRPC)


def test_the_owner_is_served_with_a_key_or_a_jwt(edge):
    for credential in (api_key("owner"), bearer(key_of("owner")), jwt("owner")):
        assert_served(lambda endpoint, credential=credential: endpoint.send(edge.balancer, credential))


def test_other_consumers_are_served_within_their_permissions(edge):
    for credential, tenant in ((api_key("other"), 43), (jwt("other-login"), 8)):
        assert edge.balancer.send("GET", f"/v1/history?tenant_id={tenant}", credential) == (200, '{"tasks":[]}')
    status, text = edge.balancer.send("GET", "/v1/nothing", api_key("narrow"))
    assert (status, json.loads(text)["detail"]) == (404, "GET /v1/nothing: Not Found")


def test_a_missing_or_invalid_credential_is_refused(edge):
    variants = {
        "none": [],
        "unknown key": api_key("unknown"),
        "digest as key": bearer(digest("owner")[0][1]),
        "expired JWT": jwt("owner", exp=int(time.time()) - 600),
        "JWT of another issuer": jwt("other-login", aud="owner"),
    }
    assert_refused(ENDPOINTS, {401}, lambda endpoint: send_each(endpoint, edge.balancer, variants))


def test_another_tenant_is_refused(edge):
    variants = {"key": api_key("other"), "JWT": jwt("other-login")}
    assert_refused(TENANT_ENDPOINTS, {403}, lambda endpoint: send_each(endpoint, edge.balancer, variants))


def test_another_tenants_task_looks_like_an_unknown_one(edge):
    for credential in (api_key("other"), jwt("other-login")):
        for headers in ([], [("Connection", CONSUMER)]):
            known, unknown = (
                edge.balancer.send("GET", f"/v1/tasks/{task}", [*credential, *headers]) for task in (TASK, UNKNOWN_TASK)
            )
            assert (known[0], known[1].replace(TASK, UNKNOWN_TASK)) == unknown
            assert json.loads(known[1])["status"] == "pending"


def test_a_forged_identity_has_no_effect(edge):
    def send_with(credential: Headers) -> Callable[[Endpoint], Responses]:
        return lambda endpoint: send_each(endpoint, edge.balancer, forged_identities(endpoint), credential)

    assert_refused(ENDPOINTS, {401}, send_with([]))
    assert_refused(TENANT_ENDPOINTS, {403}, send_with(api_key("other")))


def test_the_connection_header_cannot_remove_an_identity(edge):
    """A proxy removes the headers that Connection names. Kong does so after it has set its own."""
    names = (IDENTITY, CONSUMER, DIGEST, "X-Edge-Request-Id")
    together = [("Connection", "keep-alive"), ("Connection", ", ".join(("upgrade", *names)).lower())]
    variants = {**{name: [("Connection", name)] for name in names}, "together": together}
    for credential in (api_key("other"), jwt("other-login")):
        assert_refused(
            TENANT_ENDPOINTS,
            {403},
            lambda endpoint, credential=credential: send_each(endpoint, edge.balancer, variants, credential),
        )
    assert_served(lambda endpoint: endpoint.send(edge.balancer, [*api_key("owner"), *together]))


def test_no_spelling_of_a_path_bypasses_a_consumers_routes(edge):
    def send(endpoint: Endpoint) -> Responses:
        return {path: endpoint.send(edge.balancer, api_key("narrow"), path) for path in disguised_paths(endpoint.path)}

    assert_refused(ENDPOINTS, {403}, lambda endpoint: {"plain": endpoint.send(edge.balancer, api_key("narrow"))})
    assert_refused(ENDPOINTS, {400, 403, 404}, send)


def test_a_route_that_strips_its_path_has_the_same_rules(edge):
    def send(endpoint: Endpoint, consumer: str) -> tuple[int, str]:
        return endpoint.send(edge.balancer, api_key(consumer), f"/api{endpoint.path}")

    assert_served(lambda endpoint: send(endpoint, "owner"))
    assert_refused(
        TENANT_ENDPOINTS, {403}, lambda endpoint: {each: send(endpoint, each) for each in ("other", "narrow")}
    )


def test_a_digest_sent_straight_to_the_gateway_is_refused(edge):
    def send(endpoint: Endpoint) -> Responses:
        variants = {**invalid_identities(endpoint.method, endpoint.path), "Connection": [("Connection", CONSUMER)]}
        return send_each(endpoint, edge.gateway, variants, digest("owner"))

    assert_refused(ENDPOINTS, {401}, send)
    # The gateway accepts the digest, so it is the missing signature that protects the data.
    assert_served(
        lambda endpoint: endpoint.send(
            edge.gateway, [*digest("owner"), (IDENTITY, signed(endpoint.method, endpoint.path))]
        )
    )


@pytest.mark.parametrize("target", ["fabio", "agent"])
def test_a_request_behind_the_gateway_needs_a_signed_identity(backends, target):
    def listener(endpoint: Endpoint) -> Listener:
        return backends.fabio if target == "fabio" else backends.agent_for(endpoint.path)

    def send_invalid(endpoint: Endpoint) -> Responses:
        variants = {**invalid_identities(endpoint.method, endpoint.path), "key": api_key("owner")}
        return send_each(endpoint, listener(endpoint), variants)

    def send_signed(endpoint: Endpoint, tenants: str) -> tuple[int, str]:
        identity = signed(endpoint.method, endpoint.path, tenants)
        return endpoint.send(listener(endpoint), [(IDENTITY, identity), (CONSUMER, "owner;42")])

    assert_refused(ENDPOINTS, {401}, send_invalid)
    assert_refused(TENANT_ENDPOINTS, {403}, lambda endpoint: {"other tenant": send_signed(endpoint, "7")})
    assert_served(lambda endpoint: send_signed(endpoint, "42"))


@pytest.mark.parametrize("path", GRPC)
def test_a_grpc_call_needs_a_signed_identity(backends, path):
    def call(headers: Headers) -> tuple[str, bool]:
        status, text = backends.grpc.call(path, GRPC[path], headers)
        return status, SECRET in text

    variants = {**invalid_identities("POST", path), "key": api_key("owner"), "digest": digest("owner")}
    refusals = {name: call(headers) for name, headers in variants.items()}
    assert refusals == dict.fromkeys(variants, ("UNAUTHENTICATED", False))
    assert call([(IDENTITY, signed("POST", path, "7")), (CONSUMER, "owner;42")]) == ("PERMISSION_DENIED", False)
    assert call([(IDENTITY, signed("POST", path))]) == ("OK", True)
