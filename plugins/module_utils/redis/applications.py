# Apache License 2.0 (see LICENSE)
"""Turns the plan of the applications into the settings of their Redis servers."""

from __future__ import annotations

import hashlib
import hmac
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

SENTINEL_PORT_OFFSET = 10000
NUMBER = r"\d{1,9}"
FLAG = "yes|no"
# The directives that an application may choose, with their valid values.
OPTIONS = {
    "appendfsync": "always|everysec|no",
    "appendonly": "yes",  # without it, a restarted master would replace its replicas' data with an old snapshot
    "databases": r"[1-9]\d{0,3}",
    "hz": NUMBER,
    "io-threads": r"[1-9]\d?",
    "lazyfree-lazy-eviction": FLAG,
    "lazyfree-lazy-expire": FLAG,
    "lazyfree-lazy-server-del": FLAG,
    "lazyfree-lazy-user-del": FLAG,
    "loglevel": "debug|verbose|notice|warning",
    "maxclients": r"[1-9]\d{1,4}",
    "maxmemory": r"[1-9]\d{6,14}b?|[1-9]\d{3,11}kb?|[1-9]\d{0,5}[mg]b?",
    "maxmemory-policy": "noeviction|allkeys-(lru|lfu|random)|volatile-(lru|lfu|random|ttl)",
    "maxmemory-samples": r"[1-9]|[1-5]\d|6[0-4]",
    "notify-keyspace-events": r"[KEg$lshzxetmdnA]*",
    "save": r"([1-9]\d* \d+( [1-9]\d* \d+)*)?",
    "slowlog-log-slower-than": NUMBER,
    "slowlog-max-len": NUMBER,
    "stop-writes-on-bgsave-error": FLAG,
    "tcp-backlog": NUMBER,
    "tcp-keepalive": NUMBER,
    "timeout": NUMBER,
}
# These describe the container. The proxy, the ACL users and the data directory take their place.
REPLACED = frozenset({"bind", "dir", "port", "protected-mode", "requirepass"})
IGNORE_HINT = "To deploy without the Compose command, set redis.ignore_arguments to true."


def _directives(arguments: Sequence[str]) -> Iterator[tuple[str, str]]:
    """The names and values of a command line, as redis-server groups its words."""
    words = [str(word) for word in arguments]
    if words and words[0].rpartition("/")[2] in ("redis-server", "valkey-server"):
        del words[0]
    if words and not words[0].startswith("--"):
        raise ValueError(
            "the Redis command runs a shell or another program, or reads a configuration file. In services, replace the "
            "command by redis-server and its options. Include --requirepass if the clients send a password."
        )
    groups: list[list[str]] = []
    for word in words:
        if word.startswith("--"):
            groups.append(word[2:].split(None, 1) or [""])
        else:
            groups[-1].append(word)
    for name, *values in groups:
        yield name.lower(), " ".join(values)


def _checked(name: str, value: object) -> str:
    """The value as redis.conf has it. Messages omit the value, which may be a password."""
    if name not in OPTIONS:
        raise ValueError(
            f"the Redis option '{name.partition('=')[0]}' is not supported. Remove it. {IGNORE_HINT} Supported "
            f"options: {', '.join(OPTIONS)}."
        )
    text = ("yes" if value else "no") if isinstance(value, bool) else str(value)
    text = text if name == "notify-keyspace-events" else text.lower()
    if not re.fullmatch(OPTIONS[name], text, re.ASCII):
        raise ValueError(
            f"the Redis option '{name}' must match {OPTIONS[name]}. Change it, or override it in redis.options."
        )
    return text or '""'


def server_options(store: Mapping[str, Any], settings: object, maxmemory_bytes: int) -> dict[str, str]:
    """redis.options wins over the Compose command, which wins over the default memory limit."""
    if not isinstance(settings, Mapping) or set(settings) - {"options", "ignore_arguments"}:
        raise ValueError("redis must be a dictionary with no other keys than options and ignore_arguments.")
    chosen, ignore = settings.get("options", {}), settings.get("ignore_arguments", False)
    if not isinstance(chosen, Mapping) or not isinstance(ignore, bool):
        raise ValueError("redis.options must be a dictionary, and redis.ignore_arguments must be true or false.")
    wanted: dict[str, object] = {"maxmemory": maxmemory_bytes}
    for name, value in _directives([] if ignore else store["arguments"]):
        if name == "save" and value and wanted.get(name):
            wanted[name] = f"{wanted[name]} {value}"
        elif name not in REPLACED:
            wanted[name] = value
    return {str(name): _checked(str(name), value) for name, value in {**wanted, **chosen}.items()}


def instances(applications: Sequence[Mapping[str, Any]], maxmemory_bytes: int) -> dict[str, Any]:
    """The result of the filter application_redis_instances."""
    found: dict[str, Any] = {"present": {}, "stopped": [], "deleted": [], "problems": []}
    for application in applications:
        name, store = application["name"], application["stores"].get("redis")
        if application["state"] == "absent" or not store:
            found["stopped"].append(name)
            if application["state"] == "absent" and application["delete_data"]:
                found["deleted"].append(name)
            continue
        try:
            options = server_options(store, application["settings"].get("redis") or {}, maxmemory_bytes)
        except ValueError as error:
            found["problems"].append(f"Application {name}: {error}")
            continue
        found["present"][name] = {
            "port": store["server_port"],
            "sentinel_port": store["server_port"] + SENTINEL_PORT_OFFSET,
            "options": options,
            "password": store["password"],
            "client_password": store["client_password"],
            "admin_password": hmac.new(store["password"].encode(), b"admin", hashlib.sha256).hexdigest(),
        }
    return found
