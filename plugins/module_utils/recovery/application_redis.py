# Apache License 2.0 (see LICENSE)
"""Recovers each application's Redis like the platform's Redis with Sentinel."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.recovery import redis
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import Cluster, Facts, Plan, RecoveryError
from ansible_collections.sutazai.platform.plugins.module_utils.redis.nodes import NodeError


def _logins(module: AnsibleModule) -> dict[str, Facts]:
    return {
        instance["name"]: {
            **module.params,
            "redis_master_name": instance["name"],
            "redis_port": instance["port"],
            "redis_sentinel_port": instance["sentinel_port"],
            "redis_username": "admin",
            "redis_password": instance["password"],
        }
        for instance in module.params["application_redis"]
    }


def inspect(module: AnsibleModule) -> dict[str, Any]:
    instances = {}
    for name, login in _logins(module).items():
        try:
            instances[name] = redis.inspect_server(login)
        except NodeError as error:
            raise RecoveryError(
                f"{error}\nCheck the units application-redis@{name} and application-redis-sentinel@{name}. "
                f"If {name} was never deployed, remove it from `applications` until the recovery has finished."
            ) from error
    return {"instances": instances}


def plan(cluster: Cluster) -> Plan:
    summaries, losses, steps = [], [], []
    for name in sorted(next(iter(cluster.survivors.values()))["instances"]):
        survivors = {host: facts["instances"][name] for host, facts in cluster.survivors.items()}
        own = redis.plan(replace(cluster, survivors=survivors))
        summaries.append(f"For {name}, {own.summary}")
        losses += [f"{name}: {loss}" for loss in own.losses]
        steps += [replace(step, arguments={**step.arguments, "application": name}) for step in own.steps]
    return Plan(" ".join(summaries) or "No application uses Redis.", losses, steps)


def send(module: AnsibleModule, application: str, commands: list[redis.Command]) -> None:
    for command in commands:
        redis.call(_logins(module)[application], *command)


ACTIONS = {"send": send}
