# Apache License 2.0 (see LICENSE)
"""What importing definitions would do to those that are there. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.topology import POLICIES, version_of

#: Of each kind what tells two objects apart. An import overwrites an object of these kinds …
OVERWRITTEN = {
    "users": ("name",),
    "vhosts": ("name",),
    "permissions": ("user", "vhost"),
    "topic_permissions": ("user", "vhost", "exchange"),
    "parameters": ("component", "vhost", "name"),
    "global_parameters": ("name",),
    "policies": ("vhost", "name"),
}
#: … and leaves one of these alone that is there already, whatever it is like.
LEFT_ALONE = {
    "queues": ("vhost", "name"),
    "exchanges": ("vhost", "name"),
    "bindings": ("vhost", "source", "destination_type", "destination", "routing_key", "arguments"),
}
#: The cluster's own name and the like are a new cluster's own.
OWN_PARAMETERS = {"internal_cluster_id", "cluster_name"}
#: So the settings begin by which policies mirror classic queues.
MIRRORING = "ha-"
#: A queue with this expiry or a shorter one may be deleted before an import is verified.
SHORT_EXPIRY_MS = 600_000


def repaired(entry: dict) -> dict:
    """A JSON object hook. RabbitMQ 3.10 can export an operator policy's definition as a list of pairs, which its import rejects."""
    if entry.get("component") == "operator_policy" and isinstance(value := entry.get("value"), dict):
        return {**entry, "value": {**value, "definition": dict(value["definition"])}}
    return entry


def indexed(definitions: Mapping, kind: str) -> dict[tuple, dict]:
    keys = {**OVERWRITTEN, **LEFT_ALONE}[kind]
    return {
        tuple(str(entry.get(key, "")) for key in keys): entry
        for entry in definitions.get(kind) or []
        if kind != "global_parameters" or entry.get("name") not in OWN_PARAMETERS
    }


def importable(definitions: Mapping, live: Mapping) -> dict:
    """What this cluster can take of a backup. Its name stays its own, or it would get that of the backed-up cluster."""
    parameters = [
        entry for entry in definitions.get("global_parameters") or [] if entry.get("name") not in OWN_PARAMETERS
    ]
    # An export has the bindings of exclusive queues, but not those queues. An import skips queues with generated names.
    queues = [queue for queue in definitions.get("queues") or [] if not queue["name"].startswith("amq.")]
    names = {(queue["vhost"], queue["name"]) for queue in queues}
    bindings = [
        binding
        for binding in definitions.get("bindings") or []
        if binding["destination_type"] != "queue" or (binding["vhost"], binding["destination"]) in names
    ]
    return {
        **definitions,
        "global_parameters": parameters,
        "policies": importable_policies(definitions, live),
        "queues": queues,
        "bindings": bindings,
    }


def importable_policies(definitions: Mapping, live: Mapping) -> list[dict]:
    """Those that rabbitmq_topology has made stay as they are: it writes them in another way for another version of RabbitMQ.

    From 4.0 on, RabbitMQ doesn't know mirrored queues, and ends an import at the first policy that asks for them.
    """
    here = indexed(live, "policies")
    mirrors = version_of(str(live.get("rabbitmq_version", ""))) < (4,)
    policies = []
    for identity, entry in indexed(definitions, "policies").items():
        known = {
            key: value for key, value in entry.get("definition", {}).items() if mirrors or not key.startswith(MIRRORING)
        }
        if identity in here and entry["name"] in POLICIES:
            policies.append(here[identity])
        elif known:
            policies.append({**entry, "definition": known})
    return policies


def _is_short(expiry: object) -> bool:
    return isinstance(expiry, int) and expiry <= SHORT_EXPIRY_MS


def _expires_by(policy: Mapping, queue: Mapping) -> bool:
    if policy["vhost"] != queue["vhost"] or not _is_short(dict(policy.get("definition") or {}).get("expires")):
        return False
    try:
        return bool(re.search(policy["pattern"], queue["name"]))
    except re.error:  # RabbitMQ accepts patterns that Python does not
        return False


def lasting(wanted: Mapping, live: Mapping) -> dict:
    """The definitions without the queues and exchanges that RabbitMQ may soon delete by itself, and without their bindings."""
    policies = list(live.get("policies") or []) + [
        {**dict(each["value"]), "vhost": each["vhost"]}
        for each in live.get("parameters") or []
        if each["component"] == "operator_policy"
    ]
    queues, exchanges = indexed(wanted, "queues"), indexed(wanted, "exchanges")
    temporary = {
        "exchange": {key for key, exchange in exchanges.items() if exchange.get("auto_delete")},
        "queue": {
            key
            for key, queue in queues.items()
            if queue.get("auto_delete")
            or _is_short((queue.get("arguments") or {}).get("x-expires"))
            or any(_expires_by(policy, queue) for policy in policies)
        },
    }
    return {
        **wanted,
        "queues": [each for key, each in queues.items() if key not in temporary["queue"]],
        "exchanges": [each for key, each in exchanges.items() if key not in temporary["exchange"]],
        "bindings": [
            each
            for each in wanted.get("bindings") or []
            if (each["vhost"], each["source"]) not in temporary["exchange"]
            and (each["vhost"], each["destination"]) not in temporary[each["destination_type"]]
        ],
    }


def _vhost_settings(vhost: Mapping) -> dict:
    """Limits are compared as parameters. RabbitMQ 3.10 exports missing tags as "" before an import, and as [] after it."""
    settings = {**(vhost.get("metadata") or {}), **vhost}
    return {key: value or None for key, value in settings.items() if key not in ("metadata", "limits")}


def says_the_same(kind: str, live: Mapping, wanted: Mapping) -> bool:
    """Compares the keys that both objects have, because newer RabbitMQ versions export more keys."""
    if kind == "vhosts":
        live, wanted = _vhost_settings(live), _vhost_settings(wanted)
    return all(live[key] == wanted[key] for key in live.keys() & wanted.keys())


def title(kind: str, identity: tuple) -> str:
    return f"{kind[:-1] if kind != 'policies' else 'policy'} {' '.join(word for word in identity if word and word != '{}')}"


def compare(live: Mapping, wanted: Mapping) -> dict[str, list[str]]:
    """What an import adds, overwrites, leaves alone though it differs (`conflicting`), and what it doesn't know (`others`)."""
    result: dict[str, list[str]] = {"added": [], "overwritten": [], "conflicting": [], "others": []}
    for kind in (*OVERWRITTEN, *LEFT_ALONE):
        here, there = indexed(live, kind), indexed(wanted, kind)
        for identity, entry in there.items():
            if identity not in here:
                result["added"].append(title(kind, identity))
            elif not says_the_same(kind, here[identity], entry):
                result["overwritten" if kind in OVERWRITTEN else "conflicting"].append(title(kind, identity))
        result["others"] += [title(kind, identity) for identity in here if identity not in there]
    return result


def some(names: Sequence[str], limit: int = 6) -> str:
    return ", ".join(names[:limit]) + (f" and {len(names) - limit} more" if len(names) > limit else "")


def refusal(compared: Mapping[str, Sequence[str]], queues: int, messages: int) -> str:
    """Why nothing is imported; "" when nothing that is there would be overwritten."""
    if not compared["overwritten"]:
        return ""
    return (
        f"Nothing was imported: the import would overwrite {len(compared['overwritten'])} objects that differ "
        f"from the backup: {some(compared['overwritten'])}. Set restore_replace_data=true to overwrite them. The "
        f"existing {queues} queues with {messages} messages are kept in either case."
    )
