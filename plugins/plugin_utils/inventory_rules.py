"""Evaluates the roles' rules for the hosts of an inventory, with the variables that each role will have."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.sutazai.platform.plugins.module_utils.bundle.contents import ROLE, flatten
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import Problem, merged
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.known import CALLED_ROLES
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import Host, Inventory
from ansible_collections.sutazai.platform.plugins.plugin_utils import role_rules
from ansible_collections.sutazai.platform.plugins.plugin_utils.role_rules import Failure, Rule

FACTS = frozenset({"ansible_facts", "ansible_local"})
#: Lookups and the collection's filters can read variables that an expression does not name.
INDIRECT = frozenset({"lookup", "query", "q", "vars", "sutazai"})
#: This lookup reads only `groups` and `hostvars`, so all hosts get the same result.
MODELS = "query('sutazai.platform.models')"
WORD = r"\w+"
#: Excludes attributes and keys, such as another host's platform_address.
REFERENCE = r"""(?<![\w.'"])\w+|sutazai(?=\.platform\.)"""
LOCATION = ("ansible_host", "platform_address", "platform_failure_domain")
#: What a role registers, or passes to its own task files.
UNDEFINED_PRIVATE = re.compile(r"'__\w+' is undefined")


@dataclass(frozen=True)
class Finding:
    rule: Rule
    problem: Problem
    evaluated: bool
    #: The variables and groups on which the rule depends.
    names: frozenset[str]


@dataclass
class InventoryRules:
    inventory: Inventory
    loader: DataLoader
    findings: list[Finding] = field(default_factory=list)
    #: Rules that only the running role can evaluate.
    deferred: set[Rule] = field(default_factory=set)
    _files: dict[str, tuple[list[Rule], dict[str, Any]]] = field(default_factory=dict)
    _includes: dict[str, list[tuple[str, dict[str, Any]]]] = field(default_factory=dict)
    #: By id. Each entry keeps its value alive, so that the id stays unique.
    _words: dict[tuple[int, str], tuple[Any, frozenset[str]]] = field(default_factory=dict)
    _passed: set[tuple[object, ...]] = field(default_factory=set)
    _shared: dict[tuple[object, ...], dict[str, Any] | None] = field(default_factory=dict)

    def check(self, host: Host, variables: Mapping[str, Any]) -> None:
        """Evaluates the rules of the host's roles, and of the roles that they include."""
        has_consul = self.inventory.groups.get("consul_servers") and "consul_servers_removed" not in host.groups
        skipped = () if has_consul else ("consul", "consul_service")
        for role in host.roles:
            if role in skipped:
                continue
            spec = self.inventory.roles[role]
            scope = {**spec.defaults, **variables, **spec.variables}
            self._check_role(host, role, scope)
            for included, task in self._included_by(role):
                if included not in skipped:
                    self._check_include(host, included, scope, task)

    def problems(self, reported: list[Problem]) -> list[Problem]:
        """The findings, without the probable consequences of the `reported` problems."""
        places = re.sub(r"\(.*?\)", "", " ".join(problem.where for problem in reported))
        subjects = set(re.findall(r"\w+", places)) - {"variable", "variables", "group", "host", "hosts"}
        broken = [found for found in self.findings if found.evaluated and not found.names & subjects]
        return list(merged(found.problem for found in (broken if broken or reported else self.findings)))

    def _check_include(self, host: Host, role: str, outer: dict[str, Any], task: dict[str, Any]) -> None:
        spec = self.inventory.roles[role]
        scope = {**spec.defaults, **outer, **spec.variables, **task.get("vars", {})}
        loop_var, when = task.get("loop_control", {}).get("loop_var", "item"), task.get("when", [])
        try:
            items = Templar(self.loader, scope).template(task["loop"]) if "loop" in task else [None]
            for inner in ({**scope, loop_var: item} for item in items):
                conditions = when if isinstance(when, list) else [when]
                if all(Templar(self.loader, inner).evaluate_conditional(condition) for condition in conditions):
                    self._check_role(host, role, inner)
        except AnsibleError:  # the loop or the condition needs facts or results
            self.deferred.update(self._file(role)[0])

    def _check_role(self, host: Host, role: str, variables: dict[str, Any]) -> None:
        rules, private = self._file(role)
        scope = {**variables, **private}
        self.deferred.update(rule for rule in rules if rule.needs)
        names = {rule: self._names(rule.holds, scope) for rule in rules if not rule.needs}
        # Hosts share the objects that come from group_vars and from roles, so most rules are evaluated only once.
        alike = host.groups, *((name, id(value)) for name, value in host.raw.items() if name not in LOCATION)
        keys = {rule: (rule, used & INDIRECT and alike, _identities(used, scope)) for rule, used in names.items()}
        pending = [rule for rule, key in keys.items() if key not in self._passed]
        shared = self._shared_values({name for rule in pending for name in names[rule]}, scope)
        failed = role_rules.failures(pending, Templar(self.loader, {**scope, **shared})) if pending else {}
        self._passed.update(keys[rule] for rule in pending if rule not in failed)
        for rule, failure in failed.items():
            settings = sorted(names[rule] & host.raw.keys())
            needs_facts = any(self._names(host.raw[name], scope) & FACTS for name in settings)
            if needs_facts or (role in CALLED_ROLES and UNDEFINED_PRIVATE.search(failure.message)):
                self.deferred.add(rule)
            else:
                problem = _problem(host, role, failure, settings)
                self.findings.append(Finding(rule, problem, failure.evaluated, names[rule]))

    def _shared_values(self, names: set[str], scope: dict[str, Any]) -> dict[str, Any]:
        """Returns the values that an earlier host also needed. Many read all hosts, which would take quadratic time."""
        values: dict[str, Any] = {}
        for name in names & scope.keys() - {"vars"}:
            if not (used := self._names(scope[name], scope, REFERENCE)) or used & INDIRECT:
                continue
            if (key := (name, id(scope[name]), _identities(used, scope))) not in self._shared:
                self._shared[key] = None
            elif self._shared[key] is None:
                self._shared[key] = {}
                with suppress(AnsibleError):  # the rule that needs the variable reports the error
                    self._shared[key] = {name: Templar(self.loader, scope).template(scope[name])}
            values.update(self._shared[key] or {})
        return values

    def _names(self, value: Any, scope: dict[str, Any], pattern: str = WORD) -> frozenset[str]:
        """The words in the value's templates, and in those of all variables that they name."""
        found: set[str] = set()
        values = [value]
        while values:
            value = values.pop()
            if (key := (id(value), pattern)) not in self._words:
                self._words[key] = value, frozenset(_template_words(value, pattern))
            new = self._words[key][1] - found
            found |= new
            values += [scope[name] for name in new if name in scope and name != "vars"]
        return frozenset(found)

    def _file(self, role: str) -> tuple[list[Rule], dict[str, Any]]:
        if role not in self._files:
            directory = Path(self.inventory.roles[role].directory)
            exists = (directory / role_rules.RULES_FILE).exists()
            self._files[role] = role_rules.read(directory, self.loader) if exists else ([], {})
        return self._files[role]

    def _included_by(self, role: str) -> list[tuple[str, dict[str, Any]]]:
        """Each task of the role that applies a helper role with rules, and that helper role."""
        if role not in self._includes:
            helpers = {
                f"sutazai.platform.{name}": name
                for name in CALLED_ROLES
                if name in self.inventory.roles and self._file(name)[0]
            }
            self._includes[role] = [
                (helpers[task[action]["name"]], task)
                for path in sorted(Path(self.inventory.roles[role].directory, "tasks").glob("*.yml"))
                if helpers.keys() & re.findall(r"sutazai\.platform\.\w+", path.read_text(encoding="utf-8"))
                for task in flatten(self.loader.load_from_file(str(path), unsafe=True, trusted_as_template=True))
                for action in ROLE
                if action in task and task[action]["name"] in helpers and "tasks_from" not in task[action]
            ]
        return self._includes[role]


def _identities(names: frozenset[str], scope: dict[str, Any]) -> frozenset[tuple[str, int]]:
    return frozenset((name, id(scope[name])) for name in names if name in scope)


def _template_words(value: Any, pattern: str) -> Iterator[str]:
    if isinstance(value, str) and "{" in value:
        yield from re.findall(pattern, value.replace(MODELS, "hostvars"))
    elif isinstance(value, (dict, list)):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from _template_words(inner, pattern)


def _problem(host: Host, role: str, failure: Failure, settings: list[str]) -> Problem:
    """A rule's message includes its remedy."""
    mentioned = host.raw.keys() & re.findall(r"\w+", failure.message)
    named = sorted(mentioned.intersection(settings) or mentioned.union(settings))
    remedy = "" if failure.evaluated else "Define or correct the variables that this rule uses."
    return Problem(failure.message, host.where(*named) if named else f"role {role}", remedy, (host.name,))
