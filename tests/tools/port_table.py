"""The table in docs/ports.md, from meta/components.yml and the roles' defaults."""

from __future__ import annotations

import re
from typing import Any

import yaml

from plugins.module_utils.common import components
from tests.tools.run import CHECKOUT

PAGE = CHECKOUT / "docs" / "ports.md"
SOURCES = {
    "all": "every host",
    "agent_containers": "agent containers",
    "application_hosts": "Swarm hosts, with `applications`",
    **{name: f"`firewall_{name}`" for name in ("ssh_sources", "edge_clients", "data_clients", "operators")},
}
#: Defaults that are expressions without a number. tests/unit/plugins/test_firewall_policy.py compares them with the rules.
COMPUTED = {
    "haproxy_health_port": 8405,
    "exporter_port": 9100,
    "firewall_ssh_ports": 22,
    "__envoy_sidecars[].sidecar_port": "21000 and up",
}
PROTOCOLS = {"vrrp": "VRRP (IP protocol 112)", "esp": "ESP (IP protocol 50)"}


def port_text(role: str, wanted: int | str) -> str:
    if str(wanted)[0].isdigit():
        return str(wanted)
    name, _plus, offset = str(wanted).partition(" + ")
    defaults = yaml.safe_load((CHECKOUT / "roles" / role / "defaults/main.yml").read_text(encoding="utf-8"))
    value: Any = COMPUTED.get(name, defaults.get(name))
    if found := re.search(r"default\((\d+)\)", str(value)):
        value = int(found[1])
    if not value:
        return f"`{name.partition('[')[0]}`, if set"
    return str(value + int(offset) if offset else value)


def row(role: components.Role, entry: components.Ports) -> list[str]:
    groups = [entry.group] if entry.group else ["all"] if "all" in role.groups else role.groups
    ports = ", ".join(port_text(role.name, wanted) for wanted in entry.ports) or PROTOCOLS.get(
        entry.protocols[0], "each service"
    )
    if "udp" in entry.protocols:
        ports += f" ({' and '.join(map(str.upper, entry.protocols))})"
    conditions = "".join(f", with `{name}: {value}`" for name, value in entry.where.items())
    return [
        ", ".join(SOURCES.get(group, f"`{group}`") for group in groups),
        f"the published port for {ports}" if entry.published else ports,
        f"{role.name}: {entry.purpose}{conditions}",
        ", ".join(SOURCES.get(source, f"`{source}`") for source in entry.sources),
        f"with `{entry.tls}`" if isinstance(entry.tls, str) else "yes" if entry.tls else "**no**",
        re.sub(r"\bnone\b", "**none**", entry.auth or "none"),
    ]


def page() -> str:
    rows = [row(role, entry) for role in components.table().roles().values() for entry in role.ports if entry.sources]
    lines = ["| destination | port | purpose | source | TLS | authentication |", "|---|---|---|---|---|---|"]
    table = "\n".join([*lines, *(f"| {' | '.join(cells)} |" for cells in rows)]) + "\n"
    return re.sub(r"^\| destination \|.*\n(\|.*\n)+", lambda _: table, PAGE.read_text(encoding="utf-8"), flags=re.M)
