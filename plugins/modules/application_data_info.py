#!/usr/bin/python
"""Fail if a deployment would leave an application's data behind."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_data_info
short_description: Fail if a deployment would leave an application's data behind
version_added: 0.4.0
author: SutazAI platform team (@sutazai)
description:
  - Compares the plan with the Swarm's services and with this node's store proxies. Also fails for an unlisted application. Run it on a manager.
extends_documentation_fragment: [sutazai.platform.swarm]
options:
  applications: {description: The lookup P(sutazai.platform.applications#lookup) with the term V(data)., type: list, elements: dict, required: true}
  abandon: {description: The names of the data that may lose its users., type: list, elements: str, default: []}
  move: {description: The applications whose local volumes this run replicates., type: list, elements: str, default: []}
  directory: {description: The directory with the proxies' configuration., type: path, default: /etc/sutazai}
attributes:
  check_mode: {support: full, description: Changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Compare the deployed data with the inventory
  sutazai.platform.application_data_info:
    applications: "{{ query('sutazai.platform.applications', 'data') }}"
"""

RETURN = r"""
complete: {description: Whether this manager knows all deployed applications. A new manager does not., returned: success, type: bool}
error: {description: Why the Swarm cannot be read. It is empty on a host without a Swarm., returned: success, type: str}
"""

import re
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.applications.names import database_name
from ansible_collections.sutazai.platform.plugins.module_utils.swarm import application, data, pins, prepared
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.engine import (
    CONNECTION_ARGUMENTS,
    Engine,
    EngineRefused,
    EngineUnreachable,
    no_swarm_yet,
)
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.managed import Json, ServiceError
from ansible_collections.sutazai.platform.plugins.module_utils.swarm.plan import WrongConstraint


def proxied(directory: Path, name: str) -> dict[str, Any]:
    """Returns the stores to which this node's proxies connect an application."""
    text = "".join(path.read_text("utf-8") for path in directory.glob("guard/applications.cfg"))
    sections = dict(re.findall(r"(?m)^(?:listen|frontend|backend) (\S+)\n((?:[ \t].*\n|\n)*)", text))
    stores: dict[str, Any] = {}
    for kind in ("redis", "rabbitmq", "neo4j", "qdrant", "ollama"):
        if own := sections.get(f"{kind}-{name}"):
            stores[kind] = {"hosts": dict(re.findall(r"(?m)^ +server (\S+) (\S+):\d+ ", own + sections.get(kind, "")))}
    for path in directory.glob("application-postgresql/*/pgbouncer.ini"):
        if found := re.findall(rf"(?m)^(\S+) = .* dbname=(\S+) user={database_name(name)} ", path.read_text("utf-8")):
            stores["postgresql"] = {"databases": dict(found)}
    return stores


def compare(engine: Engine, given: Json) -> bool:
    """Raises an error for a loss. Returns whether this node's proxies serve all deployed applications."""
    nodes, services, own_id = engine.get("/nodes"), engine.get("/services"), engine.get("/info")["Swarm"]["NodeID"]
    labels = {node["ID"]: node["Spec"].get("Labels") or {} for node in nodes}
    listed = {each["name"]: each for each in given["applications"]}
    if unlisted := prepared.unlisted(labels.values(), listed):
        raise ServiceError(" ".join([*unlisted, "Under another name, an application starts without its data."]))
    running = [name for name in listed if any(prepared.label(name) in each for each in labels.values())]
    new = [name for name in listed if name not in running and listed[name]["state"] == "present"]
    losses: data.Losses = {}
    for name in running:
        wanted, specs = listed[name], application.services_of(name, services).values()
        before = [data.deployed(name, each["Spec"]) for each in specs]
        comparison = data.Comparison(name, nodes, before, wanted["services"])
        # A node that was down during a change has lost its label, and has outdated proxies.
        stores = proxied(Path(given["directory"]), name) if prepared.label(name) in labels[own_id] else {}
        found = comparison.mounts() | comparison.stores(stores, wanted["stores"])
        if wanted["state"] == "present":
            pins.require_moved(name, [] if name in given["move"] else wanted["volumes"], nodes)
            losses |= found
        elif found and new and not wanted["delete_data"]:
            losses[name] = f"keep the name {name} with `state: present`, because {', '.join(new)} starts empty"
    data.require(losses, given["abandon"])
    return all(prepared.label(name) in labels[own_id] for name in running)


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "applications": {"type": "list", "elements": "dict", "required": True},
            "abandon": {"type": "list", "elements": "str", "default": []},
            "move": {"type": "list", "elements": "str", "default": []},
            "directory": {"type": "path", "default": "/etc/sutazai"},
        },
        supports_check_mode=True,
    )
    engine = Engine(module.params["socket"], newest=True)
    try:
        module.exit_json(complete=not no_swarm_yet(engine) and compare(engine, module.params), error="")
    except (EngineRefused, EngineUnreachable) as error:
        module.exit_json(complete=False, error=str(error))
    except (ServiceError, pins.PinError, WrongConstraint) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
