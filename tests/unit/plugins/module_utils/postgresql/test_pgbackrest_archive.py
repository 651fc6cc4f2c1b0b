"""An archive in several repositories: what PostgreSQL is told, what is noted for later and brought then. pgBackRest is a script that does as told."""

from __future__ import annotations

import os

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.postgresql import pgbackrest_archive as archive

CONFIGURATION = """
# written by the role
[global]
process-max=2
tls-server-auth=backup-1=orders
repo1-host=one
repo1-host-port=8432
repo2-host=two
repo2-host-port=8433

[global:archive-push]
archive-async=y
[global:archive-get]
io-timeout=5
[orders]
pg1-path=/data
"""
SEGMENT = "000000010000000000000007"


@pytest.fixture
def there(tmp_path, monkeypatch):
    """A member whose repositories `one` and `two` do what the files of their names say."""
    program = tmp_path / "pgbackrest"
    program.write_text(
        f"""#!/bin/sh
        echo "$PGBACKREST_REPO1_HOST $*" >> {tmp_path}/asked
        . {tmp_path}/$PGBACKREST_REPO1_HOST
        """
    )
    program.chmod(0o755)
    for name in ("one", "two"):
        (tmp_path / name).write_text("exit 0")
    (tmp_path / "pgbackrest.conf").write_text(CONFIGURATION)
    monkeypatch.setattr(archive, "PROGRAM", str(program))
    monkeypatch.setattr(archive, "RUNTIME", str(tmp_path))
    monkeypatch.setattr(archive, "PATIENCE_SECONDS", 0.3)
    said: list[str] = []
    member = archive.Archive("orders", str(tmp_path / "pgbackrest.conf"), str(tmp_path), said.append)
    member.said = said
    return member


def asked(directory) -> list[str]:
    """Which repositories were, and for what."""
    lines = (directory / "asked").read_text().splitlines()
    (directory / "asked").unlink()
    return sorted(f"{line.split()[0]} {' '.join(line.split()[-2:])}" for line in lines)


def missed(directory) -> list[str]:
    return sorted(path.name for path in directory.glob("missed/*"))


def test_pgbackrest_is_told_of_one_repository_and_waits_for_it():
    found = archive.options(CONFIGURATION, "orders", "archive-push")
    assert archive.repositories(found) == {1: "one", 2: "two"}
    assert archive.alone(found, 2) == {
        "PGBACKREST_PROCESS_MAX": "2",
        "PGBACKREST_REPO1_HOST": "two",
        "PGBACKREST_REPO1_HOST_PORT": "8433",
        "PGBACKREST_PG1_PATH": "/data",
        "PGBACKREST_ARCHIVE_ASYNC": "n",
    }


def test_every_repository_gets_a_segment(there, tmp_path):
    assert there.push(f"pg_wal/{SEGMENT}") == 0
    assert asked(tmp_path) == [f"one archive-push pg_wal/{SEGMENT}", f"two archive-push pg_wal/{SEGMENT}"]
    assert missed(tmp_path) == []


@pytest.mark.parametrize("behaviour", ["exit 103", "exec sleep 60"])
def test_one_that_is_away_holds_nothing_up_and_isnt_asked_again_at_once(there, tmp_path, behaviour):
    (tmp_path / "two").write_text(behaviour)
    assert there.push("pg_wal/A") == 0
    assert there.push("pg_wal/B") == 0
    assert [line.split()[0] for line in asked(tmp_path)] == ["one", "one", "two"]
    assert missed(tmp_path) == ["A@two", "B@two"]
    assert there.said[0].startswith("Failed to archive A to two: ")


def test_postgresql_keeps_what_no_repository_has(there, tmp_path):
    for name in ("one", "two"):
        (tmp_path / name).write_text("exit 103")
    assert there.push("pg_wal/A") == 1
    assert missed(tmp_path) == []
    (tmp_path / "two").write_text("exit 0")
    assert there.push("pg_wal/A") == 0  # both are asked again, as nobody else has it
    assert missed(tmp_path) == ["A@one"]


def test_a_shutdown_gives_up_early_only_after_a_failed_push(there, tmp_path, monkeypatch):
    def push(state, behaviour="sleep 0.3"):
        (tmp_path / "postmaster.pid").write_text(f"7\n/data\n{state}\n")
        (tmp_path / "pgbackrest").write_text(f"#!/bin/sh\nexec {behaviour}")
        return there.push(f"{tmp_path}/pg_wal/A")

    monkeypatch.setattr(archive, "SHUTDOWN_SECONDS", 0.05)
    assert [push("stopping"), push("ready", "false"), push("ready"), push("stopping")] == [0, 1, 0, 0]
    assert [push("ready", "false"), push("stopping", "sleep 5")] == [1, 1]


def test_a_repository_that_takes_anothers_segment_is_asked_again(there, tmp_path):
    (tmp_path / "two").write_text(
        f'[ -e {tmp_path}/free ] && exit 0; touch {tmp_path}/free; echo "repo1: [LockAcquireError]"; exit 103'
    )
    assert there.push("pg_wal/A") == 0
    assert missed(tmp_path) == []


def test_what_was_missed_is_brought_from_where_it_is(there, tmp_path):
    (tmp_path / "missed").mkdir()
    for name in ("A@two", "B@two", "C@gone"):
        (tmp_path / "missed" / name).touch()
    (tmp_path / "one").write_text('for last; do :; done; echo "$*" > "$last"; exit 0')
    (tmp_path / "two").write_text("exit 103")
    assert there.fill() == 2  # gone is no repository any more
    assert missed(tmp_path) == ["A@two", "B@two"]
    (tmp_path / "two").write_text("exit 0")
    assert there.fill() == 0
    assert asked(tmp_path)[-1] == f"two archive-push {tmp_path}/B"


def test_what_is_nowhere_any_more_is_given_up(there, tmp_path):
    (tmp_path / "missed").mkdir()
    (tmp_path / "missed/A@two").touch()
    (tmp_path / "one").write_text("exit 1")
    assert there.fill() == 0
    assert "will take a new backup automatically" in there.said[0]


@pytest.mark.parametrize(
    ("one", "two", "code"), [("exit 1", "exit 0", 0), ("exit 1", "exit 1", 1), ("exit 103", "exit 1", 200)]
)
def test_a_recovery_ends_only_where_every_repository_has_nothing_more(there, tmp_path, one, two, code):
    (tmp_path / "one").write_text(one)
    (tmp_path / "two").write_text(two)
    assert there.get(SEGMENT, "pg_wal/RECOVERYXLOG", [1, 2]) == code


def test_a_replica_goes_on_with_the_leader_when_no_repository_answers(there, tmp_path):
    (tmp_path / "one").write_text("exec sleep 60")
    (tmp_path / "two").write_text("exit 1")
    for _ in range(2):
        assert there.get_or_stream("00000002.history", "pg_wal/RECOVERYHISTORY") == 1
    assert [line.split()[0] for line in asked(tmp_path)] == ["one", "two", "two"]
    (tmp_path / "two").write_text("exit 0")
    assert there.get_or_stream("00000002.history", "pg_wal/RECOVERYHISTORY") == 0


def test_before_pgbackrest_is_configured_postgresql_keeps_its_log(tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(archive.Archive.__init__, "__defaults__", (str(tmp_path / "none"), str(tmp_path), print))
    assert archive.main(["push", "orders", "pg_wal/A"]) == 1
    assert archive.main(["recover", "orders", "1,2", "A", "pg_wal/A"]) == 200
    assert "is not configured yet" in capsys.readouterr().err


def test_a_replica_is_made_from_the_newest_backup(there, tmp_path):
    for name, stop in (("one", 10), ("two", 20)):
        (tmp_path / name).write_text(f"""echo '[{{"backup": [{{"timestamp": {{"stop": {stop}}}}}]}}]'""")
    assert there.clone() == 0
    assert [line for line in asked(tmp_path) if "--delta" in line] == ["two --delta --type=none"]


def test_a_member_that_has_much_waiting_waits_less_for_the_slower_repository(there, tmp_path, monkeypatch):
    monkeypatch.setattr(archive, "PATIENCE_SECONDS", 600)
    monkeypatch.setattr(archive, "HURRY_SECONDS", 0.2)
    monkeypatch.setattr(archive, "HURRY_SEGMENTS", 2)
    (tmp_path / "two").write_text(f"exec perl -e 'sleep 60; mkdir q({tmp_path}/awaited)'")
    (tmp_path / "pg_wal/archive_status").mkdir(parents=True)
    for name in ("A.ready", "B.ready", "0.done"):
        (tmp_path / "pg_wal/archive_status" / name).touch()
    assert there.push(os.path.join(tmp_path, "pg_wal/A")) == 0
    assert not (tmp_path / "awaited").exists()


def test_a_dead_repository_is_skipped_without_a_writable_spool(there, tmp_path, monkeypatch):
    monkeypatch.setattr(archive, "PATIENCE_SECONDS", 60)
    (tmp_path / "one").write_text("exit 103")
    member = archive.Archive("orders", str(tmp_path / "pgbackrest.conf"), str(tmp_path / "unwritable"))
    assert [member.get_or_stream(SEGMENT, "pg_wal/RECOVERYXLOG") for _ in range(2)] == [0, 0]
    assert [line.split()[0] for line in asked(tmp_path)] == ["one", "two", "two"]
