"""Restores from an incomplete WAL archive, with real PostgreSQL and pgBackRest. The tests share a database and run in order."""

from __future__ import annotations

import os
import shutil
import subprocess
from contextlib import contextmanager

import pytest

from tests.integration.modules import run_module
from tests.integration.noting_roles import Platform
from tests.integration.pgbackrest_hosts import MEMBER, PYTHON, STANZA, Hosts
from tests.integration.postgresql_server import installed
from tests.integration.waiting import eventually

pytestmark = [
    pytest.mark.skipif(not installed(), reason="no PostgreSQL server: install Debian's package postgresql"),
    pytest.mark.skipif(not shutil.which("pgbackrest"), reason="no pgBackRest: install Debian's package pgbackrest"),
    pytest.mark.skipif(os.getuid() != 0, reason="runs programs as postgres, which only root may"),
]

SYSTEMD = {
    "systemd-run": """while [ "$1" != -- ]; do shift; done
touch $UNIT/active
(cd /; runuser -u postgres "$@" -k $UNIT -c fsync=off; rm $UNIT/active) >$UNIT/journal 2>&1 </dev/null &""",
    "systemctl": """case "$*" in
*ActiveState*) [ ! -e $UNIT/active ] || echo active;;
stop*) kill -INT $(head -1 $DATA/postmaster.pid); while [ -e $UNIT/active ]; do sleep 0.1; done;;
esac""",
    "journalctl": "cat $UNIT/journal",
}


class Database(Hosts):
    """A backup, and then five WAL segments with 1,000 rows each. `times` has the time after each of them."""

    def fill(self):
        for repository in self.repositories:
            eventually(lambda host=repository: host.run("stanza-create", check=False).returncode == 0)
        self.sql("CREATE TABLE written (row int)")
        self.repositories[0].run("--type=full", "backup")
        self.segments, self.times = [], []
        for _batch in range(5):
            self.sql("INSERT INTO written SELECT generate_series(1, 1000)")
            self.times.append(str(self.sql("SELECT clock_timestamp()")))
            self.segments.append(self.archived())
        self.call("fill", STANZA)  # on an overloaded machine, a repository may have missed a segment

    def files(self, name, repositories=None):
        folders = [host.directory / "repository/archive" for host in repositories or self.repositories]
        return [path for folder in folders for path in folder.rglob(f"{name}*")]

    def tail(self, first):
        return [path for path in self.files("00000001") if path.is_file() and path.name >= first]

    def positions(self):
        found = run_module("postgresql_wal_position", {"data_directory": str(self.database.data)})
        return {MEMBER: found["position"]}

    def restore(self, **options):
        return run_module(
            "pgbackrest_restore", {"stanza": STANZA, "data_directory": str(self.database.data), **options}
        )

    def plan(self, **options):
        return self.restore(plan_only=True, **options)

    def recover(self, plan):
        options = {
            "data_directory": str(self.database.data),
            "bin_directory": str(installed()[-1]),
            "restore_command": f'{PYTHON} {self.program} recover {STANZA} 1,2 %f "%p"',
            "target_time": plan["target"],
            "target_timeline": plan["timeline"],
            "minimum_lsn": plan["minimum_lsn"],
        }
        return run_module("postgresql_recovery", options)

    def rows(self):
        self.pg("start")
        count = self.sql("SELECT count(*) FROM written")
        self.pg("stop")
        return count


@contextmanager
def without(paths):
    for path in paths:
        path.rename(path.with_name(f"lost-{path.name}"))
    try:
        yield
    finally:
        for path in paths:
            path.with_name(f"lost-{path.name}").rename(path)


@contextmanager
def damaged_backup(repository):
    (bundle,) = repository.glob(f"backup/{STANZA}/*F/bundle/1")
    content = bundle.read_bytes()
    bundle.write_bytes(content[:200] + bytes(16) + content[216:])
    try:
        yield
    finally:
        bundle.write_bytes(content)


@pytest.fixture(scope="module")
def db(tmp_path_factory):
    programs = tmp_path_factory.mktemp("systemd")
    for name, script in SYSTEMD.items():
        (programs / name).write_text(f"#!/bin/sh\n{script}\n")
        (programs / name).chmod(0o755)
    hosts = Database()
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("PGBACKREST_CONFIG", str(hosts.member.configuration))
            patch.setenv("PATH", str(programs), prepend=":")
            patch.setenv("UNIT", str(hosts.database.directory))
            patch.setenv("DATA", str(hosts.database.data))
            hosts.fill()
            yield hosts
    finally:
        hosts.stop()


def test_a_gap_matters_only_before_the_target_and_in_all_repositories(db):
    with without(db.files(db.segments[2])):
        assert f"{db.segments[2]} is missing" in db.plan(target_time=db.times[3])["msg"]
        assert db.plan(target_time=db.times[0])["data_loss"] == ""
    with without(db.files(db.segments[2], db.repositories[:1])):
        assert db.plan(target_time=db.times[2])["data_loss"] == ""


def test_a_missing_tail_is_not_mistaken_for_an_idle_database(db):
    db.sql("CREATE TABLE not_yet_archived ()")
    members, now = db.positions(), str(db.sql("SELECT clock_timestamp()"))
    assert db.plan(members=members, target_time=now)["data_loss"] == ""
    with without(db.tail(db.segments[1])):
        assert f"the data on {MEMBER} is newer" in db.plan(members=members)["msg"]
        assert "before restore_target_time" in db.plan(target_time=db.times[3])["msg"]
        new_cluster = {MEMBER: {**members[MEMBER], "system_identifier": "1"}}
        assert db.plan(members=new_cluster)["data_loss"] == ""


def test_consent_does_not_allow_a_restore_that_would_fail(db):
    with without(db.tail("0")):
        assert "which is not in the archive" in db.plan(accept_data_loss=True)["msg"]
    assert "to timeline 7" in db.plan(target_timeline="7", accept_data_loss=True)["msg"]
    assert "restore_target_timeline is 'last'" in db.plan(target_timeline="last")["msg"]
    originals = {path: path.read_bytes() for path in db.files(db.segments[0])}
    for path, content in originals.items():
        path.write_bytes(content[:200] + bytes(16) + content[216:])
    refused = db.plan(accept_data_loss=True)
    for path, content in originals.items():
        path.write_bytes(content)
    assert f"{db.segments[0]} cannot be read" in refused["msg"]


def test_a_backup_that_cannot_be_verified_needs_consent(db):
    options = {"stanza": "other", "set": "20261124-220000F", "config": str(db.repositories[0].configuration)}
    assert "could not be verified" in run_module("pgbackrest_verify", options)["msg"]
    assert run_module("pgbackrest_verify", {**options, "accept_unverified": True})["verified"] is False


@pytest.mark.parametrize("playbook", ["restore", "restore_from_bucket"])
def test_the_playbooks_stop_nothing_if_the_archive_has_a_gap_or_the_backup_is_damaged(db, tmp_path, playbook):
    repository = db.repositories[0]
    groups = {"postgresql": [MEMBER], "backup": [repository.name]}
    platform = Platform(tmp_path, playbook, groups, {}, ("roles/pgbackrest", "plugins/modules"))
    for name in ("discovery", "database", "offsite"):
        platform.write(f"playbooks/{name}.yml", [{"hosts": "all", "tasks": []}])
    facts = {"set_fact": {"distribution_major_version": "12", "cacheable": True}}
    platform.write("playbooks/parts/check_keys.yml", [{"hosts": "all", "gather_facts": False, "tasks": [facts]}])
    for name in ("patroni/tasks/restore_check", "offsite/tasks/install"):
        platform.write(f"roles/{name}.yml", [])
    for name in ("patroni/tasks/stop", "offsite/tasks/stop_postgresql_backups"):
        platform.write(f"roles/{name}.yml", [{**platform.note("stop"), "check_mode": False}])
    recovery = platform.note("{{ patroni_restore_target_timeline }} {{ '/' in patroni_restore_minimum_lsn }}")
    platform.write("roles/patroni/tasks/restore.yml", [{**recovery, "check_mode": False}, {"fail": {}}])
    staged = repository.directory / playbook
    with without(db.files(db.segments[1])):
        subprocess.run(["cp", "-a", repository.directory / "repository", staged], check=True)
    platform.write(
        "roles/offsite/tasks/fetch.yml", [{"set_fact": {"__offsite_fetch": {"stdout": "{{ got | to_json }}"}}}]
    )
    options = {
        "got": {"postgresql": {"time": "20261124T220000Z", "about": {"staged": str(staged)}}},
        "platform_backup_bucket": "https://s3.test/backups",
        "restore_component": "postgresql",
        "restore_replace_data": True,
        "pgbackrest_stanza": STANZA,
        "pgbackrest_postgresql_data_directory": str(db.database.data),
        "__pgbackrest_configuration_file": str(repository.configuration),
    }
    with without(db.files(db.segments[1]) if playbook == "restore" else []):
        done = platform.run(**options)
        assert f"{db.segments[1]} is missing" in done.stdout, done.stdout + done.stderr
        assert done.returncode and platform.noted() == []
        with damaged_backup(repository.directory / "repository" if playbook == "restore" else staged):
            done = platform.run(**options, restore_accept_data_loss="true")
        assert "has damaged or missing files" in done.stdout, done.stdout + done.stderr
        assert done.returncode and platform.noted() == []
        if playbook == "restore":
            platform.run(None, "--check", **options, restore_accept_data_loss="true")
            assert platform.noted() == ["stop", "current True"]


def test_a_short_restore_needs_consent_and_the_old_timeline_stays_usable(db):
    db.pg("stop")
    replica = db.positions()
    with without(db.files(db.segments[1])):
        assert "restore_accept_data_loss=true" in db.restore()["msg"]
        assert db.rows() == 5000
        assert db.recover(db.restore(accept_data_loss=True))["timeline"] == 2
    assert db.rows() == 1000
    assert "is newer" in db.plan(members=replica)["msg"]
    assert db.recover(db.restore(target_timeline="1"))["timeline"] == 3
    assert "recovery_target" not in (db.database.data / "postgresql.auto.conf").read_text()
    assert db.rows() == 5000

    with without(db.files("00000003.history")):
        assert "to timeline 3" in db.plan()["msg"]
    plan = db.restore(members=replica)
    with without(db.files(db.segments[1])):
        assert f"{db.segments[1]} is missing" in db.plan()["msg"]
        assert "ended before the archived commit" in db.recover(plan)["msg"]
