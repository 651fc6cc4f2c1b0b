"""The current host's firewall rules. The decisions are in module_utils/firewall; this file reads the variables."""

from __future__ import annotations

DOCUMENTATION = r"""
name: firewall_policy
short_description: Generate the current host's nftables rules from the inventory
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description:
  - Combines the ports in C(meta/components.yml) with the inventory's groups, addresses and C(firewall_*) variables. A port that the inventory does not
    set has the default of its role.
  - Needs no facts and no connection.
options:
  _terms:
    description:
      - V(members) returns the addresses of the play's hosts by group instead, for M(sutazai.platform.firewall_info).
      - V(needed), followed by a list of hosts, returns the services of this host that those hosts use, for M(sutazai.platform.preflight_network).
      - V(problem) returns the message about the first invalid setting, or an empty string. Settings that need facts are left to the role.
      - V(applications), followed by the result of P(sutazai.platform.applications#lookup), returns the policy for M(sutazai.platform.application_network).
    type: list
    elements: raw
"""

EXAMPLES = r"""
- name: Print the host's firewall rules
  ansible.builtin.debug:
    msg: "{{ lookup('sutazai.platform.firewall_policy').ruleset }}"
"""

RETURN = r"""
_raw:
  description: One dictionary, for the option C(policy) of M(sutazai.platform.firewall).
  type: list
  elements: dict
"""

import functools
import os
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError, AnsibleUndefinedVariable
from ansible.plugins.lookup import LookupBase
from ansible_collections.sutazai.platform.plugins.module_utils.application_network.policy import (
    policy as application_policy,
)
from ansible_collections.sutazai.platform.plugins.module_utils.common.components import COLLECTION
from ansible_collections.sutazai.platform.plugins.module_utils.firewall import policy, ruleset
from ansible_collections.sutazai.platform.plugins.module_utils.firewall.settings import SettingError
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import network


class LookupModule(LookupBase):
    def run(self, terms: list[Any], variables: Mapping[str, Any] | None = None, **options: Any) -> list[Any]:
        if list(terms) == ["problem"]:
            return [self.problem(variables or {})]
        try:
            return self.generate(terms, variables or {})
        except SettingError as error:
            raise AnsibleError(str(error)) from None

    def problem(self, own: Mapping[str, Any]) -> str:
        try:
            with suppress(AnsibleUndefinedVariable):  # preflight itself reports undefined variables other than facts
                self.generate([], own)
        except SettingError as error:
            return str(error)
        return ""

    def generate(self, terms: list[Any], own: Mapping[str, Any]) -> list[Any]:
        host, hostvars = str(own["inventory_hostname"]), own["hostvars"]

        @functools.cache
        def given(name: str) -> Mapping[str, Any]:
            return own if name == host else {**hostvars.raw_get(name), "hostvars": hostvars}

        def variable(of: str, name: str, role: str) -> Any:
            scope = given(of)
            if name not in scope and not role:
                return None
            if name not in scope or "{" in str(scope[name]):  # a value may refer to its role's defaults and variables
                role = role or name.partition("_")[0]
                scope = {**self.role_file(role, "defaults"), **scope}
                if name not in scope or "{" in str(scope[name]):
                    scope = {**scope, **self.role_file(role, "vars")}
            value = scope.get(name)
            if name == "agent_environment" and isinstance(value, Mapping):  # other values may need facts
                value = {key: value[key] for key in value if policy.AGENT_URL.fullmatch(key)}
            return None if value is None else self._templar.copy_with_new_env(available_variables=scope).template(value)

        platform = policy.Platform(own["groups"], variable)
        if list(terms) == ["members"]:
            return [platform.members(own["ansible_play_hosts_all"])]
        if terms and terms[0] == "applications":
            return [application_policy(platform, host, terms[1])]
        if terms and terms[0] == "needed":
            return [network.needed(platform, host, terms[1])]
        rules = ruleset.render(policy.policy(platform, host))
        peers = [addresses[0] for name, addresses in platform.addresses.items() if addresses and name != host]
        ssh_ports = [str(port) for port in variable(host, "firewall_ssh_ports", "firewall")]
        return [{"ruleset": rules, "addresses": platform.addresses[host], "peers": peers, "ssh_ports": ssh_ports}]

    def role_file(self, role: str, directory: str) -> Mapping[str, Any]:
        path = os.path.join(COLLECTION, "roles", role, directory, "main.yml")
        if not os.path.exists(path):
            return {}
        return self._loader.load_from_file(path, cache="all", unsafe=True, trusted_as_template=True) or {}
