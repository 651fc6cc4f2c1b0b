"""Checks the whole inventory without touching a host. The rules are in module_utils/preflight; this collects what they look at."""

from __future__ import annotations

import functools
import glob
import linecache
import os
import re
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.errors import AnsibleError
from ansible.inventory.data import InventoryData
from ansible.inventory.manager import IGNORED
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.parsing.vault import EncryptedString
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import connection_loader, inventory_loader
from ansible.release import __version__ as ansible_version
from ansible.utils.display import Display
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import Problem, message
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import (
    application_demand,
    applications,
    sources,
    workload,
)
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import inventory as tier
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.known import (
    CHOSEN,
    KNOWN_ROLES,
    ONLY_IF,
    ROLE_CHOICES,
    roles_of,
)
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.model import (
    SETTINGS,
    Host,
    Inventory,
    RoleSpec,
    as_setting,
    owning_role,
)
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.plan import plan
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.restoring import (
    as_warning,
    can_wait,
    store_roles,
)
from ansible_collections.sutazai.platform.plugins.module_utils.preflight.roles import read_roles
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_state
from ansible_collections.sutazai.platform.plugins.plugin_utils.application_inputs import native, planned, platform_of
from ansible_collections.sutazai.platform.plugins.plugin_utils.application_suggestions import suggestions
from ansible_collections.sutazai.platform.plugins.plugin_utils.compiled_templates import compile_once
from ansible_collections.sutazai.platform.plugins.plugin_utils.inventory_rules import InventoryRules
from ansible_collections.sutazai.platform.plugins.plugin_utils.problem_output import printed_once

try:
    from ansible._internal._datatag._tags import Origin
except ImportError:  # values carry no origin before ansible-core 2.19
    Origin = None

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
display = Display()

#: Variables of the connection that `login` reads.
PIPELINING = ("ansible_pipelining", "ansible_ssh_pipelining")
LOGIN = ("ansible_user", "ansible_ssh_user", *PIPELINING)

#: An expression that only names another variable; resolved without compiling it, which matters with a thousand hosts.
REFERENCE = re.compile(r"^\{\{\s*([a-zA-Z_]\w*)\s*\}\}$")


class Collector:
    """Builds the rules' model from Ansible's variables."""

    def __init__(
        self, templar: Any, loader: Any, task_vars: dict, roles: tuple[dict[str, RoleSpec], frozenset[str]]
    ) -> None:
        self.templar, self.loader, self.task_vars = templar, loader, task_vars
        self.hostvars = task_vars["hostvars"]
        self.here = os.getcwd()
        self.roles, self.platform_names = roles
        self.prefixes = tuple(f"{role}_" for role in {*KNOWN_ROLES, *self.roles}) + ("platform_", "preflight_")
        self.shared_defaults: dict[tuple, tuple[dict, dict]] = {}
        self.variables: dict[str, dict] = {}
        self.file_contents: dict[tuple[str, bool], list[dict]] = {}

    def shown(self, path: str) -> str:
        relative = os.path.relpath(path, self.here)
        return path if relative.startswith("../..") else relative

    def inventory(self, stop_above_limits: bool = False) -> Inventory:
        """Returns the model. With `stop_above_limits`, an oversized application leaves the remaining hosts out."""
        groups = {str(name): [str(host) for host in hosts] for name, hosts in self.task_vars["groups"].items()}
        belongs: dict[str, list[str]] = {}
        for group, members in groups.items():
            for host in members:
                belongs.setdefault(host, []).append(group)
        names = [
            name
            for name in groups.get("all", [])
            # Out of a file in UTF-16 Ansible makes hosts with such names; `unread` says which file.
            if "\0" not in name and (name != "localhost" or set(belongs[name]) - {"all", "ungrouped"})
        ]
        given = [str(source) for source in self.task_vars.get("ansible_inventory_sources") or []]
        files = sources.inventory_files(given)
        host_entries, group_entries = sources.read(files, {file: self.shown(file) for file in files})
        result = Inventory(
            groups=groups,
            roles=self.roles,
            host_entries=host_entries,
            group_entries=group_entries,
            sources=[self.shown(source) for source in given if "," not in source],
            platform_names=self.platform_names,
            example_values=self.example_values(given),
            ansible_version=ansible_version,
            unread={**self.unparsed(given), **self.unread(files)},
            ignored={
                self.shown(path): cause
                for folder in self.variable_folders(given)
                for path, cause in sources.ignored_variable_files(folder, constants.YAML_FILENAME_EXTENSIONS).items()
            },
            variable_files=self.variable_files(given),
            absent_vault=self.absent_vault(given),
        )
        source = None
        for name in names:
            host = result.hosts[name] = self.host(name, tuple(belongs[name]))
            if host.applications and not source:
                source, directory = host, host.get("platform_state_directory")
                result.applications, result.application_problems = planned(
                    host.applications, self.task_vars, directory, host.get(applications.SUBNET)
                )
                if stop_above_limits and applications.above_limits(result):
                    break
        first = next(iter(result.hosts.values()), None)
        result.settings = {name: first.values[name] for name in SETTINGS if first and name in first.values}
        return result

    def examine(self, restoring: bool = False) -> tuple[Inventory, list[Problem], list[Problem], int]:
        """The inventory, its problems and warnings, and the number of rules that are left to the running roles."""
        inventory = self.inventory(stop_above_limits=not restoring)  # no application may delay a restore
        if not restoring and (oversized := applications.above_limits(inventory)):
            return inventory, oversized, [], 0
        problems, warnings = tier.check(inventory)
        required, optional = InventoryRules(inventory, self.loader), InventoryRules(inventory, self.loader)
        no_facts: dict[str, Any] = {}
        for name, host in inventory.hosts.items() if not tier.blocking(inventory) else ():
            shared = {"ansible_facts": host.facts or no_facts, "hostvars": self.hostvars, "groups": inventory.groups}
            variables = {**self.variables[name], **shared}
            later = tuple(role for role in host.roles if restoring and role not in store_roles(host))
            required.check(replace(host, roles=tuple(role for role in host.roles if role not in later)), variables)
            optional.check(replace(host, roles=later), variables)
        postponed = can_wait(inventory, problems) if restoring else []
        warnings += map(as_warning, postponed + optional.problems(problems))
        problems = [problem for problem in problems if problem not in postponed]
        return inventory, problems + required.problems(problems), warnings, len(required.deferred | optional.deferred)

    def host(self, name: str, groups: tuple[str, ...]) -> Host:
        everything = {**self.hostvars.raw_get(name), "ansible_check_mode": True}  # so that no lookup creates a key
        self.variables[name] = everything
        facts = everything.get("ansible_facts")
        templar = self.templar.copy_with_new_env(
            available_variables={"ansible_facts": {}, **everything, "hostvars": self.hostvars}
        )
        roles = roles_of(
            groups,
            self.roles,
            inventory=self.task_vars["groups"],
            chosen=chosen_roles(everything, templar),
            unset=[name for name in ONLY_IF.values() if is_unset(name, everything, templar)],
        )
        host = Host(name, groups, roles, facts=facts if isinstance(facts, dict) else {})
        host.login, host.pipelining = self.login(everything, templar)
        for key, value in everything.items():
            if key == "ansible_host" or (key.startswith(self.prefixes) and key not in self.roles):
                host.raw[str(key)] = value
                untagged = value is None or isinstance(value, bool)
                origin = self.origin(self.key_that_sets(host, key, value) if untagged else key, value)
                if origin:
                    host.origins[str(key)] = origin
        for key, value in host.raw.items():
            try:
                host.values[key] = as_setting(key, plain(self.value(key, value, everything, templar)))
                if literal := self.octal(key, value):
                    host.octal[key] = literal
            except Exception as error:  # whatever an expression or a lookup raises is the finding
                if not about_facts(value, error):
                    host.failed[key] = reason(error)
        if "applications" in everything and applications.serves_applications(host):
            host.origins["applications"] = self.origin("applications", everything["applications"])
            try:
                host.applications = native(evaluated(everything["applications"], everything, templar)) or None
            except Exception as error:  # as for the other variables
                host.failed["applications"] = reason(error)
        alike = (
            groups,
            roles,
            tuple(sorted(host.raw)),
        )  # their defaults differ in what no rule looks at, such as addresses
        if alike not in self.shared_defaults:
            self.shared_defaults[alike] = self.role_defaults(host, everything)
        host.defaults, host.missing = self.shared_defaults[alike]
        return host

    def value(self, name: str, value: Any, everything: dict, templar: Any) -> Any:
        """A variable's value. In its role it may also refer to the role's defaults, as a copied default does."""
        try:
            return evaluated(value, everything, templar)
        except AnsibleError as error:
            role = owning_role(name, self.roles)
            if not role or undefined_name(error) not in self.roles[role].defaults:
                raise
            variables = {"ansible_facts": {}, **self.roles[role].defaults, **everything, "hostvars": self.hostvars}
            return evaluated(value, variables, self.templar.copy_with_new_env(available_variables=variables))

    def login(self, everything: dict, templar: Any) -> tuple[str, bool]:
        """Whom Ansible logs in as over SSH, and whether with pipelining: by the inventory, the play, ansible.cfg and the environment."""
        connection = str(everything.get("ansible_connection") or constants.DEFAULT_TRANSPORT)
        if connection.rpartition(".")[2] not in ("ssh", "smart"):
            return "", True
        # Those of the play stand above the inventory's.
        given = {**everything, **{name: self.task_vars[name] for name in PIPELINING if name in self.task_vars}}
        try:
            variables = {name: evaluated(given[name], everything, templar) for name in LOGIN if name in given}
            connection_loader.get("ssh", class_only=True)  # only then are its settings known
            user, pipelining = (
                constants.config.get_config_value(
                    name, plugin_type="connection", plugin_name="ssh", variables=variables
                )
                for name in ("remote_user", "pipelining")
            )
        except Exception:  # whatever an expression raises is said where it is used
            return "", True
        return str(user or ""), bool(pipelining)

    def role_defaults(self, host: Host, everything: dict) -> tuple[dict[str, Any], dict[str, str]]:
        """Values of the role defaults that the inventory leaves alone, and what they need that isn't there."""
        values: dict[str, Any] = {}
        missing: dict[str, str] = {}
        for role in host.roles:
            spec: RoleSpec = self.roles[role]
            variables = {
                "ansible_facts": {},
                **spec.defaults,
                **everything,
                **spec.variables,
                "hostvars": self.hostvars,
            }
            templar = self.templar.copy_with_new_env(available_variables=variables)
            for name, value in spec.defaults.items():
                if name in host.raw:
                    continue
                if isinstance(value, str) and re.search(r"\b(lookup|query|q)\s*\(", value):
                    continue  # may write or ask something; evaluated when the role runs
                try:
                    values[str(name)] = evaluated(value, variables, templar)
                except Exception as error:
                    needed = undefined_name(error)
                    known = needed and (needed.startswith("platform_") or owning_role(needed, self.roles))
                    if known and needed not in host.raw and not about_facts(value, error):
                        missing.setdefault(needed, str(name))
        return values, missing

    def octal(self, key: str, value: Any) -> str:
        """How a number is written, if that isn't how YAML reads it."""
        tag = Origin and not isinstance(value, bool) and isinstance(value, int) and Origin.get_tag(value)
        if not tag or not tag.path or not tag.line_num:
            return ""
        found = re.search(rf"\b{re.escape(key)}[\"']?\s*:\s*(0[0-7_]+)\b", linecache.getline(tag.path, tag.line_num))
        return found[1] if found else ""

    def unparsed(self, given: list[str]) -> dict[str, str]:
        """Sources of any kind that failed in this run. A script or a cloud plugin might succeed if it were run again."""
        parsed = {str(source) for source in self.hostvars._inventory._inventory.processed_sources}
        return {self.shown(path): cause for path, cause in sources.unparsed(given, parsed, IGNORED).items()}

    def unread(self, files: list[str]) -> dict[str, str]:
        """Inventory files that Ansible has left out with a warning, and why. They are read once more, by the same plugins."""
        found = {}
        for file in files:
            try:
                with open(file, "rb") as handle:
                    data = handle.read()
            except OSError as error:
                found[self.shown(file)] = str(error.strerror)
                continue
            if IGNORED.search(os.path.basename(file).encode()):
                continue
            if sources.wide(data):
                found[self.shown(file)] = sources.unreadable(data)
                continue
            if (
                not sources.is_inventory(file, data)
                or sources.wrong_case(file)
                or re.search(rb"^plugin\s*:", data, re.M)
            ):
                continue
            causes = []
            for name in ("yaml", "ini", "toml"):
                plugin = inventory_loader.get(name)
                try:
                    if plugin.verify_file(file):
                        plugin.parse(InventoryData(), self.loader, file, cache=False)
                        break
                except Exception as error:  # whatever keeps Ansible from reading it
                    causes.append(reason(error))
            else:
                found[self.shown(file)] = (
                    sources.unreadable(data) or (causes or ["no inventory plugin supports this file"])[0]
                )
        return found

    def variable_folders(self, given: list[str]) -> list[str]:
        folders = {
            source if os.path.isdir(source) else os.path.dirname(source) or "." for source in given if "," not in source
        }
        folders.add(str(self.task_vars.get("playbook_dir") or "."))
        return [os.path.join(folder, part) for folder in sorted(folders) for part in ("group_vars", "host_vars")]

    def absent_vault(self, given: list[str]) -> str:
        for folder in map(Path, self.variable_folders(given)):
            vault = folder.parent / inventory_state.VAULT
            if (folder.parent / inventory_state.NAME).is_dir() and not vault.exists():
                return self.shown(str(vault))
        return ""

    def variable_files(self, given: list[str]) -> dict[str, str]:
        """Files and folders in group_vars and host_vars, with the group or host that each is for."""
        found = {}
        for folder in self.variable_folders(given):
            for path in glob.glob(os.path.join(folder, "*")):
                stem, ending = os.path.splitext(os.path.basename(path))
                if os.path.isdir(path) or ending in ("", ".yml", ".yaml", ".json"):
                    found[self.shown(path)] = os.path.basename(path) if os.path.isdir(path) else stem
        return found

    def key_that_sets(self, host: Host, key: str, value: bool | None) -> str:
        """These values carry no origin, and Ansible keeps the key of the first definition, which may be overridden."""
        for entity in (host.name, *sorted(set(host.groups) - {"all"}, reverse=True), "all"):
            for content in reversed(self.variables_in_files(entity, is_host=entity == host.name)):
                if key in content and content[key] is value:
                    return next(name for name in content if name == key)
        return key

    def variables_in_files(self, entity: str, is_host: bool) -> list[dict]:
        """The contents of a host's or a group's variable files, which Ansible has already loaded."""
        if (entity, is_host) not in self.file_contents:
            given = [str(source) for source in self.task_vars.get("ansible_inventory_sources") or []]
            self.file_contents[entity, is_host] = [
                self.loader.load_from_file(path, cache="all", unsafe=True, trusted_as_template=True) or {}
                for folder in self.variable_folders(given)
                if folder.endswith("host_vars") == is_host
                for path in self.loader.find_vars_files(os.path.realpath(folder), entity)
            ]
        return self.file_contents[entity, is_host]

    def origin(self, key: Any, value: Any) -> str:
        tag = Origin and (Origin.get_tag(value) or Origin.get_tag(key))
        if not tag:
            return ""
        if tag.path:
            return self.shown(tag.path) + (f":{tag.line_num}" if tag.line_num else "")
        return str(tag.description or "").strip("<>")

    def example_values(self, given: list[str]) -> frozenset[str]:
        """The values in files such as vault.example.yml, from the inventory and the collection. No secret may have one."""
        folders = [
            source if os.path.isdir(source) else os.path.dirname(source) for source in given if "," not in source
        ]
        folders.append(os.path.join(ROOT, "examples"))
        patterns = [os.path.join(folder, "**", "*example.yml") for folder in folders]
        files = {file for pattern in patterns for file in glob.glob(pattern, recursive=True)}
        values: set[str] = set()
        for file in sorted(files):
            try:
                # Ansible would reuse a cached copy, whose templates it does not render.
                content = self.loader.load_from_file(file, cache="none")
            except AnsibleError:
                continue
            values |= (
                {str(value) for key, value in content.items() if isinstance(value, str)}
                if isinstance(content, dict)
                else set()
            )
        return frozenset(value for value in values if value and "{{" not in value)


def evaluated(value: Any, variables: dict, templar: Any) -> Any:
    while isinstance(value, str) and (reference := REFERENCE.match(value)) and reference.group(1) in variables:
        value = variables[reference.group(1)]
    if isinstance(value, (str, dict, list, tuple)) and "{" in str(value):
        return templar.template(value)
    return value


def plain(value: Any) -> Any:
    """Without what was encrypted one by one, in tables too."""
    if isinstance(value, EncryptedString):
        return str(value)
    if isinstance(value, dict) and any(isinstance(inner, (EncryptedString, dict, list)) for inner in value.values()):
        return {key: plain(inner) for key, inner in value.items()}
    if isinstance(value, list) and any(isinstance(inner, (EncryptedString, dict, list)) for inner in value):
        return [plain(inner) for inner in value]
    return value


def chosen_roles(everything: dict, templar: Any) -> dict[str, str]:
    """What the variables say that choose between roles. What can't be evaluated is reported as such, and here as if it weren't set."""
    chosen = {}
    for variable in sorted(set(ROLE_CHOICES.values()) & set(everything)):
        try:
            chosen[variable] = str(evaluated(everything[variable], everything, templar))
        except Exception:  # as with every other variable: whatever it raises
            chosen[variable] = CHOSEN[variable]
    return chosen


def is_unset(name: str, everything: dict, templar: Any) -> bool:
    try:
        return not evaluated(everything.get(name), everything, templar)
    except Exception:  # reported with the other variables that can't be evaluated
        return False


def reason(error: Exception) -> str:
    """The innermost sentence of a templating error, on one line."""
    while error.__cause__ is not None and undefined_name(error) is None:
        error = error.__cause__
    text = " ".join(str(getattr(error, "message", "") or error).split())
    match = re.search(r"'[\w.]+' is undefined", text)
    return (match.group(0) if match else text).rstrip(".")[:300]


def undefined_name(error: BaseException | None) -> str | None:
    while error is not None:
        match = re.search(r"'(\w+)' is undefined", str(error))
        if match:
            return match.group(1)
        error = error.__cause__
    return None


def about_facts(value: Any, error: BaseException) -> bool:
    """Facts aren't known yet; what depends on them is left to the hosts' own check."""
    texts = [str(value)]
    while error is not None:
        texts.append(str(error))
        error = error.__cause__
    return any("ansible_facts" in text or "ansible_local" in text for text in texts)


class ActionModule(ActionBase):
    _requires_connection = False
    _VALID_ARGS = frozenset({"roles_directory", "details", "print_problems", "restoring"})
    _supports_check_mode = True

    def run(self, tmp: Any = None, task_vars: dict | None = None) -> dict:
        result = super().run(tmp, task_vars)
        roles_directory = self._task.args.get("roles_directory") or os.path.join(ROOT, "roles")
        roles = read_roles(
            roles_directory, functools.partial(self._loader.load_from_file, unsafe=True, trusted_as_template=True)
        )
        compile_once(constants.DEFAULT_LOCAL_TMP)  # the hosts share almost all templates
        collector = Collector(self._templar, self._loader, task_vars or {}, roles)
        restoring = boolean(self._task.args.get("restoring", False))
        inventory, problems, warnings, deferred = collector.examine(restoring)
        for warning in warnings:
            where = f"{warning.where}, on {', '.join(warning.hosts)}" if warning.hosts else warning.where
            display.warning(f"{warning.what} {warning.remedy} ({where})")
        result.update(
            changed=False, hosts=len(inventory.hosts), problem_count=len(problems), warning_count=len(warnings)
        )
        if self._task.args.get("details"):  # for programs; a person has all of it in the message
            result.update(
                problems=[asdict(problem) for problem in problems], cautions=[asdict(problem) for problem in warnings]
            )
        if problems:
            text = message(problems, "The inventory can't be used", len(inventory.hosts))
            offers = {problem for problem in inventory.application_problems if "`" in problem.remedy}
            if offers.intersection(problems) and (source := applications.source(inventory)):
                directory, subnet = source.get("platform_state_directory"), source.get(applications.SUBNET)
                text += suggestions(source.applications, platform_of(collector.task_vars, directory, subnet))
            result.update(failed=True, msg=printed_once(text) if self._task.args.get("print_problems") else text)
        else:
            result["members"] = {host.name: host.address for host in inventory.hosts.values()}
            result["plan"] = {host.name: plan(inventory, host) for host in inventory.hosts.values()}
            for name, needs in result["plan"].items() if restoring else ():
                stores = store_roles(inventory.hosts[name])
                needs["download_roles"] = [role for role in needs["download_roles"] if role in stores]
            for name, needs in () if restoring else result["plan"].items():  # no model may delay a restore
                needs.update(workload.plan(inventory, inventory.hosts[name]))
            result["clock_skew_limit_seconds"] = inventory.setting("preflight_clock_skew_limit_seconds")
            result["msg"] = f"The inventory of {len(inventory.hosts)} hosts is valid."
            if demand := application_demand.summary(inventory):
                display.display(demand)
            if deferred:
                display.display(f"Rules that need data from the hosts, and run with their roles: {deferred}")
        return result
