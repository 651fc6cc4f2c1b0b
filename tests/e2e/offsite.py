"""The drill, a flipped byte and a rebuild, on the three-host lab with LAB_BUCKET=1. It runs only when it is named: pytest -sx tests/e2e/offsite.py

test_rebuild destroys all hosts, the inventory and the state directory. It keeps the controller's old files in .lab/small/lost.
If rebuild.yml fails, resume as docs/incidents/recovery.md describes, and then run this file with -k earlier_data.
"""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
import time
import uuid
from pathlib import Path

import psycopg
import pytest
import yaml

from lab import bucket, nodes
from lab.console import Console
from tests.e2e.conftest import CHECKOUT, Node, Platform
from tests.e2e.ledger import PROMPT, eventually
from tests.e2e.restore import REDIS
from tests.e2e.under_load import LAB, application_data, clients, play

LOST = LAB.project / "lost"
CONSUL_KV = 'CONSUL_HTTP_TOKEN="$(cat)" consul kv'
FILER = f"http://127.0.0.1:{bucket.PORTS[2]}/buckets/backups/lab"
#: Runs in the bucket's container, and flips one bit in the newest pack of a repository. A second run flips the bit back.
FLIP = """
import json, sys, urllib.request as web
def read(url, accept="*/*"):
    return web.urlopen(web.Request(url, headers={"Accept": accept})).read()
def entries(url):
    return json.loads(read(url + "/?limit=1000", "application/json"))["Entries"] or []
server, url = sys.argv[1].partition("/buckets")[0], sys.argv[1]
if url.endswith("/data"):
    packs = [pack for folder in entries(url) for pack in entries(server + folder["FullPath"])]
    url = server + max(packs, key=lambda pack: pack["Mtime"])["FullPath"]
content = bytearray(read(url))
content[20] ^= 1
web.urlopen(web.Request(url, content, {"Content-Type": "application/octet-stream"}, method="PUT"))
print(url)
"""


def flip(url: str) -> str:
    command = ["docker", "exec", LAB.container(bucket.HOST), "python3", "-c", FLIP, url]
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def failed_drills(platform: Platform) -> list[str]:
    """The backups that the firing alerts name."""
    node = platform.group("monitoring")[0]
    url = f"https://{node.address}:9090/api/v1/alerts"
    login = node.login("operator", platform.secret("prometheus_password"))
    alerts = json.loads(node.run(f"curl -sSf -K - --cacert /etc/sutazai/pki/ca.crt {url}", login))["data"]["alerts"]
    return [alert["labels"]["backup"] for alert in alerts if alert["labels"]["alertname"] == "RestoreDrillFailed"]


def run_unit(node: Node, name: str) -> str:
    """Starts a unit as its timer does, and returns its result."""
    unit = f"sutazai-offsite-{name}.service"
    node.run(f"systemctl start --no-block {unit}")
    eventually(lambda: not node.run(f"systemctl list-jobs --no-legend {unit}").count(unit), f"the end of {unit}", 900)
    print(node.run(f"journalctl --unit={unit} --lines=6 --output=cat"))
    return node.run(f"systemctl show --value --property=Result {unit}").strip()


def test_drill(platform: Platform) -> None:
    report = LAB.project / "drill.json"
    play("backup.yml")
    play("restore_drill.yml", "-e", f"drill_report_file={report}")
    rows = json.loads(report.read_text())
    for row in rows:
        print(*(row[key] for key in ("store", "host", "backup", "rpo_seconds", "rto_seconds", "checked")))
    assert {row["store"] for row in rows} >= {"consul", "rabbitmq", "redis", "postgresql", "controller"}


def test_flipped_byte(platform: Platform) -> None:
    node = platform.group("backup")[0]
    node.run("systemctl start redis-backup.service")
    assert run_unit(node, "upload") == "success"
    backup = json.loads(node.run("cat /var/lib/sutazai-offsite/redis.upload.json"))["backup"]
    pack = flip(f"{FILER}/redis/{node.name}/data")
    try:
        assert run_unit(node, "drill") == "exit-code"
        eventually(lambda: backup in failed_drills(platform), "the alert RestoreDrillFailed")
        assert failed_drills(platform) == [backup]
    finally:
        flip(pack)
    node.run("sutazai-offsite drill redis && systemctl reset-failed sutazai-offsite-drill.service")


def on_master(platform: Platform, command: str) -> str:
    (master,) = [node for node in platform.group("redis") if "role:master" in node.run(f"{REDIS} info replication")]
    return master.run(f"{REDIS} {command}").strip()


def test_rebuild(platform: Platform, monkeypatch: pytest.MonkeyPatch) -> None:
    proof, ledger, first = f"proof-{uuid.uuid4().hex[:8]}", clients(120), platform.group("consul_servers")[0]
    first.run(f"{CONSUL_KV} put {proof} 1", platform.secret("platform_consul_management_token"))
    first.run(f"rabbitmqctl --quiet add_vhost {proof}")
    on_master(platform, f"set {proof} 1")
    application_data(platform, f"saved{proof}")
    play("backup.yml")
    # These rows are only in the WAL.
    application_data(platform, proof)
    with psycopg.connect(**ledger.database, target_session_attrs="read-write", autocommit=True) as connection:
        connection.execute(f'CREATE TABLE "{proof}" AS SELECT generate_series(1, 1000)')
    switch = "runuser -u postgres -- psql -XAtc 'SELECT pg_walfile_name(pg_switch_wal()) WHERE NOT pg_is_in_recovery()'"
    segment = "".join(node.run(f"cd / && {switch}").strip() for node in platform.group("postgresql"))
    for node in platform.group("backup"):
        eventually(lambda node=node: node.run(f"find /var/lib/pgbackrest/archive -name '{segment}-*.zst'"), segment)
        node.run("sutazai-offsite upload postgresql")

    known = yaml.safe_load(bucket.variables_file(LAB).read_text())
    nodes.remove(Console(LAB.directory, "offsite", 1), LAB, list(platform.nodes))
    shutil.rmtree(LOST, ignore_errors=True)
    LOST.mkdir(mode=0o700)
    (LOST / "proof").write_text(proof)
    shutil.copy(LAB.state / "pki/ca.crt", LOST)
    for path in (LAB.inventory, *LAB.project.glob("state"), *LAB.project.glob("files")):
        shutil.move(path, LOST)

    began = time.monotonic()
    monkeypatch.setenv("AWS_ACCESS_KEY_ID", known["offsite_access_key_id"])
    monkeypatch.setenv("AWS_SECRET_ACCESS_KEY", known["offsite_secret_key"])
    (LOST / "password").write_text(known["offsite_controller_password"])
    options = {name: known[name] for name in ("platform_backup_bucket", "offsite_ca_file")}
    command = [Path(sys.executable).with_name("ansible-playbook"), "playbooks/restore_inventory.yml"]
    command += [
        f"--vault-password-file={LOST}/password",
        "-e",
        json.dumps({**options, "restore_directory": f"{LOST}/new"}),
    ]
    subprocess.run(command, cwd=CHECKOUT, check=True, stdin=subprocess.DEVNULL)
    for path in (LOST / "new/inventory", *LOST.glob("new/files")):
        shutil.move(path, LAB.project)
    monkeypatch.setenv("SIZE", "small")
    subprocess.run([sys.executable, "-m", "lab", "hosts"], cwd=CHECKOUT, check=True)
    shutil.rmtree(CHECKOUT / ".cache/facts", ignore_errors=True)
    play("rebuild.yml")
    print(f"The rebuild took {time.monotonic() - began:.0f} s.")


def test_the_rebuild_restored_the_earlier_data(platform: Platform) -> None:
    assert LOST.exists(), "Run test_rebuild first."
    ledger, first = clients(120), platform.group("consul_servers")[0]
    proof = (LOST / "proof").read_text()
    assert (LAB.state / "pki/ca.crt").read_bytes() == (LOST / "ca.crt").read_bytes()
    assert first.run(f"{CONSUL_KV} get {proof}", platform.secret("platform_consul_management_token")).strip() == "1"
    assert proof in first.run("rabbitmqctl --quiet list_vhosts")
    assert on_master(platform, f"get {proof}") == "1"
    with psycopg.connect(**ledger.database, target_session_attrs="read-write") as connection:
        assert connection.execute(f'SELECT count(*) FROM "{proof}"').fetchone() == (1000,)
    task = {"tenant_id": 1, "agent_id": proof, "prompt": PROMPT}
    status, body = ledger.edge.request("POST", "/v1/tasks", task)  # with the API key from before the loss
    assert status in (200, 202), body
    for store, seen in application_data(platform, "later").items():
        assert (proof if store.endswith("/psycopg_client") else f"saved{proof}") in seen, store
