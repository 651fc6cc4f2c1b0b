"""Which hosts and paths the guard of the role ollama admits."""

from __future__ import annotations

import pytest

from tests.unit.roles.rendering import Role


@pytest.mark.parametrize("applications", [[], [{"name": "shop"}]])
def test_only_applications_add_the_swarm_managers_and_the_read_only_paths(applications):
    rules = Role("ollama", {"applications": applications}).value("__ollama_rules")
    guard = Role(
        "guard",
        {"platform_address": "127.0.0.1", "inventory_hostname": "model-1", "groups": {"swarm_managers": ["manager-1"]}},
        guard_name="ollama",
        guard_port=11435,
        guard_rules=rules,
    )
    text = guard.expression("{{ lookup('sutazai.platform.template', 'guard.cfg.j2') }}")
    for added in ("-m str manager-1", "{ path / }", "{ path_beg /api/show }", "{ path_beg /v1/models }"):
        assert (added in text) == bool(applications)
    assert "{ path_beg / }" not in text
