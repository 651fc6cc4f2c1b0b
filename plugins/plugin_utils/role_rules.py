"""Reads and evaluates a role's meta/rules.yml. The module check_rules documents the format."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

ROLES = Path(__file__).resolve().parents[2] / "roles"
RULES_FILE = "meta/rules.yml"


@dataclass(frozen=True)
class Rule:
    holds: str
    otherwise: str
    needs: str = ""

    @property
    def expression(self) -> str:
        return self.holds.strip().removeprefix("{{").removesuffix("}}").strip()


@dataclass(frozen=True)
class Failure:
    message: str
    #: False if the condition raised an error or returned no boolean.
    evaluated: bool = True


def read(directory: Path, loader: DataLoader) -> tuple[list[Rule], dict[str, Any]]:
    """The rules of the role in `directory`, and the variables that only these rules use."""
    content = loader.load_from_file(str(directory / RULES_FILE), unsafe=True, trusted_as_template=True)
    return [Rule(**rule) for rule in content["rules"]], content.get("vars", {})


def failures(rules: Sequence[Rule], templar: Templar) -> dict[Rule, Failure]:
    """The rules that do not hold, including those that cannot be evaluated."""
    # Within one template, Ansible evaluates each variable only once. After an error, the loop below finds its rule.
    with suppress(AnsibleError):
        conditions = ", ".join(f"({rule.expression})" for rule in rules)
        results = templar.template(trust_as_template(f"{{{{ [{conditions}] }}}}"))
        rules = [rule for rule, result in zip(rules, results, strict=True) if result is not True]
    return {rule: failure for rule in rules if (failure := _failure(rule, templar))}


def _failure(rule: Rule, templar: Templar) -> Failure | None:
    try:
        result = templar.template(rule.holds)
        if isinstance(result, bool):
            return None if result else Failure(str(templar.template(rule.otherwise)).strip())
        cause = "The result is not a boolean."
    except AnsibleError as error:
        cause = str(error)
    return Failure(f"The rule `{' '.join(rule.expression.split())}` cannot be evaluated: {cause}", evaluated=False)


def check(role: str, variables: Mapping[str, Any], loader: DataLoader) -> dict[Rule, Failure]:
    """Evaluates all rules of a running role."""
    rules, private = read(ROLES / role, loader)
    return failures(rules, Templar(loader, variables={**variables, **private}))
