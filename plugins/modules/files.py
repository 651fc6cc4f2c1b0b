#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Write a component's files and directories in one step."""

from __future__ import annotations

DOCUMENTATION = r"""
module: files
short_description: Write several files and directories in one step
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Manages a list of files and directories in one module execution. This is much faster than a loop over M(ansible.builtin.template),
    M(ansible.builtin.copy) or M(ansible.builtin.file).
  - To use a template, render it with a template lookup in O(files[].content).
  - Each file is replaced atomically and only if its content differs, so its modification time shows the last real change.
  - All changes are flushed to the disk before the module returns, so they survive a power cut.
notes:
  - Missing parent directories of a directory are created with mode 0755, regardless of the umask.
  - Some unit file settings, such as C(RestartSec), do not affect the running process. If only such settings change in a unit file or drop-in, the
    module runs C(systemctl daemon-reload) and keeps the file's modification time. M(sutazai.platform.clustered_service) then reports no pending
    restart.
options:
  files:
    description: The files and directories, processed in order. List a directory before the files in it.
    type: list
    elements: dict
    required: true
    suboptions:
      path:
        description: Path of the file or directory.
        type: path
        required: true
      state:
        description: Whether the path is a file with O(files[].content), a directory, or absent.
        type: str
        choices: [file, directory, absent]
        default: file
      content:
        description: Content of the file. A final newline is added if it is missing.
        type: str
      owner:
        description: Owner of the file or directory.
        type: str
        default: root
      group:
        description: Group of the file or directory.
        type: str
        default: root
      mode:
        description: Permissions, as four octal digits.
        type: str
        default: "0644"
      validate:
        description:
          - Command that validates the new file before it is installed. C(%s) is replaced by the path of a temporary file with the same extension.
          - If validation fails, the file is not installed and the task fails with the command's output.
        type: str
      in_place:
        description: Write into the existing file instead of replacing it, for bind mounts that can't be replaced.
        type: bool
        default: false
  look_for:
    description:
      - Paths to test for existence before any change. Existing paths are returned in RV(found_paths), which saves a separate C(stat) task.
    type: list
    elements: path
    default: []
attributes:
  check_mode: {support: full, description: Reports which paths would change.}
  diff_mode:
    support: full
    description: >-
      Shows the difference of each changed file. Digests, and values whose name or format marks them as secret, are redacted. Set C(no_log=true) for a
      file that contains only a secret.
"""

EXAMPLES = r"""
- name: Write the configuration
  sutazai.platform.files:
    files:
      - {path: /etc/redis/acl, state: directory, group: redis, mode: "0750"}
      - path: /etc/redis/redis.conf
        content: "{{ lookup('sutazai.platform.template', 'redis.conf.j2') }}"
        group: redis
        mode: "0640"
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
"""

import os
import shlex
import shutil
import stat
import tempfile
from pathlib import Path

from ansible.module_utils.common.text.converters import to_bytes, to_text
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable
from ansible_collections.sutazai.platform.plugins.module_utils.common.directories import make_directories
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule
from ansible_collections.sutazai.platform.plugins.module_utils.common.unit_files import needs_only_daemon_reload

MANAGED = {
    "path": {"type": "path", "required": True},
    "state": {"type": "str", "choices": ["file", "directory", "absent"], "default": "file"},
    "content": {"type": "str"},
    "owner": {"type": "str", "default": "root"},
    "group": {"type": "str", "default": "root"},
    "mode": {"type": "str", "default": "0644"},
    "validate": {"type": "str"},
    "in_place": {"type": "bool", "default": False},
}


def read(path: str) -> bytes | None:
    """The content, None when there is no such file."""
    try:
        with open(path, "rb") as file:
            return file.read()
    except (FileNotFoundError, NotADirectoryError):
        return None


def set_attributes(module: RedactingModule, wanted: dict, changed: bool) -> bool:
    changed = module.set_owner_if_different(wanted["path"], wanted["owner"], changed)
    changed = module.set_group_if_different(wanted["path"], wanted["group"], changed)
    return module.set_mode_if_different(wanted["path"], wanted["mode"], changed)


def check_content(module: RedactingModule, wanted: dict, candidate: str) -> None:
    rc, out, err = module.run_command([word.replace("%s", candidate) for word in shlex.split(wanted["validate"])])
    if rc != 0:
        module.fail_json(
            msg=(
                f"{wanted['path']} was not written, because validation with `{wanted['validate']}` failed: "
                + f"{out.strip()} {err.strip()}".strip()
            )
        )


def ensure_file(module: RedactingModule, wanted: dict) -> tuple[bool, dict | None]:
    path, content = wanted["path"], to_bytes(wanted["content"])
    if not content.endswith(b"\n"):
        content += b"\n"
    if os.path.isdir(path):
        module.fail_json(msg=f"{path} is a directory, but must be a file. Move or remove the directory.")
    before = read(path)
    if before == content:
        return set_attributes(module, wanted, False), None
    diff = {
        "before_header": path,
        "after_header": path,
        "before": to_text(before or b"", errors="surrogate_or_replace"),
        "after": to_text(content),
    }
    if module.check_mode:
        return True, diff
    if not os.path.isdir(os.path.dirname(path)):
        module.fail_json(
            msg=(
                f"{path} can't be written: {os.path.dirname(path)} does not exist. List it before the file, with "
                "state: directory."
            )
        )
    # Programs that check a file may go by the end of its name.
    handle, candidate = tempfile.mkstemp(dir=module.tmpdir, suffix=os.path.splitext(path)[1])
    with os.fdopen(handle, "wb") as file:
        file.write(content)
    module.set_mode_if_different(candidate, wanted["mode"], False)
    module.set_owner_if_different(candidate, wanted["owner"], False)
    module.set_group_if_different(candidate, wanted["group"], False)
    if wanted["validate"]:
        check_content(module, wanted, candidate)
    reload_only = before is not None and needs_only_daemon_reload(path, diff["before"], diff["after"])
    previous = os.stat(path) if reload_only else None
    if wanted["in_place"] and before is not None:
        with open(path, "wb") as file:
            file.write(content)
    else:
        status = os.stat(candidate)
        durable.write(path, content, stat.S_IMODE(status.st_mode), (status.st_uid, status.st_gid))
    os.unlink(candidate)
    set_attributes(module, wanted, True)
    # With its previous time the file causes no restart (clustered_service). In this order, an interruption causes one.
    if previous and module.run_command(["systemctl", "daemon-reload"])[0] == 0:
        os.utime(path, ns=(previous.st_atime_ns, previous.st_mtime_ns))
    return True, diff


def ensure_directory(module: RedactingModule, wanted: dict) -> bool:
    path = wanted["path"]
    if os.path.isdir(path):
        return set_attributes(module, wanted, False)
    if os.path.lexists(path):
        module.fail_json(msg=f"{path} exists and is not a directory. Move or remove it.")
    if not module.check_mode:
        make_directories(path)
        set_attributes(module, wanted, True)
    return True


def ensure_absent(module: RedactingModule, wanted: dict) -> bool:
    path = wanted["path"]
    if not os.path.lexists(path):
        return False
    if not module.check_mode:
        if os.path.isdir(path) and not os.path.islink(path):
            shutil.rmtree(path)
        else:
            os.unlink(path)
    return True


def ensure(module: RedactingModule, wanted: dict) -> tuple[bool, dict | None]:
    diff = None
    if wanted["state"] == "file":
        changed, diff = ensure_file(module, wanted)
    elif wanted["state"] == "directory":
        changed = ensure_directory(module, wanted)
    else:
        changed = ensure_absent(module, wanted)
    if changed and not module.check_mode:
        path = Path(wanted["path"])
        durable.sync(path.parent if wanted["state"] == "absent" else path)
    return changed, diff


def main() -> None:
    module = RedactingModule(
        argument_spec={
            "files": {
                "type": "list",
                "elements": "dict",
                "required": True,
                "options": MANAGED,
                "required_if": [("state", "file", ["content"])],
            },
            "look_for": {"type": "list", "elements": "path", "default": []},
        },
        supports_check_mode=True,
    )
    found_paths = [path for path in module.params["look_for"] if os.path.lexists(path)]
    changed_paths, diffs = [], []
    for wanted in module.params["files"]:
        try:
            changed, diff = ensure(module, wanted)
        except OSError as error:
            module.fail_json(msg=f"Cannot update {wanted['path']}: {error}")
        if changed:
            changed_paths.append(wanted["path"])
            diffs.append(diff or {"before": "", "after": f"{wanted['path']}: {wanted['state']}, {wanted['mode']}\n"})
    module.exit_json(changed=bool(changed_paths), changed_paths=changed_paths, found_paths=found_paths, diff=diffs)


if __name__ == "__main__":
    main()
