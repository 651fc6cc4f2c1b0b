"""The sample applications of the three-host lab, used through the edge and from their containers."""

from __future__ import annotations

import json
import shlex
import uuid

import pytest

from tests.e2e.ledger import Edge, eventually
from tests.e2e.test_firewall import PROBE, targets
from tests.e2e.test_prometheus import query

pytestmark = pytest.mark.hosts("application_redis")
STORE_PORTS = (5432, 5672, 6379, 11434)
PING = """
import socket
with socket.create_connection(("redis", 6379), 45) as connection:
    connection.sendall(b"PING\\r\\n")
    try:
        print(connection.recv(100))
    except (ConnectionResetError, TimeoutError) as error:
        print(type(error).__name__)
"""


def get(edge: Edge, path: str, **headers: str):
    status, body = edge.request("GET", f"/apps/{path}", **headers)
    assert status == 200, body
    return json.loads(body)


def containers(platform, service: str):
    running = f"docker ps --quiet --filter label=com.docker.swarm.service.name={service}"
    return [(node, container) for node in platform.group("agents") for container in node.run(running).split()]


@pytest.mark.parametrize("client", ["celery", "ollama"])
def test_an_unchanged_client_works_under_the_usual_name(edge, client):
    text = uuid.uuid4().hex
    assert get(edge, f"shop/api/{client}_client/{text}")["text"] == text


@pytest.mark.parametrize("client", ["redis", "psycopg", "pika"])
def test_an_unchanged_client_works_and_the_same_name_and_login_lead_to_separate_data(edge, client):
    """Each client has only one test, because parallel calls would compete for its table or queue."""
    shop, blog = uuid.uuid4().hex, uuid.uuid4().hex
    assert get(edge, f"shop/api/{client}_client/{shop}")["text"] == shop
    seen = get(edge, f"blog/api/{client}_client/{blog}")["seen"]
    assert blog in seen and shop not in seen


def test_the_init_script_and_the_job_ran_once_in_order(edge):
    assert get(edge, "shop/api/setup_steps/all") == ["init.sql", "migrate"]


def test_the_environment_arrives_as_compose_would_pass_it(edge):
    assert get(edge, "shop/api/")["PRICE_FORMAT"] == "$%.2f {{ as it is }}"


def test_mounted_source_runs_and_calls_a_container_name(edge):
    response = get(edge, "shop/planner/execute")
    assert (response["role"], response["path"]) == ("plans", "/execute")
    assert "RELEASE" in response["backend"]


@pytest.mark.usefixtures("member")
def test_a_file_in_a_replicated_volume_is_on_three_disks(platform):
    ((node, container),), name = containers(platform, "blog_api"), uuid.uuid4().hex
    node.run(f"docker exec {container} sh -c 'echo stored > /var/tmp/{name}'")
    read = f"cat /var/lib/sutazai-volumes/brick/blog/uploads/{name}"
    assert [each.run(read) for each in platform.group("volumes")] == ["stored\n"] * 3


def test_only_a_route_with_its_own_authentication_needs_no_key(edge):
    assert get(edge, "shop/planner/info", Authorization="Bearer own")["authorization"] == "Bearer own"
    for path in ("shop/api/", "blog/api/", "shop/planner-2/"):
        assert edge.request("GET", f"/apps/{path}", Authorization="Bearer own")[0] == 401


@pytest.mark.parametrize("path", ["/report%231", "/a%2520b?c=%23", "/%25%32%65%25%32%65/api/", "/%41,%7e"])
def test_the_authorized_service_receives_the_clients_path(edge, path):
    response = get(edge, f"shop/planner{path}", Authorization="Bearer own", **{"X-Sutazai-Route": "/apps/shop/api"})
    assert (response["role"], response["path"]) == ("plans", path)


@pytest.mark.usefixtures("member")
def test_prometheus_knows_the_replicas_of_services_without_a_route(platform):
    def running() -> dict[str, str]:
        found = query(platform.group("monitoring")[0], "max by (swarm_service) (sutazai_application_running_replicas)")
        return {each["metric"]["swarm_service"]: each["value"][1] for each in found}

    wanted = {"shop_api": "2", "shop_worker": "1", "shop_planner": "1", "blog_api": "1"}
    eventually(lambda: running() == wanted, "the replicas of all services")


@pytest.mark.disruptive
@pytest.mark.usefixtures("member")
def test_a_client_that_connects_while_the_redis_master_fails_does_not_hang(platform):
    def ping() -> str:
        return node.run(f"docker exec {container} python -IS -c {shlex.quote(PING)}").strip()

    ((node, container),) = containers(platform, "blog_api")
    role = (
        "REDISCLI_AUTH=$(cat /etc/application-redis/blog/admin-password) "
        "redis-cli -s /run/application-redis/blog/redis.sock --user admin role"
    )
    (master,) = [each for each in platform.group("application_redis") if each.run(role).startswith("master")]
    master.run("systemctl kill --signal=STOP application-redis@blog")
    try:
        assert ping() != "TimeoutError"
    finally:
        master.run("systemctl kill --signal=CONT application-redis@blog")
    eventually(lambda: "PONG" in ping(), "the new master")


@pytest.mark.parametrize(
    ("source", "other", "own_ports"),
    [("blog_api", "shop_api", (5432, 5672, 6379)), ("shop_planner", "blog_api", STORE_PORTS)],
)
def test_an_application_reaches_only_its_own_stores(platform, member, source, other, own_ports):
    foreign = []
    for node, container in containers(platform, other):
        for network in json.loads(node.run(f"docker inspect {container}"))[0]["NetworkSettings"]["Networks"].values():
            foreign += [(network["IPAddress"], 8080)]
            foreign += [(network["Gateway"], port) for port in STORE_PORTS if network["Gateway"]]
    assert len(foreign) > len(STORE_PORTS)
    ((node, container),) = containers(platform, source)
    own = node.run(f"docker exec {container} getent hosts redis").split()[0]
    ports = {*STORE_PORTS, *(port for _, port in targets(platform))} - {53}
    wanted = [*foreign, *targets(platform), *((own, port) for port in ports)]
    probe = f"docker exec --interactive {container} python -IS -c {shlex.quote(PROBE)}"
    found = json.loads(node.run(probe, stdin=json.dumps(wanted)))
    assert {(address, port) for address, port, _ in found} == {(own, port) for port in own_ports}
