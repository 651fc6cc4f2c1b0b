"""Rules of CONTRIBUTING.md that no linter knows."""

from __future__ import annotations

import re

from tests.quality.project import (
    CHECKOUT,
    ansible_files,
    assert_none,
    lines_matching,
    load_yaml,
    roles,
    tracked,
)

INJECTED_FACT = re.compile(
    r"(?m)^(?! *#).*\bansible_(?:distribution|os_family|hostname|fqdn|default_ipv4|processor|memtotal|memory_mb"
    r"|virtualization|architecture|kernel|service_mgr|pkg_mgr|interfaces|all_ipv4|nodename|date_time)\w*"
)
TEMPLATES = tuple(name for name in tracked() if name.startswith("roles/") and name.endswith((".j2", "/meta/rules.yml")))


def test_facts_are_read_from_ansible_facts_only() -> None:
    assert_none(lines_matching(INJECTED_FACT, [*ansible_files(), *TEMPLATES]))


def test_errors_are_never_ignored_wholesale() -> None:
    assert_none(lines_matching(re.compile(r"(?m)^ *(ignore_errors:|failed_when: *false\b)"), ansible_files()))


def ending_at_an_ignored_host(node, inherited):
    if isinstance(node, list):
        return [name for each in node for name in ending_at_an_ignored_host(each, inherited)]
    own = inherited | {key: node[key] for key in ("run_once", "any_errors_fatal") if key in node}
    fatal = own.get("run_once") or own.get("any_errors_fatal") is not False
    below = [node.get(key, []) for key in ("pre_tasks", "tasks", "post_tasks", "block", "rescue", "always")]
    return ([node["name"]] if node.get("ignore_unreachable") and fatal else []) + ending_at_an_ignored_host(below, own)


def test_an_ignored_unreachable_host_does_not_end_the_run() -> None:
    """It does with run_once or any_errors_fatal, which the manual recommends for ansible.cfg."""
    paths = [CHECKOUT / name for name in ansible_files() if "ignore_unreachable:" in (CHECKOUT / name).read_text()]
    assert_none([f"{path}: {task}" for path in paths for task in ending_at_an_ignored_host(load_yaml(path), {})])


def test_a_role_reads_no_other_roles_variables() -> None:
    """A role may set an included role's variables, and may name a module, group, service or file."""
    found = []
    for role in roles():
        others = "|".join(other for other in roles() if not role.startswith(other))
        reads = re.compile(
            rf"(?m)^(?! *#)(?!.*__{role}_).*(?:\{{\{{[^}}\n]*|when:.*)(?<![\w.'\"\[/-])(?:{others})_[a-z]"
        )
        names = [name for name in tracked() if name.startswith(f"roles/{role}/") and name.endswith((".yml", ".j2"))]
        found += lines_matching(reads, names)
    assert_none(found)


def values_of(node, key):
    if isinstance(node, list):
        return [value for each in node for value in values_of(each, key)]
    if not isinstance(node, dict):
        return []
    return ([node[key]] if key in node else []) + values_of(list(node.values()), key)


def test_no_registered_variable_has_the_name_of_a_play_or_task_variable():
    """A registered variable overrides the other one in all later plays of the run."""
    files = [load_yaml(CHECKOUT / name) for name in ansible_files() if name.startswith(("roles/", "playbooks/"))]
    registered = {name for name in values_of(files, "register") if isinstance(name, str)}
    assert registered & {name for names in values_of(files, "vars") for name in names} == set()


def test_no_task_takes_all_its_arguments_from_one_template():
    """With its default settings, Ansible warns about such a task on every run. It accepts module_defaults."""
    files = [load_yaml(CHECKOUT / name) for name in ansible_files() if name.startswith(("roles/", "playbooks/"))]
    lists = files + [each for key in ("tasks", "block", "rescue", "always") for each in values_of(files, key)]
    tasks = [task for each in lists if isinstance(each, list) for task in each if isinstance(task, dict)]
    assert [
        task["name"]
        for task in tasks
        for key, value in task.items()
        if (key == "args" or key.startswith("sutazai.platform.")) and isinstance(value, str)
    ] == []
