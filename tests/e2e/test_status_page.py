"""The status page in a real browser, with the platform's real metrics."""

from __future__ import annotations

import json
import re
from urllib.parse import quote

import pytest

from tests import browser
from tests.e2e.ledger import eventually
from tests.e2e.test_prometheus import ask, query

pytestmark = [pytest.mark.hosts("monitoring"), pytest.mark.unit("prometheus")]
HEADLINES = {"critical": "Critical: ", "warning": "Up, with warnings<", "": "Healthy<"}


def read(node, path: str) -> str:
    return ask(node, path, node.variables["prometheus_password"], "--fail")


def test_the_page_needs_the_password(node):
    assert ask(node, "/user/") == ask(node, "/user/panels.json") == "401"


def test_every_query_is_valid_and_every_member_is_up(member, platform):
    page = json.loads(read(member, "/user/panels.json"))
    for panel in [*page["stats"], *page["tables"]]:
        found = query(member, panel["expression"])
        assert found or panel["empty"], panel["title"]
    eventually(
        lambda: {one["value"][1] for one in query(member, page["components"]["expression"])} == {"1"}, "members", 240
    )
    members = [one["metric"] for one in query(member, page["components"]["expression"])]
    assert {one["host"] for one in members if one["component"] == "Hosts"} == {
        each.short for each in platform.nodes.values()
    }
    leaders = [one["component"] for one in members if one.get("role") == "leader"]
    assert sorted(leaders) == ["Consul", "PostgreSQL"]


@pytest.mark.disruptive  # the start of the browser takes CPU time that other tests need
@pytest.mark.skipif(not browser.CHROMIUM, reason="there is no chromium")
def test_a_browser_shows_the_components_and_their_leaders(member):
    url = f"https://operator:{quote(member.variables['prometheus_password'], safe='')}@{member.address}:9090/user/"
    html = ""

    def no_member_is_down() -> bool:
        """On a busy machine, the start of the browser can make a health check time out."""
        nonlocal html
        html = browser.visit(url, f"{member.variables['platform_state_directory']}/pki/ca.crt")
        return "<dt>Hosts</dt>" in html and ": down<" not in html

    eventually(no_member_is_down, "a page on which no member is down", 240)
    # Other tests make requests and notifications fail, so the headline must follow the alerts that the page lists.
    listed = [severity for severity in ("critical", "warning") if f'<td class="{severity}">' in html]
    assert f"<h1>{HEADLINES[next(iter(listed), '')]}" in html
    assert '<div class="card green"><h2>API</h2><strong>Up</strong>' in html
    assert re.search(r"<dt>PostgreSQL</dt><dd>(<span[^>]*>[\w-]+</span>)*<span class=.green.>[\w-]+: leader<", html)
    assert "The query failed" not in html


def test_the_graph_link_of_an_alert_leads_to_the_classic_web_ui(node):
    page = read(node, "/classic/graph")
    assert 'id="graph_container"' in page
    shown = ask(node, "/graph?g0.expr=up", node.variables["prometheus_password"], "--fail --location")
    assert "location.replace(`/classic" in shown or 'id="graph_container"' in shown


def test_the_links_of_every_alert_lead_to_a_section_of_the_runbook(node):
    groups = json.loads(read(node, "/api/v1/rules?type=alert"))["data"]["groups"]
    runbook, start = read(node, "/user/runbook.html"), f"https://{node.address}:9090/user/"
    for rule in (rule for group in groups for rule in group["rules"]):
        section = rule["name"].lower()
        assert rule["annotations"]["runbook_url"] == f"{start}runbook.html#{section}"
        assert rule["annotations"]["status_url"] == start
        assert f'<h2 id="{section}">' in runbook
