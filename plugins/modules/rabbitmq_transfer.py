#!/usr/bin/python
"""Carries RabbitMQ's messages across an upgrade that discards the data directory."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rabbitmq_transfer
short_description: Save a RabbitMQ cluster's messages to files, and load them again
version_added: "0.3.0"
description:
  - The playbook C(sutazai.platform.upgrade_debian) runs this module on one node.
  - V(check) fails if the cluster has mirrored queues, or streams with messages.
  - V(save) closes all listeners and client connections until the nodes restart. It then writes C(definitions.json) and
    C(messages.jsonl), and removes no message from the cluster.
  - V(load) publishes the saved messages once. Import C(definitions.json) with M(sutazai.platform.rabbitmq_definitions) first.
requirements: [pika]
options:
  step: {description: The step to run., type: str, required: true, choices: [check, save, load]}
  directory: {description: The directory of the files., type: path, required: true}
  nodes: {description: Names of all cluster nodes., type: list, elements: str, required: true}
  address: {description: The AMQP address of this node., type: str, required: true}
  max_message_bytes: {description: The new cluster's C(max_message_size). V(save) fails for a larger message., type: int, default: 16777216}
  port: {description: The AMQP port with TLS., type: int, default: 5671}
  ca_file: {description: The CA certificate that verifies the node., type: path, required: true}
  cert_file: {description: The client certificate., type: path, required: true}
  key_file: {description: The client certificate's key., type: path, required: true}
attributes:
  check_mode: {support: partial, description: Supports check mode in part., details: Only V(check) runs.}
  diff_mode: {support: none, description: The module returns the number of messages.}
author:
  - SutazAI platform team (@sutazai)
"""

EXAMPLES = r"""
- name: Save RabbitMQ's messages
  sutazai.platform.rabbitmq_transfer:
    step: save
    directory: /var/lib/sutazai-debian-upgrade/rabbitmq
    nodes: [rabbit@node-1, rabbit@node-2, rabbit@node-3]
    address: 10.20.0.21
    ca_file: /etc/sutazai/pki/ca.crt
    cert_file: /etc/sutazai/pki/host.crt
    key_file: /etc/sutazai/pki/host.key
"""

RETURN = r"""
messages:
  description: The number of saved or loaded messages.
  type: int
  returned: changed
"""

import ssl
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq import transfer
from ansible_collections.sutazai.platform.plugins.module_utils.rabbitmq.api import CommandFailed, CommandLine

try:
    import pika
except ImportError:
    pika = None  # type: ignore[assignment]


def move(module: AnsibleModule, tool: CommandLine, directory: Path) -> int:
    given = module.params

    def connect(vhost: str, password: str) -> Any:
        context = ssl.create_default_context(cafile=given["ca_file"])
        context.load_cert_chain(given["cert_file"], given["key_file"])
        return pika.BlockingConnection(
            pika.ConnectionParameters(
                given["address"],
                given["port"],
                vhost,
                pika.PlainCredentials(transfer.NAME, password),
                ssl_options=pika.SSLOptions(context, given["address"]),
                heartbeat=0,  # one connection is idle while another one copies
                blocked_connection_timeout=300,
            )
        )

    if pika is None:
        module.fail_json(msg=missing_required_lib("pika"))
    try:
        if given["step"] == "load":
            return transfer.load(tool, connect, directory)
        directory.mkdir(mode=0o700, parents=True, exist_ok=True)
        return transfer.save(tool, connect, given["nodes"], directory, given["max_message_bytes"])
    except pika.exceptions.AMQPError as error:
        raise transfer.TransferError(
            f"The AMQP connection failed: {error!r}. Check `rabbitmq-diagnostics alarms`."
        ) from error


def main() -> None:
    module = AnsibleModule(
        {
            "step": {"type": "str", "required": True, "choices": ["check", "save", "load"]},
            "nodes": {"type": "list", "elements": "str", "required": True},
            "address": {"type": "str", "required": True},
            "max_message_bytes": {"type": "int", "default": 16777216},
            "port": {"type": "int", "default": 5671},
            **{name: {"type": "path", "required": True} for name in ("directory", "ca_file", "cert_file", "key_file")},
        },
        supports_check_mode=True,
    )
    step, tool, directory = module.params["step"], CommandLine(module), Path(module.params["directory"])
    try:
        if step != "load" and (problems := transfer.problems(tool)):
            module.fail_json(msg="\n".join(problems))
        if step == "check" or module.check_mode or (step == "load" and transfer.is_loaded(directory)):
            module.exit_json(changed=False)
        module.exit_json(changed=True, messages=move(module, tool, directory))
    except (CommandFailed, OSError, transfer.TransferError) as error:
        module.fail_json(msg=str(error))


if __name__ == "__main__":
    main()
