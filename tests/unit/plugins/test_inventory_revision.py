"""Which checkouts contain the applied inventory, with real Git repositories."""

from __future__ import annotations

import itertools
import os
import shutil
import subprocess
from pathlib import Path

import pytest
from ansible.errors import AnsibleActionFail
from ansible_collections.sutazai.platform.plugins.plugin_utils.inventory_revision import compare

SECONDS = itertools.count(1_700_000_000)


class Clone:
    def __init__(self, path: Path) -> None:
        self.path = path

    def git(self, *arguments: str) -> None:
        times = dict.fromkeys(("GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"), f"{next(SECONDS)} +0000")
        command = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *arguments]
        subprocess.run(command, cwd=self.path, env=os.environ | times, check=True, capture_output=True)

    def write(self, text: str, name: str = "prod/keys.yml") -> None:
        (self.path / name).parent.mkdir(exist_ok=True)
        (self.path / name).write_text(text)

    def commit(self, text: str, name: str = "prod/keys.yml") -> None:
        self.write(text, name)
        self.git("add", ".")
        self.git("commit", "-m", text)

    def clone(self, name: str, *options: str) -> Clone:
        self.git("clone", *options, f"file://{self.path}", f"../{name}")
        return Clone(self.path.parent / name)

    def applied(self) -> dict:
        return compare([str(self.path / "prod")], {})[0]

    def lacks(self, applied: dict) -> str:
        return compare(["a,b", str(self.path / "prod")], applied)[1]


@pytest.fixture
def first(tmp_path: Path) -> Clone:
    (tmp_path / "first").mkdir()
    made = Clone(tmp_path / "first")
    made.git("init", "--initial-branch=main")
    made.commit("leaked")
    return made


def test_only_a_checkout_with_the_applied_commit_passes(first: Clone) -> None:
    second = first.clone("second")
    first.commit("new code", "files/api.py")
    applied = first.applied()
    second.commit("another branch")
    assert "Pull or merge" in second.lacks(applied)
    second.git("pull", "--no-rebase", "--no-edit")
    assert not second.lacks(applied)
    first.git("checkout", "HEAD^")
    assert first.lacks(applied)


def test_a_commit_between_a_change_and_its_revert_is_older(first: Clone) -> None:
    first.commit("temporary key")
    second = first.clone("second")
    first.git("revert", "--no-edit", "HEAD")
    assert second.lacks(first.applied())


def test_a_rebased_commit_counts_but_not_its_version_before_an_amendment(first: Clone) -> None:
    second = first.clone("second")
    first.commit("other", "README")
    second.commit("revoked")
    applied = second.applied()
    second.git("pull", "--rebase")
    third = second.clone("third")
    assert not third.lacks(applied)
    second.write("both revoked")
    second.git("commit", "--all", "--amend", "--no-edit")
    assert third.lacks(second.applied())


@pytest.mark.parametrize("earlier", [["revoked"], ["moved\nleaked\n", "leaked\nmoved\n"]], ids=["edit", "move"])
def test_a_picked_commit_does_not_stand_for_the_earlier_ones(first: Clone, earlier: list[str]) -> None:
    for text in earlier[:-1]:
        first.commit(text)
    second = first.clone("second")
    first.commit(earlier[-1])
    first.commit("more replicas", "prod/other.yml")
    second.git("fetch")
    second.git("cherry-pick", "origin/main")
    assert second.lacks(first.applied())
    assert second.lacks({**first.applied(), "history": []})  # as the release 0.3.0 has recorded it


def test_a_rebased_commit_counts_after_a_conflict_unless_it_keeps_a_removed_line(first: Clone) -> None:
    first.commit("leaked\nold\n")
    second = first.clone("second")
    first.commit("leaked\nnew\n")
    second.commit("old, without the key\n")
    applied, original = second.applied(), "-CORIG_HEAD"
    second.git("fetch")
    for resolution, lacking in (("leaked\nnew, without the key\n", True), ("new, without the key\n", False)):
        second.git("reset", "--hard", "origin/main")
        second.write(resolution)
        second.git("commit", "--all", original)
        assert bool(second.lacks(applied)) == lacking


def test_a_squashed_branch_counts(first: Clone) -> None:
    first.git("checkout", "-b", "change")
    first.commit("revoked")
    applied = first.applied()
    first.commit("after the review", "prod/other.yml")
    first.git("checkout", "main")
    first.commit("a colleague's change", "README")
    first.git("merge", "--squash", "change")
    first.git("commit", "-m", "squashed")
    first.commit("later")
    assert not first.clone("second", "--single-branch").lacks(applied)


@pytest.mark.parametrize("name", ["prod/keys.yml", "prod/ne w ü.yml", "prod/deleted.yml"])
def test_uncommitted_changes_must_reach_the_other_clones(first: Clone, name: str) -> None:
    first.commit("consumer", "prod/deleted.yml")
    second = first.clone("second")
    first.write("editor", "prod/.keys.yml.swp")
    first.git("rm", name) if "deleted" in name else first.write("revoked", name)
    applied = first.applied()
    assert f"uncommitted changes of {name}." in second.lacks(applied)
    first.commit("other", "README")
    first.commit("later", name)
    assert not first.lacks(applied)
    second.git("pull")
    assert not second.lacks(applied)


def test_an_uncommitted_change_counts_after_it_was_merged_with_another(first: Clone) -> None:
    first.commit("leaked\n\nold\n")
    second = first.clone("second")
    second.write("revoked\n\nold\n")
    applied = second.applied()
    first.commit("leaked\n\nnew\n")
    assert first.lacks(applied)
    first.commit("revoked\n\nnew\n")
    assert not first.lacks(applied)


def test_a_shallow_clone_and_a_copy_without_git_get_their_own_remedies(first: Clone) -> None:
    applied = first.applied()
    first.commit("later")
    shallow = first.clone("shallow", "--depth=1")
    assert "git fetch --unshallow" in shallow.lacks(applied)
    assert not shallow.lacks(first.applied())
    shutil.rmtree(shallow.path / ".git")
    assert "Run the playbook in a clone" in shallow.lacks(applied)
    assert not shallow.lacks({})


def test_an_inventory_that_git_ignores_has_no_revision(first: Clone) -> None:
    first.write("hosts", "ignored/hosts.yml")
    assert compare([str(first.path / "ignored")], {}) == ({}, "")


def test_the_same_checkout_may_edit_an_applied_change_but_not_drop_it(first: Clone) -> None:
    first.write("revoked")
    applied = first.applied()
    first.write("revoked, and another change")
    assert not first.lacks(applied)
    first.git("stash")
    assert "git stash pop" in first.lacks(applied)


def test_the_variables_next_to_an_inventory_file_count(first: Clone) -> None:
    first.write("revoked", "prod/group_vars/all.yml")
    assert list(compare([str(first.path / "prod/keys.yml")], {})[0]["changes"]) == ["prod/group_vars/all.yml"]


def test_a_file_that_changed_after_the_start_of_the_run_is_an_error(first: Clone) -> None:
    with pytest.raises(AnsibleActionFail, match="has changed since this run started"):
        compare([str(first.path / "prod")], {}, started=1)
