# Apache License 2.0 (see LICENSE)
"""Options of the modules that recover.yml uses."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  address:
    description: IP address of this host.
    type: str
    required: true
  ca_file:
    description: CA certificate that verifies Patroni and Redis.
    type: path
    default: /etc/sutazai/pki/ca.crt
  cert_file:
    description: Client certificate for Redis.
    type: path
    default: /etc/sutazai/pki/host.crt
  key_file:
    description: Private key of O(cert_file).
    type: path
    default: /etc/sutazai/pki/host.key
  consul_token:
    description: Consul's management token.
    type: str
  patroni_port:
    description: Port of Patroni's REST API.
    type: int
    default: 8008
  redis_port:
    description: TLS port of the Redis servers.
    type: int
    default: 6379
  redis_sentinel_port:
    description: TLS port of the sentinels.
    type: int
    default: 26379
  redis_master_name:
    description: Name under which the sentinels monitor the master.
    type: str
    default: redis
  redis_username:
    description: Redis user with administrative permissions.
    type: str
    default: admin
  redis_password:
    description: Password of O(redis_username).
    type: str
  application_redis:
    description: The applications' Redis servers on this host.
    type: list
    version_added: "0.3.0"
    elements: dict
    default: []
    suboptions:
      name: {description: Name of the application., type: str, required: true}
      port: {description: TLS port of the server., type: int, required: true}
      sentinel_port: {description: TLS port of the sentinel., type: int, required: true}
      password: {description: Password of the user C(admin)., type: str, required: true}
"""
