"""The collection as its users have it: built, installed into an empty folder, called by its name from a project without the checkout's settings.

SUTAZAI_TEST_ANSIBLE is the folder with another Ansible's programs, such as the newest one's; by default it is that of the tests.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
from ansible_collections.sutazai.platform.plugins.module_utils.builds import runtime

from tests.quality.project import CHECKOUT, tracked
from tests.unit.roles.rendering import Role

PROGRAMS = Path(os.environ.get("SUTAZAI_TEST_ANSIBLE") or Path(sys.executable).parent)
# What people keep in a checkout that they use.
PRIVATE = (
    "inventories/production/group_vars/all/vault.yml",
    "inventories/berlin/hosts.yml",
    "group_vars/all.yml",
    "playbooks/group_vars/all/vault.yml",
    "vault-password.txt",
    "hosts.ini",
    "tls/host.key",
    ".vault-password",
)


def ansible(folder: Path, program: str, *arguments: str, ended: int = 0) -> subprocess.CompletedProcess:
    """Without any setting of this machine or of the checkout."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    environment |= {
        "HOME": str(folder),
        "ANSIBLE_NOCOLOR": "1",
        "ANSIBLE_COLLECTIONS_PATH": str(folder / "collections"),
    }
    done = subprocess.run(
        [str(PROGRAMS / program), *arguments],
        cwd=folder,
        env=environment,
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )
    assert done.returncode == ended, done.stdout + done.stderr
    return done


@pytest.fixture(scope="module")
def archive(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Built from a checkout in use."""
    checkout = tmp_path_factory.mktemp("checkout")
    for name in tracked():
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(CHECKOUT / name, checkout / name)
    for name in PRIVATE:
        (checkout / name).parent.mkdir(parents=True, exist_ok=True)
        (checkout / name).write_text("private\n")
    ansible(checkout, "ansible-galaxy", "collection", "build")
    (built,) = checkout.glob("*.tar.gz")
    return built


@pytest.fixture(scope="module")
def project(archive: Path, tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("project")
    ansible(
        folder, "ansible-galaxy", "collection", "install", "--no-deps", "--offline", "-p", "collections", str(archive)
    )
    return folder


def test_it_is_packed_without_secrets_and_without_what_only_a_checkout_needs(archive):
    with tarfile.open(archive) as content:
        names = [member.name for member in content if member.isfile()]
        private = [name for name in names if content.extractfile(name).read() == b"private\n"]
    assert private == []
    assert {name.split("/")[0] for name in names if "/" in name} == {
        *("changelogs", "docs", "examples", "meta", "playbooks", "plugins", "programs", "roles", "runtime"),
    }
    inputs = {*runtime.sources(), *(runtime.requirements(debian).name for debian in runtime.PYTHONS)}
    assert {name.removeprefix("runtime/") for name in names if name.startswith("runtime/")} == inputs


def test_roles_find_their_programs(project):
    roles = project / "collections/ansible_collections/sutazai/platform/roles"
    for role, variable in (("neo4j", "__neo4j_standby_modules"), ("offsite", "__offsite_program_files")):
        found = {Path(file["path"]).name for file in Role(role, {}, role_path=str(roles / role)).value(variable)}
        assert found == {"__main__.py", *(path.name for path in CHECKOUT.glob(f"programs/*{role}*/**/*.py"))}


def test_an_inventory_is_made_and_checked_from_there(project):
    (project / "password").write_text("of-the-vault\n")
    secret = ("--vault-password-file", "password")
    ansible(project, "ansible-playbook", "sutazai.platform.new_inventory", "-e", "new_inventory=production", *secret)
    vault = project / "production/group_vars/all/vault.yml"
    assert vault.read_text().startswith("$ANSIBLE_VAULT;")
    assert vault.stat().st_mode & 0o777 == 0o600
    for name in ("request_path.yml", "observability.yml"):  # what they need only their owner knows
        (project / "production" / name).unlink()
    before = sorted((project / "collections").rglob("*.yml"))
    done = ansible(
        project, "ansible-playbook", "sutazai.platform.preflight", "--tags", "inventory", "-i", "production", *secret
    )
    assert "failed=0" in done.stdout
    assert "does not support Ansible version" not in done.stderr
    assert sorted((project / "collections").rglob("*.yml")) == before


BROKEN = {
    "a group that is written twice": "redis:\n  hosts: {redis-1: }\nredis:\n  hosts: {redis-2: }\n",
    "a file that isn't YAML": "all:\n  children\n    backup:\n",
}


@pytest.mark.parametrize("text", [*BROKEN.values(), ""], ids=[*BROKEN, "a sound one"])
def test_no_playbook_goes_on_with_half_an_inventory_where_the_page_s_settings_are(tmp_path, text):
    """Not only site.yml, which begins with preflight."""
    (settings,) = re.findall(r"```ini\n(.*?)```", (CHECKOUT / "docs/start/install.md").read_text(), re.DOTALL)
    (tmp_path / "ansible.cfg").write_text(settings)
    (tmp_path / "inventory").mkdir()
    (tmp_path / "inventory/hosts.yml").write_text("clients:\n  hosts: {client-1: }\n")
    if text:
        (tmp_path / "inventory/more.yml").write_text(text)
    done = ansible(tmp_path, "ansible-inventory", "-i", "inventory", "--graph", ended=1 if text else 0)
    assert not text or f"Completely failed to parse inventory source {tmp_path}/inventory/more.yml" in done.stderr


def test_no_playbook_writes_beside_itself():
    """The next version replaces what is there."""
    names = [name for name in tracked() if name.startswith(("playbooks/", "roles/")) and name.endswith(".yml")]
    lines = [
        line.strip() for name in names for line in (CHECKOUT / name).read_text().splitlines() if "playbook_dir" in line
    ]
    assert lines == [  # these are only read
        "playbook: \"{{ bundle_playbook | default(playbook_dir ~ '/site.yml') }}\"",
        "__components: \"{{ (lookup('ansible.builtin.file', playbook_dir ~ '/../../../meta/components.yml') | from_yaml).components }}\"",
        '__rule_directory: "{{ playbook_dir }}/../roles/prometheus/files/rules"',
    ]


def test_playbooks_are_found_by_name(project):
    """Also those beside which the checkout has a folder of the same name."""
    names = [f"sutazai.platform.{name}" for name in ("site", "backup", "restore")]
    done = ansible(project, "ansible-playbook", "--syntax-check", *names)
    assert [line.rpartition("/")[2] for line in done.stdout.splitlines() if line.startswith("playbook: ")] == [
        "site.yml",
        "backup.yml",
        "restore.yml",
    ]
