"""Off-site backups with real SeaweedFS, restic and stores: the role's own program and settings, and the controller's playbooks."""

from __future__ import annotations

import importlib
import json
import os
import shutil
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from lab import seaweedfs
from programs.sutazai_offsite import controller
from programs.sutazai_offsite.restic import Problem, Repository
from tests.integration import consul_server
from tests.integration.modules import ROOT, run_ansible
from tests.integration.offsite_hosts import KEY_ID, SECRET_KEY, Bucket, Host, bucket_server, take_backup
from tests.integration.pgbackrest_hosts import STANZA, Hosts
from tests.integration.waiting import eventually

pytestmark = pytest.mark.skipif(
    not (seaweedfs.PROGRAM and shutil.which("restic") and os.geteuid() == 0),
    reason="needs root, Debian's restic, and SeaweedFS (weed on PATH, or WEED_BIN)",
)
VAULT_PASSWORD = "the-vault-password-of-this-test"


@pytest.fixture(scope="module")
def bucket() -> Iterator[Bucket]:
    with bucket_server() as running:
        yield running


@pytest.fixture
def redis_socket(tmp_path: Path) -> Iterator[Path]:
    path = tmp_path / "redis.sock"
    command = ["redis-server", "--port", "0", "--unixsocket", str(path), "--repl-diskless-sync-delay", "0"]
    with subprocess.Popen([*command, "--requirepass", "x"], cwd=tmp_path, stdout=subprocess.DEVNULL) as server:
        eventually(path.exists)
        yield path
        server.kill()


def redis_backup(host: Host, socket: Path, key: str) -> str:
    subprocess.run(["redis-cli", "-s", socket, "-a", "x", "set", key, "1"], check=True, capture_output=True)
    (host.root / "password").write_text("x")
    time.sleep(1)  # a backup's name has whole seconds
    return take_backup("redis", host.backups, socket, "default", host.root / "password", host.root / "none")


def test_redis_is_uploaded_and_drilled_and_a_flipped_byte_names_its_backup(bucket: Bucket, redis_socket: Path) -> None:
    host = Host(bucket, "redis", "flipped")
    host.create_repository()
    first = redis_backup(host, redis_socket, "a-secret-key")
    assert host.run("upload")["backup"] == first
    packs = bucket.objects("flipped/redis/node-1/data")
    assert not any(b"a-secret-key" in bucket.read(pack) for pack in packs)
    second = redis_backup(host, redis_socket, "b")
    host.run("upload")
    assert f"v={host.versions()['redis']} " in subprocess.check_output(["redis-server", "--version"], text=True)
    assert host.versions(offsite_fetch_skip="redis") == {}
    passed = host.run("drill")
    assert (passed["backup"], passed["checked"]) == (second, "2 keys")
    assert f'sutazai_offsite_drill_failed{{store="redis",backup="{second}"}} 0' in host.metrics()
    assert "sutazai_offsite_drill_rto_seconds" in host.metrics()

    assert len(packs) == 2  # the data and the tree of the older backup, which the drill does not load
    for pack in packs:
        bucket.flip(pack)
        failed = host.run("drill", fails=True)
        assert failed["backup"] == first, failed["problem"]
        assert f'sutazai_offsite_drill_failed{{store="redis",backup="{first}"}} 1' in host.metrics()
        assert os.listdir(host.root / "drill") == []
        bucket.flip(pack)


def test_a_new_host_cannot_replace_the_backups_before_it_takes_over(bucket: Bucket, redis_socket: Path) -> None:
    old = Host(bucket, "redis", "held")
    old.create_repository()
    good = redis_backup(old, redis_socket, "a")
    old.run("upload")
    new, before = Host(bucket, "redis", "held"), bucket.objects("held")
    redis_backup(new, redis_socket, "b")
    new.run("fetch")
    assert "timestamp" not in new.metrics()
    assert new.run("claim") == {"claim": "held"}
    assert "configured_timestamp" in new.metrics()
    assert "earlier host" in new.run("upload", fails=True)["problem"]
    assert bucket.objects("held") == before
    assert "upload_timestamp" not in new.metrics()
    assert new.run("fetch")["backup"] == good
    assert (new.backups / good).read_bytes() == (old.backups / good).read_bytes()
    assert new.run("--take-over=redis", "claim") == {"claim": "taken_over"}
    assert new.run("upload")["changed"]


def test_expiry_keeps_the_last_three_and_the_hourly_and_daily_backups(
    bucket: Bucket, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.syspath_prepend(ROOT / "programs")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    host = Host(bucket, "redis", "expiry", offsite_keep_hourly=2, offsite_keep_daily=2)
    host.create_repository()
    repository = importlib.import_module("sutazai_offsite.restic").Repository(host.settings, "redis/node-1")
    times = ["01 12:00", "02 12:00", "03 11:00", "03 12:00", "03 12:10", "03 12:20"]
    for each in times:
        repository.save(host.backups, [described_file(host, each)], {"backup": each}, f"--time=2026-01-{each}:00")
    repository.expire()
    assert [snapshot.backup for snapshot in repository.snapshots()] == times[1:]


def described_file(host: Host, name: str) -> str:
    (host.backups / name).write_text(name)
    (host.backups / f"{name}.about").write_text("{}")
    return name


def test_the_timer_contacts_the_bucket_only_for_a_new_backup_or_after_15_minutes(bucket: Bucket) -> None:
    host = Host(bucket, "redis", "timer")
    host.create_repository()
    assert host.run("--if-needed", "upload")["backup"] == ""
    backup = described_file(host, "redis-20261124T220000Z.rdb")
    assert host.run("--if-needed", "upload")["backup"] == backup

    host.settings["secret_key"], before = "", host.metrics()
    assert host.run("--if-needed", "upload") == {"changed": False}
    assert host.metrics() == before
    assert "access key" in host.run("upload", fails=True)["problem"]
    record = Path(host.settings["state_directory"], "redis.upload.json")
    record.write_text(json.dumps({**json.loads(record.read_text()), "time": time.time() - 900}))
    assert "access key" in host.run("--if-needed", "upload", fails=True)["problem"]


def test_uploads_continue_after_a_prune_was_killed(bucket: Bucket) -> None:
    host = Host(bucket, "redis", "locked")
    host.create_repository()
    variables = {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET_KEY, "PATH": os.environ["PATH"]}
    options = ["--no-cache", f"--cacert={bucket.directory}/ca.crt", f"--repo=s3:{bucket.url}/locked/redis/node-1"]
    # Like prune, this command takes the exclusive lock. It then waits for a writer to the pipe.
    os.mkfifo(host.root / "pipe")
    command = ["restic", *options, "key", "passwd", f"--new-password-file={host.root}/pipe"]
    with subprocess.Popen(command, env={**variables, "RESTIC_PASSWORD": host.settings["password"]}) as holder:
        try:
            eventually(lambda: any("/locks/" in path for path in bucket.objects("locked")))
        finally:
            holder.kill()
    backup = described_file(host, "redis-20261124T220000Z.rdb")
    assert host.run("upload")["backup"] == backup


def test_each_neo4j_host_downloads_the_newest_backup_of_the_pair(bucket: Bucket) -> None:
    other = Host(bucket, "neo4j", "pair", inventory_hostname="node-2")
    other.create_repository()
    backup = described_file(other, "neo4j-20261124T220000Z.tar")
    other.run("upload")
    assert Host(bucket, "neo4j", "pair").run("fetch")["backup"] == backup


def test_a_server_with_an_unknown_ca_gets_nothing(bucket: Bucket) -> None:
    host = Host(bucket, "redis", "untrusted", offsite_ca_file="")
    assert "certificate" in host.run("claim", fails=True)["problem"]


@pytest.mark.skipif(not consul_server.BINARY, reason="no Consul: set CONSUL_BIN")
def test_a_consul_snapshot_is_restored_into_a_temporary_server(bucket: Bucket, tmp_path: Path) -> None:
    host, token = Host(bucket, "consul", "consul"), "6f0c7d2e-5a51-4d0b-9d7c-0d0a5c1b2e3f"
    (tmp_path / "token").write_text(token)
    with consul_server.running(tmp_path, token) as url:
        request = urllib.request.Request(f"{url}/v1/kv/a", b"1", {"X-Consul-Token": token}, method="PUT")
        eventually(lambda: urllib.request.urlopen(request, timeout=30).read() == b"true")
        take_backup("consul", host.backups, consul_server.BINARY, url, tmp_path / "token")
    host.create_repository()
    host.run("upload")
    assert host.run("drill")["checked"] == "1 keys"


@pytest.mark.skipif(not shutil.which("pgbackrest"), reason="no pgBackRest: install Debian's package")
def test_postgresql_is_recovered_with_its_wal_on_a_new_host(bucket: Bucket) -> None:
    hosts = Hosts(["backup-1"])
    try:
        (repository,) = hosts.repositories
        eventually(lambda: repository.run("stanza-create", check=False).returncode == 0)
        repository.run("--type=full", "backup")
        hosts.sql("CREATE TABLE after_the_backup AS SELECT generate_series(1, 1000)")
        segment = hosts.archived()
        settings = {"offsite_postgresql_stanza": STANZA, "offsite_postgresql_passphrase": "passphrase"}
        host = Host(bucket, "postgresql", "postgresql", repository.directory / "repository", **settings)
        host.create_repository()
        assert host.run("upload")["changed"]
        assert host.run("drill")["checked"].endswith(f"WAL up to {segment}")
        (archive,) = (host.backups / "archive" / STANZA).glob("*-1")
        assert host.versions() == {"postgresql": archive.name.removesuffix("-1")}

        new = Host(bucket, "postgresql", "postgresql", inventory_hostname="node-2", **settings)
        (new.backups / "backup").mkdir()  # of the new, empty cluster
        assert any(Path(new.run("--stage", "fetch")["about"]["staged"]).glob(f"archive/{STANZA}/*/*/{segment}-*"))
        assert not any((new.backups / "backup").iterdir())
        assert (Path(new.run("activate")["replaced"]) / "backup").is_dir()
        assert "no complete download" in new.run("activate", fails=True)["problem"]
        (copy,) = new.backups.glob(f"archive/{STANZA}/*/*/{segment}-*")
        original = host.backups / copy.relative_to(new.backups)
        assert copy.read_bytes() == original.read_bytes()

        # A byte that was wrong before the upload has a valid checksum in the bucket.
        content = bytearray(original.read_bytes())
        content[len(content) // 2] ^= 1
        original.write_bytes(content)
        hosts.sql("DROP TABLE after_the_backup")
        hosts.archived()
        host.run("upload")
        assert segment in host.run("drill", fails=True)["problem"]
    finally:
        hosts.stop()


def test_the_controller_is_restored_with_the_vault_password_alone(bucket: Bucket, tmp_path: Path) -> None:
    def play(name: str, *arguments: str, password: str = VAULT_PASSWORD) -> subprocess.CompletedProcess:
        (tmp_path / "password").write_text(password)
        options = (f"--vault-password-file={tmp_path / 'password'}", *arguments)
        keys = {"AWS_ACCESS_KEY_ID": KEY_ID, "AWS_SECRET_ACCESS_KEY": SECRET_KEY}
        return run_ansible("ansible-playbook", str(ROOT / f"playbooks/{name}.yml"), *options, **keys)

    inventory, state = tmp_path / "inventory", tmp_path / "state"
    (state / "pki").mkdir(parents=True)
    (state / "pki/ca.key").write_text("the key")
    inventory.mkdir()
    variables = {**bucket.variables("controller"), "platform_state_directory": str(state)}
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ansible_become": False}
    (inventory / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": {"a": local}, "vars": variables}}))
    uploaded = play("parts/offsite/controller", f"-i{inventory}")
    assert uploaded.returncode == 0, uploaded.stdout + uploaded.stderr
    bucket.hasten("controller/controller", VAULT_PASSWORD)
    drilled = play("restore_drill", f"-i{inventory}")
    assert drilled.returncode == 0 and "RPO 0 s" in drilled.stdout, drilled.stdout + drilled.stderr

    shutil.rmtree(state)
    before = bucket.objects("controller")
    assert "another state directory" in play("parts/offsite/controller", f"-i{inventory}").stdout
    assert bucket.objects("controller") == before

    given = {name: variables[name] for name in ("platform_backup_bucket", "offsite_ca_file")}
    options = ("-e", json.dumps({**given, "restore_directory": str(tmp_path / "new")}))
    as_a_host = play("restore_inventory", *options, password=variables["offsite_password"])
    assert as_a_host.returncode and "wrong password" in as_a_host.stdout
    restored = play("restore_inventory", *options)
    assert restored.returncode == 0, restored.stdout + restored.stderr
    assert (tmp_path / "new/state/pki/ca.key").read_text() == "the key"
    assert (tmp_path / "new/inventory/hosts.yml").read_text() == (inventory / "hosts.yml").read_text()
    assert VAULT_PASSWORD not in uploaded.stdout + restored.stdout

    # With the state inside the inventory, a copy at another path owns the repository, and has nothing new to upload.
    (tmp_path / "new/state").rename(inventory / ".state")
    variables["platform_state_directory"] = "{{ lookup('sutazai.platform.state_directory') }}"
    (inventory / "hosts.yml").write_text(yaml.safe_dump({"all": {"hosts": {"a": local}, "vars": variables}}))
    assert "changed=1" in play("parts/offsite/controller", f"-i{inventory}").stdout
    play("restore_inventory", "-e", json.dumps({**given, "restore_directory": str(tmp_path / "second")}))
    again = play("parts/offsite/controller", f"-i{tmp_path}/second/inventory")
    assert again.returncode == 0 and "changed=0" in again.stdout, again.stdout + again.stderr


def test_a_copied_inventory_or_a_wrong_clock_cannot_replace_the_controllers_backup(
    bucket: Bucket, tmp_path: Path
) -> None:
    def upload(name: str, hosts: str, **more: object) -> dict:
        return controller.upload({**settings, "platform_name": name, "guard": {"id": hosts, "keys": {"a1": 2}}, **more})

    (inventory := tmp_path / "inventory").mkdir()
    (inventory / "all.yml").write_text("platform_name: prod\n")
    settings = Host(bucket, "redis", "copied").settings | {"take_over": [], "previous_name": "", "paths": []}
    settings |= {"state_directory": str(tmp_path / "state"), "inventories": [str(inventory)]}
    (tmp_path / "state").mkdir()
    repository = Repository(settings, "controller")
    repository.claim(tmp_path / "state" / controller.MARKER, False)
    bucket.hasten("copied/controller", settings["password"])
    old_tags = {"backup": "of the release 0.3.0", "content": "", "data_time": 0}
    repository.save(tmp_path, ["inventory"], old_tags, "--time=2099-01-01 00:00:00")
    for _newest in ("without a name", "with a name"):
        with pytest.raises(Problem, match="belongs to the platform prod"):
            upload("staging", "new", take_over=["controller"])
        upload("prod", "first")
    with pytest.raises(Problem, match="belongs to other hosts"):
        upload("prod", "new")
    fetched = controller.fetch({**settings, "platform_name": "prod"}, tmp_path / "rebuilt", only_state=True)
    assert fetched["state"] == {"id": "first", "keys": {"a1": 2}} and fetched["backup"].startswith("controller-")
    assert upload("renamed", "new", take_over=["controller"], previous_name="prod")["changed"]
