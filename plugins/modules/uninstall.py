#!/usr/bin/python
"""Removes the platform from a host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: uninstall
short_description: Stop and remove the platform's services, packages and files
version_added: "0.3.0"
description:
  - The playbook C(sutazai.platform.uninstall) runs this module.
  - A path in O(roles[].data) stays, even if it is also a unit's file or a program.
  - Also removes the platform's entries from C(/etc/hosts), C(/etc/resolv.conf), nftables and the system's trust store.
options:
  roles:
    description: What to remove for each role. All values are shell patterns.
    type: list
    elements: dict
    required: true
    suboptions:
      units: {description: Names of systemd units without a suffix., type: list, elements: str, default: []}
      packages: {description: Debian packages., type: list, elements: str, default: []}
      programs: {description: Files and directories., type: list, elements: str, default: []}
      data: {description: Files and directories that only O(delete_data) removes., type: list, elements: str, default: []}
  delete_data:
    description: Whether to delete the data and purge the packages. A directory that is a mount point is only emptied.
    type: bool
    default: false
  only_stop:
    description: If set, the module only stops those of the roles' units that match these patterns.
    type: list
    elements: str
attributes:
  check_mode: {support: full, description: Returns the plan.}
  diff_mode: {support: none, description: The return values list the changes.}
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Remove Fabio, and keep its settings
  sutazai.platform.uninstall:
    roles:
      - {units: [fabio], programs: [/usr/local/bin/fabio], data: [/etc/fabio]}
"""

RETURN = r"""
units:
  description: The units that were running.
  type: list
  elements: str
  returned: success
packages:
  description: The removed packages, including those that depend on them.
  type: list
  elements: str
  returned: without O(only_stop)
data:
  description: The existing paths of O(roles[].data).
  type: list
  elements: str
  returned: without O(only_stop)
deletes_data:
  description: The value of O(delete_data).
  type: bool
  returned: without O(only_stop)
"""

import os
import re
import socket
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from fnmatch import fnmatch
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import removal
from ansible_collections.sutazai.platform.plugins.module_utils.packages import dpkg_work

KINDS = ("units", "packages", "programs", "data")
#: These read settings that the module removes.
SYSTEM_UNITS = ("systemd-resolved", "systemd-journald", "systemd-timesyncd", "chrony")


def run(module: AnsibleModule, *command: str) -> str:
    status, out, err = module.run_command(
        list(command), environ_update=dpkg_work.ENVIRONMENT, expand_user_and_vars=False
    )
    if status:
        module.fail_json(msg=f"{' '.join(command)[:300]} failed: {dpkg_work.last_output(out, err)}")
    return str(out)


def loaded_units(module: AnsibleModule, names: Sequence[str], states: str) -> list[str]:
    listed = run(module, "systemctl", "list-units", "--plain", "--no-legend", f"--state={states}").splitlines()
    units, patterns = [line.split()[0] for line in listed], removal.unit_patterns(names)
    return [unit for unit in units if any(fnmatch(unit, pattern) for pattern in patterns)]


def installed_packages(module: AnsibleModule, patterns: Sequence[str], with_settings: bool) -> list[str]:
    listed = run(module, "dpkg-query", "--show", "--showformat=${Package} ${db:Status-Status}\n").splitlines()
    gone = ("not-installed",) if with_settings else ("not-installed", "config-files")
    names = [name for name, state in map(str.split, listed) if state not in gone]
    return [name for name in names if any(fnmatch(name, pattern) for pattern in patterns)]


def name_resolution(module: AnsibleModule) -> dict[Path, str]:
    """The new content of the files that change."""
    hosts, resolver, upstream = map(Path, ("/etc/hosts", "/etc/resolv.conf", "/etc/sutazai/resolv.upstream.conf"))
    old = {
        path: path.read_text("utf-8", "surrogateescape") if path.exists() else ""
        for path in (hosts, resolver, upstream)
    }
    new = {
        hosts: removal.without_inventory(old[hosts], socket.gethostname()),
        resolver: removal.without_forwarder(old[resolver], old[upstream]),
    }
    if new[resolver] != old[resolver] and "nameserver" not in new[resolver]:
        module.fail_json(msg=f"{upstream} lists no name server, so the host would lose its DNS. Add the server there.")
    return {path: text for path, text in new.items() if text != old[path]}


def delete(module: AnsibleModule, paths: Sequence[str]) -> None:
    points = mounted()
    for path in filter(os.path.lexists, paths):
        if path in points:
            run(module, "find", path, "-xdev", "-mindepth", "1", "-delete")
        else:
            run(module, "rm", "--recursive", "--force", "--one-file-system", "--", path)


def delete_tables(module: AnsibleModule) -> None:
    nft = module.get_bin_path("nft", opt_dirs=["/usr/sbin"])
    for family, table in re.findall(r"table (\w+) (sutazai\w*)", run(module, nft, "list", "tables") if nft else ""):
        run(module, nft, "delete", "table", family, table)


def mounted() -> dict[str, str]:
    return removal.mounts(Path("/proc/self/mountinfo").read_text("utf-8", "surrogateescape"))


def delete_data(module: AnsibleModule, paths: Sequence[str]) -> None:
    """A link is deleted together with its target, because an operator may have moved a directory to another disk."""
    targets = [os.path.realpath(path) for path in paths]
    if mounts := removal.mounts_below(targets, mounted()):
        module.fail_json(msg=f"No data was deleted. Unmount {', '.join(mounts)}, and run the playbook again.")
    delete(module, [*sorted(targets, reverse=True), *paths])


@contextmanager
def unmounted(module: AnsibleModule, point: str) -> Iterator[None]:
    """A package's purge script may delete its data directory, which fails for a mount point."""
    aside = tempfile.mkdtemp(prefix="sutazai-uninstall-", dir="/run")
    run(module, "mount", "--bind", "--make-private", point, aside)
    run(module, "umount", "--lazy", point)
    try:
        yield
    finally:
        if os.stat(aside).st_nlink:  # 0 if the script has deleted a directory that was mounted on itself
            os.makedirs(point, exist_ok=True)
            run(module, "mount", "--bind", aside, point)
        run(module, "umount", aside)
        os.rmdir(aside)


def main() -> None:
    patterns = {"type": "list", "elements": "str", "default": []}
    module = AnsibleModule(
        {
            "roles": {"type": "list", "elements": "dict", "required": True, "options": dict.fromkeys(KINDS, patterns)},
            "delete_data": {"type": "bool", "default": False},
            "only_stop": {"type": "list", "elements": "str"},
        },
        supports_check_mode=True,
    )
    wanted = {kind: [each for role in module.params["roles"] for each in role[kind]] for kind in KINDS}
    purge, only_stop = module.params["delete_data"], module.params["only_stop"]
    units = loaded_units(module, wanted["units"], "active,activating,reloading,deactivating")
    if only_stop is not None:
        units = [unit for unit in units if any(fnmatch(unit, pattern) for pattern in only_stop)]
        if units and not module.check_mode:
            run(module, "systemctl", "stop", *units)
        module.exit_json(changed=bool(units), units=units)

    existing = removal.matching(wanted["data"])
    disks = sorted(path for path in mounted().keys() & set(existing) if os.path.isdir(path))
    data = [path for path in existing if path not in disks or set(os.listdir(path)) - {"lost+found"}]
    if purge and (wrong := [path for path in data if os.path.realpath(path) in removal.SYSTEM_DIRECTORIES]):
        module.fail_json(
            msg=f"{wrong[0]} is a system directory. Delete the data by hand, without uninstall_delete_data."
        )
    if purge and (wrong := [path for path in data if removal.is_on_network(path, mounted())]):
        module.fail_json(msg=f"{wrong[0]} is on a network file system. Unmount it, or omit uninstall_delete_data.")
    files = removal.unit_files(wanted["units"]) + removal.matching(wanted["programs"])
    files = [path for path in files if path not in data]
    texts, packages = name_resolution(module), installed_packages(module, wanted["packages"], purge)
    apt = ["apt-get", "--yes", "--quiet", "--option=DPkg::Lock::Timeout=300", "purge" if purge else "remove", *packages]
    removed = re.findall(r"^(?:Remv|Purg) (\S+)", run(module, *apt, "--simulate"), re.MULTILINE) if packages else []
    changed = bool(units or files or texts or packages or (purge and data))
    if changed and not module.check_mode:
        if "consul-dns-resolver.service" in units:  # it would take /etc/resolv.conf back
            run(module, "systemctl", "stop", "consul-dns-resolver.service")
        for path, text in texts.items():  # in place, because a container has bind mounts there
            path.write_text(text, "utf-8", "surrogateescape")
        if units:
            run(module, "systemctl", "stop", *units)
        delete_tables(module)
        if purge:
            delete_data(module, data)
        if packages:
            dpkg_work.finish_interrupted_work(module, 300)
            with ExitStack() as stack:
                for point in reversed(disks) if purge else []:
                    stack.enter_context(unmounted(module, point))
                run(module, *apt)
        delete(module, files)
        run(module, "systemctl", "daemon-reload")
        if failed := loaded_units(module, wanted["units"], "failed"):
            run(module, "systemctl", "reset-failed", *failed)
        if restarted := loaded_units(module, SYSTEM_UNITS, "active"):
            run(module, "systemctl", "try-restart", *(unit for unit in restarted if unit.endswith(".service")))
        if module.get_bin_path("update-ca-certificates", opt_dirs=["/usr/sbin"]):
            run(module, "update-ca-certificates", "--fresh")
    module.exit_json(changed=changed, units=units, packages=removed, data=data, deletes_data=purge)


if __name__ == "__main__":
    main()
