---
alertmanager_members: "{{ groups['monitoring'] | default([]) }}"
alertmanager_address: "{{ platform_address }}"
alertmanager_port: 9093
alertmanager_cluster_port: 9094
alertmanager_receivers: []
alertmanager_watchdog: {}
alertmanager_routes: []
alertmanager_external_url: "{{ __alertmanager_prometheus_url }}/user"
alertmanager_templates: []
alertmanager_repeat_hours: 4
alertmanager_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
alertmanager_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
alertmanager_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
alertmanager_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
alertmanager_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
alertmanager_service: alertmanager
alertmanager_wait_seconds: 60
