# Apache License 2.0 (see LICENSE)
"""A daemon's system user."""

from __future__ import annotations

import grp
import pwd

from ansible.module_utils.basic import AnsibleModule

SHELL = "/usr/sbin/nologin"
OPTIONS = {
    "name": {"type": "str", "required": True},
    "home": {"type": "path"},
    "groups": {"type": "list", "elements": "str", "default": []},
}


def members(group: str) -> list[str] | None:
    """The group's members, or None if the group does not exist."""
    try:
        return grp.getgrnam(group).gr_mem
    except KeyError:
        return None


def command_for(name: str, home: str | None, groups: list[str]) -> list[str]:
    """The command that creates or corrects the user. It is empty if nothing differs."""
    try:
        user = pwd.getpwnam(name)
    except KeyError:
        user = None
    missing = ",".join(group for group in groups if name not in (members(group) or []))
    options = ["--groups", missing] if missing else []
    if home and not user:
        options += ["--user-group"] if members(name) is None else ["--gid", name]
        return ["useradd", "--system", "--no-create-home", "--home-dir", home, "--shell", SHELL, *options, name]
    if missing:
        options.append("--append")
    if home and user and user.pw_dir != home:
        options += ["--home", home]
    if home and user and user.pw_shell != SHELL:
        options += ["--shell", SHELL]
    return ["usermod", *options, name] if options else []


def ensure(module: AnsibleModule) -> list[dict[str, str]]:
    """Apply the module's option `user`, and return the diffs."""
    wanted = module.params["user"]
    if wanted and wanted["name"] == "root":
        module.fail_json(msg="user.name is root, whose account this module does not change. Name the daemon's user.")
    command = command_for(**wanted) if wanted else []
    if not command:
        return []
    if not module.check_mode:
        rc, out, err = module.run_command([module.get_bin_path(command[0], required=True), *command[1:]])
        if rc != 0:
            module.fail_json(msg=f"Cannot set up the user {wanted['name']}: {(err or out).strip()}")
    return [{"before": "", "after": " ".join(command) + "\n"}]
