---
fabio_version: 1.7.3
fabio_artifact_file: "fabio-{{ fabio_version }}-linux_{{ __fabio_architecture }}"
fabio_artifact_url: "https://github.com/fabiolb/fabio/releases/download/v{{ fabio_version }}/{{ fabio_artifact_file }}"
fabio_artifact_sha256: ""
fabio_artifact_member: "{{ 'fabio' if fabio_artifact_file is match('.*[.](zip|tar[.]gz|tgz)$') else '' }}"
fabio_members: "{{ groups['fabio'] | default([]) }}"
fabio_address: "{{ platform_address }}"
fabio_port: 9999
fabio_ui_port: 9998
fabio_consul_port: 9997
fabio_relay_port: 9996
fabio_tls_enabled: true
fabio_tls_ca_file: "{{ platform_tls_ca_file | default('/etc/sutazai/pki/ca.crt') }}"
fabio_tls_cert_file: "{{ platform_tls_cert_file | default('/etc/sutazai/pki/host.crt') }}"
fabio_tls_key_file: "{{ platform_tls_key_file | default('/etc/sutazai/pki/host.key') }}"
fabio_tls_group: "{{ platform_tls_group | default('sutazai-tls') }}"
fabio_tag_prefix: urlprefix-
fabio_strategy: rnd
fabio_matcher: prefix
fabio_no_route_status: 503
fabio_connect_timeout_seconds: 1
fabio_answer_timeout_seconds: "{{ platform_model_deadline_seconds | default(900) | int + 30 }}"
fabio_idle_timeout_seconds: 60
fabio_connections_maximum: 10000
fabio_drain_seconds: 10
fabio_shutdown_seconds: "{{ platform_model_deadline_seconds | default(900) | int }}"
fabio_metrics_target: ""
fabio_log_level: INFO
fabio_open_files_limit: 65536
fabio_memory_max_bytes: 0
fabio_consul_servers: "{{ groups['consul_servers'] }}"
fabio_consul_management_token: "{{ platform_consul_management_token }}"
fabio_reissue_token_before: "{{ platform_consul_reissue_tokens_before | default(0) }}"
fabio_retire_former_token: "{{ platform_consul_retire_former_tokens | default(false) }}"
fabio_register_service: "{{ groups['consul_servers'] | default([]) | length > 0 }}"
fabio_service: fabio
fabio_wait_seconds: 60
