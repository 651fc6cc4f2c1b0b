"""The `export` lines of `make lab-env`, which set up a shell for ansible-playbook and curl."""

from __future__ import annotations

import shlex
import sys
from pathlib import Path

from lab import converge, installed, inventory
from lab.errors import LabError
from lab.settings import Settings

FULL_VIP_INDEX = 60  # platform_vip in inventories/lab/group_vars/all/main.yml


def platform_url(settings: Settings) -> str:
    """Empty if the lab has no load balancer."""
    balancers = [host for host in inventory.load(*settings.host_files) if "load_balancers" in host.groups]
    if not balancers:
        return ""
    index = {"small": installed.VIP_INDEX, "full": FULL_VIP_INDEX}.get(settings.size, balancers[0].index)
    return f"https://{settings.address(index)}"


def exports(settings: Settings) -> list[str]:
    """Every size sets the same variables, so that no value of a previous lab stays in the shell."""
    if not (settings.made_inventory.exists() and settings.generated_file.exists()):
        raise LabError("There is no lab.", "Create the lab with `make lab`.")
    ansible = converge.plain_environment(settings)
    if not settings.installed:
        ansible["ANSIBLE_CONFIG"] = str(settings.checkout / "ansible.cfg")
        ansible["ANSIBLE_COLLECTIONS_PATH"] = str(settings.checkout / ".ansible" / "collections")
    values = {
        "ANSIBLE_INVENTORY": str(settings.made_inventory),
        **{name: ansible[name] for name in ("ANSIBLE_CONFIG", "ANSIBLE_COLLECTIONS_PATH", "ANSIBLE_TIMEOUT")},
        "PLATFORM_URL": platform_url(settings),
        "PLATFORM_CA": str(settings.state / "pki" / "ca.crt"),
    }
    # The shell reads the key, so that the key is never printed.
    key = f"$(cat {shlex.quote(str(settings.api_key_file))})" if values["PLATFORM_URL"] else ""
    return [
        f'export PATH={shlex.quote(str(Path(sys.executable).parent))}:"$PATH"',
        *(f"export {name}={shlex.quote(value)}" for name, value in values.items()),
        f'export API_KEY="{key}"',
    ]
