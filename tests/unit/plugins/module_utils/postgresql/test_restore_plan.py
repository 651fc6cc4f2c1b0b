"""Cases of a restore's plan that are slow to create with real servers."""

from __future__ import annotations

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import restore_plan
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.archive_reader import ArchiveReader
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.pgbackrest import segment_name
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql.wal import Commit

END = Commit(50, "0/4000100")


def route(second=(4, 5), timeline="latest"):
    """Timeline 1 has backups in segments 2 and 6. A restore to second 60 started timeline 2 in segment 4."""
    names = [segment_name(1, n) for n in range(2, 8)] + [segment_name(2, n) for n in second]
    listing = " ".join(["00000002.history", *(f"{name[:16]}/{name}-{'0' * 40}.zst" for name in names)]).encode()
    history = b"1\t0/4000200\tbefore 1970-01-01 01:01:00.5+01\n"
    archive = ArchiveReader(lambda _number, words: listing if "repo-ls" in words else history, "test", {0: "15-1"})
    backups = [
        {"label": str(n), "stop": n, "damaged": False, "lsn_stop": f"0/{n}000100"}
        | dict.fromkeys(("wal_start", "wal_stop"), segment_name(1, n))
        for n in (2, 6)
    ]
    return restore_plan.find_route(archive, backups, None, "", timeline)


def member(timeline=2, number=5, commit_time=50, shut_down=False):
    return {"segment": segment_name(timeline, number), "commit_time": commit_time, "shut_down": shut_down}


def test_a_backup_on_an_abandoned_timeline_is_used_only_for_that_timeline():
    assert (route().backup["label"], route().recovery_timeline) == ("2", "2")
    assert (route(timeline="1").backup["label"], route(timeline="1").recovery_timeline) == ("6", "current")


@pytest.mark.parametrize("second", [(), (5,)])
def test_the_old_timeline_does_not_fill_a_gap_in_the_new_one(second):
    assert route(second).gap == segment_name(2, 4)


@pytest.mark.parametrize(
    ("target", "members", "unreadable", "short"),
    [
        pytest.param(60, {"a": member(1, 7, 90)}, [], False, id="an interrupted restore is repeated"),
        pytest.param(61, {"a": member(1, 7, 90)}, [], True, id="a later target than that restore's"),
        pytest.param(70, {"a": member(), "b": {}}, [], True, id="the lost member may have been ahead"),
        pytest.param(70, {"a": member(shut_down=True), "b": {}}, [], False, id="the stopped primary was idle"),
        pytest.param(70, {"a": member(1, shut_down=True), "b": {}}, [], True, id="a former primary"),
        pytest.param(None, {"a": member(2, 9, 0)}, [], True, id="the commits' WAL was recycled"),
        pytest.param(None, {"a": {}}, ["backup-2"], True, id="another repository may have more"),
        pytest.param(None, {"a": member()}, ["backup-2"], False, id="the member has no more"),
    ],
)
def test_whether_a_restore_is_short(target, members, unreadable, short):
    assert bool(restore_plan.data_loss(route(), END, target, members, unreadable)) == short
