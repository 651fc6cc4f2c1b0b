"""Nothing that a release offered goes: roles, entry points, variables, plugins and their options, playbooks, make targets, routes."""

from __future__ import annotations

import subprocess

import pytest

from tests.quality.project import CHECKOUT, assert_none
from tests.quality.released import COMMIT, NAMES, Interface, Option, broken, git, lacks_history, offered

RELEASED = """\
make test
modules redis_cluster
modules redis_cluster nodes: list
playbook site.yml
role redis
role redis main redis_mode: str =cluster =sentinel
role redis main redis_users name: str required
role redis main redis_users: list
role redis main
role redis main redis_port: int
role redis verify
role redis verify redis_port: int
"""


def read(text: str) -> Interface:
    found: Interface = {}
    for line in text.splitlines():
        name, _colon, option = line.partition(": ")
        kind, *words = option.split(" ")
        choices = frozenset(word[1:] for word in words if word.startswith("="))
        found[name] = Option(kind, choices, "required" in words) if kind else None
    return found


def test_this_checkout_offers_what_was_released(tmp_path):
    if lacks_history():
        pytest.skip(f"a shallow clone or a tarball lacks the released commit {COMMIT}")
    subprocess.run(["tar", "--extract", "--file=-"], cwd=tmp_path, input=git("archive", COMMIT), check=True)
    released = offered(tmp_path)
    assert len(released) == NAMES
    assert_none(broken(released, offered(CHECKOUT)))


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("make test\n", "", ["make test is gone"]),
        ("playbook site.yml", "playbook playbooks/site.yml", ["playbook site.yml is gone"]),
        ("modules redis_cluster\nmodules redis_cluster nodes: list\n", "", ["modules redis_cluster is gone"]),
        ("role redis verify redis_port: int\n", "", ["role redis verify redis_port is gone"]),
        (
            "redis_port: int",
            "redis_port: str",
            [f"role redis {entry} redis_port was of type int and is str" for entry in ("main", "verify")],
        ),
        ("redis_port: int", "redis_port: raw", []),
        ("=cluster =sentinel", "=cluster", ["role redis main redis_mode takes no more than cluster"]),
        ("=cluster =sentinel", "=cluster =sentinel =single", []),
        ("=cluster =sentinel", "", []),
        ("nodes: list", "nodes: list =a", ["modules redis_cluster nodes takes no more than a"]),
        ("nodes: list", "nodes: list required", ["modules redis_cluster nodes is required now"]),
        ("name: str required", "name: str", []),
        (
            "nodes: list\n",
            "nodes: list\nmodules redis_cluster port: int required\n",
            ["modules redis_cluster port is new and required"],
        ),
        ("nodes: list\n", "nodes: list\nmodules redis_new\nmodules redis_new port: int required\n", []),
    ],
)
def test_a_break_is_named_and_an_addition_is_none(old, new, said):
    assert old in RELEASED
    assert broken(read(RELEASED), read(RELEASED.replace(old, new))) == said
