"""The lines of every host and container reach every log store."""

from __future__ import annotations

import json
import uuid

import pytest

from tests.e2e.ledger import eventually
from tests.e2e.logs import search
from tests.e2e.test_applications import containers
from tests.e2e.test_gateway import ENGINES

pytestmark = pytest.mark.unit("sutazai-log-shipper")
SECONDS = 120


@pytest.fixture
def stores(platform):
    if not platform.group("logs"):
        pytest.skip("no logs in this inventory")
    return platform.group("logs")


def arrived(store, query: str, count: int = 1) -> list[dict]:
    eventually(lambda: len(search(store, query)) >= count, f"{count} lines for {query} on {store.name}", SECONDS)
    return search(store, query)


def test_a_line_reaches_every_store_unchanged(node, stores):
    word = uuid.uuid4().hex
    text = f'{word} "quoted" back\\slash \t tab ü€ {{"json": 1}}'
    node.run("logger --tag ansible-test", stdin=word + "\n")
    node.run("systemd-cat --identifier=a-test --priority=warning", stdin=text + "\n")
    for store in stores:
        (line,) = arrived(store, word)
        assert (line["_msg"], line["host"], line["program"], line["level"]) == (text, node.short, "a-test", "warning")
        assert f'host="{node.short}"' in line["_stream"]


def test_the_default_rsyslog_service_does_not_copy_the_journal(node, stores):
    assert node.host.service("sutazai-log-shipper").is_enabled
    assert not node.host.file("/var/log/syslog").exists
    assert "syslog" not in node.run("systemctl --failed --no-legend")


@pytest.mark.hosts("rabbitmq")
def test_rabbitmqs_log_file_is_collected(node, stores):
    assert arrived(stores[0], f'host:={node.short} file:"/var/log/rabbitmq/"* | limit 1')


@pytest.mark.hosts("load_balancers")
def test_a_request_id_finds_the_lines_of_the_load_balancer_and_the_agent(member, platform, stores):
    url = f"https://{member.variables['platform_vip']}/v1/tasks/{uuid.uuid4()}?tenant_id=1"
    key = json.dumps(f"Authorization: Bearer {member.variables['gateway_api_key']}")
    command = f"curl -sS -K - --cacert /etc/sutazai/pki/ca.crt -o /dev/null -w '%header{{x-trace-id}}' '{url}'"
    accepted, rejected = member.run(command, stdin=f"header = {key}\n"), member.run(command)
    audit = "audit | unpack_json | filter consumer:=first"
    lines = arrived(stores[-1], f"{accepted} {audit}", 2)
    assert {line.get("service") or line["unit"] for line in lines} == {"haproxy.service", "ai-agent"}
    assert [line["status"] for line in arrived(stores[-1], f"{rejected} audit | unpack_json")] == ["401"]
    engine = ENGINES[platform.group("gateways")[0].variables["gateway_engine"]]
    gateway = arrived(stores[-1], f"{accepted} unit:={engine.unit}.service | unpack_json")
    assert {line["method"] for line in gateway} == {"GET"}


@pytest.mark.hosts("swarm_managers")
def test_containers_are_found_by_application(member, platform, stores):
    if not member.variables["has_applications"]:
        pytest.skip("no applications in this inventory")
    word, (node, container) = uuid.uuid4().hex, containers(platform, "shop_api")[0]
    node.run(f"docker exec -i {container} sh -c 'cat > /proc/1/fd/1'", stdin=word + "\n")
    (line,) = arrived(stores[0], f"application:=shop {word}")
    assert (line["service"], line["host"]) == ("shop_api", node.short)


@pytest.mark.disruptive
def test_a_store_gets_the_lines_that_it_missed(platform, stores):
    """More lines than a queue holds in memory."""
    word, sender, count = uuid.uuid4().hex, next(iter(platform.nodes.values())), 3000
    stores[0].run("systemctl stop victorialogs")
    try:
        sender.run("systemd-cat", stdin="".join(f"{word} {number}\n" for number in range(count)))
        for store in stores[1:]:
            arrived(store, word, count)
    finally:
        stores[0].run(
            "systemctl start victorialogs && curl -sf --retry 30 --retry-all-errors --retry-delay 1 127.0.0.1:19428/health"
        )
    arrived(stores[0], f"{word} | uniq (_msg)", count)
