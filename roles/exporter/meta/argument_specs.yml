---
argument_specs:
  main:
    short_description: Install a Prometheus exporter for the host, Redis, PostgreSQL or probes
    description:
      - Runs Debian's C(prometheus-node-exporter), which reports disk, memory and CPU usage and failed systemd units. A timer adds the age of
        backups, PgBouncer's pools, the log shipper's queues and the CA's expiry.
      - With O(exporter_of=redis), runs C(prometheus-redis-exporter) for the local Redis server. The C(redis) role does this if
        C(redis_metrics_password) is set.
      - With O(exporter_of=postgresql), runs C(prometheus-postgres-exporter) for the local PostgreSQL server.
      - With O(exporter_of=probe), runs C(prometheus-blackbox-exporter). The C(prometheus) role does this.
      - Scraping requires a client certificate from the platform's CA.
    options: &options
      exporter_of:
        description: Exporter to install. V(host) is the node exporter and V(probe) is the blackbox exporter.
        type: str
        choices: [host, redis, postgresql, probe]
        default: host
      exporter_address:
        description: IP address on which the exporter listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      exporter_port:
        description: TCP port on which the exporter listens. The defaults are V(9100), V(9121), V(9187) and V(9115), in the order of O(exporter_of).
        type: int
        default: "{{ __exporter_program.port }}"
      exporter_url:
        description: URL of the Redis server, such as C(rediss://10.0.0.31:6379), or a connection string for PostgreSQL without a password.
        type: str
        default: ""
      exporter_user:
        description: Redis user name.
        type: str
        default: ""
      exporter_password:
        description: Password of O(exporter_user).
        type: str
        no_log: true
        default: ""
      exporter_modules:
        description: Modules of the blackbox exporter, by name.
        type: dict
        default: {}
      exporter_tls_ca_file:
        description: Path of the CA bundle that verifies client certificates.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      exporter_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      exporter_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      exporter_tls_group:
        description: System group with read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
  verify:
    short_description: Check that the exporter serves metrics
    description: Checks that the exporter serves metrics. Read-only. Scrapes the exporter, and retries for up to 30 seconds.
    options: *options
