"""Two repositories on hosts of their own: what is archived, restored and made good while one is away and after. With the role's configuration."""

from __future__ import annotations

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.integration.modules import run_module
from tests.integration.pgbackrest_hosts import PYTHON, STANZA, Host, Hosts
from tests.integration.postgresql_server import installed

pytestmark = [
    pytest.mark.skipif(not installed(), reason="no PostgreSQL server: install Debian's package postgresql"),
    pytest.mark.skipif(not shutil.which("pgbackrest"), reason="no pgBackRest: install Debian's package pgbackrest"),
    pytest.mark.skipif(os.getuid() != 0, reason="runs programs as postgres, which only root may"),
]


@pytest.fixture(scope="module")
def hosts():
    hosts = Hosts()
    before = os.environ.get("PGBACKREST_CONFIG")
    os.environ["PGBACKREST_CONFIG"] = str(hosts.member.configuration)
    try:
        for repository in hosts.repositories:
            repository.run("stanza-create")
        for repository in hosts.repositories:
            repository.run("--type=full", "backup")
        yield hosts
    finally:
        hosts.stop()
        if before is None:
            del os.environ["PGBACKREST_CONFIG"]
        else:
            os.environ["PGBACKREST_CONFIG"] = before


def write(hosts: Hosts, row: str) -> str:
    """A row, and a moment at which it is there and the next isn't."""
    hosts.sql(f"INSERT INTO written VALUES ('{row}')")
    return str(hosts.sql("SELECT clock_timestamp()"))


def restore(hosts: Hosts, moment: str) -> dict:
    """As playbooks/restore.yml does it, without systemd."""
    hosts.pg("stop", "--mode", "immediate")
    shutil.rmtree(hosts.database.data)
    done = run_module(
        "pgbackrest_restore", {"stanza": STANZA, "data_directory": str(hosts.database.data), "target_time": moment}
    )
    assert done.get("changed"), done["msg"]
    numbers = ",".join(map(str, done["repositories"]))
    command = f'{PYTHON} {hosts.program} recover {STANZA} {numbers} %f "%p"'
    settings = hosts.database.data / "postgresql.auto.conf"
    settings.write_text(
        f"restore_command = '{command}'\nrecovery_target_time = '{done['target']}'\nrecovery_target_action = promote\n"
    )
    (hosts.database.data / "recovery.signal").touch()
    subprocess.run(["chown", "-R", "postgres:postgres", hosts.database.data], check=True)
    hosts.pg("start")
    hosts.until("SELECT NOT pg_is_in_recovery()")
    return done


def test_one_dies_and_then_the_other(hosts):
    first, second = hosts.repositories
    hosts.sql("CREATE TABLE written (row text)")
    before = write(hosts, "before")
    hosts.archived()
    assert first.segments() == second.segments()

    second.die()
    during = write(hosts, "during")
    hosts.archived()
    write(hosts, "unwanted")
    newest = hosts.archived()
    assert newest in first.segments()
    first.run("--type=incr", "backup")
    found = run_module("pgbackrest_info", {"stanza": STANZA})
    assert (found["answers"], found["healthy"], len(found["backups"])) == (True, False, 3 - 1)
    assert found["problems"][0].startswith(f"The repository on {second.address} cannot be read")

    second.start()
    filled = hosts.call("fill", STANZA)
    assert filled.returncode == 0, filled.stderr
    assert first.segments() == second.segments()

    # What was written while the second was away comes from it alone.
    first.die()
    done = restore(hosts, during)
    assert (done["backup"]["repository_host"], list(done["unreadable"])) == (second.address, [first.address])
    assert hosts.sql("SELECT string_agg(row, ' ') FROM written") == "before during"
    restore(hosts, before)
    assert hosts.sql("SELECT string_agg(row, ' ') FROM written") == "before"
    first.start()


def close_gap(host: Host, directory: Path) -> str:
    environment = host.install_programs(directory)
    command = ["runuser", "--user=postgres", "--", PYTHON, directory / "close-gap", STANZA]
    done = subprocess.run(
        [*map(str, command), str(host.directory / f"repository/archive/{STANZA}"), str(host.directory / "gap")],
        env=environment,
        capture_output=True,
        text=True,
        check=False,
        cwd="/",
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_a_gap_that_stays_is_made_good_by_a_backup(hosts):
    repository = hosts.repositories[1]
    directory = hosts.database.directory
    repository.run("--type=incr", "backup")
    assert close_gap(repository, directory) == ""
    hosts.sql("CREATE TABLE more ()")
    lost = hosts.archived()
    hosts.sql("CREATE TABLE still_more ()")
    hosts.archived()
    for path in (repository.directory / "repository").rglob(f"{lost}-*"):
        path.unlink()
    assert f"is missing {lost}. A backup will start if" in close_gap(repository, directory)
    assert f"is still missing {lost}. Starting a backup" in close_gap(repository, directory)
    assert close_gap(repository, directory) == ""
