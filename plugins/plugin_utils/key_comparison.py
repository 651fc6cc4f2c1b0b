"""Decides whether a controller has the keys of the platform that it is about to change."""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.applications.stores import with_passwords
from ansible_collections.sutazai.platform.plugins.module_utils.common.keys import key_fingerprint
from ansible_collections.sutazai.platform.plugins.plugin_utils import ca_comparison
from ansible_collections.sutazai.platform.plugins.plugin_utils.stored_keys import APPLICATIONS, IDENTITY, KeyFile, read

NEW_PLATFORM = "new-platform"
EFFECTS = {
    IDENTITY: "Requests then fail until the agents are updated. A rotation that keeps the old key in the list avoids that.",
    APPLICATIONS: (
        "The applications then lose access to their stores, and the run stops at the login to their Redis. "
        "Restart it as docs/incidents/troubleshooting.md#a-key-is-lost describes, and repeat the command."
    ),
}


def password_digest(store: str, key: str) -> str:
    application, _slash, kind = store.partition("/")
    password = with_passwords({"name": application, "stores": {kind: {}}}, key)["stores"][kind]["password"]
    return hashlib.sha256(password.encode()).hexdigest()


def lacks(file: KeyFile, keys: list[str], host: Mapping[str, Any]) -> bool:
    if file == IDENTITY:
        return not set(host["identity"]) <= set(map(key_fingerprint, keys))
    return any(not keys or password_digest(store, keys[0]) != digest for store, digest in host["passwords"].items())


@dataclass
class Comparison:
    hosts: Mapping[str, Any]
    #: The error of each host that could not be read.
    unread: Mapping[str, str]
    problems: list[str] = field(default_factory=list)

    def unknown(self, path: Path, names: Collection[str]) -> str:
        errors = ", ".join(f"{name} ({self.unread[name]})" for name in names)
        return (
            f"{path} is missing, and these hosts could not be checked for that key: {errors}. Fix the access to them."
        )

    def other_platform(self, own: str, previous: str) -> str:
        """Returns the error, or "", for hosts of another platform. A copied inventory has the keys of those hosts too."""
        found = {name: host.get("platform") or host.get("label") for name, host in self.hosts.items()}
        others = {name: platform for name, platform in found.items() if platform and platform not in (own, previous)}
        if not own or not others:
            return ""
        platform = min(others.values())
        return (
            f"Nothing was changed. platform_name is {own}, but these hosts belong to the platform {platform}: "
            f"{', '.join(name for name in others if others[name] == platform)}. Correct the hosts' addresses. Only to rename "
            f"that platform, or to reuse hosts that have left it, run site with -e platform_previous_name={platform}."
        )

    def accepts_ca(self, directory: Path, passphrase: str, consent: str, installing: bool) -> bool:
        cause, names = ca_comparison.difference(directory, passphrase, self.hosts)
        code = ca_comparison.consent_code(self.hosts[name] for name in names)
        if names and consent != code:
            if installing or any(self.hosts[name]["managed"] for name in names):
                self.problems.append(
                    f"{cause}: {', '.join(names)}. Only if their CA is lost for good, replace it with "
                    f"-e pki_replace_ca={code}. That interrupts all TLS clients, unless you follow "
                    "docs/incidents/troubleshooting.md#a-key-is-lost."
                )
            return False
        if self.unread and not names and not (directory / "ca.key").exists():
            if consent != NEW_PLATFORM:
                cause = self.unknown(directory / "ca.key", self.unread)
                self.problems.append(f"{cause} If no host is installed yet, add -e pki_replace_ca={NEW_PLATFORM}.")
                return False
            self.unread = {}
        return True

    def is_unused(self, directory: Path, file: KeyFile, holders: Collection[str], needed: bool) -> bool:
        """Compares a key file, and returns whether it is missing and may be created. Any of the holders may use the key."""
        path = directory / file.name
        keys = read(path) if path.exists() else []
        replacement = f"Only if no copy exists, set {file.variable} in the inventory."
        if names := [name for name, host in self.hosts.items() if lacks(file, keys, host)]:
            cause = "differs from the key of these hosts" if keys else "is missing, but these hosts use that key"
            self.problems.append(f"{path} {cause}: {', '.join(names)}. {replacement}")
        elif not keys and (names := [name for name in self.unread if name in holders]) and needed:
            self.problems.append(f"{self.unknown(path, names)} {replacement}")
        return not keys and not names

    def replaced(self, file: KeyFile, keys: Mapping[str, list[str]], consent: str) -> str:
        """The error, or "", for the keys that the inventory gives each host. A consent code is valid only for these keys."""
        names = [name for name in keys if lacks(file, keys[name], self.hosts[name])]
        if not names:
            return ""
        code = f"{file.name.partition('.')[0]}-{key_fingerprint(keys[names[0]][0])[:8]}"
        if code in consent.split(","):
            return ""
        codes = ",".join(filter(None, (consent, code)))
        return (
            f"{file.variable} lacks the key that these hosts use: {', '.join(names)}. Restore the previous value from "
            f"your vault or from {file.name}. To replace the key instead, add -e pki_replace_keys={codes}. {EFFECTS[file]}"
        )

    def signing_changes(self, keys: Mapping[str, list[str]]) -> set[tuple[str, str]]:
        """The old and new fingerprints of the load balancers that are about to sign with another of their keys."""
        changes = set()
        for name, listed in keys.items():
            first, *others = map(key_fingerprint, listed)
            changes |= {(old, first) for old in self.hosts[name]["identity"] if old in others and old != first}
        return changes

    def unprepared_agents(self, changes: Collection[tuple[str, str]]) -> str:
        """The error, or "", for agents that accept the old signing key but not the new one."""
        names = [
            name
            for name, host in self.hosts.items()
            if any(old in agent and new not in agent for agent in host.get("agents", []) for old, new in changes)
        ]
        if not names:
            return ""
        return (
            f"The load balancers would sign with a new key, but the agents on these hosts lack that key: {', '.join(names)}. "
            f"Set {IDENTITY.variable} to [old, new], and run the playbook agents. Then put the new key first "
            "(docs/lookup/gateway.md#rotate-the-signing-key). Nothing was changed."
        )

    def unread_agents(self, changes: Collection[tuple[str, str]], nodes: Collection[str], consent: str) -> str:
        """The error, or "", for Swarm nodes whose agents are unknown. A consent code is valid only for these keys and nodes."""
        errors = {name: error for name, error in self.unread.items() if name in nodes}
        errors |= {name: host["agents_error"] for name, host in self.hosts.items() if "agents_error" in host}
        code = f"agents-{hashlib.sha256(' '.join([str(sorted(changes)), *sorted(errors)]).encode()).hexdigest()[:8]}"
        if not changes or not errors or code in consent.split(","):
            return ""
        hosts = ", ".join(f"{name} ({error})" for name, error in errors.items())
        codes = ",".join(filter(None, (consent, code)))
        return (
            f"The load balancers would sign with a new key, but the agents on these hosts could not be read: {hosts}. "
            "Fix the access to these hosts and their Docker daemons. If the hosts are down or run no agent, add "
            f"-e pki_replace_keys={codes} instead. Nothing was changed."
        )
