#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Put a backup's collections back into the Chroma server of this host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: chroma_restore
short_description: Restore collections from a backup into the local Chroma server
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Loads a backup from the C(chroma) role into the running server. The workers treat the shard as unavailable until the
    restore is complete.
  - Fails if the server has collections, unless O(replace_data) is true. Also set O(replace_data) to repeat an
    interrupted restore.
options:
  path:
    description: Path of the backup file. If omitted, the module only checks for existing collections.
    type: path
  port:
    description: Port on which Chroma listens on C(127.0.0.1).
    type: int
    required: true
  replace_data:
    description: Whether to delete the existing collections before the restore.
    type: bool
    default: false
attributes:
  check_mode: {support: full, description: Performs the same checks and returns the collections that would be deleted.}
  diff_mode: {support: none, description: Returns no diff.}
"""

EXAMPLES = r"""
- name: Restore this shard from a backup
  sutazai.platform.chroma_restore:
    path: /var/backups/chroma/chroma-20261124T220000Z.gz
    port: 8021
"""

RETURN = r"""
removed:
  description: Names of the collections that were deleted, or would be deleted in check mode.
  returned: always
  type: list
  elements: str
collection_count:
  description: Number of restored collections.
  returned: always
  type: int
record_count:
  description: Number of restored records.
  returned: always
  type: int
"""

import gzip
import json
import os
import zlib
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.chroma import contents


def validate(path: str) -> None:
    """Reads the whole file, which also verifies gzip's checksum."""
    try:
        with gzip.open(path, "rt", encoding="utf-8") as lines:
            for part in map(json.loads, lines):
                if not isinstance(part, dict) or not part.keys() & {"collection", "deleted", "records"}:
                    raise ValueError("a line is neither a collection nor its records")
        if not os.path.getsize(path):
            raise ValueError("the file is empty")
    except (OSError, ValueError, EOFError, zlib.error) as problem:
        raise contents.Problem(
            f"Nothing was changed, because {path} is not a valid backup: {problem}. Choose another backup."
        ) from problem


def run(module: AnsibleModule) -> dict[str, Any]:
    server, path = contents.Server(module.params["port"]), module.params["path"]
    marker = contents.AWAITING_RESTORE
    there = [collection["name"] for collection in server.collections() if collection["name"] != marker]
    if there and not module.params["replace_data"]:
        raise contents.Problem(
            f"Nothing was changed, because Chroma already has {len(there)} collections "
            f"({', '.join(there[:5])}{' …' if there[5:] else ''}). To delete them, or to repeat an interrupted "
            "restore, add -e restore_replace_data=true."
        )
    found = {"collection_count": 0, "record_count": 0}
    if path:
        validate(path)
    if path and not module.check_mode:
        with gzip.open(path, "rt", encoding="utf-8") as lines:
            server.ask("POST", "/collections", {"name": marker, "get_or_create": True})
            for name in there:
                server.ask("DELETE", f"/collections/{name}")
            found = contents.load(server, lines)
        server.ask("DELETE", f"/collections/{marker}")
    return {"changed": bool(path), "removed": there if path else [], **found}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "path": {"type": "path"},
            "port": {"type": "int", "required": True},
            "replace_data": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    try:
        result = run(module)
    except (contents.Problem, OSError, ValueError, EOFError, zlib.error) as problem:
        module.fail_json(msg=str(problem))
    module.exit_json(**result)


if __name__ == "__main__":
    main()
