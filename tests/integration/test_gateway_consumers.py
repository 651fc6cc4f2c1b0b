"""Who may call, with a real Envoy: keys, routes, a key that is exchanged while clients are connected."""

from __future__ import annotations

import copy
import hashlib

import pytest

from tests.integration.envoy_gateway import BINARY, Backend, Gateway
from tests.integration.test_gateway_envoy import table

pytestmark = pytest.mark.skipif(not BINARY, reason="there is no Envoy: set ENVOY_BIN")

OLD, NEW, OTHER = "old" * 12, "new" * 12, "other" * 8


def digest(key):
    """As the load balancers send it."""
    return {"X_Key_Digest": hashlib.sha256(key.encode()).hexdigest()}


@pytest.fixture
def gateway(tmp_path):
    gateway, backend = Gateway(tmp_path), Backend("one")
    wanted = table(pool=[backend])
    wanted["routes"].append({"name": "admin", "service": "web", "path": "/admin"})
    wanted["consumers"] = [
        {"name": "billing", "keys": [OLD], "tenants": [42, "100-199"], "routes": ["all"]},
        {"name": "portal", "keys": [OTHER]},
    ]
    gateway.apply(wanted)
    gateway.start()
    yield gateway, wanted
    gateway.stop()
    backend.stop()


def test_who_has_no_key_a_wrong_one_or_may_not_go_there_is_refused(gateway):
    running, _ = gateway
    assert running.request("GET", "/v1/x")[0] == 401
    assert running.request("GET", "/v1/x", **digest("x" * 32))[0] == 401
    # The key itself is none: the load balancers send its digest.
    assert running.request("GET", "/v1/x", X_Key_Digest=OLD)[0] == 401
    assert running.request("GET", "/admin", **digest(OLD))[0] == 403
    assert running.request("GET", "/admin", **digest(OTHER))[0] == 200


def test_the_service_hears_who_it_is_and_not_the_key(gateway):
    running, _ = gateway
    status, _, seen = running.request("GET", "/v1/x", **digest(OLD))
    assert (status, seen["x-consumer-custom-id"], seen["x-key-digest"]) == (200, "billing;42,100-199", None)


def test_a_key_is_exchanged_with_both_valid_for_a_while(gateway):
    running, wanted = gateway
    for keys, good in (([OLD, NEW], {OLD, NEW}), ([NEW], {NEW})):
        changed = copy.deepcopy(wanted)
        changed["consumers"][0]["keys"] = keys
        running.apply(changed)
        assert {key for key in (OLD, NEW) if running.request("GET", "/v1/x", **digest(key))[0] == 200} == good
    assert OLD not in running.log() and digest(OLD)["X_Key_Digest"] not in running.log()


def test_application_routes_check_keys_and_repeat_only_reads(tmp_path):
    running, fabio = Gateway(tmp_path), Backend("fabio")
    fabio.health_status = 200
    running.applications = [{"name": "shop", "routes": {"open": {"authentication": "own"}}}, {"name": "blog"}]
    running.fabio = [{"platform_address": "127.0.0.1", "fabio_port": fabio.port, "fabio_tls_enabled": False}]
    wanted = table(pool=[fabio])
    wanted["consumers"] = [
        {"name": "billing", "keys": [OLD], "tenants": [42]},
        {"name": "buyer", "keys": [NEW], "routes": ["app-shop"]},
    ]
    running.apply(wanted)
    try:
        running.start()
        for method in ("GET", "POST"):
            assert running.request(method, "/apps/shop/open/x")[0] == 200
            assert running.request(method, "/apps/shop/open-admin/x")[0] == 401
            assert running.request(method, "/apps/shop/api/x", **digest(NEW))[0] == 200
            assert running.request(method, "/apps/blog/api/x", **digest(NEW))[0] == 403
            assert running.request(method, "/apps/shop/api/x", **digest(OLD))[0] == 403
            assert running.request(method, "/v1/x", **digest(OLD))[0] == 200
        fabio.status = 502
        assert running.request("POST", "/apps/shop/open/write")[0] == 502
        running.request("GET", "/apps/shop/open/read")
        assert fabio.asked.count("/apps/shop/open/write") == 1 < fabio.asked.count("/apps/shop/open/read")
    finally:
        running.stop()
        fabio.stop()
