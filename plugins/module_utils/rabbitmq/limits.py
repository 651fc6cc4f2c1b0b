# Apache License 2.0 (see LICENSE)
"""Find the policy changes that can delete stored messages."""

from __future__ import annotations

import math
import re
import time
from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import Api
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.objects import plan_policies
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.online import all_queues
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.topology import Name, queue_type

Policy = dict[str, Any]
Queue = dict[str, Any]

# A quorum queue reports its message count every 5 s, so it counts as empty only after two reports.
EMPTY_SECONDS = 11
QUEUE_LIMITS = ("max-length", "max-length-bytes", "message-ttl", "expires")
STREAM_LIMITS = ("max-length-bytes", "max-age")
AGE_UNITS = {"Y": 365 * 86400, "M": 30 * 86400, "D": 86400, "h": 3600, "m": 60, "s": 1}
APPLY_TO = {"classic": "classic_queues", "quorum": "quorum_queues", "stream": "streams"}
# RabbitMQ skips a policy with a key that the queue's type does not support. Every version supports these keys.
COMMON_KEYS = {*QUEUE_LIMITS, "overflow", "dead-letter-exchange", "dead-letter-routing-key"}
SUPPORTED_KEYS = {
    "classic": COMMON_KEYS,
    "quorum": {*COMMON_KEYS, "delivery-limit", "dead-letter-strategy"},
    "stream": set(STREAM_LIMITS),
}


def candidates(queue: Queue, policies: dict[Name, Policy]) -> list[dict[str, Any]]:
    """The definitions of all policies that RabbitMQ may choose for the queue. Among equal priorities, it may choose any."""
    kind, found, floor = queue_type(queue), [], -math.inf
    for policy in sorted(policies.values(), key=lambda policy: (-policy["priority"], policy["name"])):
        if policy["priority"] < floor:
            break
        if policy["vhost"] != queue["vhost"] or policy["apply-to"] not in ("all", "queues", APPLY_TO.get(kind)):
            continue
        matches = pattern_matches(policy["pattern"], queue["name"])
        if matches is not False:
            found.append(policy["definition"])
        if matches and policy["definition"].keys() <= SUPPORTED_KEYS.get(kind, set()):
            floor = policy["priority"]
    return found if floor > -math.inf else [*found, {}]


def pattern_matches(pattern: str, name: str) -> bool | None:
    """None if the pattern has PCRE syntax that Python lacks, such as a POSIX class."""
    try:
        return None if "[:" in pattern else bool(re.search(pattern, name))
    except re.error:
        return None


def size(limit: object) -> float:
    """A limit as a number. RabbitMQ itself rejects an invalid limit."""
    found = re.fullmatch(r"(\d+)([YMDhms]?)", str(limit))
    return int(found[1]) * AGE_UNITS.get(found[2], 1) if found else math.inf


def deleting_limits(queue: Queue, definition: dict[str, Any]) -> dict[str, Any]:
    """The limits at which the queue deletes messages. The lower of a queue argument and a policy key applies."""
    kind, arguments = queue_type(queue), queue.get("arguments") or {}
    if kind == "stream":  # here, the policy can override the argument
        return {key: definition.get(key, arguments.get(f"x-{key}")) for key in STREAM_LIMITS}
    overflow = {arguments.get("x-overflow"), definition.get("overflow")} - {None}
    rejecting = {"reject-publish", "reject-publish-dlx"} if kind == "classic" else {"reject-publish"}
    keys = ("message-ttl", "expires") if overflow and overflow <= rejecting else QUEUE_LIMITS
    return {key: min(arguments.get(f"x-{key}"), definition.get(key), key=size) for key in keys}


def stricter_limits(queue: Queue, live: list[Policy], wanted: list[Policy]) -> list[str]:
    """The queue's new or lower limits. Policies change one at a time, so each intermediate state counts."""
    policies = {(policy["vhost"], policy["name"]): policy for policy in live}
    at_first = candidates(queue, policies)
    current = deleting_limits(queue, policies.get((queue["vhost"], queue.get("policy")), {}).get("definition", {}))
    found: set[str] = set()
    for policy in wanted:
        policies.pop((policy["vhost"], policy["name"]), None)
        if policy["state"] == "present":
            policies[policy["vhost"], policy["name"]] = {**policy, "apply-to": policy["apply_to"]}
        definitions = candidates(queue, policies)
        if definitions != at_first:
            found.update(
                f"{key} {limit}"
                for definition in definitions
                for key, limit in deleting_limits(queue, definition).items()
                if size(limit) < size(current.get(key))
            )
    return sorted(found)


def message_loss(api: Api, live: list[Policy], wanted: list[Policy], accepted: list[str]) -> str:
    """An error message if the wanted policies can delete messages from a queue that `accepted` does not name."""
    wanted = [policy for policy in wanted if plan_policies(live, [policy])]
    affected = {
        (queue["vhost"], queue["name"]): limits
        for queue in (all_queues(api) if wanted else [])
        if queue["name"] not in accepted and (limits := stricter_limits(queue, live, wanted))
    }
    counts = stored_messages(api, list(affected)) if affected else {}
    if not counts:
        return ""
    lines = [
        f"The queue {name} in vhost {vhost} holds {count or 'an unknown number of'} message{'' if count == 1 else 's'} "
        f"and would get a new or lower limit: {', '.join(affected[vhost, name])}."
        for (vhost, name), count in counts.items()
    ]
    names = ",".join(sorted({*accepted, *(name for _vhost, name in counts)}))
    remedy = (
        "RabbitMQ deletes messages that exceed a limit, so the limits were not applied. To keep the messages, consume or "
        "move them first, or restore the previous limits in rabbitmq_policies or rabbitmq_dead_letters_* (where 0 means "
        f"no limit). To apply the limits anyway, run again with -e rabbitmq_accept_message_loss={names}"
    )
    return "\n".join([*lines, remedy])


def stored_messages(api: Api, names: list[Name]) -> dict[Name, int | None]:
    """The message counts of the named queues that are not empty. The count of a queue that reports none is None."""
    deadline = time.monotonic() + EMPTY_SECONDS
    while True:
        last = time.monotonic() >= deadline
        counts = {(queue["vhost"], queue["name"]): queue.get("messages") for queue in all_queues(api)}
        if last or all(map(counts.get, names)):
            return {name: counts.get(name) for name in names if counts.get(name) != 0}
        time.sleep(1)
