"""What a failure bundle asks a host, and which of the lines that come back say most. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..common import components

SAFE_UNIT = re.compile(r"^[A-Za-z0-9@:._*-]+$")


def is_refusal(message: str) -> bool:
    """Whether a check stopped the run. Its message has the cause and the remedy, which may be another command."""
    return bool(re.search(r"Nothing was (changed|restored|written)|(with|[Pp]ass|[Aa]dd) `?-e \w+=", message))


def components_for(role: str | None, groups: Iterable[str] = ()) -> list[str]:
    """The roles whose logs may explain a failure in `role` on a host of `groups`."""
    known = components.table().roles()
    role = (role or "").rpartition(".")[2]
    if role == "consul_service":
        role = "consul"
    runs = [name for name, one in known.items() if set(one.groups) & set(groups) - {"all"} and one.units]
    if role in known and role not in ("base", "pki", "runtime"):
        found = [role] + (["pgbouncer"] if role == "patroni" else [])
    elif role and role not in ("base", "pki", "artifact"):
        found = runs or [role]  # not known here: its unit probably has its name
    else:
        found = [*runs, "base"]
    if found != ["consul"] and role != "base" and "consul" not in found:
        found.append("consul")  # everything is found through it
    return list(dict.fromkeys(found))


def script(roles: Iterable[str], lines: int = 150) -> str:
    """A POSIX shell script that prints the status and the logs of the roles' services, within time and size limits."""
    units: list[str] = []
    logs: list[str] = []
    ask: list[str] = []
    packages: list[str] = []
    for name in roles:
        known = components.table().roles().get(name) or components.Role(name, (), units=(name,), packages=(f"{name}*",))
        units += [unit for unit in known.units if SAFE_UNIT.match(unit)]
        logs += known.logs
        ask += known.ask
        packages += [package for package in known.packages if SAFE_UNIT.match(package)]
    out = [
        "export LC_ALL=C.UTF-8 SYSTEMD_COLORS=0 SYSTEMD_PAGER=cat",
        'head_() { printf "\\n### %s\\n" "$1"; }',
        "head_ 'host'; uptime; cat /etc/debian_version; uname -r",
        "head_ 'ten minutes ago'; date -d '-10 min' +%FT%T",
        "head_ 'failed units'; timeout 4 systemctl --failed --no-legend --plain",
        "head_ 'memory and disk'; free -m; df -hP -x tmpfs -x devtmpfs -x overlay 2>/dev/null; df -hP / ; df -iP /",
    ]
    if packages:
        quoted = " ".join(f"'{package}'" for package in packages)
        out.append(
            f"head_ 'versions'; dpkg-query -W -f '${{Package}} ${{Version}} ${{Status}}\\n' {quoted} 2>/dev/null"
        )
        out.append('for b in /opt/sutazai/*/*; do [ -d "$b" ] && echo "$b"; done')
    for unit in dict.fromkeys(units):
        name = unit if "." in unit else f"{unit}.service"
        out.append(
            f"j=$(timeout 5 journalctl -q -u '{name}' -n {lines} --no-pager -o short-iso --since -6h 2>/dev/null | grep -v ': Invoked with '); "
            f"if [ -n \"$j\" ] || systemctl is-enabled -q '{name}' 2>/dev/null; then head_ 'unit {unit}'; "
            f"timeout 4 systemctl show '{name}' -p Id,ActiveState,SubState,Result,ExecMainStatus,NRestarts; "
            f"head_ 'journal {unit}'; printf '%s\\n' \"$j\"; fi"
        )
    for log in logs:
        out.append(f'for f in $(ls -t {log} 2>/dev/null | head -n 2); do head_ "log $f"; tail -n {lines} "$f"; done')
    for question in ask:
        out.append(f"head_ '{question}'; timeout 7 {question} 2>&1 | tail -n 60")
    out += [
        "head_ 'listening'; timeout 3 ss -Hltn",
        "head_ 'kernel'; timeout 3 journalctl -k -p warning -n 15 --no-pager -o short-iso 2>/dev/null",
        "exit 0",
    ]
    return "\n".join(out) + "\n"


_WEIGHTS = [
    (re.compile(r"\b(panic|fatal|emerg|segfault|core dumped)\b", re.IGNORECASE), 6),
    (re.compile(r"out of memory|oom-kill|no space left|read-only file system|too many open files", re.IGNORECASE), 7),
    (re.compile(r"\b(crit(ical)?|alert|abort(ed|ing)?|corrupt\w*)\b", re.IGNORECASE), 5),
    (
        re.compile(
            r"permission denied|\bdenied\b|unauthori[sz]ed|forbidden|authentication failed|NOAUTH|NOPERM|WRONGPASS",
            re.IGNORECASE,
        ),
        5,
    ),
    (re.compile(r"x509|certificate|tls|ssl", re.IGNORECASE), 1),
    (
        re.compile(
            r"unknown (option|directive|key|configuration|parameter)|bad directive|syntax error|invalid|unrecognized",
            re.IGNORECASE,
        ),
        4,
    ),
    (
        re.compile(
            r"address already in use|connection refused|no route to host|\brefused\b|unreachable", re.IGNORECASE
        ),
        4,
    ),
    (re.compile(r"\berr(or)?\b|\[error\]|\bEE?\b:", re.IGNORECASE), 3),
    (
        re.compile(
            r"\bfail(ed|ure|s)?\b|cannot|can't|could not|unable to|not found|missing|mismatch|no such file",
            re.IGNORECASE,
        ),
        3,
    ),
    (re.compile(r"timed? ?out|timeout|deadline exceeded", re.IGNORECASE), 2),
    (re.compile(r"\bwarn(ing)?\b", re.IGNORECASE), 1),
]
_NOISE = [
    (
        re.compile(
            r"systemd\[1\]: .*(Failed with|Main process exited|Scheduled restart|Start request repeated|Failed to)"
        ),
        -4,
    ),
    (re.compile(r"systemd\[1\]: (Start(ed|ing)|Stopp(ed|ing)) "), -8),
    (re.compile(r"\b0 (errors|failed|failures)\b|no errors?\b|error=(nil|none)\b|without error", re.IGNORECASE), -6),
    (re.compile(r"\bINFO\b|\[info\]|\bDEBUG\b|\[debug\]|\bLOG:"), -2),
    (re.compile(r"^\s*(at |File \"|Traceback|\^)"), -3),
]
_VARYING = re.compile(r"\d{4}-\d\d-\d\d[T ][\d:.,+Z-]*|0x[0-9a-f]+|\b[0-9a-f-]{16,}\b|\d+", re.IGNORECASE)


def score(line):
    """How much a line says about a failure; 0 and less say nothing."""
    total = sum(weight for pattern, weight in _WEIGHTS if pattern.search(line))
    if total:
        total += sum(weight for pattern, weight in _NOISE if pattern.search(line))
    return total


def telling_lines(sources, count=3, width=220):
    """The lines that say most. `sources` are (name, text) in the order in which a person would trust them.

    Later lines of a source win over earlier ones, and the same thing is said once."""
    ranked = []
    for order, (name, text) in enumerate(sources):
        lines = [line.strip() for line in text.splitlines()]
        lines = [line for line in lines if line and not line.startswith("### ")]
        for position, line in enumerate(lines):
            points = score(line)
            if points > 0:
                nearness = 2.0 * (position + 1) / len(lines)
                ranked.append((points + nearness - 0.1 * order, order, position, name, line))
    chosen, seen = [], set()
    for _points, order, position, name, line in sorted(ranked, key=lambda entry: (-entry[0], entry[1], -entry[2])):
        same = _VARYING.sub("#", line)[-120:]
        if same in seen:
            continue
        seen.add(same)
        chosen.append((order, position, name, line if len(line) <= width else line[: width - 1] + "…"))
        if len(chosen) == count:
            break
    return [(name, line) for _order, _position, name, line in sorted(chosen)]


def sections(text):
    """A host's answer as {heading: text}."""
    found, current = {}, "start"
    for line in text.splitlines():
        if line.startswith("### "):
            current = line[4:].strip()
            found.setdefault(current, [])
        else:
            found.setdefault(current, []).append(line)
    return {name: "\n".join(lines).strip() for name, lines in found.items() if "".join(lines).strip()}


def log_sections(text: str) -> dict[str, str]:
    """The journals, log files and kernel warnings. A journal's old lines are included only if a unit is not active."""
    found = sections(text)
    logs = {name: body for name, body in found.items() if name.startswith(("journal ", "log ")) or name == "kernel"}
    for name, body in logs.items():
        states = re.findall(r"^ActiveState=(\w+)", found.get(f"unit {name.removeprefix('journal ')}", ""), re.MULTILINE)
        if set(states) == {"active"}:
            entries = re.split(r"\n(?=\S)", body)  # each starts with its time, and its other lines are indented
            logs[name] = "\n".join(entry for entry in entries if entry >= found.get("ten minutes ago", ""))
    return logs
