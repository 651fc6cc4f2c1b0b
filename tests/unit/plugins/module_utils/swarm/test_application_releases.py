"""Releases, rollbacks and service addresses, against a simulated Swarm and clock."""

from __future__ import annotations

import pytest
from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.filter.application_deployment import setup
from ansible_collections.sutazai.platform.plugins.filter.application_release import application_release
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, dependents, history, pins
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.deployment import Context, Deployment
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Cluster, ServiceError

from tests.unit.plugins.module_utils.swarm import test_application_deployment as simulation
from tests.unit.plugins.module_utils.swarm.test_application_deployment import service

swarm = simulation.swarm
VOLUME = {"docker_name": "shop_data", "storage": "local", "directories": []}


def deploy(swarm, *services, only=None, ipvs=(True, True), mode="auto", **parts):
    """With `only`, the deployment is a release of those services."""
    services = [{**each, "swarm": {"mode": "replicated", **each["swarm"]}} for each in services]
    plan = {"name": "shop", "state": "present", "network": {"overlay_subnet": "10.1.0.0/23"}, "services": services}
    (plan,) = application_release([plan | parts], "shop", only)
    nodes, warnings = {f"10.0.0.{number}": each for number, each in enumerate(ipvs, 1)}, []
    run = Deployment(Cluster(swarm), "shop", 60, False, warnings.append)
    swarm.before = len(swarm.writes)
    run.apply(
        application.planned("shop", plan["services"], True, plan["other_services"]),
        [] if only else list(nodes),
        Context(dependents.links(services), setup(plan), bool(only), nodes, mode),
    )
    return {**run.result, "warnings": warnings}


def roll_back(swarm, check=False):
    warnings = []
    run = Deployment(Cluster(swarm), "shop", 60, check, warnings.append)
    run.roll_back()
    return {**run.result, "warnings": warnings}


def modes(swarm):
    return [each["Spec"]["EndpointSpec"]["Mode"] for each in swarm.services.values()]


def test_a_release_changes_only_its_services_and_their_jobs(swarm):
    def shop(image):
        api = service("api", ["job", "other"], image=image)
        return api, service("job", mode="job", image=image), service("other", image=image)

    deploy(swarm, *shop("1"))
    result = deploy(swarm, *shop("2"), only="api")
    assert (result["updated"], result["removed"]) == (["shop_job", "shop_api"], [])
    assert roll_back(swarm)["updated"] == ["shop_api"]


@pytest.mark.parametrize("only", ["", "api,ghost", []])
def test_an_empty_or_unknown_selection_is_rejected(swarm, only):
    with pytest.raises(AnsibleFilterError, match="names from"):
        deploy(swarm, service("api"), only=only)


@pytest.mark.parametrize(
    ("parts", "message"),
    [
        ({"stores": {"postgresql": {"databases": {"new": "app_shop_new"}}}}, "stores of shop.*site"),
        ({"settings": {"egress": [{"ports": [443]}]}}, "egress of shop.*applications"),
        ({"settings": {"routes": {"api": {"authentication": "own"}}}}, "routes of shop.*site"),
        ({"volumes": [{**VOLUME, "directories": [{"path": "new"}]}]}, "volumes of shop"),
        ({"volumes": [{**VOLUME, "storage": "replicated"}]}, "still on b.*-e move_volumes=shop"),
    ],
)
def test_a_release_that_needs_another_playbook_changes_nothing(swarm, parts, message):
    old, new = ({**service("api", volumes=["shop_data"], image=image), "route": "/api/"} for image in "12")
    deploy(swarm, old, volumes=[VOLUME])
    with pytest.raises((ServiceError, pins.PinError), match=message):
        deploy(swarm, new, only="api", **{"volumes": [VOLUME], **parts})
    assert len(swarm.writes) == swarm.before


def test_a_rollback_restores_services_and_secrets_and_keeps_the_scale(swarm):
    deploy(swarm, service("api"), service("old", secrets=[{"name": "key", "content": "x", "target": "key"}]))
    before = swarm.template("api")
    deploy(swarm, service("api", working_directory="/new"), service("new"))
    assert len(swarm.secrets) == 1 and len(history.specifications(swarm.configs.values())) == 2
    swarm.services["shop_api"]["Spec"]["Mode"]["Replicated"]["Replicas"] = 0
    swarm.tasks.clear()
    writes = len(swarm.writes)
    assert roll_back(swarm, check=True)["changed"] and len(swarm.writes) == writes
    roll_back(swarm)
    assert (sorted(swarm.services), swarm.template("api")) == (["shop_api", "shop_old"], before)
    assert [task["ServiceID"] for task in swarm.tasks] == ["shop_old"]
    repeated = roll_back(swarm)
    assert not repeated["changed"] and "Nothing was rolled back" in repeated["warnings"][0]
    swarm.deployment().remove(forget_volumes=False)
    assert swarm.secrets == swarm.configs == {}


def test_a_rollback_covers_a_failed_release_and_its_retry(swarm):
    deploy(swarm, service("a"), service("b"))
    with pytest.raises(ServiceError):
        deploy(swarm, service("a", image="2"), service("b", image="broken"))
    deploy(swarm, service("a", image="3"), service("b", image="3"))
    roll_back(swarm)
    assert [swarm.template(name)["ContainerSpec"]["Image"] for name in "ab"] == ["good", "good"]


def test_no_rollback_goes_before_the_first_deployment_or_a_volumes_move(swarm):
    deploy(swarm, service("api"), volumes=[VOLUME])
    with pytest.raises(ServiceError, match="No earlier release"):
        roll_back(swarm)
    deploy(swarm, service("api", image="2"), volumes=[{**VOLUME, "storage": "replicated"}])
    with pytest.raises(ServiceError, match="had other stores, volumes"):
        roll_back(swarm)


@pytest.mark.parametrize(
    ("ipvs", "restart_with", "restarted"),
    [(True, [], []), (True, ["api"], ["shop_proxy"]), (False, [], ["shop_proxy", "shop_front"])],
)
def test_dependents_restart_on_request_or_for_a_new_address(swarm, ipvs, restart_with, restarted):
    others = {**service("proxy", ["api"]), "restart_with": restart_with}, service("front", ["proxy"]), service("alone")
    for image, only, expected in (("1", None, []), ("2", "api", restarted), ("2", None, [])):
        result = deploy(swarm, service("api", image=image), *others, only=only, ipvs=(True, ipvs))
        assert (result["restarted"], "IPVS on b" in str(result["warnings"])) == (expected, not ipvs)
    assert swarm.template("proxy").get("ForceUpdate", 0) == bool(restarted)
    assert roll_back(swarm)["restarted"] == restarted


def test_a_deployed_service_is_recreated_for_a_virtual_address_only_on_request(swarm):
    services = service("job", mode="job"), service("api")
    swarm.deploy(*services, nodes=["10.0.0.1"])
    assert deploy(swarm, *services, service("new"))["updated"] == []
    assert modes(swarm) == ["dnsrr", "dnsrr", "vip"]
    assert deploy(swarm, *services, mode="vip")["updated"] == ["shop_api"]
    assert ("DELETE", "services", "shop_api") in swarm.writes


def test_a_later_node_without_ipvs_gets_no_tasks(swarm):
    deploy(swarm, service("api"), ipvs=[True])
    with pytest.raises(ServiceError, match="IPVS on b"):
        deploy(swarm, service("api"), ipvs=[True, False])
    assert swarm.nodes[1]["Spec"]["Labels"] == {}


def test_virtual_addresses_leave_enough_addresses_for_the_tasks(swarm):
    api = service("api", labels={"swarm.autoscaler.maximum": "495"})
    deploy(swarm, api)
    assert modes(swarm) == ["dnsrr"]
    with pytest.raises(ServiceError, match="lacks 1 addresses"):
        deploy(swarm, api, mode="vip")


def test_a_half_restored_application_does_not_start(swarm):
    swarm.nodes[0]["Spec"]["Labels"]["prepared.sutazai.shop"] = "restoring"
    for action in (deploy, roll_back):
        with pytest.raises(ServiceError, match="A restore of shop"):
            action(swarm)
    assert swarm.writes == []
