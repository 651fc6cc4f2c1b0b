"""Follows secrets through the roles' variables and templates, to the files and tasks that must hide them."""

from __future__ import annotations

import functools
import re
from collections.abc import Iterator
from typing import Any

from tests.quality.project import CHECKOUT, ROLES, ansible_files, assert_none, lines_matching, load_yaml, roles, tracked

JINJA = re.compile(r"\{\{.*?\}\}|\{%-? set .*?%\}", re.DOTALL)
SECRET = re.compile(
    r"(?<![\w'/.-])\w[\w.]*[_.](password|passphrase|cookie|gossip_key|api_key|probe_key)\b|\.secret_id|identity_keys|celery_in_use"
)
#: The exporter's unit uses only the public keys of a dictionary with a password.
WITHOUT_SECRETS = {ROLES / "exporter/templates/unit.conf.j2"}
#: These modules log or print their arguments. The collection's other modules mark their secret options themselves.
PRINTERS = {"uri", "get_url", "command", "shell", "copy", "ini_file", "set_fact", "debug", "postgresql_user"}
PRINTERS |= {"swarm_service", "failover_probe", "files", "packages", "clustered_service"}
SENT = r"\{\{[^}]*(token|secret|_declared)(?!\w*_(file|path|directory))|\b__key\b|docker exec"
#: By module, the arguments with which a task sends or returns a secret that SECRET does not find.
HIDDEN = {
    **dict.fromkeys(("slurp", "openssl_privatekey_info", "consul_services"), ""),
    **dict.fromkeys(("uri", "get_url", "command", "shell", "copy"), SENT),
    **dict.fromkeys(("swarm_info", "swarm_member"), "join_token"),
    "consul_cluster": "'(tokens|policies)'",
    "files": "alertmanager_files|relay . to_json",
    "ini_file": "'databases'",
    "set_fact": r"_in_use'|platform\.applications'|postgresql_stores'|(redis|proxy|applications)_plan'",
}
#: Parts of task names, and why the tasks need no no_log.
WITHOUT_NO_LOG = {
    "CA certificate|/etc/hosts|workers' current settings|deployed concurrency": "The file is public.",
    "Ping the workers|Install PostgreSQL and|Restart the sentinel if": "The task only uses the path of a secret.",
    "exporter package|Configure the exporter|start the authenticating proxy": "Another task writes the secrets.",
    "Rebalance the queue leaders": "The module uri hides url_password.",
}
#: These tasks hide only their diff, so that the operator sees why a configuration is invalid.
VALIDATED = re.compile("Write the (HAProxy|Kong) configuration")
#: What these paths hold is private, whatever the task writes.
PRIVATE = re.compile(
    r"(password|token|secrets|_key)(_file)?\b|(data|backups?|fetch|state|repository|copier)_directory"
    r"|_staging|_restore\.path|\.incoming|offsite_state|alertmanager_settings|^\{\{ (item\.path|__directory) "
)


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


def secret_of(role: str, module: str, arguments: object) -> object:
    printed = module in PRINTERS and secret_in(role, arguments)
    return printed or (module in HIDDEN and re.search(HIDDEN[module], str(arguments)))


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
    playbooks = [load_yaml(CHECKOUT / name) for name in ansible_files() if name.startswith("playbooks/")]
    yield from (("playbooks", entry) for entry in mappings(playbooks))


def is_exposed(file: dict[str, Any]) -> bool:
    """Whether the group can write to the file, or other users have any access."""
    # The role pki creates its files with this mode, and keeps the modes of a clone, where the CA's key is encrypted.
    mode = re.sub(r"^\{\{ \S+ if __pki_in_git and .* else '(\d+)' \}\}$", r"\1", file.get("mode", "0644"))
    return bool(int(mode, 8) & 0o027)


def test_other_users_cannot_read_a_file_with_a_secret() -> None:
    files = [
        (role, secret, entry)
        for role, entry in entries("tasks", "vars")
        if "content" in entry
        and entry.keys() & {"path", "dest", "mode"}
        and (secret := secret_in(role, entry["content"]))
    ]
    assert {"patroni", "qdrant", "rabbitmq", "registrar"} <= {role for role, _, _ in files}
    assert_none((role, secret, file) for role, secret, file in files if is_exposed(file))


def test_other_users_cannot_read_keys_data_and_backups() -> None:
    files = [
        (role, entry)
        for role, entry in entries("tasks", "vars")
        if entry.keys() & {"content", "mode", "curve"} or entry.get("state") == "directory"
        if PRIVATE.search(str(entry.get("path", entry.get("dest"))))
    ]
    assert {"pki", "backups", "patroni", "redis"} <= {role for role, _ in files}
    assert_none((role, file) for role, file in files if is_exposed(file))
    in_jinja = re.compile(
        r"(?:password|\.json'|'content': content|private =|access =|_data_directory|lib ~).*'mode': '0\d(?:[2367]\d|\d[1-7])'"
    )
    assert_none(lines_matching(in_jinja, [name for name in tracked() if name.startswith(("roles/", "playbooks/"))]))


def test_a_task_that_handles_a_secret_has_no_log() -> None:
    """The modules redact diffs by patterns, which cannot recognize every secret."""
    hidden = [task for _, block in entries("tasks") if block.get("no_log") is True for task in mappings(block)]
    assert_none(
        (role, task["name"], secret)
        for role, task in entries("tasks")
        for key, arguments in task.items()
        if re.match(r"(ansible|community|sutazai)\.", str(key)) and "name" in task
        if (secret := secret_of(role, key.rpartition(".")[2], arguments)) and task not in hidden
        if not re.search("|".join(WITHOUT_NO_LOG), task["name"])
        and not (VALIDATED.match(task["name"]) and "diff" in task)
    )


def test_no_task_prints_a_diff_without_the_option() -> None:
    """A task's `diff` overrides the command line in both directions."""
    assert_none(
        (role, task["name"])
        for role, task in entries("tasks")
        if task.get("diff") and "ansible_diff_mode" not in str(task["diff"])
    )


def test_a_password_option_gets_a_secret_variable() -> None:
    other_variable = re.compile(r'password"?: "{{ (?!item |\S*(?:password|key|token|secret))[\w.]+ }}"')
    assert_none(lines_matching(other_variable, ansible_files()))
