"""What the role consul_service writes for an agent."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.consul.services import problems, supported

CHECK = {"name": "Redis answers", "tcp": "127.0.0.1:6379", "interval": "5s"}
TLS = {"tcp_use_tls": True, "tls_skip_verify": True}


@pytest.mark.parametrize(
    ("release", "kept"), [("1.14", {}), ("1.16.1", {}), ("1.16.2", TLS), ("1.20.6", TLS), ("", TLS)]
)
def test_a_check_has_only_what_the_agents_release_knows(release, kept):
    """An agent refuses its whole configuration for one key that it doesn't know."""
    http = {"name": "Over HTTP", "http": "https://127.0.0.1/health", "tls_skip_verify": True}
    assert supported({**CHECK, **TLS}, release) == {**CHECK, **kept}
    assert supported(http, release) == http


@pytest.mark.parametrize(
    ("name", "service_id", "message"), [("Web", "a", "DNS label"), ("a", "../a", "invalid"), ("a", "web", "twice")]
)
def test_each_service_of_a_list_is_validated(name, service_id, message):
    (problem,) = problems([{"name": "web", "id": "web"}, {"name": name, "id": service_id}])
    assert message in problem
