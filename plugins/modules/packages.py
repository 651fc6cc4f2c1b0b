#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Have Debian packages installed."""

from __future__ import annotations

DOCUMENTATION = r"""
module: packages
short_description: Install missing Debian packages
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Installs the listed Debian packages if they are missing. Reads dpkg's status file and runs C(apt-get) only if a
    package is missing. This is much faster than opening the apt index on every run.
  - Does not upgrade or remove packages, does not install recommended packages, and keeps modified configuration files.
  - Completes an interrupted dpkg run first, because apt would fail otherwise.
  - Writes O(files) before the installation, so that a systemd drop-in can keep a package from starting its daemon. Applies O(user) after the
    installation, because a package may create that user.
extends_documentation_fragment: [sutazai.platform.files]
options:
  name:
    description: Package names. Append C(=VERSION) to require a specific version.
    type: list
    elements: str
    required: true
  cache_valid_seconds:
    description:
      - Maximum age of the apt package index, in seconds. An older index is updated before a missing package is installed.
      - The index is also updated if apt can't find or download a package, because the mirror may have a newer version.
    type: int
    default: 86400
  lock_timeout_seconds:
    description: How long to wait for another package manager to release its lock, in seconds.
    type: int
    default: 300
attributes:
  check_mode: {support: full, description: Reports which packages would be installed.}
  diff_mode: {support: full, description: "Shows the changed files, and lists all new packages, including dependencies."}
"""

EXAMPLES = r"""
- name: Install the Redis packages
  sutazai.platform.packages:
    name: [redis-server, redis-tools]
"""

RETURN = r"""
changed_paths:
  description: The paths that changed, in the order of O(files).
  returned: always
  type: list
  elements: str
found_paths:
  description: The paths in O(look_for) that exist.
  returned: always
  type: list
  elements: str
missing:
  description: The packages in O(name) that were not installed before this task.
  returned: always
  type: list
  elements: str
repaired:
  description: Whether an interrupted dpkg run was completed.
  returned: always
  type: bool
cache_updated:
  description: Whether the apt package index was updated.
  returned: always
  type: bool
stdout:
  description: Output of C(apt-get).
  returned: when a package was missing
  type: str
"""

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import managed_files, system_user
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.packages import dpkg, dpkg_work


def install(module: AnsibleModule, missing: list[str]) -> dict[str, object]:
    """With an index that is young enough; with a new one, should that not do."""
    updated = not module.check_mode and dpkg_work.index_age_seconds() > module.params["cache_valid_seconds"]
    if updated:
        dpkg_work.update_index(module)
    rc, out, err = dpkg_work.install(module, missing)
    if rc and not updated and not module.check_mode and dpkg.index_is_old(err):
        dpkg_work.update_index(module)
        updated = True
        rc, out, err = dpkg_work.install(module, missing)
    if rc:
        module.fail_json(
            msg=f"apt can't install {', '.join(missing)}: {dpkg_work.last_output(out, err)}",
            missing=missing,
            stdout=out,
        )
    coming = "".join(f"{name}\n" for name in dpkg.announced(out))
    return {"cache_updated": updated, "stdout": out, "diff": {"before": "", "after": coming}}


def main() -> None:
    module = RedactingModule(
        argument_spec={
            **managed_files.OPTIONS,
            "name": {"type": "list", "elements": "str", "required": True},
            "cache_valid_seconds": {"type": "int", "default": 86400},
            "lock_timeout_seconds": {"type": "int", "default": 300},
        },
        supports_check_mode=True,
    )
    dpkg_work.require_debian(module)
    result = managed_files.apply(module, with_user=False)
    repaired = dpkg_work.finish_interrupted_work(module, module.params["lock_timeout_seconds"])
    missing = dpkg.missing(module.params["name"], dpkg_work.status())
    done = install(module, missing) if missing else {"cache_updated": False}
    diffs = result["diff"] + ([done["diff"]] if missing else []) + system_user.ensure(module)
    result.update(done, changed=repaired or bool(diffs), diff=diffs)
    module.exit_json(missing=missing, repaired=repaired, **result)


if __name__ == "__main__":
    main()
