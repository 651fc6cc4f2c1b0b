---
victoriametrics_version: 1.151.0
victoriametrics_artifact_file: "victoria-metrics-linux-{{ __victoriametrics_architecture }}-v{{ victoriametrics_version }}.tar.gz"
victoriametrics_artifact_url: >-
  https://github.com/VictoriaMetrics/VictoriaMetrics/releases/download/v{{ victoriametrics_version }}/{{ victoriametrics_artifact_file }}
victoriametrics_artifact_sha256: ""
victoriametrics_members: "{{ groups['victoriametrics'] | default([]) }}"
victoriametrics_address: "{{ platform_address }}"
victoriametrics_port: 8428
victoriametrics_user: operator
victoriametrics_interval_seconds: >-
  {{ groups['monitoring'] | default([]) | map('extract', hostvars, 'prometheus_interval_seconds') | select('defined') | first | default(10) }}
victoriametrics_retention_days: 365
victoriametrics_data_directory: /var/lib/victoriametrics
victoriametrics_cache_bytes: 268435456
victoriametrics_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
victoriametrics_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
victoriametrics_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
victoriametrics_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
victoriametrics_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
victoriametrics_service: victoriametrics
victoriametrics_wait_seconds: 60
