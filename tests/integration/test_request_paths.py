"""Paths through the real HAProxy, Envoy and relay, with a hop between them that decodes paths as Fabio 1.7.3 does."""

from __future__ import annotations

import contextlib
import random
import re
import ssl
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote, unquote

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.gateway import applications, kong

from tests.integration.access_chain import HOST, Edge, Listener, running
from tests.integration.decoding_proxy import decoding_proxy, normalized, response, serve, service
from tests.integration.envoy_gateway import BINARY as ENVOY
from tests.integration.ports import free_ports
from tests.integration.test_application_requests import APPLICATIONS, KEY, route
from tests.integration.test_fabio_role import HAPROXY
from tests.integration.waiting import eventually
from tests.unit.roles.rendering import ROLES, Role

pytestmark = pytest.mark.skipif(not (ENVOY and HAPROXY), reason="needs ENVOY_BIN and haproxy")

VALID, WRONG = [("X-API-Key", KEY)], [("X-API-Key", "wrong")]
FORGED = [("X-Sutazai-Route", "/apps/shop/api"), ("X-Sutazai-Path", "/admin")]
PREFIXES = {"open": "/apps/shop/open", "api": "/apps/shop/api", "agents": "/v1"}
NAMES = ["report#1", "a%20b", "why?", "100%", "a b", "ä€", "a+b", "a,b", "x;y=1", "v1.2", "~me", "a@b:c", '"[{|}]"']
ESCAPES = ["..", "../api", "../open", "../../../v1", "../apps/shop/api", "../health", "admin", ".", "..;", "..\\", "\n"]
CLIENTS = 8
#: The service, the spelling of its prefix, the rest of the path, and whether the path is ordinary.
Case = tuple[str, str, str, bool]


@dataclass
class Chain:
    edge: Edge
    #: The stand-in's routes, which a test can change.
    routes: dict[str, int]
    kong: dict[str, Any]


def routing_table(fabio_port: int, files_port: int) -> dict[str, Any]:
    ports = {"fabio": fabio_port, "files": files_port}
    return {
        "consumers": [{"name": "buyer", "keys": [KEY], "routes": ["agents", "app-shop", "files", "upload"]}],
        "upstreams": [{"name": name, "hosts": [{"address": HOST, "port": port}]} for name, port in ports.items()],
        "services": [{"name": name, "upstreams": [{"name": name}]} for name in ports],
        "routes": [
            {"name": "agents", "service": "fabio", "path": "/v1"},
            {"name": "admin", "service": "fabio", "path": "/v1/admin"},
            {"name": "files", "service": "files"},
            {"name": "upload", "service": "files", "path": "/v1", "hosts": ["*.example.org"], "methods": ["PUT"]},
        ],
    }


@pytest.fixture(scope="module")
def chain(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Chain]:
    directory = tmp_path_factory.mktemp("paths")
    with contextlib.ExitStack() as stack:
        consul_port, relay_port = free_ports(2)
        instances = "\n".join(route(name, service(stack, name)) for name in ("api", "open"))
        role = Role(
            "fabio",
            {"inventory_hostname": "fabio-1", "platform_address": HOST},
            applications=APPLICATIONS,
            fabio_ui_port=serve(stack, lambda _target, _head: response(instances)),
            fabio_consul_port=consul_port,
            fabio_consul_servers=[],
            fabio_relay_port=relay_port,
            fabio_connect_timeout_seconds=30,
            __fabio_relay_script_file=str(ROLES / "fabio/files/applications.lua"),
        )
        (directory / "relay.cfg").write_text(role.value("__fabio_consul_settings"))
        stack.enter_context(running(directory / "relay.log", [HAPROXY, "-f", directory / "relay.cfg"]))
        others = {"/v1": "agents", "/v1/admin/": "admin", "/health": "health"}
        routes = {"/apps/shop/": relay_port, **{path: service(stack, name) for path, name in others.items()}}
        port = decoding_proxy(stack, routes)
        table = routing_table(port, service(stack, "files"))
        fabio = [{"platform_address": HOST, "fabio_port": port, "fabio_tls_enabled": False}]
        edge = Edge(directory, stack, "envoy", table, APPLICATIONS, fabio)
        eventually(lambda: edge.balancer.send("POST", "/apps/shop/open/")[0] == 200)
        yield Chain(edge, routes, kong.render(applications.read(table, APPLICATIONS, fabio)))


def send(to: Listener, method: str, target: str, headers: list[tuple[str, str]]) -> tuple[int, str]:
    """On an overloaded machine, connections and health checks time out. An error that the path causes persists, and fails the test."""

    def attempt() -> tuple[int, str]:
        status, text = to.send(method, target, headers)
        assert status < 500, (target, text)
        return status, text

    return eventually(attempt, 90)


def encoded(text: str, chance: random.Random) -> str:
    """One valid encoding. Escapes have either case, and some of them are not necessary."""
    share = chance.choice((0, 0.3, 1))
    return "".join(
        chance.choice(("%{:02x}", "%{:02X}")).format(byte)
        if byte != ord("/") and chance.random() < share
        else quote(bytes([byte]), "/+,=@:")
        for byte in text.encode()
    )


def seeded_paths(count: int) -> list[Case]:
    chance = random.Random(1)
    cases: dict[str, Case] = {}
    while len(cases) < count:
        name, ordinary = chance.choice(list(PREFIXES)), chance.random() < 0.4
        segments = [chance.choice(NAMES if ordinary else ESCAPES), *chance.choices(NAMES, k=chance.randrange(3))]
        rest = "/" + "/".join(segments) + chance.choice(("", "/"))
        for _ in range(1 if ordinary else chance.choice((1, 2, 2, 3))):
            rest = encoded(rest, chance)
            if not ordinary and chance.random() < 0.1:
                rest = "/" + rest[1:].replace("/", "%2F")
        prefix = encoded(PREFIXES[name], chance)
        cases[prefix + rest] = (name, prefix, rest, ordinary)
    return list(cases.values())


def test_the_stand_in_changes_paths_as_fabio_does() -> None:
    paths = {"/a/%252e%252e/b/": "/b/", "/report%231": "/report", "/a%2520b": "/a b", "/100%25": "/100%"}
    assert {path: normalized(path) for path in paths} == paths


def check_paths(client: Listener, cases: list[Case]) -> Counter[tuple[str, int]]:
    counts: Counter[tuple[str, int]] = Counter()
    for name, prefix, rest, ordinary in cases:
        target = f"{prefix}{rest}?q=%23"
        status, text = send(client, "POST", target, WRONG if name == "open" else VALID)
        counts[name, status] += 1
        if status != 200:
            assert status in (400, 403), (target, text)
            assert not ordinary or (name == "agents" and re.search("[?#]|%20", unquote(rest))), target
        elif name == "agents":  # no relay restores the spelling, and the agents read only the decoded path
            assert unquote(text) == f"agents {unquote(target)}", target
        else:
            assert text == f"{name} {rest}?q=%23", target
    return counts


def test_none_of_10000_encodings_reaches_another_service_or_is_changed(chain: Chain) -> None:
    cases, tls = seeded_paths(10_000), ssl.create_default_context(cafile=chain.edge.directory / "ca.crt")
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(CLIENTS) as pool:
        clients = [Listener(chain.edge.balancer.port, stack, tls) for _ in range(CLIENTS)]
        counts = sum(pool.map(check_paths, clients, (cases[first::CLIENTS] for first in range(CLIENTS))), Counter())
    print("requests by service and status:", sorted(counts.items()))


def test_a_client_cannot_name_the_service_or_the_path_in_headers(chain: Chain) -> None:
    for headers in (FORGED, FORGED * 2, [("Connection", "X-Sutazai-Route, X-Sutazai-Path")]):
        assert send(chain.edge.balancer, "POST", "/apps/shop/open/a%23", headers) == (200, "open /a%23")
    assert send(chain.edge.balancer, "POST", "/apps/shop/", [*VALID, *FORGED])[0] == 404
    assert send(chain.edge.balancer, "POST", "/apps/shop/%2561pi/", VALID)[0] == 400


def test_a_load_balancer_without_the_headers_is_served_and_cannot_pass_on_a_forged_route(chain: Chain) -> None:
    assert send(chain.edge.gateway, "POST", "/apps/shop/open/a%20b", []) == (200, "open /a%20b")
    assert send(chain.edge.gateway, "POST", "/apps/shop/open/", FORGED)[0] == 403


@pytest.mark.parametrize("name", ["api", "open"])
@pytest.mark.parametrize(("rest", "forwarded"), [("/a%20b", "/a%20b"), ("", "/"), ("/a%23", "")])
def test_the_forwarded_path_suits_kong_and_a_relay_that_ignores_the_headers(
    chain: Chain, monkeypatch: pytest.MonkeyPatch, name: str, rest: str, forwarded: str
) -> None:
    monkeypatch.setitem(chain.routes, "/apps/shop/", chain.routes["/v1"])
    path = send(chain.edge.balancer, "POST", PREFIXES[name] + rest, VALID)[1].split()[1]
    assert path == PREFIXES[name] + forwarded
    routes = [each for entry in chain.kong["services"] for each in entry["routes"] if "POST" in each.get("methods", ())]
    matching = [each for each in routes if re.match(each["paths"][0].removeprefix("~"), path)]
    chosen = max(matching, key=lambda each: each["regex_priority"])
    assert chosen["name"].startswith("own-shop" if name == "open" else "app-shop")


@pytest.mark.parametrize(
    ("method", "host", "prefix", "status"),
    [
        ("PUT", "edge.example", "/v10", 200),
        ("PUT", "Files.example.org:443", "/v1", 200),
        ("POST", "files.example.org", "/v1", 400),
        ("PUT", "files.example.org.test", "/v1", 400),
    ],
)
def test_only_a_route_to_fabio_rejects_an_unstable_path(
    chain: Chain, method: str, host: str, prefix: str, status: int
) -> None:
    result = send(chain.edge.balancer, method, f"{prefix}/a%231", [*VALID, ("Host", host)])
    assert (result[0], result[1] == f"files {prefix}/a%231") == (status, status == 200)


def test_the_longest_path_fits_next_to_large_headers(chain: Chain) -> None:
    for rest in ("/" + "a" * 2030, "/%23" + "a" * 2030):
        headers = [*VALID, ("Cookie", "c" * 12_900)]
        assert send(chain.edge.balancer, "POST", f"/apps/shop/api{rest}", headers) == (200, f"api {rest}")
