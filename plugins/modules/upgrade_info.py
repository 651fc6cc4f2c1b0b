#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""What version of a component runs, is installed, and could be installed."""

from __future__ import annotations

DOCUMENTATION = r"""
module: upgrade_info
short_description: Report the running, installed and target versions of a service
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Reports which version of a service is running, which is installed, and which an upgrade would install.
  - For Debian packages, the target version is apt's candidate. For an artifact (M(sutazai.platform.artifact)), it is
    O(artifact.version).
  - The module keeps no state. A restart is pending if the process runs another version of the artifact, or if one of its packages was unpacked after
    the process started.
  - Updates the apt package index, also in check mode, and changes nothing else.
options:
  component:
    description: Name of the component in messages and in C(rolling_upgrade_component).
    type: str
    required: true
  unit:
    description: The component's systemd unit.
    type: str
    required: true
  packages:
    description: The component's packages, main package first. Shell patterns such as C(erlang-*) match installed packages.
    type: list
    elements: str
    default: []
  artifact:
    description: The component's artifact, if it is not installed from packages.
    type: dict
    suboptions:
      name:
        description: Name of the artifact.
        type: str
        required: true
      version:
        description: The target version.
        type: str
        required: true
      destination:
        description: Path of the link to the binary.
        type: path
        required: true
      root:
        description: Directory that contains all artifacts.
        type: path
        default: /opt/sutazai
  update_index:
    description: Whether to update the apt package index first.
    type: bool
    default: true
  lock_timeout_seconds:
    description: How long to wait for another package manager to release its lock, in seconds.
    type: int
    default: 300
attributes:
  check_mode: {support: full, description: Updates the apt package index and changes nothing else.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Check for a Redis upgrade
  sutazai.platform.upgrade_info:
    component: redis
    unit: redis-server
    packages: [redis-server, redis-tools]
  register: __redis_upgrade
"""

RETURN = r"""
component:
  description: The value of O(component).
  returned: always
  type: str
unit:
  description: The value of O(unit).
  returned: always
  type: str
active:
  description: Whether the unit is running.
  returned: always
  type: bool
enabled:
  description: Whether the unit starts at boot.
  returned: always
  type: bool
changes:
  description: The pending version changes, each with C(name), C(from) and C(to). For packages, C(older) is true for a downgrade.
  returned: always
  type: list
  elements: dict
also:
  description: Other packages that apt would install or upgrade, in the same format. C(from) is empty for a new package.
  returned: always
  type: list
  elements: dict
removed:
  description: Packages that apt would remove.
  returned: always
  type: list
  elements: str
held:
  description: Packages of the component that are held and will not be upgraded.
  returned: always
  type: list
  elements: str
targets:
  description: RV(changes) as apt arguments, C(name=version).
  returned: always
  type: list
  elements: str
installed:
  description: Installed version of the artifact or the main package. Empty if it is not installed.
  returned: always
  type: str
running:
  description: Version of the running process. Empty if the unit is not running, or if its packages were replaced after it started.
  returned: always
  type: str
wanted:
  description: The target version.
  returned: always
  type: str
upgrade_due:
  description: Whether an upgrade is pending.
  returned: always
  type: bool
restart_due:
  description: Whether a restart is pending because the process is older than the installed version.
  returned: always
  type: bool
due:
  description: Whether an upgrade or a restart is pending, or the unit is enabled but not running.
  returned: always
  type: bool
"""

import glob
import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.commands import ask
from ansible_collections.sutazai.platform.plugins.module_utils.common.freshness import newer_than, start_time
from ansible_collections.sutazai.platform.plugins.module_utils.packages import apt_upgrade, dpkg_work

PROPERTIES = ("ActiveState", "UnitFileState", "MainPID", "ExecMainStartTimestampMonotonic")


def run(module: AnsibleModule, command: list[str], purpose: str) -> str:
    rc, out, err = ask(module, command, environ_update=dpkg_work.ENVIRONMENT)
    if rc != 0:
        module.fail_json(msg=f"{purpose}: `{' '.join(command)}` failed: {dpkg_work.last_output(out, err)}")
    return out


def show(module: AnsibleModule, unit: str) -> dict[str, str]:
    out = run(
        module, ["systemctl", "show", unit, f"--property={','.join(PROPERTIES)}"], f"The state of {unit} can't be read"
    )
    return dict(line.split("=", 1) for line in out.splitlines() if "=" in line)


def version_of(path: str, base: str) -> str:
    """The version's directory that a program is in."""
    relative = os.path.relpath(os.path.realpath(path), base)
    return "" if relative.startswith("..") else relative.split(os.sep)[0]


def of_artifact(module: AnsibleModule, shown: dict[str, str]) -> dict:
    wanted = module.params["artifact"]
    base = os.path.join(wanted["root"], wanted["name"])
    installed = version_of(wanted["destination"], base) if os.path.exists(wanted["destination"]) else ""
    running = ""
    if int(shown.get("MainPID") or 0):
        program = os.readlink(f"/proc/{shown['MainPID']}/exe").removesuffix(" (deleted)")
        running = version_of(program, base)
    changes = [{"name": wanted["name"], "from": installed, "to": wanted["version"]}]
    return {
        "installed": installed,
        "running": running,
        "wanted": wanted["version"],
        "changes": changes if installed and installed != wanted["version"] else [],
        # An agent that was started from elsewhere says nothing of its version, and is restarted into the one that is installed.
        "restart_due": bool(shown["ActiveState"] == "active" and running != installed),
    }


def of_packages(module: AnsibleModule, shown: dict[str, str]) -> dict:
    dpkg_work.require_debian(module)
    status = dpkg_work.status()
    installed = apt_upgrade.matching(module.params["packages"], status)
    names = list(installed)
    if not names:
        return {"installed": "", "running": "", "wanted": "", "changes": [], "restart_due": False}
    if module.params["update_index"]:
        dpkg_work.update_index(module)
    policy = run(module, ["apt-cache", "policy", *names], "Cannot read the available package versions from apt")
    wanted = apt_upgrade.candidates(policy)
    held = [name for name in apt_upgrade.held(status) if name in installed]
    changes = apt_upgrade.changes(installed, wanted, held, apt_upgrade.unfinished(installed, status))
    for change in changes:
        compare = ["dpkg", "--compare-versions", change["to"], "lt", change["from"]]
        change["older"] = module.run_command(compare)[0] == 0
    targets = [f"{change['name']}={change['to']}" for change in changes]
    result = {"changes": changes, "held": held, "targets": targets}
    if targets:
        command = ["apt-get", "--simulate", "--no-install-recommends", "--allow-downgrades", "install", *targets]
        out = run(module, command, f"apt can't install {', '.join(targets)}")
        result.update(apt_upgrade.simulated(out, [change["name"] for change in changes]))
    since = start_time(shown)
    # dpkg writes a package's list of files when it unpacks it.
    lists = [path for name in names for path in glob.glob(f"/var/lib/dpkg/info/{name}*.list") if owner(path) == name]
    stale = bool(since and newer_than(lists, since))
    after = {change["name"]: change["to"] for change in changes}
    return {
        **result,
        "installed": installed[names[0]],
        "running": installed[names[0]] if since and not stale else "",
        "wanted": after.get(names[0], installed[names[0]]),
        "restart_due": stale,
    }


def owner(path: str) -> str:
    """/var/lib/dpkg/info/libpq5:amd64.list -> libpq5"""
    return os.path.basename(path).removesuffix(".list").partition(":")[0]


def main() -> None:
    artifact = {
        "name": {"type": "str", "required": True},
        "version": {"type": "str", "required": True},
        "destination": {"type": "path", "required": True},
        "root": {"type": "path", "default": "/opt/sutazai"},
    }
    module = AnsibleModule(
        argument_spec={
            "component": {"type": "str", "required": True},
            "unit": {"type": "str", "required": True},
            "packages": {"type": "list", "elements": "str", "default": []},
            "artifact": {"type": "dict", "options": artifact},
            "update_index": {"type": "bool", "default": True},
            "lock_timeout_seconds": {"type": "int", "default": 300},
        },
        supports_check_mode=True,
    )
    shown = show(module, module.params["unit"])
    result = {
        "component": module.params["component"],
        "unit": module.params["unit"],
        "active": shown["ActiveState"] in ("active", "reloading"),
        "enabled": shown.get("UnitFileState") == "enabled",
        "also": [],
        "removed": [],
        "held": [],
        "targets": [],
        **(of_artifact if module.params["artifact"] else of_packages)(module, shown),
    }
    result["upgrade_due"] = bool(result["changes"])
    down = bool(result["enabled"] and not result["active"] and result["installed"])
    result["due"] = result["upgrade_due"] or result["restart_due"] or down
    module.exit_json(changed=False, **result)


if __name__ == "__main__":
    main()
