"""Combines the remedies of an application's problems into one block of settings, and tests that block with the planner."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Mapping
from typing import Any

import yaml
from ansible_collections.sutazai.platform.plugins.module_utils.applications import settings
from ansible_collections.sutazai.platform.plugins.module_utils.applications.plan import Platform, build
from ansible_collections.sutazai.platform.plugins.module_utils.applications.report import BY_HAND, Report, setting
from ansible_collections.sutazai.platform.plugins.module_utils.applications.volumes import GROUP
from ansible_collections.sutazai.platform.plugins.module_utils.common.problems import Problem

ROUNDS = 30
WIDTH = 120
INDENT = " " * 4
PLACEHOLDER = "..."
STAND_IN = "54321"  # valid as a password, a port and an image tag
FROM_VAULT = ("variables", "secrets")
# These settings remove other problems, whose own remedies would do more harm.
FIRST = ("variables", "unset_variables", "secrets", "replicate_volumes", "exclude", "stores")
REPLICATE = {"replicate_volumes": True}
NOTES = {
    **dict.fromkeys(FROM_VAULT, "define these values in the vault"),
    "unset_variables": "SECURITY: a password without a value becomes empty",
    "replicate_volumes": "volumes that are already deployed must be moved; see docs/run/volumes.md",
    "exclude": "DROPS these services",
    "ignore": "DROPS these keys and mounts",
    "stores": "none DROPS failover, and runs one container",
    "volumes": "these volumes start empty, and share no files with any folder",
    "postgresql": "check the names",
    "services": "overrides the Compose files",
    "allow.docker_socket": "SECURITY: these services control their host",
    "allow.privileged": "SECURITY: these services can escape their isolation",
    "allow.host_paths": "SECURITY: any service may mount these paths, which must exist on each host",
    "allow.controller_paths": "SECURITY: these files of the controller are copied to the hosts",
    "allow.shared_stores": "SECURITY: full access to other users' data in these stores",
}
Settings = dict[str, Any]


def first_offer(problem: Problem, entry: Settings) -> Settings:
    """The first usable setting that `report.setting` wrote into the remedy."""
    if problem.remedy.startswith(BY_HAND):
        return {}
    for text in re.findall(r"`([^`]+)`", problem.remedy):
        try:
            offer: Settings = yaml.safe_load(f"{{{text}}}")
        except yaml.YAMLError:
            continue
        # Ansible would evaluate a template that came from a Compose file.
        if re.search(r"\{[{%#]", text) or STAND_IN in text:
            continue
        if f'"{PLACEHOLDER}"' in text and not set(offer) <= set(FROM_VAULT):
            continue
        if offer == {"allow": {"shared_stores": ["neo4j"]}}:
            continue  # its clients would also need the platform's password
        if all(key in (*NOTES, "allow") and settings.KEYS[key][0](value) for key, value in offer.items()):
            decided = any(key in entry and key not in settings.EXTENSIBLE for key in offer)
            return {} if decided or set(offer.get("stores", ())) & set(entry.get("stores", ())) else offer
    return {}


def solve(entry: Settings, platform: Platform) -> tuple[Settings, list[Problem]]:
    """The settings to add, and the problems that remain with them. A remedy can reveal further problems."""
    added: Settings = {}
    for rounds_left in reversed(range(ROUNDS)):
        stand_ins = {key: dict.fromkeys(added[key], STAND_IN) for key in FROM_VAULT if key in added}
        trial = settings.extended(entry, {**added, **stand_ins})
        applications, problems = build([trial], platform)
        offers = [offer for problem in problems if (offer := first_offer(problem, trial))]
        advice = [problem.remedy for problem in problems] + [text for each in applications for text in each["warnings"]]
        may_replicate = platform.groups.get(GROUP) and "replicate_volumes" not in trial
        if (offers or added) and may_replicate and any(setting(**REPLICATE) in text for text in advice):
            offers.append(REPLICATE)
        offers = [offer for offer in offers if settings.extended(added, offer) != added]
        if not offers or not rounds_left:
            break
        first = next((key for key in FIRST if any(key in offer for offer in offers)), None)
        for offer in offers:
            if first is None or first in offer:
                added = settings.extended(added, offer)
    return added, problems


def flow(value: Any) -> str:
    return str(yaml.safe_dump([value], default_flow_style=True, width=2**30, sort_keys=False)).strip()[1:-1]


def lines(key: str, value: Any, path: str, indent: str) -> list[str]:
    note = f" # {NOTES[path]}" if path in NOTES else ""
    start, inner = f"{indent}{flow(key)}:", indent + "  "
    line = f"{start} {flow(value)}{note}"
    if isinstance(value, dict) and value and (len(line) > WIDTH or path in ("allow", *FROM_VAULT)):
        return [
            start + note,
            *(text for name, each in value.items() for text in lines(name, each, f"{path}.{name}", inner)),
        ]
    if isinstance(value, list) and len(line) > WIDTH:
        items = ", ".join(flow(each).replace(" ", "\0") for each in value)  # break only between items
        wrapped = textwrap.wrap(
            f"[{items}]",
            WIDTH,
            initial_indent=inner,
            subsequent_indent=inner + " ",
            break_long_words=False,
            break_on_hyphens=False,
        )
        return [start + note, *(text.replace("\0", " ") for text in wrapped)]
    return [line]


def block(entry: Mapping[str, Any], added: Settings) -> str:
    """Repeats no key and no value of the entry, so it neither replaces a setting nor shows a secret."""
    result = []
    for key, value in added.items():
        if key in FROM_VAULT:
            names = {name: re.sub(r"\W", "_", f"vault_{entry['name']}_{name}").lower() for name in value}
            value = {name: f"{{{{ {variable} }}}}" for name, variable in names.items()}
        taken = [name for name in entry if name.rstrip("+") == key]
        result += lines(max(taken) + "+" if taken else key, value, key, INDENT)
    return "\n".join(result)


def suggestions(entries: Any, platform: Platform) -> str:
    """The text that follows preflight's list of problems."""
    text = ""
    for entry in entries if settings.list_of(settings.mapping)(entries) else ():
        report = Report("")
        settings.validate(entry, report)
        added, remaining = ({}, []) if report.problems else solve(settings.combined(entry), platform)
        if added:
            text += f"\n\nReview these settings, and paste them into the application {entry['name']}, aligned with its name:"
            text += f"\n\n{block(entry, added)}"
            if remaining:
                text += "\n\nThese problems remain with those settings:"
                listed = "".join(f"\n- {each.what} {each.remedy} ({each.where})" for each in remaining)
                text += listed.replace(STAND_IN, "<a variable's value>")
    return text
