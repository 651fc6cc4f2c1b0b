# Apache License 2.0 (see LICENSE)
"""The clusters that recover.yml handles, and the arguments and errors that its two modules share."""

from __future__ import annotations

from typing import Any

from ansible_collections.sutazai.platform.plugins.module_utils.consul.api import Refused, Unreachable
from ansible_collections.sutazai.platform.plugins.module_utils.recovery import (
    application_redis,
    consul,
    postgresql,
    rabbitmq,
    redis,
    swarm,
)
from ansible_collections.sutazai.platform.plugins.module_utils.recovery.model import RecoveryError
from ansible_collections.sutazai.platform.plugins.module_utils.redis.nodes import NodeError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import EngineRefused, EngineUnreachable

#: The title and the code of each cluster, by inventory group. Consul is first, because Patroni needs it.
CLUSTERS: dict[str, tuple[str, Any]] = {
    "consul_servers": ("Consul", consul),
    "postgresql": ("PostgreSQL", postgresql),
    "redis": ("Redis", redis),
    "application_redis": ("Applications' Redis", application_redis),
    "rabbitmq": ("RabbitMQ", rabbitmq),
    "swarm_managers": ("Swarm", swarm),
}
ERRORS = (RecoveryError, OSError, Refused, Unreachable, NodeError, EngineRefused, EngineUnreachable)
#: The options of the fragment sutazai.platform.recovery.
ARGUMENTS: dict[str, dict[str, Any]] = {
    "address": {"type": "str", "required": True},
    "ca_file": {"type": "path", "default": "/etc/sutazai/pki/ca.crt"},
    "cert_file": {"type": "path", "default": "/etc/sutazai/pki/host.crt"},
    "key_file": {"type": "path", "default": "/etc/sutazai/pki/host.key"},
    "consul_token": {"type": "str", "no_log": True},
    "patroni_port": {"type": "int", "default": 8008},
    "redis_port": {"type": "int", "default": 6379},
    "redis_sentinel_port": {"type": "int", "default": 26379},
    "redis_master_name": {"type": "str", "default": "redis"},
    "redis_username": {"type": "str", "default": "admin"},
    "redis_password": {"type": "str", "no_log": True},
    "application_redis": {
        "type": "list",
        "elements": "dict",
        "default": [],
        "options": {
            "name": {"type": "str", "required": True},
            "port": {"type": "int", "required": True},
            "sentinel_port": {"type": "int", "required": True},
            "password": {"type": "str", "required": True, "no_log": True},
        },
    },
}
