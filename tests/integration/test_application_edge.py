"""The check of the applications' routes, against the real HAProxy and Envoy."""

from __future__ import annotations

import contextlib
import re
import sys

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.filter.application_paths import application_paths
from ansible_collections.sutazai.platform.plugins.modules.application_edge_info import excess

from tests.integration.access_chain import HOST, Edge
from tests.integration.modules import ROOT, run_ansible
from tests.integration.ports import free_ports
from tests.integration.test_application_requests import APPLICATIONS, ENVOY, HAPROXY, KEY, ROUTES

pytestmark = pytest.mark.skipif(not (ENVOY and HAPROXY), reason="needs ENVOY_BIN and haproxy")
LOGIN = {"authentication": "login", "hosts": ["open.example"]}


@pytest.fixture(scope="module")
def edge(tmp_path_factory):
    table = {
        "consumers": [{"name": "buyer", "keys": [KEY]}],
        "upstreams": [{"name": "fabio", "hosts": [{"address": HOST, "port": free_ports(1)[0]}]}],
        "services": [{"name": "agents", "upstreams": [{"name": "fabio"}]}],
        "routes": [{"name": "agents", "service": "agents", "path": "/api"}],
    }
    with contextlib.ExitStack() as stack:
        fabio = [{"platform_address": HOST, "fabio_port": free_ports(1)[0], "fabio_tls_enabled": False}]
        yield Edge(tmp_path_factory.mktemp("edge"), stack, "envoy", table, APPLICATIONS, fabio).directory


@pytest.mark.parametrize(
    ("routes", "loaded", "expected"),
    [
        ({"ui": {**ROUTES["ui"], "authentication": "own"}, "new": {"hosts": ["new.example"]}}, "", []),
        ({"ui": {"hosts": ["ui.example"]}}, "", ["HAProxy accepts a browser's login for /apps/shop/ui/"]),
        ({"api": False}, "", ["HAProxy serves /apps/shop/api/ as api.example"]),
        ({}, "another version", ["HAProxy has not loaded its configuration file"]),
    ],
)
def test_only_more_access_than_the_inventory_gives_is_reported(edge, routes, loaded, expected):
    paths = application_paths([{"name": "shop", "routes": ROUTES | routes}])
    assert list(excess("haproxy", (edge / "haproxy.cfg").read_text(), loaded, paths, True)) == expected


@pytest.mark.parametrize(
    ("route", "down", "expected"),
    [
        (ROUTES["open"], [], []),
        (LOGIN, [], ["HAProxy serves /apps/shop/open/ without a key; the gateway serves a service of shop without"]),
        (LOGIN, ["edge"], ["nothing keeps edge from serving old routes"]),
    ],
)
def test_the_playbook_asks_the_edge_outside_the_limit(edge, tmp_path, route, down, expected):
    text = (ROOT / "playbooks/parts/applications/check_routes.yml").read_text().replace("become: true", "")
    # Only the running Envoy can show its routes, because the play gets an empty file.
    (tmp_path / "play.yml").write_text(
        text.replace("/etc/haproxy", str(edge)).replace("/etc/envoy-gateway/xds", str(tmp_path))
    )
    (tmp_path / "rds.json").touch()
    variables = {
        "ansible_connection": "local",
        "ansible_python_interpreter": sys.executable,
        "gateway_engine": "envoy_gateway",
    }
    variables |= {
        "applications": [{"name": "shop", "routes": ROUTES | {"open": route}}],
        "gateway_routes": {"consumers": [{"name": "buyer"}]},
        "haproxy_status_port": re.findall(
            r"(?s)bind 127.0.0.1:(\d+)(?=.*/configuration)", (edge / "haproxy.cfg").read_text()
        )[-1],
        "envoy_gateway_admin_port": yaml.safe_load((edge / "bootstrap.json").read_text())["admin"]["address"][
            "socket_address"
        ]["port_value"],
    }
    groups = {"load_balancers": ["edge"], "gateways": ["edge"], "consul_servers": ["a"], "platform_down": down}
    hosts = {name: {"hosts": dict.fromkeys(each)} for name, each in groups.items() if each}
    (tmp_path / "hosts.yml").write_text(yaml.dump({**hosts, "all": {"vars": variables}}))
    options = (
        f"-i{tmp_path}/hosts.yml",
        "--limit=a",
        "--tags=base",
        f"-e__edge_fence_api=http://{HOST}:{free_ports(1)[0]}",
    )
    done = run_ansible("ansible-playbook", f"{tmp_path}/play.yml", *options, "-e__routes_of=shop")
    assert bool(done.returncode) == bool(expected) and all(each in done.stdout for each in expected), done.stdout
