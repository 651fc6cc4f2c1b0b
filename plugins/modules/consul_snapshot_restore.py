#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Replace a Consul cluster's state by a snapshot's."""

from __future__ import annotations

DOCUMENTATION = r"""
module: consul_snapshot_restore
short_description: Restore a Consul cluster from a snapshot
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Restores the state of a running Consul cluster from a snapshot file. Verifies the snapshot, sends it to the leader
    through any server, and waits until the cluster has a leader and accepts the token.
  - Fails if the cluster contains keys or configuration entries, unless O(replace_data) is true.
  - The snapshot replaces the entire cluster state, including ACL tokens. Tokens created after the snapshot are lost.
options:
  token:
    required: true
  path:
    description: Path of the snapshot file on the host.
    type: path
    required: true
  replace_data:
    description: Whether to overwrite existing data in the cluster.
    type: bool
    default: false
  accept_other_token:
    description: Whether to restore a snapshot that does not contain O(token). The token is invalid afterwards, so the module still fails.
    type: bool
    version_added: "0.3.0"
    default: false
  keep_prefixes:
    description:
      - Key prefixes that keep their current keys, except those that a session holds. A prefix without keys is restored.
      - The snapshot's keys exist for a moment, so keep the programs that watch them away from Consul.
    type: list
    elements: str
    version_added: "0.3.0"
    default: []
  kept_file:
    description:
      - Holds the keys of O(keep_prefixes) until they are written back, so that a failed restore can be repeated.
      - The next run ignores the file if one of those keys has been written since the restore.
    type: path
    version_added: "0.3.0"
    default: /run/consul-restore-kept.json
  binary:
    description: Path of the Consul binary, which is used to verify the snapshot.
    type: path
    default: /usr/local/bin/consul
  wait_seconds:
    description: Timeout for leader election after the restore, in seconds.
    type: int
    default: 60
extends_documentation_fragment: [sutazai.platform.consul]
attributes:
  check_mode: {support: full, description: Verifies the snapshot and checks for existing data without restoring.}
  diff_mode: {support: none, description: See RV(snapshot) and RV(keys_before) instead.}
seealso:
  - module: sutazai.platform.backup_files_info
"""

EXAMPLES = r"""
- name: Restore a snapshot
  sutazai.platform.consul_snapshot_restore:
    token: "{{ platform_consul_management_token }}"
    path: /var/lib/consul-snapshots/consul-20261124T220000Z.snap
"""

RETURN = r"""
snapshot:
  description: Numbers of keys, tokens and configuration entries in the snapshot.
  returned: always
  type: str
keys_before:
  description: Number of keys in the cluster before the restore.
  returned: always
  type: int
keys_after:
  description: Number of keys in the cluster after the restore.
  returned: when the snapshot was restored
  type: int
"""

import gzip
import json
import os
from pathlib import Path
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.common import durable
from ansible_collections.sutazai.platform.plugins.module_utils.consul import snapshot as consul_snapshot
from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import (
    CONNECTION_ARGUMENTS,
    ConsulApi,
    Refused,
    Unreachable,
    patiently,
)


def inspect(module: AnsibleModule) -> dict:
    path = module.params["path"]
    if not os.path.isfile(path):
        module.fail_json(msg=f"The snapshot {path} does not exist on this host.")
    code, out, error = module.run_command([module.params["binary"], "snapshot", "inspect", "-format=json", path])
    if code != 0:
        module.fail_json(msg=f"{path} is not a valid Consul snapshot: {error.strip() or out.strip()}")
    return json.loads(out)


def contains(path: str, token: bytes) -> bool:
    """A snapshot is a compressed archive that has each token's secret as plain text."""
    with gzip.open(path) as archive:
        window = b""
        while token not in window and (chunk := archive.read(2**20)):
            window = window[-len(token) :] + chunk
    return token in window


def read(api: ConsulApi, path: str, what: str, seconds: float = 15) -> list:
    """A list; none (404) is an empty one."""
    answer = patiently(lambda: api.get(path), seconds)
    if answer.status == 404:
        return []
    return api.demand(answer, f"Reading {what} failed").data or []


def config_entries(api: ConsulApi) -> list[dict]:
    kinds = (
        "service-defaults",
        "proxy-defaults",
        "service-router",
        "service-splitter",
        "service-resolver",
        "service-intentions",
    )
    return [entry for kind in kinds for entry in read(api, f"/v1/config/{kind}", f"config entries {kind}")]


def keeping(prefix: str, entries: list[dict]) -> list[dict]:
    """The operations of a transaction that returns the prefix to these entries."""
    writes = [
        {"KV": {"Verb": "set", "Key": each["Key"], "Value": each["Value"], "Flags": each["Flags"]}}
        for each in entries
        if not each.get("Session")
    ]
    return [{"KV": {"Verb": "delete-tree", "Key": prefix}}, *writes] if entries else []


def save_kept_keys(api: ConsulApi, prefixes: list[str], file: Path, snapshot_index: int) -> list[dict]:
    """After an unfinished restore, Consul has the snapshot's keys, and only the file has those to keep."""
    found = {each: read(api, f"/v1/kv/{quote(each)}?recurse&consistent", f"the keys of {each}") for each in prefixes}
    saved = json.loads(file.read_bytes()) if file.exists() else {}
    if saved and all(entry["ModifyIndex"] <= saved["index"] for entries in found.values() for entry in entries):
        kept, snapshot_index = saved["kept"], max(snapshot_index, saved["index"])
    else:
        kept = [operation for prefix, entries in found.items() for operation in keeping(prefix, entries)]
    if kept:
        durable.write(file, json.dumps({"index": snapshot_index, "kept": kept}), 0o600)
    return kept


def restore(module: AnsibleModule, api: ConsulApi, snapshot_index: int) -> None:
    kept_file = Path(module.params["kept_file"])
    kept = save_kept_keys(api, module.params["keep_prefixes"], kept_file, snapshot_index)
    with open(module.params["path"], "rb") as handle:
        answer = api.put("/v1/snapshot", handle.read())
    if not answer.ok:
        raise Refused(f"Restoring the snapshot failed at {api.url}: {answer.status} {answer.text}")

    # The leader takes up its duties anew with the restored state.
    patiently(api.leader, module.params["wait_seconds"])
    own = patiently(lambda: api.get("/v1/acl/token/self"), module.params["wait_seconds"])
    if own.missing:
        raise Refused(consul_snapshot.unknown_token())
    if not own.ok:
        raise Refused(
            f"The snapshot was restored, but verifying the token failed at {api.url}: {own.status} {own.text}"
        )
    if kept:
        written = patiently(lambda: api.put("/v1/txn", kept), module.params["wait_seconds"])
        api.demand(written, "The snapshot was restored, but writing back the keys of keep_prefixes failed")
    kept_file.unlink(missing_ok=True)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "token": {"type": "str", "required": True, "no_log": True},
            "path": {"type": "path", "required": True},
            "replace_data": {"type": "bool", "default": False},
            "accept_other_token": {"type": "bool", "default": False},
            "keep_prefixes": {"type": "list", "elements": "str", "default": []},
            "kept_file": {"type": "path", "default": "/run/consul-restore-kept.json"},
            "binary": {"type": "path", "default": "/usr/local/bin/consul"},
            "wait_seconds": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    api = ConsulApi(module.params)
    inspected = inspect(module)
    result = {"changed": True, "snapshot": consul_snapshot.summary(consul_snapshot.kinds(inspected)), "keys_before": 0}
    try:
        keys = read(api, "/v1/kv/?keys", "the keys")
        result["keys_before"] = len(keys)
        why = consul_snapshot.refusal(keys, config_entries(api))
        if why and not module.params["replace_data"]:
            module.fail_json(
                msg=f"{why} The snapshot holds {result['snapshot']}.",
                **{**result, "changed": False},
            )
        if not module.params["accept_other_token"] and not contains(
            module.params["path"], module.params["token"].encode()
        ):
            module.fail_json(
                msg="Nothing was restored, because the snapshot does not contain the current management token. Choose "
                "a newer snapshot. If you have the token from the time of this snapshot, add "
                "-e consul_restore_accept_other_token=true, and then put that token into the inventory."
            )
        if not module.check_mode:
            restore(module, api, inspected["Meta"]["Index"])
            result["keys_after"] = len(read(api, "/v1/kv/?keys", "the keys", module.params["wait_seconds"]))
    except (Refused, Unreachable) as error:
        module.fail_json(msg=str(error), **result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
