"""Moves the controller's state into the inventory. The module of the same name is the documentation."""

from __future__ import annotations

import json
import os
import re
import secrets
import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleError
from ansible.parsing.vault import is_encrypted
from ansible.plugins.action import ActionBase
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable
from ansible_collections.sutazai.platform.plugins.plugin_utils import inventory_state
from ansible_collections.sutazai.platform.plugins.plugin_utils.stored_keys import APPLICATIONS, IDENTITY, read

SETTING = "platform_state_directory"
NEW_SETTING = f"{SETTING}: \"{{{{ lookup('sutazai.platform.state_directory') }}}}\""
API_KEY_FILE = re.compile(r"^(platform_api_key_file: .*platform_state_directory *}}/)(?=api-key\b)", re.MULTILINE)
#: Each would keep a part of the state outside the inventory.
OTHER_DIRECTORIES = ("pki_state_directory", "offsite_state_directory", "artifact_checksum_directory")
KEY_FILES = (IDENTITY, APPLICATIONS)


@dataclass
class VariablesFile:
    path: Path
    text: str
    #: The vault ID and the password that encrypt the whole file.
    vault_id: str | None = None
    secret: Any = None

    def sets(self, name: str) -> bool:
        return bool(re.search(rf"^{name}:", self.text, re.MULTILINE))


def shared_files(state: Path) -> dict[Path, bytes]:
    paths = [*state.glob("pki/*"), *state.glob("checksums/**/*.sha256"), state / "offsite.owner"]
    return {path.relative_to(state): path.read_bytes() for path in paths if path.is_file()}


def check_old(old: Path, new: Path) -> None:
    if not (old / "pki/ca.key").is_file():
        raise AnsibleError(f"{old} has no pki/ca.key. Run move_state on the controller that last changed the platform.")
    if new.is_relative_to(old):
        raise AnsibleError(f"The inventory is inside {SETTING} ({old}). Move the inventory out of that directory.")
    for name, content in shared_files(old).items():
        if b"PRIVATE KEY" in content and b"ENCRYPTED" not in content:
            raise AnsibleError(
                f"{old / name} is a key without a passphrase, so it must not be committed. Move it away."
            )
    if new.exists() and shared_files(new) != shared_files(old):
        raise AnsibleError(f"{new} exists and differs from {old}. Move {new} away, and run move_state again.")


def copy_state(old: Path, new: Path) -> None:
    """Renames a temporary directory, so that an interruption leaves a complete copy or none."""

    def unwanted(directory: str, _names: list[str]) -> list[str]:
        return [".git", ".gitignore", *(file.name for file in KEY_FILES)] if Path(directory) == old else []

    with tempfile.TemporaryDirectory(prefix=f"{new.name}-", dir=new.parent) as scratch:
        Path(scratch, ".gitignore").write_text("*\n")  # for the files of a killed run
        work = Path(scratch, "state")
        shutil.copytree(old, work, ignore=unwanted)
        (work / ".gitignore").write_text(inventory_state.GITIGNORE)
        (work / inventory_state.LOCAL).mkdir(mode=0o700, exist_ok=True)
        if (work / "api-key").exists():
            shutil.copy2(work / "api-key", work / inventory_state.LOCAL)
        durable.replace(work, new)


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp: Any = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        super().run(tmp, task_vars)
        variables = task_vars or {}
        self.hosts = [variables["hostvars"].raw_get(name) for name in variables["groups"]["all"]]
        try:
            new = inventory_state.locate(variables.get("ansible_inventory_sources") or [])
            old = self.old_directory(variables)
            paths = self._loader.find_vars_files(str(new.parent / "group_vars"), "all")
            files = [self.read_file(Path(path)) for path in paths]
            settings = self.settings_file(files, new)
            if old != new:
                check_old(old, new)
            keys = self.keys(old, generate=old != new)
            vault = self.add_keys(files, settings, keys) if keys else None
            if old != new:
                text = re.sub(rf"^{SETTING}:.*", NEW_SETTING, settings.text, flags=re.MULTILINE)
                settings.text = API_KEY_FILE.sub(rf"\1{inventory_state.LOCAL}/", text)
            # The setting changes last, so the old directory stays in use until the move is complete.
            changed = [file for file in (vault, settings if old != new else None) if file]
            for file in changed:
                self.check_edit(file, keys if file is vault else {})
        except (AnsibleError, OSError, UnicodeError) as error:
            raise AnsibleActionFail(f"Nothing was moved. {error}") from None
        unprotected = new.exists() and not (new / ".gitignore").exists()
        if not self._task.check_mode:
            try:
                if unprotected:
                    durable.write(new / ".gitignore", inventory_state.GITIGNORE)
                if old != new and not new.exists():
                    copy_state(old, new)
                for file in changed:
                    self.write_file(file)
                for key in KEY_FILES if old == new else ():
                    if key.variable in keys:
                        (new / inventory_state.LOCAL).mkdir(mode=0o700, exist_ok=True)
                        durable.replace(new / key.name, new / inventory_state.LOCAL / key.name)
            except OSError as error:
                raise AnsibleActionFail(f"The move is incomplete: {error}. Run move_state again.") from None
        return {"changed": bool(changed) or unprotected, "lines": self.report(old, new, vault, list(keys))}

    def report(self, old: Path, new: Path, vault: VariablesFile | None, names: list[str]) -> list[str]:
        lines = ["Check mode: nothing was written. A real run has this result:"] if self._task.check_mode else []
        lines.append(f"The state is in {new}." + (f" {old} is unchanged and no longer used." if old != new else ""))
        if vault:
            lines.append(f"{vault.path} now has {' and '.join(names)}.")
        if vault and not self._loader._vault.secrets:
            lines.append(f"That file is not encrypted. Before you commit it, run: ansible-vault encrypt {vault.path}")
        return [
            *lines,
            f"Commit and push the inventory. Of {new.name}, Git gets only {', '.join(inventory_state.SHARED)}.",
        ]

    def old_directory(self, variables: dict[str, Any]) -> Path:
        for name in OTHER_DIRECTORIES:
            if any(name in host for host in self.hosts):
                raise AnsibleError(f"{name} is set. Move its files to their default place in {SETTING}, and remove it.")
        values = {variables["hostvars"][name].get(SETTING) for name in variables["groups"]["all"]}
        if len(values) != 1 or not (value := values.pop()):
            raise AnsibleError(f"{SETTING} is missing or differs between hosts. Set it in group_vars/all.")
        return Path(str(value)).expanduser().resolve()

    def settings_file(self, files: list[VariablesFile], new: Path) -> VariablesFile:
        """Of several files that set a variable, Ansible uses the last."""
        for file in reversed(files):
            if line := re.search(rf"^{SETTING}:.*$(?!\n+[ \t]+[^\s#])", file.text, re.MULTILINE):
                if all(host.get(SETTING) == self._loader.load(line[0])[SETTING] for host in self.hosts):
                    return file
                break
        raise AnsibleError(
            f"{SETTING} must be set on one line in {new.parent}/group_vars/all, and not overridden elsewhere or with -e."
        )

    def keys(self, old: Path, generate: bool) -> dict[str, Any]:
        """The variables that replace the key files."""
        found: dict[str, Any] = {}
        for file in KEY_FILES:
            path, given = old / file.name, [file.variable in host for host in self.hosts]
            if path.exists() and not all(given):
                keys = read(path)
                if any(given):
                    raise AnsibleError(f"Only some hosts have {file.variable}. Set it in group_vars/all.")
                if re.search(r"{[{%#]", " ".join(keys)):
                    raise AnsibleError(f"A key in {path} looks like a template. Set {file.variable} with !unsafe.")
                found[file.variable] = keys if file == IDENTITY else keys[0]
            elif generate and file == APPLICATIONS and not any(given):
                if any(host.get("applications") for host in self.hosts):
                    raise AnsibleError(f"{path} is missing, but the inventory has applications. Restore that file.")
                found[file.variable] = secrets.token_hex(32)
        return found

    def add_keys(self, files: list[VariablesFile], settings: VariablesFile, keys: dict[str, Any]) -> VariablesFile:
        """Returns the edited file. A key is written in plain text only next to the CA's plain passphrase."""
        vault = next((file for file in reversed(files) if file.sets("pki_ca_passphrase")), settings)
        inline = not vault.secret and bool(self._loader._vault.secrets)
        if not (
            vault.secret or inline or re.search(r"^pki_ca_passphrase: +(?!.*{{)[^\s!>|]", vault.text, re.MULTILINE)
        ):
            raise AnsibleError("The keys need a vault password. Add --ask-vault-pass or --vault-password-file.")

        def written(key: str) -> str:
            if not inline:
                return json.dumps(key)
            return "\n    ".join(["!vault |", *self._loader._vault.encrypt(key).decode().splitlines()])

        vault.text += "" if vault.text.endswith("\n") else "\n"
        for name, value in keys.items():
            items = [f"\n  - {written(key)}" for key in value] if isinstance(value, list) else [f" {written(value)}"]
            vault.text += f"{name}:{''.join(items)}\n"
        return vault

    def check_edit(self, file: VariablesFile, keys: dict[str, Any]) -> None:
        try:
            content = self._loader.load(file.text, show_content=False)
        except AnsibleError:
            content = {}
        if not content or any(self._templar.template(content.get(name)) != value for name, value in keys.items()):
            raise AnsibleError(
                f"{file.path} cannot be extended. Write it as one YAML mapping, without a closing `...`."
            )

    def read_file(self, path: Path) -> VariablesFile:
        content = path.read_bytes()
        if not is_encrypted(content):
            return VariablesFile(path, content.decode())
        text, vault_id, secret = self._loader._vault.decrypt_and_get_vault_id(content)
        return VariablesFile(path, text.decode(), vault_id, secret)

    def write_file(self, file: VariablesFile) -> None:
        content = self._loader._vault.encrypt(file.text, file.secret, file.vault_id) if file.secret else file.text
        durable.write(os.path.realpath(file.path), content, file.path.stat().st_mode & 0o777)
