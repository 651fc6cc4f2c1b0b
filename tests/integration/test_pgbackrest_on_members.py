"""Repositories on the database's members: a trial on one host grows to a mixed layout, and then loses its first host."""

from __future__ import annotations

import os
import shutil
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from typing import Any

import pytest

from tests.integration.modules import run_module
from tests.integration.pgbackrest_hosts import MEMBER, PYTHON, STANZA, Host, Hosts
from tests.integration.postgresql_server import connect, installed

pytestmark = [
    pytest.mark.skipif(not installed(), reason="no PostgreSQL server: install Debian's package postgresql"),
    pytest.mark.skipif(not shutil.which("pgbackrest"), reason="no pgBackRest: install Debian's package pgbackrest"),
    pytest.mark.skipif(os.getuid() != 0, reason="runs programs as postgres, which only root may"),
]
SECOND, THIRD = "postgresql-2", "postgresql-3"


@pytest.fixture
def hosts(monkeypatch: pytest.MonkeyPatch) -> Iterator[Hosts]:
    hosts = Hosts([MEMBER])
    monkeypatch.setenv("PGBACKREST_CONFIG", str(hosts.member.configuration))
    yield hosts
    for host in hosts.members[1:]:
        if (host.data / "postmaster.pid").exists():
            pg_ctl(host, "stop", "--mode", "immediate")
    hosts.stop()


def pg_ctl(host: Host, *arguments: str) -> None:
    host.hosts.database._as_account("pg_ctl", "--pgdata", host.data, "--log", host.hosts.log, "--wait", *arguments)


def sql(host: Host, statement: str) -> Any:
    with connect({**host.hosts.database.login(), "login_port": host.port}) as connection:
        cursor = connection.execute(statement)
        return cursor.fetchall()[0][0] if cursor.description else None


def start(host: Host, signal: str, **settings: str) -> None:
    """Starts PostgreSQL on restored files, as a standby or for a recovery."""
    settings |= {"port": str(host.port), "archive_command": f'{PYTHON} {host.program} push {STANZA} "%p"'}
    (host.data / "postgresql.auto.conf").write_text("".join(f"{key} = '{value}'\n" for key, value in settings.items()))
    (host.data / f"{signal}.signal").touch()
    shutil.chown(host.data / f"{signal}.signal", "postgres")
    pg_ctl(host, "start")


def back_up(repository: Host, leader: Host, *options: str) -> None:
    """The leader skips a repository that was slow or had no stanza yet. As its timer would, this copies the missed segments."""
    with ThreadPoolExecutor(1) as pool:
        backup = pool.submit(repository.run, *options, "backup")
        while not wait([backup], timeout=5).done:
            leader.call("fill", STANZA)
        backup.result()


def labels(host: Host) -> list[str]:
    """The backups in a host's own repository."""
    found = run_module("pgbackrest_info", {"stanza": STANZA, "config": str(host.repository_configuration)})
    assert found["healthy"], found["problems"]
    return [backup["label"] for backup in found["backups"]]


def test_a_trial_grows_and_survives_the_loss_of_its_first_host(hosts: Hosts, monkeypatch: pytest.MonkeyPatch) -> None:
    first = hosts.member
    first.run("stanza-create")
    hosts.sql("CREATE TABLE written (row text)")
    hosts.sql("INSERT INTO written VALUES ('trial')")
    first.run("--type=full", "backup")
    of_the_trial = labels(first)
    assert [backup["label"] for backup in run_module("pgbackrest_info", {"stanza": STANZA})["backups"]] == of_the_trial

    hosts.until("SELECT count(*) = 0 FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'")
    # Two members keep a repository, one doesn't, and one repository is on a host of its own.
    hosts.arrange([MEMBER, SECOND, THIRD], [MEMBER, SECOND, "backup-1"])
    _first, second, third = hosts.members
    separate = hosts.repositories[2]
    for host in (second, separate):
        host.run("stanza-create")
    cloned = second.call("clone", STANZA)
    assert cloned.returncode == 0, cloned.stderr
    primary = f"host=127.0.0.1 port={first.port} user=postgres"
    start(
        second, "standby", primary_conninfo=primary, restore_command=f'{PYTHON} {second.program} get {STANZA} %f "%p"'
    )
    back_up(second, first, "--type=full", "--backup-standby")
    assert labels(first) == of_the_trial
    assert len(labels(second)) == 1
    hosts.sql("INSERT INTO written VALUES ('grown')")
    segment = hosts.archived()
    assert [segment in host.segments() for host in hosts.repositories] == [True] * 3
    hosts.until("SELECT bool_or(flush_lsn = pg_current_wal_flush_lsn()) FROM pg_stat_replication")

    hosts.pg("stop", "--mode", "immediate")
    first.die()
    pg_ctl(second, "promote")
    sql(second, "INSERT INTO written VALUES ('promoted')")
    moment = str(sql(second, "SELECT clock_timestamp()"))
    sql(second, "INSERT INTO written VALUES ('unwanted')")
    second.run("--io-timeout=1", "--type=incr", "backup")
    assert len(labels(second)) == 2
    pg_ctl(second, "stop", "--mode", "immediate")

    monkeypatch.setenv("PGBACKREST_CONFIG", str(third.configuration))
    done = run_module(
        "pgbackrest_restore", {"stanza": STANZA, "data_directory": str(third.data), "target_time": moment}
    )
    assert (done["backup"]["repository_host"], list(done["unreadable"])) == (second.address, [first.address])
    numbers = ",".join(map(str, done["repositories"]))
    start(
        third,
        "recovery",
        restore_command=f'{PYTHON} {third.program} recover {STANZA} {numbers} %f "%p"',
        recovery_target_time=done["target"],
        recovery_target_action="promote",
        archive_mode="off",
    )
    deadline = time.monotonic() + 120
    while sql(third, "SELECT pg_is_in_recovery()"):
        assert time.monotonic() < deadline, hosts.log.read_text()[-4000:]
        time.sleep(0.05)
    assert sql(third, "SELECT string_agg(row, ' ') FROM written") == "trial grown promoted"
