"""When rabbitmq-rejoin kills, holds or restarts a RabbitMQ node."""

from __future__ import annotations

import itertools
import runpy
import socket
from pathlib import Path
from types import SimpleNamespace

import pytest

from tests.unit.roles.test_rabbitmq_role import files

REJOIN = runpy.run_path(str(Path(__file__).parents[3] / "roles" / "rabbitmq" / "files" / "rejoin"))
GLOBALS = REJOIN["hold"].__globals__
THREE = ["a", "b", "c"]


@pytest.mark.parametrize(
    ("members", "seen", "expected"),
    [
        pytest.param(THREE, {"b": {"b", "c"}, "c": {"b", "c"}}, True, id="the others run together"),
        pytest.param(THREE, {"b": {"b", "c"}, "c": set()}, False, id="one of them doesn't answer"),
        pytest.param(THREE, {"b": {"a", "b", "c"}, "c": {"a", "b", "c"}}, False, id="they see this one again"),
        pytest.param(THREE, {"b": {"a", "b", "c"}, "c": {"b", "c"}}, False, id="only the way between two is cut"),
        pytest.param(THREE, {"b": {"b"}, "c": {"c"}}, False, id="nobody has a majority"),
        pytest.param(
            [*"abcde"], {"b": {*"bc"}, "c": {*"bc"}, "d": {*"de"}, "e": {*"de"}}, False, id="nor has any of three parts"
        ),
        pytest.param(["a", "b"], {"b": {"b"}}, False, id="half isn't more than half"),
        pytest.param([], {}, False, id="nothing is known"),
    ],
)
def test_who_is_left_out(members, seen, expected):
    assert REJOIN["left_out"]("a", members, seen) is expected


def reaction(monkeypatch, node, reporting, *rounds):
    """The systemctl commands of `back`, each with the sum of the pauses before it. The cluster heals after `rounds`."""
    outputs = (
        "".join(
            f"view {member} {' '.join([str(int(member in reporting)), *view]) if view else ''}\n"
            for member, view in zip(THREE, views, strict=True)
        )
        for views in rounds
    )
    healed = "".join(f"view {member} 0 a b c\n" for member in THREE)
    pauses, commands = [], []

    def run(command, check):
        commands.append((command[1], sum(pauses)))
        return SimpleNamespace(returncode=0)

    monkeypatch.setitem(GLOBALS, "evaluate", lambda _code: next(outputs, healed))
    monkeypatch.setitem(GLOBALS, "subprocess", SimpleNamespace(run=run))
    REJOIN["back"](node, pauses.append)
    return commands


@pytest.mark.parametrize(
    ("views", "reporting", "restarted", "with_mirrors"),
    [
        pytest.param(["a", "bc", "bc"], "abc", "a", "a", id="outside the majority"),
        pytest.param(["a", "b", "c"], "abc", "c", "", id="three sides"),
        pytest.param(["abc", "abc", "abc"], "ab", "b", "", id="the next node"),
        pytest.param(["ab", "ab", ""], "ab", "", "", id="a node is starting or paused"),
        pytest.param(["a", "b", ""], "ab", "", "", id="a node is down"),
        pytest.param(["a", "bc", ""], "ab", "", "", id="a node of the majority is too busy to respond"),
        pytest.param(["abc", "abc", "abc"], "", "", "", id="healed"),
    ],
)
def test_partitioned_nodes_restart_one_at_a_time(monkeypatch, views, reporting, restarted, with_mirrors):
    assert "".join(node for node in THREE if reaction(monkeypatch, node, reporting, *[views] * 20)) == restarted
    monkeypatch.setenv("MIRRORED_QUEUES", "1")
    assert "".join(node for node in THREE if reaction(monkeypatch, node, reporting, *[views] * 20)) == with_mirrors


@pytest.mark.parametrize(
    ("rounds", "expected"),
    [
        pytest.param([["ab", "ab", "c"]] * 2, [("kill", 0)], id="outside the majority"),
        pytest.param([["ab", "ab", "c"]], [], id="not confirmed"),
        pytest.param([["abc"] * 3, *[["ab", "ab", "c"]] * 2], [("kill", 1)], id="the others notice later"),
        pytest.param([THREE] * 20, [("restart", 30)], id="no majority"),
    ],
)
def test_only_a_node_outside_the_majority_skips_the_settle_time(monkeypatch, rounds, expected):
    assert reaction(monkeypatch, "c", "abc", *rounds) == expected


def test_the_log_is_followed_over_its_rotation(tmp_path):
    log = tmp_path / "rabbit@a.log"
    log.write_text("running_partitioned_network, of an earlier start\n")
    lines = REJOIN["follow"](str(log), lambda _seconds: None)
    assert next(lines) == b""
    log.write_text(log.read_text() + "appended\n")
    assert next(lines) == b"appended\n"
    log.rename(tmp_path / "rabbit@a.log.1")
    assert next(lines) == b""
    log.write_text("new file\n")
    assert next(lines) == b"new file\n"


class Network:
    """Replaces the script's probes and systemctl. A link is written as its two ends, such as "ab"."""

    def __init__(self, monkeypatch, cut, stopped=""):
        self.cut, self.stopped, self.node, self.kills = [set(link) for link in cut], stopped, "", ""
        monkeypatch.setitem(GLOBALS, "reachable", lambda peer, _seconds=0: {self.node, peer} not in self.cut)
        monkeypatch.setitem(GLOBALS, "witnesses", self.witnesses)
        monkeypatch.setitem(GLOBALS, "has_process", lambda: self.node not in stopped)
        monkeypatch.setitem(GLOBALS, "subprocess", SimpleNamespace(run=self.run))

    def witnesses(self, peer, nodes):
        return sum({node, peer} not in self.cut and not {node, peer} & set(self.stopped) for node in nodes)

    def run(self, command, check):
        assert command == ["systemctl", "kill", "--signal=KILL", "rabbitmq-server"]
        self.kills += self.node

    def killed(self, members="abc", paused=""):
        for node in members:
            self.node = node
            REJOIN["check_links"](node, list(members), node in paused)
        return self.kills


@pytest.mark.parametrize(
    ("members", "cut", "stopped", "killed"),
    [
        *(("abc", [first + last], "", last) for first, last in itertools.combinations("abc", 2)),
        pytest.param("abc", [], "", "", id="no fault"),
        pytest.param("abc", ["ab", "ac"], "", "", id="a dead or isolated host"),
        pytest.param("abc", ["ab", "ac", "bc"], "", "", id="all links"),
        pytest.param("abc", ["ac"], "a", "", id="the other end is stopped"),
        pytest.param("abc", ["ac"], "b", "", id="the witness is stopped"),
        pytest.param("abc", ["ac"], "c", "", id="already held"),
        pytest.param("ab", ["ab"], "", "", id="two nodes"),
        pytest.param("abcde", ["ab", "ac"], "", "bc", id="a majority remains"),
        pytest.param("abcde", ["ab", "ac", "ad"], "", "", id="no majority would remain"),
    ],
)
def test_which_end_of_a_broken_link_is_killed(monkeypatch, members, cut, stopped, killed):
    assert Network(monkeypatch, cut, stopped).killed(members) == killed


def test_a_peer_that_returns_during_the_query_causes_no_kill(monkeypatch):
    Network(monkeypatch, [])
    assert REJOIN["yields_to"]("c", THREE, ["a"], starting=False) is None


def test_the_first_end_restarts_if_both_have_paused(monkeypatch):
    network = Network(monkeypatch, ["bc"])
    network.stopped = "bc"
    assert network.killed(paused="bc") == "b"


@pytest.mark.parametrize("node", "ac")
@pytest.mark.parametrize("change", [{"cut": []}, {"stopped": "ac"}], ids=["link repaired", "other end stopped"])
def test_either_end_is_held_while_the_other_runs(monkeypatch, node, change):
    network, messages = Network(monkeypatch, ["ac"]), []
    network.node = node

    def report(message, flush):
        messages.append(message)
        assert len(messages) <= 3
        if len(messages) == 3:
            vars(network).update(change)

    monkeypatch.setitem(GLOBALS, "print", report)
    monkeypatch.setitem(GLOBALS, "read_members", lambda: THREE)
    REJOIN["hold"](node)
    assert len(messages) == 3


def test_the_probe_needs_only_the_peers_kernel(monkeypatch):
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        monkeypatch.setitem(GLOBALS, "EPMD_PORT", server.getsockname()[1])
        assert not REJOIN["reachable"]("rabbit@127.0.0.1", 0.2)
        server.listen()
        assert REJOIN["reachable"]("rabbit@127.0.0.1")
        with server.accept()[0] as connection:
            assert connection.recv(9) == b"\0\1n"  # epmd would log an empty connection


def test_the_members_are_read_from_the_roles_file(monkeypatch, tmp_path):
    (tmp_path / "peers").write_text(files()[str(REJOIN["PEERS"])]["content"])
    monkeypatch.setitem(GLOBALS, "PEERS", tmp_path / "peers")
    assert REJOIN["read_members"]() == [f"rabbit@rabbitmq-{number}" for number in (1, 2, 3)]


@pytest.mark.parametrize(("mirrored", "seconds"), [(False, 15), (True, 60)])
def test_the_tick_time_leaves_time_for_the_kill(mirrored, seconds):
    written = files(rabbitmq_mirrored_queues=mirrored)["/etc/rabbitmq/rabbitmq.conf"]["content"]
    assert f"\nnet_ticktime = {seconds}\n" in written
    assert seconds >= 3 * REJOIN["BROKEN_SECONDS"]
