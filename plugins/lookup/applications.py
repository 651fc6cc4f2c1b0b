"""The plan of the applications in the inventory."""

from __future__ import annotations

DOCUMENTATION = r"""
name: applications
short_description: Return the deployment plan of the variable applications
version_added: "0.2.0"
author: SutazAI platform team (@sutazai)
description:
  - Reads the variable C(applications) and its Compose files, and returns each application's networks, stores and Swarm services.
  - Fails with one message that lists every problem. The plan contains secrets, so use it only in tasks with C(no_log).
  - The stores' passwords are derived from C(platform_applications_key). If that variable is not set, the lookup uses the file
    C(applications.key) in C(platform_state_directory).
  - The lookup creates a missing file only if the key check of the role C(pki) has found, in the same run, that no host uses the key. In check
    mode, the lookup uses a temporary key instead.
  - The Compose files are read once in each run.
requirements:
  - Docker Compose 2 or later on the controller
options:
  _terms:
    description: With V(stores), the result has no C(services). With V(data), it describes only the data in use, and needs no key.
    type: list
    elements: str
    required: false
"""

EXAMPLES = r"""
- name: List the applications' routes
  ansible.builtin.debug:
    msg: "{{ query('sutazai.platform.applications') | map(attribute='services') | flatten | map(attribute='route') | select }}"
"""

RETURN = r"""
_raw:
  description:
    - One dictionary for each application, with C(name), C(state), C(delete_data), C(slot), C(settings), C(warnings), C(network),
      C(image_archives), C(stores), C(volumes) and C(services). An absent application has no stores, volumes or services.
  type: list
  elements: dict
"""

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase
from ansible_collections.sutazai.platform.plugins.module_utils.applications.stores import GROUPS, with_passwords
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import message
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.data import summary
from ansible_collections.sutazai.platform.plugins.plugin_utils.application_inputs import native, planned
from ansible_collections.sutazai.platform.plugins.plugin_utils.stored_keys import APPLICATIONS, checked, stored

KEY_VARIABLE = APPLICATIONS.variable


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **options: Any) -> list[Any]:
        if list(terms) not in ([], ["stores"], ["data"]):
            raise AnsibleLookupError("The only terms of the lookup applications are 'stores' and 'data'.")
        known = variables or {}
        if not (entries := self.value(known, "applications")):
            return []
        directory, subnet = (
            self.value(known, f"platform_{name}") for name in ("state_directory", "applications_subnet")
        )
        key = "" if "data" in terms else self.key(self.value(known, KEY_VARIABLE), directory, known)
        applications, problems = planned(entries, known, directory, subnet)
        if problems:
            raise AnsibleLookupError(message(problems, "The applications can't be deployed"))
        if "data" in terms:
            return [self.data(each, known) for each in applications]
        omitted = "services" if terms else ""
        return [
            {name: value for name, value in with_passwords(each, key).items() if name != omitted}
            for each in applications
        ]

    def data(self, application: Mapping[str, Any], variables: Mapping[str, Any]) -> dict[str, Any]:
        """Returns the plan for application_data_info. A host that leaves a store passes its data to the new hosts."""
        name, groups, stores = application["name"], variables["groups"], {}
        for kind, store in application["stores"].items():
            hosts = [*groups.get(GROUPS[kind], ()), *groups.get(f"{GROUPS[kind]}_removed", ())]
            hosts += [variables.get("hostvars", {}).get(host, {}).get("platform_address") for host in hosts]
            stores[kind] = {"hosts": hosts, "databases": store.get("databases", {})}
        return {
            **{key: application[key] for key in ("name", "state", "delete_data", "volumes")},
            "stores": stores,
            "services": [summary(name, each["swarm"], each["pinned_volumes"]) for each in application["services"]],
        }

    def value(self, variables: Mapping[str, Any], name: str) -> Any:
        return native(self._templar.template(variables.get(name)))

    def key(self, given: Any, directory: Any, variables: Mapping[str, Any]) -> str:
        if given is not None:
            return checked([given], KEY_VARIABLE)[0]
        if not directory:
            raise AnsibleLookupError(f"Applications need a key. Set platform_state_directory or {KEY_VARIABLE}.")
        return stored(str(directory), APPLICATIONS, variables)[0]
