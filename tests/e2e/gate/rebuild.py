"""Runs the restore drill, destroys all hosts and the controller's files, and rebuilds the platform from the bucket."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import yaml

from lab import bucket
from tests.e2e.conftest import CHECKOUT
from tests.e2e.gate.life import DIRECTORY, QUEUES
from tests.e2e.ledger import eventually
from tests.e2e.small_lab import HOSTS, LAB, docker, leader, make_hosts, on_host, play, wait_until_healthy

LOST = DIRECTORY / "lost"
DATABASE = ("rows", "passages", "app rows")


def test_the_drill_restores_every_store(ledger):
    on_host(HOSTS[0], "rabbitmqctl add_vhost rebuilt")
    ledger.notes["saved"], report = ledger.check(), DIRECTORY / "drill.json"
    with ledger.serving():
        play("backup")
        play("restore_drill", f"-edrill_report_file={report}")
    stores = {row["store"] for row in json.loads(report.read_text())}
    assert stores >= {"consul", "rabbitmq", "redis", "postgresql", "applications", "controller"}


def test_everything_is_destroyed_after_the_wal_has_reached_the_bucket(ledger, platform):
    archived = ledger.check()
    switch = "cd / && runuser -u postgres -- psql -XAtc 'SELECT pg_walfile_name(pg_switch_wal())'"
    segment = on_host(leader("PostgreSQL"), switch).strip()
    for node in platform.group("backup"):
        eventually(lambda node=node: node.run(f"find /var/lib/pgbackrest/archive -name '{segment}-*.zst'"), segment)
        node.run("sutazai-offsite upload postgresql")
    ledger.stop()
    docker("rm --force --volumes", *HOSTS)
    ledger.forget(archived, *DATABASE)
    ledger.forget(ledger.notes["saved"], *(name for name in ledger.stores if name not in DATABASE))
    ledger.forget(0, *QUEUES)


def test_the_controllers_files_return_from_the_bucket():
    if (LAB.inventory / "hosts.yml").exists():
        shutil.rmtree(LOST, ignore_errors=True)
        LOST.mkdir(mode=0o700)
        for name in ("inventory", "files"):
            shutil.move(LAB.project / name, LOST)
    shutil.rmtree(LOST / "new", ignore_errors=True)
    known = yaml.safe_load((LOST / bucket.variables_file(LAB).relative_to(LAB.project)).read_text())
    (LOST / "password").write_text(known["offsite_controller_password"])
    options = {name: known[name] for name in ("platform_backup_bucket", "offsite_ca_file")}
    command = [Path(sys.executable).with_name("ansible-playbook"), "playbooks/restore_inventory.yml"]
    command += [
        f"--vault-password-file={LOST}/password",
        "-e",
        json.dumps({**options, "restore_directory": f"{LOST}/new"}),
    ]
    login = {"AWS_ACCESS_KEY_ID": known["offsite_access_key_id"], "AWS_SECRET_ACCESS_KEY": known["offsite_secret_key"]}
    subprocess.run(command, cwd=CHECKOUT, env=os.environ | login, check=True, stdin=subprocess.DEVNULL)
    for name in ("inventory", "files"):
        shutil.move(LOST / "new" / name, LAB.project)


def test_the_rebuild_keeps_the_ca_and_the_brokers_definitions():
    make_hosts()
    play("rebuild")
    assert (LAB.state / "pki/ca.crt").read_bytes() == (LOST / "inventory/.state/pki/ca.crt").read_bytes()
    assert "rebuilt" in on_host(HOSTS[0], "rabbitmqctl list_vhosts")


def test_status_finds_no_problem(ledger):
    wait_until_healthy()
