"""Agent memory in PostgreSQL, through the API and with the platform's embedding model."""

from __future__ import annotations

import json
import uuid

import pytest

from tests.e2e.ledger import eventually

pytestmark = pytest.mark.hosts("agents")

PASSAGES = {
    "pool": "The swimming pool opens at 7.",
    "food": "Breakfast is served until ten.",
    "car": "Parking is free.",
}
# No partition of the history covers this tenant.
TENANT = 2_500_771


@pytest.fixture(autouse=True)
def _in_postgresql(member):
    if member.variables.get("celery_memory_store") != "postgresql":
        pytest.skip("no memory in PostgreSQL in this inventory")


def test_a_passage_is_found_by_its_meaning_until_its_agent_is_erased(edge):
    agent = {"tenant_id": TENANT, "agent_id": f"e2e-{uuid.uuid4().hex}"}

    def post(path: str, **body: object) -> dict:
        status, text = edge.request("POST", path, {**agent, **body})
        if status == 202:
            url = json.loads(text)["url"]
            eventually(lambda: json.loads(edge.request("GET", url)[1])["status"] != "pending", path)
            status, text = edge.request("GET", url)
        assert status == 200, text
        return json.loads(text)

    post("/v1/memory/passages", passages=[{"id": key, "text": text} for key, text in PASSAGES.items()])
    for question, key in (("When can I swim?", "pool"), ("Where do I leave my car?", "car")):
        (found,) = post("/v1/memory/search", prompt=question, limit=1)["passages"]
        assert (found["id"], found["text"]) == (key, PASSAGES[key])
    assert post("/v1/erasures")["stores"]["memory"] == {"state": "erased", "deleted": len(PASSAGES)}
    assert post("/v1/memory/search", prompt="When can I swim?")["passages"] == []


def test_the_maintenance_is_scheduled_and_succeeds(member):
    assert member.run("systemctl is-active sutazai-memory-maintenance.timer").strip() == "active"
    member.run("systemctl start sutazai-memory-maintenance.service")
    state = member.run("systemctl show --property=ConditionResult,ExecMainStatus sutazai-memory-maintenance.service")
    assert set(state.split()) == {"ConditionResult=yes", "ExecMainStatus=0"}


def test_the_database_uses_pgvector_where_debian_has_it(platform):
    node = platform.group("postgresql")[0]
    query = "SELECT count(*) FROM pg_attribute WHERE attrelid = 'passages'::regclass AND attname = 'embedding'"
    columns = node.run("cd / && runuser -u postgres -- psql -At sutazai_memory", query)
    assert int(columns) == (0 if node.run("cat /etc/debian_version").startswith("12") else 1)
