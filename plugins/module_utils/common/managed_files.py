# Apache License 2.0 (see LICENSE)
"""The options `files`, `look_for` and `user`, which several modules share."""

from __future__ import annotations

import os
import shlex
import shutil
import stat
import tempfile
from pathlib import Path
from typing import Any

from ansible.module_utils.common.text.converters import to_bytes, to_text

from . import durable, system_user
from .directories import make_directories
from .redacting_module import RedactingModule
from .unit_files import needs_only_daemon_reload

MANAGED = {
    "path": {"type": "path", "required": True},
    "state": {"type": "str", "choices": ["file", "directory", "link", "absent"], "default": "file"},
    "content": {"type": "str"},
    "src": {"type": "path"},
    "owner": {"type": "str", "default": "root"},
    "group": {"type": "str", "default": "root"},
    "mode": {"type": "str", "default": "0644"},
    "validate": {"type": "str"},
    "in_place": {"type": "bool", "default": False},
}
OPTIONS = {
    "files": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": MANAGED,
        "required_if": [("state", "file", ["content"]), ("state", "link", ["src"])],
    },
    "look_for": {"type": "list", "elements": "path", "default": []},
    "user": {"type": "dict", "options": system_user.OPTIONS},
}


def read(path: str) -> bytes | None:
    """The content, None when there is no such file."""
    try:
        with open(path, "rb") as file:
            return file.read()
    except (FileNotFoundError, NotADirectoryError):
        return None


def set_attributes(module: RedactingModule, wanted: dict[str, Any], changed: bool) -> bool:
    changed = module.set_owner_if_different(wanted["path"], wanted["owner"], changed)
    changed = module.set_group_if_different(wanted["path"], wanted["group"], changed)
    return bool(module.set_mode_if_different(wanted["path"], wanted["mode"], changed))


def check_content(module: RedactingModule, wanted: dict[str, Any], candidate: str) -> None:
    rc, out, err = module.run_command([word.replace("%s", candidate) for word in shlex.split(wanted["validate"])])
    if rc != 0:
        module.fail_json(
            msg=(
                f"{wanted['path']} was not written, because validation with `{wanted['validate']}` failed: "
                + f"{out.strip()} {err.strip()}".strip()
            )
        )


def ensure_file(module: RedactingModule, wanted: dict[str, Any]) -> tuple[bool, dict[str, Any] | None]:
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


def ensure_directory(module: RedactingModule, wanted: dict[str, Any]) -> bool:
    path = wanted["path"]
    if os.path.isdir(path):
        return set_attributes(module, wanted, False)
    if os.path.lexists(path):
        module.fail_json(msg=f"{path} exists and is not a directory. Move or remove it.")
    if not module.check_mode:
        make_directories(path)
        set_attributes(module, wanted, True)
    return True


def ensure_link(module: RedactingModule, wanted: dict[str, Any]) -> tuple[bool, dict[str, Any] | None]:
    path = Path(wanted["path"])
    before = os.readlink(path) if path.is_symlink() else None
    if before == wanted["src"]:
        return False, None
    if before is None and path.is_dir():
        module.fail_json(msg=f"{path} is a directory, but must be a link. Move or remove the directory.")
    if not module.check_mode:
        partial = path.with_name(f".{path.name}.partial")
        partial.unlink(missing_ok=True)
        partial.symlink_to(wanted["src"])
        durable.replace(partial, path)
    return True, {"before": f"{path} -> {before}\n" if before else "", "after": f"{path} -> {wanted['src']}\n"}


def ensure_absent(module: RedactingModule, wanted: dict[str, Any]) -> bool:
    path = wanted["path"]
    if not os.path.lexists(path):
        return False
    if not module.check_mode:
        if os.path.isdir(path) and not os.path.islink(path):
            shutil.rmtree(path)
        else:
            os.unlink(path)
    return True


def ensure(module: RedactingModule, wanted: dict[str, Any]) -> tuple[bool, dict[str, Any] | None]:
    if wanted["state"] == "link":
        return ensure_link(module, wanted)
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


def apply(module: RedactingModule, with_user: bool = True) -> dict[str, Any]:
    """Manage the user and then the files, and return the module's result."""
    found_paths = [path for path in module.params["look_for"] if os.path.lexists(path)]
    diffs = system_user.ensure(module) if with_user else []
    changed_paths = []
    for wanted in module.params["files"]:
        try:
            changed, diff = ensure(module, wanted)
        except OSError as error:
            module.fail_json(msg=f"Cannot update {wanted['path']}: {error}")
        if changed:
            changed_paths.append(wanted["path"])
            diffs.append(diff or {"before": "", "after": f"{wanted['path']}: {wanted['state']}, {wanted['mode']}\n"})
    return {"changed": bool(diffs), "changed_paths": changed_paths, "found_paths": found_paths, "diff": diffs}
