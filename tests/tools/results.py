"""The last passed run of each suite and Molecule scenario, in tests/results.json and in the support matrix."""

from __future__ import annotations

import datetime
import hashlib
import json
import re
import subprocess
from collections.abc import Sequence
from typing import TypedDict

from tests.tools import suites
from tests.tools.run import CHECKOUT
from tests.tools.stages import tracked

FILE = CHECKOUT / "tests" / "results.json"
PAGE = CHECKOUT / "docs" / "support-matrix.md"
NOT_SOURCES = (":!*/README.md", ":!docs/support-matrix.md")


class Record(TypedDict):
    date: str
    seconds: int
    sources: str


def load() -> dict[str, Record]:
    return dict(json.loads(FILE.read_text(encoding="utf-8")))


def digest(sources: Sequence[str]) -> str:
    """A digest of the files' names and contents, which does not change with a commit or a rebase."""
    state = hashlib.sha256()
    for name in sorted(tracked(*sources, *NOT_SOURCES)):
        state.update(name.encode() + hashlib.sha256((CHECKOUT / name).read_bytes()).digest())
    return state.hexdigest()[:16]


def git(*arguments: str) -> list[str]:
    """Returns the lines that git prints, or none if it fails."""
    done = subprocess.run(["git", *arguments], cwd=CHECKOUT, capture_output=True, text=True, check=False)
    return done.stdout.splitlines()


def changed_files(last: Record, sources: Sequence[str]) -> list[str]:
    """Returns the sources that differ from the commit that recorded the pass, or from HEAD if none has yet."""
    commits = git("log", "-1", "--format=%H", f"-S{last['sources']}", "--", str(FILE))
    paths = ("--", *sources, *NOT_SOURCES)
    edited = git("diff", "--name-only", *(commits or ["HEAD"]), *paths)
    return sorted(edited + git("ls-files", "--others", "--exclude-standard", *paths))


def why_pending(name: str, sources: Sequence[str]) -> str:
    """Returns why a suite must run, or an empty string."""
    last = load().get(name)
    if last is None:
        return "no recorded pass"
    if last["sources"] == digest(sources):
        return ""
    files = changed_files(last, sources)
    named = ", ".join(files[:3]) + f" and {len(files) - 3} more" * (len(files) > 3)
    return f"{named or 'sources'} changed since {last['date']}"


def record(name: str, sources: str, seconds: float) -> None:
    today = datetime.datetime.now(datetime.UTC).date().isoformat()
    records = {**load(), name: Record(date=today, seconds=round(seconds), sources=sources)}
    lines = [f"  {json.dumps(key)}: {json.dumps(records[key])}" for key in sorted(records)]
    FILE.write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8")
    PAGE.write_text(page(), encoding="utf-8")


def page() -> str:
    """The support matrix with current tables. It ignores the sources' state, so an old result cannot fail CI."""
    passed = {name: f"{last['date']}, in {max(1, round(last['seconds'] / 60))} min" for name, last in load().items()}
    never = "no recorded pass"
    suite_rows = [f"| `{name}` | {suite.about} | {passed.get(name, never)} |" for name, suite in suites.SUITES.items()]
    by_date: dict[str, list[str]] = {}
    for name in suites.scenarios(runnable=False):
        by_date.setdefault(passed.get(name, never).partition(",")[0], []).append(name.removeprefix("molecule/"))
    scenario_rows = [f"| {', '.join(names)} | {date} |" for date, names in sorted(by_date.items())]
    text = PAGE.read_text(encoding="utf-8")
    for heading, rows in (("roles", suites.role_rows()), ("suite", suite_rows), ("scenario/Debian", scenario_rows)):
        text = re.sub(rf"(?m)^(\| {heading} \|.*\n.*\n)(\|.*\n)*", r"\1" + "\n".join(rows) + "\n", text)
    return text
