"""What preflight knows about the platform, and the shapes its rules work on. Pure: no Ansible objects, no I/O."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any

from ..common.problems import Problem

REQUIRED_GROUPS = ("consul_servers", "rabbitmq", "redis", "postgresql")

#: Shared variables (CONTRIBUTING.md); the roles' own defaults add to them.
PLATFORM_VARIABLES = (
    "platform_name",
    "platform_domain",
    "platform_datacenter",
    "platform_subnet",
    "platform_vip",
    "platform_address",
    "platform_failure_domain",
    "platform_state_directory",
    "platform_package_proxy",
    "platform_artifact_mirror",
    "platform_artifact_bundle",
    "platform_artifact_directory",
    "platform_build_directory",
    "platform_download_proxy",
    "platform_download_no_proxy",
    "platform_api_key_file",
    "platform_identity_keys",
    "platform_applications_key",
    "platform_applications_subnet",
    "platform_high_availability",
    "platform_shared_hosts",
    "platform_smoke_test",
    "platform_edge_address",
    "platform_edge_url",
    "platform_consul_management_token",
    "platform_failover_tests_allowed",
    "platform_lock_wait_seconds",
    "platform_take_lock",
    "platform_rollback",
    "platform_restore_keys",
    "platform_previous_name",
    "platform_skip_down_hosts",
    "platform_tls_directory",
    "platform_tls_ca_file",
    "platform_tls_cert_file",
    "platform_tls_key_file",
    "platform_tls_group",
)

#: Shared variables for which an empty value doesn't mean "none": it would end up in names and paths.
NEVER_EMPTY = (
    *("platform_name", "platform_domain", "platform_address", "platform_state_directory"),
    *(
        "platform_tls_directory",
        "platform_tls_ca_file",
        "platform_tls_cert_file",
        "platform_tls_key_file",
        "platform_tls_group",
    ),
    *("platform_subnet", "platform_postgresql_port", "platform_patroni_port", "platform_postgresql_max_connections"),
    *("platform_postgresql_superuser", "platform_postgresql_scope", "platform_model_deadline_seconds"),
)

#: Shared variables that say what kind of platform is intended, name -> default.
SWITCHES = {"platform_high_availability": True, "platform_shared_hosts": False}

#: Preflight's own settings, name -> default.
SETTINGS: dict[str, Any] = {
    "preflight_required_groups": list(REQUIRED_GROUPS),
    "preflight_extra_groups": [],
    "preflight_debian_release": "13",
    "preflight_memory_needs_mb": {},
    "preflight_memory_required_mb": None,
    "preflight_disk_required_mb": 2048,
    "preflight_clock_skew_limit_seconds": 2,
    "preflight_accept_existing_data": [],
    "preflight_accept_mixed_releases": [],
    "preflight_accept_ports": [],
    "preflight_accept_downloads": [],
    "preflight_network_test": True,
}


@dataclass
class Entry:
    """A host or group as an inventory file spells it, before Ansible merges what has the same name."""

    name: str
    file: str
    line: int
    group: str = ""
    variables: dict[str, str] = field(default_factory=dict)
    replaced: str = ""  # by what is written in the same place under the same name

    @property
    def place(self) -> str:
        return f"{self.file}:{self.line}"


@dataclass
class Host:
    """A host with its variables as the roles will see them."""

    name: str
    groups: tuple[str, ...] = ()
    roles: tuple[str, ...] = ()
    values: dict[str, Any] = field(default_factory=dict)  # set in the inventory, templated
    defaults: dict[str, Any] = field(default_factory=dict)  # of its roles, templated
    raw: dict[str, Any] = field(default_factory=dict)  # as written
    origins: dict[str, str] = field(default_factory=dict)  # file:line
    failed: dict[str, str] = field(default_factory=dict)  # variable that can't be templated -> reason
    missing: dict[str, str] = field(default_factory=dict)  # variable that a role's default needs -> that default's name
    octal: dict[str, str] = field(default_factory=dict)  # number that YAML has read otherwise than it is written
    facts: dict[str, Any] = field(default_factory=dict)  # from the cache, if any
    login: str = ""  # whom Ansible logs in as, if a setting says it
    pipelining: bool = True  # modules reach the host without a file there
    applications: Any = None  # not in `values`, because the rules about secrets do not apply to an application's own

    def get(self, name: str, default: Any = None) -> Any:
        if name in self.values:
            return self.values[name]
        return self.defaults.get(name, default)

    def first(self, *names: str, default: Any = None) -> Any:
        """The value of the first of several spellings that has one."""
        for name in names:
            if (value := self.get(name)) is not None:
                return value
        return default

    def where(self, *names: str) -> str:
        places = [f"{name} ({self.origins[name]})" if name in self.origins else name for name in names]
        return "variable " + ", ".join(places) if len(names) == 1 else "variables " + ", ".join(places)

    @property
    def address(self) -> str:
        value = self.get("platform_address") or self.get("ansible_host") or ""
        return str(value)


@dataclass
class RoleSpec:
    """A role's public interface."""

    name: str
    options: dict[str, dict] = field(default_factory=dict)  # of `main`
    names: frozenset[str] = frozenset()  # of every entry point, and of the defaults
    defaults: dict[str, Any] = field(default_factory=dict)
    variables: dict[str, Any] = field(default_factory=dict)  # vars/main.yml
    directory: str = ""


@dataclass
class Inventory:
    hosts: dict[str, Host] = field(default_factory=dict)
    groups: dict[str, list[str]] = field(default_factory=dict)
    roles: dict[str, RoleSpec] = field(default_factory=dict)
    host_entries: list[Entry] = field(default_factory=list)
    group_entries: list[Entry] = field(default_factory=list)
    sources: list[str] = field(default_factory=list)
    settings: dict[str, Any] = field(default_factory=dict)
    platform_names: frozenset[str] = frozenset()
    example_values: frozenset[str] = frozenset()
    ansible_version: str = ""
    unread: dict[str, str] = field(default_factory=dict)  # file that Ansible left out -> why
    ignored: dict[str, str] = field(default_factory=dict)  # the same for files in group_vars and host_vars
    absent_vault: str = ""  # the vault file, if the inventory has its state but not that file
    variable_files: dict[str, str] = field(
        default_factory=dict
    )  # in a folder group_vars or host_vars -> the name that it is for
    applications: list[dict[str, Any]] = field(default_factory=list)  # the plan, with placeholder passwords
    application_problems: list[Problem] = field(default_factory=list)
    catalogs: dict[tuple[int, str], list[Any]] = field(default_factory=dict)  # the models, by a worker's settings

    def setting(self, name: str) -> Any:
        value = self.settings.get(name)
        return SETTINGS[name] if value is None else value

    def switch(self, name: str) -> bool:
        """One of SWITCHES. It differs from its default only if all hosts agree."""
        default = SWITCHES[name]
        values = {as_boolean(host.values.get(name, default)) for host in self.hosts.values()}
        return not default if values == {not default} else default

    @property
    def trial(self) -> bool:
        """Whether single members are intended."""
        return not self.switch("platform_high_availability")

    @property
    def shares_hosts(self) -> bool:
        """Whether components are intended to run on the same hosts."""
        return self.trial or self.switch("platform_shared_hosts")

    def members(self, group: str) -> list[Host]:
        return [self.hosts[name] for name in self.groups.get(group, []) if name in self.hosts]

    def group_where(self, group: str) -> str:
        places = [entry.place for entry in self.group_entries if entry.name == group]
        if places:
            return f"group {group} ({', '.join(dict.fromkeys(places))})"
        return f"group {group} (not in {', '.join(self.sources)})" if self.sources else f"group {group}"


def as_setting(name: str, value: Any) -> Any:
    """One of preflight's own settings as it is meant: a word is a list of one, a number may be text. What can't be meant stays."""
    kind = type(SETTINGS.get(name))
    if kind is list and isinstance(value, (str, int)):
        return [part.strip() for part in str(value).split(",") if part.strip()]
    if kind is int and isinstance(value, str):
        return float(value) if re.fullmatch(r"\d+(\.\d+)?", value.strip()) else value
    return value


def as_boolean(value: Any) -> bool | None:
    """A value as Ansible's `bool` filter reads it; None if it is neither true nor false."""
    words = {"true": True, "yes": True, "on": True, "1": True, "false": False, "no": False, "off": False, "0": False}
    return words.get(str(value).lower())


def is_address(text: str) -> bool:
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def owning_role(variable: str, roles: Iterable[str]) -> str | None:
    """The role whose prefix a variable has; the longest wins (`consul_service_name` is `consul_service`'s)."""
    owners = [role for role in roles if variable.startswith(f"{role}_")]
    return max(owners, key=len) if owners else None
