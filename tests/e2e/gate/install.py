"""Installs the last release on three new hosts, with one application and a bucket."""

import secrets
import shutil
from pathlib import Path

from tests.e2e.gate.life import DIRECTORY
from tests.e2e.small_lab import LAB, edited, make_hosts, play
from tests.tools.gate import RELEASE


def test_new_hosts_get_an_inventory():
    make_hosts(LAB_COMMIT=RELEASE, LAB_APPLICATIONS="1", LAB_BUCKET="1")
    DIRECTORY.mkdir(exist_ok=True)
    shutil.copy(Path(__file__).with_name("settings.yml"), LAB.group_vars / "applications.yml")
    with edited(LAB.group_vars / "applications.yml") as settings:
        settings["gate_partner_key"] = secrets.token_hex(32)
    with edited(LAB.inventory / "group_vars/gateways.yml") as settings:
        settings["gateway_routes"]["consumers"].append({"name": "partner", "keys": ["{{ gate_partner_key }}"]})


def test_the_last_release_installs():
    play("site")
