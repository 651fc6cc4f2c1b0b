"""Follows secrets through the roles' variables and templates, to the files and tasks that must hide them."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator
from typing import Any

from tests.quality.project import ROLES, assert_none, load_yaml, roles

JINJA = re.compile(r"\{\{.*?\}\}|\{%-? set .*?%\}", re.DOTALL)
SECRET = re.compile(
    r"(?<![\w'/.-])\w[\w.]*[_.](password|passphrase|cookie|gossip_key|api_key)\b|\.secret_id|identity_keys"
)
#: The exporter's unit uses only the public keys of a dictionary with a password.
WITHOUT_SECRETS = {ROLES / "exporter/templates/unit.conf.j2"}
#: These roles decide at run time whether a task with no_log writes their files.
HIDDEN_AT_RUN_TIME = {"exporter", "guard"}


@functools.cache
def definitions(role: str) -> dict[str, str]:
    """The text of each private variable and template."""
    found = {name: str(value) for path in ROLES.glob(f"{role}/vars/*.yml") for name, value in load_yaml(path).items()}
    templates = set(ROLES.glob(f"{role}/templates/*.j2")) - WITHOUT_SECRETS
    return found | {path.name: path.read_text(encoding="utf-8") for path in templates}


def secret_in(role: str, value: object) -> str:
    """The name of a secret that the value uses, directly or indirectly, or an empty string."""
    pending, unread = [str(value)], dict(definitions(role))
    while pending:
        code = " ".join(JINJA.findall(pending.pop()))
        if found := SECRET.search(code):
            return found[0]
        pending += [unread.pop(name) for name in re.findall(r"[\w.@-]+\.j2|__\w+", code) if name in unread]
    return ""


def mappings(node: Any) -> Iterator[dict[str, Any]]:
    if isinstance(node, dict):
        yield node
        node = list(node.values())
    if isinstance(node, list):
        for each in node:
            yield from mappings(each)


def entries(*folders: str) -> Iterator[tuple[str, dict[str, Any]]]:
    for role in roles():
        files = [load_yaml(path) for folder in folders for path in (ROLES / role / folder).rglob("*.yml")]
        yield from ((role, entry) for entry in mappings(files))


def is_exposed(file: dict[str, Any]) -> bool:
    """Whether the group can write to the file, or other users have any access."""
    return bool(int(file.get("mode", "0644"), 8) & 0o027)


def test_other_users_cannot_read_a_file_with_a_secret() -> None:
    files = [
        (role, secret, entry)
        for role, entry in entries("tasks", "vars")
        if "content" in entry and entry.keys() & {"path", "dest"} and (secret := secret_in(role, entry["content"]))
    ]
    assert {"patroni", "qdrant", "rabbitmq", "registrar"} <= {role for role, _, _ in files}
    assert_none((role, secret, file) for role, secret, file in files if is_exposed(file))


def test_other_users_cannot_read_a_private_key() -> None:
    keys = [key for _, task in entries("tasks") if (key := task.get("community.crypto.openssl_privatekey"))]
    assert keys
    assert_none(key["path"] for key in keys if is_exposed(key))


def test_a_task_that_writes_a_secret_hides_its_diff() -> None:
    """The modules redact diffs by patterns, which cannot recognize every secret."""
    assert_none(
        (role, task["name"], secret)
        for role, task in entries("tasks")
        if role not in HIDDEN_AT_RUN_TIME and not task.get("no_log") and task.get("diff", True) is True
        for module in ("files", "packages", "clustered_service")
        if (arguments := task.get(f"sutazai.platform.{module}"))
        if (secret := secret_in(role, arguments.get("files")))
    )


def test_no_task_prints_a_diff_without_the_option() -> None:
    """A task's `diff` overrides the command line in both directions."""
    assert_none(
        (role, task["name"])
        for role, task in entries("tasks")
        if task.get("diff") and "ansible_diff_mode" not in str(task["diff"])
    )
