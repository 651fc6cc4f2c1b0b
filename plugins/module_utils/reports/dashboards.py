"""The platform's dashboards as files, for whoever shows them. For the controller."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.reports import status_panels
from ansible_collections.sutazai.platform.plugins.module_utils.reports.dashboard_contents import DASHBOARDS
from ansible_collections.sutazai.platform.plugins.module_utils.reports.panels import WHOLE, Dashboard, Panel, Row

PANEL_HEIGHT = 9  # in rows of Grafana's
#: VictoriaMetrics' web UI draws only this many series of a panel, in alphabetical order.
SERIES_LIMIT = 20
EXTREMES = {"highest": "topk_max", "lowest": "bottomk_min"}


def present(groups: Mapping[str, Sequence[str]]) -> list[Dashboard]:
    """What the inventory has something to show for."""
    found = []
    for dashboard in DASHBOARDS:
        if dashboard.needs and len(groups.get(dashboard.needs, ())) < dashboard.minimum_hosts:
            continue
        rows = []
        for row in dashboard.rows:
            panels = [panel for panel in row.panels if not panel.needs or groups.get(panel.needs)]
            if panels:
                rows.append(Row(row.title, panels))
        found.append(replace(dashboard, rows=rows))
    return found


def for_victoriametrics(dashboard: Dashboard) -> dict[str, Any]:
    return {
        "title": dashboard.title,
        "rows": [
            {
                "title": row.title,
                "panels": [graph_of_victoriametrics(panel) for panel in row.panels],
            }
            for row in dashboard.rows
        ],
    }


def graph_of_victoriametrics(panel: Panel) -> dict[str, Any]:
    title, expressions = panel.title, list(panel.expressions.values())
    if panel.keep:
        each = SERIES_LIMIT // len(expressions)
        title = f"{title}, {each} {panel.keep}"
        expressions = [f"{EXTREMES[panel.keep]}({each}, {expression})" for expression in expressions]
    return {
        "title": title,
        "description": panel.description,
        "unit": panel.unit,
        "expr": expressions,
        "alias": list(panel.expressions),
        "width": panel.width,
    }


def for_grafana(dashboard: Dashboard) -> dict[str, Any]:
    """Of a page's 24 columns, a panel has two for each of ours."""
    panels: list[dict[str, Any]] = []
    top = 0
    for row in dashboard.rows:
        if row.title:
            place = {"h": 1, "w": 2 * WHOLE, "x": 0, "y": top}
            panels.append({"type": "row", "title": row.title, "collapsed": False, "panels": [], "gridPos": place})
            top += 1
        left = 0
        for panel in row.panels:
            if left + panel.width > WHOLE:
                left, top = 0, top + PANEL_HEIGHT
            place = {"h": PANEL_HEIGHT, "w": 2 * panel.width, "x": 2 * left, "y": top}
            panels.append({**graph_of_grafana(panel), "gridPos": place})
            left += panel.width
        top += PANEL_HEIGHT
    return page_of_grafana(dashboard.name, dashboard.title, panels)


def page_of_grafana(name: str, title: str, panels: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    return {
        "uid": f"sutazai-{name}",
        "title": title,
        "tags": ["sutazai"],
        "schemaVersion": 39,
        "editable": False,
        "refresh": "10s",
        "time": {"from": "now-30m", "to": "now"},
        "panels": [{"id": number, **panel} for number, panel in enumerate(panels, 1)],
    }


def graph_of_grafana(panel: Panel) -> dict[str, Any]:
    source = status_panels.SOURCE
    return {
        "type": "timeseries",
        "title": panel.title,
        "description": panel.description,
        "datasource": source,
        "fieldConfig": {"defaults": {"unit": f"suffix: {panel.unit}" if panel.unit else "short"}, "overrides": []},
        "targets": [
            {"refId": chr(ord("A") + number), "datasource": source, "expr": text, "legendFormat": legend}
            for number, (legend, text) in enumerate(panel.expressions.items())
        ],
    }


FORMS = {"victoriametrics": for_victoriametrics, "grafana": for_grafana}


def dashboards(groups: Mapping[str, Sequence[str]], form: str) -> list[dict[str, str]]:
    """The files in display order. A file's name does not depend on the inventory."""
    names = [dashboard.name for dashboard in DASHBOARDS]
    pages = {f"{names.index(each.name):02}-{each.name}": FORMS[form](each) for each in present(groups)}
    if form == "grafana":
        pages["status"] = page_of_grafana("status", "Status", status_panels.for_grafana(groups))
    return [
        {"name": f"{name}.json", "content": json.dumps(page, indent=1, ensure_ascii=False) + "\n"}
        for name, page in pages.items()
    ]


def obsolete_dashboards(files: Sequence[Mapping[str, str]]) -> list[str]:
    """The other names that a dashboard of the platform can have on a host. Version 0.1 numbered only those in use."""
    possible = (f"{number:02}-{each.name}.json" for last, each in enumerate(DASHBOARDS) for number in range(last + 1))
    return sorted(set(possible) - {file["name"] for file in files})
