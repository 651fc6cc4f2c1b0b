"""The connection options of the modules that use Alertmanager."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  urls:
    description: Base URLs of the Alertmanager instances.
    type: list
    elements: str
    required: true
  ca_file:
    description: Path of the CA bundle that verifies Alertmanager's certificate.
    type: path
    required: true
  cert_file:
    description: Path of the client certificate.
    type: path
    required: true
  key_file:
    description: Path of the private key of the client certificate.
    type: path
    required: true
"""
