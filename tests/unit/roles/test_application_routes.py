"""How the variable `applications` reaches the registrar, the gateways, Prometheus and the autoscaler."""

from __future__ import annotations

import runpy
from typing import Any

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.applications.routes import service_labels
from ansible_collections.sutazai.platform.plugins.module_utils.gateway import applications, kong, routes

from tests.unit.plugins.module_utils.gateway.test_gateway_routes import sound
from tests.unit.roles.rendering import ROLES, Role
from tests.unit.roles.test_autoscaler_role import INVENTORY

METRIC = {"type": "queue_length", "target": 100, "scale_up_threshold": 200, "scale_down_threshold": 50}
RULE = {"min_replicas": 2, "max_replicas": 5, "metrics": [METRIC]}
SHOP = {"name": "shop", "routes": {"open": {"authentication": "own"}, "admin": False}, "scaling": {"worker": RULE}}
ABSENT = {**SHOP, "name": "old", "state": "absent"}
FABIO = [{"platform_address": "10.20.0.11"}]


def test_a_port_gets_a_tcp_check_and_a_prefix_that_ends_with_a_slash() -> None:
    labels = service_labels("shop", "api", [8080, 9090], None, None)
    assert labels.container["sutazai.tags"] == "urlprefix-/apps/shop/api/ strip=/apps/shop/api"
    assert (labels.container["sutazai.check"], labels.container["sutazai.port"]) == ("tcp", "8080")
    assert service_labels("shop", "api", [], {"port": 80, "check_path": "/"}, None).container["sutazai.check"] == "http"


def test_a_service_without_a_route_publishes_nothing_and_can_be_scaled() -> None:
    labels = service_labels("shop", "api", [8080], False, RULE)
    assert (labels.container, labels.ports, labels.route) == ({}, [], "")
    assert labels.service["swarm.autoscaler.maximum"] == "5"


@pytest.mark.parametrize(
    ("route", "scaling", "message"),
    [
        (True, None, "Set routes.api.port"),
        ({"port": True}, None, "routes.api.port is True"),
        ({"prot": 80}, None, "routes.api.prot is not"),
        ({"authentication": "none"}, None, "Use key, login or own"),
        ({"authentication": "login"}, None, "Set routes.api.hosts"),
        ({"certificate": "acme", "hosts": []}, None, "Set routes.api.hosts"),
        ({"certificate": True}, None, "Use platform, acme or own"),
        ({"hosts": "a.example"}, None, "Use a list"),
        *(({"hosts": [name]}, None, "DNS names") for name in ("*.a.b", "a.b\n", "10.0.0.1", "a", "server.dc1.consul")),
        ({"hosts": ["a.example"], "strip_prefix": False}, None, "Remove strip_prefix or hosts"),
        ({"affinity": "cookie"}, None, "Use true or false"),
        ({"body_maximum_bytes": "10M"}, None, "number of bytes"),
        ({"check_path": "health"}, None, "Start with a slash"),
        (None, {**RULE, "min_replicas": 9}, "scaling.api.min_replicas"),
    ],
)
def test_invalid_settings_are_rejected(route: Any, scaling: Any, message: str) -> None:
    with pytest.raises(ValueError, match=message):
        service_labels("shop", "api", [], route, scaling)


def test_the_table_is_unchanged_without_applications() -> None:
    assert applications.read(sound(), [ABSENT]) == applications.read(sound()) == routes.read(sound())


def test_a_conflicting_path_and_missing_fabio_hosts_are_rejected() -> None:
    table = sound()
    with pytest.raises(routes.WrongTable, match="group fabio"):
        applications.read(table, [SHOP])
    table["routes"][0]["path"] = "/apps/shop/open/x"
    with pytest.raises(routes.WrongTable, match="belongs to the application shop"):
        applications.read(table, [SHOP], FABIO)


@pytest.mark.parametrize(
    ("services", "route", "message"),
    [
        ({"a": {}, "b": {}}, {}, "is already in"),
        ({"a": {"authentication": "login"}}, {}, "no consumers"),
        ({"a": {}}, {"hosts": ["shop.example.org"]}, "also matches the route"),
        ({"a": {}}, {"hosts": ["*.example.org"], "path": "/"}, "also matches the route"),
    ],
)
def test_a_host_name_has_one_meaning_and_a_login_needs_consumers(services: Any, route: Any, message: str) -> None:
    table = sound()
    table["routes"][0].update(route)
    named = {name: {"hosts": ["shop.example.org"], **settings} for name, settings in services.items()}
    with pytest.raises(routes.WrongTable, match=message):
        applications.read(table, [{"name": "shop", "routes": named}], FABIO)


def test_kong_requires_a_key_on_every_route_but_those_with_their_own_authentication() -> None:
    table = {**sound(), "consumers": [{"name": "billing", "keys": ["k" * 32], "tenants": [1]}]}
    rendered = kong.render(applications.read(table, [SHOP], FABIO))
    assert "key-auth" not in [plugin["name"] for plugin in rendered["plugins"]]
    for route in (route for service in rendered["services"] for route in service["routes"]):
        plugins = {plugin["name"] for plugin in route.get("plugins", [])}
        assert ("key-auth" in plugins) == ("/apps/shop/open" not in route["paths"][0])
        assert ("acl" in plugins) == route["name"].partition(".")[0].endswith("app-shop")


@pytest.mark.parametrize("listed", [[], [SHOP]])
def test_the_registrar_may_register_the_prefix_only_with_applications(listed: list[dict[str, Any]]) -> None:
    policy = Role("registrar", INVENTORY, applications=listed).value("__registrar_policy")
    assert ('service_prefix "app-"' in policy["rules"]) == bool(listed)


def test_an_instance_on_a_failed_host_is_not_counted_as_healthy() -> None:
    count = runpy.run_path(str(ROLES / "prometheus/files/consul_targets.py"))["healthy_instances"]
    checks = [
        ("down", "", "", "critical"),
        ("down", "a1", "app-shop-api", "passing"),
        ("up", "a2", "app-shop-api", "critical"),
        ("up", "b1", "app-blog-api", "passing"),
        ("up", "c1", "ai-agent", "passing"),
    ]
    text = count([dict(zip(("Node", "ServiceID", "ServiceName", "Status"), check, strict=True)) for check in checks])
    assert [line.partition("=")[2] for line in text.splitlines()[2:]] == ['"app-blog-api"} 1', '"app-shop-api"} 0']
