"""Dashboards show what the inventory has, in a form that each viewer reads; their expressions are PromQL."""

import json
import re
import shutil
import subprocess

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.reports.dashboard_contents import DASHBOARDS
from ansible_collections.sutazai.platform.plugins.module_utils.reports.dashboards import dashboards, obsolete_dashboards
from ansible_collections.sutazai.platform.plugins.module_utils.reports.panels import WHOLE
from ansible_collections.sutazai.platform.plugins.module_utils.reports.status_panels import for_page

ALL = {
    "consul_servers": ["a"],
    "redis": ["a"],
    "rabbitmq": ["a"],
    "postgresql": ["a"],
    "load_balancers": ["a"],
    "gateways": ["a"],
}


def titles(groups):
    found = {}
    for file in dashboards(groups, "victoriametrics"):
        board = json.loads(file["content"])
        found[board["title"]] = [panel["title"] for row in board["rows"] for panel in row["panels"]]
    return found


def test_there_is_nothing_about_what_the_inventory_does_not_have():
    whole, few = titles(ALL), titles({**ALL, "load_balancers": [], "redis": []})
    assert "Request rate by status code" in whole["Overview"] and "Request rate by status code" not in few["Overview"]
    assert "Redis" in whole and "Redis" not in few
    assert "RabbitMQ" in few


def test_neo4j_has_a_dashboard_only_with_a_standby():
    assert "Neo4j" not in titles({**ALL, "neo4j": ["a"]})
    assert "Neo4j" in titles({**ALL, "neo4j": ["a", "b"]})


def test_files_are_in_the_order_in_which_they_are_shown():
    names = [file["name"] for file in dashboards(ALL, "victoriametrics")]
    assert names == sorted(names)
    assert names[0] == "00-overview.json"


def test_a_changed_inventory_leaves_no_duplicate():
    whole, few = dashboards(ALL, "grafana"), dashboards({**ALL, "ollama": [], "redis": []}, "grafana")
    assert {file["name"] for file in few} < {file["name"] for file in whole}
    released = {f"{number:02}{file['name'][2:]}" for number, file in enumerate(few) if file["name"] != "status.json"}
    for wanted in (whole, few):
        names = {file["name"] for file in wanted}
        on_host = names | released | {file["name"] for file in whole} | {"03-own.json"}
        assert on_host - set(obsolete_dashboards(wanted)) == names | {"03-own.json"}


def test_grafana_shows_the_same_and_no_panel_covers_another():
    for file in dashboards(ALL, "grafana"):
        board = json.loads(file["content"])
        graphs = [panel for panel in board["panels"] if panel["type"] == "timeseries"]
        limited = titles(ALL).get(board["title"], [])  # Status is not among VictoriaMetrics' dashboards
        assert [panel["title"] for panel in graphs] == [re.sub(r", 20 (highest|lowest)$", "", each) for each in limited]
        assert len({panel["id"] for panel in board["panels"]}) == len(board["panels"])
        taken = [
            (x, y)
            for place in (panel["gridPos"] for panel in board["panels"])
            for x in range(place["x"], place["x"] + place["w"])
            for y in range(place["y"], place["y"] + place["h"])
        ]
        assert len(taken) == len(set(taken))
        assert max(x for x, _ in taken) < 24


def test_rows_are_full():
    for board in DASHBOARDS:
        for row in board.rows:
            assert sum(panel.width for panel in row.panels) % WHOLE == 0, (board.title, row.title)


@pytest.mark.skipif(not shutil.which("promtool"), reason="no promtool: install Debian's package prometheus")
def test_expressions_are_promql(tmp_path):
    panels = [panel for board in DASHBOARDS for row in board.rows for panel in row.panels]
    expressions = [text for panel in panels for text in panel.expressions.values()]
    page = for_page({**ALL, "all": ["a.example.com"], "agents": ["a"], "ollama": ["a"], "neo4j": ["a"], "logs": ["a"]})
    expressions += [panel["expression"] for panel in [*page["stats"], page["components"], *page["tables"]]]
    rules = [{"record": f"panel:{number}", "expr": text} for number, text in enumerate(expressions)]
    path = tmp_path / "rules.yml"
    path.write_text(yaml.safe_dump({"groups": [{"name": "panels", "rules": rules}]}))
    done = subprocess.run(["promtool", "check", "rules", path], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def test_a_panel_for_every_host_or_queue_names_its_limit_in_victoriametrics_only():
    files = {file["name"][3:]: json.loads(file["content"]) for file in dashboards(ALL, "victoriametrics")}
    panels = [*files["hosts.json"]["rows"][0]["panels"], *files["rabbitmq.json"]["rows"][0]["panels"][:2]]
    assert all(
        each["title"].endswith(", 20 highest") and each["expr"][0].startswith("topk_max(20, ") for each in panels
    )
    assert not any("topk_max" in file["content"] for file in dashboards(ALL, "grafana"))


def test_grafana_has_the_status_pages_values_with_the_same_queries():
    page, board = for_page(ALL), json.loads(dashboards(ALL, "grafana")[-1]["content"])
    shown = {(panel["type"], panel["title"], panel["targets"][0]["expr"]) for panel in board["panels"]}
    assert shown >= {("stat", each["title"], each["expression"]) for each in page["stats"]}
    assert shown >= {("table", each["title"], each["expression"]) for each in [page["components"], *page["tables"]]}
