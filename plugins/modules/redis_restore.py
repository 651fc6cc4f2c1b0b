#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Put the keys of Redis back from snapshots."""

from __future__ import annotations

DOCUMENTATION = r"""
module: redis_restore
short_description: Restore keys from RDB snapshots into a running Redis
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Restores a Redis backup (RDB snapshot) while Redis keeps running.
  - Loads a snapshot into a temporary redis-server on this host, which listens only on a private Unix socket. Copies
    each key, with its TTL, to the master that currently owns its slot, and copies functions to all masters.
  - >-
    The number of masters and their slots may differ from those at backup time. No node is restarted. Restored keys
    reach the append-only files like any other write.
  - >-
    Without cluster mode, as with Sentinel, there must be exactly one master. That master receives the keys of all
    databases.
  - Without O(path), the module only makes sure that Redis is empty. By default, it fails if Redis has keys. With
    O(replace_data=true), it deletes the keys instead.
  - An interrupted restore must be repeated from the start.
options:
  path:
    description: Path of an RDB snapshot on this host.
    type: path
  slots:
    description: Restore only the keys in these slots, such as C(0-5460 10000). Defaults to all slots.
    type: str
    default: "0-16383"
  memory_bytes:
    description: >-
      Memory needed to load the snapshot, in bytes. The module fails unless the host has this amount plus 20 %
      available. V(0) skips the check.
    type: int
    default: 0
  replace_data:
    description: >-
      Whether to delete all existing keys and functions. If V(false), existing keys cause a failure. Ignored if O(path)
      is set.
    type: bool
    default: false
  backups:
    description: >-
      The result of the filter C(redis_backup_plan). The module fails before it deletes keys if these backups do not fit
      the masters' C(maxmemory). Ignored if O(path) is set.
    type: list
    elements: dict
    default: []
    version_added: "0.3.0"
  user:
    description: System user that runs the temporary server.
    type: str
    default: redis
extends_documentation_fragment: [sutazai.platform.redis]
attributes:
  check_mode: {support: full, description: Validates the snapshot and reports the same errors as a real run.}
  diff_mode: {support: none, description: See RV(key_count) instead.}
notes:
  - Requires systemd and redis-server 7.0 or later.
seealso:
  - module: sutazai.platform.backup_files_info
"""

EXAMPLES = r"""
- name: Fail if Redis already contains keys
  sutazai.platform.redis_restore:
    nodes: "{{ __redis_nodes }}"
    username: admin
    password: "{{ redis_admin_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
  run_once: true

- name: Load this host's snapshot
  sutazai.platform.redis_restore:
    nodes: "{{ __redis_nodes }}"
    username: admin
    password: "{{ redis_admin_password }}"
    ca_file: /etc/sutazai/pki/ca.crt
    path: /var/backups/redis/redis-20261124T220000Z.rdb
  throttle: 1
"""

RETURN = r"""
key_count:
  description: Number of keys restored. Without O(path), the number of keys that were in the cluster.
  returned: always
  type: int
expired_count:
  description: Number of keys in the snapshot that expired before they could be copied.
  returned: with O(path)
  type: int
"""

import os
import re
from collections.abc import Iterable, Iterator

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.redis import nodes as redis_nodes
from ansible_collections.sutazai.platform.plugins.module_utils.redis.backup import key_counts, parse_slots, refusal
from ansible_collections.sutazai.platform.plugins.module_utils.redis.memory import restore_problem
from ansible_collections.sutazai.platform.plugins.module_utils.redis.state import parse_info

try:
    from redis.crc import key_slot
except ImportError:
    key_slot = None  # redis_nodes says it

UNIT = "sutazai-redis-restore"
SOCKET = f"/run/{UNIT}/redis.sock"
BATCH = 256
PATIENCE_SECONDS = 120
LOGGED_EVERY = 200_000


class SecondServer:
    """A redis-server of its own that has loaded a snapshot. It is a transient unit: visible, and gone at the end."""

    def __init__(self, module: AnsibleModule, path: str) -> None:
        self.module = module
        self.path = path

    def __enter__(self) -> object:
        # One that an interrupted run has left.
        self.module.run_command(["systemctl", "stop", UNIT])
        self.module.run_command(["systemctl", "reset-failed", UNIT])
        directory, name = os.path.split(self.path)
        properties = {
            "Type": "notify",  # ready when everything is loaded
            "TimeoutStartSec": "infinity",
            "User": self.module.params["user"],
            "RuntimeDirectory": UNIT,
            "RuntimeDirectoryMode": "0700",
            "ReadOnlyPaths": directory,
            "NoNewPrivileges": "true",
        }
        settings = {
            "port": "0",
            "unixsocket": SOCKET,
            "unixsocketperm": "700",
            "dir": directory,
            "dbfilename": name,
            "appendonly": "no",
            "save": "",
            "daemonize": "no",
            "supervised": "systemd",
            "maxmemory": "0",
        }
        command = ["systemd-run", f"--unit={UNIT}", "--collect", "--quiet"]
        command += [f"--property={name}={value}" for name, value in properties.items()]
        command += ["redis-server", *(word for key, value in settings.items() for word in (f"--{key}", value))]
        code, _out, error = self.module.run_command(command)
        if code != 0:
            journal = self.module.run_command(
                ["journalctl", "--unit", UNIT, "--lines=6", "--no-pager", "--output=cat"]
            )[1]
            self.module.fail_json(msg=f"{self.path} can't be loaded: {journal.strip() or error.strip()}")
        client = redis_nodes.redis.Redis(unix_socket_path=SOCKET, socket_timeout=PATIENCE_SECONDS)
        client.response_callbacks.clear()
        return client

    def __exit__(self, *_error: object) -> None:
        self.module.run_command(["systemctl", "stop", UNIT])


def only_master(connections: redis_nodes.Connections) -> str:
    """The master of servers without cluster mode; empty for a cluster."""
    try:
        found = {name: parse_info(connections.call(name, "INFO")) for name in connections.by_name}
    except redis_nodes.NodeError as error:
        raise redis_nodes.NodeError(f"All nodes must be reachable for a restore: {error}") from error
    if any(info["cluster_enabled"] == "1" for info in found.values()):
        return ""
    masters = [name for name, info in found.items() if info["role"] == "master"]
    if len(masters) != 1:
        raise redis_nodes.NodeError(
            f"A restore needs one master, but there are {len(masters)} ({', '.join(masters) or 'none'}). Wait for "
            "the failover to finish, or run sutazai.platform.cache."
        )
    return masters[0]


def owners(connections: redis_nodes.Connections) -> dict[int, str]:
    """Of each slot the master that serves it."""
    if master := only_master(connections):
        return dict.fromkeys(parse_slots("0-16383"), master)
    seen = connections.observe()
    errors = [one.error for one in seen.values() if one.error]
    if errors:
        raise redis_nodes.NodeError(f"All nodes must be reachable for a restore: {' '.join(errors)}")
    found = {slot: one.name for one in seen.values() for first, last in one.me.slots for slot in range(first, last + 1)}
    if len(found) < len(parse_slots("0-16383")):
        raise redis_nodes.NodeError(
            f"Only {len(found)} of 16384 slots are served. Create the cluster first with sutazai.platform.cache."
        )
    return found


def copy(
    module: AnsibleModule, source: object, connections: redis_nodes.Connections, slots: set[int]
) -> tuple[int, int]:
    """(keys that were copied, keys that expired meanwhile)."""
    owner_of = owners(connections)
    databases = key_counts(source.execute_command("INFO", "keyspace").decode())
    functions = source.execute_command("FUNCTION", "DUMP")
    if source.execute_command("FUNCTION", "LIST"):
        for name in sorted(set(owner_of.values())):
            connections.ask(name, [("FUNCTION", "RESTORE", functions, "REPLACE")], PATIENCE_SECONDS)
    copied, expired = 0, 0
    for database, found in batches(source, databases):
        keys = [key for key in found if key_slot(key) in slots]
        pipeline = source.pipeline(transaction=False).execute_command("SELECT", database)
        for key in keys:
            pipeline.execute_command("DUMP", key)
            pipeline.execute_command("PEXPIRETIME", key)
        answers = pipeline.execute()[1:]
        commands: dict[str, list[tuple]] = {}
        for key, payload, moment in zip(keys, answers[::2], answers[1::2], strict=True):
            if payload is None:
                expired += 1
                continue
            command = ("RESTORE", key, max(int(moment), 0), payload, "REPLACE", "ABSTTL")
            commands.setdefault(owner_of[key_slot(key)], []).append(command)
        for name, batch in commands.items():
            connections.ask(name, [("SELECT", database), *batch], PATIENCE_SECONDS)
            copied += len(batch)
            if copied // LOGGED_EVERY != (copied - len(batch)) // LOGGED_EVERY:
                module.log(f"{copied} keys copied")
    return copied, expired


def batches(source: object, databases: Iterable[int]) -> Iterator[tuple[int, list[bytes]]]:
    """All keys, a few at a time, with their database."""
    for database in databases:
        cursor = b"0"
        while True:
            pipeline = source.pipeline(transaction=False).execute_command("SELECT", database)
            cursor, keys = pipeline.execute_command("SCAN", cursor, "COUNT", BATCH).execute()[1]
            yield database, keys
            if cursor in (b"0", 0):
                break


def available_bytes() -> int:
    with open("/proc/meminfo", encoding="ascii") as handle:
        return int(re.search(r"^MemAvailable:\s+(\d+) kB", handle.read(), re.MULTILINE)[1]) * 1024


def load(module: AnsibleModule, connections: redis_nodes.Connections) -> dict:
    path, needed = module.params["path"], module.params["memory_bytes"] * 6 // 5
    if not os.path.isfile(path):
        module.fail_json(msg=f"The snapshot {path} does not exist on this host.")
    if available_bytes() < needed:
        module.fail_json(
            msg=f"Loading {path} needs {needed >> 20} MiB of memory in addition to the running Redis, but this host "
            f"has only {available_bytes() >> 20} MiB available. Add memory for the restore, or stop other "
            "services on the host."
        )
    code, out, error = module.run_command(["redis-check-rdb", path])
    if code != 0:
        module.fail_json(msg=f"{path} can't be loaded: {(error or out).strip()} Choose another backup.")
    owners(connections)
    databases = re.findall(r"Selecting DB ID (\d+)", out)
    if set(databases) - {"0"} and not only_master(connections):
        module.fail_json(
            msg=f"The snapshot has keys in the databases {', '.join(databases)}, "
            "but a Redis Cluster has only database 0. Restore this snapshot into Redis in Sentinel mode."
        )
    if module.check_mode:
        return {"changed": True, "key_count": 0, "expired_count": 0}
    with SecondServer(module, path) as source:
        copied, expired = copy(module, source, connections, parse_slots(module.params["slots"]))
    return {"changed": copied > 0, "key_count": copied, "expired_count": expired}


def clear(module: AnsibleModule, connections: redis_nodes.Connections) -> dict:
    owner_of = owners(connections)
    masters = sorted(set(owner_of.values()))
    limits = {name: int(parse_info(connections.call(name, "INFO", "memory"))["maxmemory"]) for name in masters}
    if problem := restore_problem(module.params["backups"], owner_of, limits):
        module.fail_json(
            msg=f"Nothing was restored. {problem} Raise redis_maxmemory_bytes and run site first. To restore anyway, "
            "add -e redis_accept_low_maxmemory=true."
        )
    keys = {name: sum(key_counts(connections.call(name, "INFO", "keyspace")).values()) for name in masters}
    why = refusal(keys)
    if why and not module.params["replace_data"]:
        module.fail_json(msg=why, key_count=sum(keys.values()))
    if why and not module.check_mode:
        for name in masters:
            connections.ask(name, [("FLUSHALL", "ASYNC"), ("FUNCTION", "FLUSH")])
    return {"changed": bool(why), "key_count": sum(keys.values())}


def main() -> None:
    module = AnsibleModule(
        argument_spec=redis_nodes.argument_spec(
            path={"type": "path"},
            slots={"type": "str", "default": "0-16383"},
            memory_bytes={"type": "int", "default": 0},
            replace_data={"type": "bool", "default": False},
            backups={"type": "list", "elements": "dict", "default": []},
            user={"type": "str", "default": "redis"},
        ),
        supports_check_mode=True,
    )
    if redis_nodes.redis is None:
        module.fail_json(msg=redis_nodes.missing_library(), exception=redis_nodes.REDIS_IMPORT_ERROR)
    connections = redis_nodes.Connections(module.params)
    try:
        result = (load if module.params["path"] else clear)(module, connections)
    except (redis_nodes.NodeError, redis_nodes.redis.RedisError, OSError) as error:
        module.fail_json(
            msg=f"The restore stopped: {error} Fix the cause, then run the restore again with "
            "restore_replace_data=true."
        )
    module.exit_json(**result)


if __name__ == "__main__":
    main()
