"""The lab's inventory variables: the settings and secrets of new_inventory, and what this machine adds."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping
from pathlib import Path

import yaml

from lab.errors import LabError
from plugins.module_utils.bundle import new_inventory

EXAMPLE = Path(__file__).resolve().parents[1] / "examples/inventory/group_vars"
VAULT = EXAMPLE / "all/vault.example.yml"
OVERWRITTEN = "# Overwritten by every `make lab`. Put your changes into another file.\n"
#: API consumers that may act for one tenant only, for tests/e2e/test_access.py.
CONSUMERS = {"alpha": 501, "beta": 502}

#: What `make lab-new-secrets` makes anew for playbooks/rotate_secrets.yml, by that playbook's component. With it, the variable that says
#: what was in force before, where both are accepted for a while.
ROTATED = {
    "gossip_key": {"consul_gossip_key": ""},
    "consul_tokens": {"platform_consul_management_token": "platform_consul_previous_management_token"},
    "rabbitmq": {
        "rabbitmq_admin_password": "",
        "rabbitmq_application_password": "",
        "agent_rabbitmq_password": "",
        "celery_rabbitmq_password": "",
        "autoscaler_rabbitmq_password": "",
        "flower_rabbitmq_password": "",
    },
    "redis": {
        "redis_admin_password": "redis_previous_admin_password",
        "redis_replication_password": "redis_previous_replication_password",
        "redis_application_password": "redis_previous_application_password",
        "agent_redis_password": "redis_previous_agent_password",
        "redis_sentinel_password": "redis_previous_sentinel_password",
    },
    "postgresql": {
        "patroni_superuser_password": "",
        "patroni_replication_password": "",
        "patroni_rewind_password": "",
        "patroni_rest_password": "",
        "patroni_application_password": "",
        "pgbouncer_auth_password": "",
        "celery_history_password": "",
        "agent_history_password": "",
    },
}


def add_consumers(path: Path) -> None:
    """Adds the restricted consumers. Each key is the SHA-256 of gateway_api_key followed by the consumer's name."""
    added = "".join(
        f"""    - {{name: {name}, keys: ["{{{{ (gateway_api_key ~ '{name}') | hash('sha256') }}}}"], tenants: [{tenant}]}}\n"""
        for name, tenant in CONSUMERS.items()
    )
    before, upstreams, after = path.read_text(encoding="utf-8").partition("  upstreams:\n")
    path.write_text(before + added + upstreams + after, encoding="utf-8")


def write_example(group_vars: Path, kong: bool = False) -> None:
    """Writes new_inventory's settings for separate hosts. Their file names sort before those of the lab's own files."""
    for outdated in group_vars.glob("*/example_*.yml"):
        outdated.unlink()
    for source in set(EXAMPLE.rglob("*.yml")) - {VAULT}:
        group = group_vars / (source.stem if source.parent == EXAMPLE else source.parent.name)
        group.mkdir(parents=True, exist_ok=True)
        text = new_inventory.named(source.read_text(encoding="utf-8"), "lab")
        if kong and group.name == "gateways":
            text = new_inventory.with_values(text, {"gateway_engine": "kong"})
        _write(group / f"example_{source.name}", OVERWRITTEN + text, 0o644)
    add_consumers(group_vars / "gateways/example_gateways.yml")


def overrides() -> dict[str, object]:
    return dict(yaml.safe_load(Path(__file__).with_name("overrides.yml").read_text(encoding="utf-8")))


def new_secrets() -> dict[str, str]:
    return dict(yaml.safe_load(new_inventory.with_secrets(VAULT.read_text(encoding="utf-8"))))


def _rotated(component: str) -> dict[str, str]:
    known = {**ROTATED, "all": {name: previous for names in ROTATED.values() for name, previous in names.items()}}
    if component not in known:
        raise LabError(f"SECRETS={component} is not a valid value.", f"Use one of: {', '.join(known)}.")
    return known[component]


def renewed_secrets(existing: Mapping[str, str], component: str) -> dict[str, str]:
    """Generates a component's secrets, and keeps the replaced values in the variables for previous secrets."""
    names = _rotated(component)
    unfinished = [previous for previous in names.values() if previous and existing.get(previous)]
    if unfinished:
        raise LabError(
            f"The previous rotation is not finished. These variables are still set: {', '.join(unfinished)}.",
            f"Run playbooks/rotate_secrets.yml, then `make lab-forget-secrets SECRETS={component}`, then the playbook again.",
        )
    new = {name: value for name, value in new_secrets().items() if name in names}
    return {
        **existing,
        **new,
        **{previous: existing[name] for name, previous in names.items() if previous and name in existing},
    }


def without_previous(existing: Mapping[str, str], component: str) -> dict[str, str]:
    """What is there without the component's previous secrets."""
    return {name: value for name, value in existing.items() if name not in _rotated(component).values()}


def complete_secrets(existing: Mapping[str, str]) -> dict[str, str]:
    """Adds the missing secrets."""
    return {**new_secrets(), **existing}


def write_secrets(path: Path, change: Callable[[Mapping[str, str]], dict[str, str]] = complete_secrets) -> bool:
    """Returns whether anything was changed."""
    existing = (yaml.safe_load(path.read_text(encoding="utf-8")) or {}) if path.exists() else {}
    complete = change(existing)
    if complete == existing:
        path.chmod(0o600)
        return False
    header = "# Generated by `make lab`. Do not commit this file, and do not delete it while the lab's hosts exist.\n"
    _write(path, header + "---\n" + yaml.safe_dump(complete, sort_keys=False), 0o600)
    return True


def write_generated(path: Path, values: Mapping[str, object]) -> None:
    _write(path, OVERWRITTEN + "---\n" + yaml.safe_dump(dict(values), sort_keys=False), 0o644)


def _write(path: Path, text: str, mode: int) -> None:
    """All or nothing, and never readable to others in between."""
    partial = path.with_name(f".{path.name}.partial")
    descriptor = os.open(partial, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode)
    with os.fdopen(descriptor, "w", encoding="utf-8") as file:
        os.fchmod(file.fileno(), mode)
        file.write(text)
    partial.rename(path)
