"""Each playbook checks the controller's keys before its first change, or states why it does not."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from tests.quality.project import CHECKOUT, assert_none, load_yaml

PLAYBOOKS = CHECKOUT / "playbooks"
CHECK = PLAYBOOKS / "parts/check_keys.yml"
FIND_DOWN_HOSTS = PLAYBOOKS / "parts/find_down_hosts.yml"
SKIPPED_STORES = PLAYBOOKS / "parts/check_skipped_stores.yml"
WAIT_FOR_APT = PLAYBOOKS / "parts/debian/wait.yml"
NAMES = sorted(
    str(path.relative_to(PLAYBOOKS).with_suffix(""))
    for path in PLAYBOOKS.rglob("*.yml")
    if not path.is_relative_to(CHECK.parent)
)
#: These change no file and no service on the platform's hosts.
READ_ONLY = {
    **dict.fromkeys(("status", "status_agents", "status_backups", "status_edge"), "reports health"),
    **dict.fromkeys(("drift", "export", "read_clusters"), "reads the clusters' settings"),
    **dict.fromkeys(("bundle", "move_state", "new_inventory"), "connects to no host"),
    **dict.fromkeys(("silence", "test_alert"), "only calls Alertmanager's API"),
    "application_logs": "prints logs",
    "preflight": "only reads, and must work in CI without keys",
    "smoke_test": "sends a client's request",
    "restore_inventory": "downloads the keys to a new controller",
    "usage": "its emergency stop switch must work from any controller",
    "migrate/models": "copies the old platform's models to the controller",
    "migrate/report": "reads the old platform",
    "migrate/force_rollback": "changes only the old platform, while the new platform is down",
}
HARMLESS = {f"ansible.builtin.{name}" for name in ("assert", "fail", "debug", "set_fact", "group_by", "ping", "meta")}


def plays(path: Path) -> Iterator[tuple[Path, dict[str, Any]]]:
    """A conditional import is not followed, because its check may be skipped."""
    for play in load_yaml(path):
        if (name := play.get("ansible.builtin.import_playbook")) and "when" not in play:
            yield from plays((path.parent / name).resolve())
        else:
            yield path, play


def only_reads(task: dict[str, Any]) -> bool:
    if task.get("ansible.builtin.include_role", {}).get("tasks_from") == "preflight":
        return True
    return task.get("check_mode") is True or any(key in HARMLESS or key.endswith("_info") for key in task)


def changes_nothing(path: Path, play: dict[str, Any]) -> bool:
    tasks = [task for key in ("pre_tasks", "tasks", "post_tasks") for task in play.get(key, [])]
    validates = bool(tasks) and "roles" not in play and all(map(only_reads, tasks))
    return validates or path in (
        PLAYBOOKS / "preflight.yml",
        CHECK.with_name("check_network.yml"),
        FIND_DOWN_HOSTS,
        SKIPPED_STORES,
        WAIT_FOR_APT,
    )


def first_change(name: str) -> tuple[Path, dict[str, Any]]:
    found = list(plays(PLAYBOOKS / f"{name}.yml"))
    if name == "rebuild":  # accepts only new hosts, and must download the keys first
        found = found[1 + ["fetch-state" in str(play) for _path, play in found].index(True) :]
    return next(each for each in found if not changes_nothing(*each))


def test_every_playbook_checks_the_keys_before_its_first_change() -> None:
    first = {name: first_change(name) for name in NAMES if name not in READ_ONLY}
    assert_none(
        f"{name}: import parts/check_keys.yml before '{play['name']}', or add a reason to READ_ONLY."
        for name, (path, play) in first.items()
        if path != CHECK
    )


def test_every_playbook_that_changes_hosts_checks_the_inventory_limits_in_its_first_play() -> None:
    first = {name: next(plays(PLAYBOOKS / f"{name}.yml"))[1] for name in NAMES if name not in READ_ONLY}
    assert_none(
        f"{name}: pass the hosts of '{play['name']}' through the lookup within_limits."
        for name, play in first.items()
        if "sutazai.platform.within_limits" not in str(play.get("hosts"))
    )


def test_no_read_only_playbook_has_a_key_check() -> None:
    assert_none(name for name in READ_ONLY if CHECK in dict(plays(PLAYBOOKS / f"{name}.yml")))


def test_every_play_of_a_routine_playbook_leaves_out_the_hosts_that_are_down() -> None:
    routine = [name for name in NAMES if "__skip_down_hosts" in (PLAYBOOKS / f"{name}.yml").read_text()]
    assert {"site", "gateway", "application_release"} <= set(routine)
    assert_none(
        f"{name}: pass the hosts of '{play['name']}' through the filter existing_groups."
        for name in routine
        for path, play in plays(PLAYBOOKS / f"{name}.yml")
        if "hosts" in play and "existing_groups" not in str(play["hosts"])
        if path != CHECK and not changes_nothing(path, play)
    )
