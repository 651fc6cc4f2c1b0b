"""One application's backup and restore with real restic, PostgreSQL, Redis and a bucket. A mock stands in for the Swarm."""

from __future__ import annotations

import http.client
import importlib
import itertools
import json
import os
import shutil
import ssl
import subprocess
import sys
import tempfile
import threading
from contextlib import ExitStack, closing
from pathlib import Path
from unittest.mock import Mock

import pytest
import redis

from lab import seaweedfs
from tests.integration.offsite_hosts import Host, bucket_server
from tests.integration.ports import free_ports
from tests.integration.postgresql_server import CHECKOUT, Server, connect, installed
from tests.integration.test_application_databases import PASSWORD, application_rules, apply, write_hba
from tests.integration.waiting import eventually
from tests.unit.roles.rendering import Role

pytestmark = pytest.mark.skipif(
    not (installed() and shutil.which("restic") and shutil.which("redis-server") and os.geteuid() == 0),
    reason="needs root, restic, PostgreSQL and Redis",
)
SCHEMA = """
CREATE EXTENSION citext;
CREATE TABLE notes (text citext);
CREATE INDEX ON notes USING gin ((text::text) gin_trgm_ops);
CREATE TABLE hidden AS SELECT 1 AS id;
ALTER TABLE hidden ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
CREATE MATERIALIZED VIEW loader AS SELECT rolsuper FROM pg_roles WHERE rolname = session_user;
ALTER DATABASE app_shop SET search_path = "a b", public;
"""


def module(name: str):
    return importlib.import_module(f"sutazai_offsite.applications.{name}")


class Shop:
    def __init__(self, root: Path, database: Server) -> None:
        self.root, self.database, self.volume = root, database, root / "mount/shop/files"
        self.cache = redis.Redis(unix_socket_path=str(root / "shop/redis.sock"), db=3)
        self.times = (f"20260101T{minute // 60:02}{minute % 60:02}00Z" for minute in itertools.count())
        self.swarm = Mock(is_held=False, constraints={}, ready=set())
        self.swarm.requiring.return_value = self.swarm.starting.return_value = set()
        self.swarm.labelled.return_value = {}
        self.swarm.mark.side_effect = lambda value: setattr(self.swarm, "is_held", value != "true")
        self.swarm.hold.side_effect = lambda: self.swarm.mark("restoring")
        self.swarm.resume.side_effect = lambda: self.swarm.mark("true")
        variables = {
            "inventory_hostname": "node-1",
            "group_names": ["postgresql"],
            "groups": {"backup": ["node-1"]},
            "hostvars": {"node-1": {"platform_address": "127.0.0.1"}},
            "application_backups_directory": str(root),
            "application_backups_port": free_ports(1)[0],
            "application_backups_reserve_bytes": 1,
            "platform_postgresql_port": database.port,
            "platform_tls_ca_file": str(root / "ca.crt"),
            "platform_tls_cert_file": str(root / "server.crt"),
            "platform_tls_key_file": str(root / "server.key"),
        }
        parts = {
            "postgresql/app_shop": {"kind": "database", "database": "app_shop", "owner": "app_shop"},
            "redis": {"kind": "redis"},
            "volumes/files": {"kind": "replicated", "path": str(self.volume)},
        }
        policy = {"parts": parts, "keep_days": 1, "interval_hours": 24, "max_age_seconds": 3600}
        self.settings = json.loads(
            json.dumps(Role("application_backups", variables).value("__application_backups_settings"))
        )
        self.settings |= {"password": "p", "login": "the-login", "user": "root", "deleted": [], "disabled": []}
        self.settings["applications"] = {"shop": policy}
        self.settings["postgresql"]["socket_directory"] = str(database.directory)
        self.settings["redis"] = {"socket_directory": str(root), "settings_directory": str(root), "user": "nobody"}

    def sql(self, statement: str, user: str = "app_shop"):
        login = {"login_user": user, "login_db": "app_shop", "login_password": PASSWORD}
        with connect(self.database.login() | login) as connection:
            return [row[0] for row in connection.execute(statement)]

    def write(self, text: str) -> None:
        self.sql(f"INSERT INTO notes VALUES ('{text}') RETURNING 1")
        self.cache.set(text, b"\xff", ex=9999)
        (self.volume / text).write_text(text)

    def state(self):
        paths = [self.volume, *self.volume.iterdir()]
        files = {
            path.name: (path.lstat().st_mode, path.lstat().st_uid, path.is_file() and path.read_text())
            for path in paths
        }
        keys = {key: (self.cache.dump(key), self.cache.pexpiretime(key)) for key in self.cache.scan_iter()}
        return self.sql("SELECT text::text FROM notes"), keys, files

    def run(self, *steps: str, **options):
        """Like the role's step.yml. Returns the last step's result."""
        request = {"application": "shop", "from": "", "without": [], "host": "", "accept_data_loss": False}
        request |= {"run": "1", "time": next(self.times), "results": {}, **options}
        self.request = request
        (self.root / "work/shop/restored").unlink(missing_ok=True)  # the tests' times are in the past
        for name in steps:
            result = module("__main__").step(self.settings, name, request)
            request["results"][name] = {"node-1": result}
            if result.get("problems"):
                raise module("commands").Problem(" ".join(result["problems"]))
        return result

    def backup(self) -> str:
        self.run("take", "report")
        return self.request["time"]

    def restore(self, moment: str = "", **options) -> str:
        self.run(*module("__main__").RESTORE_STEPS, **{"from": moment}, **options)
        return self.request["time"]


@pytest.fixture(scope="module")
def shop():
    with ExitStack() as stack, pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(CHECKOUT / "programs")
        patch.setattr(sys, "dont_write_bytecode", True)
        root = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        seaweedfs.configure(root, "127.0.0.1", "", "")  # for the certificates
        database = Server(installed()[-1])
        stack.callback(database.stop)
        write_hba(database, [rule for rule in application_rules() if not rule.startswith("hostssl")])
        assert apply(database, "app_shop", extensions=["pg_trgm"], scripts=[{"name": "a", "sql": SCHEMA}])["changed"]
        made = Shop(root, database)
        for name in ("mount", "shop"):
            (root / name).mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "volumes", root / "mount"], check=True)
        stack.callback(subprocess.run, ["umount", root / "mount"], check=True)
        made.volume.mkdir(parents=True, mode=0o750)
        os.chown(made.volume, 1234, 1234)
        (root / "shop/admin-password").write_text("x\n")
        command = (
            "redis-server --port 0 --unixsocket redis.sock --repl-diskless-sync-delay 0 --user admin on >x ~* +@all"
        )
        stack.callback(
            stack.enter_context(subprocess.Popen(command.split(), cwd=root / "shop", stdout=subprocess.DEVNULL)).kill
        )
        stack.callback(made.cache.close)
        eventually((root / "shop/redis.sock").exists)
        swarm = module("swarm")
        patch.setattr(swarm, "this_node", lambda _settings: swarm.Node("n1", True))
        patch.setattr(swarm, "Deployed", lambda _name: made.swarm)
        patch.setattr(swarm, "containers", lambda _name: [])
        module("repositories").Local(made.settings).run("init")
        server = stack.enter_context(module("server").Server(made.settings))
        threading.Thread(target=server.serve_forever).start()
        stack.callback(server.shutdown)
        yield made


def fails(text: str):
    return pytest.raises(module("commands").Problem, match=text)


def test_an_interrupted_restore_is_repeated_and_the_replaced_data_returns(shop, tmp_path, monkeypatch):
    shop.write("first")
    (shop.volume / "link").symlink_to(tmp_path)
    (shop.volume / "folder").mkdir()
    (shop.volume / "folder/file").touch()
    saved, _moment = shop.state(), shop.backup()
    shop.write("second")
    shutil.rmtree(shop.volume / "folder")
    (shop.volume / "folder").symlink_to(tmp_path)
    later = shop.state()

    with monkeypatch.context() as patch:
        patch.setattr(module("redis_data"), "copy", Mock(side_effect=KeyboardInterrupt))
        with pytest.raises(KeyboardInterrupt):
            shop.restore()
    replaced = shop.request["time"]
    assert shop.swarm.is_held and shop.state() not in (saved, later)
    with fails("was interrupted"):
        shop.backup()

    shop.restore()
    assert shop.state() == saved and not shop.swarm.is_held
    assert os.listdir(tmp_path) == [] and os.listdir(shop.volume.parent) == ["files"]
    assert shop.sql("TABLE loader") == [False]
    assert shop.sql("TABLE hidden", "postgres") == [1]
    assert shop.sql("SHOW search_path") == ['"a b", public']
    assert shop.sql("SELECT datname FROM pg_database WHERE datname ~ 'restore'") == []
    assert not apply(shop.database, "app_shop", extensions=["pg_trgm"])["changed"]
    shop.restore(replaced)
    assert shop.state() == later


def test_a_restored_database_keeps_its_locale(shop):
    # The cluster's C.UTF-8 sorts like C, so the indexes stay valid.
    shop.sql("UPDATE pg_database SET datcollate = 'C' WHERE datname = 'app_shop' RETURNING 1", "postgres")
    shop.backup()
    shop.restore()
    assert shop.sql("SELECT datcollate::text FROM pg_database WHERE datname = 'app_shop'") == ["C"]


def test_a_damaged_backup_stops_nothing(shop):
    before = set(shop.root.glob("repository/data/*/*"))
    shop.write("damaged")
    moment, state = shop.backup(), shop.state()
    packs = {path: path.read_bytes() for path in set(shop.root.glob("repository/data/*/*")) - before}
    shop.swarm.mark.reset_mock()
    try:
        for path, content in packs.items():
            path.write_bytes(content[::-1])
        with fails("No repository has delivered"):
            shop.restore(moment)
    finally:
        for path, content in packs.items():
            path.write_bytes(content)
    assert shop.state() == state and not shop.swarm.mark.called


def test_a_missing_mount_is_not_saved_as_an_empty_volume(shop, tmp_path, monkeypatch):
    (tmp_path / "shop/files").mkdir(parents=True)
    monkeypatch.setitem(
        shop.settings["applications"]["shop"]["parts"]["volumes/files"], "path", f"{tmp_path}/shop/files"
    )
    with fails("is not mounted.*lacks volumes/files"):
        shop.backup()
    chosen = {"from": shop.request["time"]}
    with fails("restore_without=volumes/files"):
        shop.run("inspect", "plan", **chosen)
    assert list(shop.run("inspect", "plan", without=["volumes"], **chosen)["parts"]) == ["postgresql/app_shop", "redis"]


def test_a_volume_whose_files_come_and_go_is_saved(shop):
    script = "while :; do touch $(seq 300); rm $(seq 300); done"
    with (
        tempfile.TemporaryDirectory(dir=shop.volume, ignore_cleanup_errors=True) as busy,
        subprocess.Popen(["sh", "-c", script], cwd=busy) as writer,
    ):
        try:
            assert "volumes/files" in shop.run("take", "report")["lines"][0]
        finally:
            writer.kill()


def test_restic_cannot_follow_a_link_in_a_volume(shop, tmp_path):
    for name in ("volume", "view"):
        (tmp_path / name).mkdir()
    (tmp_path / "volume/link").symlink_to(tmp_path)
    prefix = module("saving").confined({tmp_path / "volume": tmp_path / "view"})
    with fails("symbolic links"):
        module("commands").run(*prefix, "ls", tmp_path / "view/link/volume")


def test_a_full_repository_keeps_a_restore_from_losing_the_current_data(shop, monkeypatch):
    shop.backup()
    shop.write("unsaved")
    state = shop.state()
    monkeypatch.setitem(shop.settings, "reserve_bytes", 2**60)
    with fails("is full"):
        shop.backup()
    with fails("restore_accept_data_loss"):
        shop.restore()
    shop.run("finish", results=shop.request["results"])
    assert shop.state() == state and not shop.swarm.is_held


def test_a_client_needs_both_credentials_and_cannot_change_a_backup(shop):
    server = module("server")
    trusted = server.tls_context(shop.settings, ssl.PROTOCOL_TLS_CLIENT)

    def status(method, path, body=None, login="the-login", context=trusted):
        with closing(http.client.HTTPSConnection("127.0.0.1", shop.settings["port"], context=context)) as connection:
            connection.request(method, path, body, {"Authorization": server.authorization({"login": login})})
            return connection.getresponse().status

    shop.backup()
    snapshot = "/snapshots/" + os.listdir(shop.root / "repository/snapshots")[0]
    assert [status("DELETE", snapshot), status("POST", snapshot, "x"), status("POST", "/config")] == [403, 400, 403]
    assert [status("GET", snapshot), status("GET", snapshot, login="x"), status("GET", "/../ca.crt")] == [200, 401, 404]
    with pytest.raises((ssl.SSLError, ConnectionError)):
        status("GET", snapshot, context=ssl.create_default_context(cafile=shop.settings["ca_file"]))


def delete_backups(shop):
    module("upkeep").expire({**shop.settings, "deleted": ["shop"]})
    assert os.listdir(shop.root / "repository/snapshots") == []


def test_the_timer_takes_a_pending_backup_once(shop, monkeypatch):
    delete_backups(shop)
    (shop.root / "work/shop/restored").unlink(missing_ok=True)
    for hour in (5, 6, 24, 48):
        monkeypatch.setattr(module("saving"), "time", Mock(time=Mock(return_value=hour * 3600 + 1)))
        assert module("saving").scheduled(shop.settings) == {"problems": []}
    local = module("repositories").Local(shop.settings)
    assert [each.time[6:11] for each in local.backups()] == ["01T05", "02T00", "03T00"]
    module("upkeep").expire(shop.settings)
    assert [each.time[6:11] for each in local.backups()] == ["02T00", "03T00"]
    assert os.listdir(shop.root / "newest") == ["shop.at-19700103T000000Z.backup"]
    assert "no complete backup" in module("upkeep").ages(shop.settings)["problems"][0]


@pytest.mark.skipif(not seaweedfs.PROGRAM, reason="needs SeaweedFS")
def test_the_bucket_passes_the_drill_and_replaces_a_lost_repository(shop):
    for path in shop.volume.iterdir():  # an empty volume must return too
        module("commands").remove(path)
    moment, state = shop.backup(), shop.state()
    (shop.root / "settings.json").write_text(json.dumps(shop.settings))
    with bucket_server() as bucket:
        host = Host(bucket, "applications", "a", shop.root, groups={"backup": ["node-1"]}, applications=[{}])
        host.create_repository()
        assert host.run("upload")["backup"] == f"shop-{moment}"
        assert not host.run("upload")["changed"]
        assert host.run("drill")["checked"] == "loaded 1 databases, and read 1 Redis snapshots and 1 volumes"
        delete_backups(shop)
        assert host.run("fetch") == {"times": {"shop": moment}, "lacking": []}
    shop.write("after the upload")
    shop.restore()
    assert shop.state() == state


@pytest.mark.skipif(not seaweedfs.PROGRAM, reason="needs SeaweedFS")
def test_the_bucket_keeps_the_last_backup_of_abandoned_data_until_it_may_expire(shop, monkeypatch):
    def days_in_the_bucket():
        (shop.root / "settings.json").write_text(json.dumps(shop.settings))
        module("upkeep").expire(shop.settings)
        host.run("upload")
        uploaded = module("bucket").Applications(host.settings, "applications").repository()
        return [each.time[6:8] for each in module("bucket").Bucket(uploaded).backups()]

    delete_backups(shop)
    monkeypatch.setattr(shop, "times", (f"2026020{day}T000000Z" for day in itertools.count(1)))
    with bucket_server() as bucket:
        variables = {"groups": {"backup": ["node-1"]}, "applications": [{}], "offsite_keep_daily": 1}
        host = Host(bucket, "applications", "a", shop.root, **variables)
        host.create_repository()
        _first, last = shop.backup(), shop.backup()
        assert days_in_the_bucket() == ["01", "02"]
        monkeypatch.delitem(shop.settings["applications"]["shop"]["parts"], "volumes/files")
        for _day in range(3):
            shop.backup()
        assert days_in_the_bucket() == ["02", "04", "05"]
        monkeypatch.setitem(shop.settings, "expire", {"shop": [last]})
        assert days_in_the_bucket() == ["04", "05"]
