"""A new inventory's text from the example's: the platform's name, and secrets of its own."""

from __future__ import annotations

import base64
import ipaddress
import json
import re
import secrets
import string
import uuid
from collections.abc import Callable, Mapping

from ..common.names import is_edge_address
from .ssh_access import host_variables
from .topology import InvalidTopology, Topology, hosts_file

#: The example's platform_name, wherever it stands.
EXAMPLE_NAME = re.compile(r"\bproduction\b")
NAME = re.compile(r"[a-z][a-z0-9-]{0,30}")
PLACEHOLDER = re.compile(r"^(?P<before>\w+: \[?)(?P<value>change-me[\w-]*)", re.MULTILINE)
LENGTH = 40
MAIN = "group_vars/all/main.yml"


def password() -> str:
    return "".join(secrets.choice(string.ascii_letters + string.digits) for _number in range(LENGTH))


#: What isn't a password.
KINDS: dict[str, Callable[[], str]] = {
    "change-me-uuid": lambda: str(uuid.uuid4()),
    "change-me-base64-of-32-bytes": lambda: base64.b64encode(secrets.token_bytes(32)).decode(),
}


def with_secrets(example: str) -> str:
    """The example vault with generated values, and without its first comment, which says how to fill it in."""
    text = re.sub(r"\A---\n(#.*\n)+\n", "---\n", example)
    return PLACEHOLDER.sub(lambda found: f"{found['before']}{KINDS.get(found['value'], password)()}", text)


def named(example: str, name: str) -> str:
    return EXAMPLE_NAME.sub(name, example)


def wrong_name(name: str) -> str:
    """What is wrong with the platform's name, or nothing."""
    if NAME.fullmatch(name):
        return ""
    return (
        f"'{name}' is not a valid platform name. Use at most 31 lower-case letters, digits and hyphens, starting "
        "with a letter. Set the name with -e new_inventory_name=…"
    )


def with_values(text: str, values: Mapping[str, object]) -> str:
    """Sets top-level variables where the text has them, also in a comment. None turns a line into a comment."""
    for name, value in values.items():
        line = re.search(rf"^(?:# )?{name}: (?P<value>.*?)(?P<comment> # .*)?$", text, re.MULTILINE)
        if line is None:
            raise KeyError(f"The example inventory does not mention {name}.")
        written = value if isinstance(value, str) and re.fullmatch(r"[a-z_]{6,}|[\w-]+[.][\w./-]+", value) else None
        setting = f"# {name}: {line['value']}" if value is None else f"{name}: {written or json.dumps(value)}"
        text = text[: line.start()] + setting + (line["comment"] or "") + text[line.end() :]
    return text


def edge_address(text: str) -> str:
    if text and not is_edge_address(text):
        raise InvalidTopology(
            f"new_inventory_address is '{text}'. Give a DNS name or an IP address without a scheme or port, such as api.example.com."
        )
    return text.lower()


def networks(text: str) -> list[str]:
    given = text.split(",") if text else []
    try:
        for one in given:
            ipaddress.ip_network(one)
    except ValueError as error:
        raise InvalidTopology(f"new_inventory_proxy_protocol must list addresses or networks: {error}.") from None
    return given


def for_topology(
    example: Mapping[str, str], shared_hosts: str, topology: Topology, options: Mapping[str, str], ssh_hosts: object
) -> dict[str, str]:
    """The example's files, by relative path, with other hosts and the settings that follow from them."""
    files = {path: text for path, text in example.items() if path.startswith("group_vars/")}
    bastion = options["bastion"]
    files["hosts.yml"] = hosts_file(topology, host_variables(topology, ssh_hosts, bastion))
    files[MAIN] = with_values(
        files[MAIN],
        {
            "ansible_user": options["user"] or None,
            "ansible_ssh_common_args": f"-o ProxyJump={bastion}" if bastion else None,
            "platform_subnet": str(topology.subnet),
            "platform_vip": str(topology.vip) if topology.vip else None,
            "platform_edge_address": edge_address(options["address"]) or None,
        },
    )
    if not topology.vip:
        files[MAIN] = files[MAIN].replace("10.20.0.60", "<an unused address>")
    for path, values in (
        ("group_vars/gateways.yml", {"gateway_engine": topology.gateway_engine}),
        (
            "group_vars/load_balancers.yml",
            {"haproxy_proxy_protocol_sources": networks(options["proxy_protocol"]) or None},
        ),
        ("group_vars/redis.yml", {"redis_mode": topology.redis_mode}),
        ("group_vars/postgresql.yml", {"patroni_rto_preset": "fast"}),
        ("group_vars/all/consul.yml", {"consul_raft_multiplier": 3}),
    ):
        files[path] = with_values(files[path], values)
    agents = len(topology.groups["agents"])
    files["group_vars/all/shared_hosts.yml"] = with_values(
        shared_hosts,
        {
            "platform_high_availability": topology.highly_available,
            "agent_replicas": agents,
            "agent_minimum_replicas": min(agents, 3),
            "agent_maximum_replicas": 4 * agents,
        },
    )
    if options["alert_webhook"]:  # such URLs often contain a token
        files["group_vars/monitoring.yml"] += (
            '\nalertmanager_receivers:\n  - webhook: {url: "{{ vault_alert_webhook }}"}\n'
        )
    return files
