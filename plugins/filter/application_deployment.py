"""Completes the services of an application's plan with their images and file mounts."""

from __future__ import annotations

DOCUMENTATION = r"""
name: application_deployment
short_description: Add the images and file mounts to an application's services
version_added: "0.2.0"
description:
  - Returns the options of M(sutazai.platform.application_services) for one application.
  - A service uses its image's digest if every node has the image under that digest, and the image ID otherwise.
  - A container inherits its image's labels. The filter sets those that start with C(sutazai.) to an empty value, unless the service sets them.
  - Fails if the nodes received different files.
positional: mounts, images, logins
options:
  _input:
    description: One entry of the lookup P(sutazai.platform.applications#lookup).
    type: dict
    required: true
  mounts:
    description: The C(mounts) that M(sutazai.platform.application_files) returned, for each node.
    type: list
    elements: dict
    required: true
  images:
    description: The C(images) that M(sutazai.platform.application_images) returned on all nodes, as one list.
    type: list
    elements: dict
    required: true
  logins:
    description: The application's registry logins, each with C(registry), C(username) and C(password).
    type: list
    elements: dict
    required: true
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Deploy the first application
  sutazai.platform.application_services: "{{ plan[0] | sutazai.platform.application_deployment([copied.mounts], pulled.images, []) }}"
"""

RETURN = r"""
_value:
  description: The options C(name), C(state), C(delete_data), C(services), C(other_services) and C(setup).
  type: dict
"""

from collections.abc import Mapping, Sequence
from typing import Any

from ansible.errors import AnsibleFilterError
from ansible_collections.sutazai.platform.plugins.module_utils.application_content.images import credentials

Entries = Sequence[Mapping[str, Any]]


def setup(application: Mapping[str, Any]) -> dict[str, Any]:
    """What other roles deploy for the application. Paths on the controller differ between controllers, and are left out."""
    settings = application.get("settings", {})
    services = [*application["services"], *application.get("other_services", ())]
    routes = {each["name"]: settings.get("routes", {}).get(each["name"]) for each in services if each.get("route")}
    stores = {
        kind: [{key: value for key, value in store.items() if key != "init_files"}, settings.get(kind)]
        for kind, store in application.get("stores", {}).items()
    }
    volumes = [
        {
            **{key: each[key] for key in ("docker_name", "storage")},
            "directories": sorted(directory["path"] for directory in each["directories"]),
        }
        for each in sorted(application.get("volumes", ()), key=lambda each: each["docker_name"])
    ]
    parts = {key: [settings[key]] for key in ("egress", "scaling", "backup") if key in settings}
    return {**parts, "network": application.get("network"), "routes": routes, "stores": stores, "volumes": volumes}


def application_deployment(
    application: Mapping[str, Any], mounts: Entries, images: Entries, logins: Entries
) -> dict[str, Any]:
    name = application["name"]
    if any(each.get(name) != mounts[0].get(name) for each in mounts):
        raise AnsibleFilterError(f"The files of {name} changed while they were copied. Run the playbook again.")
    references: dict[str, str] = {}
    inherited: dict[str, dict[str, str]] = {}
    for each in images:
        reference = each["reference"] or each["name"]  # in check mode, an image may not be pulled or built yet
        for service in each["services"] if each["application"] == name else ():
            inherited.setdefault(service, {}).update(dict.fromkeys(each.get("platform_labels") or (), ""))
            if service not in references or reference.startswith("sha256:"):
                references[service] = reference
    services = []
    for service in application["services"]:
        swarm = {**service["swarm"], "image": references[service["name"]]}
        swarm["mounts"] = [*(swarm.get("mounts") or ()), *mounts[0][name][service["name"]]]
        if labels := inherited[service["name"]]:
            swarm["container_labels"] = {**labels, **(swarm.get("container_labels") or {})}
        username, password = credentials(swarm["image"], logins)
        if username and not swarm["image"].startswith("sha256:"):
            swarm.update(registry_username=username, registry_password=password)
        services.append({**service, "swarm": swarm})
    return {
        **{key: application[key] for key in ("name", "state", "delete_data")},
        "services": services,
        "other_services": application.get("other_services", []),
        "setup": setup(application),
    }


class FilterModule:
    def filters(self) -> dict[str, object]:
        return {"application_deployment": application_deployment}
