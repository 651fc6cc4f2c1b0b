"""Collects the problems and warnings of one application."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..common.problems import Problem, name_list

#: The start of a remedy that needs an edit by hand. Its alternatives do more harm, so preflight's block omits them.
BY_HAND = "Correct that"


def setting(**values: Any) -> str:
    """Settings of an application as YAML that the operator can paste."""
    plain = r'"(?!(?i:true|false|yes|no|on|off|null)")([A-Za-z/][\w./-]*)"'
    return "`" + re.sub(plain, r"\1", json.dumps(values))[1:-1] + "`"


@dataclass
class Report:
    application: str
    problems: list[Problem] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)
    service_warnings: dict[str, list[str]] = field(default_factory=dict)  # text -> services

    def all_warnings(self) -> list[str]:
        return self.warnings + [
            f"{'Each of the services' if len(names) > 1 else 'Service'} {name_list(names)} {text}"
            for text, names in self.service_warnings.items()
        ]

    def problem(self, what: str, remedy: str, place: str = "") -> None:
        where = f"application {self.application}" + (f", {place}" if place else "")
        self.problems.append(Problem(what, where, remedy))


@dataclass
class Service:
    """A service of the Compose model, with what is needed to judge it."""

    name: str
    keys: dict[str, Any]
    project: Mapping[str, Any]
    settings: Mapping[str, Any]
    report: Report

    def get(self, path: str, default: Any = None) -> Any:
        value: Any = self.keys
        for key in path.split("."):
            value = value.get(key) if isinstance(value, dict) else None
        return default if value is None else value

    def allowed(self, consent: str) -> bool:
        return self.name in self.settings.get("allow", {}).get(consent, [])

    def reject(self, key: str, why: str, remedy: str = "") -> None:
        ignore = setting(ignore={self.name: [key]})
        remedy = f"{remedy} Or run without it: {ignore}." if remedy else f"Run the service without it: {ignore}."
        self.report.problem(why, remedy, f"service {self.name}, key {key}")

    def problem(self, key: str, why: str, remedy: str) -> None:
        self.report.problem(why, remedy, f"service {self.name}, key {key}")

    def warn(self, text: str) -> None:
        if self.name not in (names := self.report.service_warnings.setdefault(text, [])):
            names.append(self.name)
