"""Deployments while the run skips the node b, against a simulated Swarm."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, deployment, prepared
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Cluster, ServiceError
from ansible_collections.sutazai.platform.plugins.modules.application_services_info import report

from tests.unit.plugins.module_utils.swarm.test_application_deployment import service, swarm  # noqa: F401 a fixture

A, B = "10.0.0.1", "10.0.0.2"


def shop(api="good", files="good"):
    return service("api", ["files"], image=api), service("files", volumes=["shop_data"], image=files)


@pytest.fixture
def cluster(swarm):  # noqa: F811 the imported fixture
    """The local volume is on b, which has more memory."""
    assert swarm.deploy(*shop(), nodes=[A, B])["pinned"] == {"shop_data": "b"}
    swarm.nodes[1]["Status"]["State"] = "down"
    swarm.tasks = [task for task in swarm.tasks if task["ServiceID"] != "shop_files"]
    return swarm


def deploy_without_b(cluster, *services, others=()):
    run = deployment.Deployment(Cluster(cluster), "shop", 60, False, (warnings := []).append, down=[B])
    links = {each["swarm"]["name"]: {} for each in others}
    run.apply(application.planned("shop", services, True, others), [A], deployment.Context(links))
    return run.result, " ".join(warnings)


def prepared_nodes(cluster):
    return [node["ID"] for node in cluster.nodes if prepared.label("shop") in node["Spec"]["Labels"]]


def test_a_release_leaves_out_the_node_and_its_services_until_it_is_prepared_again(cluster):
    result, warnings = deploy_without_b(cluster, *shop("new", "new"))
    assert (result["updated"], result["skipped_services"], prepared_nodes(cluster)) == (
        ["shop_api"],
        ["shop_files"],
        ["a"],
    )
    assert "shop_files is skipped" in warnings and "b gets no container of shop" in warnings
    state = (list(cluster.services.values()), cluster.tasks, cluster.nodes)
    assert report("shop", [], *state, [B])["healthy"] and not report("shop", [], *state)["healthy"]
    cluster.nodes[1]["Status"]["State"] = "ready"
    assert cluster.deploy(*shop("new", "new"), nodes=[A, B])["updated"] == ["shop_files"]
    assert prepared_nodes(cluster) == ["a", "b"]


def test_a_run_without_a_change_keeps_the_node(cluster):
    assert not deploy_without_b(cluster, *shop())[0]["changed"]
    assert prepared_nodes(cluster) == ["a", "b"]


def test_a_release_of_only_a_skipped_service_fails(cluster):
    api, files = shop(files="new")
    with pytest.raises(ServiceError, match="No service was changed. shop_files is skipped"):
        deploy_without_b(cluster, files, others=[api])


def test_a_node_that_only_ssh_cannot_reach_stops_a_release(cluster):
    cluster.nodes[1]["Status"]["State"] = "ready"
    writes = len(cluster.writes)
    with pytest.raises(ServiceError, match="SSH to b fails while Swarm still runs"):
        deploy_without_b(cluster, *shop("new"))
    assert len(cluster.writes) == writes
