"""Reads the variables from which the applications' plan is built."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.applications.plan import DEFAULT_SUBNET, Platform


def native(value: Any) -> Any:
    """Plain Python values, with vaulted strings decrypted."""
    if isinstance(value, Mapping):
        return {native(key): native(each) for key, each in value.items()}
    if isinstance(value, (list, tuple)):
        return [native(each) for each in value]
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, (int, float)):
        return int(value) if isinstance(value, int) else float(value)
    return "".join(str(value))  # joining drops Ansible's tags


def inventory_directory(variables: Mapping[str, Any]) -> Path:
    """The directory of the first inventory source, which is the same for all hosts."""
    for source in variables.get("ansible_inventory_sources") or []:
        if os.path.exists(source):
            return Path(os.path.abspath(source if os.path.isdir(source) else os.path.dirname(source)))
    return Path(variables.get("playbook_dir") or os.getcwd())


def platform(variables: Mapping[str, Any], state_directory: Any, subnet: Any, key: str) -> Platform:
    return Platform(
        inventory_directory=inventory_directory(variables),
        state_directory=Path(str(state_directory)).expanduser() if state_directory else None,
        subnet=str(subnet or DEFAULT_SUBNET),
        key=key,
        groups={str(name): bool(hosts) for name, hosts in variables.get("groups", {}).items()},
    )
