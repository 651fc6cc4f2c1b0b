"""meta/components.yml and the tree say the same, both ways."""

from __future__ import annotations

import ast
import functools
import re
from pathlib import Path

from ansible_collections.sutazai.platform.plugins.module_utils.common import components

from tests.quality.project import CHECKOUT, ROLES, ansible_files, assert_none, text_of
from tests.quality.tree import Tree


def test_every_role_is_listed_and_every_entry_point_is_used():
    assert_none(Tree(CHECKOUT).problems())


def test_a_role_is_in_the_table_once():
    table = components.table()
    listed = [role.name for component in table.components for role in component.roles] + list(table.included)
    assert len(listed) == len(set(listed))


def test_tasks_read_only_groups_that_can_exist():
    """A misspelled group is empty, so its tasks are skipped without an error."""
    temporary = (
        ".*_restart_(needed|leader)",
        "(rolling_reboot|rotate_secrets)_.*",
        "scale_(new|existing)",
        "status_up_.*",
        "platform_down",
    )
    known = re.compile("|".join([*components.group_roles(), "clients", "legacy_.*", *temporary]))
    read = {(name, group) for name in ansible_files() for group in re.findall(r"groups\['(\w+)'\]", text_of(name))}
    assert read
    assert_none(sorted((name, group) for name, group in read if not known.fullmatch(group)))


def test_the_units_that_a_role_writes_are_those_whose_journals_are_read():
    """Otherwise the failure bundle has nothing to show."""
    missing = []
    for name, role in components.table().roles().items():
        text = "\n".join(path.read_text(encoding="utf-8") for path in (ROLES / name).glob("[tv]a*/*.yml"))
        written = set(re.findall(r"/etc/systemd/system/([\w-]+@?)\.service\b", text))
        known = {unit.rstrip("*") for unit in role.units}
        missing += [f"{name}: {unit}" for unit in sorted(written - known)]
    assert_none(missing)


@functools.cache
def imports(file: Path) -> set[Path]:
    """The collection's files that a Python file imports directly."""
    found = set()
    for node in ast.walk(ast.parse(file.read_text(encoding="utf-8"))):
        if isinstance(node, ast.ImportFrom):
            here = file.parents[node.level - 1] if node.level else ROLES.parent / "plugins"
            parts = (node.module or "").partition("platform.plugins.")[2] if not node.level else node.module or ""
            for name in ("", *(f"/{alias.name}" for alias in node.names)):
                found.add(Path(f"{here / parts.replace('.', '/')}{name}.py"))
    return {path for path in found if path.is_file()}


def needs(path: Path) -> set[Path]:
    """The collection's files that a Python file imports, directly or indirectly."""
    found, pending = set(), [path]
    while pending:
        new = imports(pending.pop()) - found
        found |= new
        pending += new
    return found


def test_no_module_needs_the_table():
    """Modules run on hosts, which don't have it."""
    table = ROLES.parent / "plugins/module_utils/common/components.py"
    assert table in needs(ROLES.parent / "plugins/action/preflight_inventory.py")
    assert_none(path.name for path in (ROLES.parent / "plugins/modules").glob("*.py") if table in needs(path))
