"""Releases, rolls back and restores the application."""

import json
import re
import uuid

from tests.e2e.gate.life import API, APPLICATION
from tests.e2e.ledger import eventually
from tests.e2e.small_lab import LAB, changes, edited, on_host, play

SHOP = "-eapplication=shop"
SETTINGS, CODE = LAB.group_vars / "applications.yml", LAB.project / "files/applications/api/api.py"


def new_release() -> str:
    """Changes a variable, and a mounted file, which a host that is down cannot receive."""
    release = f"r{uuid.uuid4().hex}"
    CODE.write_text(re.sub(r"\A(# r\w+\n)?", f"# {release}\n", CODE.read_text()))
    with edited(SETTINGS) as settings:
        settings["gate_release"] = release
    return release


def served(edge) -> set[object]:
    responses = [edge.request("GET", API) for _replica in range(8)]
    return {json.loads(body)["RELEASE"] if status == 200 else status for status, body in responses}


def test_a_release_and_its_rollback_fail_no_request(ledger):
    old, files = served(ledger.edge), {path: path.read_text() for path in (SETTINGS, CODE)}
    try:
        with ledger.serving():
            release = new_release()
            play("application_release", SHOP)
            assert served(ledger.edge) == {release}
            play("application_rollback", SHOP)
            assert served(ledger.edge) == old
    finally:
        for path, text in files.items():
            path.write_text(text)


def test_a_failed_release_is_rolled_back_and_fails_no_request(ledger):
    old, first = served(ledger.edge), len(ledger.releases)
    with ledger.serving():
        assert "This release cannot start." in play("application_release", SHOP, "-egate_release=broken", fails=True)
    assert set(ledger.releases[first:]) == old


def test_check_mode_reports_a_change_without_secrets_and_does_not_make_it():
    output = play("applications", "--check", "--diff", "--tags=application_services", "-egate_release=preview")
    assert changes(output) > 0 and "example-only" not in output
    service = on_host("node-1", "docker service inspect shop_api")
    assert "RELEASE=" in service and "preview" not in service


def test_one_command_prints_the_logs_of_a_service(ledger):
    ledger.edge.request("GET", API + (text := uuid.uuid4().hex))
    assert text in play("application_logs", SHOP, "-eservice=api")


def test_the_application_returns_to_its_backup_while_the_platform_serves(ledger):
    stores, saved = ("app rows", "app keys", "app files"), ledger.check()
    with ledger.serving():
        play("backup", SHOP, "-ebackup_component=applications")
    before = len(ledger.failed)
    with ledger.paused(*APPLICATION):
        later = ledger.newest(*stores)
        ledger.forget(saved, *stores)
        play("restore", SHOP, "-erestore_component=applications", "-erestore_replace_data=true")
        eventually(lambda: all(isinstance(each, str) for each in served(ledger.edge)), "the application's route")
        assert ledger.holders(later) == []
    assert ledger.failed[before:] == []
