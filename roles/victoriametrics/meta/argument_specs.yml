---
argument_specs:
  main:
    short_description: Install VictoriaMetrics with the platform's dashboards
    description:
      - >-
        Installs VictoriaMetrics, which stores and deduplicates the metrics that all Prometheus instances send by remote write. The dashboards are at
        C(https://victoriametrics.service.consul:8428/vmui/#/dashboards).
      - Each host of the group has a full copy of the metrics. After an outage, a host receives up to two hours of missed samples.
      - To add dashboards, put JSON files in C(/etc/victoriametrics/dashboards). No restart is needed.
    options: &options
      victoriametrics_version:
        description: Version of VictoriaMetrics.
        type: str
        default: 1.151.0
      victoriametrics_artifact_file:
        description: File name of the release archive on a mirror or in a bundle.
        type: str
        default: "victoria-metrics-linux-{{ __victoriametrics_architecture }}-v{{ victoriametrics_version }}.tar.gz"
      victoriametrics_artifact_url:
        description: Download URL of the release archive.
        type: str
        default: >-
          https://github.com/VictoriaMetrics/VictoriaMetrics/releases/download/v{{ victoriametrics_version }}/{{ victoriametrics_artifact_file }}
      victoriametrics_artifact_sha256:
        description: >-
          SHA-256 checksum of the download. If empty, the controller fetches the publisher's checksum over HTTPS on first use and pins it in
          C(platform_state_directory).
        type: str
        default: ""
      victoriametrics_members:
        description: Hosts that run VictoriaMetrics.
        type: list
        elements: str
        default: "{{ groups['victoriametrics'] | default([]) }}"
      victoriametrics_address:
        description: IP address on which VictoriaMetrics listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      victoriametrics_port:
        description: TCP port on which VictoriaMetrics listens.
        type: int
        default: 8428
      victoriametrics_user:
        description: User name for HTTP basic authentication, used for both dashboards and remote write.
        type: str
        default: operator
      victoriametrics_password:
        description: Password for HTTP basic authentication. At least 16 characters.
        type: str
        required: true
        no_log: true
      victoriametrics_interval_seconds:
        description: Deduplication interval, in seconds. One sample of each series is kept for each interval. Set this option to C(prometheus_interval_seconds).
        type: int
        default: >-
          {{ groups['monitoring'] | default([]) | map('extract', hostvars, 'prometheus_interval_seconds') | select('defined') | first | default(10) }}
      victoriametrics_retention_days:
        description: Retention period of metrics, in days.
        type: int
        default: 365
      victoriametrics_data_directory:
        description: Directory in which metrics are stored.
        type: path
        default: /var/lib/victoriametrics
      victoriametrics_cache_bytes:
        description: Memory available for caches, in bytes.
        type: int
        default: 268435456
      victoriametrics_tls_ca_file:
        description: Path of the CA bundle that verifies the server certificate in health checks.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      victoriametrics_tls_cert_file:
        description: Path of the host's TLS certificate, including the chain. A renewed certificate is loaded without a restart.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      victoriametrics_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      victoriametrics_tls_group:
        description: System group with read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      victoriametrics_register_service:
        description: Whether to register VictoriaMetrics as a Consul service.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      victoriametrics_service:
        description: Consul service name.
        type: str
        default: victoriametrics
      victoriametrics_wait_seconds:
        description: Time to wait until VictoriaMetrics responds and has metrics, in seconds.
        type: int
        default: 60
  verify:
    short_description: Check that VictoriaMetrics has recent metrics and requires authentication
    description: Checks that VictoriaMetrics has recent metrics and requires authentication. Changes nothing.
    options: *options
  restart:
    short_description: Restart VictoriaMetrics on this host
    description: Restarts VictoriaMetrics on this host. Prometheus buffers new samples during the restart.
    options: *options
  drain:
    short_description: Stop VictoriaMetrics on this host
    description: Stops VictoriaMetrics on this host. Run on one host at a time. The service starts again at the next boot.
    options: *options
