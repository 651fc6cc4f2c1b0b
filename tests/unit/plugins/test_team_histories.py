"""Seeded histories of three operators, with real Git and the real guard. SUTAZAI_TEST_TEAM_SEEDS=200 runs more of them."""

from __future__ import annotations

import contextlib
import os
import random
import re
import shutil
import subprocess
import uuid
from collections import Counter
from types import SimpleNamespace

import pytest
from ansible_collections.sutazai.platform.plugins.action import run_guard
from ansible_collections.sutazai.platform.plugins.plugin_utils import revoked_keys, run_lock

from tests.unit.plugins.test_inventory_revision import Clone

SLOTS = 40  # each change has its own line, and revokes that line's key if the number is odd


def guard(clone, root, keys):
    """Returns the refusal, and the check that tells the run whether it has lost its lock."""
    action, checks = run_guard.ActionModule.__new__(run_guard.ActionModule), []
    action.options = {name: each.get("default") for name, each in run_guard.OPTIONS.items()} | {"root": str(root)}
    action.inventory_keys = lambda _hosts: revoked_keys.of_inventory([{"name": "first", "keys": keys}], [])
    action.variables = {"groups": {}, "ansible_inventory_sources": [str(clone.path / "prod")]}
    action._task = SimpleNamespace(check_mode=False)
    action.execute = lambda command: subprocess.check_output(["sh", "-c", command], text=True)
    shutil.rmtree(root / "run", ignore_errors=True)  # the last run's lock has expired
    run = {**run_lock.this_run(False, "site"), "id": uuid.uuid4().hex, "started": 2**50}
    lock = run_lock.Lock(action.execute, f"{root}/run", run)
    lock.keep_in_background = checks.append
    action.options["requests"] = [action.request(lock)]
    return action.hold(lock)["refusal"], checks


def changed(clone):
    return {int(slot) for slot in re.findall(r"^(\d+): new", (clone.path / "prod/keys.yml").read_text(), re.MULTILINE)}


def changes(clone):
    """The oracle: the changes that the commit messages name, also those of squashed commits."""
    log = subprocess.check_output(["git", "log", "--format=%B"], cwd=clone.path, text=True)
    return {(kind, int(slot)) for kind, slot in re.findall(r"(change|revert)-(\d+)", log)}


def edit(clone, kind, slot):
    old, new = ("old", "new") if kind == "change" else ("new", "old")
    clone.write((clone.path / "prod/keys.yml").read_text().replace(f"\n{slot}: {old}", f"\n{slot}: {new}"))
    clone.git("commit", "--all", "-m", f"{kind}-{slot}")


def share(clone, other, step, rng):
    """Takes over the other clone's commits. Only a squash on a new clone lacks the original commits' objects."""
    clone.git("fetch", str(other.path), "main")
    if step == "pick":
        clone.git("cherry-pick", f"FETCH_HEAD~{rng.randrange(2)}")
    elif step == "squash":
        clone.git("merge", "--squash", "FETCH_HEAD")
        clone.git("commit", "-m", " ".join(f"{kind}-{slot}" for kind, slot in changes(other) - changes(clone)))
    else:
        clone.git(step, "FETCH_HEAD")


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(int(os.environ.get("SUTAZAI_TEST_TEAM_SEEDS", "3"))))
def test_no_revoked_key_returns_and_no_current_inventory_is_refused(tmp_path, seed, record_property):
    rng, outcomes = random.Random(seed), Counter()
    (tmp_path / "a").mkdir()
    first = Clone(tmp_path / "a")
    first.git("init", "--initial-branch=main")
    first.write("".join(f"#\n#\n{slot}: old\n" for slot in range(SLOTS)))
    first.commit("start", "README")
    clones, slots = [first, first.clone("b"), first.clone("c")], list(range(SLOTS))
    served, revoked, applied, reverted, suspended = set(), set(), set(), set(), []
    last, was_intact = first, True
    for _ in range(SLOTS):
        clone, other = rng.sample(clones, 2)
        other = last if rng.random() < 0.6 else other
        step = rng.choice(["change", "change", "revert", "pick", "squash", "rebase", "rebase", "merge"])
        with contextlib.suppress(subprocess.CalledProcessError):  # a conflict, or nothing to take over
            if step == "change":
                edit(clone, step, slots.pop())
            elif step != "revert":
                share(clone, other, step, rng)
            elif candidates := sorted(changed(clone) - reverted):
                reverted.add(slot := rng.choice(candidates))
                edit(clone, step, slot)
        for undo in ("rebase --abort", "cherry-pick --abort", "reset --hard"):
            with contextlib.suppress(subprocess.CalledProcessError):
                clone.git(*undo.split())
        if rng.random() < 0.4:
            continue
        own, keys = changes(clone), set(range(1, SLOTS, 2)) - changed(clone)
        refusal, checks = guard(clone, tmp_path, sorted(keys))
        # A merge can silently undo a revert, and the checkout then lacks that revert.
        intact = changed(clone) == {slot for kind, slot in own if kind == "change" and ("revert", slot) not in own}
        assert not (refusal and intact and was_intact and applied <= own and not keys & revoked), refusal
        assert refusal or not {slot for _kind, slot in applied - own} - reverted
        outcomes[re.sub(r"(?s).*(older|restore revoked keys:).*", r"\1", refusal) or "accepted"] += 1
        if not refusal:
            revoked |= served - keys
            assert not keys & revoked
            assert all(lost() for lost in suspended)
            served, applied, was_intact, suspended = keys, own, intact, checks
            last = clone
            assert not checks[0]()
    record_property("outcomes", dict(outcomes))
    assert outcomes["accepted"]
