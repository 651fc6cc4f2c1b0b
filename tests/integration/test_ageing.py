"""A host with PostgreSQL, a repository, Redis, a registry and Docker on one small file system, with the budgets of a new inventory.

The scale is 1:50 of the smallest supported disk. Files of their planned size stand in for the system, metrics and logs.
"""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import redis
import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.preflight import disk as planning

from tests.integration import ageing_releases
from tests.integration.modules import run_module
from tests.integration.pgbackrest_hosts import MEMBER, PYTHON, STANZA, Hosts
from tests.integration.postgresql_server import Server, connect, installed
from tests.integration.waiting import eventually
from tests.unit.roles.rendering import Role

ROOT = Path(__file__).resolve().parents[2]
BUDGETS = yaml.safe_load((ROOT / "examples/inventory/group_vars/all/disk.yml").read_text())
RUNTIME_PYTHON = ROOT / "runtime/.venv/bin/python"
MIB, SCALE = 2**20, 50
DISK_BYTES = 30 * 10**9 // SCALE
DAYS, STEP_DAYS, CHATS_PER_DAY = 400, 20, 80
RELEASE_BYTES = 200 * 10**6 // SCALE
DIGEST = "SELECT count(*) || ' ' || md5(string_agg(task_id || md5(data::text), '' ORDER BY task_id)) FROM agent_data"

pytestmark = pytest.mark.skipif(
    os.getuid() != 0 or not (installed() and shutil.which("pgbackrest") and shutil.which("redis-server")),
    reason="needs root to mount a tmpfs, and Debian's postgresql, pgbackrest and redis-server",
)


class Platform:
    def __init__(self, disk: Path, hosts: Hosts, cache: redis.Redis) -> None:
        self.disk, self.hosts, self.cache, self.host = disk, hosts, cache, hosts.member
        self.repository, self.snapshots = self.host.directory / "repository", disk / "snapshots"
        self.snapshots.mkdir()
        (disk / "password").write_text("secret")
        shutil.copy(ROOT / "roles/redis/files/take-backup", disk)
        self.configure()
        eventually(lambda: self.host.run("stanza-create", check=False).returncode == 0)

    def configure(self, **settings: Any) -> None:
        self.environment = self.host.install_programs(self.disk, **settings)
        self.redis_percent = settings.get("redis_backup_max_disk_percent", 0)

    def run(self, program: str, *arguments: object) -> subprocess.CompletedProcess[str]:
        command = ["runuser", "--user=postgres", "--", PYTHON, "-B", str(self.disk / program), *map(str, arguments)]
        return subprocess.run(command, env=self.environment, cwd="/", capture_output=True, text=True, check=False)

    def back_up(self, kind: str) -> subprocess.CompletedProcess[str]:
        return self.run("repository_space.py", STANZA, kind)

    def check_repository(self) -> subprocess.CompletedProcess[str]:
        return self.run("close-gap", STANZA, self.repository / "archive" / STANZA, self.host.directory / "gap")

    def snapshot(self, keep: int = 48) -> subprocess.CompletedProcess[str]:
        arguments = (self.snapshots, keep, self.disk / "redis.sock", "default", self.disk / "password", "/nonexistent")
        return subprocess.run(
            [PYTHON, "-B", str(self.disk / "take-backup"), *map(str, arguments)],
            env={**os.environ, "SUTAZAI_BACKUP_MAX_DISK_PERCENT": str(self.redis_percent)},
            capture_output=True,
            text=True,
            check=False,
        )

    def labels(self) -> list[str]:
        return sorted(path.name for path in (self.repository / "backup" / STANZA).glob("2*"))

    def occupy(self, name: str, size_bytes: int) -> None:
        with (self.disk / name).open("wb") as file:
            os.posix_fallocate(file.fileno(), 0, size_bytes)

    def leave_free(self, size_bytes: int) -> None:
        (self.disk / "other").unlink(missing_ok=True)
        self.occupy("other", shutil.disk_usage(self.disk).free - size_bytes)

    def write(self, mib: int) -> None:
        """Adds rows that do not compress."""
        self.hosts.sql("CREATE TABLE IF NOT EXISTS written (data bytea)")
        with connect(self.hosts.database.login()) as connection:
            connection.execute("INSERT INTO written VALUES (%s)", (os.urandom(mib * MIB),))

    def restored(self, label: str, query: str, directory: Path) -> Any:
        """Restores a backup onto another disk, replays all later WAL, and runs the query."""
        self.hosts.archived()
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(tempfile, "tempdir", str(directory))
            copy = Server(installed()[-1])
        try:
            copy.kill()
            configuration = (copy.data / "postgresql.conf").read_text()
            options = (f"--config={self.host.configuration}", f"--stanza={STANZA}", f"--pg1-path={copy.data}")
            copy._as_account(str(shutil.which("pgbackrest")), *options, f"--set={label}", "--delta", "restore")
            (copy.data / "postgresql.conf").write_text(configuration)
            copy._as_account("pg_ctl", "--pgdata", copy.data, "--log", copy.directory / "log", "--wait", "start")
            copy.started = True
            with connect(copy.login()) as connection:
                eventually(lambda: connection.execute("SELECT pg_is_in_recovery()").fetchone() == (False,))
                return connection.execute(query).fetchall()[0][0]
        finally:
            copy.stop()


@contextlib.contextmanager
def redis_server(directory: Path, *options: str) -> Iterator[redis.Redis]:
    socket = directory / "redis.sock"
    command = ["redis-server", "--port", "0", "--unixsocket", str(socket), "--dir", str(directory), "--save", ""]
    command += ["--requirepass", "secret", "--repl-diskless-sync-delay", "0", *options]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as process:
        try:
            eventually(socket.exists)
            client = redis.Redis(unix_socket_path=str(socket), password="secret")
            eventually(lambda: not client.info()["loading"])
            yield client
        finally:
            process.kill()


@pytest.fixture
def elsewhere() -> Iterator[Path]:
    """A directory that the user postgres can enter."""
    with tempfile.TemporaryDirectory(prefix="sutazai-ageing-") as name:
        Path(name).chmod(0o755)
        yield Path(name)


@pytest.fixture
def platform(elsewhere: Path) -> Iterator[Platform]:
    disk = elsewhere / "disk"
    disk.mkdir()
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES},mode=755", "tmpfs", disk], check=True)
    with contextlib.ExitStack() as stack:
        stack.callback(subprocess.run, ["umount", "--lazy", disk], check=True)
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(tempfile, "tempdir", str(disk))
            hosts = Hosts([MEMBER])
        stack.callback(hosts.stop)
        for setting in (f"max_wal_size = {planning.WAL_MB // SCALE}", "min_wal_size = 32", "wal_log_hints = on"):
            hosts.sql(f"ALTER SYSTEM SET {setting}")
        hosts.pg("restart")
        yield Platform(disk, hosts, stack.enter_context(redis_server(disk)))


def succeeds(done: subprocess.CompletedProcess[str]) -> str:
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@contextlib.contextmanager
def sampling(disk: Path) -> Iterator[list[float]]:
    """Records the disk's usage in percent every 20 ms, which includes the peaks during backups."""
    samples: list[float] = []
    finished = threading.Event()

    def sample() -> None:
        while not finished.wait(0.02):
            samples.append(100 * shutil.disk_usage(disk).used / DISK_BYTES)

    thread = threading.Thread(target=sample)
    thread.start()
    try:
        yield samples
    finally:
        finished.set()
        thread.join()


def history_writer(platform: Platform, log: Path) -> subprocess.Popen[str]:
    disks = {"results": [{"stdout": str(size)} for size in (3 * DISK_BYTES, DISK_BYTES)]}
    role = Role("celery", {}, **BUDGETS, __celery_database_disks=disks)
    environment = {
        "PYTHONPATH": f"{ROOT}/runtime/src:{ROOT}",
        "SUTAZAI_HISTORY_RETENTION_DAYS": str(role.value("celery_history_retention_days")),
        "SUTAZAI_HISTORY_MAX_BYTES": str(role.value("__celery_history_max_bytes")),
    }
    command = [str(RUNTIME_PYTHON), str(ROOT / "runtime/tests/history_traffic.py"), str(platform.host.port)]
    with log.open("w") as errors:
        return subprocess.Popen(
            command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, text=True
        )


@pytest.mark.skipif(not ageing_releases.AVAILABLE, reason="needs docker-registry, skopeo and dockerd")
def test_usage_levels_off_in_400_days_and_the_oldest_backups_restore(platform: Platform, elsewhere: Path) -> None:
    platform.configure(**BUDGETS)
    monitoring = BUDGETS["prometheus_retention_max_disk_percent"] + BUDGETS["victorialogs_retention_max_disk_percent"]
    platform.occupy("monitoring", DISK_BYTES * monitoring // 100)
    # An empty cluster does not scale, so it counts as a part of the system.
    platform.occupy(
        "system",
        planning.SYSTEM_MB * MIB // SCALE
        - platform.hosts.sql("SELECT sum(pg_database_size(oid))::bigint FROM pg_database"),
    )
    log, peaks, results = elsewhere / "history.log", [], {}
    with (
        history_writer(platform, log) as writer,
        ageing_releases.releases(platform.disk, elsewhere) as shop,
        sampling(platform.disk) as samples,
    ):
        assert writer.stdin and writer.stdout
        for day in range(0, DAYS, STEP_DAYS):
            for half, kind in enumerate(("diff", "full"), 1):
                days = STEP_DAYS // 2
                print(CHATS_PER_DAY * days, DAYS - day - half * days, days, file=writer.stdin, flush=True)
                assert writer.stdout.readline() == "done\n", log.read_text()
                platform.hosts.sql("VACUUM")  # autovacuum would have had days
                succeeds(platform.back_up(kind))
                succeeds(platform.check_repository())
                shop.release(RELEASE_BYTES)
            platform.cache.set("results", result := os.urandom(2 * MIB))
            results[succeeds(platform.snapshot()).partition(":")[0]] = result
            peaks.append(max(samples))
            samples.clear()
        # The registry also keeps the image that its first clean-up found.
        assert (shop.in_registry(), shop.on_node()) == (shop.digests[:1] + shop.digests[-2:], set(shop.image_ids[-2:]))
    quarters = [max(peaks[start : start + len(peaks) // 4]) for start in range(0, len(peaks), len(peaks) // 4)]
    rows, labels = platform.hosts.sql("SELECT count(*) FROM agent_data"), platform.labels()
    files = platform.hosts.sql(
        "SELECT sum(pg_total_relation_size(oid)) FROM pg_class WHERE relkind = 'r' AND relname ~ '^agent'"
    )
    budget, snapshots = (
        DISK_BYTES * BUDGETS["celery_history_max_disk_percent"] // 100,
        sorted(platform.snapshots.glob("*.rdb")),
    )
    print(f"Peak usage in each 100 days: {[round(peak, 1) for peak in quarters]} %. Kept: {rows} chats, {labels},")
    print(f"{len(snapshots)} Redis snapshots. The history's files are {files / budget:.2f} times its budget.")
    assert max(quarters) < 80 and quarters[3] < quarters[1] + 2
    assert 0.8 * budget < rows * 7000 and files < planning.HISTORY_FILES_FACTOR * budget
    assert "the history exceeded its budget of 22 MiB" in log.read_text()
    assert platform.restored(labels[0], DIGEST, elsewhere) == platform.hosts.sql(DIGEST)
    assert 1 < len(snapshots) < len(results)
    shutil.copy(snapshots[0], elsewhere / "dump.rdb")
    with redis_server(elsewhere) as restored:
        assert restored.get("results") == results[str(snapshots[0])]


def test_wal_alone_cannot_outgrow_the_budget(platform: Platform, elsewhere: Path) -> None:
    platform.configure(pgbackrest_max_disk_percent=5)
    platform.write(1)
    succeeds(platform.back_up("full"))
    (first,) = platform.labels()
    for _round in range(5):
        platform.hosts.sql("TRUNCATE written")
        platform.write(9)
        platform.hosts.archived()
        succeeds(platform.check_repository())
        used = sum(path.stat().st_size for path in platform.repository.rglob("*") if not path.is_symlink())
        assert used < 0.051 * DISK_BYTES
    assert first not in platform.labels()
    assert platform.restored(platform.labels()[0], "SELECT length(data) FROM written", elsewhere) == 9 * MIB


def test_without_budgets_backups_stop_at_the_reserve_and_delete_nothing(platform: Platform, elsewhere: Path) -> None:
    def reported() -> str:
        files = {
            "config": str(platform.host.repository_configuration),
            "repository_directory": str(platform.repository),
        }
        return " ".join(run_module("pgbackrest_info", {"stanza": STANZA, **files})["problems"])

    reserve = DISK_BYTES // 5
    platform.write(20)
    platform.cache.set("results", os.urandom(8 * MIB))
    for _round in range(2):
        succeeds(platform.back_up("full"))
        succeeds(platform.snapshot())
    labels, snapshots = platform.labels(), sorted(platform.snapshots.iterdir())

    platform.leave_free(reserve + 4 * MIB)
    for done in (platform.snapshot(), platform.back_up("full")):
        assert done.returncode and "backups must leave 114 MiB for the stores" in done.stderr, done.stdout + done.stderr
    assert "was cancelled" in done.stderr
    unit = (ROOT / "roles/pgbackrest/templates/backup.service.j2").read_text()
    assert re.findall(r"RestartPreventExitStatus=(\d+)", unit) == [str(done.returncode)]

    platform.leave_free(reserve // 2)
    for _round in range(2):
        assert "accepts no WAL" in platform.check_repository().stderr
    assert "accepts no WAL" in reported()
    segments, failed = platform.host.segments(), platform.hosts.sql("SELECT failed_count FROM pg_stat_archiver")
    platform.write(1)
    platform.hosts.sql("SELECT pg_switch_wal()")
    platform.hosts.until(f"SELECT failed_count > {failed} FROM pg_stat_archiver")
    assert (platform.host.segments(), platform.labels()) == (segments, labels)
    assert sorted(platform.snapshots.iterdir()) == snapshots

    # A lowered retention frees space although no backup fits.
    configuration = platform.host.repository_configuration
    configuration.write_text(configuration.read_text().replace("retention-full=4", "retention-full=1"))
    platform.check_repository()
    platform.leave_free(reserve // 2)
    assert platform.snapshot(keep=1).returncode
    assert (platform.labels(), sorted(platform.snapshots.iterdir())) == (labels[1:], snapshots[2:])

    (platform.disk / "other").unlink()
    succeeds(platform.check_repository())
    assert reported() == ""
    platform.write(1)
    assert platform.restored(labels[1], "SELECT count(*) FROM written", elsewhere) == 3
    succeeds(platform.back_up("full"))


def test_an_operators_stop_is_not_undone(platform: Platform) -> None:
    platform.host.run("stop")
    platform.leave_free(DISK_BYTES // 10)
    assert platform.check_repository().returncode
    (platform.disk / "other").unlink()
    done = platform.back_up("full")
    assert done.returncode and "stop file exists" in done.stdout + done.stderr


@pytest.mark.skipif(not ageing_releases.AVAILABLE, reason="needs docker-registry, skopeo and dockerd")
def test_only_the_last_builds_stages_stay(tmp_path_factory):
    with ageing_releases.releases(tmp_path_factory.mktemp("disk"), tmp_path_factory.mktemp("run")) as node:
        assert node.build("one")["changed"]
        first = node.keep_only("one")
        for code in ("two", "three"):
            assert "missing" in node.build(code, fails=True)["msg"]
            after_failure = node.keep_only("one")
            assert first < after_failure and len(after_failure) == 5
        assert node.build("four")["changed"]
        last = node.keep_only("four")
        assert (len(first), len(last), len(first & last)) == (3, 3, 1)  # the libraries came from the cache
        assert node.keep_only() == set()
