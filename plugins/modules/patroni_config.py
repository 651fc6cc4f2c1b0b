#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Keep a Patroni cluster's dynamic configuration."""

from __future__ import annotations

DOCUMENTATION = r"""
module: patroni_config
short_description: Manage the dynamic configuration of a Patroni cluster
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Sets the Patroni and PostgreSQL settings that apply to the whole cluster. Compares Patroni's dynamic configuration
    (C(GET /config)) with O(config) and sends the difference (C(PATCH /config)). Members apply the change within one
    C(loop_wait), and report a pending restart if a setting needs one.
  - Settings that are not in O(config) are kept. The exception is C(postgresql.parameters), which the module replaces as a whole.
  - >-
    The module marks the permanent replication slots that it adds, and removes them once they are no longer in O(config). Other slots are kept and
    cause a warning.
options:
  prefer:
    description: Member to query first, normally the leader. The other members are tried if it does not respond.
    type: str
    default: ""
  config:
    description: The desired settings. A null value removes a setting. If empty, the module only reads the configuration.
    type: dict
    default: {}
  settle_seconds:
    description: How long to wait after a change, so that all members can apply it.
    type: int
    default: 0
extends_documentation_fragment: [sutazai.platform.patroni, sutazai.platform.patroni.client]
attributes:
  check_mode: {support: full, description: Reports the changes without applying them.}
  diff_mode: {support: full, description: Shows the settings before and after.}
"""

EXAMPLES = r"""
- name: Apply the dynamic configuration
  sutazai.platform.patroni_config:
    members: {postgresql-1: 10.0.0.41, postgresql-2: 10.0.0.42}
    ca_file: /etc/sutazai/pki/ca.crt
    username: patroni
    password: "{{ patroni_rest_password }}"
    config:
      ttl: 30
      postgresql: {parameters: {max_connections: 200}}
"""

RETURN = r"""
config:
  description: The resulting configuration. In check mode, the configuration that would result.
  returned: always
  type: dict
patch:
  description: Body of the C(PATCH) request.
  returned: always
  type: dict
"""

import json
import time

from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.patroni import (
    apply_patch,
    config_patch,
    foreign_slots,
    marked,
    unmarked,
)
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.patroni_rest import (
    CLIENT_OPTIONS,
    REST_OPTIONS,
    Rest,
)


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **REST_OPTIONS,
            **CLIENT_OPTIONS,
            "prefer": {"type": "str", "default": ""},
            "config": {"type": "dict", "default": {}},
            "settle_seconds": {"type": "int", "default": 0},
        },
        supports_check_mode=True,
    )
    wanted = module.params
    rest = Rest(wanted, wanted["username"], wanted["password"])
    names = sorted(rest.members, key=lambda name: name != wanted["prefer"])
    live, chosen, errors = None, "", []
    for name in names:
        answer, error = rest.ask(name, "/config")
        if isinstance(answer, dict) and not error:
            live, chosen = answer, name
            break
        errors.append(f"{name}: {error or 'no configuration'}")
    if live is None:
        # Patroni's answer while nobody has made the cluster.
        none_yet = any(error.endswith("Bad Gateway") for error in errors)
        module.fail_json(
            msg="The cluster has not been bootstrapped yet. Check `journalctl -u patroni` on its first host."
            if none_yet
            else f"No member returned the dynamic configuration ({'; '.join(errors)}). Check that Patroni is "
            "running and that the cluster has a leader."
        )
    patch = config_patch(live, marked(wanted["config"]))
    for slot in foreign_slots(live, wanted["config"]):
        module.warn(
            f"The permanent replication slot {slot} is kept on every member but is not in patroni_slots. Add "
            "it to patroni_slots, or remove it with `patronictl edit-config` if it is no longer used."
        )
    after = apply_patch(live, patch)
    if patch and not module.check_mode:
        answer, error = rest.ask(chosen, "/config", "PATCH", patch)
        if error:
            module.fail_json(msg=f"{chosen} rejected the configuration change: {error}", patch=patch)
        after = answer if isinstance(answer, dict) else after
        time.sleep(wanted["settle_seconds"])

    def show(config: dict) -> str:
        return json.dumps(config, indent=2, sort_keys=True) + "\n"

    told = {**after, "slots": unmarked(after["slots"])} if after.get("slots") else after
    module.exit_json(
        changed=bool(patch),
        config=told,
        patch=patch,
        diff={"before": show(live), "after": show(after)} if patch else {},
    )


if __name__ == "__main__":
    main()
