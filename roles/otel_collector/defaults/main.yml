---
otel_collector_version: 0.165.0
otel_collector_artifact_file: "otelcol-contrib_{{ otel_collector_version }}_linux_{{ __otel_collector_architecture }}.tar.gz"
otel_collector_artifact_url: >-
  https://github.com/open-telemetry/opentelemetry-collector-releases/releases/download/v{{ otel_collector_version }}/{{
  otel_collector_artifact_file }}
otel_collector_artifact_sha256: "{{ __otel_collector_checksums[otel_collector_artifact_file] | default('') }}"
otel_collector_address: "{{ platform_address }}"
otel_collector_port: 4318
otel_collector_user: agents
otel_collector_destinations: "{{ __otel_collector_jaegers }}"
otel_collector_queue_bytes: 1073741824
otel_collector_memory_bytes: 268435456
otel_collector_data_directory: /var/lib/otelcol
otel_collector_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
otel_collector_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
otel_collector_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
otel_collector_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
otel_collector_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
otel_collector_service: otel-collector
otel_collector_wait_seconds: 30
