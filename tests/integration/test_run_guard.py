"""The guard before every changing playbook, with real ansible-playbook processes and Git. Directories stand in for hosts."""

from __future__ import annotations

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest
import yaml
from ansible_collections.sutazai.platform.plugins.plugin_utils import run_lock

from tests.integration.modules import ROOT, run_ansible
from tests.integration.waiting import eventually

GUARD = {"ansible.builtin.include_tasks": str(ROOT / "playbooks/parts/tasks/guard.yml")}
RECOVERY = '-e{"__guard_recovery": true}'
# Notes the run's name, and goes on until the file `hold` is deleted.
CHANGE = (
    "echo {{ name_of_run }} >> {{ root }}/changes; while [ -e {{ root }}/hold-{{ name_of_run }} ]; do sleep 0.1; done"
)


class Team:
    def __init__(self, root: Path) -> None:
        self.root, self.playbook = root, root / "change.yml"
        tasks = [GUARD, {"ansible.builtin.raw": "{{ command | default(change) }}", "run_once": True}]
        play = {"hosts": "all", "gather_facts": False, "any_errors_fatal": True, "tasks": tasks}
        self.playbook.write_text(yaml.safe_dump([play]))
        variables = {"ansible_connection": "local", "root": str(root), "change": CHANGE}
        variables["__guard_root"] = "{{ root }}/hosts/{{ item }}"
        (root / "ann/prod").mkdir(parents=True)
        # Like a new inventory's table, this one uses hostvars.
        variables["gateway_routes"] = {"consumers": [{"name": "{{ hostvars.a.consumer }}", "keys": ["{{ keys }}"]}]}
        variables["consumer"] = "first"
        hosts = {"consul_servers": {"hosts": dict.fromkeys("abc"), "vars": variables}}
        hosts["gateways"] = {"hosts": {"a": None}}
        (root / "ann/prod/hosts.yml").write_text(yaml.safe_dump(hosts))
        self.git("ann", "init", "--initial-branch=main")
        self.commit("ann")

    def git(self, clone: str, *arguments: str) -> None:
        command = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *arguments]
        subprocess.run(command, cwd=self.root / clone, check=True, capture_output=True)

    def commit(self, clone: str, keys: str = "leaked") -> None:
        self.set_keys(clone, keys)
        self.git(clone, "add", ".")
        self.git(clone, "commit", "-m", keys)

    def set_keys(self, clone: str, keys: str) -> None:
        (self.root / clone / "prod/group_vars").mkdir(exist_ok=True)
        (self.root / clone / "prod/group_vars/all.yml").write_text(f"keys: {keys}\n")

    def arguments(self, clone: str, *options: str) -> list[str]:
        return [f"-i{self.root / clone}/prod", f"-ename_of_run={clone}", *options, str(self.playbook)]

    def run(self, clone: str, *options: str) -> str:
        """The error, or "" if the run succeeded. A refused run must change nothing."""
        before = self.changes()
        done = run_ansible("ansible-playbook", *self.arguments(clone, *options))
        self.output = " ".join((done.stdout + done.stderr).split())
        assert not done.returncode or self.changes() == before, self.output
        return self.output if done.returncode else ""

    def changes(self) -> list[str]:
        return (self.root / "changes").read_text().split() if (self.root / "changes").exists() else []

    def locks(self) -> list[Path]:
        return list(self.root.glob("hosts/*/run/sutazai-runs/*"))

    @contextlib.contextmanager
    def running(self, clone: str, *options: str):
        (hold := self.root / f"hold-{clone}").touch()
        command = [Path(sys.executable).with_name("ansible-playbook"), *self.arguments(clone, *options)]
        environment = {**os.environ, "PLATFORM_FAILURE_BUNDLE": "0"}
        with (self.root / f"{clone}.log").open("a") as log:
            process = subprocess.Popen(
                command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        try:
            yield process
        finally:
            hold.unlink()
            process.wait()


@pytest.fixture
def team(tmp_path: Path) -> Team:
    made = Team(tmp_path)
    made.git(".", "clone", "ann", "bob")
    return made


def test_one_of_two_simultaneous_runs_is_refused_with_the_holders_name(team: Team) -> None:
    with team.running("ann") as ann, team.running("bob") as bob:
        eventually(lambda: ann.poll() or bob.poll(), seconds=120)
        (winner,) = team.changes()
        refusal = " ".join((team.root / ("bob.log" if winner == "ann" else "ann.log")).read_text().split())
        assert re.search(r"is locked: \S+@\S+ has been running change.yml since", refusal), refusal
        assert not team.run("bob", "--check", "-eplatform_take_lock=none")
    assert sorted([ann.returncode, bob.returncode]) == [0, 2]
    eventually(lambda: not team.locks())


def test_an_old_commit_is_refused_unless_the_operator_rolls_back(team: Team) -> None:
    team.commit("ann", "new")
    assert not team.run("ann")
    code = re.findall(r"older than .* lacks the commit .* platform_rollback=([\w-]+)", team.run("bob"))[0]
    assert not team.run("bob", "--check") and "could restore revoked keys" in team.output
    assert not team.run("bob", RECOVERY) and "could restore revoked keys" in team.output
    assert not team.run("bob", f"-eplatform_rollback={code}")
    assert not team.run("bob")
    team.commit("ann", "newer")
    assert not team.run("ann")
    assert "older than" in team.run("bob", f"-eplatform_rollback={code}")
    eventually(lambda: not team.locks())


def test_a_revoked_key_returns_only_with_consent(team: Team) -> None:
    assert not team.run("ann")
    team.commit("ann", "new")
    assert not team.run("ann")
    team.git("ann", "revert", "--no-edit", "HEAD")
    shutil.rmtree(team.root / "hosts/a")  # a new machine
    assert "restore revoked keys: a key of the consumer first" in team.run("bob", RECOVERY)
    assert "because it has no consumers" in team.run("ann", '-e{"gateway_routes": {}}')
    assert "cannot be checked" in team.run("ann", "-econsumer={{missing}}")
    (option,) = set(re.findall(r"platform_restore_keys=[\w-]+", team.run("ann")))
    assert not team.run("ann", f"-e{option}")
    team.commit("ann", "newer")
    assert not team.run("ann")
    team.commit("ann", "leaked")
    assert "restore revoked keys" in team.run("ann", f"-e{option}")


def test_a_backup_from_a_branch_blocks_no_other_clone(team: Team) -> None:
    backup = '-e{"__guard_record": false}'
    team.commit("ann", "unmerged")
    assert not team.run("ann", backup)
    assert not team.run("bob")
    assert not team.run("ann")
    assert "older than" in team.run("bob", backup)  # a backup uploads its inventory to the bucket


def test_hosts_that_cannot_store_the_lock_stop_no_run(team: Team) -> None:
    team.commit("ann", "new")
    (team.root / "hosts").mkdir()
    (team.root / "hosts/a").touch()
    assert not team.run("ann") and "a cannot store this run's lock" in team.output
    (team.root / "hosts/a").unlink()
    assert "older than" in team.run("bob")


def test_a_killed_run_does_not_block_the_next(team: Team) -> None:
    with team.running("ann") as ann:
        eventually(team.changes, seconds=120)
        locks = {path: json.loads(path.read_text()) for path in team.locks()}
        ann.send_signal(signal.SIGKILL)
        eventually(lambda: not team.locks())
    # The locks of a controller that has lost its power.
    for path, holder in locks.items():
        path.write_text(json.dumps({**holder, "machine": "another"}))
        os.utime(path, (path.stat().st_mtime - 50,) * 2)
    assert not team.run("bob")
    assert "Waiting for the platform's lock" in team.output


@pytest.mark.parametrize("recovery", [True, False], ids=["recovery", "consent"])
def test_a_run_that_loses_its_lock_stops(team: Team, recovery: bool) -> None:
    with team.running("ann") as ann:
        eventually(team.changes, seconds=120)
        option = (
            '{"__guard_recovery": true}' if recovery else re.findall(r"platform_take_lock=[\w-]+", team.run("bob"))[0]
        )
        assert not team.run("bob", f"-e{option}")
        assert ann.poll()
    assert "has lost the platform's lock" in (team.root / "ann.log").read_text()


@pytest.mark.parametrize("cause", ["has started a later run", "was suspended"])
def test_a_suspended_run_stops_although_the_lock_is_free(team: Team, cause: str) -> None:
    with team.running("ann") as ann:
        eventually(team.changes, seconds=120)
        found = subprocess.check_output(["pgrep", "--full", "--", f"-i{team.root}/ann/prod"], text=True).split()
        subprocess.run(["sh", "-c", 'kill -STOP "$@"', "sh", *found], check=True)
        try:
            if cause == "was suspended":
                time.sleep(run_lock.EXPIRY_SECONDS + 1)
            else:  # the clock of a paused virtual machine stops too
                for path in team.locks():
                    path.unlink()
                assert not team.run("bob")
        finally:
            subprocess.run(["sh", "-c", 'kill -CONT "$@"', "sh", *found], check=True)
        assert ann.wait(120)
    assert re.search("lost the platform's lock: .*(later run|suspended)", (team.root / "ann.log").read_text())


def test_a_second_recovery_is_refused(team: Team) -> None:
    with team.running("ann", RECOVERY):
        eventually(team.changes, seconds=120)
        assert "is locked" in team.run("bob", RECOVERY, '-e{"__guard_defer": true}')


def test_a_recovery_that_is_not_accepted_yet_stops_no_run(team: Team) -> None:
    with team.running("ann") as ann:
        eventually(team.changes, seconds=120)
        before = {path.name for path in team.locks()}, (team.root / "hosts/a/var/lib/sutazai-guard").read_text()
        assert not team.run("bob", RECOVERY, '-e{"__guard_defer": true}')
        assert before == (
            {path.name for path in team.locks()},
            (team.root / "hosts/a/var/lib/sutazai-guard").read_text(),
        )
    assert ann.returncode == 0


def test_a_run_may_start_another_run(team: Team) -> None:
    inner = " ".join([str(Path(sys.executable).with_name("ansible-playbook")), *team.arguments("bob")])
    assert not team.run("ann", "-e" + json.dumps({"command": f"{inner} 2>&1 </dev/null | cat"}))
    assert team.changes() == ["bob"]
