# Apache License 2.0 (see LICENSE)
"""A failover test's result as one HTML page that needs no network: the numbers, and a picture of every write. Pure."""

from __future__ import annotations

import math
from datetime import UTC, datetime
from html import escape
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.failover.records import Records, Series, crowd_in_words
from ansible_collections.sutazai.platform.plugins.module_utils.failover.timeline import describe
from ansible_collections.sutazai.platform.plugins.module_utils.reports.html import document, label, line

WIDTH, HEIGHT = 1120, 250
LEFT, RIGHT, TOP, BOTTOM = 64, 16, 34, 34
FASTEST = 0.001  # seconds; the bottom of the picture
COLUMNS = (
    ("attempted", "attempted"),
    ("acknowledged", "acknowledged"),
    ("failed", "failed"),
    ("lost", "lost"),
    ("duplicated", "duplicated"),
    ("recovered", "stored but unacknowledged"),
    ("unexpected", "unexpected"),
    ("longest_gap_seconds", "longest gap (s)"),
    ("longest_gap_before_fault_seconds", "longest gap before the fault (s)"),
    ("latency_median_seconds", "median latency (s)"),
    ("latency_p99_seconds", "p99 latency (s)"),
)


def ticks(span: float, most: int = 12) -> list[float]:
    """Round numbers of seconds from 0 to span."""
    for step in (1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1800, 3600):
        if span / step <= most:
            break
    return [float(second) for second in range(0, int(span) + 1, step)]


class Scale:
    """From seconds to places in the picture: time to the right, how long a write took upwards, by powers of ten."""

    def __init__(self, end: float, slowest: float) -> None:
        self.end = max(end, 1.0)
        self.top = max(1.0, 10 ** math.ceil(math.log10(max(slowest, FASTEST * 10))))
        self.decades = math.log10(self.top / FASTEST)

    def x(self, seconds: float) -> float:
        share = min(max(seconds / self.end, 0.0), 1.0)
        return round(LEFT + share * (WIDTH - LEFT - RIGHT), 1)

    def y(self, seconds: float) -> float:
        share = math.log10(max(seconds, FASTEST) / FASTEST) / self.decades
        return round(HEIGHT - BOTTOM - min(share, 1.0) * (HEIGHT - TOP - BOTTOM), 1)


def timeline(series: Series, summary: dict[str, Any], result: dict[str, Any]) -> str:
    """The picture of one series, as SVG."""
    slowest = max((write.ended - write.began for write in series.writes), default=1.0)
    scale = Scale(result["seconds"], slowest)
    floor = HEIGHT - BOTTOM
    parts = [
        f'<svg viewBox="0 0 {WIDTH} {HEIGHT}" role="img" aria-label="Writes of the series {escape(series.name, quote=True)}">'
    ]
    value = FASTEST
    while value <= scale.top * 1.01:
        y = scale.y(value)
        parts.append(line("grid", LEFT, y, WIDTH - RIGHT, y))
        parts.append(label(LEFT - 8, y + 4, f"{value:g} s" if value >= 1 else f"{value * 1000:g} ms", anchor="end"))
        value *= 10
    parts += [label(scale.x(second), floor + 18, f"{second:g} s") for second in ticks(scale.end)]
    parts += _events(scale, result, floor)
    for write in series.writes:
        x, y = scale.x(write.began), scale.y(write.ended - write.began)
        if not write.error:
            parts.append(f'<circle class="dot" cx="{x}" cy="{y}" r="2.4"/>')
        else:
            parts.append(f'<path class="cross" d="M{x - 3:.1f} {y - 3:.1f}l6 6m0-6l-6 6"/>')
    if summary["acknowledged"]:
        first = scale.x(summary["gap_began_seconds"])
        last = scale.x(summary["gap_began_seconds"] + summary["longest_gap_seconds"])
        parts.append(line("gap", first, TOP - 6, last, TOP - 6))
        parts += [line("gap", x, TOP - 11, x, TOP - 1) for x in (first, last)]
        middle = min(max((first + last) / 2, LEFT + 40), WIDTH - RIGHT - 40)
        parts.append(label(middle, TOP - 16, f"{summary['longest_gap_seconds']} s", "gaptext"))
    return "\n".join([*parts, "</svg>"])


def _band(first: float, last: float, floor: int, title: str) -> str:
    size = f'width="{max(0.0, last - first):.1f}" height="{floor - TOP}"'
    return f'<rect class="fault" x="{first}" y="{TOP}" {size}><title>{escape(title)}</title></rect>'


def _events(scale: Scale, result: dict[str, Any], floor: int) -> list[str]:
    injected, undone, healthy = (result[f"{name}_seconds"] for name in ("injected", "undone", "healthy"))
    parts = []
    for number, fault in enumerate(result.get("faults", []), 1):
        x, last = scale.x(fault["injected_seconds"]), scale.x(fault["undone_seconds"])
        parts += [_band(x, last, floor, fault["label"]), label((x + last) / 2, floor - 6, str(number))]
    if injected is not None:
        x = scale.x(injected)
        if undone is not None:
            parts.append(_band(x, scale.x(undone), floor, "fault active"))
        parts += [line("mark", x, TOP, x, floor), label(x + 5, floor - 6, "fault", anchor="start")]
    if healthy is not None:
        x = scale.x(healthy)
        parts += [line("healthy", x, TOP, x, floor), label(x + 5, TOP + 12, "healthy", anchor="start")]
    return parts


def _table(result: dict[str, Any]) -> str:
    def cell(value: Any) -> str:
        return "–" if value is None else escape(str(value))

    head = "".join(f"<th>{escape(title)}</th>" for _key, title in COLUMNS)
    rows = []
    for one in result["series"]:
        name = one["name"] + (" (loss allowed)" if one["may_lose"] else "")
        rows.append(
            f"<tr><td>{escape(name)}</td>" + "".join(f"<td>{cell(one[key])}</td>" for key, _title in COLUMNS) + "</tr>"
        )
    return f'<div class="scroll"><table><tr><th></th>{head}</tr>{"".join(rows)}</table></div>'


def _facts(meta: dict[str, Any], result: dict[str, Any]) -> str:
    def seconds(value: float | None, after: str) -> str:
        return "not observed" if value is None else f"{value} s {after}"

    load = " → ".join(
        " ".join(f"{value:.2f}" for value in loads) for loads in (result["load_before"], result["load_after"])
    )
    facts = {
        "Fault": meta.get("what") or meta["fault"],
        "Host": meta.get("victim") or "none",
        "Leader before, after": f"{meta.get('leader_before') or '–'}, {meta.get('leader_after') or '–'}",
        "Fault injected": seconds(result["injected_seconds"], "after the first write"),
        "Fault reverted": seconds(result["undone_seconds"], "after the first write"),
        "Cluster healthy again": seconds(result["healthy_after_fault_seconds"], "after the fault was injected")
        + (
            ""
            if result["healthy_after_undo_seconds"] is None
            else f", {result['healthy_after_undo_seconds']} s after the fault was reverted"
        ),
        "Writes": f"{result['rate_per_second']:g} per second in each series at a constant rate, with a timeout of "
        f"{result['deadline_seconds']:g} s and no retries",
        "Client": meta.get("client") or "–",
        "Idle clients": crowd_in_words(result["crowd"]) if result["crowd"] else "none",
        "Client load average (1, 5, 15 min)": load,
    }
    return (
        "<dl>"
        + "".join(f"<dt>{escape(key)}</dt><dd>{escape(str(value))}</dd>" for key, value in facts.items())
        + "</dl>"
    )


def _faults(result: dict[str, Any]) -> str:
    parts = [
        f'<p>{escape(result["summary"])}</p><p class="about">Each character is one second: . is a result, a is an '
        "acknowledgement without a result, and X is an error. Brackets mark the fault. Results count from "
        f"{float(result['limits']['grace_seconds']):g} s after the injection.</p>"
    ]
    for fault in result["faults"]:
        figures, *strips = map(escape, describe(fault))
        parts.append(f'<p class="{"failed" if fault["problems"] else "passed"}">{figures}</p>')
        parts += ['<pre class="scroll">', *strips, "</pre>"]
    return "\n".join(parts)


def _errors(result: dict[str, Any]) -> str:
    rows = [
        f"<tr><td>{escape(one['name'])}</td><td>{count}</td><td style='text-align:left'>{escape(error)}</td></tr>"
        for one in result["series"]
        for error, count in one["errors"].items()
    ]
    if not rows:
        return ""
    return f'<h2>Write errors</h2><div class="scroll"><table>{"".join(rows)}</table></div>'


def page(meta: dict[str, Any], records: Records, result: dict[str, Any]) -> str:
    """The whole page."""
    title = f"{meta['component']}: {meta['fault'].replace('_', ' ')}"
    when = datetime.fromtimestamp(result["began"], UTC).strftime("%Y-%m-%d %H:%M:%S UTC")
    verdict = (
        '<p class="verdict passed">Passed: no write with a durability guarantee was lost'
        + (f", and no gap was longer than {meta['max_gap_seconds']:g} s" if meta.get("max_gap_seconds") else "")
        + ".</p>"
        if result["passed"]
        else "".join(f'<p class="verdict failed">{escape(problem)}</p>' for problem in result["problems"])
    )
    pictures = "".join(
        f'<h2>{escape(series.name)}</h2><div class="scroll">{timeline(series, summary, result)}</div>'
        for series, summary in zip(records.series, result["series"])
    )
    return document(
        title,
        f'<h1>{escape(title)}</h1><p class="about">{escape(meta.get("platform") or "")} · {when}</p>\n{verdict}\n{_table(result)}\n'
        f'{pictures}\n<p class="about">Dots are successful writes and crosses are writes without a result. The height shows the '
        f"latency. The bracket marks the longest gap without an acknowledged write.</p>\n"
        f"<h2>Test details</h2>{_faults(result) if 'faults' in result else _facts(meta, result)}{_errors(result)}\n",
    )
