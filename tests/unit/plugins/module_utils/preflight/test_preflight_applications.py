"""Preflight's rules about the variable `applications`."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import application_demand, applications
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import Host, Inventory

from tests.unit.plugins.module_utils.preflight.test_preflight_messages import (
    ROUTES,
    collector_of,
    gateways,
    run,
    sound,
    swarm,
)
from tests.unit.plugins.test_applications_lookup import needs_compose

ABSENT = [{"name": "shop", "state": "absent"}]


def test_the_inventory_check_covers_applications(tmp_path):
    files = sound()
    swarm()(files)
    files.variables.update(
        applications=[*ABSENT, {"name": "blog"}],
        platform_applications_key="0123456789abcdef" * 2,
        platform_applications_subnet="172.24.0.0/15",
    )
    problems, _warnings = run(files, tmp_path)
    assert [problem.what for problem in problems] == [
        "The application has no services.",
        "The applications' subnet 172.24.0.0/15 overlaps swarm_address_pools.",
    ]


@pytest.mark.parametrize(
    ("values", "other", "expected"),
    [
        ({}, ABSENT, []),
        ({}, None, ["applications differs from its value on one."]),
        ({"platform_subnet": "172.29.1.0/24"}, ABSENT, ["overlaps platform_subnet"]),
        ({applications.KEY: "short"}, ABSENT, [f"{applications.KEY} differs", "at least 32"]),
    ],
)
def test_shared_settings_must_be_valid_and_the_same_on_all_hosts(values, other, expected):
    hosts = [
        Host("one", ("agents",), values=values, applications=ABSENT),
        Host("two", ("redis", "postgresql"), applications=other),
    ]
    inventory = Inventory({host.name: host for host in hosts})
    problems = [problem for rule in applications.RULES for problem in rule(inventory)]
    assert all(phrase in problem.what for phrase, problem in zip(expected, problems, strict=True))


@pytest.mark.parametrize(("password", "count"), [("the platform's", 0), ("its own", 1)])
def test_the_neo4j_login_must_be_the_platforms(password, count):
    store = {"names": ["graph"], "client_user": "neo4j", "client_password": password}
    inventory = Inventory(
        {"host": Host("host", values={"neo4j_password": "the platform's"})},
        {"neo4j": ["host"]},
        applications=[{"name": "shop", "stores": {"neo4j": store}}],
    )
    assert len(applications.neo4j_login(inventory)) == count


@pytest.mark.parametrize(("wanted", "warnings"), [(50, []), (51, [True])])
def test_the_applications_must_leave_connections_for_the_platform(wanted, warnings):
    values = {"patroni_max_connections": 100, "application_postgresql_max_connections": wanted}
    values["application_postgresql_reserved_connections"] = 50
    host = Host("host", roles=("application_postgresql",), values=values)
    problems = applications.connections(Inventory({"host": host}, {"postgresql": ["host"]}))
    assert [problem.warning for problem in problems] == warnings


@pytest.mark.parametrize(("model", "count"), [("assistant:latest", 0), ("qwen3", 1)])
def test_a_model_must_be_one_of_the_platforms(model, count):
    inventory = Inventory(
        {"one": Host("one", ("ollama",), values={"ollama_models": [{"name": "assistant"}]})}, groups={"ollama": ["one"]}
    )
    inventory.applications = [{"name": "shop", "state": "present", "settings": {"models": {"llm": model}}}]
    assert len(applications.models(inventory)) == count


def test_an_invalid_route_of_an_application_does_not_blame_the_gateways_file(tmp_path):
    files = sound()
    gateways(gateway_routes=ROUTES)(files)
    files.variables["applications"] = [{"name": "shop", "routes": {"api": {"check_interval_seconds": "5s"}}}]
    problems, _warnings = run(files, tmp_path)
    assert [each.where.split()[1] for each in problems if each.what == "A route is invalid."] == ["applications[shop]"]


@needs_compose
def test_an_invalid_route_is_reported_once(tmp_path):
    files, compose = sound(), tmp_path / "compose.yml"
    compose.write_text("services: {api: {image: a, ports: [80]}}")
    gateways(gateway_routes=ROUTES)(files)
    routes = {"api": {"body_maximum_bytes": "30MB"}}
    files.variables["applications"] = [{"name": "shop", "compose_file": str(compose), "routes": routes}]
    problems, _warnings = run(files, tmp_path)
    (problem,) = [each for each in problems if "body_maximum_bytes" in each.what + each.remedy]
    assert "service api" in problem.where


@needs_compose
@pytest.mark.parametrize(("replicas", "restoring", "count"), [(490, False, 0), (500, False, 1), (500, True, 0)])
def test_tasks_must_fit_into_the_network(tmp_path, replicas, restoring, count):
    files = sound()
    swarm()(files)
    files.variables["applications"] = [{"name": "a", "services": {"api": {"image": "a", "scale": replicas}}}]
    files.write(tmp_path)
    inventory, problems, *_rest = collector_of(tmp_path).examine(restoring)
    assert [".yml" in each.where for each in problems if "but the limit is 500" in each.what] == [True] * count
    assert count or len(inventory.hosts) == len(inventory.groups["all"])


@pytest.mark.parametrize(("settings", "count"), [({}, 1), ({"redis": {"ignore_arguments": True}}, 0)])
def test_an_unsupported_redis_option_is_reported_before_any_change(settings, count):
    stores = {"redis": {"arguments": ["redis-server", "--loadmodule", "search.so"]}}
    shop = {"name": "shop", "state": "present", "settings": settings, "stores": stores, "warnings": []}
    problems = [problem for rule in applications.RULES for problem in rule(Inventory(applications=[shop]))]
    assert ["loadmodule" in problem.what for problem in problems] == [True] * count


def reserving(name, cpus, replicas=1, volumes=(), mode="replicated", memory_mb=0):
    reservations = {"cpus": cpus, "memory_bytes": memory_mb * 2**20}
    swarm = {"name": name, "mode": mode, "replicas": replicas, "reservations": reservations}
    return {"services": [{"swarm": swarm, "pinned_volumes": volumes}]}


@pytest.mark.parametrize(
    ("planned", "phrase"),
    [
        ([reserving("a", 1, 7), reserving("job", 4, mode="job")], ""),
        ([reserving("a", 1, 4), reserving("b", 1, 4)], "9 CPUs and 0 MB, which do not fit on the other agent hosts"),
        ([reserving("a", 2.5, 4)], "do not fit on the agent hosts"),
        ([reserving("a", 0, 3, memory_mb=600)], "if x fails"),
        ([reserving("a", 1, 6), reserving("b", 1, mode="global")], "if x fails"),
        ([reserving("a", 5, mode="global")], "not free on x, y, z"),
        ([reserving("a", 2, 1, ["v"]), reserving("b", 1, 2, ["w"]), reserving("c", 1, 1, ["v", "w"])], "for a, b, c"),
    ],
)
def test_all_reservations_must_fit_also_with_one_host_down(planned, phrase):
    hosts = {name: Host(name, ("agents",)) for name in "xyz"}
    inventory = Inventory(hosts, {"agents": list(hosts)}, applications=planned)
    own = {"memory_mb": {"consul": 100}, "cpus": {"consul": 1}, "agents": {"replicas": 1, "cpus": 1, "memory_bytes": 0}}
    plans = {name: {**own, **application_demand.plan(inventory, host)} for name, host in hosts.items()}
    state = {"cpus": 5, "memory_mb": 1200}
    found = application_demand.check(plans, dict.fromkeys(hosts, state))
    assert phrase in found[0].what if phrase else found == []
    assert "were not checked" in application_demand.check(plans, {"x": state})[0].what
