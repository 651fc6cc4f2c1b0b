"""The company's four Compose files pass preflight after one paste. This test needs no lab.

Set SUTAZAI_COMPANY_CHECKOUT to a checkout of sutazai/sutazaiapp at 00608c68e, and run pytest with -s to see the figures.
"""

from __future__ import annotations

import json
import os
import re
import secrets
from pathlib import Path

import pytest
import yaml

from tests.integration.test_preflight_playbook import play

CHECKOUT = os.environ.get("SUTAZAI_COMPANY_CHECKOUT", "")
FILES = [f"docker-compose{part}.yml" for part in ("", ".phase1-critical", ".phase2-specialized", ".phase3-auxiliary")]
SAVE_PLAN = """
- hosts: localhost
  gather_facts: false
  tasks:
    - ansible.builtin.copy:
        content: "{{ query('sutazai.platform.applications') | to_json }}"
        dest: "{{ playbook_dir }}/plan.json"
"""


@pytest.mark.skipif(not CHECKOUT, reason="SUTAZAI_COMPANY_CHECKOUT is not set")
def test_the_companys_files_pass_after_one_paste(tmp_path):
    inventory = tmp_path / "prod"
    options = f"new_inventory={inventory} new_inventory_hosts=a=192.0.2.1,b=192.0.2.2,c=192.0.2.3"
    created = play(Path("localhost,"), "-e", options, playbook="playbooks/new_inventory.yml")
    assert created.returncode == 0, created.stdout
    groups = {name: {"hosts": dict.fromkeys("abc")} for name in ("volumes", "application_redis")}
    (inventory / "stores.yml").write_text(yaml.safe_dump(groups))
    (tmp_path / "files").symlink_to(Path(CHECKOUT).resolve())
    settings = inventory / "group_vars/all/applications.yml"
    entry = "applications:\n  - name: sutazai\n    compose_file:\n" + "".join(
        f"      - files/{name}\n" for name in FILES
    )
    settings.write_text(entry)

    first = play(inventory, "--tags", "inventory")
    block = re.search(r"aligned with its name:\n\n((?:    .*\n)+)", first.stdout)
    assert first.returncode == 2 and block, first.stdout
    settings.write_text(entry + block[1])
    names = ["platform_applications_key", *re.findall(r"vault_\w+", block[1])]
    settings.with_name("secrets.yml").write_text(yaml.safe_dump({name: secrets.token_hex(16) for name in names}))
    second = play(inventory, "--tags", "inventory")
    assert second.returncode == 0, second.stdout

    (tmp_path / "plan.yml").write_text(SAVE_PLAN)
    saved = play(inventory, playbook=str(tmp_path / "plan.yml"))
    assert saved.returncode == 0, saved.stdout
    (plan,) = json.loads((tmp_path / "plan.json").read_text())
    agents = {name for file in FILES[1:] for name in yaml.safe_load(Path(CHECKOUT, file).read_text())["services"]}
    movable = {each["name"] for each in plan["services"] if not each["pinned_volumes"]}
    lines = [line for line in settings.read_text().splitlines() if "vault_" not in line]
    print(settings.read_text(), second.stdout)
    print(f"{len(lines)} lines, {sum(map(len, lines))} characters, at most {max(map(len, lines))} in a line")
    print(f"{len(movable)} of {len(plan['services'])} services are not pinned")
    assert len(agents) == 69 and agents <= movable
    assert len(plan["stores"]["postgresql"]["databases"]) == 4
    assert len(lines) <= 30 and max(map(len, lines)) <= 120
