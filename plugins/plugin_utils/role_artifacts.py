"""The artifacts and packages that a role would install on a host, read from the role's own tasks."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.sutazai.platform.plugins.module_utils.bundle import contents

ROLES = Path(__file__).resolve().parents[2] / "roles"
TEXT_OPTIONS = (
    *("name", "version", "file", "sha256", "url", "mirror", "bundle", "directory", "proxy", "timeout_seconds"),
    *("build", "build_directory", "checksum_url", "checksum_directory", "member"),
)


def artifacts_of(role: str, variables: Mapping[str, Any], loader: DataLoader) -> Iterator[dict[str, Any]]:
    """The options of the module `artifact` for each of the role's files."""

    def load(path: Path) -> Any:
        return loader.load_from_file(str(path), unsafe=True, trusted_as_template=True) if path.exists() else {}

    tasks = [
        task
        for path in sorted((ROLES / role / "tasks").glob("*.yml"))
        if b"artifact_name:" in path.read_bytes()  # parsing all task files would slow down every run
        for task in contents.wants(load(path))[0]
        if task["kind"] == "artifact"
    ]
    for task in tasks:
        scope = {
            **load(ROLES / "artifact/defaults/main.yml"),
            **load(ROLES / role / "defaults/main.yml"),
            **variables,
            **load(ROLES / role / "vars/main.yml"),
            **task["vars"],
        }
        for item in [None] if task["loop"] is None else Templar(loader, variables=scope).template(task["loop"]):
            templar = Templar(loader, variables={**scope, task["loop_var"]: item})
            if all(templar.evaluate_conditional(condition) for condition in task["when"]):
                options = {name: str(templar.template(scope[f"artifact_{name}"]) or "") for name in TEXT_OPTIONS}
                no_proxy = templar.template(scope["artifact_no_proxy"])
                yield {**options, "no_proxy": no_proxy.split(",") if isinstance(no_proxy, str) else list(no_proxy)}


def base_settings(variables: Mapping[str, Any], loader: DataLoader) -> Templar:
    defaults = loader.load_from_file(str(ROLES / "base/defaults/main.yml"), trusted_as_template=True)
    return Templar(loader, variables={**defaults, **variables, "ansible_managed": ""})


def apt_needs(roles: list[str], templar: Templar, loader: DataLoader) -> dict[str, Any]:
    """The packages that the roles install in any case, and the apt settings of the role `base`."""
    packages = list(templar.resolve_variable_expression("base_packages"))
    for path in filter(Path.exists, (ROLES / role / "tasks/install.yml" for role in roles)):
        for task in contents.wants(loader.load_from_file(str(path), trusted_as_template=True))[0]:
            if task["kind"] == "packages" and not task["when"] and isinstance(task["names"], list):
                packages += [name for name in task["names"] if "{" not in name]
    template = trust_as_template((ROLES / "base/templates/apt.conf.j2").read_text(encoding="utf-8"))
    return {"packages": packages, "settings": templar.template(template, escape_backslashes=False)}
