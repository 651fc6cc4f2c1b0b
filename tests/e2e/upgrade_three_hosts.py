"""Installs the release b4c154f0 on three hosts with applications and a bucket, and upgrades it to HEAD under load.

It runs only when it is named: pytest -s tests/e2e/upgrade_three_hosts.py. No other lab may be up. KEEP=1 keeps the upgraded lab.
"""

from __future__ import annotations

import os
import subprocess

from tests.e2e.conftest import CHECKOUT

RELEASE = "b4c154f0"


def test_an_upgrade_of_three_hosts(tmp_path):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {"SIZE": "small", "LAB_APPLICATIONS": "1", "LAB_BUCKET": "1"}

    def run(*command):
        subprocess.run(command, cwd=tmp_path, env=environment, check=True)

    run("git", "clone", "--quiet", CHECKOUT, ".")
    run("git", "checkout", "--quiet", RELEASE)
    try:
        run("make", "lab")
        run("git", "checkout", "--quiet", "-")
        run("make", "lab-hosts")  # installs the new collection on the controller
        run(".venv/bin/python", "-m", "pytest", "-sx", "tests/e2e/upgraded.py", "--inventory=.lab/small/inventory")
    finally:
        if os.environ.get("KEEP", "") in ("", "0"):
            run("make", "lab-down")
