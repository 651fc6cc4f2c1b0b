"""Rules about whether the platform's clients can use their servers: addresses, passwords and permissions."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

from ..common.problems import Problem, name_list
from ..workers.celery_plan import partition_names
from .inference import models_of
from .model import Host, Inventory

#: The exchange that the runtime publishes tasks to.
TASK_EXCHANGE = "tasks"

#: Client role, prefix of its user and password variables, variable with the server's address, server's name in Consul, server's group.
#: The server's variables are <name>_user and <name>_password.
LOGINS = (
    ("grafana", "grafana_metrics", "grafana_metrics_url", "prometheus", "monitoring"),
    ("grafana", "grafana_metrics", "grafana_metrics_url", "victoriametrics", "victoriametrics"),
    ("agent", "agent_registry", "agent_image", "registry", "registry"),
)


def _is_loopback(url: Any) -> bool:
    try:
        name = urlsplit(str(url)).hostname or ""
        return name == "localhost" or ipaddress.ip_address(name).is_loopback
    except ValueError:
        return False


def inference_url(inventory: Inventory) -> list[Problem]:
    """A warning, because the host may run a model server that the platform doesn't manage."""
    remedy = (
        "Remove celery_inference_url to use the hosts of the group ollama."
        if inventory.members("ollama")
        else "Add hosts to the group ollama, or set celery_inference_url to your model server (docs/run/models.md)."
    )
    return [
        Problem(
            f"celery_inference_url is {host.get('celery_inference_url')}, but the platform runs no model server or "
            "sidecar on the worker's host.",
            host.where("celery_inference_url"),
            remedy,
            (host.name,),
            warning=True,
        )
        for host in inventory.hosts.values()
        if "celery" in host.roles
        and host.get("celery_inference_backend") == "http"
        and _is_loopback(host.get("celery_inference_url"))
        and "ollama" not in host.roles
        and not ("envoy" in host.roles and host.get("envoy_sidecars"))
    ]


def passwords(inventory: Inventory) -> list[Problem]:
    """A client that logs in as a server's user needs that user's password."""
    problems = []
    for role, client, address, name, group in LOGINS:
        server = next(iter(inventory.members(group)), None)
        expected = server.get(f"{name}_password") if server else None
        if not server or not expected:
            continue
        user = server.get(f"{name}_user")
        problems += [
            Problem(
                f"{client}_password differs from {name}_password, which is the password of the user {user} at "
                f"{name}.service.consul.",
                host.where(f"{client}_password"),
                f'Set it to "{{{{ {name}_password }}}}".',
                (host.name,),
            )
            for host in inventory.hosts.values()
            if role in host.roles
            and (role != "agent" or host.get("agent_image_source") == "registry")
            # agent_image has no value here if `site` builds the image, which it publishes to the platform's registry.
            and f"{name}.service.consul" in str(host.get(address) or f"{name}.service.consul")
            and host.get(f"{client}_user") == user
            and host.get(f"{client}_password") not in (None, "", expected)
        ]
    return problems


def _entries(value: Any) -> list[dict[str, Any]]:
    return [entry for entry in value if isinstance(entry, dict)] if isinstance(value, list) else []


def _needs(inventory: Inventory, role: str, host: Host) -> Iterator[tuple[str, list[str]]]:
    """RabbitMQ permission -> the queues and exchanges that a role needs it for, given the features that are enabled."""
    if role == "agent" and host.get("agent_execution") == "queue":
        yield "write", [TASK_EXCHANGE]
    if role == "flower":
        yield from (("configure", ["celeryev"]), ("read", ["celeryev"]))
    if role == "celery":
        pools = _entries(host.get("celery_pools"))
        queues = [str(name) for pool in pools if isinstance(pool.get("queues"), list) for name in pool["queues"]]
        queues += [model["queue"] for model in models_of(inventory, host) if model["queue"]]
        if any(pool.get("partitions") for pool in pools):
            queues += partition_names({key: host.get(f"celery_{key}") for key in ("partitions", "partition_pattern")})
        if host.get("celery_history_password") and host.get("celery_history_nodes"):
            queues.append(str(host.get("celery_history_queue")))
            yield "write", [TASK_EXCHANGE]
        yield from (("configure", ["celery.pidbox"]), ("read", [*queues, "celery.pidbox"]))


def _permits(pattern: Any, name: str) -> bool:
    """As RabbitMQ matches: anywhere in the name, and an empty pattern permits nothing."""
    try:
        return bool(pattern) and re.search(str(pattern), name) is not None
    except re.error:
        return True  # it may be valid PCRE, which RabbitMQ uses


def broker_permissions(inventory: Inventory) -> list[Problem]:
    """Users in rabbitmq_users get exactly the permissions that are written there. The role derives those of the others."""
    brokers = inventory.members("rabbitmq")
    if not brokers:
        return []
    users = {user.get("name"): user for user in _entries(brokers[0].get("rabbitmq_users"))}
    addresses = {"rabbitmq.service.consul", *(broker.address for broker in brokers)}
    problems = []
    for host in inventory.hosts.values():
        for role in ("agent", "celery", "flower"):
            user, nodes = users.get(str(host.get(f"{role}_rabbitmq_user"))), host.get(f"{role}_rabbitmq_nodes")
            if role not in host.roles or not user or not isinstance(nodes, list):
                continue
            if not addresses & {str(node).rpartition(":")[0] for node in nodes}:
                continue  # it uses another broker
            vhost = host.get(f"{role}_rabbitmq_vhost")
            granted = next((one for one in _entries(user.get("permissions")) if one.get("vhost") == vhost), None)
            derived = (
                ""
                if role == "agent"
                else (
                    " Alternatively, remove the user from rabbitmq_users. The role then sets the required permissions."
                )
            )
            for right, names in _needs(inventory, role, host):
                pattern = "" if granted is None else granted.get(right, ".*")
                if denied := [name for name in names if not _permits(pattern, name)]:
                    problems.append(
                        Problem(
                            f"The RabbitMQ user {user['name']} lacks the {right} permission for {name_list(denied)} in the virtual "
                            f"host {vhost}, which the role {role} needs.",
                            brokers[0].where("rabbitmq_users"),
                            f"Extend the user's `{right}` pattern in rabbitmq_users.{derived}",
                        )
                    )
    return problems


def erasure_permission(inventory: Inventory) -> list[Problem]:
    """A warning, because everything except erasure works without this permission."""
    workers = [host for host in inventory.hosts.values() if "celery" in host.roles]
    return [
        Problem(
            f"The RabbitMQ user {user['name']} lacks the read permission for {queue}, so no erasure can complete.",
            broker.where("rabbitmq_users"),
            "Extend the user's `read` pattern, or remove the user from rabbitmq_users. The role then sets the "
            "required permissions.",
            warning=True,
        )
        for broker in inventory.members("rabbitmq")[:1]
        if workers and (queue := broker.get("rabbitmq_dead_letters"))
        for user in _entries(broker.get("rabbitmq_users"))
        if user.get("name") == workers[0].get("celery_rabbitmq_user")
        for granted in _entries(user.get("permissions"))
        if granted.get("vhost") == workers[0].get("celery_rabbitmq_vhost")
        and not _permits(granted.get("read", ".*"), str(queue))
    ]


RULES = (inference_url, passwords, broker_permissions, erasure_permission)
