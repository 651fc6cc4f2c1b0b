#!/usr/bin/python
"""Fail if this edge host gives more access to an application than its routes allow."""

from __future__ import annotations

DOCUMENTATION = r"""
module: application_edge_info
short_description: Fail if this edge host gives more access to an application than its routes allow
version_added: 0.4.0
author: SutazAI platform team (@sutazai)
description:
  - Reads the routes of the running load balancer and gateway, and the routes that they load at their next start.
options:
  paths: {description: The result of the filter P(sutazai.platform.application_paths#filter)., type: dict, required: true}
  consumers: {description: Whether the inventory has consumers, type: bool, default: false}
  components:
    description: This host's components, each with a C(kind) (V(haproxy) or V(gateway)), a C(file) and the C(url) that shows its running configuration.
    type: list
    elements: dict
    required: true
attributes:
  check_mode: {support: full, description: Changes nothing.}
  diff_mode: {support: none, description: Changes nothing.}
"""

EXAMPLES = r"""
- name: Compare the load balancer's routes with the inventory
  sutazai.platform.application_edge_info:
    paths: "{{ applications | sutazai.platform.application_paths }}"
    components: [{kind: haproxy, file: /etc/haproxy/haproxy.cfg, url: "http://127.0.0.1:8404/configuration"}]
"""

RETURN = r"""
installed: {description: The components that this host has., returned: success, type: list, elements: dict}
"""

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any
from urllib.error import URLError

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.sutazai.platform.plugins.module_utils.applications.names import own_route
from ansible_collections.sutazai.platform.plugins.module_utils.common.http_api import send


def running(url: str) -> str:
    """Returns the response, or an empty text if the component is stopped."""
    try:
        return send(url, timeout=30).content.decode()
    except URLError as error:
        if isinstance(error.reason, ConnectionRefusedError):
            return ""
        raise


def excess(kind: str, stored: str, loaded: str, paths: Mapping[str, Any], consumers: bool) -> Iterator[str]:
    """Yields each access that a component gives and the inventory does not."""
    routes, applications = {each["prefix"]: each for each in paths["services"]}, tuple(paths["all"])
    if kind == "gateway":
        own = {own_route(*path.split("/")[2:4]) for path in paths["own"]}
        for name, application in re.findall(r'"(own-([a-z0-9-]+)-[0-9a-f]{12})"', stored + loaded):
            if name not in own and f"/apps/{application}/" in applications:
                yield f"the gateway serves a service of {application} without a key"
        return
    if loaded not in stored:
        yield "HAProxy has not loaded its configuration file"
    has_keys = "unless { var(txn.consumer) -m found }" in stored
    for acl, path in re.findall(r"acl (application|own-authentication) var\(txn.route\) -m beg (\S+)", stored):
        is_open = consumers and not has_keys if acl == "application" else path not in paths["own"]
        if is_open and path.startswith(applications):
            yield f"HAProxy serves {path} without a key"
    for prefix in re.findall(r"acl login var\(txn.site\) -m str (\S+)", stored):
        if prefix.startswith(applications) and routes.get(prefix, {}).get("authentication", "key") == "key":
            yield f"HAProxy accepts a browser's login for {prefix}/"
    for prefix, host in re.findall(r"str\((\S+)\) if \{ var\(txn.host\) -m str (\S+)", stored):
        if prefix.startswith(applications) and host not in routes.get(prefix, {}).get("hosts", ()):
            yield f"HAProxy serves {prefix}/ as {host}"


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "paths": {"type": "dict", "required": True},
            "consumers": {"type": "bool", "default": False},
            "components": {"type": "list", "elements": "dict", "required": True},
        },
        supports_check_mode=True,
    )
    found: set[str] = set()
    installed = [each for each in module.params["components"] if Path(each["file"]).exists()]
    for each in installed:
        try:
            texts = Path(each["file"]).read_text("utf-8"), running(each["url"])
            found.update(excess(each["kind"], *texts, module.params["paths"], module.params["consumers"]))
        except OSError as error:
            found.add(f"{each['url']} does not show the active routes ({error})")
    if found:
        module.fail_json(
            msg=f"The routes of the inventory are not deployed on this host: {'; '.join(sorted(found))}. "
            "Run `ansible-playbook sutazai.platform.gateway` without --limit and --tags, and then repeat this run."
        )
    module.exit_json(changed=False, installed=installed)


if __name__ == "__main__":
    main()
