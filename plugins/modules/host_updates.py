#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Install a host's package updates, and say whether it has to be rebooted."""

from __future__ import annotations

DOCUMENTATION = r"""
module: host_updates
short_description: Install package updates and report whether the host needs a reboot
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Installs updates like C(apt-get upgrade), including new kernels. Removes no packages and keeps existing configuration files.
  - Skips held packages and packages in C(Unattended-Upgrade::Package-Blacklist). The role C(base) puts the platform's services on that list. Upgrade
    them with C(sutazai.platform.rolling_upgrade).
  - A host needs a reboot if a newer kernel is installed, if processes still use replaced programs or libraries, or if a package requested a reboot.
    Processes in login sessions and containers are ignored.
options:
  updates:
    description: Which updates to install. V(none) only reports whether the host needs a reboot.
    type: str
    choices: [security, all, none]
    default: security
  state:
    description: V(downloaded) downloads the packages without installing them.
    type: str
    choices: [downloaded, installed]
    default: installed
  lock_timeout_seconds:
    description: How long to wait for another package manager to release its lock, in seconds.
    type: int
    default: 300
attributes:
  check_mode: {support: full, description: Reports the pending updates. Changes only the apt package index.}
  diff_mode: {support: full, description: Shows the versions.}
seealso:
  - module: sutazai.platform.package_upgrade
"""

EXAMPLES = r"""
- name: Install security updates
  sutazai.platform.host_updates:
    updates: security
  register: __updates
"""

RETURN = r"""
updates:
  description: The pending or installed updates, one line per package.
  returned: always
  type: list
  elements: str
kept:
  description: Packages with an available update that was skipped.
  returned: always
  type: list
  elements: str
reboot_reasons:
  description: Reasons why the host needs a reboot. Empty if it needs none.
  returned: always
  type: list
  elements: str
booted:
  description: Boot time of the host, or start time of the container, in seconds since the epoch.
  returned: always
  type: float
machine:
  description: The machine ID followed by the boot ID. It changes with every reboot.
  returned: always
  type: str
"""

import os
import tempfile
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.packages import apt_upgrade, dpkg_work
from ansible_collections.sutazai.platform.plugins.module_utils.packages import host_updates as model

PREFERENCES = "/etc/apt/preferences"


class Apt:
    """apt-get upgrade, with some packages kept at their version for this one call."""

    def __init__(self, module: AnsibleModule) -> None:
        self.module = module
        self.options = ["--yes", "--quiet", "--with-new-pkgs"]
        self.options += ["-o", f"DPkg::Lock::Timeout={module.params['lock_timeout_seconds']}"]
        self.options += [f"-oDPkg::Options::={option}" for option in dpkg_work.KEEP_CONFIGURATION]

    def run(self, command: list[str], purpose: str) -> str:
        environment = {**dpkg_work.ENVIRONMENT, "NEEDRESTART_SUSPEND": "1"}
        out: str
        rc, out, err = self.module.run_command(command, environ_update=environment)
        if rc != 0:
            self.module.fail_json(msg=f"{purpose}: `{' '.join(command)}` failed: {dpkg_work.last_output(out, err)}")
        return out

    def upgrade(self, *more: str) -> str:
        return self.run(["apt-get", *self.options, *more, "upgrade"], "The updates can't be installed")

    def keep(self, versions: dict[str, str]) -> None:
        """In a file of this module's own, which ends with it: nothing on the host remembers it."""
        handle, path = tempfile.mkstemp(dir=self.module.tmpdir, prefix="preferences")
        with os.fdopen(handle, "w", encoding="utf-8") as file:
            file.write(model.preferences(versions) + model.read(PREFERENCES))
        self.options += ["-o", f"Dir::Etc::preferences={path}"]

    def plan(self, security_only: bool) -> tuple[list[model.Update], dict[str, str]]:
        """What is to be installed, and what has an update but keeps its version."""
        patterns = model.blacklist(self.run(["apt-config", "dump"], "Cannot read apt's configuration"))
        kept = model.kept(model.offered(self.upgrade("--simulate")), security_only, patterns)
        if not kept:
            return model.offered(self.upgrade("--simulate")), kept
        self.keep(kept)
        updates = model.offered(self.upgrade("--simulate"))
        slipped = sorted({update.name for update in updates} & set(kept))
        if slipped:
            self.module.fail_json(
                msg=(
                    "Nothing was installed: preferences in /etc/apt/preferences.d would make apt upgrade "
                    f"{', '.join(slipped)}, but these packages must keep their current versions. "
                    "Remove those preferences, or hold "
                    "the packages (apt-mark hold)."
                )
            )
        return updates, kept


def install(module: AnsibleModule, result: dict[str, Any]) -> None:
    apt = Apt(module)
    downloads = module.params["state"] == "downloaded"
    if not downloads:
        result["changed"] = dpkg_work.finish_interrupted_work(module, module.params["lock_timeout_seconds"])
    dpkg_work.update_index(module)
    updates, kept = apt.plan(module.params["updates"] == "security")
    result["kept"] = sorted(kept)
    result["updates"] = [f"{update.name} {update.before or '(new)'} -> {update.after}" for update in updates]
    result["diff"] = {
        "before": "".join(f"{update.name} {update.before}\n" for update in updates),
        "after": "".join(f"{update.name} {update.after}\n" for update in updates),
    }
    if downloads:
        result["changed"] = bool(updates and apt_upgrade.remote(apt.upgrade("--print-uris")))
    else:
        result["changed"] = bool(result["changed"] or updates)
    if result["changed"] and updates and not module.check_mode:
        apt.upgrade(*(["--download-only"] if downloads else []))


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "updates": {"type": "str", "choices": ["security", "all", "none"], "default": "security"},
            "state": {"type": "str", "choices": ["downloaded", "installed"], "default": "installed"},
            "lock_timeout_seconds": {"type": "int", "default": 300},
        },
        supports_check_mode=True,
    )
    result = {"changed": False, "updates": [], "kept": []}
    dpkg_work.require_debian(module)
    if module.params["updates"] != "none":
        install(module, result)
    since = model.booted()
    machine = model.read("/etc/machine-id").strip() + model.read("/proc/sys/kernel/random/boot_id").strip()
    module.exit_json(**result, reboot_reasons=model.reasons(since), booted=since, machine=machine)


if __name__ == "__main__":
    main()
