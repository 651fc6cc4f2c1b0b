"""The members' restore_command: what PostgreSQL is told of a repository that answers, hasn't got a file, fails, or hangs."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

PROGRAM = Path(__file__).resolve().parents[2] / "roles" / "patroni" / "files" / "patroni-archive-get"


@pytest.fixture
def ask(tmp_path):
    """Runs the program with a pgBackRest that does as told, and counts how often that was asked."""
    program = tmp_path / "patroni-archive-get"
    text = PROGRAM.read_text().replace("/run/postgresql", str(tmp_path))
    text = text.replace("/var/spool/pgbackrest", str(tmp_path / "unwritable"))  # no promotion may depend on that disk
    program.write_text(text.replace("/usr/local/lib/sutazai", str(tmp_path)).replace("date +%s%3N", "cat clock"))
    (tmp_path / "clock").write_text("0")
    program.chmod(0o755)
    requests = set()

    def run(behaviour: str, file: str = "00000002.history") -> tuple[int, int]:
        repository = tmp_path / "pgbackrest"
        repository.write_text(f'#!/bin/sh\necho "$*" >> {tmp_path}/asked\n{behaviour}\n')
        repository.chmod(0o755)
        path = "pg_wal/RECOVERYHISTORY" if "." in file else "pg_wal/RECOVERYXLOG"
        requests.update(f"{command} {file} {path}" for command in ("--stanza=stanza archive-get", "get stanza"))
        done = subprocess.run(
            [program, "stanza", file, path],
            cwd=tmp_path,
            env={"PATH": f"{tmp_path}:/usr/bin:/bin"},
            check=False,
        )
        asked = (tmp_path / "asked").read_text().splitlines()
        assert set(asked) <= requests
        return done.returncode, len(asked)

    return run


def test_what_is_there_and_what_is_not(ask):
    assert ask("exit 0") == (0, 1)
    assert ask("exit 1") == (1, 2)
    assert ask("exit 0") == (0, 3)  # that a file isn't there says nothing about the repository


@pytest.mark.parametrize("behaviour", ["exit 103", "kill -9 $$", "exit 127"])
def test_a_repository_that_fails_is_left_alone_for_a_while(ask, behaviour):
    assert ask(behaviour) == (1, 1)
    assert ask("exit 0") == (1, 1)


def test_a_repository_that_hangs_costs_five_seconds_once(ask, tmp_path):
    timeout = tmp_path / "timeout"
    timeout.write_text(f'#!/bin/sh\necho "$1" >> {tmp_path}/waited\nexec /usr/bin/timeout "$@"\n')
    timeout.chmod(0o755)
    for _ in range(2):
        assert ask(f"sleep 60 && touch {tmp_path}/woke") == (1, 1)
    assert (tmp_path / "waited").read_text() == "5\n"
    assert not (tmp_path / "woke").exists()


def test_it_is_asked_again_later(ask, tmp_path):
    assert ask("exit 103") == (1, 1)
    subprocess.run(["touch", "--date=-2 minutes", tmp_path / "pgbackrest-away"], check=True)
    assert ask("exit 0") == (0, 2)


@pytest.mark.parametrize("several", [False, True])
def test_a_promotion_waits_only_twice_for_a_slow_repository(ask, tmp_path, several):
    if several:
        (tmp_path / "pgbackrest-archive").symlink_to("pgbackrest")
    (tmp_path / "pg_wal").mkdir()
    (tmp_path / "pg_wal/00000002.history").write_text("1\t0/2000000\n")
    slow, segment = "echo $(($(cat clock) + 4000)) > clock; exit", "000000020000000000000002"
    promotion = ["00000003.history", segment, segment, "00000003.history", "00000002.history", "00000001.history"]
    assert [ask(f"{slow} 1", file) for file in promotion] == [(1, 1)] + [(1, 2)] * 5

    # A lagging standby gets other files at once, and the missing file after a short time.
    assert [ask(f"{slow} 0", "000000020000000000000001") for _ in range(2)] == [(0, 3), (0, 4)]
    subprocess.run(["touch", "--date=-16 seconds", tmp_path / "pgbackrest-missing-RECOVERYXLOG"], check=True)
    assert ask("exit 0", segment) == (0, 5)
