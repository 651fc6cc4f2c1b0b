"""Runs that must be refused: a second one at once, an old commit, an edit that leaves data behind, and a copied inventory."""

import re
import secrets
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
import yaml

from tests.e2e.gate.application import SETTINGS
from tests.e2e.gate.life import BUNDLE
from tests.e2e.ledger import Edge
from tests.e2e.small_lab import HOSTS, LAB, address_of, changes, edited, play, refused
from tests.tools.e2e import captured


def git(*arguments):
    command = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *arguments]
    subprocess.run(command, cwd=LAB.project, check=True, capture_output=True)


def replace_key() -> tuple[str, str]:
    with edited(SETTINGS) as settings:
        old, settings["gate_partner_key"] = settings["gate_partner_key"], secrets.token_hex(32)
    return old, settings["gate_partner_key"]


def status(host, key) -> int:
    return Edge(address_of(host), str(BUNDLE), key, 3).request("GET", "/v1/models")[0]


def statuses(hosts, key) -> set[int]:
    return {status(host, key) for host in hosts for _gateway in HOSTS}


@pytest.fixture
def repository(forget_revision):
    git("init")
    git("add", "--force", "inventory")
    git("commit", "-m", "Add the inventory")
    yield
    shutil.rmtree(LAB.project / ".git")


def test_a_second_run_and_an_old_commit_are_refused(ledger, repository):
    leaked, _new = replace_key()
    git("commit", "--all", "-m", "Revoke a key")
    with ledger.serving(), ThreadPoolExecutor() as pool:
        first, second = sorted(pool.map(captured, ["gateway.yml"] * 2), key=lambda result: result.returncode)
    output = " ".join(second.stdout.split())
    assert (first.returncode, second.returncode, changes(output)) == (0, 2, 0), first.stdout[-3000:]
    assert re.search(r"is locked: \S+@\S+ has been running", output)
    git("checkout", "HEAD^")
    try:
        rollback = "-e" + refused("gateway", r"This inventory is older .* (platform_rollback=[\w-]+)")
        consent = "-e" + refused("gateway", r"restore revoked keys: .* (platform_restore_keys=[\w-]+)", rollback)
        assert statuses(HOSTS, leaked) == {401}
        play("gateway", rollback, consent)
        assert statuses(HOSTS, leaked) == {200}
    finally:
        git("checkout", "--force", "-")
    replace_key()  # the rollback has revoked the newer key
    play("gateway")
    assert statuses(HOSTS, leaked) == {401}


def test_an_image_from_a_mirror_keeps_its_database(ledger):
    with edited(SETTINGS) as settings:
        settings["applications"][0].pop("stores", None)
        settings["applications"][0]["services"]["postgres"]["image"] = "registry.example.com/library/postgres:16"
    remedy = refused("site", r"shop/postgresql: to keep using it, set `?(stores: \{.*?\})")
    with edited(SETTINGS) as settings:
        settings["applications"][0] |= yaml.safe_load(remedy)
    with ledger.serving():
        play("applications")


@pytest.mark.parametrize("playbook", ["site", "uninstall"])
def test_a_copied_inventory_changes_no_host(playbook):
    options = ("-eplatform_name=staging", "-euninstall_confirm=staging", "-euninstall_delete_data=true")
    refused(playbook, "these hosts belong to the platform lab: node-1, node-2, node-3", *options)
