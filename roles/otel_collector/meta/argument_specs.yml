---
argument_specs:
  main:
    short_description: Install the OpenTelemetry Collector with a persistent queue
    description:
      - >-
        Installs the OpenTelemetry Collector, which receives traces from agents, workers and gateways over OTLP/HTTP at
        C(https://otel-collector.service.consul:4318/v1/traces), and exports them to every Jaeger host.
      - If a Jaeger host is unavailable, traces are queued on disk, so senders are not blocked. The queue survives a restart of the collector or the
        host. If the collector crashes, it loses the spans of the last 50 ms, which are not in the queue yet.
      - The collector listens only on C(127.0.0.1), behind an authenticating proxy (the C(guard) role).
    options: &options
      otel_collector_version:
        description: Version of the OpenTelemetry Collector. Must be 0.165 or later.
        type: str
        default: 0.165.0
      otel_collector_artifact_file:
        description: File name of the release archive on a mirror or in a bundle. Must be the C(contrib) distribution.
        type: str
        default: "otelcol-contrib_{{ otel_collector_version }}_linux_{{ __otel_collector_architecture }}.tar.gz"
      otel_collector_artifact_url:
        description: Download URL of the release archive.
        type: str
        default: >-
          https://github.com/open-telemetry/opentelemetry-collector-releases/releases/download/v{{ otel_collector_version }}/{{
          otel_collector_artifact_file }}
      otel_collector_artifact_sha256:
        description: >-
          SHA-256 checksum of the download. The role includes the checksums of the default version. If empty, the controller fetches the publisher's
          checksum over HTTPS on first use and pins it in C(platform_state_directory).
        type: str
        default: "{{ __otel_collector_checksums[otel_collector_artifact_file] | default('') }}"
      otel_collector_address:
        description: IP address on which the OpenTelemetry Collector listens for TLS connections.
        type: str
        default: "{{ platform_address }}"
      otel_collector_port:
        description: TCP port on which the OpenTelemetry Collector listens.
        type: int
        default: 4318
      otel_collector_user:
        description: User name for sending traces. Clients with a certificate from the platform's CA need no password.
        type: str
        default: agents
      otel_collector_password:
        description: Password for HTTP basic authentication. At least 16 characters.
        type: str
        required: true
        no_log: true
      otel_collector_destinations:
        description: OTLP/HTTP endpoints to export to. Every endpoint receives all traces.
        type: list
        elements: str
        default: "{{ __otel_collector_jaegers }}"
      otel_collector_queue_bytes:
        description: Maximum size of the on-disk queue for each destination, in bytes. When a queue is full, new traces are dropped.
        type: int
        default: 1073741824
      otel_collector_memory_bytes:
        description: Memory limit, in bytes. Above the limit, the collector applies backpressure to senders.
        type: int
        default: 268435456
      otel_collector_data_directory:
        description: Directory of the on-disk queues.
        type: path
        default: /var/lib/otelcol
      otel_collector_tls_ca_file:
        description: Path of the CA bundle that verifies the certificates of the destinations.
        type: path
        default: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
      otel_collector_tls_cert_file:
        description: >-
          Path of the client certificate, including the chain, that the collector presents to the destinations. A renewed certificate is loaded within
          an hour.
        type: path
        default: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
      otel_collector_tls_key_file:
        description: Path of the private key of the TLS certificate.
        type: path
        default: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
      otel_collector_tls_group:
        description: System group with read access to the private key.
        type: str
        default: "{{ platform_tls_group | default('sutazai-tls') }}"
      otel_collector_register_service:
        description: Whether to register the OpenTelemetry Collector as a Consul service.
        type: bool
        default: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
      otel_collector_service:
        description: Consul service name.
        type: str
        default: otel-collector
      otel_collector_wait_seconds:
        description: Time to wait for the OpenTelemetry Collector to respond, in seconds.
        type: int
        default: 30
  verify:
    short_description: Check that the collector accepts traces and requires authentication
    description: Checks that the collector accepts traces and requires authentication. Sends an empty trace. Changes nothing.
    options: *options
  restart:
    short_description: Restart the collector on this host
    description: Restarts the collector on this host. Queued traces are exported after the restart.
    options: *options
  drain:
    short_description: Stop the collector on this host
    description: Stops the collector on this host. Run on one host at a time. The collector starts again at the next boot and then exports the queued traces.
    options: *options
