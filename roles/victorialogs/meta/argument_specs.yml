---
argument_specs:
  main:
    short_description: Install VictoriaLogs for central logs
    description:
      - >-
        Installs VictoriaLogs, which stores logs on the local disk and serves its web UI at C(https://victorialogs.service.consul:9428/select/vmui/).
      - The C(log_shipper) role sends every line to all instances. After an outage, an instance receives the lines that it missed.
      - >-
        VictoriaLogs listens only on C(127.0.0.1), behind an authenticating proxy (the C(guard) role). Writing requires a host certificate, and
        reading requires the password.
    options: &options
      victorialogs_version:
        description: Version of VictoriaLogs.
        type: str
        default: 1.52.0
      victorialogs_artifact_file:
        description: File name of the release archive on a mirror or in a bundle.
        type: str
        default: "victoria-logs-linux-{{ __victorialogs_architecture }}-v{{ victorialogs_version }}.tar.gz"
      victorialogs_artifact_url:
        description: Download URL of the release archive. The default is on C(github.com).
        type: str
        default: "{{ __victorialogs_release_url }}/{{ victorialogs_artifact_file }}"
      victorialogs_artifact_sha256:
        description: >-
          SHA-256 checksum of the download. The role includes the checksums of the default version. If empty, the controller fetches the publisher's
          checksum over HTTPS on first use and pins it in C(platform_state_directory).
        type: str
        default: "{{ __victorialogs_checksums[victorialogs_artifact_file] | default('') }}"
      victorialogs_address:
        description: IP address on which the proxy listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      victorialogs_port:
        description: TLS port for the web UI, for queries and for receiving logs.
        type: int
        default: 9428
      victorialogs_user:
        description: User name for the web UI and for queries.
        type: str
        default: operator
      victorialogs_password:
        description: Password for HTTP basic authentication. At least 16 characters.
        type: str
        required: true
        no_log: true
      victorialogs_retention_days:
        description: Retention period of logs, in days.
        type: int
        default: 30
      victorialogs_retention_max_disk_percent:
        description: >-
          Share of the disk that replaces C(victorialogs_retention_max_bytes) if it is smaller. With 0, the size of the disk is ignored.
        type: int
        default: 0
      victorialogs_retention_max_bytes:
        description: Maximum size of the stored logs, in bytes. At this size, the oldest days are deleted. The last two days are always kept.
        type: int
        default: 5368709120
      victorialogs_free_disk_bytes:
        description: Free disk space below which VictoriaLogs accepts no more logs, in bytes. The shippers then queue their lines.
        type: int
        default: 1073741824
      victorialogs_cache_bytes:
        description: Memory for caches and buffers, in bytes. Queries need more memory.
        type: int
        default: 134217728
      victorialogs_data_directory:
        description: Directory in which logs are stored.
        type: path
        default: /var/lib/victorialogs
      victorialogs_tls_ca_file:
        description: Path of the platform's CA bundle.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      victorialogs_register_service:
        description: Whether to register the service in Consul.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      victorialogs_service:
        description: Consul service name.
        type: str
        default: victorialogs
      victorialogs_wait_seconds:
        description: Time to wait for VictoriaLogs to respond, in seconds.
        type: int
        default: 60
  verify:
    short_description: Check that VictoriaLogs serves queries and requires authentication
    description: Runs a query with and without the password. Changes nothing.
    options: *options
  restart:
    short_description: Restart VictoriaLogs on this host
    description: Restarts VictoriaLogs and its proxy. The shippers queue their lines meanwhile.
    options: *options
  drain:
    short_description: Stop VictoriaLogs on this host
    description: Stops VictoriaLogs and its proxy. The services start again at the next boot.
    options: *options
