#!/usr/bin/python
"""Upgrades a host from Debian 12 to 13 while the platform's services are stopped."""

from __future__ import annotations

DOCUMENTATION = r"""
module: debian_upgrade
short_description: Run one step of a host's upgrade from Debian 12 to 13
version_added: "0.3.0"
description:
  - The playbook C(sutazai.platform.upgrade_debian) runs this module. Each step can be repeated.
  - V(read) returns the progress. Before the upgrade has started, it fails if the host cannot be upgraded.
  - V(download) downloads the packages of Debian 13, and leaves the system's apt sources unchanged.
  - V(hold) stores O(record), and prevents the O(units) from starting, also after a reboot.
  - V(install) stops the held units, switches the apt sources and installs Debian 13. apt continues if the connection is lost.
  - V(release) lets the O(units) start again. V(finish) releases all units, and marks the upgrade as finished.
options:
  step: {description: The step to run., type: str, required: true, choices: [read, download, hold, install, release, finish]}
  units: {description: Shell patterns of systemd units without a suffix., type: list, elements: str, default: []}
  packages: {description: Shell patterns of packages that the upgrade must not remove., type: list, elements: str, default: []}
  record: {description: Values that V(read) returns to a later run., type: dict, default: {}}
  set_aside:
    description: Directories that V(install) renames to C(before-debian-13), before any package can open them.
    type: list
    elements: path
    default: []
attributes:
  check_mode: {support: partial, description: Supports check mode in part., details: Only V(read) runs.}
  diff_mode: {support: none, description: apt's log lists the changes.}
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Download Debian 13
  sutazai.platform.debian_upgrade:
    step: download
    packages: [redis-server]
"""

RETURN = r"""
record:
  description: The O(record) of an unfinished upgrade, or an empty mapping.
  type: dict
  returned: for V(read)
finished:
  description: Whether an upgrade has finished on this host.
  type: bool
  returned: for V(read)
installing:
  description: Whether the installation of Debian 13 has started on this host.
  type: bool
  returned: for V(read)
reboot_needed:
  description: Whether the host has not rebooted since the installation.
  type: bool
  returned: for V(install)
"""

import json
import shlex
import shutil
from collections.abc import Callable
from fnmatch import fnmatch
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable, removal
from ansible_collections.sutazai.platform.plugins.module_utils.common.commands import ask
from ansible_collections.sutazai.platform.plugins.module_utils.packages import dpkg_work
from ansible_collections.sutazai.platform.plugins.module_utils.packages import release_upgrade as upgrade
from ansible_collections.sutazai.platform.plugins.module_utils.packages.release_upgrade import FINISHED, STATE, STOPPED
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.major_upgrade import OLD_DATA
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import host_state

APT = Path("/etc/apt")
STAGED = STATE / "apt"
UNITS = Path(removal.UNIT_DIRECTORY)
#: The packages to add. The file exists from the end of the download to the end of the installation.
PENDING = STAGED / "pending.json"
LOG = STATE / "apt.log"
REBOOT = Path("/run/sutazai-debian-upgrade.reboot")
#: The hosts need their DNS, their firewall and their certificates during the upgrade.
KEEP_RUNNING = ("consul*", "sutazai-firewall*", "sutazai-pki-*")
FREE_MIB = {"/usr": 2048, "/var": 3072, "/boot": 300}
APT_GET = [
    *("apt-get", "--yes", "--quiet", "--no-install-recommends", "-oDPkg::Lock::Timeout=600", "-oDir::Cache::pkgcache="),
    *(f"-oDir::Etc::sourcelist={STAGED}/sources.list", f"-oDir::Etc::sourceparts={STAGED}/sources.list.d"),
    *(f"-oDir::State::lists={STAGED}/lists", *(f"-oDpkg::Options::={each}" for each in dpkg_work.KEEP_CONFIGURATION)),
]
QUIET = {"APT_LISTCHANGES_FRONTEND": "none", "NEEDRESTART_SUSPEND": "1", "UCF_FORCE_CONFFOLD": "1"}

Result = dict[str, Any]


def run(module: AnsibleModule, *command: str) -> str:
    status, out, err = ask(module, list(command), environ_update=dpkg_work.ENVIRONMENT, expand_user_and_vars=False)
    if status:
        module.fail_json(msg=f"{command[0]} failed: {dpkg_work.last_output(out, err)}")
    return out


def is_debian_12() -> bool:
    return Path("/etc/debian_version").read_text("ascii").startswith("12")


def read(module: AnsibleModule) -> Result:
    record = json.loads(STOPPED.read_text("utf-8")) if STOPPED.exists() else {}
    problems = []
    if is_debian_12() and not record:
        if held := run(module, "apt-mark", "showhold").split():
            problems.append(f"The packages {', '.join(held)} are held. Run `apt-mark unhold` for them.")
        if run(module, "dpkg", "--audit").strip():
            problems.append("Some packages are half installed. Run `dpkg --audit`, and follow its advice.")
        broker = host_state.packages().get("rabbitmq-server", "3.10.")
        if not broker.startswith("3.10."):
            problems.append(f"The host has RabbitMQ {broker}. The playbook can upgrade only Debian's RabbitMQ 3.10.")
        if (APT / "apt.conf.d/99sutazai-bundle").exists():
            problems.append(
                "The host installs from an offline bundle. Give it a Debian mirror, and run site without the bundle."
            )
        for path, needed in FREE_MIB.items():
            if Path(path).exists() and (free := shutil.disk_usage(path).free >> 20) < needed:
                problems.append(f"{path} has {free} MiB free. Free at least {needed} MiB.")
        for directory in map(Path, module.params["set_aside"]):
            if directory.is_mount() or directory.with_name(OLD_DATA).exists():
                problems.append(
                    f"{directory} cannot be renamed to {OLD_DATA}. Remove that directory, or the mount point."
                )
    if problems:
        module.fail_json(msg="\n".join(problems))
    return {"changed": False, "record": record, "finished": FINISHED.exists(), "installing": LOG.exists()}


def download(module: AnsibleModule) -> Result:
    shutil.rmtree(STAGED, ignore_errors=True)
    for directory in (STATE, STAGED, STAGED / "sources.list.d", STAGED / "lists"):
        directory.mkdir(exist_ok=True)
        directory.chmod(0o755)  # apt downloads as _apt
    for path in upgrade.source_files(APT):
        content = upgrade.for_trixie(path.read_text("utf-8", "surrogateescape")).encode("utf-8", "surrogateescape")
        durable.write(STAGED / path.relative_to(APT), content, path.stat().st_mode & 0o777)
    run(module, *APT_GET, "update", "--error-on=any")
    listed = run(module, "dpkg-query", "--show", "--showformat=${Package} ${db:Status-Status}\n").splitlines()
    installed = [name for name, status in map(str.split, listed) if status == "installed"]
    changes = upgrade.additions(installed, Path("/etc/crypttab").exists())
    changes += upgrade.removals(run(module, "apt-mark", "showauto").split())
    simulation = run(module, *APT_GET, "dist-upgrade", "--simulate", *changes)
    if problems := upgrade.problems(simulation, module.params["packages"]):
        module.fail_json(msg="\n".join(problems))
    run(module, *APT_GET, "dist-upgrade", "--download-only", *changes)
    durable.write(PENDING, json.dumps(changes))
    return {"changed": True}


def matching_units(module: AnsibleModule, listing: str, patterns: list[str]) -> list[str]:
    names = [line.split()[0] for line in run(module, "systemctl", listing, "--plain", "--no-legend").splitlines()]
    return [name for name in names if any(fnmatch(name, each) for each in patterns)]


def drop_ins() -> dict[str, Path]:
    return {path.parent.stem: path for path in UNITS.glob(f"*.d/{upgrade.DROP_IN}")}


def hold(module: AnsibleModule) -> Result:
    """The drop-ins take effect together, when the record is written."""
    for unit in matching_units(module, "list-unit-files", removal.unit_patterns(module.params["units"])):
        if not any(fnmatch(unit, pattern) for pattern in KEEP_RUNNING):
            (UNITS / f"{unit}.d").mkdir(mode=0o755, exist_ok=True)
            text = f"# Managed by Ansible (sutazai.platform.upgrade_debian).\n[Unit]\nConditionPathExists=!{STOPPED}\n"
            durable.write(UNITS / f"{unit}.d" / upgrade.DROP_IN, text)
    durable.sync(UNITS)
    STATE.mkdir(mode=0o755, exist_ok=True)
    durable.write(STOPPED, json.dumps(module.params["record"]))
    FINISHED.unlink(missing_ok=True)
    return {"changed": True}


def install(module: AnsibleModule) -> Result:
    run(module, "systemctl", "daemon-reload")
    if running := matching_units(module, "list-units", [unit.replace("@.", "@*.") for unit in drop_ins()]):
        run(module, "systemctl", "stop", *running)
    if not PENDING.exists():
        return {"changed": False, "reboot_needed": REBOOT.exists()}
    for directory in map(Path, module.params["set_aside"]):
        if not directory.with_name(OLD_DATA).exists():
            directory.rename(directory.with_name(OLD_DATA))
            durable.sync(directory.parent)
    for path in [] if LOG.exists() else upgrade.source_files(STAGED):  # once, so that an operator's repair stays
        durable.write(APT / path.relative_to(STAGED), path.read_bytes(), path.stat().st_mode & 0o777)
    script = shlex.join([*APT_GET, "dist-upgrade", *json.loads(PENDING.read_text("utf-8"))])
    if LOG.exists():
        repair = shlex.join(["dpkg", *dpkg_work.KEEP_CONFIGURATION, "--configure", "--pending"])
        script = f"{repair}; {shlex.join([*APT_GET, 'install', '--fix-broken', '--no-remove'])}; {script}"
    REBOOT.touch()
    # In its own session, so that a lost connection cannot interrupt dpkg. The lock makes the next run wait for it.
    detached = [
        "setsid",
        "--wait",
        "flock",
        "--close",
        str(STATE),
        "sh",
        "-c",
        f"exec >>{LOG} 2>&1 </dev/null; {script}",
    ]
    if module.run_command(detached, environ_update=dpkg_work.ENVIRONMENT | QUIET, expand_user_and_vars=False)[0]:
        module.fail_json(
            msg=f"apt failed. Fix the cause, and run the playbook again. {LOG} ends with: {LOG.read_text('utf-8', 'replace')[-1500:]}"
        )
    for command in (["apt-get", "clean"], ["sync"], ["apt-get", "update", "--quiet"]):
        run(module, *command)
    shutil.rmtree(STAGED, ignore_errors=True)  # the module of an interrupted run may have removed it
    return {"changed": True, "reboot_needed": True}


def release(module: AnsibleModule, patterns: list[str] | None = None) -> Result:
    patterns = patterns or removal.unit_patterns(module.params["units"])
    found = [path for unit, path in drop_ins().items() if any(fnmatch(unit, pattern) for pattern in patterns)]
    for path in found:
        path.unlink()
        if not any(path.parent.iterdir()):
            path.parent.rmdir()
    run(module, "systemctl", "daemon-reload")
    return {"changed": bool(found)}


def finish(module: AnsibleModule) -> Result:
    result = release(module, ["*"])
    if STOPPED.exists():
        durable.replace(STOPPED, FINISHED)
    return result


STEPS: dict[str, Callable[[AnsibleModule], Result]] = {
    step.__name__: step for step in (read, download, hold, install, release, finish)
}


def main() -> None:
    module = AnsibleModule(
        {
            "step": {"type": "str", "required": True, "choices": list(STEPS)},
            "units": {"type": "list", "elements": "str", "default": []},
            "packages": {"type": "list", "elements": "str", "default": []},
            "record": {"type": "dict", "default": {}},
            "set_aside": {"type": "list", "elements": "path", "default": []},
        },
        supports_check_mode=True,
    )
    step = module.params["step"]
    try:
        module.exit_json(**({"changed": True} if module.check_mode and step != "read" else STEPS[step](module)))
    except OSError as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
