#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""List the paths and images that the Swarm's services need."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_usage_info
short_description: List the paths and images that the Swarm's services and their rollbacks need
version_added: 0.2.0
author: SutazAI platform team (@sutazai)
description:
  - Reads the current and the previous specification of every service, and the applications' earlier releases. Run the module on a manager.
extends_documentation_fragment: [sutazai.platform.swarm]
attributes:
  check_mode: {support: full, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: List the paths and images in use
  sutazai.platform.application_usage_info:
  register: usage
"""

RETURN = r"""
used:
  description: The sources of mounts, and the images.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import history
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    no_swarm_yet,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.image import repository_of


def main() -> None:
    module = AnsibleModule(argument_spec=CONNECTION_ARGUMENTS, supports_check_mode=True)
    engine = Engine(module.params["socket"])
    try:
        empty = module.check_mode and no_swarm_yet(engine)
        services, configs = ([] if empty else engine.get(path) or [] for path in ("/services", "/configs"))
    except (EngineRefused, EngineUnreachable) as error:
        module.fail_json(msg=str(error))
    used = set()
    deployed = [each[key] for each in services for key in ("Spec", "PreviousSpec") if each.get(key)]
    for specification in deployed + history.specifications(configs):
        container = specification["TaskTemplate"].get("ContainerSpec") or {}
        used |= {container.get("Image"), *(mount.get("Source") for mount in container.get("Mounts") or ())}
        name, _at, digest = container.get("Image", "").partition("@")
        if digest:  # Docker lists name:tag@digest without the tag
            used.add(f"{repository_of(name)}@{digest}")
    module.exit_json(changed=False, used=sorted(each for each in used if each))


if __name__ == "__main__":
    main()
