"""Builds the applications' plan from Ansible's variables, once in each run."""

from __future__ import annotations

import dataclasses
import fcntl
import hashlib
import json
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible import constants
from ansible_collections.sutazai.platform.plugins.module_utils.applications.plan import DEFAULT_SUBNET, Platform, build
from ansible_collections.sutazai.platform.plugins.module_utils.applications.settings import SLOTS
from ansible_collections.sutazai.platform.plugins.module_utils.applications.stores import GROUPS
from ansible_collections.sutazai.platform.plugins.module_utils.common import limits
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import Problem

CACHE_PREFIX = "applications-"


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
    """The directory of the first inventory source, which is the same for all hosts. Links are resolved, because paths can start at its parent."""
    for source in variables.get("ansible_inventory_sources") or []:
        if os.path.exists(source):
            return Path(os.path.realpath(source if os.path.isdir(source) else os.path.dirname(source)))
    return Path(variables.get("playbook_dir") or os.getcwd())


def platform_of(variables: Mapping[str, Any], state_directory: Any, subnet: Any) -> Platform:
    return Platform(
        inventory_directory=inventory_directory(variables),
        state_directory=Path(str(state_directory)).expanduser() if state_directory else None,
        subnet=str(subnet or DEFAULT_SUBNET),
        groups={
            name: bool(variables.get("groups", {}).get(name))
            for name in ("agents", "backup", "logs", "volumes", *GROUPS.values())
        },
    )


def planned(
    entries: Any, variables: Mapping[str, Any], state_directory: Any, subnet: Any
) -> tuple[list[dict[str, Any]], list[Problem]]:
    """The plan without the stores' passwords. Preflight and all tasks share it, so they deploy what was checked."""
    if isinstance(entries, list) and len(entries) > SLOTS:
        return [], [Problem(f"The inventory has more than {SLOTS} applications.", "all applications", limits.REMEDY)]
    platform = platform_of(variables, state_directory, subnet)
    # Each task runs in a new child of the run's process. Ansible deletes this private directory when the run ends.
    inputs = repr((os.getppid(), entries, platform))
    cache = Path(constants.DEFAULT_LOCAL_TMP) / f"{CACHE_PREFIX}{hashlib.sha256(inputs.encode()).hexdigest()}"
    with open(cache, "a+", encoding="utf-8", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        if not (text := file.read()):
            applications, problems = build(entries, platform)
            text = json.dumps({"applications": applications, "problems": list(map(dataclasses.asdict, problems))})
            file.write(text)
    result = json.loads(text)
    return result["applications"], [Problem(**{**each, "hosts": tuple(each["hosts"])}) for each in result["problems"]]


def planned_so_far() -> list[dict[str, Any]]:
    """The applications of all plans that this run has built."""
    texts = [path.read_text("utf-8") for path in Path(constants.DEFAULT_LOCAL_TMP).glob(f"{CACHE_PREFIX}*")]
    return [application for text in texts if text for application in json.loads(text)["applications"]]
