---
__otel_collector_user: otelcol
__otel_collector_binary: /usr/local/bin/otelcol-contrib
__otel_collector_settings_file: /etc/otelcol/settings.yaml
__otel_collector_unit: /etc/systemd/system/otel-collector.service
__otel_collector_guard: sutazai-guard-otel-collector
__otel_collector_architecture: "{{ {'aarch64': 'arm64'}.get(ansible_facts['architecture'] | default('x86_64'), 'amd64') }}"
__otel_collector_host: "{{ '[' ~ otel_collector_address ~ ']' if ':' in otel_collector_address else otel_collector_address }}"
__otel_collector_url: "https://{{ __otel_collector_host }}:{{ otel_collector_port }}/v1/traces"
__otel_collector_ports: {spans: 4318, metrics: 8888, health: 13133} # on 127.0.0.1
__otel_collector_jaegers: >-
  {%- set urls = [] -%}
  {%- for host in groups['tracing'] | default([]) | map('extract', hostvars) -%}
  {%- set _ = urls.append('https://' ~ host.platform_address ~ ':' ~ host.jaeger_port | default(16686)) -%}
  {%- endfor -%}
  {{ urls }}

# By its address, and not by its place in the list, as its queue's file has this name.
__otel_collector_exporters: >-
  {%- set exporters = {} -%}
  {%- for url in otel_collector_destinations -%}
  {%- set _ = exporters.update({'otlp_http/' ~ url | urlsplit('netloc') | regex_replace('[^A-Za-z0-9.]+', '-'): {
      'endpoint': url,
      'tls': {'ca_file': otel_collector_tls_ca_file, 'cert_file': otel_collector_tls_cert_file, 'key_file': otel_collector_tls_key_file,
              'reload_interval': '1h'},
      'retry_on_failure': {'max_interval': '15s', 'max_elapsed_time': 0},
      'sending_queue': {'storage': 'file_storage', 'sizer': 'bytes', 'queue_size': otel_collector_queue_bytes | int, 'num_consumers': 2,
                        'batch': {'sizer': 'items', 'min_size': 512, 'max_size': 4096, 'flush_timeout': '1s'}}}}) -%}
  {%- endfor -%}
  {{ exporters }}
__otel_collector_mebibytes: "{{ otel_collector_memory_bytes | int // 1048576 }}"
__otel_collector_settings:
  extensions:
    health_check: {endpoint: "127.0.0.1:{{ __otel_collector_ports.health }}"}
    file_storage:
      directory: "{{ otel_collector_data_directory }}"
      recreate: true
      compaction: {directory: "{{ otel_collector_data_directory }}", on_start: true, on_rebound: true, cleanup_on_start: true}
  receivers: {otlp: {protocols: {http: {endpoint: "127.0.0.1:{{ __otel_collector_ports.spans }}"}}}}
  processors:
    memory_limiter: {check_interval: 1s, limit_mib: "{{ __otel_collector_mebibytes | int }}"}
    # Keeps the error of one full queue from the sender, whose retries would give the other destinations duplicates.
    batch: {timeout: 50ms}
  exporters: "{{ __otel_collector_exporters }}"
  service:
    extensions: [health_check, file_storage]
    pipelines: {traces: {receivers: [otlp], processors: [memory_limiter, batch], exporters: "{{ __otel_collector_exporters | list }}"}}
    telemetry:
      metrics:
        level: normal
        readers: [{pull: {exporter: {prometheus: {host: 127.0.0.1, port: "{{ __otel_collector_ports.metrics }}"}}}}]
__otel_collector_files:
  - {path: "{{ __otel_collector_settings_file | dirname }}", state: directory, mode: "0755"}
  - {path: "{{ otel_collector_data_directory }}", state: directory, owner: "{{ __otel_collector_user }}", group: "{{ __otel_collector_user }}", mode: "0750"}
  - path: "{{ __otel_collector_settings_file }}"
    content: "{{ __otel_collector_settings | to_nice_yaml(indent=2, sort_keys=false) }}"
    validate: "{{ __otel_collector_binary }} validate --config=%s"
  - {path: "{{ __otel_collector_unit }}", content: "{{ lookup('sutazai.platform.template', 'otel-collector.service.j2') }}"}
# Read on first use if otel_collector_artifact_sha256 is empty.
__otel_collector_checksum_url: >-
  https://github.com/open-telemetry/opentelemetry-collector-releases/releases/download/v{{ otel_collector_version }}/{{
  otel_collector_artifact_file }}.sha256
__otel_collector_checksums:
  otelcol-contrib_0.165.0_linux_amd64.tar.gz: bd6e73d94bf3359ad6fac25529a8ee308adb9b0b8a0e8af034ed3891fbe5aa33
  otelcol-contrib_0.165.0_linux_arm64.tar.gz: 376420729c862230807bc89811d07d10031eaeca3f6481fe371a2bdcefd2c8fa
