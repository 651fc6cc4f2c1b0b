"""Converts the current values to the status page's format and to Grafana's stat and table panels."""

from __future__ import annotations

from dataclasses import asdict
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.reports import status_contents
from ansible_collections.sutazai.platform.plugins.module_utils.reports.panels import Scale, Stat, Table

SOURCE = {"type": "prometheus", "uid": "sutazai-metrics"}
UNITS = {"count": "short", "ratio": "percentunit", "seconds": "s"}
COLUMNS = 24
STAT_SIZE, TABLE_SIZE = {"w": 6, "h": 4}, {"w": 12, "h": 10}


def for_page(groups: status_contents.Groups) -> dict[str, Any]:
    def plain(panel: Stat | Table) -> dict[str, Any]:
        scale = panel.scale
        steps, texts = [list(step) for step in scale.steps], {str(value): text for value, text in scale.texts.items()}
        return {**asdict(panel), "scale": {"unit": scale.unit, "color": scale.color, "steps": steps, "texts": texts}}

    return {
        "stats": [plain(each) for each in status_contents.stats(groups)],
        "components": plain(status_contents.components(groups)),
        "tables": [plain(each) for each in status_contents.tables(groups)],
    }


def field_defaults(scale: Scale, empty: str) -> dict[str, Any]:
    steps = [
        {"value": value, "color": color.replace("neutral", "text")}
        for value, color in [(None, scale.color), *scale.steps]
    ]
    texts = {str(value): {"text": text} for value, text in scale.texts.items()}
    return {
        "unit": UNITS[scale.unit],
        "noValue": empty or "No data",
        "color": {"mode": "thresholds"},
        "thresholds": {"mode": "absolute", "steps": steps},
        "mappings": [{"type": "value", "options": texts}] if texts else [],
    }


def target(expression: str, **options: str) -> list[dict[str, Any]]:
    return [{"refId": "A", "datasource": SOURCE, "expr": expression, "instant": True, "range": False, **options}]


def stat_panel(stat: Stat) -> dict[str, Any]:
    return {
        "type": "stat",
        "title": stat.title,
        "description": stat.description,
        "datasource": SOURCE,
        "fieldConfig": {"defaults": field_defaults(stat.scale, stat.empty), "overrides": []},
        "options": {"graphMode": "none", "textMode": "value_and_name" if stat.legend else "value"},
        "targets": target(stat.expression, legendFormat=stat.legend),
    }


def table_panel(table: Table) -> dict[str, Any]:
    colored = [{"id": "custom.cellOptions", "value": {"type": "color-text"}}]
    columns = {name: number for number, name in enumerate([*table.labels, "Value"])}
    return {
        "type": "table",
        "title": table.title,
        "datasource": SOURCE,
        "fieldConfig": {
            "defaults": field_defaults(table.scale, "-"),
            "overrides": [{"matcher": {"id": "byType", "options": "number"}, "properties": colored}],
        },
        "options": {"sortBy": [{"displayName": table.value, "desc": table.scale.color != "red"}]},
        "transformations": [
            {"id": "filterFieldsByName", "options": {"include": {"names": list(columns)}}},
            {"id": "organize", "options": {"indexByName": columns, "renameByName": {"Value": table.value}}},
        ],
        "targets": target(table.expression, format="table"),
    }


def for_grafana(groups: status_contents.Groups) -> list[dict[str, Any]]:
    tables = [status_contents.ALERTS, status_contents.components(groups), *status_contents.tables(groups)]
    panels: list[dict[str, Any]] = []
    top = 0
    for size, row in (
        (STAT_SIZE, [stat_panel(each) for each in status_contents.stats(groups)]),
        (TABLE_SIZE, [table_panel(each) for each in tables]),
    ):
        for number, panel in enumerate(row):
            line, left = divmod(number * size["w"], COLUMNS)
            panels.append({**panel, "gridPos": {**size, "x": left, "y": top + line * size["h"]}})
        top = panels[-1]["gridPos"]["y"] + size["h"]
    return panels
