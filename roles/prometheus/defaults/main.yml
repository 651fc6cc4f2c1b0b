---
prometheus_members: "{{ groups['monitoring'] | default([]) }}"
prometheus_hosts: "{{ groups['all'] | difference(groups['consul_servers_removed'] | default([])) | sort }}"
prometheus_address: "{{ platform_address }}"
prometheus_port: 9090
prometheus_user: operator
prometheus_interval_seconds: 10
prometheus_retention_days: 15
prometheus_retention_max_disk_percent: 0
prometheus_retention_max_bytes: 10737418240
prometheus_data_directory: /var/lib/prometheus/metrics2
# An address with colons is an IPv6 one.
prometheus_alertmanagers: >-
  {{ groups['monitoring'] | default([]) | map('extract', hostvars, 'platform_address')
     | map('regex_replace', '^(.*:.*)$', '[\1]') | map('regex_replace', '$', ':9093') | list }}
# That of the role victoriametrics. An address with colons is an IPv6 one.
prometheus_stores: >-
  {{ groups['victoriametrics'] | default([]) | map('extract', hostvars, 'platform_address')
     | map('regex_replace', '^(.*:.*)$', '[\1]') | map('regex_replace', '$', ':8428') | list }}
prometheus_store_user: operator
prometheus_store_password: "{{ prometheus_password }}"
prometheus_external_url: "https://{{ __prometheus_host }}:{{ prometheus_port }}"
prometheus_latency_objective_seconds: 120
prometheus_probe_urls: "{{ __prometheus_edge_urls }}"
prometheus_probe_key: ""
prometheus_probe_ca_file: "{{ '' if __prometheus_edge_has_own_certificate else prometheus_tls_ca_file }}"
prometheus_probe_server_name: "{{ __prometheus_edge_name if __prometheus_edge_has_own_certificate else '' }}"
prometheus_extra_rules: []
prometheus_extra_jobs: []
prometheus_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
prometheus_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
prometheus_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
prometheus_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
prometheus_service: prometheus
prometheus_wait_seconds: 60
