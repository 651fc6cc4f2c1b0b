# Apache License 2.0 (see LICENSE)
"""Does once what each of the controller's workers would otherwise do for itself, for every task of every host."""

from __future__ import annotations

DOCUMENTATION = r"""
name: warm_workers
type: aggregate
short_description: Load plugins and compile templates once, not for every task
version_added: 0.1.0
author: SutazAI platform team (@sutazai)
description:
  - Speeds up playbook runs by loading plugins and compiling templates only once.
  - Ansible forks a worker process for each task on each host, and every worker imports the plugins that the controller
    has not loaded yet, such as Jinja filters and the connection plugin. This callback loads them once, when the
    playbook starts.
  - It also caches compiled templates in Ansible's temporary directory for the duration of the run, so that workers do not compile them again.
  - It changes nothing on the managed hosts unless O(cache_bytecode_on_hosts) is set.
  - It reduces the controller's CPU time in runs with many hosts.
  - It relies on internals of Ansible and Jinja, and is meant for the lab and for tests.
requirements:
  - enabled in C(callbacks_enabled)
options:
  patch_module_wrapper:
    description:
      - Allows the callback to change the wrapper program that Ansible sends to a host with each module. For the lab and tests only.
      - O(cache_bytecode_on_hosts) is the only such change.
    type: bool
    default: false
    env:
      - name: SUTAZAI_PATCH_MODULE_WRAPPER
  cache_bytecode_on_hosts:
    description:
      - Tasks that run as root store the bytecode of Ansible's modules in C(/run/ansible-compiled) on the host, and later tasks run it.
        For the lab and tests only. Has no effect without O(patch_module_wrapper).
    type: bool
    default: false
    env:
      - name: SUTAZAI_CACHE_BYTECODE_ON_HOSTS
"""

import gc

from ansible import constants
from ansible.plugins import loader
from ansible.plugins.callback import CallbackBase
from ansible_collections.sutazai.platform.plugins.plugin_utils.compiled_modules import keep_on_hosts
from ansible_collections.sutazai.platform.plugins.plugin_utils.compiled_templates import compile_once

ACTIONS = (
    "assert",
    "command",
    "copy",
    "debug",
    "include_vars",
    "normal",
    "set_fact",
    "template",
    "validate_argument_spec",
)
LOOKUPS = ("ansible.builtin.env", "ansible.builtin.file", "ansible.builtin.template", "ansible.builtin.vars")
# New objects after which Python looks for garbage, instead of 700. A worker that looks copies the controller's memory, and most end before so many.
GARBAGE_AFTER = 50_000


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "sutazai.platform.warm_workers"
    CALLBACK_NEEDS_ENABLED = True

    def v2_playbook_on_start(self, playbook) -> None:
        # The first filter and the first test bring in all of Ansible's own.
        loader.filter_loader.get("bool")
        loader.test_loader.get("match")
        for name in LOOKUPS:
            loader.lookup_loader.get(name, class_only=True)
        for name in ACTIONS:
            loader.action_loader.get(f"ansible.builtin.{name}", class_only=True)
        for name in ("ssh", "local"):
            loader.connection_loader.get(name, class_only=True)
        loader.shell_loader.get("sh")
        loader.become_loader.get("sudo")
        compile_once(constants.DEFAULT_LOCAL_TMP)
        if self.get_option("patch_module_wrapper") and self.get_option("cache_bytecode_on_hosts"):
            keep_on_hosts()
        gc.set_threshold(GARBAGE_AFTER)
