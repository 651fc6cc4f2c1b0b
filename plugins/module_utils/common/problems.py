"""What is wrong, as people are told of it: which sentence, where, and what to do. No input or output here."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable
from dataclasses import dataclass, replace
from typing import Any


@dataclass(frozen=True)
class Problem:
    """One thing that is wrong. `what` and `remedy` are sentences, `where` says which variable or group, and in which file."""

    what: str
    where: str
    remedy: str
    hosts: tuple[str, ...] = ()
    warning: bool = False


def nearest(name: str, names: Iterable[str], cutoff: float = 0.7) -> str | None:
    """The known name that was probably meant."""
    found = difflib.get_close_matches(name, list(names), n=1, cutoff=cutoff)
    return found[0] if found else None


def version_tuple(version: Any) -> tuple[int, ...]:
    """`1.20.6`, `4.0.5-1`, `1:2.3` -> numbers, as far as there are any."""
    text = str(version).split(":", 1)[-1]
    match = re.match(r"v?(\d+(?:\.\d+)*)", text.strip())
    return tuple(int(part) for part in match.group(1).split(".")) if match else ()


def name_list(names: Iterable[str], limit: int = 8) -> str:
    names = list(names)
    more = f" and {len(names) - limit} more" if len(names) > limit else ""
    return ", ".join(names[:limit]) + more


def merged(problems: Iterable[Problem]) -> list[Problem]:
    """One entry for what is wrong in the same way on several hosts."""
    hosts: dict[tuple[Any, ...], dict[str, None]] = {}
    for problem in problems:
        key = (problem.what, problem.where, problem.remedy, problem.warning)
        hosts.setdefault(key, {}).update(dict.fromkeys(problem.hosts))
    return [
        Problem(what, where, remedy, tuple(names), warning) for (what, where, remedy, warning), names in hosts.items()
    ]


def grouped(problems: Iterable[tuple[str, Problem]]) -> list[Problem]:
    """One entry for problems, each given with its host, whose texts differ only in that host's name."""
    groups: list[tuple[list[str], Problem, list[str]]] = []
    for host, problem in problems:
        text = f"{problem.what} {problem.where} {problem.remedy} {problem.warning}"
        words = re.findall(r"[\w-]+(?:\.[\w-]+)*|\S", text)
        # Word by word, because a host may be called `a`.
        for first, _problem, hosts in groups:
            if len(first) == len(words) and all(
                one == other or (one, other) == (hosts[0], host) for one, other in zip(first, words, strict=True)
            ):
                hosts.append(host)
                break
        else:
            groups.append((words, problem, [host]))
    return [
        replace(problem, what=f"{problem.what}{_separator(problem)}The same applies to {name_list(others)}.")
        if others
        else problem
        for _words, problem, (_first, *others) in groups
    ]


def _separator(problem: Problem) -> str:
    """After a table, a sentence needs its own line."""
    return "\n    " if "\n" in problem.what else " "


def message(problems: list[Problem], title: str, hosts_total: int = 0) -> str:
    """All problems as one numbered text."""
    count = f"{len(problems)} problem{'s' if len(problems) != 1 else ''}"
    lines = [f"{title}: {count}. Nothing was changed on any host."]
    for number, problem in enumerate(problems, 1):
        where = problem.where
        if problem.hosts:
            everywhere = hosts_total > 1 and len(problem.hosts) == hosts_total
            where += ", on every host" if everywhere else f", on {name_list(problem.hosts)}"
        lines += ["", f"{number:2d}. {problem.what}", f"    where:  {where}"]
        if problem.remedy:
            lines.append(f"    remedy: {problem.remedy}")
    return "\n".join(lines)
