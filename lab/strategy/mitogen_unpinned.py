"""Mitogen's linear strategy without its pinning of processes to processors, and with what it asks in every worker asked once.

On two or three processors Mitogen pins its multiplexer to the first and all of Ansible's workers to the second, one here. The lab's
workers are what takes the time, and so half of the machine stood idle: 146 s for a run that takes 94 s unpinned.

Before a collection's module runs, its worker reads the metadata of every installed collection, to learn their directories. That was three
quarters of the workers' processor time.

Tasks that need no host get no process of their own: lab/inline_worker.py.
"""

from __future__ import annotations

import sys
from pathlib import Path

import ansible.collections.list
import ansible.plugins.strategy
import ansible_mitogen.affinity

ansible_mitogen.affinity.policy = ansible_mitogen.affinity.Policy()

# After the policy, which the strategy applies to this process when it is imported.
import ansible_mitogen.loaders  # noqa: E402
import ansible_mitogen.planner  # noqa: E402
import ansible_mitogen.strategy  # noqa: E402

sys.path.append(str(Path(__file__).resolve().parents[2]))
from lab.inline_worker import ThriftyWorker  # noqa: E402 it is found only now

ansible.plugins.strategy.WorkerProcess = ThriftyWorker

DIRECTORIES = frozenset(path.decode() for path in ansible.collections.list.list_collection_dirs())
ansible_mitogen.planner._load_collections = lambda invocation: invocation._extra_sys_paths.update(DIRECTORIES)

Linear = ansible_mitogen.loaders.strategy_loader.get("linear", class_only=True)


class StrategyModule(ansible_mitogen.strategy.StrategyMixin, Linear):
    """What Ansible's loader looks for."""
