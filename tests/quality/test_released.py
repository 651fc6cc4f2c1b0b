"""Nothing that a release offered goes: roles, entry points, variables, plugins and their options, playbooks, make targets, routes."""

from __future__ import annotations

import pytest

from tests.quality.project import CHECKOUT, assert_none
from tests.quality.released import RECORD, Option, broken, offered, read, record

RELEASED = """\
make test
modules redis_cluster
modules redis_cluster nodes: list
playbook site.yml
role redis
role redis main redis_mode: str =cluster =sentinel
role redis main redis_users name: str required
role redis main redis_users: list
role redis main,verify
role redis main,verify redis_port: int
"""


def test_this_checkout_offers_what_was_released():
    assert_none(broken(read(RECORD.read_text(encoding="utf-8")), offered(CHECKOUT)))


def test_a_record_is_read_as_it_was_written():
    assert record(read(RELEASED)) == RELEASED
    assert read(RELEASED)["role redis verify redis_port"] == Option("int")


@pytest.mark.parametrize(
    ("old", "new", "said"),
    [
        ("make test\n", "", ["make test is gone"]),
        ("playbook site.yml", "playbook playbooks/site.yml", ["playbook site.yml is gone"]),
        ("modules redis_cluster\nmodules redis_cluster nodes: list\n", "", ["modules redis_cluster is gone"]),
        ("main,verify redis_port", "main redis_port", ["role redis verify redis_port is gone"]),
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
