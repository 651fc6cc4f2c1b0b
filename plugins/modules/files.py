#!/usr/bin/python
# Apache License 2.0 (see LICENSE)
"""Write a component's files and directories in one step."""

from __future__ import annotations

DOCUMENTATION = r"""
module: files
short_description: Write several files and directories in one step
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Manages a list of files and directories in one module execution. This is much faster than a loop over M(ansible.builtin.template),
    M(ansible.builtin.copy) or M(ansible.builtin.file).
  - O(user) is created first, so that it can own the files.
  - To use a template, render it with a template lookup in O(files[].content).
  - Each file is replaced atomically and only if its content differs, so its modification time shows the last real change.
  - All changes are flushed to the disk before the module returns, so they survive a power cut.
notes:
  - Missing parent directories of a directory are created with mode 0755, regardless of the umask.
  - Some unit file settings, such as C(RestartSec), do not affect the running process. If only such settings change in a unit file or drop-in, the
    module runs C(systemctl daemon-reload) and keeps the file's modification time. M(sutazai.platform.clustered_service) then reports no pending
    restart. The same applies to the first C(OOMScoreAdjust) of a unit, which takes effect at the next start.
extends_documentation_fragment: [sutazai.platform.files]
attributes:
  check_mode: {support: full, description: Reports which paths would change.}
  diff_mode:
    support: full
    description: >-
      Shows the difference of each changed file. Digests, and values whose name or format marks them as secret, are redacted. Set C(no_log=true) for a
      file that contains only a secret.
"""

EXAMPLES = r"""
- name: Write the configuration
  sutazai.platform.files:
    files:
      - {path: /etc/redis/acl, state: directory, group: redis, mode: "0750"}
      - path: /etc/redis/redis.conf
        content: "{{ lookup('sutazai.platform.template', 'redis.conf.j2') }}"
        group: redis
        mode: "0640"
"""

RETURN = r"""
changed_paths:
  description: The paths that changed, in the order of O(files).
  returned: always
  type: list
  elements: str
found_paths:
  description: The paths in O(look_for) that exist.
  returned: always
  type: list
  elements: str
"""

from ansible_collections.sutazai.platform.plugins.module_utils.common import managed_files
from ansible_collections.sutazai.platform.plugins.module_utils.common.redacting_module import RedactingModule


def main() -> None:
    module = RedactingModule(argument_spec=managed_files.OPTIONS, supports_check_mode=True)
    module.exit_json(**managed_files.apply(module))


if __name__ == "__main__":
    main()
