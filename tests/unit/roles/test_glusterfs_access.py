"""Which hosts may mount the replicated volumes."""

from tests.unit.roles.rendering import Role


def test_a_leaving_node_keeps_its_access_for_the_drain():
    groups = {
        "volumes": ["brick"],
        "agents": ["node"],
        "agents_removed": ["leaving-agent"],
        "swarm_managers_removed": ["leaving-manager"],
        "redis_removed": ["other"],
    }
    allowed = Role("glusterfs", {"groups": groups}).value("__glusterfs_common_names")
    assert allowed == ["brick", "leaving-agent", "leaving-manager", "node"]
